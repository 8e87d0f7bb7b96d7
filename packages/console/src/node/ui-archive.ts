import { gunzipSync, gzipSync } from 'node:zlib'
import type { UiBuild } from '../platform.ts'

/** The file with the browser's files, beside the console's script. */
export const UI_ARCHIVE = 'console-ui.json.gz'

export function packUi(ui: UiBuild): Uint8Array {
  return gzipSync(JSON.stringify(ui), { level: 9 })
}

export function unpackUi(archive: Uint8Array): UiBuild {
  return JSON.parse(gunzipSync(archive).toString()) as UiBuild
}
