export { orderWorkflow } from './order-workflow';
export { orderGroupWorkflow } from './order-group-workflow';
export { submitOrder, submitOrderGroup } from './submission-workflows';
export { lateExecutionsWorkflow } from './late-executions-workflow';
export { cancelAllWorkflow } from './cancel-all-workflow';
export { askVenueWorkflow } from './ask-venue-workflow';
export { dedupCleanupWorkflow } from './dedup-cleanup-workflow';
export { positionsVerifyWorkflow } from './positions-verify-workflow';
export { statementsWorkflow } from './statements-workflow';
export { nightWorkflow } from './night-workflow';
export { closeDaysWorkflow } from './close-days-workflow';
export { redeliveryWorkflow } from './redelivery-workflow';
// The SDK runs the default export for every other type.
export { unknownWorkflow as default } from './unknown-workflow';
