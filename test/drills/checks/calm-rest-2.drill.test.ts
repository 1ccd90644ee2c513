import { testChecks } from '../../torture/torture-test';

testChecks({ mode: 'calm', protocol: 'rest', seed: 2 });
