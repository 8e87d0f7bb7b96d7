import { gzipSync } from 'node:zlib'
import { HttpError, type HttpRequest, type HttpResponse, type Route } from '@samsa/service/http'
import type { ConsolePlatform, UiBuild } from '../../platform.ts'
import { commonHeaders } from './responses.ts'

const contentTypes: Readonly<Record<string, string>> = {
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
}

/** Serves the browser's files, and the one page for every other path. None of them has data of the cluster. */
export function createPageRoutes(
  platform: ConsolePlatform,
  basePath: string,
  clusterPaths: readonly string[],
): readonly Route[] {
  let loading: Promise<UiBuild> | undefined
  const loadUi = (): Promise<UiBuild> =>
    (loading ??= platform.loadUi().catch((error: unknown) => {
      loading = undefined
      throw error
    }))
  const compressed = new Map<string, Uint8Array>()

  const serveAsset = async (request: HttpRequest): Promise<HttpResponse> => {
    const { files } = await loadUi()
    const name = request.path.split('/').at(-1)!
    if (!Object.hasOwn(files, name)) throw new HttpError('notFound', 'Not Found')
    const contentType = contentTypes[name.split('.').at(-1)!]!
    const headers = {
      ...commonHeaders,
      'cache-control': 'max-age=31536000, immutable',
      vary: 'accept-encoding',
    }
    if (!String(request.headers['accept-encoding']).includes('gzip'))
      return { status: 200, contentType, headers, body: files[name]! }
    if (!compressed.has(name)) compressed.set(name, gzipSync(files[name]!))
    return {
      status: 200,
      contentType,
      headers: { ...headers, 'content-encoding': 'gzip' },
      bytes: compressed.get(name)!,
    }
  }
  const servePage = async (clusterPath: string): Promise<HttpResponse> => ({
    status: 200,
    contentType: 'text/html; charset=utf-8',
    headers: commonHeaders,
    body: formatPage(await loadUi(), basePath, clusterPath),
  })
  const redirectToFirstCluster = ({ path, query }: HttpRequest): HttpResponse => {
    const page = `${path}/`.startsWith(`${basePath}/`) ? path.slice(basePath.length) : path
    const location = basePath + clusterPaths[0]! + page + (query && `?${query}`)
    return { status: 302, headers: { ...commonHeaders, location } }
  }
  const route = (path: string, handle: Route['handle']): Route => ({
    method: 'GET',
    path,
    operationId: path,
    summary: path,
    isPublic: true,
    isLinkable: true,
    responses: {},
    handle,
  })
  return [
    route('/healthy', () => ({ status: 200, contentType: 'text/plain', body: 'healthy\n' })),
    route('/assets/{name}', serveAsset),
    ...['/', '/*'].flatMap((pages) => [
      ...clusterPaths.map((path) => route(path + pages, () => servePage(path))),
      ...(clusterPaths.includes('') ? [] : [route(pages, redirectToFirstCluster)]),
    ]),
  ]
}

/** The paths need no escaping, because the config allows only unreserved characters. */
function formatPage(
  { icon, preloads, script, stylesheet }: UiBuild,
  basePath: string,
  clusterPath: string,
): string {
  const assets = `${basePath}/assets`
  return `<!doctype html>
<html lang="en" data-base="${basePath}${clusterPath}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Samsa</title>
<link rel="icon" href="${assets}/${icon}">
<link rel="stylesheet" href="${assets}/${stylesheet}">
${preloads.map((name) => `<link rel="modulepreload" href="${assets}/${name}">`).join('\n')}
<script type="module" src="${assets}/${script}"></script>
</head>
<body><noscript>The Samsa console needs JavaScript.</noscript>
<p id="unloaded">The console's files did not load. Behind a proxy with a path prefix, set samsa.console.base.path.</p></body>
</html>
`
}
