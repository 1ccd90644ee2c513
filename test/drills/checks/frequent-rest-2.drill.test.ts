import { testChecks } from '../../torture/torture-test';

testChecks({ mode: 'frequent', protocol: 'rest', seed: 2 });
