import * as fc from 'fast-check';

// A property test that fails must fail again, so every run draws the same inputs.
fc.configureGlobal({ seed: 20_260_314 });
