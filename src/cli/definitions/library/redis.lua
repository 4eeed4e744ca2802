---@meta

---The key names that the caller passed.
---@type string[]
KEYS = {}

---The other arguments that the caller passed. Numbers arrive as strings.
---@type string[]
ARGV = {}

---The Redis scripting API. `redis.call` and `redis.pcall` are defined in command.lua.
---@class redis
---@field LOG_DEBUG integer
---@field LOG_VERBOSE integer
---@field LOG_NOTICE integer
---@field LOG_WARNING integer
---@field REPL_NONE integer
---@field REPL_AOF integer
---@field REPL_SLAVE integer
---@field REPL_REPLICA integer
---@field REPL_ALL integer
---@field REDIS_VERSION string
---@field REDIS_VERSION_NUM integer
redis = {}

---Creates an error reply. If the script returns it, the client throws an error.
---@param message string
---@return { err: string }
function redis.error_reply(message) end

---Creates a status reply, such as the `OK` of SET.
---@param status string
---@return { ok: string }
function redis.status_reply(status) end

---Returns the SHA-1 digest of a string, as 40 hexadecimal digits.
---@param text string
---@return string
function redis.sha1hex(text) end

---Writes to the server log.
---@param level integer such as `redis.LOG_NOTICE`
---@param ... string|number
function redis.log(level, ...) end

---Sets the RESP version of later replies to `redis.call`. Version 3 adds maps, sets, doubles and booleans.
---@param version 2|3
function redis.setresp(version) end

---Returns whether the current ACL user is allowed to run a command.
---@param command string
---@param ... string|number
---@return boolean
function redis.acl_check_cmd(command, ...) end

---Sets where later writes are propagated: to the AOF, to replicas, to both or to neither.
---@param mask integer such as `redis.REPL_ALL`
function redis.set_repl(mask) end

---@deprecated Scripts are always replicated by their effects.
---@return boolean
function redis.replicate_commands() end

---Pauses here when the script runs in a debugger.
---@return boolean
function redis.breakpoint() end

---Prints values when the script runs in a debugger.
---@param ... any
function redis.debug(...) end

---Registers a function for FCALL. Only available in a function library (`#!lua name=…`).
---@param name string
---@param callback fun(keys: string[], args: string[]): any
---@overload fun(options: { function_name: string, callback: (fun(keys: string[], args: string[]): any), flags?: string[], description?: string })
function redis.register_function(name, callback) end
