/**
 * Generates the pages of docs/ that derive from tables in the sources. With `--check`, only lists the stale pages
 * and exits with 1 if there are any.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { errorCodes } from '@samsa/base/error-codes'
import { balancer } from '@samsa/balancer'
import { bridge } from '@samsa/bridge'
import { brokerHandlers, controllerHandlers, describedKeys, describedMetrics } from '@samsa/broker'
import { describeCommands } from '@samsa/cli/commands'
import { connectKeys } from '@samsa/connect'
import { builtInConnectors } from '@samsa/connectors'
import { exporter } from '@samsa/exporter'
import { apisByKey } from '@samsa/protocol'
import { commandLinePage, COMMAND_LINE_PAGE } from './docs/command-line-page.ts'
import { configurationPage, CONFIGURATION_PAGE } from './docs/configuration-page.ts'
import { withConnectorKeys, withMirrorKeys, withSharedKeys } from './docs/connector-keys.ts'
import { withCorePluginKeys } from './docs/core-plugin-keys.ts'
import { coveragePage, COVERAGE_PAGE, type ServedApis } from './docs/coverage-page.ts'
import { metricsPage, METRICS_PAGE } from './docs/metrics-page.ts'
import { errorsPage, ERRORS_PAGE } from './docs/errors-page.ts'
import {
  performanceChart,
  performancePage,
  PERFORMANCE_CHART,
  PERFORMANCE_PAGE,
  PERFORMANCE_RESULTS,
  type BenchmarkResults,
} from './docs/performance.ts'
import { withKeyTable } from './docs/service-keys.ts'
import { SQL_KEYS_PAGE, sqlKeysPage } from './docs/sql-keys-page.ts'

const CONNECT_PAGE = 'docs/connect/workers.md'
const CONVERTERS_PAGE = 'docs/connect/converters.md'
const TRANSFORMS_PAGE = 'docs/connect/transforms.md'
const POSTGRES_PAGE = 'docs/connect/postgres.md'
const CHANGE_EVENTS_PAGE = 'docs/connect/change-events.md'
const CHANGE_TRANSFORMS_PAGE = 'docs/connect/change-transforms.md'
const MYSQL_PAGE = 'docs/connect/mysql.md'
const MIRROR_PAGE = 'docs/mirroring/connectors.md'
const S3_PAGE = 'docs/connect/s3.md'
const HTTP_PAGE = 'docs/connect/http.md'
const apis = [...apisByKey.values()].filter((api) => api !== undefined)
const served = (handlers: typeof brokerHandlers | typeof controllerHandlers): ServedApis =>
  new Map(handlers.map((handler) => [handler.api.key, handler]))

const resolvePath = (path: string): string => fileURLToPath(new URL(`../${path}`, import.meta.url))
const readText = (path: string): string => readFileSync(resolvePath(path), 'utf8')
const results = JSON.parse(readText(PERFORMANCE_RESULTS)) as BenchmarkResults

const pages: readonly { readonly path: string; readonly text: string }[] = [
  { path: SQL_KEYS_PAGE, text: sqlKeysPage(readText(SQL_KEYS_PAGE)) },
  { path: ERRORS_PAGE, text: errorsPage(errorCodes) },
  { path: COMMAND_LINE_PAGE, text: commandLinePage(await describeCommands()) },
  { path: CONFIGURATION_PAGE, text: configurationPage(describedKeys()) },
  { path: METRICS_PAGE, text: metricsPage(describedMetrics()) },
  {
    path: COVERAGE_PAGE,
    text: coveragePage(apis, served(brokerHandlers), served(controllerHandlers)),
  },
  { path: PERFORMANCE_PAGE, text: performancePage(readText(PERFORMANCE_PAGE), results) },
  { path: PERFORMANCE_CHART, text: performanceChart(results) },
  {
    path: CONNECT_PAGE,
    text: withKeyTable(readText(CONNECT_PAGE), { name: 'connect/workers', keys: connectKeys }),
  },
  {
    path: MYSQL_PAGE,
    text: withConnectorKeys(
      readText(MYSQL_PAGE),
      'connect/mysql',
      'MySqlConnector',
      'PostgresConnector',
    ),
  },
  {
    path: POSTGRES_PAGE,
    text: withConnectorKeys(
      readText(POSTGRES_PAGE),
      'connect/postgres',
      'PostgresConnector',
      'MySqlConnector',
    ),
  },
  {
    path: CHANGE_EVENTS_PAGE,
    text: withSharedKeys(
      readText(CHANGE_EVENTS_PAGE),
      'connect/change-events',
      'PostgresConnector',
      'MySqlConnector',
    ),
  },
  {
    path: CHANGE_TRANSFORMS_PAGE,
    text: withCorePluginKeys(
      readText(CHANGE_TRANSFORMS_PAGE),
      ['transformation'],
      builtInConnectors,
    ),
  },
  { path: MIRROR_PAGE, text: withMirrorKeys(readText(MIRROR_PAGE)) },
  { path: S3_PAGE, text: withConnectorKeys(readText(S3_PAGE), 'connect/s3', 'S3SinkConnector') },
  {
    path: HTTP_PAGE,
    text: readText(HTTP_PAGE)
      .split(/(?=^## Keys of Aiven)/m)
      .map((part, index) =>
        withConnectorKeys(
          part,
          'connect/http',
          `${['confluent', 'aiven.kafka'][index]}.connect.http.HttpSinkConnector`,
        ),
      )
      .join(''),
  },
  { path: CONVERTERS_PAGE, text: withCorePluginKeys(readText(CONVERTERS_PAGE), ['converter']) },
  {
    path: TRANSFORMS_PAGE,
    text: withCorePluginKeys(readText(TRANSFORMS_PAGE), ['transformation', 'predicate']),
  },
  {
    path: 'docs/balancing/service.md',
    // The page describes the many keys without effect by their subjects.
    text: withKeyTable(readText('docs/balancing/service.md'), {
      name: 'balancing/service',
      keys: balancer.keys.filter(({ about }) => about !== null),
    }),
  },
  ...[bridge, exporter].flatMap((service) => {
    const path = service === bridge ? 'docs/bridge/configuration.md' : `docs/${service.name}.md`
    return existsSync(resolvePath(path))
      ? { path, text: withKeyTable(readText(path), service) }
      : []
  }),
]

const isCheck = process.argv.includes('--check')
for (const { path, text } of pages) {
  const file = resolvePath(path)
  if (existsSync(file) && readFileSync(file, 'utf8') === text) continue
  process.stdout.write(`${path} ${isCheck ? 'is stale: run pnpm generate' : 'written'}\n`)
  if (isCheck) process.exitCode = 1
  else writeFileSync(file, text)
}
