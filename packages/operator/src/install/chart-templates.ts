/**
 * The Helm templates that are the same in every chart. They take the CRDs and the Deployment from the chart's
 * `files/`, and apply the values to them.
 */
import { COMPONENTS } from './chart-values.ts'

const helpers = `{{- /* As in Strimzi's chart, the release's namespace is always watched. */ -}}
{{- define "samsa.watched" -}}
{{- append (.Values.watchNamespaces | default list) .Release.Namespace | sortAlpha | uniq | join "," -}}
{{- end -}}

{{- define "samsa.image" -}}
{{- $image := .Values.image -}}
{{- list ($image.registry | default .Values.defaultImageRegistry) ($image.repository | default .Values.defaultImageRepository) $image.name | compact | join "/" -}}
{{- $tag := $image.tag | default .Values.defaultImageTag -}}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ $tag }}{{ end -}}
{{- end -}}

{{- define "samsa.logLevel" -}}
{{- $level := .Values.logLevel | default "" | toString -}}
{{- /* Strimzi's default is a log4j lookup of STRIMZI_LOG_LEVEL, which the operator reads itself. */ -}}
{{- if not (contains "env:STRIMZI_LOG_LEVEL" $level) }}{{ $level }}{{ end -}}
{{- end -}}
`

const checks = `{{- $v := .Values }}
{{- $image := include "samsa.image" . }}
{{- if regexMatch "(^|/)strimzi/operator[:@]|^quay.io/strimzi/" $image }}
{{- fail (printf "%s is in Strimzi's repository. Remove the image and defaultImage values, or set them to Samsa's image." $image) }}
{{- end }}
{{- range splitList " " "${COMPONENTS}" }}
{{- $own := get (get $v . | default dict) "image" | default dict }}
{{- $isRenamed := and $own.name (not (has $own.name (list "kafka" "operator" "kafka-bridge"))) }}
{{- if or $own.registry $own.repository $own.tagPrefix $own.digest $isRenamed (and $own.tag (ne . "kafkaBridge")) }}
{{- fail (printf "%s.image is not supported: every component runs the operator's image. Remove the value, or set image in the custom resource." .) }}
{{- end }}
{{- end }}
{{- range list "imageRegistryOverride" "imageRepositoryOverride" "imageTagOverride" }}
{{- if get $v . }}{{ fail (printf "%s is not supported. Set image.registry, image.repository and image.tag instead." .) }}{{ end }}
{{- end }}
{{- if $v.logConfiguration }}
{{- fail "logConfiguration is not supported: the operator does not use log4j. Set logLevel instead." }}
{{- end }}
{{- if not (regexMatch "^(?i)(|all|trace|debug|info|warn|error|fatal|off)$" (include "samsa.logLevel" .)) }}
{{- fail (printf "logLevel must be trace, debug, info, warn, error or fatal, but is %v." $v.logLevel) }}
{{- end }}
{{- if and ($v.dashboards | default dict).enabled (not (.Files.Glob "dashboards/*.json")) }}
{{- fail "dashboards.enabled is true, but the chart has no dashboards. Copy the JSON files of Strimzi's examples/metrics/grafana-dashboards into a folder named dashboards in the chart's directory, or remove the value." }}
{{- end }}
{{- if contains "-" ($v.featureGates | default "") }}
{{- fail "featureGates cannot disable a feature: the operator has no feature gates. Remove the value." }}
{{- end }}
{{- if and (gt (int $v.replicas) 1) (not $v.leaderElection.enable) }}
{{- fail "Several replicas need leaderElection.enable, or they would restart different nodes at the same time." }}
{{- end }}
{{- if has "*" ($v.watchNamespaces | default list) }}
{{- fail "watchNamespaces cannot contain *. Set watchAnyNamespace to true instead." }}
{{- end }}
{{- range $v.watchNamespaces }}
{{- if not (regexMatch "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" .) }}{{ fail (printf "watchNamespaces has %q, which is not the name of a namespace." .) }}{{ end }}
{{- end }}
{{- if not (has ($v.image.imagePullPolicy | default "Always") (list "Always" "IfNotPresent" "Never")) }}
{{- fail (printf "image.imagePullPolicy must be Always, IfNotPresent or Never, but is %q." $v.image.imagePullPolicy) }}
{{- end }}
{{- if not (has ($v.crds.storageVersion | default "v1") (list "v1" "v1beta2")) }}
{{- fail "crds.storageVersion must be v1 or v1beta2." }}
{{- end }}
`

