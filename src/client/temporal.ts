import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { Schemas } from './operations';

/**
 * `tekil/temporal`: places orders from a Temporal workflow or client. It imports nothing of Temporal and is given the caller's own
 * SDK, so it works with any version of that, and in the workflow sandbox.
 */

const TASK_QUEUE = 'tekil-submissions';
/** The longest id that an order and a group can both have. */
const PLAIN_ID = /^[\x21-\x7e]{1,100}$/;
const MAX_FAIRNESS_KEY_LENGTH = 64;
/** Each reset of the caller can leave one submission running. */
const MAX_RUNNING_SUBMISSIONS = 100;
const DEFAULT_NOT_AFTER_MS = 300_000;

/** The id of the patch that callers' histories record. It never changes. */
const CANCEL_BY_ID = 'tekil-cancel-by-id';

/** The steps that the present run has begun and that haven't failed. The sandbox gives each run a copy of this module. */
const usedSteps = new Set<string>();

export interface SubmissionFields {
  /** It must be listed in `TEMPORAL_SUBMISSION_ACCOUNTS`. */
  readonly accountId: string;
  /**
   * `ended`: the result waits for the end, and cancelling the workflow cancels the order or group. Await the result before your
   * workflow ends: otherwise that cancel is late, or with `endpoint` lost. Default: `answered`.
   */
  readonly waitUntil?: 'answered' | 'ended';
  /** RFC 3339. After this time it is refused as `EXPIRED`. Default: five minutes after the start of the submission, or of a step with `endpoint`. */
  readonly notAfter?: string;
}

export type SubmitOrderInput = Schemas['OrderRequest'] & SubmissionFields;
export type SubmitOrderGroupInput = Schemas['OrderGroupRequest'] &
  SubmissionFields & {
    /** What cancelling the workflow cancels. `entry`, the default, keeps the exits for what is filled. `group` cancels them, too. */
    readonly cancels?: 'group' | 'entry';
  };

/** 409: refused for good. 422: the id was already used for other content, which may have traded. */
export interface Refused {
  readonly status: 409 | 422;
  readonly body: Schemas['Problem'];
  readonly replayed: boolean;
  readonly order?: undefined;
  readonly group?: undefined;
}

export interface Accepted<Body> {
  readonly status: 201;
  /** As it was when it was accepted. */
  readonly body: Body;
  /** True if this is the stored answer to an earlier request, which may be one of the same workflow. */
  readonly replayed: boolean;
}

/** `order` is the ended order, if `waitUntil` is `ended`. */
export type SubmitOrderResult =
  | Refused
  | (Accepted<Schemas['Order']> & { readonly order?: Schemas['Order'] });

/** `group` is the ended group, if `waitUntil` is `ended`. After a cancel of only its entry, it may still be open. */
export type SubmitOrderGroupResult =
  | Refused
  | (Accepted<Schemas['OrderGroup']> & { readonly group?: Schemas['OrderGroup'] });

export interface SubmissionOptions {
  /** Default: `tekil-submissions`. */
  readonly taskQueue?: string;
}

export interface StepOptions extends SubmissionOptions {
  /** The Nexus endpoint, for a workflow outside Tekil's namespace. The endpoint determines the task queue. */
  readonly endpoint?: string | undefined;
}

interface NexusClient {
  executeOperation(operation: string, input: unknown): Promise<unknown>;
}

interface StartOptions {
  workflowId: string;
  taskQueue: string;
  args: [unknown];
  priority: { fairnessKey: string };
}

/** `import * as workflow from '@temporalio/workflow'` */
export interface WorkflowSdk {
  workflowInfo(): { readonly workflowId: string };
  executeChild(type: string, options: StartOptions & { parentClosePolicy: 'ABANDON' }): Promise<unknown>;
  /** Without these three, a cancel can miss its order after a reset, or after the submission has continued as new. */
  readonly CancellationScope?: {
    current(): {
      readonly cancellable: boolean;
      readonly consideredCancelled: boolean;
      readonly cancelRequested: Promise<unknown>;
    };
    nonCancellable(work: () => Promise<unknown>): Promise<unknown>;
  };
  readonly getExternalWorkflowHandle?: (workflowId: string) => { cancel(): Promise<unknown> };
  readonly patched?: (patchId: string) => boolean;
  /** Needed only with `endpoint`. */
  readonly createNexusServiceClient?: (options: never) => unknown;
  readonly log?: { warn(message: string, attributes: Record<string, unknown>): void };
}

/** A `Client` of `@temporalio/client`. */
export interface TemporalClient {
  readonly workflow: {
    start(
      type: string,
      options: StartOptions & { workflowIdConflictPolicy: 'USE_EXISTING' },
    ): Promise<SubmissionHandle<unknown>>;
    getHandle?(workflowId: string): { cancel(): Promise<unknown> };
  };
}

