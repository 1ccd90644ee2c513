import { ExampleProject, testExamples } from '../orders/submission-examples';
import { startSubmissionSystem, type SubmissionSystem } from '../orders/submission-system';

const project = new ExampleProject();
let tekil: SubmissionSystem;
beforeAll(async () => {
  await project.install();
  tekil = await startSubmissionSystem();
});
afterAll(async () => {
  project.remove();
  await tekil.stop();
});

describe('the examples', () => {
  testExamples(() => ({ tekil, project }), 60_000);
});
