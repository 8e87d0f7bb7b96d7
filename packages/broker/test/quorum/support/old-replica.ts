import type { Net } from '@samsa/base'
import {
  apiVersionsApi,
  apiVersionsResponse,
  apiVersionsResponseApiKey,
  ErrorCode,
  requestHeader,
  Reader,
  Writer,
} from '@samsa/protocol'

/**
 * Starts a fake Raft replica that responds only to ApiVersions, either with the given version ranges (by API key)
 * or with an error.
 */
export async function listenAsOldReplica(
  net: Net,
  port: number,
  ranges: Readonly<Record<number, readonly [min: number, max: number]>>,
  errorCode: () => number = () => ErrorCode.NONE,
): Promise<void> {
  const apiKeys = Object.entries(ranges).map(([key, [minVersion, maxVersion]]) =>
    apiVersionsResponseApiKey({ apiKey: Number(key), minVersion, maxVersion }),
  )
  await net.listen({ host: '', port, backlog: 5 }, (socket) => {
    let received = Buffer.alloc(0)
    socket.start({
      onData(bytes) {
        received = Buffer.concat([received, bytes])
        if (received.length < 4 || received.length < 4 + received.readInt32BE(0)) return
        const { correlationId } = requestHeader.decode(new Reader(received.subarray(4)), 2)
        const writer = new Writer()
        writer.beginFrame()
        writer.int32(correlationId)
        const response = apiVersionsResponse({ apiKeys, errorCode: errorCode() })
        apiVersionsApi.response.encode(writer, response, 3)
        socket.write(writer.finish(), () => {})
        received = Buffer.alloc(0)
      },
      onEnd: () => socket.end(),
      onClose: () => {},
    })
  })
}