export interface SubmissionHandle<Result> {
  readonly workflowId: string;
  result(): Promise<Result>;
  /** Places nothing any more, and with `waitUntil: "ended"` cancels what was placed. `result` says what has happened. */
  cancel(): Promise<unknown>;
}

/**
 * Places an order as a step of a workflow. Its `clientOrderId` is `idOfStep` unless it has one, so it trades once however often the step runs.
 * @param step names this order within the workflow's id
 */
export function submitOrder(
  workflow: WorkflowSdk,
  step: string,
  order: Omit<SubmitOrderInput, 'clientOrderId'> & { readonly clientOrderId?: string },
  options: StepOptions = {},
): Promise<SubmitOrderResult> {
  const clientOrderId = order.clientOrderId ?? idOfStep(workflow.workflowInfo().workflowId, step);
  const name = order.clientOrderId === undefined ? step : undefined;
  return runStep(
    workflow,
    { type: 'submitOrder', name, id: clientOrderId, input: { ...order, clientOrderId } },
    options,
  );
}

/** Like `submitOrder`, for an order group. Its `groupId` is `idOfStep` unless it has one. */
export function submitOrderGroup(
  workflow: WorkflowSdk,
  step: string,
  group: Omit<SubmitOrderGroupInput, 'groupId'> & { readonly groupId?: string },
  options: StepOptions = {},
): Promise<SubmitOrderGroupResult> {
  const groupId = group.groupId ?? idOfStep(workflow.workflowInfo().workflowId, step);
  const name = group.groupId === undefined ? step : undefined;
  return runStep(
    workflow,
    { type: 'submitOrderGroup', name, id: groupId, input: { ...group, groupId } },
    options,
  );
}

/** Starts `submitOrder` from a client. The same input joins a submission that is still running. */
export function startOrder(
  client: TemporalClient,
  order: SubmitOrderInput,
  options: SubmissionOptions = {},
): Promise<SubmissionHandle<SubmitOrderResult>> {
  return start(client, 'submitOrder', startOptions(order, order.clientOrderId, options));
}

/** Like `startOrder`, for an order group. */
export function startOrderGroup(
  client: TemporalClient,
  group: SubmitOrderGroupInput,
  options: SubmissionOptions = {},
): Promise<SubmissionHandle<SubmitOrderGroupResult>> {
  return start(client, 'submitOrderGroup', startOptions(group, group.groupId, options));
}

/**
 * Returns the `clientOrderId` or `groupId` of a step: `{workflowId}:{step}`, or a hash of both if that is no valid id or could be
 * another step's. Running workflows depend on it, so it never changes.
 */
export function idOfStep(workflowId: string, step: string): string {
  const id = `${workflowId}:${step}`;
  return PLAIN_ID.test(id) && !step.includes(':') ? id : hashOf([workflowId, step]);
}

/**
 * Temporal doesn't compare inputs, so the workflow id has a hash of the whole input. The fairness key makes accounts take turns in the
 * task queue, if the server has that switched on.
 */
function startOptions(
  input: SubmitOrderInput | SubmitOrderGroupInput,
  id: unknown,
  options: SubmissionOptions,
): StartOptions {
  refuseOtherKey(options, id);
  const { taskQueue = TASK_QUEUE } = options;
  // The input isn't validated yet, and Temporal must take the id whatever it is.
  const names = [input.accountId, id].filter((name) => typeof name === 'string' && PLAIN_ID.test(name));
  const workflowId = ['submit', ...names, hashOf([taskQueue, input]).slice(0, 32)].join(':');
  const fairnessKey = String(names[0]).slice(0, MAX_FAIRNESS_KEY_LENGTH);
  return { workflowId, taskQueue, args: [input], priority: { fairnessKey } };
}

/** `tekil/client` has this option. Here only the id tells a retry, so a caller who relied on the key could trade twice. */
function refuseOtherKey(options: object, id: unknown): void {
  const { idempotencyKey = id } = options as { readonly idempotencyKey?: unknown };
  if (idempotencyKey !== id)
    throw new TypeError(
      'tekil/temporal has no option idempotencyKey: pass the key as clientOrderId or groupId',
    );
}

/** A hash of JSON that doesn't depend on the order of members. */
function hashOf(value: unknown): string {
  const json = JSON.stringify(value, (_, member: unknown) =>
    typeof member === 'object' && member !== null && !Array.isArray(member)
      ? Object.fromEntries(Object.entries(member).toSorted(([one], [other]) => (one < other ? -1 : 1)))
      : member,
  );
  // Workflow code has neither `node:crypto` nor Web Crypto. The encoded text is ASCII.
  return bytesToHex(
    sha256(Uint8Array.from(encodeURIComponent(json), (character) => character.charCodeAt(0))),
  );
}

