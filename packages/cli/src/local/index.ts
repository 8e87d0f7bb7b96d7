export { addUsers } from './add-users.ts'
export { javaProperties, librdkafkaProperties, propertiesText } from './credentials.ts'
export { createLocalCa, LocalSecurity, validateUser } from './local-security.ts'
