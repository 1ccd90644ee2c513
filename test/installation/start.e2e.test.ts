import { describeWith } from '../support/outside';
import { testInstallation } from './installation';

describeWith('curl', 'zsh')('an installation', () => {
  testInstallation({ source: 'a packed file', shell: 'zsh' });
});
