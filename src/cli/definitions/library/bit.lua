---@meta

---Bitwise operations on 32-bit integers. Results are signed.
---@class bit
bit = {}

---Converts a number to a signed 32-bit integer.
---@param x number
---@return integer
function bit.tobit(x) end

---Formats a number as `n` hexadecimal digits, 8 by default. A negative `n` gives upper-case digits.
---@param x number
---@param n? integer
---@return string
function bit.tohex(x, n) end

---@param x number
---@return integer
function bit.bnot(x) end

---@param x number
---@param ... number
---@return integer
function bit.band(x, ...) end

---@param x number
---@param ... number
---@return integer
function bit.bor(x, ...) end

---@param x number
---@param ... number
---@return integer
function bit.bxor(x, ...) end

---@param x number
---@param n integer
---@return integer
function bit.lshift(x, n) end

---Shifts right, filling with zeros.
---@param x number
---@param n integer
---@return integer
function bit.rshift(x, n) end

---Shifts right, keeping the sign.
---@param x number
---@param n integer
---@return integer
function bit.arshift(x, n) end

---Rotates to the left.
---@param x number
---@param n integer
---@return integer
function bit.rol(x, n) end

---Rotates to the right.
---@param x number
---@param n integer
---@return integer
function bit.ror(x, n) end

---Reverses the byte order.
---@param x number
---@return integer
function bit.bswap(x) end
