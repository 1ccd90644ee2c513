import { testNexus } from './nexus-cases';
import { startSubmissionSystem } from './submission-system';

testNexus(() => startSubmissionSystem());
