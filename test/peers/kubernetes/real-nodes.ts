/** Nodes that run pods: containerd, a kubelet and kube-proxy on each, and CoreDNS on the first. */
import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type Command, runProgram } from '../run-program.ts'
import { formatSettings, type Settings } from '../settings.ts'
import type { Components } from './components.ts'
import type { NodeNamespaces } from './node-namespaces.ts'

const PAUSE_IMAGE = 'samsa.local/pause:1'
const DNS_PORTS = [
  { name: 'dns', port: 53, protocol: 'UDP' },
  { name: 'dns-tcp', port: 53, protocol: 'TCP' },
]
const STORAGE_CLASS = {
  metadata: {
    name: 'standard',
    annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
  },
  provisioner: 'kubernetes.io/host-path',
  allowVolumeExpansion: true,
}

export class RealNodes {
  readonly #components: Components
  readonly #namespaces: NodeNamespaces

  constructor(components: Components, namespaces: NodeNamespaces) {
    this.#components = components
    this.#namespaces = namespaces
  }

  async start(): Promise<void> {
    const { indexes } = this.#namespaces
    await Promise.all(indexes.map((node) => this.#startContainerd(node)))
    await this.importImages(await this.#writePauseImage())
    await this.#startDns()
    await this.#components.api.call('POST', '/apis/storage.k8s.io/v1/storageclasses', STORAGE_CLASS)
    // Each kubelet replaces one socket whose path is fixed, and exits if another does so at the same moment.
    for (const node of indexes)
      await Promise.all([this.#startKubelet(node), this.#startProxy(node)])
  }

  /** Imports an archive in the format of `docker save` on every node. */
  async importImages(archive: string): Promise<void> {
    await Promise.all(
      this.#namespaces.indexes.map((node) => this.#ctr(node, 'images', 'import', archive)),
    )
  }

  #start(
    node: number,
    name: string,
    command: Command,
    isReady: (readLog: () => string) => boolean | Promise<boolean>,
  ): Promise<void> {
    return this.#components.start(`${name}-${node}`, {
      command: this.#namespaces.enter(node, command),
      environment: { PATH: this.#namespaces.runtime.path },
      isReady,
    })
  }

  #buildCommand(name: string, flags: Settings): Command {
    return [this.#components.programPath(name), formatSettings(flags, '--')]
  }

  #ctr(node: number, ...args: readonly string[]): Promise<string> {
    const options = ['--address', socketOf(node), '--namespace', 'k8s.io']
    return this.#namespaces.run(this.#namespaces.enter(node, ['ctr', [...options, ...args]]))
  }

  #startContainerd(node: number): Promise<void> {
    const [home, state] = [`containerd-${node}`, `/run/containerd/node-${node}`]
    const directory = join(this.#components.directory, home)
    const ipam = {
      type: 'host-local',
      dataDir: `${state}/ipam`,
      ranges: [[{ subnet: this.#namespaces.podRangeOf(node) }]],
    }
    const plugins = [
      { type: 'bridge', bridge: 'cni0', isDefaultGateway: true, hairpinMode: true, ipam },
      { type: 'portmap', capabilities: { portMappings: true } },
    ]
    this.#components.write(`${home}/cni/pods.conflist`, {
      cniVersion: '0.4.0',
      name: 'pods',
      plugins,
    })
    const config = this.#components.write(
      `${home}/config.toml`,
      `version = 2
      root = "${directory}/data"
      state = "${state}"
      disabled_plugins = ["io.containerd.internal.v1.opt"]
      grpc.address = "${socketOf(node)}"
      [plugins."io.containerd.grpc.v1.cri"]
      sandbox_image = "${PAUSE_IMAGE}"
      netns_mounts_under_state_dir = true
      restrict_oom_score_adj = true
      cni.bin_dir = "${this.#namespaces.runtime.directory}/usr/lib/cni"
      cni.conf_dir = "${directory}/cni"
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      options.Root = "${state}/runc"`,
    )
    return this.#start(node, 'containerd', ['containerd', ['--config', config]], (readLog) =>
      readLog().includes('containerd successfully booted'),
    )
  }

  /** Writes the image of the process that holds a pod's namespaces open, and returns the archive's path. */
  async #writePauseImage(): Promise<string> {
    const directory = join(this.#components.directory, 'pause')
    const manifest = [{ Config: 'config.json', RepoTags: [PAUSE_IMAGE], Layers: ['layer.tar'] }]
    this.#components.write('pause/manifest.json', manifest)
    const programs = join(this.#namespaces.runtime.directory, 'usr/bin')
    await runProgram('tar', ['-cf', 'layer.tar', '-C', programs, 'catatonit'], { cwd: directory })
    const digest = createHash('sha256')
      .update(await readFile(join(directory, 'layer.tar')))
      .digest('hex')
    this.#components.write('pause/config.json', {
      os: 'linux',
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      config: { Entrypoint: ['/catatonit', '-P'] },
      rootfs: { type: 'layers', diff_ids: [`sha256:${digest}`] },
    })
    await runProgram('tar', ['-cf', '../pause.tar', 'manifest.json', 'config.json', 'layer.tar'], {
      cwd: directory,
    })
    return `${directory}.tar`
  }

