import { testChecks } from '../../torture/torture-test';

testChecks({ mode: 'frequent', protocol: 'fix', seed: 15 });