/** The CRDs are templates because Helm never upgrades the files in a chart's `crds/` folder. */
const definitions = `{{- if and .Values.crds.install .Values.createGlobalResources }}
{{- range $crd := .Files.Get "files/crds.json" | fromJsonArray }}
{{- $stored := "v1" }}
{{- $names := list }}
{{- range $crd.spec.versions }}{{ $names = append $names .name }}{{ end }}
{{- /* Keep the storage version of an existing CRD, so that its previous definition can be restored. */}}
{{- range lookup $crd.apiVersion $crd.kind "" $crd.metadata.name | dig "spec" "versions" list }}
{{- if and .storage (has .name $names) }}{{ $stored = .name }}{{ end }}
{{- end }}
{{- if has $.Values.crds.storageVersion $names }}{{ $stored = $.Values.crds.storageVersion }}{{ end }}
{{- range $crd.spec.versions }}{{ $_ := set . "storage" (eq .name $stored) }}{{ end }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
`

const deployment = `{{- $v := .Values }}
{{- $deployment := .Files.Get "files/deployment.json" | fromJson }}
{{- $pod := $deployment.spec.template }}
{{- $container := first $pod.spec.containers }}
{{- $image := include "samsa.image" . }}
{{- $secrets := $v.image.imagePullSecrets | default list }}
{{- $secretNames := list }}
{{- range $secrets }}{{ $secretNames = append $secretNames .name }}{{ end }}

{{- $variables := dict
  "SAMSA_IMAGE" $image
  "STRIMZI_NAMESPACE" (ternary (include "samsa.watched" .) "*" (not $v.watchAnyNamespace))
  "STRIMZI_LEADER_ELECTION_ENABLED" (ternary "false" "true" (not $v.leaderElection.enable))
  "STRIMZI_LOG_LEVEL" (include "samsa.logLevel" .)
  "STRIMZI_IMAGE_PULL_POLICY" $v.image.imagePullPolicy
  "STRIMZI_IMAGE_PULL_SECRETS" (join "," $secretNames)
  "STRIMZI_OPERATOR_NAMESPACE_LABELS" $v.image.operatorNamespaceLabels
  "STRIMZI_FULL_RECONCILIATION_INTERVAL_MS" (int64 $v.fullReconciliationIntervalMs)
  "STRIMZI_OPERATION_TIMEOUT_MS" (int64 $v.operationTimeoutMs)
  "STRIMZI_LABELS_EXCLUSION_PATTERN" $v.labelsExclusionPattern
  "STRIMZI_NETWORK_POLICY_GENERATION" (ternary "false" "" (eq (toString $v.generateNetworkPolicy) "false"))
  "STRIMZI_POD_DISRUPTION_BUDGET_GENERATION" (ternary "false" "" (eq (toString $v.generatePodDisruptionBudget) "false"))
  "KUBERNETES_SERVICE_DNS_DOMAIN" $v.kubernetesServiceDnsDomain }}
{{- $entries := $container.env }}
{{- range $name, $value := $variables }}
{{- if $value }}{{ $entries = append $entries (dict "name" $name "value" (toString $value)) }}{{ end }}
{{- end }}
{{- /* The last entry with a name wins, because server-side apply rejects duplicates. */}}
{{- $names := list }}
{{- $byName := dict }}
{{- range concat $entries ($v.extraEnvs | default list) }}
{{- $names = append $names .name }}
{{- $_ := set $byName .name . }}
{{- end }}
{{- $env := list }}
{{- range uniq $names }}{{ $env = append $env (get $byName .) }}{{ end }}

{{- $_ := set $container "env" $env }}
{{- $_ := set $container "image" $image }}
{{- with $v.image.imagePullPolicy }}{{ $_ := set $container "imagePullPolicy" . }}{{ end }}
{{- range $key := list "resources" "securityContext" "livenessProbe" "readinessProbe" }}
{{- $_ := unset $container $key }}
{{- with get $v $key }}{{ $_ := set $container $key . }}{{ end }}
{{- end }}

{{- $_ := set $pod.spec "serviceAccountName" $v.serviceAccount }}
{{- with $secrets }}{{ $_ := set $pod.spec "imagePullSecrets" . }}{{ end }}
{{- with $v.podSecurityContext }}{{ $_ := set $pod.spec "securityContext" . }}{{ end }}
{{- range $key := list "nodeSelector" "affinity" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
{{- with get $v $key }}{{ $_ := set $pod.spec $key . }}{{ end }}
{{- end }}
{{- range $key := list "hostUsers" "enableServiceLinks" }}
{{- if kindIs "bool" (get $v $key) }}{{ $_ := set $pod.spec $key (get $v $key) }}{{ end }}
{{- end }}
{{- $_ := merge $pod.metadata.labels ($v.labels | default dict) }}
{{- with $v.annotations }}{{ $_ := set $pod.metadata "annotations" . }}{{ end }}

{{- $_ := set $deployment.metadata "namespace" .Release.Namespace }}
{{- $_ := merge $deployment.metadata.labels ($v.deploymentLabels | default dict) }}
{{- with $v.deploymentAnnotations }}{{ $_ := set $deployment.metadata "annotations" . }}{{ end }}
{{- $_ := set $deployment.spec "replicas" (int $v.replicas) }}
{{- with $v.deploymentStrategy }}{{ $_ := set $deployment.spec "strategy" . }}{{ end }}
{{- if hasKey $v "revisionHistoryLimit" }}{{ $_ := set $deployment.spec "revisionHistoryLimit" $v.revisionHistoryLimit }}{{ end }}
---
{{ toYaml $deployment }}
`

