import { describeWith } from '../support/outside';
import { testInstallation } from './installation';

describeWith('curl')('an installation', () => {
  testInstallation({ source: 'a packed file' });
});
