// runs: alone
import { testChecks } from '../../torture/torture-test';

testChecks({ mode: 'losses', protocol: 'rest', seed: 2 });