const policies = `{{- $deployment := .Files.Get "files/deployment.json" | fromJson }}
{{- $metadata := set $deployment.metadata "namespace" .Release.Namespace }}
{{- $budget := .Values.podDisruptionBudget }}
{{- if $budget.enabled }}
{{- $spec := dict "selector" $deployment.spec.selector }}
{{- $limit := ternary "minAvailable" "maxUnavailable" (has (toString $budget.maxUnavailable) (list "<nil>" "")) }}
{{- $_ := set $spec $limit (get $budget $limit) }}
{{- $_ := set $spec "unhealthyPodEvictionPolicy" ($budget.unhealthyPodEvictionPolicy | default "IfHealthyBudget") }}
---
{{ dict "apiVersion" "policy/v1" "kind" "PodDisruptionBudget" "metadata" $metadata "spec" $spec | toYaml }}
{{- end }}
{{- $policy := .Values.operatorNetworkPolicy }}
{{- if $policy.enabled }}
{{- $spec := dict "podSelector" $deployment.spec.selector }}
{{- with $policy.ingress }}{{ $_ := set $spec "ingress" . }}{{ end }}
{{- with $policy.egress }}{{ $_ := set $spec "egress" . }}{{ end }}
---
{{ dict "apiVersion" "networking.k8s.io/v1" "kind" "NetworkPolicy" "metadata" $metadata "spec" $spec | toYaml }}
{{- end }}
`

/** One ConfigMap for each dashboard that the user has copied into the chart, with the label that Grafana's sidecar watches. */
const dashboards = `{{- $own := .Values.dashboards | default dict }}
{{- if $own.enabled }}
{{- $labels := merge (dict "component" "grafana-dashboards") ($own.extraLabels | default dict) }}
{{- with $own.label }}{{ $_ := set $labels . ($own.labelValue | default "1" | toString) }}{{ end }}
{{- range $path, $_ := .Files.Glob "dashboards/*.json" }}
{{- $name := base $path | trimSuffix ".json" }}
{{- $metadata := dict "name" $name "namespace" ($own.namespace | default $.Release.Namespace) "labels" $labels }}
{{- with $own.annotations }}{{ $_ := set $metadata "annotations" . }}{{ end }}
---
{{ dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" $metadata "data" (dict (base $path) ($.Files.Get $path)) | toYaml }}
{{- end }}
{{- end }}
`

/** The notes name the image, because a values file written for Strimzi's chart may have changed its registry or tag. */
const notes = `Samsa's operator runs the image {{ include "samsa.image" . }} and watches {{ if .Values.watchAnyNamespace }}all namespaces{{ else }}these namespaces: {{ include "samsa.watched" . }}{{ end }}.
If its pod cannot pull that image, check the values image and defaultImageTag.
`

export const chartTemplates: Readonly<Record<string, string>> = {
  'templates/_helpers.tpl': helpers,
  // Helm renders templates in reverse alphabetical order, so these checks report a bad value first.
  'templates/validate.yaml': checks,
  'templates/crds.yaml': definitions,
  'templates/dashboards.yaml': dashboards,
  'templates/NOTES.txt': notes,
  'templates/deployment.yaml': deployment,
  'templates/policies.yaml': policies,
}
