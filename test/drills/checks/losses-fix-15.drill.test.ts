// runs: alone
import { testChecks } from '../../torture/torture-test';

testChecks({ mode: 'losses', protocol: 'fix', seed: 15 });