async function start<Result>(
  client: TemporalClient,
  type: string,
  options: StartOptions,
): Promise<SubmissionHandle<Result>> {
  const handle = await client.workflow.start(type, { ...options, workflowIdConflictPolicy: 'USE_EXISTING' });
  // A handle that has joined a submission knows only that one run, and can't cancel it after a continue-as-new.
  const byId = client.workflow.getHandle?.(options.workflowId);
  return (
    byId === undefined ? handle : Object.assign(handle, { cancel: () => byId.cancel() })
  ) as SubmissionHandle<Result>;
}

interface Step {
  readonly type: string;
  /** Undefined if the caller has chosen the id. */
  readonly name: string | undefined;
  readonly id: string;
  readonly input: SubmitOrderInput | SubmitOrderGroupInput;
}

/** It isn't `async`: one more promise could change the order of commands in a caller that runs steps beside other work. */
function runStep<Result>(workflow: WorkflowSdk, step: Step, options: StepOptions): Promise<Result> {
  refuseOtherKey(options, step.id);
  return options.endpoint === undefined
    ? runChild(workflow, step.type, startOptions(step.input, step.id, options), step.name)
    : runOperation(workflow, step, options.endpoint);
}

/** Temporal passes on the cancel of an operation by itself, also after a reset or a continue-as-new, but only while the caller runs. */
async function runOperation<Result>(
  workflow: WorkflowSdk,
  { type, name, input }: Step,
  endpoint: string,
): Promise<Result> {
  if (workflow.createNexusServiceClient === undefined)
    throw new Error(
      `${type}: endpoint needs a version of @temporalio/workflow that has createNexusServiceClient`,
    );
  const service = { name: 'tekil', operations: { [type]: { name: type } } };
  const client = workflow.createNexusServiceClient({ endpoint, service } as never) as NexusClient;
  // In the sandbox, this is the workflow's clock.
  const { notAfter = new Date(Date.now() + DEFAULT_NOT_AFTER_MS).toISOString() } = input;
  const isFirstUse = name !== undefined && claimStep(workflow, type, name);
  try {
    return (await client.executeOperation(type, { ...input, notAfter })) as Result;
  } catch (error) {
    if (isFirstUse) usedSteps.delete(`${type} ${name}`);
    throw error;
  }
}

/**
 * A reset terminates the caller's run, and must not cancel its orders. So a child outlives its parent. The next run can't join that
 * child, and starts another one beside it, which gets the same answer.
 */
async function runChild<Result>(
  workflow: WorkflowSdk,
  type: string,
  options: StartOptions,
  step: string | undefined,
): Promise<Result> {
  const isFirstUse = step !== undefined && claimStep(workflow, type, step);
  for (let number = 1; ; number += 1) {
    const workflowId = number === 1 ? options.workflowId : `${options.workflowId}:${number}`;
    const stopWatching = passOnCancel(workflow, workflowId);
    try {
      return (await workflow.executeChild(type, {
        ...options,
        workflowId,
        parentClosePolicy: 'ABANDON',
      })) as Result;
    } catch (error) {
      const isRunning = error instanceof Error && error.name === 'WorkflowExecutionAlreadyStartedError';
      if (isRunning && number < MAX_RUNNING_SUBMISSIONS) continue;
      if (isFirstUse) usedSteps.delete(`${type} ${step}`);
      throw error;
    } finally {
      stopWatching();
    }
  }
}

/** Returns false, and warns, if this run has used the step before. */
function claimStep({ log }: WorkflowSdk, type: string, step: string): boolean {
  const name = `${type} ${step}`;
  if (!usedSteps.has(name)) {
    usedSteps.add(name);
    return true;
  }
  log?.warn(
    `${type}: this step name was used before, so it trades nothing more; a new order needs a new name`,
    { step },
  );
  return false;
}

/**
 * Cancels a submission by its workflow id when the present scope is cancelled. Temporal ties its own cancel of a child to run ids,
 * which change when the caller is reset and when the submission continues as new.
 * @returns a function that ends this
 */
function passOnCancel(workflow: WorkflowSdk, workflowId: string): () => void {
  const { CancellationScope, getExternalWorkflowHandle, patched } = workflow;
  const scope = CancellationScope?.current();
  // A scope that can't be cancelled still hears of its parent's cancel. One that is cancelled already starts no child.
  let isWatching = scope?.cancellable === true && !scope.consideredCancelled;
  if (isWatching && getExternalWorkflowHandle !== undefined) {
    scope?.cancelRequested
      .catch(() =>
        isWatching && patched?.(CANCEL_BY_ID) === true
          ? CancellationScope?.nonCancellable(() => getExternalWorkflowHandle(workflowId).cancel())
          : undefined,
      )
      // The submission has ended, or was never started.
      .catch(() => undefined);
  }
  return () => {
    isWatching = false;
  };
}
