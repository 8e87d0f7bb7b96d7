import { defineApi, bytes, int16 } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/**
 * A broker forwards a client's request to the active controller, with the client's identity
 * (KIP-590).
 */
export const envelope: ApiSchema = defineApi({
  key: 58,
  name: 'Envelope',
  versions: '0',
  flexible: '0+',
  listeners: ['controller'],
  request: {
    requestData: bytes({
      about: 'The original request, header and body, decoded without copying.',
      view: true,
    }),
    requestPrincipal: bytes({
      about: "The client's principal, in the format of the principal builder.",
      nullable: '0+',
    }),
    clientHostAddress: bytes({ about: "The client's address, 4 or 16 bytes." }),
  },
  response: {
    responseData: bytes({
      about: 'The embedded response, header and body; null on an error.',
      nullable: '0+',
      default: null,
    }),
    errorCode: int16({
      about:
        'Error code for the envelope, such as NOT_CONTROLLER; the embedded request was then not processed.',
    }),
  },
})
