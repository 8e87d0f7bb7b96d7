import { command, ExitCode, type Command } from '../frame/command.ts'
import { flag, text, valued } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'
import { imageOption, parseNamespace } from '../services/operator-options.ts'

export const operatorInstallCommand: Command = command({
  options: {
    namespace: valued(
      {
        short: 'n',
        value: 'NS',
        about: 'namespace in which the operator runs',
        without: 'the context\'s namespace with --apply, otherwise "default"',
      },
      parseNamespace,
    ),
    watch: valued(
      {
        value: 'NS,…',
        about: "namespaces to watch, or '*' for all",
        without: "the operator's namespace",
      },
      parseWatchedNamespaces,
    ),
    ...imageOption,
    apply: flag({
      about: 'apply the manifests to the Kubernetes cluster instead of printing them',
    }),
    kubeconfig: text({
      value: 'FILE',
      about: 'with --apply: the kubeconfig file to use',
      without: 'the file that kubectl uses',
      completes: 'file',
    }),
    context: text({
      value: 'NAME',
      about: 'with --apply: the kubeconfig context to use',
      without: 'the current context',
    }),
  },
  notes: `Prints the CRDs, namespace, service account, roles and the samsa-cluster-operator Deployment as YAML. The CRDs have
Strimzi's names and replace Strimzi's own; existing resources are kept. Deleting a CRD deletes all resources of
that kind, and with them their clusters.`,
  examples: [
    { line: 'samsa operator install --namespace kafka --apply' },
    { line: "samsa operator install --namespace samsa --watch '*' > operator.yaml" },
  ],

  async run({ options, terminal }) {
    const { kubeconfig, context, image, watch } = options
    if (!options.apply && (kubeconfig ?? context) !== undefined) {
      throw new UsageError('--kubeconfig and --context require --apply.')
    }
    const install = await import('@samsa/operator/install')
    if (!options.apply) {
      const objects = install.installationOf({
        namespace: options.namespace ?? 'default',
        watch,
        image,
      })
      await terminal.print(install.manifestsText(objects.map(({ object }) => object)))
      return ExitCode.done
    }
    const [{ openKubeApi }, { NodeClock }] = await Promise.all([
      import('@samsa/operator/node'),
      import('@samsa/base/node'),
    ])
    const kube = await openKubeApi({ kubeconfig, context })
    const namespace = options.namespace ?? kube.namespace
    try {
      const report = (line: string): void => terminal.printMessage(line)
      const doors = { api: kube.api, clock: new NodeClock(), report }
      await install.applyInstallation(doors, { namespace, watch, image })
    } finally {
      kube.close()
    }
    terminal.printMessage(
      `Installed. To watch it start: kubectl -n ${namespace} rollout status deployment/${install.OPERATOR_NAME}`,
    )
    return ExitCode.done
  },
})

function parseWatchedNamespaces(value: string, label: string): readonly string[] | '*' {
  if (value === '*') return value
  return [...new Set(value.split(',').map((name) => parseNamespace(name.trim(), label)))]
}
