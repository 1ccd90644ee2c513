import { randomUUID } from 'node:crypto';
import { packageRoot } from '../../src/platform/package-root';
import { VERSION } from '../../src/platform/version';
import { PREVIOUS_RELEASE } from '../cluster/versions';
import { codeBlocks } from '../support/documentation';
import { describeWith } from '../support/outside';
import { waitFor } from '../support/wait-for';
import { openSandbox, quoted, type Sandbox } from './sandbox';

/** A real API server and its controllers judge deploy/kubernetes. No container runs: the drill plays the kubelet. */

const APPLY = 'kubectl apply --validate=strict --warnings-as-errors --kustomize deploy/kubernetes';
const KUSTOMIZATION = 'deploy/kubernetes/kustomization.yaml';
const twice = (name: string): string[] => [name, name];
const SCALED = ['console', ...['fill-bridge', 'order-api', 'order-worker'].flatMap(twice)];
const PROCESSES = [...SCALED, 'fix-adapter', 'quote-health'];
const VARIABLES =
  'DATABASE_URL=service DATABASE_OWNER_URL=owner VENUE_DATABASE_URL=venue FIX_PASSWORD=secret';
const CONTROL_PLANE = `
  token=${randomUUID()}
  openssl genrsa -out accounts.key 2048
  echo "$token,admin,1,system:masters" > tokens.csv
  etcd --data-dir etcd --unsafe-no-fsync > etcd.log 2>&1 &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 \
    --endpoint-reconciler-type none --cert-dir certificates --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-cluster-ip-range 192.0.2.0/24 --service-account-issuer https://127.0.0.1 \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key > api.log 2>&1 &
  kubectl config set-cluster drill --server https://127.0.0.1:6443 --certificate-authority certificates/apiserver.crt
  kubectl config set-credentials admin --token $token
  kubectl config set-context drill --cluster drill --user admin
  kubectl config use-context drill
  until kubectl get --raw /readyz; do kill -0 $!; sleep 1; done
  kube-controller-manager --kubeconfig config --secure-port 0 --leader-elect=false > controllers.log 2>&1 --controllers \
    deployment,replicaset,statefulset,job,ttl-after-finished,disruption,horizontalpodautoscaling,serviceaccount,garbagecollector &`;

interface Pod {
  readonly metadata: { readonly name: string; readonly labels: { readonly app?: string } };
  readonly spec: { readonly containers: readonly object[] };
  readonly status: { readonly phase: string };
}

let sandbox: Sandbox;

/** kubectl knows only the drill's own cluster. */
const shell = (script: string): Promise<string> =>
  sandbox.run(`export HOME=$PWD KUBECONFIG=$PWD/config ${VARIABLES}\n${script}`);
const copyManifests = () => shell(`rm -rf deploy; cp -r ${quoted(packageRoot())}/deploy .`);
const readPods = async (): Promise<Pod[]> =>
  (JSON.parse(await shell('kubectl get pods --output json')) as { items: Pod[] }).items;
const setStatus = (resource: string, status: object) =>
  shell(`kubectl patch ${resource} --subresource status --patch ${quoted(JSON.stringify({ status }))}`);
const setReady = (pod: string, status: 'True' | 'False') =>
  setStatus(`pod/${pod}`, { phase: 'Running', conditions: [{ type: 'Ready', status }] });

/** Follows the manual, in a new namespace. */
async function install(namespace: string): Promise<void> {
  const manual = codeBlocks().find(
    ({ info, place }) => info === 'sh kubernetes' && place.includes('production'),
  )!;
  await shell(`
    kubectl create namespace ${namespace}
    kubectl label namespace ${namespace} pod-security.kubernetes.io/{enforce,warn}=restricted
    kubectl config set-context --current --namespace ${namespace}
    echo {} > fix.json
    ${manual.text}`);
  await rollOut('tekil');
}

