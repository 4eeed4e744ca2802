---@meta

---Reads and writes JSON.
---@class cjson
---@field null userdata The value of JSON `null`. It is not nil, and is truthy in conditions.
cjson = {}

---Encodes a value as JSON. An empty table becomes `{}`, not `[]`.
---@param value any
---@return string
function cjson.encode(value) end

---Parses JSON, and raises an error if it is invalid.
---@param text string
---@return any
function cjson.decode(text) end

---Creates a `cjson` instance with its own settings.
---@return cjson
function cjson.new() end

---Sets how very sparse arrays are encoded: as objects if `convert` is true, and otherwise they raise an error.
---@param convert? boolean
---@param ratio? integer
---@param safe? integer
---@return boolean convert
---@return integer ratio
---@return integer safe
function cjson.encode_sparse_array(convert, ratio, safe) end

---Makes `cjson.decode` mark arrays, so that an empty one is encoded as `[]` again. Requires Redis 8.4.
---@param enabled? boolean
---@return boolean
function cjson.decode_array_with_array_mt(enabled) end

---@param depth? integer
---@return integer
function cjson.encode_max_depth(depth) end

---@param depth? integer
---@return integer
function cjson.decode_max_depth(depth) end

---Sets the number of significant digits in encoded numbers. The default is 14.
---@param digits? integer
---@return integer
function cjson.encode_number_precision(digits) end

---@param keep? boolean
---@return boolean
function cjson.encode_keep_buffer(keep) end

---@param setting? boolean|'null'
---@return boolean|'null'
function cjson.encode_invalid_numbers(setting) end

---@param setting? boolean
---@return boolean
function cjson.decode_invalid_numbers(setting) end

---Reads and writes MessagePack.
---@class cmsgpack
cmsgpack = {}

---@param ... any
---@return string
function cmsgpack.pack(...) end

---Decodes all values in a string.
---@param text string
---@return any ...
function cmsgpack.unpack(text) end

---Decodes one value. Returns the offset of the next value (-1 at the end), followed by the value.
---@param text string
---@param offset? integer
---@return integer offset
---@return any value
function cmsgpack.unpack_one(text, offset) end

---Decodes up to `limit` values. Returns the offset of the next value, followed by the values.
---@param text string
---@param limit integer
---@param offset? integer
---@return integer offset
---@return any ...
function cmsgpack.unpack_limit(text, limit, offset) end

---Reads and writes binary data, with formats such as `>I4`.
---@class struct
struct = {}

---@param format string
---@param ... string|number
---@return string
function struct.pack(format, ...) end

---Returns the decoded values, followed by the position of the first unread byte.
---@param format string
---@param text string
---@param position? integer
---@return any ...
function struct.unpack(format, text, position) end

---Returns the size of a format in bytes.
---@param format string
---@return integer
function struct.size(format) end
