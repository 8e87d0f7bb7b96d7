/**
 * Converts the chart's values to their types, or fails with the value's name. Helm takes a value's type from how it was
 * passed, and a template would take the string "false" for true and the number "10m" for 0.
 */

export const COMPONENTS =
  'kafka kafkaConnect topicOperator userOperator kafkaInit kafkaBridge kafkaExporter kafkaMirrorMaker2 cruiseControl'

const probeFields = ['livenessProbe', 'readinessProbe'].flatMap((probe) =>
  [
    'initialDelaySeconds',
    'periodSeconds',
    'timeoutSeconds',
    'failureThreshold',
    'successThreshold',
  ].map((field) => `${probe}.${field}`),
)

/** The values by type. Maps come first, because other values are inside them. */
const valuesByType = {
  map: `image crds rbac leaderElection dashboards podDisruptionBudget operatorNetworkPolicy resources securityContext
    podSecurityContext livenessProbe readinessProbe affinity deploymentStrategy resources.limits resources.requests
    ${COMPONENTS} ${COMPONENTS.replaceAll(/\w+/g, '$&.image')}`,
  flag: `watchAnyNamespace crds.install createGlobalResources createAggregateRoles rbac.create serviceAccountCreate
    leaderElection.enable dashboards.enabled podDisruptionBudget.enabled operatorNetworkPolicy.enabled
    generateNetworkPolicy generatePodDisruptionBudget hostUsers enableServiceLinks`,
  count: `replicas revisionHistoryLimit ${probeFields.join(' ')}`,
  milliseconds: 'fullReconciliationIntervalMs operationTimeoutMs',
  share: 'podDisruptionBudget.minAvailable podDisruptionBudget.maxUnavailable',
  tag: 'defaultImageTag image.tag',
  text: `defaultImageRegistry defaultImageRepository image.registry image.repository image.name image.digest
    image.imagePullPolicy image.operatorNamespaceLabels crds.storageVersion serviceAccount logLevel featureGates
    labelsExclusionPattern kubernetesServiceDnsDomain priorityClassName dashboards.label dashboards.labelValue
    dashboards.namespace podDisruptionBudget.unhealthyPodEvictionPolicy`,
  labels: `labels annotations deploymentLabels deploymentAnnotations nodeSelector dashboards.extraLabels
    dashboards.annotations`,
  names: 'watchNamespaces',
  secrets: 'image.imagePullSecrets',
  maps: 'extraEnvs tolerations topologySpreadConstraints operatorNetworkPolicy.ingress operatorNetworkPolicy.egress',
}

export const chartValues: readonly (readonly [name: string, type: string])[] = Object.entries(
  valuesByType,
).flatMap(([type, names]) => names.split(/\s+/).map((name) => [name, type] as const))

/** The first line of every template. It changes `.Values` in place, and may run any number of times. */
export const READ_VALUES = '{{- $_ := include "samsa.readValues" . -}}\n'

