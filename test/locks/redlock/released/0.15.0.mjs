/** The lock client of tidelock 0.15.0, as frozen by `npm run record`. Don't edit it. */
var vp=Object.defineProperty;var Rp=(n,e)=>{for(var t in e)vp(n,t,{get:e[t],enumerable:!0})};function kc(n){return n.includes("://")||/^[^:]*:.*@/s.test(n)}function bc(n){for(let e of[n,n.lastNodeError]){let{command:t}=Object(e);/^(auth|hello)$/i.test(String(t?.name))&&Reflect.set(Object(e),"command",{...t,args:["***"]})}return n}var gc=/, with args beginning with: .*/;function wc(n){let{lastNodeError:e,origin:t,previousErrors:r}=n;for(let o of[n,e,t,r].flat().map(Object))if(o.command?.args!==void 0&&Reflect.set(o,"command",{name:o.command.name,args:["***"]}),o.args!==void 0&&Reflect.set(o,"args",["***"]),!!gc.test(o.message))for(let s of["stack","message"])Reflect.set(o,s,String(o[s]).replace(gc,""))}var vc=new Set;function ue(n,e,t){process.emitWarning(e,{type:"TidelockWarning",code:n,...t!==void 0&&{detail:t}})}function A(n,e,t){vc.has(e)||(vc.add(e),ue(n,e,t))}function qe(n){A("TIDELOCK_IGNORED_OPTION",n)}function Wt(n){if(typeof n=="string")return kc(n)?"a URL":`the string '${n}'`;if(typeof n=="bigint")return`${n}n`;if(typeof n=="function")return"a function";if(typeof n!="object"||n===null)return String(n);if(Array.isArray(n))return"an array";let e=Object.prototype.toString.call(n).slice(8,-1);return e==="Date"&&Number.isNaN(Number(n))?"an invalid Date":e==="Object"?"an object":`${/^[AEIO]/.test(e)?"an":"a"} ${e}`}function dt(n,e,t){return`${n} must be ${e}, got ${Wt(t)}`}function Wr(n,e){if(typeof e=="boolean")return e;throw new TypeError(dt(n,"true or false",e))}function Rc(n){for(let[e,t]of Object.entries(n))typeof(t??!1)!="boolean"&&qe(dt(e,"true or false",t))}function ln(n,e){if(typeof e=="function")return e;throw new TypeError(dt(n,"a function",e))}function cn(n,e,t){if(t.includes(e))return e;throw new TypeError(dt(n,`one of ${t.join(", ")}`,e))}function P(n,e,t,r){if(Number.isInteger(e)&&e>=t&&e<=r)return e;throw new RangeError(dt(n,`a whole number from ${t} to ${r}`,e))}function ut(n,e,t,r){if(typeof e=="number"&&e>=t&&e<=r)return e;throw new RangeError(dt(n,`a number from ${t} to ${r}`,e))}var Sp=.3333333333333333;function Ec(n,e,t){let o=Object.hasOwn(t,n)?n:Ep(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function Ep(n,e){let t=Sc(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=Cp(t,Sc(s));i>=o||(o=i,r=s)}return r}function Sc(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function Cp(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*Sp);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=xp(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function xp(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,l=Math.min($n(r,i)+1,$n(s,i-1)+1,$n(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(l=Math.min(l,$n(t,i-2)+1)),s.push(l)}t=r,r=s}return $n(r,e.length)}function $n(n,e){return n[e]}function Ut(n,e,t){let[r]=Cc(n,e,t);if(r!==void 0)throw new TypeError(r)}function Ve(n,e,t){for(let r of Cc(n,e,t))qe(r)}function Cc(n,e,{ownerName:t,aliases:r={}}){return n===void 0?[]:typeof n!="object"||n===null||Array.isArray(n)?[`${t} takes an object of options, not ${Tp(n)}`]:Object.keys(n).filter(o=>!e.includes(o)&&Reflect.get(n,o)!==void 0).map(o=>`${t} has no option '${o}': ${Ec(o,e,r)}`)}function ge(n){return Object.keys(n)}function Tp(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}var Mp=64;function Qn(n,e={},t){if(Ve(e,["dataLoss","amnesia"],{ownerName:"tolerate"}),P("instances",n,1,Mp),e.dataLoss!==void 0&&e.amnesia!==void 0)throw new TypeError("tolerate.amnesia is the former name of tolerate.dataLoss: pass only dataLoss");let r=e.amnesia===void 0?"dataLoss":"amnesia",o=e[r]??0;P(`tolerate.${r}`,o,0,n-1);let s=Math.ceil((n+o+1)/2),i=t??s;if(P("quorum",i,1,n),i<s)throw new RangeError(`a quorum of ${i} of ${n} would let two clients hold the same lock: it must be at least ${s}`);return{instances:n,votes:i,mayBeSilent:n-i,mayForget:2*i-n-1}}function x({votes:n},e){return e>=n}function mt(n){return n.instances-n.votes+1}function k(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function D(n){try{return n()}catch{return}}function ke(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}var _p={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"is new or was emptied",unsure:"may have restarted or failed over"};function jn(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${Op[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or was emptied, and hasn't joined the quorum yet";case"quarantined":return n.isTakingOver?`is taking over from another server, and its grace period lasts ${n.leftMs} ms more`:`${_p[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var Op={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var Ur=class{clientId;#e;#t;#n=0;constructor(e,t,{hasSingleServer:r=!1}={}){this.#t=r?"0":"",this.#e=t,this.clientId=e.randomName(12)}nextName(){return`${this.clientId}-${this.#t}${++this.#n}`}next(e){let t=e===this.#e||e===""?"":`~${this.#e}`;return`${this.nextName()}${t}@${e}`}};function Gr(n){return Number(/(\d+)[~@]/.exec(n)?.[1])}var Ap=new RegExp(String.raw`^r?[0-9a-f]{${24}}-p?0\d+[~@]`);function xc(n){return Ap.test(n)}function ft(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function Kr(n){return n.replace("-","-p")}function $r(n){return`r${n}`}function Ki(n){return $i(n.slice(ft(n).length+1))}function dn(n,e){let t=Ki(n),[,r]=ft(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:$i(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function Tc({host:n,pid:e},t){return`${n}:${e}`===$i(t)}function Mc({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function $i(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}var T=class n extends Error{static{ke(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;isClosing;holder;constructor(e){let t=un(e),r=t?void 0:e.verdicts.map(Pp).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([Ip(e,t),...a?[Mc(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.isClosing=e.isClosing??!1,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},I=class n extends Error{static{ke(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??Lp[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},Lp={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function un({reason:n,verdicts:e,quorum:t,isSplit:r}){return r===!0?!1:n==="queued"||n==="behind"?!0:e.some(({kind:o})=>o==="held")&&e.filter(Qi).length>=t}function Qi({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function Pp(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function Ip(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(n.isClosing===!0)return`could not ${i} ${a}: the locks are closed`;if(n.isSplit===!0)return`could not find out whether ${a} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let l=o.find(u=>u.kind==="held");if(e&&l!==void 0)return`${a} is taken by another client (${jn(l)})`;let d=o.filter(({kind:u,connectionError:m})=>u!=="unanswered"||m).map(u=>`${u.instance}: ${Np(u)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${d})`:o.length===1?`could not ${i} ${a} (${d})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${d})`}function Np(n){let e=n.kind==="unanswered"?"no answer yet":jn(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}function Qr(n){if(!(n instanceof T&&n.isContention))throw n}var ji="the Redis client returned another command's reply. The client or a proxy is mixing up replies, as node-redis 5 can after a connection reset, so your other commands may get wrong replies too. Replace the client or restart the process, and upgrade the client library or the proxy",X=class extends Error{constructor(){super(ji)}};var K=class n extends Error{static{ke(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered");super(`the fencing token ${r} ${qp({...e,reason:s})}`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}};function qp({resource:n,highest:e,reason:t,detail:r}){switch(t){case"stale":{let o=e===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${e}`;return`is stale for ${n}: ${r??o}. This call wrote nothing, but earlier writes are not undone`}case"not-entered":return`has not entered ${n}: call fence.enter(lock) before the first read`;case"missing-row":return`found no row in ${n}. Starting over won't help: insert the row first, or use transactionFence, which needs none. If the row exists, make your function return the number of matched rows instead of changed ones`;case"foreign-token":return`is smaller than the one stored for ${n}, although you still hold the lock. That one came from another Redis, prefix or lock name, or from the other master in a failover, so don't start over. Once nobody uses that other lock, ${r??"delete the stored token"}`}}var ht=class n extends Error{static{ke(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.isMismatched?ji:`${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply`,{summary:i=`the fenced script may have run: ${s}`,cause:a}=e;super(`${i}. Acquire the lock again, and check the data before you repeat the write`,a===void 0?void 0:{cause:a}),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function xe(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let{token:e}=n;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${Wt(e)}`)}var Vp=Symbol.for("tidelock.observer");function Fe(){return globalThis[Vp]}function De(n){let e=Fe();return e===void 0?n():e.runOutsideSchedule(n)}function B(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=M(n);return e===void 0||e===""?Number.NaN:Number(e)}function M(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function jr(n){if(n<1e8||!Number.isSafeInteger(n))return String(n);let e=Math.floor(n/1e8),t=String(n-e*1e8|0);return String(e|0)+(t.length<8?t.padStart(8,"0"):t)}function Yn(n){return k(n)&&/\bTRYAGAIN\b|redirections.*\b(ASK|MOVED)\b/.test(n.message)}function Yr(n){return k(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function _c(n){return k(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}function Yi({message:n}){return/\bWRONGTYPE\b|\bNOPERM\b.* to access .*\bkeys?\b/.test(n)}function Xi({code:n,message:e}){return n==="ECONNRESET"||n==="EPIPE"||e==="Socket closed unexpectedly"}var Fp=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function Xn(n){let e=zi(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^Fp[t>>8^e.charCodeAt(r)];return t&16383}function zi(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}var kE="",Dp=16;function Oc(n){if(n.length>Dp)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function Gt(n){return Oc(n)?n:Buffer.from(n,"utf8").latin1Slice()}function mn(n){return Oc(n)?n:Buffer.from(n,"latin1").utf8Slice()}function Ac(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var bE=2**29-24;function Be(n){return Xn(Gt(n))}function ne(n,e,t=n){let o=e.includes("{")||e.includes("}")?Bp(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function ze(n,e,t){return ne(`${n}permit:${t}:`,e,`${n}permit:0:`)}function Pc(n,e,t){return Array.from({length:t},(r,o)=>ze(n,e,o))}function Ic({tombstonePrefix:n}){return`${n}older`}function Zi(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function Xr(n,e){return`${n}:${e?"tokens":"memory"}`}var fn=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return Be(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return Zi(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[Be(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function Bp(n){return zi(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}var Ji="broken ",Hp=/^\d+$/;function Nc(n,e){let t=typeof n=="number"||typeof n=="bigint"?String(n):M(n);if(t===String(e.length))return e;let r=t?.split(`
`);return r?.length===e.length?r.map(Wp):void 0}function z(n,e){return Array.isArray(n)&&n[0]===e}function Wp(n){return Hp.test(n)?Number(n):n.startsWith(Ji)?[Ji.trimEnd(),n.slice(Ji.length)]:n.split(" ")}function zr(n,e,t){return{script:"acquire",keys:Kt(n),args:[String(n.resources.length),n.value,String(e),jr(t+1)],expectedAnswer:t+1,cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function qc(n,e,t){return{...Vc(n,e,t,0),claim:n,ttlMs:e,isAcquisition:!0}}function Vc(n,e,t,r){return{script:"share",keys:Kt(n),args:[...hn(n),String(e),String(t),String(r)]}}function Fc(n,e,t){return{script:"want",keys:n.map(({lock:r})=>r),args:[String(n.length),String(e),t]}}function ea(n,e,t,r){return{script:"queue",keys:n.flatMap(({queueKey:o,livenessKey:s})=>[o,s]),args:[String(n.length),e,String(t),String(r)]}}function Dc(n,e,t){return n.mode==="shared"?Vc(n,e,t,t):{script:"join",keys:Kt(n),args:[...hn(n),String(e),String(t)]}}function Bc(n,e){return{script:"raise",keys:n.resources.flatMap(({lock:t,tokenCounter:r})=>[t,r]),args:[...hn(n),String(e)]}}function Hc(n,{ttlMs:e,token:t,action:r,insistsOn:o="-"}){let{mode:s="exclusive"}=n;return{script:"extend",keys:Kt(n,Ic),args:[...hn(n),String(e),String(t),s,r,o]}}var Wc=0;function He(n,e){let t=n.resources.map(({lock:o})=>o),r=[n.value,String(e)];return{script:"touch",keys:t,args:r,expectedAnswer:t.length,claim:n,ttlMs:e,isAcquisition:!1}}function ta(n,e,t,r){return{...Uc(n,e,t,r),claim:n,ttlMs:e,isAcquisition:!0}}function Zr(n,e){return Uc(n,0,0,e)}function Uc(n,e,t,{ticket:r,client:o,previousValue:s}){let i=[String(e),String(t+1),String(r),o,s];return{script:"wait",keys:[...Kt(n),...n.resources.map($c)],args:[...hn(n),...i]}}function Jr(n,e="-"){return{script:"scan",keys:[n[0].queue,...n.map(({lock:t})=>t)],args:[e]}}function eo(n,e,t,r){return ta(n,e,t,Gc(r))}function to(n,e){return Zr(n,Gc({ticket:e,reservation:n.value}))}function Gc({ticket:n,reservation:e}){return{ticket:n,client:`*${e}`,previousValue:e}}function na(n,{ttlMs:e,tombstoneMs:t},r){return{script:"adopt",keys:[...Kt(n),...n.resources.map(({tombstonePrefix:o})=>o+ft(r.value))],args:[...hn(n),String(e),r.value,String(r.token),String(t)],claim:n,ttlMs:e,isAcquisition:!0}}function no({lock:n,tokenCounter:e}){return{script:"peek",keys:[n,e],args:[]}}function ra(n,e,t="read"){return{script:"schedule",keys:[n],args:[String(e),t]}}var Up={nobody:"0",waiters:"1",sweep:"2"};function N(n,e,t,r=0){return{script:"release",keys:Kt(n,$c),args:[String(n.resources.length),n.value,Up[e],String(r)],expectedAnswer:n.resources.length,cachedUnbatchedCall:void 0,retryForMs:t,fallback:o=>t>0&&Yn(o)?He(n,Wc):void 0}}function Kc(n,e){let{lock:t,queue:r}=n.resources[0];return{script:"unlock",keys:[t,r],args:[n.value],expectedAnswer:1,cachedUnbatchedCall:void 0,retryForMs:e,fallback:o=>z(o,"again")?N(n,"waiters",e):Yn(o)?He(n,Wc):void 0}}function Kt({resources:n,value:e},t){let r=ft(e),o=[];for(let s=0;s<n.length;s++){let i=n[s];o.push(i.lock,i.tokenCounter,i.tombstonePrefix+r),t!==void 0&&o.push(t(i))}return o}function $c({queue:n}){return n}function hn({resources:n,value:e}){return[String(n.length),e]}var Gp=["restarted","promoted","moved","emptied","unsure"],Qc=Number.MAX_SAFE_INTEGER,Kp=80,$p={kind:"granted",token:0};function ro(n){if(Array.isArray(n)&&M(n[0])==="extended")return $p;let e=Te(n);return e.kind==="granted"?$t(n):e}function Te(n){if(Number.isSafeInteger(n)&&n>=0)return{kind:"granted",token:n};if(!Array.isArray(n))return k(n)?{kind:"down",cause:n}:$t(n);let e=n[0],t=B(n[1]);switch(typeof e=="string"?e:M(e)){case"granted":return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:$t(n);case"held":return Qp(n,t);case"released":return{kind:"released"};case"lost":case"contested":return{kind:"lost"};case"amnesiac":return{kind:"amnesiac"};case"quarantined":return jp(n,t);case"unrecovered":return t>=0?{kind:"unrecovered",untilMs:t}:$t(n);case"broken":return{kind:"down",cause:new Error(M(n[1])??"the script could not read its keys")};default:return $t(n)}}function pt(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}function jc(n){let[e,t]=Array.isArray(n)?n:[];return(e==="extended"||e==="lost"||e==="contested")&&t!==""?t:void 0}function oo(n){return z(n,"held")?n.find(e=>e.startsWith("="))?.slice(1):void 0}function pn({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function Qp(n,e){let t=B(n[2]);if(!Number.isFinite(e)||!(t>=0))return $t(n);let r=M(n[3]);return r==="readers"||r==="waiting-writer"?{kind:"held",pttlMs:e,token:t,by:r}:r==="unqueued"?{kind:"held",pttlMs:e,token:t,ignoresQueue:!0}:{kind:"held",pttlMs:e,token:t}}function jp(n,e){if(!(e>=0))return $t(n);let t=M(n[2])??"";if(t==="replaced")return{kind:"quarantined",leftMs:e,isTakingOver:!0};let r=t==="failback"?"promoted":t;return Gp.includes(r)?{kind:"quarantined",leftMs:e,why:r}:{kind:"quarantined",leftMs:e}}function $t(n){return{kind:"down",cause:yn(n)}}function yn(n){let e;try{e=JSON.stringify(n)??String(n)}catch{e=typeof n}return new Error(`unexpected answer: ${e.slice(0,Kp)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}import{hostname as Yp}from"node:os";var oa=globalThis;function be(){return oa.navigator?.userAgent==="Cloudflare-Workers"}function Yc(){return(oa.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?Yp():"deno"}function sa(n){return(oa.Deno?.permissions.querySync({name:"env",variable:n}).state??"granted")==="granted"}import*as Xc from"node:crypto";import*as zn from"node:timers";var{process:ia}=globalThis;function yt(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var Xp=yt(Date,"Date"),aa=yt(zn.setTimeout,"setTimeout"),zc=yt(zn.clearTimeout,"clearTimeout"),so=yt(zn.setImmediate,"setImmediate"),Zc=yt(ia.nextTick,"nextTick"),Ze=yt(queueMicrotask,"queueMicrotask"),{steadyClock:Jc}=aa;Jc?.enter(globalThis);var la=Jc?.dateNow??Xp.now;var zp=yt(ia.hrtime,"hrtime");function ed(){let n=zp();return n[0]*1e3+n[1]/1e6}function io(n){return new Promise((e,t)=>n.addEventListener("abort",()=>t(n.reason),{once:!0}))}var UE=yt(zn.setInterval,"setInterval"),GE=2**31-1;var ao=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var Zp=/^function random\(\) \{\s+\[native code\]/.test(String(Math.random))?Math.random:()=>Math.random(),Zn=2**31-1,ca=class{#e;constructor(e){this.#e=e}cancel(){zc(this.#e)}},H=class{#e=new ao(la,()=>this.monotonicMs());nowMs(){return la()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){return ed()}random(){return Zp()}randomName(e){return Xc.randomFillSync(Buffer.alloc(e)).toString("hex")}setTimer(e,t,r){let o=aa(e,Math.min(Math.max(t,0),Zn));return r?.keepsAlive!==!0&&o.unref(),new ca(o)}defer(e){so(e)}};function me(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function fe(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function gn(n,e){return 2*e*n+2}function td(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function lo(n,e){return n.ttlMs-n.driftMs-fe(n.since,e)}var Jn=1e3,nd=256,da=1024,Me=5,ua=1e4,ma=200,Jp=1e3,rd=1e4,te=366*864e5,ey=200,ty=.1,ny=2e3,ry=.25,oy=()=>0,sy=["record","run-id","disk","nothing"],co=(n,e)=>Wr(e,n),iy={ttlMs:{scope:"redlock",fallback:ua,parse:(n,e,t)=>ha(t,n)},minValidityMs:{scope:"redlock",fallback:0,parse:(n,e,{maxTtlMs:t})=>ut(e,n,0,t)},waitMs:{scope:"redlock",fallback:1e4,parse:cy},retry:{scope:"redlock",fallback:{},parse:dy},renew:{scope:"redlock",fallback:!1,parse:co},label:{scope:"redlock",fallback:"",parse:fo},maxHoldMs:{scope:"redlock",fallback:Number.POSITIVE_INFINITY,parse:ly},signal:{scope:"call",fallback:void 0,parse:n=>ya(n)},shared:{scope:"call",fallback:!1,parse:co},permits:{scope:"call",fallback:0,parse:(n,e)=>P(e,n,1,Jn)},reentrant:{scope:"call",fallback:!1,parse:co},fair:{scope:"call",fallback:!1,parse:co}},uo=new Map(Object.entries(iy)),Je=[...uo.keys()],fa=Je.filter(n=>uo.get(n)?.scope==="redlock"),ay=Object.fromEntries([...uo].map(([n,e])=>[n,e.fallback]));function od(n){let e=fo(`${Yc()}:${process.pid}`.slice(-ma)),t=P("maxTtlMs",n.maxTtlMs??te,Me,te),r=n.instanceTimeoutMs,o={...ay,ttlMs:Math.min(ua,t),label:e,awaitsSlowReplies:!1,waitsOutGrace:n.waitMs===void 0};return sd(o,n,fa,{maxTtlMs:t}),{...o,callDefaults:o,clockRateBound:ut("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:r===void 0?void 0:ut("instanceTimeoutMs",r,1,t),spareAfterMs:ut("spareAfterMs",n.spareAfterMs??Math.min(20,t),0,t),restart:cn("restart",n.restart??"record",sy),quarantineNewServers:Wr("quarantineNewServers",n.quarantineNewServers??!1),waitForDisk:Wr("waitForDisk",n.waitForDisk??!1),maxTtlMs:t,protectedTtlMs:n.maxTtlMs??ua,processLabel:e,tombstoneMs:P("tombstoneMs",n.tombstoneMs??1e4,0,te),counterIdleMs:P("counterIdleMs",n.counterIdleMs??3e5,1e3,te),prefix:er("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new H}}function We(n,e){let t={...n.callDefaults},r=Object.getPrototypeOf(e)===Object.prototype;if(sd(t,e,r?Object.keys(e):Je,n),t.fair&&(t.shared||t.permits>0))throw new RangeError("fair cannot be combined with shared or permits");if(t.permits>0&&t.shared)throw new RangeError("permits cannot be combined with shared");return t.maxHoldMs<t.ttlMs&&(t.ttlMs=t.maxHoldMs),pa(n,t.ttlMs,t.minValidityMs),e.waitMs!==void 0&&(t.waitsOutGrace=!1),t.waitMs===0&&(t.awaitsSlowReplies=!0,n.world.isManual===!0&&(t.retry=oy)),t}function sd(n,e,t,r){for(let o of t){let s=uo.get(o),i=e[o];s===void 0||i===void 0||i===null&&s.scope==="redlock"||(n[o]=s.parse(i,o,r))}}function ha(n,e){if(Number.isInteger(e)&&e>=Me&&e<=n.maxTtlMs)return e;if(e>n.maxTtlMs&&n.maxTtlMs<te)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${Wt(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return P("ttlMs",e,Me,n.maxTtlMs)}function pa(n,e,t=n.minValidityMs){if(t===0)return t;let r=ut("minValidityMs",t,0,n.maxTtlMs),o=e-gn(e,n.clockRateBound);if(r<o)return r;throw new RangeError(`minValidityMs must be less than ${o}, the validity of a lock with a ttlMs of ${e}, got ${r}`)}function ya(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function mo(n){if(typeof n=="string"&&n!==""&&n.length<=da)return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>nd)throw new RangeError(`a lock can have at most ${nd} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(t===""||t.length>da)throw new RangeError(`a resource name must have 1 to ${da} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function q(n,e=rd){let t=Math.max(Jp,O(n,n.maxTtlMs));return Math.max(t,Math.min(e,rd))}function O(n,e){let t=n.waitForDisk?Math.min(ny,e*ry):Math.min(ey,e*ty);return Math.min(n.instanceTimeoutMs??t,e)}function fo(n){if(typeof n!="string")throw new TypeError(dt("label","a string",n));if(n.length>ma)throw new RangeError(`label must have at most ${ma} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function ly(n){return n===Number.POSITIVE_INFINITY?n:P("maxHoldMs",n,Me,te)}function cy(n){return n===Number.POSITIVE_INFINITY?n:ut("waitMs",n,0,te)}function dy(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&ut(`retry.${e}`,n[e],0,te);return n}function er(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);return e}var id={keepsAlive:!0},uy=50;function kn({batchers:n,allInstances:e,settings:t,quorum:r,throttle:o},s){let{request:i,ttlMs:a,parse:l,isEnough:c,cancellation:d,awaitsSlowReplies:u=!0}=s;if(d?.isCancelled)return Promise.resolve([]);let{world:m}=t,f=n.map((ee,ye)=>typeof i=="function"?i(ye):i),p=new Set(e.filter(ee=>f[ee]!==void 0)),y=()=>[...p].map(ee=>n[ee].health),C=m.monotonicMs(),F=[];return o.enter(),new Promise(ee=>{let ye=!1,Xe=!1,de=()=>{Xe||(Xe=!0,yc.cancel(),kp?.(),o.leave(),ee([...F]))},Hr=()=>{let Kn=!ye||y().some(an=>an.isBusyAheadOf(C)),Ht=y().filter(an=>an.mayAnswer()).length;ye=!0,!Kn||x(r,F.length)||!x(r,F.length+Ht)?de():yc=m.setTimer(Hr,my(t,s),id)},yp=(Kn,Ht)=>{let an=l(Kn,Ht);an!==void 0&&F.push(an),p.delete(Ht);let bp=x(r,F.length)&&(ye||!y().some(({isResponsive:wp})=>wp));(p.size===0||bp||c(F))&&de()},gp=u?Hr:()=>m.defer(de),yc=m.setTimer(gp,O(t,a),id),kp=d?.onCancel(de);for(let[Kn,Ht]of f.entries())Ht!==void 0&&n[Kn]?.send(Ht,yp)})}function my(n,{ttlMs:e,maxReplyWaitMs:t=Number.POSITIVE_INFINITY}){let r=Math.max(t-O(n,e),uy);return Math.min(q(n,0),e,r)}function bn(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function ad(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}async function tr(n,e){let{allInstances:t,quorum:r,settings:o}=n,s=new Set,i=new Map,a=o.world.monotonicMs(),l=await kn(n,{...e,ttlMs:e.ttlMs??o.maxTtlMs,parse:(u,m)=>{let f=e.parse(u,m);return f===void 0?i.set(m,Te(u)):s.add(m),f},isEnough:u=>u.length>=r.votes&&e.isEnough?.(u)===!0}),c={kind:"timed-out",afterMs:Math.round(o.world.monotonicMs()-a)},d=t.map(u=>s.has(u)?void 0:i.get(u)??c);return{answers:l,failures:d}}async function gt(n,{resource:e,action:t,...r}){let o=n.quorum.votes,{answers:s,failures:i}=await tr(n,r);if(s.length>=o)return s;let a=wn(n,i);throw new T({resources:[e],reason:"refused",verdicts:a,quorum:o,attempts:1,action:t})}function wn({batchers:n},e){return n.map(({instance:t},r)=>bn(t,e[r]??{kind:"unanswered"}))}async function nr(n,e){let t=await gt(n,{resource:e.resource,action:"inspect",request:no(e),parse:ka});return ga(t,n.quorum)}function ga(n,{instances:e,votes:t}){let r=n.filter(o=>o!=="free");return r.map(o=>r.filter(s=>o.readers>0?s.readers>0:s.value===o.value)).filter((o,s)=>o[0]===r[s]&&o.length+e-n.length>=t).sort((o,s)=>s.length-o.length).map(o=>({...[...o].sort((s,i)=>i.token-s.token)[0],remainingMs:Math.min(...o.map(({remainingMs:s})=>s))}))}function ka(n){let[e,t="",r,o,s]=Array.isArray(n)?n.map(M):[];if(e!=="holder")return e==="free"?"free":void 0;let i=B(o)<0?Number.POSITIVE_INFINITY:B(o);return{value:t,label:Ki(t),token:B(r),remainingMs:i,readers:B(s)}}var rr=Symbol.for("tidelock.lockView");function or(n){return n[rr]?.()}function ho(n){let{resources:e,value:t}=n,{claim:r}=n.grant;return{kind:r.slot!==void 0?"permit":r.mode==="shared"?"shared":"exclusive",resources:e,value:t,isHeld:()=>n.checkHeld(),isAborted:()=>n.upkeep.watchSignal().aborted,confirm:async()=>n.checkHeld()&&ba(n.context,r.resources,t)}}async function ba(n,e,t){return(await Promise.all(e.map(o=>nr(n,o)))).every(o=>o.length===1&&o[0]?.value===t)}function sr({value:n}){return Fe()?.hasRemovedLock(n)===!0}async function ir(n){let e=or(n);return e?.kind!=="exclusive"||sr(e)?!1:De(()=>e.confirm()).catch(()=>!1)}function vn(n){"slot"in n&&n.slot!==void 0&&or(n)!==void 0&&A("TIDELOCK_FENCE","A semaphore's permit has entered a fence. Two permits can have the same token, so the fence may let both holders write. Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.")}var wa=class{#e=new Map;enter(e){xe(e),vn(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new K({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){xe(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new K({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var fy="[A-Za-z_][A-Za-z0-9_$]*",va=String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`,cd=String.raw`"${va}"|\x60${va}\x60|\[${va}\]`,ld=`(?:${fy}|${cd})`,hy=new RegExp(String.raw`^${ld}(?:\.${ld})*$`,"u"),py=new RegExp(`^(?:${cd})$`,"u");function Ue(n){if(typeof n=="string"&&hy.test(n))return n;throw new TypeError(`${JSON.stringify(n)} is not a valid table or column name. Write it as in your SQL: orders, billing."Invoice", \`order\` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.`)}function dd(n,e){return py.test(Ue(e))?`${Ue(n)}.${e}`:e}var ud={question:()=>"?",dollar:n=>`$${n}`,at:n=>`@p${n}`},yy=ge({column:!0,placeholder:!0}),gy=ge({table:!0,key:!0}),Ea=class{#e;#t;#n;constructor(e,t={}){if(typeof e!="function")throw new TypeError("SqlFence needs a function that runs a SQL statement");Ve(t,yy,{ownerName:"SqlFence",aliases:{dialect:"placeholder"}});let{column:r="fence",placeholder:o="question"}=t;this.#e=e,this.#t=Ue(r),this.#n=ud[cn("placeholder",o,Object.keys(ud))]}async enter(e,t){xe(e),vn(e),Fe()?.onFenceColumn(this.#t);let r=new ar(this.#n);r.appendSql(`UPDATE ${Ue(t.table)} SET ${this.#t} = `).appendParameter(e.token).appendSql(" WHERE "),Sa(r,t),r.appendSql(` AND (${this.#t} IS NULL OR ${this.#t} <= `).appendParameter(e.token).appendSql(")");let o=await this.#e(r.sql,r.params);Ra(o)||await this.#r(e,t),this.ensure(e,t,o)}async update(e,t,r){let o=Object.entries(r);if(o.length===0)throw new RangeError("an update needs at least one column");let s=new ar(this.#n);s.appendSql(`UPDATE ${Ue(t.table)} SET `),o.forEach(([c,d],u)=>{d===void 0&&ky(t.table,c),s.appendSql(`${u===0?"":", "}${Ue(c)} = `).appendParameter(d)}),s.appendSql(" WHERE "),Sa(s,t);let{sql:i,params:a}=this.predicate(e,s.params.length+1),l=await this.#e(`${s.sql} AND ${i}`,[...s.params,...a]);this.ensure(e,t,l)}predicate(e,t=1){return xe(e),{sql:`${this.#t} = ${this.#n(t)}`,params:[e.token]}}ensure({token:e},t,r){if(!Ra(r))throw new K({resource:md(t),token:e,highest:void 0,reason:"stale"})}async#r(e,t){if(!await ir(e))return;let{token:r}=e,s=await De(async()=>await this.#o(t,r)?"foreign-token":await this.#o(t)?"stale":"missing-row").catch(()=>"stale");if(s==="stale"||!await ir(e))return;let i=`set the column ${this.#t} to NULL`;throw new K({resource:md(t),token:r,highest:void 0,reason:s,detail:i})}async#o(e,t){let r=new ar(this.#n);return r.appendSql(`UPDATE ${Ue(e.table)} SET ${this.#t} = ${this.#t} WHERE `),Sa(r,e),t!==void 0&&r.appendSql(` AND ${this.#t} > `).appendParameter(t),Ra(await this.#e(r.sql,r.params))}};function Ra(n){if(typeof n!="number"&&typeof n!="bigint"||Number.isNaN(n))throw new TypeError(`expected the number of matched rows, got ${String(n)}`);return n>0}function md({table:n,key:e}){let t=Object.entries(e).map(([r,o])=>`${r} = ${String(o)}`);return`${n} (${t.join(", ")})`}function ky(n,e){A("TIDELOCK_FENCE",`SqlFence.update got undefined for ${n}.${e}, which most drivers store as NULL. Leave the column out to keep its value, or pass null to erase it.`)}var ar=class{params=[];sql="";#e;constructor(e){this.#e=e}appendSql(e){return this.sql+=e,this}appendParameter(e){return this.params.push(e),this.sql+=this.#e(this.params.length),this}};function Sa(n,e){Ve(e,gy,{ownerName:"a row of SqlFence",aliases:{schema:"write it before the table, as in table: 'billing.orders'",column:"pass it to new SqlFence()"}});let t=Object.entries(e.key);if(t.length===0)throw new RangeError("a row needs a key: without one, every row would match");t.forEach(([r,o],s)=>{if(o==null)throw new TypeError(`the key column ${r} needs a value: NULL never matches a row`);n.appendSql(`${s===0?"":" AND "}${dd(e.table,r)} = `).appendParameter(o)})}var we=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};import{AsyncLocalStorage as by}from"node:async_hooks";var kt=class{#e=new by;#t=0;async run(e,t){let r=this.#e.getStore();for(;r?.workCount===0;)r=r.outer;let o={value:e,outer:r,workCount:1};this.#t++;try{return await this.#e.run(o,t)}finally{this.#n(o)}}keepOpenFor(e){let t=this.#e.getStore();if(t===void 0||t.workCount===0)return;t.workCount++,this.#t++;let r=()=>this.#n(t);e.then(r,r)}enclosing(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.workCount>0&&e.push(t.value);return e}#n(e){e.workCount--,--this.#t===0&&!be()&&this.#e.disable()}};var he=new kt;var Ca=1e3,po=class{#e;#t;#n=new we;#r;#o;constructor(e,t){this.#e=e,this.#t=t;let r=e.context.renewalCancellations.forSignal(t.signal);this.#r=[t.onFinish,r.onCancel(()=>this.#l()),e.upkeep.ensureNotifier().addListener(()=>this.#i())],r.isCancelled&&this.#l(),e.lossRecord!==void 0&&this.#i()}get whenTimedOut(){return this.#n.whenOpen}findStopReason(){return this.#s()<=0&&this.#a(),this.#o}findLoss(){let e=this.#e;if(e.state!=="transferred")return e.checkHeld()&&!e.context.cancellations.isClosed?void 0:e.upkeep.watchSignal().reason}follow(e){he.keepOpenFor(e)}finish(){for(let e of this.#r.splice(0))e()}#s(){let{params:e,grant:t,context:r,lossRecord:o,mayExtend:s}=this.#e;return e.maxHoldMs===Number.POSITIVE_INFINITY?e.maxHoldMs:o?.reason==="expired"&&!s?0:t.lease.since.monotonicMs+e.maxHoldMs-r.settings.world.monotonicMs()}#i(){let e=this.#s();e<=0?this.#a():Number.isFinite(e)&&this.#d(()=>this.#a(),e)}#a(){this.#c(this.#u("has reached its maxHoldMs"))}#l(){let{signal:e,isNested:t}=this.#t;if(e?.aborted!==!0){this.#c(this.#u("was given up: close() timed out"));return}this.#c(e.reason),t||this.#e.askHolderToStop("is about to be released: the call's signal has aborted")}#c(e){this.#o===void 0&&(this.#o=e,this.#d(()=>this.#n.open(),Ca))}#d(e,t){let r=this.#e.context.settings.world.setTimer(e,t,{keepsAlive:!0});this.#r.push(()=>r.cancel())}#u(e){let{resources:t,context:r}=this.#e;return new I({resources:t,reason:"expired",atMs:r.settings.world.nowMs(),detail:e})}};var yo=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?Ze(e):this.#t=e,()=>{this.#t=void 0}}};function E(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=!1,i=()=>{s||(s=!0,a?.cancel(),l?.(),c?.(),o())},a=Number.isFinite(e)?n.setTimer(i,e,{keepsAlive:!0}):void 0,l=t?.onCancel(i),c=r?.onWake(i)})}function fd(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function ve(n){return{onWake:e=>(n.then(e,e),()=>{})}}function Rn(n,e,t){if(typeof n=="function"){let o=n(e);return o>0?o:0}let r=(n.baseMs??5)*2**Math.min(e-1,30);return t()*Math.min(n.capMs??1e3,r)}var $=1e3;var lr=Symbol.for("tidelock.withHost");function hd({context:n,work:e}){let{world:t}=n.settings;return{supervise({held:r,isNested:o},s){let i=e.addCallback(r);return new po(r,{signal:s,isNested:o,onFinish:()=>e.removeCallback(i)})},backOff(r,o,s){let i=Rn(r,o,()=>t.random());return E(t,i,n.cancellations.forSignal(s))}}}function*cr(n){let e=n;for(let t=0;t<16&&e!==void 0;t++)yield e,e=Object(e).cause}var pd=new kt;function go(){return pd.enclosing()}var Sn=class{#e;#t=new Set;#n=new Set;#r;#o=!1;#s={kind:"running"};constructor(e){this.#e=e}static async record(e,{owner:t,callers:r}){let o=new Set([...go(),...r.filter(a=>!a.#i)]);if(t!==void 0){if(t.#o)throw new RangeError("this entry's callback has finished: await entry.transaction() inside the callback of fence.using");o.add(t)}for(let a of o)a.#a();let s=e();for(let a of o)a.#t.add(s);let i=await s;for(let a of o)a.#t.delete(s),a.#n.add(i.kind);if(t!==void 0&&t.#l(i),i.kind!=="committed")throw i.error;return i.value}get hasCommitted(){return this.#n.has("committed")}get isUncertain(){return this.#t.size>0||this.#n.has("unknown")}get failure(){return this.#r}get#i(){return this.#s.kind==="ended"&&this.#o}revoke(e){this.#s={kind:"revoked",error:e}}end(){this.#s.kind==="running"&&(this.#s={kind:"ended"})}async run(e){try{return await pd.run(this,async()=>e())}finally{this.#o=!0,await Promise.all(this.#t)}}#a(){if(this.#s.kind==="revoked")throw this.#s.error;try{this.#e()}catch(e){throw this.#l({kind:"refused",error:e}),e}}#l(e){this.#r?.kind!=="refused"&&(e.kind==="committed"?this.#o||(this.#r=void 0):(e.kind!=="rolled-back"||this.#o)&&(this.#r=e))}};var wy={baseMs:400,capMs:1e4};async function yd(n,e){for(let t=1;;t++){let r=await vy(n,e);if(r.kind==="success")return r.value;if(r.kind==="failure"||t>e.retries)throw r.error;await n.backOff(wy,t,e.signal)}}async function vy(n,e){let t,r=await e.hold(o=>(t=new xa(e,o,n.supervise(o,e.signal)).run(),t)).catch(o=>o);return t??{kind:"failure",error:r}}var xa=class{#e;#t;#n;#r=new Sn(()=>this.#c());constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async run(){let e=this.#n,t=e.whenTimedOut.then(()=>Promise.reject(e.findStopReason())),r=this.#o();e.follow?.(r);try{return await Promise.race([r,t])}catch(o){return this.#s(o)}finally{this.#r.end(),e.finish()}}async#o(){let e=this.#r,t;try{t=await this.#e.enter(this.#t,e)}catch(o){if(o instanceof T)return this.#a(o);throw o}this.#c();let r=await e.run(()=>this.#e.work(t,this.#t));if(e.failure!==void 0)throw e.failure.error;if(!e.hasCommitted){this.#c();let o=this.#n.findLoss();if(o!==void 0)throw o}return{kind:"success",value:r}}#s(e){if(this.#r.isUncertain)return this.#l("may have committed, or may still commit",e);let t=this.#r.failure?.kind==="refused"||[...cr(e)].some(o=>this.#i(o));return t||[K,I,T].some(o=>e instanceof o)?this.#r.hasCommitted?this.#l("has committed, but the callback couldn't finish",e):(this.#r.revoke(e),t?this.#a(e):{kind:"failure",error:e}):{kind:"failure",error:e}}#i(e){return e instanceof K?e.token===this.#t.token&&e.reason==="stale":e===this.#n.findStopReason()||e instanceof I&&e===this.#t.error}#a(e){let t=this.#n.findStopReason();return t!==void 0?{kind:"failure",error:t}:{kind:this.#n.findLoss()?.reason==="released"?"failure":"retryable",error:e}}#l(e,t){let{resources:r,token:o}=this.#t,s=r.join(", "),i=`a fenced transaction for ${s} ${e}${k(t)?` (${t.message})`:""}`;return{kind:"failure",error:new ht({resource:s,token:o,highest:void 0,summary:i,cause:t})}}#c(){let e=this.#n.findStopReason();if(e!==void 0)throw e}};function gd(n){xe(n);let e=or(n);if(e===void 0||e.resources.length===0)throw new TypeError("a transaction fence needs the lock itself, from tidelock 0.12 or later, and not a copy of its fields");if(e.kind!=="exclusive")throw new TypeError(`a transaction fence needs an exclusive lock, but got ${e.kind==="permit"?"a permit":"a read lock"} for ${e.resources.join(", ")}, whose holders would shut each other out. Take an exclusive lock for the data that you write`);return{...e,token:n.token}}function _e({token:n},e,t="another holder has entered since"){return new K({resource:e,token:n,highest:void 0,reason:"stale",detail:t})}var Ta="name, token, entry, entered",Qt={createTable:n=>`CREATE TABLE ${n} (name VARCHAR(64) PRIMARY KEY, token BIGINT NOT NULL, entry VARCHAR(80) NOT NULL, entered BIGINT NOT NULL)`,selectMarks:(n,e)=>`SELECT name, entry FROM ${n} WHERE name IN (${En(e)})`,selectNothing:n=>`SELECT ${Ta} FROM ${n} WHERE 1 = 0`,ping:"SELECT 1"};function En(n){return`'${n.join("', '")}'`}function wd(n){return`name IN (${En(n.map(({name:e})=>e))}) AND entry IN (${En(n.map(({entry:e})=>e))})`}function kd(n,e){return`UPDATE ${n} SET token = token WHERE ${wd(e)} RETURNING name, entry`}function bd(n,e){return{probe:`SELECT ${n}, ${e}`,upsert(t,{names:r,token:o,holderId:s,replaces:i}){let a=r.map(l=>`('${l}', ${o}, '${s}' || ${n}, ${e})`);return`INSERT INTO ${t} AS mark (${Ta}) VALUES ${a.join(", ")} ON CONFLICT (name) DO UPDATE SET token = excluded.token, entry = excluded.entry, entered = excluded.entered WHERE mark.token < excluded.token OR mark.entry IN (${En(i)}) RETURNING name, entry`}}}var Ry={databases:"MySQL or MariaDB",probe:"SELECT UNIX_TIMESTAMP()",upsert(n,{names:e,token:t,holderId:r,replaces:o}){let s=`CONCAT('${r}', UUID())`,i=e.map(l=>`('${l}', ${t}, ${s}, UNIX_TIMESTAMP())`),a=`LEFT(entry, ${r.length}) = '${r}'`;return`INSERT INTO ${n} (${Ta}) VALUES ${i.join(", ")} ON DUPLICATE KEY UPDATE entry = IF(token < ${t} OR entry IN (${En(o)}), ${s}, entry), token = IF(${a}, ${t}, token), entered = IF(${a}, UNIX_TIMESTAMP(), entered)`},hasReturning:!1,lockMarks(n,e){let t=e.map(({name:r,entry:o})=>{let s=`FROM ${n} WHERE name = '${r}'`;return`SELECT name, entry ${s} AND entry = '${o}' AND entry = (SELECT entry ${s}) FOR UPDATE`});return t.length===1?t[0]:`(${t.join(") UNION ALL (")})`},abortsOnError:!1,rejectTransaction:"SET TRANSACTION READ WRITE"},ko={postgres:{...bd("gen_random_uuid()","EXTRACT(EPOCH FROM now())"),databases:"PostgreSQL 13 or later",hasReturning:!0,lockMarks:(n,e)=>e.length===1?kd(n,e):`SELECT name, entry FROM ${n} WHERE ${wd(e)} ORDER BY array_position(ARRAY[${En(e.map(({name:t})=>t))}], CAST(name AS TEXT)) FOR UPDATE`,abortsOnError:!0},mysql:Ry,sqlite:{...bd("hex(randomblob(16))","unixepoch()"),databases:"SQLite 3.38 or later",hasReturning:!1,lockMarks:kd,abortsOnError:!1}};function Ge(n){return typeof n?.then=="function"}function Ke(n,e){return Ge(n)?Promise.resolve(n).then(e):e(n)}var Sy=/^[\w-]+$/,vd="the fence was used inside another transaction, whose reads may be out of date. Acquire the lock and enter the fence outside any transaction, and let entry.transaction() start one",bo=class{name;#e;#t;#n;constructor({table:e,dialect:t,query:r}){this.name=e,this.#e=t,this.#t=ko[t],this.#n=r}write(e,t){let{upsert:r,hasReturning:o}=this.#t,{names:s}=e;return Ke(this.#n(r(this.name,e),t),i=>{let a=o?Ma(i):void 0;return a?.size===s.length?a:this.read(s,t)})}read(e,t){return Ke(this.#n(Qt.selectMarks(this.name,e),t),Ma)}lock(e,t){return Ke(this.#n(this.#t.lockMarks(this.name,e),t),r=>{let o=Ma(r);return e.find(({name:s,entry:i})=>o.get(s)!==i)})}assertCanCommit(e){return this.#t.abortsOnError?De(()=>this.#n(Qt.ping,e)):void 0}async assertNoTransaction(){let e=this.#t.rejectTransaction;if(e!==void 0)try{await this.#n(e,void 0)}catch(t){throw await this.assertDialect(t),await this.rejects(e)?new RangeError(vd,{cause:t}):t}}async assertDialect(e){let{probe:t,databases:r}=this.#t;if(await this.rejects(t))throw new TypeError(`the fence's dialect is '${this.#e}', but your database isn't ${r}. Correct the dialect option, or upgrade the database`,{cause:e})}async rejects(e){return await this.#r(Qt.ping)&&!await this.#r(e)}async#r(e){try{return await this.#n(e,void 0),!0}catch{return!1}}};function Rd(n){return new RangeError(`the transaction can't see the row that the fence has written to ${n}. If your transaction function selects a tenant's schema or role, add the schema to the table option, or select them inside your callback. Otherwise ${vd}`)}function wo(){return new TypeError("the fence's query function must return the rows as objects: rows, { rows } or [rows, \u2026]")}function Ma(n){let e=Array.isArray(n)?n[0]:Object(n).rows,t=Array.isArray(e)?e:n;if(!Array.isArray(t))throw wo();let r=new Map;for(let o of t){let{name:s,entry:i}=Object(o);if(s===void 0||typeof i!="string"||!Sy.test(i))throw wo();r.set(s instanceof Uint8Array?new TextDecoder().decode(s):String(s),i)}if(t.length>r.size)throw new Error("the fence's table has several rows for one lock. Empty it, and make the column name its primary key");return r}var Sd=1e4,Ey=16;async function _a(n,e,t=new H){let r={names:[t.randomName(Ey)],token:0,holderId:"test",replaces:[]},o=!1,s=l=>{throw l.size===0?wo():(o=!0,new Error("the fence is testing a rollback"))},i=l=>{let c=Ke(xy(n.write(r,l),t),s);return Ge(c)&&c.then(void 0,()=>{}),c},a;try{a=e(i),await a}catch(l){if(!o)throw await n.assertDialect(l),await Cy(n,l);if((await n.read(r.names)).size===0)return{isSynchronous:a===void 0};throw new TypeError(`a row that the fence wrote has survived a rollback. The fence's transaction function must start a new transaction, its query function must use the tx that it is given, and on MySQL ${n.name} must use InnoDB`)}throw Oa()}function Oa(){return new TypeError("the fence's transaction function must wait for its callback, and rethrow its error after the rollback")}async function Cy(n,e){return await n.rejects(Qt.selectNothing(n.name))?new Error(`the fence can't read its table ${n.name}. If it exists, check its columns and your permissions. Otherwise add it in a migration: ${Qt.createTable(n.name)}`,{cause:e}):e}function xy(n,e){return Ge(n)?new Promise((t,r)=>{let o=`the fence's first statement got no reply within ${Sd} ms. Check that its query function uses the tx that it is given, instead of waiting for another connection`,s=e.setTimer(()=>r(new Error(o)),Sd,{keepsAlive:!0});n.then(t,r).then(()=>s.cancel())}):n}var vo=class{#e;#t;#n={kind:"running"};#r="undecided";constructor(e,t){this.#e=e,this.#t=t}get isRunning(){return this.#n.kind==="running"}async run(e){try{await e(o=>this.#o(o))}catch(o){return this.#a(o)}let t=this.#n;if(t.kind==="returned")return{kind:"committed",value:t.value};let r=Oa();return t.kind==="rejected"?this.#a(r):{kind:"unknown",error:r}}#o(e){return this.#n={kind:"running"},Ke(this.#s(e),t=>{if(t===void 0)return Ke(this.#t(e),r=>this.#i(e,r));throw this.#n={kind:"rejected",mark:t},_e(this.#e.holder,t.resource)})}#s(e){let{table:t,batches:r}=this.#e,o;for(let s of r)o=Ke(o,i=>i??t.lock(s,e));return o}#i(e,t){this.#n={kind:"returned",value:t};let r=()=>{if(this.#r==="forbidden")throw new Error("the fence's transaction function has already failed");this.#r="allowed"},o=this.#e.table.assertCanCommit(e);return Ge(o)?Promise.resolve(o).then(r,s=>{throw this.#n={kind:"returned",value:t,abortError:s},s}):r()}async#a(e){let t=this.#n;this.#r==="undecided"&&(this.#r="forbidden");let r=e;return t.kind==="rejected"&&(r=await this.#l(t.mark).catch(o=>o)),t.kind==="returned"&&t.abortError===e&&(r=Ty(e)),this.#r==="allowed"?{kind:"unknown",error:r}:{kind:t.kind==="rejected"&&r instanceof K?"refused":"rolled-back",error:r}}async#l({resource:e,name:t,entry:r}){let{table:o,holder:s}=this.#e;if(sr(s))return _e(s,e);let i=(await o.read([t])).get(t);if(i===r)return Rd(o.name);let a=i===void 0?`its row in ${o.name} has been deleted`:void 0;return _e(s,e,a)}};function Ty(n){let e=new Error(`the transaction ended before it could commit (${k(n)?n.message:n}). PostgreSQL aborts a transaction when a statement fails, even if your callback catches the error: use ON CONFLICT or a savepoint instead`,{cause:n}),{code:t}=Object(n);return t===void 0?e:Object.assign(e,{code:t})}import{AsyncResource as Oy}from"node:async_hooks";import{createHash as Ay}from"node:crypto";import{AsyncResource as My}from"node:async_hooks";var Ed={runInAsyncScope:n=>n()},_y=!be(),Re=n=>n.isSimulated===!0||Fe()!==void 0;function Cn(){let n=Fe();return n===void 0?_y?new My("tidelock"):Ed:{...Ed,observedCall:n.observeLockCall(H.prototype)}}var Ly=32,Py=4,Ro=class{#e;#t;#n;#r=new WeakMap;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async write(e){let{resources:t,handle:r}=e,o=r?.isNested===!0?this.#o(r).filter(l=>l.handle!==r):[],s=t.length>Py&&!Re(this.#n),i=[];for(let l of s?[t]:t.map(c=>[c]))i.push(await this.#a(e,l));if(!e.isHeld())throw _e(e,t.join(", "),"you no longer hold the lock");let a=i.flat();for(let[l,c]of o.entries()){let d=o.slice(l).filter(u=>u.handle===c.handle);await this.#i(e,d,a)}return r!==void 0&&this.#s(r,a),i}#o({held:e}){return(this.#r.get(e)??[]).filter(({handle:t})=>t.isHeld)}#s(e,t){let r=this.#o(e).filter(o=>o.handle!==e||o.marks.some(({entry:s},i)=>s!==t[i]?.entry));this.#r.set(e.held,[...r,{handle:e,marks:t,context:new Oy("tidelock")}])}async#i(e,t,r){let{context:o,marks:s}=t[0],i=s.filter(({name:u,entry:m})=>r.some(f=>f.name===u&&f.entry!==m));if(i.length===0)return;let a=()=>this.#e.read(i.map(({name:u})=>u)),l=await this.#t.run({holder:e,resources:[]},()=>o.runInAsyncScope(a)),c=new Set(t.flatMap(u=>u.marks.map(({entry:m})=>m))),d=i.find(({name:u})=>!c.has(l.get(u)));if(d!==void 0)throw _e(e,d.resource)}async#a(e,t){let{token:r,value:o}=e,s=t.map(Cd),i=Cd(`${r} ${o}`).slice(0,Ly),a=({entry:p})=>!p.startsWith(i),l=async p=>{let y=()=>this.#e.write({names:s,token:r,holderId:i,replaces:p}),C=await this.#t.run({holder:e,resources:t},y);return s.map((F,ee)=>({resource:t[ee],name:F,entry:C.get(F)??""}))},c=await l([]),d=c.filter(a);if(d.length===0)return c;if(sr(e)||!await e.confirm())throw _e(e,d[0].resource);let u=await l(d.map(({entry:p})=>p)),m=u.find(a);if(m!==void 0)throw _e(e,m.resource);let f=d.find(({entry:p})=>p!=="");return f!==void 0&&Iy(this.#e.name,f.resource),u}};function Iy(n,e){A("TIDELOCK_FENCE",`The fence has replaced a token in ${n} that came from another Redis or lock prefix. That is expected in a failover, and after you copy a database or move your locks. If both are still in use, their locks don't exclude each other, and transactions will often fail with StaleToken: give all processes the same Redis and prefix.`,`The first such lock was ${e}.`)}function Cd(n){return Ay("sha256").update(n).digest("hex")}var Ny=ge({ttlMs:!0,minValidityMs:!0,signal:!0}),qy=[...fa,...ge({tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0})],Vy=ge({baseMs:!0,capMs:!0}),Fy=ge({dataLoss:!0,amnesia:!0}),xn={acquire:{name:"acquire",callWithCallback:"using"},tryAcquire:{name:"tryAcquire",waitingCall:"acquire",callWithCallback:"tryUsing"},using:{name:"using",nonRenewingCall:"acquire"},tryUsing:{name:"tryUsing",waitingCall:"using",nonRenewingCall:"tryAcquire"},adopt:{name:"adopt with a callback",nonRenewingCall:"adopt without a callback"}},Aa={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",automaticExtensionThreshold:"using() renews the lock automatically by the time half of its remaining time has passed"};function xd(n){let e=So(n,qy,"Redlock");return Ut(e?.tolerate,Fy,{ownerName:"tolerate"}),e}function dr(n,e,t){let r=e[0],o=typeof r=="number",s=o?{ttlMs:r}:r===void 0?{}:So(r,Je,"a lock");if(e.length>1){let i=o&&n.waitingCall===void 0;i&&So(e[1]??{},Je,"a lock");for(let a=1;a<e.length;a++){let l=By(n,s,e[a]);s=i&&a===1?l:Dy(l,{call:n,earlier:s,settings:t})}}return La(n,s)}function Dy(n,{call:e,earlier:t,settings:r}){if(D(()=>We(r,n))!==void 0)return n;let{permits:o,shared:s}=n,i={...t,permits:o,shared:s};We(r,i);for(let[a,l]of Object.entries(n))try{let c={...i,[a]:l};We(r,c),i=c}catch(c){qe(`${e.name} ignores ${a}: ${c.message}`)}return i}function By(n,e,t){if(t==null)return e;if(typeof t!="object"){let o=typeof t=="function"?n.callWithCallback:void 0,s=o===void 0?"pass a TTL, options, or both":`use ${o} to run a callback`;return qe(`${n.name} ignores an extra ${typeof t} argument: ${s}`),e}Md(t,Je)||Ve(t,Je,{ownerName:n.name,aliases:Aa});let r={...t};for(let o in e){let s=e[o];s!==void 0&&((r[o]??s)!==s&&qe(`${n.name} got ${o} twice, and ignores the second: pass it once`),r[o]=s)}return r}function La(n,e){let{name:t,waitingCall:r,nonRenewingCall:o}=n;return r!==void 0&&e.waitMs&&qe(`${t} never waits for a lock that is taken, even with waitMs. To wait, use ${r}, and catch the LockUnavailable error whose isContention is true.`),o!==void 0&&e.renew===!1&&qe(`${t} always renews its lock, even with renew: false. To let the lock expire, set maxHoldMs, or use ${o}.`),e}function Td(n){!(typeof n=="object"&&n!==null&&Hy(n))&&!(typeof n=="number"&&n>0)||(Ve(n,["drainMs","timeoutMs","waitForLocks"],{ownerName:"close"}),Rc({waitForLocks:Object(n).waitForLocks}))}function Hy(n){let e=Object.getPrototypeOf(n);return e===null||Object.getPrototypeOf(e)===null}function bt(n,e,t){return Ut(n,e,{ownerName:t,aliases:{...Aa,period:"periodMs",interval:"periodMs"}}),n}function Pa(n={}){return typeof n=="number"?{ttlMs:n}:So(n,Ny,"an extension")}function Md(n,e){for(let t in n)if(!e.includes(t))return!1;return!0}function So(n,e,t){if(typeof n=="object"&&n!==null&&Md(n,e)&&!("retry"in n))return n;Ut(n,e,{ownerName:t,aliases:Aa});let{retry:r}=Object(n);return typeof r!="function"&&Ut(r,Vy,{ownerName:"retry"}),n}var Wy=ge({dialect:!0,query:!0,transaction:!0,table:!0});function _d(n){return Ut(n,Wy,{ownerName:"transactionFence",aliases:{tableName:"table"}}),{dialect:cn("dialect",n.dialect,Object.keys(ko)),query:ln("query",n.query),transaction:ln("transaction",n.transaction),table:Ue(n.table??"tidelock_fences")}}var Uy=100,Gy=[...Je,"retries"];function Od(n={}){bt(n,Gy,"fence.using");let{retries:e=0,...t}=n;return{retries:P("retries",e,0,Uy),lockOptions:t}}var Eo=250,Ia=8,Ky=2,Co=class{#e;#t=new Map;constructor(e){this.#e=e}async run(e,t){if(Re(this.#e))return t();for(;e.resources.some(o=>this.#n(o));)if(await E(this.#e,Eo),Ad(e.holder))throw Ld(e.holder);let r=t();return Ge(r)?this.#r(e,r):r}#n(e){return[...this.#t.get(e)??[]].filter(({holder:r})=>!r.isHeld()).length>=Ky}#r(e,t){let{holder:r}=e;return this.#o(e),new Promise((o,s)=>{let i=0,a=()=>{++i===Ia&&$y(r);let c=Ad(r);c&&s(Ld(r)),(!c||i<Ia)&&(l=this.#e.setTimer(a,Eo))},l=this.#e.setTimer(a,Eo);t.then(o,s).then(()=>{l.cancel(),this.#s(e)})})}#o(e){if(!be())for(let t of e.resources)this.#t.set(t,(this.#t.get(t)??new Set).add(e))}#s(e){for(let t of e.resources){let r=this.#t.get(t);r?.delete(e),r?.size===0&&this.#t.delete(t)}}};function Ad(n){return n.isAborted?.()??!n.isHeld()}function Ld(n){return _e(n,n.resources.join(", "),"the lock was lost or given up while enter was waiting for the database")}function $y({resources:n}){A("TIDELOCK_FENCE",`The fence has waited ${Ia*Eo/1e3} s for the database to let a holder enter. Redis is not the cause: an earlier holder's transaction may still be open, or your connection pool may be exhausted. Keep slow work outside transactions, and let the database end idle ones.`,`The first such lock was ${n.join(", ")}.`)}var Pd=new kt,Na=class{#e;#t;#n;#r;#o;#s;constructor(e,t=new H){let{transaction:r,...o}=_d(e);this.#e=new bo(o),this.#n=new Co(t),this.#r=new Ro(this.#e,this.#n,t),this.#t=(s,i)=>r(s,i)}async using(e,t,...r){if(typeof e?.[lr]!="function")throw new TypeError("the first argument of fence.using must be a Redlock from tidelock/redlock 0.13 or later. With other locks, call fence.enter(lock)");let o=ln("the callback of fence.using",r.pop());if(r.length>1||typeof r[0]=="number")throw new TypeError("fence.using takes its options in one object, such as { ttlMs: 5_000, retries: 3 }");let{retries:s,lockOptions:i}=Od(r[0]),a=go();return e[lr](l=>yd(l,{retries:s,signal:i.signal,hold:c=>e.using(t,i,c),enter:(c,d)=>this.#i(c,{owner:d,callers:a}),work:o}))}enter(e){return this.#i(e,{callers:go()})}async#i(e,t){let r=gd(e);this.#c(r);let{isSynchronous:o}=await this.#n.run({holder:r,resources:[]},()=>this.#a()),s=await this.#r.write(r);return{transaction:async(i,a)=>{ln("a transaction's callback",i),this.#c(r);let l=o?u=>jy(i,u):i,c=new vo({table:this.#e,holder:r,batches:s},l),d=()=>c.run(u=>this.#t(u,a));return Sn.record(()=>Pd.run({fence:this,holder:r,transaction:c},d),t)}}}async#a(){return await this.#e.assertNoTransaction(),this.#o??=await De(()=>this.#l()),this.#o}#l(){return be()?_a(this.#e,this.#t):(this.#s??=_a(this.#e,this.#t).finally(()=>{this.#s=void 0}),this.#s)}#c({resources:e}){for(let{fence:t,holder:r,transaction:o}of Pd.enclosing()){let s=r.resources.find(i=>e.includes(i));if(t===this&&o.isRunning&&s!==void 0)throw new RangeError(`this call is inside a fenced transaction for ${s}, and would wait for it forever: use that transaction's tx instead`)}}};function Qy(n){return new Na(n)}function jy(n,e){let t="your driver's transactions are synchronous, so the callback must not be async or return a promise";if(Object.prototype.toString.call(n)==="[object AsyncFunction]")throw new TypeError(t);let r=n(e);if(Ge(r))throw new TypeError(t);return r}var qa={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release"};var Id="tidelock",Yy=2,xo=1e3,Xy=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function zy(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(Id);return{span:(t,r)=>e.startActiveSpan(`redlock ${t.operation}`,{attributes:{"redlock.resources":t.resources.join(" ")}},o=>Zy(o,t,r)),record:Jy(n.metrics.getMeter(Id))}}async function Zy(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=k(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:Yy,message:o.message}),r}finally{n.end()}}function Jy(n){let e=(m,f)=>n.createCounter(`redlock.${m}`,{description:f,unit:"{count}"}),t=(m,f)=>n.createHistogram(`redlock.${m}.duration`,{description:f,unit:"s",advice:{explicitBucketBoundaries:[...Xy]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),l=e("releases","Locks released"),c=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),d=t("acquire","Time spent waiting for a lock"),u=t("hold","Time for which a lock was held");return m=>{switch(m.kind){case"round":return r.add(1,{"redlock.outcome":m.outcome});case"grant":return o.add(1),c.add(1),d.record(m.waitedMs/xo,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":m.reason}),d.record(m.waitedMs/xo,{"redlock.outcome":m.reason});case"extension":return i.add(1,{"redlock.outcome":m.outcome});case"loss":return a.add(1,{"redlock.outcome":m.reason}),c.add(-1),u.record(m.heldMs/xo,{"redlock.outcome":m.reason});case"release":return m.hadEnded||(c.add(-1),u.record(m.heldMs/xo,{"redlock.outcome":"released"})),l.add(1,{"redlock.was_held":m.wasHeld})}}}function ur(n){return typeof n?.isOnOldMaster=="boolean"}function To(n){return ur(Object(n))?n.engine:n}var eg={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no","io-threads":"1"};function Oe(n){return{syncedRun:()=>Fa(n),info:()=>Va(n)}}async function Va(n){let e=await n(["INFO"]);if(e===void 0)return"";if(!/^\w+:.*\r?\n/m.test(String(e)))throw new X;return String(e)}async function Fa(n){try{let[e,...t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"]),n(["CONFIG","GET","io-threads"])]);return tg(new Map(t.flatMap(o=>[...Da(o)])))?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function tg(n){return Object.entries(eg).every(([e,t])=>n.get(e)===t)}function Da(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}import{errorMonitor as rg}from"node:events";var Tn=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};function g(n,e){return typeof n?.[e]=="function"}var Ba=Symbol.for("tidelock.listener-callbacks");function W(n,e,t){let r=ng(n,e).find(i=>Ba in i)?.[Ba];if(r!==void 0){r.push(t);return}let o=[t],s=i=>{for(let a of[...o])a(i)};n.on(e,Object.assign(s,{[Ba]:o}))}function ng(n,e){let t=n.listeners?.(e);return Array.isArray(t)?t:[]}var og=["close","reconnecting","-node","node-reconnecting","client-error"],sg=["ready","+node","refresh","node-ready","topology-change"],ig=["connect","node-connect"],ag=["end","disconnect"],Nd=["failover","fallback","member-ready"],Ha=class{lastError;readyListeners=new Tn;reconnectListeners=new Tn;endListeners=new Tn;#e=new WeakSet;#t=!1;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}noteReady(){this.lastError=void 0,this.readyListeners.callAll()}noteReply(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}listenTo(e,{findCloseError:t,listNodes:r}){W(e,rg,o=>{this.lastError=k(o)?bc(Vd(o)):new Error(String(o))}),W(e,"close",()=>{let o=t?.();k(o)&&(this.lastError=Vd(o))}),W(e,"ready",()=>this.noteReady());for(let o of ag)W(e,o,()=>this.endListeners.callAll());for(let o of[e,...r?.()??[]])this.watchReconnects(o);W(e,"+node",o=>g(o,"on")&&this.watchReconnects(o))}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e),this.#t&&Ze(()=>this.#i()),W(e,"topology-change",t=>Object(t).type==="MASTER_CHANGE"&&this.#s());for(let t of[...og,...Nd])W(e,t,()=>this.#s());for(let t of ig)W(e,t,()=>{this.#n=this.#t});for(let t of[...sg,...Nd])W(e,t,()=>this.#i())}}#s(){this.#t||this.noteDisconnect(),this.#t=!0}#i(){this.#t&&(this.#t=!1,this.#n=!1,this.reconnectListeners.callAll())}},qd=new WeakMap;function re(n,e={}){let{identity:t=n}=e,r=qd.get(t);return r!==void 0||(r=new Ha,g(n,"on")&&r.listenTo(n,e),qd.set(t,r)),r}function Vd(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&k(t)?t:n}var lg=1024,cg=["close","reconnecting","end"],Mo=new WeakMap,Fd=new WeakMap;function oe(n,e=n){let t=Fd.get(e);if(t!==void 0)return t;let r=n;if(g(n,"on"))for(let o of cg)W(r,o,()=>wt(e));return wt(e)}function wt(n){let e={};return Fd.set(n,e),e}function Dd(n,e){let t=Mo.get(n);return t?.has(e)?!1:(t===void 0||t.size>=lg?Mo.set(n,new Set([e])):t.add(e),!0)}function Bd(n,e){Mo.get(n)?.delete(e)}function Hd(n){Mo.delete(n)}var jt="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",dg=n=>n;function vt(n,e,{keys:t,args:r}){return dg([n,e,String(t.length),...t,...r])}function Ae(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError(jt);return n(vt(t,r,o))}}}function mr(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(mr):n}var ug=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,mg={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function Mn(n){return"onconnect"in Object(n)&&"send"in Object(n)}function Wa(n){return([e="",...t])=>n.send(e,t)}function Wd(n){let e=!1;return Ae(Wa(n),()=>(e&&!n.connected&&wt(n),e=n.connected,oe(n)))}function _o(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function hr(n){return"invokeScriptWithRoute"in n}function fr(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw k(r)&&(r.message=r.message.replace(ug,(o,s="",i=s.toUpperCase())=>`${mg[s]??i} `)),r})}function Ua(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(Ua)):n}function Oo(n){let[e,t]=[fr(n),fr(n,{decoder:0})];return{send:(r,o,s)=>{let i=vt(r,o,s);return s.wantsBuffers?t(i).then(mr):e(i)},connectionFor:()=>oe(n),hidesResends:hr(n)}}var Rt=class{#e=Number.NEGATIVE_INFINITY;tryStart(e){return Math.abs(e-this.#e)<5e3?!1:(this.#e=e,!0)}reset(){this.#e=Number.NEGATIVE_INFINITY}};var fg=100,hg=2e3,Ud=new WeakMap;function $e(n,e){let t=Ud.get(n)??new Ga(n);Ud.set(n,t);let r={source:e};return{subscribe:(o,s,i=()=>{},a=new H)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var Ga=class{#e=new Map;#t=new Map;dropConnections=()=>{for(let{close:e}of[...this.#e.values()])e()};constructor(e){e.reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await t.source.resolveChannelName(e),a=t.source.serverOfChannel(i),l=this.#e.get(a)??this.#n(a,c=>t.source.open(i,c),s);return new Promise((c,d)=>{let u=C=>d(Gd(C)),m={owner:t,onMessage:r,onLost:u,refuse:u},f=yg(l,i,m),p=()=>{let{listeners:C}=f;C.delete(m)&&C.size===0&&Kd(l,i,f)},y=()=>{l.hasWorked=!0,this.#t.delete(a),m.onLost=()=>o(),c(p)};f.whenSubscribed.then(y,d)})}close(e){for(let t of[...this.#e.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i)&&i.refuse();s.size===0&&Kd(t,r,o)}t.channels.size===0&&t.close()}}#n(e,t,r){let o=this.#t.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=m=>{if(!i.signal.aborted){this.#e.delete(e),i.abort();for(let{listeners:f}of s.values())pg(f,m)}},l=m=>{if(!i.signal.aborted&&this.#e.get(e)?.hasWorked!==!0){let f=Math.min(o===void 0?fg:2*o.backoffMs,hg);this.#t.set(e,{error:Gd(m),atMs:r.monotonicMs(),backoffMs:f})}a(m)},c=(m,f)=>{for(let p of s.get(m)?.listeners??[])p.onMessage(f)},d=t({signal:i.signal,onMessage:c,onLost:l}),u={channels:s,pendingUnsubscribes:new Map,whenOpen:d,hasWorked:!1,close:a};return i.signal.aborted||this.#e.set(e,u),d.catch(l),u}};function Gd(n){return n instanceof Error?n:new Error("the connection was lost")}function pg(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function yg(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>$d(n,e,i)),i}function Kd(n,e,t){if(!$d(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function $d({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function Yt(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function pr(n){let e,t=async r=>(await n(r)).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function Ao(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var gg=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,Ka=new WeakSet,Qe=class{script;keys;args;wantsBuffers;mayHaveRun=!1;createRetryArgs;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?Ka.add(e):Ka.delete(e),this.args=this.createRetryArgs?.()??this.args,this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&Dd(e,this.script.sha1)&&!(this.#e&&Ka.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!k(e)?!1:(this.#n?gg.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&Hd(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&Bd(this.#t,this.script.sha1)}};function U(n){return(e,t,r)=>new Qe(e,t,r).run(n)}function _n(n){return e=>e(n)}var kg="1",bg="0";function et({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,l,c,{timeoutMs:d,signal:u})=>(o||e(()=>{r++}),o=!0,n(async m=>{let f=s(),p=m.evaluate(a,l,c,u),y=i===f?void 0:Rg(m),C=await p,F=await vg(m,d),ee=await y;if(s()!==f)throw new Error("the connection was lost before the write was known to be on disk");if(!wg(F))throw new Error(`the write was not on disk within ${d} ms`);if(ee!==void 0)throw ee;return i=f,C}))}function wg(n){let[e,t]=Array.isArray(n)&&n.length===2?n.map(B):[];if(e!==0&&e!==1||!Number.isInteger(t))throw new X;return e===1}async function vg({send:n},e){try{return await n(["WAITAOF",kg,bg,String(Math.ceil(e))])}catch(t){throw Eg(t)}}async function Rg({send:n}){try{if(Sg(String(await n(["INFO","server"]))))return;let e=Da(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=k(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function Sg(n){let[e=0,t=0]=$a(n,"valkey")??$a(n,"redis")??[],r=$a(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function $a(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function Eg(n){return!k(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}var Qa="the connection was lost",Qd=new WeakMap;function jd(n,e){let t=Qd.get(n)??new ja(n);Qd.set(n,t);let{close:r,...o}=$e(re(n),xg(n)),s=!1,i=l=>(s||t.userCount++,s=!0,t.send(l)),a=U(Ae(i,()=>t.identify()));return{name:e,evaluate:a,evaluateOnDisk:et({withConnection:_n({evaluate:a,send:i}),onLost:l=>t.lossListeners.push(l)}),...Oe(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:l=>{t.reconnectLimit.tryStart(l)&&t.discard()}}}var ja=class{userCount=0;lossListeners=[];reconnectLimit=new Rt;#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,Cg(e,()=>{this.#r=!0,this.close(),re(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),oe(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#l();if(t!==this.#s)throw new Error(Qa);return new Promise((r,o)=>{this.#t.add(o),Wa(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,wt(this),re(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(Qa));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),re(this.#e).lastError=new Error(Qa))}#l(){return this.#o??=this.#c(),this.#o}async#c(){let e=re(this.#e);this.#i=new AbortController;let t=await Yd(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#l().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function Cg(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function Yd(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>so(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function xg(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await Yd(n,t,()=>r());return Yt(t,()=>s.unsubscribe()),Yt(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}var Lo=class n extends Error{static{ke(n,"CommandError")}code;constructor(e){super(mn(e.text)),this.name="CommandError",this.code=e.code}};function Ya(n,e,t,r){return Fe()?.onEngineScript(),Zd(n,new Qe(e,t,r))}function zd(n){return{send:async(...e)=>Xd(n,()=>Jd(n,...e)),sendCall:async e=>Xd(n,()=>Zd(n,e)),connectionFor:()=>n}}function Zd(n,e){return e.runSync((t,r)=>Jd(n,t,r,e))}function Jd(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?mr(n.callBuffer?.(...vt(e,t,r))):e==="FCALL"?n.call?.(...vt(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function Xd(n,e){return n.whenResponsive?.()?.then(e)??e()}function Po({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var eu={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function za(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...eu,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,l)=>[t,r]=[a,l]),i=async a=>{let l=a.map(Gt),c=n.executor.execute(o,n.commands.find(l[0]),l),u=n.logSync.beforeReplies?.()??c??await s(),m=n.replyLoss?.intercept(o,l,u);if(m!==void 0)throw m;return Xa(u)};try{return await e({send:i,evaluate:(a,l,c)=>i(Po(a,l,c))})}finally{n.clients.close(o)}}function Xa(n){if(typeof n=="string")return mn(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(Xa);if(n.kind==="error")throw new Lo(n);return n.kind==="map"?Xa(n.flat):n.kind==="status"||n.kind==="verbatim"?mn(n.text):n}var Tg=2;function Za(n,e,t){let r=n.clients.open({...eu,push:o=>{let s=Mg(o)?o.items[Tg]:void 0;typeof s=="string"&&t(mn(s))}});return n.pubsub.subscribe(r,Gt(e)),()=>n.clients.close(r)}function Mg(n){return typeof n=="object"&&n!==null&&"items"in n}function tu(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,evaluate:(s,i,a)=>n.isImmediate?Ya(t,s,i,a):o(Po(s,i,a)),subscribe:async(s,i,a)=>{let l=m=>n.deliver(()=>i(m)),c=Za(n.getCore(),s,l),d=n.on("close",()=>{u(),a?.()}),u=()=>{d(),c()};return u},evaluateOnDisk:et({withConnection:async s=>{let i=()=>za(n.getCore(),s);return r(()=>n.transmit?.(i)??i())},onLost:s=>n.on("close",s)}),...Oe(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}function nu(n,e){let t=n.core;return{name:e,evaluate:(r,o,s)=>Ya(n,r,o,s),subscribe:(r,o)=>Promise.resolve(Za(t,r,o)),evaluateOnDisk:et({withConnection:r=>za(t,r),onLost:()=>{}}),...Oe(async r=>n.call?.(...r))}}import{createHash as _g}from"node:crypto";var Og="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",Ag=1024,ru=new WeakMap;function ou(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=hr(n),s=o||t.length>1?void 0:t[0],i=U(Oo(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,host:()=>t[0]?.host,evaluate:async(l,c,d)=>{let u=a.get(l)??Lg(l);a.set(l,u);let m=await i(u,c,d),[f,p=null]=Array.isArray(m)?m:[];if(typeof f!="string")throw new X;return Ig(n,f||await Pg(n,c[0])),p},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&Oe(l=>fr(n)(l).then(Ua))}}function Lg({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${Og} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:_g("sha1").update(t).digest("hex")}}async function Pg(n,e){let r=await fr(n,hr(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function Ig(n,e){let t=ru.get(n)??new Set;if(ru.set(n,t),t.has(e))return;let r=t.size===0;(!hr(n)||t.size>=Ag)&&t.clear(),t.add(e),!r&&(wt(n),re(n).reconnectListeners.callAll())}async function Xt(n,e){return(await yr(n,[e]))[0]??e}async function yr(n,e){let t=JSON.stringify(e),r=await n.send("EVAL","return {ARGV[1], KEYS}",{keys:e,args:[t]});if(!Array.isArray(r)||String(r[0])!==t)throw new X;return r[1].map(String)}var tl=100,Ng=5,qg=2e3,Vg=5e3,Ja=new WeakMap;function Io(n,e){return{isReconnecting:e.isReconnecting,lastFailedProbeAtMs:()=>Ja.get(n)?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:(t,r)=>{let o=Ja.get(n)??new el(n);Ja.set(n,o),o.runIfDue(e,t,r).catch(()=>{})}}}var el=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;#o=()=>{this.#r=!1};constructor(e){this.#e=e,e.readyListeners.add(this.#o)}async runIfDue(e,t,r){let o=t.monotonicMs(),s=this.#r?Vg:tl-Ng;if(this.#t||Math.abs(o-this.#n)<s)return;this.#t=!0,this.#n=o;let i=await Fg(e.open,t,r);this.#t=!1,!r?.aborted&&(this.#r=i&&e.isReconnecting(),i||(this.lastFailedAtMs=o),this.#r&&(this.#e.lastError=void 0,e.reconnectNow?.()))}};function Fg(n,e,t){return nl(n,["PING"],e,t).then(()=>!0,()=>!1)}async function nl(n,e,t,r){let o=new AbortController,s=t.setTimer(i,qg);function i(){s.cancel(),r?.removeEventListener("abort",i),o.abort()}r?.addEventListener("abort",i);try{await Promise.race([io(o.signal),n(o.signal).then(a=>a.send(e))])}finally{i()}}var su=new WeakMap;function No(n,e,t){let r=su.get(n)??new Map;return su.set(n,r),async({source:o},s,i,{scope:a,world:l})=>{let c=await t();if(c===void 0)return;let d=r.get(a);if(r.set(a,c),d===void 0||d.address===c.address)return;let u=await yr(e,s);await nl(d.open,["EVAL",o,String(s.length),...u,...i],l)}}function qo(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}var Dg=Symbol("unused"),Bg=()=>{};function se(n){let e=gr(()=>n.off?.(Dg,Bg));return g(e,"off")?e:n}function gr(n){let e=n();return typeof e=="object"&&e!==null&&e===n()?e:void 0}var tt=n=>n;function rl(n){let e=Object.getPrototypeOf(n),t=g(e,"createBuiltinCommand")?e:n;return tt(t).createBuiltinCommand?.("evalsha")?.string}function ol(n){let e={},t=o=>{e=o};try{rl(n)?.call({sendCommand:t,options:{}},"",0)}catch{return}return Array.isArray(e.args)&&g(e,"toWritable")&&g(e,"transformReply")?e.constructor:void 0}function iu(n){let e={addedBuiltinSet:new Set};try{tt(Object.getPrototypeOf(n)).addBuiltinCommand?.call(e,"sendCommand")}catch{return}return e.sendCommand}function au(n){return ol(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}function lu(n,e){return tt(n).connectionPool?.getInstanceByKey?.(e)}function sl(n){let e=tt(n).offlineQueue;return["peekBack","shift","push"].every(r=>g(e,r))&&typeof e?.length=="number"?e:void 0}function il(n){return tt(n).offlineQueue?.length??0}function al(n){let e=n?.command;return g(e,"reject")?e:void 0}function Vo(n){let e=tt(n).condition?.select;return typeof e=="number"?e:void 0}function cu(n){return tt(n).manuallyClosing===!0}function du(n){let e=tt(n);return!Object.hasOwn(n,"reconnectTimeout")||!Hg(e.reconnectTimeout)?!1:(clearTimeout(e.reconnectTimeout),e.reconnectTimeout=null,!0)}function Hg(n){return typeof n=="number"||g(n,"unref")}function St(n){return tt(n).stream}function uu(n){let e=St(n),[t,r]=[e?._host??e?.remoteAddress,e?.remotePort];return t===void 0||r===void 0?void 0:{host:t,port:r}}var mu=new WeakSet;function Fo(n,e){if(mu.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&mu.add(n),t}var Wg={script:{strings:["evalsha","eval"],buffers:["evalshaBuffer","evalBuffer"]},function:{strings:["fcall"],buffers:["fcallBuffer"]}},Ug=/^(?:bound )+$/;function Et(n){let e=rl(n),t=s=>(i,a)=>Wg[i==="FCALL"?"function":"script"][a?"buffers":"strings"].every(s),r=(s,i)=>Fo(Reflect.get(s,i),e),o=s=>Ug.test(Reflect.get(n,s)?.name)&&r(se(n),s);return{isStock:t(s=>r(n,s)),isForwarded:t(s=>r(n,s)||o(s))}}function je(n){return g(n,"duplicate")?gr(()=>n.options)??n:n}var Gg=["connecting","connect","close"];function Ct(n){let e=se(n);return re(e,{identity:je(n),findCloseError:()=>D(()=>St(e)?.errored),listNodes:()=>e.nodes?.()??[]})}function ll(n){let{status:e}=n;return e==="end"?!0:(e==="reconnecting"||e==="disconnecting")&&cu(n)}function fu(n,{lastError:e}){return n.status==="reconnecting"?!ll(n):e!==void 0&&Gg.includes(n.status)}function hu(n){n.status==="reconnecting"&&du(n)&&n.connect().catch(()=>{})}var On=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=il(this.#e),o=e(...t);return il(this.#e)>r&&this.#r(),o}}withdraw(e){let t=D(()=>sl(this.#e));if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=al(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){let e=al(sl(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var Kg=1e4,$g=[["INFO","server"],["CONFIG","GET","appendfsync"],["PING"]],cl=new WeakMap;function Do(n,e,t){return async r=>{let o=cl.get(n)??Qg(t);return cl.set(n,o),await o.catch(s=>{throw cl.delete(n),s}),e(r)}}async function Qg(n){let e=new AbortController;try{await Promise.race([io(AbortSignal.timeout(Kg)),jg(n,e.signal)])}finally{e.abort()}}async function jg(n,e){let t=await Yg(n,e);if(await Promise.allSettled($g.map(r=>t?.send(r))),t?.isOpen()===!1)throw new Error("the server closes the connection when it receives INFO or CONFIG, as a proxy such as twemproxy does")}async function Yg(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}function An(n,e=""){return typeof e=="string"&&typeof n=="string"?Xn(Gt(e+n)):Xn(Ac(Buffer.concat([Buffer.from(e),Buffer.from(n)])))}var Xg=Array.from({length:256},(n,e)=>`\r
$${e}\r
`),Bo=class{#e=new Map;encode(e){let t=e.length>20?pu(e,!1):Zg(this.#t(e),e);return Buffer.byteLength(t)>t.length?pu(e,!0):t}#t(e){let t=this.#e.get(e[0])??[],r=t[e.length];return r?.args.every((o,s)=>o===void 0||o===e[s])?r:(this.#e.size>=64&&this.#e.clear(),this.#e.set(e[0],t),t[e.length]=zg(e.map((o,s)=>r&&r.args[s]!==o?void 0:o)))}};function zg(n){let e=[[yu(n.length)]];for(let t of n)t===void 0?e.push([]):e.at(-1)?.push(dl(t.length),t);return e.at(-1)?.push(`\r
`),{args:n,texts:e.map(t=>t.join(""))}}function Zg(n,e){let t=n.texts[0];for(let r=0,o=1;r<e.length;r++)n.args[r]===void 0&&(t=t+dl(e[r].length)+e[r]+n.texts[o++]);return t}function pu(n,e){let t=new Array(2*n.length+2);t[0]=yu(n.length);for(let r=0;r<n.length;r++){let o=n[r];t[2*r+1]=dl(e?Buffer.byteLength(o):o.length),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}function yu(n){return`*${n+1}\r
$7\r
evalsha`}function dl(n){return Xg[n]??`\r
$${n}\r
`}var Jg=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,ek="evalsha",bu=[],gu=new WeakMap;function wu(n){let e=gu.get(n)??tk(n);return gu.set(n,e),e}function tk(n){let e=nk(n),t=rk();return(r,o,s,i)=>{let{script:a,keys:l,args:c}=r,d=!s.keyPrefix&&(i||l.every(ku)&&c.every(ku)),u=d&&i?t(a.sha1,l,c):void 0,m=u?.commandArgs??vu(a.sha1,l,c),f=new e(ek,d?bu:m,s);return d&&(f.args=m),f.call=r,f.client=o,f.isOnCluster=f.client.isCluster===!0,f.text=u?.resp,f.isUnanswered=!1,f}}var ku=n=>typeof n=="string";function nk(n){return class extends n{toWritable(t=D(()=>St(this.client))??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.isOnCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{Jg.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=bu),this.call=this.text=void 0,super.transformReply(t)}}}function rk(){let n=new Bo,e=(o,s,i)=>{let a=vu(o,s,i);return{sha1:o,keys:s,scriptArgs:i,commandArgs:a,resp:n.encode(a)}},t,r;return(o,s,i)=>{if(t===void 0||t.scriptArgs!==i||t.keys!==s||t.sha1!==o){let l=r?.scriptArgs===i&&r.keys===s&&r.sha1===o?r:e(o,s,i);r=t,t=l}return t}}function vu(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var ok=16*16384;function pe(n,e=!1){let t=n,{isStock:r,isForwarded:o}=Et(t),s=ik({send:ak(t),isWrapped:(d,u)=>!o(d,u),connectionFor:([d])=>sk(t,d),findDecodingOption:()=>(t.options?.redisOptions??t.options)?.stringNumbers?"stringNumbers":void 0}),i=ol(t),a=lk(t);if(i===void 0||a===void 0||e&&!r("EVALSHA"))return s;let l=wu(i),c=({wantsBuffers:d})=>({replyEncoding:d?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...s,send:(d,u,m)=>{if(!r(d,m.wantsBuffers))return s.send(d,u,m);let{keys:f,args:p}=m,y=[u,String(f.length),...f,...p];return a(new i(d.toLowerCase(),y,c(m)),f[0])},sendCall:d=>!e&&!r("EVALSHA",d.wantsBuffers)?s.sendCall(d):a(l(d,t,c(d),e),d.keys[0])}}function sk(n,e){let t=e===void 0||n.slots===void 0?void 0:lu(n,ul(n,e)?.[0]);return t===void 0?oe(n,je(n)):oe(t)}function ul(n,e){return n.slots?.[An(e,n.options?.keyPrefix)]}async function Ru(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function ik(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function ak(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!g(n,a))throw new TypeError(i?jt:`the client has no ${a}() method`);let l=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,l,...o,...s))}}function lk(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e=iu(n);if(e!==void 0)return(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>ck(n,r)),e.call(n,t))}function ck(n,e){if(typeof e=="string")return e;let t=String(ul(n,e));for(let r=0;r<ok;r++)if(String(ul(n,String(r)))===t)return String(r);return String(e)}var Ho=class{#e;#t;#n;constructor(e,t){this.#t=t,this.#e=e,this.#n=Et(e).isStock("EVALSHA")?"safe":"unknown"}get isSafe(){return this.#n==="safe"}whenSafe(e,t){this.#n==="safe"&&t(),this.#n==="unknown"&&(this.#n="checking",Xt(pe(this.#e),e).then(r=>{this.#n=r===(this.#e.options?.keyPrefix??"")+e?"safe":"unsafe",this.isSafe?t():dk(this.#t)}).catch(()=>{this.#n="unknown"}))}};function dk(n){A("TIDELOCK_CLIENT",`Redis at ${n} is now a replica, and tidelock can't move the locks to the new master, because the client's wrapper rewrites keys. Lock calls fail until the client reconnects. Set reconnectOnError, or use keyPrefix instead of the wrapper.`)}function Su(n){let e=0,t=!1,r,o=()=>{r=St(n)};return()=>(t?n.status==="ready"&&(r===void 0||St(n)!==r)&&e++:W(n,"connect",o),t=!0,o(),e)}var uk={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null},Eu=new WeakMap;function Cu(n){let e=Eu.get(n)??new ml(n);return Eu.set(n,e),e}var ml=class{current;#e=new WeakSet;#t=0;#n=new Set;#r;#o=new Rt;#s;#i;constructor(e){this.#r=e}addUser(e){this.#e.has(e)||this.#t++,this.#e.add(e)}removeUser(e){this.#e.delete(e)&&--this.#t===0&&this.#l()}track(e){return new Promise((t,r)=>{this.#n.add(r),Promise.resolve(e).then(t,r).then(()=>this.#n.delete(r))})}open(e,t){let r=Vo(e);if(e.status!=="ready"||r===void 0||!this.#o.tryStart(t))return;if(this.#s===void 0)for(let s of["close","select"])W(e,s,()=>this.#l());this.#s=e,Wo(this.#i);let o=e.duplicate({...uk,db:r});this.#i=o,this.#a(o),o.connect().catch(()=>{})}#a(e){let t=!1;e.on("error",()=>{}),e.on("ready",()=>{t=!0,e===this.current?this.#r.reconnectListeners.callAll():e!==this.#i?Wo(e):(this.#i=void 0,this.#c(e))}),e.on("close",()=>{t&&e===this.current&&this.#r.noteDisconnect(),t=!1}),e.on("end",()=>e===this.current&&this.#l())}#l(){Wo(this.#i),this.#i=void 0,this.#e=new WeakSet,this.#t=0,this.current!==void 0&&(this.#o.reset(),this.#c(void 0))}#c(e){if(this.current?.status!=="ready")for(let t of this.#n)t(new Error("the connection to the master was closed"));this.#n.clear(),Wo(this.current),this.current=e,!D(()=>this.#s?.status!=="ready")&&(this.#r.noteDisconnect(),this.#r.reconnectListeners.callAll())}};function Wo(n){n?.status!=="end"&&n?.disconnect()}var mk={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},xu="";function Tu(n){return{resolveChannelName:Et(n).isForwarded("EVAL")?async e=>(n.options?.keyPrefix??"")+e:pr(e=>Xt(pe(n),e)),serverOfChannel:()=>xu,open:(e,t)=>Ou(n,t,!1)}}function Mu(n){let e=t=>n.slots?.[Be(t)]?.[0]??xu;return{resolveChannelName:pr(t=>Xt(pe(n),t)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return Ou(i,r,!0)}}}async function Uo(n,e,t){let r=_u(n,e,t);return r.on("error",()=>{}),await r.connect(),{send:o=>r.call(...o),isOpen:()=>r.status!=="end"}}function _u(n,e,t){let r=n.duplicate({...mk,...t});return Yt(e,()=>{r.status!=="end"&&r.disconnect()}),r}async function Ou(n,{signal:e,onLost:t,onMessage:r},o){let s=_u(n,e);for(let c of["error","close","end","moved"])s.on(c,t);for(let c of["message","smessage"])s.on(c,r);await s.connect();let i={subscribe:c=>s.subscribe(c),unsubscribe:c=>s.unsubscribe(c)},{ssubscribe:a,sunsubscribe:l}=s;return!o||!au(s)||!a||!l?i:Ao(i,{subscribe:c=>a.call(s,c),unsubscribe:c=>l.call(s,c)})}function Lu(n,e){let t=Ct(n),r=Cu(t),o=Au(n),s=new Ho(n,e),i=o,a=!1,l="",c=()=>r.current===void 0||!s.isSafe?o:(a||r.addUser(o),i.client!==r.current&&(i=Au(r.current)),i),d=u=>{a||(r.addUser(o),r.open(se(n),u))};return{evaluate:(u,m,f)=>{l=m[0]??l;let p=c(),y=p.evaluate(u,m,f);return p===o?y:r.track(y)},evaluateOnDisk:(...u)=>c().evaluateOnDisk(...u),syncedRun:()=>c().syncedRun(),info:()=>c().info(),connectionError:()=>c().connectionError(),isReconnecting:()=>c().isReconnecting(),probeServer:(u,m)=>c().probeServer(u,m),lastFailedProbeAtMs:()=>c().lastFailedProbeAtMs(),...$e(t,Tu(n)),leaveReplica:u=>s.whenSafe(l,()=>d(u)),withdrawRequests:u=>{a=!0,o.withdrawRequests(u),r.removeUser(o)}}}function Au(n){let e=se(n),t=Ct(n),r=new On(e),o=l=>Uo(n,l),s=r.track(U(pe(n,!0))),i=r.track(l=>Ru(n,l)),a=Do(je(n),i,o);return{client:n,evaluate:s,withdrawRequests:l=>r.withdraw(l),evaluateOnDisk:et({withConnection:_n({evaluate:s,send:a}),onLost:l=>W(e,"close",l),countHandoffs:Su(e)}),...Oe(a),...Io(t,{isReconnecting:()=>fu(e,t),open:o,reconnectNow:()=>hu(e)}),connectionError:()=>t.lastError}}function Go(n,e){qo(n,e,"locks");let t=Pu(n)??e;if(!kk(n))return{name:t,evaluate:gk(n)};let r=se(n);return{name:t,isCluster:n.isCluster===!0,maxQueueMs:()=>yk(r.options),isClosed:()=>ll(r),host:()=>fk(r.nodes?.()[0]??r),...n.isCluster===!0?pk(n):Lu(n,t),...fl(r)!==void 0&&{sentinel:r.options?.failoverDetector?"follows":"stays",evaluateOnFormerMaster:No(Ct(n),pe(n),async()=>hk(r))}}}function fk({options:n={}}){let{Connector:e,sentinels:t,path:r,host:o}=n;if(typeof e!="function")return t?.[0]!==void 0?t[0].host??"localhost":typeof r=="string"?"localhost":o}function hk(n){let[e,t]=[uu(n),Vo(n)];if(e===void 0||t===void 0)return;let r=n.options?.enableTLSForSentinelMode!==!0&&{tls:null},o={...e,...r,db:t,sentinels:null,path:null};return{address:`${e.host}:${e.port}`,open:s=>Uo(n,s,o)}}function pk(n){let e=new On(se(n));return{evaluate:e.track(U(pe(n,!0))),withdrawRequests:t=>e.withdraw(t),...$e(Ct(n),Mu(n))}}function yk(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function gk(n){let e=U(pe(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function kk(n){return g(n,"duplicate")&&g(n,"on")}var bk="mymaster";function fl(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${Pu(n)} (${t.sort().join(", ")})`}function Pu(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:l}=e;if(typeof l!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??bk}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}import{subscribe as Rk}from"node:diagnostics_channel";var Ln=n=>g(n,"getSlotMaster"),xt=n=>g(n,"getMasterNode"),Ko=n=>g(n,"release")&&g(n,"withTypeMapping"),Tt=n=>g(n,"execute"),nt=n=>!g(n,"withTypeMapping");function Pn(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var Iu="node-redis:connection:handoff",rt=n=>n,wk=n=>gr(()=>rt(n)._self);function _(n){return wk(n)??se(n)}function $o(n){return!nt(n)&&typeof rt(n)._self!="object"}function In(n){return rt(n).options??rt(n)._options}function ot(n){return{...rt(n).commandOptions,...rt(n)._commandOptions}}function Nu(n,e){let t=_(n);if(!vk(t))return n.withTypeMapping(e);let r={value:{...ot(n),typeMapping:e}},o=n.withTypeMapping===t.withTypeMapping?n:t;return Object.create(o,{commandOptions:r,_commandOptions:r})}function vk(n){if(!(xt(n)||Ko(n))||!("commandOptions"in n))return!1;let e={};return Object.create(n,{_commandOptions:{value:{typeMapping:e}}}).commandOptions?.typeMapping!==e}function Qo(n){return!nt(n)&&(Tt(n)||g(_(n),"_execute"))}function Le(n,e){let t=e;return Tt(n)?rt(n).execute(t):rt(_(n))._execute(!1,t)}function qu(n,e){if(Tt(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(_(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:rt(e).commandOptions}})}var jo={count:0,isSubscribed:!1};function Vu(){return jo.isSubscribed||Rk(Iu,()=>jo.count++),jo.isSubscribed=!0,jo.count}function Se(n){return re(_(n))}function hl(n,e){let t=_(n),r=Se(t);return Io(r,{isReconnecting:()=>r.lastError!==void 0&&t.isOpen===!0&&t.isReady!==!0,open:e})}var Fu=new WeakMap,Yo=class{#e;#t;constructor(e){let t=_(e);this.#e=Fu.get(t)??{unanswered:new Set,withdrawn:new Set},Fu.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(Sk(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&Du(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await Du(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function Du(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function Sk(n,e){let{withCommandOptions:t}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...ot(n)})}var Ek={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},Ck=new Error("the client must not renew a lost subscription"),pl="";function Hu(n,e){return{resolveChannelName:e,serverOfChannel:()=>pl,open:(t,r)=>yl(Xo(n,r.signal),r,!1)}}function Wu(n,e){return{resolveChannelName:e,serverOfChannel:()=>pl,open:async(t,r)=>{let o=await Le(n,async i=>i),s=Xo(o,r.signal);return xt(n)&&(o.on("end",r.onLost),r.signal.addEventListener("abort",()=>o.off("end",r.onLost))),yl(s,r,!1)}}}function Uu(n,e){let t=r=>n.getSlotMaster(Be(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??pl},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return yl(Xo(i,o.signal),o,!0)}}}async function kr(n,e){let t=Xo(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function Xo(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&Bu(o).catch(()=>{}),Ck),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...Ek,...xk(n),socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return Yt(e,()=>s.then(()=>Bu(o))),o}function xk({options:n}){return n?.credentialsProvider?.type==="streaming-credentials-provider"?{}:{RESP:2}}async function yl(n,{onLost:e,onMessage:t},r){for(let l of["error","end","sharded-channel-moved"])n.on(l,e);await n.connect();let o=(l,c)=>t(c,l),s={subscribe:l=>n.subscribe(l,o),unsubscribe:l=>n.unsubscribe(l)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:Ao(s,{subscribe:l=>i.call(n,l,o),unsubscribe:l=>a.call(n,l)})}async function Bu(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}var Gu={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[Ku,$u,Tk]=[36,43,58],Mk={[Ku]:Buffer,[$u]:Buffer},Qu=(n,e)=>e(n);function Mt(n,e={}){let{withView:t=Qu}=e,r=n,o=()=>oe(_(r)),s={send:(...i)=>t(r,a=>ju(a,i)),connectionFor:o,isWrapped:i=>zo(r,i),findDecodingOption:i=>Yu(ot(r).typeMapping,i)};return Ln(r)?{...s,connectionFor:([i])=>Ok(r,i,e)??o()}:Qo(r)&&!$o(r)?_k(s,r,e):{...s,hidesResends:xt(r)||Ko(r)}}function zo(n,e){if(Pn(n)!==n)return!1;let t=n[Gu[e]]??n.evalSha;return!Fo(t,Object.getPrototypeOf(n)?.EVALSHA)}function _k(n,e,t){let{withView:r=Qu,onBorrow:o}=t,s=ot(e).typeMapping,i=l=>{let c=zo(e,"EVALSHA")?_(e):e;return r(c,d=>Le(c,u=>(o?.(_(u)),s??=ot(u).typeMapping,l({send:(...f)=>ju(d,f,u),connectionFor:()=>oe(_(u))},u))))},a=l=>{o===void 0||l.isOpen!==!0||Le(l,async c=>o(_(c))).catch(()=>{})};return{...n,connectionFor:()=>{},borrow:i,get hidesResends(){return!Tt(e)&&zo(e,"EVALSHA")},sendCall:l=>{if(zo(e,"EVALSHA")){let d=_(e);return l.sendThrough(n).finally(()=>a(d))}let c=0;return i(d=>(l.mayHaveRun||=c++>0,l.sendThrough(d)))},findDecodingOption:l=>Yu(s,l)}}function ju(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(nt(n)&&(a||e==="FCALL"||Ln(n))){if(a&&!g(n,"sendCommand"))throw new TypeError(jt);let d=Ln(n)?[s[0],!1]:[];return Pn(n).sendCommand(...d,vt(e,t,r),{returnBuffers:a})}let l=a?Nu(n,Mk):Pn(n),c=o===void 0?l:qu(o,l);return Promise.resolve(c[Gu[e]](t,{keys:[...s],arguments:[...i]}))}function Yu(n,e){return!n||e?void 0:n[Tk]===String||n[Ku]===Buffer||n[$u]===Buffer?"typeMapping":void 0}function Ok(n,e,{onBorrow:t}){if(e!==void 0)try{let r=n.getSlotMaster(An(e,In(n)?.keyPrefix));return r.client!==void 0&&g(r.client,"on")&&t?.(_(r.client)),Ak(r)}catch{return}}function Ak(n){return oe(_(n.client??n))}var Xu=6379,Lk=5e3;function gl(n,e){if(Wk(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new Yo(n),r=Ik(n,e,t),o=Pk(_(n)),s=Se(n);return{...r,...$o(n)&&g(n,"on")&&{weakness:"several-databases"},evaluate:async(i,a,l,c)=>{o();let d=await r.evaluate(i,a,l,c);return s.noteReply(),d},maxQueueMs:()=>Nk(n),isClosed:o,withdrawRequests:(i,a)=>t.withdraw(a)}}function Pk(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function Ik(n,e,t){return Ln(n)?Bk(n,e,t):xt(n)?Dk(n,e,t):Tt(n)?Fk(n,e,t):g(n,"duplicate")?qk(n,e,t):{name:e,evaluate:U(Mt(n))}}function Nk(n){let e=In(n);if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=ot(n).timeout;return(t===Lk?e?.commandOptions?.timeout:t)||void 0}function qk(n,e,t){let r=Vk(n,t),o=nt(n)?Ae(r,Mt(n).connectionFor):Zo(n,t);return{name:bl(n)??e,host:()=>Uk(n),evaluate:U(o),evaluateOnDisk:em(n,o,r),...Oe(Jo(n,r)),...hl(n,s=>kr(n,s)),...$e(Se(n),Hu(n,kl(o)))}}function Zo(n,e){return Mt(n,{withView:(t,r)=>e.send(t,r),onBorrow:Zu(n)})}function Zu(n){let e=Se(n);return t=>e.watchReconnects(t)}function Vk(n,e){if(!nt(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??Se(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>Pn(n).sendCommand([...r],o))}function Fk(n,e,t){let r=Zo(n,t),o=U(r),s=Se(n);return{name:e,evaluate:async(i,a,l)=>{let c=await o(i,a,l);return s.noteReady(),c},...hl(n,async i=>kr(await Le(n,async a=>a),i)),...Ju(n,r),info:async()=>Le(n,i=>Va(Jo(i)))}}function Dk(n,e,t){let r=Zo(n,t),o=U(r);if(!Qo(n))return{name:e,evaluate:o,weakness:"hidden-reconnects"};let s=No(Se(n),r,()=>Le(n,async i=>({address:bl(i)??e,open:a=>kr(i,a)})));return{name:e,sentinel:"follows",host:()=>n.getMasterNode?.()?.host,evaluate:o,evaluateOnFormerMaster:s,...Ju(n,r)}}function Bk(n,e,t){let r=Zo(n,t),o=nt(n)?async s=>s:kl(r);return{name:e,isCluster:!0,host:()=>n.masters?.[0]?.host,evaluate:U(r),...$e(Se(n),Uu(n,o))}}function Ju(n,e){return{evaluateOnDisk:Hk(n,e),syncedRun:()=>Le(n,t=>Fa(Jo(t))),...$e(Se(n),Wu(n,kl(e)))}}function Hk(n,e){let t=Zu(n),{borrow:r,isWrapped:o}=Mt(n,{onBorrow:t});if(r!==void 0&&!o?.("EVALSHA"))return zu(r);let s=zu(a=>Le(_(n),l=>{t(_(l));let{connectionFor:c}=Mt(l);return a(Ae(d=>l.sendCommand([...d]),c),l)})),i=!1;return async(a,l,c,d)=>{let u=i?l:await yr(e,l);return i=u.every((m,f)=>m===l[f]),s(a,u,c,d)}}function zu(n){let e=new WeakMap;return(...t)=>new Promise((r,o)=>{n((s,i)=>{let a=e.get(i)??em(i,s);return e.set(i,a),a(...t).then(r,o)}).catch(o)})}function em(n,e,t){return et({withConnection:_n({evaluate:U(e),send:Jo(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])W(n,o,r)},countHandoffs:Vu})}function Jo(n,e=t=>n.sendCommand([...t])){return Do(_(n),e,t=>kr(n,t))}function kl(n){return pr(e=>Xt(n,e))}function Wk(n){return g(n,"EVALSHA")&&!g(n,"on")&&!g(n,"withCommandOptions")}function Uk(n){return n.options?.socket?.path===void 0?bl(n)?.replace(/:\d+$/,""):"localhost"}function bl({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||Xu}`}return`${e?.host??"localhost"}:${e?.port??Xu}`}var tm=/, command was: \[.*$/s;function ts(n){return typeof n?.client?.request=="function"}function nm(n,e){let{baseUrl:t=""}=es(n);return{name:URL.canParse(t)?new URL(t).host:e,host:()=>URL.canParse(t)?new URL(t).hostname:void 0,evaluate:U(wl(n)),lastSeenRestartRecords:new Map}}function wl(n){let e=t=>Ae(r=>$k(t,rm(r)),()=>{});return{...e(es(n)),hidesResends:Gk(es(n)),sendCall:t=>t.sendThrough(e(Kk(es(n),t)))}}function Gk({baseUrl:n,retry:e}){return n!==void 0&&typeof e?.backoff!="function"}function Kk(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function rm(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function $k(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!tm.test(o.message))throw o;return{result:void 0,error:o.message.replace(tm,"")}});if(r!==void 0)throw new Error(r);return t}function es(n){return n.client}function Rl(n,e){let t=new vl(n,e),{inUse:r}=t;return{...Qk(t.instance,()=>t.current()),evaluate:(o,s,i,a)=>t.watchReply(t.current().evaluate(o,s,i,a)),...t.instance.evaluateOnDisk&&{evaluateOnDisk:async(...o)=>t.watchReply(t.current().evaluateOnDisk?.(...o))},connectionError:()=>t.instance.connectionError?.()&&t.current().connectionError?.(),isReconnecting:()=>t.instance.isReconnecting?.()===!0&&t.current().isReconnecting?.()===!0,onReconnect:o=>t.onReconnect(o),onClosed:o=>t.onClosed(o),lastDisconnectAtMs:o=>t.lastDisconnectAtMs(o),close:async()=>{await Promise.all([...r].map(o=>o.close?.()))},withdrawRequests:async(o,s)=>{await Promise.all([...r].map(i=>i.withdrawRequests?.(o,s)))}}}var vl=class{instance;inUse=new Set;#e;#t;#n=new WeakMap;#r=new Rt;#o=[];#s=[];#i;#a="answered";#l;#c;#d=()=>{for(let e of this.#o)e()};#u=()=>{if(this.#a!=="unreported")for(let e of this.#s)e()};constructor(e,t){this.#e=e,this.#t=t,this.#i=e(),this.instance=this.#m(this.#i),this.inUse.add(this.instance)}current(){let e=this.#e();if(e===this.#i)return this.instance;let t=this.#n.get(e);return this.instance=t??this.#m(e),this.#i=e,(t===void 0||this.#r.tryStart((this.#l??new H).monotonicMs()))&&this.#f(),this.inUse.add(this.instance),this.instance}watchReply(e){return this.#a==="answered"?e:Promise.resolve(e).then(t=>{let r=this.#a==="unreported";return this.#a="answered",r&&this.#d(),t})}onReconnect(e){this.#o.push(e)}onClosed(e){this.#s.push(e)}lastDisconnectAtMs(e){this.#l=e;let t=this.instance.lastDisconnectAtMs?.(e)??this.#c;return t===void 0?void 0:Math.max(t,this.#c??t)}#m(e){let t=this.#t();return this.#n.set(e,t),t.onReconnect?.(this.#d),t.onClosed?.(this.#u),t}#f(){let e=[...this.inUse],t=this.#a==="answered";this.inUse.clear(),this.#a=t?"reported":"unreported",this.#c=this.#l?.monotonicMs(),Ze(()=>{for(let r of e)r.dropSubscriptions?.(),r.close?.();t&&this.#d()})}};function Qk(n,e){let t={};for(let[r,o]of Object.entries(n))typeof o=="function"&&(t[r]=(...s)=>Reflect.get(e(),r)?.(...s));return{...n,...t}}function ns(n,e){if(typeof n=="function")return{name:e,evaluate:n};if(g(n,"evaluate"))return n;if(ur(n))return br(n,tu(n,e));if(g(n,"ioredis")){let t=n.connect?.();return t?ns(t,e):nu(n,e)}if(ts(n))return nm(n,e);if(Mn(n))return br(n,jd(n,e));if(_o(n))return br(n,ou(n,e));if(g(n,"evalSha")&&g(n,"eval"))return zk(n,e);if(g(n,"evalsha")&&g(n,"eval"))return(Xk(n)?Go:Zk)(n,e);throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function rs(n){let e=n.map((t,r)=>{let o=ns(t,`instance-${r+1}`);return jk(t)?{name:o.name,evaluate:Yk()}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:fl(n[r]);return s===void 0?t:{...t,name:s}})}var om="ioredis-mock can't run the Lua scripts of the locks. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))";function jk(n){return"shaScripts"in n&&"customCommands"in n}function Yk(){let n=!1;return()=>{throw n||ue("TIDELOCK_MOCK",om),n=!0,new Error(om)}}function Xk(n){return"core"in n&&!g(n,"on")}function zk(n,e){return g(n,"on")?Rl(()=>_(n),()=>br(_(n),gl(n,e),Se(n))):{...gl(n,e),weakness:"hidden-reconnects"}}function Zk(n,e){if(!g(n,"on"))return{...Go(n,e),weakness:"hidden-reconnects"};let t=Et(n).isForwarded("EVALSHA")?se(n):n;return Rl(()=>je(n),()=>br(t,Go(n,e),Ct(n)))}var sm=new WeakMap;function br(n,e,t=re(n)){let r=sm.get(n)??new Map;return sm.set(n,r),e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:r,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:o=>t.reconnectListeners.add(o),onClosed:o=>t.endListeners.add(o)}}function im(n,e){A("TIDELOCK_EVICTION",`Redis at ${n} has maxmemory-policy ${e}. When its memory is full, it can evict a lock that is held, and two clients will hold that lock. Set maxmemory-policy to noeviction, or keep locks on another server if this one is a cache.`)}function am(n,e){A("TIDELOCK_UNKNOWN_SERVER",`Scripts on Redis at ${n} can't identify the server, so tidelock can only notice a restart ${e?"when a client connects or reconnects":"by a lost connection"}. After data loss, two clients may hold the same lock. If an ACL forbids INFO, allow it with +info. Some servers, such as Kvrocks, have no run ID at all. If yours never loses a write, set restart: 'disk'.`)}function lm({name:n,weakness:e},t){e==="several-databases"?A("TIDELOCK_CLIENT",`The Redis client for ${n} is a multi-database client (createMultiDbClient), or a version of node-redis that tidelock doesn't know. Processes that use different databases can hold the same lock. Give the locks a plain client for one server, or one for each of three servers. If yours is a plain client, update tidelock.`):e==="hidden-reconnects"&&t.mode==="record"&&!t.quarantinesNewServers&&A("TIDELOCK_CLIENT",`tidelock can't see when the Redis client for ${n} reconnects, so after a restart without data, two clients may hold the same lock. Pass the client itself or a Proxy of it, or set quarantineNewServers. If you do pass the client itself, update tidelock.`)}function cm(n,e,t){A("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using a maxTtlMs of ${t} instead of ${e} (without the option, it counts as 10000). After a server loses data, two clients may hold the same lock. Give all of them the same maxTtlMs, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function Sl(n,e){A("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" ${e}. Both can hold the same lock at once. Give all processes the same servers, and add or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to another application, give that its own prefix.`)}function dm(n){A("TIDELOCK_OTHER_SETUP",`${n.toSorted().join(" and ")} are the same server, so one failure costs two votes. Pass one client for each Redis server.`)}function um(n){A("TIDELOCK_DATABASE",`Your Redis client uses database ${n}, so tidelock/node-redlock stores its locks there, as redlock does. @sesamecare-oss/redlock stores them in database 0, and would not see them. If you are replacing that package, add db: 0 to the settings. Otherwise add db: ${n} to silence this warning.`)}function El(n){A("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}var Jk=Symbol.for("tidelock.world");function os(n){let e=n.map(a=>Object(a)[Jk]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let l=tb(a);l===void 0?r=!0:t.add(l)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new H;return new Cl([...t],i,r)}function mm(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${Wt(n)}`)}function fm(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity?.(),i=()=>{s!==void 0&&e.countActivity?.()===s&&El(n.name)},a=n.evaluate(...o),l=a;return l?.then===void 0?i():l.then(()=>{i(),r&&eb(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function eb(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&El(n.name)}var Cl=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function tb(n){let{core:e}=Object(To(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{createHash as yb}from"node:crypto";var hm=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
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
`;var pm=`-- Restarts the idle time of the marks that a holder has just used.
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
`;var ob="--[[tidelock fence]] ",sb=" --[[end of fence]] ",ib=" -- tidelock fence",ym="tidelock-tag:",ab=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,lb=n=>ab.exec(n)?.[0].length??0;function ss(n,e,t){let r=lb(n),o=t===void 0||/^#![^\n]*$/.test(n)?"":`
${t}${ib}`;return n.slice(0,r)+ob+e+sb+n.slice(r)+o}function gm({keys:n,args:e},t,r,o){return{keys:[...t,...n],args:[String(t.length),String(r),...e,o]}}var km=new WeakMap,bm=new WeakSet;function is(n){let e=km.get(n);return e===void 0&&(e=cb(n),km.set(n,e)),e}function cb(n){if(ts(n))return wl(n);if(Mn(n))return Wd(n);if(_o(n))return Oo(n);if(Sm(n))return Mt(n);if(Em(n))return zd(n);if(!g(n,"evalsha")&&!g(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return qo(n,"the first argument","scripts"),pe(n)}function wm(n,e,t){let r=is(n).findDecodingOption?.(t);return r!==void 0&&db(n,r),Em(n)?Rm(e):e}function db(n,e){let t=Sm(n)?_(n):je(n);bm.has(t)||(bm.add(t),ue("TIDELOCK_REPLY_TYPES",`Replies of typed scripts may not match their declared types, because the Redis client's ${e} option changes how numbers or strings are decoded. Pass a client without that option, or convert the replies yourself.`))}function vm(n,e){return An(e,In(n)?.keyPrefix)}function Rm(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(Rm):n}function Sm(n){return g(n,"evalSha")}function Em(n){return g(n,"ioredis")}var Cm=`-- The part of wrapper.lua before the user's script: removes the fence's keys and arguments, and rejects a stale token.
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
`;var xm=`-- The part of wrapper.lua after the user's script: adds the call's tag to the script's result, which is in \`reply\`.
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
`;function Mm(n){let e=n.includes("...")?"...":"",t=`${Tm(Cm)} local reply = (function(${e}) do end`;return ss(n,t,`end)() ${Tm(xm)}`)}function Tm(n){return n.split(`
`).map(e=>e.trim()).filter(e=>e!==""&&!e.startsWith("--")).join(" ")}var _m=Symbol.for("tidelock.apply-script");function Om(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(fb(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${hb(n)}${t}`)}function fb(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function hb(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function Am(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,_m);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function Lm([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>pb(i)?String(i):Om(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function pb(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var gb=ge({prefix:!0,idleMs:!0}),kb=/STALETOKEN (\d+) (\d+)\S* ?([\w:-]*)/,bb=/Error (?:while )?compiling/,wb=8,vb=256,Pm={source:"",keys:[],args:[],wantsBuffers:!1},ls=class{#e;#t;#n;#r;#o=new H;#s=as("enter",hm);#i=as("touch",pm);#a=new Map;constructor(e,t={}){this.#e=Mn(e)?void 0:ns(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||ur(e)?void 0:e,Ve(t,gb,{ownerName:"redisFence",aliases:{keyPrefix:"prefix",ttlMs:"idleMs"}});let{prefix:r="fence:",idleMs:o=0}=t;this.#n=er("prefix",r),this.#r=P("idleMs",o,0,Number.MAX_SAFE_INTEGER)}async enter(e,t){xe(e),vn(e),t?.throwIfAborted();let r=this.#m(),o=[String(e.token),String(this.#r),r],s=this.#y(e);this.#p(s);let i=await this.#c(new Qe(this.#s,s,o),t);if(!Array.isArray(i)||M(i.at(-1))!==r)throw new X;let[a,l,c]=i;if(M(a)!=="entered")throw await this.#h(e,Nm(e,B(l),B(c)))}async eval(e,t,...r){return this.#l(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#l(e,t,r,!0)}#l(e,t,r,o){if(xe(e),o&&this.#t===void 0)throw new TypeError(jt);return typeof t=="string"||Buffer.isBuffer(t)?this.#d(e,{...Lm(r),source:String(t),wantsBuffers:o}):Am(t,r,async s=>{let i=await this.#d(e,{...s,source:t.source,wantsBuffers:o});return this.#t===void 0?i:wm(this.#t,i,o)})}async#c(e,t){if(this.#t!==void 0)return e.run(is(this.#t));let[r,o]=[e.keys.map(Im),e.args.map(Im)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#d(e,t){let r=this.#u(e,t);this.#p(r.keys),t.signal?.throwIfAborted(),this.#t!==void 0&&is(this.#t).hidesResends&&(await this.#f(e,this.#u(e,Pm),Pm),r.mayHaveRun=!0);let[o]=await Promise.all([this.#f(e,r,t),this.#g(e)]);return o}#u(e,t){let{keys:r,args:o}=gm(t,this.#y(e),e.token,this.#m()),s=new Qe(this.#b(t.source),r,o,t.wantsBuffers);return s.createRetryArgs=()=>[...o.slice(0,-1),this.#m()],s}#m(){return ym+De(()=>this.#o.randomName(wb))}async#f(e,t,r){let o=a=>M(a)===t.args.at(-1);try{let a=await this.#c(t,r.signal);if(Array.isArray(a)&&o(a[0]))return a[1]?.[0]??null}catch(a){let l=k(a)?a.message:"";bb.test(l)&&await this.#k(r,t.keys);let[,c,d,u]=kb.exec(l)??[];if(c===void 0)throw a;let m=Nm(e,Number(c),Number(d));if(o(u))throw t.mayHaveRun?new ht(m):await this.#h(e,m)}let{resources:s,token:i}=e;throw new ht({resource:s.join(", "),token:i,highest:void 0,isMismatched:!0})}async#h(e,t){let r=new K(t);if(r.reason!=="stale"||!await ir(e))return r;let[o]=this.#y({resources:[t.resource]}),s=`delete the key ${o}. If another application uses that key, give each redisFence its own prefix`;return new K({...t,reason:"foreign-token",detail:s})}async#k({source:e,signal:t},r){await this.#c(new Qe(as("guard",ss(e,"do return end")),r,[]),t)}async#g(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#c(new Qe(this.#i,this.#y(e),t)).catch(()=>{})}#p(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>vm(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#y({resources:e}){return e.map(t=>this.#n+(/\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#b(e){let t=this.#a.get(e);return t===void 0&&(this.#a.size>=vb&&this.#a.clear(),t=as("guard",Mm(e)),this.#a.set(e,t)),t}};function Im(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function Nm({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function as(n,e){return{name:n,source:e,sha1:yb("sha1").update(e).digest("hex")}}var xl=256,Rb=2**48,Sb=10,cs=class{#e;constructor(e){this.#e=Rb+xl*(Number.parseInt(e.slice(0,Sb),16)||0)}next(){return this.#e+=xl}};function Tl(n,e){if(typeof n=="number")return n>=e&&n<e+xl?n-e:void 0;let t=M(n)??"",r=t.indexOf(" ");return r<0?Tl(B(n),e):Number(t.slice(0,r))===e?t.slice(r+1):void 0}function ds(n,{script:e,keys:t,args:r,tag:o,signal:s,onDiskWithinMs:i},a){let l=d=>{let u=Tl(d,o);u!==void 0&&(n.hasRunScript=!0),a(u??Eb(n,d))},c;try{c=i===void 0?n.evaluate(e,t,r,s):n.evaluateOnDisk?.(e,t,r,{timeoutMs:i,signal:s})}catch(d){return a(st(d)),!1}return typeof c=="object"&&c!==null&&"then"in c&&typeof c.then=="function"?(c.then(l,d=>a(st(d))),!0):(l(c),!1)}function Eb(n,e){if(k(e))return e;if(e===void 0)return yn(e);let t=new X;if(n.hasRunScript===!0)return t;let r=typeof e=="number"?e:"\u2026";return new Error(`${yn(r).message}. Otherwise, ${t.message}`)}function st(n){return k(n)?n:new Error(String(n))}var us=class{hasLostANode=!1;suspicionCount=0;#e;#t=new Map;#n=0;#r=0;constructor(e){this.#e=e}get knowsNodes(){return this.#t.size>0}onReconnect(){this.#n++,this.hasLostANode||=this.knowsNodes}recordCheck(e){let{nodeTerm:t,graceLeftMs:r,clusterEpoch:o}=e;this.hasLostANode||(this.#r=Math.max(this.#r,o));let s=this.#o(e)?this.#s(r):this.#t.get(t);this.#t.delete(t),this.#t.set(t,s);let[i=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(i)}latestSuspicionOf(e){return this.#t.get(e)?.number??0}toScriptArgument(e){let t=[...this.#t.keys()].map(r=>`${r}=${this.#i(r)}`);return e!==void 0&&t.unshift(`${e.split(":")[0]}:/=${this.#i(e)}`),t.length===0?"":`${t.join(" ")} *=${this.#r}`}#o({nodeTerm:e,graceLeftMs:t,hasStartedGrace:r}){if(t<=0)return!1;let o=this.#t.get(e);if(o===void 0)return!0;if(!e.endsWith(":/"))return!1;let s=r&&this.#e.monotonicMs()>o.endsAtMs;return o.reconnectCount<this.#n||s}#s(e){let t=this.#e.monotonicMs(),r=t+e;return{number:++this.suspicionCount,seenAtMs:t,endsAtMs:r,reconnectCount:this.#n}}#i(e){let t=this.#t.get(e),r=this.#e.monotonicMs();return t!==void 0&&r<=t.endsAtMs?Math.floor(r-t.seenAtMs):-1}};var Vm=15e3;function Fm(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=c=>Math.ceil(c+gn(c,i));return{mode:o==="nothing"&&s?"disk":o,graceMs:a(e),overlapMs:a(t),isOnlyInstance:r,quarantinesNewServers:s}}function wr({mode:n}){return n==="disk"||n==="nothing"}function Dm({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var ms=["",""],qm=3,Cb=500,xb=4096,Tb=1e3,Mb=64,_b=3e4,fs=class{detection;#e;#t;#n=new Map;#r=new Map;#o=new Set;#s;#i=!1;#a=0;#l="none";#c;#d=0;#u=Number.NEGATIVE_INFINITY;#m=!1;#f=Number.NEGATIVE_INFINITY;#h=new Set;#k;constructor(e,t){this.#e=e,this.#t=t,this.#s=new us(t.world),this.detection=t.restartPolicy.mode==="run-id"?"id":"witness"}get isUsed(){return this.#c!==void 0}beforeCall(e,t){this.#l!=="locks"&&(this.#l=t?"queries-only":"locks"),this.#i&&++this.#a%xb===0&&this.check(e,!0),!this.#o.has(e)&&(this.#o.add(e),this.#c??=this.#t.world.monotonicMs(),this.check(e))}isTrustedReply(e,t){if(t==="unchecked")return!1;let r=this.#n.get(e);return r?.isComplete===!0&&r.reconnectCount===this.#d}onReconnect(e=[...this.#o].slice(-this.#t.maxProbedRecords)){this.#d++,this.#s.onReconnect(),this.#u=this.#t.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#t.world.monotonicMs(),o=this.#r.get(e);if(o?.reconnectCount===this.#d&&r-o.startedAtMs<Cb)return o.done;let s=this.#s.knowsNodes&&this.#n.get(e)?.isComplete!==!0,i=this.#g(e,{rereads:t,canCheckSlots:s}).catch(st).finally(()=>{this.#r.get(e)?.done===i&&this.#r.delete(e)});return this.#r.set(e,{done:i,startedAtMs:r,reconnectCount:this.#d}),i}async noticeLosses(e){let t=await this.#w();for(let r of e){let o=await this.#v(r,t,{});if(k(o))throw o}}async#g(e,{rereads:t=!1,canCheckSlots:r=!1}={}){let o={reconnectCount:this.#d,suspicionCount:this.#s.suspicionCount},s=l=>this.#y(e,l,o),i=this.#e.info!==void 0||this.#e.syncedRun!==void 0,a=await this.#v(e,t?await this.#w():i?void 0:ms,{onResult:s,canCheckSlots:r});for(let l=1;!k(a)&&a.kind==="needs-facts"&&l<=qm;l++)a=await this.#v(e,l<qm?await this.#w():ms,{onResult:s,canCheckSlots:r});return k(a)?a:a.kind==="needs-slots"?(this.#n.get(e)?.isComplete!==!0&&await this.#p(),this.#g(e)):this.#b(a,o)?this.#g(e):(this.#m=!0,a.hasStartedGrace&&this.#C(a.nodeTerm),this.#E(e,a),this.#t.onChecked(e,a),this.#S(a.availableDetections))}#p(){let e=new Map;for(let[t,{nodeTerm:r,isComplete:o}]of this.#n)o&&e.set(r,t);return new Promise(t=>{let r=this.#t.world.setTimer(t,Tb);Promise.all([...e.values()].map(o=>this.check(o))).then(()=>{r.cancel(),t()})})}#y(e,t,r){let{kind:o,id:s,since:i,nodeTerm:a}=t;if(o==="needs-slots"||o==="needs-facts"&&this.#n.has(e))return;let l={id:s,since:i,nodeTerm:a},c=o==="checked"&&!this.#b(t,r);this.#n.set(e,{...l,reconnectCount:r.reconnectCount,isComplete:c}),o==="checked"&&s!==""&&this.#e.lastSeenRestartRecords?.set(e,l),a!==""&&this.#t.allRecordKeys()!==void 0&&this.#s.recordCheck(t)}#b({nodeTerm:e,graceLeftMs:t},r){return t===0&&this.#s.latestSuspicionOf(e)>r.suspicionCount}#E(e,{since:t,graceLeftMs:r}){let{scripts:o,layoutArgs:s,restartPolicy:i,tags:a,world:l,signal:c}=this.#t;if(this.#e.evaluateOnFormerMaster===void 0||c.aborted||wr(i))return;let d=Math.max(0,Math.min(i.overlapMs,r-i.graceMs)),u=[...s,String(d),t,String(a.next())],m=[e,...s].join(" ");this.#e.evaluateOnFormerMaster(o.retire,[e],u,{scope:m,world:l}).catch(()=>{})}#R(){let{world:e,restartPolicy:t}=this.#t;return e.monotonicMs()-this.#u<t.graceMs}#S(e){let{restartPolicy:t}=this.#t;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=wr(t)?"token-id":"id";this.detection=e==="none"?"record":e==="id"?r:"witness"}async#w(){let[e,t]=await Promise.all([this.#e.info?.().catch(r=>{if(r instanceof X)throw r}),this.#e.syncedRun?.().catch(()=>{})]);return this.#i=t!==void 0,[e??"",t??""]}#v(e,t,{onResult:r,sweptTerm:o,canCheckSlots:s}){let{scripts:i,layoutArgs:a,restartPolicy:l,signal:c,world:d}=this.#t;if(c.aborted)return Promise.resolve(st(c.reason));let u=this.#n.get(e),m=u?.isComplete===!0?u:this.#e.lastSeenRestartRecords?.get(e)??u,f=[l.isOnlyInstance&&"is_alone",l.mode==="nothing"&&"skips_grace",l.mode==="disk"&&"trusts_disk",l.quarantinesNewServers&&"distrusts_new",!this.#m&&"is_first",r===void 0&&"is_sweep",this.#R()&&"has_reconnected",this.#s.hasLostANode&&"has_lost_a_node",s===!0&&"can_check_slots",t!==void 0&&"has_facts"],p=this.#e.lastDisconnectAtMs?.(d),y=this.#t.tags.next(),C=[...a,String(l.graceMs),String(l.overlapMs),f.filter(Boolean).join(" "),m?.id||(u!==void 0&&u.reconnectCount<this.#d?"?":""),...t??ms,m?.since??"",this.#s.toScriptArgument(o),String(Math.ceil(d.monotonicMs()-(this.#c??d.monotonicMs()))),p===void 0?"":String(Math.ceil(d.monotonicMs()-p)),this.#l==="queries-only"?"":this.#t.setup,m?.nodeTerm??"",String(y)],F={script:i.check,keys:[e,Xr(e,wr(l))],args:C,tag:y,signal:c};return new Promise(ee=>ds(this.#e,F,ye=>{let Xe=Ob(ye);k(Xe)||r?.(Xe),ee(Xe)}))}async#C(e){let t=this.#t.world.monotonicMs(),r=this.#t.allRecordKeys()?.[Symbol.iterator]();t-this.#f>=_b&&this.#h.clear();let o=this.#s.latestSuspicionOf(e);if(r===void 0||this.#h.has(o))return;this.#h.add(o),this.#f=t,this.#k=r;let s=async()=>{for(let i=!0;;i=!1){let a=r.next();if(a.done===!0||(i||await new Promise(d=>this.#t.world.defer(d)),this.#k!==r))return;let l=a.value,c=this.#n.has(l)?this.check(l):this.#v(l,ms,{sweptTerm:e});if(k(await c))return}};await Promise.all(Array.from({length:Mb},s))}};function Ob(n){if(k(n))return n;let e=(M(n)??"").split(" ").map(p=>p==="-"?"":p),[t,r="",o="",s="",i,a=0,l="",c="",d=0,u,m="",f=""]=e;return t!=="checked"&&t!=="needs-facts"&&t!=="needs-slots"?yn(n):{kind:t,availableDetections:r,id:o,since:s,hasStartedGrace:i==="1",graceLeftMs:Number(a),nodeTerm:l,clusterEpoch:Number(d),evictionPolicy:c,otherSetup:m,traits:f===""?[]:f.split(",")}}function Ml({database:n,naming:e}){return[String(n??""),e]}function _l(n,e){let{restartPolicy:t,diskTimeoutMs:r}=n,o=Ml(n.layout),s=t.mode==="record"||t.mode==="run-id",i={firstKey:"record",args:[...o,[s&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")],isUnbatched:!0},a=d=>Xr(d,wr(t)),l=d=>{let u=[...o,d,Dm(t),String(n.counterIdleMs)],m={firstKey:"record",witnessOf:a,args:u},f={...m,onDiskWithinMs:r},p={...f,needsCheck:!0};return{acquire:p,share:p,wait:p,adopt:p,extend:p,join:p,raise:f,touch:{firstKey:"any",args:o,onDiskWithinMs:r,isUnbatched:!0},release:{...m,args:[...u,String(n.tombstoneMs),e]},unlock:{firstKey:"record",args:[...o,e]},inspect:i,admit:i,peek:{...m,needsCheck:!0},want:{firstKey:"record",args:[...o,e]},identify:{firstKey:"record",args:o,isUnbatched:!0},scan:{firstKey:"record",args:o,isUnbatched:!0},queue:{firstKey:"record",args:[...o,e]},schedule:{args:[],onDiskWithinMs:r,isUnbatched:!0}}},c={};return d=>c[d]??=l(d)}function Ol(n,e,t,r){let{firstKey:o,witnessOf:s}=e,i=s?[t,s(t)]:o?[t]:Ab,a=Bm(e.args,n.args,1);return a[a.length-1]=jr(r),{callPrefix:e,tag:r,keys:Bm(i,n.keys,0),args:a}}var Ab=[];function Bm(n,e,t){let r=new Array(n.length+e.length+t);for(let o=0;o<n.length;o++)r[o]=n[o];for(let o=0;o<e.length;o++)r[n.length+o]=e[o];return r}import{createHash as Ww}from"node:crypto";var Hm=`













`;var V=`







`;var b=`





`;var w=`

local tag = table.remove(ARGV)

local function tagged(text)
return tag .. ' ' .. text
end`;var v=`local is_plain = ARGV[2] == 'plain'
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end`;var Q=`local record, sign, idle_ms = KEYS[1], ARGV[3], ARGV[5]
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
end`;var j=`local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
is_checked = is_checked
and server_id() == redis.call('HGET', record, sign)
and (type(encoding) ~= 'string' or encoding == 'raw')
end`;var Wm=`if not is_checked then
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
end`;var S=`

`;var Z=`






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
end`;var G=`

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
end`;var Um=`
local refused, key = refusal(), 3
for i = 1, requests do
local arg = 4 * i + 2
local last = key + 3 * ARGV[arg] - 1
answers[i] = answers[i] or refused or grant(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var Gm=[Hm,V,b,w,v,Q,L,j,Wm,h,R,Ee,h,S,Z,h,S,G,_t,Um].join(`
`);var hs=`









`;var ps=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var Km=`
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
`;var $m=[hs,b,w,v,h,R,h,L,h,ps,Km].join(`
`);var Ye=`if not is_checked then
return tagged('unchecked')
end
`;var Qm=`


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
`;var jm=[V,V,b,w,v,Q,L,j,Ye,h,R,Ee,h,S,Z,h,S,G,_t,Qm].join(`
`);var Ym=`










`;var Xm=`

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
end`;var ie=`
`;var zm=`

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
end`;var Zm=`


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
end`;var Jm=`


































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
end`;var ef=`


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
end`;var tf=`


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
return has_intact_aof(server, record) and 'reloaded' or 'replaced'
end
return has_failed_back(server, record, client) and 'failback' or nil
end`;var nf=`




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
end`;var rf=`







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
end`;var of=`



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
end`;var sf=`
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
`;var af=[Ym,b,w,v,h,Xm,h,ie,R,h,L,zm,h,Zm,h,Jm,h,ie,ps,ef,h,tf,h,nf,h,ie,rf,of,sf].join(`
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
end`;var lf=`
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
`;var cf=[ys,V,b,w,v,Q,L,j,h,Z,h,ie,S,R,G,Ot,lf].join(`
`);var At=`






`;var df=`
local kept, now = redis.call('HMGET', KEYS[1], 'identity', 'asker', 'quorum', 'since'), now_ms()
if (tonumber(kept[4]) or 0) > now then
return tagged('paused')
end
local identity, list = kept[1] or ARGV[3], kept[3] or '-'
redis.call('HSET', KEYS[1], 'identity', identity, 'asker', ARGV[3], 'quorum', ARGV[4] == '-' and list or ARGV[4])
return tagged(string.format('identity %s %.0f %s %s', identity, now, kept[2] or '-', list))
`;var uf=[At,b,w,v,h,R,df].join(`
`);var mf=`












`;var ff=`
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
`;var hf=[mf,b,w,v,h,R,h,L,ff].join(`
`);var pf=`




`;var yf=`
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
`;var gf=[pf,V,b,w,v,Q,L,j,Ye,h,R,Ee,h,S,Z,h,S,G,_t,yf].join(`
`);var kf=`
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
`;var bf=[At,V,b,w,v,Q,L,j,Ye,h,R,Ee,kf].join(`
`);var wf=`








`;var vf=`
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
`;var Rf=[wf,b,w,v,h,R,vf].join(`
`);var Sf=`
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
`;var Ef=[b,V,b,w,v,Q,L,j,h,Z,h,ie,S,R,G,Ot,Sf].join(`
`);var Cf=`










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
end`;var xf=`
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
`;var Tf=[Cf,V,b,w,v,Q,L,j,h,h,Lt,Nn,h,S,R,G,h,Z,h,b,h,S,qn,gs,xf].join(`
`);var Mf=`
local kept = redis.call('HMGET', KEYS[1], 'high', 'since', 'until')
local until_ms = now_ms() + ARGV[3]
if ARGV[3] == '0' or not kept[1] or kept[2] == ARGV[4] or (tonumber(kept[3]) or 0) >= until_ms then
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', until_ms))
return tagged('retired')
`;var _f=[b,b,w,v,h,R,Mf].join(`
`);var Of=`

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
`;var Af=[At,b,w,v,Of].join(`
`);var Lf=`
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
`;var Pf=[hs,w,h,R,Lf].join(`
`);var If=`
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
`;var Nf=[V,V,b,w,v,Q,L,j,Ye,h,R,Ee,h,Z,h,S,G,If].join(`
`);var qf=`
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
`;var Vf=[At,b,w,v,h,ie,S,R,G,Ot,qf].join(`
`);var ks=`







local publish = ARGV[3]
`;var Ff=`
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
`;var Df=`is_free = not hand_over(locks[i], queues[i], tonumber(string.sub(holders[i], #value + 2)))
end
local heard = is_free and tell(channel_of(locks[i], queues[i]), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 ' .. heard, false
end
end
return is_usual and tag + requests or tagged(table.concat(answers, '\\n'))
`;var Bf=[ks,b,w,v,h,h,Lt,Nn,Ff,b,R,h,S,qn,gs,Df].join(`
`);var Hf=`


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
`;var Wf=[ys,V,b,w,v,Q,L,j,Ye,h,R,Ee,h,S,Z,h,S,G,_t,h,S,Lt,qn,Hf].join(`
`);var Uf=`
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
`;var Gf=[ks,b,w,v,h,h,Lt,Nn,h,ie,S,R,G,Ot,Uf].join(`
`);var Hw="acquire admit extend inspect join queue raise release share want".split(" ");function Kf(n){return Hw.includes(n)?`${n}-v2`:n}var Uw={acquire:Gm,admit:$m,adopt:jm,check:af,extend:cf,identify:uf,inspect:hf,join:gf,peek:bf,queue:Rf,raise:Ef,release:Tf,retire:_f,scan:Af,schedule:Pf,share:Nf,touch:Vf,unlock:Bf,wait:Wf,want:Gf};function Gw(n,e){let t=Ww("sha1").update(e).digest("hex");return{name:Kf(n),source:e,sha1:t}}var Kw=Object.fromEntries(Object.entries(Uw).map(([n,e])=>[n,Gw(n,e)]));function bs(){return Kw}var ws=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};function $f(n){return/^-?(localhost|(::ffff:)?127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(n)}function Qf(n,e){let t=n!==void 0&&n!=="0.0.0.0"&&!$f(n),r=sa("NODE_ENV")&&process.env.NODE_ENV||"";if(/^(prod|stag)/i.test(r))return t||!e;if(/^(dev|test|local|ci$)/i.test(r))return!1;let o=sa("NODE_TEST_CONTEXT")&&process.env.NODE_TEST_CONTEXT!==void 0;return t&&!e&&!o}var Al={main:{quarantine:"pass { quarantineNewServers: true } to new Redlock()",noQuarantine:"pass { quarantineNewServers: false } to new Redlock()",maxTtl:"maxTtlMs"},"drop-in":{quarantine:"add quarantineNewServers: true to your Redlock's settings",noQuarantine:"add quarantineNewServers: false to your Redlock's settings",maxTtl:"maxTtlMs"},command:{quarantine:"pass --quarantine-new-servers",noQuarantine:"pass --no-quarantine-new-servers",maxTtl:"--max-ttl"}},$w=[{code:"TIDELOCK_NO_PERSISTENCE",applies:({traits:n,isSharded:e},{needsPersistence:t})=>t&&n.includes("no-aof")&&!(e&&n.includes("replica")),problem:({serverNames:n})=>n.length>1?"doesn't report an AOF on every server, so they can restart empty together and grant a lock that another process still holds":"reports no AOF, so it can restart empty and grant a lock that another process still holds",concernsQuorum:!0,fix:({isSharded:n},{api:e,trustsDisk:t})=>!n&&!t?`${Al[e].quarantine}, which makes a new or emptied server wait for old locks to expire (10 seconds by default)`:`set ${t?"appendonly yes, appendfsync always and io-threads 1":"appendonly yes"}${n?" on every node":""}, with a disk that outlives the server`,acceptance:({api:n})=>Al[n].noQuarantine},{code:"TIDELOCK_NO_INFO",applies:({traits:n,isUnknown:e})=>n.includes("no-info")&&!e,problem:()=>"doesn't let your user call INFO, so tidelock can't check its persistence or eviction policy, and can miss a restart or failover after which two processes hold the same lock",fix:()=>"run ACL SETUSER <your user> +info"},{code:"TIDELOCK_FAILOVER_DETECTOR",applies:({instance:n})=>n.sentinel==="stays",problem:()=>"has a client without failoverDetector, so your process stays on the old master after a planned failover, where it loses its locks and can get one that another process holds",fix:()=>"pass { failoverDetector: true } to new Redis(), and close that client with disconnect(), because quit() keeps your process running before ioredis 6.2"},{code:"TIDELOCK_MIN_REPLICAS",applies:({instance:n,traits:e})=>n.sentinel!==void 0&&e.includes("no-min-replicas"),problem:()=>"has several replicas but no min-replicas-to-write, so in a network partition the old and the new master can grant the same lock",fix:(n,{api:e})=>`set min-replicas-to-write 1 on the master and its replicas, keep min-replicas-max-lag at 10 or less, and set ${Al[e].maxTtl} to your longest TTL if that is above 10 seconds`}];function jf({restart:n,quarantineNewServers:e},t,r="main"){if(n==="nothing")return;let o=t.map(({name:i})=>i).sort();return{api:r,serverNames:o,needsPersistence:typeof e!="boolean",trustsDisk:n==="disk"}}function Yf(n,e){let t=$w.filter(({applies:a})=>a(n,e));if(t.length===0)return;let{name:r}=n.instance,o=n.instance.host?.();if(!Qf(o,n.traits.includes("engine")))return;let{serverNames:s}=e,i=o===void 0||r.includes(o)?r:`${r} (${o})`;for(let{code:a,problem:l,concernsQuorum:c,fix:d,acceptance:u}of t){let m=c&&s.length>1?s.join(", "):i,f=u?.(e)??`add --disable-warning=${a} to NODE_OPTIONS`;A(a,`Redis at ${m} ${l(e)}. To fix this, ${d(n,e)}. To accept the risk, ${f}.`)}}var vr={idlePollers:16,confirmations:512,rounds:4096,requestsInCall:128,probedRecords:64};var Pt=class{#e;#t=[];tickCount=0;#n=()=>{this.tickCount++;let e=this.#t;this.#t=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e=Zc){this.#e=e}get hasCallbacks(){return this.#t.length>0}add(e){if(this.#t.length===0){this.#e(this.#n),this.#t.push(e);return}let t=Cn();this.#t.push(()=>t.runInAsyncScope(e))}whenDrained(){return new Promise(e=>this.add(e))}};var vs=class{bytes=0;#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432&&this.#t.isStalled;if(r){let o=this.#e.monotonicMs();if(o-this.#r<5e3)return;this.#r=o}return this.bytes+=t,{bytes:t,resetCount:this.#n,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#n&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#n++,this.bytes=0}};function Xf(n){let{name:e,isCluster:t,weakness:r,lastSeenRestartRecords:o,evaluateOnDisk:s,info:i,syncedRun:a,subscribe:l}=n;return{name:e,isCluster:t===!0,...r&&{weakness:r},...n.sentinel&&{sentinel:n.sentinel},...o&&{lastSeenRestartRecords:o},evaluate:(c,d,u,m)=>n.evaluate(c,d,u,m),...s&&{evaluateOnDisk:s.bind(n)},...i&&{info:async()=>i.call(n)},...a&&{syncedRun:async()=>a.call(n)},...n.evaluateOnFormerMaster&&{evaluateOnFormerMaster:async(...c)=>n.evaluateOnFormerMaster?.(...c)},...l&&{subscribe:async(...c)=>{let d=await l.apply(n,c);return()=>D(d)}},connectionError:()=>{try{return n.connectionError?.()}catch(c){return st(c)}},isClosed:()=>D(()=>n.isClosed?.())===!0,isReconnecting:()=>D(()=>n.isReconnecting?.())===!0,host:()=>D(()=>n.host?.()),maxQueueMs:()=>D(()=>n.maxQueueMs?.()),lastFailedProbeAtMs:()=>D(()=>n.lastFailedProbeAtMs?.())??Number.POSITIVE_INFINITY,probeServer:(c,d)=>D(()=>n.probeServer?.(c,d)),leaveReplica:c=>D(()=>n.leaveReplica?.(c)),dropSubscriptions:()=>D(()=>n.dropSubscriptions?.()),lastDisconnectAtMs:c=>n.lastDisconnectAtMs?.(c),onReconnect:c=>n.onReconnect?.(c),onClosed:c=>n.onClosed?.(c),close:async()=>n.close?.(),withdrawRequests:async(c,d)=>n.withdrawRequests?.(c,d)}}var Qw=/can't run this command or subcommand.*?(\w{40}).*?user_script:(\d+)\.?\s*$/,jw=/access (one|at least one) of the keys/,Ll=" (the Redis user needs";function zf(n,e,t){if(n.message.includes(Ll))return;let[,r,o]=Qw.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${Ll} the permission ${i.join(" ")})`:jw.test(n.message)&&(n.message+=`${Ll} access to the lock's key and to ~${t}*)`)}var Yw=3,Rs=class{#e;#t;#n;#r;#o;#s;#i=!1;#a=0;#l=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#l||(this.#i=!0,this.#o===void 0&&this.#c())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#l=!0,this.#o?.cancel(),this.#s?.abort()}#c(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#i&&!this.#n()||((this.#i||++this.#a>=Yw)&&(this.#i=!1,this.#a=0,this.#s??=new AbortController,this.#e.probeServer?.(this.#t,this.#s.signal)),this.#o=this.#t.setTimer(()=>this.#c(),tl))}};var Ss=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var Vn=class{#e=new Map;merge(e){let{script:t}=e[0].request,r=this.#e.get(t)??[],o=r.find(l=>Xw(e,l.parts));if(o!==void 0)return o.whole;let s=[],i=[];for(let l=0;l<e.length;l++){let{request:c}=e[l];for(let d=0;d<c.keys.length;d++)s.push(c.keys[d]);for(let d=0;d<c.args.length;d++)i.push(c.args[d])}let a={script:t,keys:s,args:i,cachedUnbatchedCall:void 0};return this.#e.set(t,[...r.slice(-1),{parts:e,whole:a}]),a}};function Xw(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var Es={kind:"responsive"};function Zf(n,e){return n.kind==="silent"?n:{kind:"silent",sinceMs:th(n,e),silentSinceMs:e}}function Jf(n,e,t){return{kind:"failing",sinceMs:th(n,t),failedAtMs:t,cause:e}}function eh(n,e){return e||n.kind==="responsive"?Es:{kind:"recovering",sinceMs:n.sinceMs}}function th(n,e){return n.kind==="responsive"?e:n.sinceMs}var Cs=class{#e;#t=0;#n;#r;#o=0;constructor(e){this.#e=e}get lagMs(){return this.#o}isQueuedInBurst(e){return this.#n===void 0||e>this.#n?!1:this.#r===void 0||this.#r<=e}onCall({batch:e}){this.#t+=e.length,this.#t>=256&&(this.#n=this.#e.monotonicMs())}onReply({batch:e,requestedAtMs:t},r,o){this.#t=Math.max(0,this.#t-e.length),this.#r=t,this.#o=r?0:o-t}onReconnect(){this.#t=0,this.#o=0}};var nh=250,zw=1e3,Pl=1e3,Zw=3e4,xs=class{dueAtMs=0;timerLink;#e;#t;#n;#r;#o=Es;#s;#i=!1;#a;#l=0;#c=new Map;constructor(e,t){this.#e=e,this.#t=t,this.#n=new Cs(t.world)}get isResponsive(){return this.#o.kind==="responsive"&&!this.#u}get isReconnecting(){return this.#e.isReconnecting?.()===!0}wasUnresponsiveAt(e){let t=this.#o;return this.#u?!0:t.kind!=="responsive"&&t.sinceMs<=e&&!this.isBusyAheadOf(e)}get isPreferred(){return this.#s!==void 0||this.#i||!this.isResponsive?!1:this.#r===void 0||this.#m<this.#t.spareAfterMs}get isStalled(){return this.#u||this.#d>=Pl||this.#n.lagMs>Zw}get timedOutAtMs(){return this.#o.kind==="silent"?this.#t.world.monotonicMs():this.#a}describeFailure(e){let[t,{world:r,timeoutMs:o}]=[this.#o,this.#t],s=r.monotonicMs(),i=this.#e.connectionError?.();if(i!==void 0)return{kind:"down",cause:i};if(t.kind==="failing"&&s-t.failedAtMs<=e)return{kind:"down",cause:t.cause};if(t.kind==="silent"&&this.#d>=Math.min(this.#n.lagMs,Pl))return{kind:"timed-out",afterMs:Math.round(o+this.#d)};if(this.#s===void 0)return;let[a,l]=[this.#s.vote,s-this.#s.atMs];return a.kind!=="quarantined"?l<=e?a:void 0:l<a.leftMs?{...a,leftMs:Math.ceil(a.leftMs-l)}:void 0}isBusyAheadOf(e){return this.#n.isQueuedInBurst(e)&&!this.isStalled}isStalledFor(e){let{world:t,timeoutMs:r}=this.#t,o=this.#c.get(e)??Number.POSITIVE_INFINITY;return this.isStalled||t.monotonicMs()-o>=r+Pl}mayAnswer(e){let[t,{world:r,failsFast:o}]=[this.#e,this.#t];if(t.isClosed?.()===!0)return!1;if(!o||!this.#u)return!0;if(e===void 0||!this.isReconnecting||r.monotonicMs()-e>=zw)return!1;let s=t.lastFailedProbeAtMs?.();return s!==void 0&&s<e}takeRetry(){return this.#r!==void 0||this.#t.world.monotonicMs()<this.#l?!1:(this.#h(),!0)}onCall(e){let{world:t,sharedTimer:r,timeoutMs:o}=this.#t;this.#n.onCall(e),!(this.#r!==void 0||r.isClosing)&&(this.#r=e,this.dueAtMs=t.monotonicMs()+o,r.add(this))}onReply(e,t){let r=this.#t.world.monotonicMs(),o=e===this.#r,s=t!==void 0&&!Yi(t);this.#n.onReply(e,s,r),this.#o.kind==="silent"&&(this.#a=r),this.#o=s?Jf(this.#o,t,r):eh(this.#o,o),o&&this.#f()}onSlotCall(e){this.#c.has(e)||this.#c.set(e,this.#t.world.monotonicMs())}onSlotReply(e){this.#c.delete(e)}onVote(e){this.#i=e.kind==="down"&&Yi(e.cause),this.#i||(this.#s=pn(e)?{vote:e,atMs:this.#t.world.monotonicMs()}:void 0),pn(e)&&this.#h()}onReconnect(){this.#f(),this.#o=Es,this.#n.onReconnect()}onDue(){let e=this.#t.world.monotonicMs();this.#r=void 0,this.#o=Zf(this.#o,e),this.#a=e,this.#l=e-this.#t.timeoutMs+nh}get#d(){return this.#o.kind==="silent"?this.#t.world.monotonicMs()-this.#o.silentSinceMs:0}get#u(){return this.#e.connectionError?.()!==void 0}get#m(){return this.#t.world.monotonicMs()-(this.dueAtMs-this.#t.timeoutMs)}#f(){this.#r=void 0,this.#t.sharedTimer.delete(this)}#h(){this.#l=this.#t.world.monotonicMs()+nh}};function rh(n,e,t){let[r=""]=t.split(",");e!==r&&cm(n,e,r)}var Jw=3,ev=32,Ts=class{instance;health;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#a;#l;#c;#d;#u;#m=()=>this.#R(!1);#f=[];#h=0;#k=!1;#g=0;#p;#y;#b=!1;#E=()=>{this.#r.aborted||(this.#y.reset(),this.health.onReconnect(),this.#s.onReconnect(this.#l===void 0?[this.#o]:void 0),this.#i.flush(),this.#e.onReconnect?.(this.#t))};constructor(e,t){let r=Xf(e);this.instance=r,this.#e=t,this.#p=t.checklist,this.#t=t.instanceIndex??0;let{scripts:o,restartPolicy:s,world:i,layout:a,limits:l=vr}=t;this.health=new xs(r,t),this.#y=new vs(i,this.health),this.#s=new fs(r,{scripts:o,tags:t.tags,layoutArgs:Ml(a),restartPolicy:s,setup:t.setup,world:i,signal:this.#r,maxProbedRecords:l.probedRecords,allRecordKeys:()=>this.#l?.allRecordKeys(t.slots),onChecked:(c,d)=>this.#S(c,d)}),this.#i=new Ss(i,c=>this.send(c,()=>{})),this.#a=new Rs(r,i,t),this.#o=Zi(t.prefix),this.#c=t.endOfTick??new Pt,this.#d=t.endOfTurn??new Pt(c=>t.world.defer(c)),this.#u=t.merger??new Vn,r.isCluster===!0&&this.#w(),r.onReconnect?.(this.#E)}send(e,t,r){let o=this.#y.bytes>0||this.#f.length>0||this.#k;if(this.#f.length===0&&(this.#h=this.#e.world.monotonicMs()),!o&&this.#b&&this.#l===void 0){this.#T([{request:e,listener:t,owner:r}],!0);return}this.#f.length===0&&(o&&this.#b?this.#d:this.#c).add(this.#m),this.#f.push({request:e,listener:t,owner:r})}flush(){this.#R(!0)}#R(e){let t=this.#f;t.length!==0&&(this.#f=[],this.#k=t.length>1,this.#k?this.#C(t,e):this.#T(t,e))}probeWhileReconnecting(){this.#a.onWait()}get isUsed(){return this.#s.isUsed}get isSharded(){return this.#l!==void 0}async subscribe(e,t,r){try{return this.instance.isClosed?.()===!0?void 0:await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}restartRecordKeyFor(e){return this.#l===void 0?this.#o:this.#l.recordKeyInSlotOf(e)}async close(){this.#i.close(),this.#a.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#S(e,t){let{evictionPolicy:r,availableDetections:o,id:s,graceLeftMs:i,otherSetup:a,traits:l}=t;a!==""&&rh(this.#e.prefix,this.#e.setup,a),lm(this.instance,this.#e.restartPolicy),r!==""&&im(this.instance.name,r);let c=o==="none"&&this.#e.restartPolicy.mode==="record";c&&am(this.instance.name,s!=="");let{instance:d,isSharded:u}=this;this.#p!==void 0&&Yf({instance:d,traits:l,isSharded:u,isUnknown:c},this.#p),this.#p=void 0,i>0&&this.#e.onGracePeriod?.(e,i)}#w(){this.#l??=new fn(this.#e.prefix,this.#e.keyPrefix)}#v({script:e}){return this.#e.callPrefixes(this.#s.detection)[e]}#C(e,t=!1){let{requestsInCall:r}=this.#e.limits??vr;for(let o of tv(e,this.#l)){let a=o.length===e.length&&this.#y.bytes===0&&this.#b&&o.length>=ev?Math.min(Math.ceil(o.length/2),r):r,l=this.#v(o[0].request).isUnbatched===!0?1:a;for(let c=0;c<o.length;c+=l)this.#T(o.slice(c,c+l),t)}}#T(e,t=!1){this.#a.onRequest();let r=this.#y.add(e);if(r===void 0){Ze(()=>this.#N(e,new Error("stalled: too many requests are waiting for a reply")));return}let o={batch:e,backlogEntry:r,requestedAtMs:this.#h,isInsideSendCall:t,restartCheckRetries:0};this.health.onCall(o),this.#x(o)}#x(e){let{batch:t}=e,{request:r}=t[0],o=this.#v(r),s=this.#M(r,o);o.needsCheck===!0&&this.#s.beforeCall(s,r.script==="peek"),this.isSharded&&o.needsCheck===!0&&this.health.onSlotCall(s);let{keys:i,args:a,tag:l}=this.#L(t.length===1?r:this.#u.merge(t),o,s);this.#g=l;let c={script:this.#e.scripts[r.script],keys:i,args:a,tag:l,signal:this.#r,onDiskWithinMs:o.onDiskWithinMs},d=m=>{e.isInsideSendCall?Ze(()=>d(m)):this.#A(e,s,m)},u=ds(this.instance,c,d);o.onDiskWithinMs===void 0&&(this.#b=u),e.isInsideSendCall=!1}#M({firstKey:e,keys:t},r){if(this.#l===void 0)return e??this.#o;let o=t[0]??"";return r.firstKey==="any"?o:e??this.#l.recordKeyInSlotOf(o)}#L(e,t,r){let{tags:o}=this.#e;if(this.#l!==void 0)return Ol(e,t,r,o.next());let s=e.cachedUnbatchedCall;return s?.callPrefix===t&&s.tag>this.#g?s:e.cachedUnbatchedCall=Ol(e,t,r,o.next())}#A(e,t,r){let o=this.#v(e.batch[0].request);if(this.isSharded&&!k(r)&&this.health.onSlotReply(t),k(r))wc(r),zf(r,Object.values(this.#e.scripts),this.#e.prefix),Yr(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),t===this.#o&&_c(r)?this.#_(e):this.#O(e,r);else if(o.needsCheck===!0&&!this.#s.isTrustedReply(t,r)){for(let s of e.batch)s.hasDiscardedReply=!0;e.restartCheckRetries++<Jw?this.#P(e,t):this.#O(e,new Error("the server's identity changes with every request"))}else this.#O(e,r)}async#P(e,t){let r=await this.#s.check(t);r===void 0?this.#x(e):this.#A(e,t,r)}#_(e){this.#w(),this.#I(e,void 0),this.#C(e.batch)}#O(e,t){this.#I(e,k(t)?t:void 0),this.#N(e.batch,t)}#I(e,t){this.#y.remove(e.backlogEntry,t===void 0),this.health.onReply(e,t)}#N(e,t){if(t===e.length){for(let o=0;o<e.length;o++){let s=e[o];this.#q(s,oh(s))}return}let r=k(t)?void 0:Nc(t,e.map(oh));for(let[o,s]of e.entries()){let{request:i,listener:a,owner:l}=s,c=r?.[o]??(k(t)?t:[t]);k(c)&&this.#i.add(i);let d=i.fallback?.(c);d!==void 0?this.send(d,a,l):this.#q(s,c)}}#q({listener:e,owner:t,hasDiscardedReply:r},o){if(e(o,this.#t),t===void 0)return;(r?!z(o,"held"):nv(o))&&t.onPossibleGrant(this.#t,o)}};function tv(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o:`${o} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function nv(n){return z(n,"extended")||Te(n).kind==="granted"}function oh({request:n}){return n.expectedAnswer??1}var Il=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},J=class{size=0;#e;#t;get first(){return this.#e?.value}get last(){return this.#t?.value}add(e){let t=this.#t,r=new Il(e,t);return t!==void 0?t.next=r:this.#e=r,this.#t=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0?t.next=r:this.#e=r,r!==void 0?r.previous=t:this.#t=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#t;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var Rr=class{#e=new _s;#t=new WeakMap;#n=new Ms(this,void 0,[]);#r=!1;#o=()=>new Error("the locks are closed");get isClosed(){return this.#r}get hasWaitingCalls(){return this.#e.size>0}createClosedError(e){return this.#o(e)}throwIfClosed(e=[]){if(this.#r)throw this.#o(e)}forSignal(e,t){return e===void 0&&t===void 0?this.#n:new Ms(this,e,t??[])}close(e=this.#o){this.#r=!0,this.#o=e,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#s(e,t);return()=>{r(),o?.()}}#s(e,t){let r=this.#t.get(e);if(r===void 0){let o=new _s;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},Ms=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed(this.#n)}onCancel(e){return this.#e.listen(this.#t,e)}},_s=class{#e=new J;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new J;for(let t of e)t()}};var rv={keepsAlive:!0},zt=1,ov=20,sv=1,Os=class{isClosing=!1;#e;#t=new J;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+ov),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),rv)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+sv;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#a(this.#e.monotonicMs()+zt)}finally{this.#l()}}#a(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#l(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};var iv=250,Sr=class{#e;#t;#n;#r=new J;#o=0;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isFull(){return this.#o>=this.#t||this.#r.size>0}enter(){this.#o++}leave(){for(this.#o--;this.#o<this.#t&&this.#r.size>0;)this.#r.first?.()}whenEntered(e,t=Number.POSITIVE_INFINITY){return this.isFull&&!e.isCancelled?E(this.#e,t,e,this):(this.enter(),Promise.resolve())}onWake(e){let t=this.#r.add(e);return this.#s??=this.#i(),()=>{this.#r.remove(t),this.enter(),!(this.#r.size>0)&&(this.#s?.cancel(),this.#s=void 0)}}#i(){return this.#e.setTimer(()=>{if(!this.#n())this.#s=this.#i();else for(let e of this.#r.toArray())e()},iv)}};import{channel as av}from"node:diagnostics_channel";var It=class{count=0;#e;#t;constructor(e,t){this.#e=av(qa[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=lv(e());this.#e.publish(t);try{let r=this.#t?.record(t);r!==void 0&&Promise.resolve(r).catch(o=>Nl("record",o))}catch(r){Nl("record",r)}}},As=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;#e;#t;constructor(e,t){this.#t=t,this.hasSpans=e!==void 0,this.#e=e,this.rounds=new It("round",e),this.grants=new It("grant",e),this.refusals=new It("refusal",e),this.extensions=new It("extension",e),this.losses=new It("loss",e),this.releases=new It("release",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,held:e}}span(e,t){let r=this.#e;return r===void 0?t():new Promise(o=>{let s,i=()=>(s===void 0&&o(s=t()),s),a=l=>i().then(()=>Nl("span",l),()=>{});try{let l=r.span({...e,resources:[...e.resources]},i);Promise.resolve(l).then(()=>{i()},a)}catch(l){a(l)}s===void 0&&this.#t.defer(i)})}};function lv(n){let e="verdicts"in n&&{verdicts:n.verdicts.map(t=>({...t}))};return{...n,resources:[...n.resources],...e}}function Nl(n,e){A("TIDELOCK_TELEMETRY",`Your telemetry.${n} threw, so some lock telemetry is missing. The locks aren't affected.`,k(e)?e.stack:D(()=>String(e)))}var Ls=class{#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(sh(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(sh(e)%this.#e.length):this.#r}#a(e){let{votes:t}=this.#t,r=[],o=0;for(let s=0;s<this.#e.length;s++){let i=(e+s)%this.#e.length,{health:a}=this.#e[i];a.isPreferred?o<t&&(o++,r.push(i)):a.takeRetry()&&r.push(i)}return o<t?this.#r:r}};function sh(n){let e=0;for(let t=0;t<n.length;t++)e=e*31+n.charCodeAt(t)|0;return e>>>0}var cv=500,dv=3e4,Ps=class{#e;#t=cv;#n;#r=0;#o;constructor(e){this.#e=e}onAnswer(e,t,r){let{batchers:o,quorum:s,prefix:i,world:a}=this.#e;if(Re(a))return;let l=oo(e);l!==void 0&&s.mayBeSilent>0&&xc(l)&&Sl(i,`locks the same names on ${o[t].instance.name} alone`),this.#n??=r+this.#t,!(r<this.#n)&&(this.#n=r+this.#t,this.#t=Math.min(2*this.#t,dv),this.#e.maySendInBackground()&&o.every(uv)&&this.#s())}onReconnect(){this.#r++,this.#o=void 0}async#s(){let{batchers:e,clientId:t,world:r}=this.#e,o=++this.#r,s=r.monotonicMs(),i=e.map((l,c)=>`${t}.${o}.${c}`),a=await Promise.all(e.map((l,c)=>{let d=mv(i[c],this.#i(c));return new Promise(u=>l.send(d,u)).then(fv)}));for(let[l,c]of a.entries()){let d=i.indexOf(c?.previousRequestName??"");d>=0&&d!==l&&dm([d,l].map(u=>e[u].instance.name))}o===this.#r&&(a.every(l=>l!==void 0)?this.#a({replies:a,tookMs:Math.ceil(r.monotonicMs()-s)}):this.#o=void 0)}#i(e){if(this.#o===void 0)return;let{replies:t,tookMs:r}=this.#o.latest;return{readAtMs:t[e].serverTimeMs-r,mayBeSilent:this.#e.quorum.mayBeSilent,identities:t.map(({identity:o})=>o)}}#a(e){let t=this.#o?.first,r=t?.replies.every(({identity:o},s)=>o===e.replies[s].identity)?t:e;this.#o={first:r,latest:e};for(let[o,{list:s}]of e.replies.entries())s!==void 0&&s.readAtMs>r.replies[o].serverTimeMs+r.tookMs&&this.#l(e,s)}#l({replies:e},{identities:t,mayBeSilent:r}){let{batchers:o,quorum:s,prefix:i}=this.#e,a=o.filter((c,d)=>t.includes(e[d].identity));if(a.length>s.mayBeSilent+r)return;let l=a.map(({instance:c})=>c.name).join(", ");Sl(i,`uses ${t.length} servers, and shares only ${l} with this one`)}};function uv({isSharded:n,health:e,instance:t}){return!(n||e.isStalled||e.isReconnecting||t.isClosed?.()===!0)}function mv(n,e){let t=e===void 0?"-":[e.readAtMs,e.mayBeSilent,...e.identities].join(",");return{script:"identify",keys:[],args:[n,t]}}function fv(n){if(!z(n,"identity"))return;let[,e="",t,r="",o=""]=n,[s,i,...a]=o.split(","),l=a.includes(e)?{readAtMs:Number(s),mayBeSilent:Number(i),identities:a}:void 0;return{identity:e,serverTimeMs:Number(t),previousRequestName:r,list:l}}var hv=16;function ih(n,e,t,r){let o=od(e),s=Qn(n.length,e.tolerate,e.quorum);bv(n),o.waitForDisk&&kv(n);let i=gv(o,t),a=n.length===1,l=Fm(o,{...i,isAlone:a}),[c,d]=[new Pt,new Vn],u=new Os(o.world),m=new Pt(de=>o.world.defer(de)),{spareAfterMs:f}=o,p=yv(o,r.layout,l),y=_l(p,"PUBLISH"),C=_l(p,"SPUBLISH"),F=new Ur(o.world,o.processLabel,{hasSingleServer:a}),ee=new cs(F.clientId),ye=n.map((de,Hr)=>new Ts(de,{scripts:i.scripts,tags:ee,limits:i.limits,slots:i.slots,keyPrefix:i.keyPrefix,restartPolicy:l,setup:String(o.protectedTtlMs),checklist:jf(e,n,i.api),...r,callPrefixes:de.isCluster===!0?C:y,prefix:o.prefix,world:o.world,sharedTimer:u,timeoutMs:O(o,o.ttlMs),spareAfterMs:f,failsFast:i.failsFast,instanceIndex:Hr,endOfTick:c,endOfTurn:m,merger:d})),Xe=()=>ye.filter(({health:de})=>de.isStalled).length>s.mayBeSilent;return pv({settings:o,quorum:s,batchers:ye,hasCluster:n.some(({isCluster:de})=>de===!0),allInstances:[...ye.keys()],instanceSelector:new Ls(ye,{quorum:s,endOfTurn:m,hasSpares:f>0}),endOfTick:c,endOfTurn:m,cancellations:new Rr,renewalCancellations:new Rr,sharedTimer:u,throttle:new Sr(o.world,i.limits.rounds,Xe),inspections:new Sr(o.world,hv,Xe),values:F,tokenHints:new ws(o.world),reporter:new As(o.telemetry,o.world),safeguards:i,restartPolicy:l})}function pv(n){let{batchers:e,quorum:t,values:r,settings:o,restartPolicy:s,cancellations:i}=n,{prefix:a,world:l}=o,c=()=>s.mode!=="nothing"&&!i.isClosed,d={batchers:e,quorum:t,clientId:r.clientId,prefix:a,world:l,maySendInBackground:c};return{...n,overlapCheck:e.length>1?new Ps(d):void 0}}function yv(n,e,t){let{counterIdleMs:r,tombstoneMs:o,waitForDisk:s,maxTtlMs:i}=n,a=s?O(n,i):void 0;return{layout:e,restartPolicy:t,counterIdleMs:r,tombstoneMs:o,diskTimeoutMs:a}}function gv({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0,failsFast:!0},overlapMs:Vm,protectedTtlMs:n,scripts:bs(),limits:vr,...e}}function it({batchers:n}){for(let e of n)e.flush()}function Y({batchers:n,quorum:e}){return n.filter(({instance:t})=>t.isClosed?.()===!0).length>e.mayBeSilent}function Nt({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].health.isReconnecting&&t++;return t>e.mayBeSilent}function Is({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function kv(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function bv(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var Ce=[],wv={kind:"spare"},Vl=[{kind:"decide"}],lh={kind:"asked"},ch={kind:"raising"},Fl={kind:"confirmed"},vv={kind:"surplus"};function dh(n,e=[]){let t=new Array(n.instances).fill(lh);for(let r of e)t[r]=wv;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function qs(n,e){switch(e.kind){case"vote":return Rv(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return Ev(n,e.instance,e.vote,e.elapsedMs);case"time-out":return Cv(n,e.afterMs,e.elapsedMs);case"ask-spares":return ql(n)?Dl(n):[n,Ce];case"cancel":return ql(n)?Fs(n,!1):[n,Ce];case"release":return[n.phase==="won"?fh(n,"released"):n,Ce]}}function Er(n){return n==="lost"||n==="released"}function uh(n){return Ds(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function Vs(n){return Ds(n.instanceStates,({kind:e})=>e!=="spare")}function Fn(n){return n.kind==="against"&&n.vote.kind==="held"}function Rv(n,e,t,r){let o=n.instanceStates[e];if(!Mv(o))return[n,Er(n.phase)&&t.kind==="granted"?ah(n,e):Ce];if(t.kind!=="granted")return Zt(Jt(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return Zt(Jt(n,e,t),r);case"raising":case"won":return Sv(n,e,t.token,r);case"lost":case"released":return[Jt(n,e,{kind:"against",vote:t}),ah(n,e)]}}function Sv(n,e,t,r){if(t===n.token)return Zt(Jt(n,e,Fl),r);if(t>n.token)return Zt(Jt(n,e,vv),r);let[o,s]=Zt(Jt(n,e,ch),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function Ev(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,Ce];let o=t.kind==="granted"?Fl:{kind:"against",vote:t};return Zt(Jt(n,e,o),r)}function Cv(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return Zt(Bl(n,o),t)}function Zt(n,e){return ql(n)?e>=n.rule.budgetMs?Fs(n,!0):n.phase==="voting"?xv(n):mh(n):[n,Ce]}function xv(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return x(e,t+r+o)?x(e,t)?Tv(n,s):r===0?Dl(n):[n,Ce]:Fs(n,!1)}function Tv(n,e){let t=n.instanceStates.slice(),r=[];for(let l=0;l<t.length;l++){let c=t[l];c.kind==="granted"&&(t[l]=c.token===e?Fl:ch,c.token<e&&r.push({kind:"raise",instance:l,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=mh({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function mh(n){let{rule:e}=n,t=Ns(n,"confirmed");if(x(e,t))return[fh(n,"won"),Vl];let r=t+Ns(n,"raising")+Ns(n,"asked");return x(e,r)?[n,Ce]:x(e,r+Ns(n,"spare"))?Dl(n):Fs(n,!1)}function Dl(n){let e=Ds(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,Ce];let t=n.instanceStates.map(r=>r.kind==="spare"?lh:r);return[Bl(n,t),e.map(r=>({kind:"ask",instance:r}))]}function Fs(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=Ds(n.instanceStates,l=>s==="all"&&l.kind!=="spare"||s==="granted"&&_v(l)).map(l=>({kind:"release",instance:l}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function ah(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:Ce}function Mv(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function ql(n){return n.phase==="voting"||n.phase==="raising"}function _v(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function Ns(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function Ds(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function Jt(n,e,t){let r=n.instanceStates.slice();return r[e]=t,Bl(n,r)}function Bl({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function fh({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function Cr({safeguards:n,settings:e},t){return n.drift?gn(t,e.clockRateBound):0}var Bs=class n{budgetMs;tookMs=0;#e;#t;#n;#r=[];#o=0;#s=!1;#i;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:l}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:me(e.settings.world),ttlMs:s,driftMs:Cr(e,s)};let c=s-this.#n.driftMs-Math.max(o,1),d=i&&s>l?Math.min(c,l/2):c;this.budgetMs=a?d:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return fe(this.#n.since,me(this.#e.settings.world))}get phase(){return this.#i!==void 0?this.#i.phase:x(this.#e.quorum,this.#r.length)?this.#s?"released":"won":"voting"}get token(){return this.#i?.token??(this.phase==="voting"?0:this.#o)}get roundIfStarted(){return this.#i}get isUnanimous(){return this.#i===void 0&&this.#r.length===this.#t.instancesToAsk.length}get round(){return this.#i??=this.#a(),this.#i}countVote(e,t){let r=this.#r;if(t.kind==="granted"&&(r.length===0||t.token===this.#o&&!r.includes(e))&&this.#i===void 0&&!this.#s){let s=this.phase==="voting"&&x(this.#e.quorum,r.length+1);if(s&&(this.tookMs=this.elapsedMs),!s||this.tookMs<this.budgetMs)return this.#o=t.token,r.push(e),s?Vl:Ce}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=qs(this.round,e);return this.#i=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockReleased(){this.#s=!0,this.#i!==void 0&&this.step({kind:"release"})}acceptHandOver(e,t){let{instanceStates:r}=this.round,o=[...e].filter(([,{value:u,token:m,slot:f}])=>u===this.claim.value&&f===t?.slot&&m>0),s=o.filter(([,{token:u}])=>u===o[0]?.[1].token);if(!r.every(u=>u.kind==="spare"||Fn(u)))return;let i={...this.#t.request,claim:{...this.claim,...t}},a=new n(this.#e,{...this.#t,request:i,instancesToAsk:Vs(this.round)}),{lease:l}=a,c=Math.min(...s.map(([,u])=>u.waitedMs)),d=td(this.#n.since,c,l.since,this.#e.settings.clockRateBound);a.#n={...l,since:d};for(let[u,{token:m}]of s)a.countVote(u,{kind:"granted",token:m});if(a.phase==="won"){for(let[u,m]of r.entries())m.kind==="against"&&!a.#r.includes(u)&&a.countVote(u,m.vote);return a}}#a(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing",a=dh({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#l()),l={kind:"granted",token:this.#o};for(let c of this.#r)[a]=qs(a,{kind:"vote",instance:c,vote:l,elapsedMs:0});return this.#s?qs(a,{kind:"release"})[0]:a}#l(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};var Dn=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=lo(this.#t,me(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-fe(this.#t.since,me(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=me(this.#e);return lo(e.lease,t)>lo(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var Hs=class{deadline;token;#e;constructor({settings:e,quorum:t},r){this.deadline=new Dn(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#t({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=i=>z(i,"lost")?o:void 0;return{...He(r,e),fallback:s}}confirmation(){let{keyTtlMs:e,remainingMs:t}=this.deadline;return t>0?this.#t({ttlMs:e,token:this.token,action:"assert"}):void 0}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;return r>0?Dc(e,t,this.token):void 0}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?Kc(t,r.ttlMs):N(t,"waiters",r.ttlMs)}#t(e){let t=r=>{if(!z(r,"contested")||this.deadline.remainingMs===0)return;let[,o="",s]=r,i=s==="failback"||s==="replaced";return o!==e.insistsOn&&(!this.#e||i)?this.#t({...e,insistsOn:o}):void 0};return{...Hc(this.deadline.claim,e),fallback:t}}};function at(n){return typeof n=="number"?n:Array.isArray(n)&&n[0]==="released"?Number(n[1]):void 0}function hh(n,e,t){let r=at(e);if(r!==void 0)return{instance:n,kind:r===t?"released":"gone"};if(k(e))return{instance:n,kind:"down",cause:e};let o=Array.isArray(e)?M(e[1]):void 0;return{instance:n,kind:"down",cause:new Error(o??"unexpected answer")}}function ph(n){return Array.isArray(n)&&n[0]==="released"?Number(n[2]??0):0}var Ws=class{wasAcquireResent=!1;undoRequest;#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){let{instances:e,votes:t}=this.#e.quorum;return e-this.#r.filter(r=>r!==void 0).length>=t}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=at(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.send(e,this.undoRequest??N(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+O(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};var yh=3,ae=class n{claim;ballot;#e;#t;dueAtMs=0;timerLink;lastAnswerMs=0;#n=0;#r=yh;#o;#s;#i;#a;#l;#c;#d=(e,t)=>{this.#t.onAnswer?.(e,t);let r=this.#t.request.isAcquisition?Te(e):ro(e);r.kind==="held"&&(this.#c??=new Map).set(t,{...r,value:oo(e)}),this.#c!==void 0&&!pn(r)&&(this.lastAnswerMs=this.ballot.elapsedMs),this.#t.request.isAcquisition&&this.#y(t).onVote(r),this.#S(t,r,!1),this.#e.overlapCheck?.onAnswer(e,t,this.lease.since.monotonicMs)};constructor(e,t,r=new Bs(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:q(e.settings)});return await r.run(),r}get lease(){return this.ballot.lease}get round(){return this.ballot.round}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:Vs(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new Ws(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){let e=[...this.#c?.values()??[]].filter(({value:s})=>s!==void 0),t=({value:s})=>e.filter(i=>i.value===s).length,[r]=e.toSorted((s,i)=>t(i)-t(s));if(r?.value===void 0)return;let o=this.ballot.elapsedMs-this.tookMs;return dn(r.value,r.pttlMs<0?-1:Math.max(0,r.pttlMs-o))}get rivalValues(){return[...this.#c?.values()??[]].map(({value:e="",by:t})=>t===void 0?e:"")}get expectsAnswer(){return this.round.instanceStates.some(({kind:e},t)=>Us(e)&&this.#y(t).isResponsive)}onWake(e){return this.#a=e,()=>{this.#a=void 0}}get verdicts(){return this.#e.batchers.map(({instance:e},t)=>bn(e,ad(this.round,t)))}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t;this.#i=e,o.isAcquisition&&this.#e.throttle.enter();for(let i=0;i<r.length;i++)this.#u(r[i]);this.#l=t?.onCancel(()=>this.#m());let s=r.length<this.#e.quorum.instances;this.#x(this.lease.since.monotonicMs,s)}#u(e){this.#e.batchers[e]?.send(this.#t.request,this.#d,this)}acceptHandOver(...e){let t=this.#s===void 0?this.ballot.acceptHandOver(...e):void 0;return t&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},t)}cancel(){this.#t.request.isAcquisition&&this.#m()}#m(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=N(this.claim,"waiters",this.#t.request.ttlMs)),this.#w(this.ballot.phase,this.ballot.step({kind:"cancel"})),this.#T()}onDue(){let{instanceStates:e,phase:t}=this.round;Er(t)?this.#T():e.some(Wl)?this.#f():this.#p()?this.#b():this.#h()}#f(){this.#w(this.ballot.phase,this.ballot.step({kind:"ask-spares"}))}#h(){let e=Math.round(this.ballot.elapsedMs);this.#w(this.ballot.phase,this.ballot.step({kind:"time-out",afterMs:e,elapsedMs:0}))}#k(){let e=()=>(this.round.phase==="voting"||this.round.phase==="raising")&&!this.expectsAnswer;e()&&this.round.instanceStates.some(Wl)&&this.#f(),e()&&this.#g()&&this.#h()}#g(){let{phase:e,instanceStates:t}=this.round,r=o=>o.kind==="against"?e==="voting"&&(o.vote.kind==="held"||o.vote.kind==="lost"):o.kind!=="spare"&&!Us(o.kind);return this.ballot.elapsedMs>=(this.#t.patienceMs??0)&&x(this.#e.quorum,t.filter(r).length)}#p(){let{quorum:e,sharedTimer:t}=this.#e,{instanceStates:r}=this.round;if(this.#E()<zt||t.isClosing||Ov(r)||this.#g())return!1;let o=r.filter(({kind:s},i)=>Us(s)?this.#y(i).mayAnswer(this.lease.since.monotonicMs):s!=="against");return x(e,o.length)}#y(e){return this.#e.batchers[e].health}#b(){let{settings:e,sharedTimer:t}=this.#e;this.dueAtMs=e.world.monotonicMs()+Math.min(this.#M(),this.#E()),t.add(this),!(Nt(this.#e)||this.#R())&&(++this.#n<this.#r||(this.#r*=2,this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:r},o)=>{r==="raising"?this.#v(o,this.round.token):r==="asked"&&this.#u(o)})))}#E(){let{request:e,maxReplyWaitMs:t}=this.#t,r=!e.isAcquisition&&this.#R()?Number.POSITIVE_INFINITY:t;return Math.min(r,this.ballot.budgetMs)-this.ballot.elapsedMs}#R(){return this.round.instanceStates.some(({kind:e},t)=>Us(e)&&this.#y(t).isBusyAheadOf(this.lease.since.monotonicMs))}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}createHolder(){return new Hs(this.#e,this.ballot)}listInstancesWithoutLock(){return uh(this.round)}onLockReleased(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockReleased(),this.#t.onReleased?.()}decline(){let e=N(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockReleased()}#S(e,t,r){let{ballot:o}=this;(t.kind==="granted"||t.kind==="held")&&this.#e.tokenHints.recordToken(t.token),this.#w(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),o.roundIfStarted!==void 0&&this.#k(),this.#a!==void 0&&!this.expectsAnswer&&this.#a(),this.#o?.delete(e)===!0&&(this.#o.size===0&&this.#e.sharedTimer.delete(this),t.kind!=="held"&&t.kind!=="granted"&&this.pendingReleases.releaseUnusedGrant(e))}onPossibleGrant(e,t){this.#t.onPossibleGrant?.(e),!(!this.#t.request.isAcquisition||!Er(this.ballot.phase))&&pn(Te(t))&&this.pendingReleases.releaseLateGrant(e)}#w(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let i=0;i<t.length;i++){let a=t[i];a.kind==="decide"?(r.delete(this),this.#l?.(),this.#t.request.isAcquisition&&this.#e.throttle.leave(),this.#i?.()):a.kind==="ask"?(this.#u(a.instance),this.#x(o.world.monotonicMs(),!1)):a.kind==="raise"?this.#v(a.instance,a.token):Er(e)?this.pendingReleases.releaseLateGrant(a.instance):this.#C(a.instance)}if(e!=="voting"||this.ballot.phase!=="raising")return;let s=this.round.instanceStates.some(Wl);this.#x(o.world.monotonicMs(),s)}#v(e,t){this.#e.batchers[e]?.send(Bc(this.claim,t),r=>this.#S(e,Te(r),!0))}#C(e){let{instanceStates:t}=this.round,r=t[e],o=this.#n<yh;if(!(o&&r!==void 0&&Fn(r))){if(!o||r?.kind!=="asked"||!t.some(Fn)){this.pendingReleases.releaseUnusedGrant(e);return}this.#o??=new Set,this.#o.add(e),this.#e.sharedTimer.add(this)}}#T(){if(this.#o!==void 0){this.#e.sharedTimer.delete(this);for(let e of this.#o)this.pendingReleases.releaseUnusedGrant(e);this.#o=void 0}}#x(e,t){let{settings:r,sharedTimer:o}=this.#e,s=this.#M();this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}#M(){return O(this.#e.settings,this.#t.request.ttlMs)}};function Ov(n){return n.some(Fn)&&n.some(Av)}function Av({kind:n}){return n==="granted"||n==="confirmed"||n==="surplus"}function Wl({kind:n}){return n==="spare"}function Us(n){return n==="asked"||n==="raising"}function xr(n,e){let t=e?.describeHolder(),o=t!==void 0||n.unavailableReason!=="queued"?n.waitedMs:Number.POSITIVE_INFINITY;return{holder:t,outage:kh(n,e)??Lv(n,o)}}async function gh(n,e){if(kh(n,e)!==void 0)return xr(n,e);let{context:t,cancellation:r}=n,o=e?.describeHolder()??n.describeHolder(),s=n.keys[0],i=t.settings.world.monotonicMs(),{answers:a,failures:l}=await tr(t,{request:no(s),parse:ka,cancellation:r,awaitsSlowReplies:!1});if(r.throwIfCancelled(),!x(t.quorum,a.length)){let u=t.batchers.map((m,f)=>{let{health:p}=m,y=p.isBusyAheadOf(i)||!p.isStalledFor(m.restartRecordKeyFor(s.lock));return l[f]?.kind==="timed-out"&&y?void 0:l[f]});return{holder:o,outage:bh(n,wn(t,u))}}let[c]=ga(a,t.quorum),d=o??(c&&dn(c.value,c.remainingMs));return d===void 0?xr(n,e):{holder:d,outage:void 0}}function kh(n,e){return e?.describeOutage?.()??n.describeOutage()}function Lv(n,e){let{context:t,options:r,unavailableReason:o,verdicts:s}=n;if(o==="too-late")return;let i=t.batchers.map(({health:a},l)=>r.waitMs===0&&s[l]?.kind!=="unanswered"?s[l]:a.describeFailure(e)??s[l]);return bh(n,wn(t,i))}function bh({context:n},e){return x(n.quorum,e.filter(Qi).length)?void 0:e}var lt={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},Gs=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#l(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#c(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new Ul(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#l(r.resources)){this.#a(e,r),this.#c(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#c(r),r.grantTurn(lt))}#l(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#c(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},Ul=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};var Ks=class{wakeFlag=new yo;#e;#t;#n;#r;#o;#s="";#i=0;constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}get lastReleasedValue(){return this.#s}forgetWakeUps(){this.wakeFlag.clear(),this.#i=0}wakeOnDuplicateRelease(){this.#s="",this.#i>0&&this.wakeFlag.set()}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#a(t):r.every(o=>e.isOpen(o))&&this.#l())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(a=>a.kind==="held"&&(a.by!==void 0||a.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#a(t),(t===void 0||o)&&this.#o===void 0&&this.#l()].filter(a=>a!==!1);if(s.length===0)return!1;let i=[...e.keys()].filter(a=>e[a]?.kind==="held");return await Promise.all(s.map(a=>a.ready(r,i))),s.some(({isConfirmedByQuorum:a})=>a)}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#a({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#l(){let e=t=>{t===this.#s?this.#i++:this.wakeFlag.set(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var Pv=100,Iv=100,le=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],turn:o}={}){let{services:s,keys:i,options:a}=e;this.caller=e,this.context=e.context,this.channels=[...i.map(({channel:l})=>l),...r],this.localQueueNames=i.map(({resource:l})=>l),this.waiter=new Ks(s,{ttlMs:a.ttlMs,channels:this.channels,queue:t}),this.setTurn(o??(a.waitMs===0?lt:void 0))}get turn(){return this.#e??lt}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{queueEntry:o}=this.waiter;if(this.waiter.forgetWakeUps(),o!==void 0)return o.createRound(this.claimOf(e),r);let s=this.buildRequest(e),{instancesToAsk:i=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=s;return new ae(this.context,{...r,...s,instancesToAsk:i})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),$)+Iv))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||Y(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){let{caller:e,context:t}=this;return(e.options.waitMs>0&&this.needsHolderQuery&&!Y(t)?gh:xr)(e,this.findLocalBlocker())}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get needsHolderQuery(){return this.context.batchers.some(({isSharded:e})=>e)}findLocalBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}get maxRetryDelayMs(){return $}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:zr(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,l=Math.min(Pv,o.remainingWaitMs()/2);for(;a();l=$){let c=Math.min(l,i());await E(this.context.settings.world,c,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===lt||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,ve(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&Nt(this.context))return e.awaitReconnect(()=>xr(e,void 0));let{verdicts:s,unavailableReason:i}=e,a=e.splitVotes.count>0,l=!a&&(i==="behind"||s.some(({kind:d})=>d==="held"));if(l&&await t.subscribeToReleases(s))return;e.isRefusedWithoutHolder(t.lastReleasedValue)&&t.wakeOnDuplicateRelease();let c=s.flatMap(d=>d.kind==="held"&&d.pttlMs>=0?[d.pttlMs]:[]);await e.pause({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:l&&t.isSubscribedToReleases?c:void 0,maxMs:o,retryDelayMs:r})}#i(e){let t=Fc(this.caller.keys,e,this.caller.context.values.nextName());for(let r of this.context.batchers)r.send(t,()=>{})}};var Nv=3,$s=class extends le{localQueueNames=[];keepsTurnWhileHeld=!1;#e;constructor(e,t){super(e),this.#e=t,e.splitVotes.allowRechecks(Nv)}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{value:Kr(e),slot:r}};return{request:na(s,{ttlMs:t,tombstoneMs:o},this.#e),undo:{...na(s,{ttlMs:0,tombstoneMs:o},this.#e),retryForMs:t},instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<mt(t))&&!(e.some(({kind:o})=>o==="granted")&&this.caller.splitVotes.spendRecheck()))throw new I({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};var wh=2e3,Gl=500,qv=2,Vv=-1,Fv=-2;function Dv(n,{resource:e}){return{queueKey:ne(`${n}line:`,e).lock,livenessKey:ne(`${n}alive:`,e).lock}}var Qs=class extends le{#e;#t;#n=0;#r;#o=0;#s;constructor(e){let t=e.keys.map(r=>Dv(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:lt}),this.#e=t,this.#t=e.context.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.forgetWakeUps();let r=await this.#i();if(e.cancellation.throwIfCancelled(),r)return!0;e.unavailableReason="behind";let o=e.splitVotes.hasRechecksLeft&&e.options.waitMs===0;return e.splitVotes.record(o,this.#o,!1),!1}createRound(e,t){let r=this.caller.remainingReplyWaitMs(this.#s);return this.#s=void 0,super.createRound(e,{...t,maxReplyWaitMs:r})}get needsHolderQuery(){return this.caller.unavailableReason==="behind"||super.needsHolderQuery}get maxRetryDelayMs(){return this.caller.splitVotes.hasRechecksLeft?Math.min(this.#o,Gl):Gl}async#i(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<Gl)return!0;let t=await this.#a(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,this.#o=this.context.settings.world.monotonicMs()-e,o?this.caller.splitVotes.spendRecheck():(this.caller.splitVotes.allowRechecks(qv),t=await this.#a());let{votes:s}=this.context.quorum,i=t.length<s||t.filter(({aheadCount:a})=>a===0).length>=s;return this.#r=i?e:void 0,i}cleanUp(e){super.cleanUp(e);let t=e?Vv:Fv,r=ea(this.#e,this.#t,t,wh);for(let o of this.context.batchers)o.send(r,()=>{})}async#a(){let{caller:e,context:t}=this,r=this.#s??t.settings.world.monotonicMs(),{answers:o,failures:s}=await tr(t,{request:ea(this.#e,this.#t,this.#n,wh),ttlMs:e.options.ttlMs,maxReplyWaitMs:e.remainingReplyWaitMs(r),cancellation:e.cancellation,parse:Hv,isEnough:i=>Bv(i,t.quorum.votes)});if(this.#s=x(t.quorum,o.length)?void 0:r,this.#s===void 0||e.timeUntilDeadlineMs(r)>0)return o;throw e.cancellation.throwIfCancelled(),e.attempts++,e.createError({holder:void 0,outage:wn(t,s)})}};function Bv(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return t>=e||n.length-t>=e}function Hv(n){if(!Array.isArray(n)||M(n[0])!=="place")return;let[e,t]=[B(n[1]),B(n[2])];return e>=0&&t>=0?{aheadCount:e,ticket:t}:void 0}var vh=1e3,js=class extends le{#e;constructor(e){super(e);let{world:t}=e.context.settings;this.#e={kind:"waiting",ticket:t.nowMicros(),durationMs:vh,endsAtMs:t.monotonicMs()+vh}}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();o>=this.#e.endsAtMs&&this.#t(e,o);let s=this.#e;if(s.kind==="waiting")return super.buildRequest(e);let i={ticket:s.ticket,reservation:s.reservation.value};return{request:eo({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,i)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#n()}#t(e,t){this.#n();let r=this.#e,o=2*r.durationMs;this.#e={kind:"gathering",ticket:r.kind==="gathering"?this.context.settings.world.nowMicros():r.ticket,reservation:{resources:this.caller.keys,value:$r(e)},durationMs:o,endsAtMs:t+o}}#n(){if(this.#e.kind==="waiting")return;let{reservation:e,ticket:t}=this.#e,r=to(e,t),o=N(e,"waiters",this.caller.options.ttlMs);for(let s of this.context.batchers)for(let i of[r,o])s.send(i,()=>{})}};function qt(n,e,t){n?.send(N(e,"waiters",t),()=>{})}var Bn=class extends le{keepsTurnWhileHeld=!1;member;isFollower=!1;#e;constructor(e,t,r){super(e,r),this.#e=t}awaitTurn(){let{group:e}=this.#e;if(e===void 0)return!0;this.member??=this.joinGroup(e);let t=this.member,r=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(t.isAdmitted&&t.isLeader),this.isFollower||this.waiter.reuseSubscription(),t.isAdmitted);return this.setTurn(t),t.isAdmitted?r():this.waitInProcess(()=>t.isAdmitted,t).then(r)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findLocalBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){super.onFinished(e),this.#e.leave()&&this.onLastCallerFinished?.(e!==void 0)}};var Wv=3,Kl=1e3,Uv=16,Ys=class{#e="unlimited";trySpend(){return this.#e===0?!1:(this.#e!=="unlimited"&&this.#e--,!0)}recordRefusal(){this.#e=0}recordGrant(){this.#e!=="unlimited"&&(this.#e+=Uv)}},Xs=class extends Bn{#e;#t;#n=0;#r={kind:"racing"};constructor(e,t){let r=t.enter(e,e.resources);super(e,r),this.#t=r.state,this.#e=e.context.settings.world.nowMicros()}joinGroup(e){return e.join(t=>this.#t.trySpend()||t)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#r.kind==="reserving"&&this.#s(this.#r,"nobody"),{request:qc({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(e){let{keys:t}=this.caller;if(!this.waiter.isSubscribedToReleases||this.#n<Wv||t.length>1)return;this.#r.kind==="reserving"&&this.#o(this.#r);let r={resources:t,value:$r(e)},o=this.context.instanceSelector.selectForQueue(t[0].lock);this.#r={kind:"reserving",claim:r,instances:o};let s={ticket:this.#e,reservation:r.value},i=eo(r,Kl,this.context.tokenHints.highest,s);this.#i(o,i,{onPossibleGrant:a=>qt(this.context.batchers[a],r,Kl)}),it(this.context)}onRefused(e){e.some(({kind:t})=>t==="held")&&this.#n++,this.#t.recordRefusal()}cleanUp(e){e&&this.#t.recordGrant(),this.#r.kind!=="racing"&&(this.#o(this.#r),this.#s(this.#r,"waiters"))}#o({claim:e,instances:t}){this.#i(t,to(e,this.#e))}#s({claim:e,instances:t},r){this.#i(t,N(e,r,Kl))}#i(e,t,r){for(let o of e)this.context.batchers[o]?.send(t,()=>{},r)}};var Gv=20,Kv=5;function Mr({channel:n},e){return`${n}:to:${e}`}function zs({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],n.clientId],i=Mr(o,s);return{inbox:i,onOrphanedGrant:(a,l)=>n.onOrphanedGrant(o,a,l),createEntry:a=>{let l=e.settings.world.nowMicros();return new Tr(n,{keys:o,client:s,inbox:i,ticket:l,ttlMs:t.ttlMs,wake:a})}}}var Tr=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,l=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let c=ta(e,i,o.highest,this.#l()),d=this.services.releaseFeed.followRequest(a),u=()=>this.services.unreleasedLocks.delete(e.value);return this.#e=l,this.lastRound=new ae(this.context,{...t,request:c,instancesToAsk:l,onAnswer:d,onReleased:u}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=pt(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,Kv):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=Zr(r.claim,this.#l());t.clear();for(let a of o)this.context.batchers[a]?.send(i,l=>{at(l)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,O(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}e&&this.services.unreleasedLocks.add(t.claim.resources[0].lock,t.claim.value);let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(Zr(t.claim,this.#l()),()=>{}),e||qt(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=N({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,this.grants.size>=r.votes?i():this.#o??=o.world.setTimer(i,Gv)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#l(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};var $v=100,Zs=class extends le{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0;super(e,{queue:s?zs(e):void 0,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?$v:0),$)}findBlocker(){let e=this.findLocalBlocker();return{holder:e?.describeHolder(),outage:e?.describeOutage?.()}}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var Js=class{#e=new Map;findGrant(e){return this.#e.get(e)?.grant}holdBack(e,t){this.#e.set(e,t),e.group.admitWaiting(),e.group.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=t.grant.ballot;return o+(r-o)*.25-s}claim(e){let t=this.findGrant(e);return t!==void 0&&t.ballot.elapsedMs>=t.ballot.budgetMs&&this.release(e),this.#e.delete(e)?t:void 0}release(e){this.findGrant(e)?.decline(),this.#e.delete(e)}takeFromYounger(e,t){let r=e;for(let s of this.#e.keys())s.rank>r.rank&&(r=s);let o=this.#e.get(r);if(!(r===e||o===void 0))return Qv(t,o.terms)?this.#e.set(e,o):o.grant.decline(),this.#e.delete(r),r.stepBack(),o.grant.claim.slot}};function Qv(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var jv={kind:"free"};function ei(n){if(z(n,"permits"))return{hasOlderClient:n[1]==="older",permits:n.slice(2).map(Yv)}}function Yv(n){if(n==="0")return jv;let[e,t]=n.split("=");return{kind:"taken",remainingMs:e==="-1"?void 0:Number(e),ownName:t}}var Xv=64,ti=class{count;areShort=!1;nextFreeInMs=$;hasFoundFree=!0;heldBack=new Js;#e;#t;#n;#r;#o;#s=[];#i=new Map;#a;#l;constructor({services:e,resources:t,options:r}){this.count=r.permits,this.#e=e,this.#t=t[0],this.#n=r.ttlMs,this.#r=r.waitMs>0,this.#o=[...new Array(this.count).keys()],this.#a=[...this.#o]}get hasFree(){return this.#a.length>0}get isScanning(){return this.#l!==void 0}keysOf(e){return this.#s[e]??=ze(this.#e.context.settings.prefix,this.#t,e),this.#s[e]}takeFree(){return this.hasFree?this.#a.splice(this.#m(this.#a.length),1)[0]:void 0}guess(){return this.#m(this.count)}release(e,t,r){qt(this.#e.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#n)}abandon(e){this.#i.size<Xv&&this.#i.set(ft(e),e)}scan(){return this.#r&&(this.#a=[]),this.#l??=this.#u().then(e=>{let{votes:t}=this.#e.context.quorum,r=this.#o.map(o=>e.map(s=>s[o]).sort((s,i)=>s-i)[t-1]??$);this.#l=void 0,this.#a=this.#o.filter(o=>r[o]===0),this.hasFoundFree=this.hasFree,this.nextFreeInMs=Math.min($,...r.filter(o=>o>0))}),this.#l}scanForAbandoned(){if(this.#i.size===0)return;let{cleanUps:e}=this.#e,t=this.#u().then(()=>e.delete(t));e.add(t)}sweepAbandoned(){let{context:e}=this.#e;for(let t of this.#c().values()){let r=N({resources:this.#d(),value:t},"sweep",0);for(let o of e.batchers)o.send(r,()=>{})}}#c(){let e=new Map(this.#i);return e.size>0&&it(this.#e.context),e}#d(){return this.#o.map(e=>this.keysOf(e))}async#u(){let{context:e,clientId:t}=this.#e,r=this.#c(),o=await kn(e,{request:Jr(this.#d(),this.#r?t:void 0),ttlMs:this.#n,parse:(s,i)=>{let a=ei(s);if(a!==void 0)return a.hasOlderClient&&(this.#e.olderClientSeenAtMs=e.settings.world.monotonicMs()),a.permits.map((l,c)=>{if(l.kind==="free")return 0;let d=r.get(l.ownName??"");return d!==void 0&&this.release(d,c,i),l.remainingMs??$})},isEnough:({length:s})=>x(e.quorum,s)});if(x(e.quorum,o.length))for(let s of r.keys())this.#i.delete(s);return o}#m(e){return Math.floor(this.#e.context.settings.world.random()*e)}};var zv=3e4,Zv="The grace period is this long because a client has set maxTtlMs, or runs tidelock 0.1",Jv="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",eR="The connection was reset before the first reply. Check whether Redis requires a password or TLS",Rh="That is this process. If these calls are nested, both need reentrant: true and the same Redlock object. Keep it in globalThis if your module is loaded more than once",tR="Its hash slot is moving to another node, and grants new locks again when that is finished";function Pe(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var _r=20;function ct(n,e){let t=n.map(r=>r.kind==="unrecovered"?{...r,kind:"quarantined",leftMs:_r}:r);return Pe(t,e)}function $l(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function Ql({quorum:n,restartPolicy:e}){let t=n.mayBeSilent===0?"use a majority of three independent servers":"let each server's grace period end before you restart the next",r=e.quarantinesNewServers?", but only without quarantineNewServers":"";return`To avoid this pause, ${t}. Or, if transactionFence guards all your writes or two holders would only waste work, restart: 'nothing' turns the grace period off${r}`}function Sh(n,e,t){let r=Pe(n,e.quorum),o=n.flatMap(l=>l.kind==="down"?[l.cause]:[]);if(o.some(Yr))return[Jv];if(o.some(Yn))return[tR];let s=n.some((l,c)=>!t[c]?.hasRunScript&&nR(l));if(r===0)return s?[eR]:[];let i=$l(n,r);return i!==void 0?[i]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(r/1e3)} s`,...r>zv?[Zv]:[],Ql(e)]}function nR(n){return n.kind==="down"&&Xi(n.cause)?!0:n.connectionError!==void 0&&Xi(n.connectionError)}var rR=128,oR=6e4;function Eh({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${n.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(l,c)=>n.onOrphanedGrant(r.keysOf(pt(l)?.slot??0),l,c),createEntry:l=>new Or(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:l},r)}}var Or=class extends Tr{#e;#t;constructor(e,t,r){super(e,t),this.#e=r,this.listenToOlderHolders()}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#o(e.slot),super.createRound(e,t)}onMessage(e,t){this.#n(e,t,pt(e))}#n(e,t,r){r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#o(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0),this.#t?.close()}async listenToOlderHolders(){let e=this.#e,{releaseFeed:t,onOrphanedGrant:r,olderClientSeenAtMs:o}=this.services;if(!(this.context.settings.world.monotonicMs()<o+oR)||this.#t!==void 0)return!1;let i=Math.min(e.count,rR),a=Array.from({length:i},(c,d)=>Mr(e.keysOf(d),this.params.client)),l=(c,d,u)=>this.#n(c,d,this.#r(c,a.indexOf(u)));return this.#t=t.subscribe(a,{onMessage:l,onMissedMessages:this.params.wake},(c,d,u)=>r(e.keysOf(a.indexOf(u)),c,d)),await this.#t.ready(this.params.ttlMs),!0}#r(e,t){if(e==="try"&&this.lastRound!==void 0)return{value:this.lastRound.claim.value,token:0,waitedMs:0,slot:t};let r=pt(e);return r&&{...r,slot:r.slot??t}}#o(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var Ch=3,sR=128,iR=8,aR=3,ni=class extends Bn{#e;#t;#n;#r=0;#o=!1;constructor(e,t){let{resources:r,options:o}=e,s=[`${o.permits} permits of ${r[0]}`],i=t.enter(e,s),a=i.state;super(e,i,{queue:o.waitMs>0?Eh(e,a):void 0}),this.localQueueNames=s,this.#e=a}get#s(){return this.member&&this.#e.heldBack.findGrant(this.member)}awaitTurn(){let e=r=>r&&this.#s===void 0,t=super.awaitTurn();return typeof t=="boolean"?e(t):t.then(e)}onRefused(e){this.#n=e}async awaitRetry(){let e=this.#n;if(this.#n=void 0,this.#s!==void 0)return!0;if(this.isOutOfTime)return!1;let{hasWonTieBreak:t,count:r}=this.caller.splitVotes;if(e!==void 0&&t&&r<=aR)return!0;let o=e!==void 0&&(await this.#a(e)||await this.#u(e));return this.caller.cancellation.throwIfCancelled(),o||super.awaitRetry()}takeHandedOverLock(){return(this.member&&this.#e.heldBack.claim(this.member))??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,{heldBack:o}=this.#e;if(r===void 0||r.isLeader)return e;let s=o.holdBack(r,{grant:e,terms:t.options});if(await this.waitInProcess(()=>r.isLeader||this.#s!==e,r,s),t.cancellation.throwIfCancelled(),this.#s===e&&o.claim(r)===e)return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(await this.findBlocker())}onLastCallerFinished(e){e?this.#e.scanForAbandoned():this.#e.sweepAbandoned()}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=e.join(o=>(this.#t=void 0,t.areShort&&!o?!1:this.#f()||this.#h()||o&&!t.isScanning));return r.onWake(this.waiter.wakeFlag.set),r}claimOf(e){this.#t??=(this.member===void 0?this.#e.takeFree():void 0)??this.#e.guess();let t=this.#i?.offeredSlot??this.#t;return{resources:[this.#e.keysOf(t)],value:Kr(e),slot:t}}cleanUp(e){if(this.member===void 0)return;this.#e.heldBack.release(this.member);let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#o&&!this.#e.hasFree&&r.waitingCount>0&&this.#g())}get#i(){let{queueEntry:e}=this.waiter;return e instanceof Or?e:void 0}async#a(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#g(),!1):(t.areShort=!0,Pe(e,this.context.quorum)>0||!await(r?this.#l():this.#d(e))?(this.#r=0,this.#o=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#l(){if(this.#r++<Ch){let e=this.#p();if(this.#f())return!0;let t=new Promise(r=>this.waiter.wakeFlag.onWake(r));if(await this.#m(Promise.race([e,t])),this.#f())return!0;await this.#m(e)}return this.#f()?!0:this.#r<=sR&&(this.#h()||this.#c())}async#c(){if(this.caller.options.waitMs>0)return!1;for(let e=0;e<iR&&this.#e.hasFoundFree;e++)if(await this.#m(this.#p()),this.#h())return!0;return!1}async#d(e){let t=e.some(({kind:o})=>o==="timed-out"),r=()=>t?this.caller.timeUntilDeadlineMs():Number.POSITIVE_INFINITY;return this.#r++>=Ch||r()===0?!1:(await this.#m(this.#p(),r()),r()>0&&this.#h())}async#u(e){let t=x(this.context.quorum,e.filter(({kind:o})=>o==="held").length);if(this.isFollower||!t||this.caller.remainingWaitMs()<=0)return!1;let r=await this.waiter.subscribeToReleases(e);return await this.#i?.listenToOlderHolders()||r}#m(e,t=Number.POSITIVE_INFINITY){return this.caller.sleep(t,ve(e))}#f(){return this.#k(this.member&&this.#e.heldBack.takeFromYounger(this.member,this.caller.options))}#h(){return this.#k(this.#e.takeFree())}#k(e){return this.#t=e??this.#t,e!==void 0}#g(){this.#e.areShort||this.#p()}#p(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};var ri=class{resources;#e;#t=new Set;#n=new we;#r;#o=0;waitingCount=0;constructor(e,t){this.#e=e,this.resources=t;let r=e.tryTakeTurn(t);r!==void 0?this.#s(r):e.waitForTurn(t,this.#n.whenOpen).then(o=>{o!==void 0&&this.#t.size>0?this.#s(o):o?.leave()}),e.openGroup(this)}get leader(){return this.#t.values().next().value}join(e){let t=new jl(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},jl=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};var Ar=class{#e=new Map;#t;constructor(e){this.#t=e}enter(e,t){let r=e.options.waitMs>0?this.#n(e,t):this.#r(e,t);return r.callerCount++,r}#n(e,t){let{localQueue:r}=e.services,o=r.findOpenGroup(t),s=o&&this.#e.get(o);if(s!==void 0)return s;let i=new ri(r,t);return this.#o(i,e,i)}#r(e,t){let r=JSON.stringify(t);return this.#e.get(r)??this.#o(r,e,void 0)}#o(e,t,r){let o={state:this.#t(t),group:r,callerCount:0,leave:()=>--o.callerCount===0&&this.#e.delete(e)};return this.#e.set(e,o),o}};function en({settings:n,cancellations:e,hasCluster:t},r,o){let s=mo(r);e.throwIfClosed(s);let i=We(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let l=s[0]??"",c=a>0?[ze(n.prefix,l,0)]:s.length===1?[ne(n.prefix,l)]:s.map(d=>ne(n.prefix,d));return t&&lR(c),i.signal?.throwIfAborted(),{resources:s,keys:c,options:i,asyncContext:Cn()}}function xh({options:n,keys:e}){return!n.shared&&n.permits===0&&!n.fair&&e.length===1}var oi=class{#e=new Ar(e=>new ti(e));#t=new Ar(()=>new Ys);create(e,{keys:t,options:r,retryPolicy:o,transferTicket:s},i){let a=r.waitMs>0;if(s!==void 0)return new $s(e,s);if(o!==void 0)return new Zs(e,o,i);if(r.permits>0)return new ni(e,this.#e);if(r.shared)return new Xs(e,this.#t);if(r.fair)return new Qs(e);if(t.length>1&&a)return new js(e);let l=a&&!e.context.settings.waitForDisk;return new le(e,{queue:l?zs(e):void 0,turn:i})}};function lR(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>Be(o)!==Be(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var cR=Symbol.for("opentelemetry.js.api.1"),dR=Symbol.for("OpenTelemetry Context Key SPAN");function Th(n){let e=globalThis[cR]?.context;return e===void 0?n():e.with(e.active().deleteValue(dR),n)}function Mh(n,{at:e,hadEnded:t,run:r}){let{reporter:o}=n.context;if(!o.releases.hasListeners)return o.releases.count++,r();let s=({wasHeld:a})=>({was_held:a,token:n.holder.token}),i=fe(n.grant.lease.since,e);return o.span({operation:"release",resources:n.params.resources,describe:s},r).then(a=>(o.releases.report(()=>({kind:"release",...Yl(n),hadEnded:t,heldMs:i,...a})),a))}function si(n,e,t){let{reporter:r,settings:o}=n.context;r.extensions.report(()=>({kind:"extension",...Yl(n),outcome:t,validityMs:n.checkDeadline(),tookMs:fe(e.lease.since,me(o.world)),verdicts:e.verdicts}))}function _h(n,{reason:e,lostAt:t,verdicts:r}){if(e==="released")return;let o=fe(n.grant.lease.since,t);n.context.reporter.losses.report(()=>({kind:"loss",...Yl(n),reason:e,heldMs:o,verdicts:r}))}function Yl({params:n,grant:e,holder:t}){return{resources:n.resources,value:e.claim.value,token:t.token}}var Oh=[0,0,0,400,800,1600,Number.POSITIVE_INFINITY];async function tn(n,e){n.ensureValid();let t=ha(n.context.settings,e.ttlMs??n.holder.deadline.lease.ttlMs);return Xl(n,t,e)}async function Xl(n,e,t={}){n.ensureValid();let{settings:r,renewalCancellations:o,reporter:s}=n.context,i=pa(r,e,t.minValidityMs);if(!n.mayExtend)return n.checkDeadline();let a=fe(n.grant.lease.since,me(r.world)),l=Math.min(e,Math.floor(n.params.maxHoldMs-a)),c=o.forSignal(t.signal===void 0?void 0:ya(t.signal));c.throwIfCancelled();let d=n.upkeep.ensureCopier();for(let u=1;;u++){let m=uR(n,l,{minValidityMs:i,cancellation:c,patienceMs:Oh[u-1]}),f=()=>({outcome:m.isWon?"extended":"refused",token:n.token});if(await s.span({operation:"extend",resources:n.resources,describe:f},()=>m.run()),n.holder.deadline.extend(m.ballot))return mR(n,m);n.ensureValid(),c.throwIfCancelled();let p=fR(n,m),y=m.verdicts.some(({kind:C})=>C==="lost");if(n.state!=="held"||!y||u===Oh.length)throw p;d.copyTo(m.listInstancesWithoutLock())}}function uR(n,e,t){let{context:r,holder:o}=n;return new ae(r,{...t,request:o.extension(e,r.hasCluster),maxReplyWaitMs:Math.min(q(r.settings),o.deadline.remainingMs),instancesToAsk:r.allInstances,onPossibleGrant:s=>n.onPossibleGrant(s)})}function mR(n,e){let{upkeep:t}=n;return n.latestRound=e,t.ensureNotifier().restartTimer(),t.ensureCopier().copyTo(e.listInstancesWithoutLock()),t.ensureConfirmer().schedulePoll(),si(n,e,"extended"),n.checkDeadline()}function fR(n,e){let{context:t,resources:r}=n,{verdicts:o}=e;if(o.filter(({kind:a})=>a==="lost").length>=mt(t.quorum))return n.markLost(o),si(n,e,"lost"),n.lossRecord?.loss;let s=e.round.hasExceededBudget?"too-late":"refused";si(n,e,s);let i=t.quorum.votes;return new T({resources:r,reason:s,verdicts:o,quorum:i,attempts:1,action:"extend"})}var hR=.5,pR=6500,yR=.25,gR=5;function ii(n){let{world:e}=n.context.settings,t,r,o=!1,s=l=>{!o&&n.checkHeld()&&n.mayExtend&&(r=e.setTimer(()=>{i()},l))},i=async()=>{t??=new AbortController;try{await tn(n,{signal:t.signal})}catch(l){if(l instanceof I)return}s(Ah(n.checkDeadline()))},a=e.monotonicMs()+Ah(n.checkDeadline());return n.upkeep.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function Ah(n){let e=Math.max(n*hR,gR),t=n-pR;return t>=n*yR?Math.min(e,t):e}function Lh(n,e){let{held:t}=n,{world:r}=t.context.settings;return new Promise((o,s)=>{let i,a=!1,l=()=>{a=!0,s(t.lossRecord?.loss)},c=t.upkeep.ensureNotifier().addListener(()=>{t.state!=="transferred"&&(i=r.setTimer(l,Ca,{keepsAlive:!0}))}),d=()=>{c(),i?.cancel()},u=f=>{try{t.state!=="transferred"&&n.ensureValid(),o(f)}catch(p){s(p)}d()},m=f=>{a&&t.lossRecord!==void 0?kR(t.lossRecord.loss,f):n.signal.aborted&&t.state!=="transferred"&&bR(f,n.signal.reason),s(f),d()};e(n).then(u,m)})}function Hn(n){return e=>he.run(e.held,()=>n(e))}function kR(n,e){[...cr(e)].includes(n)||(n.cause??=e)}function bR(n,e){for(let t of cr(n)){if(!k(t)||t===e)return;if(t.cause===void 0){Reflect.set(t,"cause",e);return}}}async function ai(n,e,t={}){let[r]=await nr(n.context,zl(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function Ph(n,e,t){let r=await ai(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let o=await wR(n.context,zl(n,e,{}).resource),i=(await Promise.all(o.map(a=>ai(n,e,{slot:a})))).flatMap((a,l)=>a===void 0?[]:{...a,slot:o[l]});return i[0]&&{...i[0],holders:i}}async function wR(n,e){let{inspections:t,cancellations:r,settings:o}=n;await t.whenEntered(r.forSignal(void 0));try{r.throwIfClosed();let s=Jr(Pc(o.prefix,e,Jn)),i=await gt(n,{resource:e,action:"inspect",request:s,parse:ei});return[...new Array(Jn).keys()].filter(a=>i.some(({permits:l})=>l[a]?.kind!=="free"))}finally{t.leave()}}async function Ih(n,e,t){let{context:r}=n,o=P("token",t.token,0,Qc),s=zl(n,e,t),i=(await nr(r,s)).filter(l=>l.token===o);if(i.some(({readers:l})=>l>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:l,value:c})=>{n.findHeld(c)?.markLost();let d=Math.ceil(Math.min(l,te))+r.restartPolicy.graceMs;return gt(r,{resource:e,action:"release",request:N({resources:[s],value:c},"waiters",0,d),parse:at})});return(await Promise.all(a)).flat().includes(1)}function zl({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=mo(e),{prefix:o}=n.settings;return t===void 0?ne(o,r):ze(o,r,P("slot",t,0,Jn-1))}var Nh=1e4,vR=1e3,RR=1e4,li=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=qh,...a}=o,l={...a,waitMs:Nh,signal:this.#n.signal};if(en(e.context,t,l),e.shutdown.isDraining)throw e.shutdown.createRefusal([t]);this.#e=e,this.#t=t;let c=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",c,{once:!0});let d=()=>this.#s("close()");e.shutdown.elections.add(d),this.#r=Th(()=>this.#i(r,l,i)).finally(()=>{s?.removeEventListener("abort",c),e.shutdown.elections.delete(d)})}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return ai(this.#e,this.#t)}async resign(){let e=this.#o;this.#s("resign()"),!(e!==void 0&&he.enclosing().includes(e.held))&&(await E(this.#e.context.settings.world,RR,void 0,ve(this.#r)),this.#e.shutdown.isDraining||await e?.release())}async[Symbol.asyncDispose](){await this.resign()}#s(e){this.#n.abort(),this.#o?.held.askHolderToStop(`is about to be released: ${e} was called`)}async#i(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,l=await this.#e.campaign(this.#t,t,d=>a=this.#a(d,e)).then(()=>{},d=>i.isCancelled||SR(d)?void 0:{error:d}),c=await a??l;if(this.#o=void 0,c!==void 0){try{r(c.error)}catch(d){qh(d)}Y(this.#e.context)?await E(fd(s.world),Nh,i):await E(s.world,vR,i)}}}async#a(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await Hn(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&ER(o)?void 0:{error:o}}}}};function SR(n){return n instanceof I||n instanceof T&&n.isContention}function ER(n){return n instanceof I||n?.name==="AbortError"}function qh(n){ue("TIDELOCK_ELECTION",`leader election: ${n instanceof Error?n.message:String(n)}`)}var CR=6e4;async function Dh(n,e,{periodMs:t,waitMs:r,...o},s){let{settings:i,cancellations:a,quorum:l}=n.context;P("periodMs",t,Me,te),We(i,{...o,waitMs:r??0});let c=i.world.monotonicMs(),d=r??0,u=!1,m=async f=>{if(u=!0,!await TR(n.context,e,t))return{ran:!1};f.ensureValid(),f.signal.throwIfAborted();let p=xR(i.world,e,t);try{return{ran:!0,value:await s(f)}}finally{p()}};for(let f=1;;f++)try{let p=await n.tryUsing(e,o,m);return p.ran?p.value:p}catch(p){if(u||!(p instanceof T)||p.isClosing||Y(n.context))throw p;r===void 0&&ct(p.verdicts,l)>0&&(d=Math.max(t,CR));let y=c+d-i.world.monotonicMs();if(y<=0)throw p;n.outage.warnIfLong(c,p.verdicts,()=>p);let C=Rn(i.retry,f,()=>i.world.random());await E(i.world,Math.min(C,y),a.forSignal(o.signal))}}function xR(n,e,t){if(Re(n))return()=>{};let r,o=s=>{let i=()=>s>Zn?o(s-Zn):ue("TIDELOCK_SLOW_JOB",`The job ${e} has been running for two periods of ${t} ms, and all processes skip it while this run holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.`);r=n.setTimer(i,Math.min(s,Zn))};return o(2*t),()=>r.cancel()}async function TR(n,e,t){let{lock:r}=ne(`${n.settings.prefix}due:`,e),o=await gt(n,{resource:e,action:"read the schedule of",request:ra(r,t),parse:(s,i)=>{let[a,l]=Fh(s);return a==="due"||a==="early"?{instance:i,nextDue:l}:void 0},isEnough:s=>s.some(Vh)});return o.some(Vh)?!1:(await gt(n,{resource:e,action:"advance the schedule of",request:s=>{let i=o.find(a=>a.instance===s)?.nextDue;return i===void 0?void 0:ra(r,t,i)},parse:s=>Fh(s)[0]==="stored"||void 0}),!0)}function Vh({nextDue:n}){return n===void 0}function Fh(n){return Array.isArray(n)?n.map(M):[]}import{AsyncLocalStorage as sS}from"node:async_hooks";import{createHash as MR}from"node:crypto";var Bh="tidelock1",_R=8;function Hh(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${Bh}.${e}.${Uh(e)}`}function Wh(n,e){let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==Bh)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===Uh(r)&&s.length===0?OR(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function OR(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function Uh(n){return MR("sha1").update(n).digest("hex").slice(0,_R)}var AR=3;async function Gh(n,e,t){let r,o=t;try{for(;r===void 0;){let s=o===void 0?e.awaitTurn():!0,a=(typeof s=="boolean"?s:await s)?await LR(n,e,o):void 0;if(o=void 0,a===void 0){let l=await e.awaitRetry();if(a=e.takeHandedOverLock(),a===void 0&&!l)throw n.createError(await e.findBlocker())}r=a!==void 0&&e.accept!==void 0?await e.accept(a):a}return r}catch(s){throw n.reportRefusal(s),s}finally{e.onFinished(r),r===void 0&&n.leaveNothingBehind()}}async function LR(n,e,t){let{context:r,services:o,options:s,cancellation:i}=n;for(let a=0;;a++){let l=a===0&&t!==void 0?t:await PR(n,e);if(!l.isWon&&n.splitVotes.needsMoreAnswers(l)&&await E(r.settings.world,O(r.settings,s.ttlMs),i,l),n.recordRound(l),l.isWon)return l;i.throwIfCancelled();let d=l.round.hasExceededBudget&&n.attempts===1&&s.waitMs===0?await IR(n,l):await o.recovery.recover(l.verdicts,l.claim.resources[0].lock);if(i.throwIfCancelled(),!(d&&a<AR)){e.onRefused?.(l.verdicts);return}}}async function PR(n,e){let{context:t,cancellation:r,resources:o}=n,{minValidityMs:s,label:i}=n.options;r.throwIfCancelled();let a=n.remainingReplyWaitMs(),l=t.values.next(i),c=e.createRound(l,{minValidityMs:s,cancellation:r,maxReplyWaitMs:a}),d=()=>({outcome:c.round.phase,attempt:n.attempts+1,token:c.token}),u=t.reporter.span({operation:"round",resources:o,describe:d},()=>c.run());return e.afterRequest?.(l),await u,c}async function IR(n,{pendingReleases:e}){let t=Math.min(q(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}function Kh(n,e){let{releaseFeed:t,localQueue:r,clientId:o}=n;if(!xh(e)||e.options.reentrant)return;if(e.options.waitMs===0)return lt;let s=e.keys[0];return t.isActive&&(t.isOpen(Mr(s,o))||t.remainingYieldMs([s.channel])>0)?void 0:r.tryTakeTurn(e.resources)}function $h(n,{keys:e,options:t,calledAtMs:r}){let{ttlMs:o,minValidityMs:s,signal:i,label:a,waitMs:l,awaitsSlowReplies:c}=t,{tokenHints:d,cancellations:u,instanceSelector:m,settings:f}=n,p=r===void 0?l:r+l-f.world.monotonicMs(),y={resources:e,value:n.values.next(a)};return new ae(n,{request:zr(y,o,d.next()),minValidityMs:s,cancellation:i===void 0?void 0:u.forSignal(i),instancesToAsk:m.selectFor(e[0].lock),maxReplyWaitMs:q(f,c?void 0:p)})}var Zl=class{#e=new Set;#t=0;nextSequenceNumber(){return++this.#t}add(e,t,r){let o={sequenceNumber:e,lockValue:t,settled:new we};this.#e.add(o);let s=()=>{this.#e.delete(o),o.settled.open()};r.then(s,s)}listStartedAfter(e,t){let r=[...this.#e].filter(s=>s.sequenceNumber>e),o=s=>t.includes(s)&&t.filter(i=>i===s).length>=[...this.#e].filter(({lockValue:i})=>i===s).length;return r.filter(({lockValue:s})=>!o(s)).map(({settled:s})=>s.whenOpen)}},nn=new Zl;var ci=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new I({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function di(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var Qh={held:["lost","abandoned","transferred","released"],lost:["released"],abandoned:["released"],transferred:[],released:[]};var NR=2e3,qR=4,VR=8,ui=class{#e;#t;#n;#r;#o;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}schedulePoll(){let{settings:e,restartPolicy:t}=this.#e.context;if(this.#o!==void 0||!this.#l())return;let r=Math.min(NR,t.graceMs/qR);this.#o=e.world.setTimer(()=>this.#c(),r)}startPolling(e){this.#s?.kind==="resting"&&e.resting.remove(this.#s.link),this.#s={kind:"polling",watch:e},this.#t.addPoller(e),this.#e.params.asyncContext.runInAsyncScope(()=>this.#u())}confirm(e){return this.#l()&&this.#i(Number.POSITIVE_INFINITY,e)}verify(){this.#e.context.safeguards.reasserts&&this.#i(VR)}#i(e,t){let{batchers:r,quorum:o}=this.#e.context,s=this.#e.holder.confirmation();if(s===void 0)return!1;let{deadline:i}=this.#e.holder,a=i.lease,l=r.map(({instance:d})=>({instance:d.name,kind:"unanswered"})),c=this.#r??=r.map(()=>0);return r.forEach((d,u)=>{if(c[u]>=e)return;c[u]++;let m=f=>{let p=ro(f);c[u]=0,l[u]={instance:d.instance.name,...p},this.#a(u,p,jc(f)),l.filter(({kind:C})=>C==="lost").length>=o.votes&&i.lease===a&&this.#e.markLost(l),t?.(u)};d.send(s,m,this.#e)}),!0}#a(e,t,r){this.#s!==void 0&&(t.kind==="down"?this.#t.onFailure(this.#s.watch,e):r!==void 0&&this.#t.onGracePeriod(this.#s.watch,e,r))}stop(){let e=this.#s;this.#o?.cancel(),e?.kind==="resting"?e.watch.resting.remove(e.link):e?.kind==="polling"&&this.#t.removePoller(e.watch),this.#s=void 0}#l(){let{safeguards:e,restartPolicy:t}=this.#e.context;return this.#e.checkHeld()&&e.reasserts&&(this.#n()||t.mode!=="nothing")}#c(){this.#o=void 0,this.#e.checkHeld()&&(this.#s?.kind==="polling"?this.#u():this.#d())}#d(){let{grant:e}=this.#e,t=this.#s?.watch??this.#t.watchOf(e.claim);if(this.#n()||this.#t.needsPoller(t)){this.startPolling(t);return}this.#s??={kind:"resting",watch:t,link:t.resting.add(this)},t.graceFoundAtMs>=e.lease.since.monotonicMs&&this.confirm()}#u(){this.schedulePoll(),this.#l()&&this.verify()}};var FR=5,DR=1e3,mi=class{#e;#t=[];constructor(e){this.#e=e}copyTo(e,t=FR){let r=e.length>0?this.#e.holder.copy():void 0;if(r===void 0)return;let{batchers:o}=this.#e.context,s=(i,a)=>{let l=Te(i);o[a]?.health.onVote(l),l.kind==="held"&&this.#e.checkHeld()&&this.#n(a,t)};for(let i of e)o[i]?.send(r,s,this.#e)}stop(){for(let e of this.#t)e?.cancel()}#n(e,t){this.#t[e]??=this.#e.context.settings.world.setTimer(()=>{this.#t[e]=void 0,this.copyTo([e],Math.min(2*t,DR))},t)}};var BR=1e3,HR=6e4,fi=class{#e;#t;#n;#r;constructor(e){this.#e=e}get hasSignal(){return this.#t!==void 0}get hasListeners(){return this.#n!==void 0}get isTiming(){return this.#r!==void 0}ensureSignal(){return this.#o().signal}addListener(e){return this.#n??=new Set,this.#n.add(e),()=>this.#n?.delete(e)}restartTimer(){let{world:e}=this.#e.context.settings,t=this.#e.checkDeadline();if(t===0)return;let o=this.hasSignal||this.hasListeners?BR:HR;this.#r?.cancel(),this.#r=e.setTimer(()=>this.restartTimer(),Math.min(t,o))}abort(e){this.#o().abort(e)}notify(e){if(this.#r?.cancel(),this.#t?.abort(e.loss),this.#n!==void 0)for(let t of this.#n)t()}#o(){return this.#t??=di(this.#e.lossRecord,()=>this.#e.checkDeadline()),this.#t}};var WR=10,UR=50,hi=class{dueAtMs;timerLink;#e;#t;#n;#r;#o;#s;#i;constructor(e,t){let{since:r,ttlMs:o,driftMs:s}=e.grant.lease;this.#e=e,this.#t=t,this.#i=r.monotonicMs,this.dueAtMs=r.monotonicMs+Math.min(e.grant.tookMs+WR,o-s),e.context.sharedTimer.add(this)}get hasSignal(){return this.#n?.hasSignal===!0}get hasCopiedToSpares(){return this.#r!==void 0}get hasAskedAll(){return this.#r!==void 0||this.#o!==void 0}ensureNotifier(){return this.#n??=new fi(this.#e)}ensureConfirmer(){return this.#o??=new ui(this.#e,this.#t,()=>this.#a())}ensureCopier(){if(this.#r!==void 0)return this.#r;let{context:e,grant:t}=this.#e;return this.#r=new mi(this.#e),e.batchers.length>1&&this.#r.copyTo(t.listInstancesWithoutLock()),this.#r}watchSignal(){let e=this.ensureNotifier(),t=this.#e.checkHeld()&&!e.hasSignal,r=e.ensureSignal();return t&&(e.restartTimer(),this.hasAskedAll&&this.ensureConfirmer().schedulePoll()),r}callBefore(e,t){this.timerLink!==void 0&&this.#s===void 0&&this.dueAtMs<e?this.#s=t:t()}onDue(){this.#e.params.asyncContext.runInAsyncScope(()=>{this.#s?.(),this.ensureCopier(),this.#n?.isTiming!==!0&&this.ensureNotifier().restartTimer(),this.ensureConfirmer().schedulePoll()})}verify(){let e=this.#e.context.settings.world.monotonicMs();!this.#e.checkHeld()||e-this.#i<UR||(this.#i=e,this.ensureCopier(),this.ensureConfirmer().verify())}describeHolder(){let{claim:e,remainingMs:t}=this.#e.holder.deadline;return dn(e.value,t)}stop(){this.#r?.stop(),this.#o?.stop(),this.#e.context.sharedTimer.delete(this)}notify(e){this.#n?.notify(e)}#a(){return this.#n?.hasListeners===!0&&this.#e.context.restartPolicy.mode!=="nothing"||this.hasSignal}};function pi(n,e){return new Promise(t=>new Jl(n,e,t).send())}var Jl=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i;#a=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length-e.quorum.mayBeSilent,this.#i=t.askedInstances.length,this.dueAtMs=t.nowMs+O(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#c(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let{settings:e,sharedTimer:t}=this.#e,{nowMs:r,ttlMs:o}=this.#t,s=e.world.monotonicMs(),i=r+Math.min(this.#l(),o);Math.max(this.dueAtMs,s)>=i||t.isClosing?this.#m():(this.dueAtMs=Math.min(i,s+q(e,0)),t.add(this))}#l(){let{settings:e,safeguards:t}=this.#e,{isLockValid:r,nowMs:o}=this.#t,s=this.#s<=0,i=this.#u().filter(a=>a.mayAnswer());return!r||i.length<(s?this.#o:this.#s)?0:i.some(a=>a.isBusyAheadOf(o))?Number.POSITIVE_INFINITY:q(e,t.failsFast||s?0:void 0)}#c(e,t){if(this.#a)return;let r=at(e);this.#r[t]=e,this.#i--,r===this.#t.request.expectedAnswer&&this.#o--,r!==void 0&&this.#s--,(this.#o===0||!this.#d())&&this.#m()}#d(){if(this.#s>0)return this.#i>=this.#s;if(this.#i<this.#o)return!1;let{batchers:e,quorum:t}=this.#e;return this.#u().filter(o=>!o.wasUnresponsiveAt(this.#t.nowMs)).length>=this.#o||!x(t,e.filter(({health:o})=>o.isResponsive).length)}#u(){return this.#t.askedInstances.filter(t=>this.#r[t]===void 0).map(t=>this.#e.batchers[t].health)}#m(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,request:o,lock:s}=this.#t;this.#a=!0,t.delete(this);let i=[],a=0;for(let l=0;l<e.length;l++){let{name:c}=e[l].instance,d=this.#r[l];a=Math.max(a,ph(d)),d!==void 0?i.push(hh(c,d,o.expectedAnswer??1)):i.push({instance:c,kind:r.includes(l)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};var yi=class{context;grant;params;resources;value;token;holder;upkeep;sequenceNumber=nn.nextSequenceNumber();latestRound;ownerLink;#e="held";#t;#n;constructor(e,t,r){this.context=e,this.grant=t,this.params=r,this.latestRound=t,this.holder=t.createHolder(),this.resources=r.resources,this.value=t.claim.value,this.token=this.holder.token,this.upkeep=new hi(this,r.owner.watcher),r.turn.setHolder(this.upkeep),r.asyncContext.observedCall?.onGrant(this)}get state(){return this.#e}get lossRecord(){return this.#t}get isReleased(){return this.#e==="released"||this.#e==="transferred"}get remainingMs(){return this.holder.deadline.remainingMs}get mayExtend(){let{since:e,ttlMs:t}=this.holder.deadline.lease;return fe(this.grant.lease.since,e)+t+Me<this.params.maxHoldMs}get announcesLoss(){return this.upkeep.hasSignal||this.context.reporter.losses.hasListeners}checkDeadline(){let e=this.remainingMs;return e===0&&this.#e==="held"&&this.expire(),e}checkHeld(){return this.checkDeadline()>0}ensureValid(){if(!this.checkHeld())throw this.#t?.loss}askHolderToStop(e){let{loss:t}=this.#o("released",e);this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(t))}expire(){let{ttlMs:e}=this.holder.deadline.lease,t=this.mayExtend?`has expired (its TTL was ${e} ms)`:"has reached its maxHoldMs";this.#r("lost",this.#o("expired",t))}markLost(e=[]){this.#r("lost",this.#o("lost",void 0,e))}abandon(e){this.#r("abandoned",this.#o("expired",e))}markTransferred(){this.#r("transferred",this.#o("released","was transferred")),this.reportReleasePublished(0)}release(){if(!this.isReleased){let e=this.#o("released"),t=this.#e!=="held";this.#r("released",e,()=>{let r=()=>this.#s(e.lostAt,t);this.#n=Mh(this,{at:e.lostAt,hadEnded:t,run:r}),this.grant.onLockReleased()})}return this.#n??Promise.resolve({wasHeld:!1,verdicts:[]})}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}leaveLocalQueue(){this.params.turn.leave()}onPossibleGrant(e){this.#e==="released"&&this.grant.pendingReleases.releaseLateGrant(e)}#r(e,t,r){if(!Qh[this.#e].includes(e))return;let o=this.#e==="held";this.#e=e,this.#t??=t,this.holder.deadline.expire(),r?.(),o&&(this.upkeep.stop(),this.params.asyncContext.runInAsyncScope(()=>{this.upkeep.notify(t),this.params.owner.onEnd(this,t.reason),_h(this,t)}))}#o(e,t,r=[]){let o=me(this.context.settings.world);return new ci(this.resources,{reason:e,verdicts:r,lostAt:o,detail:t})}#s({monotonicMs:e},t){let{context:r,grant:o,holder:s}=this,{hasAskedAll:i,hasCopiedToSpares:a}=this.upkeep;return pi(r,{request:s.release(this.params.wasUncontended&&!a),ttlMs:s.deadline.lease.ttlMs,askedInstances:i?r.allInstances:o.askedInstances,nowMs:e,isLockValid:!t,pendingReleases:i||o.mayGrantLate?o.pendingReleases:void 0,lock:this})}};var gi=class{#e;#t=new Map;#n=[];#r=0;constructor(e){this.#e=e}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#t.get(r)??{key:r,pollerCount:0,isReplacingPoller:!1,resting:new J,graceEnds:[],graceFoundAtMs:Number.NEGATIVE_INFINITY};return this.#t.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#r<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#r++}removePoller(e){if(e.pollerCount--,this.#r--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling(e);e.isReplacingPoller=!1,e.pollerCount===0&&this.#t.delete(e.key)}}onFailure(e,t){e.graceEnds[t]=void 0}onGracePeriod(e,t,r){r!==e.graceEnds[t]&&(e.graceEnds[t]=r,e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#o(t).add(e.resting.toArray()))}onReconnect(e,t){this.#n[e]?.abandon(),this.#n[e]=void 0,this.#o(e).add(t)}#o(e){return this.#n[e]??=new ec(e,this.#e.safeguards.limits.confirmations),this.#n[e]}},ec=class{#e;#t;#n=new Set;#r=0;#o=e=>{e===this.#e&&--this.#r<=this.#t/2&&this.#s()};constructor(e,t){this.#t=t,this.#e=e}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}#s(){for(let e of this.#n){if(this.#r>=this.#t)return;this.#n.delete(e),e.confirm(this.#o)&&this.#r++}}};var Wn=class{resources;value;token;#e;#t;#n;#r=!1;constructor(e,{isNested:t=!1}={}){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t}get isGivenUp(){return this.#r||this.#e.state==="transferred"}get slot(){return this.#e.grant.claim.slot}get signal(){return this.#e.upkeep.watchSignal()}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.checkDeadline():0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.latestRound.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#s();this.#e.ensureValid()}async extend(e={}){let t=Pa(e);return this.ensureValid(),tn(this.#e,t)}release(){return this.#r=!0,this.#t?(this.#n??={wasHeld:this.#e.checkHeld(),verdicts:[]},Promise.resolve(this.#n)):this.#e.state==="abandoned"?this.#o():this.#e.release()}async transfer(e={}){if(this.#t)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");let t=Pa(e),{resources:r,value:o,token:s,slot:i,held:a}=this;if(a.grant.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");await tn(a,t),a.ensureValid(),a.markTransferred();let{prefix:l}=a.context.settings;return Hh({prefix:l,resources:r,value:o,token:s,ttlMs:a.grant.lease.ttlMs,slot:i})}async[Symbol.asyncDispose](){await this.release()}[rr](){return{...ho(this.#e),handle:this}}#o(){let e=this.#e,t=he.enclosing().map(({value:o})=>o),r=nn.listStartedAfter(e.sequenceNumber,t);return r.length===0?e.release():(Promise.all(r).then(()=>e.release()),Promise.resolve({wasHeld:!1,verdicts:[]}))}#s(){let e=this.#e.context.settings.world.nowMs();return new I({resources:this.resources,reason:"released",atMs:e})}};var ki=class{watcher;#e;#t;#n;#r=Number.NEGATIVE_INFINITY;constructor(e,t,r){this.watcher=new gi(e.context),this.#e=e,this.#t=t,this.#n=r}createLock(e,t,r){let{resources:o,options:s,asyncContext:i}=e,{turn:a,channels:l,attempts:c,waitedMs:d,wasUncontended:u}=r,{context:m}=this.#e,{maxHoldMs:f}=s,p={resources:o,channels:l,turn:a,maxHoldMs:f,wasUncontended:u,asyncContext:i,owner:this},y=new yi(m,t,p);return this.#t.addLock(y),m.reporter.grants.report(()=>{let{value:C,token:F}=y;return{kind:"grant",resources:o,value:C,token:F,attempts:c,waitedMs:d,validityMs:y.checkDeadline()}}),this.#o(t),this.#r>=t.lease.since.monotonicMs&&y.upkeep.ensureConfirmer().confirm(),s.renew&&y.upkeep.ensureNotifier().addListener(ii(y)),m.cancellations.isClosed?y.release().then(()=>Promise.reject(m.cancellations.createClosedError(o))):new Wn(y)}onEnd(e,t){let{turn:r}=e.params;this.#n.onLockEnded(e),this.#t.removeLock(e),this.#o(e.grant),(t!=="released"||!r.yieldsToOthers())&&r.leave()}onReleasePublished({params:e,grant:t},r){this.#e.releaseFeed.recordLocalRelease(e.channels,t.claim.resources,r),e.turn.leave()}onReconnect(e){this.#r=this.#e.context.settings.world.monotonicMs();let t=this.#t.listLocks().map(({upkeep:r})=>r.ensureConfirmer());this.watcher.onReconnect(e,t)}#o(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}};var bi=class{#e=new WeakMap;add(e,{permits:t=0,shared:r=!1}){this.#e.set(e.held,{outer:e,coverage:{resources:e.resources,permits:t,isShared:r}})}reenter({resources:e,options:t}){let{reentrant:r,permits:o,shared:s,ttlMs:i,minValidityMs:a,signal:l}=t,c=r?this.#t({resources:e,permits:o,isShared:s}):void 0;if(c===void 0)return;let d=new Wn(c,{isNested:!0});return c.checkDeadline()>=i-Cr(c.context,i)?Promise.resolve(d):tn(c,{ttlMs:i,minValidityMs:a,...l!==void 0&&{signal:l}}).then(()=>d)}#t(e){for(let t of he.enclosing()){let r=this.#e.get(t);if(r?.coverage.permits!==e.permits||r.outer.isGivenUp)continue;let{coverage:o}=r,s=e.resources.filter(i=>o.resources.includes(i));if(s.length!==0){if(s.length<e.resources.length)throw new RangeError(GR(s,e));if(o.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${s.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);return t.ensureValid(),t}}}};function GR(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}async function jh(n,{resources:e,isTry:t,caller:r},o){let s,i=a=>({outcome:a===void 0?"refused":"granted",token:a?.token??0,attempts:r.attempts});return await n.span({operation:"acquire",resources:e,describe:i},()=>(s=o(),t?s.catch(Qr):s)),s}var KR=8,wi=class{#e;#t;#n;#r=0;#o=0;#s=0;#i=!1;#a=!0;constructor(e,t){this.#e=e,this.#t=t}get count(){return this.#r}get hasRechecksLeft(){return this.#o>0}allowRechecks(e){this.#o=e}spendRecheck(){return this.hasRechecksLeft?(this.#o--,!0):!1}needsMoreAnswers({rivalValues:{length:e},expectsAnswer:t}){let{quorum:r,settings:o}=this.#e;return e>0&&e<=r.mayBeSilent&&t&&o.world.isManual!==!0}get retriesAtOnce(){return this.#r===1&&!this.#a}get hasWonTieBreak(){return this.#r>0&&this.#i}recordRound(e,t){let r=t.find(({kind:s})=>s==="granted"||s==="held");this.#a=tc(t,"granted")>0;let o=r?.kind==="granted"||!this.#a;this.record(this.#l(e,t),e.lastAnswerMs,o)}record(e,t,r){this.#r=e?this.#r+1:0,this.#s=t,this.#i=r}extraDelayMs(){if(this.#r===0||this.#s===0)return 0;let e=this.#e.settings.world.random(),t=this.#i?(this.#r-1)*e:1.5+this.#r*e;return Math.min(t*this.#s,$)}#l(e,t){let{quorum:r}=this.#e,[o,s]=[tc(t,"granted"),e.rivalValues];if(s.length===0)return o>0&&(tc(t,"lost")>0||x(r,o)&&!e.round.hasExceededBudget);let i=!un({reason:"refused",verdicts:t,quorum:r.votes});return o===0&&(s.length>r.mayBeSilent||i)?!1:!nc(r,s)&&!this.#c(e)}#c({rivalValues:e,lastAnswerMs:t}){let{settings:r}=this.#e,o=r.world.monotonicMs(),s=e.map(a=>{let{firstAtMs:l=o,count:c=0}=this.#n?.get(a)??{};return[a,{firstAtMs:l,count:c+1}]});this.#n=new Map(s);let i=r.spareAfterMs+O(r,this.#t)+2*t;return s.some(([,{firstAtMs:a,count:l}])=>o-a>i||l>=KR)}};function nc(n,e){return e.some(t=>x(n,e.filter(r=>r===t).length))}function tc(n,e){return n.filter(t=>t.kind===e).length}var Yh=12,$R=10,Xh=3e4,vi=class{services;context;resources;keys;options;cancellation;splitVotes;attempts=0;unavailableReason="queued";#e;#t;#n;#r;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal,t.resources),this.splitVotes=new wi(this.context,t.options.ttlMs),this.#e=t.isCampaign??!1,this.#t=r??this.#i()}get waitedMs(){return this.#i()-this.#t}get verdicts(){return this.unavailableReason==="behind"?[]:this.#n?.verdicts??[]}isRefusedWithoutHolder(e){let t=this.unavailableReason==="refused"?this.#n?.rivalValues??[]:[],r=t.filter(o=>o!==""&&o!==e);return t.length>0&&!nc(this.context.quorum,r)}get mustRepeatSplitVote(){let{count:e}=this.splitVotes;return this.options.waitMs===0&&e>0&&e<=Yh}remainingWaitMs(){if(Y(this.context))return 0;let{waitMs:e,waitsOutGrace:t}=this.options,r=t?this.services.graceEndsAtMs-this.#t:0;return this.#t+Math.min(Math.max(r,0),Xh+e)+e-this.#i()}remainingReplyWaitMs(e){let t=e===void 0?0:this.#i()-e,r=this.options.awaitsSlowReplies?void 0:this.remainingWaitMs()+t;return q(this.context.settings,r)-t}timeUntilDeadlineMs(e=this.#n?.lease.since.monotonicMs){let t=Math.max(this.remainingReplyWaitMs(e),this.remainingWaitMs());return t<zt?0:t}async sleep(e,t){await E(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;if(this.splitVotes.retriesAtOnce)return 0;let t=this.splitVotes.count||this.attempts;return Rn(this.options.retry,t,()=>e.random())+this.splitVotes.extraDelayMs()}async pause({waker:e,expiriesMs:t,maxMs:r=$,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=Pe(this.verdicts,i),l=t??(a>0?[a]:void 0),c=l===void 0?(this.splitVotes.count===0?o:void 0)??this.backoffMs():Math.min(...l,r)+s.world.random()*$R;await this.sleep(Math.min(c,this.remainingWaitMs()),e),a>0&&await this.services.outage.untilGracePoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(e){await this.services.outage.untilReconnected(this,()=>this.#s(this.#i(),e())),this.cancellation.throwIfCancelled()}recordRound(e){let t=e.isWon?[]:e.verdicts;if(this.#n=e,this.services.outage.recordAttempt(t),e.reportRound(this.resources,++this.attempts),e.isWon)return;let r=s=>t.some(i=>i.kind===s);this.unavailableReason=e.round.hasExceededBudget&&!r("held")?"too-late":"refused",this.splitVotes.recordRound(e,t);let o=Pe(t,this.context.quorum);o>0&&o<=Xh&&(this.services.graceEndsAtMs=this.#i()+o),!this.cancellation.isCancelled&&this.remainingWaitMs()>0&&this.#s(e.lease.since.monotonicMs)}forgetRound(){this.#n=void 0,this.unavailableReason="queued"}describeHolder(){return this.#n?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#n?.isWon))return un({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:e}createError(e){let{context:t,resources:r,attempts:o}=this,s=Y(t),i=e?.outage,a=i??this.#n?.verdicts??[],l={reason:s||i!==void 0?"refused":this.unavailableReason,verdicts:s?Is(t,a):a,quorum:t.quorum.votes,isSplit:this.splitVotes.count>Yh&&this.options.waitMs===0},c=e?.holder??this.describeHolder(),d=un(l)?{advice:this.#o(c)?[Rh]:[]}:{advice:Sh(l.verdicts,t,t.batchers.map(({instance:u})=>u)),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)};return new T({...l,resources:r,attempts:o,holder:c,...d})}leaveNothingBehind(){let e=this.attempts===1&&!this.verdicts.some(({kind:t})=>t==="granted");this.options.waitMs===0&&e&&!this.cancellation.isCancelled||(this.#n?.isWon===!1&&this.#n.cancel(),it(this.context))}reportRefusal(e){this.#e&&e instanceof T&&e.isContention||this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,reason:e instanceof T&&!e.isClosing?e.reason:"aborted",attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof T?e.verdicts:this.#n?.verdicts??[]}))}#o(e){return!this.options.reentrant||this.unavailableReason==="queued"||e===void 0?!1:Tc(e,this.context.settings.processLabel)}#s(e,t){let r=this.unavailableReason==="too-late"?this.verdicts:t?.outage??this.describeOutage();r===void 0?this.#r=void 0:this.services.outage.warnIfLong(this.#r??=e,r,()=>this.createError(t))}#i(){return this.context.settings.world.monotonicMs()}};var Ri=class{context;registry;reentrantLocks=new bi;#e;#t;#n;#r=new oi;constructor(e,t,r){this.context=e.context,this.registry=new ki(e,t,r),this.#e=e,this.#t=t,this.#n=r}acquireValidated(e){return new Promise(t=>this.acquire(e,t))}acquire(e,t){let{throttle:r,cancellations:o,settings:s}=this.context;if(this.#n.assertAdmitted(e.resources),e.asyncContext.observedCall?.defer(this,e,t))return;if(!r.isFull){this.#o(e,t);return}let{waitMs:i,awaitsSlowReplies:a,waitsOutGrace:l,signal:c}=e.options,d=o.forSignal(c,e.resources),u=!a&&!l,m=u?{...e,calledAtMs:s.world.monotonicMs()}:e,f=()=>{d.throwIfCancelled(),this.#o(m,t)};this.#t.addAcquisition(),r.whenEntered(d,u?i:void 0).then(f).catch(p=>t(Promise.reject(p))).then(()=>{r.leave(),this.#t.removeAcquisition()})}runGeneralPath(e,t){let{resources:r,isTry:o=!1,calledAtMs:s=t?.lost?.lease.since.monotonicMs}=e,i=new vi(this.#e,e,s),a=async()=>{this.#t.addAcquisition();try{let c=this.#r.create(i,e,t?.turn),d=await Gh(i,c,t?.lost),[{attempts:u,waitedMs:m},{turn:f,channels:p}]=[i,c],y=t!==void 0&&u===1;return this.registry.createLock(e,d,{turn:f,channels:p,attempts:u,waitedMs:m,wasUncontended:y})}finally{this.#t.removeAcquisition()}},{reporter:l}=this.context;return l.hasSpans?jh(l,{resources:r,isTry:o,caller:i},a):a()}#o(e,t){let r=Kh(this.#e,e),{rounds:o,grants:s}=this.context.reporter;if(r===void 0||o.hasListeners||s.hasListeners){t(this.reentrantLocks.reenter(e)??this.runGeneralPath(e,r&&{turn:r}));return}let i=$h(this.context,e);this.#t.addAcquisition(),i.start(()=>{if(i.isWon){i.reportRound(e.resources,1);let a=[e.keys[0].channel],l={turn:r,channels:a,attempts:1,waitedMs:i.tookMs,wasUncontended:!0};t(this.registry.createLock(e,i,l)),this.#t.removeAcquisition()}else t(Promise.resolve().then(()=>this.runGeneralPath(e,{turn:r,lost:i}))),Promise.resolve().then(()=>this.#t.removeAcquisition())})}};var Si=class{#e=0;#t=new J;#n=new J;#r=new Set;#o=[];get acquisitionCount(){return this.#e}get lockCount(){return this.#t.size}get callbackCount(){return this.#n.size}listLocks(){return this.#t.toArray()}listLocksOfCallbacks(){return this.#n.toArray().map(({held:e})=>e)}addAcquisition(){this.#e++}removeAcquisition(){this.#e--,this.#s()}addLock(e){e.ownerLink=this.#t.add(e)}removeLock(e){e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#s()}addCallback(e){return this.#n.add({held:e,sequenceNumber:nn.nextSequenceNumber(),result:void 0})}abandonCallbacks(){for(let{held:e,sequenceNumber:t,result:r}of this.#n.toArray())r!==void 0&&nn.add(t,e.value,r)}removeCallback(e){this.#r.delete(e.value),this.#n.remove(e),this.#s()}markAsClosing(e){let t=this.#n.toArray().filter(({held:r})=>e.includes(r));for(let r of t)this.#r.add(r);return t.length>0}areAllCallbacksClosing(){return this.#r.size===this.#n.size}hasLockWithoutCallback(){if(this.#t.size>this.#n.size)return!0;let e=new Set(this.listLocksOfCallbacks());return this.listLocks().some(t=>!e.has(t))}until(e){let t=new we;return this.#o.push({isMet:e,latch:t}),this.#s(),t.whenOpen}#s(){for(let{isMet:e,latch:t}of this.#o)e()&&t.open()}};var Ei=class{#e;#t=new we;constructor(e,t,r){this.#e=e,this.shortenTo(t),r.then(()=>this.#t.open())}get whenFinished(){return this.#t.whenOpen}shortenTo(e){E(this.#e,e,void 0,ve(this.whenFinished)).then(()=>this.#t.open())}};var zh=1e4,rc=5,Ci=class{elections=new Set;#e;#t;#n={kind:"open"};#r={};#o=zh;#s;#i=[];constructor(e,t){this.#e=e,this.#t=t}get isDraining(){return this.#r.drainMs!==void 0}assertAdmitted(e){if(this.isDraining&&he.enclosing().length===0)throw this.createRefusal(e)}createRefusal(e){let t=this.#e.context.quorum.votes;return new T({resources:e,reason:"refused",verdicts:[],quorum:t,attempts:0,isClosing:!0})}onLockEnded(e){this.#n.kind!=="open"&&this.#i.push(e)}async close(e){if(this.#n.kind==="open"){this.#r=e,this.#o=e.timeoutMs??zh;let t=r=>{};this.#s=new Promise(r=>t=r),t(this.#l(e))}else this.#a(e);if(!this.#t.markAsClosing(he.enclosing()))return this.#s;await Promise.race([this.#s,this.#t.until(()=>this.#h())])}#a({drainMs:e,timeoutMs:t=Number.POSITIVE_INFINITY}){let r=this.#n;if(r.kind==="draining"){this.#o=Math.min(this.#o,t),e!==void 0&&r.limit.shortenTo(e);return}let o=(e??0)+t;r.kind!=="stopping"||o>=this.#o||(e!==void 0&&(this.#r={...this.#r,drainMs:e}),r.limit.shortenTo(o))}async#l({drainMs:e}){e!==void 0&&await this.#c(e);let t=this.#d();this.#f&&await t,await this.#u(),this.#n={kind:"closed"}}#c(e){let t=this.#p(e,()=>this.#t.acquisitionCount===0&&!this.#f);this.#n={kind:"draining",limit:t};for(let r of[...this.elections])r();return t.whenFinished}#d(){let{context:e,recovery:t}=this.#e,r=this.#p(this.#o,()=>!this.#f);if(this.#n={kind:"stopping",limit:r},e.cancellations.close(this.isDraining?o=>this.createRefusal(o):void 0),e.sharedTimer.cancelAll(),t.close(),this.#f)for(let o of this.#t.listLocks())o.askHolderToStop("is about to be released: close() was called");return r.whenFinished}async#u(){this.#n={kind:"releasing"},this.#e.context.renewalCancellations.close(),this.isDraining&&this.#t.abandonCallbacks(),this.#k();let e=[...this.#t.listLocks(),...this.#i];await Promise.all(e.filter(t=>t.isReleased||!this.isDraining).map(t=>t.release())),await this.#g()}get#m(){return this.isDraining||this.#r.waitForLocks===!0}get#f(){return this.#t.callbackCount>0||this.#m&&this.#t.lockCount>0}#h(){return this.#t.areAllCallbacksClosing()&&!(this.#m&&this.#t.hasLockWithoutCallback())}#k(){let t=(this.#m?this.#t.listLocks():this.#t.listLocksOfCallbacks()).filter(i=>i.checkHeld());if(t.length===0)return;let r=[...new Set(t.flatMap(({resources:i})=>i))],o=r.length>rc?` and ${r.length-rc} more`:"",s=this.isDraining?"The lock is left to expire. Exit now, or another process may start the same work beside it.":"The lock is released, so another process may start the same work beside it. Use close({ drainMs }) instead.";if(Re(this.#e.context.settings.world)||ue("TIDELOCK_SHUTDOWN",`close() timed out while work was still running under the lock on ${r.slice(0,rc).join(", ")}${o}. ${s}`),this.isDraining)for(let i of t)i.checkHeld()&&i.abandon("was left to expire: close() timed out")}async#g(){let{context:e,cleanUps:t,recovery:r,releaseFeed:o}=this.#e,{sharedTimer:s,endOfTick:i,endOfTurn:a,batchers:l,settings:c}=e,d=t.size>0?O(c,c.ttlMs):0;await E(c.world,d,void 0,ve(Promise.all(t))),o.close(),s.fireAll(),await Promise.all([i.whenDrained(),a.whenDrained()]),r.stopRequests(),await Promise.all(l.map(u=>u.close())),s.stopIfIdle()}#p(e,t){return new Ei(this.#e.context.settings.world,e,this.#t.until(t))}};function oc(n){return n+99*Math.max(0,n-17e11)}function Zh(n,e){if(n.every(rn))return QR(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[jR(n,o,r.marker)??YR(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=XR(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,oc(i)),untilMs:i}]})}function rn(n){return n.kind==="amnesiac"}function QR(n,e){if(!sc(n,e))return[];let t=n.map(({marker:o})=>o),r=oc(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function sc(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&rn(o)&&o.marker===t})}function jR(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function YR(n,e){return{instance:n,step:"quarantine",durationMs:e}}function XR(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=mt(e.quorum)||t("voting")+t("unrecovered")>=e.quorum.votes?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function Jh(n){switch(n.step){case"bootstrap":return[n.step,String(n.initialCounter),n.markers.join(" ")];case"quarantine":return[n.step,"0",String(n.durationMs)];case"recover":return[n.step,String(n.initialCounter),String(n.untilMs)]}}function ic(n){if(k(n))return{kind:"silent",error:n.message};if(!Array.isArray(n))return{kind:"silent"};let[e,t]=[B(n[1]),B(n[2])];switch(M(n[0])){case"voting":return Number.isFinite(e)?{kind:"voting",high:e,bootstrapMarkers:n.slice(2).map(r=>M(r)??"")}:{kind:"silent"};case"amnesiac":return Number.isFinite(e)?{kind:"amnesiac",nowMs:e,marker:M(n[2])??""}:{kind:"silent"};case"quarantined":return{kind:"quarantined",remainingMs:e,high:t};case"unrecovered":return Number.isFinite(e+t)?{kind:"unrecovered",untilMs:e,high:t}:{kind:"silent"};default:return{kind:"silent"}}}var ep=250,tp=9,xi=class{#e;#t=new Map;#n=new Set;#r=!1;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(zR))return np;let s=this.#s(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?np:(s.runningRecovery=this.#i(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#s(e),s=`no answer within ${q(r,0)} ms`,i=o.some(rn)&&o.every(l=>rn(l)||l.kind==="silent"),a=o.flatMap((l,c)=>{if(l.kind!=="silent")return[];let{instance:d}=t[c];return[`${d.name}: ${d.connectionError?.()?.message??l.error??s}`]});return i?a:[]}rejoinAfter(e,t){let{settings:r,batchers:o,cancellations:s}=this.#e;if(o.length===1||s.isClosed)return;let i=this.#s(e),a=async()=>{i.graceEndTimer=void 0;let l=await this.#a(i,e);this.#o(e,l),await this.recover(l,e)};i.graceEndTimer??=r.world.setTimer(()=>{a()},t+ep*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:l})=>l))return;let i=s.restartRecordKeyFor(""),a=[o.world.randomName(tp)];s.send({script:"inspect",keys:[],args:a,firstKey:i},l=>{let c=ic(l);rn(c)&&this.recover([c],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}stopRequests(){this.#r=!0;for(let e of this.#n)e()}#o(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.rejoinAfter(e,Math.min(...r))}#s(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#i(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,l=await this.#a(e,r);l.every(rn)&&!sc(l,a)&&(a=l,l=await this.#a(e,r));let c=Zh(l,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:f=>{let p=t[f];return p?.kind==="unrecovered"?p.untilMs:void 0}});await Promise.all(c.map(f=>this.#l(f.instance,r,"admit",Jh(f)))),c.some(({step:f})=>f==="quarantine")&&this.rejoinAfter(r,s.graceMs);let u=l.some(({kind:f},p)=>f==="voting"&&a[p]?.kind==="amnesiac")||c.some(({step:f})=>f!=="quarantine"),m=ep*(.5+i.world.random());return e.nextReadAtMs=u?0:i.world.monotonicMs()+m,u}async#a(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(tp),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},l=r.map(async(d,u)=>{let m=ic(await this.#l(u,t,"inspect",[`${s}.${u}`]));i[u]=m,m.kind==="voting"&&a()}),c;return await new Promise(d=>{let u=O(o,o.maxTtlMs);a=()=>{c??=o.world.setTimer(()=>d(void 0),u,{keepsAlive:!0})},Promise.all(l).then(d)}),a=()=>{},c?.cancel(),e.lastStates=i.map((d,u)=>{let m=e.lastStates[u];return d.kind==="silent"&&m!==void 0&&m.kind!=="silent"?m:d}),[...i]}#l(e,t,r,o){let{batchers:s,settings:i}=this.#e;if(this.#r)return Promise.resolve(void 0);let a=s[e],l={script:r,keys:[],args:o,firstKey:a.restartRecordKeyFor(t)};return new Promise(c=>{let u=a.instance.connectionError?.()!==void 0?O(i,i.maxTtlMs):q(i,0),m=p=>{f.cancel(),this.#n.delete(m),c(p)},f=i.world.setTimer(()=>m(),u,{keepsAlive:!0});this.#n.add(m),a.send(l,m)})}};function zR({kind:n}){return n==="amnesiac"||n==="unrecovered"}var np=Promise.resolve(!1);var ZR=100,rp=1e4,JR=4e4,Ti=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;#o;constructor(e){this.#e=e}async untilReconnected(e,t){let{cancellation:r}=e;for(;Nt(this.#e)&&e.remainingWaitMs()>0&&!r.isCancelled;){t?.();for(let o of this.#e.batchers)o.probeWhileReconnecting();await this.#s(Math.min(e.remainingWaitMs(),$),r)}}async untilGracePoll(e){let{cancellation:t}=e;for(;e.remainingWaitMs()>0&&!t.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=ZR){this.#r=r;return}await this.#s(Math.min(e.remainingWaitMs(),this.#n-r,$),t)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:Pe(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}warnIfLong(e,t,r){let{quorum:o,settings:s}=this.#e,i=s.world.monotonicMs(),a=this.#o!==void 0&&e<=this.#o+rp,l=ct(t,o)>0?JR:rp;if(!a&&i-e<l||(this.#o=i,a||Re(s.world)))return;let c=Math.round((i-e)/1e3);ue("TIDELOCK_OUTAGE",`A lock call is still waiting for Redis after ${c} s: ${r().message}`)}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#s(e,t){return E(this.#e.settings.world,e,t,this)}};var Mi=class{#e;#t;#n;#r=new Set;#o=new Map;#s=new Set;#i;totalListenersAdded=0;#a=!1;constructor(e,t,r){this.#i=r,this.#t=e,this.#n=t,this.#e=e.batchers.map(o=>this.#c(o,0))}whenReady(e){let t=this.#e,r=new Promise(o=>{for(let s of t)s.then(()=>this.isOpen&&o())});return Promise.race([Promise.all(t),Promise.all([r,...e.map(o=>t[o])])])}get isOpen(){return this.#o.size>=this.#t.quorum.votes}isConfirmedBy(e){return this.#o.has(e)}get hasListeners(){return this.#r.size>0}add(e){this.totalListenersAdded++,this.#r.add(e)}remove(e){this.#r.delete(e)}#l(e,t){this.#r.size===0&&this.#i?.(e,t,this.#n);for(let r of this.#r)r.onMessage(e,t,this.#n)}close(){this.#a=!0;for(let e of this.#s)e.cancel();for(let e of this.#o.values())e();this.#o.clear()}async#c(e,t){let[r,o]=[!1,!1],s=this.#t.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#o.delete(s)&&this.#d(e,0))},a=await e.subscribe(this.#n,l=>this.#l(l,s),i);if(this.#a)return a?.();if(a===void 0||o)return this.#d(e,t+1);if(r=!0,this.#o.set(s,a),t>0)for(let l of this.#r)l.onMissedMessages()}#d(e,t){if(this.#a||e.instance.subscribe===void 0)return;let{world:r}=this.#t.settings,o=Math.min(100*2**Math.min(t,10),5e3),s=r.setTimer(()=>{this.#s.delete(s),this.#c(e,Math.max(t,1))},o*(.5+r.random()/2));this.#s.add(s)}};var op=5e3,eS=3,tS=256,nS=6e4,rS=500,_i=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return this.#t.get(e)?.isOpen??!1}has(e){return this.#t.has(e)}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+eS-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async(a,l=[])=>{if(i())return;let c=Math.min(O(o,a),q(o,0));await E(o.world,c,void 0,ve(Promise.all(s.map(d=>d.whenReady(l)))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{z(r,"held")&&r.includes("unheard")&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=tS&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#l(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let l=o>s+i+op?rS:Math.min(2*i,nS);this.#o.set(e,{atMs:o,pauseMs:l}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new Mi(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#l(e):this.#a(e)},op);this.#n.set(e,o)}#l(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var oS=1024,Oi=class{#e;#t=new Map;#n=0;constructor(e=oS){this.#e=e}add(e,t){if(this.#t.set(Gr(t),e),this.#t.size<=this.#e)return;let[r=0]=this.#t.keys();this.#t.delete(r),this.#n=Math.max(this.#n,r)}delete(e){this.#t.delete(Gr(e))}mayContain(e,t){let r=Gr(t);return r<=this.#n||this.#t.get(r)===e}};var Vt=class{context;work=new Si;shutdown;#e;#t;#n=()=>{let{cancellations:e}=this.context;e.hasWaitingCalls&&Y(this.context)&&e.interrupt()};constructor(e,t={},r={},o={naming:"prefixed"}){let s=ih(e,t,r,{layout:o,onReconnect:i=>this.#o(i),onGracePeriod:(i,a)=>this.#e.recovery.rejoinAfter(i,a),isInUse:()=>this.#s(),onReachable:()=>this.#e.outage.wakeAll()});this.context=s;for(let i of e)i.onClosed?.(this.#n);this.#e={context:s,clientId:s.values.clientId,recovery:new xi(s),releaseFeed:new _i(s),localQueue:new Gs,outage:new Ti(s),onOrphanedGrant:(i,a,l)=>this.#i(i,a,l),unreleasedLocks:new Oi,cleanUps:new Set,olderClientSeenAtMs:Number.NEGATIVE_INFINITY,graceEndsAtMs:Number.NEGATIVE_INFINITY},this.shutdown=new Ci(this.#e,this.work),this.#t=new Ri(this.#e,this.work,this.shutdown)}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters(this.work.lockCount)}findHeld(e){return this.work.listLocks().find(t=>t.value===e)}acquire(e,t={}){return new Promise(r=>this.#t.acquire(en(this.context,e,t),r))}acquireValidated(e){return this.#t.acquireValidated(e)}async tryAcquire(e,t={}){let r={...en(this.context,e,{...t,waitMs:0}),isTry:!0};return this.acquireValidated(r).catch(Qr)}async using(e,t,r){return await this.#r(await this.acquire(e,t),t,Hn(r))}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#r(o,t,Hn(r))}}async campaign(e,t,r){let o={...en(this.context,e,t),isTry:!0,isCampaign:!0};return this.#r(await this.acquireValidated(o),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=Wh(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=en(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:l,slot:c}=o;this.shutdown.assertAdmitted(l);let d=c===void 0?i.keys:[ze(a,l[0],c)];return this.#t.runGeneralPath({...i,keys:d,transferTicket:o})}async usingAdopted(e,t,r){return this.#r(await this.adopt(e,{...t,renew:!1}),{renew:!1},Hn(r))}close(e={}){return this.shutdown.close(e)}async#r(e,t,r){let{renew:o}=this.context.settings,{held:s}=e;t.reentrant===!0&&!e.isNested&&this.#t.reentrantLocks.add(e,t);let i=this.work.addCallback(s),a=(t.renew??o)&&!e.isNested?void 0:ii(s);try{return await Lh(e,()=>i.value.result=r(e))}finally{a?.();try{s.state!=="abandoned"&&await(e.isNested?e:s).release()}finally{this.work.removeCallback(i)}}}#o(e){this.#t.registry.onReconnect(e),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e),this.context.overlapCheck?.onReconnect()}#s(){let{cancellations:e,sharedTimer:t}=this.context;return this.work.lockCount>0||e.hasWaitingCalls||t.hasOperations}#i(e,t,r){let o=pt(t)?.value;o===void 0||this.#e.unreleasedLocks.mayContain(e.lock,o)||qt(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}};var iS=256,Lr=class{#e;#t;#n=new sS;#r=new Map;#o={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0};#s;constructor(e,t){this.#e=e,this.#t=t}get quorum(){return Qn(this.#e.length,this.#t.tolerate,this.#t.quorum)}get instances(){return this.#e.map(({name:e})=>e)}get counters(){let e={...this.#o};for(let{counters:t}of this.#r.keys())sp(e,t);return e}run(e){let t=this.#n.getStore();if(t!==void 0)return e(t);this.#i();let r=new Vt(this.#e,this.#t);this.#s!==void 0&&r.close(this.#s);let o=this.#n.run(r,e,r);return this.#r.set(r,"running"),o instanceof Promise?o.finally(()=>this.#r.has(r)&&this.#r.set(r,"finished")):o}async close(e){this.#s??=e,this.#i(),await Promise.all([...this.#r.keys()].map(t=>t.close(e)))}#i(){for(let[e,t]of this.#r){let{counters:r}=e;(t==="running"||r.held>0)&&this.#r.size<iS||(this.#r.delete(e),sp(this.#o,{...r,held:0}))}}};function sp(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var ac=["ttlMs","label","maxHoldMs","signal"],lc=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(To)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=xd(t).world??mm(t.clock)??os(e),o=rs(e).map((i,a)=>t.clock===void 0||i===e[a]?i:fm(i,t.clock,e.length)),s=be()?Lr:Vt;this.#e=new s(o,r===void 0?t:{...t,world:r})}#t(e){return this.#e instanceof Lr?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,...t){try{return this.#t(r=>r.acquire(e,dr(xn.acquire,t,r.context.settings)))}catch(r){return Promise.reject(r)}}async tryAcquire(e,...t){return this.#t(r=>r.tryAcquire(e,dr(xn.tryAcquire,t,r.context.settings)))}async using(e,...t){let r=Pr("using",t.pop());return await this.#t(o=>o.using(e,dr(xn.using,t,o.context.settings),r))}async tryUsing(e,...t){let r=Pr("tryUsing",t.pop());return this.#t(o=>{let s=dr(xn.tryUsing,t,o.context.settings);return o.tryUsing(e,s,r)})}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return bt(t,["periodMs","waitMs",...ac],"runOnce"),this.#t(o=>Dh(o,Ai(e),t,Pr("runOnce",r)))}elect(e,t,r={}){return bt(r,["onError",...ac],"elect"),this.#t(o=>new li(o,Ai(e),Pr("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:bt(r,["waitMs","renew",...ac],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.adopt(e,s)):(La(xn.adopt,s),this.#t(a=>a.usingAdopted(e,s,Pr("adopt",i))))}async inspect(e,t={}){return this.#t(r=>Ph(r,Ai(e),bt(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Ih(r,Ai(e),bt(t,["token","slot"],"forceRelease")))}async close(e){Td(e);let{drainMs:t,timeoutMs:r,waitForLocks:o}=e??{};await this.#e.close({...t!==void 0&&{drainMs:P("drainMs",t,0,te)},...r!==void 0&&{timeoutMs:P("timeoutMs",r,0,te)},waitForLocks:o===!0})}[lr](e){return this.#t(t=>e(hd(t)))}async[Symbol.asyncDispose](){await this.close()}};function aS(n,e={}){return new ls(n,e)}function Pr(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function Ai(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}var mc={};Rp(mc,{ExecutionError:()=>Ie,LockError:()=>Li,ResourceLockedError:()=>Un,UnconfirmedReleaseError:()=>on,createAlreadyExpiredError:()=>qr,createNoQuorumError:()=>Nr,describeGrace:()=>uc,statsOf:()=>Vr,toLockError:()=>dc});var ap=Symbol.for("nodejs.util.inspect.custom"),ip="[Redis client]",lS={value(){return this instanceof Map?Array.from(this.values(),n=>[ip,n]):Array.from(this,()=>ip)}};function cc(n){return Object.defineProperty(n,ap,lS)}function Ir(n,e,{enumerable:t}){let r=Reflect.get(n,e);Object.defineProperty(n,e,{enumerable:t,get:()=>r,set:o=>{r=o}})}var cS={value(){return{...this}}};function lp(n){for(let e of["votesFor","votesAgainst"])cc(n[e]),Ir(n,e,{enumerable:!0});return Object.defineProperty(n,ap,cS)}var Un=class n extends Error{static{ke(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},Ie=class n extends Error{static{ke(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t,Ir(this,"attempts",{enumerable:!0})}},Li=class n extends Error{static{ke(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},on=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedRelease"}},dS="The operation was unable to achieve a quorum during its retry window.",cp=new WeakMap;function Nr(n,e,t=""){let r=new Ie(dS+t,n.map(o=>Promise.resolve(o)),e===void 0?void 0:{cause:e});return t!==""&&cp.set(r,t),r}function dc(n,e){return new Li(e+(cp.get(n)??""),n.attempts.length,{cause:n})}function uc(n,e){let t=Pe(n,e.quorum);if(t===0)return"";let r=$l(n,t);return r!==void 0?` ${r}.`:` Redis has restarted or failed over, and grants no locks during a grace period, for ${Math.ceil(t/1e3)} s more. ${Ql(e)}.`}function qr(n){return new Ie("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function Vr(n,e,t){let r=new Set,o=new Map;for(let s=0;s<e.length;s++){let i=e[s],a=n[s],l=uS(i,t);l!==void 0?o.set(a,l):(i.kind==="granted"||i.kind==="released")&&r.add(a)}return lp({membershipSize:n.length,quorumSize:Math.floor(n.length/2)+1,votesFor:r,votesAgainst:o})}function uS(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new Un(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${jn(n)}`)}}var fc=Symbol("viewLock"),Pi=class{expiration;#e;#t;#n;constructor(e,t){this.expiration=Math.floor(e.holder.deadline.expiresAtMs),this.#e=e,this.#t=t}get heldLock(){return this.#e}get attempts(){return this.#n??=this.#t()}},Ne=Symbol("grant"),ce=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new Ft(e,t,r,o,s);if(a===void 0){this.token=sn(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[Ne]=a,Object.defineProperty(this,"attempts",mS),Object.defineProperty(this,"expiration",fS)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}[rr](){return this.redlock?.[fc]?.(Fr(this)?Ii(this.redlock,this):this)}},mS={enumerable:!0,configurable:!0,get(){return this[Ne].attempts}},fS={enumerable:!0,configurable:!0,get(){let n=this[Ne],e=n.heldLock.checkDeadline(),t=n.heldLock.context.settings.world.nowMs();return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[Ne].expiration=n}};function sn(n){let[,e,t]=/^(.+@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var Ft=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new ce(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return hc(this.redlock,this,e,t)}};Object.setPrototypeOf(Ft.prototype,ce.prototype);function Fr(n){return"resource"in n&&!("resources"in n)}function Ii(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof ce&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new ce(n,s,r,[],o)}function hc(n,e,t,r){let o=`resource "${e.resource}"`,s=Ni(n.extend(Ii(n,e),Number(t)),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return Dr(s.then(i),r)}function Ni(n,e){return n.catch(t=>{throw t instanceof Ie?dc(t,e(t.attempts.length)):t})}function Dr(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}import{EventEmitter as PS}from"node:events";var dp=6e4,pS=1e3,qi=class{#e;#t;#n;#r;#o=_r;constructor({context:e,outage:t},r){let o=Math.max(...e.batchers.map(({instance:s})=>s.maxQueueMs?.()??dp));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(o&&o*r,dp)}covers(e){let t=ct(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=ct(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),pS);t<=_r&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await E(this.#n,r+_r*this.#n.random(),o);let s=()=>Y(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingWaitMs:s})}};var yS=["restart","quarantineNewServers","maxTtlMs","tolerate","waitForDisk"],gS=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500});function up(n){let{tidelockPrefix:e}=n??{};e!==void 0&&er("tidelockPrefix",e);let t={...Gn(gS,n),...e!==void 0&&{tidelockPrefix:e}},r=n?.db;return r===void 0?t:{...t,db:Number.isInteger(r)&&r>=0&&r<=15?r:0}}function Gn(n,e){if(e==null||e===n)return n;let t=(o,s)=>typeof o=="number"?o:s,{label:r=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:t(e.retryDelay,n.retryDelay),retryJitter:t(e.retryJitter,n.retryJitter),automaticExtensionThreshold:t(e.automaticExtensionThreshold,n.automaticExtensionThreshold),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...Vi(n),...Vi(e),...typeof r=="string"&&{label:r}}}function Vi(n){let e={};for(let t of yS)n[t]!==void 0&&(e[t]=n[t]);return e}function mp(n,e){return n.driftFactor===e.driftFactor&&n.db===e.db&&n.tidelockPrefix===e.tidelockPrefix&&n.restart===e.restart&&n.quarantineNewServers===e.quarantineNewServers&&n.maxTtlMs===e.maxTtlMs&&n.waitForDisk===e.waitForDisk&&(n.tolerate?.dataLoss??n.tolerate?.amnesia)===(e.tolerate?.dataLoss??e.tolerate?.amnesia)}function Dt({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function fp({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function hp({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var kS=10,Fi=class extends J{},Di=class{#e;#t;#n;#r;#o;#s;#i=[];#a;#l=!1;#c=0;#d=0;#u=0;#m=0;#f;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(Bi(e,this.#r),this.#s.length===0)return this.#L("",e,t);if(this.#t.isCrossSlot(this.#s))throw Nr([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=Dt(this.#r);this.#m=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#h();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.leaveLocalQueue();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#l&&this.#S(Math.min(this.#R(),r)),i.grant.hasRefusal&&this.#P(i),this.#M(i,t)}catch(i){if(!(i instanceof T))throw i;let a=await this.#k(i,s,o);if(a===void 0)throw await this.#b(i,e);s=a}}async#h(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#f=void 0,this.#m=this.#n.monotonicMs();return}this.onRefusal(e);let[t,{votes:r}]=[this.#s,this.#t.locks.quorum];throw new T({resources:t,reason:"refused",verdicts:e,quorum:r,attempts:1})}async#k(e,t,r){if(this.#p)return;if(this.#E(e.verdicts))return await this.#f?.untilNextAttempt(e.verdicts),this.#m=this.#n.monotonicMs(),r;let o=Dt(this.#r);if(e.isContention){let s=Math.max(this.#m,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>zt&&this.#c<=o?s:t===0?void 0:0}if(this.#g(e.verdicts)&&this.#u++<kS&&(this.#f=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#m=this.#n.monotonicMs(),r;if(!(this.#c>o||++this.#d>o))return t===0&&await this.#y(),0}#g(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&r+t("granted","released")>=this.#t.locks.quorum.votes}get#p(){return Y(this.#t.locks.context)}async#y(){this.#p||await E(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#b(e,t){this.#S(Dt(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=uc(e.verdicts,this.#t.locks.context);return Nr(this.#i,e,r)}#E(e){let{context:t}=this.#t.locks;return ct(e,t.quorum)===0?!1:(this.#f??=new qi(this.#t.locks,Dt(this.#r)+1),this.#f.covers(e))}get meanDelayMs(){return hp(this.#r)}delayMs(){return fp(this.#r,this.#n.random())}onRefusal(e){if(this.#l=this.#E(e),this.#l){this.#m=this.#n.monotonicMs();return}this.#g(e)||this.#c++,this.#a=this.#_(e),this.#S(Math.min(this.#R(),Dt(this.#r)))}#R(){let e=Math.floor((this.#n.monotonicMs()-this.#m)/this.meanDelayMs);return this.#a===void 0?e:e+1}#S(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#a??this.#w();for(;this.#i.length<e;)this.#i.push(t)}#w(){let{clients:e,locks:t}=this.#t,r=t.instances.map(o=>({instance:o,kind:"lost"}));return Vr(e,r,this.#s.length)}async extend(e,t){Bi(t,this.#r);let r=this.#x(e);for(let o=Dt(this.#r);;){if(e.expiration<this.#n.nowMs())throw qr(r?.lossRecord?.loss);try{let s=this.#T(e,r,t);it(this.#t.locks.context);let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof T||s instanceof I))throw s;if(this.#A(s.verdicts),this.#g(s.verdicts)||o--,s instanceof I||o<0||this.#p)throw this.#O(s);await this.#y()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#x(e),s=o!==void 0&&!o.isReleased,i=s?o.holder.deadline.expiresAtMs:e.expiration;e.expiration=0;let a=s?o.release():this.#C(e);it(this.#t.locks.context);let l=t.add(a),c;try{c=await a}finally{t.remove(l)}let{wasHeld:d,verdicts:u}=c;if(d)return{attempts:[Promise.resolve(this.#_(u))],start:r};let m=r<i&&(!s||o.lossRecord?.reason==="released"),f=u.filter(({kind:p})=>p==="gone").length;if(!m||2*f>=this.#t.locks.quorum.instances)throw this.#A(u),this.#O();return this.#v(e,{start:r,expiration:i},u)}async#v(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+q(s),r),l=Dt(this.#r);for(let c=o;;{verdicts:c}=await this.#C(e)){let d=c.map(m=>m.kind==="gone"?{...m,kind:"released"}:m);if(d.filter(({kind:m})=>m==="released").length>=i.votes)return{attempts:[...this.#i,this.#_(d)].map(f=>Promise.resolve(f)),start:t};if(this.#A(d),this.#n.nowMs()>=a||this.#p||!this.#g(d)&&l--<=0)throw this.#O(new on(this.#s));await this.#y()}}async#C({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#T(e,t,r){if(t!==void 0)return await Xl(t,r),this.#M(t,e.settings);if(this.#s.length===0)return this.#L(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,sn(e.value).value,r),a=Math.floor(new Dn(this.#n,s).expiresAtMs);if(o)return new ce(this.#e,this.#o,e.value,[],a,e.settings);let[l,{quorum:c}]=[this.#s,this.#t.locks];throw i.filter(({kind:d})=>d==="lost").length>=mt(c)?new I({resources:l,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new T({resources:l,reason:"refused",verdicts:i,quorum:c.votes,attempts:1,action:"extend"})}#x(e){let t=e[Ne]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(sn(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#M(e,t){let r=()=>{let s=Vr(this.#t.clients,e.latestRound.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},o=new Pi(e,r);return new ce(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#L(e,t,r){let o=t-Cr(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new ce(this.#e,this.#o,e,[],s,r)}#A(e){let t=this.#_(e);this.#r.retryCount!==-1&&this.#i.push(t)}#P(e){try{this.#_(e.latestRound.verdicts)}catch(t){throw e.release(),t}}#_(e){let t=Vr(this.#t.clients,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof Un||this.#e.emit("clientError",r);return t}#O(e){return Nr(this.#i,e)}};function Bi(n,{maxTtlMs:e}={}){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<Me)throw new Ie(`Duration must be at least ${Me} milliseconds, got ${n}.`,[]);if(n>(e??n))throw new RangeError(`Duration must be at most maxTtlMs, ${e}, got ${n}. Use a shorter duration, and let using() extend the lock.`)}var pp=8,bS=32,wS="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",Hi=class{#e;#t=new Set;#n="verifying-names";constructor(e){this.#e=e}isNeeded(e){return this.#n==="passed"||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{grant:s,resources:i}=t,a=this.#n==="verifying-names"&&this.#t.size===pp;a&&(this.#n="probing");let l=Array.from({length:a?bS:0},()=>r.prefix+r.world.randomName(8)),c=He(s.claim,Math.max(1,t.holder.deadline.keyTtlMs)),u=(await Promise.all([e,...l].map(y=>ae.runConfirmation(this.#e,{...c,firstKey:y})))).find(({isWon:y})=>!y)?.verdicts;a?this.#n=u===void 0?"passed":"verifying-names":u===void 0&&this.#t.size<pp&&this.#t.add(e);let m=s.verdicts;if(!t.checkHeld())throw await t.release(),new T({resources:i,reason:"too-late",verdicts:m,quorum:o.votes,attempts:1});if(u===void 0)return;let f=u.some(({kind:y},C)=>y==="lost"&&m[C]?.kind==="granted"),{wasHeld:p}=await t.release();throw p&&f?new Ie(wS,[]):new T({resources:i,reason:"refused",verdicts:u,quorum:o.votes,attempts:1})}};var vS="tidelock:",RS=.25,SS=250,ES=60,Wi=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,tidelockPrefix:a=vS}=t,l=os(e),c=rs(e.map(AS));this.clients=e,this.#e=OS(e,c);let d=e.map(u=>i??_S(u));if(i===void 0)for(let u of d)u!==0&&um(u);this.locks=new Vt(TS(c,d),{prefix:a,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),RS),...Vi(t),...l!==void 0&&{world:l},...r},{api:"drop-in",failsFast:!1,keyPrefix:this.#e,scripts:MS(bs()),...o},{naming:"plain",database:i}),this.shardCheck=new Hi(this.locks.context),this.#n={...We(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:fo(s),a=e.map(c=>this.#a(c)),l=this.#n;return(l.ttlMs!==t||l.waitMs!==r||l.label!==i)&&(this.#n={...l,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o,asyncContext:Cn()})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await kn(r,{request:o,ttlMs:t,parse:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return Nt(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[l,c]=[new Set,new Map],d=()=>l.size>=o.votes||c.size>o.mayBeSilent,u=()=>{},m={onWake:y=>(u=y,()=>{})},f=(y,C)=>{k(y)?c.set(C,y):l.add(C),d()&&u()};for(let y=0;!d()&&!Y(t);y++){if(y%ES===0)for(let C of r)C.send(a,f);await E(s.world,SS,i.forSignal(void 0),m)}if(l.size>=o.votes)return;let p=r.map(({instance:y},C)=>{let F=c.get(C);return bn(y,F===void 0?{kind:"unanswered"}:{kind:"down",cause:F})});return Is(t,p)}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({health:r})=>r.timedOutAtMs??Number.NEGATIVE_INFINITY).sort((r,o)=>o-r)[t.mayBeSilent]}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#l().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=He(this.#i(e,t),r);return ae.runConfirmation(this.locks.context,o)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=sn(t),l=this.#i(e,i),c=a===void 0?He(l,0):N(l,"waiters",o,1);return pi(r,{request:c,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}viewRebuilt(e){let{context:t}=this.locks,r=[...new Set(e.resources)].sort(),{value:o}=sn(e.value);return{kind:"exclusive",resources:r,value:o,isHeld:()=>e.expiration>=t.settings.world.nowMs(),confirm:()=>ba(t,this.#i(r,o).resources,o)}}#s(e){let t=this.locks.context.settings.world.randomName(16);return He(this.#i(e,t),0)}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=ne(t,r);if(r===""||r.includes("{")||r.includes("}")){let l=this.#l(),c=l.slotOf(e);l.slotOf(o.tokenCounter)!==c&&(o=ne(`${t}slot:`,`{${l.tagOf(c)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#l(){return this.#r??=new fn(this.locks.context.settings.prefix,this.#e),this.#r}},CS={next:new WeakMap,quorums:[]};function pc(n,e,t){if(be())return new Wi([...n],e,t??{});let r=CS;for(let s of n)r=r.next.get(s)??xS(r,s);for(let s of r.quorums)if(mp(s.settings,e))return s.quorum;let o=new Wi([...n],e,t??{});return r.quorums.push({settings:{...e},quorum:o}),o}function xS(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function TS(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function MS(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function _S({options:n}){return n!==void 0&&"db"in n&&Number(n.db)||0}function OS(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function AS(n){return"internal_send_command"in n?U(Ae(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>oe(n))):n}var LS=5,Ui=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[Ne]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=di(void 0,()=>s?.checkDeadline());let i=()=>this.#d(qr(s?.lossRecord?.loss));this.#s=s?.upkeep.ensureNotifier().addListener(i),s?.checkHeld()===!1?i():this.#l()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#l(){if(this.#a)return;let e=Math.max(this.#u()-this.#r,LS);this.#i=this.#t.setTimer(()=>{this.#c()},e,{keepsAlive:!0})}async#c(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#u()<=0&&this.#d(st(e))}this.#l()}#d(e){this.#a||(this.stop(),this.signal.error=e,this.#o.abort(e))}#u(){return this.#e.lock.expiration-this.#t.nowMs()}};var IS=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],NS=100,Br=Symbol("releases"),Bt=class extends PS{clients;settings;[Br]=new Fi;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=cc(new Set(e)),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=IS.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=up(t),Object.assign(this,{servers:[...this.clients]});for(let i of["clients","servers",Br])Ir(this,i,{enumerable:!1})}acquire(e,t,r){return typeof e=="string"||typeof r=="function"?this.lock(e,t,r):Gi(this,e,r,o=>o.acquire(t,r))}extend(e,t,r){return Fr(e)?hc(this,e,t,r):Gi(this,e.resources,r??e.settings,o=>o.extend(e,t))}release(e,t){return Fr(e)?this.unlock(e,t):Gi(this,e.resources,t??e.settings,r=>r.release(e,this[Br]))}async using(e,t,r,o){Bi(t);let s=Gn(this.settings,typeof r=="function"?void 0:r),i=o??r;if(typeof i!="function")throw new Error("INVARIANT: routine is not a function.");if(s.automaticExtensionThreshold>t-NS)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let a={lock:await this.acquire(typeof e=="string"?[e]:e,t,s),extensions:0},l=a.lock[Ne]?.heldLock.context.settings.world??new H,c=new Ui(a,l,t,s.automaticExtensionThreshold),d;try{d=await i(c.signal,a)}catch(u){throw c.stop(),await a.lock.release().catch(()=>{}),u}c.stop();try{await a.lock.release()}catch(u){if(!(Object(u).cause instanceof on))throw u}return d}quit(e){return Dr((async()=>(this[Br].size>0&&await Promise.allSettled(this[Br].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=Ni(Gi(this,[e].flat(),r,a=>a.acquire(Number(t),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:l,value:c,expiration:d,attempts:u}=a,m=Gn(this.settings,r).retryCount-u.length,f=new Ft(this,[...l],c,d,u.length,a);return Object.assign(f,{attemptsRemaining:m})};return Dr(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=Fr(e)?Ii(this,e):e,o=Ni(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return Dr(o.then(()=>{}),t)}[fc](e){let t=e[Ne]?.heldLock;return t!==void 0?ho(t):pc(this.clients,Gn(this.settings,e.settings)).viewRebuilt(e)}};function Gi(n,e,t,r){try{let o=Gn(n.settings,t),s=pc(n.clients,o);return r(new Di(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:qS,LockError:VS,ResourceLockedError:FS}=mc;Object.assign(Bt,{default:Bt,Redlock:Bt,Lock:ce,Lock4:Ft,ExecutionError:qS,LockError:VS,ResourceLockedError:FS});export{Bt as DropIn,ce as DropInLock,qa as LOCK_CHANNELS,I as LockLost,T as LockUnavailable,wa as MemoryFence,ht as OutcomeUnknown,lc as Redlock,Ea as SqlFence,K as StaleToken,zy as openTelemetry,Qn as quorumOf,aS as redisFence,Qy as transactionFence};
