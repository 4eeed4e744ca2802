/** The lock client of tidelock 0.14.0, as frozen by `npm run record`. Don't edit it. */
var bp=Object.defineProperty;var wp=(n,e)=>{for(var t in e)bp(n,t,{get:e[t],enumerable:!0})};function gc(n){return n.includes("://")||/^[^:]*:.*@/s.test(n)}function kc(n){for(let e of[n,n.lastNodeError]){let{command:t}=Object(e);/^(auth|hello)$/i.test(String(t?.name))&&Reflect.set(Object(e),"command",{...t,args:["***"]})}return n}var yc=/, with args beginning with: .*/;function bc(n){let{lastNodeError:e,origin:t,previousErrors:r}=n;for(let o of[n,e,t,r].flat().map(Object))if(o.command?.args!==void 0&&Reflect.set(o,"command",{name:o.command.name,args:["***"]}),o.args!==void 0&&Reflect.set(o,"args",["***"]),!!yc.test(o.message))for(let s of["stack","message"])Reflect.set(o,s,String(o[s]).replace(yc,""))}var wc=new Set;function ue(n,e,t){process.emitWarning(e,{type:"TidelockWarning",code:n,...t!==void 0&&{detail:t}})}function A(n,e,t){wc.has(e)||(wc.add(e),ue(n,e,t))}function qe(n){A("TIDELOCK_IGNORED_OPTION",n)}function Wt(n){if(typeof n=="string")return gc(n)?"a URL":`the string '${n}'`;if(typeof n=="bigint")return`${n}n`;if(typeof n=="function")return"a function";if(typeof n!="object"||n===null)return String(n);if(Array.isArray(n))return"an array";let e=Object.prototype.toString.call(n).slice(8,-1);return e==="Date"&&Number.isNaN(Number(n))?"an invalid Date":e==="Object"?"an object":`${/^[AEIO]/.test(e)?"an":"a"} ${e}`}function ut(n,e,t){return`${n} must be ${e}, got ${Wt(t)}`}function Wr(n,e){if(typeof e=="boolean")return e;throw new TypeError(ut(n,"true or false",e))}function vc(n){for(let[e,t]of Object.entries(n))typeof(t??!1)!="boolean"&&qe(ut(e,"true or false",t))}function ln(n,e){if(typeof e=="function")return e;throw new TypeError(ut(n,"a function",e))}function cn(n,e,t){if(t.includes(e))return e;throw new TypeError(ut(n,`one of ${t.join(", ")}`,e))}function P(n,e,t,r){if(Number.isInteger(e)&&e>=t&&e<=r)return e;throw new RangeError(ut(n,`a whole number from ${t} to ${r}`,e))}function mt(n,e,t,r){if(typeof e=="number"&&e>=t&&e<=r)return e;throw new RangeError(ut(n,`a number from ${t} to ${r}`,e))}var vp=.3333333333333333;function Sc(n,e,t){let o=Object.hasOwn(t,n)?n:Rp(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function Rp(n,e){let t=Rc(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=Sp(t,Rc(s));i>=o||(o=i,r=s)}return r}function Rc(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function Sp(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*vp);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=Ep(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function Ep(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,l=Math.min($n(r,i)+1,$n(s,i-1)+1,$n(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(l=Math.min(l,$n(t,i-2)+1)),s.push(l)}t=r,r=s}return $n(r,e.length)}function $n(n,e){return n[e]}function Ut(n,e,t){let[r]=Ec(n,e,t);if(r!==void 0)throw new TypeError(r)}function Ve(n,e,t){for(let r of Ec(n,e,t))qe(r)}function Ec(n,e,{ownerName:t,aliases:r={}}){return n===void 0?[]:typeof n!="object"||n===null||Array.isArray(n)?[`${t} takes an object of options, not ${Cp(n)}`]:Object.keys(n).filter(o=>!e.includes(o)&&Reflect.get(n,o)!==void 0).map(o=>`${t} has no option '${o}': ${Sc(o,e,r)}`)}function ge(n){return Object.keys(n)}function Cp(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}var xp=64;function Qn(n,e={},t){if(Ve(e,["dataLoss","amnesia"],{ownerName:"tolerate"}),P("instances",n,1,xp),e.dataLoss!==void 0&&e.amnesia!==void 0)throw new TypeError("tolerate.amnesia is the former name of tolerate.dataLoss: pass only dataLoss");let r=e.amnesia===void 0?"dataLoss":"amnesia",o=e[r]??0;P(`tolerate.${r}`,o,0,n-1);let s=Math.ceil((n+o+1)/2),i=t??s;if(P("quorum",i,1,n),i<s)throw new RangeError(`a quorum of ${i} of ${n} would let two clients hold the same lock: it must be at least ${s}`);return{instances:n,votes:i,mayBeSilent:n-i,mayForget:2*i-n-1}}function C({votes:n},e){return e>=n}function ze(n){return n.instances-n.votes+1}function k(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function B(n){try{return n()}catch{return}}function ke(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}var Tp={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"has lost its data",unsure:"may have restarted or failed over"};function jn(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${Mp[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or has lost its data, and hasn't joined the quorum yet";case"quarantined":return n.isTakingOver?`is taking over from another server, and its grace period lasts ${n.leftMs} ms more`:`${Tp[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var Mp={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var Ur=class{clientId;#e;#t;#n=0;constructor(e,t,{hasSingleServer:r=!1}={}){this.#t=r?"0":"",this.#e=t,this.clientId=e.randomName(12)}nextName(){return`${this.clientId}-${this.#t}${++this.#n}`}next(e){let t=e===this.#e||e===""?"":`~${this.#e}`;return`${this.nextName()}${t}@${e}`}};function Gr(n){return Number(/(\d+)[~@]/.exec(n)?.[1])}var _p=new RegExp(String.raw`^r?[0-9a-f]{${24}}-p?0\d+[~@]`);function Cc(n){return _p.test(n)}function ft(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function Kr(n){return n.replace("-","-p")}function $r(n){return`r${n}`}function Gi(n){return Ki(n.slice(ft(n).length+1))}function dn(n,e){let t=Gi(n),[,r]=ft(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:Ki(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function xc({host:n,pid:e},t){return`${n}:${e}`===Ki(t)}function Tc({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function Ki(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}var x=class n extends Error{static{ke(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;isClosing;holder;constructor(e){let t=un(e),r=t?void 0:e.verdicts.map(Ap).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([Lp(e,t),...a?[Tc(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.isClosing=e.isClosing??!1,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},I=class n extends Error{static{ke(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??Op[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},Op={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function un({reason:n,verdicts:e,quorum:t,isSplit:r}){return r===!0?!1:n==="queued"||n==="behind"?!0:e.some(({kind:o})=>o==="held")&&e.filter($i).length>=t}function $i({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function Ap(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function Lp(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(n.isClosing===!0)return`could not ${i} ${a}: the locks are closed`;if(n.isSplit===!0)return`could not find out whether ${a} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let l=o.find(u=>u.kind==="held");if(e&&l!==void 0)return`${a} is taken by another client (${jn(l)})`;let d=o.filter(({kind:u,connectionError:m})=>u!=="unanswered"||m).map(u=>`${u.instance}: ${Pp(u)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${d})`:o.length===1?`could not ${i} ${a} (${d})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${d})`}function Pp(n){let e=n.kind==="unanswered"?"no answer yet":jn(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}function Qr(n){if(!(n instanceof x&&n.isContention))throw n}var Qi="the Redis client returned another command's reply. The client or a proxy is mixing up replies, as node-redis 5 can after a connection reset, so your other commands may get wrong replies too. Replace the client or restart the process, and upgrade the client library or the proxy",z=class extends Error{constructor(){super(Qi)}};var $=class n extends Error{static{ke(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered");super(`the fencing token ${r} ${Ip({...e,reason:s})}`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}};function Ip({resource:n,highest:e,reason:t,detail:r}){switch(t){case"stale":{let o=e===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${e}`;return`is stale for ${n}: ${r??o}. This call wrote nothing, but earlier writes are not undone`}case"not-entered":return`has not entered ${n}: call fence.enter(lock) before the first read`;case"missing-row":return`found no row in ${n}. Starting over won't help: insert the row first, or use transactionFence, which needs none. If the row exists, make your function return the number of matched rows instead of changed ones`;case"foreign-token":return`is smaller than the one stored for ${n}, although you still hold the lock. That one came from another Redis, prefix or lock name, or from the other master in a failover, so don't start over. Once nobody uses that other lock, ${r??"delete the stored token"}`}}var ht=class n extends Error{static{ke(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.isMismatched?Qi:`${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply`,{summary:i=`the fenced script may have run: ${s}`,cause:a}=e;super(`${i}. Acquire the lock again, and check the data before you repeat the write`,a===void 0?void 0:{cause:a}),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function xe(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let{token:e}=n;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${Wt(e)}`)}var Np=Symbol.for("tidelock.observer");function Fe(){return globalThis[Np]}function De(n){let e=Fe();return e===void 0?n():e.runOutsideSchedule(n)}function H(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=T(n);return e===void 0||e===""?Number.NaN:Number(e)}function T(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function jr(n){if(n<1e8||!Number.isSafeInteger(n))return String(n);let e=Math.floor(n/1e8),t=String(n-e*1e8|0);return String(e|0)+(t.length<8?t.padStart(8,"0"):t)}function Yn(n){return k(n)&&/\bTRYAGAIN\b|redirections.*\b(ASK|MOVED)\b/.test(n.message)}function Yr(n){return k(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function Mc(n){return k(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}function ji({message:n}){return/\bWRONGTYPE\b|\bNOPERM\b.* to access .*\bkeys?\b/.test(n)}function Yi({code:n,message:e}){return n==="ECONNRESET"||n==="EPIPE"||e==="Socket closed unexpectedly"}var qp=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function Xn(n){let e=Xi(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^qp[t>>8^e.charCodeAt(r)];return t&16383}function Xi(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}var fE="",Vp=16;function _c(n){if(n.length>Vp)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function Gt(n){return _c(n)?n:Buffer.from(n,"utf8").latin1Slice()}function mn(n){return _c(n)?n:Buffer.from(n,"latin1").utf8Slice()}function Oc(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var hE=2**29-24;function Be(n){return Xn(Gt(n))}function re(n,e,t=n){let o=e.includes("{")||e.includes("}")?Fp(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function Ze(n,e,t){return re(`${n}permit:${t}:`,e,`${n}permit:0:`)}function Lc(n,e,t){return Array.from({length:t},(r,o)=>Ze(n,e,o))}function Pc({tombstonePrefix:n}){return`${n}older`}function zi(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function Xr(n,e){return`${n}:${e?"tokens":"memory"}`}var fn=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return Be(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return zi(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[Be(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function Fp(n){return Xi(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}var Zi="broken ",Dp=/^\d+$/;function Ic(n,e){let t=typeof n=="number"||typeof n=="bigint"?String(n):T(n);if(t===String(e.length))return e;let r=t?.split(`
`);return r?.length===e.length?r.map(Bp):void 0}function Z(n,e){return Array.isArray(n)&&n[0]===e}function Bp(n){return Dp.test(n)?Number(n):n.startsWith(Zi)?[Zi.trimEnd(),n.slice(Zi.length)]:n.split(" ")}function zr(n,e,t){return{script:"acquire",keys:Kt(n),args:[String(n.resources.length),n.value,String(e),jr(t+1)],expectedAnswer:t+1,cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function Nc(n,e,t){return{...qc(n,e,t,0),claim:n,ttlMs:e,isAcquisition:!0}}function qc(n,e,t,r){return{script:"share",keys:Kt(n),args:[...hn(n),String(e),String(t),String(r)]}}function Vc(n,e,t){return{script:"want",keys:n.map(({lock:r})=>r),args:[String(n.length),String(e),t]}}function Ji(n,e,t,r){return{script:"queue",keys:n.flatMap(({queueKey:o,livenessKey:s})=>[o,s]),args:[String(n.length),e,String(t),String(r)]}}function Fc(n,e,t){return n.mode==="shared"?qc(n,e,t,t):{script:"join",keys:Kt(n),args:[...hn(n),String(e),String(t)]}}function Dc(n,e){return{script:"raise",keys:n.resources.flatMap(({lock:t,tokenCounter:r})=>[t,r]),args:[...hn(n),String(e)]}}function Bc(n,{ttlMs:e,token:t,action:r,insistsOn:o="-"}){let{mode:s="exclusive"}=n;return{script:"extend",keys:Kt(n,Pc),args:[...hn(n),String(e),String(t),s,r,o]}}var Hc=0;function He(n,e){let t=n.resources.map(({lock:o})=>o),r=[n.value,String(e)];return{script:"touch",keys:t,args:r,expectedAnswer:t.length,claim:n,ttlMs:e,isAcquisition:!1}}function ea(n,e,t,r){return{...Wc(n,e,t,r),claim:n,ttlMs:e,isAcquisition:!0}}function Zr(n,e){return Wc(n,0,0,e)}function Wc(n,e,t,{ticket:r,client:o,previousValue:s}){let i=[String(e),String(t+1),String(r),o,s];return{script:"wait",keys:[...Kt(n),...n.resources.map(Kc)],args:[...hn(n),...i]}}function Jr(n,e="-"){return{script:"scan",keys:[n[0].queue,...n.map(({lock:t})=>t)],args:[e]}}function eo(n,e,t,r){return ea(n,e,t,Uc(r))}function to(n,e){return Zr(n,Uc({ticket:e,reservation:n.value}))}function Uc({ticket:n,reservation:e}){return{ticket:n,client:`*${e}`,previousValue:e}}function ta(n,{ttlMs:e,tombstoneMs:t},r){return{script:"adopt",keys:[...Kt(n),...n.resources.map(({tombstonePrefix:o})=>o+ft(r.value))],args:[...hn(n),String(e),r.value,String(r.token),String(t)],claim:n,ttlMs:e,isAcquisition:!0}}function no({lock:n,tokenCounter:e}){return{script:"peek",keys:[n,e],args:[]}}function na(n,e,t="read"){return{script:"schedule",keys:[n],args:[String(e),t]}}var Hp={nobody:"0",waiters:"1",sweep:"2"};function N(n,e,t,r=0){return{script:"release",keys:Kt(n,Kc),args:[String(n.resources.length),n.value,Hp[e],String(r)],expectedAnswer:n.resources.length,cachedUnbatchedCall:void 0,retryForMs:t,fallback:o=>t>0&&Yn(o)?He(n,Hc):void 0}}function Gc(n,e){let{lock:t,queue:r}=n.resources[0];return{script:"unlock",keys:[t,r],args:[n.value],expectedAnswer:1,cachedUnbatchedCall:void 0,retryForMs:e,fallback:o=>Z(o,"again")?N(n,"waiters",e):Yn(o)?He(n,Hc):void 0}}function Kt({resources:n,value:e},t){let r=ft(e),o=[];for(let s=0;s<n.length;s++){let i=n[s];o.push(i.lock,i.tokenCounter,i.tombstonePrefix+r),t!==void 0&&o.push(t(i))}return o}function Kc({queue:n}){return n}function hn({resources:n,value:e}){return[String(n.length),e]}var Wp=["restarted","promoted","moved","emptied","unsure"],$c=Number.MAX_SAFE_INTEGER,Up=80,Gp={kind:"granted",token:0};function ro(n){if(Array.isArray(n)&&T(n[0])==="extended")return Gp;let e=Te(n);return e.kind==="granted"?$t(n):e}function Te(n){if(Number.isSafeInteger(n)&&n>=0)return{kind:"granted",token:n};if(!Array.isArray(n))return k(n)?{kind:"down",cause:n}:$t(n);let e=n[0],t=H(n[1]);switch(typeof e=="string"?e:T(e)){case"granted":return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:$t(n);case"held":return Kp(n,t);case"released":return{kind:"released"};case"lost":case"contested":return{kind:"lost"};case"amnesiac":return{kind:"amnesiac"};case"quarantined":return $p(n,t);case"unrecovered":return t>=0?{kind:"unrecovered",untilMs:t}:$t(n);case"broken":return{kind:"down",cause:new Error(T(n[1])??"the script could not read its keys")};default:return $t(n)}}function pt(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}function Qc(n){let[e,t]=Array.isArray(n)?n:[];return(e==="extended"||e==="lost"||e==="contested")&&t!==""?t:void 0}function oo(n){return Z(n,"held")?n.find(e=>e.startsWith("="))?.slice(1):void 0}function pn({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function Kp(n,e){let t=H(n[2]);if(!Number.isFinite(e)||!(t>=0))return $t(n);let r=T(n[3]);return r==="readers"||r==="waiting-writer"?{kind:"held",pttlMs:e,token:t,by:r}:r==="unqueued"?{kind:"held",pttlMs:e,token:t,ignoresQueue:!0}:{kind:"held",pttlMs:e,token:t}}function $p(n,e){if(!(e>=0))return $t(n);let t=T(n[2])??"";if(t==="replaced")return{kind:"quarantined",leftMs:e,isTakingOver:!0};let r=t==="failback"?"promoted":t;return Wp.includes(r)?{kind:"quarantined",leftMs:e,why:r}:{kind:"quarantined",leftMs:e}}function $t(n){return{kind:"down",cause:yn(n)}}function yn(n){let e;try{e=JSON.stringify(n)??String(n)}catch{e=typeof n}return new Error(`unexpected answer: ${e.slice(0,Up)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}import{hostname as Qp}from"node:os";var ra=globalThis;function be(){return ra.navigator?.userAgent==="Cloudflare-Workers"}function jc(){return(ra.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?Qp():"deno"}function oa(n){return(ra.Deno?.permissions.querySync({name:"env",variable:n}).state??"granted")==="granted"}import*as Yc from"node:crypto";import*as zn from"node:timers";var{process:sa}=globalThis;function yt(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var jp=yt(Date,"Date"),ia=yt(zn.setTimeout,"setTimeout"),Xc=yt(zn.clearTimeout,"clearTimeout"),so=yt(zn.setImmediate,"setImmediate"),zc=yt(sa.nextTick,"nextTick"),Je=yt(queueMicrotask,"queueMicrotask"),{steadyClock:Zc}=ia;Zc?.enter(globalThis);var aa=Zc?.dateNow??jp.now;var Yp=yt(sa.hrtime,"hrtime");function Jc(){let n=Yp();return n[0]*1e3+n[1]/1e6}function io(n){return new Promise((e,t)=>n.addEventListener("abort",()=>t(n.reason),{once:!0}))}var FE=yt(zn.setInterval,"setInterval"),DE=2**31-1;var ao=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var Xp=/^function random\(\) \{\s+\[native code\]/.test(String(Math.random))?Math.random:()=>Math.random(),Zn=2**31-1,la=class{#e;constructor(e){this.#e=e}cancel(){Xc(this.#e)}},W=class{#e=new ao(aa,()=>this.monotonicMs());nowMs(){return aa()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){return Jc()}random(){return Xp()}randomName(e){return Yc.randomFillSync(Buffer.alloc(e)).toString("hex")}setTimer(e,t,r){let o=ia(e,Math.min(Math.max(t,0),Zn));return r?.keepsAlive!==!0&&o.unref(),new la(o)}defer(e){so(e)}};function me(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function fe(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function gn(n,e){return 2*e*n+2}function ed(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function lo(n,e){return n.ttlMs-n.driftMs-fe(n.since,e)}var Jn=1e3,td=256,ca=1024,Me=5,da=1e4,ua=200,zp=1e3,nd=1e4,ne=366*864e5,Zp=200,Jp=.1,ey=2e3,ty=.25,ny=()=>0,ry=["record","run-id","disk","nothing"],co=(n,e)=>Wr(e,n),oy={ttlMs:{scope:"redlock",fallback:da,parse:(n,e,t)=>fa(t,n)},minValidityMs:{scope:"redlock",fallback:0,parse:(n,e,{maxTtlMs:t})=>mt(e,n,0,t)},waitMs:{scope:"redlock",fallback:1e4,parse:ay},retry:{scope:"redlock",fallback:{},parse:ly},renew:{scope:"redlock",fallback:!1,parse:co},label:{scope:"redlock",fallback:"",parse:fo},maxHoldMs:{scope:"redlock",fallback:Number.POSITIVE_INFINITY,parse:iy},signal:{scope:"call",fallback:void 0,parse:n=>pa(n)},shared:{scope:"call",fallback:!1,parse:co},permits:{scope:"call",fallback:0,parse:(n,e)=>P(e,n,1,Jn)},reentrant:{scope:"call",fallback:!1,parse:co},fair:{scope:"call",fallback:!1,parse:co}},uo=new Map(Object.entries(oy)),et=[...uo.keys()],ma=et.filter(n=>uo.get(n)?.scope==="redlock"),sy=Object.fromEntries([...uo].map(([n,e])=>[n,e.fallback]));function rd(n){let e=fo(`${jc()}:${process.pid}`.slice(-ua)),t=P("maxTtlMs",n.maxTtlMs??ne,Me,ne),r=n.instanceTimeoutMs,o={...sy,ttlMs:Math.min(da,t),label:e,awaitsSlowReplies:!1,waitsOutGrace:n.waitMs===void 0};return od(o,n,ma,{maxTtlMs:t}),{...o,callDefaults:o,clockRateBound:mt("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:r===void 0?void 0:mt("instanceTimeoutMs",r,1,t),spareAfterMs:mt("spareAfterMs",n.spareAfterMs??Math.min(20,t),0,t),restart:cn("restart",n.restart??"record",ry),quarantineNewServers:Wr("quarantineNewServers",n.quarantineNewServers??!1),waitForDisk:Wr("waitForDisk",n.waitForDisk??!1),maxTtlMs:t,protectedTtlMs:n.maxTtlMs??da,processLabel:e,tombstoneMs:P("tombstoneMs",n.tombstoneMs??1e4,0,ne),counterIdleMs:P("counterIdleMs",n.counterIdleMs??3e5,1e3,ne),prefix:er("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new W}}function We(n,e){let t={...n.callDefaults},r=Object.getPrototypeOf(e)===Object.prototype;if(od(t,e,r?Object.keys(e):et,n),t.fair&&(t.shared||t.permits>0))throw new RangeError("fair cannot be combined with shared or permits");if(t.permits>0&&t.shared)throw new RangeError("permits cannot be combined with shared");return t.maxHoldMs<t.ttlMs&&(t.ttlMs=t.maxHoldMs),ha(n,t.ttlMs,t.minValidityMs),e.waitMs!==void 0&&(t.waitsOutGrace=!1),t.waitMs===0&&(t.awaitsSlowReplies=!0,n.world.isManual===!0&&(t.retry=ny)),t}function od(n,e,t,r){for(let o of t){let s=uo.get(o),i=e[o];s===void 0||i===void 0||i===null&&s.scope==="redlock"||(n[o]=s.parse(i,o,r))}}function fa(n,e){if(Number.isInteger(e)&&e>=Me&&e<=n.maxTtlMs)return e;if(e>n.maxTtlMs&&n.maxTtlMs<ne)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${Wt(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return P("ttlMs",e,Me,n.maxTtlMs)}function ha(n,e,t=n.minValidityMs){if(t===0)return t;let r=mt("minValidityMs",t,0,n.maxTtlMs),o=e-gn(e,n.clockRateBound);if(r<o)return r;throw new RangeError(`minValidityMs must be less than ${o}, the validity of a lock with a ttlMs of ${e}, got ${r}`)}function pa(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function mo(n){if(typeof n=="string"&&n!==""&&n.length<=ca)return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>td)throw new RangeError(`a lock can have at most ${td} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(t===""||t.length>ca)throw new RangeError(`a resource name must have 1 to ${ca} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function q(n,e=nd){let t=Math.max(zp,_(n,n.maxTtlMs));return Math.max(t,Math.min(e,nd))}function _(n,e){let t=n.waitForDisk?Math.min(ey,e*ty):Math.min(Zp,e*Jp);return Math.min(n.instanceTimeoutMs??t,e)}function fo(n){if(typeof n!="string")throw new TypeError(ut("label","a string",n));if(n.length>ua)throw new RangeError(`label must have at most ${ua} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function iy(n){return n===Number.POSITIVE_INFINITY?n:P("maxHoldMs",n,Me,ne)}function ay(n){return n===Number.POSITIVE_INFINITY?n:mt("waitMs",n,0,ne)}function ly(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&mt(`retry.${e}`,n[e],0,ne);return n}function er(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);return e}var sd={keepsAlive:!0},cy=50;function kn({batchers:n,allInstances:e,settings:t,quorum:r,throttle:o},s){let{request:i,ttlMs:a,parse:l,isEnough:c,cancellation:d,awaitsSlowReplies:u=!0}=s;if(d?.isCancelled)return Promise.resolve([]);let{world:m}=t,f=n.map((te,ye)=>typeof i=="function"?i(ye):i),p=new Set(e.filter(te=>f[te]!==void 0)),y=()=>[...p].map(te=>n[te].health),E=m.monotonicMs(),D=[];return o.enter(),new Promise(te=>{let ye=!1,Xe=!1,de=()=>{Xe||(Xe=!0,pc.cancel(),yp?.(),o.leave(),te([...D]))},Hr=()=>{let Kn=!ye||y().some(an=>an.isBusyAheadOf(E)),Ht=y().filter(an=>an.mayAnswer()).length;ye=!0,!Kn||C(r,D.length)||!C(r,D.length+Ht)?de():pc=m.setTimer(Hr,dy(t,s),sd)},hp=(Kn,Ht)=>{let an=l(Kn,Ht);an!==void 0&&D.push(an),p.delete(Ht);let gp=C(r,D.length)&&(ye||!y().some(({isResponsive:kp})=>kp));(p.size===0||gp||c(D))&&de()},pp=u?Hr:()=>m.defer(de),pc=m.setTimer(pp,_(t,a),sd),yp=d?.onCancel(de);for(let[Kn,Ht]of f.entries())Ht!==void 0&&n[Kn]?.send(Ht,hp)})}function dy(n,{ttlMs:e,maxReplyWaitMs:t=Number.POSITIVE_INFINITY}){let r=Math.max(t-_(n,e),cy);return Math.min(q(n,0),e,r)}function bn(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function id(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}async function tr(n,e){let{allInstances:t,quorum:r,settings:o}=n,s=new Set,i=new Map,a=o.world.monotonicMs(),l=await kn(n,{...e,ttlMs:e.ttlMs??o.maxTtlMs,parse:(u,m)=>{let f=e.parse(u,m);return f===void 0?i.set(m,Te(u)):s.add(m),f},isEnough:u=>u.length>=r.votes&&e.isEnough?.(u)===!0}),c={kind:"timed-out",afterMs:Math.round(o.world.monotonicMs()-a)},d=t.map(u=>s.has(u)?void 0:i.get(u)??c);return{answers:l,failures:d}}async function gt(n,{resource:e,action:t,...r}){let o=n.quorum.votes,{answers:s,failures:i}=await tr(n,r);if(s.length>=o)return s;let a=wn(n,i);throw new x({resources:[e],reason:"refused",verdicts:a,quorum:o,attempts:1,action:t})}function wn({batchers:n},e){return n.map(({instance:t},r)=>bn(t,e[r]??{kind:"unanswered"}))}async function nr(n,e){let t=await gt(n,{resource:e.resource,action:"inspect",request:no(e),parse:ga});return ya(t,n.quorum)}function ya(n,{instances:e,votes:t}){let r=n.filter(o=>o!=="free");return r.map(o=>r.filter(s=>o.readers>0?s.readers>0:s.value===o.value)).filter((o,s)=>o[0]===r[s]&&o.length+e-n.length>=t).sort((o,s)=>s.length-o.length).map(o=>({...[...o].sort((s,i)=>i.token-s.token)[0],remainingMs:Math.min(...o.map(({remainingMs:s})=>s))}))}function ga(n){let[e,t="",r,o,s]=Array.isArray(n)?n.map(T):[];if(e!=="holder")return e==="free"?"free":void 0;let i=H(o)<0?Number.POSITIVE_INFINITY:H(o);return{value:t,label:Gi(t),token:H(r),remainingMs:i,readers:H(s)}}var rr=Symbol.for("tidelock.lockView");function or(n){return n[rr]?.()}function ho(n){let{resources:e,value:t}=n,{claim:r}=n.grant;return{kind:r.slot!==void 0?"permit":r.mode==="shared"?"shared":"exclusive",resources:e,value:t,isHeld:()=>n.checkHeld(),isAborted:()=>n.upkeep.watchSignal().aborted,confirm:async()=>n.checkHeld()&&ka(n.context,r.resources,t)}}async function ka(n,e,t){return(await Promise.all(e.map(o=>nr(n,o)))).every(o=>o.length===1&&o[0]?.value===t)}function sr({value:n}){return Fe()?.hasRemovedLock(n)===!0}async function ir(n){let e=or(n);return e?.kind!=="exclusive"||sr(e)?!1:De(()=>e.confirm()).catch(()=>!1)}function vn(n){"slot"in n&&n.slot!==void 0&&or(n)!==void 0&&A("TIDELOCK_FENCE","A semaphore's permit has entered a fence. Two permits can have the same token, so the fence may let both holders write. Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.")}var ba=class{#e=new Map;enter(e){xe(e),vn(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new $({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){xe(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new $({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var uy="[A-Za-z_][A-Za-z0-9_$]*",wa=String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`,ld=String.raw`"${wa}"|\x60${wa}\x60|\[${wa}\]`,ad=`(?:${uy}|${ld})`,my=new RegExp(String.raw`^${ad}(?:\.${ad})*$`,"u"),fy=new RegExp(`^(?:${ld})$`,"u");function Ue(n){if(typeof n=="string"&&my.test(n))return n;throw new TypeError(`${JSON.stringify(n)} is not a valid table or column name. Write it as in your SQL: orders, billing."Invoice", \`order\` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.`)}function cd(n,e){return fy.test(Ue(e))?`${Ue(n)}.${e}`:e}var dd={question:()=>"?",dollar:n=>`$${n}`,at:n=>`@p${n}`},hy=ge({column:!0,placeholder:!0}),py=ge({table:!0,key:!0}),Sa=class{#e;#t;#n;constructor(e,t={}){if(typeof e!="function")throw new TypeError("SqlFence needs a function that runs a SQL statement");Ve(t,hy,{ownerName:"SqlFence",aliases:{dialect:"placeholder"}});let{column:r="fence",placeholder:o="question"}=t;this.#e=e,this.#t=Ue(r),this.#n=dd[cn("placeholder",o,Object.keys(dd))]}async enter(e,t){xe(e),vn(e),Fe()?.onFenceColumn(this.#t);let r=new ar(this.#n);r.appendSql(`UPDATE ${Ue(t.table)} SET ${this.#t} = `).appendParameter(e.token).appendSql(" WHERE "),Ra(r,t),r.appendSql(` AND (${this.#t} IS NULL OR ${this.#t} <= `).appendParameter(e.token).appendSql(")");let o=await this.#e(r.sql,r.params);va(o)||await this.#r(e,t),this.ensure(e,t,o)}async update(e,t,r){let o=Object.entries(r);if(o.length===0)throw new RangeError("an update needs at least one column");let s=new ar(this.#n);s.appendSql(`UPDATE ${Ue(t.table)} SET `),o.forEach(([c,d],u)=>{d===void 0&&yy(t.table,c),s.appendSql(`${u===0?"":", "}${Ue(c)} = `).appendParameter(d)}),s.appendSql(" WHERE "),Ra(s,t);let{sql:i,params:a}=this.predicate(e,s.params.length+1),l=await this.#e(`${s.sql} AND ${i}`,[...s.params,...a]);this.ensure(e,t,l)}predicate(e,t=1){return xe(e),{sql:`${this.#t} = ${this.#n(t)}`,params:[e.token]}}ensure({token:e},t,r){if(!va(r))throw new $({resource:ud(t),token:e,highest:void 0,reason:"stale"})}async#r(e,t){if(!await ir(e))return;let{token:r}=e,s=await De(async()=>await this.#o(t,r)?"foreign-token":await this.#o(t)?"stale":"missing-row").catch(()=>"stale");if(s==="stale"||!await ir(e))return;let i=`set the column ${this.#t} to NULL`;throw new $({resource:ud(t),token:r,highest:void 0,reason:s,detail:i})}async#o(e,t){let r=new ar(this.#n);return r.appendSql(`UPDATE ${Ue(e.table)} SET ${this.#t} = ${this.#t} WHERE `),Ra(r,e),t!==void 0&&r.appendSql(` AND ${this.#t} > `).appendParameter(t),va(await this.#e(r.sql,r.params))}};function va(n){if(typeof n!="number"&&typeof n!="bigint"||Number.isNaN(n))throw new TypeError(`expected the number of matched rows, got ${String(n)}`);return n>0}function ud({table:n,key:e}){let t=Object.entries(e).map(([r,o])=>`${r} = ${String(o)}`);return`${n} (${t.join(", ")})`}function yy(n,e){A("TIDELOCK_FENCE",`SqlFence.update got undefined for ${n}.${e}, which most drivers store as NULL. Leave the column out to keep its value, or pass null to erase it.`)}var ar=class{params=[];sql="";#e;constructor(e){this.#e=e}appendSql(e){return this.sql+=e,this}appendParameter(e){return this.params.push(e),this.sql+=this.#e(this.params.length),this}};function Ra(n,e){Ve(e,py,{ownerName:"a row of SqlFence",aliases:{schema:"write it before the table, as in table: 'billing.orders'",column:"pass it to new SqlFence()"}});let t=Object.entries(e.key);if(t.length===0)throw new RangeError("a row needs a key: without one, every row would match");t.forEach(([r,o],s)=>{if(o==null)throw new TypeError(`the key column ${r} needs a value: NULL never matches a row`);n.appendSql(`${s===0?"":" AND "}${cd(e.table,r)} = `).appendParameter(o)})}var we=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};import{AsyncLocalStorage as gy}from"node:async_hooks";var kt=class{#e=new gy;#t=0;async run(e,t){let r=this.#e.getStore();for(;r?.workCount===0;)r=r.outer;let o={value:e,outer:r,workCount:1};this.#t++;try{return await this.#e.run(o,t)}finally{this.#n(o)}}keepOpenFor(e){let t=this.#e.getStore();if(t===void 0||t.workCount===0)return;t.workCount++,this.#t++;let r=()=>this.#n(t);e.then(r,r)}enclosing(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.workCount>0&&e.push(t.value);return e}#n(e){e.workCount--,--this.#t===0&&!be()&&this.#e.disable()}};var he=new kt;var Ea=1e3,po=class{#e;#t;#n=new we;#r;#o;constructor(e,t){this.#e=e,this.#t=t;let r=e.context.renewalCancellations.forSignal(t.signal);this.#r=[t.onFinish,r.onCancel(()=>this.#l()),e.upkeep.ensureNotifier().addListener(()=>this.#i())],r.isCancelled&&this.#l(),e.lossRecord!==void 0&&this.#i()}get whenTimedOut(){return this.#n.whenOpen}findStopReason(){return this.#s()<=0&&this.#a(),this.#o}findLoss(){let e=this.#e;if(e.state!=="transferred")return e.checkHeld()&&!e.context.cancellations.isClosed?void 0:e.upkeep.watchSignal().reason}follow(e){he.keepOpenFor(e)}finish(){for(let e of this.#r.splice(0))e()}#s(){let{params:e,grant:t,context:r,lossRecord:o,mayExtend:s}=this.#e;return e.maxHoldMs===Number.POSITIVE_INFINITY?e.maxHoldMs:o?.reason==="expired"&&!s?0:t.lease.since.monotonicMs+e.maxHoldMs-r.settings.world.monotonicMs()}#i(){let e=this.#s();e<=0?this.#a():Number.isFinite(e)&&this.#d(()=>this.#a(),e)}#a(){this.#c(this.#u("has reached its maxHoldMs"))}#l(){let{signal:e,isNested:t}=this.#t;if(e?.aborted!==!0){this.#c(this.#u("was given up: close() timed out"));return}this.#c(e.reason),t||this.#e.askHolderToStop("is about to be released: the call's signal has aborted")}#c(e){this.#o===void 0&&(this.#o=e,this.#d(()=>this.#n.open(),Ea))}#d(e,t){let r=this.#e.context.settings.world.setTimer(e,t,{keepsAlive:!0});this.#r.push(()=>r.cancel())}#u(e){let{resources:t,context:r}=this.#e;return new I({resources:t,reason:"expired",atMs:r.settings.world.nowMs(),detail:e})}};var yo=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?Je(e):this.#t=e,()=>{this.#t=void 0}}};function S(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=!1,i=()=>{s||(s=!0,a?.cancel(),l?.(),c?.(),o())},a=Number.isFinite(e)?n.setTimer(i,e,{keepsAlive:!0}):void 0,l=t?.onCancel(i),c=r?.onWake(i)})}function md(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function ve(n){return{onWake:e=>(n.then(e,e),()=>{})}}function Rn(n,e,t){if(typeof n=="function"){let o=n(e);return o>0?o:0}let r=(n.baseMs??5)*2**Math.min(e-1,30);return t()*Math.min(n.capMs??1e3,r)}var Q=1e3;var lr=Symbol.for("tidelock.withHost");function fd({context:n,work:e}){let{world:t}=n.settings;return{supervise({held:r,isNested:o},s){let i=e.addCallback(r);return new po(r,{signal:s,isNested:o,onFinish:()=>e.removeCallback(i)})},backOff(r,o,s){let i=Rn(r,o,()=>t.random());return S(t,i,n.cancellations.forSignal(s))}}}function*cr(n){let e=n;for(let t=0;t<16&&e!==void 0;t++)yield e,e=Object(e).cause}var hd=new kt;function go(){return hd.enclosing()}var Sn=class{#e;#t=new Set;#n=new Set;#r;#o=!1;#s={kind:"running"};constructor(e){this.#e=e}static async record(e,{owner:t,callers:r}){let o=new Set([...go(),...r.filter(a=>!a.#i)]);if(t!==void 0){if(t.#o)throw new RangeError("this entry's callback has finished: await entry.transaction() inside the callback of fence.using");o.add(t)}for(let a of o)a.#a();let s=e();for(let a of o)a.#t.add(s);let i=await s;for(let a of o)a.#t.delete(s),a.#n.add(i.kind);if(t!==void 0&&t.#l(i),i.kind!=="committed")throw i.error;return i.value}get hasCommitted(){return this.#n.has("committed")}get isUncertain(){return this.#t.size>0||this.#n.has("unknown")}get failure(){return this.#r}get#i(){return this.#s.kind==="ended"&&this.#o}revoke(e){this.#s={kind:"revoked",error:e}}end(){this.#s.kind==="running"&&(this.#s={kind:"ended"})}async run(e){try{return await hd.run(this,async()=>e())}finally{this.#o=!0,await Promise.all(this.#t)}}#a(){if(this.#s.kind==="revoked")throw this.#s.error;try{this.#e()}catch(e){throw this.#l({kind:"refused",error:e}),e}}#l(e){this.#r?.kind!=="refused"&&(e.kind==="committed"?this.#o||(this.#r=void 0):(e.kind!=="rolled-back"||this.#o)&&(this.#r=e))}};var ky={baseMs:400,capMs:1e4};async function pd(n,e){for(let t=1;;t++){let r=await by(n,e);if(r.kind==="success")return r.value;if(r.kind==="failure"||t>e.retries)throw r.error;await n.backOff(ky,t,e.signal)}}async function by(n,e){let t,r=await e.hold(o=>(t=new Ca(e,o,n.supervise(o,e.signal)).run(),t)).catch(o=>o);return t??{kind:"failure",error:r}}var Ca=class{#e;#t;#n;#r=new Sn(()=>this.#c());constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async run(){let e=this.#n,t=e.whenTimedOut.then(()=>Promise.reject(e.findStopReason())),r=this.#o();e.follow?.(r);try{return await Promise.race([r,t])}catch(o){return this.#s(o)}finally{this.#r.end(),e.finish()}}async#o(){let e=this.#r,t;try{t=await this.#e.enter(this.#t,e)}catch(o){if(o instanceof x)return this.#a(o);throw o}this.#c();let r=await e.run(()=>this.#e.work(t,this.#t));if(e.failure!==void 0)throw e.failure.error;if(!e.hasCommitted){this.#c();let o=this.#n.findLoss();if(o!==void 0)throw o}return{kind:"success",value:r}}#s(e){if(this.#r.isUncertain)return this.#l("may have committed, or may still commit",e);let t=this.#r.failure?.kind==="refused"||[...cr(e)].some(o=>this.#i(o));return t||[$,I,x].some(o=>e instanceof o)?this.#r.hasCommitted?this.#l("has committed, but the callback couldn't finish",e):(this.#r.revoke(e),t?this.#a(e):{kind:"failure",error:e}):{kind:"failure",error:e}}#i(e){return e instanceof $?e.token===this.#t.token&&e.reason==="stale":e===this.#n.findStopReason()||e instanceof I&&e===this.#t.error}#a(e){let t=this.#n.findStopReason();return t!==void 0?{kind:"failure",error:t}:{kind:this.#n.findLoss()?.reason==="released"?"failure":"retryable",error:e}}#l(e,t){let{resources:r,token:o}=this.#t,s=r.join(", "),i=`a fenced transaction for ${s} ${e}${k(t)?` (${t.message})`:""}`;return{kind:"failure",error:new ht({resource:s,token:o,highest:void 0,summary:i,cause:t})}}#c(){let e=this.#n.findStopReason();if(e!==void 0)throw e}};function yd(n){xe(n);let e=or(n);if(e===void 0||e.resources.length===0)throw new TypeError("a transaction fence needs the lock itself, from tidelock 0.12 or later, and not a copy of its fields");if(e.kind!=="exclusive")throw new TypeError(`a transaction fence needs an exclusive lock, but got ${e.kind==="permit"?"a permit":"a read lock"} for ${e.resources.join(", ")}, whose holders would shut each other out. Take an exclusive lock for the data that you write`);return{...e,token:n.token}}function _e({token:n},e,t="another holder has entered since"){return new $({resource:e,token:n,highest:void 0,reason:"stale",detail:t})}var xa="name, token, entry, entered",Qt={createTable:n=>`CREATE TABLE ${n} (name VARCHAR(64) PRIMARY KEY, token BIGINT NOT NULL, entry VARCHAR(80) NOT NULL, entered BIGINT NOT NULL)`,selectMarks:(n,e)=>`SELECT name, entry FROM ${n} WHERE name IN (${En(e)})`,selectNothing:n=>`SELECT ${xa} FROM ${n} WHERE 1 = 0`,ping:"SELECT 1"};function En(n){return`'${n.join("', '")}'`}function bd(n){return`name IN (${En(n.map(({name:e})=>e))}) AND entry IN (${En(n.map(({entry:e})=>e))})`}function gd(n,e){return`UPDATE ${n} SET token = token WHERE ${bd(e)} RETURNING name, entry`}function kd(n,e){return{probe:`SELECT ${n}, ${e}`,upsert(t,{names:r,token:o,holderId:s,replaces:i}){let a=r.map(l=>`('${l}', ${o}, '${s}' || ${n}, ${e})`);return`INSERT INTO ${t} AS mark (${xa}) VALUES ${a.join(", ")} ON CONFLICT (name) DO UPDATE SET token = excluded.token, entry = excluded.entry, entered = excluded.entered WHERE mark.token < excluded.token OR mark.entry IN (${En(i)}) RETURNING name, entry`}}}var wy={databases:"MySQL or MariaDB",probe:"SELECT UNIX_TIMESTAMP()",upsert(n,{names:e,token:t,holderId:r,replaces:o}){let s=`CONCAT('${r}', UUID())`,i=e.map(l=>`('${l}', ${t}, ${s}, UNIX_TIMESTAMP())`),a=`LEFT(entry, ${r.length}) = '${r}'`;return`INSERT INTO ${n} (${xa}) VALUES ${i.join(", ")} ON DUPLICATE KEY UPDATE entry = IF(token < ${t} OR entry IN (${En(o)}), ${s}, entry), token = IF(${a}, ${t}, token), entered = IF(${a}, UNIX_TIMESTAMP(), entered)`},hasReturning:!1,lockMarks(n,e){let t=e.map(({name:r,entry:o})=>{let s=`FROM ${n} WHERE name = '${r}'`;return`SELECT name, entry ${s} AND entry = '${o}' AND entry = (SELECT entry ${s}) FOR UPDATE`});return t.length===1?t[0]:`(${t.join(") UNION ALL (")})`},abortsOnError:!1,rejectTransaction:"SET TRANSACTION READ WRITE"},ko={postgres:{...kd("gen_random_uuid()","EXTRACT(EPOCH FROM now())"),databases:"PostgreSQL 13 or later",hasReturning:!0,lockMarks:(n,e)=>e.length===1?gd(n,e):`SELECT name, entry FROM ${n} WHERE ${bd(e)} ORDER BY array_position(ARRAY[${En(e.map(({name:t})=>t))}], CAST(name AS TEXT)) FOR UPDATE`,abortsOnError:!0},mysql:wy,sqlite:{...kd("hex(randomblob(16))","unixepoch()"),databases:"SQLite 3.38 or later",hasReturning:!1,lockMarks:gd,abortsOnError:!1}};function Ge(n){return typeof n?.then=="function"}function Ke(n,e){return Ge(n)?Promise.resolve(n).then(e):e(n)}var vy=/^[\w-]+$/,wd="the fence was used inside another transaction, whose reads may be out of date. Acquire the lock and enter the fence outside any transaction, and let entry.transaction() start one",bo=class{name;#e;#t;#n;constructor({table:e,dialect:t,query:r}){this.name=e,this.#e=t,this.#t=ko[t],this.#n=r}write(e,t){let{upsert:r,hasReturning:o}=this.#t,{names:s}=e;return Ke(this.#n(r(this.name,e),t),i=>{let a=o?Ta(i):void 0;return a?.size===s.length?a:this.read(s,t)})}read(e,t){return Ke(this.#n(Qt.selectMarks(this.name,e),t),Ta)}lock(e,t){return Ke(this.#n(this.#t.lockMarks(this.name,e),t),r=>{let o=Ta(r);return e.find(({name:s,entry:i})=>o.get(s)!==i)})}assertCanCommit(e){return this.#t.abortsOnError?De(()=>this.#n(Qt.ping,e)):void 0}async assertNoTransaction(){let e=this.#t.rejectTransaction;if(e!==void 0)try{await this.#n(e,void 0)}catch(t){throw await this.assertDialect(t),await this.rejects(e)?new RangeError(wd,{cause:t}):t}}async assertDialect(e){let{probe:t,databases:r}=this.#t;if(await this.rejects(t))throw new TypeError(`the fence's dialect is '${this.#e}', but your database isn't ${r}. Correct the dialect option, or upgrade the database`,{cause:e})}async rejects(e){return await this.#r(Qt.ping)&&!await this.#r(e)}async#r(e){try{return await this.#n(e,void 0),!0}catch{return!1}}};function vd(n){return new RangeError(`the transaction can't see the row that the fence has written to ${n}. If your transaction function selects a tenant's schema or role, add the schema to the table option, or select them inside your callback. Otherwise ${wd}`)}function wo(){return new TypeError("the fence's query function must return the rows as objects: rows, { rows } or [rows, \u2026]")}function Ta(n){let e=Array.isArray(n)?n[0]:Object(n).rows,t=Array.isArray(e)?e:n;if(!Array.isArray(t))throw wo();let r=new Map;for(let o of t){let{name:s,entry:i}=Object(o);if(s===void 0||typeof i!="string"||!vy.test(i))throw wo();r.set(s instanceof Uint8Array?new TextDecoder().decode(s):String(s),i)}if(t.length>r.size)throw new Error("the fence's table has several rows for one lock. Empty it, and make the column name its primary key");return r}var Rd=1e4,Ry=16;async function Ma(n,e,t=new W){let r={names:[t.randomName(Ry)],token:0,holderId:"test",replaces:[]},o=!1,s=l=>{throw l.size===0?wo():(o=!0,new Error("the fence is testing a rollback"))},i=l=>{let c=Ke(Ey(n.write(r,l),t),s);return Ge(c)&&c.then(void 0,()=>{}),c},a;try{a=e(i),await a}catch(l){if(!o)throw await n.assertDialect(l),await Sy(n,l);if((await n.read(r.names)).size===0)return{isSynchronous:a===void 0};throw new TypeError(`a row that the fence wrote has survived a rollback. The fence's transaction function must start a new transaction, its query function must use the tx that it is given, and on MySQL ${n.name} must use InnoDB`)}throw _a()}function _a(){return new TypeError("the fence's transaction function must wait for its callback, and rethrow its error after the rollback")}async function Sy(n,e){return await n.rejects(Qt.selectNothing(n.name))?new Error(`the fence can't read its table ${n.name}. If it exists, check its columns and your permissions. Otherwise add it in a migration: ${Qt.createTable(n.name)}`,{cause:e}):e}function Ey(n,e){return Ge(n)?new Promise((t,r)=>{let o=`the fence's first statement got no reply within ${Rd} ms. Check that its query function uses the tx that it is given, instead of waiting for another connection`,s=e.setTimer(()=>r(new Error(o)),Rd,{keepsAlive:!0});n.then(t,r).then(()=>s.cancel())}):n}var vo=class{#e;#t;#n={kind:"running"};#r="undecided";constructor(e,t){this.#e=e,this.#t=t}get isRunning(){return this.#n.kind==="running"}async run(e){try{await e(o=>this.#o(o))}catch(o){return this.#a(o)}let t=this.#n;if(t.kind==="returned")return{kind:"committed",value:t.value};let r=_a();return t.kind==="rejected"?this.#a(r):{kind:"unknown",error:r}}#o(e){return this.#n={kind:"running"},Ke(this.#s(e),t=>{if(t===void 0)return Ke(this.#t(e),r=>this.#i(e,r));throw this.#n={kind:"rejected",mark:t},_e(this.#e.holder,t.resource)})}#s(e){let{table:t,batches:r}=this.#e,o;for(let s of r)o=Ke(o,i=>i??t.lock(s,e));return o}#i(e,t){this.#n={kind:"returned",value:t};let r=()=>{if(this.#r==="forbidden")throw new Error("the fence's transaction function has already failed");this.#r="allowed"},o=this.#e.table.assertCanCommit(e);return Ge(o)?Promise.resolve(o).then(r,s=>{throw this.#n={kind:"returned",value:t,abortError:s},s}):r()}async#a(e){let t=this.#n;this.#r==="undecided"&&(this.#r="forbidden");let r=e;return t.kind==="rejected"&&(r=await this.#l(t.mark).catch(o=>o)),t.kind==="returned"&&t.abortError===e&&(r=Cy(e)),this.#r==="allowed"?{kind:"unknown",error:r}:{kind:t.kind==="rejected"&&r instanceof $?"refused":"rolled-back",error:r}}async#l({resource:e,name:t,entry:r}){let{table:o,holder:s}=this.#e;if(sr(s))return _e(s,e);let i=(await o.read([t])).get(t);if(i===r)return vd(o.name);let a=i===void 0?`its row in ${o.name} has been deleted`:void 0;return _e(s,e,a)}};function Cy(n){let e=new Error(`the transaction ended before it could commit (${k(n)?n.message:n}). PostgreSQL aborts a transaction when a statement fails, even if your callback catches the error: use ON CONFLICT or a savepoint instead`,{cause:n}),{code:t}=Object(n);return t===void 0?e:Object.assign(e,{code:t})}import{createHash as My}from"node:crypto";import{AsyncResource as xy}from"node:async_hooks";var Sd={runInAsyncScope:n=>n()},Ty=!be(),Re=n=>n.isSimulated===!0||Fe()!==void 0;function Cn(){let n=Fe();return n===void 0?Ty?new xy("tidelock"):Sd:{...Sd,observedCall:n.observeLockCall(W.prototype)}}var _y=32,Oy=4,Ro=class{#e;#t;#n;#r=new WeakMap;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async write(e){let{resources:t}=e,r=t.length>Oy&&!Re(this.#n),o=[];for(let s of r?[t]:t.map(i=>[i]))o.push(await this.#s(e,s));if(!e.isHeld())throw _e(e,t.join(", "),"you no longer hold the lock");return this.#o(e,o.flat()),o}#o(e,t){let{handle:r}=e;if(r===void 0)return;let o=this.#r.get(r.held);if(!r.isNested||o===void 0||o.handle===r||!o.handle.isHeld){this.#r.set(r.held,{handle:r,marks:t});return}let s=t.find(({entry:i},a)=>i!==o.marks[a]?.entry);if(s!==void 0)throw _e(e,s.resource)}async#s(e,t){let{token:r,value:o}=e,s=t.map(Ed),i=Ed(`${r} ${o}`).slice(0,_y),a=({entry:p})=>!p.startsWith(i),l=async p=>{let y=()=>this.#e.write({names:s,token:r,holderId:i,replaces:p}),E=await this.#t.run({holder:e,resources:t},y);return s.map((D,te)=>({resource:t[te],name:D,entry:E.get(D)??""}))},c=await l([]),d=c.filter(a);if(d.length===0)return c;if(sr(e)||!await e.confirm())throw _e(e,d[0].resource);let u=await l(d.map(({entry:p})=>p)),m=u.find(a);if(m!==void 0)throw _e(e,m.resource);let f=d.find(({entry:p})=>p!=="");return f!==void 0&&Ay(this.#e.name,f.resource),u}};function Ay(n,e){A("TIDELOCK_FENCE",`The fence has replaced a token in ${n} that came from another Redis or lock prefix. That is expected in a failover, and after you copy a database or move your locks. If both are still in use, their locks don't exclude each other, and transactions will often fail with StaleToken: give all processes the same Redis and prefix.`,`The first such lock was ${e}.`)}function Ed(n){return My("sha256").update(n).digest("hex")}var Ly=ge({ttlMs:!0,minValidityMs:!0,signal:!0}),Py=[...ma,...ge({tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0})],Iy=ge({baseMs:!0,capMs:!0}),Ny=ge({dataLoss:!0,amnesia:!0}),xn={acquire:{name:"acquire",callWithCallback:"using"},tryAcquire:{name:"tryAcquire",waitingCall:"acquire",callWithCallback:"tryUsing"},using:{name:"using",nonRenewingCall:"acquire"},tryUsing:{name:"tryUsing",waitingCall:"using",nonRenewingCall:"tryAcquire"},adopt:{name:"adopt with a callback",nonRenewingCall:"adopt without a callback"}},Oa={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",automaticExtensionThreshold:"using() renews the lock automatically by the time half of its remaining time has passed"};function Cd(n){let e=So(n,Py,"Redlock");return Ut(e?.tolerate,Ny,{ownerName:"tolerate"}),e}function dr(n,e,t){let r=e[0],o=typeof r=="number",s=o?{ttlMs:r}:r===void 0?{}:So(r,et,"a lock");if(e.length>1){let i=o&&n.waitingCall===void 0;i&&So(e[1]??{},et,"a lock");for(let a=1;a<e.length;a++){let l=Vy(n,s,e[a]);s=i&&a===1?l:qy(l,{call:n,earlier:s,settings:t})}}return Aa(n,s)}function qy(n,{call:e,earlier:t,settings:r}){if(B(()=>We(r,n))!==void 0)return n;let{permits:o,shared:s}=n,i={...t,permits:o,shared:s};We(r,i);for(let[a,l]of Object.entries(n))try{let c={...i,[a]:l};We(r,c),i=c}catch(c){qe(`${e.name} ignores ${a}: ${c.message}`)}return i}function Vy(n,e,t){if(t==null)return e;if(typeof t!="object"){let o=typeof t=="function"?n.callWithCallback:void 0,s=o===void 0?"pass a TTL, options, or both":`use ${o} to run a callback`;return qe(`${n.name} ignores an extra ${typeof t} argument: ${s}`),e}Td(t,et)||Ve(t,et,{ownerName:n.name,aliases:Oa});let r={...t};for(let o in e){let s=e[o];s!==void 0&&((r[o]??s)!==s&&qe(`${n.name} got ${o} twice, and ignores the second: pass it once`),r[o]=s)}return r}function Aa(n,e){let{name:t,waitingCall:r,nonRenewingCall:o}=n;return r!==void 0&&e.waitMs&&qe(`${t} never waits for a lock that is taken, even with waitMs. To wait, use ${r}, and catch the LockUnavailable error whose isContention is true.`),o!==void 0&&e.renew===!1&&qe(`${t} always renews its lock, even with renew: false. To let the lock expire, set maxHoldMs, or use ${o}.`),e}function xd(n){!(typeof n=="object"&&n!==null&&Fy(n))&&!(typeof n=="number"&&n>0)||(Ve(n,["drainMs","timeoutMs","waitForLocks"],{ownerName:"close"}),vc({waitForLocks:Object(n).waitForLocks}))}function Fy(n){let e=Object.getPrototypeOf(n);return e===null||Object.getPrototypeOf(e)===null}function bt(n,e,t){return Ut(n,e,{ownerName:t,aliases:{...Oa,period:"periodMs",interval:"periodMs"}}),n}function La(n={}){return typeof n=="number"?{ttlMs:n}:So(n,Ly,"an extension")}function Td(n,e){for(let t in n)if(!e.includes(t))return!1;return!0}function So(n,e,t){if(typeof n=="object"&&n!==null&&Td(n,e)&&!("retry"in n))return n;Ut(n,e,{ownerName:t,aliases:Oa});let{retry:r}=Object(n);return typeof r!="function"&&Ut(r,Iy,{ownerName:"retry"}),n}var Dy=ge({dialect:!0,query:!0,transaction:!0,table:!0});function Md(n){return Ut(n,Dy,{ownerName:"transactionFence",aliases:{tableName:"table"}}),{dialect:cn("dialect",n.dialect,Object.keys(ko)),query:ln("query",n.query),transaction:ln("transaction",n.transaction),table:Ue(n.table??"tidelock_fences")}}var By=100,Hy=[...et,"retries"];function _d(n={}){bt(n,Hy,"fence.using");let{retries:e=0,...t}=n;return{retries:P("retries",e,0,By),lockOptions:t}}var Eo=250,Pa=8,Wy=2,Co=class{#e;#t=new Map;constructor(e){this.#e=e}async run(e,t){if(Re(this.#e))return t();for(;e.resources.some(o=>this.#n(o));)if(await S(this.#e,Eo),Od(e.holder))throw Ad(e.holder);let r=t();return Ge(r)?this.#r(e,r):r}#n(e){return[...this.#t.get(e)??[]].filter(({holder:r})=>!r.isHeld()).length>=Wy}#r(e,t){let{holder:r}=e;return this.#o(e),new Promise((o,s)=>{let i=0,a=()=>{++i===Pa&&Uy(r);let c=Od(r);c&&s(Ad(r)),(!c||i<Pa)&&(l=this.#e.setTimer(a,Eo))},l=this.#e.setTimer(a,Eo);t.then(o,s).then(()=>{l.cancel(),this.#s(e)})})}#o(e){if(!be())for(let t of e.resources)this.#t.set(t,(this.#t.get(t)??new Set).add(e))}#s(e){for(let t of e.resources){let r=this.#t.get(t);r?.delete(e),r?.size===0&&this.#t.delete(t)}}};function Od(n){return n.isAborted?.()??!n.isHeld()}function Ad(n){return _e(n,n.resources.join(", "),"the lock was lost or given up while enter was waiting for the database")}function Uy({resources:n}){A("TIDELOCK_FENCE",`The fence has waited ${Pa*Eo/1e3} s for the database to let a holder enter. Redis is not the cause: an earlier holder's transaction may still be open, or your connection pool may be exhausted. Keep slow work outside transactions, and let the database end idle ones.`,`The first such lock was ${n.join(", ")}.`)}var Ld=new kt,Ia=class{#e;#t;#n;#r;#o;#s;constructor(e,t=new W){let{transaction:r,...o}=Md(e);this.#e=new bo(o),this.#n=new Co(t),this.#r=new Ro(this.#e,this.#n,t),this.#t=(s,i)=>r(s,i)}async using(e,t,...r){if(typeof e?.[lr]!="function")throw new TypeError("the first argument of fence.using must be a Redlock from tidelock/redlock 0.13 or later. With other locks, call fence.enter(lock)");let o=ln("the callback of fence.using",r.pop());if(r.length>1||typeof r[0]=="number")throw new TypeError("fence.using takes its options in one object, such as { ttlMs: 5_000, retries: 3 }");let{retries:s,lockOptions:i}=_d(r[0]),a=go();return e[lr](l=>pd(l,{retries:s,signal:i.signal,hold:c=>e.using(t,i,c),enter:(c,d)=>this.#i(c,{owner:d,callers:a}),work:o}))}enter(e){return this.#i(e,{callers:go()})}async#i(e,t){let r=yd(e);this.#c(r);let{isSynchronous:o}=await this.#n.run({holder:r,resources:[]},()=>this.#a()),s=await this.#r.write(r);return{transaction:async(i,a)=>{ln("a transaction's callback",i),this.#c(r);let l=o?u=>Ky(i,u):i,c=new vo({table:this.#e,holder:r,batches:s},l),d=()=>c.run(u=>this.#t(u,a));return Sn.record(()=>Ld.run({fence:this,holder:r,transaction:c},d),t)}}}async#a(){return await this.#e.assertNoTransaction(),this.#o??=await De(()=>this.#l()),this.#o}#l(){return be()?Ma(this.#e,this.#t):(this.#s??=Ma(this.#e,this.#t).finally(()=>{this.#s=void 0}),this.#s)}#c({resources:e}){for(let{fence:t,holder:r,transaction:o}of Ld.enclosing()){let s=r.resources.find(i=>e.includes(i));if(t===this&&o.isRunning&&s!==void 0)throw new RangeError(`this call is inside a fenced transaction for ${s}, and would wait for it forever: use that transaction's tx instead`)}}};function Gy(n){return new Ia(n)}function Ky(n,e){let t="your driver's transactions are synchronous, so the callback must not be async or return a promise";if(Object.prototype.toString.call(n)==="[object AsyncFunction]")throw new TypeError(t);let r=n(e);if(Ge(r))throw new TypeError(t);return r}var Na={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release"};var Pd="tidelock",$y=2,xo=1e3,Qy=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function jy(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(Pd);return{span:(t,r)=>e.startActiveSpan(`redlock ${t.operation}`,{attributes:{"redlock.resources":t.resources.join(" ")}},o=>Yy(o,t,r)),record:Xy(n.metrics.getMeter(Pd))}}async function Yy(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=k(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:$y,message:o.message}),r}finally{n.end()}}function Xy(n){let e=(m,f)=>n.createCounter(`redlock.${m}`,{description:f,unit:"{count}"}),t=(m,f)=>n.createHistogram(`redlock.${m}.duration`,{description:f,unit:"s",advice:{explicitBucketBoundaries:[...Qy]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),l=e("releases","Locks released"),c=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),d=t("acquire","Time spent waiting for a lock"),u=t("hold","Time for which a lock was held");return m=>{switch(m.kind){case"round":return r.add(1,{"redlock.outcome":m.outcome});case"grant":return o.add(1),c.add(1),d.record(m.waitedMs/xo,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":m.reason}),d.record(m.waitedMs/xo,{"redlock.outcome":m.reason});case"extension":return i.add(1,{"redlock.outcome":m.outcome});case"loss":return a.add(1,{"redlock.outcome":m.reason}),c.add(-1),u.record(m.heldMs/xo,{"redlock.outcome":m.reason});case"release":return m.hadEnded||(c.add(-1),u.record(m.heldMs/xo,{"redlock.outcome":"released"})),l.add(1,{"redlock.was_held":m.wasHeld})}}}function ur(n){return typeof n?.isOnOldMaster=="boolean"}function To(n){return ur(Object(n))?n.engine:n}var zy={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no"};function Oe(n){return{syncedRun:()=>Va(n),info:()=>qa(n)}}async function qa(n){let e=await n(["INFO"]);if(e===void 0)return"";if(!/^\w+:.*\r?\n/m.test(String(e)))throw new z;return String(e)}async function Va(n){try{let[e,t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"])]),r=Fa(t);return Object.entries(zy).every(([s,i])=>r.get(s)===i)?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function Fa(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}import{errorMonitor as Jy}from"node:events";var Tn=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};function g(n,e){return typeof n?.[e]=="function"}var Da=Symbol.for("tidelock.listener-callbacks");function U(n,e,t){let r=Zy(n,e).find(i=>Da in i)?.[Da];if(r!==void 0){r.push(t);return}let o=[t],s=i=>{for(let a of[...o])a(i)};n.on(e,Object.assign(s,{[Da]:o}))}function Zy(n,e){let t=n.listeners?.(e);return Array.isArray(t)?t:[]}var eg=["close","reconnecting","-node","node-reconnecting","client-error"],tg=["ready","+node","refresh","node-ready","topology-change"],ng=["connect","node-connect"],rg=["end","disconnect"],Id=["failover","fallback","member-ready"],Ba=class{lastError;readyListeners=new Tn;reconnectListeners=new Tn;endListeners=new Tn;#e=new WeakSet;#t=!1;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}noteReady(){this.lastError=void 0,this.readyListeners.callAll()}noteReply(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}listenTo(e,{findCloseError:t,listNodes:r}){U(e,Jy,o=>{this.lastError=k(o)?kc(qd(o)):new Error(String(o))}),U(e,"close",()=>{let o=t?.();k(o)&&(this.lastError=qd(o))}),U(e,"ready",()=>this.noteReady());for(let o of rg)U(e,o,()=>this.endListeners.callAll());for(let o of[e,...r?.()??[]])this.watchReconnects(o);U(e,"+node",o=>g(o,"on")&&this.watchReconnects(o))}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e),this.#t&&Je(()=>this.#i()),U(e,"topology-change",t=>Object(t).type==="MASTER_CHANGE"&&this.#s());for(let t of[...eg,...Id])U(e,t,()=>this.#s());for(let t of ng)U(e,t,()=>{this.#n=this.#t});for(let t of[...tg,...Id])U(e,t,()=>this.#i())}}#s(){this.#t||this.noteDisconnect(),this.#t=!0}#i(){this.#t&&(this.#t=!1,this.#n=!1,this.reconnectListeners.callAll())}},Nd=new WeakMap;function oe(n,e={}){let{identity:t=n}=e,r=Nd.get(t);return r!==void 0||(r=new Ba,g(n,"on")&&r.listenTo(n,e),Nd.set(t,r)),r}function qd(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&k(t)?t:n}var og=1024,sg=["close","reconnecting","end"],Mo=new WeakMap,Vd=new WeakMap;function se(n,e=n){let t=Vd.get(e);if(t!==void 0)return t;let r=n;if(g(n,"on"))for(let o of sg)U(r,o,()=>wt(e));return wt(e)}function wt(n){let e={};return Vd.set(n,e),e}function Fd(n,e){let t=Mo.get(n);return t?.has(e)?!1:(t===void 0||t.size>=og?Mo.set(n,new Set([e])):t.add(e),!0)}function Dd(n,e){Mo.get(n)?.delete(e)}function Bd(n){Mo.delete(n)}var jt="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",ig=n=>n;function vt(n,e,{keys:t,args:r}){return ig([n,e,String(t.length),...t,...r])}function Ae(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError(jt);return n(vt(t,r,o))}}}function mr(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(mr):n}var ag=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,lg={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function Mn(n){return"onconnect"in Object(n)&&"send"in Object(n)}function Ha(n){return([e="",...t])=>n.send(e,t)}function Hd(n){let e=!1;return Ae(Ha(n),()=>(e&&!n.connected&&wt(n),e=n.connected,se(n)))}function _o(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function hr(n){return"invokeScriptWithRoute"in n}function fr(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw k(r)&&(r.message=r.message.replace(ag,(o,s="",i=s.toUpperCase())=>`${lg[s]??i} `)),r})}function Wa(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(Wa)):n}function Oo(n){let[e,t]=[fr(n),fr(n,{decoder:0})];return{send:(r,o,s)=>{let i=vt(r,o,s);return s.wantsBuffers?t(i).then(mr):e(i)},connectionFor:()=>se(n),hidesResends:hr(n)}}var Rt=class{#e=Number.NEGATIVE_INFINITY;tryStart(e){return Math.abs(e-this.#e)<5e3?!1:(this.#e=e,!0)}reset(){this.#e=Number.NEGATIVE_INFINITY}};var cg=100,dg=2e3,Wd=new WeakMap;function $e(n,e){let t=Wd.get(n)??new Ua(n);Wd.set(n,t);let r={source:e};return{subscribe:(o,s,i=()=>{},a=new W)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var Ua=class{#e=new Map;#t=new Map;dropConnections=()=>{for(let{close:e}of[...this.#e.values()])e()};constructor(e){e.reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await t.source.resolveChannelName(e),a=t.source.serverOfChannel(i),l=this.#e.get(a)??this.#n(a,c=>t.source.open(i,c),s);return new Promise((c,d)=>{let u=E=>d(Ud(E)),m={owner:t,onMessage:r,onLost:u,refuse:u},f=mg(l,i,m),p=()=>{let{listeners:E}=f;E.delete(m)&&E.size===0&&Gd(l,i,f)},y=()=>{l.hasWorked=!0,this.#t.delete(a),m.onLost=()=>o(),c(p)};f.whenSubscribed.then(y,d)})}close(e){for(let t of[...this.#e.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i)&&i.refuse();s.size===0&&Gd(t,r,o)}t.channels.size===0&&t.close()}}#n(e,t,r){let o=this.#t.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=m=>{if(!i.signal.aborted){this.#e.delete(e),i.abort();for(let{listeners:f}of s.values())ug(f,m)}},l=m=>{if(!i.signal.aborted&&this.#e.get(e)?.hasWorked!==!0){let f=Math.min(o===void 0?cg:2*o.backoffMs,dg);this.#t.set(e,{error:Ud(m),atMs:r.monotonicMs(),backoffMs:f})}a(m)},c=(m,f)=>{for(let p of s.get(m)?.listeners??[])p.onMessage(f)},d=t({signal:i.signal,onMessage:c,onLost:l}),u={channels:s,pendingUnsubscribes:new Map,whenOpen:d,hasWorked:!1,close:a};return i.signal.aborted||this.#e.set(e,u),d.catch(l),u}};function Ud(n){return n instanceof Error?n:new Error("the connection was lost")}function ug(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function mg(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>Kd(n,e,i)),i}function Gd(n,e,t){if(!Kd(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function Kd({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function Yt(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function pr(n){let e,t=async r=>(await n(r)).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function Ao(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var fg=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,Ga=new WeakSet,Qe=class{script;keys;args;wantsBuffers;mayHaveRun=!1;createRetryArgs;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?Ga.add(e):Ga.delete(e),this.args=this.createRetryArgs?.()??this.args,this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&Fd(e,this.script.sha1)&&!(this.#e&&Ga.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!k(e)?!1:(this.#n?fg.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&Bd(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&Dd(this.#t,this.script.sha1)}};function G(n){return(e,t,r)=>new Qe(e,t,r).run(n)}function _n(n){return e=>e(n)}var hg="1",pg="0";function tt({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,l,c,{timeoutMs:d,signal:u})=>(o||e(()=>{r++}),o=!0,n(async m=>{let f=s(),p=m.evaluate(a,l,c,u),y=i===f?void 0:kg(m),E=await p,D=await gg(m,d),te=await y;if(s()!==f)throw new Error("the connection was lost before the write was known to be on disk");if(!yg(D))throw new Error(`the write was not on disk within ${d} ms`);if(te!==void 0)throw te;return i=f,E}))}function yg(n){let[e,t]=Array.isArray(n)&&n.length===2?n.map(H):[];if(e!==0&&e!==1||!Number.isInteger(t))throw new z;return e===1}async function gg({send:n},e){try{return await n(["WAITAOF",hg,pg,String(Math.ceil(e))])}catch(t){throw wg(t)}}async function kg({send:n}){try{if(bg(String(await n(["INFO","server"]))))return;let e=Fa(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=k(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function bg(n){let[e=0,t=0]=Ka(n,"valkey")??Ka(n,"redis")??[],r=Ka(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function Ka(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function wg(n){return!k(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}var $a="the connection was lost",$d=new WeakMap;function Qd(n,e){let t=$d.get(n)??new Qa(n);$d.set(n,t);let{close:r,...o}=$e(oe(n),Rg(n)),s=!1,i=l=>(s||t.userCount++,s=!0,t.send(l)),a=G(Ae(i,()=>t.identify()));return{name:e,evaluate:a,evaluateOnDisk:tt({withConnection:_n({evaluate:a,send:i}),onLost:l=>t.lossListeners.push(l)}),...Oe(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:l=>{t.reconnectLimit.tryStart(l)&&t.discard()}}}var Qa=class{userCount=0;lossListeners=[];reconnectLimit=new Rt;#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,vg(e,()=>{this.#r=!0,this.close(),oe(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),se(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#l();if(t!==this.#s)throw new Error($a);return new Promise((r,o)=>{this.#t.add(o),Ha(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,wt(this),oe(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error($a));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),oe(this.#e).lastError=new Error($a))}#l(){return this.#o??=this.#c(),this.#o}async#c(){let e=oe(this.#e);this.#i=new AbortController;let t=await jd(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#l().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function vg(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function jd(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>so(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function Rg(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await jd(n,t,()=>r());return Yt(t,()=>s.unsubscribe()),Yt(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}var Lo=class n extends Error{static{ke(n,"CommandError")}code;constructor(e){super(mn(e.text)),this.name="CommandError",this.code=e.code}};function ja(n,e,t,r){return Fe()?.onEngineScript(),zd(n,new Qe(e,t,r))}function Xd(n){return{send:async(...e)=>Yd(n,()=>Zd(n,...e)),sendCall:async e=>Yd(n,()=>zd(n,e)),connectionFor:()=>n}}function zd(n,e){return e.runSync((t,r)=>Zd(n,t,r,e))}function Zd(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?mr(n.callBuffer?.(...vt(e,t,r))):e==="FCALL"?n.call?.(...vt(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function Yd(n,e){return n.whenResponsive?.()?.then(e)??e()}function Po({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var Jd={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function Xa(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...Jd,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,l)=>[t,r]=[a,l]),i=async a=>{let l=a.map(Gt),c=n.executor.execute(o,n.commands.find(l[0]),l),u=n.logSync.beforeReplies?.()??c??await s(),m=n.replyLoss?.intercept(o,l,u);if(m!==void 0)throw m;return Ya(u)};try{return await e({send:i,evaluate:(a,l,c)=>i(Po(a,l,c))})}finally{n.clients.close(o)}}function Ya(n){if(typeof n=="string")return mn(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(Ya);if(n.kind==="error")throw new Lo(n);return n.kind==="map"?Ya(n.flat):n.kind==="status"||n.kind==="verbatim"?mn(n.text):n}var Sg=2;function za(n,e,t){let r=n.clients.open({...Jd,push:o=>{let s=Eg(o)?o.items[Sg]:void 0;typeof s=="string"&&t(mn(s))}});return n.pubsub.subscribe(r,Gt(e)),()=>n.clients.close(r)}function Eg(n){return typeof n=="object"&&n!==null&&"items"in n}function eu(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,evaluate:(s,i,a)=>n.isImmediate?ja(t,s,i,a):o(Po(s,i,a)),subscribe:async(s,i,a)=>{let l=m=>n.deliver(()=>i(m)),c=za(n.getCore(),s,l),d=n.on("close",()=>{u(),a?.()}),u=()=>{d(),c()};return u},evaluateOnDisk:tt({withConnection:async s=>{let i=()=>Xa(n.getCore(),s);return r(()=>n.transmit?.(i)??i())},onLost:s=>n.on("close",s)}),...Oe(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}function tu(n,e){let t=n.core;return{name:e,evaluate:(r,o,s)=>ja(n,r,o,s),subscribe:(r,o)=>Promise.resolve(za(t,r,o)),evaluateOnDisk:tt({withConnection:r=>Xa(t,r),onLost:()=>{}}),...Oe(async r=>n.call?.(...r))}}import{createHash as Cg}from"node:crypto";var xg="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",Tg=1024,nu=new WeakMap;function ru(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=hr(n),s=o||t.length>1?void 0:t[0],i=G(Oo(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,host:()=>t[0]?.host,evaluate:async(l,c,d)=>{let u=a.get(l)??Mg(l);a.set(l,u);let m=await i(u,c,d),[f,p=null]=Array.isArray(m)?m:[];if(typeof f!="string")throw new z;return Og(n,f||await _g(n,c[0])),p},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&Oe(l=>fr(n)(l).then(Wa))}}function Mg({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${xg} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:Cg("sha1").update(t).digest("hex")}}async function _g(n,e){let r=await fr(n,hr(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function Og(n,e){let t=nu.get(n)??new Set;if(nu.set(n,t),t.has(e))return;let r=t.size===0;(!hr(n)||t.size>=Tg)&&t.clear(),t.add(e),!r&&(wt(n),oe(n).reconnectListeners.callAll())}async function Xt(n,e){return(await yr(n,[e]))[0]??e}async function yr(n,e){let t=JSON.stringify(e),r=await n.send("EVAL","return {ARGV[1], KEYS}",{keys:e,args:[t]});if(!Array.isArray(r)||String(r[0])!==t)throw new z;return r[1].map(String)}var el=100,Ag=5,Lg=2e3,Pg=5e3,Za=new WeakMap;function Io(n,e){return{isReconnecting:e.isReconnecting,lastFailedProbeAtMs:()=>Za.get(n)?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:(t,r)=>{let o=Za.get(n)??new Ja(n);Za.set(n,o),o.runIfDue(e,t,r).catch(()=>{})}}}var Ja=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;#o=()=>{this.#r=!1};constructor(e){this.#e=e,e.readyListeners.add(this.#o)}async runIfDue(e,t,r){let o=t.monotonicMs(),s=this.#r?Pg:el-Ag;if(this.#t||Math.abs(o-this.#n)<s)return;this.#t=!0,this.#n=o;let i=await Ig(e.open,t,r);this.#t=!1,!r?.aborted&&(this.#r=i&&e.isReconnecting(),i||(this.lastFailedAtMs=o),this.#r&&(this.#e.lastError=void 0,e.reconnectNow?.()))}};function Ig(n,e,t){return tl(n,["PING"],e,t).then(()=>!0,()=>!1)}async function tl(n,e,t,r){let o=new AbortController,s=t.setTimer(i,Lg);function i(){s.cancel(),r?.removeEventListener("abort",i),o.abort()}r?.addEventListener("abort",i);try{await Promise.race([io(o.signal),n(o.signal).then(a=>a.send(e))])}finally{i()}}var ou=new WeakMap;function No(n,e,t){let r=ou.get(n)??new Map;return ou.set(n,r),async({source:o},s,i,{scope:a,world:l})=>{let c=await t();if(c===void 0)return;let d=r.get(a);if(r.set(a,c),d===void 0||d.address===c.address)return;let u=await yr(e,s);await tl(d.open,["EVAL",o,String(s.length),...u,...i],l)}}function qo(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}var Ng=Symbol("unused"),qg=()=>{};function ie(n){let e=gr(()=>n.off?.(Ng,qg));return g(e,"off")?e:n}function gr(n){let e=n();return typeof e=="object"&&e!==null&&e===n()?e:void 0}var nt=n=>n;function nl(n){let e=Object.getPrototypeOf(n),t=g(e,"createBuiltinCommand")?e:n;return nt(t).createBuiltinCommand?.("evalsha")?.string}function rl(n){let e={},t=o=>{e=o};try{nl(n)?.call({sendCommand:t,options:{}},"",0)}catch{return}return Array.isArray(e.args)&&g(e,"toWritable")&&g(e,"transformReply")?e.constructor:void 0}function su(n){let e={addedBuiltinSet:new Set};try{nt(Object.getPrototypeOf(n)).addBuiltinCommand?.call(e,"sendCommand")}catch{return}return e.sendCommand}function iu(n){return rl(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}function au(n,e){return nt(n).connectionPool?.getInstanceByKey?.(e)}function ol(n){let e=nt(n).offlineQueue;return["peekBack","shift","push"].every(r=>g(e,r))&&typeof e?.length=="number"?e:void 0}function sl(n){return nt(n).offlineQueue?.length??0}function il(n){let e=n?.command;return g(e,"reject")?e:void 0}function Vo(n){let e=nt(n).condition?.select;return typeof e=="number"?e:void 0}function lu(n){return nt(n).manuallyClosing===!0}function cu(n){let e=nt(n);return!Object.hasOwn(n,"reconnectTimeout")||!Vg(e.reconnectTimeout)?!1:(clearTimeout(e.reconnectTimeout),e.reconnectTimeout=null,!0)}function Vg(n){return typeof n=="number"||g(n,"unref")}function St(n){return nt(n).stream}function du(n){let e=St(n),[t,r]=[e?._host??e?.remoteAddress,e?.remotePort];return t===void 0||r===void 0?void 0:{host:t,port:r}}var uu=new WeakSet;function Fo(n,e){if(uu.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&uu.add(n),t}var Fg={script:{strings:["evalsha","eval"],buffers:["evalshaBuffer","evalBuffer"]},function:{strings:["fcall"],buffers:["fcallBuffer"]}},Dg=/^(?:bound )+$/;function Et(n){let e=nl(n),t=s=>(i,a)=>Fg[i==="FCALL"?"function":"script"][a?"buffers":"strings"].every(s),r=(s,i)=>Fo(Reflect.get(s,i),e),o=s=>Dg.test(Reflect.get(n,s)?.name)&&r(ie(n),s);return{isStock:t(s=>r(n,s)),isForwarded:t(s=>r(n,s)||o(s))}}function je(n){return g(n,"duplicate")?gr(()=>n.options)??n:n}var Bg=["connecting","connect","close"];function Ct(n){let e=ie(n);return oe(e,{identity:je(n),findCloseError:()=>B(()=>St(e)?.errored),listNodes:()=>e.nodes?.()??[]})}function al(n){let{status:e}=n;return e==="end"?!0:(e==="reconnecting"||e==="disconnecting")&&lu(n)}function mu(n,{lastError:e}){return n.status==="reconnecting"?!al(n):e!==void 0&&Bg.includes(n.status)}function fu(n){n.status==="reconnecting"&&cu(n)&&n.connect().catch(()=>{})}var On=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=sl(this.#e),o=e(...t);return sl(this.#e)>r&&this.#r(),o}}withdraw(e){let t=B(()=>ol(this.#e));if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=il(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){let e=il(ol(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var Hg=1e4,Wg=[["INFO","server"],["CONFIG","GET","appendfsync"],["PING"]],ll=new WeakMap;function Do(n,e,t){return async r=>{let o=ll.get(n)??Ug(t);return ll.set(n,o),await o.catch(s=>{throw ll.delete(n),s}),e(r)}}async function Ug(n){let e=new AbortController;try{await Promise.race([io(AbortSignal.timeout(Hg)),Gg(n,e.signal)])}finally{e.abort()}}async function Gg(n,e){let t=await Kg(n,e);if(await Promise.allSettled(Wg.map(r=>t?.send(r))),t?.isOpen()===!1)throw new Error("the server closes the connection when it receives INFO or CONFIG, as a proxy such as twemproxy does")}async function Kg(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}function An(n,e=""){return typeof e=="string"&&typeof n=="string"?Xn(Gt(e+n)):Xn(Oc(Buffer.concat([Buffer.from(e),Buffer.from(n)])))}var $g=Array.from({length:256},(n,e)=>`\r
$${e}\r
`),Bo=class{#e=new Map;encode(e){let t=e.length>20?hu(e,!1):jg(this.#t(e),e);return Buffer.byteLength(t)>t.length?hu(e,!0):t}#t(e){let t=this.#e.get(e[0])??[],r=t[e.length];return r?.args.every((o,s)=>o===void 0||o===e[s])?r:(this.#e.size>=64&&this.#e.clear(),this.#e.set(e[0],t),t[e.length]=Qg(e.map((o,s)=>r&&r.args[s]!==o?void 0:o)))}};function Qg(n){let e=[[pu(n.length)]];for(let t of n)t===void 0?e.push([]):e.at(-1)?.push(cl(t.length),t);return e.at(-1)?.push(`\r
`),{args:n,texts:e.map(t=>t.join(""))}}function jg(n,e){let t=n.texts[0];for(let r=0,o=1;r<e.length;r++)n.args[r]===void 0&&(t=t+cl(e[r].length)+e[r]+n.texts[o++]);return t}function hu(n,e){let t=new Array(2*n.length+2);t[0]=pu(n.length);for(let r=0;r<n.length;r++){let o=n[r];t[2*r+1]=cl(e?Buffer.byteLength(o):o.length),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}function pu(n){return`*${n+1}\r
$7\r
evalsha`}function cl(n){return $g[n]??`\r
$${n}\r
`}var Yg=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,Xg="evalsha",ku=[],yu=new WeakMap;function bu(n){let e=yu.get(n)??zg(n);return yu.set(n,e),e}function zg(n){let e=Zg(n),t=Jg();return(r,o,s,i)=>{let{script:a,keys:l,args:c}=r,d=!s.keyPrefix&&(i||l.every(gu)&&c.every(gu)),u=d&&i?t(a.sha1,l,c):void 0,m=u?.commandArgs??wu(a.sha1,l,c),f=new e(Xg,d?ku:m,s);return d&&(f.args=m),f.call=r,f.client=o,f.isOnCluster=f.client.isCluster===!0,f.text=u?.resp,f.isUnanswered=!1,f}}var gu=n=>typeof n=="string";function Zg(n){return class extends n{toWritable(t=B(()=>St(this.client))??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.isOnCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{Yg.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=ku),this.call=this.text=void 0,super.transformReply(t)}}}function Jg(){let n=new Bo,e=(o,s,i)=>{let a=wu(o,s,i);return{sha1:o,keys:s,scriptArgs:i,commandArgs:a,resp:n.encode(a)}},t,r;return(o,s,i)=>{if(t===void 0||t.scriptArgs!==i||t.keys!==s||t.sha1!==o){let l=r?.scriptArgs===i&&r.keys===s&&r.sha1===o?r:e(o,s,i);r=t,t=l}return t}}function wu(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var ek=16*16384;function pe(n,e=!1){let t=n,{isStock:r,isForwarded:o}=Et(t),s=nk({send:rk(t),isWrapped:(d,u)=>!o(d,u),connectionFor:([d])=>tk(t,d),findDecodingOption:()=>(t.options?.redisOptions??t.options)?.stringNumbers?"stringNumbers":void 0}),i=rl(t),a=ok(t);if(i===void 0||a===void 0||e&&!r("EVALSHA"))return s;let l=bu(i),c=({wantsBuffers:d})=>({replyEncoding:d?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...s,send:(d,u,m)=>{if(!r(d,m.wantsBuffers))return s.send(d,u,m);let{keys:f,args:p}=m,y=[u,String(f.length),...f,...p];return a(new i(d.toLowerCase(),y,c(m)),f[0])},sendCall:d=>!e&&!r("EVALSHA",d.wantsBuffers)?s.sendCall(d):a(l(d,t,c(d),e),d.keys[0])}}function tk(n,e){let t=e===void 0||n.slots===void 0?void 0:au(n,dl(n,e)?.[0]);return t===void 0?se(n,je(n)):se(t)}function dl(n,e){return n.slots?.[An(e,n.options?.keyPrefix)]}async function vu(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function nk(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function rk(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!g(n,a))throw new TypeError(i?jt:`the client has no ${a}() method`);let l=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,l,...o,...s))}}function ok(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e=su(n);if(e!==void 0)return(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>sk(n,r)),e.call(n,t))}function sk(n,e){if(typeof e=="string")return e;let t=String(dl(n,e));for(let r=0;r<ek;r++)if(String(dl(n,String(r)))===t)return String(r);return String(e)}var Ho=class{#e;#t;#n;constructor(e,t){this.#t=t,this.#e=e,this.#n=Et(e).isStock("EVALSHA")?"safe":"unknown"}get isSafe(){return this.#n==="safe"}whenSafe(e,t){this.#n==="safe"&&t(),this.#n==="unknown"&&(this.#n="checking",Xt(pe(this.#e),e).then(r=>{this.#n=r===(this.#e.options?.keyPrefix??"")+e?"safe":"unsafe",this.isSafe?t():ik(this.#t)}).catch(()=>{this.#n="unknown"}))}};function ik(n){A("TIDELOCK_CLIENT",`Redis at ${n} is now a replica, and tidelock can't move the locks to the new master, because the client's wrapper rewrites keys. Lock calls fail until the client reconnects. Set reconnectOnError, or use keyPrefix instead of the wrapper.`)}function Ru(n){let e=0,t=!1,r,o=()=>{r=St(n)};return()=>(t?n.status==="ready"&&(r===void 0||St(n)!==r)&&e++:U(n,"connect",o),t=!0,o(),e)}var ak={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null},Su=new WeakMap;function Eu(n){let e=Su.get(n)??new ul(n);return Su.set(n,e),e}var ul=class{current;#e=new WeakSet;#t=0;#n=new Set;#r;#o=new Rt;#s;#i;constructor(e){this.#r=e}addUser(e){this.#e.has(e)||this.#t++,this.#e.add(e)}removeUser(e){this.#e.delete(e)&&--this.#t===0&&this.#l()}track(e){return new Promise((t,r)=>{this.#n.add(r),Promise.resolve(e).then(t,r).then(()=>this.#n.delete(r))})}open(e,t){let r=Vo(e);if(e.status!=="ready"||r===void 0||!this.#o.tryStart(t))return;if(this.#s===void 0)for(let s of["close","select"])U(e,s,()=>this.#l());this.#s=e,Wo(this.#i);let o=e.duplicate({...ak,db:r});this.#i=o,this.#a(o),o.connect().catch(()=>{})}#a(e){let t=!1;e.on("error",()=>{}),e.on("ready",()=>{t=!0,e===this.current?this.#r.reconnectListeners.callAll():e!==this.#i?Wo(e):(this.#i=void 0,this.#c(e))}),e.on("close",()=>{t&&e===this.current&&this.#r.noteDisconnect(),t=!1}),e.on("end",()=>e===this.current&&this.#l())}#l(){Wo(this.#i),this.#i=void 0,this.#e=new WeakSet,this.#t=0,this.current!==void 0&&(this.#o.reset(),this.#c(void 0))}#c(e){if(this.current?.status!=="ready")for(let t of this.#n)t(new Error("the connection to the master was closed"));this.#n.clear(),Wo(this.current),this.current=e,!B(()=>this.#s?.status!=="ready")&&(this.#r.noteDisconnect(),this.#r.reconnectListeners.callAll())}};function Wo(n){n?.status!=="end"&&n?.disconnect()}var lk={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},Cu="";function xu(n){return{resolveChannelName:Et(n).isForwarded("EVAL")?async e=>(n.options?.keyPrefix??"")+e:pr(e=>Xt(pe(n),e)),serverOfChannel:()=>Cu,open:(e,t)=>_u(n,t,!1)}}function Tu(n){let e=t=>n.slots?.[Be(t)]?.[0]??Cu;return{resolveChannelName:pr(t=>Xt(pe(n),t)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return _u(i,r,!0)}}}async function Uo(n,e,t){let r=Mu(n,e,t);return r.on("error",()=>{}),await r.connect(),{send:o=>r.call(...o),isOpen:()=>r.status!=="end"}}function Mu(n,e,t){let r=n.duplicate({...lk,...t});return Yt(e,()=>{r.status!=="end"&&r.disconnect()}),r}async function _u(n,{signal:e,onLost:t,onMessage:r},o){let s=Mu(n,e);for(let c of["error","close","end","moved"])s.on(c,t);for(let c of["message","smessage"])s.on(c,r);await s.connect();let i={subscribe:c=>s.subscribe(c),unsubscribe:c=>s.unsubscribe(c)},{ssubscribe:a,sunsubscribe:l}=s;return!o||!iu(s)||!a||!l?i:Ao(i,{subscribe:c=>a.call(s,c),unsubscribe:c=>l.call(s,c)})}function Au(n,e){let t=Ct(n),r=Eu(t),o=Ou(n),s=new Ho(n,e),i=o,a=!1,l="",c=()=>r.current===void 0||!s.isSafe?o:(a||r.addUser(o),i.client!==r.current&&(i=Ou(r.current)),i),d=u=>{a||(r.addUser(o),r.open(ie(n),u))};return{evaluate:(u,m,f)=>{l=m[0]??l;let p=c(),y=p.evaluate(u,m,f);return p===o?y:r.track(y)},evaluateOnDisk:(...u)=>c().evaluateOnDisk(...u),syncedRun:()=>c().syncedRun(),info:()=>c().info(),connectionError:()=>c().connectionError(),isReconnecting:()=>c().isReconnecting(),probeServer:(u,m)=>c().probeServer(u,m),lastFailedProbeAtMs:()=>c().lastFailedProbeAtMs(),...$e(t,xu(n)),leaveReplica:u=>s.whenSafe(l,()=>d(u)),withdrawRequests:u=>{a=!0,o.withdrawRequests(u),r.removeUser(o)}}}function Ou(n){let e=ie(n),t=Ct(n),r=new On(e),o=l=>Uo(n,l),s=r.track(G(pe(n,!0))),i=r.track(l=>vu(n,l)),a=Do(je(n),i,o);return{client:n,evaluate:s,withdrawRequests:l=>r.withdraw(l),evaluateOnDisk:tt({withConnection:_n({evaluate:s,send:a}),onLost:l=>U(e,"close",l),countHandoffs:Ru(e)}),...Oe(a),...Io(t,{isReconnecting:()=>mu(e,t),open:o,reconnectNow:()=>fu(e)}),connectionError:()=>t.lastError}}function Go(n,e){qo(n,e,"locks");let t=Lu(n)??e;if(!hk(n))return{name:t,evaluate:fk(n)};let r=ie(n);return{name:t,isCluster:n.isCluster===!0,maxQueueMs:()=>mk(r.options),isClosed:()=>al(r),host:()=>ck(r.nodes?.()[0]??r),...n.isCluster===!0?uk(n):Au(n,t),...ml(r)!==void 0&&{sentinel:r.options?.failoverDetector?"follows":"stays",evaluateOnFormerMaster:No(Ct(n),pe(n),async()=>dk(r))}}}function ck({options:n={}}){let{Connector:e,sentinels:t,path:r,host:o}=n;if(typeof e!="function")return t?.[0]!==void 0?t[0].host??"localhost":typeof r=="string"?"localhost":o}function dk(n){let[e,t]=[du(n),Vo(n)];if(e===void 0||t===void 0)return;let r=n.options?.enableTLSForSentinelMode!==!0&&{tls:null},o={...e,...r,db:t,sentinels:null,path:null};return{address:`${e.host}:${e.port}`,open:s=>Uo(n,s,o)}}function uk(n){let e=new On(ie(n));return{evaluate:e.track(G(pe(n,!0))),withdrawRequests:t=>e.withdraw(t),...$e(Ct(n),Tu(n))}}function mk(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function fk(n){let e=G(pe(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function hk(n){return g(n,"duplicate")&&g(n,"on")}var pk="mymaster";function ml(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${Lu(n)} (${t.sort().join(", ")})`}function Lu(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:l}=e;if(typeof l!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??pk}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}import{subscribe as kk}from"node:diagnostics_channel";var Ln=n=>g(n,"getSlotMaster"),xt=n=>g(n,"getMasterNode"),Ko=n=>g(n,"release")&&g(n,"withTypeMapping"),Tt=n=>g(n,"execute"),rt=n=>!g(n,"withTypeMapping");function Pn(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var Pu="node-redis:connection:handoff",ot=n=>n,yk=n=>gr(()=>ot(n)._self);function M(n){return yk(n)??ie(n)}function $o(n){return!rt(n)&&typeof ot(n)._self!="object"}function In(n){return ot(n).options??ot(n)._options}function st(n){return{...ot(n).commandOptions,...ot(n)._commandOptions}}function Iu(n,e){let t=M(n);if(!gk(t))return n.withTypeMapping(e);let r={value:{...st(n),typeMapping:e}},o=n.withTypeMapping===t.withTypeMapping?n:t;return Object.create(o,{commandOptions:r,_commandOptions:r})}function gk(n){if(!(xt(n)||Ko(n))||!("commandOptions"in n))return!1;let e={};return Object.create(n,{_commandOptions:{value:{typeMapping:e}}}).commandOptions?.typeMapping!==e}function Qo(n){return!rt(n)&&(Tt(n)||g(M(n),"_execute"))}function Le(n,e){let t=e;return Tt(n)?ot(n).execute(t):ot(M(n))._execute(!1,t)}function Nu(n,e){if(Tt(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(M(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:ot(e).commandOptions}})}var jo={count:0,isSubscribed:!1};function qu(){return jo.isSubscribed||kk(Pu,()=>jo.count++),jo.isSubscribed=!0,jo.count}function Se(n){return oe(M(n))}function fl(n,e){let t=M(n),r=Se(t);return Io(r,{isReconnecting:()=>r.lastError!==void 0&&t.isOpen===!0&&t.isReady!==!0,open:e})}var Vu=new WeakMap,Yo=class{#e;#t;constructor(e){let t=M(e);this.#e=Vu.get(t)??{unanswered:new Set,withdrawn:new Set},Vu.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(bk(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&Fu(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await Fu(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function Fu(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function bk(n,e){let{withCommandOptions:t}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...st(n)})}var wk={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},vk=new Error("the client must not renew a lost subscription"),hl="";function Bu(n,e){return{resolveChannelName:e,serverOfChannel:()=>hl,open:(t,r)=>pl(Xo(n,r.signal),r,!1)}}function Hu(n,e){return{resolveChannelName:e,serverOfChannel:()=>hl,open:async(t,r)=>{let o=await Le(n,async i=>i),s=Xo(o,r.signal);return xt(n)&&(o.on("end",r.onLost),r.signal.addEventListener("abort",()=>o.off("end",r.onLost))),pl(s,r,!1)}}}function Wu(n,e){let t=r=>n.getSlotMaster(Be(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??hl},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return pl(Xo(i,o.signal),o,!0)}}}async function kr(n,e){let t=Xo(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function Xo(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&Du(o).catch(()=>{}),vk),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...wk,...Rk(n),socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return Yt(e,()=>s.then(()=>Du(o))),o}function Rk({options:n}){return n?.credentialsProvider?.type==="streaming-credentials-provider"?{}:{RESP:2}}async function pl(n,{onLost:e,onMessage:t},r){for(let l of["error","end","sharded-channel-moved"])n.on(l,e);await n.connect();let o=(l,c)=>t(c,l),s={subscribe:l=>n.subscribe(l,o),unsubscribe:l=>n.unsubscribe(l)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:Ao(s,{subscribe:l=>i.call(n,l,o),unsubscribe:l=>a.call(n,l)})}async function Du(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}var Uu={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[Gu,Ku,Sk]=[36,43,58],Ek={[Gu]:Buffer,[Ku]:Buffer},$u=(n,e)=>e(n);function Mt(n,e={}){let{withView:t=$u}=e,r=n,o=()=>se(M(r)),s={send:(...i)=>t(r,a=>Qu(a,i)),connectionFor:o,isWrapped:i=>zo(r,i),findDecodingOption:i=>ju(st(r).typeMapping,i)};return Ln(r)?{...s,connectionFor:([i])=>xk(r,i,e)??o()}:Qo(r)&&!$o(r)?Ck(s,r,e):{...s,hidesResends:xt(r)||Ko(r)}}function zo(n,e){if(Pn(n)!==n)return!1;let t=n[Uu[e]]??n.evalSha;return!Fo(t,Object.getPrototypeOf(n)?.EVALSHA)}function Ck(n,e,t){let{withView:r=$u,onBorrow:o}=t,s=st(e).typeMapping,i=l=>{let c=zo(e,"EVALSHA")?M(e):e;return r(c,d=>Le(c,u=>(o?.(M(u)),s??=st(u).typeMapping,l({send:(...f)=>Qu(d,f,u),connectionFor:()=>se(M(u))},u))))},a=l=>{o===void 0||l.isOpen!==!0||Le(l,async c=>o(M(c))).catch(()=>{})};return{...n,connectionFor:()=>{},borrow:i,get hidesResends(){return!Tt(e)&&zo(e,"EVALSHA")},sendCall:l=>{if(zo(e,"EVALSHA")){let d=M(e);return l.sendThrough(n).finally(()=>a(d))}let c=0;return i(d=>(l.mayHaveRun||=c++>0,l.sendThrough(d)))},findDecodingOption:l=>ju(s,l)}}function Qu(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(rt(n)&&(a||e==="FCALL"||Ln(n))){if(a&&!g(n,"sendCommand"))throw new TypeError(jt);let d=Ln(n)?[s[0],!1]:[];return Pn(n).sendCommand(...d,vt(e,t,r),{returnBuffers:a})}let l=a?Iu(n,Ek):Pn(n),c=o===void 0?l:Nu(o,l);return Promise.resolve(c[Uu[e]](t,{keys:[...s],arguments:[...i]}))}function ju(n,e){return!n||e?void 0:n[Sk]===String||n[Gu]===Buffer||n[Ku]===Buffer?"typeMapping":void 0}function xk(n,e,{onBorrow:t}){if(e!==void 0)try{let r=n.getSlotMaster(An(e,In(n)?.keyPrefix));return r.client!==void 0&&g(r.client,"on")&&t?.(M(r.client)),Tk(r)}catch{return}}function Tk(n){return se(M(n.client??n))}var Yu=6379,Mk=5e3;function yl(n,e){if(Fk(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new Yo(n),r=Ok(n,e,t),o=_k(M(n)),s=Se(n);return{...r,...$o(n)&&g(n,"on")&&{weakness:"several-databases"},evaluate:async(i,a,l,c)=>{o();let d=await r.evaluate(i,a,l,c);return s.noteReply(),d},maxQueueMs:()=>Ak(n),isClosed:o,withdrawRequests:(i,a)=>t.withdraw(a)}}function _k(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function Ok(n,e,t){return Ln(n)?qk(n,e,t):xt(n)?Nk(n,e,t):Tt(n)?Ik(n,e,t):g(n,"duplicate")?Lk(n,e,t):{name:e,evaluate:G(Mt(n))}}function Ak(n){let e=In(n);if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=st(n).timeout;return(t===Mk?e?.commandOptions?.timeout:t)||void 0}function Lk(n,e,t){let r=Pk(n,t),o=rt(n)?Ae(r,Mt(n).connectionFor):Zo(n,t);return{name:kl(n)??e,host:()=>Dk(n),evaluate:G(o),evaluateOnDisk:Ju(n,o,r),...Oe(Jo(n,r)),...fl(n,s=>kr(n,s)),...$e(Se(n),Bu(n,gl(o)))}}function Zo(n,e){return Mt(n,{withView:(t,r)=>e.send(t,r),onBorrow:zu(n)})}function zu(n){let e=Se(n);return t=>e.watchReconnects(t)}function Pk(n,e){if(!rt(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??Se(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>Pn(n).sendCommand([...r],o))}function Ik(n,e,t){let r=Zo(n,t),o=G(r),s=Se(n);return{name:e,evaluate:async(i,a,l)=>{let c=await o(i,a,l);return s.noteReady(),c},...fl(n,async i=>kr(await Le(n,async a=>a),i)),...Zu(n,r),info:async()=>Le(n,i=>qa(Jo(i)))}}function Nk(n,e,t){let r=Zo(n,t),o=G(r);if(!Qo(n))return{name:e,evaluate:o,weakness:"hidden-reconnects"};let s=No(Se(n),r,()=>Le(n,async i=>({address:kl(i)??e,open:a=>kr(i,a)})));return{name:e,sentinel:"follows",host:()=>n.getMasterNode?.()?.host,evaluate:o,evaluateOnFormerMaster:s,...Zu(n,r)}}function qk(n,e,t){let r=Zo(n,t),o=rt(n)?async s=>s:gl(r);return{name:e,isCluster:!0,host:()=>n.masters?.[0]?.host,evaluate:G(r),...$e(Se(n),Wu(n,o))}}function Zu(n,e){return{evaluateOnDisk:Vk(n,e),syncedRun:()=>Le(n,t=>Va(Jo(t))),...$e(Se(n),Hu(n,gl(e)))}}function Vk(n,e){let t=zu(n),{borrow:r,isWrapped:o}=Mt(n,{onBorrow:t});if(r!==void 0&&!o?.("EVALSHA"))return Xu(r);let s=Xu(a=>Le(M(n),l=>{t(M(l));let{connectionFor:c}=Mt(l);return a(Ae(d=>l.sendCommand([...d]),c),l)})),i=!1;return async(a,l,c,d)=>{let u=i?l:await yr(e,l);return i=u.every((m,f)=>m===l[f]),s(a,u,c,d)}}function Xu(n){let e=new WeakMap;return(...t)=>new Promise((r,o)=>{n((s,i)=>{let a=e.get(i)??Ju(i,s);return e.set(i,a),a(...t).then(r,o)}).catch(o)})}function Ju(n,e,t){return tt({withConnection:_n({evaluate:G(e),send:Jo(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])U(n,o,r)},countHandoffs:qu})}function Jo(n,e=t=>n.sendCommand([...t])){return Do(M(n),e,t=>kr(n,t))}function gl(n){return pr(e=>Xt(n,e))}function Fk(n){return g(n,"EVALSHA")&&!g(n,"on")&&!g(n,"withCommandOptions")}function Dk(n){return n.options?.socket?.path===void 0?kl(n)?.replace(/:\d+$/,""):"localhost"}function kl({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||Yu}`}return`${e?.host??"localhost"}:${e?.port??Yu}`}var em=/, command was: \[.*$/s;function ts(n){return typeof n?.client?.request=="function"}function tm(n,e){let{baseUrl:t=""}=es(n);return{name:URL.canParse(t)?new URL(t).host:e,host:()=>URL.canParse(t)?new URL(t).hostname:void 0,evaluate:G(bl(n)),lastSeenRestartRecords:new Map}}function bl(n){let e=t=>Ae(r=>Wk(t,nm(r)),()=>{});return{...e(es(n)),hidesResends:Bk(es(n)),sendCall:t=>t.sendThrough(e(Hk(es(n),t)))}}function Bk({baseUrl:n,retry:e}){return n!==void 0&&typeof e?.backoff!="function"}function Hk(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function nm(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function Wk(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!em.test(o.message))throw o;return{result:void 0,error:o.message.replace(em,"")}});if(r!==void 0)throw new Error(r);return t}function es(n){return n.client}function vl(n,e){let t=new wl(n,e),{inUse:r}=t;return{...Uk(t.instance,()=>t.current()),evaluate:(o,s,i,a)=>t.watchReply(t.current().evaluate(o,s,i,a)),...t.instance.evaluateOnDisk&&{evaluateOnDisk:async(...o)=>t.watchReply(t.current().evaluateOnDisk?.(...o))},connectionError:()=>t.instance.connectionError?.()&&t.current().connectionError?.(),isReconnecting:()=>t.instance.isReconnecting?.()===!0&&t.current().isReconnecting?.()===!0,onReconnect:o=>t.onReconnect(o),onClosed:o=>t.onClosed(o),lastDisconnectAtMs:o=>t.lastDisconnectAtMs(o),close:async()=>{await Promise.all([...r].map(o=>o.close?.()))},withdrawRequests:async(o,s)=>{await Promise.all([...r].map(i=>i.withdrawRequests?.(o,s)))}}}var wl=class{instance;inUse=new Set;#e;#t;#n=new WeakMap;#r=new Rt;#o=[];#s=[];#i;#a="answered";#l;#c;#d=()=>{for(let e of this.#o)e()};#u=()=>{if(this.#a!=="unreported")for(let e of this.#s)e()};constructor(e,t){this.#e=e,this.#t=t,this.#i=e(),this.instance=this.#m(this.#i),this.inUse.add(this.instance)}current(){let e=this.#e();if(e===this.#i)return this.instance;let t=this.#n.get(e);return this.instance=t??this.#m(e),this.#i=e,(t===void 0||this.#r.tryStart((this.#l??new W).monotonicMs()))&&this.#f(),this.inUse.add(this.instance),this.instance}watchReply(e){return this.#a==="answered"?e:Promise.resolve(e).then(t=>{let r=this.#a==="unreported";return this.#a="answered",r&&this.#d(),t})}onReconnect(e){this.#o.push(e)}onClosed(e){this.#s.push(e)}lastDisconnectAtMs(e){this.#l=e;let t=this.instance.lastDisconnectAtMs?.(e)??this.#c;return t===void 0?void 0:Math.max(t,this.#c??t)}#m(e){let t=this.#t();return this.#n.set(e,t),t.onReconnect?.(this.#d),t.onClosed?.(this.#u),t}#f(){let e=[...this.inUse],t=this.#a==="answered";this.inUse.clear(),this.#a=t?"reported":"unreported",this.#c=this.#l?.monotonicMs(),Je(()=>{for(let r of e)r.dropSubscriptions?.(),r.close?.();t&&this.#d()})}};function Uk(n,e){let t={};for(let[r,o]of Object.entries(n))typeof o=="function"&&(t[r]=(...s)=>Reflect.get(e(),r)?.(...s));return{...n,...t}}function ns(n,e){if(typeof n=="function")return{name:e,evaluate:n};if(g(n,"evaluate"))return n;if(ur(n))return br(n,eu(n,e));if(g(n,"ioredis")){let t=n.connect?.();return t?ns(t,e):tu(n,e)}if(ts(n))return tm(n,e);if(Mn(n))return br(n,Qd(n,e));if(_o(n))return br(n,ru(n,e));if(g(n,"evalSha")&&g(n,"eval"))return Qk(n,e);if(g(n,"evalsha")&&g(n,"eval"))return($k(n)?Go:jk)(n,e);throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function rs(n){let e=n.map((t,r)=>{let o=ns(t,`instance-${r+1}`);return Gk(t)?{name:o.name,evaluate:Kk()}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:ml(n[r]);return s===void 0?t:{...t,name:s}})}var rm="ioredis-mock can't run the Lua scripts of the locks. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))";function Gk(n){return"shaScripts"in n&&"customCommands"in n}function Kk(){let n=!1;return()=>{throw n||ue("TIDELOCK_MOCK",rm),n=!0,new Error(rm)}}function $k(n){return"core"in n&&!g(n,"on")}function Qk(n,e){return g(n,"on")?vl(()=>M(n),()=>br(M(n),yl(n,e),Se(n))):{...yl(n,e),weakness:"hidden-reconnects"}}function jk(n,e){if(!g(n,"on"))return{...Go(n,e),weakness:"hidden-reconnects"};let t=Et(n).isForwarded("EVALSHA")?ie(n):n;return vl(()=>je(n),()=>br(t,Go(n,e),Ct(n)))}var om=new WeakMap;function br(n,e,t=oe(n)){let r=om.get(n)??new Map;return om.set(n,r),e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:r,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:o=>t.reconnectListeners.add(o),onClosed:o=>t.endListeners.add(o)}}function sm(n,e){A("TIDELOCK_EVICTION",`Redis at ${n} has maxmemory-policy ${e}. When its memory is full, it can evict a lock that is held, and two clients will hold that lock. Set maxmemory-policy to noeviction, or keep locks on another server if this one is a cache.`)}function im(n,e){A("TIDELOCK_UNKNOWN_SERVER",`Scripts on Redis at ${n} can't identify the server, so tidelock can only notice a restart ${e?"when a client connects or reconnects":"by a lost connection"}. After data loss, two clients may hold the same lock. If an ACL forbids INFO, allow it with +info. Some servers, such as Kvrocks, have no run ID at all. If yours never loses a write, set restart: 'disk'.`)}function am({name:n,weakness:e},t){e==="several-databases"?A("TIDELOCK_CLIENT",`The Redis client for ${n} is a multi-database client (createMultiDbClient), or a version of node-redis that tidelock doesn't know. Processes that use different databases can hold the same lock. Give the locks a plain client for one server, or one for each of three servers. If yours is a plain client, update tidelock.`):e==="hidden-reconnects"&&t.mode==="record"&&!t.quarantinesNewServers&&A("TIDELOCK_CLIENT",`tidelock can't see when the Redis client for ${n} reconnects, so after a restart without data, two clients may hold the same lock. Pass the client itself or a Proxy of it, or set quarantineNewServers. If you do pass the client itself, update tidelock.`)}function lm(n,e,t){A("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using a maxTtlMs of ${t} instead of ${e} (without the option, it counts as 10000). After a server loses data, two clients may hold the same lock. Give all of them the same maxTtlMs, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function Rl(n,e){A("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" ${e}. Both can hold the same lock at once. Give all processes the same servers, and add or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to another application, give that its own prefix.`)}function cm(n){A("TIDELOCK_OTHER_SETUP",`${n.toSorted().join(" and ")} are the same server, so one failure costs two votes. Pass one client for each Redis server.`)}function dm(n){A("TIDELOCK_DATABASE",`Your Redis client uses database ${n}, so tidelock/node-redlock stores its locks there, as redlock does. @sesamecare-oss/redlock stores them in database 0, and would not see them. If you are replacing that package, add db: 0 to the settings. Otherwise add db: ${n} to silence this warning.`)}function Sl(n){A("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}var Yk=Symbol.for("tidelock.world");function os(n){let e=n.map(a=>Object(a)[Yk]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let l=zk(a);l===void 0?r=!0:t.add(l)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new W;return new El([...t],i,r)}function um(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${Wt(n)}`)}function mm(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity?.(),i=()=>{s!==void 0&&e.countActivity?.()===s&&Sl(n.name)},a=n.evaluate(...o),l=a;return l?.then===void 0?i():l.then(()=>{i(),r&&Xk(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function Xk(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&Sl(n.name)}var El=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function zk(n){let{core:e}=Object(To(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{createHash as mb}from"node:crypto";var fm=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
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
`;var hm=`-- Restarts the idle time of the marks that a holder has just used.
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
`;var eb="--[[tidelock fence]] ",tb=" --[[end of fence]] ",nb=" -- tidelock fence",pm="tidelock-tag:",rb=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,ob=n=>rb.exec(n)?.[0].length??0;function ss(n,e,t){let r=ob(n),o=t===void 0||/^#![^\n]*$/.test(n)?"":`
${t}${nb}`;return n.slice(0,r)+eb+e+tb+n.slice(r)+o}function ym({keys:n,args:e},t,r,o){return{keys:[...t,...n],args:[String(t.length),String(r),...e,o]}}var gm=new WeakMap,km=new WeakSet;function is(n){let e=gm.get(n);return e===void 0&&(e=sb(n),gm.set(n,e)),e}function sb(n){if(ts(n))return bl(n);if(Mn(n))return Hd(n);if(_o(n))return Oo(n);if(Rm(n))return Mt(n);if(Sm(n))return Xd(n);if(!g(n,"evalsha")&&!g(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return qo(n,"the first argument","scripts"),pe(n)}function bm(n,e,t){let r=is(n).findDecodingOption?.(t);return r!==void 0&&ib(n,r),Sm(n)?vm(e):e}function ib(n,e){let t=Rm(n)?M(n):je(n);km.has(t)||(km.add(t),ue("TIDELOCK_REPLY_TYPES",`Replies of typed scripts may not match their declared types, because the Redis client's ${e} option changes how numbers or strings are decoded. Pass a client without that option, or convert the replies yourself.`))}function wm(n,e){return An(e,In(n)?.keyPrefix)}function vm(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(vm):n}function Rm(n){return g(n,"evalSha")}function Sm(n){return g(n,"ioredis")}var Em=`-- The part of wrapper.lua before the user's script: removes the fence's keys and arguments, and rejects a stale token.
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
`;var Cm=`-- The part of wrapper.lua after the user's script: adds the call's tag to the script's result, which is in \`reply\`.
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
`;function Tm(n){let e=n.includes("...")?"...":"",t=`${xm(Em)} local reply = (function(${e}) do end`;return ss(n,t,`end)() ${xm(Cm)}`)}function xm(n){return n.split(`
`).map(e=>e.trim()).filter(e=>e!==""&&!e.startsWith("--")).join(" ")}var Mm=Symbol.for("tidelock.apply-script");function _m(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(cb(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${db(n)}${t}`)}function cb(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function db(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function Om(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,Mm);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function Am([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>ub(i)?String(i):_m(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function ub(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var fb=ge({prefix:!0,idleMs:!0}),hb=/STALETOKEN (\d+) (\d+)\S* ?([\w:-]*)/,pb=/Error (?:while )?compiling/,yb=8,gb=256,Lm={source:"",keys:[],args:[],wantsBuffers:!1},ls=class{#e;#t;#n;#r;#o=new W;#s=as("enter",fm);#i=as("touch",hm);#a=new Map;constructor(e,t={}){this.#e=Mn(e)?void 0:ns(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||ur(e)?void 0:e,Ve(t,fb,{ownerName:"redisFence",aliases:{keyPrefix:"prefix",ttlMs:"idleMs"}});let{prefix:r="fence:",idleMs:o=0}=t;this.#n=er("prefix",r),this.#r=P("idleMs",o,0,Number.MAX_SAFE_INTEGER)}async enter(e,t){xe(e),vn(e),t?.throwIfAborted();let r=this.#m(),o=[String(e.token),String(this.#r),r],s=this.#y(e);this.#p(s);let i=await this.#c(new Qe(this.#s,s,o),t);if(!Array.isArray(i)||T(i.at(-1))!==r)throw new z;let[a,l,c]=i;if(T(a)!=="entered")throw await this.#h(e,Im(e,H(l),H(c)))}async eval(e,t,...r){return this.#l(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#l(e,t,r,!0)}#l(e,t,r,o){if(xe(e),o&&this.#t===void 0)throw new TypeError(jt);return typeof t=="string"||Buffer.isBuffer(t)?this.#d(e,{...Am(r),source:String(t),wantsBuffers:o}):Om(t,r,async s=>{let i=await this.#d(e,{...s,source:t.source,wantsBuffers:o});return this.#t===void 0?i:bm(this.#t,i,o)})}async#c(e,t){if(this.#t!==void 0)return e.run(is(this.#t));let[r,o]=[e.keys.map(Pm),e.args.map(Pm)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#d(e,t){let r=this.#u(e,t);this.#p(r.keys),t.signal?.throwIfAborted(),this.#t!==void 0&&is(this.#t).hidesResends&&(await this.#f(e,this.#u(e,Lm),Lm),r.mayHaveRun=!0);let[o]=await Promise.all([this.#f(e,r,t),this.#g(e)]);return o}#u(e,t){let{keys:r,args:o}=ym(t,this.#y(e),e.token,this.#m()),s=new Qe(this.#b(t.source),r,o,t.wantsBuffers);return s.createRetryArgs=()=>[...o.slice(0,-1),this.#m()],s}#m(){return pm+De(()=>this.#o.randomName(yb))}async#f(e,t,r){let o=a=>T(a)===t.args.at(-1);try{let a=await this.#c(t,r.signal);if(Array.isArray(a)&&o(a[0]))return a[1]?.[0]??null}catch(a){let l=k(a)?a.message:"";pb.test(l)&&await this.#k(r,t.keys);let[,c,d,u]=hb.exec(l)??[];if(c===void 0)throw a;let m=Im(e,Number(c),Number(d));if(o(u))throw t.mayHaveRun?new ht(m):await this.#h(e,m)}let{resources:s,token:i}=e;throw new ht({resource:s.join(", "),token:i,highest:void 0,isMismatched:!0})}async#h(e,t){let r=new $(t);if(r.reason!=="stale"||!await ir(e))return r;let[o]=this.#y({resources:[t.resource]}),s=`delete the key ${o}. If another application uses that key, give each redisFence its own prefix`;return new $({...t,reason:"foreign-token",detail:s})}async#k({source:e,signal:t},r){await this.#c(new Qe(as("guard",ss(e,"do return end")),r,[]),t)}async#g(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#c(new Qe(this.#i,this.#y(e),t)).catch(()=>{})}#p(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>wm(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#y({resources:e}){return e.map(t=>this.#n+(/\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#b(e){let t=this.#a.get(e);return t===void 0&&(this.#a.size>=gb&&this.#a.clear(),t=as("guard",Tm(e)),this.#a.set(e,t)),t}};function Pm(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function Im({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function as(n,e){return{name:n,source:e,sha1:mb("sha1").update(e).digest("hex")}}var Cl=256,kb=2**48,bb=10,cs=class{#e;constructor(e){this.#e=kb+Cl*(Number.parseInt(e.slice(0,bb),16)||0)}next(){return this.#e+=Cl}};function xl(n,e){if(typeof n=="number")return n>=e&&n<e+Cl?n-e:void 0;let t=T(n)??"",r=t.indexOf(" ");return r<0?xl(H(n),e):Number(t.slice(0,r))===e?t.slice(r+1):void 0}function ds(n,{script:e,keys:t,args:r,tag:o,signal:s,onDiskWithinMs:i},a){let l=d=>{let u=xl(d,o);u!==void 0&&(n.hasRunScript=!0),a(u??wb(n,d))},c;try{c=i===void 0?n.evaluate(e,t,r,s):n.evaluateOnDisk?.(e,t,r,{timeoutMs:i,signal:s})}catch(d){return a(it(d)),!1}return typeof c=="object"&&c!==null&&"then"in c&&typeof c.then=="function"?(c.then(l,d=>a(it(d))),!0):(l(c),!1)}function wb(n,e){if(k(e))return e;if(e===void 0)return yn(e);let t=new z;if(n.hasRunScript===!0)return t;let r=typeof e=="number"?e:"\u2026";return new Error(`${yn(r).message}. Otherwise, ${t.message}`)}function it(n){return k(n)?n:new Error(String(n))}var us=class{hasLostANode=!1;suspicionCount=0;#e;#t=new Map;#n=0;#r=0;constructor(e){this.#e=e}get knowsNodes(){return this.#t.size>0}onReconnect(){this.#n++,this.hasLostANode||=this.knowsNodes}recordCheck(e){let{nodeTerm:t,graceLeftMs:r,clusterEpoch:o}=e;this.hasLostANode||(this.#r=Math.max(this.#r,o));let s=this.#o(e)?this.#s(r):this.#t.get(t);this.#t.delete(t),this.#t.set(t,s);let[i=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(i)}latestSuspicionOf(e){return this.#t.get(e)?.number??0}toScriptArgument(e){let t=[...this.#t.keys()].map(r=>`${r}=${this.#i(r)}`);return e!==void 0&&t.unshift(`${e.split(":")[0]}:/=${this.#i(e)}`),t.length===0?"":`${t.join(" ")} *=${this.#r}`}#o({nodeTerm:e,graceLeftMs:t,hasStartedGrace:r}){if(t<=0)return!1;let o=this.#t.get(e);if(o===void 0)return!0;if(!e.endsWith(":/"))return!1;let s=r&&this.#e.monotonicMs()>o.endsAtMs;return o.reconnectCount<this.#n||s}#s(e){let t=this.#e.monotonicMs(),r=t+e;return{number:++this.suspicionCount,seenAtMs:t,endsAtMs:r,reconnectCount:this.#n}}#i(e){let t=this.#t.get(e),r=this.#e.monotonicMs();return t!==void 0&&r<=t.endsAtMs?Math.floor(r-t.seenAtMs):-1}};var qm=15e3;function Vm(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=c=>Math.ceil(c+gn(c,i));return{mode:o==="nothing"&&s?"disk":o,graceMs:a(e),overlapMs:a(t),isOnlyInstance:r,quarantinesNewServers:s}}function wr({mode:n}){return n==="disk"||n==="nothing"}function Fm({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var ms=["",""],Nm=3,vb=500,Rb=4096,Sb=1e3,Eb=64,Cb=3e4,fs=class{detection;#e;#t;#n=new Map;#r=new Map;#o=new Set;#s;#i=!1;#a=0;#l="none";#c;#d=0;#u=Number.NEGATIVE_INFINITY;#m=!1;#f=Number.NEGATIVE_INFINITY;#h=new Set;#k;constructor(e,t){this.#e=e,this.#t=t,this.#s=new us(t.world),this.detection=t.restartPolicy.mode==="run-id"?"id":"witness"}get isUsed(){return this.#c!==void 0}beforeCall(e,t){this.#l!=="locks"&&(this.#l=t?"queries-only":"locks"),this.#i&&++this.#a%Rb===0&&this.check(e,!0),!this.#o.has(e)&&(this.#o.add(e),this.#c??=this.#t.world.monotonicMs(),this.check(e))}isTrustedReply(e,t){if(t==="unchecked")return!1;let r=this.#n.get(e);return r?.isComplete===!0&&r.reconnectCount===this.#d}onReconnect(e=[...this.#o].slice(-this.#t.maxProbedRecords)){this.#d++,this.#s.onReconnect(),this.#u=this.#t.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#t.world.monotonicMs(),o=this.#r.get(e);if(o?.reconnectCount===this.#d&&r-o.startedAtMs<vb)return o.done;let s=this.#s.knowsNodes&&this.#n.get(e)?.isComplete!==!0,i=this.#g(e,{rereads:t,canCheckSlots:s}).catch(it).finally(()=>{this.#r.get(e)?.done===i&&this.#r.delete(e)});return this.#r.set(e,{done:i,startedAtMs:r,reconnectCount:this.#d}),i}async noticeLosses(e){let t=await this.#w();for(let r of e){let o=await this.#v(r,t,{});if(k(o))throw o}}async#g(e,{rereads:t=!1,canCheckSlots:r=!1}={}){let o={reconnectCount:this.#d,suspicionCount:this.#s.suspicionCount},s=l=>this.#y(e,l,o),i=this.#e.info!==void 0||this.#e.syncedRun!==void 0,a=await this.#v(e,t?await this.#w():i?void 0:ms,{onResult:s,canCheckSlots:r});for(let l=1;!k(a)&&a.kind==="needs-facts"&&l<=Nm;l++)a=await this.#v(e,l<Nm?await this.#w():ms,{onResult:s,canCheckSlots:r});return k(a)?a:a.kind==="needs-slots"?(this.#n.get(e)?.isComplete!==!0&&await this.#p(),this.#g(e)):this.#b(a,o)?this.#g(e):(this.#m=!0,a.hasStartedGrace&&this.#C(a.nodeTerm),this.#E(e,a),this.#t.onChecked(e,a),this.#S(a.availableDetections))}#p(){let e=new Map;for(let[t,{nodeTerm:r,isComplete:o}]of this.#n)o&&e.set(r,t);return new Promise(t=>{let r=this.#t.world.setTimer(t,Sb);Promise.all([...e.values()].map(o=>this.check(o))).then(()=>{r.cancel(),t()})})}#y(e,t,r){let{kind:o,id:s,since:i,nodeTerm:a}=t;if(o==="needs-slots"||o==="needs-facts"&&this.#n.has(e))return;let l={id:s,since:i,nodeTerm:a},c=o==="checked"&&!this.#b(t,r);this.#n.set(e,{...l,reconnectCount:r.reconnectCount,isComplete:c}),o==="checked"&&s!==""&&this.#e.lastSeenRestartRecords?.set(e,l),a!==""&&this.#t.allRecordKeys()!==void 0&&this.#s.recordCheck(t)}#b({nodeTerm:e,graceLeftMs:t},r){return t===0&&this.#s.latestSuspicionOf(e)>r.suspicionCount}#E(e,{since:t,graceLeftMs:r}){let{scripts:o,layoutArgs:s,restartPolicy:i,tags:a,world:l,signal:c}=this.#t;if(this.#e.evaluateOnFormerMaster===void 0||c.aborted||wr(i))return;let d=Math.max(0,Math.min(i.overlapMs,r-i.graceMs)),u=[...s,String(d),t,String(a.next())],m=[e,...s].join(" ");this.#e.evaluateOnFormerMaster(o.retire,[e],u,{scope:m,world:l}).catch(()=>{})}#R(){let{world:e,restartPolicy:t}=this.#t;return e.monotonicMs()-this.#u<t.graceMs}#S(e){let{restartPolicy:t}=this.#t;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=wr(t)?"token-id":"id";this.detection=e==="none"?"record":e==="id"?r:"witness"}async#w(){let[e,t]=await Promise.all([this.#e.info?.().catch(r=>{if(r instanceof z)throw r}),this.#e.syncedRun?.().catch(()=>{})]);return this.#i=t!==void 0,[e??"",t??""]}#v(e,t,{onResult:r,sweptTerm:o,canCheckSlots:s}){let{scripts:i,layoutArgs:a,restartPolicy:l,signal:c,world:d}=this.#t;if(c.aborted)return Promise.resolve(it(c.reason));let u=this.#n.get(e),m=u?.isComplete===!0?u:this.#e.lastSeenRestartRecords?.get(e)??u,f=[l.isOnlyInstance&&"is_alone",l.mode==="nothing"&&"skips_grace",l.mode==="disk"&&"trusts_disk",l.quarantinesNewServers&&"distrusts_new",!this.#m&&"is_first",r===void 0&&"is_sweep",this.#R()&&"has_reconnected",this.#s.hasLostANode&&"has_lost_a_node",s===!0&&"can_check_slots",t!==void 0&&"has_facts"],p=this.#e.lastDisconnectAtMs?.(d),y=this.#t.tags.next(),E=[...a,String(l.graceMs),String(l.overlapMs),f.filter(Boolean).join(" "),m?.id||(u!==void 0&&u.reconnectCount<this.#d?"?":""),...t??ms,m?.since??"",this.#s.toScriptArgument(o),String(Math.ceil(d.monotonicMs()-(this.#c??d.monotonicMs()))),p===void 0?"":String(Math.ceil(d.monotonicMs()-p)),this.#l==="queries-only"?"":this.#t.setup,m?.nodeTerm??"",String(y)],D={script:i.check,keys:[e,Xr(e,wr(l))],args:E,tag:y,signal:c};return new Promise(te=>ds(this.#e,D,ye=>{let Xe=xb(ye);k(Xe)||r?.(Xe),te(Xe)}))}async#C(e){let t=this.#t.world.monotonicMs(),r=this.#t.allRecordKeys()?.[Symbol.iterator]();t-this.#f>=Cb&&this.#h.clear();let o=this.#s.latestSuspicionOf(e);if(r===void 0||this.#h.has(o))return;this.#h.add(o),this.#f=t,this.#k=r;let s=async()=>{for(let i=!0;;i=!1){let a=r.next();if(a.done===!0||(i||await new Promise(d=>this.#t.world.defer(d)),this.#k!==r))return;let l=a.value,c=this.#n.has(l)?this.check(l):this.#v(l,ms,{sweptTerm:e});if(k(await c))return}};await Promise.all(Array.from({length:Eb},s))}};function xb(n){if(k(n))return n;let e=(T(n)??"").split(" ").map(p=>p==="-"?"":p),[t,r="",o="",s="",i,a=0,l="",c="",d=0,u,m="",f=""]=e;return t!=="checked"&&t!=="needs-facts"&&t!=="needs-slots"?yn(n):{kind:t,availableDetections:r,id:o,since:s,hasStartedGrace:i==="1",graceLeftMs:Number(a),nodeTerm:l,clusterEpoch:Number(d),evictionPolicy:c,otherSetup:m,traits:f===""?[]:f.split(",")}}function Tl({database:n,naming:e}){return[String(n??""),e]}function Ml(n,e){let{restartPolicy:t,diskTimeoutMs:r}=n,o=Tl(n.layout),s=t.mode==="record"||t.mode==="run-id",i={firstKey:"record",args:[...o,[s&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")],isUnbatched:!0},a=d=>Xr(d,wr(t)),l=d=>{let u=[...o,d,Fm(t),String(n.counterIdleMs)],m={firstKey:"record",witnessOf:a,args:u},f={...m,onDiskWithinMs:r},p={...f,needsCheck:!0};return{acquire:p,share:p,wait:p,adopt:p,extend:p,join:p,raise:f,touch:{firstKey:"any",args:o,isUnbatched:!0},release:{...m,args:[...u,String(n.tombstoneMs),e]},unlock:{firstKey:"record",args:[...o,e]},inspect:i,admit:i,peek:{...m,needsCheck:!0},want:{firstKey:"record",args:[...o,e]},identify:{firstKey:"record",args:o,isUnbatched:!0},scan:{firstKey:"record",args:o,isUnbatched:!0},queue:{firstKey:"record",args:[...o,e]},schedule:{args:[],onDiskWithinMs:r,isUnbatched:!0}}},c={};return d=>c[d]??=l(d)}function _l(n,e,t,r){let{firstKey:o,witnessOf:s}=e,i=s?[t,s(t)]:o?[t]:Tb,a=Dm(e.args,n.args,1);return a[a.length-1]=jr(r),{callPrefix:e,tag:r,keys:Dm(i,n.keys,0),args:a}}var Tb=[];function Dm(n,e,t){let r=new Array(n.length+e.length+t);for(let o=0;o<n.length;o++)r[o]=n[o];for(let o=0;o<e.length;o++)r[n.length+o]=e[o];return r}import{createHash as Fw}from"node:crypto";var Bm=`













`;var V=`







`;var b=`





`;var w=`

local tag = table.remove(ARGV)

local function tagged(text)
return tag .. ' ' .. text
end`;var v=`local is_plain = ARGV[2] == 'plain'
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end`;var j=`local record, sign, idle_ms = KEYS[1], ARGV[3], ARGV[5]
local kept = redis.call('HMGET', record, 'high', 'until', 'floor', 'since', 'grace', 'begun', 'checked:' .. ARGV[4])
local high, until_ms, floor = tonumber(kept[1]), tonumber(kept[2]), tonumber(kept[3]) or 0
local high_before, has_joined, is_checked = high, high ~= nil, false
if ARGV[4] == '0' then

is_checked, until_ms = has_joined and floor > 0, nil
else

is_checked = kept[4] and kept[5] and kept[7] == kept[4] .. ' ' .. kept[5]

if high and not kept[6] and not until_ms and string.sub(ARGV[4], -7) == ':quorum' then
has_joined, is_checked = false, is_checked and redis.call('HGET', record, 'mark')
end
end
if sign == 'witness' then
is_checked = is_checked and redis.pcall('OBJECT', 'ENCODING', KEYS[2]) == 'raw'
elseif sign ~= 'record' then
`;var L=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
return string.match(text, '\\n' .. name .. ':([^%s]+)')
end



local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var Y=`local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
is_checked = is_checked
and server_id() == redis.call('HGET', record, sign)
and (type(encoding) ~= 'string' or encoding == 'raw')
end`;var Hm=`if not is_checked then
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

`;var h="";var R=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var Ee=`

local function refusal()
if not has_joined then
return 'amnesiac'
elseif not until_ms then
return nil
end
local left_ms = until_ms - now_ms()
if left_ms > 0 then
local why = redis.call('HGET', record, 'why') or high == 0 and 'emptied' or 'restarted'
return string.format('quarantined %.0f %s', left_ms, why)
end
return string.format('unrecovered %.0f', until_ms)
end`;var F=`
`;var J=`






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
end`;var O=`

`;var K=`

local function token_of(holder, value)
if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
return tonumber(string.sub(holder, #value + 2))
end
end


local function named(stored)
local value = string.match(stored or '', '^(%S+@%S*)|%d+$')
return value and ' =' .. value or ''
end


local function is_shared(lock)
return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end`;var _t=`

local function broken(key)
local found = redis.pcall('GET', key)
return type(found) == 'table' and 'broken ' .. found.err
end


local function readers_left_ms(lock)
local last = redis.call('ZREVRANGE', lock, 0, 1, 'WITHSCORES')
local i = last[1] == '!' and 3 or 1
return last[i] and last[i + 1] - now_ms() or 0, last[i]
end




local function objection(first, last, value, token, replaced)
local held_ms, readers_ms, own, writer, reader = nil, 0, {}, nil, nil
for i = first, last, 3 do
local found = redis.call('MGET', KEYS[i], KEYS[i + 1], KEYS[i + 2])
local holder = found[1]
if found[3] then
return 'released'
elseif not tonumber(found[2]) then
local refused = broken(KEYS[i + 1])
if refused then
return refused
end
end
token = math.max(token, counter_value(found[2]))
own[i] = token_of(holder, value)
if holder and not own[i] and not (replaced and token_of(holder, replaced)) then
local left_ms = redis.call('PTTL', KEYS[i])
held_ms = (left_ms < 0 or held_ms == -1) and -1 or math.max(held_ms or 0, left_ms)
writer = writer or holder
elseif not holder and redis.call('EXISTS', KEYS[i]) == 1 then
if not is_shared(KEYS[i]) then
return broken(KEYS[i])
end
local left_ms, last_reader = readers_left_ms(KEYS[i])
if left_ms > readers_ms then
readers_ms, reader = left_ms, last_reader
end
end
end
if held_ms then
return string.format('held %.0f %.0f', held_ms, token) .. named(writer)
elseif readers_ms > 0 then
return string.format('held %.0f %.0f readers', readers_ms, token) .. named(reader .. '|0')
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
store(KEYS[i], value .. '|' .. shown, ttl_ms, own[i])
if replaced or redis.call('EXISTS', KEYS[i + 1]) == 1 then
redis.call('SET', KEYS[i + 1], shown, 'PX', idle_ms)
end
end
raise_high(token + 1)
return shown
end`;var Wm=`
local refused, key = refusal(), 3
for i = 1, requests do
local arg = 4 * i + 2
local last = key + 3 * ARGV[arg] - 1
answers[i] = answers[i] or refused or grant(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var Um=[Bm,V,b,w,v,j,L,Y,Hm,h,R,Ee,h,F,J,h,O,K,_t,Wm].join(`
`);var hs=`









`;var ps=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var Gm=`
local step, reach, given = ARGV[4], tonumber(ARGV[5]), ARGV[6]
local server = string.find(ARGV[3], 'run-id', 1, true) and info('server') or ''
local is_quorum = string.find(ARGV[3], 'quorum')
local run_now = info_field(server, 'run_id') or ''

local function write(...)
redis.call('HDEL', KEYS[1], 'mark', 'until')


if string.find(server, 'redis_version:[0-6]%.') or string.find(server, 'dragonfly') then
redis.call('HSET', KEYS[1], 'until', 'each')
end
redis.call('HSET', KEYS[1], ...)
return 'admitted'
end

local kept = redis.call('HMGET', KEYS[1], 'high', 'until', 'mark', 'begun', 'since', 'grace', 'ended', 'floor')
local high, until_ms, mark = tonumber(kept[1]), tonumber(kept[2]), kept[3]
local is_marked = mark
and string.find(' ' .. given .. ' ', ' ' .. mark .. ' ', 1, true)
and string.sub(mark, 1, #run_now + 1) == run_now .. '|'
local is_outside = not high or (is_quorum and mark and not kept[4] and not until_ms)
if step == 'bootstrap' and is_outside and is_marked then
local first = math.max(high or 0, reach > 0 and reach or now_ms())


local latest = token_at((tonumber(kept[5]) or math.huge) + (tonumber(kept[6]) or 0))
local floor = string.format('%.0f', math.max(tonumber(kept[8]) or 0, math.min(first, latest)))
return tagged(write('high', string.format('%.0f', first), 'floor', floor, 'run', run_now, 'begun', given))
elseif step == 'quarantine' and is_outside then

local ends_ms = math.max(now_ms(), tonumber(kept[5]) or 0) + given
return tagged(write('high', kept[1] or 0, 'run', run_now, 'until', string.format('%.0f', ends_ms)))
elseif step == 'recover' and until_ms and until_ms == tonumber(given) and now_ms() >= until_ms then
local shown = string.format('%.0f', math.max(high or 0, reach, now_ms()))
if is_quorum and not kept[4] then
local ends_ms = (tonumber(kept[5]) or 0) + (tonumber(kept[6]) or 0)
if ends_ms > now_ms() and not (kept[7] and kept[7] == kept[5]) then
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', ends_ms))
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'begun', 'later')
end
return tagged(write('high', shown, 'floor', shown))
end
return tagged('unchanged')
`;var Km=[hs,b,w,v,h,R,h,L,h,ps,Gm].join(`
`);var Ye=`if not is_checked then
return tagged('unchecked')
end
`;var $m=`


local function undo(key, spent, value, sender, tombstone_ms)
local found = redis.call('MGET', KEYS[key], KEYS[key + 1], spent)
local token, left_ms = token_of(found[3], value), redis.call('PTTL', spent)
local is_adopted = token_of(found[1], value)
local is_unused = token and token == tonumber(found[2]) and redis.call('EXISTS', KEYS[key]) == 0
if token and left_ms > 0 and (is_adopted or is_unused) then
redis.call('SET', KEYS[key], sender, 'PX', left_ms)
redis.call('DEL', spent)
elseif is_adopted then
redis.call('DEL', KEYS[key])
end

if tombstone_ms ~= '0' then
redis.call('SET', KEYS[key + 2], '', 'PX', tombstone_ms)
end
end

local function adopt(first, count, value, ttl_ms, old_value, old_token, tombstone_ms)
local last = first + 3 * count - 1
if ttl_ms == '0' then
for i = 1, count do
undo(first + 3 * (i - 1), KEYS[last + i], value, old_value .. '|' .. old_token, tombstone_ms)
end
return 'released 0'
end
local refused, ticket_ms = refusal(), {}
if refused then
return refused
end
for i = 1, count do
local lock = KEYS[first + 3 * (i - 1)]
local holder = redis.call('MGET', lock)[1]
if token_of(holder, old_value) then
ticket_ms[i] = math.max(1, redis.call('PTTL', lock))
elseif not token_of(holder, value) then
return 'lost'
end
end
local answer = grant(first, last, value, ttl_ms, old_token + 1, old_value)
for i, ms in pairs(tonumber(answer) and ticket_ms or {}) do
redis.call('SET', KEYS[last + i], value .. '|' .. answer, 'PX', ms)
end
return answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 6 do
answers[#answers + 1] = adopt(key, tonumber(ARGV[arg]), unpack(ARGV, arg + 1, arg + 5))
key = key + 4 * ARGV[arg]
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var Qm=[V,V,b,w,v,j,L,Y,Ye,h,R,Ee,h,F,J,h,O,K,_t,$m].join(`
`);var jm=`










`;var Ym=`

local function read_client()
local client = {
grace_ms = tonumber(ARGV[3]),

overlap_ms = tonumber(ARGV[4]),


last_id = ARGV[6],
last_since_ms = tonumber(ARGV[9]),

last_term = ARGV[14],

info = ARGV[7],

synced_id = ARGV[8],



nodes = ' ' .. ARGV[10],

age_ms = tonumber(ARGV[11]),

disconnected_ms = tonumber(ARGV[12]),

setup = ARGV[13],
}










for flag in string.gmatch(ARGV[5], '%S+') do
client[flag] = true
end

client.policy_field = 'checked:' .. ARGV[3] .. (client.trusts_disk and ':disk' or '')
.. (client.distrusts_new and ':new' or '') .. (client.is_alone and '' or ':quorum')
return client
end`;var Xm=`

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
end`;var zm=`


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
local replicas = tonumber(fact(server, 'replication', 'connected_slaves'))
note('no-info', is_info_forbidden(server))
note('no-aof', fact(server, 'persistence', 'aof_enabled') == '0')
note('no-replica', replicas == 0)

note('no-min-replicas', (replicas or 0) >= 2 and not fact(server, 'replication', 'min_slaves_good_slaves'))
note('engine', fact(server, 'server', 'redis_build_id') == 'tidelock')
return traits[1] and table.concat(traits, ',')
end`;var Zm=`


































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
end`;var Jm=`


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
end`;var ef=`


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
return server.is_synced and redis.pcall('GET', KEYS[2]) == record.previous_id and not server.was_promoted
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
return has_intact_aof(server, record) and 'reloaded' or 'replaced'
end
return has_failed_back(server, record, client) and 'failback' or nil
end`;var tf=`




local function since_ready(server, record, client, delay_ms)
local ready_ms = client.has_reconnected and server.now or math.min(server.now, server.started_ms + delay_ms)
return math.max(server.started_ms, ready_ms - math.floor(record.grace_ms / 2))
end

local function failover(server, _, client)
if server.change == 'replaced' and server.was_promoted then
return server.now + client.overlap_ms, 'promoted'
end
end

local function failback(server, _, client)
if server.change == 'failback' then
return server.now + client.overlap_ms, 'failback'
end
end

local function restart(server, record, client)
if server.change == 'replaced' then
local has_slot_moved = server.node ~= '' and server.node ~= record.node
return since_ready(server, record, client, load_ms_of(server)), has_slot_moved and 'moved' or 'restarted'
end
end

local function slow_restart(server, record, client)
if server.change == 'replaced' and client.distrusts_new then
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
local is_new = record.why == '' and (record.since_ms or server.now) < server.started_ms + MAX_START_MS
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
return client.distrusts_new and not client.trusts_disk and server.own_id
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
end`;var nf=`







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
end`;var rf=`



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
if server.change == 'replaced' then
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
set(record, 'ready', dates_start(server, client) or record.ready)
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
for _, key in ipairs(KEYS) do
if not client.is_sweep then
redis.call('PERSIST', key)
elseif record.is_missing or redis.call('PTTL', key) > 0 then
redis.call('PEXPIRE', key, whole(needed_ms))
end
end
end`;var of=`
local client = read_client()
local server = read_server(client)
local record = read_record(client)

if client.skips_grace then
protect_tokens(server, record, client)
date_for_older_versions(server, record, client)
save(record)
server.has_witness = server.needs_witness and write_witness(KEYS[2]) or server.has_witness
return tagged('checked ' .. signs_of(server) .. ' - - 0 0 - - - - - -')
end

if needs_facts(server, record, client) then
return tagged('needs-facts - ' .. (server.own_id or '-') .. ' ' .. (record.since_ms and record.since or '-'))
end

forget_unproven_date(server, record, client)
read_cluster(server)
server.change = change_of(server, record, client)
local grace = plan_grace(server, record, client)
if client.is_sweep and not grace.is_lengthened and not server.change then
return tagged('checked - - - 0 0 - - - - - -')
elseif needs_slots(server, client, grace) then
return tagged('needs-slots')
end

write_grace(server, record, client, grace)
note_predecessor(server, record, client)
local other_setup = compare_setups(server, record, client)
write_process(server, record, client)
set_expiry(server, record, client, grace)


local has_begun = grace.until_ms > server.now and (server.change or record.until_ms <= server.now)
return tagged(table.concat({
'checked',
signs_of(server),
server.id == '' and '-' or server.id,
whole(grace.since_ms),
has_begun and 1 or 0,
whole(math.max(0, grace.until_ms - server.now)),
server.node_term,
client.is_first and eviction_policy_of(server) or '-',
info_field(server.cluster, 'cluster_current_epoch') or '-',
grace.reason or '-',
other_setup or '-',
client.is_first and traits_of(server) or '-',
}, ' '))
`;var sf=[jm,b,w,v,h,Ym,h,F,R,h,L,Xm,h,zm,h,Zm,h,F,ps,Jm,h,ef,h,tf,h,F,nf,rf,of].join(`
`);var ys=`











`;var Ot=`


local function holds(lock, value)
local holder = redis.pcall('GET', lock)
if type(holder) ~= 'table' then
return holder == value or token_of(holder, value) ~= nil
elseif not is_shared(lock) then
return 'broken ' .. holder.err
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
end`;var af=`
local grace = until_ms and string.format(' %.0f', until_ms) or ''
local grace_left_ms = until_ms and until_ms - now_ms() or 0




local function rival(key, token, is_reader)
local found = redis.call('MGET', KEYS[key], KEYS[key + 1], KEYS[key + 2], KEYS[key + 3])
local stored = found[1] and (tonumber(string.match(found[1], '|(%d+)$')) or math.huge) or 0
local counter, confirmed = tonumber(found[2]) or 0, tonumber(found[4]) or 0
if found[3] or stored == math.huge or (confirmed > token and (not is_reader or stored == confirmed)) then
return 'lost'
elseif stored >= token or (counter > token and not is_reader) then
return 'contested'
end
end


local function confirm(key, value, ttl_ms, token, is_reader, is_missing)
if not is_reader and is_missing then
redis.call('SET', KEYS[key], value .. '|' .. token, 'PX', ttl_ms)
elseif not is_reader then
redis.call('SET', KEYS[key], value .. '|' .. token, 'KEEPTTL')
elseif redis.call('TYPE', KEYS[key]).ok == 'string' then
redis.call('DEL', KEYS[key])
end
local found = redis.call('MGET', KEYS[key + 1], KEYS[key + 3])
if tonumber(token) > (tonumber(found[1]) or 0) then
redis.call('SET', KEYS[key + 1], token, 'PX', idle_ms)
end


if not tonumber(found[1]) and floor > 0 and high > floor then
floor = high
redis.call('HSET', record, 'floor', string.format('%.0f', floor))
end
if grace_left_ms > 0 and tonumber(token) >= (tonumber(found[2]) or 0) then
redis.call('SET', KEYS[key + 3], token, 'PX', string.format('%.0f', grace_left_ms))
end
raise_high(tonumber(token))
end


local function extend(first, last, value, ttl_ms, token, mode, action, insists_on)
local is_reader, is_missing, is_contested = mode == 'shared', {}, false
for i = first, last, 4 do
local held = holds(KEYS[i], value)
if type(held) == 'string' then
return held
end
is_missing[i] = not held or nil
end
if not is_checked and (next(is_missing) or action == 'assert') then
return nil
end
for i in pairs(is_missing) do
local doubt = not until_ms and 'lost' or rival(i, tonumber(token), is_reader)
if doubt == 'lost' or (doubt and grace_left_ms <= 0) then
return 'lost' .. grace
end
is_contested = is_contested or doubt
end
if is_contested and tonumber(insists_on) ~= until_ms then
return 'contested' .. grace .. ' ' .. (redis.call('HGET', record, 'why') or '-')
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
local last = key + 4 * ARGV[arg] - 1
local answer = extend(key, last, unpack(ARGV, arg + 1, arg + 6))
if not answer then
save_high()
return tagged('unchecked')
end
answers[#answers + 1] = answer
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var lf=[ys,V,b,w,v,j,L,Y,h,J,h,F,O,R,K,Ot,af].join(`
`);var At=`






`;var cf=`
local kept, now = redis.call('HMGET', KEYS[1], 'identity', 'asker', 'quorum', 'since'), now_ms()
if (tonumber(kept[4]) or 0) > now then
return tagged('paused')
end
local identity, list = kept[1] or ARGV[3], kept[3] or '-'
redis.call('HSET', KEYS[1], 'identity', identity, 'asker', ARGV[3], 'quorum', ARGV[4] == '-' and list or ARGV[4])
return tagged(string.format('identity %s %.0f %s %s', identity, now, kept[2] or '-', list))
`;var df=[At,b,w,v,h,R,cf].join(`
`);var uf=`












`;var mf=`
local run_now = string.find(ARGV[3], 'run-id', 1, true) and info_field(info('server'), 'run_id') or ''
local kept = redis.call('HMGET', KEYS[1], 'high', 'run', 'until', 'mark', 'begun')
local high, run, until_ms, mark = tonumber(kept[1]), kept[2], tonumber(kept[3]), kept[4]
local is_unproven = string.find(ARGV[3], 'quorum') and not kept[5] and not until_ms
if not high or (is_unproven and mark) then
if not mark or string.sub(mark, 1, #run_now + 1) ~= run_now .. '|' then
mark = run_now .. '|' .. table.concat(redis.call('TIME'), '.') .. '|' .. ARGV[4]
redis.call('HSET', KEYS[1], 'mark', mark)
end
return tagged(string.format('amnesiac %.0f %s', now_ms(), mark))
elseif is_unproven or (run_now ~= '' and run and run ~= '' and run ~= run_now) then

return tagged(string.format('quarantined 0 %.0f', high))
elseif not until_ms then
return tagged(string.format('voting %.0f', high) .. (kept[5] and ' ' .. kept[5] or ''))
elseif until_ms > now_ms() then
return tagged(string.format('quarantined %.0f %.0f', until_ms - now_ms(), high))
end
return tagged(string.format('unrecovered %.0f %.0f', until_ms, high))
`;var ff=[uf,b,w,v,h,R,h,L,mf].join(`
`);var hf=`




`;var pf=`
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
local last = key + 3 * ARGV[arg] - 1
answers[#answers + 1] = refused or join(key, last, unpack(ARGV, arg + 1, arg + 3))
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var yf=[hf,V,b,w,v,j,L,Y,Ye,h,R,Ee,h,F,J,h,O,K,_t,pf].join(`
`);var gf=`
local function peek(lock, counter)
local holder = redis.pcall('GET', lock)
if type(holder) == 'string' then
local value, token = string.match(holder, '^(%S+)|(%d+)$')
if token == '0' then

return 'free'
end
return string.format('holder %s %s %.0f 0', value or '-', token or '0', redis.call('PTTL', lock))
elseif holder and redis.call('TYPE', lock).ok ~= 'zset' then
return 'broken ' .. holder.err
end
local now, count, last = now_ms(), 0, nil
local readers = redis.call('ZRANGEBYSCORE', lock, string.format('(%.0f', now), '+inf', 'WITHSCORES')
for i = 1, #readers, 2 do
if readers[i] ~= '!' then
count, last = count + 1, i
end
end
if last then
local token = redis.call('GET', counter) or '0'
return string.format('holder %s %s %.0f %d', readers[last], token, readers[last + 1] - now, count)
end
return until_ms and until_ms > now and refusal() or 'free'
end

local answers = {}
for i = 3, #KEYS, 2 do
answers[#answers + 1] = peek(KEYS[i], KEYS[i + 1])
end
return tagged(table.concat(answers, '\\n'))
`;var kf=[At,V,b,w,v,j,L,Y,Ye,h,R,Ee,gf].join(`
`);var bf=`








`;var wf=`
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

local function stand(first, last, waiter, ticket, life_ms)
local before, wanted = 0, ticket
for i = first, last, 2 do
purge(KEYS[i], KEYS[i + 1])
wanted = math.max(wanted, ticket > 0 and ticket or next_ticket(KEYS[i], waiter))
end
for i = first, last, 2 do
redis.call('ZADD', KEYS[i], string.format('%.0f', wanted), waiter)
redis.call('ZADD', KEYS[i + 1], string.format('%.0f', now_ms() + life_ms), waiter)
for key = i, i + 1 do
if redis.call('PTTL', KEYS[key]) < life_ms then
redis.call('PEXPIRE', KEYS[key], life_ms)
end
end
before = math.max(before, redis.call('ZRANK', KEYS[i], waiter))
end
return string.format('place %d %.0f', before, wanted)
end

local answers, key = {}, 2
for arg = 4, #ARGV, 4 do
local last, ticket = key + 2 * ARGV[arg] - 1, tonumber(ARGV[arg + 2])
if ticket < 0 then
for i = key, last, 2 do
leave(KEYS[i], KEYS[i + 1], ARGV[arg + 1])
if ticket == -2 and redis.call('EXISTS', KEYS[i]) == 1 then
redis.pcall(ARGV[3], KEYS[i], ARGV[arg + 1])
end
end
answers[#answers + 1] = 'place 0 0'
else
answers[#answers + 1] = stand(key, last, ARGV[arg + 1], ticket, tonumber(ARGV[arg + 3]))
end
key = last + 1
end
return tagged(table.concat(answers, '\\n'))
`;var vf=[bf,b,w,v,h,R,wf].join(`
`);var Rf=`
local function raise(first, last, value, token)
for i = first, last, 2 do
local held = high and holds(KEYS[i], value)
if held ~= true then
return held or 'lost'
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
local last = key + 2 * ARGV[arg] - 1
answers[#answers + 1] = raise(key, last, ARGV[arg + 1], ARGV[arg + 2])
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var Sf=[b,V,b,w,v,j,L,Y,h,J,h,F,O,R,K,Ot,Rf].join(`
`);var Ef=`










local publish = ARGV[7]
`;var Lt=`
local function channel_of(lock, queue)
return is_plain and queue or lock
end`;var Nn=`



local function tell(channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var qn=`local function inbox_of(lock, queue, client)
return (string.sub(client, 1, 1) == '+' and queue or channel_of(lock, queue)) .. ':to:' .. client
end`;var gs=`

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
local mark, client, ttl_ms, queued_ms, value = string.match(entry, '^([*+]?)(%S+) (%d+) (%d+) (%S+)$')
local slot = mark == '+' and slot_of(lock, queue)
local channel = inbox_of(lock, queue, mark .. client)
local waited_ms = math.max(0, now_ms() - queued_ms)
local listening, unqueued = subscribers(channel, broadcast)
if waited_ms >= STALE_MS or (listening == 0 and mark ~= '*') then

tell(channel, 'try')
redis.call('ZREM', queue, entry)
elseif mark == '*' then

redis.call('ZREM', queue, entry)
reserve(lock, value)
return false
elseif slot and slot >= tonumber(string.match(client, '^%d+')) then

passed = passed + 1
elseif not (listening or slot) or ((unqueued or 0) > 0 and last_token % 2 == 1) then


tell(channel, listening and 'later' or 'try')
return false
else
local token = (listening or 0) > 0 and grant_to and grant_to(value, ttl_ms)
local grant = string.format('%s %s %.0f', value, token or '0', waited_ms)
redis.call('ZREM', queue, entry)

if tell(channel, slot and grant .. ' ' .. slot or token and grant or 'try') > 0 or listening then
if not token then
reserve(lock, value)
end
return true
end
end
end
return false
end`;var Cf=`
local tombstone_ms = tonumber(ARGV[6])

local MAX_HANDED_TTL_MS = 10000


local may_grant = is_checked and has_joined and not until_ms and sign ~= 'record'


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
return true, not first[1] or (first[1] == '!' and not first[2])
end



local function wake_first_writer(lock, queue)
for _, entry in ipairs(redis.call('ZRANGE', queue, 0, MAX_SKIPPED - 1)) do
local client = string.match(entry, '^[^*]%S*')
if client then
return tell(inbox_of(lock, queue, client), 'later')
end
end
end

local function release(first, last, value, mode, revoked_ms)
local count, heard, notifies = 0, 0, mode ~= '0'
for i = first, last, 4 do
local holder = redis.pcall('GET', KEYS[i])
local keep_ms = revoked_ms > 0 and math.max(revoked_ms, redis.call('PTTL', KEYS[i]) + 1) or 0
local was_held, is_free
if type(holder) ~= 'table' then
local token = token_of(holder, value)
was_held = token and redis.call('DEL', KEYS[i])

local grant_to = token ~= 0 and granter(KEYS[i], KEYS[i + 1])
is_free = token and not (notifies and hand_over(KEYS[i], KEYS[i + 3], token, grant_to))
if token == 0 and not notifies then
wake_first_writer(KEYS[i], KEYS[i + 3])
end
elseif is_shared(KEYS[i]) then
was_held, is_free = leave(KEYS[i], value)

if is_free and is_checked and not until_ms then
redis.call('DEL', KEYS[i + 1])

is_free = not (notifies and hand_over(KEYS[i], KEYS[i + 3], 0))
end
else
return 'broken ' .. holder.err
end
count = was_held and count + 1 or count

if (not was_held and mode ~= '2') or (was_held and (not is_checked or until_ms)) then
keep_ms = math.max(keep_ms, tombstone_ms)
end
if keep_ms > 0 and keep_ms > redis.call('PTTL', KEYS[i + 2]) then
redis.call('SET', KEYS[i + 2], '', 'PX', keep_ms)
end
if is_free and notifies then
heard = heard + tell(channel_of(KEYS[i], KEYS[i + 3]), value)
end
end
return 'released ' .. count .. (heard > 0 and ' ' .. heard or '')
end

local answers, key = {}, 3
for i = 1, (#ARGV - 7) / 4 do
local arg = 4 * i + 4
local last = key + 4 * ARGV[arg] - 1
answers[i] = release(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var xf=[Ef,V,b,w,v,j,L,Y,h,h,Lt,Nn,h,O,R,K,h,J,h,b,h,O,qn,gs,Cf].join(`
`);var Tf=`
local kept = redis.call('HMGET', KEYS[1], 'high', 'since', 'until')
local until_ms = now_ms() + ARGV[3]
if ARGV[3] == '0' or not kept[1] or kept[2] == ARGV[4] or (tonumber(kept[3]) or 0) >= until_ms then
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', until_ms))
return tagged('retired')
`;var Mf=[b,b,w,v,h,R,Tf].join(`
`);var _f=`

if ARGV[3] == '-' and redis.call('EXISTS', unpack(KEYS, 3)) == 0 then
return tagged('permits current' .. string.rep(' 0', #KEYS - 2))
end

local own, words, has_older = ARGV[3], { 'permits', '' }, false
for i, holder in ipairs(redis.call('MGET', unpack(KEYS, 3))) do
local word = holder and '-1' or '0'
if holder and own ~= '-' then
local left_ms = redis.call('PTTL', KEYS[i + 2])

word = left_ms == 0 and 1 or left_ms
word = string.find(holder, own, 1, true) == 1 and word .. '=' .. string.match(holder, '^[^@|]*') or word
has_older = has_older or not string.find(holder, '^[^-]*%-p')
end
words[i + 2] = word
end
for _, entry in ipairs(own ~= '-' and redis.call('ZRANGE', KEYS[2], 0, 15) or {}) do
has_older = has_older or string.sub(entry, 1, 1) ~= '+'
end
words[2] = has_older and 'older' or 'current'
return tagged(table.concat(words, ' '))
`;var Of=[At,b,w,v,_f].join(`
`);var Af=`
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
`;var Lf=[hs,w,h,R,Af].join(`
`);var Pf=`
local refused = refusal()
local now = now_ms()



local function closed(lock, value, is_copy)
local kind = redis.call('TYPE', lock).ok
if kind == 'string' then
return redis.call('PTTL', lock)
elseif kind == 'zset' then
redis.call('ZREMRANGEBYSCORE', lock, '-inf', now)
local wanted = not is_copy and redis.call('ZSCORE', lock, '!')
if wanted and not redis.call('ZSCORE', lock, value) then
return wanted - now, 'waiting-writer'
end
elseif kind ~= 'none' then
return 'broken the lock is a ' .. kind
end
return nil
end

local function share(first, last, value, ttl_ms, hint, fixed)
local token, counters, held_ms, by, writer = math.max(hint, high), {}, nil, nil, nil
for i = first, last, 3 do
local counter = redis.pcall('GET', KEYS[i + 1])
if type(counter) == 'table' then
return 'broken ' .. counter.err
elseif redis.call('EXISTS', KEYS[i + 2]) == 1 then
return 'released'
end
counters[i] = counter_value(counter)
token = math.max(token, counters[i])
local ms, who = closed(KEYS[i], value, fixed > 0)
if type(ms) == 'string' then
return ms
elseif ms then
held_ms = (ms < 0 or (held_ms or 0) < 0) and -1 or math.max(held_ms or 0, ms)
by = by or who
writer = writer or redis.call('MGET', KEYS[i])[1]
end
end
if held_ms then
return string.format('held %.0f %.0f', held_ms, token) .. (by and ' ' .. by or '') .. named(writer)
end
token = fixed > 0 and fixed or token + 1
local shown = string.format('%.0f', token)
for i = first, last, 3 do
local deadline = math.max(now + ttl_ms, tonumber(redis.call('ZSCORE', KEYS[i], value)) or 0)
redis.call('ZADD', KEYS[i], string.format('%.0f', deadline), value)
if redis.call('PTTL', KEYS[i]) < ttl_ms then
redis.call('PEXPIRE', KEYS[i], ttl_ms)
end
if token > counters[i] then
redis.call('SET', KEYS[i + 1], shown, 'PX', idle_ms)
end
end
raise_high(token)
return 'granted ' .. shown
end

local answers, key = {}, 3
for arg = 6, #ARGV, 5 do
local last = key + 3 * ARGV[arg] - 1
local ttl_ms, hint, fixed = tonumber(ARGV[arg + 2]), tonumber(ARGV[arg + 3]), tonumber(ARGV[arg + 4])
answers[#answers + 1] = refused or share(key, last, ARGV[arg + 1], ttl_ms, hint, fixed)
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var If=[V,V,b,w,v,j,L,Y,Ye,h,R,Ee,h,J,h,O,K,Pf].join(`
`);var Nf=`
local value, ttl_ms, own = ARGV[3], ARGV[4], {}
local is_release = ttl_ms == '0'
for i = 2, #KEYS do
local held = holds(KEYS[i], value)
if type(held) == 'string' then
return tagged(held)
end
own[#own + 1] = held and KEYS[i] or nil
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
`;var qf=[At,b,w,v,h,F,O,R,K,Ot,Nf].join(`
`);var ks=`







local publish = ARGV[3]
`;var Vf=`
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
`;var Ff=`is_free = not hand_over(locks[i], queues[i], tonumber(string.sub(holders[i], #value + 2)))
end
local heard = is_free and tell(channel_of(locks[i], queues[i]), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 ' .. heard, false
end
end
return is_usual and tag + requests or tagged(table.concat(answers, '\\n'))
`;var Df=[ks,b,w,v,h,h,Lt,Nn,Vf,b,R,h,O,qn,gs,Ff].join(`
`);var Bf=`


local QUEUE_TTL_MS = 3000

local function enqueue(queue, ticket, client, ttl_ms, value)
redis.call('ZADD', queue, ticket, string.format('%s %s %.0f %s', client, ttl_ms, now_ms(), value))
redis.call('PEXPIRE', queue, QUEUE_TTL_MS)
end


local function leave(queue, ticket, client)
local count = 0
for _, entry in ipairs(redis.call('ZRANGEBYSCORE', queue, ticket, ticket)) do
if string.match(entry, '^%S+') == client then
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

local function wait(first, count, value, ttl_ms, least, ticket, client, replaced)
local last, left = first + 3 * count - 1, 0
for i = 1, count do
left = left + leave(KEYS[last + i], ticket, client)
end
if ttl_ms == '0' then
return 'released ' .. left
end
local answer = refused or grant(first, last, value, ttl_ms, tonumber(least), replaced)
if not string.find(answer, '^held') then
return answer
elseif string.sub(client, 1, 1) == '*' then
enqueue(reserve(first, count, replaced), ticket, client, ttl_ms, replaced)
return answer
end
enqueue(KEYS[last + 1], ticket, client, ttl_ms, value)

local holder = redis.pcall('GET', KEYS[first])
if type(holder) == 'string' and not string.find(holder, '@', 1, true) then
answer = answer .. ' unqueued'
end
return is_unheard(inbox_of(KEYS[first], KEYS[last + 1], client)) and answer .. ' unheard' or answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
answers[#answers + 1] = wait(key, tonumber(ARGV[arg]), unpack(ARGV, arg + 1, arg + 6))
key = key + 4 * ARGV[arg]
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var Hf=[ys,V,b,w,v,j,L,Y,Ye,h,R,Ee,h,F,J,h,O,K,_t,h,O,Lt,qn,Bf].join(`
`);var Wf=`
local answers, key = {}, 2
for arg = 4, #ARGV, 3 do
local shared, ms = 0, ARGV[arg + 1]
for i = key, key + ARGV[arg] - 1 do
if is_shared(KEYS[i]) then
shared = shared + 1
if ms ~= '0' then
lengthen(KEYS[i], '!', ms, true)
elseif redis.call('ZREM', KEYS[i], '!') == 1 then
tell(channel_of(KEYS[i]), ARGV[arg + 2])
end
end
end
answers[#answers + 1] = 'wanted ' .. shared
key = key + ARGV[arg]
end
return tagged(table.concat(answers, '\\n'))
`;var Uf=[ks,b,w,v,h,h,Lt,Nn,h,F,O,R,K,Ot,Wf].join(`
`);var Vw="acquire admit extend inspect join queue raise release share want".split(" ");function Gf(n){return Vw.includes(n)?`${n}-v2`:n}var Dw={acquire:Um,admit:Km,adopt:Qm,check:sf,extend:lf,identify:df,inspect:ff,join:yf,peek:kf,queue:vf,raise:Sf,release:xf,retire:Mf,scan:Of,schedule:Lf,share:If,touch:qf,unlock:Df,wait:Hf,want:Uf};function Bw(n,e){let t=Fw("sha1").update(e).digest("hex");return{name:Gf(n),source:e,sha1:t}}var Hw=Object.fromEntries(Object.entries(Dw).map(([n,e])=>[n,Bw(n,e)]));function bs(){return Hw}var ws=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};function Kf(n){return/^-?(localhost|(::ffff:)?127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(n)}function $f(n,e){let t=n!==void 0&&n!=="0.0.0.0"&&!Kf(n),r=oa("NODE_ENV")?process.env.NODE_ENV:void 0;if(r)return r==="production"&&(t||!e);let o=oa("NODE_TEST_CONTEXT")&&process.env.NODE_TEST_CONTEXT!==void 0;return t&&!e&&!o}var Ol={main:{quarantine:"pass { quarantineNewServers: true } to new Redlock()",noQuarantine:"pass { quarantineNewServers: false } to new Redlock()",longTtl:"pass { ttlMs: 30_000 }"},"drop-in":{quarantine:"add quarantineNewServers: true to your Redlock's settings",noQuarantine:"add quarantineNewServers: false to your Redlock's settings",longTtl:"lock for 30_000 ms with automaticExtensionThreshold: 20_000"},command:{quarantine:"pass --quarantine-new-servers",noQuarantine:"pass --no-quarantine-new-servers",longTtl:"pass --ttl 30s"}},Ww=[{code:"TIDELOCK_NO_PERSISTENCE",applies:({traits:n},{needsPersistence:e})=>e&&n.includes("no-aof")&&n.includes("no-replica"),problem:"has no AOF and no replica, so it can restart empty and grant a lock that another process still holds",fix:({isSharded:n},{api:e,trustsDisk:t})=>n||t?`set appendonly yes${n?" on every node":""}, with a disk that outlives the server`:`${Ol[e].quarantine}, which makes a new or emptied server wait for old locks to expire (10 seconds by default)`,acceptance:({api:n})=>Ol[n].noQuarantine},{code:"TIDELOCK_NO_INFO",applies:({traits:n,isUnknown:e})=>n.includes("no-info")&&!e,problem:"doesn't let your user call INFO, so tidelock can't check its persistence or eviction policy, and can miss a restart or failover after which two processes hold the same lock",fix:()=>"run ACL SETUSER <your user> +info"},{code:"TIDELOCK_FAILOVER_DETECTOR",applies:({instance:n})=>n.sentinel==="stays",problem:"has a client without failoverDetector, so your process stays on the old master after a planned failover, where it loses its locks and can get one that another process holds",fix:()=>"pass { failoverDetector: true } to new Redis()"},{code:"TIDELOCK_MIN_REPLICAS",applies:({instance:n,traits:e})=>n.sentinel!==void 0&&e.includes("no-min-replicas"),problem:"has several replicas but no min-replicas-to-write, so in a network partition the old and the new master can grant the same lock",fix:(n,{api:e})=>`set min-replicas-to-write 1 on the master and its replicas, and ${Ol[e].longTtl} so that held locks outlast a failover`}];function Qf({restart:n,quarantineNewServers:e},t,r="main"){return n==="nothing"?void 0:{api:r,needsPersistence:t&&typeof e!="boolean",trustsDisk:n==="disk"}}function jf(n,e){let t=Ww.filter(({applies:i})=>i(n,e));if(t.length===0)return;let{name:r}=n.instance,o=n.instance.host?.();if(!$f(o,n.traits.includes("engine")))return;let s=o===void 0||r.includes(o)?r:`${r} (${o})`;for(let{code:i,problem:a,fix:l,acceptance:c}of t){let d=c?.(e)??`add --disable-warning=${i} to NODE_OPTIONS`;A(i,`Redis at ${s} ${a}. To fix this, ${l(n,e)}. To accept the risk, ${d}.`)}}var vr={idlePollers:16,confirmations:512,rounds:4096,requestsInCall:128,probedRecords:64};var Pt=class{#e;#t=[];tickCount=0;#n=()=>{this.tickCount++;let e=this.#t;this.#t=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e=zc){this.#e=e}get hasCallbacks(){return this.#t.length>0}add(e){if(this.#t.length===0){this.#e(this.#n),this.#t.push(e);return}let t=Cn();this.#t.push(()=>t.runInAsyncScope(e))}whenDrained(){return new Promise(e=>this.add(e))}};var vs=class{bytes=0;#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432&&this.#t.isStalled;if(r){let o=this.#e.monotonicMs();if(o-this.#r<5e3)return;this.#r=o}return this.bytes+=t,{bytes:t,resetCount:this.#n,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#n&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#n++,this.bytes=0}};function Yf(n){let{name:e,isCluster:t,weakness:r,lastSeenRestartRecords:o,evaluateOnDisk:s,info:i,syncedRun:a,subscribe:l}=n;return{name:e,isCluster:t===!0,...r&&{weakness:r},...n.sentinel&&{sentinel:n.sentinel},...o&&{lastSeenRestartRecords:o},evaluate:(c,d,u,m)=>n.evaluate(c,d,u,m),...s&&{evaluateOnDisk:s.bind(n)},...i&&{info:async()=>i.call(n)},...a&&{syncedRun:async()=>a.call(n)},...n.evaluateOnFormerMaster&&{evaluateOnFormerMaster:async(...c)=>n.evaluateOnFormerMaster?.(...c)},...l&&{subscribe:async(...c)=>{let d=await l.apply(n,c);return()=>B(d)}},connectionError:()=>{try{return n.connectionError?.()}catch(c){return it(c)}},isClosed:()=>B(()=>n.isClosed?.())===!0,isReconnecting:()=>B(()=>n.isReconnecting?.())===!0,host:()=>B(()=>n.host?.()),maxQueueMs:()=>B(()=>n.maxQueueMs?.()),lastFailedProbeAtMs:()=>B(()=>n.lastFailedProbeAtMs?.())??Number.POSITIVE_INFINITY,probeServer:(c,d)=>B(()=>n.probeServer?.(c,d)),leaveReplica:c=>B(()=>n.leaveReplica?.(c)),dropSubscriptions:()=>B(()=>n.dropSubscriptions?.()),lastDisconnectAtMs:c=>n.lastDisconnectAtMs?.(c),onReconnect:c=>n.onReconnect?.(c),onClosed:c=>n.onClosed?.(c),close:async()=>n.close?.(),withdrawRequests:async(c,d)=>n.withdrawRequests?.(c,d)}}var Uw=/can't run this command or subcommand.*?(\w{40}).*?user_script:(\d+)\.?\s*$/,Gw=/access (one|at least one) of the keys/,Al=" (the Redis user needs";function Xf(n,e,t){if(n.message.includes(Al))return;let[,r,o]=Uw.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${Al} the permission ${i.join(" ")})`:Gw.test(n.message)&&(n.message+=`${Al} access to the lock's key and to ~${t}*)`)}var Kw=3,Rs=class{#e;#t;#n;#r;#o;#s;#i=!1;#a=0;#l=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#l||(this.#i=!0,this.#o===void 0&&this.#c())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#l=!0,this.#o?.cancel(),this.#s?.abort()}#c(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#i&&!this.#n()||((this.#i||++this.#a>=Kw)&&(this.#i=!1,this.#a=0,this.#s??=new AbortController,this.#e.probeServer?.(this.#t,this.#s.signal)),this.#o=this.#t.setTimer(()=>this.#c(),el))}};var Ss=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var Vn=class{#e=new Map;merge(e){let{script:t}=e[0].request,r=this.#e.get(t)??[],o=r.find(l=>$w(e,l.parts));if(o!==void 0)return o.whole;let s=[],i=[];for(let l=0;l<e.length;l++){let{request:c}=e[l];for(let d=0;d<c.keys.length;d++)s.push(c.keys[d]);for(let d=0;d<c.args.length;d++)i.push(c.args[d])}let a={script:t,keys:s,args:i,cachedUnbatchedCall:void 0};return this.#e.set(t,[...r.slice(-1),{parts:e,whole:a}]),a}};function $w(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var Es={kind:"responsive"};function zf(n,e){return n.kind==="silent"?n:{kind:"silent",sinceMs:eh(n,e),silentSinceMs:e}}function Zf(n,e,t){return{kind:"failing",sinceMs:eh(n,t),failedAtMs:t,cause:e}}function Jf(n,e){return e||n.kind==="responsive"?Es:{kind:"recovering",sinceMs:n.sinceMs}}function eh(n,e){return n.kind==="responsive"?e:n.sinceMs}var Cs=class{#e;#t=0;#n;#r;#o=0;constructor(e){this.#e=e}get lagMs(){return this.#o}isQueuedInBurst(e){return this.#n===void 0||e>this.#n?!1:this.#r===void 0||this.#r<=e}onCall({batch:e}){this.#t+=e.length,this.#t>=256&&(this.#n=this.#e.monotonicMs())}onReply({batch:e,requestedAtMs:t},r,o){this.#t=Math.max(0,this.#t-e.length),this.#r=t,this.#o=r?0:o-t}onReconnect(){this.#t=0,this.#o=0}};var th=250,Qw=1e3,Ll=1e3,jw=3e4,xs=class{dueAtMs=0;timerLink;#e;#t;#n;#r;#o=Es;#s;#i=!1;#a;#l=0;#c=new Map;constructor(e,t){this.#e=e,this.#t=t,this.#n=new Cs(t.world)}get isResponsive(){return this.#o.kind==="responsive"&&!this.#u}get isReconnecting(){return this.#e.isReconnecting?.()===!0}wasUnresponsiveAt(e){let t=this.#o;return this.#u?!0:t.kind!=="responsive"&&t.sinceMs<=e&&!this.isBusyAheadOf(e)}get isPreferred(){return this.#s!==void 0||this.#i||!this.isResponsive?!1:this.#r===void 0||this.#m<this.#t.spareAfterMs}get isStalled(){return this.#u||this.#d>=Ll||this.#n.lagMs>jw}get timedOutAtMs(){return this.#o.kind==="silent"?this.#t.world.monotonicMs():this.#a}describeFailure(e){let[t,{world:r,timeoutMs:o}]=[this.#o,this.#t],s=r.monotonicMs(),i=this.#e.connectionError?.();if(i!==void 0)return{kind:"down",cause:i};if(t.kind==="failing"&&s-t.failedAtMs<=e)return{kind:"down",cause:t.cause};if(t.kind==="silent"&&this.#d>=Math.min(this.#n.lagMs,Ll))return{kind:"timed-out",afterMs:Math.round(o+this.#d)};if(this.#s===void 0)return;let[a,l]=[this.#s.vote,s-this.#s.atMs];return a.kind!=="quarantined"?l<=e?a:void 0:l<a.leftMs?{...a,leftMs:Math.ceil(a.leftMs-l)}:void 0}isBusyAheadOf(e){return this.#n.isQueuedInBurst(e)&&!this.isStalled}isStalledFor(e){let{world:t,timeoutMs:r}=this.#t,o=this.#c.get(e)??Number.POSITIVE_INFINITY;return this.isStalled||t.monotonicMs()-o>=r+Ll}mayAnswer(e){let[t,{world:r,failsFast:o}]=[this.#e,this.#t];if(t.isClosed?.()===!0)return!1;if(!o||!this.#u)return!0;if(e===void 0||!this.isReconnecting||r.monotonicMs()-e>=Qw)return!1;let s=t.lastFailedProbeAtMs?.();return s!==void 0&&s<e}takeRetry(){return this.#r!==void 0||this.#t.world.monotonicMs()<this.#l?!1:(this.#h(),!0)}onCall(e){let{world:t,sharedTimer:r,timeoutMs:o}=this.#t;this.#n.onCall(e),!(this.#r!==void 0||r.isClosing)&&(this.#r=e,this.dueAtMs=t.monotonicMs()+o,r.add(this))}onReply(e,t){let r=this.#t.world.monotonicMs(),o=e===this.#r,s=t!==void 0&&!ji(t);this.#n.onReply(e,s,r),this.#o.kind==="silent"&&(this.#a=r),this.#o=s?Zf(this.#o,t,r):Jf(this.#o,o),o&&this.#f()}onSlotCall(e){this.#c.has(e)||this.#c.set(e,this.#t.world.monotonicMs())}onSlotReply(e){this.#c.delete(e)}onVote(e){this.#i=e.kind==="down"&&ji(e.cause),this.#i||(this.#s=pn(e)?{vote:e,atMs:this.#t.world.monotonicMs()}:void 0),pn(e)&&this.#h()}onReconnect(){this.#f(),this.#o=Es,this.#n.onReconnect()}onDue(){let e=this.#t.world.monotonicMs();this.#r=void 0,this.#o=zf(this.#o,e),this.#a=e,this.#l=e-this.#t.timeoutMs+th}get#d(){return this.#o.kind==="silent"?this.#t.world.monotonicMs()-this.#o.silentSinceMs:0}get#u(){return this.#e.connectionError?.()!==void 0}get#m(){return this.#t.world.monotonicMs()-(this.dueAtMs-this.#t.timeoutMs)}#f(){this.#r=void 0,this.#t.sharedTimer.delete(this)}#h(){this.#l=this.#t.world.monotonicMs()+th}};function nh(n,e,t){let[r=""]=t.split(",");e!==r&&lm(n,e,r)}var Yw=3,Xw=32,Ts=class{instance;health;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#a;#l;#c;#d;#u;#m=()=>this.#R(!1);#f=[];#h=0;#k=!1;#g=0;#p;#y;#b=!1;#E=()=>{this.#r.aborted||(this.#y.reset(),this.health.onReconnect(),this.#s.onReconnect(this.#l===void 0?[this.#o]:void 0),this.#i.flush(),this.#e.onReconnect?.(this.#t))};constructor(e,t){let r=Yf(e);this.instance=r,this.#e=t,this.#p=t.checklist,this.#t=t.instanceIndex??0;let{scripts:o,restartPolicy:s,world:i,layout:a,limits:l=vr}=t;this.health=new xs(r,t),this.#y=new vs(i,this.health),this.#s=new fs(r,{scripts:o,tags:t.tags,layoutArgs:Tl(a),restartPolicy:s,setup:t.setup,world:i,signal:this.#r,maxProbedRecords:l.probedRecords,allRecordKeys:()=>this.#l?.allRecordKeys(t.slots),onChecked:(c,d)=>this.#S(c,d)}),this.#i=new Ss(i,c=>this.send(c,()=>{})),this.#a=new Rs(r,i,t),this.#o=zi(t.prefix),this.#c=t.endOfTick??new Pt,this.#d=t.endOfTurn??new Pt(c=>t.world.defer(c)),this.#u=t.merger??new Vn,r.isCluster===!0&&this.#w(),r.onReconnect?.(this.#E)}send(e,t,r){let o=this.#y.bytes>0||this.#f.length>0||this.#k;if(this.#f.length===0&&(this.#h=this.#e.world.monotonicMs()),!o&&this.#b&&this.#l===void 0){this.#T([{request:e,listener:t,owner:r}],!0);return}this.#f.length===0&&(o&&this.#b?this.#d:this.#c).add(this.#m),this.#f.push({request:e,listener:t,owner:r})}flush(){this.#R(!0)}#R(e){let t=this.#f;t.length!==0&&(this.#f=[],this.#k=t.length>1,this.#k?this.#C(t,e):this.#T(t,e))}probeWhileReconnecting(){this.#a.onWait()}get isUsed(){return this.#s.isUsed}get isSharded(){return this.#l!==void 0}async subscribe(e,t,r){try{return this.instance.isClosed?.()===!0?void 0:await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}restartRecordKeyFor(e){return this.#l===void 0?this.#o:this.#l.recordKeyInSlotOf(e)}async close(){this.#i.close(),this.#a.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#S(e,t){let{evictionPolicy:r,availableDetections:o,id:s,graceLeftMs:i,otherSetup:a,traits:l}=t;a!==""&&nh(this.#e.prefix,this.#e.setup,a),am(this.instance,this.#e.restartPolicy),r!==""&&sm(this.instance.name,r);let c=o==="none"&&this.#e.restartPolicy.mode==="record";c&&im(this.instance.name,s!=="");let{instance:d,isSharded:u}=this;this.#p!==void 0&&jf({instance:d,traits:l,isSharded:u,isUnknown:c},this.#p),this.#p=void 0,i>0&&this.#e.onGracePeriod?.(e,i)}#w(){this.#l??=new fn(this.#e.prefix,this.#e.keyPrefix)}#v({script:e}){return this.#e.callPrefixes(this.#s.detection)[e]}#C(e,t=!1){let{requestsInCall:r}=this.#e.limits??vr;for(let o of zw(e,this.#l)){let a=o.length===e.length&&this.#y.bytes===0&&this.#b&&o.length>=Xw?Math.min(Math.ceil(o.length/2),r):r,l=this.#v(o[0].request).isUnbatched===!0?1:a;for(let c=0;c<o.length;c+=l)this.#T(o.slice(c,c+l),t)}}#T(e,t=!1){this.#a.onRequest();let r=this.#y.add(e);if(r===void 0){Je(()=>this.#N(e,new Error("stalled: too many requests are waiting for a reply")));return}let o={batch:e,backlogEntry:r,requestedAtMs:this.#h,isInsideSendCall:t,restartCheckRetries:0};this.health.onCall(o),this.#x(o)}#x(e){let{batch:t}=e,{request:r}=t[0],o=this.#v(r),s=this.#M(r,o);o.needsCheck===!0&&this.#s.beforeCall(s,r.script==="peek"),this.isSharded&&o.needsCheck===!0&&this.health.onSlotCall(s);let{keys:i,args:a,tag:l}=this.#L(t.length===1?r:this.#u.merge(t),o,s);this.#g=l;let c={script:this.#e.scripts[r.script],keys:i,args:a,tag:l,signal:this.#r,onDiskWithinMs:o.onDiskWithinMs},d=m=>{e.isInsideSendCall?Je(()=>d(m)):this.#A(e,s,m)},u=ds(this.instance,c,d);o.onDiskWithinMs===void 0&&(this.#b=u),e.isInsideSendCall=!1}#M({firstKey:e,keys:t},r){if(this.#l===void 0)return e??this.#o;let o=t[0]??"";return r.firstKey==="any"?o:e??this.#l.recordKeyInSlotOf(o)}#L(e,t,r){let{tags:o}=this.#e;if(this.#l!==void 0)return _l(e,t,r,o.next());let s=e.cachedUnbatchedCall;return s?.callPrefix===t&&s.tag>this.#g?s:e.cachedUnbatchedCall=_l(e,t,r,o.next())}#A(e,t,r){let o=this.#v(e.batch[0].request);if(this.isSharded&&!k(r)&&this.health.onSlotReply(t),k(r))bc(r),Xf(r,Object.values(this.#e.scripts),this.#e.prefix),Yr(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),t===this.#o&&Mc(r)?this.#_(e):this.#O(e,r);else if(o.needsCheck===!0&&!this.#s.isTrustedReply(t,r)){for(let s of e.batch)s.hasDiscardedReply=!0;e.restartCheckRetries++<Yw?this.#P(e,t):this.#O(e,new Error("the server's identity changes with every request"))}else this.#O(e,r)}async#P(e,t){let r=await this.#s.check(t);r===void 0?this.#x(e):this.#A(e,t,r)}#_(e){this.#w(),this.#I(e,void 0),this.#C(e.batch)}#O(e,t){this.#I(e,k(t)?t:void 0),this.#N(e.batch,t)}#I(e,t){this.#y.remove(e.backlogEntry,t===void 0),this.health.onReply(e,t)}#N(e,t){if(t===e.length){for(let o=0;o<e.length;o++){let s=e[o];this.#q(s,rh(s))}return}let r=k(t)?void 0:Ic(t,e.map(rh));for(let[o,s]of e.entries()){let{request:i,listener:a,owner:l}=s,c=r?.[o]??(k(t)?t:[t]);k(c)&&this.#i.add(i);let d=i.fallback?.(c);d!==void 0?this.send(d,a,l):this.#q(s,c)}}#q({listener:e,owner:t,hasDiscardedReply:r},o){if(e(o,this.#t),t===void 0)return;(r?!Z(o,"held"):Zw(o))&&t.onPossibleGrant(this.#t,o)}};function zw(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o:`${o} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function Zw(n){return Z(n,"extended")||Te(n).kind==="granted"}function rh({request:n}){return n.expectedAnswer??1}var Pl=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},ee=class{size=0;#e;#t;get first(){return this.#e?.value}get last(){return this.#t?.value}add(e){let t=this.#t,r=new Pl(e,t);return t!==void 0?t.next=r:this.#e=r,this.#t=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0?t.next=r:this.#e=r,r!==void 0?r.previous=t:this.#t=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#t;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var Rr=class{#e=new _s;#t=new WeakMap;#n=new Ms(this,void 0,[]);#r=!1;#o=()=>new Error("the locks are closed");get isClosed(){return this.#r}get hasWaitingCalls(){return this.#e.size>0}createClosedError(e){return this.#o(e)}throwIfClosed(e=[]){if(this.#r)throw this.#o(e)}forSignal(e,t){return e===void 0&&t===void 0?this.#n:new Ms(this,e,t??[])}close(e=this.#o){this.#r=!0,this.#o=e,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#s(e,t);return()=>{r(),o?.()}}#s(e,t){let r=this.#t.get(e);if(r===void 0){let o=new _s;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},Ms=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed(this.#n)}onCancel(e){return this.#e.listen(this.#t,e)}},_s=class{#e=new ee;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new ee;for(let t of e)t()}};var Jw={keepsAlive:!0},zt=1,ev=20,tv=1,Os=class{isClosing=!1;#e;#t=new ee;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+ev),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),Jw)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+tv;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#a(this.#e.monotonicMs()+zt)}finally{this.#l()}}#a(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#l(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};var nv=250,Sr=class{#e;#t;#n;#r=new ee;#o=0;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isFull(){return this.#o>=this.#t||this.#r.size>0}enter(){this.#o++}leave(){for(this.#o--;this.#o<this.#t&&this.#r.size>0;)this.#r.first?.()}whenEntered(e,t=Number.POSITIVE_INFINITY){return this.isFull&&!e.isCancelled?S(this.#e,t,e,this):(this.enter(),Promise.resolve())}onWake(e){let t=this.#r.add(e);return this.#s??=this.#i(),()=>{this.#r.remove(t),this.enter(),!(this.#r.size>0)&&(this.#s?.cancel(),this.#s=void 0)}}#i(){return this.#e.setTimer(()=>{if(!this.#n())this.#s=this.#i();else for(let e of this.#r.toArray())e()},nv)}};import{channel as rv}from"node:diagnostics_channel";var It=class{count=0;#e;#t;constructor(e,t){this.#e=rv(Na[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=ov(e());this.#e.publish(t);try{let r=this.#t?.record(t);r!==void 0&&Promise.resolve(r).catch(o=>Il("record",o))}catch(r){Il("record",r)}}},As=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;#e;#t;constructor(e,t){this.#t=t,this.hasSpans=e!==void 0,this.#e=e,this.rounds=new It("round",e),this.grants=new It("grant",e),this.refusals=new It("refusal",e),this.extensions=new It("extension",e),this.losses=new It("loss",e),this.releases=new It("release",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,held:e}}span(e,t){let r=this.#e;return r===void 0?t():new Promise(o=>{let s,i=()=>(s===void 0&&o(s=t()),s),a=l=>i().then(()=>Il("span",l),()=>{});try{let l=r.span({...e,resources:[...e.resources]},i);Promise.resolve(l).then(()=>{i()},a)}catch(l){a(l)}s===void 0&&this.#t.defer(i)})}};function ov(n){let e="verdicts"in n&&{verdicts:n.verdicts.map(t=>({...t}))};return{...n,resources:[...n.resources],...e}}function Il(n,e){A("TIDELOCK_TELEMETRY",`Your telemetry.${n} threw, so some lock telemetry is missing. The locks aren't affected.`,k(e)?e.stack:B(()=>String(e)))}var Ls=class{#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(oh(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(oh(e)%this.#e.length):this.#r}#a(e){let{votes:t}=this.#t,r=[],o=0;for(let s=0;s<this.#e.length;s++){let i=(e+s)%this.#e.length,{health:a}=this.#e[i];a.isPreferred?o<t&&(o++,r.push(i)):a.takeRetry()&&r.push(i)}return o<t?this.#r:r}};function oh(n){let e=0;for(let t=0;t<n.length;t++)e=e*31+n.charCodeAt(t)|0;return e>>>0}var sv=500,iv=3e4,Ps=class{#e;#t=sv;#n;#r=0;#o;constructor(e){this.#e=e}onAnswer(e,t,r){let{batchers:o,quorum:s,prefix:i,world:a}=this.#e;if(Re(a))return;let l=oo(e);l!==void 0&&s.mayBeSilent>0&&Cc(l)&&Rl(i,`locks the same names on ${o[t].instance.name} alone`),this.#n??=r+this.#t,!(r<this.#n)&&(this.#n=r+this.#t,this.#t=Math.min(2*this.#t,iv),this.#e.maySendInBackground()&&o.every(av)&&this.#s())}onReconnect(){this.#r++,this.#o=void 0}async#s(){let{batchers:e,clientId:t,world:r}=this.#e,o=++this.#r,s=r.monotonicMs(),i=e.map((l,c)=>`${t}.${o}.${c}`),a=await Promise.all(e.map((l,c)=>{let d=lv(i[c],this.#i(c));return new Promise(u=>l.send(d,u)).then(cv)}));for(let[l,c]of a.entries()){let d=i.indexOf(c?.previousRequestName??"");d>=0&&d!==l&&cm([d,l].map(u=>e[u].instance.name))}o===this.#r&&(a.every(l=>l!==void 0)?this.#a({replies:a,tookMs:Math.ceil(r.monotonicMs()-s)}):this.#o=void 0)}#i(e){if(this.#o===void 0)return;let{replies:t,tookMs:r}=this.#o.latest;return{readAtMs:t[e].serverTimeMs-r,mayBeSilent:this.#e.quorum.mayBeSilent,identities:t.map(({identity:o})=>o)}}#a(e){let t=this.#o?.first,r=t?.replies.every(({identity:o},s)=>o===e.replies[s].identity)?t:e;this.#o={first:r,latest:e};for(let[o,{list:s}]of e.replies.entries())s!==void 0&&s.readAtMs>r.replies[o].serverTimeMs+r.tookMs&&this.#l(e,s)}#l({replies:e},{identities:t,mayBeSilent:r}){let{batchers:o,quorum:s,prefix:i}=this.#e,a=o.filter((c,d)=>t.includes(e[d].identity));if(a.length>s.mayBeSilent+r)return;let l=a.map(({instance:c})=>c.name).join(", ");Rl(i,`uses ${t.length} servers, and shares only ${l} with this one`)}};function av({isSharded:n,health:e,instance:t}){return!(n||e.isStalled||e.isReconnecting||t.isClosed?.()===!0)}function lv(n,e){let t=e===void 0?"-":[e.readAtMs,e.mayBeSilent,...e.identities].join(",");return{script:"identify",keys:[],args:[n,t]}}function cv(n){if(!Z(n,"identity"))return;let[,e="",t,r="",o=""]=n,[s,i,...a]=o.split(","),l=a.includes(e)?{readAtMs:Number(s),mayBeSilent:Number(i),identities:a}:void 0;return{identity:e,serverTimeMs:Number(t),previousRequestName:r,list:l}}var dv=16;function sh(n,e,t,r){let o=rd(e),s=Qn(n.length,e.tolerate,e.quorum);pv(n),o.waitForDisk&&hv(n);let i=fv(o,t),a=n.length===1,l=Vm(o,{...i,isAlone:a}),[c,d]=[new Pt,new Vn],u=new Os(o.world),m=new Pt(de=>o.world.defer(de)),{spareAfterMs:f}=o,p=mv(o,r.layout,l),y=Ml(p,"PUBLISH"),E=Ml(p,"SPUBLISH"),D=new Ur(o.world,o.processLabel,{hasSingleServer:a}),te=new cs(D.clientId),ye=n.map((de,Hr)=>new Ts(de,{scripts:i.scripts,tags:te,limits:i.limits,slots:i.slots,keyPrefix:i.keyPrefix,restartPolicy:l,setup:String(o.protectedTtlMs),checklist:Qf(e,a,i.api),...r,callPrefixes:de.isCluster===!0?E:y,prefix:o.prefix,world:o.world,sharedTimer:u,timeoutMs:_(o,o.ttlMs),spareAfterMs:f,failsFast:i.failsFast,instanceIndex:Hr,endOfTick:c,endOfTurn:m,merger:d})),Xe=()=>ye.filter(({health:de})=>de.isStalled).length>s.mayBeSilent;return uv({settings:o,quorum:s,batchers:ye,hasCluster:n.some(({isCluster:de})=>de===!0),allInstances:[...ye.keys()],instanceSelector:new Ls(ye,{quorum:s,endOfTurn:m,hasSpares:f>0}),endOfTick:c,endOfTurn:m,cancellations:new Rr,renewalCancellations:new Rr,sharedTimer:u,throttle:new Sr(o.world,i.limits.rounds,Xe),inspections:new Sr(o.world,dv,Xe),values:D,tokenHints:new ws(o.world),reporter:new As(o.telemetry,o.world),safeguards:i,restartPolicy:l})}function uv(n){let{batchers:e,quorum:t,values:r,settings:o,restartPolicy:s,cancellations:i}=n,{prefix:a,world:l}=o,c=()=>s.mode!=="nothing"&&!i.isClosed,d={batchers:e,quorum:t,clientId:r.clientId,prefix:a,world:l,maySendInBackground:c};return{...n,overlapCheck:e.length>1?new Ps(d):void 0}}function mv(n,e,t){let{counterIdleMs:r,tombstoneMs:o,waitForDisk:s,maxTtlMs:i}=n,a=s?_(n,i):void 0;return{layout:e,restartPolicy:t,counterIdleMs:r,tombstoneMs:o,diskTimeoutMs:a}}function fv({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0,failsFast:!0},overlapMs:qm,protectedTtlMs:n,scripts:bs(),limits:vr,...e}}function at({batchers:n}){for(let e of n)e.flush()}function X({batchers:n,quorum:e}){return n.filter(({instance:t})=>t.isClosed?.()===!0).length>e.mayBeSilent}function Nt({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].health.isReconnecting&&t++;return t>e.mayBeSilent}function Is({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function hv(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function pv(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var Ce=[],yv={kind:"spare"},ql=[{kind:"decide"}],ah={kind:"asked"},lh={kind:"raising"},Vl={kind:"confirmed"},gv={kind:"surplus"};function ch(n,e=[]){let t=new Array(n.instances).fill(ah);for(let r of e)t[r]=yv;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function qs(n,e){switch(e.kind){case"vote":return kv(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return wv(n,e.instance,e.vote,e.elapsedMs);case"time-out":return vv(n,e.afterMs,e.elapsedMs);case"ask-spares":return Nl(n)?Fl(n):[n,Ce];case"cancel":return Nl(n)?Fs(n,!1):[n,Ce];case"release":return[n.phase==="won"?mh(n,"released"):n,Ce]}}function Er(n){return n==="lost"||n==="released"}function dh(n){return Ds(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function Vs(n){return Ds(n.instanceStates,({kind:e})=>e!=="spare")}function Fn(n){return n.kind==="against"&&n.vote.kind==="held"}function kv(n,e,t,r){let o=n.instanceStates[e];if(!Ev(o))return[n,Er(n.phase)&&t.kind==="granted"?ih(n,e):Ce];if(t.kind!=="granted")return Zt(Jt(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return Zt(Jt(n,e,t),r);case"raising":case"won":return bv(n,e,t.token,r);case"lost":case"released":return[Jt(n,e,{kind:"against",vote:t}),ih(n,e)]}}function bv(n,e,t,r){if(t===n.token)return Zt(Jt(n,e,Vl),r);if(t>n.token)return Zt(Jt(n,e,gv),r);let[o,s]=Zt(Jt(n,e,lh),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function wv(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,Ce];let o=t.kind==="granted"?Vl:{kind:"against",vote:t};return Zt(Jt(n,e,o),r)}function vv(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return Zt(Dl(n,o),t)}function Zt(n,e){return Nl(n)?e>=n.rule.budgetMs?Fs(n,!0):n.phase==="voting"?Rv(n):uh(n):[n,Ce]}function Rv(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return C(e,t+r+o)?C(e,t)?Sv(n,s):r===0?Fl(n):[n,Ce]:Fs(n,!1)}function Sv(n,e){let t=n.instanceStates.slice(),r=[];for(let l=0;l<t.length;l++){let c=t[l];c.kind==="granted"&&(t[l]=c.token===e?Vl:lh,c.token<e&&r.push({kind:"raise",instance:l,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=uh({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function uh(n){let{rule:e}=n,t=Ns(n,"confirmed");if(C(e,t))return[mh(n,"won"),ql];let r=t+Ns(n,"raising")+Ns(n,"asked");return C(e,r)?[n,Ce]:C(e,r+Ns(n,"spare"))?Fl(n):Fs(n,!1)}function Fl(n){let e=Ds(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,Ce];let t=n.instanceStates.map(r=>r.kind==="spare"?ah:r);return[Dl(n,t),e.map(r=>({kind:"ask",instance:r}))]}function Fs(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=Ds(n.instanceStates,l=>s==="all"&&l.kind!=="spare"||s==="granted"&&Cv(l)).map(l=>({kind:"release",instance:l}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function ih(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:Ce}function Ev(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function Nl(n){return n.phase==="voting"||n.phase==="raising"}function Cv(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function Ns(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function Ds(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function Jt(n,e,t){let r=n.instanceStates.slice();return r[e]=t,Dl(n,r)}function Dl({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function mh({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function Cr({safeguards:n,settings:e},t){return n.drift?gn(t,e.clockRateBound):0}var Bs=class n{budgetMs;tookMs=0;#e;#t;#n;#r=[];#o=0;#s=!1;#i;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:l}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:me(e.settings.world),ttlMs:s,driftMs:Cr(e,s)};let c=s-this.#n.driftMs-Math.max(o,1),d=i&&s>l?Math.min(c,l/2):c;this.budgetMs=a?d:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return fe(this.#n.since,me(this.#e.settings.world))}get phase(){return this.#i!==void 0?this.#i.phase:C(this.#e.quorum,this.#r.length)?this.#s?"released":"won":"voting"}get token(){return this.#i?.token??(this.phase==="voting"?0:this.#o)}get roundIfStarted(){return this.#i}get isUnanimous(){return this.#i===void 0&&this.#r.length===this.#t.instancesToAsk.length}get round(){return this.#i??=this.#a(),this.#i}countVote(e,t){let r=this.#r;if(t.kind==="granted"&&(r.length===0||t.token===this.#o&&!r.includes(e))&&this.#i===void 0&&!this.#s){let s=this.phase==="voting"&&C(this.#e.quorum,r.length+1);if(s&&(this.tookMs=this.elapsedMs),!s||this.tookMs<this.budgetMs)return this.#o=t.token,r.push(e),s?ql:Ce}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=qs(this.round,e);return this.#i=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockReleased(){this.#s=!0,this.#i!==void 0&&this.step({kind:"release"})}acceptHandOver(e,t){let{instanceStates:r}=this.round,o=[...e].filter(([,{value:u,token:m,slot:f}])=>u===this.claim.value&&f===t?.slot&&m>0),s=o.filter(([,{token:u}])=>u===o[0]?.[1].token);if(!r.every(u=>u.kind==="spare"||Fn(u)))return;let i={...this.#t.request,claim:{...this.claim,...t}},a=new n(this.#e,{...this.#t,request:i,instancesToAsk:Vs(this.round)}),{lease:l}=a,c=Math.min(...s.map(([,u])=>u.waitedMs)),d=ed(this.#n.since,c,l.since,this.#e.settings.clockRateBound);a.#n={...l,since:d};for(let[u,{token:m}]of s)a.countVote(u,{kind:"granted",token:m});if(a.phase==="won"){for(let[u,m]of r.entries())m.kind==="against"&&!a.#r.includes(u)&&a.countVote(u,m.vote);return a}}#a(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing",a=ch({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#l()),l={kind:"granted",token:this.#o};for(let c of this.#r)[a]=qs(a,{kind:"vote",instance:c,vote:l,elapsedMs:0});return this.#s?qs(a,{kind:"release"})[0]:a}#l(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};var Dn=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=lo(this.#t,me(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-fe(this.#t.since,me(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=me(this.#e);return lo(e.lease,t)>lo(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var Hs=class{deadline;token;#e;constructor({settings:e,quorum:t},r){this.deadline=new Dn(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#t({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=i=>Z(i,"lost")?o:void 0;return{...He(r,e),fallback:s}}confirmation(){let{keyTtlMs:e,remainingMs:t}=this.deadline;return t>0?this.#t({ttlMs:e,token:this.token,action:"assert"}):void 0}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;return r>0?Fc(e,t,this.token):void 0}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?Gc(t,r.ttlMs):N(t,"waiters",r.ttlMs)}#t(e){let t=r=>{if(!Z(r,"contested")||this.deadline.remainingMs===0)return;let[,o="",s]=r,i=s==="failback"||s==="replaced";return o!==e.insistsOn&&(!this.#e||i)?this.#t({...e,insistsOn:o}):void 0};return{...Bc(this.deadline.claim,e),fallback:t}}};function lt(n){return typeof n=="number"?n:Array.isArray(n)&&n[0]==="released"?Number(n[1]):void 0}function fh(n,e,t){let r=lt(e);if(r!==void 0)return{instance:n,kind:r===t?"released":"gone"};if(k(e))return{instance:n,kind:"down",cause:e};let o=Array.isArray(e)?T(e[1]):void 0;return{instance:n,kind:"down",cause:new Error(o??"unexpected answer")}}function hh(n){return Array.isArray(n)&&n[0]==="released"?Number(n[2]??0):0}var Ws=class{wasAcquireResent=!1;undoRequest;#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){let{instances:e,votes:t}=this.#e.quorum;return e-this.#r.filter(r=>r!==void 0).length>=t}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=lt(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.send(e,this.undoRequest??N(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+_(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};var ph=3,ae=class n{claim;ballot;#e;#t;dueAtMs=0;timerLink;lastAnswerMs=0;#n=0;#r=ph;#o;#s;#i;#a;#l;#c;#d=(e,t)=>{this.#t.onAnswer?.(e,t);let r=this.#t.request.isAcquisition?Te(e):ro(e);r.kind==="held"&&(this.#c??=new Map).set(t,{...r,value:oo(e)}),this.#c!==void 0&&!pn(r)&&(this.lastAnswerMs=this.ballot.elapsedMs),this.#t.request.isAcquisition&&this.#y(t).onVote(r),this.#S(t,r,!1),this.#e.overlapCheck?.onAnswer(e,t,this.lease.since.monotonicMs)};constructor(e,t,r=new Bs(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:q(e.settings)});return await r.run(),r}get lease(){return this.ballot.lease}get round(){return this.ballot.round}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:Vs(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new Ws(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){let e=[...this.#c?.values()??[]].filter(({value:s})=>s!==void 0),t=({value:s})=>e.filter(i=>i.value===s).length,[r]=e.toSorted((s,i)=>t(i)-t(s));if(r?.value===void 0)return;let o=this.ballot.elapsedMs-this.tookMs;return dn(r.value,r.pttlMs<0?-1:Math.max(0,r.pttlMs-o))}get rivalValues(){return[...this.#c?.values()??[]].map(({value:e="",by:t})=>t===void 0?e:"")}get expectsAnswer(){return this.round.instanceStates.some(({kind:e},t)=>Us(e)&&this.#y(t).isResponsive)}onWake(e){return this.#a=e,()=>{this.#a=void 0}}get verdicts(){return this.#e.batchers.map(({instance:e},t)=>bn(e,id(this.round,t)))}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t;this.#i=e,o.isAcquisition&&this.#e.throttle.enter();for(let i=0;i<r.length;i++)this.#u(r[i]);this.#l=t?.onCancel(()=>this.#m());let s=r.length<this.#e.quorum.instances;this.#x(this.lease.since.monotonicMs,s)}#u(e){this.#e.batchers[e]?.send(this.#t.request,this.#d,this)}acceptHandOver(...e){let t=this.#s===void 0?this.ballot.acceptHandOver(...e):void 0;return t&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},t)}cancel(){this.#t.request.isAcquisition&&this.#m()}#m(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=N(this.claim,"waiters",this.#t.request.ttlMs)),this.#w(this.ballot.phase,this.ballot.step({kind:"cancel"})),this.#T()}onDue(){let{instanceStates:e,phase:t}=this.round;Er(t)?this.#T():e.some(Hl)?this.#f():this.#p()?this.#b():this.#h()}#f(){this.#w(this.ballot.phase,this.ballot.step({kind:"ask-spares"}))}#h(){let e=Math.round(this.ballot.elapsedMs);this.#w(this.ballot.phase,this.ballot.step({kind:"time-out",afterMs:e,elapsedMs:0}))}#k(){let e=()=>(this.round.phase==="voting"||this.round.phase==="raising")&&!this.expectsAnswer;e()&&this.round.instanceStates.some(Hl)&&this.#f(),e()&&this.#g()&&this.#h()}#g(){let{phase:e,instanceStates:t}=this.round,r=o=>o.kind==="against"?e==="voting"&&(o.vote.kind==="held"||o.vote.kind==="lost"):o.kind!=="spare"&&!Us(o.kind);return this.ballot.elapsedMs>=(this.#t.patienceMs??0)&&C(this.#e.quorum,t.filter(r).length)}#p(){let{quorum:e,sharedTimer:t}=this.#e,{instanceStates:r}=this.round;if(this.#E()<zt||t.isClosing||xv(r)||this.#g())return!1;let o=r.filter(({kind:s},i)=>Us(s)?this.#y(i).mayAnswer(this.lease.since.monotonicMs):s!=="against");return C(e,o.length)}#y(e){return this.#e.batchers[e].health}#b(){let{settings:e,sharedTimer:t}=this.#e;this.dueAtMs=e.world.monotonicMs()+Math.min(this.#M(),this.#E()),t.add(this),!(Nt(this.#e)||this.#R())&&(++this.#n<this.#r||(this.#r*=2,this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:r},o)=>{r==="raising"?this.#v(o,this.round.token):r==="asked"&&this.#u(o)})))}#E(){let{request:e,maxReplyWaitMs:t}=this.#t,r=!e.isAcquisition&&this.#R()?Number.POSITIVE_INFINITY:t;return Math.min(r,this.ballot.budgetMs)-this.ballot.elapsedMs}#R(){return this.round.instanceStates.some(({kind:e},t)=>Us(e)&&this.#y(t).isBusyAheadOf(this.lease.since.monotonicMs))}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}createHolder(){return new Hs(this.#e,this.ballot)}listInstancesWithoutLock(){return dh(this.round)}onLockReleased(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockReleased(),this.#t.onReleased?.()}decline(){let e=N(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockReleased()}#S(e,t,r){let{ballot:o}=this;(t.kind==="granted"||t.kind==="held")&&this.#e.tokenHints.recordToken(t.token),this.#w(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),o.roundIfStarted!==void 0&&this.#k(),this.#a!==void 0&&!this.expectsAnswer&&this.#a(),this.#o?.delete(e)===!0&&(this.#o.size===0&&this.#e.sharedTimer.delete(this),t.kind!=="held"&&t.kind!=="granted"&&this.pendingReleases.releaseUnusedGrant(e))}onPossibleGrant(e,t){this.#t.onPossibleGrant?.(e),!(!this.#t.request.isAcquisition||!Er(this.ballot.phase))&&pn(Te(t))&&this.pendingReleases.releaseLateGrant(e)}#w(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let i=0;i<t.length;i++){let a=t[i];a.kind==="decide"?(r.delete(this),this.#l?.(),this.#t.request.isAcquisition&&this.#e.throttle.leave(),this.#i?.()):a.kind==="ask"?(this.#u(a.instance),this.#x(o.world.monotonicMs(),!1)):a.kind==="raise"?this.#v(a.instance,a.token):Er(e)?this.pendingReleases.releaseLateGrant(a.instance):this.#C(a.instance)}if(e!=="voting"||this.ballot.phase!=="raising")return;let s=this.round.instanceStates.some(Hl);this.#x(o.world.monotonicMs(),s)}#v(e,t){this.#e.batchers[e]?.send(Dc(this.claim,t),r=>this.#S(e,Te(r),!0))}#C(e){let{instanceStates:t}=this.round,r=t[e],o=this.#n<ph;if(!(o&&r!==void 0&&Fn(r))){if(!o||r?.kind!=="asked"||!t.some(Fn)){this.pendingReleases.releaseUnusedGrant(e);return}this.#o??=new Set,this.#o.add(e),this.#e.sharedTimer.add(this)}}#T(){if(this.#o!==void 0){this.#e.sharedTimer.delete(this);for(let e of this.#o)this.pendingReleases.releaseUnusedGrant(e);this.#o=void 0}}#x(e,t){let{settings:r,sharedTimer:o}=this.#e,s=this.#M();this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}#M(){return _(this.#e.settings,this.#t.request.ttlMs)}};function xv(n){return n.some(Fn)&&n.some(Tv)}function Tv({kind:n}){return n==="granted"||n==="confirmed"||n==="surplus"}function Hl({kind:n}){return n==="spare"}function Us(n){return n==="asked"||n==="raising"}function xr(n,e){let t=e?.describeHolder(),o=t!==void 0||n.unavailableReason!=="queued"?n.waitedMs:Number.POSITIVE_INFINITY;return{holder:t,outage:gh(n,e)??Mv(n,o)}}async function yh(n,e){if(gh(n,e)!==void 0)return xr(n,e);let{context:t,cancellation:r}=n,o=e?.describeHolder()??n.describeHolder(),s=n.keys[0],i=t.settings.world.monotonicMs(),{answers:a,failures:l}=await tr(t,{request:no(s),parse:ga,cancellation:r,awaitsSlowReplies:!1});if(r.throwIfCancelled(),!C(t.quorum,a.length)){let u=t.batchers.map((m,f)=>{let{health:p}=m,y=p.isBusyAheadOf(i)||!p.isStalledFor(m.restartRecordKeyFor(s.lock));return l[f]?.kind==="timed-out"&&y?void 0:l[f]});return{holder:o,outage:kh(n,wn(t,u))}}let[c]=ya(a,t.quorum),d=o??(c&&dn(c.value,c.remainingMs));return d===void 0?xr(n,e):{holder:d,outage:void 0}}function gh(n,e){return e?.describeOutage?.()??n.describeOutage()}function Mv(n,e){let{context:t,options:r,unavailableReason:o,verdicts:s}=n;if(o==="too-late")return;let i=t.batchers.map(({health:a},l)=>r.waitMs===0&&s[l]?.kind!=="unanswered"?s[l]:a.describeFailure(e)??s[l]);return kh(n,wn(t,i))}function kh({context:n},e){return C(n.quorum,e.filter($i).length)?void 0:e}var ct={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},Gs=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#l(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#c(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new Wl(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#l(r.resources)){this.#a(e,r),this.#c(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#c(r),r.grantTurn(ct))}#l(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#c(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},Wl=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};var Ks=class{wakeFlag=new yo;#e;#t;#n;#r;#o;#s="";#i=0;constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}get lastReleasedValue(){return this.#s}forgetWakeUps(){this.wakeFlag.clear(),this.#i=0}wakeOnDuplicateRelease(){this.#s="",this.#i>0&&this.wakeFlag.set()}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#a(t):r.every(o=>e.isOpen(o))&&this.#l())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(a=>a.kind==="held"&&(a.by!==void 0||a.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#a(t),(t===void 0||o)&&this.#o===void 0&&this.#l()].filter(a=>a!==!1);if(s.length===0)return!1;let i=[...e.keys()].filter(a=>e[a]?.kind==="held");return await Promise.all(s.map(a=>a.ready(r,i))),s.some(({isConfirmedByQuorum:a})=>a)}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#a({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#l(){let e=t=>{t===this.#s?this.#i++:this.wakeFlag.set(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var _v=100,Ov=100,le=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],turn:o}={}){let{services:s,keys:i,options:a}=e;this.caller=e,this.context=e.context,this.channels=[...i.map(({channel:l})=>l),...r],this.localQueueNames=i.map(({resource:l})=>l),this.waiter=new Ks(s,{ttlMs:a.ttlMs,channels:this.channels,queue:t}),this.setTurn(o??(a.waitMs===0?ct:void 0))}get turn(){return this.#e??ct}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{queueEntry:o}=this.waiter;if(this.waiter.forgetWakeUps(),o!==void 0)return o.createRound(this.claimOf(e),r);let s=this.buildRequest(e),{instancesToAsk:i=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=s;return new ae(this.context,{...r,...s,instancesToAsk:i})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),Q)+Ov))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||X(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){let{caller:e,context:t}=this;return(e.options.waitMs>0&&this.needsHolderQuery&&!X(t)?yh:xr)(e,this.findLocalBlocker())}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get needsHolderQuery(){return this.context.batchers.some(({isSharded:e})=>e)}findLocalBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}get maxRetryDelayMs(){return Q}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:zr(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,l=Math.min(_v,o.remainingWaitMs()/2);for(;a();l=Q){let c=Math.min(l,i());await S(this.context.settings.world,c,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===ct||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,ve(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&Nt(this.context))return e.awaitReconnect(()=>xr(e,void 0));let{verdicts:s,unavailableReason:i}=e,a=e.splitVotes.count>0,l=!a&&(i==="behind"||s.some(({kind:d})=>d==="held"));if(l&&await t.subscribeToReleases(s))return;e.isRefusedWithoutHolder(t.lastReleasedValue)&&t.wakeOnDuplicateRelease();let c=s.flatMap(d=>d.kind==="held"&&d.pttlMs>=0?[d.pttlMs]:[]);await e.pause({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:l&&t.isSubscribedToReleases?c:void 0,maxMs:o,retryDelayMs:r})}#i(e){let t=Vc(this.caller.keys,e,this.caller.context.values.nextName());for(let r of this.context.batchers)r.send(t,()=>{})}};var Av=3,$s=class extends le{localQueueNames=[];keepsTurnWhileHeld=!1;#e;constructor(e,t){super(e),this.#e=t,e.splitVotes.allowRechecks(Av)}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{value:Kr(e),slot:r}};return{request:ta(s,{ttlMs:t,tombstoneMs:o},this.#e),undo:{...ta(s,{ttlMs:0,tombstoneMs:o},this.#e),retryForMs:t},instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<ze(t))&&!(e.some(({kind:o})=>o==="granted")&&this.caller.splitVotes.spendRecheck()))throw new I({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};var bh=2e3,Ul=500,Lv=2,Pv=-1,Iv=-2;function Nv(n,{resource:e}){return{queueKey:re(`${n}line:`,e).lock,livenessKey:re(`${n}alive:`,e).lock}}var Qs=class extends le{#e;#t;#n=0;#r;#o=0;#s;constructor(e){let t=e.keys.map(r=>Nv(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:ct}),this.#e=t,this.#t=e.context.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.forgetWakeUps();let r=await this.#i();if(e.cancellation.throwIfCancelled(),r)return!0;e.unavailableReason="behind";let o=e.splitVotes.hasRechecksLeft&&e.options.waitMs===0;return e.splitVotes.record(o,this.#o,!1),!1}createRound(e,t){let r=this.caller.remainingReplyWaitMs(this.#s);return this.#s=void 0,super.createRound(e,{...t,maxReplyWaitMs:r})}get needsHolderQuery(){return this.caller.unavailableReason==="behind"||super.needsHolderQuery}get maxRetryDelayMs(){return this.caller.splitVotes.hasRechecksLeft?Math.min(this.#o,Ul):Ul}async#i(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<Ul)return!0;let t=await this.#a(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,this.#o=this.context.settings.world.monotonicMs()-e,o?this.caller.splitVotes.spendRecheck():(this.caller.splitVotes.allowRechecks(Lv),t=await this.#a());let{votes:s}=this.context.quorum,i=t.length<s||t.filter(({aheadCount:a})=>a===0).length>=s;return this.#r=i?e:void 0,i}cleanUp(e){super.cleanUp(e);let t=e?Pv:Iv,r=Ji(this.#e,this.#t,t,bh);for(let o of this.context.batchers)o.send(r,()=>{})}async#a(){let{caller:e,context:t}=this,r=this.#s??t.settings.world.monotonicMs(),{answers:o,failures:s}=await tr(t,{request:Ji(this.#e,this.#t,this.#n,bh),ttlMs:e.options.ttlMs,maxReplyWaitMs:e.remainingReplyWaitMs(r),cancellation:e.cancellation,parse:Vv,isEnough:i=>qv(i,t.quorum.votes)});if(this.#s=C(t.quorum,o.length)?void 0:r,this.#s===void 0||e.timeUntilDeadlineMs(r)>0)return o;throw e.cancellation.throwIfCancelled(),e.attempts++,e.createError({holder:void 0,outage:wn(t,s)})}};function qv(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return t>=e||n.length-t>=e}function Vv(n){if(!Array.isArray(n)||T(n[0])!=="place")return;let[e,t]=[H(n[1]),H(n[2])];return e>=0&&t>=0?{aheadCount:e,ticket:t}:void 0}var wh=1e3,js=class extends le{#e;constructor(e){super(e);let{world:t}=e.context.settings;this.#e={kind:"waiting",ticket:t.nowMicros(),durationMs:wh,endsAtMs:t.monotonicMs()+wh}}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();o>=this.#e.endsAtMs&&this.#t(e,o);let s=this.#e;if(s.kind==="waiting")return super.buildRequest(e);let i={ticket:s.ticket,reservation:s.reservation.value};return{request:eo({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,i)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#n()}#t(e,t){this.#n();let r=this.#e,o=2*r.durationMs;this.#e={kind:"gathering",ticket:r.kind==="gathering"?this.context.settings.world.nowMicros():r.ticket,reservation:{resources:this.caller.keys,value:$r(e)},durationMs:o,endsAtMs:t+o}}#n(){if(this.#e.kind==="waiting")return;let{reservation:e,ticket:t}=this.#e,r=to(e,t),o=N(e,"waiters",this.caller.options.ttlMs);for(let s of this.context.batchers)for(let i of[r,o])s.send(i,()=>{})}};function qt(n,e,t){n?.send(N(e,"waiters",t),()=>{})}var Bn=class extends le{keepsTurnWhileHeld=!1;member;isFollower=!1;#e;constructor(e,t,r){super(e,r),this.#e=t}awaitTurn(){let{group:e}=this.#e;if(e===void 0)return!0;this.member??=this.joinGroup(e);let t=this.member,r=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(t.isAdmitted&&t.isLeader),this.isFollower||this.waiter.reuseSubscription(),t.isAdmitted);return this.setTurn(t),t.isAdmitted?r():this.waitInProcess(()=>t.isAdmitted,t).then(r)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findLocalBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){super.onFinished(e),this.#e.leave()&&this.onLastCallerFinished?.(e!==void 0)}};var Fv=3,Gl=1e3,Dv=16,Ys=class{#e="unlimited";trySpend(){return this.#e===0?!1:(this.#e!=="unlimited"&&this.#e--,!0)}recordRefusal(){this.#e=0}recordGrant(){this.#e!=="unlimited"&&(this.#e+=Dv)}},Xs=class extends Bn{#e;#t;#n=0;#r={kind:"racing"};constructor(e,t){let r=t.enter(e,e.resources);super(e,r),this.#t=r.state,this.#e=e.context.settings.world.nowMicros()}joinGroup(e){return e.join(t=>this.#t.trySpend()||t)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#r.kind==="reserving"&&this.#s(this.#r,"nobody"),{request:Nc({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(e){let{keys:t}=this.caller;if(!this.waiter.isSubscribedToReleases||this.#n<Fv||t.length>1)return;this.#r.kind==="reserving"&&this.#o(this.#r);let r={resources:t,value:$r(e)},o=this.context.instanceSelector.selectForQueue(t[0].lock);this.#r={kind:"reserving",claim:r,instances:o};let s={ticket:this.#e,reservation:r.value},i=eo(r,Gl,this.context.tokenHints.highest,s);this.#i(o,i,{onPossibleGrant:a=>qt(this.context.batchers[a],r,Gl)}),at(this.context)}onRefused(e){e.some(({kind:t})=>t==="held")&&this.#n++,this.#t.recordRefusal()}cleanUp(e){e&&this.#t.recordGrant(),this.#r.kind!=="racing"&&(this.#o(this.#r),this.#s(this.#r,"waiters"))}#o({claim:e,instances:t}){this.#i(t,to(e,this.#e))}#s({claim:e,instances:t},r){this.#i(t,N(e,r,Gl))}#i(e,t,r){for(let o of e)this.context.batchers[o]?.send(t,()=>{},r)}};var Bv=20,Hv=5;function Mr({channel:n},e){return`${n}:to:${e}`}function zs({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],n.clientId],i=Mr(o,s);return{inbox:i,onOrphanedGrant:(a,l)=>n.onOrphanedGrant(o,a,l),createEntry:a=>{let l=e.settings.world.nowMicros();return new Tr(n,{keys:o,client:s,inbox:i,ticket:l,ttlMs:t.ttlMs,wake:a})}}}var Tr=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,l=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let c=ea(e,i,o.highest,this.#l()),d=this.services.releaseFeed.followRequest(a),u=()=>this.services.unreleasedLocks.delete(e.value);return this.#e=l,this.lastRound=new ae(this.context,{...t,request:c,instancesToAsk:l,onAnswer:d,onReleased:u}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=pt(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,Hv):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=Zr(r.claim,this.#l());t.clear();for(let a of o)this.context.batchers[a]?.send(i,l=>{lt(l)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,_(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}e&&this.services.unreleasedLocks.add(t.claim.resources[0].lock,t.claim.value);let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(Zr(t.claim,this.#l()),()=>{}),e||qt(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=N({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,this.grants.size>=r.votes?i():this.#o??=o.world.setTimer(i,Bv)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#l(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};var Wv=100,Zs=class extends le{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0;super(e,{queue:s?zs(e):void 0,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?Wv:0),Q)}findBlocker(){let e=this.findLocalBlocker();return{holder:e?.describeHolder(),outage:e?.describeOutage?.()}}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var Js=class{#e=new Map;findGrant(e){return this.#e.get(e)?.grant}holdBack(e,t){this.#e.set(e,t),e.group.admitWaiting(),e.group.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=t.grant.ballot;return o+(r-o)*.25-s}claim(e){let t=this.findGrant(e);return t!==void 0&&t.ballot.elapsedMs>=t.ballot.budgetMs&&this.release(e),this.#e.delete(e)?t:void 0}release(e){this.findGrant(e)?.decline(),this.#e.delete(e)}takeFromYounger(e,t){let r=e;for(let s of this.#e.keys())s.rank>r.rank&&(r=s);let o=this.#e.get(r);if(!(r===e||o===void 0))return Uv(t,o.terms)?this.#e.set(e,o):o.grant.decline(),this.#e.delete(r),r.stepBack(),o.grant.claim.slot}};function Uv(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var Gv={kind:"free"};function ei(n){if(Z(n,"permits"))return{hasOlderClient:n[1]==="older",permits:n.slice(2).map(Kv)}}function Kv(n){if(n==="0")return Gv;let[e,t]=n.split("=");return{kind:"taken",remainingMs:e==="-1"?void 0:Number(e),ownName:t}}var $v=64,ti=class{count;areShort=!1;nextFreeInMs=Q;hasFoundFree=!0;heldBack=new Js;#e;#t;#n;#r;#o;#s=[];#i=new Map;#a;#l;constructor({services:e,resources:t,options:r}){this.count=r.permits,this.#e=e,this.#t=t[0],this.#n=r.ttlMs,this.#r=r.waitMs>0,this.#o=[...new Array(this.count).keys()],this.#a=[...this.#o]}get hasFree(){return this.#a.length>0}get isScanning(){return this.#l!==void 0}keysOf(e){return this.#s[e]??=Ze(this.#e.context.settings.prefix,this.#t,e),this.#s[e]}takeFree(){return this.hasFree?this.#a.splice(this.#m(this.#a.length),1)[0]:void 0}guess(){return this.#m(this.count)}release(e,t,r){qt(this.#e.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#n)}abandon(e){this.#i.size<$v&&this.#i.set(ft(e),e)}scan(){return this.#r&&(this.#a=[]),this.#l??=this.#u().then(e=>{let{votes:t}=this.#e.context.quorum,r=this.#o.map(o=>e.map(s=>s[o]).sort((s,i)=>s-i)[t-1]??Q);this.#l=void 0,this.#a=this.#o.filter(o=>r[o]===0),this.hasFoundFree=this.hasFree,this.nextFreeInMs=Math.min(Q,...r.filter(o=>o>0))}),this.#l}scanForAbandoned(){if(this.#i.size===0)return;let{cleanUps:e}=this.#e,t=this.#u().then(()=>e.delete(t));e.add(t)}sweepAbandoned(){let{context:e}=this.#e;for(let t of this.#c().values()){let r=N({resources:this.#d(),value:t},"sweep",0);for(let o of e.batchers)o.send(r,()=>{})}}#c(){let e=new Map(this.#i);return e.size>0&&at(this.#e.context),e}#d(){return this.#o.map(e=>this.keysOf(e))}async#u(){let{context:e,clientId:t}=this.#e,r=this.#c(),o=await kn(e,{request:Jr(this.#d(),this.#r?t:void 0),ttlMs:this.#n,parse:(s,i)=>{let a=ei(s);if(a!==void 0)return a.hasOlderClient&&(this.#e.olderClientSeenAtMs=e.settings.world.monotonicMs()),a.permits.map((l,c)=>{if(l.kind==="free")return 0;let d=r.get(l.ownName??"");return d!==void 0&&this.release(d,c,i),l.remainingMs??Q})},isEnough:({length:s})=>C(e.quorum,s)});if(C(e.quorum,o.length))for(let s of r.keys())this.#i.delete(s);return o}#m(e){return Math.floor(this.#e.context.settings.world.random()*e)}};var Qv=3e4,jv="The grace period is this long because a client has set maxTtlMs, or runs tidelock 0.1",Yv="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",Xv="The connection was reset before the first reply. Check whether Redis requires a password or TLS",vh="That is this process. If these calls are nested, both need reentrant: true and the same Redlock object. Keep it in globalThis if your module is loaded more than once",zv="Its hash slot is moving to another node, and grants new locks again when that is finished";function Pe(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var _r=20;function dt(n,e){let t=n.map(r=>r.kind==="unrecovered"?{...r,kind:"quarantined",leftMs:_r}:r);return Pe(t,e)}function Kl(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function $l({quorum:n,restartPolicy:e}){let t=n.mayBeSilent===0?"use a majority of three independent servers":"let each server's grace period end before you restart the next",r=e.quarantinesNewServers?", but only without quarantineNewServers":"";return`To avoid this pause, ${t}. Or, if transactionFence guards all your writes or two holders would only waste work, restart: 'nothing' turns the grace period off${r}`}function Rh(n,e,t){let r=Pe(n,e.quorum),o=n.flatMap(l=>l.kind==="down"?[l.cause]:[]);if(o.some(Yr))return[Yv];if(o.some(Yn))return[zv];let s=n.some((l,c)=>!t[c]?.hasRunScript&&Zv(l));if(r===0)return s?[Xv]:[];let i=Kl(n,r);return i!==void 0?[i]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(r/1e3)} s`,...r>Qv?[jv]:[],$l(e)]}function Zv(n){return n.kind==="down"&&Yi(n.cause)?!0:n.connectionError!==void 0&&Yi(n.connectionError)}var Jv=128,eR=6e4;function Sh({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${n.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(l,c)=>n.onOrphanedGrant(r.keysOf(pt(l)?.slot??0),l,c),createEntry:l=>new Or(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:l},r)}}var Or=class extends Tr{#e;#t;constructor(e,t,r){super(e,t),this.#e=r,this.listenToOlderHolders()}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#o(e.slot),super.createRound(e,t)}onMessage(e,t){this.#n(e,t,pt(e))}#n(e,t,r){r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#o(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0),this.#t?.close()}async listenToOlderHolders(){let e=this.#e,{releaseFeed:t,onOrphanedGrant:r,olderClientSeenAtMs:o}=this.services;if(!(this.context.settings.world.monotonicMs()<o+eR)||this.#t!==void 0)return!1;let i=Math.min(e.count,Jv),a=Array.from({length:i},(c,d)=>Mr(e.keysOf(d),this.params.client)),l=(c,d,u)=>this.#n(c,d,this.#r(c,a.indexOf(u)));return this.#t=t.subscribe(a,{onMessage:l,onMissedMessages:this.params.wake},(c,d,u)=>r(e.keysOf(a.indexOf(u)),c,d)),await this.#t.ready(this.params.ttlMs),!0}#r(e,t){if(e==="try"&&this.lastRound!==void 0)return{value:this.lastRound.claim.value,token:0,waitedMs:0,slot:t};let r=pt(e);return r&&{...r,slot:r.slot??t}}#o(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var Eh=3,tR=128,nR=8,rR=3,ni=class extends Bn{#e;#t;#n;#r=0;#o=!1;constructor(e,t){let{resources:r,options:o}=e,s=[`${o.permits} permits of ${r[0]}`],i=t.enter(e,s),a=i.state;super(e,i,{queue:o.waitMs>0?Sh(e,a):void 0}),this.localQueueNames=s,this.#e=a}get#s(){return this.member&&this.#e.heldBack.findGrant(this.member)}awaitTurn(){let e=r=>r&&this.#s===void 0,t=super.awaitTurn();return typeof t=="boolean"?e(t):t.then(e)}onRefused(e){this.#n=e}async awaitRetry(){let e=this.#n;if(this.#n=void 0,this.#s!==void 0)return!0;if(this.isOutOfTime)return!1;let{hasWonTieBreak:t,count:r}=this.caller.splitVotes;if(e!==void 0&&t&&r<=rR)return!0;let o=e!==void 0&&(await this.#a(e)||await this.#u(e));return this.caller.cancellation.throwIfCancelled(),o||super.awaitRetry()}takeHandedOverLock(){return(this.member&&this.#e.heldBack.claim(this.member))??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,{heldBack:o}=this.#e;if(r===void 0||r.isLeader)return e;let s=o.holdBack(r,{grant:e,terms:t.options});if(await this.waitInProcess(()=>r.isLeader||this.#s!==e,r,s),t.cancellation.throwIfCancelled(),this.#s===e&&o.claim(r)===e)return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(await this.findBlocker())}onLastCallerFinished(e){e?this.#e.scanForAbandoned():this.#e.sweepAbandoned()}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=e.join(o=>(this.#t=void 0,t.areShort&&!o?!1:this.#f()||this.#h()||o&&!t.isScanning));return r.onWake(this.waiter.wakeFlag.set),r}claimOf(e){this.#t??=(this.member===void 0?this.#e.takeFree():void 0)??this.#e.guess();let t=this.#i?.offeredSlot??this.#t;return{resources:[this.#e.keysOf(t)],value:Kr(e),slot:t}}cleanUp(e){if(this.member===void 0)return;this.#e.heldBack.release(this.member);let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#o&&!this.#e.hasFree&&r.waitingCount>0&&this.#g())}get#i(){let{queueEntry:e}=this.waiter;return e instanceof Or?e:void 0}async#a(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#g(),!1):(t.areShort=!0,Pe(e,this.context.quorum)>0||!await(r?this.#l():this.#d(e))?(this.#r=0,this.#o=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#l(){if(this.#r++<Eh){let e=this.#p();if(this.#f())return!0;let t=new Promise(r=>this.waiter.wakeFlag.onWake(r));if(await this.#m(Promise.race([e,t])),this.#f())return!0;await this.#m(e)}return this.#f()?!0:this.#r<=tR&&(this.#h()||this.#c())}async#c(){if(this.caller.options.waitMs>0)return!1;for(let e=0;e<nR&&this.#e.hasFoundFree;e++)if(await this.#m(this.#p()),this.#h())return!0;return!1}async#d(e){let t=e.some(({kind:o})=>o==="timed-out"),r=()=>t?this.caller.timeUntilDeadlineMs():Number.POSITIVE_INFINITY;return this.#r++>=Eh||r()===0?!1:(await this.#m(this.#p(),r()),r()>0&&this.#h())}async#u(e){let t=C(this.context.quorum,e.filter(({kind:o})=>o==="held").length);if(this.isFollower||!t||this.caller.remainingWaitMs()<=0)return!1;let r=await this.waiter.subscribeToReleases(e);return await this.#i?.listenToOlderHolders()||r}#m(e,t=Number.POSITIVE_INFINITY){return this.caller.sleep(t,ve(e))}#f(){return this.#k(this.member&&this.#e.heldBack.takeFromYounger(this.member,this.caller.options))}#h(){return this.#k(this.#e.takeFree())}#k(e){return this.#t=e??this.#t,e!==void 0}#g(){this.#e.areShort||this.#p()}#p(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};var ri=class{resources;#e;#t=new Set;#n=new we;#r;#o=0;waitingCount=0;constructor(e,t){this.#e=e,this.resources=t;let r=e.tryTakeTurn(t);r!==void 0?this.#s(r):e.waitForTurn(t,this.#n.whenOpen).then(o=>{o!==void 0&&this.#t.size>0?this.#s(o):o?.leave()}),e.openGroup(this)}get leader(){return this.#t.values().next().value}join(e){let t=new Ql(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},Ql=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};var Ar=class{#e=new Map;#t;constructor(e){this.#t=e}enter(e,t){let r=e.options.waitMs>0?this.#n(e,t):this.#r(e,t);return r.callerCount++,r}#n(e,t){let{localQueue:r}=e.services,o=r.findOpenGroup(t),s=o&&this.#e.get(o);if(s!==void 0)return s;let i=new ri(r,t);return this.#o(i,e,i)}#r(e,t){let r=JSON.stringify(t);return this.#e.get(r)??this.#o(r,e,void 0)}#o(e,t,r){let o={state:this.#t(t),group:r,callerCount:0,leave:()=>--o.callerCount===0&&this.#e.delete(e)};return this.#e.set(e,o),o}};function en({settings:n,cancellations:e,hasCluster:t},r,o){let s=mo(r);e.throwIfClosed(s);let i=We(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let l=s[0]??"",c=a>0?[Ze(n.prefix,l,0)]:s.length===1?[re(n.prefix,l)]:s.map(d=>re(n.prefix,d));return t&&oR(c),i.signal?.throwIfAborted(),{resources:s,keys:c,options:i,asyncContext:Cn()}}function Ch({options:n,keys:e}){return!n.shared&&n.permits===0&&!n.fair&&e.length===1}var oi=class{#e=new Ar(e=>new ti(e));#t=new Ar(()=>new Ys);create(e,{keys:t,options:r,retryPolicy:o,transferTicket:s},i){let a=r.waitMs>0;if(s!==void 0)return new $s(e,s);if(o!==void 0)return new Zs(e,o,i);if(r.permits>0)return new ni(e,this.#e);if(r.shared)return new Xs(e,this.#t);if(r.fair)return new Qs(e);if(t.length>1&&a)return new js(e);let l=a&&!e.context.settings.waitForDisk;return new le(e,{queue:l?zs(e):void 0,turn:i})}};function oR(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>Be(o)!==Be(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var sR=Symbol.for("opentelemetry.js.api.1"),iR=Symbol.for("OpenTelemetry Context Key SPAN");function xh(n){let e=globalThis[sR]?.context;return e===void 0?n():e.with(e.active().deleteValue(iR),n)}function Th(n,{at:e,hadEnded:t,run:r}){let{reporter:o}=n.context;if(!o.releases.hasListeners)return o.releases.count++,r();let s=({wasHeld:a})=>({was_held:a,token:n.holder.token}),i=fe(n.grant.lease.since,e);return o.span({operation:"release",resources:n.params.resources,describe:s},r).then(a=>(o.releases.report(()=>({kind:"release",...jl(n),hadEnded:t,heldMs:i,...a})),a))}function si(n,e,t){let{reporter:r,settings:o}=n.context;r.extensions.report(()=>({kind:"extension",...jl(n),outcome:t,validityMs:n.checkDeadline(),tookMs:fe(e.lease.since,me(o.world)),verdicts:e.verdicts}))}function Mh(n,{reason:e,lostAt:t,verdicts:r}){if(e==="released")return;let o=fe(n.grant.lease.since,t);n.context.reporter.losses.report(()=>({kind:"loss",...jl(n),reason:e,heldMs:o,verdicts:r}))}function jl({params:n,grant:e,holder:t}){return{resources:n.resources,value:e.claim.value,token:t.token}}var _h=[0,0,0,400,800,1600,Number.POSITIVE_INFINITY];async function tn(n,e){n.ensureValid();let t=fa(n.context.settings,e.ttlMs??n.holder.deadline.lease.ttlMs);return Yl(n,t,e)}async function Yl(n,e,t={}){n.ensureValid();let{settings:r,renewalCancellations:o,reporter:s}=n.context,i=ha(r,e,t.minValidityMs);if(!n.mayExtend)return n.checkDeadline();let a=fe(n.grant.lease.since,me(r.world)),l=Math.min(e,Math.floor(n.params.maxHoldMs-a)),c=o.forSignal(t.signal===void 0?void 0:pa(t.signal));c.throwIfCancelled();let d=n.upkeep.ensureCopier();for(let u=1;;u++){let m=aR(n,l,{minValidityMs:i,cancellation:c,patienceMs:_h[u-1]}),f=()=>({outcome:m.isWon?"extended":"refused",token:n.token});if(await s.span({operation:"extend",resources:n.resources,describe:f},()=>m.run()),n.holder.deadline.extend(m.ballot))return lR(n,m);n.ensureValid(),c.throwIfCancelled();let p=cR(n,m),y=m.verdicts.some(({kind:E})=>E==="lost");if(n.state!=="held"||!y||u===_h.length)throw p;d.copyTo(m.listInstancesWithoutLock())}}function aR(n,e,t){let{context:r,holder:o}=n;return new ae(r,{...t,request:o.extension(e,r.hasCluster),maxReplyWaitMs:Math.min(q(r.settings),o.deadline.remainingMs),instancesToAsk:r.allInstances,onPossibleGrant:s=>n.onPossibleGrant(s)})}function lR(n,e){let{upkeep:t}=n;return n.latestRound=e,t.ensureNotifier().restartTimer(),t.ensureCopier().copyTo(e.listInstancesWithoutLock()),t.ensureConfirmer().schedulePoll(),si(n,e,"extended"),n.checkDeadline()}function cR(n,e){let{context:t,resources:r}=n,{verdicts:o}=e;if(o.filter(({kind:a})=>a==="lost").length>=ze(t.quorum))return n.markLost(o),si(n,e,"lost"),n.lossRecord?.loss;let s=e.round.hasExceededBudget?"too-late":"refused";si(n,e,s);let i=t.quorum.votes;return new x({resources:r,reason:s,verdicts:o,quorum:i,attempts:1,action:"extend"})}var dR=.5,uR=6500,mR=.25,fR=5;function ii(n){let{world:e}=n.context.settings,t,r,o=!1,s=l=>{!o&&n.checkHeld()&&n.mayExtend&&(r=e.setTimer(()=>{i()},l))},i=async()=>{t??=new AbortController;try{await tn(n,{signal:t.signal})}catch(l){if(l instanceof I)return}s(Oh(n.checkDeadline()))},a=e.monotonicMs()+Oh(n.checkDeadline());return n.upkeep.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function Oh(n){let e=Math.max(n*dR,fR),t=n-uR;return t>=n*mR?Math.min(e,t):e}function Ah(n,e){let{held:t}=n,{world:r}=t.context.settings;return new Promise((o,s)=>{let i,a=!1,l=()=>{a=!0,s(t.lossRecord?.loss)},c=t.upkeep.ensureNotifier().addListener(()=>{t.state!=="transferred"&&(i=r.setTimer(l,Ea,{keepsAlive:!0}))}),d=()=>{c(),i?.cancel()},u=f=>{try{t.state!=="transferred"&&n.ensureValid(),o(f)}catch(p){s(p)}d()},m=f=>{a&&t.lossRecord!==void 0?hR(t.lossRecord.loss,f):n.signal.aborted&&t.state!=="transferred"&&pR(f,n.signal.reason),s(f),d()};e(n).then(u,m)})}function Hn(n){return e=>he.run(e.held,()=>n(e))}function hR(n,e){[...cr(e)].includes(n)||(n.cause??=e)}function pR(n,e){for(let t of cr(n)){if(!k(t)||t===e)return;if(t.cause===void 0){Reflect.set(t,"cause",e);return}}}async function ai(n,e,t={}){let[r]=await nr(n.context,Xl(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function Lh(n,e,t){let r=await ai(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let o=await yR(n.context,Xl(n,e,{}).resource),i=(await Promise.all(o.map(a=>ai(n,e,{slot:a})))).flatMap((a,l)=>a===void 0?[]:{...a,slot:o[l]});return i[0]&&{...i[0],holders:i}}async function yR(n,e){let{inspections:t,cancellations:r,settings:o}=n;await t.whenEntered(r.forSignal(void 0));try{r.throwIfClosed();let s=Jr(Lc(o.prefix,e,Jn)),i=await gt(n,{resource:e,action:"inspect",request:s,parse:ei});return[...new Array(Jn).keys()].filter(a=>i.some(({permits:l})=>l[a]?.kind!=="free"))}finally{t.leave()}}async function Ph(n,e,t){let{context:r}=n,o=P("token",t.token,0,$c),s=Xl(n,e,t),i=(await nr(r,s)).filter(l=>l.token===o);if(i.some(({readers:l})=>l>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:l,value:c})=>{n.findHeld(c)?.markLost();let d=Math.ceil(Math.min(l,ne))+r.restartPolicy.graceMs;return gt(r,{resource:e,action:"release",request:N({resources:[s],value:c},"waiters",0,d),parse:lt})});return(await Promise.all(a)).flat().includes(1)}function Xl({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=mo(e),{prefix:o}=n.settings;return t===void 0?re(o,r):Ze(o,r,P("slot",t,0,Jn-1))}var Ih=1e4,gR=1e3,kR=1e4,li=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=Nh,...a}=o,l={...a,waitMs:Ih,signal:this.#n.signal};if(en(e.context,t,l),e.shutdown.isDraining)throw e.shutdown.createRefusal([t]);this.#e=e,this.#t=t;let c=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",c,{once:!0});let d=()=>this.#s("close()");e.shutdown.elections.add(d),this.#r=xh(()=>this.#i(r,l,i)).finally(()=>{s?.removeEventListener("abort",c),e.shutdown.elections.delete(d)})}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return ai(this.#e,this.#t)}async resign(){let e=this.#o;this.#s("resign()"),!(e!==void 0&&he.enclosing().includes(e.held))&&(await S(this.#e.context.settings.world,kR,void 0,ve(this.#r)),this.#e.shutdown.isDraining||await e?.release())}async[Symbol.asyncDispose](){await this.resign()}#s(e){this.#n.abort(),this.#o?.held.askHolderToStop(`is about to be released: ${e} was called`)}async#i(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,l=await this.#e.campaign(this.#t,t,d=>a=this.#a(d,e)).then(()=>{},d=>i.isCancelled||bR(d)?void 0:{error:d}),c=await a??l;if(this.#o=void 0,c!==void 0){try{r(c.error)}catch(d){Nh(d)}X(this.#e.context)?await S(md(s.world),Ih,i):await S(s.world,gR,i)}}}async#a(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await Hn(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&wR(o)?void 0:{error:o}}}}};function bR(n){return n instanceof I||n instanceof x&&n.isContention}function wR(n){return n instanceof I||n?.name==="AbortError"}function Nh(n){ue("TIDELOCK_ELECTION",`leader election: ${n instanceof Error?n.message:String(n)}`)}var vR=6e4;async function Fh(n,e,{periodMs:t,waitMs:r,...o},s){let{settings:i,cancellations:a,quorum:l}=n.context;P("periodMs",t,Me,ne),We(i,{...o,waitMs:r??0});let c=i.world.monotonicMs(),d=r??0,u=!1,m=async f=>{if(u=!0,!await SR(n.context,e,t))return{ran:!1};f.ensureValid(),f.signal.throwIfAborted();let p=RR(i.world,e,t);try{return{ran:!0,value:await s(f)}}finally{p()}};for(let f=1;;f++)try{let p=await n.tryUsing(e,o,m);return p.ran?p.value:p}catch(p){if(u||!(p instanceof x)||p.isClosing||X(n.context))throw p;r===void 0&&dt(p.verdicts,l)>0&&(d=Math.max(t,vR));let y=c+d-i.world.monotonicMs();if(y<=0)throw p;n.outage.warnIfLong(c,p.verdicts,()=>p);let E=Rn(i.retry,f,()=>i.world.random());await S(i.world,Math.min(E,y),a.forSignal(o.signal))}}function RR(n,e,t){if(Re(n))return()=>{};let r,o=s=>{let i=()=>s>Zn?o(s-Zn):ue("TIDELOCK_SLOW_JOB",`The job ${e} has been running for two periods of ${t} ms, and all processes skip it while this run holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.`);r=n.setTimer(i,Math.min(s,Zn))};return o(2*t),()=>r.cancel()}async function SR(n,e,t){let{lock:r}=re(`${n.settings.prefix}due:`,e),o=await gt(n,{resource:e,action:"read the schedule of",request:na(r,t),parse:(s,i)=>{let[a,l]=Vh(s);return a==="due"||a==="early"?{instance:i,nextDue:l}:void 0},isEnough:s=>s.some(qh)});return o.some(qh)?!1:(await gt(n,{resource:e,action:"advance the schedule of",request:s=>{let i=o.find(a=>a.instance===s)?.nextDue;return i===void 0?void 0:na(r,t,i)},parse:s=>Vh(s)[0]==="stored"||void 0}),!0)}function qh({nextDue:n}){return n===void 0}function Vh(n){return Array.isArray(n)?n.map(T):[]}import{AsyncLocalStorage as tS}from"node:async_hooks";import{createHash as ER}from"node:crypto";var Dh="tidelock1",CR=8;function Bh(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${Dh}.${e}.${Wh(e)}`}function Hh(n,e){let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==Dh)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===Wh(r)&&s.length===0?xR(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function xR(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function Wh(n){return ER("sha1").update(n).digest("hex").slice(0,CR)}var TR=3;async function Uh(n,e,t){let r,o=t;try{for(;r===void 0;){let s=o===void 0?e.awaitTurn():!0,a=(typeof s=="boolean"?s:await s)?await MR(n,e,o):void 0;if(o=void 0,a===void 0){let l=await e.awaitRetry();if(a=e.takeHandedOverLock(),a===void 0&&!l)throw n.createError(await e.findBlocker())}r=a!==void 0&&e.accept!==void 0?await e.accept(a):a}return r}catch(s){throw n.reportRefusal(s),s}finally{e.onFinished(r),r===void 0&&n.leaveNothingBehind()}}async function MR(n,e,t){let{context:r,services:o,options:s,cancellation:i}=n;for(let a=0;;a++){let l=a===0&&t!==void 0?t:await _R(n,e);if(!l.isWon&&n.splitVotes.needsMoreAnswers(l)&&await S(r.settings.world,_(r.settings,s.ttlMs),i,l),n.recordRound(l),l.isWon)return l;i.throwIfCancelled();let d=l.round.hasExceededBudget&&n.attempts===1&&s.waitMs===0?await OR(n,l):await o.recovery.recover(l.verdicts,l.claim.resources[0].lock);if(i.throwIfCancelled(),!(d&&a<TR)){e.onRefused?.(l.verdicts);return}}}async function _R(n,e){let{context:t,cancellation:r,resources:o}=n,{minValidityMs:s,label:i}=n.options;r.throwIfCancelled();let a=n.remainingReplyWaitMs(),l=t.values.next(i),c=e.createRound(l,{minValidityMs:s,cancellation:r,maxReplyWaitMs:a}),d=()=>({outcome:c.round.phase,attempt:n.attempts+1,token:c.token}),u=t.reporter.span({operation:"round",resources:o,describe:d},()=>c.run());return e.afterRequest?.(l),await u,c}async function OR(n,{pendingReleases:e}){let t=Math.min(q(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}function Gh(n,e){let{releaseFeed:t,localQueue:r,clientId:o}=n;if(!Ch(e)||e.options.reentrant)return;if(e.options.waitMs===0)return ct;let s=e.keys[0];return t.isActive&&(t.isOpen(Mr(s,o))||t.remainingYieldMs([s.channel])>0)?void 0:r.tryTakeTurn(e.resources)}function Kh(n,{keys:e,options:t,calledAtMs:r}){let{ttlMs:o,minValidityMs:s,signal:i,label:a,waitMs:l,awaitsSlowReplies:c}=t,{tokenHints:d,cancellations:u,instanceSelector:m,settings:f}=n,p=r===void 0?l:r+l-f.world.monotonicMs(),y={resources:e,value:n.values.next(a)};return new ae(n,{request:zr(y,o,d.next()),minValidityMs:s,cancellation:i===void 0?void 0:u.forSignal(i),instancesToAsk:m.selectFor(e[0].lock),maxReplyWaitMs:q(f,c?void 0:p)})}var zl=class{#e=new Set;#t=0;nextSequenceNumber(){return++this.#t}add(e,t,r){let o={sequenceNumber:e,lockValue:t,settled:new we};this.#e.add(o);let s=()=>{this.#e.delete(o),o.settled.open()};r.then(s,s)}listStartedAfter(e,t){let r=[...this.#e].filter(s=>s.sequenceNumber>e),o=s=>t.includes(s)&&t.filter(i=>i===s).length>=[...this.#e].filter(({lockValue:i})=>i===s).length;return r.filter(({lockValue:s})=>!o(s)).map(({settled:s})=>s.whenOpen)}},nn=new zl;var ci=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new I({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function di(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var $h={held:["lost","abandoned","transferred","released"],lost:["released"],abandoned:["released"],transferred:[],released:[]};var AR=2e3,LR=4,PR=8,ui=class{#e;#t;#n;#r;#o;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}schedulePoll(){let{settings:e,restartPolicy:t}=this.#e.context;if(this.#o!==void 0||!this.#l())return;let r=Math.min(AR,t.graceMs/LR);this.#o=e.world.setTimer(()=>this.#c(),r)}startPolling(e){this.#s?.kind==="resting"&&e.resting.remove(this.#s.link),this.#s={kind:"polling",watch:e},this.#t.addPoller(e),this.#e.params.asyncContext.runInAsyncScope(()=>this.#u())}confirm(e){return this.#l()&&this.#i(Number.POSITIVE_INFINITY,e)}verify(){this.#e.context.safeguards.reasserts&&this.#i(PR)}#i(e,t){let{batchers:r,quorum:o}=this.#e.context,s=this.#e.holder.confirmation();if(s===void 0)return!1;let{deadline:i}=this.#e.holder,a=i.lease,l=r.map(({instance:d})=>({instance:d.name,kind:"unanswered"})),c=this.#r??=r.map(()=>0);return r.forEach((d,u)=>{if(c[u]>=e)return;c[u]++;let m=f=>{let p=ro(f);c[u]=0,l[u]={instance:d.instance.name,...p},this.#a(u,p,Qc(f)),l.filter(({kind:E})=>E==="lost").length>=o.votes&&i.lease===a&&this.#e.markLost(l),t?.(u)};d.send(s,m,this.#e)}),!0}#a(e,t,r){this.#s!==void 0&&(t.kind==="down"?this.#t.onFailure(this.#s.watch,e):r!==void 0&&this.#t.onGracePeriod(this.#s.watch,e,r))}stop(){let e=this.#s;this.#o?.cancel(),e?.kind==="resting"?e.watch.resting.remove(e.link):e?.kind==="polling"&&this.#t.removePoller(e.watch),this.#s=void 0}#l(){let{safeguards:e,restartPolicy:t}=this.#e.context;return this.#e.checkHeld()&&e.reasserts&&(this.#n()||t.mode!=="nothing")}#c(){this.#o=void 0,this.#e.checkHeld()&&(this.#s?.kind==="polling"?this.#u():this.#d())}#d(){let{grant:e}=this.#e,t=this.#s?.watch??this.#t.watchOf(e.claim);if(this.#n()||this.#t.needsPoller(t)){this.startPolling(t);return}this.#s??={kind:"resting",watch:t,link:t.resting.add(this)},t.graceFoundAtMs>=e.lease.since.monotonicMs&&this.confirm()}#u(){this.schedulePoll(),this.#l()&&this.verify()}};var IR=5,NR=1e3,mi=class{#e;#t=[];constructor(e){this.#e=e}copyTo(e,t=IR){let r=e.length>0?this.#e.holder.copy():void 0;if(r===void 0)return;let{batchers:o}=this.#e.context,s=(i,a)=>{let l=Te(i);o[a]?.health.onVote(l),l.kind==="held"&&this.#e.checkHeld()&&this.#n(a,t)};for(let i of e)o[i]?.send(r,s,this.#e)}stop(){for(let e of this.#t)e?.cancel()}#n(e,t){this.#t[e]??=this.#e.context.settings.world.setTimer(()=>{this.#t[e]=void 0,this.copyTo([e],Math.min(2*t,NR))},t)}};var qR=1e3,VR=6e4,fi=class{#e;#t;#n;#r;constructor(e){this.#e=e}get hasSignal(){return this.#t!==void 0}get hasListeners(){return this.#n!==void 0}get isTiming(){return this.#r!==void 0}ensureSignal(){return this.#o().signal}addListener(e){return this.#n??=new Set,this.#n.add(e),()=>this.#n?.delete(e)}restartTimer(){let{world:e}=this.#e.context.settings,t=this.#e.checkDeadline();if(t===0)return;let o=this.hasSignal||this.hasListeners?qR:VR;this.#r?.cancel(),this.#r=e.setTimer(()=>this.restartTimer(),Math.min(t,o))}abort(e){this.#o().abort(e)}notify(e){if(this.#r?.cancel(),this.#t?.abort(e.loss),this.#n!==void 0)for(let t of this.#n)t()}#o(){return this.#t??=di(this.#e.lossRecord,()=>this.#e.checkDeadline()),this.#t}};var FR=10,DR=50,hi=class{dueAtMs;timerLink;#e;#t;#n;#r;#o;#s;#i;constructor(e,t){let{since:r,ttlMs:o,driftMs:s}=e.grant.lease;this.#e=e,this.#t=t,this.#i=r.monotonicMs,this.dueAtMs=r.monotonicMs+Math.min(e.grant.tookMs+FR,o-s),e.context.sharedTimer.add(this)}get hasSignal(){return this.#n?.hasSignal===!0}get hasCopiedToSpares(){return this.#r!==void 0}get hasAskedAll(){return this.#r!==void 0||this.#o!==void 0}ensureNotifier(){return this.#n??=new fi(this.#e)}ensureConfirmer(){return this.#o??=new ui(this.#e,this.#t,()=>this.#a())}ensureCopier(){if(this.#r!==void 0)return this.#r;let{context:e,grant:t}=this.#e;return this.#r=new mi(this.#e),e.batchers.length>1&&this.#r.copyTo(t.listInstancesWithoutLock()),this.#r}watchSignal(){let e=this.ensureNotifier(),t=this.#e.checkHeld()&&!e.hasSignal,r=e.ensureSignal();return t&&(e.restartTimer(),this.hasAskedAll&&this.ensureConfirmer().schedulePoll()),r}callBefore(e,t){this.timerLink!==void 0&&this.#s===void 0&&this.dueAtMs<e?this.#s=t:t()}onDue(){this.#e.params.asyncContext.runInAsyncScope(()=>{this.#s?.(),this.ensureCopier(),this.#n?.isTiming!==!0&&this.ensureNotifier().restartTimer(),this.ensureConfirmer().schedulePoll()})}verify(){let e=this.#e.context.settings.world.monotonicMs();!this.#e.checkHeld()||e-this.#i<DR||(this.#i=e,this.ensureCopier(),this.ensureConfirmer().verify())}describeHolder(){let{claim:e,remainingMs:t}=this.#e.holder.deadline;return dn(e.value,t)}stop(){this.#r?.stop(),this.#o?.stop(),this.#e.context.sharedTimer.delete(this)}notify(e){this.#n?.notify(e)}#a(){return this.#n?.hasListeners===!0&&this.#e.context.restartPolicy.mode!=="nothing"||this.hasSignal}};function pi(n,e){return new Promise(t=>new Zl(n,e,t).send())}var Zl=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i;#a=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length-e.quorum.mayBeSilent,this.#i=t.askedInstances.length,this.dueAtMs=t.nowMs+_(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#c(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let{settings:e,sharedTimer:t}=this.#e,{nowMs:r,ttlMs:o}=this.#t,s=e.world.monotonicMs(),i=r+Math.min(this.#l(),o);Math.max(this.dueAtMs,s)>=i||t.isClosing?this.#m():(this.dueAtMs=Math.min(i,s+q(e,0)),t.add(this))}#l(){let{settings:e,safeguards:t}=this.#e,{isLockValid:r,nowMs:o}=this.#t,s=this.#s<=0,i=this.#u().filter(a=>a.mayAnswer());return!r||i.length<(s?this.#o:this.#s)?0:i.some(a=>a.isBusyAheadOf(o))?Number.POSITIVE_INFINITY:q(e,t.failsFast||s?0:void 0)}#c(e,t){if(this.#a)return;let r=lt(e);this.#r[t]=e,this.#i--,r===this.#t.request.expectedAnswer&&this.#o--,r!==void 0&&this.#s--,(this.#o===0||!this.#d())&&this.#m()}#d(){if(this.#s>0)return this.#i>=this.#s;if(this.#i<this.#o)return!1;let{batchers:e,quorum:t}=this.#e;return this.#u().filter(o=>!o.wasUnresponsiveAt(this.#t.nowMs)).length>=this.#o||!C(t,e.filter(({health:o})=>o.isResponsive).length)}#u(){return this.#t.askedInstances.filter(t=>this.#r[t]===void 0).map(t=>this.#e.batchers[t].health)}#m(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,request:o,lock:s}=this.#t;this.#a=!0,t.delete(this);let i=[],a=0;for(let l=0;l<e.length;l++){let{name:c}=e[l].instance,d=this.#r[l];a=Math.max(a,hh(d)),d!==void 0?i.push(fh(c,d,o.expectedAnswer??1)):i.push({instance:c,kind:r.includes(l)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};var yi=class{context;grant;params;resources;value;token;holder;upkeep;sequenceNumber=nn.nextSequenceNumber();latestRound;ownerLink;#e="held";#t;#n;constructor(e,t,r){this.context=e,this.grant=t,this.params=r,this.latestRound=t,this.holder=t.createHolder(),this.resources=r.resources,this.value=t.claim.value,this.token=this.holder.token,this.upkeep=new hi(this,r.owner.watcher),r.turn.setHolder(this.upkeep),r.asyncContext.observedCall?.onGrant(this)}get state(){return this.#e}get lossRecord(){return this.#t}get isReleased(){return this.#e==="released"||this.#e==="transferred"}get remainingMs(){return this.holder.deadline.remainingMs}get mayExtend(){let{since:e,ttlMs:t}=this.holder.deadline.lease;return fe(this.grant.lease.since,e)+t+Me<this.params.maxHoldMs}get announcesLoss(){return this.upkeep.hasSignal||this.context.reporter.losses.hasListeners}checkDeadline(){let e=this.remainingMs;return e===0&&this.#e==="held"&&this.expire(),e}checkHeld(){return this.checkDeadline()>0}ensureValid(){if(!this.checkHeld())throw this.#t?.loss}askHolderToStop(e){let{loss:t}=this.#o("released",e);this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(t))}expire(){let{ttlMs:e}=this.holder.deadline.lease,t=this.mayExtend?`has expired (its TTL was ${e} ms)`:"has reached its maxHoldMs";this.#r("lost",this.#o("expired",t))}markLost(e=[]){this.#r("lost",this.#o("lost",void 0,e))}abandon(e){this.#r("abandoned",this.#o("expired",e))}markTransferred(){this.#r("transferred",this.#o("released","was transferred")),this.reportReleasePublished(0)}release(){if(!this.isReleased){let e=this.#o("released"),t=this.#e!=="held";this.#r("released",e,()=>{let r=()=>this.#s(e.lostAt,t);this.#n=Th(this,{at:e.lostAt,hadEnded:t,run:r}),this.grant.onLockReleased()})}return this.#n??Promise.resolve({wasHeld:!1,verdicts:[]})}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}leaveLocalQueue(){this.params.turn.leave()}onPossibleGrant(e){this.#e==="released"&&this.grant.pendingReleases.releaseLateGrant(e)}#r(e,t,r){if(!$h[this.#e].includes(e))return;let o=this.#e==="held";this.#e=e,this.#t??=t,this.holder.deadline.expire(),r?.(),o&&(this.upkeep.stop(),this.params.asyncContext.runInAsyncScope(()=>{this.upkeep.notify(t),this.params.owner.onEnd(this,t.reason),Mh(this,t)}))}#o(e,t,r=[]){let o=me(this.context.settings.world);return new ci(this.resources,{reason:e,verdicts:r,lostAt:o,detail:t})}#s({monotonicMs:e},t){let{context:r,grant:o,holder:s}=this,{hasAskedAll:i,hasCopiedToSpares:a}=this.upkeep;return pi(r,{request:s.release(this.params.wasUncontended&&!a),ttlMs:s.deadline.lease.ttlMs,askedInstances:i?r.allInstances:o.askedInstances,nowMs:e,isLockValid:!t,pendingReleases:i||o.mayGrantLate?o.pendingReleases:void 0,lock:this})}};var gi=class{#e;#t=new Map;#n=[];#r=0;constructor(e){this.#e=e}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#t.get(r)??{key:r,pollerCount:0,isReplacingPoller:!1,resting:new ee,graceEnds:[],graceFoundAtMs:Number.NEGATIVE_INFINITY};return this.#t.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#r<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#r++}removePoller(e){if(e.pollerCount--,this.#r--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling(e);e.isReplacingPoller=!1,e.pollerCount===0&&this.#t.delete(e.key)}}onFailure(e,t){e.graceEnds[t]=void 0}onGracePeriod(e,t,r){r!==e.graceEnds[t]&&(e.graceEnds[t]=r,e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#o(t).add(e.resting.toArray()))}onReconnect(e,t){this.#n[e]?.abandon(),this.#n[e]=void 0,this.#o(e).add(t)}#o(e){return this.#n[e]??=new Jl(e,this.#e.safeguards.limits.confirmations),this.#n[e]}},Jl=class{#e;#t;#n=new Set;#r=0;#o=e=>{e===this.#e&&--this.#r<=this.#t/2&&this.#s()};constructor(e,t){this.#t=t,this.#e=e}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}#s(){for(let e of this.#n){if(this.#r>=this.#t)return;this.#n.delete(e),e.confirm(this.#o)&&this.#r++}}};var Wn=class{resources;value;token;#e;#t;#n;#r=!1;constructor(e,{isNested:t=!1}={}){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t}get isGivenUp(){return this.#r||this.#e.state==="transferred"}get slot(){return this.#e.grant.claim.slot}get signal(){return this.#e.upkeep.watchSignal()}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.checkDeadline():0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.latestRound.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#s();this.#e.ensureValid()}async extend(e={}){let t=La(e);return this.ensureValid(),tn(this.#e,t)}release(){return this.#r=!0,this.#t?(this.#n??={wasHeld:this.#e.checkHeld(),verdicts:[]},Promise.resolve(this.#n)):this.#e.state==="abandoned"?this.#o():this.#e.release()}async transfer(e={}){if(this.#t)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");let t=La(e),{resources:r,value:o,token:s,slot:i,held:a}=this;if(a.grant.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");await tn(a,t),a.ensureValid(),a.markTransferred();let{prefix:l}=a.context.settings;return Bh({prefix:l,resources:r,value:o,token:s,ttlMs:a.grant.lease.ttlMs,slot:i})}async[Symbol.asyncDispose](){await this.release()}[rr](){return{...ho(this.#e),handle:this}}#o(){let e=this.#e,t=he.enclosing().map(({value:o})=>o),r=nn.listStartedAfter(e.sequenceNumber,t);return r.length===0?e.release():(Promise.all(r).then(()=>e.release()),Promise.resolve({wasHeld:!1,verdicts:[]}))}#s(){let e=this.#e.context.settings.world.nowMs();return new I({resources:this.resources,reason:"released",atMs:e})}};var ki=class{watcher;#e;#t;#n;#r=Number.NEGATIVE_INFINITY;constructor(e,t,r){this.watcher=new gi(e.context),this.#e=e,this.#t=t,this.#n=r}createLock(e,t,r){let{resources:o,options:s,asyncContext:i}=e,{turn:a,channels:l,attempts:c,waitedMs:d,wasUncontended:u}=r,{context:m}=this.#e,{maxHoldMs:f}=s,p={resources:o,channels:l,turn:a,maxHoldMs:f,wasUncontended:u,asyncContext:i,owner:this},y=new yi(m,t,p);return this.#t.addLock(y),m.reporter.grants.report(()=>{let{value:E,token:D}=y;return{kind:"grant",resources:o,value:E,token:D,attempts:c,waitedMs:d,validityMs:y.checkDeadline()}}),this.#o(t),this.#r>=t.lease.since.monotonicMs&&y.upkeep.ensureConfirmer().confirm(),s.renew&&y.upkeep.ensureNotifier().addListener(ii(y)),m.cancellations.isClosed?y.release().then(()=>Promise.reject(m.cancellations.createClosedError(o))):new Wn(y)}onEnd(e,t){let{turn:r}=e.params;this.#n.onLockEnded(e),this.#t.removeLock(e),this.#o(e.grant),(t!=="released"||!r.yieldsToOthers())&&r.leave()}onReleasePublished({params:e,grant:t},r){this.#e.releaseFeed.recordLocalRelease(e.channels,t.claim.resources,r),e.turn.leave()}onReconnect(e){this.#r=this.#e.context.settings.world.monotonicMs();let t=this.#t.listLocks().map(({upkeep:r})=>r.ensureConfirmer());this.watcher.onReconnect(e,t)}#o(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}};var bi=class{#e=new WeakMap;add(e,{permits:t=0,shared:r=!1}){this.#e.set(e.held,{outer:e,coverage:{resources:e.resources,permits:t,isShared:r}})}reenter({resources:e,options:t}){let{reentrant:r,permits:o,shared:s,ttlMs:i,minValidityMs:a,signal:l}=t,c=r?this.#t({resources:e,permits:o,isShared:s}):void 0;if(c===void 0)return;let d=new Wn(c,{isNested:!0});return c.checkDeadline()>=i-Cr(c.context,i)?Promise.resolve(d):tn(c,{ttlMs:i,minValidityMs:a,...l!==void 0&&{signal:l}}).then(()=>d)}#t(e){for(let t of he.enclosing()){let r=this.#e.get(t);if(r?.coverage.permits!==e.permits||r.outer.isGivenUp)continue;let{coverage:o}=r,s=e.resources.filter(i=>o.resources.includes(i));if(s.length!==0){if(s.length<e.resources.length)throw new RangeError(BR(s,e));if(o.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${s.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);return t.ensureValid(),t}}}};function BR(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}async function Qh(n,{resources:e,isTry:t,caller:r},o){let s,i=a=>({outcome:a===void 0?"refused":"granted",token:a?.token??0,attempts:r.attempts});return await n.span({operation:"acquire",resources:e,describe:i},()=>(s=o(),t?s.catch(Qr):s)),s}var HR=8,wi=class{#e;#t;#n;#r=0;#o=0;#s=0;#i=!1;#a=!0;constructor(e,t){this.#e=e,this.#t=t}get count(){return this.#r}get hasRechecksLeft(){return this.#o>0}allowRechecks(e){this.#o=e}spendRecheck(){return this.hasRechecksLeft?(this.#o--,!0):!1}needsMoreAnswers({rivalValues:{length:e},expectsAnswer:t}){let{quorum:r,settings:o}=this.#e;return e>0&&e<=r.mayBeSilent&&t&&o.world.isManual!==!0}get retriesAtOnce(){return this.#r===1&&!this.#a}get hasWonTieBreak(){return this.#r>0&&this.#i}recordRound(e,t){let r=t.find(({kind:s})=>s==="granted"||s==="held");this.#a=ec(t,"granted")>0;let o=r?.kind==="granted"||!this.#a;this.record(this.#l(e,t),e.lastAnswerMs,o)}record(e,t,r){this.#r=e?this.#r+1:0,this.#s=t,this.#i=r}extraDelayMs(){if(this.#r===0||this.#s===0)return 0;let e=this.#e.settings.world.random(),t=this.#i?(this.#r-1)*e:1.5+this.#r*e;return Math.min(t*this.#s,Q)}#l(e,t){let{quorum:r}=this.#e,[o,s]=[ec(t,"granted"),e.rivalValues];if(s.length===0)return o>0&&(ec(t,"lost")>0||C(r,o)&&!e.round.hasExceededBudget);let i=!un({reason:"refused",verdicts:t,quorum:r.votes});return o===0&&(s.length>r.mayBeSilent||i)?!1:!tc(r,s)&&!this.#c(e)}#c({rivalValues:e,lastAnswerMs:t}){let{settings:r}=this.#e,o=r.world.monotonicMs(),s=e.map(a=>{let{firstAtMs:l=o,count:c=0}=this.#n?.get(a)??{};return[a,{firstAtMs:l,count:c+1}]});this.#n=new Map(s);let i=r.spareAfterMs+_(r,this.#t)+2*t;return s.some(([,{firstAtMs:a,count:l}])=>o-a>i||l>=HR)}};function tc(n,e){return e.some(t=>C(n,e.filter(r=>r===t).length))}function ec(n,e){return n.filter(t=>t.kind===e).length}var jh=12,WR=10,Yh=3e4,vi=class{services;context;resources;keys;options;cancellation;splitVotes;attempts=0;unavailableReason="queued";#e;#t;#n;#r;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal,t.resources),this.splitVotes=new wi(this.context,t.options.ttlMs),this.#e=t.isCampaign??!1,this.#t=r??this.#i()}get waitedMs(){return this.#i()-this.#t}get verdicts(){return this.unavailableReason==="behind"?[]:this.#n?.verdicts??[]}isRefusedWithoutHolder(e){let t=this.unavailableReason==="refused"?this.#n?.rivalValues??[]:[],r=t.filter(o=>o!==""&&o!==e);return t.length>0&&!tc(this.context.quorum,r)}get mustRepeatSplitVote(){let{count:e}=this.splitVotes;return this.options.waitMs===0&&e>0&&e<=jh}remainingWaitMs(){if(X(this.context))return 0;let{waitMs:e,waitsOutGrace:t}=this.options,r=t?this.services.graceEndsAtMs-this.#t:0;return this.#t+Math.min(Math.max(r,0),Yh+e)+e-this.#i()}remainingReplyWaitMs(e){let t=e===void 0?0:this.#i()-e,r=this.options.awaitsSlowReplies?void 0:this.remainingWaitMs()+t;return q(this.context.settings,r)-t}timeUntilDeadlineMs(e=this.#n?.lease.since.monotonicMs){let t=Math.max(this.remainingReplyWaitMs(e),this.remainingWaitMs());return t<zt?0:t}async sleep(e,t){await S(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;if(this.splitVotes.retriesAtOnce)return 0;let t=this.splitVotes.count||this.attempts;return Rn(this.options.retry,t,()=>e.random())+this.splitVotes.extraDelayMs()}async pause({waker:e,expiriesMs:t,maxMs:r=Q,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=Pe(this.verdicts,i),l=t??(a>0?[a]:void 0),c=l===void 0?(this.splitVotes.count===0?o:void 0)??this.backoffMs():Math.min(...l,r)+s.world.random()*WR;await this.sleep(Math.min(c,this.remainingWaitMs()),e),a>0&&await this.services.outage.untilGracePoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(e){await this.services.outage.untilReconnected(this,()=>this.#s(this.#i(),e())),this.cancellation.throwIfCancelled()}recordRound(e){let t=e.isWon?[]:e.verdicts;if(this.#n=e,this.services.outage.recordAttempt(t),e.reportRound(this.resources,++this.attempts),e.isWon)return;let r=s=>t.some(i=>i.kind===s);this.unavailableReason=e.round.hasExceededBudget&&!r("held")?"too-late":"refused",this.splitVotes.recordRound(e,t);let o=Pe(t,this.context.quorum);o>0&&o<=Yh&&(this.services.graceEndsAtMs=this.#i()+o),!this.cancellation.isCancelled&&this.remainingWaitMs()>0&&this.#s(e.lease.since.monotonicMs)}forgetRound(){this.#n=void 0,this.unavailableReason="queued"}describeHolder(){return this.#n?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#n?.isWon))return un({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:e}createError(e){let{context:t,resources:r,attempts:o}=this,s=X(t),i=e?.outage,a=i??this.#n?.verdicts??[],l={reason:s||i!==void 0?"refused":this.unavailableReason,verdicts:s?Is(t,a):a,quorum:t.quorum.votes,isSplit:this.splitVotes.count>jh&&this.options.waitMs===0},c=e?.holder??this.describeHolder(),d=un(l)?{advice:this.#o(c)?[vh]:[]}:{advice:Rh(l.verdicts,t,t.batchers.map(({instance:u})=>u)),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)};return new x({...l,resources:r,attempts:o,holder:c,...d})}leaveNothingBehind(){let e=this.attempts===1&&!this.verdicts.some(({kind:t})=>t==="granted");this.options.waitMs===0&&e&&!this.cancellation.isCancelled||(this.#n?.isWon===!1&&this.#n.cancel(),at(this.context))}reportRefusal(e){this.#e&&e instanceof x&&e.isContention||this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,reason:e instanceof x&&!e.isClosing?e.reason:"aborted",attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof x?e.verdicts:this.#n?.verdicts??[]}))}#o(e){return!this.options.reentrant||this.unavailableReason==="queued"||e===void 0?!1:xc(e,this.context.settings.processLabel)}#s(e,t){let r=this.unavailableReason==="too-late"?this.verdicts:t?.outage??this.describeOutage();r===void 0?this.#r=void 0:this.services.outage.warnIfLong(this.#r??=e,r,()=>this.createError(t))}#i(){return this.context.settings.world.monotonicMs()}};var Ri=class{context;registry;reentrantLocks=new bi;#e;#t;#n;#r=new oi;constructor(e,t,r){this.context=e.context,this.registry=new ki(e,t,r),this.#e=e,this.#t=t,this.#n=r}acquireValidated(e){return new Promise(t=>this.acquire(e,t))}acquire(e,t){let{throttle:r,cancellations:o,settings:s}=this.context;if(this.#n.assertAdmitted(e.resources),e.asyncContext.observedCall?.defer(this,e,t))return;if(!r.isFull){this.#o(e,t);return}let{waitMs:i,awaitsSlowReplies:a,waitsOutGrace:l,signal:c}=e.options,d=o.forSignal(c,e.resources),u=!a&&!l,m=u?{...e,calledAtMs:s.world.monotonicMs()}:e,f=()=>{d.throwIfCancelled(),this.#o(m,t)};this.#t.addAcquisition(),r.whenEntered(d,u?i:void 0).then(f).catch(p=>t(Promise.reject(p))).then(()=>{r.leave(),this.#t.removeAcquisition()})}runGeneralPath(e,t){let{resources:r,isTry:o=!1,calledAtMs:s=t?.lost?.lease.since.monotonicMs}=e,i=new vi(this.#e,e,s),a=async()=>{this.#t.addAcquisition();try{let c=this.#r.create(i,e,t?.turn),d=await Uh(i,c,t?.lost),[{attempts:u,waitedMs:m},{turn:f,channels:p}]=[i,c],y=t!==void 0&&u===1;return this.registry.createLock(e,d,{turn:f,channels:p,attempts:u,waitedMs:m,wasUncontended:y})}finally{this.#t.removeAcquisition()}},{reporter:l}=this.context;return l.hasSpans?Qh(l,{resources:r,isTry:o,caller:i},a):a()}#o(e,t){let r=Gh(this.#e,e),{rounds:o,grants:s}=this.context.reporter;if(r===void 0||o.hasListeners||s.hasListeners){t(this.reentrantLocks.reenter(e)??this.runGeneralPath(e,r&&{turn:r}));return}let i=Kh(this.context,e);this.#t.addAcquisition(),i.start(()=>{if(i.isWon){i.reportRound(e.resources,1);let a=[e.keys[0].channel],l={turn:r,channels:a,attempts:1,waitedMs:i.tookMs,wasUncontended:!0};t(this.registry.createLock(e,i,l)),this.#t.removeAcquisition()}else t(Promise.resolve().then(()=>this.runGeneralPath(e,{turn:r,lost:i}))),Promise.resolve().then(()=>this.#t.removeAcquisition())})}};var Si=class{#e=0;#t=new ee;#n=new ee;#r=new Set;#o=[];get acquisitionCount(){return this.#e}get lockCount(){return this.#t.size}get callbackCount(){return this.#n.size}listLocks(){return this.#t.toArray()}listLocksOfCallbacks(){return this.#n.toArray().map(({held:e})=>e)}addAcquisition(){this.#e++}removeAcquisition(){this.#e--,this.#s()}addLock(e){e.ownerLink=this.#t.add(e)}removeLock(e){e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#s()}addCallback(e){return this.#n.add({held:e,sequenceNumber:nn.nextSequenceNumber(),result:void 0})}abandonCallbacks(){for(let{held:e,sequenceNumber:t,result:r}of this.#n.toArray())r!==void 0&&nn.add(t,e.value,r)}removeCallback(e){this.#r.delete(e.value),this.#n.remove(e),this.#s()}markAsClosing(e){let t=this.#n.toArray().filter(({held:r})=>e.includes(r));for(let r of t)this.#r.add(r);return t.length>0}areAllCallbacksClosing(){return this.#r.size===this.#n.size}hasLockWithoutCallback(){if(this.#t.size>this.#n.size)return!0;let e=new Set(this.listLocksOfCallbacks());return this.listLocks().some(t=>!e.has(t))}until(e){let t=new we;return this.#o.push({isMet:e,latch:t}),this.#s(),t.whenOpen}#s(){for(let{isMet:e,latch:t}of this.#o)e()&&t.open()}};var Ei=class{#e;#t=new we;constructor(e,t,r){this.#e=e,this.shortenTo(t),r.then(()=>this.#t.open())}get whenFinished(){return this.#t.whenOpen}shortenTo(e){S(this.#e,e,void 0,ve(this.whenFinished)).then(()=>this.#t.open())}};var Xh=1e4,nc=5,Ci=class{elections=new Set;#e;#t;#n={kind:"open"};#r={};#o=Xh;#s;#i=[];constructor(e,t){this.#e=e,this.#t=t}get isDraining(){return this.#r.drainMs!==void 0}assertAdmitted(e){if(this.isDraining&&he.enclosing().length===0)throw this.createRefusal(e)}createRefusal(e){let t=this.#e.context.quorum.votes;return new x({resources:e,reason:"refused",verdicts:[],quorum:t,attempts:0,isClosing:!0})}onLockEnded(e){this.#n.kind!=="open"&&this.#i.push(e)}async close(e){if(this.#n.kind==="open"){this.#r=e,this.#o=e.timeoutMs??Xh;let t=r=>{};this.#s=new Promise(r=>t=r),t(this.#l(e))}else this.#a(e);if(!this.#t.markAsClosing(he.enclosing()))return this.#s;await Promise.race([this.#s,this.#t.until(()=>this.#h())])}#a({drainMs:e,timeoutMs:t=Number.POSITIVE_INFINITY}){let r=this.#n;if(r.kind==="draining"){this.#o=Math.min(this.#o,t),e!==void 0&&r.limit.shortenTo(e);return}let o=(e??0)+t;r.kind!=="stopping"||o>=this.#o||(e!==void 0&&(this.#r={...this.#r,drainMs:e}),r.limit.shortenTo(o))}async#l({drainMs:e}){e!==void 0&&await this.#c(e);let t=this.#d();this.#f&&await t,await this.#u(),this.#n={kind:"closed"}}#c(e){let t=this.#p(e,()=>this.#t.acquisitionCount===0&&!this.#f);this.#n={kind:"draining",limit:t};for(let r of[...this.elections])r();return t.whenFinished}#d(){let{context:e,recovery:t}=this.#e,r=this.#p(this.#o,()=>!this.#f);if(this.#n={kind:"stopping",limit:r},e.cancellations.close(this.isDraining?o=>this.createRefusal(o):void 0),e.sharedTimer.cancelAll(),t.close(),this.#f)for(let o of this.#t.listLocks())o.askHolderToStop("is about to be released: close() was called");return r.whenFinished}async#u(){this.#n={kind:"releasing"},this.#e.context.renewalCancellations.close(),this.isDraining&&this.#t.abandonCallbacks(),this.#k();let e=[...this.#t.listLocks(),...this.#i];await Promise.all(e.filter(t=>t.isReleased||!this.isDraining).map(t=>t.release())),await this.#g()}get#m(){return this.isDraining||this.#r.waitForLocks===!0}get#f(){return this.#t.callbackCount>0||this.#m&&this.#t.lockCount>0}#h(){return this.#t.areAllCallbacksClosing()&&!(this.#m&&this.#t.hasLockWithoutCallback())}#k(){let t=(this.#m?this.#t.listLocks():this.#t.listLocksOfCallbacks()).filter(i=>i.checkHeld());if(t.length===0)return;let r=[...new Set(t.flatMap(({resources:i})=>i))],o=r.length>nc?` and ${r.length-nc} more`:"",s=this.isDraining?"The lock is left to expire. Exit now, or another process may start the same work beside it.":"The lock is released, so another process may start the same work beside it. Use close({ drainMs }) instead.";if(Re(this.#e.context.settings.world)||ue("TIDELOCK_SHUTDOWN",`close() timed out while work was still running under the lock on ${r.slice(0,nc).join(", ")}${o}. ${s}`),this.isDraining)for(let i of t)i.checkHeld()&&i.abandon("was left to expire: close() timed out")}async#g(){let{context:e,cleanUps:t,recovery:r,releaseFeed:o}=this.#e,{sharedTimer:s,endOfTick:i,endOfTurn:a,batchers:l,settings:c}=e,d=t.size>0?_(c,c.ttlMs):0;await S(c.world,d,void 0,ve(Promise.all(t))),o.close(),s.fireAll(),await Promise.all([i.whenDrained(),a.whenDrained()]),r.stopRequests(),await Promise.all(l.map(u=>u.close())),s.stopIfIdle()}#p(e,t){return new Ei(this.#e.context.settings.world,e,this.#t.until(t))}};function rc(n){return n+99*Math.max(0,n-17e11)}function zh(n,e){if(n.every(rn))return UR(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[GR(n,o,r.marker)??KR(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=$R(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,rc(i)),untilMs:i}]})}function rn(n){return n.kind==="amnesiac"}function UR(n,e){if(!oc(n,e))return[];let t=n.map(({marker:o})=>o),r=rc(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function oc(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&rn(o)&&o.marker===t})}function GR(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function KR(n,e){return{instance:n,step:"quarantine",durationMs:e}}function $R(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=ze(e.quorum)||t("voting")+t("unrecovered")>=e.quorum.votes?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function Zh(n){switch(n.step){case"bootstrap":return[n.step,String(n.initialCounter),n.markers.join(" ")];case"quarantine":return[n.step,"0",String(n.durationMs)];case"recover":return[n.step,String(n.initialCounter),String(n.untilMs)]}}function sc(n){if(k(n))return{kind:"silent",error:n.message};if(!Array.isArray(n))return{kind:"silent"};let[e,t]=[H(n[1]),H(n[2])];switch(T(n[0])){case"voting":return Number.isFinite(e)?{kind:"voting",high:e,bootstrapMarkers:n.slice(2).map(r=>T(r)??"")}:{kind:"silent"};case"amnesiac":return Number.isFinite(e)?{kind:"amnesiac",nowMs:e,marker:T(n[2])??""}:{kind:"silent"};case"quarantined":return{kind:"quarantined",remainingMs:e,high:t};case"unrecovered":return Number.isFinite(e+t)?{kind:"unrecovered",untilMs:e,high:t}:{kind:"silent"};default:return{kind:"silent"}}}var Jh=250,ep=9,xi=class{#e;#t=new Map;#n=new Set;#r=!1;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(QR))return tp;let s=this.#s(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?tp:(s.runningRecovery=this.#i(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#s(e),s=`no answer within ${q(r,0)} ms`,i=o.some(rn)&&o.every(l=>rn(l)||l.kind==="silent"),a=o.flatMap((l,c)=>{if(l.kind!=="silent")return[];let{instance:d}=t[c];return[`${d.name}: ${d.connectionError?.()?.message??l.error??s}`]});return i?a:[]}rejoinAfter(e,t){let{settings:r,batchers:o,cancellations:s}=this.#e;if(o.length===1||s.isClosed)return;let i=this.#s(e),a=async()=>{i.graceEndTimer=void 0;let l=await this.#a(i,e);this.#o(e,l),await this.recover(l,e)};i.graceEndTimer??=r.world.setTimer(()=>{a()},t+Jh*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:l})=>l))return;let i=s.restartRecordKeyFor(""),a=[o.world.randomName(ep)];s.send({script:"inspect",keys:[],args:a,firstKey:i},l=>{let c=sc(l);rn(c)&&this.recover([c],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}stopRequests(){this.#r=!0;for(let e of this.#n)e()}#o(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.rejoinAfter(e,Math.min(...r))}#s(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#i(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,l=await this.#a(e,r);l.every(rn)&&!oc(l,a)&&(a=l,l=await this.#a(e,r));let c=zh(l,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:f=>{let p=t[f];return p?.kind==="unrecovered"?p.untilMs:void 0}});await Promise.all(c.map(f=>this.#l(f.instance,r,"admit",Zh(f)))),c.some(({step:f})=>f==="quarantine")&&this.rejoinAfter(r,s.graceMs);let u=l.some(({kind:f},p)=>f==="voting"&&a[p]?.kind==="amnesiac")||c.some(({step:f})=>f!=="quarantine"),m=Jh*(.5+i.world.random());return e.nextReadAtMs=u?0:i.world.monotonicMs()+m,u}async#a(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(ep),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},l=r.map(async(d,u)=>{let m=sc(await this.#l(u,t,"inspect",[`${s}.${u}`]));i[u]=m,m.kind==="voting"&&a()}),c;return await new Promise(d=>{let u=_(o,o.maxTtlMs);a=()=>{c??=o.world.setTimer(()=>d(void 0),u,{keepsAlive:!0})},Promise.all(l).then(d)}),a=()=>{},c?.cancel(),e.lastStates=i.map((d,u)=>{let m=e.lastStates[u];return d.kind==="silent"&&m!==void 0&&m.kind!=="silent"?m:d}),[...i]}#l(e,t,r,o){let{batchers:s,settings:i}=this.#e;if(this.#r)return Promise.resolve(void 0);let a=s[e],l={script:r,keys:[],args:o,firstKey:a.restartRecordKeyFor(t)};return new Promise(c=>{let u=a.instance.connectionError?.()!==void 0?_(i,i.maxTtlMs):q(i,0),m=p=>{f.cancel(),this.#n.delete(m),c(p)},f=i.world.setTimer(()=>m(),u,{keepsAlive:!0});this.#n.add(m),a.send(l,m)})}};function QR({kind:n}){return n==="amnesiac"||n==="unrecovered"}var tp=Promise.resolve(!1);var jR=100,np=1e4,YR=4e4,Ti=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;#o;constructor(e){this.#e=e}async untilReconnected(e,t){let{cancellation:r}=e;for(;Nt(this.#e)&&e.remainingWaitMs()>0&&!r.isCancelled;){t?.();for(let o of this.#e.batchers)o.probeWhileReconnecting();await this.#s(Math.min(e.remainingWaitMs(),Q),r)}}async untilGracePoll(e){let{cancellation:t}=e;for(;e.remainingWaitMs()>0&&!t.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=jR){this.#r=r;return}await this.#s(Math.min(e.remainingWaitMs(),this.#n-r,Q),t)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:Pe(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}warnIfLong(e,t,r){let{quorum:o,settings:s}=this.#e,i=s.world.monotonicMs(),a=this.#o!==void 0&&e<=this.#o+np,l=dt(t,o)>0?YR:np;if(!a&&i-e<l||(this.#o=i,a||Re(s.world)))return;let c=Math.round((i-e)/1e3);ue("TIDELOCK_OUTAGE",`A lock call is still waiting for Redis after ${c} s: ${r().message}`)}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#s(e,t){return S(this.#e.settings.world,e,t,this)}};var Mi=class{#e;#t;#n;#r=new Set;#o=new Map;#s=new Set;#i;totalListenersAdded=0;#a=!1;constructor(e,t,r){this.#i=r,this.#t=e,this.#n=t,this.#e=e.batchers.map(o=>this.#c(o,0))}whenReady(e){let t=this.#e,r=new Promise(o=>{for(let s of t)s.then(()=>this.isOpen&&o())});return Promise.race([Promise.all(t),Promise.all([r,...e.map(o=>t[o])])])}get isOpen(){return this.#o.size>=this.#t.quorum.votes}isConfirmedBy(e){return this.#o.has(e)}get hasListeners(){return this.#r.size>0}add(e){this.totalListenersAdded++,this.#r.add(e)}remove(e){this.#r.delete(e)}#l(e,t){this.#r.size===0&&this.#i?.(e,t,this.#n);for(let r of this.#r)r.onMessage(e,t,this.#n)}close(){this.#a=!0;for(let e of this.#s)e.cancel();for(let e of this.#o.values())e();this.#o.clear()}async#c(e,t){let[r,o]=[!1,!1],s=this.#t.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#o.delete(s)&&this.#d(e,0))},a=await e.subscribe(this.#n,l=>this.#l(l,s),i);if(this.#a)return a?.();if(a===void 0||o)return this.#d(e,t+1);if(r=!0,this.#o.set(s,a),t>0)for(let l of this.#r)l.onMissedMessages()}#d(e,t){if(this.#a||e.instance.subscribe===void 0)return;let{world:r}=this.#t.settings,o=Math.min(100*2**Math.min(t,10),5e3),s=r.setTimer(()=>{this.#s.delete(s),this.#c(e,Math.max(t,1))},o*(.5+r.random()/2));this.#s.add(s)}};var rp=5e3,XR=3,zR=256,ZR=6e4,JR=500,_i=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return this.#t.get(e)?.isOpen??!1}has(e){return this.#t.has(e)}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+XR-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async(a,l=[])=>{if(i())return;let c=Math.min(_(o,a),q(o,0));await S(o.world,c,void 0,ve(Promise.all(s.map(d=>d.whenReady(l)))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{Z(r,"held")&&r.includes("unheard")&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=zR&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#l(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let l=o>s+i+rp?JR:Math.min(2*i,ZR);this.#o.set(e,{atMs:o,pauseMs:l}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new Mi(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#l(e):this.#a(e)},rp);this.#n.set(e,o)}#l(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var eS=1024,Oi=class{#e;#t=new Map;#n=0;constructor(e=eS){this.#e=e}add(e,t){if(this.#t.set(Gr(t),e),this.#t.size<=this.#e)return;let[r=0]=this.#t.keys();this.#t.delete(r),this.#n=Math.max(this.#n,r)}delete(e){this.#t.delete(Gr(e))}mayContain(e,t){let r=Gr(t);return r<=this.#n||this.#t.get(r)===e}};var Vt=class{context;work=new Si;shutdown;#e;#t;#n=()=>{let{cancellations:e}=this.context;e.hasWaitingCalls&&X(this.context)&&e.interrupt()};constructor(e,t={},r={},o={naming:"prefixed"}){let s=sh(e,t,r,{layout:o,onReconnect:i=>this.#o(i),onGracePeriod:(i,a)=>this.#e.recovery.rejoinAfter(i,a),isInUse:()=>this.#s(),onReachable:()=>this.#e.outage.wakeAll()});this.context=s;for(let i of e)i.onClosed?.(this.#n);this.#e={context:s,clientId:s.values.clientId,recovery:new xi(s),releaseFeed:new _i(s),localQueue:new Gs,outage:new Ti(s),onOrphanedGrant:(i,a,l)=>this.#i(i,a,l),unreleasedLocks:new Oi,cleanUps:new Set,olderClientSeenAtMs:Number.NEGATIVE_INFINITY,graceEndsAtMs:Number.NEGATIVE_INFINITY},this.shutdown=new Ci(this.#e,this.work),this.#t=new Ri(this.#e,this.work,this.shutdown)}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters(this.work.lockCount)}findHeld(e){return this.work.listLocks().find(t=>t.value===e)}acquire(e,t={}){return new Promise(r=>this.#t.acquire(en(this.context,e,t),r))}acquireValidated(e){return this.#t.acquireValidated(e)}async tryAcquire(e,t={}){let r={...en(this.context,e,{...t,waitMs:0}),isTry:!0};return this.acquireValidated(r).catch(Qr)}async using(e,t,r){return await this.#r(await this.acquire(e,t),t,Hn(r))}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#r(o,t,Hn(r))}}async campaign(e,t,r){let o={...en(this.context,e,t),isTry:!0,isCampaign:!0};return this.#r(await this.acquireValidated(o),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=Hh(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=en(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:l,slot:c}=o;this.shutdown.assertAdmitted(l);let d=c===void 0?i.keys:[Ze(a,l[0],c)];return this.#t.runGeneralPath({...i,keys:d,transferTicket:o})}async usingAdopted(e,t,r){return this.#r(await this.adopt(e,{...t,renew:!1}),{renew:!1},Hn(r))}close(e={}){return this.shutdown.close(e)}async#r(e,t,r){let{renew:o}=this.context.settings,{held:s}=e;t.reentrant===!0&&!e.isNested&&this.#t.reentrantLocks.add(e,t);let i=this.work.addCallback(s),a=(t.renew??o)&&!e.isNested?void 0:ii(s);try{return await Ah(e,()=>i.value.result=r(e))}finally{a?.();try{s.state!=="abandoned"&&await(e.isNested?e:s).release()}finally{this.work.removeCallback(i)}}}#o(e){this.#t.registry.onReconnect(e),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e),this.context.overlapCheck?.onReconnect()}#s(){let{cancellations:e,sharedTimer:t}=this.context;return this.work.lockCount>0||e.hasWaitingCalls||t.hasOperations}#i(e,t,r){let o=pt(t)?.value;o===void 0||this.#e.unreleasedLocks.mayContain(e.lock,o)||qt(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}};var nS=256,Lr=class{#e;#t;#n=new tS;#r=new Map;#o={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0};#s;constructor(e,t){this.#e=e,this.#t=t}get quorum(){return Qn(this.#e.length,this.#t.tolerate,this.#t.quorum)}get instances(){return this.#e.map(({name:e})=>e)}get counters(){let e={...this.#o};for(let{counters:t}of this.#r.keys())op(e,t);return e}run(e){let t=this.#n.getStore();if(t!==void 0)return e(t);this.#i();let r=new Vt(this.#e,this.#t);this.#s!==void 0&&r.close(this.#s);let o=this.#n.run(r,e,r);return this.#r.set(r,"running"),o instanceof Promise?o.finally(()=>this.#r.has(r)&&this.#r.set(r,"finished")):o}async close(e){this.#s??=e,this.#i(),await Promise.all([...this.#r.keys()].map(t=>t.close(e)))}#i(){for(let[e,t]of this.#r){let{counters:r}=e;(t==="running"||r.held>0)&&this.#r.size<nS||(this.#r.delete(e),op(this.#o,{...r,held:0}))}}};function op(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var ic=["ttlMs","label","maxHoldMs","signal"],ac=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(To)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=Cd(t).world??um(t.clock)??os(e),o=rs(e).map((i,a)=>t.clock===void 0||i===e[a]?i:mm(i,t.clock,e.length)),s=be()?Lr:Vt;this.#e=new s(o,r===void 0?t:{...t,world:r})}#t(e){return this.#e instanceof Lr?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,...t){try{return this.#t(r=>r.acquire(e,dr(xn.acquire,t,r.context.settings)))}catch(r){return Promise.reject(r)}}async tryAcquire(e,...t){return this.#t(r=>r.tryAcquire(e,dr(xn.tryAcquire,t,r.context.settings)))}async using(e,...t){let r=Pr("using",t.pop());return await this.#t(o=>o.using(e,dr(xn.using,t,o.context.settings),r))}async tryUsing(e,...t){let r=Pr("tryUsing",t.pop());return this.#t(o=>{let s=dr(xn.tryUsing,t,o.context.settings);return o.tryUsing(e,s,r)})}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return bt(t,["periodMs","waitMs",...ic],"runOnce"),this.#t(o=>Fh(o,Ai(e),t,Pr("runOnce",r)))}elect(e,t,r={}){return bt(r,["onError",...ic],"elect"),this.#t(o=>new li(o,Ai(e),Pr("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:bt(r,["waitMs","renew",...ic],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.adopt(e,s)):(Aa(xn.adopt,s),this.#t(a=>a.usingAdopted(e,s,Pr("adopt",i))))}async inspect(e,t={}){return this.#t(r=>Lh(r,Ai(e),bt(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Ph(r,Ai(e),bt(t,["token","slot"],"forceRelease")))}async close(e){xd(e);let{drainMs:t,timeoutMs:r,waitForLocks:o}=e??{};await this.#e.close({...t!==void 0&&{drainMs:P("drainMs",t,0,ne)},...r!==void 0&&{timeoutMs:P("timeoutMs",r,0,ne)},waitForLocks:o===!0})}[lr](e){return this.#t(t=>e(fd(t)))}async[Symbol.asyncDispose](){await this.close()}};function rS(n,e={}){return new ls(n,e)}function Pr(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function Ai(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}var uc={};wp(uc,{ExecutionError:()=>Ie,LockError:()=>Li,ResourceLockedError:()=>Un,UnconfirmedReleaseError:()=>on,createAlreadyExpiredError:()=>qr,createNoQuorumError:()=>Nr,describeGrace:()=>dc,statsOf:()=>Vr,toLockError:()=>cc});var ip=Symbol.for("nodejs.util.inspect.custom"),sp="[Redis client]",oS={value(){return this instanceof Map?Array.from(this.values(),n=>[sp,n]):Array.from(this,()=>sp)}};function lc(n){return Object.defineProperty(n,ip,oS)}function Ir(n,e,{enumerable:t}){let r=Reflect.get(n,e);Object.defineProperty(n,e,{enumerable:t,get:()=>r,set:o=>{r=o}})}var sS={value(){return{...this}}};function ap(n){for(let e of["votesFor","votesAgainst"])lc(n[e]),Ir(n,e,{enumerable:!0});return Object.defineProperty(n,ip,sS)}var Un=class n extends Error{static{ke(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},Ie=class n extends Error{static{ke(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t,Ir(this,"attempts",{enumerable:!0})}},Li=class n extends Error{static{ke(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},on=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedRelease"}},iS="The operation was unable to achieve a quorum during its retry window.",lp=new WeakMap;function Nr(n,e,t=""){let r=new Ie(iS+t,n.map(o=>Promise.resolve(o)),e===void 0?void 0:{cause:e});return t!==""&&lp.set(r,t),r}function cc(n,e){return new Li(e+(lp.get(n)??""),n.attempts.length,{cause:n})}function dc(n,e){let t=Pe(n,e.quorum);if(t===0)return"";let r=Kl(n,t);return r!==void 0?` ${r}.`:` Redis has restarted or failed over, and grants no locks during a grace period, for ${Math.ceil(t/1e3)} s more. ${$l(e)}.`}function qr(n){return new Ie("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function Vr(n,e,t){let r=new Set,o=new Map;for(let s=0;s<e.length;s++){let i=e[s],a=n[s],l=aS(i,t);l!==void 0?o.set(a,l):(i.kind==="granted"||i.kind==="released")&&r.add(a)}return ap({membershipSize:n.length,quorumSize:Math.floor(n.length/2)+1,votesFor:r,votesAgainst:o})}function aS(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new Un(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${jn(n)}`)}}var mc=Symbol("viewLock"),Pi=class{expiration;#e;#t;#n;constructor(e,t){this.expiration=Math.floor(e.holder.deadline.expiresAtMs),this.#e=e,this.#t=t}get heldLock(){return this.#e}get attempts(){return this.#n??=this.#t()}},Ne=Symbol("grant"),ce=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new Ft(e,t,r,o,s);if(a===void 0){this.token=sn(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[Ne]=a,Object.defineProperty(this,"attempts",lS),Object.defineProperty(this,"expiration",cS)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}[rr](){return this.redlock?.[mc]?.(Fr(this)?Ii(this.redlock,this):this)}},lS={enumerable:!0,configurable:!0,get(){return this[Ne].attempts}},cS={enumerable:!0,configurable:!0,get(){let n=this[Ne],e=n.heldLock.checkDeadline(),t=n.heldLock.context.settings.world.nowMs();return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[Ne].expiration=n}};function sn(n){let[,e,t]=/^(.+@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var Ft=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new ce(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return fc(this.redlock,this,e,t)}};Object.setPrototypeOf(Ft.prototype,ce.prototype);function Fr(n){return"resource"in n&&!("resources"in n)}function Ii(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof ce&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new ce(n,s,r,[],o)}function fc(n,e,t,r){let o=`resource "${e.resource}"`,s=Ni(n.extend(Ii(n,e),Number(t)),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return Dr(s.then(i),r)}function Ni(n,e){return n.catch(t=>{throw t instanceof Ie?cc(t,e(t.attempts.length)):t})}function Dr(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}import{EventEmitter as MS}from"node:events";var cp=6e4,uS=1e3,qi=class{#e;#t;#n;#r;#o=_r;constructor({context:e,outage:t},r){let o=Math.max(...e.batchers.map(({instance:s})=>s.maxQueueMs?.()??cp));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(o&&o*r,cp)}covers(e){let t=dt(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=dt(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),uS);t<=_r&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await S(this.#n,r+_r*this.#n.random(),o);let s=()=>X(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingWaitMs:s})}};var mS=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500});function dp(n){let{tidelockPrefix:e}=n??{};e!==void 0&&er("tidelockPrefix",e);let t={...Gn(mS,n),...e!==void 0&&{tidelockPrefix:e}},r=n?.db;return r===void 0?t:{...t,db:Number.isInteger(r)&&r>=0&&r<=15?r:0}}function Gn(n,e){if(e==null||e===n)return n;let t=(i,a)=>typeof i=="number"?i:a,{restart:r=n.restart,quarantineNewServers:o=n.quarantineNewServers,label:s=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:t(e.retryDelay,n.retryDelay),retryJitter:t(e.retryJitter,n.retryJitter),automaticExtensionThreshold:t(e.automaticExtensionThreshold,n.automaticExtensionThreshold),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...r!==void 0&&{restart:r},...o!==void 0&&{quarantineNewServers:o},...typeof s=="string"&&{label:s}}}function Dt({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function up({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function mp({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var fS=10,Vi=class extends ee{},Fi=class{#e;#t;#n;#r;#o;#s;#i=[];#a;#l=!1;#c=0;#d=0;#u=0;#m=0;#f;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(Di(e),this.#s.length===0)return this.#L("",e,t);if(this.#t.isCrossSlot(this.#s))throw Nr([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=Dt(this.#r);this.#m=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#h();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.leaveLocalQueue();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#l&&this.#S(Math.min(this.#R(),r)),i.grant.hasRefusal&&this.#P(i),this.#M(i,t)}catch(i){if(!(i instanceof x))throw i;let a=await this.#k(i,s,o);if(a===void 0)throw await this.#b(i,e);s=a}}async#h(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#f=void 0,this.#m=this.#n.monotonicMs();return}this.onRefusal(e);let[t,{votes:r}]=[this.#s,this.#t.locks.quorum];throw new x({resources:t,reason:"refused",verdicts:e,quorum:r,attempts:1})}async#k(e,t,r){if(this.#p)return;if(this.#E(e.verdicts))return await this.#f?.untilNextAttempt(e.verdicts),this.#m=this.#n.monotonicMs(),r;let o=Dt(this.#r);if(e.isContention){let s=Math.max(this.#m,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>zt&&this.#c<=o?s:t===0?void 0:0}if(this.#g(e.verdicts)&&this.#u++<fS&&(this.#f=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#m=this.#n.monotonicMs(),r;if(!(this.#c>o||++this.#d>o))return t===0&&await this.#y(),0}#g(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&r+t("granted","released")>=this.#t.locks.quorum.votes}get#p(){return X(this.#t.locks.context)}async#y(){this.#p||await S(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#b(e,t){this.#S(Dt(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=dc(e.verdicts,this.#t.locks.context);return Nr(this.#i,e,r)}#E(e){let{context:t}=this.#t.locks;return dt(e,t.quorum)===0?!1:(this.#f??=new qi(this.#t.locks,Dt(this.#r)+1),this.#f.covers(e))}get meanDelayMs(){return mp(this.#r)}delayMs(){return up(this.#r,this.#n.random())}onRefusal(e){if(this.#l=this.#E(e),this.#l){this.#m=this.#n.monotonicMs();return}this.#g(e)||this.#c++,this.#a=this.#_(e),this.#S(Math.min(this.#R(),Dt(this.#r)))}#R(){let e=Math.floor((this.#n.monotonicMs()-this.#m)/this.meanDelayMs);return this.#a===void 0?e:e+1}#S(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#a??this.#w();for(;this.#i.length<e;)this.#i.push(t)}#w(){let{clients:e,locks:t}=this.#t,r=t.instances.map(o=>({instance:o,kind:"lost"}));return Vr(e,r,this.#s.length)}async extend(e,t){Di(t);let r=this.#x(e);for(let o=Dt(this.#r);;){if(e.expiration<this.#n.nowMs())throw qr(r?.lossRecord?.loss);try{let s=this.#T(e,r,t);at(this.#t.locks.context);let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof x||s instanceof I))throw s;if(this.#A(s.verdicts),this.#g(s.verdicts)||o--,s instanceof I||o<0||this.#p)throw this.#O(s);await this.#y()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#x(e),s=o!==void 0&&!o.isReleased,i=s?o.holder.deadline.expiresAtMs:e.expiration;e.expiration=0;let a=s?o.release():this.#C(e);at(this.#t.locks.context);let l=t.add(a),c;try{c=await a}finally{t.remove(l)}let{wasHeld:d,verdicts:u}=c;if(d)return{attempts:[Promise.resolve(this.#_(u))],start:r};let m=r<i&&(!s||o.lossRecord?.reason==="released"),f=u.filter(({kind:p})=>p==="gone").length;if(!m||f>=ze(this.#t.locks.quorum))throw this.#A(u),this.#O();return this.#v(e,{start:r,expiration:i},u)}async#v(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+q(s),r),l=Dt(this.#r);for(let c=o;;{verdicts:c}=await this.#C(e)){let d=c.map(m=>m.kind==="gone"?{...m,kind:"released"}:m);if(d.filter(({kind:m})=>m==="released").length>=i.votes)return{attempts:[...this.#i,this.#_(d)].map(f=>Promise.resolve(f)),start:t};if(this.#A(d),this.#n.nowMs()>=a||this.#p||!this.#g(d)&&l--<=0)throw this.#O(new on(this.#s));await this.#y()}}async#C({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#T(e,t,r){if(t!==void 0)return await Yl(t,r),this.#M(t,e.settings);if(this.#s.length===0)return this.#L(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,sn(e.value).value,r),a=Math.floor(new Dn(this.#n,s).expiresAtMs);if(o)return new ce(this.#e,this.#o,e.value,[],a,e.settings);let[l,{quorum:c}]=[this.#s,this.#t.locks];throw i.filter(({kind:d})=>d==="lost").length>=ze(c)?new I({resources:l,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new x({resources:l,reason:"refused",verdicts:i,quorum:c.votes,attempts:1,action:"extend"})}#x(e){let t=e[Ne]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(sn(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#M(e,t){let r=()=>{let s=Vr(this.#t.clients,e.latestRound.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},o=new Pi(e,r);return new ce(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#L(e,t,r){let o=t-Cr(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new ce(this.#e,this.#o,e,[],s,r)}#A(e){let t=this.#_(e);this.#r.retryCount!==-1&&this.#i.push(t)}#P(e){try{this.#_(e.latestRound.verdicts)}catch(t){throw e.release(),t}}#_(e){let t=Vr(this.#t.clients,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof Un||this.#e.emit("clientError",r);return t}#O(e){return Nr(this.#i,e)}};function Di(n){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<Me)throw new Ie(`Duration must be at least ${Me} milliseconds, got ${n}.`,[])}var fp=8,hS=32,pS="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",Bi=class{#e;#t=new Set;#n="verifying-names";constructor(e){this.#e=e}isNeeded(e){return this.#n==="passed"||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{grant:s,resources:i}=t,a=this.#n==="verifying-names"&&this.#t.size===fp;a&&(this.#n="probing");let l=Array.from({length:a?hS:0},()=>r.prefix+r.world.randomName(8)),c=He(s.claim,Math.max(1,t.holder.deadline.keyTtlMs)),u=(await Promise.all([e,...l].map(y=>ae.runConfirmation(this.#e,{...c,firstKey:y})))).find(({isWon:y})=>!y)?.verdicts;a?this.#n=u===void 0?"passed":"verifying-names":u===void 0&&this.#t.size<fp&&this.#t.add(e);let m=s.verdicts;if(!t.checkHeld())throw await t.release(),new x({resources:i,reason:"too-late",verdicts:m,quorum:o.votes,attempts:1});if(u===void 0)return;let f=u.some(({kind:y},E)=>y==="lost"&&m[E]?.kind==="granted"),{wasHeld:p}=await t.release();throw p&&f?new Ie(pS,[]):new x({resources:i,reason:"refused",verdicts:u,quorum:o.votes,attempts:1})}};var yS="tidelock:",gS=.25,kS=250,bS=60,Hi=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,restart:a,quarantineNewServers:l,tidelockPrefix:c=yS}=t,d=os(e),u=rs(e.map(xS));this.clients=e,this.#e=CS(e,u);let m=e.map(f=>i??ES(f));if(i===void 0)for(let f of m)f!==0&&dm(f);this.locks=new Vt(RS(u,m),{prefix:c,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),gS),...a!==void 0&&{restart:a},...l!==void 0&&{quarantineNewServers:l},...d!==void 0&&{world:d},...r},{api:"drop-in",failsFast:!1,keyPrefix:this.#e,scripts:SS(bs()),...o},{naming:"plain",database:i}),this.shardCheck=new Bi(this.locks.context),this.#n={...We(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:fo(s),a=e.map(c=>this.#a(c)),l=this.#n;return(l.ttlMs!==t||l.waitMs!==r||l.label!==i)&&(this.#n={...l,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o,asyncContext:Cn()})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await kn(r,{request:o,ttlMs:t,parse:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return Nt(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[l,c]=[new Set,new Map],d=()=>l.size>=o.votes||c.size>o.mayBeSilent,u=()=>{},m={onWake:y=>(u=y,()=>{})},f=(y,E)=>{k(y)?c.set(E,y):l.add(E),d()&&u()};for(let y=0;!d()&&!X(t);y++){if(y%bS===0)for(let E of r)E.send(a,f);await S(s.world,kS,i.forSignal(void 0),m)}if(l.size>=o.votes)return;let p=r.map(({instance:y},E)=>{let D=c.get(E);return bn(y,D===void 0?{kind:"unanswered"}:{kind:"down",cause:D})});return Is(t,p)}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({health:r})=>r.timedOutAtMs??Number.NEGATIVE_INFINITY).sort((r,o)=>o-r)[t.mayBeSilent]}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#l().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=He(this.#i(e,t),r);return ae.runConfirmation(this.locks.context,o)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=sn(t),l=this.#i(e,i),c=a===void 0?He(l,0):N(l,"waiters",o,1);return pi(r,{request:c,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}viewRebuilt(e){let{context:t}=this.locks,r=[...new Set(e.resources)].sort(),{value:o}=sn(e.value);return{kind:"exclusive",resources:r,value:o,isHeld:()=>e.expiration>=t.settings.world.nowMs(),confirm:()=>ka(t,this.#i(r,o).resources,o)}}#s(e){let t=this.locks.context.settings.world.randomName(16);return He(this.#i(e,t),0)}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=re(t,r);if(r===""||r.includes("{")||r.includes("}")){let l=this.#l(),c=l.slotOf(e);l.slotOf(o.tokenCounter)!==c&&(o=re(`${t}slot:`,`{${l.tagOf(c)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#l(){return this.#r??=new fn(this.locks.context.settings.prefix,this.#e),this.#r}},wS={next:new WeakMap,quorums:[]};function hc(n,e,t){if(be())return new Hi([...n],e,t??{});let r=wS;for(let d of n)r=r.next.get(d)??vS(r,d);let{driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:l}=e;for(let d=0;d<r.quorums.length;d++){let u=r.quorums[d];if(u.driftFactor===o&&u.db===s&&u.restart===i&&u.quarantineNewServers===a&&u.tidelockPrefix===l)return u.quorum}let c=new Hi([...n],e,t??{});return r.quorums.push({driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:l,quorum:c}),c}function vS(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function RS(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function SS(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function ES({options:n}){return n!==void 0&&"db"in n&&Number(n.db)||0}function CS(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function xS(n){return"internal_send_command"in n?G(Ae(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>se(n))):n}var TS=5,Wi=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[Ne]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=di(void 0,()=>s?.checkDeadline());let i=()=>this.#d(qr(s?.lossRecord?.loss));this.#s=s?.upkeep.ensureNotifier().addListener(i),s?.checkHeld()===!1?i():this.#l()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#l(){if(this.#a)return;let e=Math.max(this.#u()-this.#r,TS);this.#i=this.#t.setTimer(()=>{this.#c()},e,{keepsAlive:!0})}async#c(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#u()<=0&&this.#d(it(e))}this.#l()}#d(e){this.#a||(this.stop(),this.signal.error=e,this.#o.abort(e))}#u(){return this.#e.lock.expiration-this.#t.nowMs()}};var _S=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],OS=100,Br=Symbol("releases"),Bt=class extends MS{clients;settings;[Br]=new Vi;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=lc(new Set(e)),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=_S.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=dp(t),Object.assign(this,{servers:[...this.clients]});for(let i of["clients","servers",Br])Ir(this,i,{enumerable:!1})}acquire(e,t,r){return typeof e=="string"||typeof r=="function"?this.lock(e,t,r):Ui(this,e,r,o=>o.acquire(t,r))}extend(e,t,r){return Fr(e)?fc(this,e,t,r):Ui(this,e.resources,r??e.settings,o=>o.extend(e,t))}release(e,t){return Fr(e)?this.unlock(e,t):Ui(this,e.resources,t??e.settings,r=>r.release(e,this[Br]))}async using(e,t,r,o){Di(t);let s=Gn(this.settings,typeof r=="function"?void 0:r),i=o??r;if(typeof i!="function")throw new Error("INVARIANT: routine is not a function.");if(s.automaticExtensionThreshold>t-OS)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let a={lock:await this.acquire(typeof e=="string"?[e]:e,t,s),extensions:0},l=a.lock[Ne]?.heldLock.context.settings.world??new W,c=new Wi(a,l,t,s.automaticExtensionThreshold),d;try{d=await i(c.signal,a)}catch(u){throw c.stop(),await a.lock.release().catch(()=>{}),u}c.stop();try{await a.lock.release()}catch(u){if(!(Object(u).cause instanceof on))throw u}return d}quit(e){return Dr((async()=>(this[Br].size>0&&await Promise.allSettled(this[Br].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=Ni(Ui(this,[e].flat(),r,a=>a.acquire(Number(t),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:l,value:c,expiration:d,attempts:u}=a,m=Gn(this.settings,r).retryCount-u.length,f=new Ft(this,[...l],c,d,u.length,a);return Object.assign(f,{attemptsRemaining:m})};return Dr(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=Fr(e)?Ii(this,e):e,o=Ni(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return Dr(o.then(()=>{}),t)}[mc](e){let t=e[Ne]?.heldLock;return t!==void 0?ho(t):hc(this.clients,Gn(this.settings,e.settings)).viewRebuilt(e)}};function Ui(n,e,t,r){try{let o=Gn(n.settings,t),s=hc(n.clients,o);return r(new Fi(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:AS,LockError:LS,ResourceLockedError:PS}=uc;Object.assign(Bt,{default:Bt,Redlock:Bt,Lock:ce,Lock4:Ft,ExecutionError:AS,LockError:LS,ResourceLockedError:PS});export{Bt as DropIn,ce as DropInLock,Na as LOCK_CHANNELS,I as LockLost,x as LockUnavailable,ba as MemoryFence,ht as OutcomeUnknown,ac as Redlock,Sa as SqlFence,$ as StaleToken,jy as openTelemetry,Qn as quorumOf,rS as redisFence,Gy as transactionFence};
