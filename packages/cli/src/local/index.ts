export { addUsers } from './add-users.ts'
export { javaProperties, librdkafkaProperties, propertiesText } from './credentials.ts'
export { localAuthority, LocalSecurity, whyNoUser } from './local-security.ts'
