import type { KubeApi } from '../../src/kube/api.ts'
import { claimKind, defineKind, typeOf } from '../../src/kube/kinds.ts'

const volumeKind = defineKind('', 'PersistentVolume', 'persistentvolumes', { isNamespaced: false })

/** Creates a PersistentVolume for each unbound PVC in the namespace, because simulated nodes have no provisioner. */
export async function supplyVolumes(api: KubeApi, namespace: string): Promise<void> {
  for (const { metadata, spec, status } of (await api.list(claimKind, { namespace })).items) {
    if (status?.phase === 'Bound') continue
    const { name, uid } = metadata
    const volume = {
      ...typeOf(volumeKind),
      metadata: { name: `claim-${uid}` },
      spec: {
        accessModes: ['ReadWriteOnce'],
        capacity: spec.resources.requests,
        storageClassName: spec.storageClassName,
        claimRef: { name, namespace, uid },
        hostPath: { path: `/volumes/${uid}` },
      },
    }
    await api.apply(volumeKind, volume)
  }
}
