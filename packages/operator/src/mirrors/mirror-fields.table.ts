/** Whether the operator honors, ignores or rejects each field of `KafkaMirrorMaker2.spec`, across all schema versions. */
import type { Owner } from '../component/owner.ts'
import {
  all,
  type FieldSupport,
  type GivenField,
  honoured,
  listOf,
  section,
  unless,
  warned,
} from '../model/field-support.ts'
import type { KafkaMirrorMaker2 } from '../resources/mirror-maker.ts'
import { authentication, config, tls } from '../services/client-fields.table.ts'
import {
  samsaImageOnly,
  workerClusterFields,
  workerConfig,
  workerPodsFields,
} from '../services/connect-fields.table.ts'

type MirrorMaker = Owner<KafkaMirrorMaker2>

const anyConfig = config(() => true, '')
const homeConfig = (given: GivenField): FieldSupport | undefined =>
  workerConfig(given, 'spec.target', 'set autoRestart in each connector')

/** A field of v1beta2 that has no effect beside its successor. */
const replacedBy = (field: string): FieldSupport =>
  unless(({ owner }) => (field in owner ? warned(`${field} takes precedence`) : undefined))

const clusterFields = { ...all('alias bootstrapServers'), tls, authentication }

/** `planConnector` warns of `version` and `pause`. */
const connector = section({
  ...all('tasksMax version state pause'),
  config: anyConfig,
  autoRestart: section(all('enabled maxRestarts')),
  listOffsets: section({ toConfigMap: section(all('name')) }),
  alterOffsets: section({ fromConfigMap: section(all('name')) }),
})

export const mirrorFieldSupport: FieldSupport<MirrorMaker> = section<MirrorMaker>({
  ...workerPodsFields,
  image: samsaImageOnly,
  target: section({ ...workerClusterFields, alias: honoured, config: unless(homeConfig) }),
  connectCluster: replacedBy('target'),
  clusters: listOf(
    section({
      ...clusterFields,
      config: unless<MirrorMaker>((given) => {
        const { target, connectCluster } = given.plan.resource.spec ?? {}
        return !target && given.owner['alias'] === connectCluster ? homeConfig(given) : undefined
      }, anyConfig),
    }),
  ),
  mirrors: listOf(
    section({
      source: section({ ...clusterFields, config: anyConfig }),
      ...all('sourceConnector checkpointConnector heartbeatConnector', connector),
      ...all('targetCluster topicsPattern topicsExcludePattern groupsPattern groupsExcludePattern'),
      sourceCluster: replacedBy('source'),
      topicsBlacklistPattern: replacedBy('topicsExcludePattern'),
      groupsBlacklistPattern: replacedBy('groupsExcludePattern'),
    }),
  ),
})
