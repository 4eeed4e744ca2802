/** The lock client of tidelock 0.16.0, as frozen by `npm run record`. Don't edit it. */
var Xp=Object.defineProperty;var zp=(n,e)=>{for(var t in e)Xp(n,t,{get:e[t],enumerable:!0})};function ql(n){return n.includes("://")||/^[^:]*:.*@/s.test(n)}function Vl(n){for(let e of[n,n.lastNodeError]){let{command:t}=Object(e);/^(auth|hello)$/i.test(String(t?.name))&&Reflect.set(Object(e),"command",{...t,args:["***"]})}return n}var Nl=/, with args beginning with: .*/;function Fl(n){let{lastNodeError:e,origin:t,previousErrors:r}=n;for(let o of[n,e,t,r].flat().map(Object))if(o.command?.args!==void 0&&Reflect.set(o,"command",{name:o.command.name,args:["***"]}),o.args!==void 0&&Reflect.set(o,"args",["***"]),!!Nl.test(o.message))for(let s of["stack","message"])Reflect.set(o,s,String(o[s]).replace(Nl,""))}var Dl=new Set;function pe(n,e,t){process.emitWarning(e,{type:"TidelockWarning",code:n,...t!==void 0&&{detail:t}})}function T(n,e,t){Dl.has(e)||(Dl.add(e),pe(n,e,t))}function se(n){T("TIDELOCK_IGNORED_OPTION",n)}function rt(n){if(typeof n=="string")return ql(n)?"a URL":`the string '${n}'`;if(typeof n=="bigint")return`${n}n`;if(typeof n=="function")return"a function";if(typeof n!="object"||n===null)return String(n);if(Array.isArray(n))return"an array";let e=Object.prototype.toString.call(n).slice(8,-1);return e==="Date"&&Number.isNaN(Number(n))?"an invalid Date":e==="Object"?"an object":`${/^[AEIO]/.test(e)?"an":"a"} ${e}`}function Me(n,e,t){return`${n} must be ${e}, got ${rt(t)}`}function ao(n,e){if(typeof e=="boolean")return e;throw new TypeError(Me(n,"true or false",e))}function Bl(n){for(let[e,t]of Object.entries(n))typeof(t??!1)!="boolean"&&se(Me(e,"true or false",t))}function gn(n,e){if(typeof e=="function")return e;throw new TypeError(Me(n,"a function",e))}function kn(n,e,t){if(t.includes(e))return e;throw new TypeError(Me(n,`one of ${t.join(", ")}`,e))}function N(n,e,t,r){if(Number.isInteger(e)&&e>=t&&e<=r)return e;throw new RangeError(Me(n,`a whole number from ${t} to ${r}`,e))}function kt(n,e,t,r){if(typeof e=="number"&&e>=t&&e<=r)return e;throw new RangeError(Me(n,`a number from ${t} to ${r}`,e))}var Zp=.3333333333333333;function Wl(n,e,t){let o=Object.hasOwn(t,n)?n:ca(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function ca(n,e){let t=Hl(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=Jp(t,Hl(s));i>=o||(o=i,r=s)}return r}function Hl(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function Jp(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*Zp);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=ey(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function ey(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,c=Math.min(ar(r,i)+1,ar(s,i-1)+1,ar(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(c=Math.min(c,ar(t,i-2)+1)),s.push(c)}t=r,r=s}return ar(r,e.length)}function ar(n,e){return n[e]}function Xt(n,e,t){let[r]=Ul(n,e,t);if(r!==void 0)throw new TypeError(r)}function He(n,e,t){for(let r of Ul(n,e,t))se(r)}function Ul(n,e,{ownerName:t,aliases:r={}}){return n===void 0?[]:typeof n!="object"||n===null||Array.isArray(n)?[`${t} takes an object of options, not ${ty(n)}`]:Object.keys(n).filter(o=>!e.includes(o)&&Reflect.get(n,o)!==void 0).map(o=>`${t} has no option '${o}': ${Wl(o,e,r)}`)}function we(n){return Object.keys(n)}function ty(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}var ny=64;function zt(n,e={},t){if(He(e,["dataLoss","amnesia"],{ownerName:"tolerate"}),N("instances",n,1,ny),e.dataLoss!==void 0&&e.amnesia!==void 0)throw new TypeError("tolerate.amnesia is the former name of tolerate.dataLoss: pass only dataLoss");let r=e.amnesia===void 0?"dataLoss":"amnesia",o=e[r]??0;N(`tolerate.${r}`,o,0,n-1);let s=Math.ceil((n+o+1)/2),i=t??s;if(N("quorum",i,1,n),i<s)throw new RangeError(`a quorum of ${i} of ${n} would let two clients hold the same lock: it must be at least ${s}`);return{instances:n,votes:i,mayBeSilent:n-i,mayForget:2*i-n-1}}function g({votes:n},e){return e>=n}function Oe({mayBeSilent:n},e){return e>n}function bt(n){return n.instances-n.votes+1}function k(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function q(n){try{return n()}catch{return}}function ve(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}var ry={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"is new or was emptied",unsure:"may have restarted or failed over"};function cr(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${oy[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or was emptied, and hasn't joined the quorum yet";case"quarantined":return n.isTakingOver?`is taking over from another server, and its grace period lasts ${n.leftMs} ms more`:`${ry[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var oy={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var co=class{clientId;#e;#t;#n=0;constructor(e,t,{hasSingleServer:r=!1}={}){this.#t=r?"0":"",this.#e=t,this.clientId=e.randomName(12)}nextName(){return`${this.clientId}-${this.#t}${++this.#n}`}next(e){let t=e===this.#e||e===""?"":`~${this.#e}`;return`${this.nextName()}${t}@${e}`}};function lo(n){return Number(/(\d+)[~@]/.exec(n)?.[1])}var sy=new RegExp(String.raw`^r?[0-9a-f]{${24}}-p?0\d+[~@]`);function Gl(n){return sy.test(n)}function wt(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function uo(n){return n.replace("-","-p")}function mo(n){return`r${n}`}function la(n){return da(n.slice(wt(n).length+1))}function bn(n,e){let t=la(n),[,r]=wt(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:da(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function Kl({host:n,pid:e},t){return`${n}:${e}`===da(t)}function $l({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function da(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}var E=class n extends Error{static{ve(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;isClosing;holder;constructor(e){let t=wn(e),r=t?void 0:e.verdicts.map(ay).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([cy(e,t),...a?[$l(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.isClosing=e.isClosing??!1,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},L=class n extends Error{static{ve(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??iy[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},iy={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function wn({reason:n,verdicts:e,quorum:t,isSplit:r}){return r===!0?!1:n==="queued"||n==="behind"?!0:e.some(({kind:o})=>o==="held")&&g({votes:t},e.filter(ua).length)}function ua({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function ay(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function cy(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(n.isClosing===!0)return`could not ${i} ${a}: the locks are closed`;if(n.isSplit===!0)return`could not find out whether ${a} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let c=o.find(u=>u.kind==="held");if(e&&c!==void 0)return`${a} is taken by another client (${cr(c)})`;let d=o.filter(({kind:u,connectionError:m})=>u!=="unanswered"||m).map(u=>`${u.instance}: ${ly(u)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${d})`:o.length===1?`could not ${i} ${a} (${d})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${d})`}function ly(n){let e=n.kind==="unanswered"?"no answer yet":cr(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}function fo(n){if(!(n instanceof E&&n.isContention))throw n}var ma="the Redis client returned another command's reply. The client or a proxy is mixing up replies, as node-redis 5 can after a connection reset, so your other commands may get wrong replies too. Replace the client or restart the process, and upgrade the client library or the proxy",J=class extends Error{constructor(){super(ma)}};var Q=class n extends Error{static{ve(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered");super(`the fencing token ${r} ${dy({...e,reason:s})}`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}};function dy({resource:n,highest:e,reason:t,detail:r}){switch(t){case"stale":{let o=e===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${e}`;return`is stale for ${n}: ${r??o}. This call wrote nothing, but earlier writes are not undone`}case"not-entered":return`has not entered ${n}: call fence.enter(lock) before the first read`;case"missing-row":return`found no row in ${n}. Starting over won't help: insert the row first, or use transactionFence, which needs none. If the row exists, make your function return the number of matched rows instead of changed ones`;case"foreign-token":return`is smaller than the one stored for ${n}, although you still hold the lock. That one came from another Redis, prefix or lock name, or from the other master in a failover, so don't start over. Once nobody uses that other lock, ${r??"delete the stored token"}`}}var vt=class n extends Error{static{ve(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.isMismatched?ma:`${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply`,{summary:i=`the fenced script may have run: ${s}`,cause:a}=e;super(`${i}. Acquire the lock again, and check the data before you repeat the write`,a===void 0?void 0:{cause:a}),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function Le(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let{token:e}=n;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${rt(e)}`)}var uy=Symbol.for("tidelock.observer");function We(){return globalThis[uy]}function Ue(n){let e=We();return e===void 0?n():e.runOutsideSchedule(n)}function ot(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=U(n);return e===void 0||e===""?Number.NaN:Number(e)}function U(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}var fa="broken ",my=/^\d+$/;function Ql(n,e){let t=typeof n=="number"||typeof n=="bigint"?String(n):U(n);if(t===String(e.length))return e;let r=t?.split(`
`);return r?.length===e.length?r.map(fy):void 0}function A(n,e){return Array.isArray(n)&&n[0]===e}function M(n,e){for(let t=1;t<n.length;t++){let r=n[t];if(typeof r=="string"&&r[e.length]==="="&&r.startsWith(e))return r.slice(e.length+1)}}function V(n,e){return Number(M(n,e)||Number.NaN)}function fy(n){return my.test(n)?Number(n):n.startsWith(fa)?[fa.trimEnd(),n.slice(fa.length)]:n.split(" ")}function ho(n){if(n<1e8||!Number.isSafeInteger(n))return String(n);let e=Math.floor(n/1e8),t=String(n-e*1e8|0);return String(e|0)+(t.length<8?t.padStart(8,"0"):t)}function lr(n){return k(n)&&/\bTRYAGAIN\b|redirections.*\b(ASK|MOVED)\b/.test(n.message)}function po(n){return k(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function jl(n){return k(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}function ha({message:n}){return/\bWRONGTYPE\b|\bNOPERM\b.* to access .*\bkeys?\b/.test(n)}function pa({code:n,message:e}){return n==="ECONNRESET"||n==="EPIPE"||e==="Socket closed unexpectedly"}var hy=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function dr(n){let e=ya(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^hy[t>>8^e.charCodeAt(r)];return t&16383}function ya(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}var iC="",py=16;function Yl(n){if(n.length>py)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function Zt(n){return Yl(n)?n:Buffer.from(n,"utf8").latin1Slice()}function vn(n){return Yl(n)?n:Buffer.from(n,"latin1").utf8Slice()}function Xl(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var aC=2**29-24;function Ge(n){return dr(Zt(n))}function ie(n,e,t=n){let o=e.includes("{")||e.includes("}")?yy(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function st(n,e,t){return ie(`${n}permit:${t}:`,e,`${n}permit:0:`)}function Zl(n,e,t){return Array.from({length:t},(r,o)=>st(n,e,o))}function Jl({tombstonePrefix:n}){return`${n}older`}function ga(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function yo(n,e){return`${n}:${e?"tokens":"memory"}`}var Rn=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return Ge(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return ga(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[Ge(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function yy(n){return ya(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}function go(n,e,t){return{script:"acquire",keys:Jt(n),args:[String(n.resources.length),n.value,String(e),ho(t+1)],expectedAnswer:t+1,cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function ed(n,e,t){return{...td(n,e,t,"acquire"),claim:n,ttlMs:e,isAcquisition:!0}}function td(n,e,t,r){return{script:"share",keys:Jt(n),args:[..._n(n),String(e),String(t),r]}}function nd(n,e,t){return{script:"want",keys:n.map(({lock:r})=>r),args:[String(n.length),String(e),t,e>0?"mark":"unmark"]}}function rd(n,e,{waiter:t,ticket:r,lifeMs:o}){return{script:"queue",keys:n.flatMap(({queueKey:s,livenessKey:i})=>[s,i]),args:[String(n.length),t,r>0?String(r):"new",String(o),e]}}function od(n,e,t){return n.mode==="shared"?td(n,e,t,"copy"):{script:"join",keys:Jt(n),args:[..._n(n),String(e),String(t)]}}function sd(n,e){return{script:"raise",keys:n.resources.flatMap(({lock:t,tokenCounter:r})=>[t,r]),args:[..._n(n),String(e)]}}function id(n,{ttlMs:e,token:t,action:r,insistsOn:o="no"}){let{mode:s="exclusive"}=n;return{script:"extend",keys:Jt(n,Jl),args:[..._n(n),String(e),String(t),s,r,o]}}function Sn(n,e){return{...ad(n,e,"extend"),claim:n,ttlMs:e,isAcquisition:!1}}function ur(n){return ad(n,0,"release")}function ad({resources:n,value:e},t,r){let o=n.map(({lock:s})=>s);return{script:"touch",keys:o,args:[e,String(t),r],expectedAnswer:o.length}}function ka(n,e,t,r){return{...cd(n,r,{action:"acquire",ttlMs:e,hint:t}),claim:n,ttlMs:e,isAcquisition:!0}}function ko(n,e){return cd(n,e,{action:"leave",ttlMs:0,hint:0})}function cd(n,{ticket:e,client:t,previousValue:r},{action:o,ttlMs:s,hint:i}){let a=[String(s),String(i+1),String(e),t,r,o];return{script:"wait",keys:[...Jt(n),...n.resources.map(ud)],args:[..._n(n),...a]}}function bo(n,e){let t=e===void 0?["brief",""]:["details",e];return{script:"scan",keys:[n[0].queue,...n.map(({lock:r})=>r)],args:t}}function wo(n,e,t,r){return ka(n,e,t,ld(r))}function vo(n,e){return ko(n,ld({ticket:e,reservation:n.value}))}function ld({ticket:n,reservation:e}){return{ticket:n,client:`*${e}`,previousValue:e}}function ba(n,{action:e,ttlMs:t,tombstoneMs:r},o){return{script:"adopt",keys:[...Jt(n),...n.resources.map(({tombstonePrefix:s})=>s+wt(o.value))],args:[..._n(n),String(t),o.value,String(o.token),String(r),e],claim:n,ttlMs:t,isAcquisition:!0}}function Ro({lock:n,tokenCounter:e}){return{script:"peek",keys:[n,e],args:[]}}function wa(n,e,t="read"){return{script:"schedule",keys:[n],args:[String(e),t]}}function F(n,e,t,r=0){return{script:"release",keys:Jt(n,ud),args:[String(n.resources.length),n.value,e,String(r)],expectedAnswer:n.resources.length,cachedUnbatchedCall:void 0,retryForMs:t,fallback:o=>t>0&&lr(o)?ur(n):void 0}}function dd(n,e){let{lock:t,queue:r}=n.resources[0];return{script:"unlock",keys:[t,r],args:[n.value],expectedAnswer:1,cachedUnbatchedCall:void 0,retryForMs:e,fallback:o=>A(o,"again")?F(n,"waiters",e):lr(o)?ur(n):void 0}}function Jt({resources:n,value:e},t){let r=wt(e),o=[];for(let s=0;s<n.length;s++){let i=n[s];o.push(i.lock,i.tokenCounter,i.tombstonePrefix+r),t!==void 0&&o.push(t(i))}return o}function ud({queue:n}){return n}function _n({resources:n,value:e}){return[String(n.length),e]}var gy=["restarted","promoted","moved","emptied","unsure"],md=Number.MAX_SAFE_INTEGER,ky=80,by={kind:"granted",token:0};function So(n){if(Array.isArray(n)&&U(n[0])==="extended")return by;let e=Ae(n);return e.kind==="granted"?en(n):e}function Ae(n){if(Number.isSafeInteger(n)&&n>=0)return{kind:"granted",token:n};if(!Array.isArray(n))return k(n)?{kind:"down",cause:n}:en(n);let e=n[0];switch(typeof e=="string"?e:U(e)){case"granted":{let t=ot(n[1]);return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:en(n)}case"held":return wy(n);case"released":return{kind:"released"};case"lost":case"contested":return{kind:"lost"};case"amnesiac":return{kind:"amnesiac"};case"quarantined":return vy(n);case"unrecovered":{let t=V(n,"until_ms");return t>=0?{kind:"unrecovered",untilMs:t}:en(n)}case"broken":return{kind:"down",cause:new Error(U(n[1])??"the script could not read its keys")};default:return en(n)}}function Rt(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}function _o(n){return A(n,"extended")||A(n,"lost")||A(n,"contested")?M(n,"until_ms"):void 0}function fd(n){if(A(n,"contested"))return{untilMs:M(n,"until_ms")??"",why:M(n,"why")??""}}function Co(n){return A(n,"held")?M(n,"holder"):void 0}function hd(n){return A(n,"held")&&M(n,"subscribed")==="no"}function Cn({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function wy(n){let[e,t]=[V(n,"left_ms"),V(n,"counter")];if(!Number.isFinite(e)||!(t>=0))return en(n);let r=M(n,"by");return r==="readers"||r==="waiting-writer"?{kind:"held",pttlMs:e,token:t,by:r}:M(n,"hands_over")==="no"?{kind:"held",pttlMs:e,token:t,ignoresQueue:!0}:{kind:"held",pttlMs:e,token:t}}function vy(n){let e=V(n,"left_ms");if(!(e>=0))return en(n);let t=M(n,"why")??"";if(t==="replaced")return{kind:"quarantined",leftMs:e,isTakingOver:!0};let r=t==="failback"?"promoted":t;return gy.includes(r)?{kind:"quarantined",leftMs:e,why:r}:{kind:"quarantined",leftMs:e}}function en(n){return{kind:"down",cause:En(n)}}function En(n){let e;try{e=JSON.stringify(n)??String(n)}catch{e=typeof n}return new Error(`unexpected answer: ${e.slice(0,ky)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}import{hostname as Ry}from"node:os";var va=globalThis;function Re(){return va.navigator?.userAgent==="Cloudflare-Workers"}function pd(){return(va.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?Ry():"deno"}function Ra(n){return(va.Deno?.permissions.querySync({name:"env",variable:n}).state??"granted")==="granted"}import*as yd from"node:crypto";import*as mr from"node:timers";var{process:Sa}=globalThis;function St(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var Sy=St(Date,"Date"),_a=St(mr.setTimeout,"setTimeout"),gd=St(mr.clearTimeout,"clearTimeout"),Eo=St(mr.setImmediate,"setImmediate"),kd=St(Sa.nextTick,"nextTick"),it=St(queueMicrotask,"queueMicrotask"),{steadyClock:bd}=_a;bd?.enter(globalThis);var Ca=bd?.dateNow??Sy.now;var _y=St(Sa.hrtime,"hrtime");function wd(){let n=_y();return n[0]*1e3+n[1]/1e6}function xo(n){return new Promise((e,t)=>n.addEventListener("abort",()=>t(n.reason),{once:!0}))}var MC=St(mr.setInterval,"setInterval"),OC=2**31-1;var To=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var Cy=/^function random\(\) \{\s+\[native code\]/.test(String(Math.random))?Math.random:()=>Math.random(),fr=2**31-1,Ea=class{#e;constructor(e){this.#e=e}cancel(){gd(this.#e)}},G=class{#e=new To(Ca,()=>this.monotonicMs());nowMs(){return Ca()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){return wd()}random(){return Cy()}randomName(e){return yd.randomFillSync(Buffer.alloc(e)).toString("hex")}setTimer(e,t,r){let o=_a(e,Math.min(Math.max(t,0),fr));return r?.keepsAlive!==!0&&o.unref(),new Ea(o)}defer(e){Eo(e)}};function re(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function ye(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function xn(n,e){return 2*e*n+2}function vd(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function Tn(n,e){return n.ttlMs-n.driftMs-ye(n.since,e)}var hr=1e3,Rd=256,xa=1024,Pe=5,Ta=1e4,Ma=200,Ey=1e3,Sd=1e4,oe=366*864e5,xy=200,Ty=.1,My=2e3,Oy=.25,Ly=()=>0,Ay=["record","run-id","disk","nothing"],Mo=(n,e)=>ao(e,n),Py={ttlMs:{scope:"redlock",fallback:Ta,parse:(n,e,t)=>La(t,n)},minValidityMs:{scope:"redlock",fallback:0,parse:(n,e,{maxTtlMs:t})=>kt(e,n,0,t)},waitMs:{scope:"redlock",fallback:1e4,parse:qy},retry:{scope:"redlock",fallback:{},parse:Vy},renew:{scope:"redlock",fallback:!1,parse:Mo},label:{scope:"redlock",fallback:"",parse:Ao},maxHoldMs:{scope:"redlock",fallback:Number.POSITIVE_INFINITY,parse:Ny},signal:{scope:"call",fallback:void 0,parse:n=>Pa(n)},shared:{scope:"call",fallback:!1,parse:Mo},permits:{scope:"call",fallback:0,parse:(n,e)=>N(e,n,1,hr)},reentrant:{scope:"call",fallback:!1,parse:Mo},fair:{scope:"call",fallback:!1,parse:Mo}},Oo=new Map(Object.entries(Py)),at=[...Oo.keys()],Oa=at.filter(n=>Oo.get(n)?.scope==="redlock"),Iy=Object.fromEntries([...Oo].map(([n,e])=>[n,e.fallback]));function _d(n){let e=Ao(`${pd()}:${process.pid}`.slice(-Ma)),t=N("maxTtlMs",n.maxTtlMs??oe,Pe,oe),r=n.instanceTimeoutMs,o={...Iy,ttlMs:Math.min(Ta,t),label:e,awaitsSlowReplies:!1,waitsOutGrace:n.waitMs===void 0};return Cd(o,n,Oa,{maxTtlMs:t}),{...o,callDefaults:o,clockRateBound:kt("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:r===void 0?void 0:kt("instanceTimeoutMs",r,1,t),spareAfterMs:kt("spareAfterMs",n.spareAfterMs??Math.min(20,t),0,t),restart:kn("restart",n.restart??"record",Ay),quarantineNewServers:ao("quarantineNewServers",n.quarantineNewServers??!1),waitForDisk:ao("waitForDisk",n.waitForDisk??!1),maxTtlMs:t,protectedTtlMs:n.maxTtlMs??Ta,processLabel:e,tombstoneMs:N("tombstoneMs",n.tombstoneMs??1e4,0,oe),counterIdleMs:N("counterIdleMs",n.counterIdleMs??3e5,1e3,oe),prefix:pr("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new G}}function Ke(n,e){let t={...n.callDefaults},r=Object.getPrototypeOf(e)===Object.prototype;if(Cd(t,e,r?Object.keys(e):at,n),t.fair&&(t.shared||t.permits>0))throw new RangeError("fair cannot be combined with shared or permits");if(t.permits>0&&t.shared)throw new RangeError("permits cannot be combined with shared");return t.maxHoldMs<t.ttlMs&&(t.ttlMs=t.maxHoldMs),Aa(n,t.ttlMs,t.minValidityMs),e.waitMs!==void 0&&(t.waitsOutGrace=!1),t.waitMs===0&&(t.awaitsSlowReplies=!0,n.world.isManual===!0&&(t.retry=Ly)),t}function Cd(n,e,t,r){for(let o of t){let s=Oo.get(o),i=e[o];s===void 0||i===void 0||i===null&&s.scope==="redlock"||(n[o]=s.parse(i,o,r))}}function La(n,e){if(Number.isInteger(e)&&e>=Pe&&e<=n.maxTtlMs)return e;if(e>n.maxTtlMs&&n.maxTtlMs<oe)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${rt(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return N("ttlMs",e,Pe,n.maxTtlMs)}function Aa(n,e,t=n.minValidityMs){if(t===0)return t;let r=kt("minValidityMs",t,0,n.maxTtlMs),o=e-xn(e,n.clockRateBound);if(r<o)return r;throw new RangeError(`minValidityMs must be less than ${o}, the validity of a lock with a ttlMs of ${e}, got ${r}`)}function Pa(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function Lo(n){if(typeof n=="string"&&n!==""&&n.length<=xa)return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>Rd)throw new RangeError(`a lock can have at most ${Rd} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(t===""||t.length>xa)throw new RangeError(`a resource name must have 1 to ${xa} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function D(n,e=Sd){let t=Math.max(Ey,P(n,n.maxTtlMs));return Math.max(t,Math.min(e,Sd))}function P(n,e){let t=n.waitForDisk?Math.min(My,e*Oy):Math.min(xy,e*Ty);return Math.min(n.instanceTimeoutMs??t,e)}function Ao(n){if(typeof n!="string")throw new TypeError(Me("label","a string",n));if(n.length>Ma)throw new RangeError(`label must have at most ${Ma} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function Ny(n){return n===Number.POSITIVE_INFINITY?n:N("maxHoldMs",n,Pe,oe)}function qy(n){return n===Number.POSITIVE_INFINITY?n:kt("waitMs",n,0,oe)}function Vy(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&kt(`retry.${e}`,n[e],0,oe);return n}function pr(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);return e}var Ed={keepsAlive:!0},Fy=50;function Mn({batchers:n,allInstances:e,settings:t,quorum:r,throttle:o},s){let{request:i,ttlMs:a,parse:c,isEnough:l,cancellation:d,awaitsSlowReplies:u=!0}=s;if(d?.isCancelled)return Promise.resolve([]);let{world:m}=t,f=n.map((W,be)=>typeof i=="function"?i(be):i),p=new Set(e.filter(W=>f[W]!==void 0)),y=()=>[...p].map(W=>n[W].health),R=m.monotonicMs(),x=[];return o.enter(),new Promise(W=>{let be=!1,tt=!1,nt=()=>{tt||(tt=!0,Il.cancel(),Qp?.(),o.leave(),W([...x]))},ne=()=>{let ir=!be||y().some(yn=>yn.isBusyAheadOf(R)),Yt=y().filter(yn=>yn.mayAnswer()).length;be=!0,!ir||g(r,x.length)||!g(r,x.length+Yt)?nt():Il=m.setTimer(ne,Dy(t,s),Ed)},or=(ir,Yt)=>{let yn=c(ir,Yt);yn!==void 0&&x.push(yn),p.delete(Yt);let jp=g(r,x.length)&&(be||!y().some(({isResponsive:Yp})=>Yp));(p.size===0||jp||l(x))&&nt()},sr=u?ne:()=>m.defer(nt),Il=m.setTimer(sr,P(t,a),Ed),Qp=d?.onCancel(nt);for(let[ir,Yt]of f.entries())Yt!==void 0&&n[ir]?.send(Yt,or)})}function Dy(n,{ttlMs:e,maxReplyWaitMs:t=Number.POSITIVE_INFINITY}){let r=Math.max(t-P(n,e),Fy);return Math.min(D(n,0),e,r)}function tn(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function xd(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}async function yr(n,e){let{allInstances:t,quorum:r,settings:o}=n,s=new Set,i=new Map,a=o.world.monotonicMs(),c=await Mn(n,{...e,ttlMs:e.ttlMs??o.maxTtlMs,parse:(u,m)=>{let f=e.parse(u,m);return f===void 0?i.set(m,Ae(u)):s.add(m),f},isEnough:u=>g(r,u.length)&&e.isEnough?.(u)===!0}),l={kind:"timed-out",afterMs:Math.round(o.world.monotonicMs()-a)},d=t.map(u=>s.has(u)?void 0:i.get(u)??l);return{answers:c,failures:d}}async function _t(n,{resource:e,action:t,...r}){let o=n.quorum.votes,{answers:s,failures:i}=await yr(n,r);if(g(n.quorum,s.length))return s;let a=On(n,i);throw new E({resources:[e],reason:"refused",verdicts:a,quorum:o,attempts:1,action:t})}function On({batchers:n},e){return n.map(({instance:t},r)=>tn(t,e[r]??{kind:"unanswered"}))}async function gr(n,e){let t=await _t(n,{resource:e.resource,action:"inspect",request:Ro(e),parse:Na});return Ia(t,n.quorum)}function Ia(n,e){let t=n.filter(r=>r!=="free");return t.map(r=>t.filter(o=>r.readers>0?o.readers>0:o.value===r.value)).filter((r,o)=>r[0]===t[o]&&g(e,r.length+e.instances-n.length)).sort((r,o)=>o.length-r.length).map(r=>({...[...r].sort((o,s)=>s.token-o.token)[0],remainingMs:Math.min(...r.map(({remainingMs:o})=>o))}))}function Na(n){if(!A(n,"holder"))return A(n,"free")?"free":void 0;let[e,t]=[M(n,"value")??"",V(n,"left_ms")];return{value:e,label:la(e),token:V(n,"token"),remainingMs:t<0?Number.POSITIVE_INFINITY:t,readers:V(n,"readers")}}var kr=Symbol.for("tidelock.lockView");function br(n){return n[kr]?.()}function Po(n){let{resources:e,value:t}=n,{claim:r}=n.grant;return{kind:r.slot!==void 0?"permit":r.mode==="shared"?"shared":"exclusive",resources:e,value:t,isHeld:()=>n.checkHeld(),isAborted:()=>n.upkeep.watchSignal().aborted,confirm:async()=>n.checkHeld()&&qa(n.context,r.resources,t)}}async function qa(n,e,t){return(await Promise.all(e.map(o=>gr(n,o)))).every(o=>o.length===1&&o[0]?.value===t)}function wr({value:n}){return We()?.hasRemovedLock(n)===!0}async function vr(n){let e=br(n);return e?.kind!=="exclusive"||wr(e)?!1:Ue(()=>e.confirm()).catch(()=>!1)}function Ln(n){"slot"in n&&n.slot!==void 0&&br(n)!==void 0&&T("TIDELOCK_FENCE","A semaphore's permit has entered a fence. Two permits can have the same token, so the fence may let both holders write. Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.")}var Va=class{#e=new Map;enter(e){Le(e),Ln(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new Q({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){Le(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new Q({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var Td=By();function By(){let n="[A-Za-z_][A-Za-z0-9_$]*",e=String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`,t=String.raw`"${e}"|\x60${e}\x60|\[${e}\]`,r=`(?:${n}|${t})`;return{name:new RegExp(String.raw`^${r}(?:\.${r})*$`,"u"),quotedName:new RegExp(`^(?:${t})$`,"u")}}function $e(n){if(typeof n=="string"&&Td.name.test(n))return n;throw new TypeError(`${JSON.stringify(n)} is not a valid table or column name. Write it as in your SQL: orders, billing."Invoice", \`order\` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.`)}function Md(n,e){return Td.quotedName.test($e(e))?`${$e(n)}.${e}`:e}var Od={question:()=>"?",dollar:n=>`$${n}`,at:n=>`@p${n}`},Hy=we({column:!0,placeholder:!0}),Wy=we({table:!0,key:!0}),Ba=class{#e;#t;#n;constructor(e,t={}){if(typeof e!="function")throw new TypeError("SqlFence needs a function that runs a SQL statement");He(t,Hy,{ownerName:"SqlFence",aliases:{dialect:"placeholder"}});let{column:r="fence",placeholder:o="question"}=t;this.#e=e,this.#t=$e(r),this.#n=Od[kn("placeholder",o,Object.keys(Od))]}async enter(e,t){Le(e),Ln(e),We()?.onFenceColumn(this.#t);let r=new Rr(this.#n);r.appendSql(`UPDATE ${$e(t.table)} SET ${this.#t} = `).appendParameter(e.token).appendSql(" WHERE "),Da(r,t),r.appendSql(` AND (${this.#t} IS NULL OR ${this.#t} <= `).appendParameter(e.token).appendSql(")");let o=await this.#e(r.sql,r.params);Fa(o)||await this.#r(e,t),this.ensure(e,t,o)}async update(e,t,r){let o=Object.entries(r);if(o.length===0)throw new RangeError("an update needs at least one column");let s=new Rr(this.#n);s.appendSql(`UPDATE ${$e(t.table)} SET `),o.forEach(([l,d],u)=>{d===void 0&&Uy(t.table,l),s.appendSql(`${u===0?"":", "}${$e(l)} = `).appendParameter(d)}),s.appendSql(" WHERE "),Da(s,t);let{sql:i,params:a}=this.predicate(e,s.params.length+1),c=await this.#e(`${s.sql} AND ${i}`,[...s.params,...a]);this.ensure(e,t,c)}predicate(e,t=1){return Le(e),{sql:`${this.#t} = ${this.#n(t)}`,params:[e.token]}}ensure({token:e},t,r){if(!Fa(r))throw new Q({resource:Ld(t),token:e,highest:void 0,reason:"stale"})}async#r(e,t){if(!await vr(e))return;let{token:r}=e,s=await Ue(async()=>await this.#o(t,r)?"foreign-token":await this.#o(t)?"stale":"missing-row").catch(()=>"stale");if(s==="stale"||!await vr(e))return;let i=`set the column ${this.#t} to NULL`;throw new Q({resource:Ld(t),token:r,highest:void 0,reason:s,detail:i})}async#o(e,t){let r=new Rr(this.#n);return r.appendSql(`UPDATE ${$e(e.table)} SET ${this.#t} = ${this.#t} WHERE `),Da(r,e),t!==void 0&&r.appendSql(` AND ${this.#t} > `).appendParameter(t),Fa(await this.#e(r.sql,r.params))}};function Fa(n){if(typeof n!="number"&&typeof n!="bigint"||Number.isNaN(n))throw new TypeError(`expected the number of matched rows, got ${String(n)}`);return n>0}function Ld({table:n,key:e}){let t=Object.entries(e).map(([r,o])=>`${r} = ${String(o)}`);return`${n} (${t.join(", ")})`}function Uy(n,e){T("TIDELOCK_FENCE",`SqlFence.update got undefined for ${n}.${e}, which most drivers store as NULL. Leave the column out to keep its value, or pass null to erase it.`)}var Rr=class{params=[];sql="";#e;constructor(e){this.#e=e}appendSql(e){return this.sql+=e,this}appendParameter(e){return this.params.push(e),this.sql+=this.#e(this.params.length),this}};function Da(n,e){He(e,Wy,{ownerName:"a row of SqlFence",aliases:{schema:"write it before the table, as in table: 'billing.orders'",column:"pass it to new SqlFence()"}});let t=Object.entries(e.key);if(t.length===0)throw new RangeError("a row needs a key: without one, every row would match");t.forEach(([r,o],s)=>{if(o==null)throw new TypeError(`the key column ${r} needs a value: NULL never matches a row`);n.appendSql(`${s===0?"":" AND "}${Md(e.table,r)} = `).appendParameter(o)})}var Se=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};import{AsyncLocalStorage as Gy}from"node:async_hooks";var Ct=class{#e=new Gy;#t=0;async run(e,t){let r=this.#e.getStore();for(;r?.workCount===0;)r=r.outer;let o={value:e,outer:r,workCount:1};this.#t++;try{return await this.#e.run(o,t)}finally{this.#n(o)}}keepOpenFor(e){let t=this.#e.getStore();if(t===void 0||t.workCount===0)return;t.workCount++,this.#t++;let r=()=>this.#n(t);e.then(r,r)}enclosing(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.workCount>0&&e.push(t.value);return e}#n(e){e.workCount--,--this.#t===0&&!Re()&&this.#e.disable()}};var ge=new Ct;var Ha=1e3,Io=class{#e;#t;#n=new Se;#r;#o;constructor(e,t){this.#e=e,this.#t=t;let r=e.context.renewalCancellations.forSignal(t.signal);this.#r=[t.onFinish,r.onCancel(()=>this.#c()),e.upkeep.ensureNotifier().addListener(()=>this.#i())],r.isCancelled&&this.#c(),e.lossRecord!==void 0&&this.#i()}get whenTimedOut(){return this.#n.whenOpen}findStopReason(){return this.#s()<=0&&this.#a(),this.#o}findLoss(){let e=this.#e;if(e.state!=="transferred")return e.checkHeld()&&!e.context.cancellations.isClosed?void 0:e.upkeep.watchSignal().reason}follow(e){ge.keepOpenFor(e)}finish(){for(let e of this.#r.splice(0))e()}#s(){let{params:e,grant:t,context:r,lossRecord:o,mayExtend:s}=this.#e;return e.maxHoldMs===Number.POSITIVE_INFINITY?e.maxHoldMs:o?.reason==="expired"&&!s?0:t.lease.since.monotonicMs+e.maxHoldMs-r.settings.world.monotonicMs()}#i(){let e=this.#s();e<=0?this.#a():Number.isFinite(e)&&this.#d(()=>this.#a(),e)}#a(){this.#l(this.#u("has reached its maxHoldMs"))}#c(){let{signal:e,isNested:t}=this.#t;if(e?.aborted!==!0){this.#l(this.#u("was given up: close() timed out"));return}this.#l(e.reason),t||this.#e.askHolderToStop("is about to be released: the call's signal has aborted")}#l(e){this.#o===void 0&&(this.#o=e,this.#d(()=>this.#n.open(),Ha))}#d(e,t){let r=this.#e.context.settings.world.setTimer(e,t,{keepsAlive:!0});this.#r.push(()=>r.cancel())}#u(e){let{resources:t,context:r}=this.#e;return new L({resources:t,reason:"expired",atMs:r.settings.world.nowMs(),detail:e})}};var No=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?it(e):this.#t=e,()=>{this.#t=void 0}}};function C(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=!1,i=()=>{s||(s=!0,a?.cancel(),c?.(),l?.(),o())},a=Number.isFinite(e)?n.setTimer(i,e,{keepsAlive:!0}):void 0,c=t?.onCancel(i),l=r?.onWake(i)})}function Ad(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function _e(n){return{onWake:e=>(n.then(e,e),()=>{})}}function An(n,e,t){if(typeof n=="function"){let o=n(e);return o>0?o:0}let r=(n.baseMs??5)*2**Math.min(e-1,30);return t()*Math.min(n.capMs??1e3,r)}var j=1e3;var Sr=Symbol.for("tidelock.withHost");function Pd({context:n,work:e}){let{world:t}=n.settings;return{supervise({held:r,isNested:o},s){let i=e.addCallback(r);return new Io(r,{signal:s,isNested:o,onFinish:()=>e.removeCallback(i)})},backOff(r,o,s){let i=An(r,o,()=>t.random());return C(t,i,n.cancellations.forSignal(s))}}}function*_r(n){let e=n;for(let t=0;t<16&&e!==void 0;t++)yield e,e=Object(e).cause}var Id=new Ct;function qo(){return Id.enclosing()}var Pn=class{#e;#t=new Set;#n=new Set;#r;#o=!1;#s={kind:"running"};constructor(e){this.#e=e}static async record(e,{owner:t,callers:r}){let o=new Set([...qo(),...r.filter(a=>!a.#i)]);if(t!==void 0){if(t.#o)throw new RangeError("this entry's callback has finished: await entry.transaction() inside the callback of fence.using");o.add(t)}for(let a of o)a.#a();let s=e();for(let a of o)a.#t.add(s);let i=await s;for(let a of o)a.#t.delete(s),a.#n.add(i.kind);if(t!==void 0&&t.#c(i),i.kind!=="committed")throw i.error;return i.value}get hasCommitted(){return this.#n.has("committed")}get isUncertain(){return this.#t.size>0||this.#n.has("unknown")}get failure(){return this.#r}get#i(){return this.#s.kind==="ended"&&this.#o}revoke(e){this.#s={kind:"revoked",error:e}}end(){this.#s.kind==="running"&&(this.#s={kind:"ended"})}async run(e){try{return await Id.run(this,async()=>e())}finally{this.#o=!0,await Promise.all(this.#t)}}#a(){if(this.#s.kind==="revoked")throw this.#s.error;try{this.#e()}catch(e){throw this.#c({kind:"refused",error:e}),e}}#c(e){this.#r?.kind!=="refused"&&(e.kind==="committed"?this.#o||(this.#r=void 0):(e.kind!=="rolled-back"||this.#o)&&(this.#r=e))}};var Ky={baseMs:400,capMs:1e4};async function Nd(n,e){for(let t=1;;t++){let r=await $y(n,e);if(r.kind==="success")return r.value;if(r.kind==="failure"||t>e.retries)throw r.error;await n.backOff(Ky,t,e.signal)}}async function $y(n,e){let t,r=await e.hold(o=>(t=new Wa(e,o,n.supervise(o,e.signal)).run(),t)).catch(o=>o);return t??{kind:"failure",error:r}}var Wa=class{#e;#t;#n;#r=new Pn(()=>this.#l());constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async run(){let e=this.#n,t=e.whenTimedOut.then(()=>Promise.reject(e.findStopReason())),r=this.#o();e.follow?.(r);try{return await Promise.race([r,t])}catch(o){return this.#s(o)}finally{this.#r.end(),e.finish()}}async#o(){let e=this.#r,t;try{t=await this.#e.enter(this.#t,e)}catch(o){if(o instanceof E)return this.#a(o);throw o}this.#l();let r=await e.run(()=>this.#e.work(t,this.#t));if(e.failure!==void 0)throw e.failure.error;if(!e.hasCommitted){this.#l();let o=this.#n.findLoss();if(o!==void 0)throw o}return{kind:"success",value:r}}#s(e){if(this.#r.isUncertain)return this.#c("may have committed, or may still commit",e);let t=this.#r.failure?.kind==="refused"||[..._r(e)].some(o=>this.#i(o));return t||[Q,L,E].some(o=>e instanceof o)?this.#r.hasCommitted?this.#c("has committed, but the callback couldn't finish",e):(this.#r.revoke(e),t?this.#a(e):{kind:"failure",error:e}):{kind:"failure",error:e}}#i(e){return e instanceof Q?e.token===this.#t.token&&e.reason==="stale":e===this.#n.findStopReason()||e instanceof L&&e===this.#t.error}#a(e){let t=this.#n.findStopReason();return t!==void 0?{kind:"failure",error:t}:{kind:this.#n.findLoss()?.reason==="released"?"failure":"retryable",error:e}}#c(e,t){let{resources:r,token:o}=this.#t,s=r.join(", "),i=`a fenced transaction for ${s} ${e}${k(t)?` (${t.message})`:""}`;return{kind:"failure",error:new vt({resource:s,token:o,highest:void 0,summary:i,cause:t})}}#l(){let e=this.#n.findStopReason();if(e!==void 0)throw e}};function qd(n){Le(n);let e=br(n);if(e===void 0||e.resources.length===0)throw new TypeError("a transaction fence needs the lock itself, from tidelock 0.12 or later, and not a copy of its fields");if(e.kind!=="exclusive")throw new TypeError(`a transaction fence needs an exclusive lock, but got ${e.kind==="permit"?"a permit":"a read lock"} for ${e.resources.join(", ")}, whose holders would shut each other out. Take an exclusive lock for the data that you write`);return{...e,token:n.token}}function Ie({token:n},e,t="another holder has entered since"){return new Q({resource:e,token:n,highest:void 0,reason:"stale",detail:t})}var Ua="name, token, entry, entered",nn={createTable:n=>`CREATE TABLE ${n} (name VARCHAR(64) PRIMARY KEY, token BIGINT NOT NULL, entry VARCHAR(80) NOT NULL, entered BIGINT NOT NULL)`,selectMarks:(n,e)=>`SELECT name, entry FROM ${n} WHERE name IN (${In(e)})`,selectNothing:n=>`SELECT ${Ua} FROM ${n} WHERE 1 = 0`,ping:"SELECT 1"};function In(n){return`'${n.join("', '")}'`}function Dd(n){return`name IN (${In(n.map(({name:e})=>e))}) AND entry IN (${In(n.map(({entry:e})=>e))})`}function Vd(n,e){return`UPDATE ${n} SET token = token WHERE ${Dd(e)} RETURNING name, entry`}function Fd(n,{names:e,token:t,holderId:r,replaces:o},{uniqueValue:s,nowSeconds:i}){let a=e.map(c=>`('${c}', ${t}, '${r}' || ${s}, ${i})`);return`INSERT INTO ${n} AS mark (${Ua}) VALUES ${a.join(", ")} ON CONFLICT (name) DO UPDATE SET token = excluded.token, entry = excluded.entry, entered = excluded.entered WHERE mark.token < excluded.token OR mark.entry IN (${In(o)}) RETURNING name, entry`}var Qy={databases:"MySQL or MariaDB",probe:"SELECT UNIX_TIMESTAMP()",upsert(n,{names:e,token:t,holderId:r,replaces:o}){let s=`CONCAT('${r}', UUID())`,i=e.map(c=>`('${c}', ${t}, ${s}, UNIX_TIMESTAMP())`),a=`LEFT(entry, ${r.length}) = '${r}'`;return`INSERT INTO ${n} (${Ua}) VALUES ${i.join(", ")} ON DUPLICATE KEY UPDATE entry = IF(token < ${t} OR entry IN (${In(o)}), ${s}, entry), token = IF(${a}, ${t}, token), entered = IF(${a}, UNIX_TIMESTAMP(), entered)`},hasReturning:!1,lockMarks(n,e){let t=e.map(({name:r,entry:o})=>{let s=`FROM ${n} WHERE name = '${r}'`;return`SELECT name, entry ${s} AND entry = '${o}' AND entry = (SELECT entry ${s}) FOR UPDATE`});return t.length===1?t[0]:`(${t.join(") UNION ALL (")})`},abortsOnError:!1,rejectTransaction:"SET TRANSACTION READ WRITE"},Vo={postgres:{databases:"PostgreSQL 13 or later",probe:"SELECT gen_random_uuid(), EXTRACT(EPOCH FROM now())",upsert:(n,e)=>Fd(n,e,{uniqueValue:"gen_random_uuid()",nowSeconds:"EXTRACT(EPOCH FROM now())"}),hasReturning:!0,lockMarks:(n,e)=>e.length===1?Vd(n,e):`SELECT name, entry FROM ${n} WHERE ${Dd(e)} ORDER BY array_position(ARRAY[${In(e.map(({name:t})=>t))}], CAST(name AS TEXT)) FOR UPDATE`,abortsOnError:!0},mysql:Qy,sqlite:{databases:"SQLite 3.38 or later",probe:"SELECT hex(randomblob(16)), unixepoch()",upsert:(n,e)=>Fd(n,e,{uniqueValue:"hex(randomblob(16))",nowSeconds:"unixepoch()"}),hasReturning:!1,lockMarks:Vd,abortsOnError:!1}};function Qe(n){return typeof n?.then=="function"}function je(n,e){return Qe(n)?Promise.resolve(n).then(e):e(n)}var jy=/^[\w-]+$/,Bd="the fence was used inside another transaction, whose reads may be out of date. Acquire the lock and enter the fence outside any transaction, and let entry.transaction() start one",Fo=class{name;#e;#t;#n;constructor({table:e,dialect:t,query:r}){this.name=e,this.#e=t,this.#t=Vo[t],this.#n=r}write(e,t){let{upsert:r,hasReturning:o}=this.#t,{names:s}=e;return je(this.#n(r(this.name,e),t),i=>{let a=o?Ga(i):void 0;return a?.size===s.length?a:this.read(s,t)})}read(e,t){return je(this.#n(nn.selectMarks(this.name,e),t),Ga)}lock(e,t){return je(this.#n(this.#t.lockMarks(this.name,e),t),r=>{let o=Ga(r);return e.find(({name:s,entry:i})=>o.get(s)!==i)})}assertCanCommit(e){return this.#t.abortsOnError?Ue(()=>this.#n(nn.ping,e)):void 0}async assertNoTransaction(){let e=this.#t.rejectTransaction;if(e!==void 0)try{await this.#n(e,void 0)}catch(t){throw await this.assertDialect(t),await this.rejects(e)?new RangeError(Bd,{cause:t}):t}}async assertDialect(e){let{probe:t,databases:r}=this.#t;if(await this.rejects(t))throw new TypeError(`the fence's dialect is '${this.#e}', but your database isn't ${r}. Correct the dialect option, or upgrade the database`,{cause:e})}async rejects(e){return await this.#r(nn.ping)&&!await this.#r(e)}async#r(e){try{return await this.#n(e,void 0),!0}catch{return!1}}};function Hd(n){return new RangeError(`the transaction can't see the row that the fence has written to ${n}. If your transaction function selects a tenant's schema or role, add the schema to the table option, or select them inside your callback. Otherwise ${Bd}`)}function Do(){return new TypeError("the fence's query function must return the rows as objects: rows, { rows } or [rows, \u2026]")}function Ga(n){let e=Array.isArray(n)?n[0]:Object(n).rows,t=Array.isArray(e)?e:n;if(!Array.isArray(t))throw Do();let r=new Map;for(let o of t){let{name:s,entry:i}=Object(o);if(s===void 0||typeof i!="string"||!jy.test(i))throw Do();r.set(s instanceof Uint8Array?new TextDecoder().decode(s):String(s),i)}if(t.length>r.size)throw new Error("the fence's table has several rows for one lock. Empty it, and make the column name its primary key");return r}var Wd=1e4,Yy=16;async function Ka(n,e,t=new G){let r={names:[t.randomName(Yy)],token:0,holderId:"test",replaces:[]},o=!1,s=c=>{throw c.size===0?Do():(o=!0,new Error("the fence is testing a rollback"))},i=c=>{let l=je(zy(n.write(r,c),t),s);return Qe(l)&&l.then(void 0,()=>{}),l},a;try{a=e(i),await a}catch(c){if(!o)throw await n.assertDialect(c),await Xy(n,c);if((await n.read(r.names)).size===0)return{isSynchronous:a===void 0};throw new TypeError(`a row that the fence wrote has survived a rollback. The fence's transaction function must start a new transaction, its query function must use the tx that it is given, and on MySQL ${n.name} must use InnoDB`)}throw $a()}function $a(){return new TypeError("the fence's transaction function must wait for its callback, and rethrow its error after the rollback")}async function Xy(n,e){return await n.rejects(nn.selectNothing(n.name))?new Error(`the fence can't read its table ${n.name}. If it exists, check its columns and your permissions. Otherwise add it in a migration: ${nn.createTable(n.name)}`,{cause:e}):e}function zy(n,e){return Qe(n)?new Promise((t,r)=>{let o=`the fence's first statement got no reply within ${Wd} ms. Check that its query function uses the tx that it is given, instead of waiting for another connection`,s=e.setTimer(()=>r(new Error(o)),Wd,{keepsAlive:!0});n.then(t,r).then(()=>s.cancel())}):n}var Bo=class{#e;#t;#n={kind:"running"};#r="undecided";constructor(e,t){this.#e=e,this.#t=t}get isRunning(){return this.#n.kind==="running"}async run(e){try{await e(o=>this.#o(o))}catch(o){return this.#a(o)}let t=this.#n;if(t.kind==="returned")return{kind:"committed",value:t.value};let r=$a();return t.kind==="rejected"?this.#a(r):{kind:"unknown",error:r}}#o(e){return this.#n={kind:"running"},je(this.#s(e),t=>{if(t===void 0)return je(this.#t(e),r=>this.#i(e,r));throw this.#n={kind:"rejected",mark:t},Ie(this.#e.holder,t.resource)})}#s(e){let{table:t,batches:r}=this.#e,o;for(let s of r)o=je(o,i=>i??t.lock(s,e));return o}#i(e,t){this.#n={kind:"returned",value:t};let r=()=>{if(this.#r==="forbidden")throw new Error("the fence's transaction function has already failed");this.#r="allowed"},o=this.#e.table.assertCanCommit(e);return Qe(o)?Promise.resolve(o).then(r,s=>{throw this.#n={kind:"returned",value:t,abortError:s},s}):r()}async#a(e){let t=this.#n;this.#r==="undecided"&&(this.#r="forbidden");let r=e;return t.kind==="rejected"&&(r=await this.#c(t.mark).catch(o=>o)),t.kind==="returned"&&t.abortError===e&&(r=Zy(e)),this.#r==="allowed"?{kind:"unknown",error:r}:{kind:t.kind==="rejected"&&r instanceof Q?"refused":"rolled-back",error:r}}async#c({resource:e,name:t,entry:r}){let{table:o,holder:s}=this.#e;if(wr(s))return Ie(s,e);let i=(await o.read([t])).get(t);if(i===r)return Hd(o.name);let a=i===void 0?`its row in ${o.name} has been deleted`:void 0;return Ie(s,e,a)}};function Zy(n){let e=new Error(`the transaction ended before it could commit (${k(n)?n.message:n}). PostgreSQL aborts a transaction when a statement fails, even if your callback catches the error: use ON CONFLICT or a savepoint instead`,{cause:n}),{code:t}=Object(n);return t===void 0?e:Object.assign(e,{code:t})}import{AsyncResource as tg}from"node:async_hooks";import{createHash as ng}from"node:crypto";import{AsyncResource as Jy}from"node:async_hooks";var Ud={runInAsyncScope:n=>n()},eg=!Re(),ae=n=>n.isSimulated===!0||We()!==void 0;function Nn(){let n=We();return n===void 0?eg?new Jy("tidelock"):Ud:{...Ud,observedCall:n.observeLockCall(G.prototype)}}var rg=32,og=4,Ho=class{#e;#t;#n;#r=new WeakMap;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async write(e){let{resources:t,handle:r}=e,o=r?.isNested===!0?this.#o(r):[],s=t.length>og&&!ae(this.#n),i=[];for(let c of s?[t]:t.map(l=>[l]))i.push(await this.#a(e,c));if(!e.isHeld())throw Ie(e,t.join(", "),"you no longer hold the lock");let a=i.flat();for(let c of o)await this.#i(e,c,a);return r!==void 0&&this.#s(r,a),i}#o(e){let t=this.#r.get(e.held)??new Map;for(let r of t.keys())r.isHeld||t.delete(r);return[...t].filter(([r])=>r!==e).map(([,r])=>[...r.values()])}#s(e,t){let r=this.#r.get(e.held)??new Map,o=r.get(e)??new Map,s=t.map(({entry:i})=>i).join(" ");o.delete(s),o.set(s,{marks:t,context:new tg("tidelock")}),this.#r.set(e.held,r.set(e,o))}async#i(e,t,r){let o=new Map;for(let[s,i]of t.entries())for(let{entry:a}of i.marks)o.set(a,s);for(let[s,{context:i,marks:a}]of t.entries()){let c=a.filter(({name:m,entry:f})=>r.some(p=>p.name===m&&p.entry!==f));if(c.length===0)continue;let l=()=>this.#e.read(c.map(({name:m})=>m)),d=await this.#t.run({holder:e,resources:[]},()=>i.runInAsyncScope(l)),u=c.find(({name:m})=>(o.get(d.get(m))??-1)<s);if(u!==void 0)throw Ie(e,u.resource)}}async#a(e,t){let{token:r,value:o}=e,s=t.map(Gd),i=Gd(`${r} ${o}`).slice(0,rg),a=({entry:p})=>!p.startsWith(i),c=async p=>{let y=()=>this.#e.write({names:s,token:r,holderId:i,replaces:p}),R=await this.#t.run({holder:e,resources:t},y);return s.map((x,W)=>({resource:t[W],name:x,entry:R.get(x)??""}))},l=await c([]),d=l.filter(a);if(d.length===0)return l;if(wr(e)||!await e.confirm())throw Ie(e,d[0].resource);let u=await c(d.map(({entry:p})=>p)),m=u.find(a);if(m!==void 0)throw Ie(e,m.resource);let f=d.find(({entry:p})=>p!=="");return f!==void 0&&sg(this.#e.name,f.resource),u}};function sg(n,e){T("TIDELOCK_FENCE",`The fence has replaced a token in ${n} that came from another Redis or lock prefix. That is expected in a failover, and after you copy a database or move your locks. If both are still in use, their locks don't exclude each other, and transactions will often fail with StaleToken: give all processes the same Redis and prefix.`,`The first such lock was ${e}.`)}function Gd(n){return ng("sha256").update(n).digest("hex")}var ig=we({ttlMs:!0,minValidityMs:!0,signal:!0}),ag=[...Oa,...we({tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0})],cg=we({baseMs:!0,capMs:!0}),lg=we({dataLoss:!0,amnesia:!0}),qn={acquire:{name:"acquire",callWithCallback:"using"},tryAcquire:{name:"tryAcquire",waitingCall:"acquire",callWithCallback:"tryUsing"},using:{name:"using",nonRenewingCall:"acquire"},tryUsing:{name:"tryUsing",waitingCall:"using",nonRenewingCall:"tryAcquire"},adopt:{name:"adopt with a callback",nonRenewingCall:"adopt without a callback"}},Qa={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",automaticExtensionThreshold:"using() renews the lock automatically, while about half of its TTL is left"};function Kd(n){let e=Wo(n,ag,"Redlock");return Xt(e?.tolerate,lg,{ownerName:"tolerate"}),e}function Cr(n,e,t){let r=e[0],o=typeof r=="number",s=o?{ttlMs:r}:r===void 0?{}:Wo(r,at,"a lock");if(e.length>1){let i=o&&n.waitingCall===void 0;i&&Wo(e[1]??{},at,"a lock");for(let a=1;a<e.length;a++){let c=ug(n,s,e[a]);s=i&&a===1?c:dg(c,{call:n,earlier:s,settings:t})}}return ja(n,s)}function dg(n,{call:e,earlier:t,settings:r}){if(q(()=>Ke(r,n))!==void 0)return n;let{permits:o,shared:s}=n,i={...t,permits:o,shared:s};Ke(r,i);for(let[a,c]of Object.entries(n))try{let l={...i,[a]:c};Ke(r,l),i=l}catch(l){se(`${e.name} ignores ${a}: ${l.message}`)}return i}function ug(n,e,t){if(t==null)return e;if(typeof t!="object"){let o=typeof t=="function"?n.callWithCallback:void 0,s=o===void 0?"pass a TTL, options, or both":`use ${o} to run a callback`;return se(`${n.name} ignores an extra ${typeof t} argument: ${s}`),e}Qd(t,at)||He(t,at,{ownerName:n.name,aliases:Qa});let r={...t};for(let o in e){let s=e[o];s!==void 0&&((r[o]??s)!==s&&se(`${n.name} got ${o} twice, and ignores the second: pass it once`),r[o]=s)}return r}function ja(n,e){let{name:t,waitingCall:r,nonRenewingCall:o}=n;return r!==void 0&&e.waitMs&&se(`${t} never waits for a lock that is taken, even with waitMs. To wait, use ${r}, and catch the LockUnavailable error whose isContention is true.`),o!==void 0&&e.renew===!1&&se(`${t} always renews its lock, even with renew: false. To let the lock expire, set maxHoldMs, or use ${o}.`),e}function $d(n){!(typeof n=="object"&&n!==null&&mg(n))&&!(typeof n=="number"&&n>0)||(He(n,["drainMs","timeoutMs","waitForLocks"],{ownerName:"close"}),Bl({waitForLocks:Object(n).waitForLocks}))}function mg(n){let e=Object.getPrototypeOf(n);return e===null||Object.getPrototypeOf(e)===null}function Et(n,e,t){return Xt(n,e,{ownerName:t,aliases:{...Qa,period:"periodMs",interval:"periodMs"}}),n}function Ya(n={}){return typeof n=="number"?{ttlMs:n}:Wo(n,ig,"an extension")}function Qd(n,e){for(let t in n)if(!e.includes(t))return!1;return!0}function Wo(n,e,t){if(typeof n=="object"&&n!==null&&Qd(n,e)&&!("retry"in n))return n;Xt(n,e,{ownerName:t,aliases:Qa});let{retry:r}=Object(n);return typeof r!="function"&&Xt(r,cg,{ownerName:"retry"}),n}var fg=we({dialect:!0,query:!0,transaction:!0,table:!0});function jd(n){return Xt(n,fg,{ownerName:"transactionFence",aliases:{tableName:"table"}}),{dialect:kn("dialect",n.dialect,Object.keys(Vo)),query:gn("query",n.query),transaction:gn("transaction",n.transaction),table:$e(n.table??"tidelock_fences")}}var hg=100;function Yd(n={}){Et(n,[...at,"retries"],"fence.using");let{retries:e=0,...t}=n;return{retries:N("retries",e,0,hg),lockOptions:t}}var Uo=250,Xa=8,pg=2,Go=class{#e;#t=new Map;constructor(e){this.#e=e}async run(e,t){if(ae(this.#e))return t();for(;e.resources.some(o=>this.#n(o));)if(await C(this.#e,Uo),Xd(e.holder))throw zd(e.holder);let r=t();return Qe(r)?this.#r(e,r):r}#n(e){return[...this.#t.get(e)??[]].filter(({holder:r})=>!r.isHeld()).length>=pg}#r(e,t){let{holder:r}=e;return this.#o(e),new Promise((o,s)=>{let i=0,a=()=>{++i===Xa&&yg(r);let l=Xd(r);l&&s(zd(r)),(!l||i<Xa)&&(c=this.#e.setTimer(a,Uo))},c=this.#e.setTimer(a,Uo);t.then(o,s).then(()=>{c.cancel(),this.#s(e)})})}#o(e){if(!Re())for(let t of e.resources)this.#t.set(t,(this.#t.get(t)??new Set).add(e))}#s(e){for(let t of e.resources){let r=this.#t.get(t);r?.delete(e),r?.size===0&&this.#t.delete(t)}}};function Xd(n){return n.isAborted?.()??!n.isHeld()}function zd(n){return Ie(n,n.resources.join(", "),"the lock was lost or given up while enter was waiting for the database")}function yg({resources:n}){T("TIDELOCK_FENCE",`The fence has waited ${Xa*Uo/1e3} s for the database to let a holder enter. Redis is not the cause: an earlier holder's transaction may still be open, or your connection pool may be exhausted. Keep slow work outside transactions, and let the database end idle ones.`,`The first such lock was ${n.join(", ")}.`)}var Zd=new Ct,za=class{#e;#t;#n;#r;#o;#s;constructor(e,t=new G){let{transaction:r,...o}=jd(e);this.#e=new Fo(o),this.#n=new Go(t),this.#r=new Ho(this.#e,this.#n,t),this.#t=(s,i)=>r(s,i)}async using(e,t,...r){if(typeof e?.[Sr]!="function")throw new TypeError("the first argument of fence.using must be a Redlock from tidelock/redlock 0.13 or later. With other locks, call fence.enter(lock)");let o=gn("the callback of fence.using",r.pop());if(r.length>1||typeof r[0]=="number")throw new TypeError("fence.using takes its options in one object, such as { ttlMs: 5_000, retries: 3 }");let{retries:s,lockOptions:i}=Yd(r[0]),a=qo();return e[Sr](c=>Nd(c,{retries:s,signal:i.signal,hold:l=>e.using(t,i,l),enter:(l,d)=>this.#i(l,{owner:d,callers:a}),work:o}))}enter(e){return this.#i(e,{callers:qo()})}async#i(e,t){let r=qd(e);this.#l(r);let{isSynchronous:o}=await this.#n.run({holder:r,resources:[]},()=>this.#a()),s=await this.#r.write(r);return{transaction:async(i,a)=>{gn("a transaction's callback",i),this.#l(r);let c=o?u=>kg(i,u):i,l=new Bo({table:this.#e,holder:r,batches:s},c),d=()=>l.run(u=>this.#t(u,a));return Pn.record(()=>Zd.run({fence:this,holder:r,transaction:l},d),t)}}}async#a(){return await this.#e.assertNoTransaction(),this.#o??=await Ue(()=>this.#c()),this.#o}#c(){return Re()?Ka(this.#e,this.#t):(this.#s??=Ka(this.#e,this.#t).finally(()=>{this.#s=void 0}),this.#s)}#l({resources:e}){for(let{fence:t,holder:r,transaction:o}of Zd.enclosing()){let s=r.resources.find(i=>e.includes(i));if(t===this&&o.isRunning&&s!==void 0)throw new RangeError(`this call is inside a fenced transaction for ${s}, and would wait for it forever: use that transaction's tx instead`)}}};function gg(n){return new za(n)}function kg(n,e){let t="your driver's transactions are synchronous, so the callback must not be async or return a promise";if(Object.prototype.toString.call(n)==="[object AsyncFunction]")throw new TypeError(t);let r=n(e);if(Qe(r))throw new TypeError(t);return r}var Za={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release"};var Jd="tidelock",bg=2,Ko=1e3,wg=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function vg(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(Jd);return{span:(t,r)=>e.startActiveSpan(`redlock ${t.operation}`,{attributes:{"redlock.resources":t.resources.join(" ")}},o=>Rg(o,t,r)),record:Sg(n.metrics.getMeter(Jd))}}async function Rg(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=k(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:bg,message:o.message}),r}finally{n.end()}}function Sg(n){let e=(m,f)=>n.createCounter(`redlock.${m}`,{description:f,unit:"{count}"}),t=(m,f)=>n.createHistogram(`redlock.${m}.duration`,{description:f,unit:"s",advice:{explicitBucketBoundaries:[...wg]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),c=e("releases","Locks released"),l=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),d=t("acquire","Time spent waiting for a lock"),u=t("hold","Time for which a lock was held");return m=>{switch(m.kind){case"round":return r.add(1,{"redlock.outcome":m.outcome});case"grant":return o.add(1),l.add(1),d.record(m.waitedMs/Ko,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":m.reason}),d.record(m.waitedMs/Ko,{"redlock.outcome":m.reason});case"extension":return i.add(1,{"redlock.outcome":m.outcome});case"loss":return a.add(1,{"redlock.outcome":m.reason}),l.add(-1),u.record(m.heldMs/Ko,{"redlock.outcome":m.reason});case"release":return m.hadEnded||(l.add(-1),u.record(m.heldMs/Ko,{"redlock.outcome":"released"})),c.add(1,{"redlock.was_held":m.wasHeld})}}}function Er(n){return typeof n?.isOnOldMaster=="boolean"}function $o(n){return Er(Object(n))?n.engine:n}var _g={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no","io-threads":"1"};function Ne(n){return{syncedRun:()=>ec(n),info:()=>Ja(n)}}async function Ja(n){let e=await n(["INFO"]);if(e===void 0)return"";if(!/^\w+:.*\r?\n/m.test(String(e)))throw new J;return String(e)}async function ec(n){try{let[e,...t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"]),n(["CONFIG","GET","io-threads"])]);return Cg(new Map(t.flatMap(o=>[...tc(o)])))?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function Cg(n){return Object.entries(_g).every(([e,t])=>n.get(e)===t)}function tc(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}import{errorMonitor as xg}from"node:events";var Vn=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};function b(n,e){return typeof n?.[e]=="function"}var nc=Symbol.for("tidelock.listener-callbacks");function K(n,e,t){let r=Eg(n,e).find(i=>nc in i)?.[nc];if(r!==void 0){r.push(t);return}let o=[t],s=i=>{for(let a of[...o])a(i)};n.on(e,Object.assign(s,{[nc]:o}))}function Eg(n,e){let t=n.listeners?.(e);return Array.isArray(t)?t:[]}var Tg=["close","reconnecting","-node","node-reconnecting","client-error"],Mg=["ready","+node","refresh","node-ready","topology-change"],Og=["connect","node-connect"],Lg=["end","disconnect"],eu=["failover","fallback","member-ready"],rc=class{lastError;readyListeners=new Vn;reconnectListeners=new Vn;endListeners=new Vn;#e=new WeakSet;#t=!1;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}noteReady(){this.lastError=void 0,this.readyListeners.callAll()}noteReply(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}listenTo(e,{findCloseError:t,listNodes:r}){K(e,xg,o=>{this.lastError=k(o)?Vl(nu(o)):new Error(String(o))}),K(e,"close",()=>{let o=t?.();k(o)&&(this.lastError=nu(o))}),K(e,"ready",()=>this.noteReady());for(let o of Lg)K(e,o,()=>this.endListeners.callAll());for(let o of[e,...r?.()??[]])this.watchReconnects(o);K(e,"+node",o=>b(o,"on")&&this.watchReconnects(o))}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e),this.#t&&it(()=>this.#i()),K(e,"topology-change",t=>Object(t).type==="MASTER_CHANGE"&&this.#s());for(let t of[...Tg,...eu])K(e,t,()=>this.#s());for(let t of Og)K(e,t,()=>{this.#n=this.#t});for(let t of[...Mg,...eu])K(e,t,()=>this.#i())}}#s(){this.#t||this.noteDisconnect(),this.#t=!0}#i(){this.#t&&(this.#t=!1,this.#n=!1,this.reconnectListeners.callAll())}},tu=new WeakMap;function ce(n,e={}){let{identity:t=n}=e,r=tu.get(t);return r!==void 0||(r=new rc,b(n,"on")&&r.listenTo(n,e),tu.set(t,r)),r}function nu(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&k(t)?t:n}var Ag=1024,Pg=["close","reconnecting","end"],Qo=new WeakMap,ru=new WeakMap;function le(n,e=n){let t=ru.get(e);if(t!==void 0)return t;let r=n;if(b(n,"on"))for(let o of Pg)K(r,o,()=>xt(e));return xt(e)}function xt(n){let e={};return ru.set(n,e),e}function ou(n,e){let t=Qo.get(n);return t?.has(e)?!1:(t===void 0||t.size>=Ag?Qo.set(n,new Set([e])):t.add(e),!0)}function su(n,e){Qo.get(n)?.delete(e)}function iu(n){Qo.delete(n)}var rn="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",Ig=n=>n;function Tt(n,e,{keys:t,args:r}){return Ig([n,e,String(t.length),...t,...r])}function qe(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError(rn);return n(Tt(t,r,o))}}}function xr(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(xr):n}var Ng=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,qg={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function Fn(n){return"onconnect"in Object(n)&&"send"in Object(n)}function oc(n){return([e="",...t])=>n.send(e,t)}function au(n){let e=!1;return qe(oc(n),()=>(e&&!n.connected&&xt(n),e=n.connected,le(n)))}function jo(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function Mr(n){return"invokeScriptWithRoute"in n}function Tr(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw k(r)&&(r.message=r.message.replace(Ng,(o,s="",i=s.toUpperCase())=>`${qg[s]??i} `)),r})}function sc(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(sc)):n}function Yo(n){let[e,t]=[Tr(n),Tr(n,{decoder:0})];return{send:(r,o,s)=>{let i=Tt(r,o,s);return s.wantsBuffers?t(i).then(xr):e(i)},connectionFor:()=>le(n),hidesResends:Mr(n)}}var Mt=class{#e=Number.NEGATIVE_INFINITY;tryStart(e){return Math.abs(e-this.#e)<5e3?!1:(this.#e=e,!0)}reset(){this.#e=Number.NEGATIVE_INFINITY}};var Vg=100,Fg=2e3,cu=new WeakMap;function Ye(n,e){let t=cu.get(n)??new ic(n);cu.set(n,t);let r={source:e};return{subscribe:(o,s,i=()=>{},a=new G)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var ic=class{#e=new Map;#t=new Map;dropConnections=()=>{for(let{close:e}of[...this.#e.values()])e()};constructor(e){e.reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await t.source.resolveChannelName(e),a=t.source.serverOfChannel(i),c=this.#e.get(a)??this.#n(a,l=>t.source.open(i,l),s);return new Promise((l,d)=>{let u=R=>d(lu(R)),m={owner:t,onMessage:r,onLost:u,refuse:u},f=Bg(c,i,m),p=()=>{let{listeners:R}=f;R.delete(m)&&R.size===0&&du(c,i,f)},y=()=>{c.hasWorked=!0,this.#t.delete(a),m.onLost=()=>o(),l(p)};f.whenSubscribed.then(y,d)})}close(e){for(let t of[...this.#e.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i)&&i.refuse();s.size===0&&du(t,r,o)}t.channels.size===0&&t.close()}}#n(e,t,r){let o=this.#t.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=m=>{if(!i.signal.aborted){this.#e.delete(e),i.abort();for(let{listeners:f}of s.values())Dg(f,m)}},c=m=>{if(!i.signal.aborted&&this.#e.get(e)?.hasWorked!==!0){let f=Math.min(o===void 0?Vg:2*o.backoffMs,Fg);this.#t.set(e,{error:lu(m),atMs:r.monotonicMs(),backoffMs:f})}a(m)},l=(m,f)=>{for(let p of s.get(m)?.listeners??[])p.onMessage(f)},d=t({signal:i.signal,onMessage:l,onLost:c}),u={channels:s,pendingUnsubscribes:new Map,whenOpen:d,hasWorked:!1,close:a};return i.signal.aborted||this.#e.set(e,u),d.catch(c),u}};function lu(n){return n instanceof Error?n:new Error("the connection was lost")}function Dg(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function Bg(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>uu(n,e,i)),i}function du(n,e,t){if(!uu(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function uu({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function on(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function Or(n){let e,t=async r=>(await n(r)).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function Xo(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var Hg=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,ac=new WeakSet,Xe=class{script;keys;args;wantsBuffers;mayHaveRun=!1;createRetryArgs;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?ac.add(e):ac.delete(e),this.args=this.createRetryArgs?.()??this.args,this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&ou(e,this.script.sha1)&&!(this.#e&&ac.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!k(e)?!1:(this.#n?Hg.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&iu(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&su(this.#t,this.script.sha1)}};function $(n){return(e,t,r)=>new Xe(e,t,r).run(n)}function Dn(n){return e=>e(n)}var Wg="1",Ug="0";function ct({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,c,l,{timeoutMs:d,signal:u})=>(o||e(()=>{r++}),o=!0,n(async m=>{let f=s(),p=m.evaluate(a,c,l,u),y=i===f?void 0:$g(m),R=await p,x=await Kg(m,d),W=await y;if(s()!==f)throw new Error("the connection was lost before the write was known to be on disk");if(!Gg(x))throw new Error(`the write was not on disk within ${d} ms`);if(W!==void 0)throw W;return i=f,R}))}function Gg(n){let[e,t]=Array.isArray(n)&&n.length===2?n.map(ot):[];if(e!==0&&e!==1||!Number.isInteger(t))throw new J;return e===1}async function Kg({send:n},e){try{return await n(["WAITAOF",Wg,Ug,String(Math.ceil(e))])}catch(t){throw jg(t)}}async function $g({send:n}){try{if(Qg(String(await n(["INFO","server"]))))return;let e=tc(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=k(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function Qg(n){let[e=0,t=0]=cc(n,"valkey")??cc(n,"redis")??[],r=cc(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function cc(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function jg(n){return!k(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}var lc="the connection was lost",mu=new WeakMap;function fu(n,e){let t=mu.get(n)??new dc(n);mu.set(n,t);let{close:r,...o}=Ye(ce(n),Xg(n)),s=!1,i=c=>(s||t.userCount++,s=!0,t.send(c)),a=$(qe(i,()=>t.identify()));return{name:e,showsResends:()=>!0,evaluate:a,evaluateOnDisk:ct({withConnection:Dn({evaluate:a,send:i}),onLost:c=>t.lossListeners.push(c)}),...Ne(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:c=>{t.reconnectLimit.tryStart(c)&&t.discard()}}}var dc=class{userCount=0;lossListeners=[];reconnectLimit=new Mt;#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,Yg(e,()=>{this.#r=!0,this.close(),ce(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),le(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#c();if(t!==this.#s)throw new Error(lc);return new Promise((r,o)=>{this.#t.add(o),oc(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,xt(this),ce(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(lc));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),ce(this.#e).lastError=new Error(lc))}#c(){return this.#o??=this.#l(),this.#o}async#l(){let e=ce(this.#e);this.#i=new AbortController;let t=await hu(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#c().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function Yg(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function hu(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>Eo(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function Xg(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await hu(n,t,()=>r());return on(t,()=>s.unsubscribe()),on(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}var zo=class n extends Error{static{ve(n,"CommandError")}code;constructor(e){super(vn(e.text)),this.name="CommandError",this.code=e.code}};function uc(n,e,t,r){return We()?.onEngineScript(),gu(n,new Xe(e,t,r))}function yu(n){return{send:async(...e)=>pu(n,()=>ku(n,...e)),sendCall:async e=>pu(n,()=>gu(n,e)),connectionFor:()=>n}}function gu(n,e){return e.runSync((t,r)=>ku(n,t,r,e))}function ku(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?xr(n.callBuffer?.(...Tt(e,t,r))):e==="FCALL"?n.call?.(...Tt(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function pu(n,e){return n.whenResponsive?.()?.then(e)??e()}function Zo({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var bu={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function fc(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...bu,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,c)=>[t,r]=[a,c]),i=async a=>{let c=a.map(Zt),l=n.executor.execute(o,n.commands.find(c[0]),c),u=n.logSync.beforeReplies?.()??l??await s(),m=n.replyLoss?.intercept(o,c,u);if(m!==void 0)throw m;return mc(u)};try{return await e({send:i,evaluate:(a,c,l)=>i(Zo(a,c,l))})}finally{n.clients.close(o)}}function mc(n){if(typeof n=="string")return vn(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(mc);if(n.kind==="error")throw new zo(n);return n.kind==="map"?mc(n.flat):n.kind==="status"||n.kind==="verbatim"?vn(n.text):n}var zg=2;function hc(n,e,t){let r=n.clients.open({...bu,push:o=>{let s=Zg(o)?o.items[zg]:void 0;typeof s=="string"&&t(vn(s))}});return n.pubsub.subscribe(r,Zt(e)),()=>n.clients.close(r)}function Zg(n){return typeof n=="object"&&n!==null&&"items"in n}function wu(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,showsResends:()=>!0,evaluate:(s,i,a)=>n.isImmediate?uc(t,s,i,a):o(Zo(s,i,a)),subscribe:async(s,i,a)=>{let c=m=>n.deliver(()=>i(m)),l=hc(n.getCore(),s,c),d=n.on("close",()=>{u(),a?.()}),u=()=>{d(),l()};return u},evaluateOnDisk:ct({withConnection:async s=>{let i=()=>fc(n.getCore(),s);return r(()=>n.transmit?.(i)??i())},onLost:s=>n.on("close",s)}),...Ne(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}function vu(n,e){let t=n.core;return{name:e,showsResends:()=>!0,evaluate:(r,o,s)=>uc(n,r,o,s),subscribe:(r,o)=>Promise.resolve(hc(t,r,o)),evaluateOnDisk:ct({withConnection:r=>fc(t,r),onLost:()=>{}}),...Ne(async r=>n.call?.(...r))}}import{createHash as Jg}from"node:crypto";var Ru=new WeakSet;function Jo(n,e){if(Ru.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&Ru.add(n),t}function Bn(n,e,t=e){let r;for(let o=Object.getPrototypeOf(n);o!==null;o=Object.getPrototypeOf(o))Object.hasOwn(o,t)&&(r=o);return r!==void 0&&Reflect.get(n,e)===Reflect.get(r,e)}var ek="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",tk=1024,Su=new WeakMap;function _u(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=Mr(n),s=o||t.length>1?void 0:t[0],i=$(Yo(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,showsResends:()=>!o&&Bn(n,"customCommand"),host:()=>t[0]?.host,evaluate:async(c,l,d)=>{let u=a.get(c)??nk(c);a.set(c,u);let m=await i(u,l,d),[f,p=null]=Array.isArray(m)?m:[];if(typeof f!="string")throw new J;return ok(n,f||await rk(n,l[0])),p},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&Ne(c=>Tr(n)(c).then(sc))}}function nk({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${ek} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:Jg("sha1").update(t).digest("hex")}}async function rk(n,e){let r=await Tr(n,Mr(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function ok(n,e){let t=Su.get(n)??new Set;if(Su.set(n,t),t.has(e))return;let r=t.size===0;(!Mr(n)||t.size>=tk)&&t.clear(),t.add(e),!r&&(xt(n),ce(n).reconnectListeners.callAll())}async function sn(n,e){return(await Lr(n,[e]))[0]??e}async function Lr(n,e){let t=JSON.stringify(e),r=await n.send("EVAL","return {ARGV[1], KEYS}",{keys:e,args:[t]});if(!Array.isArray(r)||String(r[0])!==t)throw new J;return r[1].map(String)}var gc=100,sk=5,ik=2e3,ak=5e3,pc=new WeakMap;function es(n,e){return{isReconnecting:e.isReconnecting,lastFailedProbeAtMs:()=>pc.get(n)?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:(t,r)=>{let o=pc.get(n)??new yc(n);pc.set(n,o),o.runIfDue(e,t,r).catch(()=>{})}}}var yc=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;#o=()=>{this.#r=!1};constructor(e){this.#e=e,e.readyListeners.add(this.#o)}async runIfDue(e,t,r){let o=t.monotonicMs(),s=this.#r?ak:gc-sk;if(this.#t||Math.abs(o-this.#n)<s)return;this.#t=!0,this.#n=o;let i=await ck(e.open,t,r);this.#t=!1,!r?.aborted&&(this.#r=i&&e.isReconnecting(),i||(this.lastFailedAtMs=o),this.#r&&(this.#e.lastError=void 0,e.reconnectNow?.()))}};function ck(n,e,t){return kc(n,["PING"],e,t).then(()=>!0,()=>!1)}async function kc(n,e,t,r){let o=new AbortController,s=t.setTimer(i,ik);function i(){s.cancel(),r?.removeEventListener("abort",i),o.abort()}r?.addEventListener("abort",i);try{await Promise.race([xo(o.signal),n(o.signal).then(a=>a.send(e))])}finally{i()}}var Cu=new WeakMap;function ts(n,e,t){let r=Cu.get(n)??new Map;return Cu.set(n,r),async({source:o},s,i,{scope:a,world:c})=>{let l=await t();if(l===void 0)return;let d=r.get(a);if(r.set(a,l),d===void 0||d.address===l.address)return;let u=await Lr(e,s);await kc(d.open,["EVAL",o,String(s.length),...u,...i],c)}}function ns(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}var lk=Symbol("unused"),dk=()=>{};function de(n){let e=Ar(()=>n.off?.(lk,dk));return b(e,"off")?e:n}function Ar(n){let e=n();return typeof e=="object"&&e!==null&&e===n()?e:void 0}var lt=n=>n;function bc(n){let e=Object.getPrototypeOf(n),t=b(e,"createBuiltinCommand")?e:n;return lt(t).createBuiltinCommand?.("evalsha")?.string}function wc(n){let e={},t=o=>{e=o};try{bc(n)?.call({sendCommand:t,options:{}},"",0)}catch{return}return Array.isArray(e.args)&&b(e,"toWritable")&&b(e,"transformReply")?e.constructor:void 0}function Eu(n){let e={addedBuiltinSet:new Set};try{lt(Object.getPrototypeOf(n)).addBuiltinCommand?.call(e,"sendCommand")}catch{return}return e.sendCommand}function xu(n){return wc(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}function Tu(n,e){return lt(n).connectionPool?.getInstanceByKey?.(e)}function vc(n){let e=lt(n).offlineQueue;return["peekBack","shift","push"].every(r=>b(e,r))&&typeof e?.length=="number"?e:void 0}function Rc(n){return lt(n).offlineQueue?.length??0}function Sc(n){let e=n?.command;return b(e,"reject")?e:void 0}function Hn(n){let e=lt(n).condition?.select;return typeof e=="number"?e:void 0}function Mu(n){return lt(n).manuallyClosing===!0}function Ou(n){let e=lt(n);return!Object.hasOwn(n,"reconnectTimeout")||!uk(e.reconnectTimeout)?!1:(clearTimeout(e.reconnectTimeout),e.reconnectTimeout=null,!0)}function uk(n){return typeof n=="number"||b(n,"unref")}function Ot(n){return lt(n).stream}function Lu(n){let e=Ot(n),[t,r]=[e?._host??e?.remoteAddress,e?.remotePort];return t===void 0||r===void 0?void 0:{host:t,port:r}}var mk={script:{strings:["evalsha","eval"],buffers:["evalshaBuffer","evalBuffer"]},function:{strings:["fcall"],buffers:["fcallBuffer"]}},fk=/^(?:bound )+$/;function ze(n){let e=bc(n),t=s=>(i,a)=>mk[i==="FCALL"?"function":"script"][a?"buffers":"strings"].every(s),r=(s,i)=>Jo(Reflect.get(s,i),e),o=s=>fk.test(Reflect.get(n,s)?.name)&&r(de(n),s);return{isStock:t(s=>r(n,s)),isForwarded:t(s=>r(n,s)||o(s))}}function Ce(n){return b(n,"duplicate")?Ar(()=>n.options)??n:n}var hk=["connecting","connect","close"];function Lt(n){let e=de(n);return ce(e,{identity:Ce(n),findCloseError:()=>q(()=>Ot(e)?.errored),listNodes:()=>e.nodes?.()??[]})}function _c(n){let{status:e}=n;return e==="end"?!0:(e==="reconnecting"||e==="disconnecting")&&Mu(n)}function Au(n,{lastError:e}){return n.status==="reconnecting"?!_c(n):e!==void 0&&hk.includes(n.status)}function Pu(n){n.status==="reconnecting"&&Ou(n)&&n.connect().catch(()=>{})}var Wn=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=Rc(this.#e),o=e(...t);return Rc(this.#e)>r&&this.#r(),o}}withdraw(e){let t=q(()=>vc(this.#e));if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=Sc(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){let e=Sc(vc(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var Pr=class extends Error{},pk=1e4,yk=[["INFO","server"],["CONFIG","GET","appendfsync"]],Iu=new WeakMap;function Un(n,e,t,r=yk){return async o=>{let s=Iu.get(n)??new Map;Iu.set(n,s);let i=s.get(r)??gk(t,r);return s.set(r,i),await i.catch(a=>{throw s.delete(r),a}),e(o)}}async function gk(n,e){let t=new AbortController;try{await Promise.race([xo(AbortSignal.timeout(pk)),kk(n,e,t.signal)])}finally{t.abort()}}async function kk(n,e,t){let r=await bk(n,t);if(await Promise.allSettled([...e,["PING"]].map(o=>r?.send(o))),r?.isOpen()===!1)throw new Pr(`the server closes the connection when it receives ${e.map(([o])=>o).join(" or ")}, as a proxy such as twemproxy does`)}async function bk(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}function Gn(n,e=""){return typeof e=="string"&&typeof n=="string"?dr(Zt(e+n)):dr(Xl(Buffer.concat([Buffer.from(e),Buffer.from(n)])))}var wk=Array.from({length:256},(n,e)=>`\r
$${e}\r
`),rs=class{#e=new Map;encode(e){let t=e.length>20?Nu(e,!1):Rk(this.#t(e),e);return Buffer.byteLength(t)>t.length?Nu(e,!0):t}#t(e){let t=this.#e.get(e[0])??[],r=t[e.length];return r?.args.every((o,s)=>o===void 0||o===e[s])?r:(this.#e.size>=64&&this.#e.clear(),this.#e.set(e[0],t),t[e.length]=vk(e.map((o,s)=>r&&r.args[s]!==o?void 0:o)))}};function vk(n){let e=[[qu(n.length)]];for(let t of n)t===void 0?e.push([]):e.at(-1)?.push(Cc(t.length),t);return e.at(-1)?.push(`\r
`),{args:n,texts:e.map(t=>t.join(""))}}function Rk(n,e){let t=n.texts[0];for(let r=0,o=1;r<e.length;r++)n.args[r]===void 0&&(t=t+Cc(e[r].length)+e[r]+n.texts[o++]);return t}function Nu(n,e){let t=new Array(2*n.length+2);t[0]=qu(n.length);for(let r=0;r<n.length;r++){let o=n[r];t[2*r+1]=Cc(e?Buffer.byteLength(o):o.length),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}function qu(n){return`*${n+1}\r
$7\r
evalsha`}function Cc(n){return wk[n]??`\r
$${n}\r
`}var Sk=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,_k="evalsha",Du=[],Vu=new WeakMap;function Bu(n){let e=Vu.get(n)??Ck(n);return Vu.set(n,e),e}function Ck(n){let e=Ek(n),t=xk();return(r,o,s,i)=>{let{script:a,keys:c,args:l}=r,d=!s.keyPrefix&&(i||c.every(Fu)&&l.every(Fu)),u=d&&i?t(a.sha1,c,l):void 0,m=u?.commandArgs??Hu(a.sha1,c,l),f=new e(_k,d?Du:m,s);return d&&(f.args=m),f.call=r,f.client=o,f.isOnCluster=f.client.isCluster===!0,f.text=u?.resp,f.isUnanswered=!1,f}}var Fu=n=>typeof n=="string";function Ek(n){return class extends n{toWritable(t=q(()=>Ot(this.client))??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.isOnCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{Sk.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=Du),this.call=this.text=void 0,super.transformReply(t)}}}function xk(){let n=new rs,e=(o,s,i)=>{let a=Hu(o,s,i);return{sha1:o,keys:s,scriptArgs:i,commandArgs:a,resp:n.encode(a)}},t,r;return(o,s,i)=>{if(t===void 0||t.scriptArgs!==i||t.keys!==s||t.sha1!==o){let c=r?.scriptArgs===i&&r.keys===s&&r.sha1===o?r:e(o,s,i);r=t,t=c}return t}}function Hu(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var Tk=16*16384;function ke(n,e=!1){let t=n,{isStock:r,isForwarded:o}=ze(t),s=Ok({send:Lk(t),isWrapped:(d,u)=>!o(d,u),connectionFor:([d])=>Mk(t,d),findDecodingOption:()=>(t.options?.redisOptions??t.options)?.stringNumbers?"stringNumbers":void 0}),i=wc(t),a=Ak(t);if(i===void 0||a===void 0||e&&!r("EVALSHA"))return s;let c=Bu(i),l=({wantsBuffers:d})=>({replyEncoding:d?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...s,send:(d,u,m)=>{if(!r(d,m.wantsBuffers))return s.send(d,u,m);let{keys:f,args:p}=m,y=[u,String(f.length),...f,...p];return a(new i(d.toLowerCase(),y,l(m)),f[0])},sendCall:d=>!e&&!r("EVALSHA",d.wantsBuffers)?s.sendCall(d):a(c(d,t,l(d),e),d.keys[0])}}function Mk(n,e){let t=e===void 0||n.slots===void 0?void 0:Tu(n,Ec(n,e)?.[0]);return t===void 0?le(n,Ce(n)):le(t)}function Ec(n,e){return n.slots?.[Gn(e,n.options?.keyPrefix)]}async function Wu(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function Ok(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function Lk(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!b(n,a))throw new TypeError(i?rn:`the client has no ${a}() method`);let c=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,c,...o,...s))}}function Ak(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e=Eu(n);if(e!==void 0)return(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>Pk(n,r)),e.call(n,t))}function Pk(n,e){if(typeof e=="string")return e;let t=String(Ec(n,e));for(let r=0;r<Tk;r++)if(String(Ec(n,String(r)))===t)return String(r);return String(e)}var os=class{#e;#t;#n;constructor(e,t){this.#t=t,this.#e=e,this.#n=ze(e).isStock("EVALSHA")?"safe":"unknown"}get isSafe(){return this.#n==="safe"}whenSafe(e,t){this.#n==="safe"&&t(),this.#n==="unknown"&&(this.#n="checking",sn(ke(this.#e),e).then(r=>{this.#n=r===(this.#e.options?.keyPrefix??"")+e?"safe":"unsafe",this.isSafe?t():Ik(this.#t)}).catch(()=>{this.#n="unknown"}))}};function Ik(n){T("TIDELOCK_CLIENT",`Redis at ${n} is now a replica, and tidelock can't move the locks to the new master, because the client's wrapper rewrites keys. Lock calls fail until the client reconnects. Set reconnectOnError, or use keyPrefix instead of the wrapper.`)}var Gu=["client","info"],Nk=[Gu],qk=/^(?:BUSY|LOADING|MASTERDOWN)\b/;function Ku(n,e,t){let r=Un(Ce(n),e,t,Nk),o=()=>Hn(n)??0;return{hasLeftDatabase0:()=>o()!==0,restoreDatabase:async()=>{let s=await r(Gu).catch(Uu);String(s).includes(" db=0 ")&&await e(["select",String(o())]).catch(Uu)}}}function Uu(n){if(!(k(n)&&n.name==="ReplyError"&&!qk.test(n.message)||n instanceof Pr))throw n}function $u(n){let e=0,t=!1,r,o=()=>{r=Ot(n)};return()=>(t?n.status==="ready"&&(r===void 0||Ot(n)!==r)&&e++:K(n,"connect",o),t=!0,o(),e)}var Vk={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null},Qu=new WeakMap;function ju(n){let e=Qu.get(n)??new xc(n);return Qu.set(n,e),e}var xc=class{current;#e=new WeakSet;#t=0;#n=new Set;#r;#o=new Mt;#s;#i;constructor(e){this.#r=e}addUser(e){this.#e.has(e)||this.#t++,this.#e.add(e)}removeUser(e){this.#e.delete(e)&&--this.#t===0&&this.#c()}track(e){return new Promise((t,r)=>{this.#n.add(r),Promise.resolve(e).then(t,r).then(()=>this.#n.delete(r))})}open(e,t){let r=Hn(e);if(e.status!=="ready"||r===void 0||!this.#o.tryStart(t))return;if(this.#s===void 0)for(let s of["close","select"])K(e,s,()=>this.#c());this.#s=e,ss(this.#i);let o=e.duplicate({...Vk,db:r});this.#i=o,this.#a(o),o.connect().catch(()=>{})}#a(e){let t=!1;e.on("error",()=>{}),e.on("ready",()=>{t=!0,e===this.current?this.#r.reconnectListeners.callAll():e!==this.#i?ss(e):(this.#i=void 0,this.#l(e))}),e.on("close",()=>{t&&e===this.current&&this.#r.noteDisconnect(),t=!1}),e.on("end",()=>e===this.current&&this.#c())}#c(){ss(this.#i),this.#i=void 0,this.#e=new WeakSet,this.#t=0,this.current!==void 0&&(this.#o.reset(),this.#l(void 0))}#l(e){if(this.current?.status!=="ready")for(let t of this.#n)t(new Error("the connection to the master was closed"));this.#n.clear(),ss(this.current),this.current=e,!q(()=>this.#s?.status!=="ready")&&(this.#r.noteDisconnect(),this.#r.reconnectListeners.callAll())}};function ss(n){n?.status!=="end"&&n?.disconnect()}var Fk={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},Yu="";function Xu(n){return{resolveChannelName:ze(n).isForwarded("EVAL")?async e=>(n.options?.keyPrefix??"")+e:Or(e=>sn(ke(n),e)),serverOfChannel:()=>Yu,open:(e,t)=>Ju(n,t,!1)}}function zu(n){let e=t=>n.slots?.[Ge(t)]?.[0]??Yu;return{resolveChannelName:Or(t=>sn(ke(n),t)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return Ju(i,r,!0)}}}async function is(n,e,t){let r=Zu(n,e,t);return r.on("error",()=>{}),await r.connect(),{send:o=>r.call(...o),isOpen:()=>r.status!=="end"}}function Zu(n,e,t){let r=n.duplicate({...Fk,...t});return on(e,()=>{r.status!=="end"&&r.disconnect()}),r}async function Ju(n,{signal:e,onLost:t,onMessage:r},o){let s=Zu(n,e);for(let l of["error","close","end","moved"])s.on(l,t);for(let l of["message","smessage"])s.on(l,r);await s.connect();let i={subscribe:l=>s.subscribe(l),unsubscribe:l=>s.unsubscribe(l)},{ssubscribe:a,sunsubscribe:c}=s;return!o||!xu(s)||!a||!c?i:Xo(i,{subscribe:l=>a.call(s,l),unsubscribe:l=>c.call(s,l)})}function tm(n,e){let t=Lt(n),r=ju(t),o=em(n),s=new os(n,e),i=o,a=!1,c="",l=()=>r.current===void 0||!s.isSafe?o:(a||r.addUser(o),i.client!==r.current&&(i=em(r.current)),i),d=u=>{a||(r.addUser(o),r.open(de(n),u))};return{evaluate:(u,m,f)=>{c=m[0]??c;let p=l(),y=p.evaluate(u,m,f);return p===o?y:r.track(y)},evaluateOnDisk:(...u)=>l().evaluateOnDisk(...u),syncedRun:()=>l().syncedRun(),info:()=>l().info(),hasLeftDatabase0:()=>l().hasLeftDatabase0(),restoreDatabase:()=>l().restoreDatabase(),connectionError:()=>l().connectionError(),isReconnecting:()=>l().isReconnecting(),probeServer:(u,m)=>l().probeServer(u,m),lastFailedProbeAtMs:()=>l().lastFailedProbeAtMs(),...Ye(t,Xu(n)),leaveReplica:u=>s.whenSafe(c,()=>d(u)),withdrawRequests:u=>{a=!0,o.withdrawRequests(u),r.removeUser(o)}}}function em(n){let e=de(n),t=Lt(n),r=new Wn(e),o=c=>is(n,c),s=r.track($(ke(n,!0))),i=r.track(c=>Wu(n,c)),a=Un(Ce(n),i,o);return{client:n,evaluate:s,withdrawRequests:c=>r.withdraw(c),evaluateOnDisk:ct({withConnection:Dn({evaluate:s,send:a}),onLost:c=>K(e,"close",c),countHandoffs:$u(e)}),...Ne(a),...Ku(e,i,o),...es(t,{isReconnecting:()=>Au(e,t),open:o,reconnectNow:()=>Pu(e)}),connectionError:()=>t.lastError}}function as(n,e){ns(n,e,"locks");let t=nm(n)??e;if(!Gk(n))return{name:t,evaluate:Uk(n)};let r=de(n);return{name:t,isCluster:n.isCluster===!0,showsResends:()=>ze(n).isStock("EVALSHA")&&Bn(n,"sendCommand","connect"),maxQueueMs:()=>Wk(r.options),isClosed:()=>_c(r),host:()=>Dk(r.nodes?.()[0]??r),...n.isCluster===!0?Hk(n):tm(n,t),...Tc(r)!==void 0&&{sentinel:r.options?.failoverDetector?"follows":"stays",evaluateOnFormerMaster:ts(Lt(n),ke(n),async()=>Bk(r))}}}function Dk({options:n={}}){let{Connector:e,sentinels:t,path:r,host:o}=n;if(typeof e!="function")return t?.[0]!==void 0?t[0].host??"localhost":typeof r=="string"?"localhost":o}function Bk(n){let[e,t]=[Lu(n),Hn(n)];if(e===void 0||t===void 0)return;let r=n.options?.enableTLSForSentinelMode!==!0&&{tls:null},o={...e,...r,db:t,sentinels:null,path:null};return{address:`${e.host}:${e.port}`,open:s=>is(n,s,o)}}function Hk(n){let e=new Wn(de(n));return{evaluate:e.track($(ke(n,!0))),withdrawRequests:t=>e.withdraw(t),...Ye(Lt(n),zu(n))}}function Wk(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function Uk(n){let e=$(ke(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function Gk(n){return b(n,"duplicate")&&b(n,"on")}var Kk="mymaster";function Tc(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${nm(n)} (${t.sort().join(", ")})`}function nm(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:c}=e;if(typeof c!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??Kk}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}import{subscribe as jk}from"node:diagnostics_channel";var Kn=n=>b(n,"getSlotMaster"),At=n=>b(n,"getMasterNode"),cs=n=>b(n,"release")&&b(n,"withTypeMapping"),Pt=n=>b(n,"execute"),dt=n=>!b(n,"withTypeMapping");function $n(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var rm="node-redis:connection:handoff",ut=n=>n,$k=n=>Ar(()=>ut(n)._self);function O(n){return $k(n)??de(n)}function Ir(n){return!dt(n)&&typeof ut(n)._self!="object"}function Qn(n){return ut(n).options??ut(n)._options}function mt(n){return{...ut(n).commandOptions,...ut(n)._commandOptions}}function om(n,e){let t=O(n);if(!Qk(t))return n.withTypeMapping(e);let r={value:{...mt(n),typeMapping:e}},o=n.withTypeMapping===t.withTypeMapping?n:t;return Object.create(o,{commandOptions:r,_commandOptions:r})}function Qk(n){if(!(At(n)||cs(n))||!("commandOptions"in n))return!1;let e={};return Object.create(n,{_commandOptions:{value:{typeMapping:e}}}).commandOptions?.typeMapping!==e}function ls(n){return!dt(n)&&(Pt(n)||b(O(n),"_execute"))}function Ve(n,e){let t=e;return Pt(n)?ut(n).execute(t):ut(O(n))._execute(!1,t)}function sm(n,e){if(Pt(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(O(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:ut(e).commandOptions}})}var ds={count:0,isSubscribed:!1};function im(){return ds.isSubscribed||jk(rm,()=>ds.count++),ds.isSubscribed=!0,ds.count}function Ee(n){return ce(O(n))}function Mc(n,e){let t=O(n),r=Ee(t);return es(r,{isReconnecting:()=>r.lastError!==void 0&&t.isOpen===!0&&t.isReady!==!0,open:e})}var am=new WeakMap,us=class{#e;#t;constructor(e){let t=O(e);this.#e=am.get(t)??{unanswered:new Set,withdrawn:new Set},am.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(Yk(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&cm(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await cm(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function cm(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function Yk(n,e){let{withCommandOptions:t}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...mt(n)})}var Xk={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},zk=new Error("the client must not renew a lost subscription"),Oc="";function dm(n,e){return{resolveChannelName:e,serverOfChannel:()=>Oc,open:(t,r)=>Lc(ms(n,r.signal),r,!1)}}function um(n,e){return{resolveChannelName:e,serverOfChannel:()=>Oc,open:async(t,r)=>{let o=await Ve(n,async i=>i),s=ms(o,r.signal);return At(n)&&(o.on("end",r.onLost),r.signal.addEventListener("abort",()=>o.off("end",r.onLost))),Lc(s,r,!1)}}}function mm(n,e){let t=r=>n.getSlotMaster(Ge(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??Oc},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return Lc(ms(i,o.signal),o,!0)}}}async function Nr(n,e){let t=ms(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function ms(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&lm(o).catch(()=>{}),zk),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...Xk,...Zk(n),socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return on(e,()=>s.then(()=>lm(o))),o}function Zk({options:n}){return n?.credentialsProvider?.type==="streaming-credentials-provider"?{}:{RESP:2}}async function Lc(n,{onLost:e,onMessage:t},r){for(let c of["error","end","sharded-channel-moved"])n.on(c,e);await n.connect();let o=(c,l)=>t(l,c),s={subscribe:c=>n.subscribe(c,o),unsubscribe:c=>n.unsubscribe(c)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:Xo(s,{subscribe:c=>i.call(n,c,o),unsubscribe:c=>a.call(n,c)})}async function lm(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}var fm={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[hm,pm,Jk]=[36,43,58],eb={[hm]:Buffer,[pm]:Buffer},ym=(n,e)=>e(n);function It(n,e={}){let{withView:t=ym}=e,r=n,o=()=>le(O(r)),s={send:(...i)=>t(r,a=>gm(a,i)),connectionFor:o,isWrapped:i=>jn(r,i),findDecodingOption:i=>km(mt(r).typeMapping,i)};return Kn(r)?{...s,connectionFor:([i])=>nb(r,i,e)??o()}:ls(r)&&!Ir(r)?tb(s,r,e):{...s,hidesResends:At(r)||cs(r)}}function jn(n,e){let t=n;if($n(t)!==t)return!1;let r=t[fm[e]]??t.evalSha;return!Jo(r,Object.getPrototypeOf(t)?.EVALSHA)}function tb(n,e,t){let{withView:r=ym,onBorrow:o}=t,s=mt(e).typeMapping,i=c=>{let l=jn(e,"EVALSHA")?O(e):e;return r(l,d=>Ve(l,u=>(o?.(O(u)),s??=mt(u).typeMapping,c({send:(...f)=>gm(d,f,u),connectionFor:()=>le(O(u))},u))))},a=c=>{o===void 0||c.isOpen!==!0||Ve(c,async l=>o(O(l))).catch(()=>{})};return{...n,connectionFor:()=>{},borrow:i,get hidesResends(){return!Pt(e)&&jn(e,"EVALSHA")},sendCall:c=>{if(jn(e,"EVALSHA")){let d=O(e);return c.sendThrough(n).finally(()=>a(d))}let l=0;return i(d=>(c.mayHaveRun||=l++>0,c.sendThrough(d)))},findDecodingOption:c=>km(s,c)}}function gm(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(dt(n)&&(a||e==="FCALL"||Kn(n))){if(a&&!b(n,"sendCommand"))throw new TypeError(rn);let d=Kn(n)?[s[0],!1]:[];return $n(n).sendCommand(...d,Tt(e,t,r),{returnBuffers:a})}let c=a?om(n,eb):$n(n),l=o===void 0?c:sm(o,c);return Promise.resolve(l[fm[e]](t,{keys:[...s],arguments:[...i]}))}function km(n,e){return!n||e?void 0:n[Jk]===String||n[hm]===Buffer||n[pm]===Buffer?"typeMapping":void 0}function nb(n,e,{onBorrow:t}){if(e!==void 0)try{let r=n.getSlotMaster(Gn(e,Qn(n)?.keyPrefix));return r.client!==void 0&&b(r.client,"on")&&t?.(O(r.client)),rb(r)}catch{return}}function rb(n){return le(O(n.client??n))}var bm=6379,ob=5e3;function Ac(n,e){if(pb(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new us(n),r=ab(n,e,t),o=ib(O(n)),s=Ee(n);return{...r,...Ir(n)&&b(n,"on")&&{weakness:"several-databases"},showsResends:()=>r.weakness===void 0&&sb(n),evaluate:async(i,a,c,l)=>{o();let d=await r.evaluate(i,a,c,l);return s.noteReply(),d},maxQueueMs:()=>cb(n),isClosed:o,withdrawRequests:(i,a)=>t.withdraw(a)}}function sb(n){return!Ir(n)&&!jn(n,"EVALSHA")&&Bn(n,"sendCommand","connect")}function ib(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function ab(n,e,t){return Kn(n)?fb(n,e,t):At(n)?mb(n,e,t):Pt(n)?ub(n,e,t):b(n,"duplicate")?lb(n,e,t):{name:e,evaluate:$(It(n))}}function cb(n){let e=Qn(n);if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=mt(n).timeout;return(t===ob?e?.commandOptions?.timeout:t)||void 0}function lb(n,e,t){let r=db(n,t),o=dt(n)?qe(r,It(n).connectionFor):fs(n,t);return{name:Ic(n)??e,host:()=>yb(n),evaluate:$(o),evaluateOnDisk:Sm(n,o,r),...Ne(hs(n,r)),...Mc(n,s=>Nr(n,s)),...Ye(Ee(n),dm(n,Pc(o)))}}function fs(n,e){return It(n,{withView:(t,r)=>e.send(t,r),onBorrow:vm(n)})}function vm(n){let e=Ee(n);return t=>e.watchReconnects(t)}function db(n,e){if(!dt(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??Ee(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>$n(n).sendCommand([...r],o))}function ub(n,e,t){let r=fs(n,t),o=$(r),s=Ee(n);return{name:e,evaluate:async(i,a,c)=>{let l=await o(i,a,c);return s.noteReady(),l},...Mc(n,async i=>Nr(await Ve(n,async a=>a),i)),...Rm(n,r),info:async()=>Ve(n,i=>Ja(hs(i)))}}function mb(n,e,t){let r=fs(n,t),o=$(r);if(!ls(n))return{name:e,evaluate:o,weakness:"hidden-reconnects"};let s=ts(Ee(n),r,()=>Ve(n,async i=>({address:Ic(i)??e,open:a=>Nr(i,a)})));return{name:e,sentinel:"follows",host:()=>n.getMasterNode?.()?.host,evaluate:o,evaluateOnFormerMaster:s,...Rm(n,r)}}function fb(n,e,t){let r=fs(n,t),o=dt(n)?async s=>s:Pc(r);return{name:e,isCluster:!0,host:()=>n.masters?.[0]?.host,evaluate:$(r),...Ye(Ee(n),mm(n,o))}}function Rm(n,e){return{evaluateOnDisk:hb(n,e),syncedRun:()=>Ve(n,t=>ec(hs(t))),...Ye(Ee(n),um(n,Pc(e)))}}function hb(n,e){let t=vm(n),{borrow:r,isWrapped:o}=It(n,{onBorrow:t});if(r!==void 0&&!o?.("EVALSHA"))return wm(r);let s=wm(a=>Ve(O(n),c=>{t(O(c));let{connectionFor:l}=It(c);return a(qe(d=>c.sendCommand([...d]),l),c)})),i=!1;return async(a,c,l,d)=>{let u=i?c:await Lr(e,c);return i=u.every((m,f)=>m===c[f]),s(a,u,l,d)}}function wm(n){let e=new WeakMap;return(...t)=>new Promise((r,o)=>{n((s,i)=>{let a=e.get(i)??Sm(i,s);return e.set(i,a),a(...t).then(r,o)}).catch(o)})}function Sm(n,e,t){return ct({withConnection:Dn({evaluate:$(e),send:hs(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])K(n,o,r)},countHandoffs:im})}function hs(n,e=t=>n.sendCommand([...t])){return Un(O(n),e,t=>Nr(n,t))}function Pc(n){return Or(e=>sn(n,e))}function pb(n){return b(n,"EVALSHA")&&!b(n,"on")&&!b(n,"withCommandOptions")}function yb(n){return n.options?.socket?.path===void 0?Ic(n)?.replace(/:\d+$/,""):"localhost"}function Ic({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||bm}`}return`${e?.host??"localhost"}:${e?.port??bm}`}var _m=/, command was: \[.*$/s;function ys(n){return typeof n?.client?.request=="function"}function Cm(n,e){let{baseUrl:t=""}=ps(n);return{name:URL.canParse(t)?new URL(t).host:e,host:()=>URL.canParse(t)?new URL(t).hostname:void 0,evaluate:$(Nc(n)),lastSeenRestartRecords:new Map}}function Nc(n){let e=t=>qe(r=>bb(t,Em(r)),()=>{});return{...e(ps(n)),hidesResends:gb(ps(n)),sendCall:t=>t.sendThrough(e(kb(ps(n),t)))}}function gb({baseUrl:n,retry:e}){return n!==void 0&&typeof e?.backoff!="function"}function kb(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function Em(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function bb(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!_m.test(o.message))throw o;return{result:void 0,error:o.message.replace(_m,"")}});if(r!==void 0)throw new Error(r);return t}function ps(n){return n.client}function Vc(n,e){let t=new qc(n,e),{inUse:r}=t;return{...wb(t.instance,()=>t.current()),evaluate:(o,s,i,a)=>t.watchReply(t.current().evaluate(o,s,i,a)),...t.instance.evaluateOnDisk&&{evaluateOnDisk:async(...o)=>t.watchReply(t.current().evaluateOnDisk?.(...o))},connectionError:()=>t.instance.connectionError?.()&&t.current().connectionError?.(),isReconnecting:()=>t.instance.isReconnecting?.()===!0&&t.current().isReconnecting?.()===!0,onReconnect:o=>t.onReconnect(o),onClosed:o=>t.onClosed(o),lastDisconnectAtMs:o=>t.lastDisconnectAtMs(o),close:async()=>{await Promise.all([...r].map(o=>o.close?.()))},withdrawRequests:async(o,s)=>{await Promise.all([...r].map(i=>i.withdrawRequests?.(o,s)))}}}var qc=class{instance;inUse=new Set;#e;#t;#n=new WeakMap;#r=new Mt;#o=[];#s=[];#i;#a="answered";#c;#l;#d=()=>{for(let e of this.#o)e()};#u=()=>{if(this.#a!=="unreported")for(let e of this.#s)e()};constructor(e,t){this.#e=e,this.#t=t,this.#i=e(),this.instance=this.#m(this.#i),this.inUse.add(this.instance)}current(){let e=this.#e();if(e===this.#i)return this.instance;let t=this.#n.get(e);return this.instance=t??this.#m(e),this.#i=e,(t===void 0||this.#r.tryStart((this.#c??new G).monotonicMs()))&&this.#f(),this.inUse.add(this.instance),this.instance}watchReply(e){return this.#a==="answered"?e:Promise.resolve(e).then(t=>{let r=this.#a==="unreported";return this.#a="answered",r&&this.#d(),t})}onReconnect(e){this.#o.push(e)}onClosed(e){this.#s.push(e)}lastDisconnectAtMs(e){this.#c=e;let t=this.instance.lastDisconnectAtMs?.(e)??this.#l;return t===void 0?void 0:Math.max(t,this.#l??t)}#m(e){let t=this.#t();return this.#n.set(e,t),t.onReconnect?.(this.#d),t.onClosed?.(this.#u),t}#f(){let e=[...this.inUse],t=this.#a==="answered";this.inUse.clear(),this.#a=t?"reported":"unreported",this.#l=this.#c?.monotonicMs(),it(()=>{for(let r of e)r.dropSubscriptions?.(),r.close?.();t&&this.#d()})}};function wb(n,e){let t={};for(let[r,o]of Object.entries(n))typeof o=="function"&&(t[r]=(...s)=>Reflect.get(e(),r)?.(...s));return{...n,...t}}function gs(n,e){if(typeof n=="function")return{name:e,evaluate:n};if(b(n,"evaluate"))return n;if(Er(n))return qr(n,wu(n,e));if(b(n,"ioredis")){let t=n.connect?.();return t?gs(t,e):vu(n,e)}if(ys(n))return Cm(n,e);if(Fn(n))return qr(n,fu(n,e));if(jo(n))return qr(n,_u(n,e));if(b(n,"evalSha")&&b(n,"eval"))return _b(n,e);if(b(n,"evalsha")&&b(n,"eval"))return(Sb(n)?as:Cb)(n,e);throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function ks(n){let e=n.map((t,r)=>{let o=gs(t,`instance-${r+1}`);return vb(t)?{name:o.name,evaluate:Rb()}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:Tc(n[r]);return s===void 0?t:{...t,name:s}})}var xm="ioredis-mock can't run the Lua scripts of the locks. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))";function vb(n){return"shaScripts"in n&&"customCommands"in n}function Rb(){let n=!1;return()=>{throw n||pe("TIDELOCK_MOCK",xm),n=!0,new Error(xm)}}function Sb(n){return"core"in n&&!b(n,"on")}function _b(n,e){return b(n,"on")?Vc(()=>O(n),()=>qr(O(n),Ac(n,e),Ee(n))):{...Ac(n,e),weakness:"hidden-reconnects"}}function Cb(n,e){if(!b(n,"on"))return{...as(n,e),weakness:"hidden-reconnects"};let t=ze(n).isForwarded("EVALSHA")?de(n):n;return Vc(()=>Ce(n),()=>qr(t,as(n,e),Lt(n)))}var Tm=new WeakMap;function qr(n,e,t=ce(n)){let r=Tm.get(n)??new Map;return Tm.set(n,r),e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:r,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:o=>t.reconnectListeners.add(o),onClosed:o=>t.endListeners.add(o)}}function Mm(n,e){T("TIDELOCK_EVICTION",`Redis at ${n} has maxmemory-policy ${e}. When its memory is full, it can evict a lock that is held, and two clients will hold that lock. Set maxmemory-policy to noeviction, or keep locks on another server if this one is a cache.`)}function Om(n,e){T("TIDELOCK_UNKNOWN_SERVER",`Scripts on Redis at ${n} can't identify the server, so tidelock can only notice a restart ${e?"when a client connects or reconnects":"by a lost connection"}. After data loss, two clients may hold the same lock. If an ACL forbids INFO, allow it with +info. Some servers, such as Kvrocks, have no run ID at all. If yours never loses a write, set restart: 'disk'.`)}function Lm({name:n,weakness:e},t){e==="several-databases"?T("TIDELOCK_CLIENT",`The Redis client for ${n} is a multi-database client (createMultiDbClient), or a version of node-redis that tidelock doesn't know. Processes that use different databases can hold the same lock. Give the locks a plain client for one server, or one for each of three servers. If yours is a plain client, update tidelock.`):e==="hidden-reconnects"&&t.mode==="record"&&!t.quarantinesNewServers&&T("TIDELOCK_CLIENT",`tidelock can't see when the Redis client for ${n} reconnects, so after a restart without data, two clients may hold the same lock. Pass the client itself or a Proxy of it, or set quarantineNewServers. If you do pass the client itself, update tidelock.`)}function Am(n,e,t){T("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using a maxTtlMs of ${t} instead of ${e} (without the option, it counts as 10000). After a server loses data, two clients may hold the same lock. Give all of them the same maxTtlMs, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function Fc(n,e){T("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" ${e}. Both can hold the same lock at once. Give all processes the same servers, and add or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to another application, give that its own prefix.`)}function Pm(n){T("TIDELOCK_OTHER_SETUP",`${n.toSorted().join(" and ")} are the same server, so one failure costs two votes. Pass one client for each Redis server.`)}function Im(n,e){let t=n<=e?`add db: ${n} to silence this warning`:`your setup is correct. The setting db only goes up to ${e}, so silence this warning with --disable-warning=TIDELOCK_DATABASE`;T("TIDELOCK_DATABASE",`Your Redis client uses database ${n}, so tidelock/node-redlock stores its locks there, as redlock does. @sesamecare-oss/redlock stores them in database 0, and would not see them. If you are replacing that package, add db: 0 to the settings. Otherwise ${t}.`)}function Dc(n){T("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}var Eb=Symbol.for("tidelock.world");function bs(n){let e=n.map(a=>Object(a)[Eb]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let c=Tb(a);c===void 0?r=!0:t.add(c)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new G;return new Bc([...t],i,r)}function Nm(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${rt(n)}`)}function qm(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity?.(),i=()=>{s!==void 0&&e.countActivity?.()===s&&Dc(n.name)},a=n.evaluate(...o),c=a;return c?.then===void 0?i():c.then(()=>{i(),r&&xb(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function xb(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&Dc(n.name)}var Bc=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function Tb(n){let{core:e}=Object($o(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{createHash as Ub}from"node:crypto";var Vm=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
-- KEYS[1..]      the mark of each resource that the lock covers: the largest token it has been shown
-- ARGV[1]        the token
-- ARGV[2]        how long an unused mark is kept, ms; 0 keeps it for ever
-- ARGV[3]        optional: a tag that identifies the call, which becomes the last element of the reply
-- Returns        entered, or stale n highest: the n-th resource has been shown a larger token, highest
-- By hand        redis-cli --eval enter.lua fence:{orders} , 42 0
-- Atomic because either all marks change or none: two holders that each entered half of them would both be rejected.
local token, idle_ms = tonumber(ARGV[1]), tonumber(ARGV[2])
for i = 1, #KEYS do
  local mark = tonumber(redis.call('GET', KEYS[i]))
  if mark and mark > token then
    return { 'stale', i, string.format('%.0f', mark), ARGV[3] }
  end
end
for i = 1, #KEYS do
  if idle_ms > 0 then
    redis.call('SET', KEYS[i], ARGV[1], 'PX', idle_ms)
  else
    redis.call('SET', KEYS[i], ARGV[1])
  end
end
return { 'entered', ARGV[3] }
`;var Fm=`-- Restarts the idle time of the marks that a holder has just used.
-- KEYS[1..]      the mark of each resource that the lock covers
-- ARGV[1]        the token
-- ARGV[2]        how long an unused mark is kept, ms
-- Returns        the number of marks that still contain the token
-- By hand        redis-cli --eval touch.lua fence:{orders} , 42 60000
-- Atomic because a later holder may enter with another idle time between the check and PEXPIRE.
local touched = 0
for i = 1, #KEYS do
  if redis.call('GET', KEYS[i]) == ARGV[1] then
    touched = touched + redis.call('PEXPIRE', KEYS[i], ARGV[2])
  end
end
return touched
`;var Lb="--[[tidelock fence]] ",Ab=" --[[end of fence]] ",Pb=" -- tidelock fence",Dm="tidelock-tag:",Ib=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,Nb=n=>Ib.exec(n)?.[0].length??0;function ws(n,e,t){let r=Nb(n),o=t===void 0||/^#![^\n]*$/.test(n)?"":`
${t}${Pb}`;return n.slice(0,r)+Lb+e+Ab+n.slice(r)+o}function Bm({keys:n,args:e},t,r,o){return{keys:[...t,...n],args:[String(t.length),String(r),...e,o]}}var Hm=new WeakMap,Wm=new WeakSet;function vs(n){let e=Hm.get(n);return e===void 0&&(e=qb(n),Hm.set(n,e)),e}function qb(n){if(ys(n))return Nc(n);if(Fn(n))return au(n);if(jo(n))return Yo(n);if($m(n))return It(n);if(Qm(n))return yu(n);if(!b(n,"evalsha")&&!b(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return ns(n,"the first argument","scripts"),ke(n)}function Um(n,e,t){let r=vs(n).findDecodingOption?.(t);return r!==void 0&&Vb(n,r),Qm(n)?Km(e):e}function Vb(n,e){let t=$m(n)?O(n):Ce(n);Wm.has(t)||(Wm.add(t),pe("TIDELOCK_REPLY_TYPES",`Replies of typed scripts may not match their declared types, because the Redis client's ${e} option changes how numbers or strings are decoded. Pass a client without that option, or convert the replies yourself.`))}function Gm(n,e){return Gn(e,Qn(n)?.keyPrefix)}function Km(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(Km):n}function $m(n){return b(n,"evalSha")}function Qm(n){return b(n,"ioredis")}var jm=`-- The part of wrapper.lua before the user's script: removes the fence's keys and arguments, and rejects a stale token.
local tidelock_fence_tag = table.remove(ARGV)
do
  local marks, token = tonumber(table.remove(ARGV, 1)), table.remove(ARGV, 1)
  for i = 1, marks do
    local mark = redis.call('GET', table.remove(KEYS, 1))
    if mark ~= token then
      return redis.error_reply('STALETOKEN ' .. i .. ' ' .. (mark or '0') .. ' ' .. tidelock_fence_tag)
    end
  end
end
`;var Ym=`-- The part of wrapper.lua after the user's script: adds the call's tag to the script's result, which is in \`reply\`.
if type(reply) == 'table' then
  local err, verbatim = rawget(reply, 'err'), rawget(reply, 'verbatim_string')
  if type(err) == 'string' then
    -- Your script may check a second lock with guard.lua, and that refusal needs the tag too.
    reply.err = err:gsub('STALETOKEN %d+ %d+%S*', '%0 ' .. tidelock_fence_tag, 1)
    return reply
  end
  -- Kvrocks, which has no REDIS_VERSION, crashes on a verbatim string inside an array.
  if type(verbatim) == 'table' and not rawget(redis, 'REDIS_VERSION') then
    reply = verbatim.string
  end
end
-- At this depth, Upstash's SDK decodes a value just as it decodes a whole reply.
return { tidelock_fence_tag, { reply } }
`;function zm(n){let e=n.includes("...")?"...":"",t=`${Xm(jm)} local reply = (function(${e}) do end`;return ws(n,t,`end)() ${Xm(Ym)}`)}function Xm(n){return n.split(`
`).map(e=>e.trim()).filter(e=>e!==""&&!e.startsWith("--")).join(" ")}var Zm=Symbol.for("tidelock.apply-script");function Jm(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(Bb(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${Hb(n)}${t}`)}function Bb(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function Hb(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function ef(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,Zm);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function tf([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>Wb(i)?String(i):Jm(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function Wb(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var Gb=we({prefix:!0,idleMs:!0}),Kb=/STALETOKEN (\d+) (\d+)\S* ?([\w:-]*)/,$b=/Error (?:while )?compiling/,Qb=8,jb=256,nf={source:"",keys:[],args:[],wantsBuffers:!1},Ss=class{#e;#t;#n;#r;#o=new G;#s=Rs("enter",Vm);#i=Rs("touch",Fm);#a=new Map;constructor(e,t={}){this.#e=Fn(e)?void 0:gs(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||Er(e)?void 0:e,He(t,Gb,{ownerName:"redisFence",aliases:{keyPrefix:"prefix",ttlMs:"idleMs"}});let{prefix:r="fence:",idleMs:o=0}=t;this.#n=pr("prefix",r),this.#r=N("idleMs",o,0,Number.MAX_SAFE_INTEGER)}async enter(e,t){Le(e),Ln(e),t?.throwIfAborted();let r=this.#m(),o=[String(e.token),String(this.#r),r],s=this.#p(e);this.#g(s);let i=await this.#l(new Xe(this.#s,s,o),t);if(!Array.isArray(i)||U(i.at(-1))!==r)throw new J;let[a,c,l]=i;if(U(a)!=="entered")throw await this.#h(e,of(e,ot(c),ot(l)))}async eval(e,t,...r){return this.#c(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#c(e,t,r,!0)}#c(e,t,r,o){if(Le(e),o&&this.#t===void 0)throw new TypeError(rn);return typeof t=="string"||Buffer.isBuffer(t)?this.#d(e,{...tf(r),source:String(t),wantsBuffers:o}):ef(t,r,async s=>{let i=await this.#d(e,{...s,source:t.source,wantsBuffers:o});return this.#t===void 0?i:Um(this.#t,i,o)})}async#l(e,t){if(this.#t!==void 0)return e.run(vs(this.#t));let[r,o]=[e.keys.map(rf),e.args.map(rf)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#d(e,t){let r=this.#u(e,t);this.#g(r.keys),t.signal?.throwIfAborted(),this.#t!==void 0&&vs(this.#t).hidesResends&&(await this.#f(e,this.#u(e,nf),nf),r.mayHaveRun=!0);let[o]=await Promise.all([this.#f(e,r,t),this.#y(e)]);return o}#u(e,t){let{keys:r,args:o}=Bm(t,this.#p(e),e.token,this.#m()),s=new Xe(this.#b(t.source),r,o,t.wantsBuffers);return s.createRetryArgs=()=>[...o.slice(0,-1),this.#m()],s}#m(){return Dm+Ue(()=>this.#o.randomName(Qb))}async#f(e,t,r){let o=a=>U(a)===t.args.at(-1);try{let a=await this.#l(t,r.signal);if(Array.isArray(a)&&o(a[0]))return a[1]?.[0]??null}catch(a){let c=k(a)?a.message:"";$b.test(c)&&await this.#k(r,t.keys);let[,l,d,u]=Kb.exec(c)??[];if(l===void 0)throw a;let m=of(e,Number(l),Number(d));if(o(u))throw t.mayHaveRun?new vt(m):await this.#h(e,m)}let{resources:s,token:i}=e;throw new vt({resource:s.join(", "),token:i,highest:void 0,isMismatched:!0})}async#h(e,t){let r=new Q(t);if(r.reason!=="stale"||!await vr(e))return r;let[o]=this.#p({resources:[t.resource]}),s=`delete the key ${o}. If another application uses that key, give each redisFence its own prefix`;return new Q({...t,reason:"foreign-token",detail:s})}async#k({source:e,signal:t},r){await this.#l(new Xe(Rs("guard",ws(e,"do return end")),r,[]),t)}async#y(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#l(new Xe(this.#i,this.#p(e),t)).catch(()=>{})}#g(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>Gm(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#p({resources:e}){return e.map(t=>this.#n+(/\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#b(e){let t=this.#a.get(e);return t===void 0&&(this.#a.size>=jb&&this.#a.clear(),t=Rs("guard",zm(e)),this.#a.set(e,t)),t}};function rf(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function of({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function Rs(n,e){return{name:n,source:e,sha1:Ub("sha1").update(e).digest("hex")}}var Hc=256,Yb=2**48,Xb=10,_s=class{#e;constructor(e){this.#e=Yb+Hc*(Number.parseInt(e.slice(0,Xb),16)||0)}next(){return this.#e+=Hc}};function Wc(n,e){if(typeof n=="number")return n>=e&&n<e+Hc?n-e:void 0;let t=U(n)??"",r=t.indexOf(" ");return r<0?Wc(ot(n),e):Number(t.slice(0,r))===e?t.slice(r+1):void 0}function Cs(n,{script:e,keys:t,args:r,tag:o,signal:s,onDiskWithinMs:i},a){let c=d=>{let u=Wc(d,o);u!==void 0&&(n.hasRunScript=!0),a(u??zb(n,d))},l;try{l=i===void 0?n.evaluate(e,t,r,s):n.evaluateOnDisk?.(e,t,r,{timeoutMs:i,signal:s})}catch(d){return a(ft(d)),!1}return typeof l=="object"&&l!==null&&"then"in l&&typeof l.then=="function"?(l.then(c,d=>a(ft(d))),!0):(c(l),!1)}function zb(n,e){if(k(e))return e;if(e===void 0)return En(e);let t=new J;if(n.hasRunScript===!0)return t;let r=typeof e=="number"?e:"\u2026";return new Error(`${En(r).message}. Otherwise, ${t.message}`)}function ft(n){return k(n)?n:new Error(String(n))}var Es=class{hasLostANode=!1;suspicionCount=0;#e;#t=new Map;#n=0;#r=0;constructor(e){this.#e=e}get knowsNodes(){return this.#t.size>0}onReconnect(){this.#n++,this.hasLostANode||=this.knowsNodes}recordCheck(e){let{nodeTerm:t,graceLeftMs:r,clusterEpoch:o}=e;this.hasLostANode||(this.#r=Math.max(this.#r,o));let s=this.#o(e)?this.#s(r):this.#t.get(t);this.#t.delete(t),this.#t.set(t,s);let[i=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(i)}latestSuspicionOf(e){return this.#t.get(e)?.number??0}toScriptArgument(e){let t=[...this.#t.keys()].map(r=>`${r}=${this.#i(r)}`);return e!==void 0&&t.unshift(`${e.split(":")[0]}:/=${this.#i(e)}`),t.length===0?"":`${t.join(" ")} *=${this.#r}`}#o({nodeTerm:e,graceLeftMs:t,hasStartedGrace:r}){if(t<=0)return!1;let o=this.#t.get(e);if(o===void 0)return!0;if(!e.endsWith(":/"))return!1;let s=r&&this.#e.monotonicMs()>o.endsAtMs;return o.reconnectCount<this.#n||s}#s(e){let t=this.#e.monotonicMs(),r=t+e;return{number:++this.suspicionCount,seenAtMs:t,endsAtMs:r,reconnectCount:this.#n}}#i(e){let t=this.#t.get(e),r=this.#e.monotonicMs();return t!==void 0&&r<=t.endsAtMs?Math.floor(r-t.seenAtMs):-1}};var af=15e3;function cf(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=l=>Math.ceil(l+xn(l,i));return{mode:o==="nothing"&&s?"disk":o,graceMs:a(e),overlapMs:a(t),isOnlyInstance:r,quarantinesNewServers:s}}function Vr({mode:n}){return n==="disk"||n==="nothing"}function lf({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var Zb=["checked","needs-facts","needs-slots","needs-database"],xs=["",""],sf=3,Jb=500,ew=4096,tw=1e3,nw=64,rw=3e4,Ts=class{detection;#e;#t;#n=new Map;#r=new Map;#o=new Set;#s;#i=!1;#a=0;#c="none";#l;#d=0;#u=Number.NEGATIVE_INFINITY;#m=!1;#f=Number.NEGATIVE_INFINITY;#h=new Set;#k;constructor(e,t){this.#e=e,this.#t=t,this.#s=new Es(t.world),this.detection=t.restartPolicy.mode==="run-id"?"id":"witness"}get reconnectCount(){return this.#d}get isUsed(){return this.#l!==void 0}beforeCall(e,t){this.#c!=="locks"&&(this.#c=t?"queries-only":"locks"),this.#i&&++this.#a%ew===0&&this.check(e,!0),!this.#o.has(e)&&(this.#o.add(e),this.#l??=this.#t.world.monotonicMs(),this.check(e))}isTrustedReply(e,t){return t!=="unchecked"&&this.hasChecked(e)}hasChecked(e){let t=this.#n.get(e);return t?.isComplete===!0&&t.reconnectCount===this.#d}onReconnect(e=[...this.#o].slice(-this.#t.maxProbedRecords)){this.#d++,this.#s.onReconnect(),this.#u=this.#t.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#t.world.monotonicMs(),o=this.#r.get(e);if(o?.reconnectCount===this.#d&&r-o.startedAtMs<Jb)return o.done;let s=this.#s.knowsNodes&&this.#n.get(e)?.isComplete!==!0,i=this.#y(e,{rereads:t,canCheckSlots:s}).catch(ft).finally(()=>{this.#r.get(e)?.done===i&&this.#r.delete(e)});return this.#r.set(e,{done:i,startedAtMs:r,reconnectCount:this.#d}),i}async noticeLosses(e){let t=await this.#v();for(let r of e){let o=await this.#w(r,t,{});if(k(o))throw o}}async#y(e,{rereads:t=!1,canCheckSlots:r=!1}={}){let o={reconnectCount:this.#d,suspicionCount:this.#s.suspicionCount},s=d=>this.#p(e,d,o),i=this.#e.info!==void 0||this.#e.syncedRun!==void 0,a=t?await this.#v():i?void 0:xs,c=this.#t.layoutArgs[0]===""&&this.#e.hasLeftDatabase0?.()===!0,l=await this.#w(e,a,{onResult:s,canCheckSlots:r,checksDatabase:c});!k(l)&&l.kind==="needs-database"&&(await this.#e.restoreDatabase?.(),l=await this.#w(e,a,{onResult:s,canCheckSlots:r}));for(let d=1;!k(l)&&l.kind==="needs-facts"&&d<=sf;d++)l=await this.#w(e,d<sf?await this.#v():xs,{onResult:s,canCheckSlots:r});return k(l)?l:l.kind==="needs-slots"?(this.#n.get(e)?.isComplete!==!0&&await this.#g(),this.#y(e)):this.#b(l,o)?this.#y(e):(this.#m=!0,l.hasStartedGrace&&this.#E(l.nodeTerm),this.#R(e,l),this.#t.onChecked(e,l),this.#_(l.availableDetections))}#g(){let e=new Map;for(let[t,{nodeTerm:r,isComplete:o}]of this.#n)o&&e.set(r,t);return new Promise(t=>{let r=this.#t.world.setTimer(t,tw);Promise.all([...e.values()].map(o=>this.check(o))).then(()=>{r.cancel(),t()})})}#p(e,t,r){let{kind:o,id:s,since:i,nodeTerm:a}=t;if(o!=="checked"&&(o!=="needs-facts"||this.#n.has(e)))return;let c={id:s,since:i,nodeTerm:a},l=o==="checked"&&!this.#b(t,r);this.#n.set(e,{...c,reconnectCount:r.reconnectCount,isComplete:l}),o==="checked"&&s!==""&&this.#e.lastSeenRestartRecords?.set(e,c),a!==""&&this.#t.allRecordKeys()!==void 0&&this.#s.recordCheck(t)}#b({nodeTerm:e,graceLeftMs:t},r){return t===0&&this.#s.latestSuspicionOf(e)>r.suspicionCount}#R(e,{since:t,graceLeftMs:r}){let{scripts:o,layoutArgs:s,restartPolicy:i,tags:a,world:c,signal:l}=this.#t;if(this.#e.evaluateOnFormerMaster===void 0||l.aborted||Vr(i))return;let d=Math.max(0,Math.min(i.overlapMs,r-i.graceMs)),u=[...s,String(d),t,String(a.next())],m=[e,...s].join(" ");this.#e.evaluateOnFormerMaster(o.retire,[e],u,{scope:m,world:c}).catch(()=>{})}#S(){let{world:e,restartPolicy:t}=this.#t;return e.monotonicMs()-this.#u<t.graceMs}#_(e){let{restartPolicy:t}=this.#t;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=Vr(t)?"token-id":"id";this.detection=e==="none"?"record":e==="id"?r:"witness"}async#v(){let[e,t]=await Promise.all([this.#e.info?.().catch(r=>{if(r instanceof J)throw r}),this.#e.syncedRun?.().catch(()=>{})]);return this.#i=t!==void 0,[e??"",t??""]}#w(e,t,{onResult:r,sweptTerm:o,canCheckSlots:s,checksDatabase:i}){let{scripts:a,layoutArgs:c,restartPolicy:l,signal:d,world:u}=this.#t;if(d.aborted)return Promise.resolve(ft(d.reason));let m=this.#n.get(e),f=m?.isComplete===!0?m:this.#e.lastSeenRestartRecords?.get(e)??m,p=[l.isOnlyInstance&&"is_alone",l.mode==="nothing"&&"skips_grace",l.mode==="disk"&&"trusts_disk",l.quarantinesNewServers&&"distrusts_new",!this.#m&&"is_first",r===void 0&&"is_sweep",this.#S()&&"has_reconnected",this.#s.hasLostANode&&"has_lost_a_node",s===!0&&"can_check_slots",t!==void 0&&"has_facts"],y=this.#e.lastDisconnectAtMs?.(u),R=this.#t.tags.next(),[x,W]=t??xs,be={grace_ms:l.graceMs,overlap_ms:l.overlapMs,flags:p.filter(Boolean).join(" "),last_id:f?.id||(m!==void 0&&m.reconnectCount<this.#d?"?":""),info:x,synced_id:W,last_since:f?.since??"",nodes:this.#s.toScriptArgument(o),age_ms:Math.ceil(u.monotonicMs()-(this.#l??u.monotonicMs())),disconnected_ms:y===void 0?"":Math.ceil(u.monotonicMs()-y),setup:this.#c==="queries-only"?"":this.#t.setup,last_term:f?.nodeTerm??""},tt=[...c,...Object.entries(be).map(ne=>ne.join("=")),String(R)],nt={script:a.check,keys:[e,yo(e,Vr(l)),...i?[`${e}:none`]:[]],args:tt,tag:R,signal:d};return new Promise(ne=>Cs(this.#e,nt,or=>{let sr=ow(or);k(sr)||r?.(sr),ne(sr)}))}async#E(e){let t=this.#t.world.monotonicMs(),r=this.#t.allRecordKeys()?.[Symbol.iterator]();t-this.#f>=rw&&this.#h.clear();let o=this.#s.latestSuspicionOf(e);if(r===void 0||this.#h.has(o))return;this.#h.add(o),this.#f=t,this.#k=r;let s=async()=>{for(let i=!0;;i=!1){let a=r.next();if(a.done===!0||(i||await new Promise(d=>this.#t.world.defer(d)),this.#k!==r))return;let c=a.value,l=this.#n.has(c)?this.check(c):this.#w(c,xs,{sweptTerm:e});if(k(await l))return}};await Promise.all(Array.from({length:nw},s))}};function ow(n){if(k(n))return n;let e=(U(n)??"").split(" "),t=Zb.find(o=>o===e[0]);if(t===void 0)return En(n);let r=o=>M(e,o)??"";return{kind:t,availableDetections:r("signs"),id:r("id"),since:r("since"),hasStartedGrace:r("grace")==="begun",graceLeftMs:Number(r("grace_left_ms")),nodeTerm:r("node_term"),clusterEpoch:Number(r("epoch")),evictionPolicy:r("eviction_policy"),otherSetup:r("other_setup"),traits:M(e,"traits")?.split(",")??[]}}function Uc({database:n,naming:e}){return[String(n??""),e]}function Gc(n,e){let{restartPolicy:t,diskTimeoutMs:r}=n,o=Uc(n.layout),s=t.mode==="record"||t.mode==="run-id",i={firstKey:"record",args:[...o,[s&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")],isUnbatched:!0},a=d=>yo(d,Vr(t)),c=d=>{let u=[...o,d,lf(t),String(n.counterIdleMs)],m={firstKey:"record",witnessOf:a,args:u},f={...m,onDiskWithinMs:r},p={...f,needsCheck:!0};return{acquire:p,share:p,wait:p,adopt:p,extend:p,join:p,raise:f,touch:{firstKey:"any",args:o,onDiskWithinMs:r,isUnbatched:!0},release:{...m,args:[...u,String(n.tombstoneMs),e]},unlock:{firstKey:"record",args:[...o,e]},inspect:i,admit:i,peek:{...m,needsCheck:!0},want:{firstKey:"record",args:[...o,e]},identify:{firstKey:"record",args:o,isUnbatched:!0},scan:{firstKey:"record",args:o,isUnbatched:!0},queue:{firstKey:"record",args:[...o,e]},schedule:{args:[],onDiskWithinMs:r,isUnbatched:!0}}},l={};return d=>l[d]??=c(d)}function Kc(n,e,t,r){let{firstKey:o,witnessOf:s}=e,i=s?[t,s(t)]:o?[t]:sw,a=df(e.args,n.args,1);return a[a.length-1]=ho(r),{callPrefix:e,tag:r,keys:df(i,n.keys,0),args:a}}var sw=[];function df(n,e,t){let r=new Array(n.length+e.length+t);for(let o=0;o<n.length;o++)r[o]=n[o];for(let o=0;o<e.length;o++)r[n.length+o]=e[o];return r}var Ms=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};function uf(n){return/^-?(localhost|(::ffff:)?127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(n)}function mf(n,e){let t=n!==void 0&&n!=="0.0.0.0"&&!uf(n),r=Ra("NODE_ENV")&&process.env.NODE_ENV||"";if(/^(prod|stag)/i.test(r))return t||!e;if(/^(dev|test|local|ci$)/i.test(r))return!1;let o=Ra("NODE_TEST_CONTEXT")&&process.env.NODE_TEST_CONTEXT!==void 0;return t&&!e&&!o}var $c={main:{quarantine:"pass { quarantineNewServers: true } to new Redlock()",noQuarantine:"pass { quarantineNewServers: false } to new Redlock()",maxTtl:"maxTtlMs"},"drop-in":{quarantine:"add quarantineNewServers: true to your Redlock's settings",noQuarantine:"add quarantineNewServers: false to your Redlock's settings",maxTtl:"maxTtlMs"},command:{quarantine:"pass --quarantine-new-servers",noQuarantine:"pass --no-quarantine-new-servers",maxTtl:"--max-ttl"}},iw=[{code:"TIDELOCK_NO_PERSISTENCE",applies:({traits:n,isSharded:e},{needsPersistence:t})=>t&&n.includes("no-aof")&&!(e&&n.includes("replica")),problem:({serverNames:n})=>n.length>1?"doesn't report an AOF on every server, so they can restart empty together and grant a lock that another process still holds":"reports no AOF, so it can restart empty and grant a lock that another process still holds",concernsQuorum:!0,fix:({isSharded:n},{api:e,trustsDisk:t})=>!n&&!t?`${$c[e].quarantine}, which makes a new or emptied server wait for old locks to expire (10 seconds by default)`:`set ${t?"appendonly yes, appendfsync always and io-threads 1":"appendonly yes"}${n?" on every node":""}, with a disk that outlives the server`,acceptance:({api:n})=>$c[n].noQuarantine},{code:"TIDELOCK_NO_INFO",applies:({traits:n,isUnknown:e})=>n.includes("no-info")&&!e,problem:()=>"doesn't let your user call INFO, so tidelock can't check its persistence or eviction policy, and can miss a restart or failover after which two processes hold the same lock",fix:()=>"run ACL SETUSER <your user> +info"},{code:"TIDELOCK_FAILOVER_DETECTOR",applies:({instance:n})=>n.sentinel==="stays",problem:()=>"has a client without failoverDetector, so your process stays on the old master after a planned failover, where it loses its locks and can get one that another process holds",fix:()=>"pass { failoverDetector: true } to new Redis(), and close that client with disconnect(), because quit() keeps your process running before ioredis 6.2"},{code:"TIDELOCK_MIN_REPLICAS",applies:({instance:n,traits:e})=>n.sentinel!==void 0&&e.includes("no-min-replicas"),problem:()=>"has several replicas but no min-replicas-to-write, so in a network partition the old and the new master can grant the same lock",fix:(n,{api:e})=>`set min-replicas-to-write 1 on the master and its replicas, keep min-replicas-max-lag at 10 or less, and set ${$c[e].maxTtl} to your longest TTL if that is above 10 seconds`}];function ff({restart:n,quarantineNewServers:e},t,r){if(n==="nothing")return;let o=t.map(({name:i})=>i).sort();return{api:r,serverNames:o,needsPersistence:typeof e!="boolean",trustsDisk:n==="disk"}}function hf(n,e){let t=iw.filter(({applies:a})=>a(n,e));if(t.length===0)return;let{name:r}=n.instance,o=n.instance.host?.();if(!mf(o,n.traits.includes("engine")))return;let{serverNames:s}=e,i=o===void 0||r.includes(o)?r:`${r} (${o})`;for(let{code:a,problem:c,concernsQuorum:l,fix:d,acceptance:u}of t){let m=l&&s.length>1?s.join(", "):i,f=u?.(e)??`add --disable-warning=${a} to NODE_OPTIONS`;T(a,`Redis at ${m} ${c(e)}. To fix this, ${d(n,e)}. To accept the risk, ${f}.`)}}var Nt=class{#e;#t=[];tickCount=0;#n=()=>{this.tickCount++;let e=this.#t;this.#t=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e=kd){this.#e=e}get hasCallbacks(){return this.#t.length>0}add(e){if(this.#t.length===0){this.#e(this.#n),this.#t.push(e);return}let t=Nn();this.#t.push(()=>t.runInAsyncScope(e))}whenDrained(){return new Promise(e=>this.add(e))}};var Os=class{bytes=0;#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432&&this.#t.isStalled;if(r){let o=this.#e.monotonicMs();if(o-this.#r<5e3)return;this.#r=o}return this.bytes+=t,{bytes:t,resetCount:this.#n,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#n&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#n++,this.bytes=0}};function pf(n){let{name:e,isCluster:t,weakness:r,lastSeenRestartRecords:o,evaluateOnDisk:s,info:i,syncedRun:a,subscribe:c}=n;return{name:e,isCluster:t===!0,showsResends:()=>q(()=>n.showsResends?.())===!0,...r&&{weakness:r},...n.sentinel&&{sentinel:n.sentinel},...o&&{lastSeenRestartRecords:o},evaluate:(l,d,u,m)=>n.evaluate(l,d,u,m),...s&&{evaluateOnDisk:s.bind(n)},...i&&{info:async()=>i.call(n)},...a&&{syncedRun:async()=>a.call(n)},...n.evaluateOnFormerMaster&&{evaluateOnFormerMaster:async(...l)=>n.evaluateOnFormerMaster?.(...l)},...c&&{subscribe:async(...l)=>{let d=await c.apply(n,l);return()=>q(d)}},connectionError:()=>{try{return n.connectionError?.()}catch(l){return ft(l)}},isClosed:()=>q(()=>n.isClosed?.())===!0,isReconnecting:()=>q(()=>n.isReconnecting?.())===!0,host:()=>q(()=>n.host?.()),maxQueueMs:()=>q(()=>n.maxQueueMs?.()),lastFailedProbeAtMs:()=>q(()=>n.lastFailedProbeAtMs?.())??Number.POSITIVE_INFINITY,probeServer:(l,d)=>q(()=>n.probeServer?.(l,d)),leaveReplica:l=>q(()=>n.leaveReplica?.(l)),dropSubscriptions:()=>q(()=>n.dropSubscriptions?.()),hasLeftDatabase0:()=>n.hasLeftDatabase0?.()===!0,restoreDatabase:async()=>n.restoreDatabase?.(),lastDisconnectAtMs:l=>n.lastDisconnectAtMs?.(l),onReconnect:l=>n.onReconnect?.(l),onClosed:l=>n.onClosed?.(l),close:async()=>n.close?.(),withdrawRequests:async(l,d)=>n.withdrawRequests?.(l,d)}}var Fr={idlePollers:16,confirmations:512,rounds:4096,requestsInCall:128,probedRecords:64};var aw=/can't run this command or subcommand.*?(\w{40}).*?user_script:(\d+)\.?\s*$/,cw=/access (one|at least one) of the keys/,Qc=" (the Redis user needs";function yf(n,e,t){if(n.message.includes(Qc))return;let[,r,o]=aw.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${Qc} the permission ${i.join(" ")})`:cw.test(n.message)&&(n.message+=`${Qc} access to the lock's key and to ~${t}*)`)}var lw=3,Ls=class{#e;#t;#n;#r;#o;#s;#i=!1;#a=0;#c=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#c||(this.#i=!0,this.#o===void 0&&this.#l())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#c=!0,this.#o?.cancel(),this.#s?.abort()}#l(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#i&&!this.#n()||((this.#i||++this.#a>=lw)&&(this.#i=!1,this.#a=0,this.#s??=new AbortController,this.#e.probeServer?.(this.#t,this.#s.signal)),this.#o=this.#t.setTimer(()=>this.#l(),gc))}};var As=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var Yn=class{#e=new Map;merge(e){let{script:t}=e[0].request,r=this.#e.get(t)??[],o=r.find(c=>dw(e,c.parts));if(o!==void 0)return o.whole;let s=[],i=[];for(let c=0;c<e.length;c++){let{request:l}=e[c];for(let d=0;d<l.keys.length;d++)s.push(l.keys[d]);for(let d=0;d<l.args.length;d++)i.push(l.args[d])}let a={script:t,keys:s,args:i,cachedUnbatchedCall:void 0};return this.#e.set(t,[...r.slice(-1),{parts:e,whole:a}]),a}};function dw(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var Ps={kind:"responsive"};function gf(n,e){return n.kind==="silent"?n:{kind:"silent",sinceMs:wf(n,e),silentSinceMs:e}}function kf(n,e,t){return{kind:"failing",sinceMs:wf(n,t),failedAtMs:t,cause:e}}function bf(n,e){return e||n.kind==="responsive"?Ps:{kind:"recovering",sinceMs:n.sinceMs}}function wf(n,e){return n.kind==="responsive"?e:n.sinceMs}var Is=class{#e;#t=0;#n;#r;#o=0;constructor(e){this.#e=e}get lagMs(){return this.#o}isQueuedInBurst(e){return this.#n===void 0||e>this.#n?!1:this.#r===void 0||this.#r<=e}onCall({batch:e}){this.#t+=e.length,this.#t>=256&&(this.#n=this.#e.monotonicMs())}onReply({batch:e,requestedAtMs:t},r,o){this.#t=Math.max(0,this.#t-e.length),this.#r=t,this.#o=r?0:o-t}onReconnect(){this.#t=0,this.#o=0}};var vf=250,uw=1e3,jc=1e3,mw=3e4,Ns=class{dueAtMs=0;timerLink;#e;#t;#n;#r;#o=Ps;#s;#i=!1;#a;#c=0;#l=new Map;constructor(e,t){this.#e=e,this.#t=t,this.#n=new Is(t.world)}get isResponsive(){return this.#o.kind==="responsive"&&!this.#u}get isReconnecting(){return this.#e.isReconnecting?.()===!0}wasUnresponsiveAt(e){let t=this.#o;return this.#u?!0:t.kind!=="responsive"&&t.sinceMs<=e&&!this.isBusyAheadOf(e)}get isPreferred(){return this.#s!==void 0||this.#i||!this.isResponsive?!1:this.#r===void 0||this.#m<this.#t.spareAfterMs}get isStalled(){return this.#u||this.#d>=jc||this.#n.lagMs>mw}get timedOutAtMs(){return this.#o.kind==="silent"?this.#t.world.monotonicMs():this.#a}describeFailure(e){let[t,{world:r,timeoutMs:o}]=[this.#o,this.#t],s=r.monotonicMs(),i=this.#e.connectionError?.();if(i!==void 0)return{kind:"down",cause:i};if(t.kind==="failing"&&s-t.failedAtMs<=e)return{kind:"down",cause:t.cause};if(t.kind==="silent"&&this.#d>=Math.min(this.#n.lagMs,jc))return{kind:"timed-out",afterMs:Math.round(o+this.#d)};if(this.#s===void 0)return;let[a,c]=[this.#s.vote,s-this.#s.atMs];return a.kind!=="quarantined"?c<=e?a:void 0:c<a.leftMs?{...a,leftMs:Math.ceil(a.leftMs-c)}:void 0}isBusyAheadOf(e){return this.#n.isQueuedInBurst(e)&&!this.isStalled}isStalledFor(e){let{world:t,timeoutMs:r}=this.#t,o=this.#l.get(e)??Number.POSITIVE_INFINITY;return this.isStalled||t.monotonicMs()-o>=r+jc}mayAnswer(e){let[t,{world:r,failsFast:o}]=[this.#e,this.#t];if(t.isClosed?.()===!0)return!1;if(!o||!this.#u)return!0;if(e===void 0||!this.isReconnecting||r.monotonicMs()-e>=uw)return!1;let s=t.lastFailedProbeAtMs?.();return s!==void 0&&s<e}takeRetry(){return this.#r!==void 0||this.#t.world.monotonicMs()<this.#c?!1:(this.#h(),!0)}onCall(e){let{world:t,sharedTimer:r,timeoutMs:o}=this.#t;this.#n.onCall(e),!(this.#r!==void 0||r.isClosing)&&(this.#r=e,this.dueAtMs=t.monotonicMs()+o,r.add(this))}onReply(e,t){let r=this.#t.world.monotonicMs(),o=e===this.#r,s=t!==void 0&&!ha(t);this.#n.onReply(e,s,r),this.#o.kind==="silent"&&(this.#a=r),this.#o=s?kf(this.#o,t,r):bf(this.#o,o),o&&this.#f()}onSlotCall(e){this.#l.has(e)||this.#l.set(e,this.#t.world.monotonicMs())}onSlotReply(e){this.#l.delete(e)}onVote(e){this.#i=e.kind==="down"&&ha(e.cause),this.#i||(this.#s=Cn(e)?{vote:e,atMs:this.#t.world.monotonicMs()}:void 0),Cn(e)&&this.#h()}onReconnect(){this.#f(),this.#o=Ps,this.#n.onReconnect()}onDue(){let e=this.#t.world.monotonicMs();this.#r=void 0,this.#o=gf(this.#o,e),this.#a=e,this.#c=e-this.#t.timeoutMs+vf}get#d(){return this.#o.kind==="silent"?this.#t.world.monotonicMs()-this.#o.silentSinceMs:0}get#u(){return this.#e.connectionError?.()!==void 0}get#m(){return this.#t.world.monotonicMs()-(this.dueAtMs-this.#t.timeoutMs)}#f(){this.#r=void 0,this.#t.sharedTimer.delete(this)}#h(){this.#c=this.#t.world.monotonicMs()+vf}};function Rf(n,e,t){let[r=""]=t.split(",");e!==r&&Am(n,e,r)}var fw=3,hw=32,qs=class{graceSeenAtMs=Number.NEGATIVE_INFINITY;instance;health;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#a;#c;#l;#d;#u;#m=()=>this.#S(!1);#f=[];#h=0;#k=!1;#y=0;#g;#p;#b=!1;#R=()=>{this.#r.aborted||(this.#p.reset(),this.health.onReconnect(),this.#s.onReconnect(this.#c===void 0?[this.#o]:void 0),this.#i.flush(),this.#e.onReconnect?.(this.#t))};constructor(e,t){let r=pf(e);this.instance=r,this.#e=t,this.#g=t.checklist,this.#t=t.instanceIndex??0;let{scripts:o,restartPolicy:s,world:i,layout:a,limits:c=Fr}=t;this.health=new Ns(r,t),this.#p=new Os(i,this.health),this.#s=new Ts(r,{scripts:o,tags:t.tags,layoutArgs:Uc(a),restartPolicy:s,setup:t.setup,world:i,signal:this.#r,maxProbedRecords:c.probedRecords,allRecordKeys:()=>this.#c?.allRecordKeys(t.slots),onChecked:(l,d)=>this.#_(l,d)}),this.#i=new As(i,l=>this.send(l,()=>{})),this.#a=new Ls(r,i,t),this.#o=ga(t.prefix),this.#l=t.endOfTick??new Nt,this.#d=t.endOfTurn??new Nt(l=>t.world.defer(l)),this.#u=t.merger??new Yn,r.isCluster===!0&&this.#v(),r.onReconnect?.(this.#R)}send(e,t,r){let o=this.#p.bytes>0||this.#f.length>0||this.#k;if(this.#f.length===0&&(this.#h=this.#e.world.monotonicMs()),!o&&this.#b&&this.#c===void 0){this.#x([{request:e,listener:t,owner:r}],!0);return}this.#f.length===0&&(o&&this.#b?this.#d:this.#l).add(this.#m),this.#f.push({request:e,listener:t,owner:r})}flush(){this.#S(!0)}#S(e){let t=this.#f;t.length!==0&&(this.#f=[],this.#k=t.length>1,this.#k?this.#E(t,e):this.#x(t,e))}probeWhileReconnecting(){this.#a.onWait()}get isUsed(){return this.#s.isUsed}get reconnectCount(){return this.#s.reconnectCount}hasChecked(e){return this.#s.hasChecked(this.restartRecordKeyFor(e))}get isSharded(){return this.#c!==void 0}async subscribe(e,t,r){try{return this.instance.isClosed?.()===!0?void 0:await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}restartRecordKeyFor(e){return this.#c===void 0?this.#o:this.#c.recordKeyInSlotOf(e)}noteGracePeriod(e){_o(e)!==void 0&&(this.graceSeenAtMs=this.#e.world.monotonicMs())}async close(){this.#i.close(),this.#a.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#_(e,t){let{evictionPolicy:r,availableDetections:o,id:s,graceLeftMs:i,otherSetup:a,traits:c}=t;a!==""&&Rf(this.#e.prefix,this.#e.setup,a),Lm(this.instance,this.#e.restartPolicy),r!==""&&Mm(this.instance.name,r);let l=o==="none"&&this.#e.restartPolicy.mode==="record";l&&Om(this.instance.name,s!=="");let{instance:d,isSharded:u}=this;this.#g!==void 0&&hf({instance:d,traits:c,isSharded:u,isUnknown:l},this.#g),this.#g=void 0,i>0&&this.#e.onGracePeriod?.(e,i)}#v(){this.#c??=new Rn(this.#e.prefix,this.#e.keyPrefix)}#w({script:e}){return this.#e.callPrefixes(this.#s.detection)[e]}#E(e,t=!1){let{requestsInCall:r}=this.#e.limits??Fr;for(let o of pw(e,this.#c)){let a=o.length===e.length&&this.#p.bytes===0&&this.#b&&o.length>=hw?Math.min(Math.ceil(o.length/2),r):r,c=this.#w(o[0].request).isUnbatched===!0?1:a;for(let l=0;l<o.length;l+=c)this.#x(o.slice(l,l+c),t)}}#x(e,t=!1){this.#a.onRequest();let r=this.#p.add(e);if(r===void 0){it(()=>this.#O(e,new Error("stalled: too many requests are waiting for a reply")));return}let o={batch:e,backlogEntry:r,requestedAtMs:this.#h,isInsideSendCall:t,restartCheckRetries:0};this.health.onCall(o),this.#C(o)}#C(e){let{batch:t}=e,{request:r}=t[0],o=this.#w(r),s=this.#M(r,o);o.needsCheck===!0&&this.#s.beforeCall(s,r.script==="peek"),this.isSharded&&o.needsCheck===!0&&this.health.onSlotCall(s);let{keys:i,args:a,tag:c}=this.#I(t.length===1?r:this.#u.merge(t),o,s);this.#y=c;let l={script:this.#e.scripts[r.script],keys:i,args:a,tag:c,signal:this.#r,onDiskWithinMs:o.onDiskWithinMs},d=m=>{e.isInsideSendCall?it(()=>d(m)):this.#L(e,s,m)},u=Cs(this.instance,l,d);o.onDiskWithinMs===void 0&&(this.#b=u),e.isInsideSendCall=!1}#M({firstKey:e,keys:t},r){if(this.#c===void 0)return e??this.#o;let o=t[0]??"";return r.firstKey==="any"?o:e??this.#c.recordKeyInSlotOf(o)}#I(e,t,r){let{tags:o}=this.#e;if(this.#c!==void 0)return Kc(e,t,r,o.next());let s=e.cachedUnbatchedCall;return s?.callPrefix===t&&s.tag>this.#y?s:e.cachedUnbatchedCall=Kc(e,t,r,o.next())}#L(e,t,r){let o=this.#w(e.batch[0].request);if(this.isSharded&&!k(r)&&this.health.onSlotReply(t),k(r))Fl(r),yf(r,Object.values(this.#e.scripts),this.#e.prefix),po(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),t===this.#o&&jl(r)?this.#A(e):this.#P(e,r);else if(o.needsCheck===!0&&!this.#s.isTrustedReply(t,r)){for(let s of e.batch)s.hasDiscardedReply=!0;e.restartCheckRetries++<fw?this.#N(e,t):this.#P(e,new Error("the server's identity changes with every request"))}else this.#P(e,r)}async#N(e,t){let r=await this.#s.check(t);r===void 0?this.#C(e):this.#L(e,t,r)}#A(e){this.#v(),this.#T(e,void 0),this.#E(e.batch)}#P(e,t){this.#T(e,k(t)?t:void 0),this.#O(e.batch,t)}#T(e,t){this.#p.remove(e.backlogEntry,t===void 0),this.health.onReply(e,t)}#O(e,t){if(t===e.length){for(let o=0;o<e.length;o++){let s=e[o];this.#q(s,Sf(s))}return}let r=k(t)?void 0:Ql(t,e.map(Sf));for(let[o,s]of e.entries()){let{request:i,listener:a,owner:c}=s,l=r?.[o]??(k(t)?t:[t]);k(l)&&this.#i.add(i);let d=i.fallback?.(l);d!==void 0?this.send(d,a,c):this.#q(s,l)}}#q({listener:e,owner:t,hasDiscardedReply:r},o){if(e(o,this.#t),t===void 0)return;(r?!A(o,"held"):yw(o))&&t.onPossibleGrant(this.#t,o)}};function pw(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o:`${o} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function yw(n){return A(n,"extended")||Ae(n).kind==="granted"}function Sf({request:n}){return n.expectedAnswer??1}var Yc=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},ee=class{size=0;#e;#t;get first(){return this.#e?.value}get last(){return this.#t?.value}add(e){let t=this.#t,r=new Yc(e,t);return t!==void 0?t.next=r:this.#e=r,this.#t=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0?t.next=r:this.#e=r,r!==void 0?r.previous=t:this.#t=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#t;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var Dr=class{#e=new Fs;#t=new WeakMap;#n=new Vs(this,void 0,[]);#r=!1;#o=()=>new Error("the locks are closed");get isClosed(){return this.#r}get hasWaitingCalls(){return this.#e.size>0}createClosedError(e){return this.#o(e)}throwIfClosed(e=[]){if(this.#r)throw this.#o(e)}forSignal(e,t){return e===void 0&&t===void 0?this.#n:new Vs(this,e,t??[])}close(e=this.#o){this.#r=!0,this.#o=e,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#s(e,t);return()=>{r(),o?.()}}#s(e,t){let r=this.#t.get(e);if(r===void 0){let o=new Fs;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},Vs=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed(this.#n)}onCancel(e){return this.#e.listen(this.#t,e)}},Fs=class{#e=new ee;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new ee;for(let t of e)t()}};var gw={keepsAlive:!0},an=1,kw=20,bw=1,Ds=class{isClosing=!1;#e;#t=new ee;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+kw),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),gw)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+bw;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#a(this.#e.monotonicMs()+an)}finally{this.#c()}}#a(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#c(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};var ww=250,Br=class{#e;#t;#n;#r=new ee;#o=0;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isFull(){return this.#o>=this.#t||this.#r.size>0}enter(){this.#o++}leave(){for(this.#o--;this.#o<this.#t&&this.#r.size>0;)this.#r.first?.()}whenEntered(e,t=Number.POSITIVE_INFINITY){return this.isFull&&!e.isCancelled?C(this.#e,t,e,this):(this.enter(),Promise.resolve())}onWake(e){let t=this.#r.add(e);return this.#s??=this.#i(),()=>{this.#r.remove(t),this.enter(),!(this.#r.size>0)&&(this.#s?.cancel(),this.#s=void 0)}}#i(){return this.#e.setTimer(()=>{if(!this.#n())this.#s=this.#i();else for(let e of this.#r.toArray())e()},ww)}};import{channel as vw}from"node:diagnostics_channel";var qt=class{count=0;#e;#t;constructor(e,t){this.#e=vw(Za[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=Rw(e());this.#e.publish(t);try{let r=this.#t?.record(t);r!==void 0&&Promise.resolve(r).catch(o=>Xc("record",o))}catch(r){Xc("record",r)}}},Bs=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;#e;#t;constructor(e,t){this.#t=t,this.hasSpans=e!==void 0,this.#e=e,this.rounds=new qt("round",e),this.grants=new qt("grant",e),this.refusals=new qt("refusal",e),this.extensions=new qt("extension",e),this.losses=new qt("loss",e),this.releases=new qt("release",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,held:e}}span(e,t){let r=this.#e;return r===void 0?t():new Promise(o=>{let s,i=()=>(s===void 0&&o(s=t()),s),a=c=>i().then(()=>Xc("span",c),()=>{});try{let c=r.span({...e,resources:[...e.resources]},i);Promise.resolve(c).then(()=>{i()},a)}catch(c){a(c)}s===void 0&&this.#t.defer(i)})}};function Rw(n){let e="verdicts"in n&&{verdicts:n.verdicts.map(t=>({...t}))};return{...n,resources:[...n.resources],...e}}function Xc(n,e){T("TIDELOCK_TELEMETRY",`Your telemetry.${n} threw, so some lock telemetry is missing. The locks aren't affected.`,k(e)?e.stack:q(()=>String(e)))}var Sw=31,Hs=class{#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(_f(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(_f(e)%this.#e.length):this.#r}#a(e){let t=[],r=0;for(let o=0;o<this.#e.length;o++){let s=(e+o)%this.#e.length,{health:i}=this.#e[s];i.isPreferred?g(this.#t,r)||(r++,t.push(s)):i.takeRetry()&&t.push(s)}return g(this.#t,r)?t:this.#r}};function _f(n){let e=0;for(let t=0;t<n.length;t++)e=e*Sw+n.charCodeAt(t)|0;return e>>>0}var _w=500,Cw=3e4,Ws=class{#e;#t=_w;#n;#r=0;#o;constructor(e){this.#e=e}onAnswer(e,t,r){let{batchers:o,quorum:s,prefix:i,world:a}=this.#e;if(ae(a))return;let c=Co(e);c!==void 0&&s.mayBeSilent>0&&Gl(c)&&Fc(i,`locks the same names on ${o[t].instance.name} alone`),this.#n??=r+this.#t,!(r<this.#n)&&(this.#n=r+this.#t,this.#t=Math.min(2*this.#t,Cw),this.#e.maySendInBackground()&&o.every(Ew)&&this.#s())}onReconnect(){this.#r++,this.#o=void 0}async#s(){let{batchers:e,clientId:t,world:r}=this.#e,o=++this.#r,s=r.monotonicMs(),i=e.map((c,l)=>`${t}.${o}.${l}`),a=await Promise.all(e.map((c,l)=>{let d=xw(i[l],this.#i(l));return new Promise(u=>c.send(d,u)).then(Tw)}));for(let[c,l]of a.entries()){let d=i.indexOf(l?.previousRequestName??"");d>=0&&d!==c&&Pm([d,c].map(u=>e[u].instance.name))}o===this.#r&&(a.every(c=>c!==void 0)?this.#a({replies:a,tookMs:Math.ceil(r.monotonicMs()-s)}):this.#o=void 0)}#i(e){if(this.#o===void 0)return;let{replies:t,tookMs:r}=this.#o.latest;return{readAtMs:t[e].serverTimeMs-r,mayBeSilent:this.#e.quorum.mayBeSilent,identities:t.map(({identity:o})=>o)}}#a(e){let t=this.#o?.first,r=t?.replies.every(({identity:o},s)=>o===e.replies[s].identity)?t:e;this.#o={first:r,latest:e};for(let[o,{list:s}]of e.replies.entries())s!==void 0&&s.readAtMs>r.replies[o].serverTimeMs+r.tookMs&&this.#c(e,s)}#c({replies:e},{identities:t,mayBeSilent:r}){let{batchers:o,quorum:s,prefix:i}=this.#e,a=o.filter((l,d)=>t.includes(e[d].identity));if(a.length>s.mayBeSilent+r)return;let c=a.map(({instance:l})=>l.name).join(", ");Fc(i,`uses ${t.length} servers, and shares only ${c} with this one`)}};function Ew({isSharded:n,health:e,instance:t}){return!(n||e.isStalled||e.isReconnecting||t.isClosed?.()===!0)}function xw(n,e){let t=e===void 0?"none":[e.readAtMs,e.mayBeSilent,...e.identities].join(",");return{script:"identify",keys:[],args:[n,t]}}function Tw(n){if(!A(n,"identified"))return;let[e,t]=[M(n,"identity")??"",M(n,"previous_request")??""],[r,o,...s]=(M(n,"list")??"").split(","),i=s.includes(e)?{readAtMs:Number(r),mayBeSilent:Number(o),identities:s}:void 0;return{identity:e,serverTimeMs:V(n,"now_ms"),previousRequestName:t,list:i}}function Cf({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0},overlapMs:af,protectedTtlMs:n,limits:Fr,...e}}var Mw=16;function Ef(n,e,{profile:t,without:r},o){let s=_d(e),i=zt(n.length,e.tolerate,e.quorum);Pw(n),s.waitForDisk&&Aw(n);let a=Cf(s,r),c=n.length===1,l=cf(s,{...a,isAlone:c}),[d,u]=[new Nt,new Yn],m=new Ds(s.world),f=new Nt(ne=>s.world.defer(ne)),{spareAfterMs:p}=s,y=Lw(s,t.layout,l),R=Gc(y,"PUBLISH"),x=Gc(y,"SPUBLISH"),W=new co(s.world,s.processLabel,{hasSingleServer:c}),be=new _s(W.clientId),tt=n.map((ne,or)=>new qs(ne,{...t,scripts:a.scripts??t.scripts,tags:be,limits:a.limits,slots:a.slots,restartPolicy:l,setup:String(s.protectedTtlMs),checklist:ff(e,n,t.api),...o,callPrefixes:ne.isCluster===!0?x:R,prefix:s.prefix,world:s.world,sharedTimer:m,timeoutMs:P(s,s.ttlMs),spareAfterMs:p,instanceIndex:or,endOfTick:d,endOfTurn:f,merger:u})),nt=()=>Oe(i,tt.filter(({health:ne})=>ne.isStalled).length);return Ow({settings:s,quorum:i,batchers:tt,hasCluster:n.some(({isCluster:ne})=>ne===!0),allInstances:[...tt.keys()],instanceSelector:new Hs(tt,{quorum:i,endOfTurn:f,hasSpares:p>0}),endOfTick:d,endOfTurn:f,cancellations:new Dr,renewalCancellations:new Dr,sharedTimer:m,throttle:new Br(s.world,a.limits.rounds,nt),inspections:new Br(s.world,Mw,nt),values:W,tokenHints:new Ms(s.world),reporter:new Bs(s.telemetry,s.world),profile:t,safeguards:a,restartPolicy:l})}function Ow(n){let{batchers:e,quorum:t,values:r,settings:o,restartPolicy:s,cancellations:i}=n,{prefix:a,world:c}=o,l=()=>s.mode!=="nothing"&&!i.isClosed,d={batchers:e,quorum:t,clientId:r.clientId,prefix:a,world:c,maySendInBackground:l};return{...n,overlapCheck:e.length>1?new Ws(d):void 0}}function Lw(n,e,t){let{counterIdleMs:r,tombstoneMs:o,waitForDisk:s,maxTtlMs:i}=n,a=s?P(n,i):void 0;return{layout:e,restartPolicy:t,counterIdleMs:r,tombstoneMs:o,diskTimeoutMs:a}}function ht({batchers:n}){for(let e of n)e.flush()}function Y({batchers:n,quorum:e}){return Oe(e,n.filter(({instance:t})=>t.isClosed?.()===!0).length)}function Vt({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].health.isReconnecting&&t++;return Oe(e,t)}function Us({batchers:n}){let e=0;for(let t=0;t<n.length;t++)e+=n[t].reconnectCount;return e}function Gs({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function Aw(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function Pw(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var xe=[],Iw={kind:"spare"},Zc=[{kind:"decide"}],Tf={kind:"asked"},Mf={kind:"raising"},Jc={kind:"confirmed"},Nw={kind:"surplus"};function Of(n,e=[]){let t=new Array(n.instances).fill(Tf);for(let r of e)t[r]=Iw;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function $s(n,e){switch(e.kind){case"vote":return qw(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return Fw(n,e.instance,e.vote,e.elapsedMs);case"time-out":return Dw(n,e.afterMs,e.elapsedMs);case"ask-spares":return zc(n)?el(n):[n,xe];case"cancel":return zc(n)?js(n,!1):[n,xe];case"release":return[n.phase==="won"?Pf(n,"released"):n,xe]}}function Hr(n){return n==="lost"||n==="released"}function Lf(n){return Ys(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function Qs(n){return Ys(n.instanceStates,({kind:e})=>e!=="spare")}function Xn(n){return n.kind==="against"&&n.vote.kind==="held"}function qw(n,e,t,r){let o=n.instanceStates[e];if(!Ww(o))return[n,Hr(n.phase)&&t.kind==="granted"?xf(n,e):xe];if(t.kind!=="granted")return cn(ln(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return cn(ln(n,e,t),r);case"raising":case"won":return Vw(n,e,t.token,r);case"lost":case"released":return[ln(n,e,{kind:"against",vote:t}),xf(n,e)]}}function Vw(n,e,t,r){if(t===n.token)return cn(ln(n,e,Jc),r);if(t>n.token)return cn(ln(n,e,Nw),r);let[o,s]=cn(ln(n,e,Mf),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function Fw(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,xe];let o=t.kind==="granted"?Jc:{kind:"against",vote:t};return cn(ln(n,e,o),r)}function Dw(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return cn(tl(n,o),t)}function cn(n,e){return zc(n)?e>=n.rule.budgetMs?js(n,!0):n.phase==="voting"?Bw(n):Af(n):[n,xe]}function Bw(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return g(e,t+r+o)?g(e,t)?Hw(n,s):r===0?el(n):[n,xe]:js(n,!1)}function Hw(n,e){let t=n.instanceStates.slice(),r=[];for(let c=0;c<t.length;c++){let l=t[c];l.kind==="granted"&&(t[c]=l.token===e?Jc:Mf,l.token<e&&r.push({kind:"raise",instance:c,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=Af({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function Af(n){let{rule:e}=n,t=Ks(n,"confirmed");if(g(e,t))return[Pf(n,"won"),Zc];let r=t+Ks(n,"raising")+Ks(n,"asked");return g(e,r)?[n,xe]:g(e,r+Ks(n,"spare"))?el(n):js(n,!1)}function el(n){let e=Ys(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,xe];let t=n.instanceStates.map(r=>r.kind==="spare"?Tf:r);return[tl(n,t),e.map(r=>({kind:"ask",instance:r}))]}function js(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=Ys(n.instanceStates,c=>s==="all"&&c.kind!=="spare"||s==="granted"&&Uw(c)).map(c=>({kind:"release",instance:c}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function xf(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:xe}function Ww(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function zc(n){return n.phase==="voting"||n.phase==="raising"}function Uw(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function Ks(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function Ys(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function ln(n,e,t){let r=n.instanceStates.slice();return r[e]=t,tl(n,r)}function tl({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function Pf({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function Wr({safeguards:n,settings:e},t){return n.drift?xn(t,e.clockRateBound):0}var Ft=class{phase="voting";token=0;instances=[];#e=0;accepts(e,t){return this.instances.length===0?!0:this.phase!=="released"&&t===this.#e&&!this.instances.includes(e)}add(e,t,r){this.#e=t,this.instances.push(e),r&&(this.phase="won",this.token=t)}replayInto(e){let t={kind:"granted",token:this.#e},r=e;for(let o of this.instances)[r]=$s(r,{kind:"vote",instance:o,vote:t,elapsedMs:0});return this.phase==="released"?$s(r,{kind:"release"})[0]:r}},Xs=class n{budgetMs;tookMs=0;#e;#t;#n;#r=new Ft;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:c}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:re(e.settings.world),ttlMs:s,driftMs:Wr(e,s)};let l=s-this.#n.driftMs-Math.max(o,1),d=i&&s>c?Math.min(l,c/2):l;this.budgetMs=a?d:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return ye(this.#n.since,re(this.#e.settings.world))}get phase(){return this.#r.phase}get token(){return this.#r.token}get roundIfStarted(){return this.#r instanceof Ft?void 0:this.#r}get isUnanimous(){return this.#r instanceof Ft&&this.#r.instances.length===this.#t.instancesToAsk.length}startReducer(){return this.#r instanceof Ft&&(this.#r=this.#r.replayInto(this.#o())),this.#r}countVote(e,t){let r=this.#r;if(r instanceof Ft&&t.kind==="granted"&&r.accepts(e,t.token)){let o=r.phase==="voting"&&g(this.#e.quorum,r.instances.length+1);if(o&&(this.tookMs=this.elapsedMs),!o||this.tookMs<this.budgetMs)return r.add(e,t.token,o),o?Zc:xe}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=$s(this.startReducer(),e);return this.#r=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockReleased(){this.#r instanceof Ft&&this.#r.phase==="won"?this.#r.phase="released":this.step({kind:"release"})}acceptHandOver(e,t){let r=this.startReducer(),{instanceStates:o}=r,s=[...e].filter(([,{value:m,token:f,slot:p}])=>m===this.claim.value&&p===t?.slot&&f>0),i=s.filter(([,{token:m}])=>m===s[0]?.[1].token);if(!o.every(m=>m.kind==="spare"||Xn(m)))return;let a={...this.#t.request,claim:{...this.claim,...t}},c=new n(this.#e,{...this.#t,request:a,instancesToAsk:Qs(r)}),{lease:l}=c,d=Math.min(...i.map(([,m])=>m.waitedMs)),u=vd(this.#n.since,d,l.since,this.#e.settings.clockRateBound);c.#n={...l,since:u};for(let[m,{token:f}]of i)c.countVote(m,{kind:"granted",token:f});if(c.phase==="won"){for(let[m,f]of o.entries())f.kind==="against"&&!i.some(([p])=>p===m)&&c.countVote(m,f.vote);return c}}#o(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing";return Of({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#s())}#s(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};var zn=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=Tn(this.#t,re(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-ye(this.#t.since,re(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=re(this.#e);return Tn(e.lease,t)>Tn(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var zs=class{deadline;token;#e;constructor({settings:e,quorum:t},r){this.deadline=new zn(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#t({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=i=>A(i,"lost")?o:void 0;return{...Sn(r,e),fallback:s}}confirmation(){let{keyTtlMs:e,remainingMs:t}=this.deadline;return t>0?this.#t({ttlMs:e,token:this.token,action:"assert"}):void 0}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;return r>0?od(e,t,this.token):void 0}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?dd(t,r.ttlMs):F(t,"waiters",r.ttlMs)}#t(e){let t=r=>{let o=fd(r);if(o===void 0||this.deadline.remainingMs===0)return;let{untilMs:s,why:i}=o,a=i==="failback"||i==="replaced";return s!==e.insistsOn&&(!this.#e||a)?this.#t({...e,insistsOn:s}):void 0};return{...id(this.deadline.claim,e),fallback:t}}};function pt(n){return typeof n=="number"?n:Array.isArray(n)&&n[0]==="released"?Number(n[1]):void 0}function If(n,e,t){let r=pt(e);if(r!==void 0)return{instance:n,kind:r===t?"released":"gone"};if(k(e))return{instance:n,kind:"down",cause:e};let o=Array.isArray(e)?U(e[1]):void 0;return{instance:n,kind:"down",cause:new Error(o??"unexpected answer")}}function Nf(n){return A(n,"released")?Number(M(n,"subscribers")??0):0}function qf(n){if(!A(n,"released"))return;let e=M(n,"server");if(e!==void 0)return{holderToken:V(n,"holder_token"),counter:V(n,"counter"),server:e}}var Zs=class{wasAcquireResent=!1;undoRequest;extraReleases=[];#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){return!Oe(this.#e.quorum,this.#r.filter(e=>e!==void 0).length)}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=pt(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.extraReleases.push(e),this.send(e,this.undoRequest??F(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+P(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};var Vf=3,ue=class n{claim;ballot;#e;#t;dueAtMs=0;timerLink;lastAnswerMs=0;#n=0;#r=Vf;#o;#s;#i;#a;#c;#l;#d=(e,t)=>{this.#t.onAnswer?.(e,t);let r=this.#t.request.isAcquisition?Ae(e):So(e);r.kind==="held"&&(this.#l??=new Map).set(t,{...r,value:Co(e)}),this.#l!==void 0&&!Cn(r)&&(this.lastAnswerMs=this.ballot.elapsedMs),this.#t.request.isAcquisition?this.#p(t).onVote(r):this.#e.batchers[t].noteGracePeriod(e),this.#_(t,r,!1),this.#e.overlapCheck?.onAnswer(e,t,this.lease.since.monotonicMs)};constructor(e,t,r=new Xs(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:D(e.settings)});return await r.run(),r}get lease(){return this.ballot.lease}get round(){return this.ballot.startReducer()}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:Qs(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new Zs(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){let e=[...this.#l?.values()??[]].filter(({value:s})=>s!==void 0),t=({value:s})=>e.filter(i=>i.value===s).length,[r]=e.toSorted((s,i)=>t(i)-t(s));if(r?.value===void 0)return;let o=this.ballot.elapsedMs-this.tookMs;return bn(r.value,r.pttlMs<0?-1:Math.max(0,r.pttlMs-o))}get rivalValues(){return[...this.#l?.values()??[]].map(({value:e="",by:t})=>t===void 0?e:"")}get expectsAnswer(){return this.round.instanceStates.some(({kind:e},t)=>Js(e)&&this.#p(t).isResponsive)}onWake(e){return this.#a=e,()=>{this.#a=void 0}}get verdicts(){return this.#e.batchers.map(({instance:e},t)=>tn(e,xd(this.round,t)))}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t;this.#i=e,o.isAcquisition&&this.#e.throttle.enter();for(let i=0;i<r.length;i++)this.#u(r[i]);this.#c=t?.onCancel(()=>this.#m());let s=r.length<this.#e.quorum.instances;this.#C(this.lease.since.monotonicMs,s)}#u(e){this.#e.batchers[e]?.send(this.#t.request,this.#d,this)}acceptHandOver(...e){let t=this.#s===void 0?this.ballot.acceptHandOver(...e):void 0;return t&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},t)}cancel(){this.#t.request.isAcquisition&&this.#m()}#m(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=F(this.claim,"waiters",this.#t.request.ttlMs)),this.#v(this.ballot.phase,this.ballot.step({kind:"cancel"})),this.#x()}onDue(){let{instanceStates:e,phase:t}=this.round;Hr(t)?this.#x():e.some(rl)?this.#f():this.#g()?this.#b():this.#h()}#f(){this.#v(this.ballot.phase,this.ballot.step({kind:"ask-spares"}))}#h(){let e=Math.round(this.ballot.elapsedMs);this.#v(this.ballot.phase,this.ballot.step({kind:"time-out",afterMs:e,elapsedMs:0}))}#k(){let e=()=>(this.round.phase==="voting"||this.round.phase==="raising")&&!this.expectsAnswer;e()&&this.round.instanceStates.some(rl)&&this.#f(),e()&&this.#y()&&this.#h()}#y(){let{phase:e,instanceStates:t}=this.round,r=o=>o.kind==="against"?e==="voting"&&(o.vote.kind==="held"||o.vote.kind==="lost"):o.kind!=="spare"&&!Js(o.kind);return this.ballot.elapsedMs>=(this.#t.patienceMs??0)&&g(this.#e.quorum,t.filter(r).length)}#g(){let{quorum:e,sharedTimer:t}=this.#e,{instanceStates:r}=this.round;if(this.#R()<an||t.isClosing||Gw(r)||this.#y())return!1;let o=r.filter(({kind:s},i)=>Js(s)?this.#p(i).mayAnswer(this.lease.since.monotonicMs):s!=="against");return g(e,o.length)}#p(e){return this.#e.batchers[e].health}#b(){let{settings:e,sharedTimer:t}=this.#e;this.dueAtMs=e.world.monotonicMs()+Math.min(this.#M(),this.#R()),t.add(this),!(Vt(this.#e)||this.#S())&&(++this.#n<this.#r||(this.#r*=2,this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:r},o)=>{r==="raising"?this.#w(o,this.round.token):r==="asked"&&this.#u(o)})))}#R(){let{request:e,maxReplyWaitMs:t}=this.#t,r=!e.isAcquisition&&this.#S()?Number.POSITIVE_INFINITY:t;return Math.min(r,this.ballot.budgetMs)-this.ballot.elapsedMs}#S(){return this.round.instanceStates.some(({kind:e},t)=>Js(e)&&this.#p(t).isBusyAheadOf(this.lease.since.monotonicMs))}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}createHolder(){return new zs(this.#e,this.ballot)}listInstancesWithoutLock(){return Lf(this.round)}onLockReleased(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockReleased(),this.#t.onReleased?.()}decline(){let e=F(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockReleased()}#_(e,t,r){let{ballot:o}=this;(t.kind==="granted"||t.kind==="held")&&this.#e.tokenHints.recordToken(t.token),this.#v(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),o.roundIfStarted!==void 0&&this.#k(),this.#a!==void 0&&!this.expectsAnswer&&this.#a(),this.#o?.delete(e)===!0&&(this.#o.size===0&&this.#e.sharedTimer.delete(this),t.kind!=="held"&&t.kind!=="granted"&&this.pendingReleases.releaseUnusedGrant(e))}onPossibleGrant(e,t){this.#t.onPossibleGrant?.(e),!(!this.#t.request.isAcquisition||!Hr(this.ballot.phase))&&Cn(Ae(t))&&this.pendingReleases.releaseLateGrant(e)}#v(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let i=0;i<t.length;i++){let a=t[i];a.kind==="decide"?(r.delete(this),this.#c?.(),this.#t.request.isAcquisition&&this.#e.throttle.leave(),this.#i?.()):a.kind==="ask"?(this.#u(a.instance),this.#C(o.world.monotonicMs(),!1)):a.kind==="raise"?this.#w(a.instance,a.token):Hr(e)?this.pendingReleases.releaseLateGrant(a.instance):this.#E(a.instance)}if(e!=="voting"||this.ballot.phase!=="raising")return;let s=this.round.instanceStates.some(rl);this.#C(o.world.monotonicMs(),s)}#w(e,t){this.#e.batchers[e]?.send(sd(this.claim,t),r=>this.#_(e,Ae(r),!0))}#E(e){let{instanceStates:t}=this.round,r=t[e],o=this.#n<Vf;if(!(o&&r!==void 0&&Xn(r))){if(!o||r?.kind!=="asked"||!t.some(Xn)){this.pendingReleases.releaseUnusedGrant(e);return}this.#o??=new Set,this.#o.add(e),this.#e.sharedTimer.add(this)}}#x(){if(this.#o!==void 0){this.#e.sharedTimer.delete(this);for(let e of this.#o)this.pendingReleases.releaseUnusedGrant(e);this.#o=void 0}}#C(e,t){let{settings:r,sharedTimer:o}=this.#e,s=this.#M();this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}#M(){return P(this.#e.settings,this.#t.request.ttlMs)}};function Gw(n){return n.some(Xn)&&n.some(Kw)}function Kw({kind:n}){return n==="granted"||n==="confirmed"||n==="surplus"}function rl({kind:n}){return n==="spare"}function Js(n){return n==="asked"||n==="raising"}function Ur(n,e){let t=e?.describeHolder(),o=t!==void 0||n.unavailableReason!=="queued"?n.waitedMs:Number.POSITIVE_INFINITY;return{holder:t,outage:Df(n,e)??$w(n,o)}}async function Ff(n,e){if(Df(n,e)!==void 0)return Ur(n,e);let{context:t,cancellation:r}=n,o=e?.describeHolder()??n.describeHolder(),s=n.keys[0],i=t.settings.world.monotonicMs(),{answers:a,failures:c}=await yr(t,{request:Ro(s),parse:Na,cancellation:r,awaitsSlowReplies:!1});if(r.throwIfCancelled(),!g(t.quorum,a.length)){let u=t.batchers.map((m,f)=>{let{health:p}=m,y=p.isBusyAheadOf(i)||!p.isStalledFor(m.restartRecordKeyFor(s.lock));return c[f]?.kind==="timed-out"&&y?void 0:c[f]});return{holder:o,outage:Bf(n,On(t,u))}}let[l]=Ia(a,t.quorum),d=o??(l&&bn(l.value,l.remainingMs));return d===void 0?Ur(n,e):{holder:d,outage:void 0}}function Df(n,e){return e?.describeOutage?.()??n.describeOutage()}function $w(n,e){let{context:t,options:r,unavailableReason:o,verdicts:s}=n;if(o==="too-late")return;let i=t.batchers.map(({health:a},c)=>r.waitMs===0&&s[c]?.kind!=="unanswered"?s[c]:a.describeFailure(e)??s[c]);return Bf(n,On(t,i))}function Bf({context:n},e){return g(n.quorum,e.filter(ua).length)?void 0:e}var yt={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},ei=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#c(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#l(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new ol(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#c(r.resources)){this.#a(e,r),this.#l(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#l(r),r.grantTurn(yt))}#c(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#l(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},ol=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};var ti=class{wakeFlag=new No;#e;#t;#n;#r;#o;#s="";#i=0;constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}get lastReleasedValue(){return this.#s}forgetWakeUps(){this.wakeFlag.clear(),this.#i=0}wakeOnDuplicateRelease(){this.#s="",this.#i>0&&this.wakeFlag.set()}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#a(t):r.every(o=>e.isOpen(o))&&this.#c())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(a=>a.kind==="held"&&(a.by!==void 0||a.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#a(t),(t===void 0||o)&&this.#o===void 0&&this.#c()].filter(a=>a!==!1);if(s.length===0)return!1;let i=[...e.keys()].filter(a=>e[a]?.kind==="held");return await Promise.all(s.map(a=>a.ready(r,i))),s.some(({isConfirmedByQuorum:a})=>a)}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#a({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#c(){let e=t=>{t===this.#s?this.#i++:this.wakeFlag.set(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var Qw=100,jw=100,me=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],turn:o}={}){let{services:s,keys:i,options:a}=e;this.caller=e,this.context=e.context,this.channels=[...i.map(({channel:c})=>c),...r],this.localQueueNames=i.map(({resource:c})=>c),this.waiter=new ti(s,{ttlMs:a.ttlMs,channels:this.channels,queue:t}),this.setTurn(o??(a.waitMs===0?yt:void 0))}get turn(){return this.#e??yt}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{queueEntry:o}=this.waiter;if(this.waiter.forgetWakeUps(),o!==void 0)return o.createRound(this.claimOf(e),r);let s=this.buildRequest(e),{instancesToAsk:i=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=s;return new ue(this.context,{...r,...s,instancesToAsk:i})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),j)+jw))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||Y(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){let{caller:e,context:t}=this;return(e.options.waitMs>0&&this.needsHolderQuery&&!Y(t)?Ff:Ur)(e,this.findLocalBlocker())}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get needsHolderQuery(){return this.context.batchers.some(({isSharded:e})=>e)}findLocalBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}get maxRetryDelayMs(){return j}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:go(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,c=Math.min(Qw,o.remainingWaitMs()/2);for(;a();c=j){let l=Math.min(c,i());await C(this.context.settings.world,l,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===yt||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,_e(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&Vt(this.context))return e.awaitReconnect(()=>Ur(e,void 0));let{verdicts:s,unavailableReason:i}=e,a=e.splitVotes.count>0,c=!a&&(i==="behind"||s.some(({kind:d})=>d==="held"));if(c&&await t.subscribeToReleases(s))return;e.isRefusedWithoutHolder(t.lastReleasedValue)&&t.wakeOnDuplicateRelease();let l=s.flatMap(d=>d.kind==="held"&&d.pttlMs>=0?[d.pttlMs]:[]);await e.pause({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:c&&t.isSubscribedToReleases?l:void 0,maxMs:o,retryDelayMs:r})}#i(e){let t=nd(this.caller.keys,e,this.caller.context.values.nextName());for(let r of this.context.batchers)r.send(t,()=>{})}};var Yw=3,ni=class extends me{localQueueNames=[];keepsTurnWhileHeld=!1;#e;constructor(e,t){super(e),this.#e=t,e.splitVotes.allowRechecks(Yw)}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{value:uo(e),slot:r}};return{request:ba(s,{action:"adopt",ttlMs:t,tombstoneMs:o},this.#e),undo:{...ba(s,{action:"undo",ttlMs:0,tombstoneMs:o},this.#e),retryForMs:t},instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<bt(t))&&!(e.some(({kind:o})=>o==="granted")&&this.caller.splitVotes.spendRecheck()))throw new L({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};var Xw=2e3,sl=500,zw=2;function Zw(n,{resource:e}){return{queueKey:ie(`${n}line:`,e).lock,livenessKey:ie(`${n}alive:`,e).lock}}var ri=class extends me{#e;#t;#n=0;#r;#o=0;#s;constructor(e){let t=e.keys.map(r=>Zw(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:yt}),this.#e=t,this.#t=e.context.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.forgetWakeUps();let r=await this.#i();if(e.cancellation.throwIfCancelled(),r)return!0;e.unavailableReason="behind";let o=e.splitVotes.hasRechecksLeft&&e.options.waitMs===0;return e.splitVotes.record(o,this.#o,!1),!1}createRound(e,t){let r=this.caller.remainingReplyWaitMs(this.#s);return this.#s=void 0,super.createRound(e,{...t,maxReplyWaitMs:r})}get needsHolderQuery(){return this.caller.unavailableReason==="behind"||super.needsHolderQuery}get maxRetryDelayMs(){return this.caller.splitVotes.hasRechecksLeft?Math.min(this.#o,sl):sl}async#i(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<sl)return!0;let t=await this.#c(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,this.#o=this.context.settings.world.monotonicMs()-e,o?this.caller.splitVotes.spendRecheck():(this.caller.splitVotes.allowRechecks(zw),t=await this.#c());let{quorum:s}=this.context,i=!g(s,t.length)||g(s,t.filter(({aheadCount:a})=>a===0).length);return this.#r=i?e:void 0,i}cleanUp(e){super.cleanUp(e);let t=this.#a(e?"leave":"give-up");for(let r of this.context.batchers)r.send(t,()=>{})}#a(e){return rd(this.#e,e,{waiter:this.#t,ticket:this.#n,lifeMs:Xw})}async#c(){let{caller:e,context:t}=this,r=this.#s??t.settings.world.monotonicMs(),{answers:o,failures:s}=await yr(t,{request:this.#a("stay"),ttlMs:e.options.ttlMs,maxReplyWaitMs:e.remainingReplyWaitMs(r),cancellation:e.cancellation,parse:ev,isEnough:i=>Jw(i,t.quorum)});if(this.#s=g(t.quorum,o.length)?void 0:r,this.#s===void 0||e.timeUntilDeadlineMs(r)>0)return o;throw e.cancellation.throwIfCancelled(),e.attempts++,e.createError({holder:void 0,outage:On(t,s)})}};function Jw(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return g(e,t)||g(e,n.length-t)}function ev(n){if(!A(n,"place"))return;let[e,t]=[V(n,"ahead"),V(n,"ticket")];return e>=0&&t>=0?{aheadCount:e,ticket:t}:void 0}var Hf=1e3,oi=class extends me{#e;constructor(e){super(e);let{world:t}=e.context.settings;this.#e={kind:"waiting",ticket:t.nowMicros(),durationMs:Hf,endsAtMs:t.monotonicMs()+Hf}}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();o>=this.#e.endsAtMs&&this.#t(e,o);let s=this.#e;if(s.kind==="waiting")return super.buildRequest(e);let i={ticket:s.ticket,reservation:s.reservation.value};return{request:wo({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,i)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#n()}#t(e,t){this.#n();let r=this.#e,o=2*r.durationMs;this.#e={kind:"gathering",ticket:r.kind==="gathering"?this.context.settings.world.nowMicros():r.ticket,reservation:{resources:this.caller.keys,value:mo(e)},durationMs:o,endsAtMs:t+o}}#n(){if(this.#e.kind==="waiting")return;let{reservation:e,ticket:t}=this.#e,r=vo(e,t),o=F(e,"waiters",this.caller.options.ttlMs);for(let s of this.context.batchers)for(let i of[r,o])s.send(i,()=>{})}};function Dt(n,e,t){n?.send(F(e,"waiters",t),()=>{})}var Zn=class extends me{keepsTurnWhileHeld=!1;member;isFollower=!1;#e;constructor(e,t,r){super(e,r),this.#e=t}awaitTurn(){let{group:e}=this.#e;if(e===void 0)return!0;this.member??=this.joinGroup(e);let t=this.member,r=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(t.isAdmitted&&t.isLeader),this.isFollower||this.waiter.reuseSubscription(),t.isAdmitted);return this.setTurn(t),t.isAdmitted?r():this.waitInProcess(()=>t.isAdmitted,t).then(r)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findLocalBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){super.onFinished(e),this.#e.leave()&&this.onLastCallerFinished?.(e!==void 0)}};var tv=3,il=1e3,nv=16,si=class{#e="unlimited";trySpend(){return this.#e===0?!1:(this.#e!=="unlimited"&&this.#e--,!0)}recordRefusal(){this.#e=0}recordGrant(){this.#e!=="unlimited"&&(this.#e+=nv)}},ii=class extends Zn{#e;#t;#n=0;#r={kind:"racing"};constructor(e,t){let r=t.enter(e,e.resources);super(e,r),this.#t=r.state,this.#e=e.context.settings.world.nowMicros()}joinGroup(e){return e.join(t=>this.#t.trySpend()||t)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#r.kind==="reserving"&&this.#s(this.#r,"nobody"),{request:ed({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(e){let{keys:t}=this.caller;if(!this.waiter.isSubscribedToReleases||this.#n<tv||t.length>1)return;this.#r.kind==="reserving"&&this.#o(this.#r);let r={resources:t,value:mo(e)},o=this.context.instanceSelector.selectForQueue(t[0].lock);this.#r={kind:"reserving",claim:r,instances:o};let s={ticket:this.#e,reservation:r.value},i=wo(r,il,this.context.tokenHints.highest,s);this.#i(o,i,{onPossibleGrant:a=>Dt(this.context.batchers[a],r,il)}),ht(this.context)}onRefused(e){e.some(({kind:t})=>t==="held")&&this.#n++,this.#t.recordRefusal()}cleanUp(e){e&&this.#t.recordGrant(),this.#r.kind!=="racing"&&(this.#o(this.#r),this.#s(this.#r,"waiters"))}#o({claim:e,instances:t}){this.#i(t,vo(e,this.#e))}#s({claim:e,instances:t},r){this.#i(t,F(e,r,il))}#i(e,t,r){for(let o of e)this.context.batchers[o]?.send(t,()=>{},r)}};var rv=20,ov=5;function Kr({channel:n},e){return`${n}:to:${e}`}function ai({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],n.clientId],i=Kr(o,s);return{inbox:i,onOrphanedGrant:(a,c)=>n.onOrphanedGrant(o,a,c),createEntry:a=>{let c=e.settings.world.nowMicros();return new Gr(n,{keys:o,client:s,inbox:i,ticket:c,ttlMs:t.ttlMs,wake:a})}}}var Gr=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,c=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let l=ka(e,i,o.highest,this.#c()),d=this.services.releaseFeed.followRequest(a),u=()=>this.services.unreleasedLocks.delete(e.value);return this.#e=c,this.lastRound=new ue(this.context,{...t,request:l,instancesToAsk:c,onAnswer:d,onReleased:u}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=Rt(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,ov):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=ko(r.claim,this.#c());t.clear();for(let a of o)this.context.batchers[a]?.send(i,c=>{pt(c)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,P(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}e&&this.services.unreleasedLocks.add(t.claim.resources[0].lock,t.claim.value);let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(ko(t.claim,this.#c()),()=>{}),e||Dt(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=F({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,g(r,this.grants.size)?i():this.#o??=o.world.setTimer(i,rv)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#c(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};var sv=100,ci=class extends me{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0;super(e,{queue:s?ai(e):void 0,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?sv:0),j)}findBlocker(){let e=this.findLocalBlocker();return{holder:e?.describeHolder(),outage:e?.describeOutage?.()}}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var li=class{#e=new Map;findGrant(e){return this.#e.get(e)?.grant}holdBack(e,t){this.#e.set(e,t),e.group.admitWaiting(),e.group.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=t.grant.ballot;return o+(r-o)*.25-s}claim(e){let t=this.findGrant(e);return t!==void 0&&t.ballot.elapsedMs>=t.ballot.budgetMs&&this.release(e),this.#e.delete(e)?t:void 0}release(e){this.findGrant(e)?.decline(),this.#e.delete(e)}takeFromYounger(e,t){let r=e;for(let s of this.#e.keys())s.rank>r.rank&&(r=s);let o=this.#e.get(r);if(!(r===e||o===void 0))return iv(t,o.terms)?this.#e.set(e,o):o.grant.decline(),this.#e.delete(r),r.stepBack(),o.grant.claim.slot}};function iv(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var av={kind:"free"};function di(n){if(A(n,"permits"))return{hasOlderClient:M(n,"clients")==="older",permits:n.slice(2).map(cv)}}function cv(n){if(n==="0")return av;let[e,t]=n.split("=");return{kind:"taken",remainingMs:e==="-1"?void 0:Number(e),ownName:t}}var lv=64,ui=class{count;areShort=!1;nextFreeInMs=j;hasFoundFree=!0;heldBack=new li;#e;#t;#n;#r;#o;#s=[];#i=new Map;#a;#c;constructor({services:e,resources:t,options:r}){this.count=r.permits,this.#e=e,this.#t=t[0],this.#n=r.ttlMs,this.#r=r.waitMs>0,this.#o=[...new Array(this.count).keys()],this.#a=[...this.#o]}get hasFree(){return this.#a.length>0}get isScanning(){return this.#c!==void 0}keysOf(e){return this.#s[e]??=st(this.#e.context.settings.prefix,this.#t,e),this.#s[e]}takeFree(){return this.hasFree?this.#a.splice(this.#m(this.#a.length),1)[0]:void 0}guess(){return this.#m(this.count)}release(e,t,r){Dt(this.#e.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#n)}abandon(e){this.#i.size<lv&&this.#i.set(wt(e),e)}scan(){return this.#r&&(this.#a=[]),this.#c??=this.#u().then(e=>{let{votes:t}=this.#e.context.quorum,r=this.#o.map(o=>e.map(s=>s[o]).sort((s,i)=>s-i)[t-1]??j);this.#c=void 0,this.#a=this.#o.filter(o=>r[o]===0),this.hasFoundFree=this.hasFree,this.nextFreeInMs=Math.min(j,...r.filter(o=>o>0))}),this.#c}scanForAbandoned(){if(this.#i.size===0)return;let{cleanUps:e}=this.#e,t=this.#u().then(()=>e.delete(t));e.add(t)}sweepAbandoned(){let{context:e}=this.#e;for(let t of this.#l().values()){let r=F({resources:this.#d(),value:t},"sweep",0);for(let o of e.batchers)o.send(r,()=>{})}}#l(){let e=new Map(this.#i);return e.size>0&&ht(this.#e.context),e}#d(){return this.#o.map(e=>this.keysOf(e))}async#u(){let{context:e,clientId:t}=this.#e,r=this.#l(),o=await Mn(e,{request:bo(this.#d(),this.#r?t:void 0),ttlMs:this.#n,parse:(s,i)=>{let a=di(s);if(a!==void 0)return a.hasOlderClient&&(this.#e.olderClientSeenAtMs=e.settings.world.monotonicMs()),a.permits.map((c,l)=>{if(c.kind==="free")return 0;let d=r.get(c.ownName??"");return d!==void 0&&this.release(d,l,i),c.remainingMs??j})},isEnough:({length:s})=>g(e.quorum,s)});if(g(e.quorum,o.length))for(let s of r.keys())this.#i.delete(s);return o}#m(e){return Math.floor(this.#e.context.settings.world.random()*e)}};var dv=3e4,uv="The grace period is this long because a client has set maxTtlMs, or runs tidelock 0.1",mv="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",fv="The connection was reset before the first reply. Check whether Redis requires a password or TLS",Wf="That is this process. If these calls are nested, both need reentrant: true and the same Redlock object. Keep it in globalThis if your module is loaded more than once",hv="Its hash slot is moving to another node, and grants new locks again when that is finished";function Fe(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var $r=20;function gt(n,e){let t=n.map(r=>r.kind==="unrecovered"?{...r,kind:"quarantined",leftMs:$r}:r);return Fe(t,e)}function al(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function cl({quorum:n,restartPolicy:e}){let t=n.mayBeSilent===0?"use a majority of three independent servers":"let each server's grace period end before you restart the next",r=e.quarantinesNewServers?", but only without quarantineNewServers":"";return`To avoid this pause, ${t}. Or, if transactionFence guards all your writes or two holders would only waste work, restart: 'nothing' turns the grace period off${r}`}function mi(n,e,t){let r=Fe(n,e.quorum),o=n.flatMap(c=>c.kind==="down"?[c.cause]:[]);if(o.some(po))return[mv];if(o.some(lr))return[hv];let s=n.some((c,l)=>!t[l]?.hasRunScript&&pv(c));if(r===0)return s?[fv]:[];let i=al(n,r);return i!==void 0?[i]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(r/1e3)} s`,...r>dv?[uv]:[],cl(e)]}function pv(n){return n.kind==="down"&&pa(n.cause)?!0:n.connectionError!==void 0&&pa(n.connectionError)}var yv=128,gv=6e4;function Uf({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${n.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(c,l)=>n.onOrphanedGrant(r.keysOf(Rt(c)?.slot??0),c,l),createEntry:c=>new Qr(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:c},r)}}var Qr=class extends Gr{#e;#t;constructor(e,t,r){super(e,t),this.#e=r,this.listenToOlderHolders()}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#o(e.slot),super.createRound(e,t)}onMessage(e,t){this.#n(e,t,Rt(e))}#n(e,t,r){r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#o(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0),this.#t?.close()}async listenToOlderHolders(){let e=this.#e,{releaseFeed:t,onOrphanedGrant:r,olderClientSeenAtMs:o}=this.services;if(!(this.context.settings.world.monotonicMs()<o+gv)||this.#t!==void 0)return!1;let i=Math.min(e.count,yv),a=Array.from({length:i},(l,d)=>Kr(e.keysOf(d),this.params.client)),c=(l,d,u)=>this.#n(l,d,this.#r(l,a.indexOf(u)));return this.#t=t.subscribe(a,{onMessage:c,onMissedMessages:this.params.wake},(l,d,u)=>r(e.keysOf(a.indexOf(u)),l,d)),await this.#t.ready(this.params.ttlMs),!0}#r(e,t){if(e==="try"&&this.lastRound!==void 0)return{value:this.lastRound.claim.value,token:0,waitedMs:0,slot:t};let r=Rt(e);return r&&{...r,slot:r.slot??t}}#o(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var Gf=3,kv=128,bv=8,wv=3,fi=class extends Zn{#e;#t;#n;#r=0;#o=!1;constructor(e,t){let{resources:r,options:o}=e,s=[`${o.permits} permits of ${r[0]}`],i=t.enter(e,s),a=i.state;super(e,i,{queue:o.waitMs>0?Uf(e,a):void 0}),this.localQueueNames=s,this.#e=a}get#s(){return this.member&&this.#e.heldBack.findGrant(this.member)}awaitTurn(){let e=r=>r&&this.#s===void 0,t=super.awaitTurn();return typeof t=="boolean"?e(t):t.then(e)}onRefused(e){this.#n=e}async awaitRetry(){let e=this.#n;if(this.#n=void 0,this.#s!==void 0)return!0;if(this.isOutOfTime)return!1;let{hasWonTieBreak:t,count:r}=this.caller.splitVotes;if(e!==void 0&&t&&r<=wv)return!0;let o=e!==void 0&&(await this.#a(e)||await this.#u(e));return this.caller.cancellation.throwIfCancelled(),o||super.awaitRetry()}takeHandedOverLock(){return(this.member&&this.#e.heldBack.claim(this.member))??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,{heldBack:o}=this.#e;if(r===void 0||r.isLeader)return e;let s=o.holdBack(r,{grant:e,terms:t.options});if(await this.waitInProcess(()=>r.isLeader||this.#s!==e,r,s),t.cancellation.throwIfCancelled(),this.#s===e&&o.claim(r)===e)return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(await this.findBlocker())}onLastCallerFinished(e){e?this.#e.scanForAbandoned():this.#e.sweepAbandoned()}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=e.join(o=>(this.#t=void 0,t.areShort&&!o?!1:this.#f()||this.#h()||o&&!t.isScanning));return r.onWake(this.waiter.wakeFlag.set),r}claimOf(e){this.#t??=(this.member===void 0?this.#e.takeFree():void 0)??this.#e.guess();let t=this.#i?.offeredSlot??this.#t;return{resources:[this.#e.keysOf(t)],value:uo(e),slot:t}}cleanUp(e){if(this.member===void 0)return;this.#e.heldBack.release(this.member);let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#o&&!this.#e.hasFree&&r.waitingCount>0&&this.#y())}get#i(){let{queueEntry:e}=this.waiter;return e instanceof Qr?e:void 0}async#a(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#y(),!1):(t.areShort=!0,Fe(e,this.context.quorum)>0||!await(r?this.#c():this.#d(e))?(this.#r=0,this.#o=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#c(){if(this.#r++<Gf){let e=this.#g();if(this.#f())return!0;let t=new Promise(r=>this.waiter.wakeFlag.onWake(r));if(await this.#m(Promise.race([e,t])),this.#f())return!0;await this.#m(e)}return this.#f()?!0:this.#r<=kv&&(this.#h()||this.#l())}async#l(){if(this.caller.options.waitMs>0)return!1;for(let e=0;e<bv&&this.#e.hasFoundFree;e++)if(await this.#m(this.#g()),this.#h())return!0;return!1}async#d(e){let t=e.some(({kind:o})=>o==="timed-out"),r=()=>t?this.caller.timeUntilDeadlineMs():Number.POSITIVE_INFINITY;return this.#r++>=Gf||r()===0?!1:(await this.#m(this.#g(),r()),r()>0&&this.#h())}async#u(e){let t=g(this.context.quorum,e.filter(({kind:o})=>o==="held").length);if(this.isFollower||!t||this.caller.remainingWaitMs()<=0)return!1;let r=await this.waiter.subscribeToReleases(e);return await this.#i?.listenToOlderHolders()||r}#m(e,t=Number.POSITIVE_INFINITY){return this.caller.sleep(t,_e(e))}#f(){return this.#k(this.member&&this.#e.heldBack.takeFromYounger(this.member,this.caller.options))}#h(){return this.#k(this.#e.takeFree())}#k(e){return this.#t=e??this.#t,e!==void 0}#y(){this.#e.areShort||this.#g()}#g(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};var hi=class{resources;#e;#t=new Set;#n=new Se;#r;#o=0;waitingCount=0;constructor(e,t){this.#e=e,this.resources=t;let r=e.tryTakeTurn(t);r!==void 0?this.#s(r):e.waitForTurn(t,this.#n.whenOpen).then(o=>{o!==void 0&&this.#t.size>0?this.#s(o):o?.leave()}),e.openGroup(this)}get leader(){return this.#t.values().next().value}join(e){let t=new ll(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},ll=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};var jr=class{#e=new Map;#t;constructor(e){this.#t=e}enter(e,t){let r=e.options.waitMs>0?this.#n(e,t):this.#r(e,t);return r.callerCount++,r}#n(e,t){let{localQueue:r}=e.services,o=r.findOpenGroup(t),s=o&&this.#e.get(o);if(s!==void 0)return s;let i=new hi(r,t);return this.#o(i,e,i)}#r(e,t){let r=JSON.stringify(t);return this.#e.get(r)??this.#o(r,e,void 0)}#o(e,t,r){let o={state:this.#t(t),group:r,callerCount:0,leave:()=>--o.callerCount===0&&this.#e.delete(e)};return this.#e.set(e,o),o}};function dn({settings:n,cancellations:e,hasCluster:t},r,o){let s=Lo(r);e.throwIfClosed(s);let i=Ke(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let c=s[0]??"",l=a>0?[st(n.prefix,c,0)]:s.length===1?[ie(n.prefix,c)]:s.map(d=>ie(n.prefix,d));return t&&vv(l),i.signal?.throwIfAborted(),{resources:s,keys:l,options:i,asyncContext:Nn()}}function Kf({options:n,keys:e}){return!n.shared&&n.permits===0&&!n.fair&&e.length===1}var pi=class{#e=new jr(e=>new ui(e));#t=new jr(()=>new si);create(e,{keys:t,options:r,retryPolicy:o,transferTicket:s},i){let a=r.waitMs>0;if(s!==void 0)return new ni(e,s);if(o!==void 0)return new ci(e,o,i);if(r.permits>0)return new fi(e,this.#e);if(r.shared)return new ii(e,this.#t);if(r.fair)return new ri(e);if(t.length>1&&a)return new oi(e);let c=a&&!e.context.settings.waitForDisk;return new me(e,{queue:c?ai(e):void 0,turn:i})}};function vv(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>Ge(o)!==Ge(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var Rv=Symbol.for("opentelemetry.js.api.1"),Sv=Symbol.for("OpenTelemetry Context Key SPAN");function $f(n){let e=globalThis[Rv]?.context;return e===void 0?n():e.with(e.active().deleteValue(Sv),n)}function Qf(n,{at:e,hadEnded:t,run:r}){let{reporter:o}=n.context;if(!o.releases.hasListeners)return o.releases.count++,r();let s=({wasHeld:a})=>({was_held:a,token:n.holder.token}),i=ye(n.grant.lease.since,e);return o.span({operation:"release",resources:n.params.resources,describe:s},r).then(a=>(o.releases.report(()=>({kind:"release",...ul(n),hadEnded:t,heldMs:i,...a})),a))}function yi(n,e,t){let{reporter:r,settings:o}=n.context;r.extensions.report(()=>({kind:"extension",...ul(n),outcome:t,validityMs:n.checkDeadline(),tookMs:ye(e.lease.since,re(o.world)),verdicts:e.verdicts}))}function dl(n,{reason:e,lostAt:t,verdicts:r}){if(e==="released")return;let o=ye(n.grant.lease.since,t);n.context.reporter.losses.report(()=>({kind:"loss",...ul(n),reason:e,heldMs:o,verdicts:r}))}function jf({context:n,params:e}){ae(n.settings.world)||T("TIDELOCK_LOCK_LOST","A lock was lost, and another client acquired it before it was released, so their work may have overlapped with yours. To handle that, check the wasHeld that release() returns, or call using(), which throws LockLost. locks.counters.losses counts further losses.",`The first such lock was ${e.resources.join(", ")}.`)}function ul({params:n,grant:e,holder:t}){return{resources:n.resources,value:e.claim.value,token:t.token}}var Yf=[0,0,0,400,800,1600,Number.POSITIVE_INFINITY];async function un(n,e){n.ensureValid();let t=La(n.context.settings,e.ttlMs??n.holder.deadline.lease.ttlMs);return ml(n,t,e)}async function ml(n,e,t={}){n.ensureValid();let{settings:r,renewalCancellations:o,reporter:s}=n.context,i=Aa(r,e,t.minValidityMs);if(!n.mayExtend)return n.checkDeadline();let a=ye(n.grant.lease.since,re(r.world)),c=Math.min(e,Math.floor(n.params.maxHoldMs-a)),l=o.forSignal(t.signal===void 0?void 0:Pa(t.signal));l.throwIfCancelled();let d=n.upkeep.ensureCopier();for(let u=1;;u++){let m=_v(n,c,{minValidityMs:i,cancellation:l,patienceMs:Yf[u-1]}),f=()=>({outcome:m.isWon?"extended":"refused",token:n.token});if(await s.span({operation:"extend",resources:n.resources,describe:f},()=>m.run()),n.holder.deadline.extend(m.ballot))return Cv(n,m);n.ensureValid(),l.throwIfCancelled();let p=Ev(n,m),y=m.verdicts.some(({kind:R})=>R==="lost");if(n.state!=="held"||!y||u===Yf.length)throw p;d.copyTo(m.listInstancesWithoutLock())}}function _v(n,e,t){let{context:r,holder:o}=n;return new ue(r,{...t,request:o.extension(e,r.hasCluster),maxReplyWaitMs:Math.min(D(r.settings),o.deadline.remainingMs),instancesToAsk:r.allInstances,onPossibleGrant:s=>n.onPossibleGrant(s)})}function Cv(n,e){let{upkeep:t}=n;return n.latestRound=e,t.ensureNotifier().restartTimer(),t.ensureCopier().copyTo(e.listInstancesWithoutLock()),t.ensureConfirmer().schedulePoll(),yi(n,e,"extended"),n.checkDeadline()}function Ev(n,e){let{context:t,resources:r}=n,{verdicts:o}=e;if(o.filter(({kind:a})=>a==="lost").length>=bt(t.quorum))return n.markLost(o),yi(n,e,"lost"),n.lossRecord?.loss;let s=e.round.hasExceededBudget?"too-late":"refused";yi(n,e,s);let i=t.quorum.votes;return new E({resources:r,reason:s,verdicts:o,quorum:i,attempts:1,action:"extend"})}var xv=.5,Tv=6500,Mv=.25,Ov=5;function gi(n){let{world:e}=n.context.settings,t,r,o=!1,s=c=>{!o&&n.checkHeld()&&n.mayExtend&&(r=e.setTimer(()=>{i()},c))},i=async()=>{t??=new AbortController;try{await un(n,{signal:t.signal})}catch(c){if(c instanceof L)return}s(Xf(n.checkDeadline()))},a=e.monotonicMs()+Xf(n.checkDeadline());return n.upkeep.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function Xf(n){let e=Math.max(n*xv,Ov),t=n-Tv;return t>=n*Mv?Math.min(e,t):e}function zf(n,e){let{held:t}=n,{world:r}=t.context.settings;return new Promise((o,s)=>{let i,a=!1,c=()=>{a=!0,s(t.lossRecord?.loss)},l=t.upkeep.ensureNotifier().addListener(()=>{t.state!=="transferred"&&(i=r.setTimer(c,Ha,{keepsAlive:!0}))}),d=()=>{l(),i?.cancel()},u=f=>{try{t.state!=="transferred"&&n.ensureValid(),o(f)}catch(p){s(p)}d()},m=f=>{a&&t.lossRecord!==void 0?Lv(t.lossRecord.loss,f):n.signal.aborted&&t.state!=="transferred"&&fl(f,n.signal.reason),s(f),d()};e(n).then(u,m)})}function Jn(n){return e=>ge.run(e.held,()=>n(e))}function Lv(n,e){[..._r(e)].includes(n)||(n.cause??=e)}function fl(n,e){for(let t of _r(n)){if(!k(t)||t===e)return;if(t.cause===void 0){Reflect.set(t,"cause",e);return}}}async function ki(n,e,t={}){let[r]=await gr(n.context,hl(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function Zf(n,e,t){let r=await ki(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let o=await Av(n.context,hl(n,e,{}).resource),i=(await Promise.all(o.map(a=>ki(n,e,{slot:a})))).flatMap((a,c)=>a===void 0?[]:{...a,slot:o[c]});return i[0]&&{...i[0],holders:i}}async function Av(n,e){let{inspections:t,cancellations:r,settings:o}=n;await t.whenEntered(r.forSignal(void 0));try{r.throwIfClosed();let s=bo(Zl(o.prefix,e,hr)),i=await _t(n,{resource:e,action:"inspect",request:s,parse:di});return[...new Array(hr).keys()].filter(a=>i.some(({permits:c})=>c[a]?.kind!=="free"))}finally{t.leave()}}async function Jf(n,e,t){let{context:r}=n,o=N("token",t.token,0,md),s=hl(n,e,t),i=(await gr(r,s)).filter(c=>c.token===o);if(i.some(({readers:c})=>c>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:c,value:l})=>{n.findHeld(l)?.markLost();let d=Math.ceil(Math.min(c,oe))+r.restartPolicy.graceMs;return _t(r,{resource:e,action:"release",request:F({resources:[s],value:l},"waiters",0,d),parse:pt})});return(await Promise.all(a)).flat().includes(1)}function hl({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=Lo(e),{prefix:o}=n.settings;return t===void 0?ie(o,r):st(o,r,N("slot",t,0,hr-1))}var eh=1e4,Pv=1e3,Iv=1e4,bi=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=th,...a}=o,c={...a,waitMs:eh,signal:this.#n.signal};if(dn(e.context,t,c),e.shutdown.isDraining)throw e.shutdown.createRefusal([t]);this.#e=e,this.#t=t;let l=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",l,{once:!0});let d=()=>this.#s("close()");e.shutdown.elections.add(d),this.#r=$f(()=>this.#i(r,c,i)).finally(()=>{s?.removeEventListener("abort",l),e.shutdown.elections.delete(d)})}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return ki(this.#e,this.#t)}async resign(){let e=this.#o;this.#s("resign()"),!(e!==void 0&&ge.enclosing().includes(e.held))&&(await C(this.#e.context.settings.world,Iv,void 0,_e(this.#r)),this.#e.shutdown.isDraining||await e?.release())}async[Symbol.asyncDispose](){await this.resign()}#s(e){this.#n.abort(),this.#o?.held.askHolderToStop(`is about to be released: ${e} was called`)}async#i(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,c=await this.#e.campaign(this.#t,t,d=>a=this.#a(d,e)).then(()=>{},d=>i.isCancelled||Nv(d)?void 0:{error:d}),l=await a??c;if(this.#o=void 0,l!==void 0){try{r(l.error)}catch(d){th(d)}Y(this.#e.context)?await C(Ad(s.world),eh,i):await C(s.world,Pv,i)}}}async#a(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await Jn(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&qv(o)?void 0:{error:o}}}}};function Nv(n){return n instanceof L||n instanceof E&&n.isContention}function qv(n){return n instanceof L||n?.name==="AbortError"}function th(n){pe("TIDELOCK_ELECTION",`leader election: ${n instanceof Error?n.message:String(n)}`)}var Vv=6e4;async function oh(n,e,{periodMs:t,waitMs:r,...o},s){let{settings:i,cancellations:a,quorum:c}=n.context;N("periodMs",t,Pe,oe),Ke(i,{...o,waitMs:r??0});let l=i.world.monotonicMs(),d=r??0,u=!1,m=!1,f=async p=>{if(u=!0,m=!await Dv(n.context,e,t),m)return{ran:!1};p.ensureValid(),p.signal.throwIfAborted();let y=Fv(i.world,e,t);try{return{ran:!0,value:await s(p)}}finally{y()}};for(let p=1;;p++)try{let y=await n.tryUsing(e,o,f);return y.ran?y.value:y}catch(y){if(m&&y instanceof L)return{ran:!1};if(u||!(y instanceof E)||y.isClosing||Y(n.context))throw y;r===void 0&&gt(y.verdicts,c)>0&&(d=Math.max(t,Vv));let R=l+d-i.world.monotonicMs();if(R<=0)throw y;n.outage.warnIfLong(l,y.verdicts,()=>y);let x=An(i.retry,p,()=>i.world.random());await C(i.world,Math.min(x,R),a.forSignal(o.signal))}}function Fv(n,e,t){if(ae(n))return()=>{};let r,o=s=>{let i=()=>s>fr?o(s-fr):pe("TIDELOCK_SLOW_JOB",`The job ${e} has been running for two periods of ${t} ms, and all processes skip it while this run holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.`);r=n.setTimer(i,Math.min(s,fr))};return o(2*t),()=>r.cancel()}async function Dv(n,e,t){let{lock:r}=ie(`${n.settings.prefix}due:`,e),o=await _t(n,{resource:e,action:"read the schedule of",request:wa(r,t),parse:(s,i)=>{let[a,c]=rh(s);return a==="due"||a==="early"?{instance:i,nextDue:c}:void 0},isEnough:s=>s.some(nh)});return o.some(nh)?!1:(await _t(n,{resource:e,action:"advance the schedule of",request:s=>{let i=o.find(a=>a.instance===s)?.nextDue;return i===void 0?void 0:wa(r,t,i)},parse:s=>rh(s)[0]==="stored"||void 0}),!0)}function nh({nextDue:n}){return n===void 0}function rh(n){return Array.isArray(n)?n.map(U):[]}import{AsyncLocalStorage as FS}from"node:async_hooks";import{createHash as Bv}from"node:crypto";var sh="tidelock1",Hv=8;function ih(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${sh}.${e}.${ch(e)}`}function ah(n,e){let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==sh)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===ch(r)&&s.length===0?Wv(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function Wv(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function ch(n){return Bv("sha1").update(n).digest("hex").slice(0,Hv)}var Uv=3;async function lh(n,e,t){let r,o=t;try{for(;r===void 0;){let s=o===void 0?e.awaitTurn():!0,a=(typeof s=="boolean"?s:await s)?await Gv(n,e,o):void 0;if(o=void 0,a===void 0){let c=await e.awaitRetry();if(a=e.takeHandedOverLock(),a===void 0&&!c)throw n.createError(await e.findBlocker())}r=a!==void 0&&e.accept!==void 0?await e.accept(a):a}return r}catch(s){throw n.reportRefusal(s),s}finally{e.onFinished(r),r===void 0&&n.leaveNothingBehind()}}async function Gv(n,e,t){let{context:r,services:o,options:s,cancellation:i}=n;for(let a=0;;a++){let c=a===0&&t!==void 0?t:await Kv(n,e);if(!c.isWon&&n.splitVotes.needsMoreAnswers(c)&&await C(r.settings.world,P(r.settings,s.ttlMs),i,c),n.recordRound(c),c.isWon)return c;i.throwIfCancelled();let d=c.round.hasExceededBudget&&n.attempts===1&&s.waitMs===0?await $v(n,c):await o.recovery.recover(c.verdicts,c.claim.resources[0].lock);if(i.throwIfCancelled(),!(d&&a<Uv)){e.onRefused?.(c.verdicts);return}}}async function Kv(n,e){let{context:t,cancellation:r,resources:o}=n,{minValidityMs:s,label:i}=n.options;r.throwIfCancelled();let a=n.remainingReplyWaitMs(),c=t.values.next(i),l=e.createRound(c,{minValidityMs:s,cancellation:r,maxReplyWaitMs:a}),d=()=>({outcome:l.round.phase,attempt:n.attempts+1,token:l.token}),u=t.reporter.span({operation:"round",resources:o,describe:d},()=>l.run());return e.afterRequest?.(c),await u,l}async function $v(n,{pendingReleases:e}){let t=Math.min(D(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}function dh(n,e){let{releaseFeed:t,localQueue:r,clientId:o}=n;if(!Kf(e)||e.options.reentrant)return;if(e.options.waitMs===0)return yt;let s=e.keys[0];return t.isActive&&(t.isOpen(Kr(s,o))||t.remainingYieldMs([s.channel])>0)?void 0:r.tryTakeTurn(e.resources)}function uh(n,{keys:e,options:t,calledAtMs:r}){let{ttlMs:o,minValidityMs:s,signal:i,label:a,waitMs:c,awaitsSlowReplies:l}=t,{tokenHints:d,cancellations:u,instanceSelector:m,settings:f}=n,p=r===void 0?c:r+c-f.world.monotonicMs(),y={resources:e,value:n.values.next(a)};return new ue(n,{request:go(y,o,d.next()),minValidityMs:s,cancellation:i===void 0?void 0:u.forSignal(i),instancesToAsk:m.selectFor(e[0].lock),maxReplyWaitMs:D(f,l?void 0:p)})}var pl=class{#e=new Set;#t=0;nextSequenceNumber(){return++this.#t}add(e,t,r){let o={sequenceNumber:e,lockValue:t,settled:new Se};this.#e.add(o);let s=()=>{this.#e.delete(o),o.settled.open()};r.then(s,s)}listStartedAfter(e,t){let r=[...this.#e].filter(s=>s.sequenceNumber>e),o=s=>t.includes(s)&&t.filter(i=>i===s).length>=[...this.#e].filter(({lockValue:i})=>i===s).length;return r.filter(({lockValue:s})=>!o(s)).map(({settled:s})=>s.whenOpen)}},mn=new pl;var wi=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new L({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function vi(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var mh={held:["lost","abandoned","transferred","released"],lost:["released"],abandoned:["released"],transferred:[],released:[]};var Qv=2e3,jv=4,Yv=8,Ri=class{#e;#t;#n;#r;#o;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}schedulePoll(){let{settings:e,restartPolicy:t}=this.#e.context;if(this.#o!==void 0||!this.#c())return;let r=Math.min(Qv,t.graceMs/jv);this.#o=e.world.setTimer(()=>this.#l(),r)}startPolling(e){this.#s?.kind==="resting"&&e.resting.remove(this.#s.link),this.#s={kind:"polling",watch:e},this.#t.addPoller(e),this.#e.params.asyncContext.runInAsyncScope(()=>this.#u())}confirm(e){return this.#c()&&this.#i(Number.POSITIVE_INFINITY,e)}verify(){this.#e.context.safeguards.reasserts&&this.#i(Yv)}#i(e,t){let{batchers:r,quorum:o}=this.#e.context,s=this.#e.holder.confirmation();if(s===void 0)return!1;let{deadline:i}=this.#e.holder,a=i.lease,c=r.map(({instance:d})=>({instance:d.name,kind:"unanswered"})),l=this.#r??=r.map(()=>0);return r.forEach((d,u)=>{if(l[u]>=e)return;l[u]++;let m=f=>{let p=So(f);l[u]=0,c[u]={instance:d.instance.name,...p},d.noteGracePeriod(f),this.#a(u,p,_o(f)),g(o,c.filter(({kind:R})=>R==="lost").length)&&i.lease===a&&this.#e.markLost(c),t?.(u)};d.send(s,m,this.#e)}),!0}#a(e,t,r){this.#s!==void 0&&(t.kind==="down"?this.#t.onFailure(this.#s.watch,e):r!==void 0&&this.#t.onGracePeriod(this.#s.watch,e,r))}stop(){let e=this.#s;this.#o?.cancel(),e?.kind==="resting"?e.watch.resting.remove(e.link):e?.kind==="polling"&&this.#t.removePoller(e.watch),this.#s=void 0}#c(){let{safeguards:e,restartPolicy:t}=this.#e.context;return this.#e.checkHeld()&&e.reasserts&&(this.#n()||t.mode!=="nothing")}#l(){this.#o=void 0,this.#e.checkHeld()&&(this.#s?.kind==="polling"?this.#u():this.#d())}#d(){let{grant:e}=this.#e,t=this.#s?.watch??this.#t.watchOf(e.claim);if(this.#n()||this.#t.needsPoller(t)){this.startPolling(t);return}this.#s??={kind:"resting",watch:t,link:t.resting.add(this)},t.graceFoundAtMs>=e.lease.since.monotonicMs&&this.confirm()}#u(){this.schedulePoll(),this.#c()&&this.verify()}};var Xv=5,zv=1e3,Si=class{#e;#t=[];constructor(e){this.#e=e}copyTo(e,t=Xv){let r=e.length>0?this.#e.holder.copy():void 0;if(r===void 0)return;let{batchers:o}=this.#e.context,s=(i,a)=>{let c=Ae(i);o[a]?.health.onVote(c),c.kind==="held"&&this.#e.checkHeld()&&this.#n(a,t)};for(let i of e)o[i]?.send(r,s,this.#e)}stop(){for(let e of this.#t)e?.cancel()}#n(e,t){this.#t[e]??=this.#e.context.settings.world.setTimer(()=>{this.#t[e]=void 0,this.copyTo([e],Math.min(2*t,zv))},t)}};var Zv=1e3,Jv=6e4,_i=class{#e;#t;#n;#r;constructor(e){this.#e=e}get hasSignal(){return this.#t!==void 0}get hasListeners(){return this.#n!==void 0}get isTiming(){return this.#r!==void 0}ensureSignal(){return this.#o().signal}addListener(e){return this.#n??=new Set,this.#n.add(e),()=>this.#n?.delete(e)}restartTimer(){let{world:e}=this.#e.context.settings,t=this.#e.checkDeadline();if(t===0)return;let o=this.hasSignal||this.hasListeners?Zv:Jv;this.#r?.cancel(),this.#r=e.setTimer(()=>this.restartTimer(),Math.min(t,o))}abort(e){this.#o().abort(e)}notify(e){if(this.#r?.cancel(),this.#t?.abort(e.loss),this.#n!==void 0)for(let t of this.#n)t()}#o(){return this.#t??=vi(this.#e.lossRecord,()=>this.#e.checkDeadline()),this.#t}};var eR=10,tR=50,Ci=class{dueAtMs;timerLink;#e;#t;#n;#r;#o;#s;#i;constructor(e,t){let{since:r,ttlMs:o,driftMs:s}=e.grant.lease;this.#e=e,this.#t=t,this.#i=r.monotonicMs,this.dueAtMs=r.monotonicMs+Math.min(e.grant.tookMs+eR,o-s),e.context.sharedTimer.add(this)}get hasSignal(){return this.#n?.hasSignal===!0}get hasCopiedToSpares(){return this.#r!==void 0}get hasAskedAll(){return this.#r!==void 0||this.#o!==void 0}ensureNotifier(){return this.#n??=new _i(this.#e)}ensureConfirmer(){return this.#o??=new Ri(this.#e,this.#t,()=>this.#a())}ensureCopier(){if(this.#r!==void 0)return this.#r;let{context:e,grant:t}=this.#e;return this.#r=new Si(this.#e),e.batchers.length>1&&this.#r.copyTo(t.listInstancesWithoutLock()),this.#r}watchSignal(){let e=this.ensureNotifier(),t=this.#e.checkHeld()&&!e.hasSignal,r=e.ensureSignal();return t&&(e.restartTimer(),this.hasAskedAll&&this.ensureConfirmer().schedulePoll()),r}callBefore(e,t){this.timerLink!==void 0&&this.#s===void 0&&this.dueAtMs<e?this.#s=t:t()}onDue(){this.#e.params.asyncContext.runInAsyncScope(()=>{this.#s?.(),this.ensureCopier(),this.#n?.isTiming!==!0&&this.ensureNotifier().restartTimer(),this.ensureConfirmer().schedulePoll()})}verify(){let e=this.#e.context.settings.world.monotonicMs();!this.#e.checkHeld()||e-this.#i<tR||(this.#i=e,this.ensureCopier(),this.ensureConfirmer().verify())}describeHolder(){let{claim:e,remainingMs:t}=this.#e.holder.deadline;return bn(e.value,t)}stop(){this.#r?.stop(),this.#o?.stop(),this.#e.context.sharedTimer.delete(this)}notify(e){this.#n?.notify(e)}#a(){return this.#n?.hasListeners===!0&&this.#e.context.restartPolicy.mode!=="nothing"||this.hasSignal}};var Ei=class{#e;#t;#n;#r=[];#o=0;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}mayFindSuccessor(e){let t=this.#o;return this.#r.length>0&&!this.#a(t)&&this.#a(t+e)}add(e,t){let r=qf(e);if(r===void 0||!this.#s(t))return;let{batchers:o,hasCluster:s}=this.#e,{token:i,deadline:a}=this.#t.holder,{since:c}=(s?this.#t.grant:a).lease,l=a.claim.mode==="shared"?0:r.counter,d=Math.max(r.holderToken,l)>i;if(!(o.length===1?r.server!=="paused"||d:r.server==="open"&&o[t].graceSeenAtMs<c.monotonicMs))return;let m=this.#r;m.push({instance:o[t].instance.name,kind:"lost"}),this.#i(m.length)&&this.#t.onFoundLost([...m]),d&&this.#i(++this.#o)&&this.#t.onFoundTaken([...m])}#s(e){let{batchers:t,settings:r}=this.#e,{lease:o,claim:s}=this.#t.holder.deadline,i=t[e];return i.instance.showsResends?.()===!0&&Us(this.#e)===this.#n.reconnectCount&&!this.#t.grant.pendingReleases.extraReleases.includes(e)&&i.hasChecked(s.resources[0].lock)&&Tn(o,re(r.world))>0}#i(e){return this.#a(e)&&!this.#a(e-1)}#a(e){return e>0&&g(this.#e.quorum,e+this.#n.spareCount)}};function xi(n,e){return new Promise(t=>new yl(n,e,t).send())}var yl=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i;#a=!1;#c;#l;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length-e.quorum.mayBeSilent,this.#i=t.askedInstances.length,this.#c=Us(e),this.dueAtMs=t.nowMs+P(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#u(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let{settings:e,sharedTimer:t}=this.#e,{nowMs:r,ttlMs:o}=this.#t,s=e.world.monotonicMs(),i=r+Math.min(this.#d(),o);Math.max(this.dueAtMs,s)>=i||t.isClosing?this.#y():(this.dueAtMs=Math.min(i,s+D(e,0)),t.add(this))}#d(){let{settings:e,profile:t}=this.#e,{isLockValid:r,nowMs:o}=this.#t,s=this.#s<=0,i=this.#k().filter(a=>a.mayAnswer());return!r||i.length<(s?this.#o:this.#s)?0:i.some(a=>a.isBusyAheadOf(o))?Number.POSITIVE_INFINITY:D(e,t.failsFast||s?0:void 0)}#u(e,t){let r=pt(e),o=r===this.#t.request.expectedAnswer;o||this.#m(e,t),!this.#a&&(this.#r[t]=e,this.#i--,o&&this.#o--,r!==void 0&&this.#s--,(this.#o===0||!this.#f())&&this.#y())}#m(e,t){let{lock:r,isLockValid:o,askedInstances:s}=this.#t;r===void 0||!o||(this.#l??=new Ei(this.#e,r,{reconnectCount:this.#c,spareCount:this.#e.batchers.length-s.length}),this.#l.add(e,t))}#f(){if(this.#l?.mayFindSuccessor(this.#h())===!0)return!0;if(this.#s>0)return this.#i>=this.#s;if(this.#i<this.#o)return!1;let{batchers:e,quorum:t}=this.#e;return this.#h()>=this.#o||!g(t,e.filter(({health:r})=>r.isResponsive).length)}#h(){return this.#k().filter(e=>!e.wasUnresponsiveAt(this.#t.nowMs)).length}#k(){return this.#t.askedInstances.filter(t=>this.#r[t]===void 0).map(t=>this.#e.batchers[t].health)}#y(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,request:o,lock:s}=this.#t;this.#a=!0,t.delete(this);let i=[],a=0;for(let c=0;c<e.length;c++){let{name:l}=e[c].instance,d=this.#r[c];a=Math.max(a,Nf(d)),d!==void 0?i.push(If(l,d,o.expectedAnswer??1)):i.push({instance:l,kind:r.includes(c)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};var nR="was lost, and another client acquired it before it was released. Your work had finished, but may have overlapped with theirs",Ti=class{context;grant;params;resources;value;token;holder;upkeep;sequenceNumber=mn.nextSequenceNumber();latestRound;ownerLink;warnsOfTakeover=!1;#e;#t="held";#n;#r;constructor(e,t,r){this.context=e,this.grant=t,this.params=r,this.latestRound=t,this.holder=t.createHolder(),this.resources=r.resources,this.value=t.claim.value,this.token=this.holder.token,this.upkeep=new Ci(this,r.owner.watcher),r.turn.setHolder(this.upkeep),r.asyncContext.observedCall?.onGrant(this)}get state(){return this.#t}get lossRecord(){return this.#n}get takeover(){return this.#e?.loss}get isReleased(){return this.#t==="released"||this.#t==="transferred"}get remainingMs(){return this.holder.deadline.remainingMs}get mayExtend(){let{since:e,ttlMs:t}=this.holder.deadline.lease;return ye(this.grant.lease.since,e)+t+Pe<this.params.maxHoldMs}get announcesLoss(){return this.upkeep.hasSignal||this.context.reporter.losses.hasListeners}checkDeadline(){let e=this.remainingMs;return e===0&&this.#t==="held"&&this.expire(),e}checkHeld(){return this.checkDeadline()>0}ensureValid(){if(!this.checkHeld())throw this.#n?.loss}askHolderToStop(e){let{loss:t}=this.#s("released",e);this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(t))}expire(){let{ttlMs:e}=this.holder.deadline.lease,t=this.mayExtend?`has expired (its TTL was ${e} ms)`:"has reached its maxHoldMs";this.#o("lost",this.#s("expired",t))}markLost(e=[]){this.#o("lost",this.#s("lost",void 0,e))}abandon(e){this.#o("abandoned",this.#s("expired",e))}markTransferred(){this.#o("transferred",this.#s("released","was transferred")),this.reportReleasePublished(0)}release(){if(!this.isReleased){let e=this.#s("released"),t=this.#t!=="held";this.#o("released",e,()=>{let r=()=>this.#i(e.lostAt,t);this.#r=Qf(this,{at:e.lostAt,hadEnded:t,run:r}),this.grant.onLockReleased()})}return this.#r??Promise.resolve({wasHeld:!1,verdicts:[]})}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}onFoundLost(e){let t=this.#s("lost",void 0,e);this.params.asyncContext.runInAsyncScope(()=>dl(this,t))}onFoundTaken(e){this.#e=this.#s("lost",nR,e),this.warnsOfTakeover&&jf(this)}leaveLocalQueue(){this.params.turn.leave()}onPossibleGrant(e){this.#t==="released"&&this.grant.pendingReleases.releaseLateGrant(e)}#o(e,t,r){if(!mh[this.#t].includes(e))return;let o=this.#t==="held";this.#t=e,this.#n??=t,this.holder.deadline.expire(),r?.(),o&&(this.upkeep.stop(),this.params.asyncContext.runInAsyncScope(()=>{this.upkeep.notify(t),this.params.owner.onEnd(this,t.reason),dl(this,t)}))}#s(e,t,r=[]){let o=re(this.context.settings.world);return new wi(this.resources,{reason:e,verdicts:r,lostAt:o,detail:t})}#i({monotonicMs:e},t){let{context:r,grant:o,holder:s}=this,{hasAskedAll:i,hasCopiedToSpares:a}=this.upkeep;return xi(r,{request:s.release(this.params.wasUncontended&&!a),ttlMs:s.deadline.lease.ttlMs,askedInstances:i?r.allInstances:o.askedInstances,nowMs:e,isLockValid:!t,pendingReleases:i||o.mayGrantLate?o.pendingReleases:void 0,lock:this})}};var Mi=class{#e;#t=new Map;#n=[];#r=0;constructor(e){this.#e=e}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#t.get(r)??{key:r,pollerCount:0,isReplacingPoller:!1,resting:new ee,graceEnds:[],graceFoundAtMs:Number.NEGATIVE_INFINITY};return this.#t.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#r<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#r++}removePoller(e){if(e.pollerCount--,this.#r--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling(e);e.isReplacingPoller=!1,e.pollerCount===0&&this.#t.delete(e.key)}}onFailure(e,t){e.graceEnds[t]=void 0}onGracePeriod(e,t,r){r!==e.graceEnds[t]&&(e.graceEnds[t]=r,e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#o(t).add(e.resting.toArray()))}onReconnect(e,t){this.#n[e]?.abandon(),this.#n[e]=void 0,this.#o(e).add(t)}#o(e){return this.#n[e]??=new gl(e,this.#e.safeguards.limits.confirmations),this.#n[e]}},gl=class{#e;#t;#n=new Set;#r=0;#o=e=>{e===this.#e&&--this.#r<=this.#t/2&&this.#s()};constructor(e,t){this.#t=t,this.#e=e}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}#s(){for(let e of this.#n){if(this.#r>=this.#t)return;this.#n.delete(e),e.confirm(this.#o)&&this.#r++}}};var er=class{resources;value;token;#e;#t;#n;#r=!1;constructor(e,{isNested:t=!1}={}){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t}get isGivenUp(){return this.#r||this.#e.state==="transferred"}get slot(){return this.#e.grant.claim.slot}get signal(){return this.#e.upkeep.watchSignal()}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.checkDeadline():0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.latestRound.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#s();this.#e.ensureValid()}async extend(e={}){let t=Ya(e);return this.ensureValid(),un(this.#e,t)}release(){if(this.#r=!0,!this.#t){let e=this.#e;return e.warnsOfTakeover=!0,e.state==="abandoned"?this.#o():e.release()}return this.#n??={wasHeld:this.#e.checkHeld(),verdicts:[]},Promise.resolve(this.#n)}async transfer(e={}){if(this.#t)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");let t=Ya(e),{resources:r,value:o,token:s,slot:i,held:a}=this;if(a.grant.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");await un(a,t),a.ensureValid(),a.markTransferred();let{prefix:c}=a.context.settings;return ih({prefix:c,resources:r,value:o,token:s,ttlMs:a.grant.lease.ttlMs,slot:i})}async[Symbol.asyncDispose](){await this.release()}[kr](){return{...Po(this.#e),handle:this}}#o(){let e=this.#e,t=ge.enclosing().map(({value:o})=>o),r=mn.listStartedAfter(e.sequenceNumber,t);return r.length===0?e.release():(Promise.all(r).then(()=>e.release()),Promise.resolve({wasHeld:!1,verdicts:[]}))}#s(){let e=this.#e.context.settings.world.nowMs();return new L({resources:this.resources,reason:"released",atMs:e})}};var Oi=class{watcher;#e;#t;#n;#r=Number.NEGATIVE_INFINITY;constructor(e,t,r){this.watcher=new Mi(e.context),this.#e=e,this.#t=t,this.#n=r}createLock(e,t,r){let{resources:o,options:s,asyncContext:i}=e,{turn:a,channels:c,attempts:l,waitedMs:d,wasUncontended:u}=r,{context:m}=this.#e,{maxHoldMs:f}=s,p={resources:o,channels:c,turn:a,maxHoldMs:f,wasUncontended:u,asyncContext:i,owner:this},y=new Ti(m,t,p);return this.#t.addLock(y),m.reporter.grants.report(()=>{let{value:R,token:x}=y;return{kind:"grant",resources:o,value:R,token:x,attempts:l,waitedMs:d,validityMs:y.checkDeadline()}}),this.#o(t),this.#r>=t.lease.since.monotonicMs&&y.upkeep.ensureConfirmer().confirm(),s.renew&&y.upkeep.ensureNotifier().addListener(gi(y)),m.cancellations.isClosed?y.release().then(()=>Promise.reject(m.cancellations.createClosedError(o))):new er(y)}onEnd(e,t){let{turn:r}=e.params;this.#n.onLockEnded(e),this.#t.removeLock(e),this.#o(e.grant),(t!=="released"||!r.yieldsToOthers())&&r.leave()}onReleasePublished({params:e,grant:t},r){this.#e.releaseFeed.recordLocalRelease(e.channels,t.claim.resources,r),e.turn.leave()}onReconnect(e){this.#r=this.#e.context.settings.world.monotonicMs();let t=this.#t.listLocks().map(({upkeep:r})=>r.ensureConfirmer());this.watcher.onReconnect(e,t)}#o(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}};var Li=class{#e=new WeakMap;add(e,{permits:t=0,shared:r=!1}){this.#e.set(e.held,{outer:e,coverage:{resources:e.resources,permits:t,isShared:r}})}reenter({resources:e,options:t}){let{reentrant:r,permits:o,shared:s,ttlMs:i,minValidityMs:a,signal:c}=t,l=r?this.#t({resources:e,permits:o,isShared:s}):void 0;if(l===void 0)return;let d=new er(l,{isNested:!0});return l.checkDeadline()>=i-Wr(l.context,i)?Promise.resolve(d):un(l,{ttlMs:i,minValidityMs:a,...c!==void 0&&{signal:c}}).then(()=>d)}#t(e){for(let t of ge.enclosing()){let r=this.#e.get(t);if(r?.coverage.permits!==e.permits||r.outer.isGivenUp)continue;let{coverage:o}=r,s=e.resources.filter(i=>o.resources.includes(i));if(s.length!==0){if(s.length<e.resources.length)throw new RangeError(rR(s,e));if(o.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${s.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);return t.ensureValid(),t}}}};function rR(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}async function fh(n,{resources:e,isTry:t,caller:r},o){let s,i=a=>({outcome:a===void 0?"refused":"granted",token:a?.token??0,attempts:r.attempts});return await n.span({operation:"acquire",resources:e,describe:i},()=>(s=o(),t?s.catch(fo):s)),s}var oR=8,Ai=class{#e;#t;#n;#r=0;#o=0;#s=0;#i=!1;#a=!0;constructor(e,t){this.#e=e,this.#t=t}get count(){return this.#r}get hasRechecksLeft(){return this.#o>0}allowRechecks(e){this.#o=e}spendRecheck(){return this.hasRechecksLeft?(this.#o--,!0):!1}needsMoreAnswers({rivalValues:{length:e},expectsAnswer:t}){let{quorum:r,settings:o}=this.#e;return e>0&&!Oe(r,e)&&t&&o.world.isManual!==!0}get retriesAtOnce(){return this.#r===1&&!this.#a}get hasWonTieBreak(){return this.#r>0&&this.#i}recordRound(e,t){let r=t.find(({kind:s})=>s==="granted"||s==="held");this.#a=kl(t,"granted")>0;let o=r?.kind==="granted"||!this.#a;this.record(this.#c(e,t),e.lastAnswerMs,o)}record(e,t,r){this.#r=e?this.#r+1:0,this.#s=t,this.#i=r}extraDelayMs(){if(this.#r===0||this.#s===0)return 0;let e=this.#e.settings.world.random(),t=this.#i?(this.#r-1)*e:1.5+this.#r*e;return Math.min(t*this.#s,j)}#c(e,t){let{quorum:r}=this.#e,[o,s]=[kl(t,"granted"),e.rivalValues];if(s.length===0)return o>0&&(kl(t,"lost")>0||g(r,o)&&!e.round.hasExceededBudget);let i=!wn({reason:"refused",verdicts:t,quorum:r.votes});return o===0&&(Oe(r,s.length)||i)?!1:!bl(r,s)&&!this.#l(e)}#l({rivalValues:e,lastAnswerMs:t}){let{settings:r}=this.#e,o=r.world.monotonicMs(),s=e.map(a=>{let{firstAtMs:c=o,count:l=0}=this.#n?.get(a)??{};return[a,{firstAtMs:c,count:l+1}]});this.#n=new Map(s);let i=r.spareAfterMs+P(r,this.#t)+2*t;return s.some(([,{firstAtMs:a,count:c}])=>o-a>i||c>=oR)}};function bl(n,e){return e.some(t=>g(n,e.filter(r=>r===t).length))}function kl(n,e){return n.filter(t=>t.kind===e).length}var hh=12,sR=10,ph=3e4,Pi=class{services;context;resources;keys;options;cancellation;splitVotes;attempts=0;unavailableReason="queued";#e;#t;#n;#r;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal,t.resources),this.splitVotes=new Ai(this.context,t.options.ttlMs),this.#e=t.isCampaign??!1,this.#t=r??this.#i()}get waitedMs(){return this.#i()-this.#t}get verdicts(){return this.unavailableReason==="behind"?[]:this.#n?.verdicts??[]}isRefusedWithoutHolder(e){let t=this.unavailableReason==="refused"?this.#n?.rivalValues??[]:[],r=t.filter(o=>o!==""&&o!==e);return t.length>0&&!bl(this.context.quorum,r)}get mustRepeatSplitVote(){let{count:e}=this.splitVotes;return this.options.waitMs===0&&e>0&&e<=hh}remainingWaitMs(){if(Y(this.context))return 0;let{waitMs:e,waitsOutGrace:t}=this.options,r=t?this.services.graceEndsAtMs-this.#t:0;return this.#t+Math.min(Math.max(r,0),ph+e)+e-this.#i()}remainingReplyWaitMs(e){let t=e===void 0?0:this.#i()-e,r=this.options.awaitsSlowReplies?void 0:this.remainingWaitMs()+t;return D(this.context.settings,r)-t}timeUntilDeadlineMs(e=this.#n?.lease.since.monotonicMs){let t=Math.max(this.remainingReplyWaitMs(e),this.remainingWaitMs());return t<an?0:t}async sleep(e,t){await C(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;if(this.splitVotes.retriesAtOnce)return 0;let t=this.splitVotes.count||this.attempts;return An(this.options.retry,t,()=>e.random())+this.splitVotes.extraDelayMs()}async pause({waker:e,expiriesMs:t,maxMs:r=j,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=Fe(this.verdicts,i),c=t??(a>0?[a]:void 0),l=c===void 0?(this.splitVotes.count===0?o:void 0)??this.backoffMs():Math.min(...c,r)+s.world.random()*sR;await this.sleep(Math.min(l,this.remainingWaitMs()),e),a>0&&await this.services.outage.untilGracePoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(e){await this.services.outage.untilReconnected(this,()=>this.#s(this.#i(),e())),this.cancellation.throwIfCancelled()}recordRound(e){let t=e.isWon?[]:e.verdicts;if(this.#n=e,this.services.outage.recordAttempt(t),e.reportRound(this.resources,++this.attempts),e.isWon)return;let r=s=>t.some(i=>i.kind===s);this.unavailableReason=e.round.hasExceededBudget&&!r("held")?"too-late":"refused",this.splitVotes.recordRound(e,t);let o=Fe(t,this.context.quorum);o>0&&o<=ph&&(this.services.graceEndsAtMs=this.#i()+o),!this.cancellation.isCancelled&&this.remainingWaitMs()>0&&this.#s(e.lease.since.monotonicMs)}forgetRound(){this.#n=void 0,this.unavailableReason="queued"}describeHolder(){return this.#n?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#n?.isWon))return wn({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:e}createError(e){let{context:t,resources:r,attempts:o}=this,s=Y(t),i=e?.outage,a=i??this.#n?.verdicts??[],c={reason:s||i!==void 0?"refused":this.unavailableReason,verdicts:s?Gs(t,a):a,quorum:t.quorum.votes,isSplit:this.splitVotes.count>hh&&this.options.waitMs===0},l=e?.holder??this.describeHolder(),d=wn(c)?{advice:this.#o(l)?[Wf]:[]}:{advice:mi(c.verdicts,t,t.batchers.map(({instance:u})=>u)),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)};return new E({...c,resources:r,attempts:o,holder:l,...d})}leaveNothingBehind(){let e=this.attempts===1&&!this.verdicts.some(({kind:t})=>t==="granted");this.options.waitMs===0&&e&&!this.cancellation.isCancelled||(this.#n?.isWon===!1&&this.#n.cancel(),ht(this.context))}reportRefusal(e){this.#e&&e instanceof E&&e.isContention||this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,reason:e instanceof E&&!e.isClosing?e.reason:"aborted",attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof E?e.verdicts:this.#n?.verdicts??[]}))}#o(e){return!this.options.reentrant||this.unavailableReason==="queued"||e===void 0?!1:Kl(e,this.context.settings.processLabel)}#s(e,t){let r=this.unavailableReason==="too-late"?this.verdicts:t?.outage??this.describeOutage();r===void 0?this.#r=void 0:this.services.outage.warnIfLong(this.#r??=e,r,()=>this.createError(t))}#i(){return this.context.settings.world.monotonicMs()}};var Ii=class{context;registry;reentrantLocks=new Li;#e;#t;#n;#r=new pi;constructor(e,t,r){this.context=e.context,this.registry=new Oi(e,t,r),this.#e=e,this.#t=t,this.#n=r}acquireValidated(e){return new Promise(t=>this.acquire(e,t))}acquire(e,t){let{throttle:r,cancellations:o,settings:s}=this.context;if(this.#n.assertAdmitted(e.resources),e.asyncContext.observedCall?.defer(this,e,t))return;if(!r.isFull){this.#o(e,t);return}let{waitMs:i,awaitsSlowReplies:a,waitsOutGrace:c,signal:l}=e.options,d=o.forSignal(l,e.resources),u=!a&&!c,m=u?{...e,calledAtMs:s.world.monotonicMs()}:e,f=()=>{d.throwIfCancelled(),this.#o(m,t)};this.#t.addAcquisition(),r.whenEntered(d,u?i:void 0).then(f).catch(p=>t(Promise.reject(p))).then(()=>{r.leave(),this.#t.removeAcquisition()})}runGeneralPath(e,t){let{resources:r,isTry:o=!1,calledAtMs:s=t?.lost?.lease.since.monotonicMs}=e,i=new Pi(this.#e,e,s),a=async()=>{this.#t.addAcquisition();try{let l=this.#r.create(i,e,t?.turn),d=await lh(i,l,t?.lost),[{attempts:u,waitedMs:m},{turn:f,channels:p}]=[i,l],y=t!==void 0&&u===1;return this.registry.createLock(e,d,{turn:f,channels:p,attempts:u,waitedMs:m,wasUncontended:y})}finally{this.#t.removeAcquisition()}},{reporter:c}=this.context;return c.hasSpans?fh(c,{resources:r,isTry:o,caller:i},a):a()}#o(e,t){let r=dh(this.#e,e),{rounds:o,grants:s}=this.context.reporter;if(r===void 0||o.hasListeners||s.hasListeners){t(this.reentrantLocks.reenter(e)??this.runGeneralPath(e,r&&{turn:r}));return}let i=uh(this.context,e);this.#t.addAcquisition(),i.start(()=>{if(i.isWon){i.reportRound(e.resources,1);let a=[e.keys[0].channel],c={turn:r,channels:a,attempts:1,waitedMs:i.tookMs,wasUncontended:!0};t(this.registry.createLock(e,i,c)),this.#t.removeAcquisition()}else t(Promise.resolve().then(()=>this.runGeneralPath(e,{turn:r,lost:i}))),Promise.resolve().then(()=>this.#t.removeAcquisition())})}};var Ni=class{#e=0;#t=new ee;#n=new ee;#r=new Set;#o=[];get acquisitionCount(){return this.#e}get lockCount(){return this.#t.size}get callbackCount(){return this.#n.size}listLocks(){return this.#t.toArray()}listLocksOfCallbacks(){return this.#n.toArray().map(({held:e})=>e)}addAcquisition(){this.#e++}removeAcquisition(){this.#e--,this.#s()}addLock(e){e.ownerLink=this.#t.add(e)}removeLock(e){e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#s()}addCallback(e){return this.#n.add({held:e,sequenceNumber:mn.nextSequenceNumber(),result:void 0})}abandonCallbacks(){for(let{held:e,sequenceNumber:t,result:r}of this.#n.toArray())r!==void 0&&mn.add(t,e.value,r)}removeCallback(e){this.#r.delete(e.value),this.#n.remove(e),this.#s()}markAsClosing(e){let t=this.#n.toArray().filter(({held:r})=>e.includes(r));for(let r of t)this.#r.add(r);return t.length>0}areAllCallbacksClosing(){return this.#r.size===this.#n.size}hasLockWithoutCallback(){if(this.#t.size>this.#n.size)return!0;let e=new Set(this.listLocksOfCallbacks());return this.listLocks().some(t=>!e.has(t))}until(e){let t=new Se;return this.#o.push({isMet:e,latch:t}),this.#s(),t.whenOpen}#s(){for(let{isMet:e,latch:t}of this.#o)e()&&t.open()}};var qi=class{#e;#t=new Se;constructor(e,t,r){this.#e=e,this.shortenTo(t),r.then(()=>this.#t.open())}get whenFinished(){return this.#t.whenOpen}shortenTo(e){C(this.#e,e,void 0,_e(this.whenFinished)).then(()=>this.#t.open())}};var yh=1e4,wl=5,Vi=class{elections=new Set;#e;#t;#n={kind:"open"};#r={};#o=yh;#s;#i=[];constructor(e,t){this.#e=e,this.#t=t}get isDraining(){return this.#r.drainMs!==void 0}assertAdmitted(e){if(this.isDraining&&ge.enclosing().length===0)throw this.createRefusal(e)}createRefusal(e){let t=this.#e.context.quorum.votes;return new E({resources:e,reason:"refused",verdicts:[],quorum:t,attempts:0,isClosing:!0})}onLockEnded(e){this.#n.kind!=="open"&&this.#i.push(e)}async close(e){if(this.#n.kind==="open"){this.#r=e,this.#o=e.timeoutMs??yh;let t=r=>{};this.#s=new Promise(r=>t=r),t(this.#c(e))}else this.#a(e);if(!this.#t.markAsClosing(ge.enclosing()))return this.#s;await Promise.race([this.#s,this.#t.until(()=>this.#h())])}#a({drainMs:e,timeoutMs:t=Number.POSITIVE_INFINITY}){let r=this.#n;if(r.kind==="draining"){this.#o=Math.min(this.#o,t),e!==void 0&&r.limit.shortenTo(e);return}let o=(e??0)+t;r.kind!=="stopping"||o>=this.#o||(e!==void 0&&(this.#r={...this.#r,drainMs:e}),r.limit.shortenTo(o))}async#c({drainMs:e}){e!==void 0&&await this.#l(e);let t=this.#d();this.#f&&await t,await this.#u(),this.#n={kind:"closed"}}#l(e){let t=this.#g(e,()=>this.#t.acquisitionCount===0&&!this.#f);this.#n={kind:"draining",limit:t};for(let r of[...this.elections])r();return t.whenFinished}#d(){let{context:e,recovery:t}=this.#e,r=this.#g(this.#o,()=>!this.#f);if(this.#n={kind:"stopping",limit:r},e.cancellations.close(this.isDraining?o=>this.createRefusal(o):void 0),e.sharedTimer.cancelAll(),t.close(),this.#f)for(let o of this.#t.listLocks())o.askHolderToStop("is about to be released: close() was called");return r.whenFinished}async#u(){this.#n={kind:"releasing"},this.#e.context.renewalCancellations.close(),this.isDraining&&this.#t.abandonCallbacks(),this.#k();let e=[...this.#t.listLocks(),...this.#i];await Promise.all(e.filter(t=>t.isReleased||!this.isDraining).map(t=>t.release())),await this.#y()}get#m(){return this.isDraining||this.#r.waitForLocks===!0}get#f(){return this.#t.callbackCount>0||this.#m&&this.#t.lockCount>0}#h(){return this.#t.areAllCallbacksClosing()&&!(this.#m&&this.#t.hasLockWithoutCallback())}#k(){let t=(this.#m?this.#t.listLocks():this.#t.listLocksOfCallbacks()).filter(i=>i.checkHeld());if(t.length===0)return;let r=[...new Set(t.flatMap(({resources:i})=>i))],o=r.length>wl?` and ${r.length-wl} more`:"",s=this.isDraining?"The lock is left to expire. Exit now, or another process may start the same work beside it.":"The lock is released, so another process may start the same work beside it. Use close({ drainMs }) instead.";if(ae(this.#e.context.settings.world)||pe("TIDELOCK_SHUTDOWN",`close() timed out while work was still running under the lock on ${r.slice(0,wl).join(", ")}${o}. ${s}`),this.isDraining)for(let i of t)i.checkHeld()&&i.abandon("was left to expire: close() timed out")}async#y(){let{context:e,cleanUps:t,recovery:r,releaseFeed:o}=this.#e,{sharedTimer:s,endOfTick:i,endOfTurn:a,batchers:c,settings:l}=e,d=t.size>0?P(l,l.ttlMs):0;await C(l.world,d,void 0,_e(Promise.all(t))),o.close(),s.fireAll(),await Promise.all([i.whenDrained(),a.whenDrained()]),r.stopRequests(),await Promise.all(c.map(u=>u.close())),s.stopIfIdle()}#g(e,t){return new qi(this.#e.context.settings.world,e,this.#t.until(t))}};import{createHash as wS}from"node:crypto";var Fi=`













`;var X=`







`;var w=`





`;var v=`

local tag = table.remove(ARGV)

local function tagged(text)
return tag .. ' ' .. text
end`;var S=`local is_plain = ARGV[2] == 'plain'
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end`;var z=`local record, sign, idle_ms = KEYS[1], ARGV[3], ARGV[5]
local kept = redis.call('HMGET', record, 'high', 'until', 'floor', 'since', 'grace', 'begun', 'checked:' .. ARGV[4])
local high, until_ms, floor = tonumber(kept[1]), tonumber(kept[2]), tonumber(kept[3]) or 0
local high_before, has_joined, is_checked = high, high ~= nil, false
local since, grace_ms, begun, last_check, skips_grace = kept[4], kept[5], kept[6], kept[7], ARGV[4] == '0'
if skips_grace then

is_checked, until_ms = has_joined and floor > 0, nil
else

is_checked = since and grace_ms and last_check == since .. ' ' .. grace_ms

if high and not begun and not until_ms and string.sub(ARGV[4], -7) == ':quorum' then
has_joined, is_checked = false, is_checked and redis.call('HGET', record, 'mark')
end
end
if sign == 'witness' then
is_checked = is_checked and redis.pcall('OBJECT', 'ENCODING', KEYS[2]) == 'raw'
elseif sign ~= 'record' then
`;var I=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
return string.match(text, '\\n' .. name .. ':([^%s]+)')
end



local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var Z=`local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
is_checked = is_checked
and server_id() == redis.call('HGET', record, sign)
and (type(encoding) ~= 'string' or encoding == 'raw')
end`;var gh=`if not is_checked then
return tagged('unchecked')
end




local answers, requests, granted, proposed, shown_high = {}, (#ARGV - 5) / 4, 0, 0, nil
local is_usual = has_joined and not until_ms and #KEYS == 2 + 3 * requests

local has_no_keys = is_usual and redis.call('EXISTS', unpack(KEYS, 3)) == 0
for i = 1, is_usual and requests or 0 do
local lock, counter, tombstone, arg = KEYS[3 * i], KEYS[3 * i + 1], KEYS[3 * i + 2], 4 * i + 3

local found = has_no_keys and 0 or redis.call('EXISTS', counter, lock, lock, tombstone, tombstone)
local last = found == 0 and high or found == 1 and tonumber(redis.call('MGET', counter)[1])
if last then
local shown = ARGV[arg + 2]
local token = tonumber(shown)
if token <= high or token <= last or token <= floor then
token = math.max(high, last, floor) + 1
shown = string.format('%.0f', token)
end
if redis.call('SET', lock, ARGV[arg] .. '|' .. shown, 'NX', 'PX', ARGV[arg + 1]) then
answers[i], granted = shown, granted + 1
proposed = shown == ARGV[arg + 2] and proposed + 1 or proposed
if found == 1 then
redis.call('SET', counter, shown, 'PX', idle_ms)
end
if token > high then
high, shown_high = token, shown
end
end
end
end
if granted == requests then
if shown_high then
redis.call('HSET', record, 'high', shown_high)
end
return proposed == requests and tag + requests or tagged(table.concat(answers, '\\n'))
end

`;var h="";var _=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var Te=`

local function refusal()
if not has_joined then
return 'amnesiac'
elseif not until_ms then
return nil
end
local left_ms = until_ms - now_ms()
if left_ms > 0 then
local why = redis.call('HGET', record, 'why') or high == 0 and 'emptied' or 'restarted'
return string.format('quarantined left_ms=%.0f why=%s', left_ms, why)
end
return string.format('unrecovered until_ms=%.0f', until_ms)
end`;var Bt=`

`;var te=`






local function counter_value(stored)
return math.max(tonumber(stored) or high, floor)
end

local function raise_high(token)
high = math.max(high, token)
end


local function raise_counter(counter, token)
if tonumber(token) > counter_value(redis.call('MGET', counter)[1]) then
redis.call('SET', counter, token, 'XX', 'PX', idle_ms)
end
end

local function save_high()
if high ~= high_before then
redis.call('HSET', record, 'high', string.format('%.0f', high))
end
end`;var B=`


`;var H=`

local WAITING_WRITER = '!'


local function token_of(holder, value)
if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
return tonumber(string.sub(holder, #value + 2))
end
end


local function holder_field(stored)
local value = string.match(stored or '', '^(%S+@%S*)|%d+$')
return value and ' holder=' .. value or ''
end


local function is_shared(lock)
return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end`;var Ht=`

local function broken(key)
local found = redis.pcall('GET', key)
return type(found) == 'table' and 'broken ' .. found.err
end


local function readers_left_ms(lock)
local last = redis.call('ZREVRANGE', lock, 0, 1, 'WITHSCORES')
local i = last[1] == WAITING_WRITER and 3 or 1
return last[i] and last[i + 1] - now_ms() or 0, last[i]
end




local function objection(first, last, value, token, replaced)
local held_ms, readers_ms, own, writer, reader = nil, 0, {}, nil, nil
for i = first, last, 3 do
local lock, counter, tombstone = KEYS[i], KEYS[i + 1], KEYS[i + 2]
local holder, last_token, is_released = unpack(redis.call('MGET', lock, counter, tombstone))
local refused = is_released and 'released' or not tonumber(last_token) and broken(counter)
if refused then
return refused
end
token = math.max(token, counter_value(last_token))
own[i] = token_of(holder, value)
if holder and not own[i] and not (replaced and token_of(holder, replaced)) then
local left_ms = redis.call('PTTL', lock)
held_ms = (left_ms < 0 or held_ms == -1) and -1 or math.max(held_ms or 0, left_ms)
writer = writer or holder
elseif not holder and redis.call('EXISTS', lock) == 1 then
if not is_shared(lock) then
return broken(lock)
end
local left_ms, last_reader = readers_left_ms(lock)
if left_ms > readers_ms then
readers_ms, reader = left_ms, last_reader
end
end
end
if held_ms then
return string.format('held left_ms=%.0f counter=%.0f', held_ms, token) .. holder_field(writer)
elseif readers_ms > 0 then
return string.format('held left_ms=%.0f counter=%.0f by=readers', readers_ms, token) .. holder_field(reader .. '|0')
end
return nil, token, own
end


local function store(lock, stored, ttl_ms, own_token)
local left_ms = (own_token or 0) > 0 and redis.call('PTTL', lock) or 0
if left_ms < tonumber(ttl_ms) then
redis.call('SET', lock, stored, 'PX', ttl_ms)
else
redis.call('SET', lock, stored, 'KEEPTTL')
end
end



local function grant(first, last, value, ttl_ms, least, replaced)
local refused, token, own = objection(first, last, value, math.max(least - 1, high), replaced)
if refused then
return refused
end

local is_repeated = (own[first] or 0) > floor
for i = first + 3, last, 3 do
is_repeated = is_repeated and own[i] == own[first]
end
if is_repeated then
return string.format('%.0f', own[first])
end
local shown = string.format('%.0f', token + 1)
for i = first, last, 3 do
local lock, counter = KEYS[i], KEYS[i + 1]
store(lock, value .. '|' .. shown, ttl_ms, own[i])
if replaced or redis.call('EXISTS', counter) == 1 then
redis.call('SET', counter, shown, 'PX', idle_ms)
end
end
raise_high(token + 1)
return shown
end`;var kh=`
local refused, key = refusal(), 3
for i = 1, requests do
local count, value, ttl_ms, least_token = unpack(ARGV, 4 * i + 2, 4 * i + 5)
local last = key + 3 * count - 1
answers[i] = answers[i] or refused or grant(key, last, value, ttl_ms, tonumber(least_token))
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var bh=[Fi,X,w,v,S,z,I,Z,gh,h,_,Te,h,Bt,te,h,B,H,Ht,kh].join(`
`);var wh=`










`;var Di=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var vh=`
local flags, step, least_high, given = ARGV[3], ARGV[4], tonumber(ARGV[5]), ARGV[6]
local server = string.find(flags, 'run-id', 1, true) and info('server') or ''
local is_quorum = string.find(flags, 'quorum')
local run_now = info_field(server, 'run_id') or ''

local function write(...)
redis.call('HDEL', KEYS[1], 'mark', 'until')


if string.find(server, 'redis_version:[0-6]%.') or string.find(server, 'dragonfly') then
redis.call('HSET', KEYS[1], 'until', 'each')
end
redis.call('HSET', KEYS[1], ...)
return 'admitted'
end

local stored_high, stored_until, mark, begun, since, grace, ended, floor =
unpack(redis.call('HMGET', KEYS[1], 'high', 'until', 'mark', 'begun', 'since', 'grace', 'ended', 'floor'))
local high, until_ms, since_ms, grace_ms = tonumber(stored_high), tonumber(stored_until), tonumber(since), tonumber(grace) or 0
local is_marked = mark
and string.find(' ' .. given .. ' ', ' ' .. mark .. ' ', 1, true)
and string.sub(mark, 1, #run_now + 1) == run_now .. '|'
local is_outside = not high or (is_quorum and mark and not begun and not until_ms)
if step == 'bootstrap' and is_outside and is_marked then
local first = math.max(high or 0, least_high > 0 and least_high or now_ms())


local latest = token_at((since_ms or math.huge) + grace_ms)
local new_floor = string.format('%.0f', math.max(tonumber(floor) or 0, math.min(first, latest)))
return tagged(write('high', string.format('%.0f', first), 'floor', new_floor, 'run', run_now, 'begun', given))
elseif step == 'quarantine' and is_outside then

local ends_ms = math.max(now_ms(), since_ms or 0) + given
return tagged(write('high', stored_high or 0, 'run', run_now, 'until', string.format('%.0f', ends_ms)))
elseif step == 'recover' and until_ms and until_ms == tonumber(given) and now_ms() >= until_ms then
local shown = string.format('%.0f', math.max(high or 0, least_high, now_ms()))
if is_quorum and not begun then
local ends_ms, is_ended_by_operator = (since_ms or 0) + grace_ms, ended and ended == since
if ends_ms > now_ms() and not is_ended_by_operator then
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', ends_ms))
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'begun', 'later')
end
return tagged(write('high', shown, 'floor', shown))
end
return tagged('unchanged')
`;var Rh=[wh,w,v,S,h,_,h,I,h,Di,vh].join(`
`);var Ze=`








`;var Je=`if not is_checked then
return tagged('unchecked')
end
`;var Sh=`


local function undo(key, sender_tombstone, value, ticket, tombstone_ms)
local lock, counter, tombstone = KEYS[key], KEYS[key + 1], KEYS[key + 2]
local holder, last_token, adopter = unpack(redis.call('MGET', lock, counter, sender_tombstone))
local token, left_ms = token_of(adopter, value), redis.call('PTTL', sender_tombstone)
local is_adopted = token_of(holder, value)
local is_unused = token and token == tonumber(last_token) and redis.call('EXISTS', lock) == 0
if token and left_ms > 0 and (is_adopted or is_unused) then
redis.call('SET', lock, ticket, 'PX', left_ms)
redis.call('DEL', sender_tombstone)
elseif is_adopted then
redis.call('DEL', lock)
end

if tonumber(tombstone_ms) > 0 then
redis.call('SET', tombstone, '', 'PX', tombstone_ms)
end
end

local function adopt(first, count, value, ttl_ms, sender, sender_token)
local last, ticket_ms = first + 3 * count - 1, {}
for i = 1, count do
local lock = KEYS[first + 3 * (i - 1)]
local holder = redis.call('MGET', lock)[1]
if token_of(holder, sender) then
ticket_ms[i] = math.max(1, redis.call('PTTL', lock))
elseif not token_of(holder, value) then
return 'lost'
end
end
local answer = grant(first, last, value, ttl_ms, sender_token + 1, sender)
local is_granted = tonumber(answer)
for i, ms in pairs(is_granted and ticket_ms or {}) do
redis.call('SET', KEYS[last + i], value .. '|' .. answer, 'PX', ms)
end
return answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
local count, value, ttl_ms, sender, sender_token, tombstone_ms, action = unpack(ARGV, arg, arg + 6)
if action == 'undo' then
for i = 0, count - 1 do
undo(key + 3 * i, KEYS[key + 3 * count + i], value, sender .. '|' .. sender_token, tombstone_ms)
end
answers[#answers + 1] = 'released 0'
else
answers[#answers + 1] = refusal() or adopt(key, tonumber(count), value, ttl_ms, sender, sender_token)
end
key = key + 4 * count
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var _h=[Ze,X,w,v,S,z,I,Z,Je,h,_,Te,h,Bt,te,h,B,H,Ht,Sh].join(`
`);var Ch=`


















`;var Eh=`

local function read_client()
local given = {}
for i = 3, #ARGV do
local name, value = string.match(ARGV[i], '^([%w_]+)=(.*)')
given[name] = value
end
local client = {
grace_ms = tonumber(given.grace_ms),

overlap_ms = tonumber(given.overlap_ms),


last_id = given.last_id,
last_since_ms = tonumber(given.last_since),

last_term = given.last_term,

info = given.info,

synced_id = given.synced_id,



nodes = ' ' .. given.nodes,

age_ms = tonumber(given.age_ms),

disconnected_ms = tonumber(given.disconnected_ms),

setup = given.setup,
}










for flag in string.gmatch(given.flags, '%S+') do
client[flag] = true
end

client.policy_field = 'checked:' .. given.grace_ms .. (client.trusts_disk and ':disk' or '')
.. (client.distrusts_new and ':new' or '') .. (client.is_alone and '' or ':quorum')
return client
end`;var fe=`
`;var xh=`

local MAX_START_MS = 900000


local function fact(server, section, name)
return info_field(server.own_id and info(section) or server.client_info, name)
end



local function was_promoted(server)
local offset = server.second_offset
return (tonumber(fact(server, 'stats', 'total_net_repl_input_bytes')) or 0) > 0
or not offset
or (offset ~= '-1' and offset ~= fact(server, 'replication', 'repl_backlog_first_byte_offset'))
end



local function may_have_resynced(server)
return fact(server, 'stats', 'total_net_repl_input_bytes') ~= '0' or fact(server, 'replication', 'repl_backlog_active') ~= '0'
end

local function read_server(client)
local server = { now = now_ms(), own_id = server_id(), client_info = client.info }
server.id = server.own_id or fact(server, 'server', 'run_id') or ''
server.is_synced = client.synced_id == server.own_id


local uptime_s = server.own_id and tonumber(fact(server, 'server', 'uptime_in_seconds')) or 0
server.started_ms = server.now - 1000 * math.max(0, uptime_s - 1)



server.second_id = string.match(fact(server, 'replication', 'master_replid2') or '', '^0*(.*)')
server.second_offset = fact(server, 'replication', 'second_repl_offset')
server.term = server.id .. '/' .. server.second_id
server.was_promoted = was_promoted(server)

local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
server.has_witness = encoding == 'raw'
server.has_stale_witness = type(encoding) == 'string' and not server.has_witness
server.needs_witness = type(encoding) ~= 'table' and not server.has_witness
return server
end


local function read_cluster(server)
local node = redis.pcall('CLUSTER', 'MYID')
server.node = type(node) == 'string' and node or ''
server.node_term = server.node .. ':' .. server.term
local cluster = server.node ~= '' and redis.pcall('CLUSTER', 'INFO')
server.cluster = type(cluster) == 'string' and cluster or ''
end


local function load_ms_of(server)
local keys = tonumber(fact(server, 'persistence', 'rdb_last_load_keys_loaded'))
local bytes = (tonumber(fact(server, 'memory', 'used_memory')) or 0)
+ (tonumber(fact(server, 'persistence', 'aof_current_size')) or 0)
return keys and math.min(1000 * keys + math.floor(bytes / 1000), MAX_START_MS) or MAX_START_MS
end


local function eviction_policy_of(server)
local policy = fact(server, 'memory', 'maxmemory') ~= '0' and fact(server, 'memory', 'maxmemory_policy')
return policy ~= 'noeviction' and policy
end


local function signs_of(server)
return server.has_witness and (server.own_id and 'both' or 'witness') or server.own_id and 'id' or 'none'
end`;var Th=`


local function is_info_forbidden(server)
local reply = not server.own_id and server.client_info == '' and redis.pcall('INFO', 'server')
local message = type(reply) == 'table' and reply.err or ''
return string.find(message, 'NOPERM') or string.find(message, 'no permissions') or string.find(message, "can't run this")
end


local function traits_of(server)
local traits = {}
local function note(name, applies)
if applies then
table.insert(traits, name)
end
end

local function field(section, name)
return info_field(info(section), name) or info_field(server.client_info, name)
end
local is_forbidden = is_info_forbidden(server)
local replicas = tonumber(field('replication', 'connected_slaves')) or 0
note('no-info', is_forbidden)

note('no-aof', not is_forbidden and field('persistence', 'aof_enabled') ~= '1' and not field('server', 'upstash_version'))
note('replica', replicas > 0)

note('no-min-replicas', replicas >= 2 and not field('replication', 'min_slaves_good_slaves'))
note('engine', field('server', 'redis_build_id') == 'tidelock')
return traits[1] and table.concat(traits, ',')
end`;var Mh=`


































local function read_record(client)
local fields = {
'high', 'floor', 'since', 'created', 'until', 'why', 'grace', client.policy_field, 'begun', 'mark',
'id', 'term', 'node', 'token-id', 'token-term', 'run', 'synced', 'ready', 'replaces', 'setup', 'ended',
}
local record = { changes = {} }
for i, value in ipairs(redis.call('HMGET', KEYS[1], unpack(fields))) do
record[fields[i]] = value or ''
end
record.high_token = tonumber(record.high)
record.since_ms = tonumber(record.since)
record.until_ms = tonumber(record['until']) or 0
record.grace_ms = math.max(client.grace_ms, tonumber(record.grace) or 0)

record.checked_ms = tonumber(string.match(record[client.policy_field], '^%S*'))
record.previous_id = record.id ~= '' and record.id or record.run
record.is_missing = not record.high_token and not record.since_ms

record.is_unused = not record.since_ms and record.run == '' and record.begun == ''
return record
end

local function whole(number)
return string.format('%.0f', number)
end


local function set(record, field, value)
value = type(value) == 'number' and whole(value) or value
if value ~= record[field] then
table.insert(record.changes, field)
table.insert(record.changes, value)
end
end

local function save(record)
if record.changes[1] then
redis.call('HSET', KEYS[1], unpack(record.changes))
end
end

local function mark_as_outside(record)
set(record, 'mark', record.mark == '' and '-' or record.mark)
end


local function since_noticed(server, record, client, ago_ms)
return record.since_ms or server.now - (ago_ms or 0) + (server.was_promoted and client.overlap_ms or 0)
end`;var Oh=`


local function date_for_older_versions(server, record, client)
if record.is_unused then
set(record, 'since', since_noticed(server, record, client))
mark_as_outside(record)
end
end



local function forget_unproven_date(server, record, client)
local has_any_witness = server.has_witness or server.has_stale_witness
local was_never_checked = record.term == '' and not has_any_witness and record.why == ''
if record.since_ms == 0 or (was_never_checked and not client.trusts_disk) then
record.since_ms = nil
end
end




local function has_late_loss(server, record)
return record.created ~= record.since .. ' ' .. server.id
and (tonumber(record.floor) or 0) > token_at(record.since_ms + (tonumber(record.grace) or 0))
end


local function is_outside(record, client)
return not client.is_alone and record.begun == '' and record.until_ms == 0
end


local function is_unproven(record, client)
return is_outside(record, client) and record.high_token and not record.is_unused and record.mark == ''
end`;var Lh=`


local function needs_facts(server, record, client)
if client.has_facts then
return server.own_id and client.synced_id ~= '' and not server.is_synced
end
local may_be_synced = record.synced ~= ''
or (server.needs_witness and fact(server, 'persistence', 'aof_enabled') == '1')
return not server.own_id or (may_be_synced and not client.trusts_disk)
end


local function has_seen_other(server, record, client)
return client.last_id ~= '' and client.last_id ~= server.id and client.last_since_ms ~= record.since_ms
end



local function has_seen_earlier_term(server, record, client)
local is_new_term = server.second_id ~= '' and client.last_term ~= '' and client.last_term ~= server.node_term
return is_new_term and client.last_since_ms ~= record.since_ms and may_have_resynced(server)
end



local function was_loaded(server, record, client)
if server.has_stale_witness then
return true
elseif server.id == '' then
return not server.has_witness and client.last_id == '?'
end
local has_other_id = record.previous_id ~= '' and server.id ~= record.previous_id and server.id ~= record.run
return has_other_id and (server.own_id ~= nil or not server.has_witness)
end



local function has_intact_aof(server, record)
return server.is_synced and not server.was_promoted and record.until_ms == 0
and redis.pcall('GET', KEYS[2]) == record.previous_id
end



local function has_failed_back(server, record, client)
local is_same_process = string.sub(record.term, 1, #server.id + 1) == server.id .. '/'
local knows_later_record = (record.since_ms or 0) > 0 and (client.last_since_ms or 0) > record.since_ms
return (is_same_process and server.second_id ~= '' and server.term ~= record.term)
or (has_seen_other(server, record, client) and knows_later_record)
end



local function change_of(server, record, client)
if record.is_missing or client.trusts_disk then
return nil
elseif was_loaded(server, record, client) then
return has_intact_aof(server, record) and 'intact' or 'loaded'
end
return has_failed_back(server, record, client) and 'failback' or nil
end`;var Ah=`




local function since_ready(server, record, client, delay_ms)
local ready_ms = client.has_reconnected and server.now or math.min(server.now, server.started_ms + delay_ms)
return math.max(server.started_ms, ready_ms - math.floor(record.grace_ms / 2))
end

local function failover(server, _, client)
if server.change == 'loaded' and server.was_promoted then
return server.now + client.overlap_ms, 'promoted'
end
end

local function failback(server, _, client)
if server.change == 'failback' then
return server.now + client.overlap_ms, 'failback'
end
end

local function restart(server, record, client)
if server.change ~= 'loaded' then
return nil
end
local since_ms = since_ready(server, record, client, load_ms_of(server))
if server.node == '' or server.node == record.node then
return since_ms, 'restarted'
end


return math.max(since_ms, math.min((record.since_ms or 0) + 1, server.now)), 'moved'
end

local function slow_restart(server, record, client)
if server.change == 'loaded' and client.distrusts_new then
return since_ready(server, record, client, MAX_START_MS), 'restarted'
end
end

local function data_loss(server, record, client)
if has_seen_other(server, record, client) or has_seen_earlier_term(server, record, client) then
return since_noticed(server, record, client), 'emptied'
end
end


local function find_node(client, prefix)
return select(2, string.find(client.nodes, ' ' .. prefix, 1, true))
end


local function is_new_node(server, client)
local known_epoch = tonumber(string.match(client.nodes, ' %*=(%S+)'))
if server.id == '' or not known_epoch then
return false
end
local epoch = tonumber(info_field(server.cluster, 'cluster_my_epoch')) or (client.has_lost_a_node and math.huge or 0)
local has_restarted = server.node ~= '' and find_node(client, server.node .. ':')
and not find_node(client, server.node .. ':' .. server.id .. '/')
local is_young = client.has_lost_a_node and server.now - server.started_ms < client.age_ms
return has_restarted or is_young or (server.was_promoted and epoch > known_epoch)
end


local function lost_slots(server, record, client)
local known = find_node(client, server.node_term .. '=')
local grace_seen_ms = known and tonumber(string.match(client.nodes, '^%S+', known + 1))
if known and grace_seen_ms >= 0 then
return since_noticed(server, record, client, grace_seen_ms), server.was_promoted and 'promoted' or 'emptied'
elseif not known and is_new_node(server, client) then
return since_noticed(server, record, client), server.was_promoted and 'promoted' or 'unsure'
end
end



local function new_server(server, record, client)
local new_until_ms = server.started_ms + math.max(MAX_START_MS, record.grace_ms)
local is_new = record.why == '' and (record.since_ms or server.now) < new_until_ms
if is_new and client.distrusts_new then
return since_noticed(server, record, client), 'emptied'
end
end



local function found_by_other(server, record, client)
local is_excused = record.checked_ms and client.trusts_disk and record.why ~= 'replaced'
if not record.since_ms or record.checked_ms == record.since_ms or is_excused then
return nil
elseif record.checked_ms or record.why ~= '' or has_late_loss(server, record) then
return record.since_ms, record.why ~= '' and record.why or 'restarted'
end
end


local function dates_start(server, client)
return client.distrusts_new and not client.trusts_disk and server.own_id ~= nil
end


local function slow_restart_found_by_other(server, record, client)
local found_ms = found_by_other(server, record, client)

local was_start = found_ms and found_ms >= server.started_ms - 2000 and (record.checked_ms or record.why ~= 'emptied')
if was_start and dates_start(server, client) and record.ready ~= server.id and not server.was_promoted then
return since_ready(server, record, client, MAX_START_MS), 'restarted'
end
end

local function not_admitted(server, record, client)

local is_latecomer = not client.is_alone and (record.begun == 'later' or (record.begun == '' and record.until_ms > 0))
if is_unproven(record, client) or (is_latecomer and not record.checked_ms and record.why == '') then
return since_noticed(server, record, client), 'emptied'
end
end



local function predecessor_of(server, record, client)
local name = client.last_id == '?' and whole(client.last_since_ms or 0) or string.sub(client.last_id, 1, 12)
local is_listed = string.find(' ' .. record.replaces .. ' ', ' ' .. name .. ' ', 1, true)
if name == '' or client.last_id == server.id or is_listed or not client.disconnected_ms then
return nil
end
local restart_ms, loss_ms = restart(server, record, client), data_loss(server, record, client)
return (restart_ms or loss_ms) and math.max(restart_ms or 0, loss_ms or 0), name
end




local function takeover(server, record, client)
local ended_ms = predecessor_of(server, record, client)
if ended_ms and server.now - client.disconnected_ms > ended_ms then
return server.now + (server.was_promoted and client.overlap_ms or 0), 'replaced'
end
end

local REASONS = {
{ 'failover', failover },
{ 'failback', failback },
{ 'restart', restart },
{ 'slow_restart', slow_restart },
{ 'data_loss', data_loss },
{ 'lost_slots', lost_slots },
{ 'new_server', new_server },
{ 'found_by_other', found_by_other },
{ 'slow_restart_found_by_other', slow_restart_found_by_other },
{ 'not_admitted', not_admitted },
{ 'takeover', takeover },
}


local function latest_reason(server, record, client)
local latest = {}
for _, reason in ipairs(REASONS) do
local since_ms, why = reason[2](server, record, client)
if since_ms and (not latest.since_ms or since_ms > latest.since_ms) then
latest = { reason = reason[1], since_ms = since_ms, why = why }
end
end
return latest
end`;var Ph=`







local function write_witness(witness, synced_id)
if not pcall(redis.set_repl, redis.REPL_ALL) then
return false
end
redis.call('SET', witness, 1)
if synced_id then
redis.set_repl(redis.REPL_AOF)
redis.call('SET', witness, synced_id)
end
redis.set_repl(redis.REPL_NONE)
redis.call('SET', witness, 1)
local is_compact = redis.call('OBJECT', 'ENCODING', witness) ~= 'raw'
redis.pcall('SETRANGE', witness, 0, 1)
redis.set_repl(redis.REPL_ALL)
if is_compact and redis.call('OBJECT', 'ENCODING', witness) == 'raw' then
return true
end
redis.call('DEL', witness)
return false
end`;var Ih=`



local function ensure_new_date(server, record, client, grace)
if server.id == '' and server.change and grace.since_ms == record.since_ms and grace.reason ~= 'failback' then
local seen_ms = math.min(client.last_since_ms or 0, grace.since_ms + record.grace_ms)
grace.since_ms = math.max(grace.since_ms, seen_ms) + 1
end
end



local function plan_grace(server, record, client)
local grace = latest_reason(server, record, client)
grace.since_ms = grace.since_ms or since_noticed(server, record, client)
ensure_new_date(server, record, client, grace)
local ends_ms = grace.since_ms + record.grace_ms
local is_ended = grace.since_ms == tonumber(record.ended) and not server.change
grace.is_lengthened = not is_ended and (grace.why or record.until_ms > server.now)
and ends_ms > math.max(server.now, record.until_ms)

grace.is_written = grace.is_lengthened or is_unproven(record, client)
grace.until_ms = grace.is_written and ends_ms or record.until_ms
return grace
end



local function needs_slots(server, client, grace)
local is_guess = grace.reason == 'lost_slots' and not server.change and not find_node(client, server.node_term .. '=')
return client.can_check_slots and grace.is_lengthened and is_guess
end

local function advance_tokens(server, record)
local token = math.max(record.high_token or 0, token_at(server.now))
set(record, 'high', token)
set(record, 'floor', token)
end



local function protect_tokens(server, record, client)
local is_same_data = not server.has_stale_witness and server.id ~= '' and server.term == record['token-term']

local lacks_counter = client.skips_grace and (not record.high_token or record.floor == '')
if (record.high_token and not is_same_data) or lacks_counter then
advance_tokens(server, record)
end
set(record, 'token-id', server.id)
set(record, 'token-term', server.term)

set(record, 'id', record.previous_id == '' and server.id or record.id)
end



local function note_predecessor(server, record, client)
local ended_ms, name = predecessor_of(server, record, client)
if ended_ms then
set(record, 'replaces', record.replaces == '' and name or name .. ' ' .. string.match(record.replaces, '^%S+ ?%S* ?%S*'))
end
if server.change == 'loaded' then
set(record, 'former', record.previous_id ~= '' and string.sub(record.previous_id, 1, 12) or whole(record.since_ms or 0))
end
end



local function compare_setups(server, record, client)
local written_ms, policy_field, setup = string.match(record.setup, '^(%d+) (%S+) (%S+)$')
if setup == client.setup or client.setup == '' or client.is_sweep then
return nil
end
set(record, 'setup', whole(server.now) .. ' ' .. client.policy_field .. ' ' .. client.setup)
if not setup or not client.is_first then
return setup and tonumber(written_ms) >= server.now - client.age_ms and setup
elseif string.match(setup, '^[^,]*') ~= string.match(client.setup, '^[^,]*') and policy_field ~= client.policy_field then
set(record, policy_field, string.match(redis.call('HGET', KEYS[1], policy_field) or '', '^%S*') .. ' 0')
end
end

local function write_grace(server, record, client, grace)
if grace.is_written then
set(record, 'until', grace.until_ms)
elseif is_outside(record, client) then
mark_as_outside(record)
end

if grace.why and (grace.is_lengthened or server.change or record.why == '') then
local is_known = server.second_offset or grace.why == 'emptied' or grace.why == 'replaced'
set(record, 'why', is_known and grace.why or 'unsure')
end

if (grace.why and (grace.is_lengthened or server.change)) or (not record.high_token and client.is_alone) then
advance_tokens(server, record)
end
if server.change then
set(record, 'created', '')
set(record, 'ended', '')
elseif not record.since_ms and not grace.why then
set(record, 'created', whole(grace.since_ms) .. ' ' .. server.id)
end


local kept_grace_ms = server.change and client.grace_ms or record.grace_ms
set(record, 'grace', kept_grace_ms)
set(record, 'since', grace.since_ms)
set(record, client.policy_field, whole(grace.since_ms) .. ' ' .. whole(kept_grace_ms))
end


local function write_process(server, record, client)
set(record, 'node', server.node)
set(record, 'ready', dates_start(server, client) and server.own_id or record.ready)
if client.trusts_disk then
protect_tokens(server, record, client)
elseif server.id ~= '' or server.change then
set(record, 'id', server.id)
set(record, 'term', server.term)
set(record, 'run', server.own_id and fact(server, 'server', 'run_id') or record.run)
elseif record.term == '' then
set(record, 'term', server.term)
end
local knows_syncing = client.has_facts and server.own_id and not client.trusts_disk
local renews_witness = server.needs_witness or (server.has_witness and knows_syncing)
local synced_id = server.is_synced and not client.trusts_disk and server.own_id
if renews_witness and not client.trusts_disk then
set(record, 'synced', synced_id or '')
end
save(record)
if renews_witness then
server.has_witness = write_witness(KEYS[2], synced_id)
end
end



local function set_expiry(server, record, client, grace)
local new_until_ms = client.distrusts_new and server.started_ms + MAX_START_MS or 0
local needed_ms = math.max(server.now, grace.until_ms, new_until_ms) - server.now + record.grace_ms
for _, key in ipairs({ KEYS[1], KEYS[2] }) do
if not client.is_sweep then
redis.call('PERSIST', key)
elseif record.is_missing or redis.call('PTTL', key) > 0 then
redis.call('PEXPIRE', key, whole(needed_ms))
end
end
end`;var Nh=`

local function reply(keyword, fields)
for _, field in ipairs(fields) do
keyword = field[2] and field[2] ~= '' and keyword .. ' ' .. field[1] .. '=' .. field[2] or keyword
end
return tagged(keyword)
end


if KEYS[3] and redis.pcall('MOVE', KEYS[3], 0) ~= 0 then
return tagged('needs-database')
end

local client = read_client()
local server = read_server(client)
local record = read_record(client)

if client.skips_grace then
protect_tokens(server, record, client)
date_for_older_versions(server, record, client)
save(record)
server.has_witness = server.needs_witness and write_witness(KEYS[2]) or server.has_witness
return reply('checked', { { 'signs', signs_of(server) } })
end

if needs_facts(server, record, client) then
return reply('needs-facts', { { 'id', server.own_id }, { 'since', record.since_ms and record.since } })
end

forget_unproven_date(server, record, client)
read_cluster(server)
server.change = change_of(server, record, client)
local grace = plan_grace(server, record, client)
if client.is_sweep and not grace.is_lengthened and not server.change then
return tagged('checked')
elseif needs_slots(server, client, grace) then
return tagged('needs-slots')
end

write_grace(server, record, client, grace)
note_predecessor(server, record, client)
local other_setup = compare_setups(server, record, client)
write_process(server, record, client)
set_expiry(server, record, client, grace)


local has_begun = grace.until_ms > server.now and (server.change or record.until_ms <= server.now)
return reply('checked', {
{ 'signs', signs_of(server) },
{ 'id', server.id },
{ 'since', whole(grace.since_ms) },
{ 'grace_left_ms', grace.until_ms > server.now and whole(grace.until_ms - server.now) },
{ 'grace', has_begun and 'begun' },
{ 'reason', grace.reason },
{ 'node_term', server.node_term },
{ 'epoch', info_field(server.cluster, 'cluster_current_epoch') },
{ 'other_setup', other_setup },
{ 'eviction_policy', client.is_first and eviction_policy_of(server) },
{ 'traits', client.is_first and traits_of(server) },
})
`;var qh=[Ch,w,v,S,h,Eh,h,fe,_,h,I,xh,h,Th,h,Mh,h,fe,Di,Oh,h,Lh,h,Ah,h,fe,Ph,Ih,Nh].join(`
`);var Vh=`












`;var Wt=`


local function holds(lock, value)
local holder = redis.pcall('GET', lock)
if type(holder) ~= 'table' then
return holder == value or token_of(holder, value) ~= nil
elseif not is_shared(lock) then
return false, 'broken ' .. holder.err
end
return (tonumber(redis.call('ZSCORE', lock, value)) or 0) > now_ms()
end


local function lengthen(lock, value, ttl_ms, is_reader)
local ends_ms = is_reader and now_ms() + ttl_ms
if ends_ms and ends_ms > (tonumber(redis.call('ZSCORE', lock, value)) or 0) then
redis.call('ZADD', lock, string.format('%.0f', ends_ms), value)
end
if redis.call('PTTL', lock) < tonumber(ttl_ms) then
redis.call('PEXPIRE', lock, ttl_ms)
end
end`;var Fh=`
local grace = until_ms and string.format(' until_ms=%.0f', until_ms) or ''
local grace_left_ms = until_ms and until_ms - now_ms() or 0




local function rival(key, token, is_reader)
local holder, last_token, is_released, confirmed_token = unpack(redis.call('MGET', unpack(KEYS, key, key + 3)))
local stored = holder and tonumber(string.match(holder, '|(%d+)$')) or 0
local is_foreign = holder and not string.find(holder, '|%d+$')
local counter, confirmed = tonumber(last_token) or 0, tonumber(confirmed_token) or 0
if is_released or is_foreign or (confirmed > token and (not is_reader or stored == confirmed)) then
return 'lost'
elseif stored >= token or (counter > token and not is_reader) then
return 'contested'
end
end


local function confirm(key, value, ttl_ms, token, is_reader, is_missing)
local lock, counter, confirmed = KEYS[key], KEYS[key + 1], KEYS[key + 3]
if not is_reader and is_missing then
redis.call('SET', lock, value .. '|' .. token, 'PX', ttl_ms)
elseif not is_reader then
redis.call('SET', lock, value .. '|' .. token, 'KEEPTTL')
elseif redis.call('TYPE', lock).ok == 'string' then
redis.call('DEL', lock)
end
local last_token, confirmed_token = unpack(redis.call('MGET', counter, confirmed))
if tonumber(token) > (tonumber(last_token) or 0) then
redis.call('SET', counter, token, 'PX', idle_ms)
end


if not tonumber(last_token) and floor > 0 and high > floor then
floor = high
redis.call('HSET', record, 'floor', string.format('%.0f', floor))
end
if grace_left_ms > 0 and tonumber(token) >= (tonumber(confirmed_token) or 0) then
redis.call('SET', confirmed, token, 'PX', string.format('%.0f', grace_left_ms))
end
raise_high(tonumber(token))
end

local function extend(first, last, value, ttl_ms, token, mode, action, insists_on)
local is_reader, is_missing, is_contested = mode == 'shared', {}, false
for i = first, last, 4 do
local is_held, broken = holds(KEYS[i], value)
if broken then
return broken
end
is_missing[i] = not is_held or nil
end
if not is_checked and (next(is_missing) or action == 'assert') then
return 'unchecked'
end
for i in pairs(is_missing) do
local doubt = not until_ms and 'lost' or rival(i, tonumber(token), is_reader)
if doubt == 'lost' or (doubt and grace_left_ms <= 0) then
return 'lost' .. grace
end
is_contested = is_contested or doubt
end
if is_contested and tonumber(insists_on) ~= until_ms then
return 'contested' .. grace .. ' why=' .. (redis.call('HGET', record, 'why') or 'unknown')
end
for i = first, last, 4 do
if until_ms then
confirm(i, value, ttl_ms, token, is_reader, is_missing[i])
end
if until_ms or action == 'extend' then
lengthen(KEYS[i], value, ttl_ms, is_reader)
end
end
return 'extended' .. grace
end

local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
local count, value, ttl_ms, token, mode, action, insists_on = unpack(ARGV, arg, arg + 6)
local last = key + 4 * count - 1
local answer = extend(key, last, value, ttl_ms, token, mode, action, insists_on)
if answer == 'unchecked' then
save_high()
return tagged(answer)
end
answers[#answers + 1] = answer
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var Dh=[Vh,X,w,v,S,z,I,Z,h,te,h,fe,B,_,H,Wt,Fh].join(`
`);var Bi=`






`;var Bh=`
local request_name, own_list, now = ARGV[3], ARGV[4], now_ms()
local identity, previous_request, list, since = unpack(redis.call('HMGET', KEYS[1], 'identity', 'asker', 'quorum', 'since'))
if (tonumber(since) or 0) > now then
return tagged('paused')
end
identity, list = identity or request_name, list or '-'
redis.call('HSET', KEYS[1], 'identity', identity, 'asker', request_name, 'quorum', own_list == 'none' and list or own_list)
return tagged(string.format('identified identity=%s now_ms=%.0f previous_request=%s list=%s', identity, now, previous_request or '-', list))
`;var Hh=[Bi,w,v,S,h,_,Bh].join(`
`);var Wh=`
local flags, read_name = ARGV[3], ARGV[4]
local run_now = string.find(flags, 'run-id', 1, true) and info_field(info('server'), 'run_id') or ''
local stored_high, run, stored_until, mark, begun = unpack(redis.call('HMGET', KEYS[1], 'high', 'run', 'until', 'mark', 'begun'))
local high, until_ms = tonumber(stored_high), tonumber(stored_until)
local is_unproven = string.find(flags, 'quorum') and not begun and not until_ms
if not high or (is_unproven and mark) then
if not mark or string.sub(mark, 1, #run_now + 1) ~= run_now .. '|' then
mark = run_now .. '|' .. table.concat(redis.call('TIME'), '.') .. '|' .. read_name
redis.call('HSET', KEYS[1], 'mark', mark)
end
return tagged(string.format('amnesiac now_ms=%.0f mark=%s', now_ms(), mark))
elseif is_unproven or (run_now ~= '' and run and run ~= '' and run ~= run_now) then

return tagged(string.format('quarantined left_ms=0 high=%.0f', high))
elseif not until_ms then
return tagged(string.format('voting high=%.0f', high) .. (begun and ' marks=' .. string.gsub(begun, ' ', ',') or ''))
elseif until_ms > now_ms() then
return tagged(string.format('quarantined left_ms=%.0f high=%.0f', until_ms - now_ms(), high))
end
return tagged(string.format('unrecovered until_ms=%.0f high=%.0f', until_ms, high))
`;var Uh=[Fi,w,v,S,h,_,h,I,Wh].join(`
`);var Gh=`




`;var Kh=`
local function join(first, last, value, ttl_ms, token)
local refused, _, own = objection(first, last, value, 0)
if refused then
return refused
end
for i = first, last, 3 do
store(KEYS[i], value .. '|' .. token, ttl_ms, own[i])
raise_counter(KEYS[i + 1], token)
end
raise_high(tonumber(token))
return token
end

local answers, refused, key = {}, refusal(), 3
for arg = 6, #ARGV, 4 do
local count, value, ttl_ms, token = unpack(ARGV, arg, arg + 3)
local last = key + 3 * count - 1
answers[#answers + 1] = refused or join(key, last, value, ttl_ms, token)
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var $h=[Gh,X,w,v,S,z,I,Z,Je,h,_,Te,h,Bt,te,h,B,H,Ht,Kh].join(`
`);var Qh=`
local HOLDER = 'holder value=%s token=%s left_ms=%.0f readers=%d'

local function peek(lock, counter)
local holder = redis.pcall('GET', lock)
if type(holder) == 'string' then
local value, token = string.match(holder, '^(%S+)|(%d+)$')
if token == '0' then

return 'free'
end
return string.format(HOLDER, value or '-', token or '0', redis.call('PTTL', lock), 0)
elseif holder and redis.call('TYPE', lock).ok ~= 'zset' then
return 'broken ' .. holder.err
end
local now, count, last = now_ms(), 0, nil
local readers = redis.call('ZRANGEBYSCORE', lock, string.format('(%.0f', now), '+inf', 'WITHSCORES')
for i = 1, #readers, 2 do
if readers[i] ~= WAITING_WRITER then
count, last = count + 1, i
end
end
if last then
local token = redis.call('GET', counter) or '0'
return string.format(HOLDER, readers[last], token, readers[last + 1] - now, count)
end
return until_ms and until_ms > now and refusal() or 'free'
end

local answers = {}
for i = 3, #KEYS, 2 do
answers[#answers + 1] = peek(KEYS[i], KEYS[i + 1])
end
return tagged(table.concat(answers, '\\n'))
`;var jh=[Ze,X,w,v,S,z,I,Z,Je,h,_,Te,h,B,H,Qh].join(`
`);var Yh=`
local function leave(queue, alive, waiter)
redis.call('ZREM', queue, waiter)
redis.call('ZREM', alive, waiter)
end

local function purge(queue, alive)
for _, waiter in ipairs(redis.call('ZRANGEBYSCORE', alive, '-inf', now_ms())) do
leave(queue, alive, waiter)
end
end

local function next_ticket(queue, waiter)
local mine = redis.call('ZSCORE', queue, waiter)
local last = redis.call('ZREVRANGE', queue, 0, 0, 'WITHSCORES')[2]
return tonumber(mine) or (tonumber(last) or 0) + 1
end


local function stay(first, last, waiter, given_ticket, life_ms)
local ahead, ticket = 0, given_ticket or 0
for i = first, last, 2 do
purge(KEYS[i], KEYS[i + 1])
ticket = given_ticket or math.max(ticket, next_ticket(KEYS[i], waiter))
end
for i = first, last, 2 do
local queue, alive = KEYS[i], KEYS[i + 1]
redis.call('ZADD', queue, string.format('%.0f', ticket), waiter)
redis.call('ZADD', alive, string.format('%.0f', now_ms() + life_ms), waiter)
for key = i, i + 1 do
if redis.call('PTTL', KEYS[key]) < life_ms then
redis.call('PEXPIRE', KEYS[key], life_ms)
end
end
ahead = math.max(ahead, redis.call('ZRANK', queue, waiter))
end
return string.format('place ahead=%d ticket=%.0f', ahead, ticket)
end

local publish, answers, key = ARGV[3], {}, 2
for arg = 4, #ARGV, 5 do
local count, waiter, ticket, life_ms, action = unpack(ARGV, arg, arg + 4)
local last = key + 2 * count - 1
if action == 'stay' then
answers[#answers + 1] = stay(key, last, waiter, tonumber(ticket), tonumber(life_ms))
else
for i = key, last, 2 do
leave(KEYS[i], KEYS[i + 1], waiter)
if action == 'give-up' and redis.call('EXISTS', KEYS[i]) == 1 then
redis.pcall(publish, KEYS[i], waiter)
end
end
answers[#answers + 1] = 'left'
end
key = last + 1
end
return tagged(table.concat(answers, '\\n'))
`;var Xh=[Ze,w,v,S,h,_,Yh].join(`
`);var zh=`
local function raise(first, last, value, token)
if not high then
return 'lost'
end
for i = first, last, 2 do
local is_held, broken = holds(KEYS[i], value)
if not is_held then
return broken or 'lost'
end
end
for i = first, last, 2 do
if not is_shared(KEYS[i]) then
redis.call('SET', KEYS[i], value .. '|' .. token, 'KEEPTTL')
end
raise_counter(KEYS[i + 1], token)
end
raise_high(tonumber(token))
return token
end

local answers, key = {}, 3
for arg = 6, #ARGV, 3 do
local count, value, token = unpack(ARGV, arg, arg + 2)
local last = key + 2 * count - 1
answers[#answers + 1] = raise(key, last, value, token)
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var Zh=[w,X,w,v,S,z,I,Z,h,te,h,fe,B,_,H,Wt,zh].join(`
`);var Jh=`














local tombstone_ms, publish = tonumber(ARGV[6]), ARGV[7]
`;var et=`
local function channel_of(lock, queue)
return is_plain and queue or lock
end`;var tr=`



local function tell(channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var Ut=`



`;var Gt=`
local function is_gathering(waiter)
return string.sub(waiter, 1, 1) == '*'
end

local function is_permit(waiter)
return string.sub(waiter, 1, 1) == '+'
end


local function inbox_of(lock, queue, waiter)
return (is_permit(waiter) and queue or channel_of(lock, queue)) .. ':to:' .. waiter
end`;var Hi=`

local STALE_MS = 3000
local RESERVED_MS = 1000
local MAX_SKIPPED = 128


local function subscribers(one, other)
local plain = redis.pcall('PUBSUB', 'NUMSUB', one, other)
local sharded = publish == 'SPUBLISH' and redis.pcall('PUBSUB', 'SHARDNUMSUB', one, other) or {}
if plain[2] then
return plain[2] + (sharded[2] or 0), plain[4] + (sharded[4] or 0)
end
end



local function slot_of(lock, queue)
local at = 1
while at < #lock and string.byte(lock, at) == string.byte(queue, at) do
at = at + 1
end
return tonumber(string.match(lock, '^%d*', at)) or 0
end


local function reserve(lock, value)
redis.call('SET', lock, value .. '|0', 'PX', RESERVED_MS)
end



local function hand_over(lock, queue, last_token, grant_to)
local broadcast, passed = channel_of(lock, queue), 0
for _ = 1, MAX_SKIPPED do
local entry = redis.call('ZRANGE', queue, passed, passed)[1]
if not entry then
return false
end
local waiter, ttl_ms, queued_ms, value = string.match(entry, '^(%S+) (%d+) (%d+) (%S+)$')
local slot = is_permit(waiter) and slot_of(lock, queue)
local inbox, waited_ms = inbox_of(lock, queue, waiter), math.max(0, now_ms() - queued_ms)
local listeners, unqueued = subscribers(inbox, broadcast)
local can_count, gathers = listeners ~= nil, is_gathering(waiter)


local is_turn_of_unqueued = can_count and unqueued > 0 and last_token % 2 == 1
if waited_ms >= STALE_MS or (listeners == 0 and not gathers) then

tell(inbox, 'try')
redis.call('ZREM', queue, entry)
elseif gathers then
redis.call('ZREM', queue, entry)
reserve(lock, value)
return false
elseif slot and slot >= tonumber(string.match(waiter, '%d+')) then

passed = passed + 1
elseif is_turn_of_unqueued or not (can_count or slot) then
tell(inbox, can_count and 'later' or 'try')
return false
else
local token = can_count and grant_to and grant_to(value, ttl_ms)
local grant = string.format('%s %s %.0f', value, token or '0', waited_ms)
redis.call('ZREM', queue, entry)

if tell(inbox, slot and grant .. ' ' .. slot or token and grant or 'try') > 0 or can_count then
if not token then
reserve(lock, value)
end
return true
end
end
end
return false
end`;var ep=`

local MAX_HANDED_TTL_MS = 10000
local may_reclaim = not is_checked or until_ms
local is_open = has_joined and not may_reclaim


local may_grant = is_open and sign ~= 'record'


local function granter(lock, counter)
return function(value, ttl_ms)
if may_grant and tonumber(ttl_ms) <= MAX_HANDED_TTL_MS then
local token = counter_value(redis.call('MGET', counter)[1]) + 1
local shown = string.format('%.0f', token)
redis.call('SET', lock, value .. '|' .. shown, 'PX', ttl_ms)
redis.call('SET', counter, shown, 'PX', idle_ms)
raise_high(token)
return shown
end
end
end


local function leave(lock, value)
redis.call('ZREMRANGEBYSCORE', lock, '-inf', now_ms())
if redis.call('ZREM', lock, value) == 0 then
return false
end
local first = redis.call('ZRANGE', lock, 0, 1)
return true, not first[1] or (first[1] == WAITING_WRITER and not first[2])
end



local function wake_first_writer(lock, queue)
for _, entry in ipairs(redis.call('ZRANGE', queue, 0, MAX_SKIPPED - 1)) do
local waiter = string.match(entry, '^%S+')
if not is_gathering(waiter) then
tell(inbox_of(lock, queue, waiter), 'later')
return
end
end
end


local function server_state()
return not high and 'empty' or is_open and 'open' or 'paused'
end


local function describe_missing(missing)
local holder_token, counter = 0, 0
for _, i in ipairs(missing) do
local holder, last_token = unpack(redis.call('MGET', KEYS[i], KEYS[i + 1]))
holder_token = math.max(holder_token, tonumber(string.match(holder or '', '|(%d+)$')) or 0)
counter = math.max(counter, tonumber(last_token) or 0)
end
return string.format(' holder_token=%.0f counter=%.0f server=%s', holder_token, counter, server_state())
end

local function release(first, last, value, audience, forced_ms)
local count, heard, missing = 0, 0, {}
local notifies, is_forced = audience ~= 'nobody', forced_ms > 0
for i = first, last, 4 do
local lock, counter, tombstone, queue = KEYS[i], KEYS[i + 1], KEYS[i + 2], KEYS[i + 3]
local holder = redis.pcall('GET', lock)
local keep_ms = is_forced and math.max(forced_ms, redis.call('PTTL', lock) + 1) or 0
local was_held, is_free
if type(holder) ~= 'table' then
local token = token_of(holder, value)
local was_reserved = token == 0
was_held = token and redis.call('DEL', lock)

local grant_to = not was_reserved and granter(lock, counter)
is_free = token and not (notifies and hand_over(lock, queue, token, grant_to))
if was_reserved and not notifies then
wake_first_writer(lock, queue)
end
elseif is_shared(lock) then
was_held, is_free = leave(lock, value)

if is_free and not may_reclaim then
redis.call('DEL', counter)

is_free = not (notifies and hand_over(lock, queue, 0))
end
else
return 'broken ' .. holder.err
end
if was_held then
count = count + 1
elseif audience == 'waiters' and not is_forced then
missing[#missing + 1] = i
end

if (not was_held and audience ~= 'sweep') or (was_held and may_reclaim) then
keep_ms = math.max(keep_ms, tombstone_ms)
end
if keep_ms > 0 and keep_ms > redis.call('PTTL', tombstone) then
redis.call('SET', tombstone, '', 'PX', keep_ms)
end
if is_free and notifies then
heard = heard + tell(channel_of(lock, queue), value)
end
end
return 'released ' .. count .. (heard > 0 and ' subscribers=' .. heard or '') .. (missing[1] and describe_missing(missing) or '')
end

local answers, key = {}, 3
for arg = 8, #ARGV, 4 do
local count, value, audience, forced_ms = unpack(ARGV, arg, arg + 3)
local last = key + 4 * count - 1
answers[#answers + 1] = release(key, last, value, audience, tonumber(forced_ms))
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var tp=[Jh,X,w,v,S,z,I,Z,h,h,et,tr,h,B,_,H,h,te,h,w,h,Ut,Gt,Hi,ep].join(`
`);var np=`
local pause_ms, new_master_since = tonumber(ARGV[3]), ARGV[4]
local high, since, stored_until = unpack(redis.call('HMGET', KEYS[1], 'high', 'since', 'until'))
local until_ms = now_ms() + pause_ms
if pause_ms == 0 or not high or since == new_master_since or (tonumber(stored_until) or 0) >= until_ms then
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', until_ms))
return tagged('retired')
`;var rp=[w,w,v,S,h,_,np].join(`
`);var op=`
local queue, wants_details, own_prefix = KEYS[2], ARGV[3] == 'details', ARGV[4]


if not wants_details and redis.call('EXISTS', unpack(KEYS, 3)) == 0 then
return tagged('permits clients=current' .. string.rep(' 0', #KEYS - 2))
end

local words, has_older = { 'permits', '' }, false
for i, holder in ipairs(redis.call('MGET', unpack(KEYS, 3))) do
local word = holder and '-1' or '0'
if holder and wants_details then
local left_ms, is_own = redis.call('PTTL', KEYS[i + 2]), string.find(holder, own_prefix, 1, true) == 1

word = left_ms == 0 and 1 or left_ms
word = is_own and word .. '=' .. string.match(holder, '^[^@|]*') or word

has_older = has_older or not string.find(holder, '^[^-]*%-p')
end
words[i + 2] = word
end
for _, entry in ipairs(wants_details and redis.call('ZRANGE', queue, 0, 15) or {}) do
has_older = has_older or not is_permit(entry)
end
words[2] = has_older and 'clients=older' or 'clients=current'
return tagged(table.concat(words, ' '))
`;var sp=[Ze,w,v,S,h,Ut,et,Gt,op].join(`
`);var ip=`









`;var ap=`
local key, period_ms, next_ms = KEYS[1], tonumber(ARGV[1]), tonumber(ARGV[2])
local now, tolerance_ms = now_ms(), period_ms / 4
local due_ms = tonumber(redis.call('GET', key)) or 0

local ttl_ms = redis.call('PTTL', key)
local stored_period_ms = ttl_ms < 0 and period_ms or math.max(0, now + ttl_ms - due_ms)

local function store(ms)
redis.call('SET', key, string.format('%.0f', ms), 'PX', string.format('%.0f', math.max(1, ms + period_ms - now)))
end

if next_ms then
if next_ms > due_ms then
store(next_ms)
end
return tagged('stored')
elseif now >= due_ms - math.min(tolerance_ms, stored_period_ms / 4) then
return tagged(string.format('due %.0f', math.max(due_ms, now - tolerance_ms) + period_ms))
elseif due_ms > now + period_ms + 2 * tolerance_ms then

store(now + period_ms - tolerance_ms)
end
return tagged('early')
`;var cp=[ip,v,h,_,ap].join(`
`);var lp=`
local refused = refusal()
local now = now_ms()



local function waiting_writer_ms(lock, value, is_copy)
redis.call('ZREMRANGEBYSCORE', lock, '-inf', now)
local ends_ms = not is_copy and redis.call('ZSCORE', lock, WAITING_WRITER)
if ends_ms and not redis.call('ZSCORE', lock, value) then
return ends_ms - now
end
end

local function share(first, last, value, ttl_ms, given_token, is_copy)
local token, counters, held_ms, by, writer = math.max(given_token, high), {}, nil, '', nil
for i = first, last, 3 do
local lock, counter, tombstone = KEYS[i], KEYS[i + 1], KEYS[i + 2]
local last_token = redis.pcall('GET', counter)
if type(last_token) == 'table' then
return 'broken ' .. last_token.err
elseif redis.call('EXISTS', tombstone) == 1 then
return 'released'
end
counters[i] = counter_value(last_token)
token = math.max(token, counters[i])
local kind, blocked_ms = redis.call('TYPE', lock).ok, nil
if kind == 'string' then
blocked_ms, writer = redis.call('PTTL', lock), writer or redis.call('GET', lock)
elseif kind == 'zset' then
blocked_ms = waiting_writer_ms(lock, value, is_copy)
by = blocked_ms and ' by=waiting-writer' or by
elseif kind ~= 'none' then
return 'broken the lock is a ' .. kind
end
if blocked_ms then
held_ms = (blocked_ms < 0 or held_ms == -1) and -1 or math.max(held_ms or 0, blocked_ms)
end
end
if held_ms then
return string.format('held left_ms=%.0f counter=%.0f', held_ms, token) .. by .. holder_field(writer)
end
token = is_copy and given_token or token + 1
local shown = string.format('%.0f', token)
for i = first, last, 3 do
local lock, counter = KEYS[i], KEYS[i + 1]
local deadline = math.max(now + ttl_ms, tonumber(redis.call('ZSCORE', lock, value)) or 0)
redis.call('ZADD', lock, string.format('%.0f', deadline), value)
if redis.call('PTTL', lock) < ttl_ms then
redis.call('PEXPIRE', lock, ttl_ms)
end
if token > counters[i] then
redis.call('SET', counter, shown, 'PX', idle_ms)
end
end
raise_high(token)
return 'granted ' .. shown
end

local answers, key = {}, 3
for arg = 6, #ARGV, 5 do
local count, value, ttl_ms, token, action = unpack(ARGV, arg, arg + 4)
local last = key + 3 * count - 1
answers[#answers + 1] = refused or share(key, last, value, tonumber(ttl_ms), tonumber(token), action == 'copy')
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var dp=[Ze,X,w,v,S,z,I,Z,Je,h,_,Te,h,te,h,B,H,lp].join(`
`);var up=`
local value, ttl_ms, is_release, own = ARGV[3], ARGV[4], ARGV[5] == 'release', {}
for i = 2, #KEYS do
local is_held, broken = holds(KEYS[i], value)
if broken then
return tagged(broken)
end
own[#own + 1] = is_held and KEYS[i] or nil
end
if not is_release and #own < #KEYS - 1 then
return tagged('lost')
end
for _, lock in ipairs(own) do
if not is_release then
lengthen(lock, value, ttl_ms, is_shared(lock))
elseif is_shared(lock) then
redis.call('ZREM', lock, value)
else
redis.call('DEL', lock)
end
end
return tagged(is_release and 'released ' .. #own or 'extended')
`;var mp=[Bi,w,v,S,h,fe,B,_,H,Wt,up].join(`
`);var fp=`







local publish = ARGV[3]
`;var hp=`
local requests, locks, queues = #ARGV - 3, {}, {}
for i = 1, requests do
locks[i], queues[i] = KEYS[2 * i], KEYS[2 * i + 1]
end
local holders, has_queues = redis.call('MGET', unpack(locks)), redis.call('EXISTS', unpack(queues)) > 0

local answers, freed, is_usual = {}, {}, true
for i = 1, requests do
local holder, value = holders[i], ARGV[3 + i]
if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
freed[#freed + 1] = locks[i]
answers[i] = 'released 1'
else
answers[i], is_usual = 'again', false
end
end
if freed[1] then
redis.call('DEL', unpack(freed))
end

for i = 1, requests do
local is_free, value = answers[i] ~= 'again', ARGV[3 + i]
if is_free and has_queues then
`;var pp=`is_free = not hand_over(locks[i], queues[i], tonumber(string.sub(holders[i], #value + 2)))
end
local heard = is_free and tell(channel_of(locks[i], queues[i]), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 subscribers=' .. heard, false
end
end
return is_usual and tag + requests or tagged(table.concat(answers, '\\n'))
`;var yp=[fp,w,v,S,h,h,et,tr,hp,w,_,h,Ut,Gt,Hi,pp].join(`
`);var gp=`











`;var kp=`


local QUEUE_TTL_MS = 3000

local function enqueue(queue, ticket, waiter, ttl_ms, value)
redis.call('ZADD', queue, ticket, string.format('%s %s %.0f %s', waiter, ttl_ms, now_ms(), value))
redis.call('PEXPIRE', queue, QUEUE_TTL_MS)
end


local function leave(queue, ticket, waiter)
local count = 0
for _, entry in ipairs(redis.call('ZRANGEBYSCORE', queue, ticket, ticket)) do
if string.match(entry, '^%S+') == waiter then
count = count + redis.call('ZREM', queue, entry)
end
end
return count
end


local function is_unheard(channel)
return redis.pcall('PUBSUB', 'NUMSUB', channel)[2] == 0 and (redis.pcall('PUBSUB', 'SHARDNUMSUB', channel)[2] or 0) == 0
end


local function reserve(first, count, reservation)
for i = 1, count do
local lock = KEYS[first + 3 * (i - 1)]
if redis.call('EXISTS', lock) == 1 and not token_of(redis.call('MGET', lock)[1], reservation) then
return KEYS[first + 3 * count - 1 + i]
end
redis.call('SET', lock, reservation .. '|0', 'PX', QUEUE_TTL_MS)
end
end

local refused = refusal()

local function wait(first, count, value, ttl_ms, least_token, ticket, waiter, replaced, action)
local last, left = first + 3 * count - 1, 0
for i = 1, count do
left = left + leave(KEYS[last + i], ticket, waiter)
end
if action == 'leave' then
return 'released ' .. left
end
local answer = refused or grant(first, last, value, ttl_ms, least_token, replaced)
if not string.find(answer, '^held') then
return answer
elseif is_gathering(waiter) then
enqueue(reserve(first, count, replaced), ticket, waiter, ttl_ms, replaced)
return answer
end
local lock, queue = KEYS[first], KEYS[last + 1]
enqueue(queue, ticket, waiter, ttl_ms, value)

local holder = redis.pcall('GET', lock)
if type(holder) == 'string' and not string.find(holder, '@', 1, true) then
answer = answer .. ' hands_over=no'
end
return is_unheard(inbox_of(lock, queue, waiter)) and answer .. ' subscribed=no' or answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 8 do
local count, value, ttl_ms, least_token, ticket, waiter, replaced, action = unpack(ARGV, arg, arg + 7)
answers[#answers + 1] = wait(key, tonumber(count), value, ttl_ms, tonumber(least_token), ticket, waiter, replaced, action)
key = key + 4 * count
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var bp=[gp,X,w,v,S,z,I,Z,Je,h,_,Te,h,Bt,te,h,B,H,Ht,h,Ut,et,Gt,kp].join(`
`);var wp=`








local publish = ARGV[3]
`;var vp=`
local answers, key = {}, 2
for arg = 4, #ARGV, 4 do
local count, duration_ms, message, action = unpack(ARGV, arg, arg + 3)
local shared = 0
for i = key, key + count - 1 do
if is_shared(KEYS[i]) then
shared = shared + 1
if action == 'mark' then
lengthen(KEYS[i], WAITING_WRITER, duration_ms, true)
elseif redis.call('ZREM', KEYS[i], WAITING_WRITER) == 1 then
tell(channel_of(KEYS[i]), message)
end
end
end
answers[#answers + 1] = 'wanted ' .. shared
key = key + count
end
return tagged(table.concat(answers, '\\n'))
`;var Rp=[wp,w,v,S,h,h,et,tr,h,fe,B,_,H,Wt,vp].join(`
`);var bS="acquire admit extend inspect join queue raise release share want".split(" ");function Sp(n){return bS.includes(n)?`${n}-v2`:n}var vS={acquire:bh,admit:Rh,adopt:_h,check:qh,extend:Dh,identify:Hh,inspect:Uh,join:$h,peek:jh,queue:Xh,raise:Zh,release:tp,retire:rp,scan:sp,schedule:cp,share:dp,touch:mp,unlock:yp,wait:bp,want:Rp};function RS(n,e){let t=wS("sha1").update(e).digest("hex");return{name:Sp(n),source:e,sha1:t}}var SS=Object.fromEntries(Object.entries(vS).map(([n,e])=>[n,RS(n,e)]));function Wi(){return SS}function _p(n){return{api:"main",layout:{naming:"prefixed"},failsFast:!0,scripts:Wi(),...n}}function vl(n){return n+99*Math.max(0,n-17e11)}function Cp(n,e){if(n.every(fn))return _S(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[CS(n,o,r.marker)??ES(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=xS(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,vl(i)),untilMs:i}]})}function fn(n){return n.kind==="amnesiac"}function _S(n,e){if(!Rl(n,e))return[];let t=n.map(({marker:o})=>o),r=vl(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function Rl(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&fn(o)&&o.marker===t})}function CS(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function ES(n,e){return{instance:n,step:"quarantine",durationMs:e}}function xS(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=bt(e.quorum)||g(e.quorum,t("voting")+t("unrecovered"))?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function Ep(n){switch(n.step){case"bootstrap":return[n.step,String(n.initialCounter),n.markers.join(" ")];case"quarantine":return[n.step,"0",String(n.durationMs)];case"recover":return[n.step,String(n.initialCounter),String(n.untilMs)]}}function Sl(n){if(k(n))return{kind:"silent",error:n.message};if(!Array.isArray(n))return{kind:"silent"};let e=V(n,"high"),[t,r]=[V(n,"until_ms"),V(n,"now_ms")],o=U(n[0]);return o==="voting"&&Number.isFinite(e)?{kind:o,high:e,bootstrapMarkers:M(n,"marks")?.split(",")??[]}:o==="amnesiac"&&Number.isFinite(r)?{kind:o,nowMs:r,marker:M(n,"mark")??""}:o==="quarantined"?{kind:o,remainingMs:V(n,"left_ms"),high:e}:o==="unrecovered"&&Number.isFinite(t+e)?{kind:o,untilMs:t,high:e}:{kind:"silent"}}var xp=250,Tp=9,Ui=class{#e;#t=new Map;#n=new Set;#r=!1;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(TS))return Mp;let s=this.#s(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?Mp:(s.runningRecovery=this.#i(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#s(e),s=`no answer within ${D(r,0)} ms`,i=o.some(fn)&&o.every(c=>fn(c)||c.kind==="silent"),a=o.flatMap((c,l)=>{if(c.kind!=="silent")return[];let{instance:d}=t[l];return[`${d.name}: ${d.connectionError?.()?.message??c.error??s}`]});return i?a:[]}rejoinAfter(e,t){let{settings:r,batchers:o,cancellations:s}=this.#e;if(o.length===1||s.isClosed)return;let i=this.#s(e),a=async()=>{i.graceEndTimer=void 0;let c=await this.#a(i,e);this.#o(e,c),await this.recover(c,e)};i.graceEndTimer??=r.world.setTimer(()=>{a()},t+xp*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:c})=>c))return;let i=s.restartRecordKeyFor(""),a=[o.world.randomName(Tp)];s.send({script:"inspect",keys:[],args:a,firstKey:i},c=>{let l=Sl(c);fn(l)&&this.recover([l],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}stopRequests(){this.#r=!0;for(let e of this.#n)e()}#o(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.rejoinAfter(e,Math.min(...r))}#s(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#i(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,c=await this.#a(e,r);c.every(fn)&&!Rl(c,a)&&(a=c,c=await this.#a(e,r));let l=Cp(c,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:f=>{let p=t[f];return p?.kind==="unrecovered"?p.untilMs:void 0}});await Promise.all(l.map(f=>this.#c(f.instance,r,"admit",Ep(f)))),l.some(({step:f})=>f==="quarantine")&&this.rejoinAfter(r,s.graceMs);let u=c.some(({kind:f},p)=>f==="voting"&&a[p]?.kind==="amnesiac")||l.some(({step:f})=>f!=="quarantine"),m=xp*(.5+i.world.random());return e.nextReadAtMs=u?0:i.world.monotonicMs()+m,u}async#a(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(Tp),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},c=r.map(async(d,u)=>{let m=Sl(await this.#c(u,t,"inspect",[`${s}.${u}`]));i[u]=m,m.kind==="voting"&&a()}),l;return await new Promise(d=>{let u=P(o,o.maxTtlMs);a=()=>{l??=o.world.setTimer(()=>d(void 0),u,{keepsAlive:!0})},Promise.all(c).then(d)}),a=()=>{},l?.cancel(),e.lastStates=i.map((d,u)=>{let m=e.lastStates[u];return d.kind==="silent"&&m!==void 0&&m.kind!=="silent"?m:d}),[...i]}#c(e,t,r,o){let{batchers:s,settings:i}=this.#e;if(this.#r)return Promise.resolve(void 0);let a=s[e],c={script:r,keys:[],args:o,firstKey:a.restartRecordKeyFor(t)};return new Promise(l=>{let u=a.instance.connectionError?.()!==void 0?P(i,i.maxTtlMs):D(i,0),m=p=>{f.cancel(),this.#n.delete(m),l(p)},f=i.world.setTimer(()=>m(),u,{keepsAlive:!0});this.#n.add(m),a.send(c,m)})}};function TS({kind:n}){return n==="amnesiac"||n==="unrecovered"}var Mp=Promise.resolve(!1);var MS=100,Op=1e4,OS=4e4,Gi=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;#o;constructor(e){this.#e=e}async untilReconnected(e,t){let{cancellation:r}=e;for(;Vt(this.#e)&&e.remainingWaitMs()>0&&!r.isCancelled;){t?.();for(let o of this.#e.batchers)o.probeWhileReconnecting();await this.#s(Math.min(e.remainingWaitMs(),j),r)}}async untilGracePoll(e){let{cancellation:t}=e;for(;e.remainingWaitMs()>0&&!t.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=MS){this.#r=r;return}await this.#s(Math.min(e.remainingWaitMs(),this.#n-r,j),t)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:Fe(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}warnIfLong(e,t,r){let{quorum:o,settings:s}=this.#e,i=s.world.monotonicMs(),a=this.#o!==void 0&&e<=this.#o+Op,c=gt(t,o)>0?OS:Op;if(!a&&i-e<c||(this.#o=i,a||ae(s.world)))return;let l=Math.round((i-e)/1e3);pe("TIDELOCK_OUTAGE",`A lock call is still waiting for Redis after ${l} s: ${r().message}`)}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#s(e,t){return C(this.#e.settings.world,e,t,this)}};var LS=100,AS=5e3,Ki=class{#e;#t;#n;#r=new Set;#o=new Map;#s=new Set;#i;totalListenersAdded=0;#a=!1;constructor(e,t,r){this.#i=r,this.#t=e,this.#n=t,this.#e=e.batchers.map(o=>this.#l(o,0))}whenReady(e){let t=this.#e,r=new Promise(o=>{for(let s of t)s.then(()=>this.isOpen&&o())});return Promise.race([Promise.all(t),Promise.all([r,...e.map(o=>t[o])])])}get isOpen(){return g(this.#t.quorum,this.#o.size)}isConfirmedBy(e){return this.#o.has(e)}get hasListeners(){return this.#r.size>0}add(e){this.totalListenersAdded++,this.#r.add(e)}remove(e){this.#r.delete(e)}#c(e,t){this.#r.size===0&&this.#i?.(e,t,this.#n);for(let r of this.#r)r.onMessage(e,t,this.#n)}close(){this.#a=!0;for(let e of this.#s)e.cancel();for(let e of this.#o.values())e();this.#o.clear()}async#l(e,t){let[r,o]=[!1,!1],s=this.#t.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#o.delete(s)&&this.#d(e,0))},a=await e.subscribe(this.#n,c=>this.#c(c,s),i);if(this.#a)return a?.();if(a===void 0||o)return this.#d(e,t+1);if(r=!0,this.#o.set(s,a),t>0)for(let c of this.#r)c.onMissedMessages()}#d(e,t){if(this.#a||e.instance.subscribe===void 0)return;let{world:r}=this.#t.settings,o=Math.min(LS*2**Math.min(t,10),AS),s=r.setTimer(()=>{this.#s.delete(s),this.#l(e,Math.max(t,1))},o*(.5+r.random()/2));this.#s.add(s)}};var Lp=5e3,PS=3,IS=256,NS=6e4,qS=500,$i=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return this.#t.get(e)?.isOpen??!1}has(e){return this.#t.has(e)}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+PS-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async(a,c=[])=>{if(i())return;let l=Math.min(P(o,a),D(o,0));await C(o.world,l,void 0,_e(Promise.all(s.map(d=>d.whenReady(c)))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{hd(r)&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=IS&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#c(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let c=o>s+i+Lp?qS:Math.min(2*i,NS);this.#o.set(e,{atMs:o,pauseMs:c}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new Ki(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#c(e):this.#a(e)},Lp);this.#n.set(e,o)}#c(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var VS=1024,Qi=class{#e;#t=new Map;#n=0;constructor(e=VS){this.#e=e}add(e,t){if(this.#t.set(lo(t),e),this.#t.size<=this.#e)return;let[r=0]=this.#t.keys();this.#t.delete(r),this.#n=Math.max(this.#n,r)}delete(e){this.#t.delete(lo(e))}mayContain(e,t){let r=lo(t);return r<=this.#n||this.#t.get(r)===e}};var Kt=class{context;work=new Ni;shutdown;#e;#t;#n=()=>{let{cancellations:e}=this.context;e.hasWaitingCalls&&Y(this.context)&&e.interrupt()};constructor(e,t={},r={},o={}){let s=Ef(e,t,{profile:_p(o),without:r},{onReconnect:i=>this.#o(i),onGracePeriod:(i,a)=>this.#e.recovery.rejoinAfter(i,a),isInUse:()=>this.#s(),onReachable:()=>this.#e.outage.wakeAll()});this.context=s;for(let i of e)i.onClosed?.(this.#n);this.#e={context:s,clientId:s.values.clientId,recovery:new Ui(s),releaseFeed:new $i(s),localQueue:new ei,outage:new Gi(s),onOrphanedGrant:(i,a,c)=>this.#i(i,a,c),unreleasedLocks:new Qi,cleanUps:new Set,olderClientSeenAtMs:Number.NEGATIVE_INFINITY,graceEndsAtMs:Number.NEGATIVE_INFINITY},this.shutdown=new Vi(this.#e,this.work),this.#t=new Ii(this.#e,this.work,this.shutdown)}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters(this.work.lockCount)}findHeld(e){return this.work.listLocks().find(t=>t.value===e)}acquire(e,t={}){return new Promise(r=>this.#t.acquire(dn(this.context,e,t),r))}acquireValidated(e){return this.#t.acquireValidated(e)}async tryAcquire(e,t={}){let r={...dn(this.context,e,{...t,waitMs:0}),isTry:!0};return this.acquireValidated(r).catch(fo)}async using(e,t,r){return await this.#r(await this.acquire(e,t),t,Jn(r))}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#r(o,t,Jn(r))}}async campaign(e,t,r){let o={...dn(this.context,e,t),isTry:!0,isCampaign:!0};return this.#r(await this.acquireValidated(o),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=ah(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=dn(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:c,slot:l}=o;this.shutdown.assertAdmitted(c);let d=l===void 0?i.keys:[st(a,c[0],l)];return this.#t.runGeneralPath({...i,keys:d,transferTicket:o})}async usingAdopted(e,t,r){return this.#r(await this.adopt(e,{...t,renew:!1}),{renew:!1},Jn(r))}close(e={}){return this.shutdown.close(e)}async#r(e,t,r){let{renew:o}=this.context.settings,{held:s}=e;t.reentrant===!0&&!e.isNested&&this.#t.reentrantLocks.add(e,t);let i=this.work.addCallback(s),a=(t.renew??o)&&!e.isNested?void 0:gi(s),c;try{c={result:await zf(e,()=>i.value.result=r(e))}}catch(u){c={error:u}}a?.();let l;try{s.state!=="abandoned"&&(l=await(e.isNested?e:s).release())}finally{this.work.removeCallback(i)}let d=l?.wasHeld===!1?s.takeover:void 0;if("error"in c)throw d!==void 0&&fl(c.error,d),c.error;if(d!==void 0)throw d;return c.result}#o(e){this.#t.registry.onReconnect(e),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e),this.context.overlapCheck?.onReconnect()}#s(){let{cancellations:e,sharedTimer:t}=this.context;return this.work.lockCount>0||e.hasWaitingCalls||t.hasOperations}#i(e,t,r){let o=Rt(t)?.value;o===void 0||this.#e.unreleasedLocks.mayContain(e.lock,o)||Dt(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}};var DS=256,Yr=class{#e;#t;#n=new FS;#r=new Map;#o={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0};#s;constructor(e,t){this.#e=e,this.#t=t}get quorum(){return zt(this.#e.length,this.#t.tolerate,this.#t.quorum)}get instances(){return this.#e.map(({name:e})=>e)}get counters(){let e={...this.#o};for(let{counters:t}of this.#r.keys())Ap(e,t);return e}run(e){let t=this.#n.getStore();if(t!==void 0)return e(t);this.#i();let r=new Kt(this.#e,this.#t);this.#s!==void 0&&r.close(this.#s);let o=this.#n.run(r,e,r);return this.#r.set(r,"running"),o instanceof Promise?o.finally(()=>this.#r.has(r)&&this.#r.set(r,"finished")):o}async close(e){this.#s??=e,this.#i(),await Promise.all([...this.#r.keys()].map(t=>t.close(e)))}#i(){for(let[e,t]of this.#r){let{counters:r}=e;(t==="running"||r.held>0)&&this.#r.size<DS||(this.#r.delete(e),Ap(this.#o,{...r,held:0}))}}};function Ap(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var _l=["ttlMs","label","maxHoldMs","signal"],Cl=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map($o)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=Kd(t).world??Nm(t.clock)??bs(e),o=ks(e).map((i,a)=>t.clock===void 0||i===e[a]?i:qm(i,t.clock,e.length)),s=Re()?Yr:Kt;this.#e=new s(o,r===void 0?t:{...t,world:r})}#t(e){return this.#e instanceof Yr?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,...t){try{return this.#t(r=>r.acquire(e,Cr(qn.acquire,t,r.context.settings)))}catch(r){return Promise.reject(r)}}async tryAcquire(e,...t){return this.#t(r=>r.tryAcquire(e,Cr(qn.tryAcquire,t,r.context.settings)))}async using(e,...t){let r=Xr("using",t.pop());return await this.#t(o=>o.using(e,Cr(qn.using,t,o.context.settings),r))}async tryUsing(e,...t){let r=Xr("tryUsing",t.pop());return this.#t(o=>{let s=Cr(qn.tryUsing,t,o.context.settings);return o.tryUsing(e,s,r)})}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return Et(t,["periodMs","waitMs",..._l],"runOnce"),this.#t(o=>oh(o,ji(e),t,Xr("runOnce",r)))}elect(e,t,r={}){return Et(r,["onError",..._l],"elect"),this.#t(o=>new bi(o,ji(e),Xr("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:Et(r,["waitMs","renew",..._l],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.adopt(e,s)):(ja(qn.adopt,s),this.#t(a=>a.usingAdopted(e,s,Xr("adopt",i))))}async inspect(e,t={}){return this.#t(r=>Zf(r,ji(e),Et(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Jf(r,ji(e),Et(t,["token","slot"],"forceRelease")))}async close(e){$d(e);let{drainMs:t,timeoutMs:r,waitForLocks:o}=e??{};await this.#e.close({...t!==void 0&&{drainMs:N("drainMs",t,0,oe)},...r!==void 0&&{timeoutMs:N("timeoutMs",r,0,oe)},waitForLocks:o===!0})}[Sr](e){return this.#t(t=>e(Pd(t)))}async[Symbol.asyncDispose](){await this.close()}};function BS(n,e={}){return new Ss(n,e)}function Xr(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function ji(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}var Ml={};zp(Ml,{ExecutionError:()=>De,LockError:()=>Yi,ResourceLockedError:()=>nr,UnconfirmedReleaseError:()=>hn,createAlreadyExpiredError:()=>Jr,createNoQuorumError:()=>Zr,describeGrace:()=>Tl,statsOf:()=>eo,toLockError:()=>xl});var Ip=Symbol.for("nodejs.util.inspect.custom"),Pp="[Redis client]",HS={value(){return this instanceof Map?Array.from(this.values(),n=>[Pp,n]):Array.from(this,()=>Pp)}};function El(n){return Object.defineProperty(n,Ip,HS)}function zr(n,e,{enumerable:t}){let r=Reflect.get(n,e);Object.defineProperty(n,e,{enumerable:t,get:()=>r,set:o=>{r=o}})}var WS={value(){return{...this}}};function Np(n){for(let e of["votesFor","votesAgainst"])El(n[e]),zr(n,e,{enumerable:!0});return Object.defineProperty(n,Ip,WS)}var nr=class n extends Error{static{ve(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},De=class n extends Error{static{ve(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t,zr(this,"attempts",{enumerable:!0})}},Yi=class n extends Error{static{ve(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},hn=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedRelease"}},US="The operation was unable to achieve a quorum during its retry window.",qp=new WeakMap;function Zr(n,e,t=""){let r=new De(US+t,n.map(o=>Promise.resolve(o)),e===void 0?void 0:{cause:e});return t!==""&&qp.set(r,t),r}function xl(n,e){return new Yi(e+(qp.get(n)??""),n.attempts.length,{cause:n})}function Tl(n,e){let t=Fe(n,e.quorum);if(t===0)return"";let r=al(n,t);return r!==void 0?` ${r}.`:` Redis has restarted or failed over, and grants no locks during a grace period, for ${Math.ceil(t/1e3)} s more. ${cl(e)}.`}function Jr(n){return new De("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function eo({clients:n,votes:e},t,r){let o=new Set,s=new Map;for(let i=0;i<t.length;i++){let a=t[i],c=n[i],l=GS(a,r);l!==void 0?s.set(c,l):(a.kind==="granted"||a.kind==="released")&&o.add(c)}return Np({membershipSize:n.length,quorumSize:e,votesFor:o,votesAgainst:s})}function GS(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new nr(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${cr(n)}`)}}var Ol=Symbol("viewLock"),Xi=class{expiration;#e;#t;#n;constructor(e,t){this.expiration=Math.floor(e.holder.deadline.expiresAtMs),this.#e=e,this.#t=t}get heldLock(){return this.#e}get attempts(){return this.#n??=this.#t()}},Be=Symbol("grant"),he=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new $t(e,t,r,o,s);if(a===void 0){this.token=pn(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[Be]=a,Object.defineProperty(this,"attempts",KS),Object.defineProperty(this,"expiration",$S)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}[kr](){return this.redlock?.[Ol]?.(to(this)?zi(this.redlock,this):this)}},KS={enumerable:!0,configurable:!0,get(){return this[Be].attempts}},$S={enumerable:!0,configurable:!0,get(){let n=this[Be],e=n.heldLock.checkDeadline(),t=n.heldLock.context.settings.world.nowMs();return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[Be].expiration=n}};function pn(n){let[,e,t]=/^(.+@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var $t=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new he(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return Ll(this.redlock,this,e,t)}};Object.setPrototypeOf($t.prototype,he.prototype);function to(n){return"resource"in n&&!("resources"in n)}function zi(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof he&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new he(n,s,r,[],o)}function Ll(n,e,t,r){let o=`resource "${e.resource}"`,s=Zi(n.extend(zi(n,e),Number(t)),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return no(s.then(i),r)}function Zi(n,e){return n.catch(t=>{throw t instanceof De?xl(t,e(t.attempts.length)):t})}function no(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}import{EventEmitter as k_}from"node:events";var Vp=6e4,jS=1e3,Ji=class{#e;#t;#n;#r;#o=$r;constructor({context:e,outage:t},r){let o=Math.max(...e.batchers.map(({instance:s})=>s.maxQueueMs?.()??Vp));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(o&&o*r,Vp)}covers(e){let t=gt(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=gt(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),jS);t<=$r&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await C(this.#n,r+$r*this.#n.random(),o);let s=()=>Y(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingWaitMs:s})}};var ro=(n,e=Number.POSITIVE_INFINITY)=>(t,r)=>{if(typeof t=="number"&&t>=n&&t<=e)return;let o=e===Number.POSITIVE_INFINITY?`of at least ${n}`:`from ${n} to ${e}`;return Me(r,`a number ${o}`,t)},Fp=(n,e)=>(t,r)=>typeof t===n?void 0:Me(r,e,t),YS=new Map([["driftFactor",ro(0,.5)],["retryCount",ro(-1)],["retryDelay",ro(0)],["retryJitter",ro(0)],["automaticExtensionThreshold",ro(0)],["label",Fp("string","a string")],["allowShardingProxy",Fp("boolean","true or false")],["db",(n,e,{db:t})=>n===t||n==="0"&&t===0?void 0:`db is ${rt(n)}, but your locks are in ${t===void 0?"the client's database":`database ${t}`}. Pass a number from 0 to 15 to the constructor, or leave db out to use the client's database`],["tidelockPrefix",(n,e,{tidelockPrefix:t})=>n===t?void 0:"only the constructor reads tidelockPrefix"]]),XS=new Map([["clockRateBound","set driftFactor to twice its value"],["quorum","use tolerate"],["maxHoldMs","only tidelock/redlock has it"]]),oo=new Map,zS=1024,ZS=8,JS=3;function Dp(n,e,t){for(let r of Object.keys(n)){let o=t.includes(r),s=o?void 0:e_(r,n,t),i=o||s!==void 0?Reflect.get(n,r):void 0;if(i==null)continue;let a=s??YS.get(r)?.(i,r,e);a!==void 0&&se(`Redlock can't use the setting '${r}': ${a}`)}}function e_(n,e,t){oo.size>=zS&&oo.clear(),oo.has(n)||oo.set(n,t_(n,t));let r=oo.get(n);return XS.get(n)??(r===void 0||r in e?void 0:`did you mean '${r}'?`)}function t_(n,e){let t=({length:r})=>r>=ZS&&Math.abs(r-n.length)<=JS;return ca(n,e.filter(t))}var ea=["restart","quarantineNewServers","maxTtlMs","tolerate","waitForDisk"],Hp=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500}),n_=[...Object.keys(Hp),...ea,"db","tidelockPrefix","allowShardingProxy","label"],Al=15;function Wp(n){let{tidelockPrefix:e,db:t}=n??{};e!==void 0&&pr("tidelockPrefix",e);let r={...e!==void 0&&{tidelockPrefix:e},...t!==void 0&&{db:Number.isInteger(t)&&t>=0&&t<=Al?t:0}};return{...rr({...Hp,...r},n)}}function rr(n,e){if(e==null||e===n)return n;Dp(e,n,n_);let t=(o,s)=>typeof o=="number"?o:s,{label:r=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:t(e.retryDelay,n.retryDelay),retryJitter:t(e.retryJitter,n.retryJitter),automaticExtensionThreshold:t(e.automaticExtensionThreshold,n.automaticExtensionThreshold),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...so(n),...so(e),...typeof r=="string"&&{label:r}}}function so(n){let e={};for(let t of ea){let r=n[t];r!==void 0&&(e[t]=typeof r=="object"&&r!==null?{...r}:r)}return e}function Up(n,e){if(n.driftFactor!==e.driftFactor||n.db!==e.db||n.tidelockPrefix!==e.tidelockPrefix)return!1;for(let t=0;t<ea.length;t++){let r=ea[t];if(r==="tolerate"?Bp(n)!==Bp(e):n[r]!==e[r])return!1}return!0}function Bp({tolerate:n}){return n?.dataLoss??n?.amnesia}function Qt({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function Gp({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function Kp({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var r_=10,ta=class extends ee{},na=class{#e;#t;#n;#r;#o;#s;#i=[];#a;#c=!1;#l=0;#d=0;#u=0;#m=0;#f;#h;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(ra(e,this.#r),this.#s.length===0)return this.#N("",e,t);if(this.#t.isCrossSlot(this.#s))throw Zr([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=Qt(this.#r);this.#m=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#y();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.leaveLocalQueue();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#c&&this.#w(Math.min(this.#v(),r)),i.grant.hasRefusal&&this.#P(i),this.#L(i,t)}catch(i){if(!(i instanceof E))throw i;let a=await this.#g(i,s,o);if(a===void 0)throw await this.#S(i,e);this.#k(i),s=a}}#k(e){this.#f=e.isContention?void 0:this.#f??this.#n.monotonicMs(),this.#f!==void 0&&this.#t.locks.outage.warnIfLong(this.#f,e.verdicts,()=>e)}async#y(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#h=void 0,this.#m=this.#n.monotonicMs();return}throw this.onRefusal(e),this.#t.createOutageError(this.#s,e)}async#g(e,t,r){if(this.#b)return;if(this.#_(e.verdicts))return await this.#h?.untilNextAttempt(e.verdicts),this.#m=this.#n.monotonicMs(),r;let o=Qt(this.#r);if(e.isContention){let s=Math.max(this.#m,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>an&&this.#l<=o?s:t===0?void 0:0}if(this.#p(e.verdicts)&&this.#u++<r_&&(this.#h=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#m=this.#n.monotonicMs(),r;if(!(this.#l>o||++this.#d>o))return t===0&&await this.#R(),0}#p(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&g(this.#t,r+t("granted","released"))}get#b(){return Y(this.#t.locks.context)}async#R(){this.#b||await C(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#S(e,t){this.#w(Qt(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=Tl(e.verdicts,this.#t.locks.context);return Zr(this.#i,e,r)}#_(e){let{context:t}=this.#t.locks;return gt(e,t.quorum)===0?!1:(this.#h??=new Ji(this.#t.locks,Qt(this.#r)+1),this.#h.covers(e))}get meanDelayMs(){return Kp(this.#r)}delayMs(){return Gp(this.#r,this.#n.random())}onRefusal(e){if(this.#c=this.#_(e),this.#c){this.#m=this.#n.monotonicMs();return}this.#p(e)||this.#l++,this.#a=this.#T(e),this.#w(Math.min(this.#v(),Qt(this.#r)))}#v(){let e=Math.floor((this.#n.monotonicMs()-this.#m)/this.meanDelayMs);return this.#a===void 0?e:e+1}#w(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#a??this.#E();for(;this.#i.length<e;)this.#i.push(t)}#E(){let e=this.#t.locks.instances.map(t=>({instance:t,kind:"lost"}));return eo(this.#t,e,this.#s.length)}async extend(e,t){ra(t,this.#r);let r=this.#I(e);for(let o=Qt(this.#r);;){if(e.expiration<this.#n.nowMs())throw Jr(r?.lossRecord?.loss);try{let s=this.#M(e,r,t);ht(this.#t.locks.context);let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof E||s instanceof L))throw s;if(this.#A(s.verdicts),this.#p(s.verdicts)||o--,s instanceof L||o<0||this.#b)throw this.#O(s);await this.#R()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#I(e),s=o!==void 0&&!o.isReleased,i=s?o.holder.deadline.expiresAtMs:e.expiration;e.expiration=0;let a=s?o.release():this.#C(e);ht(this.#t.locks.context);let c=t.add(a),l;try{l=await a}finally{t.remove(c)}let{wasHeld:d,verdicts:u}=l;if(d)return{attempts:[Promise.resolve(this.#T(u))],start:r};let m=r<i&&(!s||o.lossRecord?.reason==="released"),f=u.filter(({kind:x})=>x==="gone").length,{instances:p}=this.#t.locks.quorum;if(m&&g(zt(p),p-f))return this.#x(e,{start:r,expiration:i},u);this.#A(u);let y=s&&o.lossRecord?.reason!=="released"?o.lossRecord?.loss:o?.takeover,R=i===0?"released":m?"lost":"expired";throw this.#O(y??new L({resources:this.#s,reason:R,atMs:r}))}async#x(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+D(s),r),c=Qt(this.#r);for(let l=o;;{verdicts:l}=await this.#C(e)){let d=l.map(m=>m.kind==="gone"?{...m,kind:"released"}:m);if(g(i,d.filter(({kind:m})=>m==="released").length))return{attempts:[...this.#i,this.#T(d)].map(f=>Promise.resolve(f)),start:t};if(this.#A(d),this.#n.nowMs()>=a||this.#b||!this.#p(d)&&c--<=0)throw this.#O(new hn(this.#s));await this.#R()}}async#C({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#M(e,t,r){if(t!==void 0)return await ml(t,r),this.#L(t,e.settings);if(this.#s.length===0)return this.#N(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,pn(e.value).value,r),a=Math.floor(new zn(this.#n,s).expiresAtMs);if(o)return new he(this.#e,this.#o,e.value,[],a,e.settings);let[c,{quorum:l}]=[this.#s,this.#t.locks];throw i.filter(({kind:d})=>d==="lost").length>=bt(l)?new L({resources:c,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new E({resources:c,reason:"refused",verdicts:i,quorum:l.votes,attempts:1,action:"extend"})}#I(e){let t=e[Be]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(pn(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#L(e,t){let r=()=>{let s=eo(this.#t,e.latestRound.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},o=new Xi(e,r);return new he(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#N(e,t,r){let o=t-Wr(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new he(this.#e,this.#o,e,[],s,r)}#A(e){let t=this.#T(e);this.#r.retryCount!==-1&&this.#i.push(t)}#P(e){try{this.#T(e.latestRound.verdicts)}catch(t){throw e.release(),t}}#T(e){let t=eo(this.#t,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof nr||this.#e.emit("clientError",r);return t}#O(e){return Zr(this.#i,e)}};function ra(n,{maxTtlMs:e}={}){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<Pe)throw new De(`Duration must be at least ${Pe} milliseconds, got ${n}.`,[]);if(n>(e??n))throw new RangeError(`Duration must be at most maxTtlMs, ${e}, got ${n}. Use a shorter duration, and let using() extend the lock.`)}var $p=8,o_=32,s_="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",oa=class{#e;#t=new Set;#n="verifying-names";constructor(e){this.#e=e}isNeeded(e){return this.#n==="passed"||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{grant:s,resources:i}=t,a=this.#n==="verifying-names"&&this.#t.size===$p;a&&(this.#n="probing");let c=Array.from({length:a?o_:0},()=>r.prefix+r.world.randomName(8)),l=Sn(s.claim,Math.max(1,t.holder.deadline.keyTtlMs)),u=(await Promise.all([e,...c].map(y=>ue.runConfirmation(this.#e,{...l,firstKey:y})))).find(({isWon:y})=>!y)?.verdicts;a?this.#n=u===void 0?"passed":"verifying-names":u===void 0&&this.#t.size<$p&&this.#t.add(e);let m=s.verdicts;if(!t.checkHeld())throw await t.release(),new E({resources:i,reason:"too-late",verdicts:m,quorum:o.votes,attempts:1});if(u===void 0)return;let f=u.some(({kind:y},R)=>y==="lost"&&m[R]?.kind==="granted"),{wasHeld:p}=await t.release();throw p&&f?new De(s_,[]):new E({resources:i,reason:"refused",verdicts:u,quorum:o.votes,attempts:1})}};var i_="tidelock:",a_=.25,c_=250,l_=60,sa=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,tidelockPrefix:a=i_}=t,c=bs(e),l=ks(e.map(y_));this.clients=e,this.#e=p_(e,l);let d=e.map(u=>i??h_(u));if(i===void 0)for(let u of d)u!==0&&Im(u,Al);this.locks=new Kt(m_(l,d),{prefix:a,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),a_),...so(t),...c!==void 0&&{world:c},...r},o,{api:"drop-in",layout:{naming:"plain",database:i},failsFast:!1,keyPrefix:this.#e,scripts:f_(Wi())}),this.shardCheck=new oa(this.locks.context),this.#n={...Ke(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}get votes(){return this.locks.quorum.votes}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:Ao(s),a=e.map(l=>this.#a(l)),c=this.#n;return(c.ttlMs!==t||c.waitMs!==r||c.label!==i)&&(this.#n={...c,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o,asyncContext:Nn()})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await Mn(r,{request:o,ttlMs:t,parse:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return Vt(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[c,l]=[new Set,new Map],d=()=>g(o,c.size)||Oe(o,l.size),u=()=>{},m={onWake:R=>(u=R,()=>{})},f=(R,x)=>{k(R)?l.set(x,R):c.add(x),d()&&u()},p=R=>r.map(({instance:x},W)=>{let be=l.get(W);return be!==void 0?tn(x,{kind:"down",cause:be}):tn(x,c.has(W)?{kind:"unanswered"}:R)}),y=s.world.monotonicMs();for(let R=0;!d()&&!Y(t);R++){let x=p({kind:"timed-out",afterMs:Math.round(s.world.monotonicMs()-y)});if(this.locks.outage.warnIfLong(y,x,()=>this.createOutageError(e,x)),R%l_===0)for(let W of r)W.send(a,f);await C(s.world,c_,i.forSignal(void 0),m)}if(!g(o,c.size))return Gs(t,p({kind:"unanswered"}))}createOutageError(e,t){let{context:r}=this.locks,o=mi(t,r,r.batchers.map(({instance:s})=>s));return new E({resources:e,reason:"refused",verdicts:t,quorum:this.votes,attempts:1,advice:o})}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({health:r})=>r.timedOutAtMs??Number.NEGATIVE_INFINITY).sort((r,o)=>o-r)[t.mayBeSilent]}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#c().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=Sn(this.#i(e,t),r);return ue.runConfirmation(this.locks.context,o)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=pn(t),c=this.#i(e,i),l=a===void 0?ur(c):F(c,"waiters",o,1);return xi(r,{request:l,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}viewRebuilt(e){let{context:t}=this.locks,r=[...new Set(e.resources)].sort(),{value:o}=pn(e.value);return{kind:"exclusive",resources:r,value:o,isHeld:()=>e.expiration>=t.settings.world.nowMs(),confirm:()=>qa(t,this.#i(r,o).resources,o)}}#s(e){let t=this.locks.context.settings.world.randomName(16);return ur(this.#i(e,t))}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=ie(t,r);if(r===""||r.includes("{")||r.includes("}")){let c=this.#c(),l=c.slotOf(e);c.slotOf(o.tokenCounter)!==l&&(o=ie(`${t}slot:`,`{${c.tagOf(l)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#c(){return this.#r??=new Rn(this.locks.context.settings.prefix,this.#e),this.#r}},d_={next:new WeakMap,quorums:[]};function Pl(n,e,t){if(Re())return new sa([...n],e,t??{});let r=d_;for(let s of n)r=r.next.get(s)??u_(r,s);for(let s of r.quorums)if(Up(s.settings,e))return s.quorum;let o=new sa([...n],e,t??{});return r.quorums.push({settings:{...e,...so(e)},quorum:o}),o}function u_(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function m_(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function f_(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function h_({options:n}){return n!==void 0&&"db"in n&&Number(n.db)||0}function p_(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function y_(n){return"internal_send_command"in n?$(qe(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>le(n))):n}var g_=5,ia=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[Be]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=vi(void 0,()=>s?.checkDeadline());let i=()=>this.#d(Jr(s?.lossRecord?.loss));this.#s=s?.upkeep.ensureNotifier().addListener(i),s?.checkHeld()===!1?i():this.#c()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#c(){if(this.#a)return;let e=Math.max(this.#u()-this.#r,g_);this.#i=this.#t.setTimer(()=>{this.#l()},e,{keepsAlive:!0})}async#l(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#u()<=0&&this.#d(ft(e))}this.#c()}#d(e){this.#a||(this.stop(),this.signal.error=e,this.#o.abort(e))}#u(){return this.#e.lock.expiration-this.#t.nowMs()}};var b_=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],w_=100,io=Symbol("releases"),jt=class extends k_{clients;settings;[io]=new ta;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=El(new Set(e)),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=b_.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=Wp(t),Object.assign(this,{servers:[...this.clients]});for(let i of["clients","servers",io])zr(this,i,{enumerable:!1})}acquire(e,t,r){return typeof e=="string"&&typeof r=="object"&&r!==null&&se("As in redlock 4, acquire ignores its settings if the resource is a string. Pass an array: acquire([resource], duration, settings)"),typeof e=="string"||typeof r=="function"?this.lock(e,t,r):aa(this,e,r,o=>o.acquire(t,r))}extend(e,t,r){return to(e)?Ll(this,e,t,r):aa(this,e.resources,r??e.settings,o=>o.extend(e,t))}release(e,t){return to(e)?this.unlock(e,t):aa(this,e.resources,t??e.settings,r=>r.release(e,this[io]))}async using(e,t,r,o){ra(t);let s=rr(this.settings,typeof r=="function"?void 0:r),i=o??r;if(typeof i!="function")throw new Error("INVARIANT: routine is not a function.");if(s.automaticExtensionThreshold>t-w_)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let a={lock:await this.acquire(typeof e=="string"?[e]:e,t,s),extensions:0},c=a.lock[Be]?.heldLock.context.settings.world??new G,l=new ia(a,c,t,s.automaticExtensionThreshold),d;try{d=await i(l.signal,a)}catch(u){throw l.stop(),await a.lock.release().catch(()=>{}),u}l.stop();try{await a.lock.release()}catch(u){if(!(Object(u).cause instanceof hn))throw u}return d}quit(e){return no((async()=>(this[io].size>0&&await Promise.allSettled(this[io].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=Zi(aa(this,[e].flat(),r,a=>a.acquire(Number(t),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:c,value:l,expiration:d,attempts:u}=a,m=rr(this.settings,r).retryCount-u.length,f=new $t(this,[...c],l,d,u.length,a);return Object.assign(f,{attemptsRemaining:m})};return no(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=to(e)?zi(this,e):e,o=Zi(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return no(o.then(()=>{}),t)}[Ol](e){let t=e[Be]?.heldLock;return t!==void 0?Po(t):Pl(this.clients,rr(this.settings,e.settings)).viewRebuilt(e)}};function aa(n,e,t,r){try{let o=rr(n.settings,t),s=Pl(n.clients,o);return r(new na(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:v_,LockError:R_,ResourceLockedError:S_}=Ml;Object.assign(jt,{default:jt,Redlock:jt,Lock:he,Lock4:$t,ExecutionError:v_,LockError:R_,ResourceLockedError:S_});export{jt as DropIn,he as DropInLock,Za as LOCK_CHANNELS,L as LockLost,E as LockUnavailable,Va as MemoryFence,vt as OutcomeUnknown,Cl as Redlock,Ba as SqlFence,Q as StaleToken,vg as openTelemetry,zt as quorumOf,BS as redisFence,gg as transactionFence};