/** Each `samsa.read.TYPE` takes a dict with a `name` and a `value`, and replaces the value. */
export const valuesTemplate: string = `{{- define "samsa.readValues" }}
${chartValues.map(([name, type]) => `{{- include "samsa.read" (list .Values "${name}" "${type}") }}`).join('\n')}
{{- range .Values.extraEnvs }}
{{- if not .name }}{{ fail "Each entry of extraEnvs needs a name." }}{{ end }}
{{- $_ := set . "name" (include "samsa.text" (dict "name" "A name in extraEnvs" "value" .name)) }}
{{- if hasKey . "value" }}{{ $_ := set . "value" (include "samsa.text" (dict "name" (print .name " in extraEnvs") "value" .value)) }}{{ end }}
{{- end }}
{{- end }}

{{- define "samsa.read" }}
{{- $parent := first . }}
{{- $path := splitList "." (index . 1) }}
{{- range initial $path }}{{ $parent = get $parent . }}{{ end }}
{{- $it := dict "name" (index . 1) "value" (index $parent (last $path)) }}
{{- $isEmpty := and (has (toJson $it.value) (list "\\"\\"" "[]" "{}")) (ne (last .) "flag") }}
{{- if not (or $isEmpty (kindIs "invalid" $it.value)) }}
{{- include (print "samsa.read." (last .)) $it }}
{{- $_ := set $parent (last $path) $it.value }}
{{- else if has $it.name (list "replicas" "serviceAccount" "image.name") }}
{{- fail (printf "%s is empty. Give it a value, or leave it out to use the default." $it.name) }}
{{- else if and (eq (last .) "map") (eq (len $path) 1) }}
{{- $_ := set $parent (last $path) dict }}
{{- else }}
{{- $_ := unset $parent (last $path) }}
{{- end }}
{{- end }}

{{- define "samsa.reject" }}
{{- fail (printf "%s must be %s, but is %s." (first .).name (last .) (toJson (first .).value)) }}
{{- end }}

{{- /* Unlike toString, toJson prints a large number without an exponent. */}}
{{- define "samsa.text" }}
{{- if kindIs "string" .value }}{{ .value }}
{{- else if regexMatch "^(true|false|-?[0-9]{1,15})$" (toJson .value) }}{{ toJson .value }}
{{- else if not (kindIs "invalid" .value) }}{{ include "samsa.reject" (list . "a string in quotes") }}
{{- end }}
{{- end }}

{{- define "samsa.read.text" }}{{ $_ := set . "value" (include "samsa.text" .) }}{{ end }}

{{- /* YAML has already turned the tag 1.10 into 1.1, and 1.0 into 1. */}}
{{- define "samsa.read.tag" }}
{{- if kindIs "float64" .value }}{{ fail (printf "%s is a number. Put it in quotes." .name) }}{{ end }}
{{- include "samsa.read.text" . }}
{{- end }}

{{- define "samsa.read.flag" }}
{{- $text := toString .value | lower }}
{{- if not (has $text (list "true" "false")) }}{{ include "samsa.reject" (list . "true or false") }}{{ end }}
{{- $_ := set . "value" (eq $text "true") }}
{{- end }}

{{- define "samsa.integer" }}
{{- $text := toJson (first .).value | trimAll "\\"" }}
{{- if not (and (regexMatch "^[0-9]{1,10}$" $text) (ge (atoi $text) (index . 1)) (le (atoi $text) 2147483647)) }}
{{- include "samsa.reject" . }}
{{- end }}
{{- $_ := set (first .) "value" (atoi $text) }}
{{- end }}

{{- define "samsa.read.count" }}{{ include "samsa.integer" (list . 0 "a whole number from 0 to 2147483647") }}{{ end }}

{{- define "samsa.read.milliseconds" }}
{{- include "samsa.integer" (list . 1 "a number of milliseconds from 1 to 2147483647, without a unit") }}
{{- end }}

{{- define "samsa.read.share" }}
{{- if not (regexMatch "^[0-9]+%$" (toString .value)) }}{{ include "samsa.integer" (list . 0 "a whole number or a percentage") }}{{ end }}
{{- end }}

{{- define "samsa.read.map" }}
{{- if not (kindIs "map" .value) }}{{ include "samsa.reject" (list . "a map") }}{{ end }}
{{- end }}

{{- define "samsa.read.labels" }}
{{- include "samsa.read.map" . }}
{{- range $key, $value := .value }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $.value $key }}
{{- else }}{{ $_ := set $.value $key (include "samsa.text" (dict "name" (print $.name "." $key) "value" $value)) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "samsa.read.maps" }}
{{- if not (kindIs "slice" .value) }}{{ include "samsa.reject" (list . "a list of maps") }}{{ end }}
{{- range .value }}{{ if not (kindIs "map" .) }}{{ include "samsa.reject" (list $ "a list of maps") }}{{ end }}{{ end }}
{{- end }}

{{- define "samsa.read.names" }}
{{- if not (kindIs "slice" .value) }}{{ include "samsa.reject" (list . (printf "a list, such as --set '%s={a,b}'" .name)) }}{{ end }}
{{- $names := list }}
{{- range .value }}{{ $names = append $names (include "samsa.text" (dict "name" (print "Each entry of " $.name) "value" .) | trim) }}{{ end }}
{{- $_ := set . "value" (compact $names) }}
{{- end }}

{{- /* Takes names, separated by commas or as a list, and Kubernetes' list of maps with a name. */}}
{{- define "samsa.read.secrets" }}
{{- $secrets := list }}
{{- range ternary .value (list .value) (kindIs "slice" .value) }}
{{- $name := . }}
{{- if kindIs "map" . }}{{ $name = .name | default . }}{{ end }}
{{- range include "samsa.text" (dict "name" (print "Each name in " $.name) "value" $name) | nospace | splitList "," | compact }}
{{- $secrets = append $secrets (dict "name" .) }}
{{- end }}
{{- end }}
{{- $_ := set . "value" $secrets }}
{{- end }}
`
