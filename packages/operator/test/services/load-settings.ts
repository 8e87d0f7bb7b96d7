import { type Clock, silentLogger } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools } from '@samsa/client/node'
import {
  createServiceContext,
  type LoadedSettings,
  readSettings,
  type ServiceContext,
  type ServiceDefinition,
} from '@samsa/service'
import type { Deployment, KubeObject, Labels } from '../../src/kube/objects.ts'

interface Volume {
  readonly name: string
  readonly configMap?: { readonly name: string }
  readonly secret?: { readonly secretName: string }
}

export interface PodView {
  readonly objects: readonly KubeObject[]
  readonly deployment: Deployment
  /** The clock against which certificates are checked, if not the real one. */
  readonly clock?: Clock
  /** Files that do not come from a ConfigMap or Secret, by path. */
  readonly otherFiles?: Labels | undefined
}

/** Starts a service as far as its pod would before it listens, with only the files and variables that the pod has. */
export async function loadInPod(
  service: ServiceDefinition,
  pod: PodView,
): Promise<{ readonly settings: LoadedSettings; readonly context: ServiceContext }> {
  const [container] = pod.deployment.spec.template.spec.containers
  const args = container!['args'] as string[]
  const [command, path = ''] = args.filter((arg) => !['--config-file', 'start'].includes(arg))
  if (command !== service.name) throw new Error(`the pod runs ${args.join(' ')}`)
  const files = mountedFiles(pod)
  const readFile = (name: string): Buffer => {
    if (!files.has(name)) throw new Error(`the pod has no file ${name}`)
    return files.get(name)!
  }
  const variables = container!['env'] as { name: string; value: string }[]
  const settings = readSettings(service, {
    file: { path, text: readFile(path).toString() },
    environment: Object.fromEntries(variables.map(({ name, value }) => [name, value])),
    readFile,
  })
  const readLater = async (name: string): Promise<Buffer> => readFile(name)
  const context = await createServiceContext({
    settings,
    doors: { ...createNodeDoors(), ...(pod.clock && { clock: pod.clock }) },
    tools: createBatchTools({ lz4WasmBytes: undefined, reuseContexts: false }),
    logger: silentLogger,
    version: '0',
    readFile: readLater,
    oauth: {
      readFile: readLater,
      // The OAuth provider returns a token whose signature repeats the request, so that a test can check it.
      fetchHttps: async ({ url, headers, body, tls }) => {
        const request = JSON.stringify({ url, headers, body, trusted: tls.trusted })
        return {
          status: 200,
          text: JSON.stringify({
            access_token: `e30.e30.${Buffer.from(request).toString('base64url')}`,
          }),
        }
      },
    },
  })
  return { settings, context }
}

function mountedFiles({ objects, deployment, otherFiles = {} }: PodView): Map<string, Buffer> {
  const { containers, volumes } = deployment.spec.template.spec
  const files = new Map(Object.entries(otherFiles).map(([path, text]) => [path, Buffer.from(text)]))
  for (const { name, mountPath } of containers[0]!['volumeMounts'] as {
    name: string
    mountPath: string
  }[]) {
    const { configMap, secret } = (volumes as Volume[]).find((volume) => volume.name === name)!
    const source = objects.find(({ kind, metadata }) =>
      secret
        ? kind === 'Secret' && metadata.name === secret.secretName
        : kind === 'ConfigMap' && metadata.name === configMap?.name,
    )
    for (const [key, value] of Object.entries((source?.['data'] ?? {}) as Labels)) {
      files.set(`${mountPath}/${key}`, Buffer.from(value, secret ? 'base64' : 'utf8'))
    }
  }
  return files
}
