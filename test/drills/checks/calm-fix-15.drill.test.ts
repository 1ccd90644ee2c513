import { testChecks } from '../../torture/torture-test';

testChecks({ mode: 'calm', protocol: 'fix', seed: 15 });
