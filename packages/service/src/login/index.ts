export {
  type Credentials,
  isRejectedLogin,
  type LoginSettings,
  loginSchemesOf,
} from './credentials.ts'
export { createLoginCache, withLogin } from './kafka-login.ts'
export type { LoginCache, LoginCaller, LoginParts } from './login-cache.ts'
export { credentialsRejected, LoginError } from './login-error.ts'
export { challengeOf, readLoginSettings } from './login-settings.ts'
