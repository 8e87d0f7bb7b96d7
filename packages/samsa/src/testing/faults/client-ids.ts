/** The client ID that `samsa/testing` itself uses. Injected faults never apply to it. */
export const OWN_CLIENT_ID = 'samsa-testing'
