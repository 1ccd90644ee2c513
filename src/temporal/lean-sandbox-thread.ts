// The SDK's workflow thread, after the changes of the lean sandbox.
import './lean-sandbox';
import '@temporalio/worker/lib/workflow/workflow-worker-thread';
