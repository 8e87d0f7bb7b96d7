export { createTaskFunction } from './checks/run-task.ts'
export { registryKeys } from './keys.table.ts'
export { createRegistryService, type RegistryParts } from './registry-service.ts'