/** Starts new pods and ends the job, until all pods are there and have this text in their container. */
async function rollOut(text: string, processes = PROCESSES): Promise<void> {
  await waitFor(`all pods to have ${text}`, async () => {
    const pods = await readPods();
    const pending = pods.filter(({ status }) => status.phase === 'Pending');
    for (const { metadata } of pending) {
      if (metadata.labels.app === undefined) await setStatus(`pod/${metadata.name}`, { phase: 'Succeeded' });
      else await setReady(metadata.name, 'True');
    }
    const names = pods.map(({ metadata }) => metadata.labels.app ?? 'bootstrap');
    expect(names.sort()).toEqual(['bootstrap', ...processes].sort());
    return pending.length === 0 && pods.every(({ spec }) => JSON.stringify(spec.containers).includes(text));
  });
}

// Each test continues where the last one stopped.
describeWith(
  'root',
  'ip',
  'openssl',
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kubectl',
)('deploy/kubernetes', () => {
  beforeAll(async () => {
    sandbox = await openSandbox();
    await shell(CONTROL_PLANE).catch((cause: unknown) => {
      throw new Error(sandbox.logs(), { cause });
    });
  });
  afterAll(() => sandbox.close());

  test('installs without a warning in a namespace that refuses ordinary pods', async () => {
    await copyManifests();
    await install('new');
    expect(await shell(APPLY)).toContain('job.batch/bootstrap unchanged');
    await expect(shell('kubectl run plain --image tekil')).rejects.toThrow(
      'violates PodSecurity "restricted',
    );
  });

  test('gives the FIX engine and the login only to the processes with a session', async () => {
    const withSession = (await readPods()).filter(({ spec }) => JSON.stringify(spec).includes('tekil-fix'));
    expect(withSession.map(({ metadata }) => metadata.labels.app)).toEqual(['fix-adapter', 'quote-health']);
    for (const { spec } of withSession) {
      expect(spec.containers).toMatchObject([{ image: `tekil-fix:${VERSION}` }]);
      expect(
        JSON.stringify(spec)
          .match(/(?<="secretName":")[^"]+/g)
          ?.sort(),
      ).toEqual(['tekil-fix', 'tekil-venue']);
    }
  });

  test('replaces a lost gate while the other is not ready', async () => {
    await shell('kubectl scale statefulset/quote-health --replicas 2');
    await rollOut('tekil', [...PROCESSES, 'quote-health']);
    await setReady('quote-health-0', 'False');
    await shell(`
      kubectl wait statefulset/quote-health --for 'jsonpath={.status.readyReplicas}=1'
      kubectl delete pod quote-health-1 --wait=false
      kubectl wait pod/quote-health-1 --for create`);
    expect(await shell('kubectl get pod quote-health-1 --output jsonpath={.status.phase}')).toBe('Pending');
    await setReady('quote-health-0', 'True');
    await shell('kubectl scale statefulset/quote-health --replicas 1');
    await rollOut('tekil');
  });

  test('takes a changed setting ten minutes after the job has ended', async () => {
    const lastTransitionTime = new Date(Date.now() - 600_000).toISOString();
    await shell('kubectl wait job/bootstrap --for condition=Complete');
    await setStatus('job/bootstrap', { conditions: [{ type: 'Complete', lastTransitionTime }] });
    await shell(`
      kubectl wait job/bootstrap --for delete || true
      sed -i s/kafka:9092/other-kafka:9092/ ${KUSTOMIZATION}`);
    await rollOut(/(?<=configmap\/)\S+(?= created)/.exec(await shell(APPLY))![0]);
    expect(await shell('kubectl get configmaps --output yaml')).toContain('other-kafka:9092');
  });

  test('upgrades the previous release', async () => {
    await shell(
      `rm -rf deploy; git -C ${quoted(packageRoot())} archive ${PREVIOUS_RELEASE.commit} deploy | tar -x`,
    );
    await install('released');
    await copyManifests();
    await shell(`
      sed -i 's/newTag: .*/newTag: next/' ${KUSTOMIZATION}
      kubectl delete job bootstrap
      ${APPLY}
      kubectl wait statefulset/quote-health --for 'jsonpath={.status.observedGeneration}=2'`);
    await rollOut(':next');
  });
});