  #startKubelet(node: number): Promise<void> {
    const [components, namespaces] = [this.#components, this.#namespaces]
    const [name, home] = [`node-${node}`, `kubelet-${node}`]
    const config = components.write(`${home}/config.json`, {
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      address: namespaces.addressOf(node),
      authentication: { x509: { clientCAFile: components.credentials.ca.certificate } },
      containerRuntimeEndpoint: `unix://${socketOf(node)}`,
      cgroupRoot: namespaces.cgroupOf(node),
      failCgroupV1: false,
      failSwapOn: false,
      clusterDNS: [`${namespaces.servicePrefix}.0.10`],
      clusterDomain: 'cluster.local',
      resolvConf: components.write(
        `${home}/resolv.conf`,
        `nameserver ${namespaces.addressOf(0)}\n`,
      ),
      podLogsDir: join(components.directory, home, 'pods'),
      volumePluginDir: join(components.directory, home, 'volume-plugins'),
      syncFrequency: '10s',
      nodeStatusUpdateFrequency: '5s',
      // A nearly full disk must not evict pods, or delete images that cannot be pulled again.
      imageGCHighThresholdPercent: 100,
      evictionHard: {
        'imagefs.available': '0%',
        'nodefs.available': '0%',
        'nodefs.inodesFree': '0%',
      },
    })
    const command = this.#buildCommand('kubelet', {
      config,
      kubeconfig: components.credentials.writeKubeconfig(`system:node:${name}`, 'system:nodes'),
      'root-dir': `/var/lib/kubelet/${name}`,
      'cert-dir': join(components.directory, home),
      'hostname-override': name,
      'node-ip': namespaces.addressOf(node),
      'node-labels': `topology.kubernetes.io/zone=zone-${node},topology.kubernetes.io/region=local`,
    })
    return this.#start(node, 'kubelet', command, () => components.api.isNodeReady(name))
  }

  #startProxy(node: number): Promise<void> {
    const command = this.#buildCommand('kube-proxy', {
      kubeconfig: this.#components.credentials.writeKubeconfig('system:kube-proxy'),
      'hostname-override': `node-${node}`,
      'cluster-cidr': `${this.#namespaces.podPrefix}.0.0/16`,
      'iptables-min-sync-period': '0s',
      // Zero leaves the machine's limits of connection tracking as they are.
      'conntrack-max-per-core': 0,
      'conntrack-tcp-timeout-established': '0s',
      'conntrack-tcp-timeout-close-wait': '0s',
    })
    return this.#start(node, 'kube-proxy', command, (readLog) =>
      readLog().includes('Using iptables Proxier'),
    )
  }

  async #startDns(): Promise<void> {
    const address = this.#namespaces.addressOf(0)
    const conf = this.#components.write(
      'Corefile',
      `.:53 {
        bind ${address}
        errors
        kubernetes cluster.local in-addr.arpa {
          kubeconfig ${this.#components.kubeconfig} test
          ttl 1
        }
      }\n`,
    )
    await this.#start(0, 'coredns', this.#buildCommand('coredns', { conf }), (readLog) =>
      readLog().includes('CoreDNS-'),
    )
    const { api } = this.#components
    const name = 'kube-dns'
    const spec = { clusterIP: `${this.#namespaces.servicePrefix}.0.10`, ports: DNS_PORTS }
    await api.call('POST', '/api/v1/namespaces/kube-system/services', { metadata: { name }, spec })
    await api.call('POST', '/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices', {
      metadata: { name, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      endpoints: [{ addresses: [address], conditions: { ready: true } }],
      ports: DNS_PORTS,
    })
  }
}

function socketOf(node: number): string {
  return `/run/containerd/node-${node}.sock`
}
