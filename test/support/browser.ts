import { testWith } from './outside';

export const testWithBrowser = testWith('chromium');
