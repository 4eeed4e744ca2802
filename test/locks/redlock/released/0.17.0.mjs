/** The lock client of tidelock 0.17.0, as frozen by `npm run record`. Don't edit it. */
var Og=Object.defineProperty;var Ag=(n,e)=>{for(var t in e)Og(n,t,{get:e[t],enumerable:!0})};function Gd(n){return n.includes("://")||/^[^:]*:.*@/s.test(n)}function Qd(n){for(let e of[n,n.lastNodeError]){let{command:t}=Object(e);/^(auth|hello)$/i.test(String(t?.name))&&Reflect.set(Object(e),"command",{...t,args:["***"]})}return n}var Kd=/, with args beginning with: .*/;function $d(n){let{lastNodeError:e,origin:t,previousErrors:r}=n;for(let o of[n,e,t,r].flat().map(Object))if(o.command?.args!==void 0&&Reflect.set(o,"command",{name:o.command.name,args:["***"]}),o.args!==void 0&&Reflect.set(o,"args",["***"]),!!Kd.test(o.message))for(let s of["stack","message"])Reflect.set(o,s,String(o[s]).replace(Kd,""))}function dn(n){if(typeof n=="string")return Gd(n)?"a URL":`the string '${n}'`;if(typeof n=="bigint")return`${n}n`;if(typeof n=="function")return"a function";if(typeof n!="object"||n===null)return String(n);if(Array.isArray(n))return"an array";let e=Object.prototype.toString.call(n).slice(8,-1);return e==="Date"&&Number.isNaN(Number(n))?"an invalid Date":e==="Object"?"an object":`${/^[AEIO]/.test(e)?"an":"a"} ${e}`}function un(n,e,t){return`${n} must be ${e}, got ${dn(t)}`}function Qr(n,e){if(typeof e=="boolean")return e;throw new TypeError(un(n,"true or false",e))}function jd(n){for(let[e,t]of Object.entries(n))Qr(e,t??!1)}function Yn(n,e){if(typeof e=="function")return e;throw new TypeError(un(n,"a function",e))}function kt(n,e,t){if(t.includes(e))return e;throw new TypeError(un(n,`one of ${t.join(", ")}`,e))}function P(n,e,t,r){if(Number.isInteger(e)&&e>=t&&e<=r)return e;throw new RangeError(un(n,`a whole number from ${t} to ${r}`,e))}function At(n,e,t,r){if(typeof e=="number"&&e>=t&&e<=r)return e;throw new RangeError(un(n,`a number from ${t} to ${r}`,e))}var Lg=.3333333333333333;function Xd(n,e,t){let o=Object.hasOwn(t,n)?n:Pg(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function Pg(n,e){let t=Yd(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=Ig(t,Yd(s));i>=o||(o=i,r=s)}return r}function Yd(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function Ig(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*Lg);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=Ng(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function Ng(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,c=Math.min($r(r,i)+1,$r(s,i-1)+1,$r(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(c=Math.min(c,$r(t,i-2)+1)),s.push(c)}t=r,r=s}return $r(r,e.length)}function $r(n,e){return n[e]}function we(n,e,{ownerName:t,aliases:r={}}){if(n!==void 0){if(typeof n!="object"||n===null||Array.isArray(n))throw new TypeError(`${t} takes an object of options, not ${qg(n)}`);for(let o of Object.keys(n))if(!e.includes(o)&&Reflect.get(n,o)!==void 0)throw new TypeError(`${t} has no option '${o}': ${Xd(o,e,r)}`)}}function bt(n){return Object.keys(n)}function qg(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}var Fg=64;function mn(n,e={},t){we(e,["dataLoss"],{ownerName:"tolerate"}),P("instances",n,1,Fg);let{dataLoss:r=0}=e;P("tolerate.dataLoss",r,0,n-1);let o=Math.ceil((n+r+1)/2),s=t??o;if(P("quorum",s,1,n),s<o)throw new RangeError(`a quorum of ${s} of ${n} would let two clients hold the same lock: it must be at least ${o}`);return{instances:n,votes:s,mayBeSilent:n-s,mayForget:2*s-n-1}}function y({votes:n},e){return e>=n}function Pe({mayBeSilent:n},e){return e>n}function Lt(n){return n.instances-n.votes+1}function w(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function q(n){try{return n()}catch{return}}function Fe(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}function zd(n,e){let{stackTraceLimit:t}=Error;Reflect.set(Error,"stackTraceLimit",n);try{return e()}finally{Reflect.set(Error,"stackTraceLimit",t)}}var is=class{clientId;#e;#t=Number.NEGATIVE_INFINITY;#n;#r;#o=0;constructor(e,t,{hasSingleServer:r=!1}={}){this.#r=r?"0":"",this.#n=t,this.#e=e,this.clientId=e.randomName(12)}renewIdAfterPause(){let e=this.#e.nowMs();Math.abs(e-this.#t)>=1e3&&(this.clientId=this.#e.randomName(12)),this.#t=e}nextName(){return`${this.clientId}-${this.#r}${++this.#o}`}next(e){let t=e===this.#n||e===""?"":`~${this.#n}`;return`${this.nextName()}${t}@${e}`}};function as(n){return Number(/(?<!\d)(\d+)[~@]/.exec(n)?.[1])}var Dg=new RegExp(String.raw`^r?[0-9a-f]{${24}}-p?0\d+[~@]`);function Jd(n){return Dg.test(n)}function fn(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function cs(n){return n.replace("-","-p")}function ls(n){return`r${n}`}function jr(n){return gc(n.slice(fn(n).length+1))}function Yr(n,e){let t=jr(n),[,r]=fn(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:gc(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function Zd({host:n,pid:e},t){return`${n}:${e}`===gc(t)}function eu({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function gc(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}function tu(n,e){let t=n.filter(({holder:s})=>s!==void 0),r=({holder:s})=>t.filter(i=>i.holder===s).length,[o]=t.toSorted((s,i)=>r(i)-r(s));if(o?.holder!==void 0)return Yr(o.holder,o.leftMs<0?-1:Math.max(0,o.leftMs-e))}var Vg={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"is new or was emptied",evicted:"may have evicted its locks, because its maxmemory-policy is allkeys-* and not volatile-*",reconnected:"can't be identified and may have restarted when the connection was lost",unsure:"may have restarted or failed over"};function Xr(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${Wg[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or was emptied, and hasn't joined the quorum yet";case"quarantined":return n.isTakingOver?`is taking over from another server, and its grace period lasts ${n.leftMs} ms more`:`${Vg[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var Wg={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var E=class n extends Error{static{Fe(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;isClosing;holder;constructor(e){let t=pn(e),r=t?void 0:e.verdicts.map(Bg).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([Ug(e,t),...a?[eu(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.isClosing=e.isClosing??!1,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},A=class n extends Error{static{Fe(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??Hg[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},Hg={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function pn({reason:n,verdicts:e,quorum:t,isSplit:r}){return r===!0?!1:n==="queued"||n==="behind"?!0:e.some(({kind:o})=>o==="held")&&y({votes:t},e.filter(kc).length)}function kc({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function Bg(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function Ug(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(n.isClosing===!0)return`could not ${i} ${a}: the locks are closed`;if(n.isSplit===!0)return`could not find out whether ${a} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let c=o.find(m=>m.kind==="held");if(e&&c!==void 0)return`${a} is taken by another client (${Xr(c)})`;let d=o.filter(({kind:m,connectionError:f})=>m!=="unanswered"||f).map(m=>`${m.instance}: ${Kg(m)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${d})`:o.length===1?`could not ${i} ${a} (${d})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${d})`}function Kg(n){let e=n.kind==="unanswered"?"no answer yet":Xr(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}function ds(n){if(!(n instanceof E&&n.isContention))throw n}var bc="the Redis client returned another command's reply. The client or a proxy is mixing up replies, as node-redis 5 can after a connection reset, so your other commands may get wrong replies too. Replace the client or restart the process, and upgrade the client library or the proxy",pe=class extends Error{constructor(){super(bc)}};var he=class n extends Error{static{Fe(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered");super(`the fencing token ${r} ${Gg({...e,reason:s})}`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}};function Gg({resource:n,highest:e,reason:t,detail:r}){switch(t){case"stale":{let o=e===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${e}`;return`is stale for ${n}: ${r??o}. This call wrote nothing, but earlier writes are not undone`}case"not-entered":return`has not entered ${n}: call fence.enter(lock) before the first read`;case"foreign-token":return`is smaller than the one stored for ${n}, although you still hold the lock. That one came from another Redis, prefix or lock name, or from the other master in a failover, so don't start over. Once nobody uses that other lock, ${r??"delete the stored token"}`}}var Ge=class n extends Error{static{Fe(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.isMismatched?bc:`${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply`,{summary:i=`the fenced script may have run: ${s}`,cause:a}=e;super(`${i}. Acquire the lock again, and check the data before you repeat the write`,a===void 0?void 0:{cause:a}),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function Pt(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let{token:e}=n;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${dn(e)}`)}var Qg=Symbol.for("tidelock.observer");function It(){return globalThis[Qg]}function Re(n){let e=It();return e===void 0?n():e.runOutsideSchedule(n)}function ye(n){return typeof n?.then=="function"}function nu(n){if(typeof n!="object"||n===null)return!1;let e=Object.getPrototypeOf(n);return e===null||Object.getPrototypeOf(e)===null}import{hostname as $g}from"node:os";var wc=globalThis;function nt(){return wc.navigator?.userAgent==="Cloudflare-Workers"}function ru(){return(wc.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?$g():"deno"}function ou(n){return(wc.Deno?.permissions.querySync({name:"env",variable:n}).state??"granted")==="granted"}import*as su from"node:crypto";import*as zr from"node:timers";var{process:Rc}=globalThis;function Nt(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var jg=Nt(Date,"Date"),vc=Nt(zr.setTimeout,"setTimeout"),iu=Nt(zr.clearTimeout,"clearTimeout"),us=Nt(zr.setImmediate,"setImmediate"),au=Nt(Rc.nextTick,"nextTick"),rt=Nt(queueMicrotask,"queueMicrotask"),{steadyClock:cu}=vc;cu?.enter(globalThis);var Sc=cu?.dateNow??jg.now;var Yg=Nt(Rc.hrtime,"hrtime");function lu(){let n=Yg();return n[0]*1e3+n[1]/1e6}function ms(n){return new Promise((e,t)=>n.addEventListener("abort",()=>t(n.reason),{once:!0}))}var GC=Nt(zr.setInterval,"setInterval"),QC=2**31-1;var fs=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var Xg=/^function random\(\) \{\s+\[native code\]/.test(String(Math.random))?Math.random:()=>Math.random(),Jr=2**31-1,_c=class{#e;constructor(e){this.#e=e}cancel(){iu(this.#e)}},F=class{#e=new fs(Sc,()=>this.monotonicMs());nowMs(){return Sc()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){return lu()}random(){return Xg()}randomName(e){return su.randomFillSync(Buffer.alloc(e)).toString("hex")}setTimer(e,t,r){let o=vc(e,Math.min(Math.max(t,0),Jr));return r?.keepsAlive!==!0&&o.unref(),new _c(o)}defer(e){us(e)}};import{AsyncLocalStorage as zg}from"node:async_hooks";var ve=class{#e=new zg;async run(e,t){let r=this.#e.getStore();for(;r?.workCount===0;)r=r.outer;let o={value:e,outer:r,workCount:1};try{return await this.#e.run(o,t)}finally{o.workCount--}}keepOpenFor(e){let t=this.#e.getStore();if(t===void 0||t.workCount===0)return;t.workCount++;let r=()=>t.workCount--;e.then(r,r)}enclosing(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.workCount>0&&e.push(t.value);return e}};var De=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};var Se=new ve;var Tc=1e3,ps=class{#e;#t;#n=new De;#r;#o;constructor(e,t){this.#e=e,this.#t=t;let r=e.context.renewalCancellations.forSignal(t.signal);this.#r=[t.onFinish,r.onCancel(()=>this.#c()),e.upkeep.ensureNotifier().addListener(()=>this.#i())],r.isCancelled&&this.#c(),e.lossRecord!==void 0&&this.#i()}get whenTimedOut(){return this.#n.whenOpen}findStopReason(){return this.#s()<=0&&this.#a(),this.#o}findLoss(){let e=this.#e;if(e.state!=="transferred")return e.checkHeld()&&e.doubt===void 0&&!e.context.cancellations.isClosed?void 0:e.upkeep.watchSignal().reason}follow(e){Se.keepOpenFor(e)}finish(){for(let e of this.#r.splice(0))e()}#s(){let{params:e,grant:t,context:r,lossRecord:o,mayExtend:s}=this.#e;return e.maxHoldMs===Number.POSITIVE_INFINITY?e.maxHoldMs:o?.reason==="expired"&&!s?0:t.lease.since.monotonicMs+e.maxHoldMs-r.settings.world.monotonicMs()}#i(){let e=this.#s();e<=0?this.#a():Number.isFinite(e)&&this.#d(()=>this.#a(),e)}#a(){this.#l(this.#u("has reached its maxHoldMs"))}#c(){let{signal:e,isNested:t}=this.#t;if(e?.aborted!==!0){this.#l(this.#u("was given up: close() timed out"));return}this.#l(e.reason),t||this.#e.askHolderToStop("is about to be released: the call's signal has aborted")}#l(e){this.#o===void 0&&(this.#o=e,this.#d(()=>this.#n.open(),Tc))}#d(e,t){let r=this.#e.context.settings.world.setTimer(e,t,{keepsAlive:!0});this.#r.push(()=>r.cancel())}#u(e){let{resources:t,context:r}=this.#e;return new A({resources:t,reason:"expired",atMs:r.settings.world.nowMs(),detail:e})}};var Xn=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?rt(e):this.#t=e,()=>{this.#t=void 0}}};function C(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=!1,i=()=>{s||(s=!0,a?.cancel(),c?.(),l?.(),o())},a=Number.isFinite(e)?n.setTimer(i,e,{keepsAlive:!0}):void 0,c=t?.onCancel(i),l=r?.onWake(i)})}function du(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function Ve(n){return{onWake:e=>(n.then(e,e),()=>{})}}function zn(n,e,t){if(typeof n=="function"){let o=n(e);return o>0?o:0}let r=(n.baseMs??5)*2**Math.min(e-1,30);return t()*Math.min(n.capMs??1e3,r)}var re=1e3;var Zr=Symbol.for("tidelock.withHost");function uu({context:n,work:e}){let{world:t}=n.settings;return{supervise({held:r,isNested:o},s){let i=e.addCallback(r);return new ps(r,{signal:s,isNested:o,onFinish:()=>e.removeCallback(i)})},backOff(r,o,s){let i=zn(r,o,()=>t.random());return C(t,i,n.cancellations.forSignal(s))}}}function*hn(n){let e=n;for(let t=0;t<16&&e!==void 0;t++)yield e,e=Object(e).cause}var mu=new ve;function hs(){return mu.enclosing()}var Jn=class{#e;#t=new Set;#n=new Set;#r;#o=!1;#s=!1;#i={kind:"running"};constructor(e){this.#e=e}static async record(e,{owner:t,callers:r}){let o=new Set([...hs(),...r.filter(a=>!a.#a)]);if(t!==void 0){if(t.#o)throw new RangeError("this entry's callback has finished: await entry.transaction() inside the callback of fence.using");o.add(t)}for(let a of o)a.#c();let s=e();for(let a of o)a.#t.add(s);let i=await s;for(let a of o)a.#t.delete(s),a.#n.add(i.kind);if(t!==void 0&&(t.#s||=i.kind==="committed",t.#l(i)),i.kind!=="committed")throw i.error;return i.value}get hasCommitted(){return this.#n.has("committed")}get hasOwnCommit(){return this.#s}get isUncertain(){return this.#t.size>0||this.#n.has("unknown")}get failure(){return this.#r}get#a(){return this.#i.kind==="ended"&&this.#o}revoke(e){this.#i={kind:"revoked",error:e}}end(){this.#i.kind==="running"&&(this.#i={kind:"ended"})}async run(e){try{return await mu.run(this,async()=>e())}finally{this.#o=!0,await Promise.all(this.#t)}}#c(){if(this.#i.kind==="revoked")throw this.#i.error;try{this.#e()}catch(e){throw this.#l({kind:"refused",error:e}),e}}#l(e){this.#r?.kind!=="refused"&&(e.kind==="committed"?this.#o||(this.#r=void 0):(e.kind!=="rolled-back"||this.#o)&&(this.#r=e))}};var Jg={baseMs:400,capMs:1e4};async function fu(n,e){for(let t=1;;t++){let r=await Zg(n,e);if(r.kind==="success")return r.value;if(r.kind==="failure"||t>e.retries)throw r.error;await n.backOff(Jg,t,e.signal)}}async function Zg(n,e){let t,r=await e.hold(o=>(t=new Ec(e,o,n.supervise(o,e.signal)).run(),t)).catch(o=>o);return t??{kind:"failure",error:r}}var Ec=class{#e;#t;#n;#r=new Jn(()=>this.#l());constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async run(){let e=this.#n,t=e.whenTimedOut.then(()=>Promise.reject(e.findStopReason())),r=this.#o();e.follow(r);try{return await Promise.race([r,t])}catch(o){return this.#s(o)}finally{this.#r.end(),e.finish()}}async#o(){let e=this.#r,t;try{t=await this.#e.enter(this.#t,e)}catch(o){if(o instanceof E)return this.#a(o);throw o}this.#l();let r=await e.run(()=>this.#e.work(t.entry,this.#t));if(e.failure!==void 0)throw e.failure.error;if(!e.hasCommitted){this.#l();let o=this.#n.findLoss();if(o!==void 0)throw o}return e.hasOwnCommit||await t.confirm(),{kind:"success",value:r}}#s(e){if(e instanceof Ge&&e===this.#r.failure?.error)return{kind:"failure",error:e};if(this.#r.isUncertain)return this.#c("may have committed, or may still commit",e);let t=this.#r.failure?.kind==="refused"||[...hn(e)].some(o=>this.#i(o));return t||[he,A,E].some(o=>e instanceof o)?this.#r.hasCommitted?this.#c("has committed, but the callback couldn't finish",e):(this.#r.revoke(e),t?this.#a(e):{kind:"failure",error:e}):{kind:"failure",error:e}}#i(e){return e instanceof he?e.token===this.#t.token&&e.reason==="stale":e===this.#n.findStopReason()||e instanceof A&&e===this.#t.error}#a(e){let t=this.#n.findStopReason();return t!==void 0?{kind:"failure",error:t}:{kind:this.#n.findLoss()?.reason==="released"?"failure":"retryable",error:e}}#c(e,t){let{resources:r,token:o}=this.#t,s=r.join(", "),i=`a fenced transaction for ${s} ${e}${w(t)?` (${t.message})`:""}`;return{kind:"failure",error:new Ge({resource:s,token:o,highest:void 0,summary:i,cause:t})}}#l(){let e=this.#n.findStopReason();if(e!==void 0)throw e}};var qt=`








`;var z=`











`;var b=`







`;var R=`



local function take_tag()
local tag = table.remove(ARGV)
return function(result)
return type(result) == 'number' and tag + result or tag .. ' ' .. result
end
end`;var S=`

local function read_head()
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end
return take_tag(), ARGV[2] == 'plain'
end`;var u="";var _=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var oe=`
local function is_same_process(detection)
if detection == 'record' or detection == 'doubt' then
return true
end
local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
if detection == 'witness' then
return encoding == 'raw'
end
`;var D=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
local value = string.match(text, '\\n' .. name .. ':([^%s]+)')

return (name ~= 'run_id' or value ~= '0') and value or nil
end`;var J=`


local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var se=`return server_id() == redis.call('HGET', KEYS[1], detection) and (type(encoding) ~= 'string' or encoding == 'raw')
end









local function read_record()
local tagged, is_plain = read_head()
local detection, policy = ARGV[3], ARGV[4]
local stored_high, stored_until, floor, since, grace_ms, begun, last_check, evicts =
unpack(redis.call('HMGET', KEYS[1], 'high', 'until', 'floor', 'since', 'grace', 'begun', 'checked:' .. policy, 'evicts'))
local high = tonumber(stored_high)
local record = {
is_checked = false, has_joined = high ~= nil, until_ms = policy ~= '0' and tonumber(stored_until) or nil,
high = high, stored_high = stored_high, floor = tonumber(floor) or 0, evicts = evicts,
is_plain = is_plain, detection = detection, idle_ms = ARGV[5],
}


local has_check = since and grace_ms and evicts and last_check == since .. ' ' .. grace_ms
if policy == '0' then

has_check = high and record.floor > 0
elseif high and not begun and not record.until_ms and string.find(policy, ':quorum', 1, true) then

record.has_joined, has_check = false, has_check and redis.call('HGET', KEYS[1], 'mark')
end
record.is_checked = has_check and is_same_process(detection)
local doubt_ms = detection == 'doubt' and not record.until_ms and tonumber(redis.call('HGET', KEYS[1], 'doubt'))
if doubt_ms and doubt_ms > now_ms() then
record.until_ms, record.is_in_doubt = doubt_ms, true
end
if evicts == '1' then
`;var V=`



`;var K=`


local MAX_FIELDS_PER_COMMAND = 1000

local function backup_field(lock)
return 'held:' .. lock
end

local function delete_fields(fields)
for first = 1, #fields, MAX_FIELDS_PER_COMMAND do
redis.call('HDEL', KEYS[1], unpack(fields, first, math.min(#fields, first + MAX_FIELDS_PER_COMMAND - 1)))
end
end`;var Z=`

local function format_backup(ends_ms, content)
return string.format('%.0f ', ends_ms) .. (content or 'readers')
end

local function parse_backup(backup)
local ends_ms, content = string.match(backup, '^(%d+) (.*)')
return tonumber(ends_ms), content ~= 'readers' and content
end`;var ie=`

local WRITES_PER_SWEEP, FIELDS_PER_WRITE = 16, 4

local EVICTED_READERS = 'evicted'


local function allow_writes()
redis.call('HDEL', KEYS[1], 'held:')
end

local function restore_lock(lock, backup)
local ends_ms, content = parse_backup(backup)
local left_ms = ends_ms - now_ms()
if left_ms <= 0 then
return
end
allow_writes()
if not content then
redis.call('ZADD', lock, string.format('%.0f', ends_ms), EVICTED_READERS)
redis.call('PEXPIRE', lock, string.format('%.0f', left_ms))
else
redis.call('SET', lock, content, 'PX', string.format('%.0f', left_ms))
end
end



local function read_backup(lock)
local content = redis.pcall('GET', lock)
if type(content) == 'table' then
local last = redis.pcall('ZREVRANGE', lock, 0, 1, 'WITHSCORES')

local ends_ms = last[last[1] == '!' and 4 or 2]
return ends_ms and format_backup(ends_ms, false)
elseif content and string.find(content, '|[1-9]%d*$') then
return format_backup(redis.call('PTTL', lock) + now_ms(), content)
end
end



local function sweep(state, new_writes)
local cursor, writes = string.match(state or '0 0', '^(%d+) (%d+)$')
writes = writes + new_writes
if writes < WRITES_PER_SWEEP then
return cursor .. ' ' .. writes
end
local page = redis.call('HSCAN', KEYS[1], cursor, 'MATCH', backup_field('*'), 'COUNT', FIELDS_PER_WRITE * writes)
local fields, now, expired = page[2], now_ms(), {}
for i = 1, #fields, 2 do
expired[#expired + 1] = parse_backup(fields[i + 1]) <= now and fields[i] or nil
end
delete_fields(expired)
return page[1] .. ' 0'
end

local function open_backups()
local backups, stored_backups, changed_locks, changes, sweep_state = {}, {}, {}, {}, nil



function backups.restore(first, last, step)
local locks, fields = {}, { 'sweep' }
for i = first, last, step do
locks[#fields], fields[#fields + 1] = KEYS[i], backup_field(KEYS[i])
end
local found = redis.call('HMGET', KEYS[1], unpack(fields))
sweep_state = found[1]
for i, lock in ipairs(locks) do
local backup = found[i + 1]
stored_backups[lock] = backup
if backup and not changes[lock] and redis.call('EXISTS', lock) == 0 then
restore_lock(lock, backup)
end
end
end


function backups.note(lock, content, ttl_ms)
changed_locks[#changed_locks + 1] = not changes[lock] and lock or nil
changes[lock] = { content, ttl_ms }
end


function backups.save(...)
local written, removed, count, now = { ... }, {}, 0, nil
for _, lock in ipairs(changed_locks) do
local content, ttl_ms = changes[lock][1], changes[lock][2]
now = now or content and now_ms()
local backup = content and format_backup(now + ttl_ms, content) or read_backup(lock) or false
if backup and backup ~= stored_backups[lock] then
count, written[#written + 1], written[#written + 2] = count + 1, backup_field(lock), backup
elseif not backup and stored_backups[lock] then
removed[#removed + 1] = backup_field(lock)
end
end
delete_fields(removed)
if count > 0 then
written[#written + 1], written[#written + 2] = 'sweep', sweep(sweep_state, count)
end
if written[1] and type(redis.pcall('HSET', KEYS[1], unpack(written))) == 'table' then
allow_writes()
redis.call('HSET', KEYS[1], unpack(written))
end
end

return backups
end`;var ae=`record.backups = open_backups()
end
return tagged, record
end`;var We=`

local function refusal(record)
if not record.has_joined then
return 'amnesiac'
elseif not record.until_ms then
return nil
end
local left_ms = record.until_ms - now_ms()
if left_ms > 0 then
local why = record.is_in_doubt and 'reconnected' or redis.call('HGET', KEYS[1], 'why')
or record.high == 0 and 'emptied' or 'restarted'
return string.format('quarantined left_ms=%.0f why=%s', left_ms, why)
end
return string.format('unrecovered until_ms=%.0f', record.until_ms)
end`;var G=`

local read_locks = { WAITING_WRITER = '!' }


function read_locks.exists(lock, is_plain)
return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end`;var pu=`
local tagged, record = read_record()
if not record.is_checked then
return tagged('unchecked')
end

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
if readers[i] ~= read_locks.WAITING_WRITER then
count, last = count + 1, i
end
end
if last then
local token = redis.call('GET', counter) or '0'
return string.format(HOLDER, readers[last], token, readers[last + 1] - now, count)
end
return record.until_ms and record.until_ms > now and refusal(record) or 'free'
end

if record.backups then
record.backups.restore(3, #KEYS, 2)
end
local answers = {}
for i = 3, #KEYS, 2 do
answers[#answers + 1] = peek(KEYS[i], KEYS[i + 1])
end
return tagged(table.concat(answers, '\\n'))
`;var hu=[qt,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,u,u,We,u,G,pu].join(`
`);var eo=["as requested"];function yn(n,e){if(e===n.length)return n.map(({request:o})=>yu(o.parse,eo));let t=typeof e=="string"?e.split(`
`):[];if(t.length===n.length)return n.map(({request:o},s)=>yu(o.parse,t[s].split(" ")));let r=typeof e=="object"?e:gn([e]);return n.map(()=>({kind:"down",cause:r}))}function yu(n,e){return e[0]==="broken"?{kind:"down",cause:new Error(e.slice(1).join(" "))}:n(e)??{kind:"down",cause:gn(e)}}function ot(...n){return([e])=>n.map(t=>({kind:t})).find(({kind:t})=>t===e)}function W(n,e){for(let t=1;t<n.length;t++){let r=n[t];if(r[e.length]==="="&&r.startsWith(e))return r.slice(e.length+1)}}function H(n,e){return Number(W(n,e)||Number.NaN)}function gn(n){return new Error(`unexpected answer: ${String(JSON.stringify(n)).slice(0,80)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}function ys(n){if(n<1e8||!Number.isSafeInteger(n))return String(n);let e=Math.floor(n/1e8),t=String(n-e*1e8|0);return String(e|0)+(t.length<8?t.padStart(8,"0"):t)}var bk=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function to(n){let e=Cc(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^bk[t>>8^e.charCodeAt(r)];return t&16383}function Cc(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}var kM="",wk=16;function gu(n){if(n.length>wk)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function kn(n){return gu(n)?n:Buffer.from(n,"utf8").latin1Slice()}function Zn(n){return gu(n)?n:Buffer.from(n,"latin1").utf8Slice()}function ku(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var bM=2**29-24;function st(n){return to(kn(n))}function _e(n,e,t=n){let o=e.includes("{")||e.includes("}")?Rk(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function wt(n,e,t){return _e(`${n}permit:${t}:`,e,`${n}permit:0:`)}function wu(n,e,t){return Array.from({length:t},(r,o)=>wt(n,e,o))}function Ru({tombstonePrefix:n}){return`${n}older`}function xc(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function gs(n,e){return`${n}:${e?"tokens":"memory"}`}var er=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return st(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return xc(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[st(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function Rk(n){return Cc(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}function M(n,e,t=""){let r=[];for(let o=0;o<e.length;o++)for(let s=0;s<n.length;s++)r.push(vk(n[s],e[o],t));return r}function vk(n,e,t){return n==="lock"?e.lock:n==="counter"?e.tokenCounter:n==="tombstone"?e.tombstonePrefix+fn(t):n==="queue"?e.queue:Ru(e)}function T(n,e){let t=[];for(let r=0;r<n.length;r++){let o=e[n[r]];t.push(typeof o=="string"?o:ys(o))}return t}var ks=`















`;var vu=`
local tagged, record = read_record()
if not record.is_checked then
return tagged('unchecked')
end

local high, floor, backups = record.high, record.floor, record.backups

if backups then
backups.restore(3, #KEYS, 3)
end




local answers, requests, granted, proposed, shown_high = {}, (#ARGV - 5) / 4, 0, 0, nil

local is_usual = record.has_joined and not record.until_ms and #KEYS == 2 + 3 * requests

local has_no_keys = is_usual and redis.call('EXISTS', unpack(KEYS, 3)) == 0
for i = 1, is_usual and requests or 0 do
local lock, counter, tombstone, arg = KEYS[3 * i], KEYS[3 * i + 1], KEYS[3 * i + 2], 4 * i + 3

local found = has_no_keys and 0 or redis.call('EXISTS', counter, lock, lock, tombstone, tombstone)
local last = found == 0 and high or found == 1 and tonumber(redis.call('MGET', counter)[1])
if last then
local value, ttl_ms, least_token = ARGV[arg], ARGV[arg + 1], ARGV[arg + 2]
local token, shown = tonumber(least_token), least_token
if token <= high or token <= last or token <= floor then
token = math.max(high, last, floor) + 1
shown = string.format('%.0f', token)
end
if redis.call('SET', lock, value .. '|' .. shown, 'NX', 'PX', ttl_ms) then
answers[i], granted = shown, granted + 1
if backups then
backups.note(lock, value .. '|' .. shown, ttl_ms)
end
proposed = shown == least_token and proposed + 1 or proposed
if found == 1 then
redis.call('SET', counter, shown, 'PX', record.idle_ms)
end
if token > high then
high, shown_high = token, shown
end
end
end
end
if granted == requests then
if backups then
backups.save('high', shown_high or record.stored_high)
elseif shown_high then
redis.call('HSET', KEYS[1], 'high', shown_high)
end
return tagged(proposed == requests and requests or table.concat(answers, '\\n'))
end

`;var ce=`
`;var ge=`




local counters = {}


function counters.value(record, stored)
return math.max(tonumber(stored) or record.high, record.floor)
end

function counters.raise_high(record, token)
record.high = math.max(record.high, token)
end


function counters.raise(record, counter, token)
if tonumber(token) > counters.value(record, redis.call('MGET', counter)[1]) then
redis.call('SET', counter, token, 'XX', 'PX', record.idle_ms)
end
end


local function save_record(record)
if record.high ~= tonumber(record.stored_high) then
redis.call('HSET', KEYS[1], 'high', string.format('%.0f', record.high))
end
if record.backups then
record.backups.save()
end
end`;var it=`
local function format_held(left_ms, counter, by, stored)
local value = string.match(stored or '', '^(%S+@%S*)|%d+$')
return string.format('held left_ms=%.0f counter=%.0f', left_ms, counter) .. (by and ' by=' .. by or '')
.. (value and ' holder=' .. value or '')
end`;var le=`




local function token_of(holder, value)
if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
return tonumber(string.sub(holder, #value + 2))
end
end`;var Ft=`

local function broken(key)
local found = redis.pcall('GET', key)
return type(found) == 'table' and 'broken ' .. found.err
end


local function readers_left_ms(lock)
local last = redis.call('ZREVRANGE', lock, 0, 1, 'WITHSCORES')
local i = last[1] == read_locks.WAITING_WRITER and 3 or 1
return last[i] and last[i + 1] - now_ms() or 0, last[i]
end




local function objection(record, first, last, value, token, replaced)
local held_ms, readers_ms, own, writer, reader = nil, 0, {}, nil, nil
for i = first, last, 3 do
local lock, counter, tombstone = KEYS[i], KEYS[i + 1], KEYS[i + 2]
local holder, last_token, is_released = unpack(redis.call('MGET', lock, counter, tombstone))
local refused = is_released and 'released' or not tonumber(last_token) and broken(counter)
if refused then
return refused
end
token = math.max(token, counters.value(record, last_token))
own[i] = token_of(holder, value)
if holder and not own[i] and not (replaced and token_of(holder, replaced)) then
local left_ms = redis.call('PTTL', lock)
held_ms = (left_ms < 0 or held_ms == -1) and -1 or math.max(held_ms or 0, left_ms)
writer = writer or holder
elseif not holder and redis.call('EXISTS', lock) == 1 then
if not read_locks.exists(lock, record.is_plain) then
return broken(lock)
end
local left_ms, last_reader = readers_left_ms(lock)
if left_ms > readers_ms then
readers_ms, reader = left_ms, last_reader
end
end
end
if held_ms then
return format_held(held_ms, token, nil, writer)
elseif readers_ms > 0 then
return format_held(readers_ms, token, 'readers', reader .. '|0')
end
return nil, token, own
end


local function store(record, lock, stored, ttl_ms, own_token)
local left_ms = (own_token or 0) > 0 and redis.call('PTTL', lock) or 0
if left_ms < tonumber(ttl_ms) then
redis.call('SET', lock, stored, 'PX', ttl_ms)
else
redis.call('SET', lock, stored, 'KEEPTTL')
end
if record.backups then
record.backups.note(lock, stored, math.max(left_ms, tonumber(ttl_ms)))
end
end`;var tr=`


local function grant(record, first, last, value, ttl_ms, least, replaced)
local refused, token, own = objection(record, first, last, value, math.max(least - 1, record.high), replaced)
if refused then
return refused
end

local is_repeated = (own[first] or 0) > record.floor
for i = first + 3, last, 3 do
is_repeated = is_repeated and own[i] == own[first]
end
if is_repeated then
return string.format('%.0f', own[first])
end
local shown = string.format('%.0f', token + 1)
for i = first, last, 3 do
local lock, counter = KEYS[i], KEYS[i + 1]
store(record, lock, value .. '|' .. shown, ttl_ms, own[i])
if replaced or redis.call('EXISTS', counter) == 1 then
redis.call('SET', counter, shown, 'PX', record.idle_ms)
end
end
counters.raise_high(record, token + 1)
return shown
end`;var Su=`
record.high = high
local refused, key = refusal(record), 3
for i = 1, requests do
local count, value, ttl_ms, least_token = unpack(ARGV, 4 * i + 2, 4 * i + 5)
local last = key + 3 * count - 1
answers[i] = answers[i] or refused or grant(record, key, last, value, ttl_ms, tonumber(least_token))
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var _u=[ks,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,vu,u,We,u,u,ce,u,ge,u,it,u,le,u,G,Ft,tr,Su].join(`
`);var no={name:"acquire",source:_u,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","least_token"]};function bs(n,e,t){let{resources:r,value:o}=n,s=t+1;return{script:no,keys:M(no.keys,r,o),args:T(no.args,{count:r.length,value:o,ttl_ms:e,least_token:s}),parse:i=>i===eo?{kind:"granted",token:s}:Qe(i),cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function Qe(n){let[e]=n;if(e==="released"||e==="lost"||e==="amnesiac")return{kind:e};if(e==="held")return Lk(n);if(e==="quarantined")return Mc(n);if(e==="unrecovered"){let r=H(n,"until_ms");return r>=0?{kind:e,untilMs:r}:void 0}let t=Number((e==="granted"?n[1]:e)||Number.NaN);return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:void 0}function Lk(n){let[e,t]=[H(n,"left_ms"),H(n,"counter")];if(!(!Number.isFinite(e)||!(t>=0)))return{kind:"held",leftMs:e,counter:t,by:W(n,"by"),holder:W(n,"holder"),ignoresQueue:W(n,"hands_over")==="no",isUnsubscribed:W(n,"subscribed")==="no"}}function Mc(n){let e=H(n,"left_ms");return e>=0?{kind:"quarantined",leftMs:e,why:W(n,"why")}:void 0}var nr={name:"peek",source:hu,head:"record",needsCheck:!0,keys:["lock","counter"],args:[]};function ws(n){return{script:nr,keys:M(nr.keys,[n]),args:[],parse:Pk}}function Pk(n){let[e]=n;if(e==="quarantined")return Mc(n);if(e!=="holder")return e==="free"?{kind:e}:void 0;let[t,r]=[H(n,"token"),H(n,"left_ms")];return{kind:e,value:W(n,"value")??"",token:t,leftMs:r,readers:H(n,"readers")}}var Ik=["restarted","promoted","moved","emptied","evicted","reconnected","unsure"],Tu=Number.MAX_SAFE_INTEGER,Nk={kind:"granted",token:0};function Rt(n){switch(n.kind){case"extended":return Nk;case"lost":case"contested":return{kind:"lost"};case"held":return qk(n);case"quarantined":return Fk(n);default:return n}}function rr({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function qk({leftMs:n,counter:e,by:t,ignoresQueue:r}){return t==="readers"||t==="waiting-writer"?{kind:"held",pttlMs:n,token:e,by:t}:r?{kind:"held",pttlMs:n,token:e,ignoresQueue:r}:{kind:"held",pttlMs:n,token:e}}function Fk({kind:n,leftMs:e,why:t}){if(t==="replaced")return{kind:n,leftMs:e,isTakingOver:!0};let r=Ik.find(o=>o===(t==="failback"?"promoted":t));return r===void 0?{kind:n,leftMs:e}:{kind:n,leftMs:e,why:r}}function $(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function de(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function or(n,e){return 2*e*n+2}function Eu(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function sr(n,e){return n.ttlMs-n.driftMs-de(n.since,e)}var bn=1e3,Cu=256,ro=1024,$e=5,Oc=1e4,Ac=200,Dk=1e3,xu=1e4,fe=366*864e5,Vk=200,Wk=.1,Hk=2e3,Bk=.25,Uk=()=>0,Kk=["record","run-id","disk","nothing"],Rs=(n,e)=>Qr(e,n),Gk={ttlMs:{scope:"redlock",fallback:Oc,parse:(n,e,t)=>Pc(t,n)},minValidityMs:{scope:"redlock",fallback:0,parse:(n,e,{maxTtlMs:t})=>At(e,n,0,t)},waitMs:{scope:"redlock",fallback:1e4,parse:jk},retry:{scope:"redlock",fallback:{},parse:Yk},renew:{scope:"redlock",fallback:!1,parse:Rs},label:{scope:"redlock",fallback:"",parse:Ss},maxHoldMs:{scope:"redlock",fallback:Number.POSITIVE_INFINITY,parse:$k},signal:{scope:"call",fallback:void 0,parse:n=>Nc(n)},shared:{scope:"call",fallback:!1,parse:Rs},permits:{scope:"call",fallback:0,parse:(n,e)=>P(e,n,1,bn)},reentrant:{scope:"call",fallback:!1,parse:Rs},fair:{scope:"call",fallback:!1,parse:Rs}},vs=new Map(Object.entries(Gk)),wn=[...vs.keys()],Lc=wn.filter(n=>vs.get(n)?.scope==="redlock"),Qk=Object.fromEntries([...vs].map(([n,e])=>[n,e.fallback]));function Mu(n){let e=Ss(`${ru()}:${process.pid}`.slice(-Ac)),t=P("maxTtlMs",n.maxTtlMs??fe,$e,fe),r=n.instanceTimeoutMs,o={...Qk,ttlMs:Math.min(Oc,t),label:e,awaitsSlowReplies:!1,waitsOutGrace:n.waitMs===void 0};return Ou(o,n,Lc,{maxTtlMs:t}),{...o,callDefaults:o,clockRateBound:At("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:r===void 0?void 0:At("instanceTimeoutMs",r,1,t),spareAfterMs:At("spareAfterMs",n.spareAfterMs??Math.min(20,t),0,t),restart:kt("restart",n.restart??"record",Kk),quarantineNewServers:n.quarantineNewServers===void 0?void 0:Qr("quarantineNewServers",n.quarantineNewServers),waitForDisk:Qr("waitForDisk",n.waitForDisk??!1),maxTtlMs:t,protectedTtlMs:n.maxTtlMs??Oc,processLabel:e,tombstoneMs:P("tombstoneMs",n.tombstoneMs??1e4,0,fe),counterIdleMs:P("counterIdleMs",n.counterIdleMs??3e5,1e3,fe),prefix:oo("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new F}}function ir(n,e){let t={...n.callDefaults},r=Object.getPrototypeOf(e)===Object.prototype;if(Ou(t,e,r?Object.keys(e):wn,n),t.fair&&(t.shared||t.permits>0))throw new RangeError("fair cannot be combined with shared or permits");if(t.permits>0&&t.shared)throw new RangeError("permits cannot be combined with shared");return t.maxHoldMs<t.ttlMs&&(t.ttlMs=t.maxHoldMs),Ic(n,t.ttlMs,t.minValidityMs),e.waitMs!==void 0&&(t.waitsOutGrace=!1),t.waitMs===0&&(t.awaitsSlowReplies=!0,n.world.isManual===!0&&(t.retry=Uk)),t}function Ou(n,e,t,r){for(let o of t){let s=vs.get(o),i=e[o];s===void 0||i===void 0||i===null&&s.scope==="redlock"||(n[o]=s.parse(i,o,r))}}function Pc(n,e){if(Number.isInteger(e)&&e>=$e&&e<=n.maxTtlMs)return e;if(typeof e=="number"&&e>n.maxTtlMs&&n.maxTtlMs<fe)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${dn(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return P("ttlMs",e,$e,n.maxTtlMs)}function Ic(n,e,t=n.minValidityMs){if(t===0)return t;let r=At("minValidityMs",t,0,n.maxTtlMs),{restart:o,protectedTtlMs:s,clockRateBound:i}=n,a=o==="nothing"?e:Math.min(e,s),c=a-or(a,i);if(r<c)return r;let l=a<e?"the longest validity unless you set maxTtlMs":`the validity of a lock with a ttlMs of ${e}`;throw new RangeError(`minValidityMs must be less than ${c}, ${l}, got ${r}`)}function Nc(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function ar(n){if(typeof n=="string"&&n!==""&&n.length<=ro&&n.isWellFormed())return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>Cu)throw new RangeError(`a lock can have at most ${Cu} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(!t.isWellFormed())throw new RangeError("a resource name contains half a character. Call toWellFormed() on it");if(t===""||t.length>ro)throw new RangeError(`a resource name must have 1 to ${ro} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function Q(n,e=xu){let t=Math.max(Dk,L(n,n.maxTtlMs));return Math.max(t,Math.min(e,xu))}function L(n,e){let t=n.waitForDisk?Math.min(Hk,e*Bk):Math.min(Vk,e*Wk);return Math.min(n.instanceTimeoutMs??t,e)}function Ss(n){if(typeof n!="string")throw new TypeError(un("label","a string",n));if(n.length>Ac)throw new RangeError(`label must have at most ${Ac} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function $k(n){return n===Number.POSITIVE_INFINITY?n:P("maxHoldMs",n,$e,fe)}function jk(n){return n===Number.POSITIVE_INFINITY?n:At("waitMs",n,0,fe)}function Yk(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&At(`retry.${e}`,n[e],0,fe);return n}function oo(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);if(e.length>ro)throw new RangeError(`${n} can have at most ${ro} characters, got ${e.length}`);return e}var Au={keepsAlive:!0},Xk=50;function Rn({batchers:n,allInstances:e,settings:t,quorum:r,throttle:o},s){let{request:i,ttlMs:a,select:c,isEnough:l,cancellation:d,awaitsSlowReplies:m=!0}=s;if(d?.isCancelled)return Promise.resolve([]);let{world:f}=t,p=n.map((O,X)=>typeof i=="function"?i(X):i),h=new Set(e.filter(O=>p[O]!==void 0)),g=()=>[...h].map(O=>n[O].health),v=f.monotonicMs(),x=[];return o.enter(),new Promise(O=>{let X=!1,be=!1,Le=()=>{be||(be=!0,Ud.cancel(),Cg?.(),o.leave(),O([...x]))},me=()=>{let Gr=!X||g().some(jn=>jn.isBusyAheadOf(v)),ln=g().filter(jn=>jn.mayAnswer()).length;X=!0,!Gr||y(r,x.length)||!y(r,x.length+ln)?Le():Ud=f.setTimer(me,zk(t,s),Au)},gt=(Gr,ln)=>{let jn=c(Gr,ln);jn!==void 0&&x.push(jn),h.delete(ln);let xg=y(r,x.length)&&(X||!g().some(({isResponsive:Mg})=>Mg));(h.size===0||xg||l(x))&&Le()},Eg=m?me:()=>f.defer(Le),Ud=f.setTimer(Eg,L(t,a),Au),Cg=d?.onCancel(Le);for(let[Gr,ln]of p.entries())ln!==void 0&&n[Gr]?.send(ln,gt)})}function zk(n,{ttlMs:e,maxReplyWaitMs:t=Number.POSITIVE_INFINITY}){let r=Math.max(t-L(n,e),Xk);return Math.min(Q(n,0),e,r)}function vn(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function Lu(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}async function vt(n,e){let{allInstances:t,quorum:r,settings:o}=n,s=new Set,i=new Map,a=o.world.monotonicMs(),c=await Rn(n,{...e,ttlMs:e.ttlMs??o.maxTtlMs,select:(m,f)=>{let p=Pu(m)?void 0:e.select(m,f);return Pu(m)?i.set(f,Rt(m)):p===void 0?i.set(f,{kind:"down",cause:gn(m)}):s.add(f),p},isEnough:m=>y(r,m.length)&&e.isEnough?.(m)===!0}),l={kind:"timed-out",afterMs:Math.round(o.world.monotonicMs()-a)},d=t.map(m=>s.has(m)?void 0:i.get(m)??l);return{answers:c,failures:d}}async function Dt(n,{resource:e,action:t,...r}){let o=n.quorum.votes,{answers:s,failures:i}=await vt(n,r);if(y(n.quorum,s.length))return s;let a=cr(n,i);throw new E({resources:[e],reason:"refused",verdicts:a,quorum:o,attempts:1,action:t})}function cr({batchers:n},e){return n.map(({instance:t},r)=>vn(t,e[r]??{kind:"unanswered"}))}function Pu(n){return n.kind==="down"||n.kind==="quarantined"}async function so(n,e){let t=await Dt(n,{resource:e.resource,action:"inspect",request:ws(e),select:Fc});return qc(t,n.quorum)}function qc(n,e){let t=n.filter(r=>r!=="free");return t.map(r=>t.filter(o=>r.readers>0?o.readers>0:o.value===r.value)).filter((r,o)=>r[0]===t[o]&&y(e,r.length+e.instances-n.length)).sort((r,o)=>o.length-r.length).map(r=>({...[...r].sort((o,s)=>s.token-o.token)[0],remainingMs:Math.min(...r.map(({remainingMs:o})=>o))}))}function Fc(n){if(n.kind==="free")return"free";let{value:e,token:t,leftMs:r,readers:o}=n,s=r<0?Number.POSITIVE_INFINITY:r;return{value:e,label:jr(e),token:t,remainingMs:s,readers:o}}var io=Symbol.for("tidelock.lockView");function ao(n){return n[io]?.()}function _s(n){let{resources:e,value:t}=n,{claim:r}=n.grant;return{kind:r.slot!==void 0?"permit":r.mode==="shared"?"shared":"exclusive",resources:e,value:t,isHeld:()=>n.checkHeld(),isAborted:()=>n.upkeep.watchSignal().aborted,confirm:async()=>n.checkHeld()&&Dc(n.context,r.resources,t)}}async function Dc(n,e,t){return(await Promise.all(e.map(o=>so(n,o)))).every(o=>o.length===1&&o[0]?.value===t)}function Iu(n){Pt(n);let e=ao(n);if(e===void 0||e.resources.length===0)throw new TypeError("a transaction fence needs the lock itself, and not a copy of its fields");if(e.kind!=="exclusive")throw new TypeError(`a transaction fence needs an exclusive lock, but got ${e.kind==="permit"?"a permit":"a read lock"} for ${e.resources.join(", ")}, whose holders would shut each other out. Take an exclusive lock for the data that you write`);return{...e,token:n.token}}function Ie({token:n},e,t="another holder has entered since"){return new he({resource:e,token:n,highest:void 0,reason:"stale",detail:t})}function co({value:n}){return It()?.hasRemovedLock(n)===!0}async function Nu(n){let e=ao(n);return e?.kind!=="exclusive"||co(e)?!1:Re(()=>e.confirm()).catch(()=>!1)}function Ts(n){if("slot"in n&&n.slot!==void 0&&ao(n)!==void 0)throw new TypeError("A semaphore's permit can't enter a fence. Two permits can have the same token, so the fence would let both holders write. Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.")}var Vc="name, token, entry, entered",je={createTable:n=>`CREATE TABLE ${n} (name VARCHAR(64) PRIMARY KEY, token BIGINT NOT NULL, entry VARCHAR(80) NOT NULL, entered BIGINT NOT NULL)`,selectMarks:(n,e)=>`SELECT name, entry FROM ${n} WHERE name IN (${Sn(e)})`,deleteMarks:(n,e)=>`DELETE FROM ${n} WHERE name IN (${Sn(e)})`,selectNothing:n=>`SELECT ${Vc} FROM ${n} WHERE 1 = 0`,ping:"SELECT 1"};function Sn(n){return`'${n.join("', '")}'`}function Vu(n){return`name IN (${Sn(n.map(({name:e})=>e))}) AND entry IN (${Sn(n.map(({entry:e})=>e))})`}function qu(n,e,t="name, entry"){return`UPDATE ${n} SET token = token WHERE ${Vu(e)} RETURNING ${t}`}function Fu(n,{names:e,token:t,holderId:r,replaces:o},{uniqueValue:s,nowSeconds:i}){let a=e.map(c=>`('${c}', ${t}, '${r}' || ${s}, ${i})`);return`INSERT INTO ${n} AS mark (${Vc}) VALUES ${a.join(", ")} ON CONFLICT (name) DO UPDATE SET token = excluded.token, entry = excluded.entry, entered = excluded.entered WHERE mark.token < excluded.token OR mark.entry IN (${Sn(o)}) RETURNING name, entry`}var Wu="SET TRANSACTION READ WRITE",Vt={savepoint:"SAVEPOINT tidelock_fence",unlockTables:"UNLOCK TABLES",releaseSavepoint:"RELEASE SAVEPOINT tidelock_fence",rejectTransaction:Wu},Jk={databases:"MySQL or MariaDB",probe:"SELECT UNIX_TIMESTAMP()",upsert(n,{names:e,token:t,holderId:r,replaces:o}){let s=`CONCAT('${r}', UUID())`,i=e.map(c=>`('${c}', ${t}, ${s}, UNIX_TIMESTAMP())`),a=`LEFT(entry, ${r.length}) = '${r}'`;return`INSERT INTO ${n} (${Vc}) VALUES ${i.join(", ")} ON DUPLICATE KEY UPDATE entry = IF(token < ${t} OR entry IN (${Sn(o)}), ${s}, entry), token = IF(${a}, ${t}, token), entered = IF(${a}, UNIX_TIMESTAMP(), entered)`},hasReturning:!1,lockMarks(n,e){let t=e.map(({name:r,entry:o})=>{let s=`FROM ${n} WHERE name = '${r}'`;return`SELECT name, entry ${s} AND entry = '${o}' AND entry = (SELECT entry ${s}) FOR UPDATE`});return t.length===1?t[0]:`(${t.join(") UNION ALL (")})`},rejectTransaction:Wu},Du="name, entry, set_config('tidelock.fenced', 'on', true) AS fenced",at={postgres:{databases:"PostgreSQL 13 or later",probe:"SELECT gen_random_uuid(), EXTRACT(EPOCH FROM now())",upsert:(n,e)=>Fu(n,e,{uniqueValue:"gen_random_uuid()",nowSeconds:"EXTRACT(EPOCH FROM now())"}),hasReturning:!0,lockMarks:(n,e)=>e.length===1?qu(n,e,Du):`SELECT ${Du} FROM ${n} WHERE ${Vu(e)} ORDER BY array_position(ARRAY[${Sn(e.map(({name:t})=>t))}], CAST(name AS TEXT)) FOR UPDATE`,selectIfOpen:"SELECT 1 AS is_open WHERE current_setting('tidelock.fenced', true) = 'on'"},mysql:Jk,sqlite:{databases:"SQLite 3.38 or later",probe:"SELECT hex(randomblob(16)), unixepoch()",upsert:(n,e)=>Fu(n,e,{uniqueValue:"hex(randomblob(16))",nowSeconds:"unixepoch()"}),hasReturning:!1,lockMarks:qu}};function ue(n,e){return ye(n)?Promise.resolve(n).then(e):e(n)}var Zk=bt({ttlMs:!0,minValidityMs:!0,signal:!0}),eb=[...Lc,...bt({tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0})],tb=bt({baseMs:!0,capMs:!0}),nb=bt({dataLoss:!0}),lr={acquire:{name:"acquire",callWithCallback:"using"},tryAcquire:{name:"tryAcquire",waitingCall:"acquire",callWithCallback:"tryUsing"},using:{name:"using",nonRenewingCall:"acquire"},tryUsing:{name:"tryUsing",waitingCall:"using",nonRenewingCall:"tryAcquire"},adopt:{name:"adopt with a callback",nonRenewingCall:"adopt without a callback"}},Hu={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",automaticExtensionThreshold:"using() renews the lock automatically, while about half of its TTL is left"},rb={period:"periodMs",interval:"periodMs",retry:"retries",retryCount:"retries",retryAttempts:"retries"};function Bu(n){let e=Es(n,eb,"Redlock");return we(e?.tolerate,nb,{ownerName:"tolerate"}),e}function lo(n,e){let t=e[0],o=typeof t=="number"?{ttlMs:t}:t===void 0?{}:Es(t,wn,"a lock");for(let s=1;s<e.length;s++)o=ob(n,o,e[s]);return Wc(n,o)}function ob(n,e,t){if(t==null)return e;if(typeof t!="object"){let o=typeof t=="function"?n.callWithCallback:void 0,s=o===void 0?"pass a TTL, options, or both":`use ${o} to run a callback`;throw new TypeError(`${n.name} got an extra ${typeof t} argument: ${s}`)}let r={...Es(t,wn,"a lock")};for(let o in e){let s=e[o];if(s!==void 0){if((r[o]??s)!==s)throw new TypeError(`${n.name} got ${o} twice: pass it once`);r[o]=s}}return r}function Wc(n,e){let{name:t,waitingCall:r,nonRenewingCall:o}=n;if(r!==void 0&&e.waitMs)throw new TypeError(`${t} never waits for a lock that is taken, so remove waitMs. To wait, use ${r}, and catch the LockUnavailable error whose isContention is true.`);if(o!==void 0&&e.renew===!1)throw new TypeError(`${t} always renews its lock, so remove renew: false. To let the lock expire, set maxHoldMs, or use ${o}.`);return e}function Uu(n){!nu(n)&&!(typeof n=="number"&&n>0)||(we(n,["drainMs","timeoutMs","waitForLocks"],{ownerName:"close"}),jd({waitForLocks:Object(n).waitForLocks}))}function Wt(n,e,t){let r=e.some(o=>o==="periodMs")?rb:void 0;return we(n,e,{ownerName:t,aliases:{...Hu,...r}}),n}function Hc(n={}){return typeof n=="number"?{ttlMs:n}:Es(n,Zk,"an extension")}function sb(n,e){for(let t in n)if(!e.includes(t))return!1;return!0}function Es(n,e,t){if(typeof n=="object"&&n!==null&&sb(n,e)&&!("retry"in n))return n;we(n,e,{ownerName:t,aliases:Hu});let{retry:r}=Object(n);return typeof r!="function"&&we(r,tb,{ownerName:"retry"}),n}var ib=ab();function ab(){let n="[A-Za-z_][A-Za-z0-9_$]*",e=String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`,t=String.raw`"${e}"|\x60${e}\x60|\[${e}\]`,r=`(?:${n}|${t})`;return new RegExp(String.raw`^${r}(?:\.${r})*$`,"u")}function Cs(n){if(typeof n=="string"&&ib.test(n))return n;throw new TypeError(`${JSON.stringify(n)} is not a valid table name. Write it as in your SQL: orders, billing."Invoice", \`order\` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.`)}var uo="tidelock_fences",cb=bt({dialect:!0,query:!0,transaction:!0,table:!0});function Ku(n){we(n,cb,{ownerName:"transactionFence",aliases:{tableName:"table"}});let e=kt("dialect",n.dialect,Object.keys(at)),t=Yn("query",n.query),r=Yn("transaction",n.transaction);return{dialect:e,query:t,transaction:(o,s)=>r(i=>o(i),s),table:Cs(n.table??uo)}}var lb=100;function Gu(n={}){Wt(n,[...wn,"retries"],"fence.using");let{retries:e=0,...t}=n;return{retries:P("retries",e,0,lb),lockOptions:t}}var db=/^[\w-]+$/,Qu="the fence was used inside another transaction, whose reads may be out of date. Acquire the lock and enter the fence outside any transaction, and let entry.transaction() start one",xs=class{name;dialectName;#e;#t;#n;constructor({table:e=uo,dialect:t,query:r,execute:o}){this.name=e,this.dialectName=t,this.#e=at[t],this.#t=r,this.#n=o??(s=>r(s,void 0))}async create(){let e=()=>this.accepts(je.selectNothing(this.name));try{await e()||await this.#n(je.createTable(this.name))}catch(t){if(!await e())throw t}}write(e,t){let{upsert:r,hasReturning:o}=this.#e,{names:s}=e;return ue(this.#t(r(this.name,e),t),i=>{let a=o?Bc(i):void 0;return a?.size===s.length?a:this.read(s,t)})}read(e,t){return ue(this.#t(je.selectMarks(this.name,e),t),Bc)}lock(e,t){return ue(this.#t(this.#e.lockMarks(this.name,e),t),r=>{let o=Bc(r);return e.find(({name:s,entry:i})=>o.get(s)!==i)})}send(e,t){return this.#t(e,t)}async assertNoTransaction(){let e=this.#e.rejectTransaction;if(e!==void 0)try{await this.#t(e,void 0)}catch(t){throw await this.assertDialect(t),await this.rejects(e)?new RangeError(Qu,{cause:t}):t}}async assertDialect(e){let{probe:t,databases:r}=this.#e;if(await this.rejects(t))throw new TypeError(`the fence's dialect is '${this.dialectName}', but your database isn't ${r}. Correct the dialect option, or upgrade the database`,{cause:e})}async rejects(e){return await this.accepts(je.ping)&&!await this.accepts(e)}async accepts(e,t){try{return await this.#t(e,t),!0}catch{return!1}}};function $u(n){return new RangeError(`the transaction can't see the row that the fence has written to ${n}. If your transaction function selects a tenant's schema or role, add the schema to the table option, or select them inside your callback. Otherwise ${Qu}`)}function Ms(){return new TypeError("the fence's query function must return the rows as objects: rows, { rows } or [rows, \u2026]")}function Uc(n){let e=Array.isArray(n)?n[0]:Object(n).rows,t=Array.isArray(e)?e:n;if(!Array.isArray(t))throw Ms();return t}function Bc(n){let e=Uc(n),t=new Map;for(let r of e){let{name:o,entry:s}=Object(r);if(o===void 0||typeof s!="string"||!db.test(s))throw Ms();t.set(o instanceof Uint8Array?new TextDecoder().decode(o):String(o),s)}if(e.length>t.size)throw new Error("the fence's table has several rows for one lock. Empty it, and make the column name its primary key");return t}var ub=1e3;function ju(n){return ue(Kc(n)?Promise.all(n):n,e=>(mb(e),e))}function Kc(n){return Array.isArray(n)&&n.some(ye)}function mb(n){let e=[n];for(let t of e){if(typeof t!="object"||t===null)continue;if(fb(t))throw new TypeError("the callback of entry.transaction returned a query that may never have run, so the transaction was rolled back. Await each query inside the callback, and with Kysely, call its execute()");let r=ub-e.length;if(Array.isArray(t))e.push(...t.slice(0,r));else if(r>0&&Object.getPrototypeOf(t)===Object.prototype)for(let o of Object.keys(t).slice(0,r))e.push(Object.getOwnPropertyDescriptor(t,o)?.value)}}function fb(n){return ye(n)?n.constructor?.name!=="Promise":"toOperationNode"in n&&"execute"in n}var pb=[1213,1020];function Yu(n,e){if(n.dialectName==="mysql")return hb(n,e);let{selectIfOpen:t}=at[n.dialectName],r=o=>t===void 0||Re(()=>ue(n.send(t,o),s=>Uc(s).length>0));return{detectsEarlyEnd:t!==void 0,start:(o,s)=>s(),isOpen:r,async hasEndedBefore(o,s){let[i]=await Promise.allSettled([(async()=>r(s))()]);return i.status==="fulfilled"&&!i.value}}}function Xu(n,e){return n.dialectName==="mysql"&&n.accepts(Vt.savepoint,e)}function hb(n,{hasSavepoints:e,seal:t}){let r=e||t!==void 0,o=(a,c)=>Re(()=>n.accepts(a,c)),s=async a=>{let c=r?await o(Vt.releaseSavepoint,a):!await o(Vt.rejectTransaction,a);return c||await o(Vt.unlockTables,a),c},i=a=>Promise.all([t?.(a),r&&a(Vt.savepoint)]);return{detectsEarlyEnd:!0,async start(a,c){let[l,d]=await Promise.allSettled([Re(async()=>i(m=>n.send(m,a))),(async()=>c())()]);if(d.status==="rejected")throw d.reason;if(l.status==="rejected")throw l.reason;return d.value},isOpen:s,hasEndedBefore:async(a,c)=>!yb(a)&&!await s(c)&&o(je.ping,c)}}function yb(n){return[...hn(n)].some(e=>{let{errno:t,parent:r,meta:o}=Object(e);return pb.includes(Number(t??r?.errno??o?.driverAdapterError?.cause?.originalCode))})}var zu=1e4,Ju=16,gb=3;async function Gc(n,e,t=new F){let[r,o]=[t.randomName(Ju),t.randomName(Ju)],s=!1,i,a=(m,f)=>kb({table:n,tx:m,world:t},Zu(o),f),c=(m,f)=>{throw m.size===0?Ms():(i={tx:f,lateWrites:a(f,gb)},new Error("the fence is testing a rollback"))},l=m=>{let f=ue(Xu(n,m),h=>(s=h,n.write(Zu(r),m))),p=ue(em(f,t),h=>c(h,m));return ye(p)&&p.then(void 0,()=>{}),p},d;try{d=e(l),await d}catch(m){if(i===void 0)throw await n.assertDialect(m),await wb(n,m);return await i.lateWrites,await a(i.tx,1),await bb(n,r,o),{isSynchronous:d===void 0,hasSavepoints:s}}throw Os()}function Zu(n){return{names:[n],token:0,holderId:"test",replaces:[]}}async function kb({table:n,tx:e,world:t},r,o){if(n.dialectName==="sqlite")return;let s=at[n.dialectName].upsert(n.name,r);for(let i=0;i<o;i++)await Promise.allSettled([em(n.accepts(s,e),t)])}async function bb(n,e,t){let r=await n.read([e,t]);if(r.size!==0)throw await n.accepts(je.deleteMarks(n.name,[e,t])),new TypeError(r.has(e)?`a row that the fence wrote has survived a rollback. The fence's transaction function must start a new transaction, its query function must use the tx that it is given, and on MySQL ${n.name} must use InnoDB`:"a statement that was sent through tx after the rollback has committed, so a failed transaction could leave writes behind. Use your library's own fence, such as pgFence(pool), with a connection pool and the library's current version. With transactionFence, make tx refuse statements once its callback has finished")}function Os(){return new TypeError("the fence's transaction function must wait for its callback, and rethrow its error after the rollback")}async function wb(n,e){return await n.rejects(je.selectNothing(n.name))?new Error(`the fence can't read its table ${n.name}. If it exists, check its columns and your permissions. Otherwise call fence.createTable(), or add it in a migration: ${je.createTable(n.name)}`,{cause:e}):e}function em(n,e){return ye(n)?new Promise((t,r)=>{let o=`the fence's first statement got no reply within ${zu} ms. Check that its query function uses the tx that it is given, instead of waiting for another connection`,s=e.setTimer(()=>r(new Error(o)),zu,{keepsAlive:!0});n.then(t,r).then(()=>s.cancel())}):n}var As=class{#e;#t;#n={kind:"running"};#r="undecided";#o=!1;constructor(e,t){this.#e=e,this.#t=t}get isRunning(){return this.#n.kind==="running"}async run(e){try{await e((r,o)=>this.#s(r,o))}catch(r){return this.#l(r)}let t=this.#n;return t.kind==="returned"&&this.#r==="allowed"&&!this.#o?{kind:"committed",value:t.value}:t.kind==="rejected"?this.#l(Os()):(this.#o=!0,this.#l(Os()))}#s(e,t){let r=()=>ue(t?.(),s=>s??e);this.#n={kind:"running"};let o=this.#e.monitor.start(e,()=>this.#a(e));return ue(o,s=>{if(s===void 0)return ue(this.#i(e,r),i=>this.#c(r,i));throw this.#n={kind:"rejected",mark:s},Ie(this.#e.holder,s.resource)})}#i(e,t){let{monitor:r}=this.#e,o=()=>ue(this.#t(e),ju);return r.detectsEarlyEnd?(async()=>o())().catch(async s=>{throw await r.hasEndedBefore(s,await t())&&(this.#o=!0),s}):o()}#a(e){let{table:t,batches:r}=this.#e,o;for(let s of r)o=ue(o,i=>i??t.lock(s,e));return o}#c(e,t){this.#n={kind:"returned",value:t};let r=s=>{if(this.#o||=!s,this.#o)throw new Error("the transaction has already ended");if(this.#r==="forbidden")throw new Error("the fence's transaction function has already failed");this.#r="allowed"},o=ue(e(),s=>this.#e.monitor.isOpen(s));return ye(o)?Promise.resolve(o).then(r,s=>{throw this.#n={kind:"returned",value:t,abortError:s},s}):r(o)}async#l(e){let t=this.#n;if(this.#r==="undecided"&&(this.#r="forbidden"),this.#o)return{kind:"unknown",error:Rb(this.#e.holder,e)};let r=e;return t.kind==="rejected"&&(r=await this.#d(t.mark).catch(o=>o)),t.kind==="returned"&&t.abortError===e&&(r=vb(e)),this.#r==="allowed"?{kind:"unknown",error:r}:{kind:t.kind==="rejected"&&r instanceof he?"refused":"rolled-back",error:r}}async#d({resource:e,name:t,entry:r}){let{table:o,holder:s}=this.#e;if(co(s))return Ie(s,e);let i=(await o.read([t])).get(t);if(i===r)return $u(o.name);let a=i===void 0?`its row in ${o.name} has been deleted`:void 0;return Ie(s,e,a)}};function Rb({resources:n,token:e},t){let r=n.join(", "),o=`a fenced transaction for ${r} ended before its callback did, so a part of it may have committed. Don't commit or roll back through tx. On MySQL, don't catch a deadlock error, or send a statement that commits, such as TRUNCATE`;return new Ge({resource:r,token:e,highest:void 0,summary:o,cause:t})}function vb(n){let e=new Error(`the transaction ended before it could commit (${w(n)?n.message:n}). PostgreSQL aborts a transaction when a statement fails, even if your callback catches the error: use ON CONFLICT or a savepoint instead`,{cause:n}),{code:t}=Object(n);return t===void 0?e:Object.assign(e,{code:t})}import{AsyncResource as Tb}from"node:async_hooks";import{createHash as Eb}from"node:crypto";var tm=new Set;function ct(n,e,t){process.emitWarning(e,{type:"TidelockWarning",code:n,...t!==void 0&&{detail:t}})}function j(n,e,t){tm.has(e)||(tm.add(e),ct(n,e,t))}import{AsyncResource as Sb}from"node:async_hooks";var nm={runInAsyncScope:n=>n()},_b=!nt(),B=n=>n.isSimulated===!0||It()!==void 0;function dr(){let n=It();return n===void 0?_b?new Sb("tidelock"):nm:{...nm,observedCall:n.observeLockCall(F.prototype)}}var Cb=32,xb=4,Ls=class{#e;#t;#n;#r=new WeakMap;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async write(e){let{resources:t,handle:r}=e,o=r?.isNested===!0?this.#o(r):[],s=t.length>xb&&!B(this.#n),i=[];for(let c of s?[t]:t.map(l=>[l]))i.push(await this.#a(e,c));if(!e.isHeld())throw Ie(e,t.join(", "),"you no longer hold the lock");let a=i.flat();for(let c of o)await this.#i(e,c,a);return r!==void 0&&this.#s(r,a),i}#o(e){let t=this.#r.get(e.held)??new Map;for(let r of t.keys())r.isHeld||t.delete(r);return[...t].filter(([r])=>r!==e).map(([,r])=>[...r.values()])}#s(e,t){let r=this.#r.get(e.held)??new Map,o=r.get(e)??new Map,s=t.map(({entry:i})=>i).join(" ");o.delete(s),o.set(s,{marks:t,context:new Tb("tidelock")}),this.#r.set(e.held,r.set(e,o))}async#i(e,t,r){let o=new Map;for(let[s,i]of t.entries())for(let{entry:a}of i.marks)o.set(a,s);for(let[s,{context:i,marks:a}]of t.entries()){let c=a.filter(({name:f,entry:p})=>r.some(h=>h.name===f&&h.entry!==p));if(c.length===0)continue;let l=()=>this.#e.read(c.map(({name:f})=>f)),d=await this.#t.run({holder:e,resources:[]},()=>i.runInAsyncScope(l)),m=c.find(({name:f})=>(o.get(d.get(f))??-1)<s);if(m!==void 0)throw Ie(e,m.resource)}}async#a(e,t){let{token:r,value:o}=e,s=t.map(rm),i=rm(`${r} ${o}`).slice(0,Cb),a=({entry:h})=>!h.startsWith(i),c=async h=>{let g=()=>this.#e.write({names:s,token:r,holderId:i,replaces:h}),v=await this.#t.run({holder:e,resources:t},g);return s.map((x,O)=>({resource:t[O],name:x,entry:v.get(x)??""}))},l=await c([]),d=l.filter(a);if(d.length===0)return l;if(co(e)||!await e.confirm())throw Ie(e,d[0].resource);let m=await c(d.map(({entry:h})=>h)),f=m.find(a);if(f!==void 0)throw Ie(e,f.resource);let p=d.find(({entry:h})=>h!=="");return p!==void 0&&Mb(this.#e.name,p.resource),m}};function Mb(n,e){j("TIDELOCK_FENCE",`The fence has replaced a token in ${n} that came from another Redis or lock prefix. That is expected in a failover, and after you copy a database or move your locks. If both are still in use, their locks don't exclude each other, and transactions will often fail with StaleToken: give all processes the same Redis and prefix.`,`The first such lock was ${e}.`)}function rm(n){return Eb("sha256").update(n).digest("hex")}var Ps=250,Qc=8,Ob=2,Is=class{#e;#t=new Map;constructor(e){this.#e=e}async run(e,t){if(B(this.#e))return t();for(;e.resources.some(o=>this.#n(o));)if(await C(this.#e,Ps),om(e.holder))throw sm(e.holder);let r=t();return ye(r)?this.#r(e,r):r}#n(e){return[...this.#t.get(e)??[]].filter(({holder:r})=>!r.isHeld()).length>=Ob}#r(e,t){let{holder:r}=e;return this.#o(e),new Promise((o,s)=>{let i=0,a=()=>{++i===Qc&&Ab(r);let l=om(r);l&&s(sm(r)),(!l||i<Qc)&&(c=this.#e.setTimer(a,Ps))},c=this.#e.setTimer(a,Ps);t.then(o,s).then(()=>{c.cancel(),this.#s(e)})})}#o(e){if(!nt())for(let t of e.resources)this.#t.set(t,(this.#t.get(t)??new Set).add(e))}#s(e){for(let t of e.resources){let r=this.#t.get(t);r?.delete(e),r?.size===0&&this.#t.delete(t)}}};function om(n){return n.isAborted?.()??!n.isHeld()}function sm(n){return Ie(n,n.resources.join(", "),"the lock was lost or given up while enter was waiting for the database")}function Ab({resources:n}){j("TIDELOCK_FENCE",`The fence has waited ${Qc*Ps/1e3} s for the database to let a holder enter. Redis is not the cause: an earlier holder's transaction may still be open, or your connection pool may be exhausted. Keep slow work outside transactions, and let the database end idle ones.`,`The first such lock was ${n.join(", ")}.`)}var im=new ve,I=class{#e;#t;#n;#r;#o;#s;#i;constructor(e,t=new F){let{transaction:r}=e;this.#e=e,this.#t=new xs(e),this.#r=new Is(t),this.#o=new Ls(this.#t,this.#r,t),this.#n=(o,s)=>r(o,s)}get adapter(){return this.#e}createTable(){return this.#t.create()}async using(e,t,...r){if(typeof e?.[Zr]!="function")throw new TypeError("the first argument of fence.using must be a Redlock from tidelock/redlock. With other locks, call fence.enter(lock)");let o=Yn("the callback of fence.using",r.pop());if(r.length>1||typeof r[0]=="number")throw new TypeError("fence.using takes its options in one object, such as { ttlMs: 5_000, retries: 3 }");let{retries:s,lockOptions:i}=Gu(r[0]),a=hs();return e[Zr](c=>fu(c,{retries:s,signal:i.signal,hold:l=>e.using(t,i,l),enter:(l,d)=>this.#a(l,{owner:d,callers:a}),work:o}))}async enter(e){return(await this.#a(e,{callers:hs()})).entry}async#a(e,t){let r=Iu(e);this.#u(r);let o=await this.#r.run({holder:r,resources:[]},()=>this.#l()),s=await this.#o.write(r),i=Yu(this.#t,{...o,seal:this.#e.seal});return{entry:{transaction:async(c,l)=>{Yn("a transaction's callback",c),this.#u(r);let d=o.isSynchronous?p=>Pb(c,p):c,m=new As({table:this.#t,monitor:i,holder:r,batches:s},d),f=()=>m.run(p=>this.#n(p,l));return Jn.record(()=>im.run({fence:this,holder:r,transaction:m},f),t)}},confirm:()=>this.#c(r,s)}}async#c(e,t){let r=t.flat(),o=()=>this.#t.read(r.map(({name:a})=>a)),s=await this.#r.run({holder:e,resources:[]},o),i=r.find(({name:a,entry:c})=>s.get(a)!==c);if(i!==void 0)throw Ie(e,i.resource)}async#l(){return await this.#t.assertNoTransaction(),this.#s??=await Re(()=>this.#d()),this.#s}#d(){return nt()?Gc(this.#t,this.#n):(this.#i??=Gc(this.#t,this.#n).finally(()=>{this.#i=void 0}),this.#i)}#u({resources:e}){for(let{fence:t,holder:r,transaction:o}of im.enclosing()){let s=r.resources.find(i=>e.includes(i));if(t===this&&o.isRunning&&s!==void 0)throw new RangeError(`this call is inside a fenced transaction for ${s}, and would wait for it forever: use that transaction's tx instead`)}}};function Lb(n){return new I(Ku(n))}function Pb(n,e){let t="your driver's transactions are synchronous, so the callback must not be async or return a promise or an array of queries";if(Object.prototype.toString.call(n)==="[object AsyncFunction]")throw new TypeError(t);let r=n(e);if(ye(r)||Kc(r))throw new TypeError(t);return r}var Ib=["read uncommitted","read committed","repeatable read","serializable"];function Ye(n,e,t=[]){return we(e,["table",...t],{ownerName:n,aliases:{tableName:"table"}}),{table:Cs(e?.table??uo)}}function He(n,e,t=[]){let{table:r}=Ye(n,e,["dialect",...t]);return{table:r,dialect:kt("dialect",e?.dialect,Object.keys(at))}}function lt(n){we(n,["isolationLevel"],{ownerName:"entry.transaction"});let e=n?.isolationLevel;return e===void 0?void 0:kt("isolationLevel",e,Ib)}function Ns(n,e){if(e!==void 0)throw new TypeError(`the transactions of ${n} take no options`)}function Nb(n,e){return e.every(t=>typeof Object(n)[t]=="function")}function Y(n,e,t){if(!Nb(n,e))throw new TypeError(t);return n}function qb(n,e){let t=Y(n,["prepare","transaction"],"betterSqlite3Fence needs a Database of better-sqlite3");return new I({...Ye("betterSqlite3Fence",e),dialect:"sqlite",query(r){let o=t.prepare(r);return o.reader?o.all():o.run()},transaction(r,o){return Ns("betterSqlite3Fence",o),t.transaction(r)(t)}})}var Xe=class{#e=new Set;#t=!0;get isOpen(){return this.#t}admit(e){if(!this.#t)return Promise.reject(dt());let t=e();return ye(t)?this.#r(Promise.resolve(t)):t}async stop(e){if(this.#t)return await this.#n(),e}async closeAfter(e){try{await e()}catch(t){throw await this.#n(),t}for(let t of await this.#n())if(t.status==="rejected")throw t.reason}#n(){return this.#t=!1,Promise.allSettled(this.#e)}#r(e){return this.#e.add(e),e.finally(()=>this.#e.delete(e))}};function dt(){return new Error("this statement wasn't sent, because its fenced transaction has ended. Await every statement inside the callback of entry.transaction")}function ur(n){return typeof Object(n).totalCount=="number"}function qs(n){let{pool:e,getConnection:t}=Object(n);return typeof t=="function"&&typeof e?.getConnection=="function"}async function mr({gate:n,client:e,send:t,end:r},o,s){let i={query:t,execute:t};try{await n.closeAfter(async()=>s(await o(e),()=>n.stop(i)))}catch(a){throw await Promise.allSettled([r("ROLLBACK")]),a}await r("COMMIT")}async function Fs(n){let e=await n.connect(),t=new Xe,r=()=>{};return e.on("error",r),{gate:t,client:{query(...o){let s=t.admit(()=>e.query(...o)),i=o.at(-1);return t.isOpen||typeof i!="function"?s:s.catch(a=>i(a))}},send:(...o)=>e.query(...o),async end(o){try{await e.query(o)}catch(s){throw e.release(!0),s}e.off("error",r),e.release(!1)}}}async function Ds(n,e){let t=await n.getConnection(),r=new Xe;return{gate:r,client:{query:(...s)=>r.admit(()=>t.query(...s)),execute:(...s)=>r.admit(()=>t.execute(...s)),get connection(){if(!r.isOpen)throw dt();return t.connection}},send:(...s)=>t.query(...s),async end(s){let i=!1;try{let a=t.query(s);s==="ROLLBACK"&&await a,[,i]=await Promise.all([a,e.lift(c=>t.query(c))])}finally{i?t.release():t.destroy()}}}}var Te=class{#e;apply=async e=>{if(this.#e!==void 0)return void await e($c(this.#e));try{await e($c("transaction_read_only")),this.#e="transaction_read_only"}catch{await e($c("tx_read_only")),this.#e="tx_read_only"}};async lift(e){let t=this.#e===void 0?["SET SESSION TRANSACTION READ WRITE","SET autocommit = 1"]:[`SET SESSION autocommit = 1, SESSION ${this.#e} = 0`];try{for(let r of t)await Re(async()=>e(r));return!0}catch{return!1}}};function $c(n){return`SET SESSION autocommit = 0, SESSION ${n} = 1`}var am="drizzleFence needs the result of drizzle(), not a transaction";function Fb(n,e){let t=He("drizzleFence",e),r=Y(n,["transaction"],am);if(r.$client===void 0)throw new TypeError(am);let o=t.dialect==="sqlite";return Y(n,[o?"all":"execute"],`the fence's dialect is '${t.dialect}', but this Drizzle uses another one`),new I({...t,query:(s,i=r)=>o?i.all(s):i.execute(s),execute:s=>o?r.run(s):r.execute(s),...Db(r,t)})}function Db(n,{dialect:e}){let t=n.session.client,r=s=>async(i,a)=>mr(await s(),c=>Vb(n.session,c,a),i);if(e==="postgres"&&ur(t))return{transaction:r(()=>Fs(t))};if(e!=="mysql")return{transaction:(s,i)=>n.transaction(s,i)};if(!qs(t))throw new TypeError("with the dialect 'mysql', drizzleFence needs a Drizzle on a pool of mysql2. Otherwise it can't stop the writes that follow a deadlock");let o=new Te;return{seal:o.apply,transaction:r(()=>Ds(t,o))}}function Vb(n,e,t){let r=Object.assign(Object.create(n),{client:e});return new Promise((o,s)=>{r.transaction(i=>new Promise(()=>o(i)),t).catch(s)})}async function Vs(n){n.destroy===void 0?await Promise.allSettled([n.end()]):n.destroy()}var cm="knexFence needs the result of knex(), not a transaction";function Wb(n,e){let t=He("knexFence",e),r=Y(n,["raw","transaction"],cm);if(r.isTransaction)throw new TypeError(cm);let o=t.dialect==="mysql"?new Te:void 0;return new I({...t,...o&&{seal:o.apply},query:(s,i=r)=>i.raw(s),transaction(s,i){if(i?.connection!==void 0)throw new TypeError("a fenced transaction takes its own connection from Knex's pool: remove the option connection");return t.dialect==="sqlite"?r.transaction(s,i):Hb({knex:r,seal:o,config:i},s)}})}async function Hb({knex:n,seal:e,config:t},r){let o=await n.client.acquireConnection(),s,i,a=d=>n.raw(d).connection(o),c=d=>{let{commit:m,rollback:f}=d,p=!1,h=g=>(p&&(i._completed=!1),p=!1,g());return d.commit=g=>h(()=>m(g)),d.rollback=g=>s??=h(()=>f(g)),r(d,()=>{if(!i._completed)return p=!0,i._completed=!0,{raw:a}})},l=!0;try{i=n.transaction(c,{...t,connection:o}),await i}catch(d){throw l=await s!==void 0,d}finally{l&&await(e?.lift(a)??!0)||(await Vs(o),o.__knex__disposed??="a fenced transaction couldn't be ended"),delete o.__knexTxId,await n.client.releaseConnection(o)}}var lm="kyselyFence needs a Kysely, not a transaction";function Bb(n,e){let t=He("kyselyFence",e,["pool"]),r=Y(n,["executeQuery","transaction","connection"],lm);if(r.isTransaction)throw new TypeError(lm);e.pool!==void 0&&Gb(e.pool);let o=t.dialect==="mysql"?new Te:void 0;return new I({...t,...o&&{seal:o.apply},query:(s,i=r)=>mm(i,s),transaction(s,i){let a=lt(i),c=l=>a===void 0?l.transaction():l.transaction().setIsolationLevel(a);return o===void 0?c(r).execute(s):r.connection().execute(l=>Ub({connection:l,builder:c(l),seal:o},s))}})}function mm(n,e){let r={sql:e,parameters:[],query:{kind:"RawNode",sqlFragments:[e],parameters:[]},queryId:{queryId:e}};return n.executeQuery(r)}async function Ub({connection:n,builder:e,seal:t},r){let o=i=>mm(n,i),s=!0;try{await e.execute(i=>Kb(i,r))}catch(i){throw s=(await Promise.allSettled([o("ROLLBACK")]))[0].status==="fulfilled",i}finally{(!s||!await t.lift(o))&&await Promise.allSettled([o("KILL CONNECTION_ID()"),o("SELECT 1")])}}async function Kb(n,e){let t,r=async o=>{let{executeQuery:s}=o;return t=()=>Object.assign(o,{executeQuery:s}),o.executeQuery=async(i,a)=>{if(i.sql!=="commit")throw dt();return t?.(),o.executeQuery(i,a)},{executeQuery:s.bind(o)}};try{let o=async()=>n.getExecutor().provideConnection(r);await e(n,()=>o().catch(()=>{}))}catch(o){throw t?.(),o}}function Gb(n){let e="the option pool of kyselyFence must be a Pool of pg",t=Y(n,["on","off"],e);if(!ur(n))throw new TypeError(e);t.off("acquire",dm),t.on("acquire",dm)}function dm(n){n.off("error",um),n.on("error",um)}function um(){}function Qb(n,e){if(!qs(n))throw new TypeError("mysql2Fence needs a pool of mysql2/promise, or the result of pool.promise()");let t=new Te;return new I({...Ye("mysql2Fence",e),dialect:"mysql",seal:t.apply,query:(r,o=n)=>o.query({sql:r,rowsAsArray:!1,nestTables:!1}),async transaction(r,o){let s=lt(o),i=async a=>(s!==void 0&&await a.query(`SET TRANSACTION ISOLATION LEVEL ${s}`),await a.query("BEGIN"),a);await mr(await Ds(n,t),i,r)}})}function $b(n,e){if(!ur(n))throw new TypeError("pgFence needs a Pool of pg, because a Client can only run one transaction at a time");return new I({...Ye("pgFence",e),dialect:"postgres",query:(t,r=n)=>r.query(t),async transaction(t,r){let o=lt(r),s=async i=>(await i.query(o===void 0?"BEGIN":`BEGIN ISOLATION LEVEL ${o}`),i);await mr(await Fs(n),s,t)}})}function jb(n,e){let t=Y(n,["query","transaction"],"pgliteFence needs a PGlite, not a transaction");return new I({...Ye("pgliteFence",e),dialect:"postgres",query:(r,o=t)=>o.query(r),transaction(r,o){return Ns("pgliteFence",o),t.transaction(s=>Yb(s,r))}})}function Yb(n,e){let t=new Xe,r={query:n.query.bind(n)};for(let o of["query","sql","exec","rollback"]){let s=Reflect.get(n,o);Reflect.set(n,o,(...i)=>t.admit(()=>s.apply(n,i)))}return e(n,()=>t.stop(r))}function Xb(n,e){let t=Y(n,["unsafe","begin","end"],"postgresJsFence needs the result of postgres(), not a transaction");return new I({...Ye("postgresJsFence",e),dialect:"postgres",query:(r,o=t)=>o.unsafe(r),transaction(r,o){let s=lt(o);return t.begin(s===void 0?"":`isolation level ${s}`,r)}})}var zb=2**31-1,Ws=class{#e;#t=new Xe;#n;#r=Promise.resolve();#o=!1;constructor(e){this.#e=e}run(e,t){let{client:r}=this.#e,{adapter:o,transactionOptions:s}=r._engineConfig??{},i=o&&(t?.timeout??s?.timeout),a=async c=>{this.#n=c;let l=()=>e(c,()=>this.#t.stop({$queryRawUnsafe:d=>this.#d(d)}));if(await this.#t.closeAfter(()=>i?this.#s(l(),i):l()),this.#o)throw dt()};return r.$extends({query:{$allOperations:c=>this.#i(c)}}).$transaction(a,i?{...t,timeout:zb}:t)}#s(e,t){let r;return new Promise((o,s)=>{r=this.#e.world.setTimer(()=>s(Jb(t)),t),e.then(o,s)}).finally(()=>r?.cancel())}async#i(e){let{isMysql:t,senders:r}=this.#e,o=async()=>e.query(e.args),[s]=r.enclosing();return s==="check"?o():t?this.#t.admit(()=>this.#a(s==="fence"?o:()=>this.#c(e))):this.#t.admit(o)}#a(e){let t=this.#r.then(e);return this.#r=Promise.allSettled([t]),t}async#c({model:e,args:t,query:r}){if(this.#o)throw dt();let[o]=await Promise.allSettled([r(t)]);if((e===void 0||o.status==="rejected")&&(this.#o=await this.#l()),o.status==="rejected")throw o.reason;return o.value}async#l(){let[e]=await Promise.allSettled([Re(()=>this.#d(Vt.rejectTransaction))]);return e.status==="fulfilled"}#d(e){return this.#e.senders.run("check",async()=>this.#n?.$queryRawUnsafe(e))}};function Jb(n){let e=`the transaction was rolled back after its timeout of ${n} ms. Do less work in it, or pass a larger timeout to entry.transaction`;return Object.assign(new Error(e),{code:"P2028"})}function Zb(n,e){let t=He("prismaFence",e),r=Y(n,["$queryRawUnsafe","$transaction","$extends","$connect"],"prismaFence needs a PrismaClient, not a transaction");ew(r);let o=new ve,s={client:r,senders:o,isMysql:t.dialect==="mysql",world:new F};return new I({...t,query:(i,a)=>a===void 0||!s.isMysql?(a??r).$queryRawUnsafe(i):o.run("fence",async()=>a.$queryRawUnsafe(i)),transaction:(i,a)=>new Ws(s).run(i,a)})}function ew(n){let{query_timeout:e,connectionString:t=""}=n._engineConfig?.adapter?.config??{},r=new URLSearchParams(t.split("?")[1]);if(Number(r.get("query_timeout")??e)>0)throw new TypeError("prismaFence can't be used with pg's query_timeout, because the connection's next user would commit a transaction that has timed out. Set statement_timeout instead")}function tw(n,e){let t=He("sequelizeFence",e),r=Y(n,["query","transaction","getDialect"],"sequelizeFence needs a Sequelize"),o=t.dialect==="mysql"?new Te:void 0;return new I({...t,...o&&{seal:o.apply},query:(s,i)=>r.query(s,{transaction:i}),async transaction(s,i={}){if(i.transaction)throw new TypeError("a fenced transaction can't be a savepoint of another one: remove the option transaction");let a,c=async l=>{Y(l,["cleanup","forceCleanup"],"sequelizeFence needs Sequelize 6");let d=l.cleanup.bind(l);o!==void 0&&(l.cleanup=()=>{a??=rw({db:r,tx:l,seal:o},d)});try{await s(l,()=>nw(l))}finally{Hs(l)}};await r.transaction(i,c).finally(()=>a)}})}var jc="commit or rollback";function nw(n){if(!n.finished){n.finished=jc,Hs(n);for(let e of["commit","rollback"]){let t=n[e].bind(n);n[e]=()=>(n.finished===jc&&(n.finished=void 0),t())}return Object.create(n,{finished:{get:()=>n.finished===jc?void 0:n.finished}})}}async function rw({db:n,tx:e,seal:t},r){Hs(e),await t.lift(o=>n.query(o,{transaction:e,completesTransaction:!0}))?r():await Promise.allSettled([e.forceCleanup()])}function Hs(n){n.savepoints.push=()=>{throw dt()};for(let e of n.savepoints)e.finished??="rollback",Hs(e)}function ow(n,e){let t=He("typeormFence",e),r=Y(n,["createQueryRunner","transaction"],"typeormFence needs a DataSource, not an EntityManager"),o=t.dialect==="mysql"?new Te:void 0,s=new ve;return new I({...t,...o&&{seal:o.apply},query:(i,a=r.manager)=>a.query(i),transaction(i,a){let c=sw(a);return t.dialect!=="sqlite"?new Yc(r.createQueryRunner(),s,o).run(c,i):c===void 0?r.transaction(i):r.transaction(c,i)}})}function sw(n){let e=n?.isolationLevel,t=typeof e=="string"?{...n,isolationLevel:e.toLowerCase()}:n;return lt(t)?.toUpperCase()}var Yc=class{#e;#t;#n;#r;#o=new Xe;#s;constructor(e,t,r){this.#e=e,this.#t=e.query.bind(e),this.#n=t,this.#r=r,e.query=(...o)=>this.#i(o)}async run(e,t){let r=this.#e;try{if(await this.#o.closeAfter(async()=>{await r.startTransaction(e),await t(r.manager,()=>this.#o.stop({query:this.#t}))}),await this.#n.run(this,()=>r.commitTransaction()),r.isTransactionActive)throw new Error("the callback of entry.transaction returned while a nested transaction was still open")}catch(o){throw await Promise.allSettled([this.#n.run(this,()=>r.rollbackTransaction())]),o}finally{(r.isTransactionActive||!await this.#a())&&await Promise.allSettled([r.connect().then(Vs)]),await r.release()}}async#i(e){return this.#n.enclosing().includes(this)?(this.#e.isTransactionActive||await this.#a(),this.#t(...e)):this.#o.admit(()=>this.#t(...e))}async#a(){return this.#s??=this.#r?.lift(async e=>iw(await this.#e.connect(),e)),this.#s??!0}};function iw(n,e){let t=n;return new Promise((r,o)=>t.query(e,s=>s?o(s):r(void 0)))}var Xc=class{#e=new Map;enter(e){Pt(e),Ts(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new he({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){Pt(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new he({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var zc={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release"};var fm="tidelock",aw=2,Bs=1e3,cw=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function lw(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(fm);return{span:(t,r)=>e.startActiveSpan(`redlock ${t.operation}`,{attributes:{"redlock.resources":t.resources.join(" ")}},o=>dw(o,t,r)),record:uw(n.metrics.getMeter(fm))}}async function dw(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=w(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:aw,message:o.message}),r}finally{n.end()}}function uw(n){let e=(f,p)=>n.createCounter(`redlock.${f}`,{description:p,unit:"{count}"}),t=(f,p)=>n.createHistogram(`redlock.${f}.duration`,{description:p,unit:"s",advice:{explicitBucketBoundaries:[...cw]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),c=e("releases","Locks released"),l=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),d=t("acquire","Time spent waiting for a lock"),m=t("hold","Time for which a lock was held");return f=>{switch(f.kind){case"round":return r.add(1,{"redlock.outcome":f.outcome});case"grant":return o.add(1),l.add(1),d.record(f.waitedMs/Bs,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":f.reason}),d.record(f.waitedMs/Bs,{"redlock.outcome":f.reason});case"extension":return i.add(1,{"redlock.outcome":f.outcome});case"loss":return a.add(1,{"redlock.outcome":f.reason}),l.add(-1),m.record(f.heldMs/Bs,{"redlock.outcome":f.reason});case"release":return f.hadEnded||(l.add(-1),m.record(f.heldMs/Bs,{"redlock.outcome":"released"})),c.add(1,{"redlock.was_held":f.wasHeld})}}}function mo(n){return typeof n?.isOnOldMaster=="boolean"}function Us(n){return mo(Object(n))?n.engine:n}var mw={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no","io-threads":"1"};function ut(n){return{syncedRun:()=>Zc(n),info:()=>Jc(n)}}async function Jc(n){let e=await n(["INFO"]);if(e===void 0)return"";if(!/^\w+:.*\r?\n/m.test(String(e)))throw new pe;return String(e)}async function Zc(n){try{let[e,...t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"]),n(["CONFIG","GET","io-threads"])]);return fw(new Map(t.flatMap(o=>[...el(o)])))?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function fw(n){return Object.entries(mw).every(([e,t])=>n.get(e)===t)}function el(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}import{errorMonitor as hw}from"node:events";var fr=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};function k(n,e){return typeof n?.[e]=="function"}var tl=Symbol.for("tidelock.listener-callbacks");function ee(n,e,t){let r=pw(n,e).find(i=>tl in i)?.[tl];if(r!==void 0){r.push(t);return}let o=[t],s=i=>{for(let a of[...o])a(i)};n.on(e,Object.assign(s,{[tl]:o}))}function pw(n,e){let t=n.listeners?.(e);return Array.isArray(t)?t:[]}var yw=["close","reconnecting","-node","node-reconnecting","client-error"],gw=["ready","+node","refresh","node-ready","topology-change"],kw=["connect","node-connect"],bw=["end","disconnect"],pm=["failover","fallback","member-ready"],nl=class{lastError;readyListeners=new fr;reconnectListeners=new fr;endListeners=new fr;#e=new WeakSet;#t=!1;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}noteReady(){this.lastError=void 0,this.readyListeners.callAll()}noteReply(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}listenTo(e,{findCloseError:t,listNodes:r}){ee(e,hw,o=>{this.lastError=w(o)?Qd(ym(o)):new Error(String(o))}),ee(e,"close",()=>{let o=t?.();w(o)&&(this.lastError=ym(o))}),ee(e,"ready",()=>this.noteReady());for(let o of bw)ee(e,o,()=>this.endListeners.callAll());for(let o of[e,...r?.()??[]])this.watchReconnects(o);ee(e,"+node",o=>k(o,"on")&&this.watchReconnects(o))}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e),this.#t&&rt(()=>this.#i()),ee(e,"topology-change",t=>Object(t).type==="MASTER_CHANGE"&&this.#s());for(let t of[...yw,...pm])ee(e,t,()=>this.#s());for(let t of kw)ee(e,t,()=>{this.#n=this.#t});for(let t of[...gw,...pm])ee(e,t,()=>this.#i())}}#s(){this.#t||this.noteDisconnect(),this.#t=!0}#i(){this.#t&&(this.#t=!1,this.#n=!1,this.reconnectListeners.callAll())}},hm=new WeakMap;function Ee(n,e={}){let{identity:t=n}=e,r=hm.get(t);return r!==void 0||(r=new nl,k(n,"on")&&r.listenTo(n,e),hm.set(t,r)),r}function ym(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&w(t)?t:n}var ww=1024,Rw=["close","reconnecting","end"],Ks=new WeakMap,gm=new WeakMap;function Ce(n,e=n){let t=gm.get(e);if(t!==void 0)return t;let r=n;if(k(n,"on"))for(let o of Rw)ee(r,o,()=>Ht(e));return Ht(e)}function Ht(n){let e={};return gm.set(n,e),e}function km(n,e){let t=Ks.get(n);return t?.has(e)?!1:(t===void 0||t.size>=ww?Ks.set(n,new Set([e])):t.add(e),!0)}function bm(n,e){Ks.get(n)?.delete(e)}function wm(n){Ks.delete(n)}var _n="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",vw=n=>n;function Bt(n,e,{keys:t,args:r}){return vw([n,e,String(t.length),...t,...r])}function ze(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError(_n);return n(Bt(t,r,o))}}}function fo(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(fo):n}var Sw=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,_w={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function pr(n){return"onconnect"in Object(n)&&"send"in Object(n)}function rl(n){return([e="",...t])=>n.send(e,t)}function Rm(n){let e=!1;return ze(rl(n),()=>(e&&!n.connected&&Ht(n),e=n.connected,Ce(n)))}function Gs(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function ho(n){return"invokeScriptWithRoute"in n}function po(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw w(r)&&(r.message=r.message.replace(Sw,(o,s="",i=s.toUpperCase())=>`${_w[s]??i} `)),r})}function ol(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(ol)):n}function Qs(n){let[e,t]=[po(n),po(n,{decoder:0})];return{send:(r,o,s)=>{let i=Bt(r,o,s);return s.wantsBuffers?t(i).then(fo):e(i)},connectionFor:()=>Ce(n),hidesResends:ho(n)}}var Ut=class{#e=Number.NEGATIVE_INFINITY;tryStart(e){return Math.abs(e-this.#e)<5e3?!1:(this.#e=e,!0)}reset(){this.#e=Number.NEGATIVE_INFINITY}};var Tw=100,Ew=2e3,vm=new WeakMap;function mt(n,e){let t=vm.get(n)??new sl(n);vm.set(n,t);let r={source:e};return{subscribe:(o,s,i=()=>{},a=new F)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var sl=class{#e=new Map;#t=new Map;dropConnections=()=>{for(let{close:e}of[...this.#e.values()])e()};constructor(e){e.reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await t.source.resolveChannelName(e),a=t.source.serverOfChannel(i),c=this.#e.get(a)??this.#n(a,l=>t.source.open(i,l),s);return new Promise((l,d)=>{let m=v=>d(Sm(v)),f={owner:t,onMessage:r,onLost:m,refuse:m},p=xw(c,i,f),h=()=>{let{listeners:v}=p;v.delete(f)&&v.size===0&&_m(c,i,p)},g=()=>{c.hasWorked=!0,this.#t.delete(a),f.onLost=()=>o(),l(h)};p.whenSubscribed.then(g,d)})}close(e){for(let t of[...this.#e.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i)&&i.refuse();s.size===0&&_m(t,r,o)}t.channels.size===0&&t.close()}}#n(e,t,r){let o=this.#t.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=f=>{if(!i.signal.aborted){this.#e.delete(e),i.abort();for(let{listeners:p}of s.values())Cw(p,f)}},c=f=>{if(!i.signal.aborted&&this.#e.get(e)?.hasWorked!==!0){let p=Math.min(o===void 0?Tw:2*o.backoffMs,Ew);this.#t.set(e,{error:Sm(f),atMs:r.monotonicMs(),backoffMs:p})}a(f)},l=(f,p)=>{for(let h of s.get(f)?.listeners??[])h.onMessage(p)},d=t({signal:i.signal,onMessage:l,onLost:c}),m={channels:s,pendingUnsubscribes:new Map,whenOpen:d,hasWorked:!1,close:a};return i.signal.aborted||this.#e.set(e,m),d.catch(c),m}};function Sm(n){return n instanceof Error?n:new Error("the connection was lost")}function Cw(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function xw(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>Tm(n,e,i)),i}function _m(n,e,t){if(!Tm(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function Tm({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function Tn(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function yo(n){let e,t=async r=>(await n(r)).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function $s(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var Mw=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,il=new WeakSet,ft=class{script;keys;args;wantsBuffers;mayHaveRun=!1;createRetryArgs;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?il.add(e):il.delete(e),this.args=this.createRetryArgs?.()??this.args,this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&km(e,this.script.sha1)&&!(this.#e&&il.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!w(e)?!1:(this.#n?Mw.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&wm(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&bm(this.#t,this.script.sha1)}};function te(n){return(e,t,r)=>new ft(e,t,r).run(n)}function En(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=Cn(n);return e===void 0||e===""?Number.NaN:Number(e)}function Cn(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function hr(n){return e=>e(n)}var Ow="1",Aw="0";function Kt({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,c,l,{timeoutMs:d,signal:m})=>(o||e(()=>{r++}),o=!0,n(async f=>{let p=s(),h=f.evaluate(a,c,l,m),g=i===p?void 0:Iw(f),v=await h,x=await Pw(f,d),O=await g;if(s()!==p)throw new Error("the connection was lost before the write was known to be on disk");if(!Lw(x))throw new Error(`the write was not on disk within ${d} ms`);if(O!==void 0)throw O;return i=p,v}))}function Lw(n){let[e,t]=Array.isArray(n)&&n.length===2?n.map(En):[];if(e!==0&&e!==1||!Number.isInteger(t))throw new pe;return e===1}async function Pw({send:n},e){try{return await n(["WAITAOF",Ow,Aw,String(Math.ceil(e))])}catch(t){throw qw(t)}}async function Iw({send:n}){try{if(Nw(String(await n(["INFO","server"]))))return;let e=el(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=w(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function Nw(n){let[e=0,t=0]=al(n,"valkey")??al(n,"redis")??[],r=al(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function al(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function qw(n){return!w(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}var cl="the connection was lost",Em=new WeakMap;function Cm(n,e){let t=Em.get(n)??new ll(n);Em.set(n,t);let{close:r,...o}=mt(Ee(n),Dw(n)),s=!1,i=c=>(s||t.userCount++,s=!0,t.send(c)),a=te(ze(i,()=>t.identify()));return{name:e,showsResends:()=>!0,evaluate:a,evaluateOnDisk:Kt({withConnection:hr({evaluate:a,send:i}),onLost:c=>t.lossListeners.push(c)}),...ut(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:c=>{t.reconnectLimit.tryStart(c)&&t.discard()}}}var ll=class{userCount=0;lossListeners=[];reconnectLimit=new Ut;#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,Fw(e,()=>{this.#r=!0,this.close(),Ee(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),Ce(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#c();if(t!==this.#s)throw new Error(cl);return new Promise((r,o)=>{this.#t.add(o),rl(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,Ht(this),Ee(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(cl));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),Ee(this.#e).lastError=new Error(cl))}#c(){return this.#o??=this.#l(),this.#o}async#l(){let e=Ee(this.#e);this.#i=new AbortController;let t=await xm(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#c().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function Fw(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function xm(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>us(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function Dw(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await xm(n,t,()=>r());return Tn(t,()=>s.unsubscribe()),Tn(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}var js=class n extends Error{static{Fe(n,"CommandError")}code;constructor(e){super(Zn(e.text)),this.name="CommandError",this.code=e.code}};function Om(n,e,t,r){return It()?.onEngineScript(),Lm(n,new ft(e,t,r))}function Am(n){return{send:async(...e)=>Mm(n,()=>Pm(n,...e)),sendCall:async e=>Mm(n,()=>Lm(n,e)),connectionFor:()=>n}}function Lm(n,e){return e.runSync((t,r)=>Pm(n,t,r,e))}function Pm(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?fo(n.callBuffer?.(...Bt(e,t,r))):e==="FCALL"?n.call?.(...Bt(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function Mm(n,e){return n.whenResponsive?.()?.then(e)??e()}function Ys({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var Im={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function Nm(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...Im,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,c)=>[t,r]=[a,c]),i=async a=>{let c=a.map(kn),l=n.executor.execute(o,n.commands.find(c[0]),c),m=n.logSync.beforeReplies?.()??l??await s(),f=n.replyLoss?.intercept(o,c,m);if(f!==void 0)throw f;return dl(m)};try{return await e({send:i,evaluate:(a,c,l)=>i(Ys(a,c,l))})}finally{n.clients.close(o)}}function dl(n){if(typeof n=="string")return Zn(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(dl);if(n.kind==="error")throw new js(n);return n.kind==="map"?dl(n.flat):n.kind==="status"||n.kind==="verbatim"?Zn(n.text):n}var Vw=2;function qm(n,e,t){let r=n.clients.open({...Im,push:o=>{let s=Ww(o)?o.items[Vw]:void 0;typeof s=="string"&&t(Zn(s))}});return n.pubsub.subscribe(r,kn(e)),()=>n.clients.close(r)}function Ww(n){return typeof n=="object"&&n!==null&&"items"in n}function Fm(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,isEngine:!0,showsResends:()=>!0,evaluate:(s,i,a)=>n.isImmediate?Om(t,s,i,a):o(Ys(s,i,a)),subscribe:async(s,i,a)=>{let c=f=>n.deliver(()=>i(f)),l=qm(n.getCore(),s,c),d=n.on("close",()=>{m(),a?.()}),m=()=>{d(),l()};return m},evaluateOnDisk:Kt({withConnection:async s=>{let i=()=>Nm(n.getCore(),s);return r(()=>n.transmit(i))},onLost:s=>n.on("close",s)}),...ut(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}import{createHash as Hw}from"node:crypto";var Dm=new WeakSet;function Xs(n,e){if(Dm.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&Dm.add(n),t}function yr(n,e,t=e){let r;for(let o=Object.getPrototypeOf(n);o!==null;o=Object.getPrototypeOf(o))Object.hasOwn(o,t)&&(r=o);return r!==void 0&&Reflect.get(n,e)===Reflect.get(r,e)}var Bw="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",Uw=1024,Vm=new WeakMap;function Wm(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=ho(n),s=o||t.length>1?void 0:t[0],i=te(Qs(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,showsResends:()=>!o&&yr(n,"customCommand"),host:()=>t[0]?.host,evaluate:async(c,l,d)=>{let m=a.get(c)??Kw(c);a.set(c,m);let f=await i(m,l,d),[p,h=null]=Array.isArray(f)?f:[];if(typeof p!="string")throw new pe;return Qw(n,p||await Gw(n,l[0])),h},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&ut(c=>po(n)(c).then(ol))}}function Kw({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${Bw} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:Hw("sha1").update(t).digest("hex")}}async function Gw(n,e){let r=await po(n,ho(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function Qw(n,e){let t=Vm.get(n)??new Set;if(Vm.set(n,t),t.has(e))return;let r=t.size===0;(!ho(n)||t.size>=Uw)&&t.clear(),t.add(e),!r&&(Ht(n),Ee(n).reconnectListeners.callAll())}async function xn(n,e){return(await go(n,[e]))[0]??e}async function go(n,e){let t=JSON.stringify(e),r=await n.send("EVAL","return {ARGV[1], KEYS}",{keys:e,args:[t]});if(!Array.isArray(r)||String(r[0])!==t)throw new pe;return r[1].map(String)}var fl=100,$w=5,jw=2e3,Yw=5e3,ul=new WeakMap;function zs(n,e){return{isReconnecting:e.isReconnecting,lastFailedProbeAtMs:()=>ul.get(n)?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:(t,r)=>{let o=ul.get(n)??new ml(n);ul.set(n,o),o.runIfDue(e,t,r).catch(()=>{})}}}var ml=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;#o=()=>{this.#r=!1};constructor(e){this.#e=e,e.readyListeners.add(this.#o)}async runIfDue(e,t,r){let o=t.monotonicMs(),s=this.#r?Yw:fl-$w;if(this.#t||Math.abs(o-this.#n)<s)return;this.#t=!0,this.#n=o;let i=await Xw(e.open,t,r);this.#t=!1,!r?.aborted&&(this.#r=i&&e.isReconnecting(),i||(this.lastFailedAtMs=o),this.#r&&(this.#e.lastError=void 0,e.reconnectNow?.()))}};function Xw(n,e,t){return pl(n,["PING"],e,t).then(()=>!0,()=>!1)}async function pl(n,e,t,r){let o=new AbortController,s=t.setTimer(i,jw);function i(){s.cancel(),r?.removeEventListener("abort",i),o.abort()}r?.addEventListener("abort",i);try{await Promise.race([ms(o.signal),n(o.signal).then(a=>a.send(e))])}finally{i()}}var Hm=new WeakMap;function Js(n,e,t){let r=Hm.get(n)??new Map;return Hm.set(n,r),async({source:o},s,i,{scope:a,world:c})=>{let l=await t();if(l===void 0)return;let d=r.get(a);if(r.set(a,l),d===void 0||d.address===l.address)return;let m=await go(e,s);await pl(d.open,["EVAL",o,String(s.length),...m,...i],c)}}function Zs(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}var zw=Symbol("unused"),Jw=()=>{};function xe(n){let e=ko(()=>n.off?.(zw,Jw));return k(e,"off")?e:n}function ko(n){let e=n();return typeof e=="object"&&e!==null&&e===n()?e:void 0}var St=n=>n;function hl(n){let e=Object.getPrototypeOf(n),t=k(e,"createBuiltinCommand")?e:n;return St(t).createBuiltinCommand?.("evalsha")?.string}function yl(n){let e={},t=o=>{e=o};try{hl(n)?.call({sendCommand:t,options:{}},"",0)}catch{return}return Array.isArray(e.args)&&k(e,"toWritable")&&k(e,"transformReply")?e.constructor:void 0}function Bm(n){let e={addedBuiltinSet:new Set};try{St(Object.getPrototypeOf(n)).addBuiltinCommand?.call(e,"sendCommand")}catch{return}return e.sendCommand}function Um(n){return yl(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}function Km(n,e){return St(n).connectionPool?.getInstanceByKey?.(e)}function gl(n){let e=St(n).offlineQueue;return["peekBack","shift","push"].every(r=>k(e,r))&&typeof e?.length=="number"?e:void 0}function kl(n){return St(n).offlineQueue?.length??0}function bl(n){let e=n?.command;return k(e,"reject")?e:void 0}function gr(n){let e=St(n).condition?.select;return typeof e=="number"?e:void 0}function Gm(n){return St(n).manuallyClosing===!0}function Qm(n){let e=St(n);return!Object.hasOwn(n,"reconnectTimeout")||!Zw(e.reconnectTimeout)?!1:(clearTimeout(e.reconnectTimeout),e.reconnectTimeout=null,!0)}function Zw(n){return typeof n=="number"||k(n,"unref")}function Gt(n){return St(n).stream}function $m(n){let e=Gt(n),[t,r]=[e?._host??e?.remoteAddress,e?.remotePort];return t===void 0||r===void 0?void 0:{host:t,port:r}}var eR={script:{strings:["evalsha","eval"],buffers:["evalshaBuffer","evalBuffer"]},function:{strings:["fcall"],buffers:["fcallBuffer"]}},tR=/^(?:bound )+$/;function pt(n){let e=hl(n),t=s=>(i,a)=>eR[i==="FCALL"?"function":"script"][a?"buffers":"strings"].every(s),r=(s,i)=>Xs(Reflect.get(s,i),e),o=s=>tR.test(Reflect.get(n,s)?.name)&&r(xe(n),s);return{isStock:t(s=>r(n,s)),isForwarded:t(s=>r(n,s)||o(s))}}function ht(n){return k(n,"duplicate")?ko(()=>n.options)??n:n}var nR=["connecting","connect","close"];function Qt(n){let e=xe(n);return Ee(e,{identity:ht(n),findCloseError:()=>q(()=>Gt(e)?.errored),listNodes:()=>e.nodes?.()??[]})}function wl(n){let{status:e}=n;return e==="end"?!0:(e==="reconnecting"||e==="disconnecting")&&Gm(n)}function jm(n,{lastError:e}){return n.status==="reconnecting"?!wl(n):e!==void 0&&nR.includes(n.status)}function Ym(n){n.status==="reconnecting"&&Qm(n)&&n.connect().catch(()=>{})}var kr=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=kl(this.#e),o=e(...t);return kl(this.#e)>r&&this.#r(),o}}withdraw(e){let t=q(()=>gl(this.#e));if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=bl(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){let e=bl(gl(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var bo=class extends Error{},rR=1e4,oR=[["INFO","server"],["CONFIG","GET","appendfsync"]],Xm=new WeakMap;function br(n,e,t,r=oR){return async o=>{let s=Xm.get(n)??new Map;Xm.set(n,s);let i=s.get(r)??sR(t,r);return s.set(r,i),await i.catch(a=>{throw s.delete(r),a}),e(o)}}async function sR(n,e){let t=new AbortController;try{await Promise.race([ms(AbortSignal.timeout(rR)),iR(n,e,t.signal)])}finally{t.abort()}}async function iR(n,e,t){let r=await aR(n,t);if(await Promise.allSettled([...e,["PING"]].map(o=>r?.send(o))),r?.isOpen()===!1)throw new bo(`the server closes the connection when it receives ${e.map(([o])=>o).join(" or ")}, as a proxy such as twemproxy does`)}async function aR(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}function wr(n,e=""){return typeof e=="string"&&typeof n=="string"?to(kn(e+n)):to(ku(Buffer.concat([Buffer.from(e),Buffer.from(n)])))}var cR=Array.from({length:256},(n,e)=>`\r
$${e}\r
`),ei=class{#e=new Map;encode(e){let t=e.length>20?zm(e,!1):dR(this.#t(e),e);return Buffer.byteLength(t)>t.length?zm(e,!0):t}#t(e){let t=this.#e.get(e[0])??[],r=t[e.length];return r?.args.every((o,s)=>o===void 0||o===e[s])?r:(this.#e.size>=64&&this.#e.clear(),this.#e.set(e[0],t),t[e.length]=lR(e.map((o,s)=>r&&r.args[s]!==o?void 0:o)))}};function lR(n){let e=[[Jm(n.length)]];for(let t of n)t===void 0?e.push([]):e.at(-1)?.push(Rl(t.length),t);return e.at(-1)?.push(`\r
`),{args:n,texts:e.map(t=>t.join(""))}}function dR(n,e){let t=n.texts[0];for(let r=0,o=1;r<e.length;r++)n.args[r]===void 0&&(t=t+Rl(e[r].length)+e[r]+n.texts[o++]);return t}function zm(n,e){let t=new Array(2*n.length+2);t[0]=Jm(n.length);for(let r=0;r<n.length;r++){let o=n[r];t[2*r+1]=Rl(e?Buffer.byteLength(o):o.length),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}function Jm(n){return`*${n+1}\r
$7\r
evalsha`}function Rl(n){return cR[n]??`\r
$${n}\r
`}var uR=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,mR="evalsha",tf=[],Zm=new WeakMap;function nf(n){let e=Zm.get(n)??fR(n);return Zm.set(n,e),e}function fR(n){let e=pR(n),t=hR();return(r,o,s,i)=>{let{script:a,keys:c,args:l}=r,d=!s.keyPrefix&&(i||c.every(ef)&&l.every(ef)),m=d&&i?t(a.sha1,c,l):void 0,f=m?.commandArgs??rf(a.sha1,c,l),p=new e(mR,d?tf:f,s);return d&&(p.args=f),p.call=r,p.client=o,p.isOnCluster=p.client.isCluster===!0,p.text=m?.resp,p.isUnanswered=!1,p}}var ef=n=>typeof n=="string";function pR(n){return class extends n{toWritable(t=q(()=>Gt(this.client))??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.isOnCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{uR.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=tf),this.call=this.text=void 0,super.transformReply(t)}}}function hR(){let n=new ei,e=(o,s,i)=>{let a=rf(o,s,i);return{sha1:o,keys:s,scriptArgs:i,commandArgs:a,resp:n.encode(a)}},t,r;return(o,s,i)=>{if(t===void 0||t.scriptArgs!==i||t.keys!==s||t.sha1!==o){let c=r?.scriptArgs===i&&r.keys===s&&r.sha1===o?r:e(o,s,i);r=t,t=c}return t}}function rf(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var yR=16*16384;function Ne(n,e=!1){let t=n,{isStock:r,isForwarded:o}=pt(t),s=kR({send:bR(t),isWrapped:(d,m)=>!o(d,m),connectionFor:([d])=>gR(t,d),findDecodingOption:()=>(t.options?.redisOptions??t.options)?.stringNumbers?"stringNumbers":void 0}),i=yl(t),a=wR(t);if(i===void 0||a===void 0||e&&!r("EVALSHA"))return s;let c=nf(i),l=({wantsBuffers:d})=>({replyEncoding:d?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...s,send:(d,m,f)=>{if(!r(d,f.wantsBuffers))return s.send(d,m,f);let{keys:p,args:h}=f,g=[m,String(p.length),...p,...h];return a(new i(d.toLowerCase(),g,l(f)),p[0])},sendCall:d=>!e&&!r("EVALSHA",d.wantsBuffers)?s.sendCall(d):a(c(d,t,l(d),e),d.keys[0])}}function gR(n,e){let t=e===void 0||n.slots===void 0?void 0:Km(n,vl(n,e)?.[0]);return t===void 0?Ce(n,ht(n)):Ce(t)}function vl(n,e){return n.slots?.[wr(e,n.options?.keyPrefix)]}async function of(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function kR(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function bR(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!k(n,a))throw new TypeError(i?_n:`the client has no ${a}() method`);let c=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,c,...o,...s))}}function wR(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e=Bm(n);if(e!==void 0)return(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>RR(n,r)),e.call(n,t))}function RR(n,e){if(typeof e=="string")return e;let t=String(vl(n,e));for(let r=0;r<yR;r++)if(String(vl(n,String(r)))===t)return String(r);return String(e)}var ti=class{#e;#t;#n;constructor(e,t){this.#t=t,this.#e=e,this.#n=pt(e).isStock("EVALSHA")?"safe":"unknown"}get isSafe(){return this.#n==="safe"}whenSafe(e,t){this.#n==="safe"&&t(),this.#n==="unknown"&&(this.#n="checking",xn(Ne(this.#e),e).then(r=>{this.#n=r===(this.#e.options?.keyPrefix??"")+e?"safe":"unsafe",this.isSafe?t():vR(this.#t)}).catch(()=>{this.#n="unknown"}))}};function vR(n){j("TIDELOCK_CLIENT",`Redis at ${n} is now a replica, and tidelock can't move the locks to the new master, because the client's wrapper rewrites keys. Lock calls fail until the client reconnects. Set reconnectOnError, or use keyPrefix instead of the wrapper.`)}var af=["client","info"],SR=[af],_R=/^(?:BUSY|LOADING|MASTERDOWN)\b/;function cf(n,e,t){let r=br(ht(n),e,t,SR),o=()=>gr(n)??0;return{hasLeftDatabase0:()=>o()!==0,restoreDatabase:async()=>{let s=await r(af).catch(sf);String(s).includes(" db=0 ")&&await e(["select",String(o())]).catch(sf)}}}function sf(n){if(!(w(n)&&n.name==="ReplyError"&&!_R.test(n.message)||n instanceof bo))throw n}function lf(n){let e=0,t=!1,r,o=()=>{r=Gt(n)};return()=>(t?n.status==="ready"&&(r===void 0||Gt(n)!==r)&&e++:ee(n,"connect",o),t=!0,o(),e)}var TR={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null},df=new WeakMap;function uf(n){let e=df.get(n)??new Sl(n);return df.set(n,e),e}var Sl=class{current;#e=new WeakSet;#t=0;#n=new Set;#r;#o=new Ut;#s;#i;constructor(e){this.#r=e}addUser(e){this.#e.has(e)||this.#t++,this.#e.add(e)}removeUser(e){this.#e.delete(e)&&--this.#t===0&&this.#c()}track(e){return new Promise((t,r)=>{this.#n.add(r),Promise.resolve(e).then(t,r).then(()=>this.#n.delete(r))})}open(e,t){let r=gr(e);if(e.status!=="ready"||r===void 0||!this.#o.tryStart(t))return;if(this.#s===void 0)for(let s of["close","select"])ee(e,s,()=>this.#c());this.#s=e,ni(this.#i);let o=e.duplicate({...TR,db:r});this.#i=o,this.#a(o),o.connect().catch(()=>{})}#a(e){let t=!1;e.on("error",()=>{}),e.on("ready",()=>{t=!0,e===this.current?this.#r.reconnectListeners.callAll():e!==this.#i?ni(e):(this.#i=void 0,this.#l(e))}),e.on("close",()=>{t&&e===this.current&&this.#r.noteDisconnect(),t=!1}),e.on("end",()=>e===this.current&&this.#c())}#c(){ni(this.#i),this.#i=void 0,this.#e=new WeakSet,this.#t=0,this.current!==void 0&&(this.#o.reset(),this.#l(void 0))}#l(e){if(this.current?.status!=="ready")for(let t of this.#n)t(new Error("the connection to the master was closed"));this.#n.clear(),ni(this.current),this.current=e,!q(()=>this.#s?.status!=="ready")&&(this.#r.noteDisconnect(),this.#r.reconnectListeners.callAll())}};function ni(n){n?.status!=="end"&&n?.disconnect()}var ER={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},mf="";function ff(n){return{resolveChannelName:pt(n).isForwarded("EVAL")?async e=>(n.options?.keyPrefix??"")+e:yo(e=>xn(Ne(n),e)),serverOfChannel:()=>mf,open:(e,t)=>yf(n,t,!1)}}function pf(n){let e=t=>n.slots?.[st(t)]?.[0]??mf;return{resolveChannelName:yo(t=>xn(Ne(n),t)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return yf(i,r,!0)}}}async function ri(n,e,t){let r=hf(n,e,t);return r.on("error",()=>{}),await r.connect(),{send:o=>r.call(...o),isOpen:()=>r.status!=="end"}}function hf(n,e,t){let r=n.duplicate({...ER,...t});return Tn(e,()=>{r.status!=="end"&&r.disconnect()}),r}async function yf(n,{signal:e,onLost:t,onMessage:r},o){let s=hf(n,e);for(let l of["error","close","end","moved"])s.on(l,t);for(let l of["message","smessage"])s.on(l,r);await s.connect();let i={subscribe:l=>s.subscribe(l),unsubscribe:l=>s.unsubscribe(l)},{ssubscribe:a,sunsubscribe:c}=s;return!o||!Um(s)||!a||!c?i:$s(i,{subscribe:l=>a.call(s,l),unsubscribe:l=>c.call(s,l)})}function kf(n,e){let t=Qt(n),r=uf(t),o=gf(n),s=new ti(n,e),i=o,a=!1,c="",l=()=>r.current===void 0||!s.isSafe?o:(a||r.addUser(o),i.client!==r.current&&(i=gf(r.current)),i),d=m=>{a||(r.addUser(o),r.open(xe(n),m))};return{evaluate:(m,f,p)=>{c=f[0]??c;let h=l(),g=h.evaluate(m,f,p);return h===o?g:r.track(g)},evaluateOnDisk:(...m)=>l().evaluateOnDisk(...m),syncedRun:()=>l().syncedRun(),info:()=>l().info(),hasLeftDatabase0:()=>l().hasLeftDatabase0(),restoreDatabase:()=>l().restoreDatabase(),connectionError:()=>l().connectionError(),isReconnecting:()=>l().isReconnecting(),probeServer:(m,f)=>l().probeServer(m,f),lastFailedProbeAtMs:()=>l().lastFailedProbeAtMs(),...mt(t,ff(n)),leaveReplica:m=>s.whenSafe(c,()=>d(m)),withdrawRequests:m=>{a=!0,o.withdrawRequests(m),r.removeUser(o)}}}function gf(n){let e=xe(n),t=Qt(n),r=new kr(e),o=c=>ri(n,c),s=r.track(te(Ne(n,!0))),i=r.track(c=>of(n,c)),a=br(ht(n),i,o);return{client:n,evaluate:s,withdrawRequests:c=>r.withdraw(c),evaluateOnDisk:Kt({withConnection:hr({evaluate:s,send:a}),onLost:c=>ee(e,"close",c),countHandoffs:lf(e)}),...ut(a),...cf(e,i,o),...zs(t,{isReconnecting:()=>jm(e,t),open:o,reconnectNow:()=>Ym(e)}),connectionError:()=>t.lastError}}function oi(n,e){Zs(n,e,"locks");let t=bf(n)??e;if(!LR(n))return{name:t,evaluate:AR(n)};let r=xe(n);return{name:t,isCluster:n.isCluster===!0,showsResends:()=>pt(n).isStock("EVALSHA")&&yr(n,"sendCommand","connect"),maxQueueMs:()=>OR(r.options),isClosed:()=>wl(r),host:()=>CR(r.nodes?.()[0]??r),...Object(r.options?.Connector).isTidelockEngine===!0&&{isEngine:!0},...n.isCluster===!0?MR(n):kf(n,t),..._l(r)!==void 0&&{sentinel:r.options?.failoverDetector?"follows":"stays",evaluateOnFormerMaster:Js(Qt(n),Ne(n),async()=>xR(r))}}}function CR({options:n={}}){let{Connector:e,sentinels:t,path:r,host:o}=n;if(typeof e!="function")return t?.[0]!==void 0?t[0].host??"localhost":typeof r=="string"?"localhost":o}function xR(n){let[e,t]=[$m(n),gr(n)];if(e===void 0||t===void 0)return;let r=n.options?.enableTLSForSentinelMode!==!0&&{tls:null},o={...e,...r,db:t,sentinels:null,path:null};return{address:`${e.host}:${e.port}`,open:s=>ri(n,s,o)}}function MR(n){let e=new kr(xe(n));return{evaluate:e.track(te(Ne(n,!0))),withdrawRequests:t=>e.withdraw(t),...mt(Qt(n),pf(n))}}function OR(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function AR(n){let e=te(Ne(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function LR(n){return k(n,"duplicate")&&k(n,"on")}var PR="mymaster";function _l(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${bf(n)} (${t.sort().join(", ")})`}function bf(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:c}=e;if(typeof c!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??PR}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}import{subscribe as qR}from"node:diagnostics_channel";var Rr=n=>k(n,"getSlotMaster"),$t=n=>k(n,"getMasterNode"),si=n=>k(n,"release")&&k(n,"withTypeMapping"),jt=n=>k(n,"execute"),_t=n=>!k(n,"withTypeMapping");function vr(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var wf="node-redis:connection:handoff",Tt=n=>n,IR=n=>ko(()=>Tt(n)._self);function N(n){return IR(n)??xe(n)}function wo(n){return!_t(n)&&typeof Tt(n)._self!="object"}function Mn(n){return Tt(n).options??Tt(n)._options}function Et(n){return{...Tt(n).commandOptions,...Tt(n)._commandOptions}}function Rf(n,e){let t=N(n);if(!NR(t))return n.withTypeMapping(e);let r={value:{...Et(n),typeMapping:e}},o=n.withTypeMapping===t.withTypeMapping?n:t;return Object.create(o,{commandOptions:r,_commandOptions:r})}function NR(n){if(!($t(n)||si(n))||!("commandOptions"in n))return!1;let e={};return Object.create(n,{_commandOptions:{value:{typeMapping:e}}}).commandOptions?.typeMapping!==e}function ii(n){return!_t(n)&&(jt(n)||k(N(n),"_execute"))}function Je(n,e){let t=e;return jt(n)?Tt(n).execute(t):Tt(N(n))._execute(!1,t)}function vf(n,e){if(jt(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(N(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:Tt(e).commandOptions}})}var ai={count:0,isSubscribed:!1};function Sf(){return ai.isSubscribed||qR(wf,()=>ai.count++),ai.isSubscribed=!0,ai.count}function Be(n){return Ee(N(n))}function Tl(n,e){let t=N(n),r=Be(t);return zs(r,{isReconnecting:()=>r.lastError!==void 0&&t.isOpen===!0&&t.isReady!==!0,open:e})}var _f=new WeakMap,ci=class{#e;#t;constructor(e){let t=N(e);this.#e=_f.get(t)??{unanswered:new Set,withdrawn:new Set},_f.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(FR(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&Tf(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await Tf(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function Tf(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function FR(n,e){let{withCommandOptions:t}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...Et(n)})}var DR={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},VR=new Error("the client must not renew a lost subscription"),El="";function Cf(n,e){return{resolveChannelName:e,serverOfChannel:()=>El,open:(t,r)=>Cl(li(n,r.signal),r,!1)}}function xf(n,e){return{resolveChannelName:e,serverOfChannel:()=>El,open:async(t,r)=>{let o=await Je(n,async i=>i),s=li(o,r.signal);return $t(n)&&(o.on("end",r.onLost),r.signal.addEventListener("abort",()=>o.off("end",r.onLost))),Cl(s,r,!1)}}}function Mf(n,e){let t=r=>n.getSlotMaster(st(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??El},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return Cl(li(i,o.signal),o,!0)}}}async function Ro(n,e){let t=li(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function li(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&Ef(o).catch(()=>{}),VR),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...DR,...WR(n),socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return Tn(e,()=>s.then(()=>Ef(o))),o}function WR({options:n}){return n?.credentialsProvider?.type==="streaming-credentials-provider"?{}:{RESP:2}}async function Cl(n,{onLost:e,onMessage:t},r){for(let c of["error","end","sharded-channel-moved"])n.on(c,e);await n.connect();let o=(c,l)=>t(l,c),s={subscribe:c=>n.subscribe(c,o),unsubscribe:c=>n.unsubscribe(c)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:$s(s,{subscribe:c=>i.call(n,c,o),unsubscribe:c=>a.call(n,c)})}async function Ef(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}var Of={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[Af,Lf,HR]=[36,43,58],BR={[Af]:Buffer,[Lf]:Buffer},Pf=(n,e)=>e(n);function Yt(n,e={}){let{withView:t=Pf}=e,r=n,o=()=>Ce(N(r)),s={send:(...i)=>t(r,a=>If(a,i)),connectionFor:o,isWrapped:i=>On(r,i),findDecodingOption:()=>xl(Et(r).typeMapping)};return Rr(r)?{...s,findDecodingOption:()=>s.findDecodingOption?.()??xl(Mn(r)?.defaults?.commandOptions?.typeMapping),connectionFor:([i])=>KR(r,i,e)??o()}:ii(r)&&!wo(r)?UR(s,r,e):{...s,hidesResends:$t(r)||si(r)}}function On(n,e){let t=n;if(vr(t)!==t)return!1;let r=t[Of[e]]??t.evalSha;return!Xs(r,Object.getPrototypeOf(t)?.EVALSHA)}function UR(n,e,t){let{withView:r=Pf,onBorrow:o}=t,s=Et(e).typeMapping,i=c=>{let l=On(e,"EVALSHA")?N(e):e;return r(l,d=>Je(l,m=>(o?.(N(m)),s??=Et(m).typeMapping??{},c({send:(...p)=>If(d,p,m),connectionFor:()=>Ce(N(m))},m))))},a=c=>{o===void 0||c.isOpen!==!0||Je(c,async l=>o(N(l))).catch(()=>{})};return{...n,connectionFor:()=>{},borrow:i,get hidesResends(){return!jt(e)&&On(e,"EVALSHA")},sendCall:c=>{if(On(e,"EVALSHA")){let d=N(e);return c.sendThrough(n).finally(()=>a(d))}let l=0;return i(d=>(c.mayHaveRun||=l++>0,c.sendThrough(d)))},findDecodingOption:()=>s===void 0&&!On(e,"EVALSHA")?"typeMapping":xl(s)}}function If(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(_t(n)&&(a||e==="FCALL"||Rr(n))){if(a&&!k(n,"sendCommand"))throw new TypeError(_n);let d=Rr(n)?[s[0],!1]:[];return vr(n).sendCommand(...d,Bt(e,t,r),{returnBuffers:a})}let c=a?Rf(n,BR):vr(n),l=o===void 0?c:vf(o,c);return Promise.resolve(l[Of[e]](t,{keys:[...s],arguments:[...i]}))}function xl(n){return n&&(n[HR]===String||n[Af]===Buffer||n[Lf]===Buffer)?"typeMapping":void 0}function KR(n,e,{onBorrow:t}){if(e!==void 0)try{let r=n.getSlotMaster(wr(e,Mn(n)?.keyPrefix));return r.client!==void 0&&k(r.client,"on")&&t?.(N(r.client)),GR(r)}catch{return}}function GR(n){return Ce(N(n.client??n))}var Nf=6379,QR=5e3;function Ml(n,e){if(rv(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new ci(n),r=YR(n,e,t),o=jR(N(n)),s=Be(n);return{...r,...wo(n)&&k(n,"on")&&{weakness:"several-databases"},showsResends:()=>r.weakness===void 0&&$R(n),evaluate:async(i,a,c,l)=>{o();let d=await r.evaluate(i,a,c,l);return s.noteReply(),d},maxQueueMs:()=>XR(n),isClosed:o,withdrawRequests:(i,a)=>t.withdraw(a)}}function $R(n){return!wo(n)&&!On(n,"EVALSHA")&&yr(n,"sendCommand","connect")}function jR(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function YR(n,e,t){return Rr(n)?tv(n,e,t):$t(n)?ev(n,e,t):jt(n)?ZR(n,e,t):k(n,"duplicate")?zR(n,e,t):{name:e,evaluate:te(Yt(n))}}function XR(n){let e=Mn(n);if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=Et(n).timeout;return(t===QR?e?.commandOptions?.timeout:t)||void 0}function zR(n,e,t){let r=JR(n,t),o=_t(n)?ze(r,Yt(n).connectionFor):di(n,t);return{name:Al(n)??e,host:()=>ov(n),evaluate:te(o),evaluateOnDisk:Vf(n,o,r),...ut(ui(n,r)),...Tl(n,s=>Ro(n,s)),...mt(Be(n),Cf(n,Ol(o)))}}function di(n,e){return Yt(n,{withView:(t,r)=>e.send(t,r),onBorrow:Ff(n)})}function Ff(n){let e=Be(n);return t=>e.watchReconnects(t)}function JR(n,e){if(!_t(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??Be(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>vr(n).sendCommand([...r],o))}function ZR(n,e,t){let r=di(n,t),o=te(r),s=Be(n);return{name:e,evaluate:async(i,a,c)=>{let l=await o(i,a,c);return s.noteReady(),l},...Tl(n,async i=>Ro(await Je(n,async a=>a),i)),...Df(n,r),info:async()=>Je(n,i=>Jc(ui(i)))}}function ev(n,e,t){let r=di(n,t),o=te(r);if(!ii(n))return{name:e,evaluate:o,weakness:"hidden-reconnects"};let s=Js(Be(n),r,()=>Je(n,async i=>({address:Al(i)??e,open:a=>Ro(i,a)})));return{name:e,sentinel:"follows",host:()=>n.getMasterNode?.()?.host,evaluate:o,evaluateOnFormerMaster:s,...Df(n,r)}}function tv(n,e,t){let r=di(n,t),o=_t(n)?async s=>s:Ol(r);return{name:e,isCluster:!0,host:()=>n.masters?.[0]?.host,evaluate:te(r),...mt(Be(n),Mf(n,o))}}function Df(n,e){return{evaluateOnDisk:nv(n,e),syncedRun:()=>Je(n,t=>Zc(ui(t))),...mt(Be(n),xf(n,Ol(e)))}}function nv(n,e){let t=Ff(n),{borrow:r,isWrapped:o}=Yt(n,{onBorrow:t});if(r!==void 0&&!o?.("EVALSHA"))return qf(r);let s=qf(a=>Je(N(n),c=>{t(N(c));let{connectionFor:l}=Yt(c);return a(ze(d=>c.sendCommand([...d]),l),c)})),i=!1;return async(a,c,l,d)=>{let m=i?c:await go(e,c);return i=m.every((f,p)=>f===c[p]),s(a,m,l,d)}}function qf(n){let e=new WeakMap;return(...t)=>new Promise((r,o)=>{n((s,i)=>{let a=e.get(i)??Vf(i,s);return e.set(i,a),a(...t).then(r,o)}).catch(o)})}function Vf(n,e,t){return Kt({withConnection:hr({evaluate:te(e),send:ui(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])ee(n,o,r)},countHandoffs:Sf})}function ui(n,e=t=>n.sendCommand([...t])){return br(N(n),e,t=>Ro(n,t))}function Ol(n){return yo(e=>xn(n,e))}function rv(n){return k(n,"EVALSHA")&&!k(n,"on")&&!k(n,"withCommandOptions")}function ov(n){return n.options?.socket?.path===void 0?Al(n)?.replace(/:\d+$/,""):"localhost"}function Al({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||Nf}`}return`${e?.host??"localhost"}:${e?.port??Nf}`}var Wf=/, command was: \[.*$/s;function fi(n){return typeof n?.client?.request=="function"}function Hf(n,e){let{baseUrl:t=""}=mi(n);return{name:URL.canParse(t)?new URL(t).host:e,host:()=>URL.canParse(t)?new URL(t).hostname:void 0,evaluate:te(Ll(n)),lastSeenRestartRecords:new Map}}function Ll(n){let e=t=>ze(r=>av(t,Bf(r)),()=>{});return{...e(mi(n)),hidesResends:sv(mi(n)),sendCall:t=>t.sendThrough(e(iv(mi(n),t)))}}function sv({baseUrl:n,retry:e}){return n!==void 0&&typeof e?.backoff!="function"}function iv(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function Bf(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function av(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!Wf.test(o.message))throw o;return{result:void 0,error:o.message.replace(Wf,"")}});if(r!==void 0)throw new Error(r);return t}function mi(n){return n.client}function Il(n,e){let t=new Pl(n,e),{inUse:r}=t;return{...cv(t.instance,()=>t.current()),evaluate:(o,s,i,a)=>t.watchReply(t.current().evaluate(o,s,i,a)),...t.instance.evaluateOnDisk&&{evaluateOnDisk:async(...o)=>t.watchReply(t.current().evaluateOnDisk?.(...o))},connectionError:()=>t.instance.connectionError?.()&&t.current().connectionError?.(),isReconnecting:()=>t.instance.isReconnecting?.()===!0&&t.current().isReconnecting?.()===!0,onReconnect:o=>t.onReconnect(o),onClosed:o=>t.onClosed(o),lastDisconnectAtMs:o=>t.lastDisconnectAtMs(o),close:async()=>{await Promise.all([...r].map(o=>o.close?.()))},withdrawRequests:async(o,s)=>{await Promise.all([...r].map(i=>i.withdrawRequests?.(o,s)))}}}var Pl=class{instance;inUse=new Set;#e;#t;#n=new WeakMap;#r=new Ut;#o=[];#s=[];#i;#a="answered";#c;#l;#d=()=>{for(let e of this.#o)e()};#u=()=>{if(this.#a!=="unreported")for(let e of this.#s)e()};constructor(e,t){this.#e=e,this.#t=t,this.#i=e(),this.instance=this.#m(this.#i),this.inUse.add(this.instance)}current(){let e=this.#e();if(e===this.#i)return this.instance;let t=this.#n.get(e);return this.instance=t??this.#m(e),this.#i=e,(t===void 0||this.#r.tryStart((this.#c??new F).monotonicMs()))&&this.#f(),this.inUse.add(this.instance),this.instance}watchReply(e){return this.#a==="answered"?e:Promise.resolve(e).then(t=>{let r=this.#a==="unreported";return this.#a="answered",r&&this.#d(),t})}onReconnect(e){this.#o.push(e)}onClosed(e){this.#s.push(e)}lastDisconnectAtMs(e){this.#c=e;let t=this.instance.lastDisconnectAtMs?.(e)??this.#l;return t===void 0?void 0:Math.max(t,this.#l??t)}#m(e){let t=this.#t();return this.#n.set(e,t),t.onReconnect?.(this.#d),t.onClosed?.(this.#u),t}#f(){let e=[...this.inUse],t=this.#a==="answered";this.inUse.clear(),this.#a=t?"reported":"unreported",this.#l=this.#c?.monotonicMs(),rt(()=>{for(let r of e)r.dropSubscriptions?.(),r.close?.();t&&this.#d()})}};function cv(n,e){let t={};for(let[r,o]of Object.entries(n))typeof o=="function"&&(t[r]=(...s)=>Reflect.get(e(),r)?.(...s));return{...n,...t}}function pi(n,e){if(typeof n=="function")return{name:e,evaluate:n};if(k(n,"evaluate"))return n;if(mo(n))return vo(n,Fm(n,e));if(k(n,"ioredis"))return pi(n.connect(),e);if(fi(n))return Hf(n,e);if(pr(n))return vo(n,Cm(n,e));if(Gs(n))return vo(n,Wm(n,e));if(k(n,"evalSha")&&k(n,"eval"))return mv(n,e);if(k(n,"evalsha")&&k(n,"eval"))return(uv(n)?oi:fv)(n,e);throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function hi(n){let e=n.map((t,r)=>{let o=pi(t,`instance-${r+1}`);return lv(t)?{name:o.name,evaluate:dv}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:_l(n[r]);return s===void 0?t:{...t,name:s}})}function lv(n){return"shaScripts"in n&&"customCommands"in n}function dv(){throw new Error("UNSUPPORTED locks need Lua scripts that ioredis-mock can't run. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))")}function uv(n){return"core"in n&&!k(n,"on")}function mv(n,e){return k(n,"on")?Il(()=>N(n),()=>vo(N(n),Ml(n,e),Be(n))):{...Ml(n,e),weakness:"hidden-reconnects"}}function fv(n,e){if(!k(n,"on"))return{...oi(n,e),weakness:"hidden-reconnects"};let t=pt(n).isForwarded("EVALSHA")?xe(n):n;return Il(()=>ht(n),()=>vo(t,oi(n,e),Qt(n)))}var Uf=new WeakMap;function vo(n,e,t=Ee(n)){let r=Uf.get(n)??new Map;return Uf.set(n,r),e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:r,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:o=>t.reconnectListeners.add(o),onClosed:o=>t.endListeners.add(o)}}import{createHash as xv}from"node:crypto";var Kf=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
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
`;var Gf=`-- Restarts the idle time of the marks that a holder has just used.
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
`;var yv="--[[tidelock fence]] ",gv=" --[[end of fence]] ",kv=" -- tidelock fence",Qf="tidelock-tag:",bv=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,wv=n=>bv.exec(n)?.[0].length??0;function yi(n,e,t){let r=wv(n),o=t===void 0||/^#![^\n]*$/.test(n)?"":`
${t}${kv}`;return n.slice(0,r)+yv+e+gv+n.slice(r)+o}function $f({keys:n,args:e},t,r,o){return{keys:[...t,...n],args:[String(t.length),String(r),...e,o]}}var jf=new WeakMap;function gi(n){let e=jf.get(n);return e===void 0&&(e=Rv(n),jf.set(n,e)),e}function Rv(n){if(fi(n))return Ll(n);if(pr(n))return Rm(n);if(Gs(n))return Qs(n);if(vv(n))return Yt(n);if(Jf(n))return Am(n);if(!k(n,"evalsha")&&!k(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return Zs(n,"the first argument","scripts"),Ne(n)}function Yf(n,e,t){if(Jf(n))return t(e).then(zf);let r=gi(n).findDecodingOption?.();if(r===void 0)return t(e);let o=s=>{if(typeof s=="string")return r==="stringNumbers"?Number(s):s;if(Array.isArray(s))return s.map(o);if(Buffer.isBuffer(s))return e?s:s.toString();if(typeof s!="object"||s===null||s instanceof Error)return s;for(let[i,a]of Object.entries(s))Reflect.set(s,i,o(a));return s};return t(!0).then(o)}function Xf(n,e){return wr(e,Mn(n)?.keyPrefix)}function zf(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(zf):n}function vv(n){return k(n,"evalSha")}function Jf(n){return k(n,"ioredis")}var Zf=`-- The part of wrapper.lua before the user's script: removes the fence's keys and arguments, and rejects a stale token.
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
`;var ep=`-- The part of wrapper.lua after the user's script: adds the call's tag to the script's result, which is in \`reply\`.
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
`;function np(n){let e=n.includes("...")?"...":"",t=`${tp(Zf)} local reply = (function(${e}) do end`;return yi(n,t,`end)() ${tp(ep)}`)}function tp(n){return n.split(`
`).map(e=>e.trim()).filter(e=>e!==""&&!e.startsWith("--")).join(" ")}var rp=Symbol.for("tidelock.apply-script");function op(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(Tv(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${Ev(n)}${t}`)}function Tv(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function Ev(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function sp(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,rp);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function ip([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>Cv(i)?String(i):op(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function Cv(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var Mv=bt({prefix:!0,idleMs:!0}),Ov=/STALETOKEN (\d+) (\d+)\S* ?([\w:-]*)/,Av=/Error (?:while )?compiling/,Lv=8,Pv=256,ap={source:"",keys:[],args:[],wantsBuffers:!1},bi=class{#e;#t;#n;#r;#o=new F;#s=ki("enter",Kf);#i=ki("touch",Gf);#a=new Map;constructor(e,t={}){this.#e=pr(e)?void 0:pi(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||mo(e)?void 0:e,we(t,Mv,{ownerName:"redisFence",aliases:{keyPrefix:"prefix",ttlMs:"idleMs"}});let{prefix:r="fence:",idleMs:o=0}=t;this.#n=oo("prefix",r),this.#r=P("idleMs",o,0,Number.MAX_SAFE_INTEGER)}async enter(e,t){Pt(e),Ts(e),t?.throwIfAborted();let r=this.#m(),o=[String(e.token),String(this.#r),r],s=this.#k(e);this.#g(s);let i=await this.#l(new ft(this.#s,s,o),t);if(!Array.isArray(i)||Cn(i.at(-1))!==r)throw new pe;let[a,c,l]=i;if(Cn(a)!=="entered")throw await this.#p(e,lp(e,En(c),En(l)))}async eval(e,t,...r){return this.#c(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#c(e,t,r,!0)}#c(e,t,r,o){if(Pt(e),o&&this.#t===void 0)throw new TypeError(_n);return typeof t=="string"||Buffer.isBuffer(t)?this.#d(e,{...ip(r),source:String(t),wantsBuffers:o}):sp(t,r,s=>{let i=a=>this.#d(e,{...s,source:t.source,wantsBuffers:a});return this.#t===void 0?i(o):Yf(this.#t,o,i)})}async#l(e,t){if(this.#t!==void 0)return e.run(gi(this.#t));let[r,o]=[e.keys.map(cp),e.args.map(cp)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#d(e,t){let r=this.#u(e,t);this.#g(r.keys),t.signal?.throwIfAborted(),this.#t!==void 0&&gi(this.#t).hidesResends&&(await this.#f(e,this.#u(e,ap),ap),r.mayHaveRun=!0);let[o]=await Promise.all([this.#f(e,r,t),this.#y(e)]);return o}#u(e,t){let{keys:r,args:o}=$f(t,this.#k(e),e.token,this.#m()),s=new ft(this.#b(t.source),r,o,t.wantsBuffers);return s.createRetryArgs=()=>[...o.slice(0,-1),this.#m()],s}#m(){return Qf+Re(()=>this.#o.randomName(Lv))}async#f(e,t,r){let o=a=>Cn(a)===t.args.at(-1);try{let a=await this.#l(t,r.signal);if(Array.isArray(a)&&o(a[0]))return a[1]?.[0]??null}catch(a){let c=w(a)?a.message:"";Av.test(c)&&await this.#h(r,t.keys);let[,l,d,m]=Ov.exec(c)??[];if(l===void 0)throw a;let f=lp(e,Number(l),Number(d));if(o(m))throw t.mayHaveRun?new Ge(f):await this.#p(e,f)}let{resources:s,token:i}=e;throw new Ge({resource:s.join(", "),token:i,highest:void 0,isMismatched:!0})}async#p(e,t){let r=new he(t);if(r.reason!=="stale"||!await Nu(e))return r;let[o]=this.#k({resources:[t.resource]}),s=`delete the key ${o}. If another application uses that key, give each redisFence its own prefix`;return new he({...t,reason:"foreign-token",detail:s})}async#h({source:e,signal:t},r){await this.#l(new ft(ki("guard",yi(e,"do return end")),r,[]),t)}async#y(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#l(new ft(this.#i,this.#k(e),t)).catch(()=>{})}#g(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>Xf(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#k({resources:e}){return e.map(t=>this.#n+(/(?:^|\})[^{}]*\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#b(e){let t=this.#a.get(e);return t===void 0&&(this.#a.size>=Pv&&this.#a.clear(),t=ki("guard",np(e)),this.#a.set(e,t)),t}};function cp(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function lp({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function ki(n,e){return{name:n,source:e,sha1:xv("sha1").update(e).digest("hex")}}function Ze(n){if(n[0]!=="released")return;let e=W(n,"server"),[t,r]=[H(n,"holder_token"),H(n,"counter")],o=e===void 0?void 0:{holderToken:t,counter:r,server:e};return{kind:"released",count:Number(n[1]),subscribers:H(n,"subscribers")||0,missing:o}}function yt(n){return n.kind==="released"?n.count:void 0}var Sr=`





`;var _r=`
local function channel_of(lock, queue, is_plain)
return is_plain and queue or lock
end`;var Tr=`
local function is_gathering(waiter)
return string.sub(waiter, 1, 1) == '*'
end

local function is_permit(waiter)
return string.sub(waiter, 1, 1) == '+'
end


local function inbox_of(lock, queue, waiter, is_plain)
return (is_permit(waiter) and queue or channel_of(lock, queue, is_plain)) .. ':to:' .. waiter
end`;var Er=`


local function tell(publish, channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var wi=`

local STALE_MS = 3000
local RESERVED_MS = 1000
local MAX_SKIPPED = 128


local function subscribers(publish, one, other)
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



local function hand_over(lock, queue, last_token, how)
local publish, grant_to = how.publish, how.grant_to
local broadcast, passed = channel_of(lock, queue, how.is_plain), 0
for _ = 1, MAX_SKIPPED do
local entry = redis.call('ZRANGE', queue, passed, passed)[1]
if not entry then
return false
end
local waiter, ttl_ms, queued_ms, value = string.match(entry, '^(%S+) (%d+) (%d+) (%S+)$')
local slot = is_permit(waiter) and slot_of(lock, queue)
local inbox, waited_ms = inbox_of(lock, queue, waiter, how.is_plain), math.max(0, now_ms() - queued_ms)
local listeners, unqueued = subscribers(publish, inbox, broadcast)
local can_count, gathers = listeners ~= nil, is_gathering(waiter)


local is_turn_of_unqueued = can_count and unqueued > 0 and last_token % 2 == 1
if waited_ms >= STALE_MS or (listeners == 0 and not gathers) then

tell(publish, inbox, 'try')
redis.call('ZREM', queue, entry)
elseif gathers then
redis.call('ZREM', queue, entry)
reserve(lock, value)
return false
elseif slot and slot >= tonumber(string.match(waiter, '%d+')) then

passed = passed + 1
elseif is_turn_of_unqueued or not (can_count or slot) then
tell(publish, inbox, can_count and 'later' or 'try')
return false
else
local token = can_count and grant_to and grant_to(value, ttl_ms, string.sub(queued_ms, 1, 1) == '0')
local grant = string.format('%s %s %.0f', value, token or '0', waited_ms)
redis.call('ZREM', queue, entry)

if tell(publish, inbox, slot and grant .. ' ' .. slot or token and grant or 'try') > 0 or can_count then
if not token then
reserve(lock, value)
end
return true
end
end
end
return false
end`;var dp=`
local tagged, record = read_record()
local tombstone_ms, publish = tonumber(ARGV[6]), ARGV[7]


local MAX_HANDED_TTL_MS = 10000
local may_reclaim = not record.is_checked or record.until_ms
local is_open = record.has_joined and not may_reclaim


local may_grant = is_open and record.detection ~= 'record' and record.detection ~= 'doubt'


local function granter(lock, counter)
return function(value, ttl_ms, removes_backup)

if may_grant and tonumber(ttl_ms) <= MAX_HANDED_TTL_MS and (removes_backup or not record.backups) then
local token = counters.value(record, redis.call('MGET', counter)[1]) + 1
local shown = string.format('%.0f', token)
redis.call('SET', lock, value .. '|' .. shown, 'PX', ttl_ms)
redis.call('SET', counter, shown, 'PX', record.idle_ms)
counters.raise_high(record, token)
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
return true, not first[1] or (first[1] == read_locks.WAITING_WRITER and not first[2])
end



local function wake_first_writer(lock, queue)
for _, entry in ipairs(redis.call('ZRANGE', queue, 0, MAX_SKIPPED - 1)) do
local waiter = string.match(entry, '^%S+')
if not is_gathering(waiter) then
tell(publish, inbox_of(lock, queue, waiter, record.is_plain), 'later')
return
end
end
end


local function server_state()
return not record.high and 'empty' or is_open and 'open' or 'paused'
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
local how, was_held, is_free = { publish = publish, is_plain = record.is_plain }, nil, nil
if type(holder) ~= 'table' then
local token = token_of(holder, value)
local was_reserved = token == 0
was_held = token and redis.call('DEL', lock)

how.grant_to = not was_reserved and granter(lock, counter)
is_free = token and not (notifies and hand_over(lock, queue, token, how))
if was_reserved and not notifies then
wake_first_writer(lock, queue)
end
elseif read_locks.exists(lock, record.is_plain) then
was_held, is_free = leave(lock, value)

if is_free and not may_reclaim then
redis.call('DEL', counter)

is_free = not (notifies and hand_over(lock, queue, 0, how))
end
else
return 'broken ' .. holder.err
end
if was_held then
count = count + 1
if record.backups then
record.backups.note(lock)
end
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
heard = heard + tell(publish, channel_of(lock, queue, record.is_plain), value)
end
end
return 'released ' .. count .. (heard > 0 and ' subscribers=' .. heard or '') .. (missing[1] and describe_missing(missing) or '')
end

if record.backups then
record.backups.restore(3, #KEYS, 4)
end
local answers, key = {}, 3
for arg = 8, #ARGV, 4 do
local count, value, audience, forced_ms = unpack(ARGV, arg, arg + 3)
local last = key + 4 * count - 1
answers[#answers + 1] = release(key, last, value, audience, tonumber(forced_ms))
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var up=[ks,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,u,le,u,G,u,ge,u,Sr,u,V,_r,Tr,u,Er,wi,dp].join(`
`);function Xt(n){return w(n)&&/\bTRYAGAIN\b|redirections.{0,200}\b(ASK|MOVED)\b/.test(n.message)}function Ri(n){return w(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function mp(n){return w(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}function Nl({message:n}){let[e=""]=/\bNOPERM\b.*/.exec(n)??[],[,t=""]=/ to access (.*)/.exec(e)??[];return/\bWRONGTYPE\b/.test(n)||/\bkeys?\b/.test(t)}function ql({code:n,message:e}){return n==="ECONNRESET"||n==="EPIPE"||e==="Socket closed unexpectedly"}function fp({message:n}){return/\bUNSUPPORTED:? locks\b/.test(n)}var Cr=`


local function holds(lock, value, is_plain)
local holder = redis.pcall('GET', lock)
if type(holder) ~= 'table' then
return holder == value or token_of(holder, value) ~= nil
elseif not read_locks.exists(lock, is_plain) then
return false, 'broken ' .. holder.err
end
return (tonumber(redis.call('ZSCORE', lock, value)) or 0) > now_ms()
end`;var xr=`

local function lengthen(lock, value, ttl_ms, is_reader)
local ends_ms = is_reader and now_ms() + ttl_ms
if ends_ms and ends_ms > (tonumber(redis.call('ZSCORE', lock, value)) or 0) then
redis.call('ZADD', lock, string.format('%.0f', ends_ms), value)
end
if redis.call('PTTL', lock) < tonumber(ttl_ms) then
redis.call('PEXPIRE', lock, ttl_ms)
end
end`;var pp=`
local tagged, is_plain = read_head()
local value, ttl_ms, is_release, own = ARGV[3], ARGV[4], ARGV[5] == 'release', {}
for i = 2, #KEYS do
local is_held, broken = holds(KEYS[i], value, is_plain)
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
lengthen(lock, value, ttl_ms, read_locks.exists(lock, is_plain))
elseif read_locks.exists(lock, is_plain) then
redis.call('ZREM', lock, value)
else
redis.call('DEL', lock)
end
end
return tagged(is_release and 'released ' .. #own or 'extended')
`;var hp=[b,b,R,S,u,u,_,u,le,u,G,Cr,u,u,xr,pp].join(`
`);var yp=`













`;var gp=`
local tagged, record = read_record()
local grace = record.until_ms and string.format(' until_ms=%.0f', record.until_ms) or ''
local grace_left_ms = record.until_ms and record.until_ms - now_ms() or 0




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
redis.call('SET', counter, token, 'PX', record.idle_ms)
end


if not tonumber(last_token) and record.floor > 0 and record.high > record.floor then
record.floor = record.high
redis.call('HSET', KEYS[1], 'floor', string.format('%.0f', record.floor))
end
if grace_left_ms > 0 and tonumber(token) >= (tonumber(confirmed_token) or 0) then
redis.call('SET', confirmed, token, 'PX', string.format('%.0f', grace_left_ms))
end
counters.raise_high(record, tonumber(token))
end

local function extend(first, last, value, ttl_ms, token, mode, action, insists_on)
local is_reader, is_missing, is_contested = mode == 'shared', {}, false
for i = first, last, 4 do
local is_held, broken = holds(KEYS[i], value, record.is_plain)
if broken then
return broken
end
is_missing[i] = not is_held or nil
end

if not record.is_checked and (next(is_missing) or action == 'assert' or not record.evicts) then
return 'unchecked'
end
for i in pairs(is_missing) do
local doubt = not record.until_ms and 'lost' or rival(i, tonumber(token), is_reader)
if doubt == 'lost' or (doubt and grace_left_ms <= 0) then
return 'lost' .. grace
end
is_contested = is_contested or doubt
end
if is_contested and tonumber(insists_on) ~= record.until_ms then
local why = record.is_in_doubt and 'reconnected' or redis.call('HGET', KEYS[1], 'why') or 'unknown'
return 'contested' .. grace .. ' why=' .. why
end
for i = first, last, 4 do
if record.until_ms then
confirm(i, value, ttl_ms, token, is_reader, is_missing[i])
end
if record.until_ms or action == 'extend' then
lengthen(KEYS[i], value, ttl_ms, is_reader)
end

if record.backups then
record.backups.note(KEYS[i])
end
end
return 'extended' .. grace
end

if record.backups then
record.backups.restore(3, #KEYS, 4)
end
local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
local count, value, ttl_ms, token, mode, action, insists_on = unpack(ARGV, arg, arg + 6)
local last = key + 4 * count - 1
local answer = extend(key, last, value, ttl_ms, token, mode, action, insists_on)
if answer == 'unchecked' then
save_record(record)
return tagged(answer)
end
answers[#answers + 1] = answer
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var kp=[yp,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,u,ge,u,u,u,le,u,G,Cr,u,u,xr,gp].join(`
`);var So={name:"extend",source:kp,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone","confirmed"],args:["count","value","ttl_ms","token","mode","action","insists_on"]};function bp(n,{ttlMs:e,token:t,action:r,insistsOn:o="no"}){let{resources:s,value:i,mode:a="exclusive"}=n,c={count:s.length,value:i,ttl_ms:e,token:t,mode:a,action:r,insists_on:o},l=M(So.keys,s,i);return{script:So,keys:l,args:T(So.args,c),parse:Mr}}function Mr(n){let[e]=n;if(!(e!=="extended"&&e!=="lost"&&e!=="contested"))return{kind:e,graceEnd:W(n,"until_ms"),why:W(n,"why")}}var wp=`
local tagged = read_head()
local value, amount, action = ARGV[3], ARGV[4], ARGV[5]
local key_prefix = string.sub(KEYS[1], 1, #KEYS[1] - #ARGV[6])

local fields = {}
for i = 7, #ARGV do
fields[#fields + 1] = backup_field(key_prefix .. ARGV[i])
end
local found, now = redis.call('HMGET', KEYS[1], 'evicts', unpack(fields)), now_ms()
local own, lengthened = {}, {}
for i, field in ipairs(fields) do
local ends_ms, content = parse_backup(found[i + 1] or '0 ')

if ends_ms > now and (token_of(content, value) or (not content and action ~= 'release')) then
own[#own + 1] = field
lengthened[2 * #own - 1], lengthened[2 * #own] = field, format_backup(math.max(ends_ms, now + amount), content)
end
end
if action == 'extend' and #own < #fields and found[1] ~= '0' then
return tagged('lost')
end

delete_fields(own)
if action == 'release' then
return tagged('released ' .. amount)
elseif own[1] then
redis.call('HSET', KEYS[1], unpack(lengthened))
end
return tagged('extended')
`;var Rp=[b,b,R,S,u,_,u,le,u,K,u,Z,wp].join(`
`);var vi={name:"touch-backup",source:Rp,head:"head",waitsForDisk:!0,isUnbatched:!0,keys:[],args:["value","amount","action","record"]};function _o({resources:n,value:e},{action:t,amount:r},o){let s=M(["lock"],n),i=o.restartRecordKeyFor(s[0]),a=[...T(vi.args,{value:e,amount:r,action:t,record:i}),...s];return{script:vi,firstKey:i,keys:[],args:a}}var To={name:"touch",source:hp,head:"head",ignoresRecord:!0,waitsForDisk:!0,isUnbatched:!0,keys:["lock"],args:["value","ttl_ms","action"]};function zt(n,e){return{...vp(n,e,"extend"),parse:Mr,claim:n,ttlMs:e,isAcquisition:!1}}function Si(n){return{...vp(n,0,"release"),parse:Ze}}function vp({resources:n,value:e},t,r){let o=T(To.args,{value:e,ttl_ms:t,action:r});return{script:To,keys:M(To.keys,n),args:o}}function Sp(n){return{...Si(n),fallback:(e,t)=>t.mayEvict&&e.kind==="released"?{..._o(n,{action:"release",amount:e.count},t),parse:Ze}:void 0}}function _p(n,e){return{...zt(n,e),fallback:(t,r)=>r.mayEvict&&t.kind==="extended"?{..._o(n,{action:"extend-if-any",amount:e},r),parse:Mr}:void 0}}var Eo={name:"release",source:up,head:"record",callArgs:["tombstone_ms","publish"],keys:["lock","counter","tombstone","queue"],args:["count","value","audience","forced_ms"]};function U(n,e,t,r=0){let{resources:o,value:s}=n;return{script:Eo,keys:M(Eo.keys,o,s),args:T(Eo.args,{count:o.length,value:s,audience:e,forced_ms:r}),parse:Ze,cachedUnbatchedCall:void 0,retryForMs:t,fallback:i=>t>0?Fl(i,n):void 0}}function Fl(n,e){return n.kind==="down"&&Xt(n.cause)?Sp(e):void 0}var _i=`









`;var Tp=`
local tagged = read_head()
local wants_details, own_prefix = ARGV[3] == 'details', ARGV[4]


if not wants_details and redis.call('EXISTS', unpack(KEYS, 2)) == 0 then
return tagged('permits' .. string.rep(' 0', #KEYS - 1))
end

local words = { 'permits' }
for i, holder in ipairs(redis.call('MGET', unpack(KEYS, 2))) do
local word = holder and '-1' or '0'
if holder and wants_details then
local left_ms, is_own = redis.call('PTTL', KEYS[i + 1]), string.find(holder, own_prefix, 1, true) == 1

word = left_ms == 0 and 1 or left_ms
word = is_own and word .. '=' .. string.match(holder, '^[^@|]*') or word
end
words[i + 1] = word
end
return tagged(table.concat(words, ' '))
`;var Ep=[_i,b,R,S,Tp].join(`
`);var Co={name:"scan",source:Ep,head:"head",isUnbatched:!0,keys:["lock"],args:["detail","own_prefix"]},jv={kind:"free"};function xo(n,e){let t=e===void 0?"brief":"details";return{script:Co,keys:M(Co.keys,n),args:T(Co.args,{detail:t,own_prefix:e??""}),parse:([r,...o])=>r==="permits"?{kind:r,permits:o.map(Yv)}:void 0}}function Yv(n){if(n==="0")return jv;let[e,t]=n.split("=");return{kind:"taken",remainingMs:e==="-1"?void 0:Number(e),ownName:t}}async function Or(n,e,t={}){let[r]=await so(n.context,Vl(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function Cp(n,e,t){let r=await Or(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let o=await xp(n,e);return o[0]&&{...o[0],holders:o}}async function xp(n,e){let t=await Xv(n.context,Vl(n,e,{}).resource);return(await Promise.all(t.map(o=>Or(n,e,{slot:o})))).flatMap((o,s)=>o===void 0?[]:{...o,slot:t[s]})}async function Xv(n,e){let{inspections:t,cancellations:r,settings:o}=n;await t.whenEntered(r.forSignal(void 0));try{r.throwIfClosed();let s=xo(wu(o.prefix,e,bn)),i=await Dt(n,{resource:e,action:"inspect",request:s,select:({permits:a})=>a});return[...new Array(bn).keys()].filter(a=>i.some(c=>c[a]?.kind!=="free"))}finally{t.leave()}}async function Dl(n,e,t){let{context:r}=n,o=P("token",t.token,0,Tu),s=Vl(n,e,t),i=(await so(r,s)).filter(c=>c.token===o);if(i.length===0&&t.slot===void 0)return zv(n,e,o);if(i.some(({readers:c})=>c>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:c,value:l})=>{n.findHeld(l)?.markLost();let d=Math.ceil(Math.min(c,fe))+r.restartPolicy.graceMs;return Dt(r,{resource:e,action:"release",request:U({resources:[s],value:l},"waiters",0,d),select:m=>yt(m)})});return(await Promise.all(a)).flat().includes(1)}async function zv(n,e,t){let r=(await xp(n,e)).filter(o=>o.token===t).map(({slot:o})=>o);if(r.length>1)throw new RangeError(`the permits ${r.join(", ")} of ${e} have the token ${t}: pass the slot that inspect() reports`);return r[0]!==void 0&&Dl(n,e,{token:t,slot:r[0]})}function Vl({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=ar(e),{prefix:o}=n.settings;return t===void 0?_e(o,r):wt(o,r,P("slot",t,0,bn-1))}var Wl=new ve,Ti=class{#e=new Set;#t=new Map;request(e,t){let r=Wl.enclosing();this.#n(e,r)||this.#t.set(e,{enclosing:r,wake:t})}isTaken(e){return this.#e.has(e)}leave(e){if(this.#t.delete(e),!!this.#e.delete(e))for(let[t,{enclosing:r,wake:o}]of this.#t)this.#n(t,r)&&this.#t.delete(t)&&o()}wakeAll(){for(let{wake:e}of this.#t.values())e()}#n(e,t){for(let r of this.#e)if(!t.includes(r)&&Jv(r,e))return!1;return this.#e.add(e),!0}};function Jv(n,e){return!(n.isShared&&e.isShared)&&n.resources.some(t=>e.resources.includes(t))}function Mp(n,e){let{held:t}=n,{world:r}=t.context.settings;return new Promise((o,s)=>{let i,a=!1,c=()=>{a=!0,s(t.lossRecord?.loss)},l=t.upkeep.ensureNotifier().addListener(()=>{t.state!=="transferred"&&(i=r.setTimer(c,Tc,{keepsAlive:!0}))}),d=()=>{l(),i?.cancel()},m=p=>{try{t.state!=="transferred"&&(n.isNested||t.doubt!==void 0?n:t).ensureValid(),o(p)}catch(h){s(h)}d()},f=p=>{a&&t.lossRecord!==void 0?Zv(t.lossRecord.loss,p):n.signal.aborted&&t.state!=="transferred"&&Hl(p,n.signal.reason),s(p),d()};e(n).then(m,f)})}function Ct(n){return e=>{let{held:t,nestedTurn:r}=e;return r===void 0?Se.run(t,()=>n(e)):Se.run(t,()=>Wl.run(r,()=>n(e)))}}function Zv(n,e){[...hn(e)].includes(n)||(n.cause??=e)}function Hl(n,e){for(let t of hn(n)){if(!w(t)||t===e)return;if(t.cause===void 0){Reflect.set(t,"cause",e);return}}}var Op=`
local tagged, record = read_record()
if not record.is_checked then
return tagged('unchecked')
end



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
if record.backups then
record.backups.note(lock)
end

if tonumber(tombstone_ms) > 0 then
redis.call('SET', tombstone, '', 'PX', tombstone_ms)
end
end

local function adopt(first, count, value, ttl_ms, sender, sender_token)
local last, ticket_ms = first + 3 * count - 1, {}
for i = 1, count do
local lock = KEYS[first + 3 * (i - 1)]

local holder, is_spent = unpack(redis.call('MGET', lock, KEYS[last + i]))
if token_of(holder, sender) and not is_spent then
ticket_ms[i] = math.max(1, redis.call('PTTL', lock))
elseif not token_of(holder, value) then
return 'lost'
end
end
local answer = grant(record, first, last, value, ttl_ms, sender_token + 1, sender)
local is_granted = tonumber(answer)
for i, ms in pairs(is_granted and ticket_ms or {}) do
redis.call('SET', KEYS[last + i], value .. '|' .. answer, 'PX', ms)
end
return answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
local count, value, ttl_ms, sender, sender_token, tombstone_ms, action = unpack(ARGV, arg, arg + 6)
if record.backups then
record.backups.restore(key, key + 3 * count - 1, 3)
end
if action == 'undo' then
for i = 0, count - 1 do
undo(key + 3 * i, KEYS[key + 3 * count + i], value, sender .. '|' .. sender_token, tombstone_ms)
end
answers[#answers + 1] = 'released 0'
else
answers[#answers + 1] = refusal(record) or adopt(key, tonumber(count), value, ttl_ms, sender, sender_token)
end
key = key + 4 * count
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Ap=[qt,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,u,u,We,u,u,ce,u,ge,u,it,u,le,u,G,Ft,tr,Op].join(`
`);var Mo={name:"adopt",source:Ap,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],lastKeys:["sender_tombstone"],args:["count","value","ttl_ms","sender","sender_token","tombstone_ms","action"]};function Lp(n,e){return{...Ip(n,e,"adopt"),parse:Qe,claim:n,ttlMs:e.ttlMs,isAcquisition:!0}}function Pp(n,e){return{...Ip(n,{...e,ttlMs:0},"undo"),parse:Ze,retryForMs:e.ttlMs}}function Ip({resources:n,value:e},{ttlMs:t,tombstoneMs:r,sender:o},s){let i={count:n.length,value:e,ttl_ms:t,tombstone_ms:r,action:s};return{script:Mo,keys:[...M(Mo.keys,n,e),...M(["tombstone"],n,o.value)],args:T(Mo.args,{...i,sender:o.value,sender_token:o.token})}}var Np=`
local tagged, is_plain = read_head()
local publish = ARGV[3]
local answers, key = {}, 2
for arg = 4, #ARGV, 4 do
local count, duration_ms, message, action = unpack(ARGV, arg, arg + 3)
local shared = 0
for i = key, key + count - 1 do
if read_locks.exists(KEYS[i], is_plain) then
shared = shared + 1
if action == 'mark' then
lengthen(KEYS[i], read_locks.WAITING_WRITER, duration_ms, true)
elseif redis.call('ZREM', KEYS[i], read_locks.WAITING_WRITER) == 1 then
tell(publish, KEYS[i], message)
end
end
end
answers[#answers + 1] = 'wanted ' .. shared
key = key + count
end
return tagged(table.concat(answers, '\\n'))
`;var qp=[qt,b,R,S,u,Er,u,u,_,xr,u,G,Np].join(`
`);var Oo={name:"want",source:qp,head:"head",callArgs:["publish"],keys:["lock"],args:["count","duration_ms","message","action"]};function Fp(n,e,t){let r=e>0?"mark":"unmark",o=T(Oo.args,{count:n.length,duration_ms:e,message:t,action:r});return{script:Oo,keys:M(Oo.keys,n),args:o,parse:ot("wanted")}}var Bl=256,nS=2**48,rS=10,Ei=class{#e;constructor(e){this.#e=nS+Bl*(Number.parseInt(e.slice(0,rS),16)||0)}next(){return this.#e+=Bl}};function Ul(n,e){if(typeof n=="number")return n>=e&&n<e+Bl?n-e:void 0;let t=Cn(n)??"",r=t.indexOf(" ");return r<0?Ul(En(n),e):Number(t.slice(0,r))===e?t.slice(r+1):void 0}function Ci(n,{script:e,keys:t,args:r,tag:o,signal:s,onDiskWithinMs:i},a){let c=d=>{let m=Ul(d,o);m!==void 0&&(n.hasRunScript=!0),a(m??oS(n,d))},l;try{l=i===void 0?n.evaluate(e,t,r,s):n.evaluateOnDisk?.(e,t,r,{timeoutMs:i,signal:s})}catch(d){return a(xt(d)),!1}return typeof l=="object"&&l!==null&&"then"in l&&typeof l.then=="function"?(l.then(c,d=>a(xt(d))),!0):(c(l),!1)}function oS(n,e){if(w(e))return e;if(e===void 0)return gn(e);let t=new pe;if(n.hasRunScript===!0)return t;let r=typeof e=="number"?e:"\u2026";return new Error(`${gn(r).message}. Otherwise, ${t.message}`)}function xt(n){return w(n)?n:new Error(String(n))}function An({mode:n}){return n==="disk"||n==="nothing"}function Dp({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var sS={none:{keys:[],args:[]},head:{keys:["record"],args:["database","naming"]},record:{keys:["record","witness"],args:["database","naming","detection","policy","idle_ms"]}};function Kl(n,e){let{restartPolicy:t,layout:r}=n,o=t.mode==="record"||t.mode==="run-id",s={none:()=>[],head:c=>[c],record:c=>[c,gs(c,An(t))]},i=({head:c,callArgs:l=[],waitsForDisk:d},m)=>{let f={database:String(r.database??""),naming:r.naming,detection:m,policy:Dp(t),idle_ms:String(n.counterIdleMs),tombstone_ms:String(n.tombstoneMs),publish:e,flags:[o&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")},p=[...sS[c].args,...l].map(h=>f[h]);return{keysFor:s[c],args:p,onDiskWithinMs:d?n.diskTimeoutMs:void 0}},a={};return(c,l)=>(a[l]??={})[c.name]??=i(c,l)}function Ao(n,e,t,r){let o=Vp(e.args,n.args,1);return o[o.length-1]=ys(r),{head:e,tag:r,keys:Vp(e.keysFor(t),n.keys,0),args:o}}function Vp(n,e,t){let r=new Array(n.length+e.length+t);for(let o=0;o<n.length;o++)r[o]=n[o];for(let o=0;o<e.length;o++)r[n.length+o]=e[o];return r}var Wp=`






















`;var Hp=`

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
end`;var Bp=`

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


local function signs_of(server)
return server.has_witness and (server.own_id and 'both' or 'witness') or server.own_id and 'id' or 'none'
end`;var Up=`

local function is_forbidden(reply)
local message = type(reply) == 'table' and reply.err or ''
return string.find(message, 'NOPERM') or string.find(message, 'no permissions') or string.find(message, "can't run this")
end


local function is_info_forbidden(server)
return not server.own_id and server.client_info == '' and is_forbidden(redis.pcall('INFO', 'server'))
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
local replicas = tonumber(field('replication', 'connected_slaves')) or 0
note('no-info', is_info_forbidden(server))

note('no-min-replicas', replicas >= 2 and not field('replication', 'min_slaves_good_slaves'))
note('engine', field('server', 'redis_build_id') == 'tidelock')
return traits[1] and table.concat(traits, ',')
end`;var Kp=`




































local function read_record(client)
local fields = {
'high', 'floor', 'since', 'created', 'until', 'why', 'grace', client.policy_field, 'begun', 'mark',
'id', 'term', 'node', 'token-id', 'token-term', 'run', 'synced', 'evicts', 'doubt', 'replaces', 'setup', 'ended',
}
local record = { changes = {} }
for i, value in ipairs(redis.call('HMGET', KEYS[1], unpack(fields))) do
record[fields[i]] = value or ''
end
record.high_token = tonumber(record.high)
record.since_ms = tonumber(record.since)
record.until_ms = tonumber(record['until']) or 0
record.doubt_ms = tonumber(record.doubt) or 0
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
end


local function date_new_record(server, record, client)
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


local function is_outside(record, client)
return not client.is_alone and record.begun == '' and record.until_ms == 0
end


local function is_unproven(record, client)
return is_outside(record, client) and record.high_token and not record.is_unused and record.mark == ''
end`;var Gp=`

local function eviction_policy(server)
return fact(server, 'memory', 'maxmemory_policy') or ''
end


local function may_evict(server)
return eviction_policy(server) ~= 'noeviction'
end



local function may_have_evicted_record(server)
if not string.find(eviction_policy(server) or '', '^allkeys') then
return false
elseif fact(server, 'stats', 'evicted_keys') ~= '0' then
return true
end
local calls = info('commandstats')
return info_field(calls, 'cmdstat_config|resetstat') or info_field(calls, 'cmdstat_config')
end

local function can_scan()
return not redis.pcall('HSCAN', KEYS[1], 0, 'COUNT', 1).err
end


local function delete_backups()
local cursor = '0'
repeat
local page, fields = redis.call('HSCAN', KEYS[1], cursor, 'MATCH', backup_field('*'), 'COUNT', 1000), {}
for i = 1, #page[2], 2 do
fields[#fields + 1] = page[2][i]
end
delete_fields(fields)
cursor = page[1]
until cursor == '0'
redis.call('HDEL', KEYS[1], 'sweep')
end


local function note_eviction(server, record, client)
if client.is_sweep and record.evicts ~= '' then
return
elseif record.evicts == '1' and not may_evict(server) and can_scan() then
delete_backups()
end
set(record, 'evicts', may_evict(server) and '1' or '0')
end`;var Qp=`

`;var $p=`

local function find_missing_clock()
local time = redis.pcall('TIME')
if time.err and not is_forbidden(time) then
return 'UNSUPPORTED locks need the command TIME in scripts, which this server refuses'
end
end

local function find_missing_permission(server, client)
local takes_locks = client.setup ~= '' and not client.is_sweep
local detects_restarts = not client.trusts_disk and not client.skips_grace
local can_witness = server.has_witness or server.needs_witness
if takes_locks and detects_restarts and not can_witness and is_info_forbidden(server) then
return 'UNSUPPORTED locks need the permission +info, to notice that this server has restarted'
elseif takes_locks and may_evict(server) and not can_scan() then
return 'UNSUPPORTED locks need the permission +hscan, unless INFO shows that this server never evicts keys'
end
end`;var jp=`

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
return not server.has_witness and client.last_id == '?' and not client.is_blind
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
end`;var Yp=`


`;var Xp=`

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



local function follows_predecessor(server, client)
return client.is_local or server.node ~= '' or (server.id ~= '' and client.last_id == server.id)
or (client.has_shortcuts and string.find(info('commandstats'), '\\ncmdstat_flush%a+:calls=[1-9]'))
end


local function since_empty(server, record, client)
local created_ms = record.since_ms or server.now
if may_have_evicted_record(server) then
return created_ms, 'evicted'
elseif not client.distrusts_new or client.is_test or client.is_engine then
return nil
elseif follows_predecessor(server, client) then
return server.now < server.started_ms + record.grace_ms and (record.since_ms or server.started_ms), 'emptied'
elseif created_ms < server.started_ms + math.max(MAX_START_MS, record.grace_ms) then

return server.second_offset and since_noticed(server, record, client) or created_ms, 'emptied'
end
end



local function new_server(server, record, client)
local since_ms, why = since_empty(server, record, client)
local is_accepted = record.why ~= '' or (record.checked_ms and record.created ~= record.since .. ' ' .. server.id)
if since_ms and not is_accepted and since_ms + record.grace_ms > server.now then
return since_ms, why
end
end



local function found_by_other(_, record, client)
local is_excused = record.checked_ms and client.trusts_disk and record.why ~= 'replaced'
if not record.since_ms or record.checked_ms == record.since_ms or is_excused then
return nil
elseif record.checked_ms or record.why ~= '' then
return record.since_ms, record.why ~= '' and record.why or 'restarted'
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
{ 'data_loss', data_loss },
{ 'lost_slots', lost_slots },
{ 'new_server', new_server },
{ 'found_by_other', found_by_other },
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
end`;var xi=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var zp=`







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
end`;var Jp=`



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
elseif policy_field ~= client.policy_field then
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
local is_known = server.second_offset or grace.why == 'emptied' or grace.why == 'evicted' or grace.why == 'replaced'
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



local function write_doubt(server, record, client)
if client.is_blind and not client.trusts_disk and (client.has_reconnected or client.last_id == '?') then
set(record, 'doubt', server.now + client.grace_ms)
advance_tokens(server, record)
end
end


local function write_process(server, record, client)
set(record, 'node', server.node)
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
if not client.is_sweep or (client.distrusts_new and not server.own_id) then
redis.call('PERSIST', key)
elseif record.is_missing or redis.call('PTTL', key) > 0 then
redis.call('PEXPIRE', key, whole(needed_ms))
end
end
end`;var Zp=`
local tagged = read_head()


local function reply(keyword, fields)
for _, field in ipairs(fields) do
keyword = field[2] and field[2] ~= '' and keyword .. ' ' .. field[1] .. '=' .. field[2] or keyword
end
return tagged(keyword)
end


if KEYS[3] and redis.pcall('MOVE', KEYS[3], 0) ~= 0 then
return tagged('needs-database')
end

local missing_clock = find_missing_clock()
if missing_clock then
return redis.error_reply(missing_clock)
end

local client = read_client()
local server = read_server(client)
local record = read_record(client)

if not client.skips_grace and needs_facts(server, record, client) then
return reply('needs-facts', { { 'id', server.own_id }, { 'since', record.since_ms and record.since } })
end

local missing_permission = find_missing_permission(server, client)
if missing_permission then
return redis.error_reply(missing_permission)
elseif client.skips_grace then
protect_tokens(server, record, client)
note_eviction(server, record, client)
date_new_record(server, record, client)
save(record)
server.has_witness = server.needs_witness and write_witness(KEYS[2]) or server.has_witness
return reply('checked', { { 'signs', signs_of(server) }, { 'evicts', may_evict(server) and 'yes' } })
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
write_doubt(server, record, client)
note_eviction(server, record, client)
local other_setup = compare_setups(server, record, client)
write_process(server, record, client)
set_expiry(server, record, client, grace)



local concerns_one_slot = grace.reason == 'new_server' and (server.own_id and server.node ~= '' or grace.why == 'evicted')

local has_begun = grace.until_ms > server.now and (server.change or record.until_ms <= server.now) and not concerns_one_slot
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
{ 'doubt_left_ms', client.is_first and record.doubt_ms > server.now and whole(record.doubt_ms - server.now) },
{ 'evicts', may_evict(server) and 'yes' },
{ 'traits', client.is_first and traits_of(server) },
})
`;var eh=[Wp,b,R,S,u,Hp,u,ce,_,u,u,D,J,Bp,u,ce,Up,u,Kp,u,ce,K,u,u,Gp,u,Qp,u,$p,u,ce,jp,u,Yp,u,Xp,u,ce,xi,u,zp,u,Jp,Zp].join(`
`);var Mi={name:"check",source:eh,head:"head",keys:["witness"],lastKeys:["absent"],args:["grace_ms","overlap_ms","flags","last_id","info","synced_id","last_since","nodes","age_ms","disconnected_ms","setup","last_term"]},RS=["checked","needs-facts","needs-slots","needs-database"];function th({witness:n,absent:e},t){let r=Mi.args.map(o=>`${o}=${t[o]}`);return{script:Mi,keys:e===void 0?[n]:[n,e],args:r,parse:vS}}function vS(n){let e=RS.find(r=>r===n[0]);if(e===void 0)return;let t=r=>W(n,r)??"";return{kind:e,availableDetections:t("signs"),id:t("id"),since:t("since"),hasStartedGrace:t("grace")==="begun",graceLeftMs:Number(t("grace_left_ms")),nodeTerm:t("node_term"),clusterEpoch:Number(t("epoch")),mayEvict:t("evicts")==="yes",doubtLeftMs:Number(t("doubt_left_ms")),otherSetup:t("other_setup"),traits:W(n,"traits")?.split(",")??[]}}var nh=`






`;var rh=`
local tagged = read_head()
local pause_ms, new_master_since = tonumber(ARGV[3]), ARGV[4]
local high, since, stored_until = unpack(redis.call('HMGET', KEYS[1], 'high', 'since', 'until'))
local until_ms = now_ms() + pause_ms
if pause_ms == 0 or not high or since == new_master_since or (tonumber(stored_until) or 0) >= until_ms then
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', until_ms))
return tagged('retired')
`;var oh=[nh,b,R,S,u,_,rh].join(`
`);var Oi={name:"retire",source:oh,head:"head",keys:[],args:["pause_ms","new_master_since"]};function sh(n,e){let t=T(Oi.args,{pause_ms:n,new_master_since:e});return{script:Oi,keys:[],args:t,parse:ot("retired","unchanged")}}var Ai=class{hasLostANode=!1;suspicionCount=0;#e;#t=new Map;#n=0;#r=0;constructor(e){this.#e=e}get knowsNodes(){return this.#t.size>0}onReconnect(){this.#n++,this.hasLostANode||=this.knowsNodes}recordCheck(e){let{nodeTerm:t,graceLeftMs:r,clusterEpoch:o}=e;this.hasLostANode||(this.#r=Math.max(this.#r,o));let s=this.#o(e)?this.#s(r):this.#t.get(t);this.#t.delete(t),this.#t.set(t,s);let[i=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(i)}latestSuspicionOf(e){return this.#t.get(e)?.number??0}toScriptArgument(e){let t=[...this.#t.keys()].map(r=>`${r}=${this.#i(r)}`);return e!==void 0&&t.unshift(`${e.split(":")[0]}:/=${this.#i(e)}`),t.length===0?"":`${t.join(" ")} *=${this.#r}`}#o({nodeTerm:e,graceLeftMs:t,hasStartedGrace:r}){if(t<=0)return!1;let o=this.#t.get(e);if(o===void 0)return!0;if(!e.endsWith(":/"))return!1;let s=r&&this.#e.monotonicMs()>o.endsAtMs;return o.reconnectCount<this.#n||s}#s(e){let t=this.#e.monotonicMs(),r=t+e;return{number:++this.suspicionCount,seenAtMs:t,endsAtMs:r,reconnectCount:this.#n}}#i(e){let t=this.#t.get(e),r=this.#e.monotonicMs();return t!==void 0&&r<=t.endsAtMs?Math.floor(r-t.seenAtMs):-1}};var ah=15e3;function ch(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=s??o!=="nothing",c=d=>Math.ceil(d+or(d,i));return{mode:o==="nothing"&&a?"disk":o,graceMs:c(e),overlapMs:c(t),isOnlyInstance:r,quarantinesNewServers:a,hasShortcuts:a&&s===void 0}}var Li=["",""],ih=3,TS=500,ES=4096,CS=3e4,xS=1e3,MS=64,OS=3e4,Pi=class{#e;#t=!1;#n;#r=Number.NEGATIVE_INFINITY;#o;#s;#i;#a=new Map;#c=new Map;#l=new Set;#d;#u=!1;#m=0;#f="none";#p;#h=0;#y=Number.NEGATIVE_INFINITY;#g=!1;#k=Number.NEGATIVE_INFINITY;#b=new Set;#w;constructor(e,t){this.#s=e,this.#i=t,this.#d=new Ai(t.world),this.#e=t.restartPolicy.mode==="run-id"?"id":"witness"}get detection(){return this.#t?this.#i.world.monotonicMs()<this.#r||this.#x()?"doubt":this.#e:this.#e}get mayEvict(){return this.#n??!0}get reconnectCount(){return this.#h}get isUsed(){return this.#p!==void 0}beforeCall(e,t){this.#f!=="locks"&&(this.#f=t?"queries-only":"locks"),this.#u&&++this.#m%ES===0&&this.check(e,!0);let r=this.#i.world.monotonicMs();r-(this.#o??r)>CS&&(this.#o=r,this.check(e)),!this.#l.has(e)&&(this.#l.add(e),this.#p??=r,this.check(e))}hasChecked(e){let t=this.#a.get(e);return t?.isComplete===!0&&t.reconnectCount===this.#h}onReconnect(e=[...this.#l].slice(-this.#i.maxProbedRecords)){this.#h++,this.#d.onReconnect(),this.#y=this.#i.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#i.world.monotonicMs(),o=this.#c.get(e);if(o?.reconnectCount===this.#h&&r-o.startedAtMs<TS)return o.done;let s=this.#d.knowsNodes&&this.#a.get(e)?.isComplete!==!0,i=this.#R(e,{rereads:t,canCheckSlots:s}).catch(xt).finally(()=>{this.#c.get(e)?.done===i&&this.#c.delete(e)});return this.#c.set(e,{done:i,startedAtMs:r,reconnectCount:this.#h}),i}async noticeLosses(e){let t=await this.#C();for(let r of e){let o=await this.#S(r,t,{});if(w(o))throw o}}async#R(e,{rereads:t=!1,canCheckSlots:r=!1}={}){let o={reconnectCount:this.#h,suspicionCount:this.#d.suspicionCount},s=d=>this.#v(e,d,o),i=this.#s.info!==void 0||this.#s.syncedRun!==void 0,a=t?await this.#C():i?void 0:Li,c=this.#i.layout.database===void 0&&this.#s.hasLeftDatabase0?.()===!0,l=await this.#S(e,a,{onResult:s,canCheckSlots:r,checksDatabase:c});!w(l)&&l.kind==="needs-database"&&(await this.#s.restoreDatabase?.(),l=await this.#S(e,a,{onResult:s,canCheckSlots:r}));for(let d=1;!w(l)&&l.kind==="needs-facts"&&d<=ih;d++)l=await this.#S(e,d<ih?await this.#C():Li,{onResult:s,canCheckSlots:r});return w(l)?l:l.kind==="needs-slots"?(this.#a.get(e)?.isComplete!==!0&&await this.#_(),this.#R(e)):this.#E(l,o)?this.#R(e):(this.#g=!0,this.#T(l),l.hasStartedGrace&&this.#A(l.nodeTerm),this.#L(e,l),this.#i.onChecked(e,l),this.#P(l.availableDetections))}#T({availableDetections:e,id:t,mayEvict:r,doubtLeftMs:o}){let{restartPolicy:s,world:i}=this.#i;o>0&&(this.#r=i.monotonicMs()+o),this.#t=e==="none"&&t===""&&!An(s);let a=r&&this.#o!==void 0;a&&this.#l.clear();let c=!r&&t!==""&&s.mode!=="nothing";this.#o=c?i.monotonicMs():void 0,a&&this.#i.onEvictionEnabled?.()}#_(){let e=new Map;for(let[t,{nodeTerm:r,isComplete:o}]of this.#a)o&&e.set(r,t);return new Promise(t=>{let r=this.#i.world.setTimer(t,xS);Promise.all([...e.values()].map(o=>this.check(o))).then(()=>{r.cancel(),t()})})}#v(e,t,r){let{kind:o,id:s,since:i,nodeTerm:a}=t;if(o!=="checked"&&(o!=="needs-facts"||this.#a.has(e)))return;o==="checked"&&(this.#n||=t.mayEvict);let c={id:s,since:i,nodeTerm:a},l=o==="checked"&&!this.#E(t,r);this.#a.set(e,{...c,reconnectCount:r.reconnectCount,isComplete:l}),o==="checked"&&s!==""&&this.#s.lastSeenRestartRecords?.set(e,c),a!==""&&this.#i.allRecordKeys()!==void 0&&this.#d.recordCheck(t)}#E({nodeTerm:e,graceLeftMs:t},r){return t===0&&this.#d.latestSuspicionOf(e)>r.suspicionCount}#L(e,{since:t,graceLeftMs:r}){let{scripts:o,layout:s,restartPolicy:i,world:a,signal:c}=this.#i;if(this.#s.evaluateOnFormerMaster===void 0||c.aborted||An(i))return;let l=Math.max(0,Math.min(i.overlapMs,r-i.graceMs)),{keys:d,args:m}=this.#O(sh(l,t),e),f=[e,s.database,s.naming].join(" ");this.#s.evaluateOnFormerMaster(o.retire,d,m,{scope:f,world:a}).catch(()=>{})}#O(e,t){let{heads:r,tags:o}=this.#i;return Ao(e,r(e.script,this.#e),t,o.next())}#x(){let{world:e,restartPolicy:t}=this.#i;return e.monotonicMs()-this.#y<t.graceMs}#P(e){let{restartPolicy:t}=this.#i;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=An(t)?"token-id":"id";this.#e=e==="none"?"record":e==="id"?r:"witness"}async#C(){let[e,t]=await Promise.all([this.#s.info?.().catch(r=>{if(r instanceof pe)throw r}),this.#s.syncedRun?.().catch(()=>{})]);return this.#u=t!==void 0,[e??"",t??""]}#S(e,t,{onResult:r,sweptTerm:o,canCheckSlots:s,checksDatabase:i}){let{scripts:a,restartPolicy:c,signal:l,world:d}=this.#i;if(l.aborted)return Promise.resolve(xt(l.reason));let m=this.#a.get(e),f=m?.isComplete===!0?m:this.#s.lastSeenRestartRecords?.get(e)??m,p=[c.isOnlyInstance&&"is_alone",c.mode==="nothing"&&"skips_grace",c.mode==="disk"&&"trusts_disk",c.quarantinesNewServers&&"distrusts_new",c.hasShortcuts&&this.#i.shortcuts(),this.#t&&"is_blind",!this.#g&&"is_first",r===void 0&&"is_sweep",this.#x()&&"has_reconnected",this.#d.hasLostANode&&"has_lost_a_node",s===!0&&"can_check_slots",t!==void 0&&"has_facts"],h=this.#s.lastDisconnectAtMs?.(d),[g,v]=t??Li,O={witness:gs(e,An(c)),absent:i?`${e}:none`:void 0},X=th(O,{grace_ms:c.graceMs,overlap_ms:c.overlapMs,flags:p.filter(Boolean).join(" "),last_id:f?.id||(m!==void 0&&m.reconnectCount<this.#h?"?":""),info:g,synced_id:v,last_since:f?.since??"",nodes:this.#d.toScriptArgument(o),age_ms:Math.ceil(d.monotonicMs()-(this.#p??d.monotonicMs())),disconnected_ms:h===void 0?"":Math.ceil(d.monotonicMs()-h),setup:this.#f==="queries-only"?"":this.#i.setup,last_term:f?.nodeTerm??""}),be={...this.#O(X,e),script:a.check,signal:l};return new Promise(Le=>Ci(this.#s,be,me=>{let gt=yn([{request:X}],me)[0];gt.kind!=="down"&&r?.(gt),Le(gt.kind==="down"?gt.cause:gt)}))}async#A(e){let t=this.#i.world.monotonicMs(),r=this.#i.allRecordKeys()?.[Symbol.iterator]();t-this.#k>=OS&&this.#b.clear();let o=this.#d.latestSuspicionOf(e);if(r===void 0||this.#b.has(o))return;this.#b.add(o),this.#k=t,this.#w=r;let s=async()=>{for(let i=!0;;i=!1){let a=r.next();if(a.done===!0||(i||await new Promise(d=>this.#i.world.defer(d)),this.#w!==r))return;let c=a.value,l=this.#a.has(c)?this.check(c):this.#S(c,Li,{sweptTerm:e});if(w(await l))return}};await Promise.all(Array.from({length:MS},s))}};var Ii=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};var AS=Symbol.for("tidelock.servers"),LS=Symbol.for("tidelock.redirected");function lh(n=globalThis){return LS in Object(Reflect.get(n,AS))}function Gl(n){return/^-?(localhost|(::ffff:)?127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(n)}var PS=["VITEST","JEST_WORKER_ID","NODE_TEST_CONTEXT","TEST_WORKER_INDEX"];function dh(n,e){let t=n!==void 0&&n!=="0.0.0.0"&&!Gl(n);return Ql()?t||!e:/^(dev|test|local|ci$)/i.test(Lo("NODE_ENV"))?!1:t&&!e&&!mh()}function uh(n,e){if(n.isEngine===!0)return"has_shortcuts is_engine";if(e.isSimulated===!0)return"has_shortcuts";let t=Gl(n.host?.()??"")&&!Ql(),o=t&&(Lo("NODE_ENV")==="test"||Lo("TIDELOCK_TEST")==="1")||mh()||IS(e);return["has_shortcuts",t&&"is_local",o&&"is_test"].filter(Boolean).join(" ")}function Ql(){return/^(prod|stag)/i.test(Lo("NODE_ENV"))}function mh(){return PS.some(n=>Lo(n)!=="")?!0:"describe"in globalThis&&"it"in globalThis&&!Ql()}function IS(n){return lh()||B(n)}function Lo(n){return ou(n)&&process.env[n]||""}var NS=[{code:"TIDELOCK_NO_INFO",applies:({traits:n})=>n.includes("no-info"),problem:()=>"doesn't let your user call INFO, so locks cost more and pause for longer, and tidelock can miss a failback after which two processes hold the same lock",fix:()=>"run ACL SETUSER <your user> +info"},{code:"TIDELOCK_FAILOVER_DETECTOR",applies:({instance:n})=>n.sentinel==="stays",problem:()=>"has a client without failoverDetector, so your process stays on the old master after a planned failover, where it loses its locks and can get one that another process holds",fix:()=>"pass { failoverDetector: true } to new Redis(), and close that client with disconnect(), because quit() keeps your process running before ioredis 6.2"},{code:"TIDELOCK_MIN_REPLICAS",applies:({instance:n,traits:e})=>n.sentinel!==void 0&&e.includes("no-min-replicas"),problem:()=>"has several replicas but no min-replicas-to-write, so in a network partition the old and the new master can grant the same lock",fix:(n,{api:e})=>`set min-replicas-to-write 1 on the master and its replicas, keep min-replicas-max-lag at 10 or less, and set ${e==="command"?"--max-ttl":"maxTtlMs"} to your longest TTL if that is above 10 seconds`}];function fh({restart:n},e){return n==="nothing"?void 0:{api:e}}function ph(n,e){let t=NS.filter(({applies:i})=>i(n,e));if(t.length===0)return;let{name:r}=n.instance,o=n.instance.host?.();if(!dh(o,n.traits.includes("engine")))return;let s=o===void 0||r.includes(o)?r:`${r} (${o})`;for(let{code:i,problem:a,fix:c}of t)j(i,`Redis at ${s} ${a(e)}. To fix this, ${c(n,e)}. To accept the risk, add --disable-warning=${i} to NODE_OPTIONS.`)}var Jt=class{#e;#t=[];tickCount=0;#n=()=>{this.tickCount++;let e=this.#t;this.#t=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e=au){this.#e=e}get hasCallbacks(){return this.#t.length>0}add(e){if(this.#t.length===0){this.#e(this.#n),this.#t.push(e);return}let t=dr();this.#t.push(()=>t.runInAsyncScope(e))}whenDrained(){return new Promise(e=>this.add(e))}};var Ni=class{bytes=0;#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432&&this.#t.isStalled;if(r){let o=this.#e.monotonicMs();if(o-this.#r<5e3)return;this.#r=o}return this.bytes+=t,{bytes:t,resetCount:this.#n,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#n&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#n++,this.bytes=0}};function hh(n){let{name:e,isCluster:t,weakness:r,lastSeenRestartRecords:o,evaluateOnDisk:s,info:i,syncedRun:a,subscribe:c}=n;return{name:e,isCluster:t===!0,showsResends:()=>q(()=>n.showsResends?.())===!0,...n.isEngine&&{isEngine:!0},...r&&{weakness:r},...n.sentinel&&{sentinel:n.sentinel},...o&&{lastSeenRestartRecords:o},evaluate:(l,d,m,f)=>n.evaluate(l,d,m,f),...s&&{evaluateOnDisk:s.bind(n)},...i&&{info:async()=>i.call(n)},...a&&{syncedRun:async()=>a.call(n)},...n.evaluateOnFormerMaster&&{evaluateOnFormerMaster:async(...l)=>n.evaluateOnFormerMaster?.(...l)},...c&&{subscribe:async(...l)=>{let d=await c.apply(n,l);return()=>q(d)}},connectionError:()=>{try{return n.connectionError?.()}catch(l){return xt(l)}},isClosed:()=>q(()=>n.isClosed?.())===!0,isReconnecting:()=>q(()=>n.isReconnecting?.())===!0,host:()=>q(()=>n.host?.()),maxQueueMs:()=>q(()=>n.maxQueueMs?.()),lastFailedProbeAtMs:()=>q(()=>n.lastFailedProbeAtMs?.())??Number.POSITIVE_INFINITY,probeServer:(l,d)=>q(()=>n.probeServer?.(l,d)),leaveReplica:l=>q(()=>n.leaveReplica?.(l)),dropSubscriptions:()=>q(()=>n.dropSubscriptions?.()),hasLeftDatabase0:()=>n.hasLeftDatabase0?.()===!0,restoreDatabase:async()=>n.restoreDatabase?.(),lastDisconnectAtMs:l=>n.lastDisconnectAtMs?.(l),onReconnect:l=>n.onReconnect?.(l),onClosed:l=>n.onClosed?.(l),close:async()=>n.close?.(),withdrawRequests:async(l,d)=>n.withdrawRequests?.(l,d)}}var Po={idlePollers:16,confirmations:512,rounds:4096,requestsInCall:128,probedRecords:64,sampledPermits:48};var qS=3,qi=class{#e;#t;#n;#r;#o;#s;#i=!1;#a=0;#c=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#c||(this.#i=!0,this.#o===void 0&&this.#l())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#c=!0,this.#o?.cancel(),this.#s?.abort()}#l(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#i&&!this.#n()||((this.#i||++this.#a>=qS)&&(this.#i=!1,this.#a=0,this.#s??=new AbortController,this.#e.probeServer?.(this.#t,this.#s.signal)),this.#o=this.#t.setTimer(()=>this.#l(),fl))}};var Fi=class{single;bySlot;#e;constructor(e,t){this.single=xc(e),this.#e=()=>new er(e,t)}get isSharded(){return this.bySlot!==void 0}useSlots(){this.bySlot??=this.#e()}recordFor(e){return this.bySlot?.recordKeyInSlotOf(e)??this.single}firstKeyOf({script:e,firstKey:t,keys:r}){let o=r[0]??"";return this.isSharded&&e.ignoresRecord===!0?o:t??this.recordFor(o)}};var Di=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var Ar=class{#e=new Map;merge(e){let{script:t,parse:r}=e[0].request,o=this.#e.get(t)??[],s=o.find(l=>FS(e,l.parts));if(s!==void 0)return s.whole;let i=[],a=[];for(let l=0;l<e.length;l++){let{request:d}=e[l];for(let m=0;m<d.keys.length;m++)i.push(d.keys[m]);for(let m=0;m<d.args.length;m++)a.push(d.args[m])}let c={script:t,keys:i,args:a,parse:r,cachedUnbatchedCall:void 0};return this.#e.set(t,[...o.slice(-1),{parts:e,whole:c}]),c}};function FS(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var DS=/can't run this command or subcommand.{0,100}?(\w{40}).{0,100}?user_script:(\d+)\.?\s*$/,VS=/access (one|at least one) of the keys/,$l=" (the Redis user needs";function yh(n,e,t){if(n.message.includes($l))return;let[,r,o]=DS.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${$l} the permission ${i.join(" ")})`:VS.test(n.message)&&(n.message+=`${$l} access to the lock's key and to ~${t}*)`)}var WS=3,Vi=class{repliesAsynchronously=!1;#e;#t=0;constructor(e){this.#e=e}send(e){let{instance:t,restartCheck:r,records:o,health:s,heads:i,merger:a,scripts:c,signal:l}=this.#e,{request:d}=e.batch[0],m=d.script,f=i(m,r.detection);e.record=o.firstKeyOf(d),m.needsCheck===!0&&(r.beforeCall(e.record,m===nr),o.isSharded&&s.onSlotCall(e.record));let p=e.batch.length===1?d:a.merge(e.batch),{keys:h,args:g,tag:v}=this.#n(p,f,e.record);this.#t=v;let x=c[m.name],{onDiskWithinMs:O}=f,X=Le=>{e.isInsideSendCall?rt(()=>X(Le)):this.#r(e,Le)},be=Ci(t,{script:x,keys:h,args:g,tag:v,signal:l,onDiskWithinMs:O},X);O===void 0&&(this.repliesAsynchronously=be),e.isInsideSendCall=!1}#n(e,t,r){let{tags:o,records:s}=this.#e;if(s.isSharded)return Ao(e,t,r,o.next());let i=e.cachedUnbatchedCall;return i?.head===t&&i.tag>this.#t?i:e.cachedUnbatchedCall=Ao(e,t,r,o.next())}#r(e,t){if(w(t)){this.#s(e,t);return}let{restartCheck:r,records:o,health:s,onReplies:i}=this.#e;o.isSharded&&s.onSlotReply(e.record),!(e.batch[0].request.script.needsCheck===!0)||t!=="unchecked"&&r.hasChecked(e.record)?i(e,yn(e.batch,t),void 0):e.discardedCount++<WS?this.#o(e):this.#s(e,new Error("the server's identity changes with every request"))}async#o(e){let t=await this.#e.restartCheck.check(e.record);t===void 0?this.send(e):this.#s(e,t)}#s(e,t){let{scripts:r,prefix:o,onReplies:s}=this.#e;$d(t),yh(t,Object.values(r),o),s(e,yn(e.batch,t),t)}};var Wi={kind:"responsive"};function gh(n,e){return n.kind==="silent"?n:{kind:"silent",sinceMs:wh(n,e),silentSinceMs:e}}function kh(n,e,t){return{kind:"failing",sinceMs:wh(n,t),failedAtMs:t,cause:e}}function bh(n,e){return e||n.kind==="responsive"?Wi:{kind:"recovering",sinceMs:n.sinceMs}}function wh(n,e){return n.kind==="responsive"?e:n.sinceMs}var Hi=class{#e;#t=0;#n;#r;#o=0;constructor(e){this.#e=e}get lagMs(){return this.#o}isQueuedInBurst(e){return this.#n===void 0||e>this.#n?!1:this.#r===void 0||this.#r<=e}onCall({batch:e}){this.#t+=e.length,this.#t>=256&&(this.#n=this.#e.monotonicMs())}onReply({batch:e,requestedAtMs:t},r,o){this.#t=Math.max(0,this.#t-e.length),this.#r=t,this.#o=r?0:o-t}onReconnect(){this.#t=0,this.#o=0}};var Rh=250,HS=1e3,jl=1e3,BS=3e4,Bi=class{dueAtMs=0;timerLink;#e;#t;#n;#r;#o=Wi;#s;#i=!1;#a;#c=0;#l=new Map;constructor(e,t){this.#e=e,this.#t=t,this.#n=new Hi(t.world)}get isResponsive(){return this.#o.kind==="responsive"&&!this.#u}get isReconnecting(){return this.#e.isReconnecting?.()===!0}wasUnresponsiveAt(e){let t=this.#o;return this.#u?!0:t.kind!=="responsive"&&t.sinceMs<=e&&!this.isBusyAheadOf(e)}get isPreferred(){return this.#s!==void 0||this.#i||!this.isResponsive?!1:this.#r===void 0||this.#m<this.#t.spareAfterMs}get isStalled(){return this.#u||this.#d>=jl||this.#n.lagMs>BS}get timedOutAtMs(){return this.#o.kind==="silent"?this.#t.world.monotonicMs():this.#a}describeFailure(e){let[t,{world:r,timeoutMs:o}]=[this.#o,this.#t],s=r.monotonicMs(),i=this.#e.connectionError?.();if(i!==void 0)return{kind:"down",cause:i};if(t.kind==="failing"&&s-t.failedAtMs<=e)return{kind:"down",cause:t.cause};if(t.kind==="silent"&&this.#d>=Math.min(this.#n.lagMs,jl))return{kind:"timed-out",afterMs:Math.round(o+this.#d)};if(this.#s===void 0)return;let[a,c]=[this.#s.vote,s-this.#s.atMs];return a.kind!=="quarantined"?c<=e?a:void 0:c<a.leftMs?{...a,leftMs:Math.ceil(a.leftMs-c)}:void 0}isBusyAheadOf(e){return this.#n.isQueuedInBurst(e)&&!this.isStalled}isStalledFor(e){let{world:t,timeoutMs:r}=this.#t,o=this.#l.get(e)??Number.POSITIVE_INFINITY;return this.isStalled||t.monotonicMs()-o>=r+jl}mayAnswer(e){let[t,{world:r,failsFast:o}]=[this.#e,this.#t];if(t.isClosed?.()===!0)return!1;if(!o||!this.#u)return!0;if(e===void 0||!this.isReconnecting||r.monotonicMs()-e>=HS)return!1;let s=t.lastFailedProbeAtMs?.();return s!==void 0&&s<e}takeRetry(){return this.#r!==void 0||this.#t.world.monotonicMs()<this.#c?!1:(this.#p(),!0)}onCall(e){let{world:t,sharedTimer:r,timeoutMs:o}=this.#t;this.#n.onCall(e),!(this.#r!==void 0||r.isClosing)&&(this.#r=e,this.dueAtMs=t.monotonicMs()+o,r.add(this))}onReply(e,t){let r=this.#t.world.monotonicMs(),o=e===this.#r,s=t!==void 0&&!Nl(t);this.#n.onReply(e,s,r),this.#o.kind==="silent"&&(this.#a=r),this.#o=s?kh(this.#o,t,r):bh(this.#o,o),o&&this.#f()}onSlotCall(e){this.#l.has(e)||this.#l.set(e,this.#t.world.monotonicMs())}onSlotReply(e){this.#l.delete(e)}onVote(e){this.#i=e.kind==="down"&&Nl(e.cause),this.#i||(this.#s=rr(e)?{vote:e,atMs:this.#t.world.monotonicMs()}:void 0),rr(e)&&this.#p()}onReconnect(){this.#f(),this.#o=Wi,this.#n.onReconnect()}onDue(){let e=this.#t.world.monotonicMs();this.#r=void 0,this.#o=gh(this.#o,e),this.#a=e,this.#c=e-this.#t.timeoutMs+Rh}get#d(){return this.#o.kind==="silent"?this.#t.world.monotonicMs()-this.#o.silentSinceMs:0}get#u(){return this.#e.connectionError?.()!==void 0}get#m(){return this.#t.world.monotonicMs()-(this.dueAtMs-this.#t.timeoutMs)}#f(){this.#r=void 0,this.#t.sharedTimer.delete(this)}#p(){this.#c=this.#t.world.monotonicMs()+Rh}};function vh({name:n,weakness:e},t){e==="several-databases"?j("TIDELOCK_CLIENT",`The Redis client for ${n} is a multi-database client (createMultiDbClient), or a version of node-redis that tidelock doesn't know. Processes that use different databases can hold the same lock. Give the locks a plain client for one server, or one for each of three servers. If yours is a plain client, update tidelock.`):e==="hidden-reconnects"&&t.mode==="record"&&!t.quarantinesNewServers&&j("TIDELOCK_CLIENT",`tidelock can't see when the Redis client for ${n} reconnects, so after a restart without data, two clients may hold the same lock. Pass the client itself or a Proxy of it, or remove quarantineNewServers: false. If you do pass the client itself, update tidelock.`)}function Sh(n,e,t){j("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using a maxTtlMs of ${t} instead of ${e} (without the option, it counts as 10000). After a server loses data, two clients may hold the same lock. Give all of them the same maxTtlMs, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function Yl(n,e){j("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" ${e}. Both can hold the same lock at once. Give all processes the same servers, and add or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to another application, give that its own prefix.`)}function _h(n){j("TIDELOCK_OTHER_SETUP",`${n.toSorted().join(" and ")} are the same server, so one failure costs two votes. Pass one client for each Redis server.`)}function Xl(n){j("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}function Th(n,e,t){e!==t&&Sh(n,e,t)}var US=32,KS=3950,Ui=class{graceSeenAtMs=Number.NEGATIVE_INFINITY;instance;health;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#a;#c;#l;#d;#u=()=>this.#k(!1);#m=[];#f=0;#p=!1;#h;#y;#g=()=>{this.#r.aborted||(this.#y.reset(),this.health.onReconnect(),this.#i.onReconnect(this.isSharded?void 0:[this.#o.single]),this.#a.flush(),this.#e.onReconnect?.(this.#t))};constructor(e,t){let r=hh(e);this.instance=r,this.#e=t,this.#h=t.checklist,this.#t=t.instanceIndex??0;let{scripts:o,tags:s,heads:i,prefix:a,restartPolicy:c,world:l,layout:d,limits:m=Po}=t;this.health=new Bi(r,t),this.#y=new Ni(l,this.health),this.#o=new Fi(a,t.keyPrefix),this.#i=new Pi(r,{scripts:o,tags:s,heads:i,layout:d,restartPolicy:c,setup:t.setup,world:l,signal:this.#r,maxProbedRecords:m.probedRecords,allRecordKeys:()=>this.#o.bySlot?.allRecordKeys(t.slots),shortcuts:()=>uh(r,l),onEvictionEnabled:()=>t.onEvictionEnabled?.(this.#t),onChecked:(f,p)=>this.#b(f,p)}),this.#a=new Di(l,f=>this.send(f,()=>{})),this.#c=new qi(r,l,t),this.#l=t.endOfTick??new Jt,this.#d=t.endOfTurn??new Jt(f=>t.world.defer(f)),this.#s=new Vi({instance:r,scripts:o,heads:i,tags:s,prefix:a,health:this.health,signal:this.#r,restartCheck:this.#i,records:this.#o,merger:t.merger??new Ar,onReplies:(f,p,h)=>this.#T(f,p,h)}),r.isCluster===!0&&this.#o.useSlots(),r.onReconnect?.(this.#g)}send(e,t,r){let o=this.#y.bytes>0||this.#m.length>0||this.#p;if(this.#m.length===0&&(this.#f=this.#e.world.monotonicMs()),!o&&this.#s.repliesAsynchronously&&!this.isSharded){this.#R([{request:e,listener:t,owner:r}],!0);return}this.#m.length===0&&(o&&this.#s.repliesAsynchronously?this.#d:this.#l).add(this.#u),this.#m.push({request:e,listener:t,owner:r})}flush(){this.#k(!0)}#k(e){let t=this.#m;t.length!==0&&(this.#m=[],this.#p=t.length>1,this.#p?this.#w(t,e):this.#R(t,e))}probeWhileReconnecting(){this.#c.onWait()}get isUsed(){return this.#i.isUsed}get mayEvict(){return this.#i.mayEvict}get reconnectCount(){return this.#i.reconnectCount}hasChecked(e){return this.#i.hasChecked(this.restartRecordKeyFor(e))}get isSharded(){return this.#o.isSharded}async subscribe(e,t,r){try{return this.instance.isClosed?.()===!0?void 0:await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}restartRecordKeyFor(e){return this.#o.recordFor(e)}noteGracePeriod(e){"graceEnd"in e&&e.graceEnd!==void 0&&(this.graceSeenAtMs=this.#e.world.monotonicMs())}async close(){this.#a.close(),this.#c.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#b(e,t){let{graceLeftMs:r,otherSetup:o,traits:s}=t;o!==""&&Th(this.#e.prefix,this.#e.setup,o),vh(this.instance,this.#e.restartPolicy),this.#h!==void 0&&ph({instance:this.instance,traits:s},this.#h),this.#h=void 0,r>0&&this.#e.onGracePeriod?.(e,r)}#w(e,t=!1){let{requestsInCall:r}=this.#e.limits??Po;for(let o of GS(e,this.#o.bySlot)){let a=o.length===e.length&&this.#y.bytes===0&&this.#s.repliesAsynchronously&&o.length>=US?Math.min(Math.ceil(o.length/2),r):r,c=o[0].request.script.isUnbatched===!0?1:a;for(let l of QS(o,c))this.#R(l,t)}}#R(e,t=!1){this.#c.onRequest();let r=this.#y.add(e);if(r===void 0){let s=new Error("stalled: too many requests are waiting for a reply");rt(()=>this.#v(e,yn(e,s),s));return}let o={batch:e,backlogEntry:r,requestedAtMs:this.#f,isInsideSendCall:t,record:"",discardedCount:0};this.health.onCall(o),this.#s.send(o)}#T(e,t,r){if(e.discardedCount>0)for(let o of e.batch)o.hasDiscardedReply=!0;if(r!==void 0&&Ri(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),r!==void 0&&e.record===this.#o.single&&mp(r)){this.#o.useSlots(),this.#_(e,void 0),this.#w(e.batch);return}this.#_(e,r),this.#v(e.batch,t,r)}#_(e,t){this.#y.remove(e.backlogEntry,t===void 0),this.health.onReply(e,t)}#v(e,t,r){for(let o=0;o<e.length;o++){let s=e[o],i=t[o];r!==void 0&&this.#a.add(s.request);let a=s.request.fallback?.(i,this);a!==void 0?this.send(a,s.listener,s.owner):this.#E(s,i)}}#E({listener:e,owner:t,hasDiscardedReply:r},o){e(o,this.#t);let{kind:s}=o;(r?s!=="held":s==="granted"||s==="extended")&&t?.onPossibleGrant(this.#t,o)}};function GS(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o.name:`${o.name} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function QS(n,e){let t=[],[r,o]=[0,0];for(let s=0;s<n.length;s++){let{keys:i,args:a}=n[s].request;o+=i.length+a.length,!(s===r||s-r<e&&o<=KS)&&(t.push(n.slice(r,s)),[r,o]=[s,i.length+a.length])}return t.push(n.slice(r)),t}var zl=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},ke=class{size=0;#e;#t;get first(){return this.#e?.value}get last(){return this.#t?.value}add(e){let t=this.#t,r=new zl(e,t);return t!==void 0?t.next=r:this.#e=r,this.#t=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0?t.next=r:this.#e=r,r!==void 0?r.previous=t:this.#t=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#t;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var Io=class{#e=new Gi;#t=new WeakMap;#n=new Ki(this,void 0,[]);#r=!1;#o=()=>new Error("the locks are closed");get isClosed(){return this.#r}get hasWaitingCalls(){return this.#e.size>0}createClosedError(e){return this.#o(e)}throwIfClosed(e=[]){if(this.#r)throw this.#o(e)}forSignal(e,t){return e===void 0&&t===void 0?this.#n:new Ki(this,e,t??[])}close(e=this.#o){this.#r=!0,this.#o=e,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#s(e,t);return()=>{r(),o?.()}}#s(e,t){let r=this.#t.get(e);if(r===void 0){let o=new Gi;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},Ki=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed(this.#n)}onCancel(e){return this.#e.listen(this.#t,e)}},Gi=class{#e=new ke;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new ke;for(let t of e)t()}};var $S={keepsAlive:!0},Ln=1,jS=20,YS=1,Qi=class{isClosing=!1;#e;#t=new ke;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+jS),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),$S)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+YS;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#a(this.#e.monotonicMs()+Ln)}finally{this.#c()}}#a(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#c(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};var XS=250,No=class{#e;#t;#n;#r=new ke;#o=0;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isFull(){return this.#o>=this.#t||this.#r.size>0}enter(){this.#o++}leave(){for(this.#o--;this.#o<this.#t&&this.#r.size>0;)this.#r.first?.()}whenEntered(e,t=Number.POSITIVE_INFINITY){return this.isFull&&!e.isCancelled?C(this.#e,t,e,this):(this.enter(),Promise.resolve())}onWake(e){let t=this.#r.add(e);return this.#s??=this.#i(),()=>{this.#r.remove(t),this.enter(),!(this.#r.size>0)&&(this.#s?.cancel(),this.#s=void 0)}}#i(){return this.#e.setTimer(()=>{if(!this.#n())this.#s=this.#i();else for(let e of this.#r.toArray())e()},XS)}};import{channel as zS}from"node:diagnostics_channel";var Zt=class{count=0;#e;#t;constructor(e,t){this.#e=zS(zc[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=JS(e());this.#e.publish(t);try{let r=this.#t?.record(t);r!==void 0&&Promise.resolve(r).catch(o=>Jl("record",o))}catch(r){Jl("record",r)}}},$i=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;#e;#t;constructor(e,t){this.#t=t,this.hasSpans=e!==void 0,this.#e=e,this.rounds=new Zt("round",e),this.grants=new Zt("grant",e),this.refusals=new Zt("refusal",e),this.extensions=new Zt("extension",e),this.losses=new Zt("loss",e),this.releases=new Zt("release",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,held:e}}span(e,t){let r=this.#e;return r===void 0?t():new Promise(o=>{let s,i=()=>(s===void 0&&o(s=t()),s),a=c=>i().then(()=>Jl("span",c),()=>{});try{let c=r.span({...e,resources:[...e.resources]},i);Promise.resolve(c).then(()=>{i()},a)}catch(c){a(c)}s===void 0&&this.#t.defer(i)})}};function JS(n){let e="verdicts"in n&&{verdicts:n.verdicts.map(t=>({...t}))};return{...n,resources:[...n.resources],...e}}function Jl(n,e){j("TIDELOCK_TELEMETRY",`Your telemetry.${n} threw, so some lock telemetry is missing. The locks aren't affected.`,w(e)?e.stack:q(()=>String(e)))}var ZS=31,ji=class{#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(Eh(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(Eh(e)%this.#e.length):this.#r}#a(e){let t=[],r=0;for(let o=0;o<this.#e.length;o++){let s=(e+o)%this.#e.length,{health:i}=this.#e[s];i.isPreferred?y(this.#t,r)||(r++,t.push(s)):i.takeRetry()&&t.push(s)}return y(this.#t,r)?t:this.#r}};function Eh(n){let e=0;for(let t=0;t<n.length;t++)e=e*ZS+n.charCodeAt(t)|0;return e>>>0}var Ch=`
local tagged = read_head()
local request_name, own_list, now = ARGV[3], ARGV[4], now_ms()
local identity, previous_request, list, since = unpack(redis.call('HMGET', KEYS[1], 'identity', 'asker', 'quorum', 'since'))
if (tonumber(since) or 0) > now then
return tagged('paused')
end
identity, list = identity or request_name, list or '-'
redis.call('HSET', KEYS[1], 'identity', identity, 'asker', request_name, 'quorum', own_list == 'none' and list or own_list)
return tagged(string.format('identified identity=%s now_ms=%.0f previous_request=%s list=%s', identity, now, previous_request or '-', list))
`;var xh=[b,b,R,S,u,_,Ch].join(`
`);var Yi={name:"identify",source:xh,head:"head",isUnbatched:!0,keys:[],args:["request_name","own_list"]};function Mh(n,e){let t=e===void 0?"none":[e.readAtMs,e.mayBeSilent,...e.identities].join(","),r=T(Yi.args,{request_name:n,own_list:t});return{script:Yi,keys:[],args:r,parse:t_}}function t_(n){let[e]=n;if(e!=="identified")return e==="paused"?{kind:e}:void 0;let t=W(n,"identity")??"",r=W(n,"previous_request")??"",[o,s,...i]=(W(n,"list")??"").split(","),a=i.includes(t)?{readAtMs:Number(o),mayBeSilent:Number(s),identities:i}:void 0;return{kind:e,identity:t,serverTimeMs:H(n,"now_ms"),previousRequestName:r,list:a}}var n_=500,r_=3e4,Xi=class{#e;#t=n_;#n;#r=0;#o;constructor(e){this.#e=e}onReply(e,t,r){let{batchers:o,quorum:s,prefix:i,world:a}=this.#e;if(B(a))return;let c=e.kind==="held"?e.holder:void 0;c!==void 0&&s.mayBeSilent>0&&Jd(c)&&Yl(i,`locks the same names on ${o[t].instance.name} alone`),this.#n??=r+this.#t,!(r<this.#n)&&(this.#n=r+this.#t,this.#t=Math.min(2*this.#t,r_),this.#e.maySendInBackground()&&o.every(o_)&&this.#s())}onReconnect(){this.#r++,this.#o=void 0}async#s(){let{batchers:e,clientId:t,world:r}=this.#e,o=++this.#r,s=r.monotonicMs(),i=e.map((c,l)=>`${t}.${o}.${l}`),a=await Promise.all(e.map((c,l)=>{let d=Mh(i[l],this.#i(l));return new Promise(f=>c.send(d,f)).then(f=>f.kind==="identified"?f:void 0)}));for(let[c,l]of a.entries()){let d=i.indexOf(l?.previousRequestName??"");d>=0&&d!==c&&_h([d,c].map(m=>e[m].instance.name))}o===this.#r&&(a.every(c=>c!==void 0)?this.#a({replies:a,tookMs:Math.ceil(r.monotonicMs()-s)}):this.#o=void 0)}#i(e){if(this.#o===void 0)return;let{replies:t,tookMs:r}=this.#o.latest;return{readAtMs:t[e].serverTimeMs-r,mayBeSilent:this.#e.quorum.mayBeSilent,identities:t.map(({identity:o})=>o)}}#a(e){let t=this.#o?.first,r=t?.replies.every(({identity:o},s)=>o===e.replies[s].identity)?t:e;this.#o={first:r,latest:e};for(let[o,{list:s}]of e.replies.entries())s!==void 0&&s.readAtMs>r.replies[o].serverTimeMs+r.tookMs&&this.#c(e,s)}#c({replies:e},{identities:t,mayBeSilent:r}){let{batchers:o,quorum:s,prefix:i}=this.#e,a=o.filter((l,d)=>t.includes(e[d].identity));if(a.length>s.mayBeSilent+r)return;let c=a.map(({instance:l})=>l.name).join(", ");Yl(i,`uses ${t.length} servers, and shares only ${c} with this one`)}};function o_({isSharded:n,health:e,instance:t}){return!(n||e.isStalled||e.isReconnecting||t.isClosed?.()===!0)}function Oh({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0},overlapMs:ah,protectedTtlMs:n,limits:Po,...e}}var s_=16;function Ah(n,e,{profile:t,without:r},o){let s=Mu(e),i=mn(n.length,e.tolerate,e.quorum);l_(n),s.waitForDisk&&c_(n);let a=Oh(s,r),c=n.length===1,l=ch(s,{...a,isAlone:c}),[d,m]=[new Jt,new Ar],f=new Qi(s.world),p=new Jt(me=>s.world.defer(me)),{spareAfterMs:h}=s,g=a_(s,t.layout,l),v=Kl(g,"PUBLISH"),x=Kl(g,"SPUBLISH"),O=new is(s.world,s.processLabel,{hasSingleServer:c}),X=new Ei(O.clientId),be=n.map((me,gt)=>new Ui(me,{...t,scripts:a.scripts??t.scripts,tags:X,limits:a.limits,slots:a.slots,restartPolicy:l,setup:String(s.protectedTtlMs),checklist:fh(e,t.api),...o,heads:me.isCluster===!0?x:v,prefix:s.prefix,world:s.world,sharedTimer:f,timeoutMs:L(s,s.ttlMs),spareAfterMs:h,instanceIndex:gt,endOfTick:d,endOfTurn:p,merger:m})),Le=()=>Pe(i,be.filter(({health:me})=>me.isStalled).length);return i_({settings:s,quorum:i,batchers:be,hasCluster:n.some(({isCluster:me})=>me===!0),allInstances:[...be.keys()],instanceSelector:new ji(be,{quorum:i,endOfTurn:p,hasSpares:h>0}),endOfTick:d,endOfTurn:p,cancellations:new Io,renewalCancellations:new Io,sharedTimer:f,throttle:new No(s.world,a.limits.rounds,Le),inspections:new No(s.world,s_,Le),values:O,tokenHints:new Ii(s.world),reporter:new $i(s.telemetry,s.world),profile:t,safeguards:a,restartPolicy:l})}function i_(n){let{batchers:e,quorum:t,values:r,settings:o,restartPolicy:s,cancellations:i}=n,{prefix:a,world:c}=o,l=()=>s.mode!=="nothing"&&!i.isClosed,d={batchers:e,quorum:t,clientId:r.clientId,prefix:a,world:c,maySendInBackground:l};return{...n,overlapCheck:e.length>1?new Xi(d):void 0}}function a_(n,e,t){let{counterIdleMs:r,tombstoneMs:o,waitForDisk:s,maxTtlMs:i}=n,a=s?L(n,i):void 0;return{layout:e,restartPolicy:t,counterIdleMs:r,tombstoneMs:o,diskTimeoutMs:a}}function Mt({batchers:n}){for(let e of n)e.flush()}function ne({batchers:n,quorum:e}){return Pe(e,n.filter(({instance:t})=>t.isClosed?.()===!0).length)}function en({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].health.isReconnecting&&t++;return Pe(e,t)}function Pn({batchers:n}){let e=0;for(let t=0;t<n.length;t++)e+=n[t].reconnectCount;return e}function zi({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function c_(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function l_(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var Ue=[],d_={kind:"spare"},Zl=[{kind:"decide"}],Ph={kind:"asked"},Ih={kind:"raising"},ed={kind:"confirmed"},u_={kind:"surplus"};function Nh(n,e=[]){let t=new Array(n.instances).fill(Ph);for(let r of e)t[r]=d_;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function Ji(n,e){switch(e.kind){case"vote":return m_(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return p_(n,e.instance,e.vote,e.elapsedMs);case"time-out":return h_(n,e.afterMs,e.elapsedMs);case"ask-spares":return Fo(n)?td(n):[n,Ue];case"cancel":return Fo(n)?ta(n,!1):[n,Ue];case"release":return[n.phase==="won"?Dh(n,"released"):n,Ue]}}function Zi(n){return n==="lost"||n==="released"}function qh(n){return na(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function ea(n){return na(n.instanceStates,({kind:e})=>e!=="spare")}function Do(n){return qo(n,"spare")>0}function qn(n){return n.kind==="against"&&n.vote.kind==="held"}function m_(n,e,t,r){let o=n.instanceStates[e];if(!k_(o))return[n,Zi(n.phase)&&t.kind==="granted"?Lh(n,e):Ue];if(t.kind!=="granted")return In(Nn(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return In(Nn(n,e,t),r);case"raising":case"won":return f_(n,e,t.token,r);case"lost":case"released":return[Nn(n,e,{kind:"against",vote:t}),Lh(n,e)]}}function f_(n,e,t,r){if(t===n.token)return In(Nn(n,e,ed),r);if(t>n.token)return In(Nn(n,e,u_),r);let[o,s]=In(Nn(n,e,Ih),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function p_(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,Ue];let o=t.kind==="granted"?ed:{kind:"against",vote:t};return In(Nn(n,e,o),r)}function h_(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return In(rd(n,o),t)}function In(n,e){return Fo(n)?e>=n.rule.budgetMs?ta(n,!0):n.phase==="voting"?y_(n):Fh(n):[n,Ue]}function y_(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return y(e,t+r+o)?y(e,t)?g_(n,s):r===0?td(n):[n,Ue]:ta(n,!1)}function g_(n,e){let t=n.instanceStates.slice(),r=[];for(let c=0;c<t.length;c++){let l=t[c];l.kind==="granted"&&(t[c]=l.token===e?ed:Ih,l.token<e&&r.push({kind:"raise",instance:c,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=Fh({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function Fh(n){let{rule:e}=n,t=qo(n,"confirmed");if(y(e,t))return[Dh(n,"won"),Zl];let r=t+qo(n,"raising")+qo(n,"asked");return y(e,r)?[n,Ue]:y(e,r+qo(n,"spare"))?td(n):ta(n,!1)}function td(n){let e=na(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,Ue];let t=n.instanceStates.map(r=>r.kind==="spare"?Ph:r);return[rd(n,t),e.map(r=>({kind:"ask",instance:r}))]}function ta(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=na(n.instanceStates,c=>s==="all"&&c.kind!=="spare"||s==="granted"&&nd(c)).map(c=>({kind:"release",instance:c}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function Lh(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:Ue}function k_(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function Fo(n){return n.phase==="voting"||n.phase==="raising"}function nd(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function qo(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function na(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function Nn(n,e,t){let r=n.instanceStates.slice();return r[e]=t,rd(n,r)}function rd({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function Dh({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function Fn({safeguards:n,settings:e},t){return n.drift?or(t,e.clockRateBound):0}var tn=class{phase="voting";token=0;instances=[];#e=0;accepts(e,t){return this.instances.length===0?!0:this.phase!=="released"&&t===this.#e&&!this.instances.includes(e)}add(e,t,r){this.#e=t,this.instances.push(e),r&&(this.phase="won",this.token=t)}replayInto(e){let t={kind:"granted",token:this.#e},r=e;for(let o of this.instances)[r]=Ji(r,{kind:"vote",instance:o,vote:t,elapsedMs:0});return this.phase==="released"?Ji(r,{kind:"release"})[0]:r}},ra=class n{budgetMs;tookMs=0;#e;#t;#n;#r=new tn;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:c}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:$(e.settings.world),ttlMs:s,driftMs:Fn(e,s)};let l=s-this.#n.driftMs-Math.max(o,1),d=i&&s>c?Math.min(l,c/2):l;this.budgetMs=a?d:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return de(this.#n.since,$(this.#e.settings.world))}get phase(){return this.#r.phase}get token(){return this.#r.token}get roundIfStarted(){return this.#r instanceof tn?void 0:this.#r}get isUnanimous(){return this.#r instanceof tn&&this.#r.instances.length===this.#t.instancesToAsk.length}startReducer(){return this.#r instanceof tn&&(this.#r=this.#r.replayInto(this.#o())),this.#r}countVote(e,t){let r=this.#r;if(r instanceof tn&&t.kind==="granted"&&r.accepts(e,t.token)){let o=r.phase==="voting"&&y(this.#e.quorum,r.instances.length+1);if(o&&(this.tookMs=this.elapsedMs),!o||this.tookMs<this.budgetMs)return r.add(e,t.token,o),o?Zl:Ue}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=Ji(this.startReducer(),e);return this.#r=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockReleased(){this.#r instanceof tn&&this.#r.phase==="won"?this.#r.phase="released":this.step({kind:"release"})}acceptHandOver(e,t){let r=this.startReducer(),{instanceStates:o}=r,s=[...e].filter(([,{value:f,token:p,slot:h}])=>f===this.claim.value&&h===t?.slot&&p>0),i=s.filter(([,{token:f}])=>f===s[0]?.[1].token);if(!o.every(f=>f.kind==="spare"||qn(f)))return;let a={...this.#t.request,claim:{...this.claim,...t}},c=new n(this.#e,{...this.#t,request:a,instancesToAsk:ea(r)}),{lease:l}=c,d=Math.min(...i.map(([,f])=>f.waitedMs)),m=Eu(this.#n.since,d,l.since,this.#e.settings.clockRateBound);c.#n={...l,since:m};for(let[f,{token:p}]of i)c.countVote(f,{kind:"granted",token:p});if(c.phase==="won"){for(let[f,p]of o.entries())p.kind==="against"&&!i.some(([h])=>h===f)&&c.countVote(f,p.vote);return c}}#o(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing";return Nh({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#s())}#s(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};var Vh=`




`;var Wh=`
local tagged, record = read_record()
if not record.is_checked then
return tagged('unchecked')
end

local function join(first, last, value, ttl_ms, token)
local refused, _, own = objection(record, first, last, value, 0)
if refused then
return refused
end
for i = first, last, 3 do
store(record, KEYS[i], value .. '|' .. token, ttl_ms, own[i])
counters.raise(record, KEYS[i + 1], token)
end
counters.raise_high(record, tonumber(token))
return token
end

if record.backups then
record.backups.restore(3, #KEYS, 3)
end
local answers, refused, key = {}, refusal(record), 3
for arg = 6, #ARGV, 4 do
local count, value, ttl_ms, token = unpack(ARGV, arg, arg + 3)
local last = key + 3 * count - 1
answers[#answers + 1] = refused or join(key, last, value, ttl_ms, token)
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Hh=[Vh,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,u,u,We,u,ce,u,ge,u,it,u,le,u,G,Ft,Wh].join(`
`);var Vo={name:"join",source:Hh,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","token"]};function Bh({resources:n,value:e},t,r){let o=T(Vo.args,{count:n.length,value:e,ttl_ms:t,token:r});return{script:Vo,keys:M(Vo.keys,n,e),args:o,parse:Qe}}var Uh=`
local tagged, record = read_record()
if not record.is_checked then
return tagged('unchecked')
end

local refused = refusal(record)
local now = now_ms()



local function waiting_writer_ms(lock, value, is_copy)
redis.call('ZREMRANGEBYSCORE', lock, '-inf', now)
local ends_ms = not is_copy and redis.call('ZSCORE', lock, read_locks.WAITING_WRITER)
if ends_ms and not redis.call('ZSCORE', lock, value) then
return ends_ms - now
end
end

local function share(first, last, value, ttl_ms, given_token, is_copy)
local token, last_tokens, held_ms, by, writer = math.max(given_token, record.high), {}, nil, nil, nil
for i = first, last, 3 do
local lock, counter, tombstone = KEYS[i], KEYS[i + 1], KEYS[i + 2]
local last_token = redis.pcall('GET', counter)
if type(last_token) == 'table' then
return 'broken ' .. last_token.err
elseif redis.call('EXISTS', tombstone) == 1 then
return 'released'
end
last_tokens[i] = counters.value(record, last_token)
token = math.max(token, last_tokens[i])
local kind, blocked_ms = redis.call('TYPE', lock).ok, nil
if kind == 'string' then
blocked_ms, writer = redis.call('PTTL', lock), writer or redis.call('GET', lock)
elseif kind == 'zset' then
blocked_ms = waiting_writer_ms(lock, value, is_copy)
by = blocked_ms and 'waiting-writer' or by
elseif kind ~= 'none' then
return 'broken the lock is a ' .. kind
end
if blocked_ms then
held_ms = (blocked_ms < 0 or held_ms == -1) and -1 or math.max(held_ms or 0, blocked_ms)
end
end
if held_ms then
return format_held(held_ms, token, by, writer)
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
if record.backups then
record.backups.note(lock)
end
if token > last_tokens[i] then
redis.call('SET', counter, shown, 'PX', record.idle_ms)
end
end
counters.raise_high(record, token)
return 'granted ' .. shown
end

if record.backups then
record.backups.restore(3, #KEYS, 3)
end
local answers, key = {}, 3
for arg = 6, #ARGV, 5 do
local count, value, ttl_ms, token, action = unpack(ARGV, arg, arg + 4)
local last = key + 3 * count - 1
answers[#answers + 1] = refused or share(key, last, value, tonumber(ttl_ms), tonumber(token), action == 'copy')
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Kh=[qt,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,u,u,We,u,ge,u,it,u,G,Uh].join(`
`);var Wo={name:"share",source:Kh,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","token","action"]};function Gh(n,e,t){return{...sd(n,e,t,"acquire"),claim:n,ttlMs:e,isAcquisition:!0}}function sd({resources:n,value:e},t,r,o){let s=T(Wo.args,{count:n.length,value:e,ttl_ms:t,token:r,action:o});return{script:Wo,keys:M(Wo.keys,n,e),args:s,parse:Qe}}var Qh=`










`;var $h=`
local tagged, is_plain = read_head()
local publish = ARGV[3]
local requests, locks, queues = #ARGV - 3, {}, {}
for i = 1, requests do
locks[i], queues[i] = KEYS[2 * i], KEYS[2 * i + 1]
end
local holders, has_queues = redis.call('MGET', unpack(locks)), redis.call('EXISTS', unpack(queues)) > 0

local answers, freed, backup_fields, is_usual = {}, {}, {}, true

for i = 1, requests do
local holder, value = holders[i], ARGV[3 + i]
if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
freed[#freed + 1], backup_fields[#freed + 1] = locks[i], 'held:' .. locks[i]
answers[i] = 'released 1'
else
answers[i], is_usual = 'again', false
end
end
if freed[1] then
redis.call('DEL', unpack(freed))

redis.call('HDEL', KEYS[1], unpack(backup_fields))
end

for i = 1, requests do
local is_free, value = answers[i] ~= 'again', ARGV[3 + i]
if is_free and has_queues then
`;var jh=`local token = tonumber(string.sub(holders[i], #value + 2))
is_free = not hand_over(locks[i], queues[i], token, { publish = publish, is_plain = is_plain })
end
local heard = is_free and tell(publish, channel_of(locks[i], queues[i], is_plain), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 subscribers=' .. heard, false
end
end
return tagged(is_usual and requests or table.concat(answers, '\\n'))
`;var Yh=[Qh,b,R,S,u,_r,u,Er,$h,Sr,_,u,V,Tr,u,wi,jh].join(`
`);var Ho={name:"unlock",source:Yh,head:"head",callArgs:["publish"],keys:["lock","queue"],args:["value"]},T_={kind:"released",count:1,subscribers:0,missing:void 0};function Xh(n,e){return{script:Ho,keys:M(Ho.keys,n.resources),args:T(Ho.args,n),parse:E_,cachedUnbatchedCall:void 0,retryForMs:e,fallback:t=>t.kind==="again"?U(n,"waiters",e):Fl(t,n)}}function E_(n){return n===eo?T_:n[0]==="again"?{kind:"again"}:Ze(n)}var Lr=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=sr(this.#t,$(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-de(this.#t.since,$(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=$(this.#e);return sr(e.lease,t)>sr(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var oa=class{deadline;token;#e;#t;constructor({settings:e,quorum:t},r,o){this.#t=o,this.deadline=new Lr(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#n({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=zh(o),i=(a,c)=>a.kind!=="extended"||!c.mayEvict?s(a):{..._o(r,{action:"extend",amount:e},c),parse:Mr,fallback:s};return{...zt(r,e),fallback:i}}confirmation(e){let{claim:t,keyTtlMs:r,remainingMs:o}=this.deadline;if(o===0)return;let s=this.#n({ttlMs:r,token:this.token,action:"assert"});return{...s,fallback:(a,c)=>a.kind!=="down"||!Xt(a.cause)?s.fallback?.(a,c):(e?.(),{...zt(t,1),fallback:zh(s)})}}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;if(r!==0)return e.mode==="shared"?sd(e,t,this.token,"copy"):Bh(e,t,this.token)}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?Xh(t,r.ttlMs):U(t,"waiters",r.ttlMs)}#n(e){let t=r=>{if(r.kind==="down"||r.graceEnd===void 0||!this.#t()||r.kind!=="contested"||this.deadline.remainingMs===0)return;let{graceEnd:o,why:s}=r,i=s==="failback"||s==="replaced"||s==="reconnected";return o!==e.insistsOn&&(!this.#e||i)?this.#n({...e,insistsOn:o}):void 0};return{...bp(this.deadline.claim,e),fallback:t}}};function zh(n){return({kind:e})=>e==="lost"?n:void 0}var Jh=`
local tagged, record = read_record()

local function raise(first, last, value, token)
if not record.high then
return 'lost'
end
for i = first, last, 2 do
local is_held, broken = holds(KEYS[i], value, record.is_plain)
if not is_held then
return broken or 'lost'
end
end
for i = first, last, 2 do
if not read_locks.exists(KEYS[i], record.is_plain) then
redis.call('SET', KEYS[i], value .. '|' .. token, 'KEEPTTL')
end
if record.backups then
record.backups.note(KEYS[i])
end
counters.raise(record, KEYS[i + 1], token)
end
counters.raise_high(record, tonumber(token))
return token
end

if record.backups then
record.backups.restore(3, #KEYS, 2)
end
local answers, key = {}, 3
for arg = 6, #ARGV, 3 do
local count, value, token = unpack(ARGV, arg, arg + 2)
local last = key + 2 * count - 1
answers[#answers + 1] = raise(key, last, value, token)
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Zh=[Sr,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,u,ge,u,u,u,le,u,G,Cr,Jh].join(`
`);var Bo={name:"raise",source:Zh,head:"record",waitsForDisk:!0,keys:["lock","counter"],args:["count","value","token"]};function ey({resources:n,value:e},t){let r=T(Bo.args,{count:n.length,value:e,token:t});return{script:Bo,keys:M(Bo.keys,n),args:r,parse:Qe}}var sa=class{wasAcquireResent=!1;undoRequest;extraReleases=[];#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){return!Pe(this.#e.quorum,this.#r.filter(e=>e!==void 0).length)}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=yt(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.extraReleases.push(e),this.send(e,this.undoRequest??U(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+L(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};var ty=3,ia=class{dueAtMs=0;timerLink;#e;#t;#n;#r=0;#o=ty;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get hasResent(){return this.#r>=ty}get expectsAnswer(){return this.#u().some(({isResponsive:e})=>e)}schedule(e,t){let{settings:r,sharedTimer:o}=this.#e,s=L(r,this.#n.request.ttlMs);this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}stop(){this.#e.sharedTimer.delete(this)}cancel(){this.#t.cancel()}onDue(){Do(this.#t.round)?this.#t.step({kind:"ask-spares"}):this.#a()?this.#c():this.#s()}skipUnresponsive(){let e=()=>Fo(this.#t.round)&&!this.expectsAnswer;e()&&Do(this.#t.round)&&this.#t.step({kind:"ask-spares"}),e()&&this.#i()&&this.#s()}#s(){this.#t.step({kind:"time-out",afterMs:Math.round(this.#t.ballot.elapsedMs),elapsedMs:0})}#i(){let{round:e,ballot:t}=this.#t,r=o=>o.kind==="against"?e.phase==="voting"&&(o.vote.kind==="held"||o.vote.kind==="lost"):o.kind!=="spare"&&!ny(o);return t.elapsedMs>=(this.#n.patienceMs??0)&&y(this.#e.quorum,e.instanceStates.filter(r).length)}#a(){let{quorum:e,sharedTimer:t}=this.#e,{round:r,ballot:o}=this.#t;if(this.#l()<Ln||t.isClosing)return!1;let s=r.instanceStates.filter(nd).length;if(s>0&&r.instanceStates.some(qn)||this.#i())return!1;let a=this.#u().filter(c=>c.mayAnswer(o.lease.since.monotonicMs));return y(e,s+a.length)}#c(){let{settings:e,sharedTimer:t}=this.#e,r=L(e,this.#n.request.ttlMs);this.dueAtMs=e.world.monotonicMs()+Math.min(r,this.#l()),t.add(this),!(en(this.#e)||this.#d())&&(++this.#r<this.#o||(this.#o*=2,this.#t.resend()))}#l(){let{request:e,maxReplyWaitMs:t}=this.#n,{ballot:r}=this.#t,o=!e.isAcquisition&&this.#d()?Number.POSITIVE_INFINITY:t;return Math.min(o,r.budgetMs)-r.elapsedMs}#d(){let{monotonicMs:e}=this.#t.ballot.lease.since;return this.#u().some(t=>t.isBusyAheadOf(e))}#u(){let{instanceStates:e}=this.#t.round;return this.#e.batchers.filter((t,r)=>ny(e[r])).map(({health:t})=>t)}};function ny({kind:n}){return n==="asked"||n==="raising"}var aa=class{timerLink;dueAtMs;#e;#t;#n=new Set;constructor(e,t,r){this.#e=e,this.#t=t,this.dueAtMs=r}undo(e,{instanceStates:t},r){let o=t[e];!r&&qn(o)||(!r&&o.kind==="asked"&&t.some(qn)?(this.#n.add(e),this.#e.add(this)):this.#t.pendingReleases.releaseUnusedGrant(e))}onVote(e,{kind:t}){this.#n.delete(e)&&(this.#n.size===0&&this.#e.delete(this),t!=="held"&&t!=="granted"&&this.#t.pendingReleases.releaseUnusedGrant(e))}onDue(){this.#e.delete(this);for(let e of this.#n)this.#t.pendingReleases.releaseUnusedGrant(e);this.#n.clear()}cancel(){this.#t.cancel()}};var Me=class n{claim;ballot;lastAnswerMs=0;#e;#t;#n;#r;#o;#s;#i;#a;#c;constructor(e,t,r=new ra(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r,this.#n=new ia(e,this,t)}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:Q(e.settings)});return await r.run(),r}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t;this.#i=e,o.isAcquisition&&this.#e.throttle.enter();for(let s=0;s<r.length;s++)this.#l(r[s]);this.#c=t?.onCancel(()=>this.#p()),this.#n.schedule(this.lease.since.monotonicMs,r.length<this.#e.quorum.instances)}#l(e){this.#e.batchers[e]?.send(this.#t.request,this.#d,this)}#d=(e,t)=>{let r=this.#e.batchers[t],o=Rt(e);this.#t.onReply?.(e,t),e.kind==="held"&&(this.#s??=new Map).set(t,e),this.#s!==void 0&&!rr(o)&&(this.lastAnswerMs=this.ballot.elapsedMs),this.#t.request.isAcquisition?r.health.onVote(o):r.noteGracePeriod(e),this.#u(t,o,!1),this.#e.overlapCheck?.onReply(e,t,this.lease.since.monotonicMs)};#u(e,t,r){let{ballot:o}=this;(t.kind==="granted"||t.kind==="held")&&this.#e.tokenHints.recordToken(t.token),this.#m(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),o.roundIfStarted!==void 0&&this.#n.skipUnresponsive(),this.#a!==void 0&&!this.expectsAnswer&&this.#a(),this.#r?.onVote(e,t)}step(e){this.#m(this.ballot.phase,this.ballot.step(e))}#m(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let s=0;s<t.length;s++){let i=t[s];i.kind==="decide"?(this.#n.stop(),this.#c?.(),this.#t.request.isAcquisition&&this.#e.throttle.leave(),this.#i?.()):i.kind==="ask"?(this.#l(i.instance),this.#n.schedule(o.world.monotonicMs(),!1)):i.kind==="raise"?this.#f(i.instance,i.token):Zi(e)?this.pendingReleases.releaseLateGrant(i.instance):(this.#r??=new aa(r,this,this.#n.dueAtMs),this.#r.undo(i.instance,this.round,this.#n.hasResent))}e!=="voting"||this.ballot.phase!=="raising"||this.#n.schedule(o.world.monotonicMs(),Do(this.round))}#f(e,t){this.#e.batchers[e]?.send(ey(this.claim,t),r=>this.#u(e,Rt(r),!0))}resend(){this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:e},t)=>{e==="raising"?this.#f(t,this.round.token):e==="asked"&&this.#l(t)})}onPossibleGrant(e,t){this.#t.onPossibleGrant?.(e),!(!this.#t.request.isAcquisition||!Zi(this.ballot.phase))&&rr(t)&&this.pendingReleases.releaseLateGrant(e)}cancel(){this.#t.request.isAcquisition&&this.#p()}#p(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=U(this.claim,"waiters",this.#t.request.ttlMs)),this.step({kind:"cancel"}),this.#r?.onDue()}acceptHandOver(...e){let t=this.#o===void 0?this.ballot.acceptHandOver(...e):void 0;return t&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},t)}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}createHolder(e){return new oa(this.#e,this.ballot,e)}listInstancesWithoutLock(){return qh(this.round)}onLockReleased(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockReleased(),this.#t.onReleased?.()}decline(){let e=U(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockReleased()}get lease(){return this.ballot.lease}get round(){return this.ballot.startReducer()}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:ea(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#o??=new sa(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#o}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){return tu([...this.#s?.values()??[]],this.ballot.elapsedMs-this.tookMs)}get rivalValues(){return[...this.#s?.values()??[]].map(({holder:e="",by:t})=>t===void 0?e:"")}get expectsAnswer(){return this.#n.expectsAnswer}onWake(e){return this.#a=e,()=>{this.#a=void 0}}get verdicts(){return this.#e.batchers.map(({instance:e},t)=>vn(e,Lu(this.round,t)))}};function Uo(n,e){let t=e?.describeHolder(),o=t!==void 0||n.unavailableReason!=="queued"?n.waitedMs:Number.POSITIVE_INFINITY;return{holder:t,outage:oy(n,e)??x_(n,o)}}async function ry(n,e){if(oy(n,e)!==void 0)return Uo(n,e);let{context:t,cancellation:r}=n,o=e?.describeHolder()??n.describeHolder(),s=n.keys[0],i=t.settings.world.monotonicMs(),{answers:a,failures:c}=await vt(t,{request:ws(s),select:Fc,cancellation:r,awaitsSlowReplies:!1});if(r.throwIfCancelled(),!y(t.quorum,a.length)){let m=t.batchers.map((f,p)=>{let{health:h}=f,g=h.isBusyAheadOf(i)||!h.isStalledFor(f.restartRecordKeyFor(s.lock));return c[p]?.kind==="timed-out"&&g?void 0:c[p]});return{holder:o,outage:sy(n,cr(t,m))}}let[l]=qc(a,t.quorum),d=o??(l&&Yr(l.value,l.remainingMs));return d===void 0?Uo(n,e):{holder:d,outage:void 0}}function oy(n,e){return e?.describeOutage?.()??n.describeOutage()}function x_(n,e){let{context:t,options:r,unavailableReason:o,verdicts:s}=n;if(o==="too-late")return;let i=t.batchers.map(({health:a},c)=>r.waitMs===0&&s[c]?.kind!=="unanswered"?s[c]:a.describeFailure(e)??s[c]);return sy(n,cr(t,i))}function sy({context:n},e){return y(n.quorum,e.filter(kc).length)?void 0:e}var Ot={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},Pr=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#c(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#l(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new id(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#c(r.resources)){this.#a(e,r),this.#l(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#l(r),r.grantTurn(Ot))}#c(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#l(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},id=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};var ca=class{wakeFlag=new Xn;#e;#t;#n;#r;#o;#s="";#i=0;constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}get lastReleasedValue(){return this.#s}forgetWakeUps(){this.wakeFlag.clear(),this.#i=0}wakeOnDuplicateRelease(){this.#s="",this.#i>0&&this.wakeFlag.set()}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#a(t):r.every(o=>e.isOpen(o))&&this.#c())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(a=>a.kind==="held"&&(a.by!==void 0||a.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#a(t),(t===void 0||o)&&this.#o===void 0&&this.#c()].filter(a=>a!==!1);if(s.length===0)return!1;let i=[...e.keys()].filter(a=>e[a]?.kind==="held");return await Promise.all(s.map(a=>a.ready(r,i))),s.some(({isConfirmedByQuorum:a})=>a)}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#a({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#c(){let e=t=>{t===this.#s?this.#i++:this.wakeFlag.set(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var M_=100,O_=100,Oe=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],turn:o}={}){let{services:s,keys:i,options:a}=e;this.caller=e,this.context=e.context,this.channels=[...i.map(({channel:c})=>c),...r],this.localQueueNames=i.map(({resource:c})=>c),this.waiter=new ca(s,{ttlMs:a.ttlMs,channels:this.channels,queue:t}),this.setTurn(o??(a.waitMs===0?Ot:void 0))}get turn(){return this.#e??Ot}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{queueEntry:o}=this.waiter;if(this.waiter.forgetWakeUps(),o!==void 0)return o.createRound(this.claimOf(e),r);let s=this.buildRequest(e),{instancesToAsk:i=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=s;return new Me(this.context,{...r,...s,instancesToAsk:i})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),re)+O_))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||ne(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){let{caller:e,context:t}=this;return(e.options.waitMs>0&&this.needsHolderQuery&&!ne(t)?ry:Uo)(e,this.findLocalBlocker())}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get needsHolderQuery(){return this.context.batchers.some(({isSharded:e})=>e)}findLocalBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}get maxRetryDelayMs(){return re}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:bs(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,c=Math.min(M_,o.remainingWaitMs()/2);for(;a();c=re){let l=Math.min(c,i());await C(this.context.settings.world,l,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===Ot||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,Ve(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&en(this.context))return e.awaitReconnect(()=>Uo(e,void 0));let{verdicts:s,unavailableReason:i}=e,a=e.splitVotes.count>0,c=!a&&(i==="behind"||s.some(({kind:d})=>d==="held"));if(c&&await t.subscribeToReleases(s))return;e.isRefusedWithoutHolder(t.lastReleasedValue)&&t.wakeOnDuplicateRelease();let l=s.flatMap(d=>d.kind==="held"&&d.pttlMs>=0?[d.pttlMs]:[]);await e.pause({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:c&&t.isSubscribedToReleases?l:void 0,maxMs:o,retryDelayMs:r})}#i(e){let t=Fp(this.caller.keys,e,this.caller.context.values.nextName());for(let r of this.context.batchers)r.send(t,()=>{})}};var A_=3,la=class extends Oe{localQueueNames=[];keepsTurnWhileHeld=!1;#e;constructor(e,t){super(e),this.#e=t,e.splitVotes.allowRechecks(A_)}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{value:cs(e),slot:r}},i={ttlMs:t,tombstoneMs:o,sender:this.#e};return{request:Lp(s,i),undo:Pp(s,i),instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<Lt(t))&&!(e.some(({kind:o})=>o==="granted")&&this.caller.splitVotes.spendRecheck()))throw new A({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};var iy=`
local tagged = read_head()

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
`;var ay=[_i,b,R,S,u,_,iy].join(`
`);var Ko={name:"queue",source:ay,head:"head",callArgs:["publish"],keys:["by_ticket","by_deadline"],args:["count","waiter","ticket","life_ms","action"]};function cy(n,e,{waiter:t,ticket:r,lifeMs:o}){return{script:Ko,keys:n.flatMap(s=>T(Ko.keys,{by_ticket:s.queueKey,by_deadline:s.livenessKey})),args:T(Ko.args,{count:n.length,waiter:t,ticket:r>0?r:"new",life_ms:o,action:e}),parse:s=>s[0]==="left"?{kind:"left"}:P_(s)}}function P_(n){let[e,t]=[H(n,"ahead"),H(n,"ticket")];return n[0]==="place"&&e>=0&&t>=0?{kind:"place",aheadCount:e,ticket:t}:void 0}var I_=2e3,ad=500,N_=2;function q_(n,{resource:e}){return{queueKey:_e(`${n}line:`,e).lock,livenessKey:_e(`${n}alive:`,e).lock}}var da=class extends Oe{#e;#t;#n=0;#r;#o=0;#s;constructor(e){let t=e.keys.map(r=>q_(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:Ot}),this.#e=t,this.#t=e.context.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.forgetWakeUps();let r=await this.#i();if(e.cancellation.throwIfCancelled(),r)return!0;e.unavailableReason="behind";let o=e.splitVotes.hasRechecksLeft&&e.options.waitMs===0;return e.splitVotes.record(o,this.#o,!1),!1}createRound(e,t){let r=this.caller.remainingReplyWaitMs(this.#s);return this.#s=void 0,super.createRound(e,{...t,maxReplyWaitMs:r})}get needsHolderQuery(){return this.caller.unavailableReason==="behind"||super.needsHolderQuery}get maxRetryDelayMs(){return this.caller.splitVotes.hasRechecksLeft?Math.min(this.#o,ad):ad}async#i(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<ad)return!0;let t=await this.#c(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,this.#o=this.context.settings.world.monotonicMs()-e,o?this.caller.splitVotes.spendRecheck():(this.caller.splitVotes.allowRechecks(N_),t=await this.#c());let{quorum:s}=this.context,i=!y(s,t.length)||y(s,t.filter(({aheadCount:a})=>a===0).length);return this.#r=i?e:void 0,i}cleanUp(e){super.cleanUp(e);let t=this.#a(e?"leave":"give-up");for(let r of this.context.batchers)r.send(t,()=>{})}#a(e){return cy(this.#e,e,{waiter:this.#t,ticket:this.#n,lifeMs:I_})}async#c(){let{caller:e,context:t}=this,r=this.#s??t.settings.world.monotonicMs(),{answers:o,failures:s}=await vt(t,{request:this.#a("stay"),ttlMs:e.options.ttlMs,maxReplyWaitMs:e.remainingReplyWaitMs(r),cancellation:e.cancellation,select:i=>i.kind==="place"?i:void 0,isEnough:i=>F_(i,t.quorum)});if(this.#s=y(t.quorum,o.length)?void 0:r,this.#s===void 0||e.timeUntilDeadlineMs(r)>0)return o;throw e.cancellation.throwIfCancelled(),e.attempts++,e.createError({holder:void 0,outage:cr(t,s)})}};function F_(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return y(e,t)||y(e,n.length-t)}var ly=`
local tagged, record = read_record()
if not record.is_checked then
return tagged('unchecked')
end




local QUEUE_TTL_MS = 3000

local function enqueue(queue, ticket, waiter, ttl_ms, value)
redis.call('ZADD', queue, ticket, string.format('%s %s 0%.0f %s', waiter, ttl_ms, now_ms(), value))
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

local refused = refusal(record)

local function wait(first, count, value, ttl_ms, least_token, ticket, waiter, replaced, action)
local last, left = first + 3 * count - 1, 0
if record.backups then
record.backups.restore(first, last, 3)
end
for i = 1, count do
left = left + leave(KEYS[last + i], ticket, waiter)
end
if action == 'leave' then
return 'released ' .. left
end
local answer = refused or grant(record, first, last, value, ttl_ms, least_token, replaced)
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
return is_unheard(inbox_of(lock, queue, waiter, record.is_plain)) and answer .. ' subscribed=no' or answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 8 do
local count, value, ttl_ms, least_token, ticket, waiter, replaced, action = unpack(ARGV, arg, arg + 7)
answers[#answers + 1] = wait(key, tonumber(count), value, ttl_ms, tonumber(least_token), ticket, waiter, replaced, action)
key = key + 4 * count
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var dy=[z,z,b,R,S,u,_,oe,u,D,J,se,V,K,u,Z,u,ie,ae,u,u,We,u,u,ce,u,ge,u,it,u,le,u,G,Ft,tr,u,V,_r,Tr,ly].join(`
`);var Ir={name:"wait",source:dy,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],lastKeys:["queue"],args:["count","value","ttl_ms","least_token","ticket","waiter","replaced","action"]};function Nr(n,e){return{ticket:n,client:`*${e}`,previousValue:e}}function qr(n,e,t,r){return{...uy(n,r,{action:"acquire",ttlMs:e,hint:t}),parse:Qe,claim:n,ttlMs:e,isAcquisition:!0}}function Dn(n,e){return{...uy(n,e,{action:"leave",ttlMs:0,hint:0}),parse:Ze}}function uy({resources:n,value:e},{ticket:t,client:r,previousValue:o},{action:s,ttlMs:i,hint:a}){let c={count:n.length,value:e,ttl_ms:i,least_token:a+1,ticket:t,waiter:r,replaced:o,action:s},l=[...M(Ir.keys,n,e),...M(Ir.lastKeys,n)];return{script:Ir,keys:l,args:T(Ir.args,c)}}function Vn(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}var my=1e3,ua=class extends Oe{#e;constructor(e){super(e);let{world:t}=e.context.settings;this.#e={kind:"waiting",ticket:t.nowMicros(),durationMs:my,endsAtMs:t.monotonicMs()+my}}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();o>=this.#e.endsAtMs&&this.#t(e,o);let s=this.#e;if(s.kind==="waiting")return super.buildRequest(e);let i=Nr(s.ticket,s.reservation.value);return{request:qr({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,i)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#n()}#t(e,t){this.#n();let r=this.#e,o=2*r.durationMs;this.#e={kind:"gathering",ticket:r.kind==="gathering"?this.context.settings.world.nowMicros():r.ticket,reservation:{resources:this.caller.keys,value:ls(e)},durationMs:o,endsAtMs:t+o}}#n(){if(this.#e.kind==="waiting")return;let{reservation:e,ticket:t}=this.#e,r=Dn(e,Nr(t,e.value)),o=U(e,"waiters",this.caller.options.ttlMs);for(let s of this.context.batchers)for(let i of[r,o])s.send(i,()=>{})}};function nn(n,e,t){n?.send(U(e,"waiters",t),()=>{})}var Fr=class extends Oe{keepsTurnWhileHeld=!1;member;isFollower=!1;#e;constructor(e,t,r){super(e,r),this.#e=t}awaitTurn(){let{group:e}=this.#e;if(e===void 0)return!0;this.member??=this.joinGroup(e);let t=this.member,r=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(t.isAdmitted&&t.isLeader),this.isFollower||this.waiter.reuseSubscription(),t.isAdmitted);return this.setTurn(t),t.isAdmitted?r():this.waitInProcess(()=>t.isAdmitted,t).then(r)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.caller.describeOutage()!==void 0&&(this.caller.unavailableReason="queued"),this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findLocalBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){super.onFinished(e),this.#e.leave()&&this.onLastCallerFinished?.(e!==void 0)}};var V_=3,cd=1e3,W_=16,ma=class{#e="unlimited";trySpend(){return this.#e===0?!1:(this.#e!=="unlimited"&&this.#e--,!0)}recordRefusal(){this.#e=0}recordGrant(){this.#e!=="unlimited"&&(this.#e+=W_)}},fa=class extends Fr{#e;#t;#n=0;#r={kind:"racing"};constructor(e,t){let r=t.enter(e,e.resources);super(e,r),this.#t=r.state,this.#e=e.context.settings.world.nowMicros()}joinGroup(e){return e.join(t=>this.#t.trySpend()||t)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#r.kind==="reserving"&&this.#s(this.#r,"nobody"),{request:Gh({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(e){let{keys:t}=this.caller;if(!this.waiter.isSubscribedToReleases||this.#n<V_||t.length>1)return;this.#r.kind==="reserving"&&this.#o(this.#r);let r={resources:t,value:ls(e)},o=this.context.instanceSelector.selectForQueue(t[0].lock);this.#r={kind:"reserving",claim:r,instances:o};let s=Nr(this.#e,r.value),i=qr(r,cd,this.context.tokenHints.highest,s);this.#i(o,i,{onPossibleGrant:a=>nn(this.context.batchers[a],r,cd)}),Mt(this.context)}onRefused(e){e.some(({kind:t})=>t==="held")&&this.#n++,this.#t.recordRefusal()}cleanUp(e){e&&this.#t.recordGrant(),this.#r.kind!=="racing"&&(this.#o(this.#r),this.#s(this.#r,"waiters"))}#o({claim:e,instances:t}){this.#i(t,Dn(e,Nr(this.#e,e.value)))}#s({claim:e,instances:t},r){this.#i(t,U(e,r,cd))}#i(e,t,r){for(let o of e)this.context.batchers[o]?.send(t,()=>{},r)}};var pa=class{#e=new Map;findGrant(e){return this.#e.get(e)?.grant}holdBack(e,t){this.#e.set(e,t),e.group.admitWaiting(),e.group.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=t.grant.ballot;return o+(r-o)*.25-s}claim(e){let t=this.findGrant(e);return t!==void 0&&t.ballot.elapsedMs>=t.ballot.budgetMs&&this.release(e),this.#e.delete(e)?t:void 0}release(e){this.findGrant(e)?.decline(),this.#e.delete(e)}takeFromYounger(e,t){let r=e;for(let s of this.#e.keys())s.rank>r.rank&&(r=s);let o=this.#e.get(r);if(!(r===e||o===void 0))return H_(t,o.terms)?this.#e.set(e,o):o.grant.decline(),this.#e.delete(r),r.stepBack(),o.grant.claim.slot}};function H_(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var B_=64,U_=[...new Array(bn).keys()],ha=class{count;areShort=!1;nextFreeInMs=re;hasFoundFree=!0;heldBack=new pa;#e;#t;#n;#r;#o;#s=[];#i=new Map;#a;#c;#l=!1;constructor({services:e,resources:t,options:r}){this.count=r.permits,this.#e=e,this.#t=t[0],this.#n=r.ttlMs,this.#r=r.waitMs>0,this.#o=U_.slice(0,this.count),this.#a=this.#o.slice()}get hasFree(){return this.#a.length>0}get isScanning(){return this.#c!==void 0}keysOf(e){return this.#s[e]??=wt(this.#e.context.settings.prefix,this.#t,e),this.#s[e]}takeFree(){return this.hasFree?this.#a.splice(this.#f(this.#a.length),1)[0]:void 0}guess(){return this.#f(this.count)}release(e,t,r){nn(this.#e.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#n)}abandon(e){this.#i.size<B_&&this.#i.set(fn(e),e)}get isWorthSampling(){let{sampledPermits:e}=this.#e.context.safeguards.limits;return this.count>=2*e&&!this.#l&&!this.isScanning}async sample(){let{context:e}=this.#e,t=this.#o.slice(0,e.safeguards.limits.sampledPermits).map(()=>this.guess());this.#l=!0;let r=await Rn(e,{request:xo(t.map(s=>this.keysOf(s))),ttlMs:this.#n,select:s=>s.kind==="down"?void 0:s.permits,isEnough:({length:s})=>y(e.quorum,s)});this.#l=!1;let o=s=>r.filter(i=>i[s]?.kind==="free").length;return t.find((s,i)=>y(e.quorum,o(i)))}scan(){return this.#r&&(this.#a=[]),this.#c??=this.#m().then(e=>{let{votes:t}=this.#e.context.quorum,r=this.#o.map(o=>e.map(s=>s[o]).sort((s,i)=>s-i)[t-1]??re);this.#c=void 0,this.#a=this.#o.filter(o=>r[o]===0),this.hasFoundFree=this.hasFree,this.nextFreeInMs=Math.min(re,...r.filter(o=>o>0))}),this.#c}scanForAbandoned(){if(this.#i.size===0)return;let{cleanUps:e}=this.#e,t=this.#m().then(()=>e.delete(t));e.add(t)}sweepAbandoned(){let{context:e}=this.#e;for(let t of this.#d().values()){let r=U({resources:this.#u(),value:t},"sweep",0);for(let o of e.batchers)o.send(r,()=>{})}}#d(){let e=new Map(this.#i);return e.size>0&&Mt(this.#e.context),e}#u(){return this.#o.map(e=>this.keysOf(e))}async#m(){let{context:e}=this.#e,{clientId:t}=e.values,r=this.#d(),o=await Rn(e,{request:xo(this.#u(),this.#r?t:void 0),ttlMs:this.#n,select:(s,i)=>{if(s.kind!=="down")return s.permits.map((a,c)=>{if(a.kind==="free")return 0;let l=r.get(a.ownName??"");return l!==void 0&&this.release(l,c,i),a.remainingMs??re})},isEnough:({length:s})=>y(e.quorum,s)});if(y(e.quorum,o.length))for(let s of r.keys())this.#i.delete(s);return o}#f(e){return Math.floor(this.#e.context.settings.world.random()*e)}};var K_=3e4,G_="The grace period is this long because a client has set maxTtlMs",Q_="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",$_="The connection was reset before the first reply. Check whether Redis requires a password or TLS",fy="That is this process. If these calls are nested, both need reentrant: true and the same Redlock object. Keep it in globalThis if your module is loaded more than once",j_="Its hash slot is moving to another node, and grants new locks again when that is finished";function qe(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var Wn=20,Y_=["granted","held","quarantined","unrecovered"];function et(n,e){let t=n.some(({kind:o})=>Y_.includes(o)),r=n.map(o=>o.kind==="unrecovered"||o.kind==="amnesiac"&&t?{...o,kind:"quarantined",leftMs:Wn}:o);return qe(r,e)}function Dr(n,e){let t=n.filter(r=>r.kind==="down"&&fp(r.cause));return Pe(e,t.length)}function ld(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function dd({quorum:n,restartPolicy:e}){let t=n.mayBeSilent===0?"use a majority of three independent servers":"let each server's grace period end before you restart the next",o=e.quarantinesNewServers&&!e.hasShortcuts?", but only without quarantineNewServers":"";return`To avoid this pause, ${t}. Or, if a SQL fence guards all your writes or two holders would only waste work, restart: 'nothing' turns the grace period off${o}`}function ya(n,e,t){let r=qe(n,e.quorum),o=n.flatMap(c=>c.kind==="down"?[c.cause]:[]);if(o.some(Ri))return[Q_];if(o.some(Xt))return[j_];let s=n.some((c,l)=>!t[l]?.hasRunScript&&X_(c));if(r===0)return s?[$_]:[];let i=ld(n,r);return i!==void 0?[i]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(r/1e3)} s`,...r>K_?[G_]:[],dd(e)]}function X_(n){return n.kind==="down"&&ql(n.cause)?!0:n.connectionError!==void 0&&ql(n.connectionError)}var z_=20,J_=5;function ud({channel:n},e){return`${n}:to:${e}`}function ga({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],n.context.values.clientId],i=ud(o,s);return{inbox:i,onOrphanedGrant:(a,c)=>n.onOrphanedGrant(o,a,c),createEntry:a=>{let c=e.settings.world.nowMicros();return new Go(n,{keys:o,client:s,inbox:i,ticket:c,ttlMs:t.ttlMs,wake:a})}}}var Go=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,c=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let l=qr(e,i,o.highest,this.#c()),d=this.services.releaseFeed.followRequest(a),m=()=>this.services.unreleasedLocks.delete(e.value);return this.#e=c,this.lastRound=new Me(this.context,{...t,request:l,instancesToAsk:c,onReply:d,onReleased:m}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=Vn(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,J_):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=Dn(r.claim,this.#c());t.clear();for(let a of o)this.context.batchers[a]?.send(i,c=>{yt(c)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,L(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}e&&this.services.unreleasedLocks.add(t.claim.resources[0].lock,t.claim.value);let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(Dn(t.claim,this.#c()),()=>{}),e||nn(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=U({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,y(r,this.grants.size)?i():this.#o??=o.world.setTimer(i,z_)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#c(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};function py({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${n.context.values.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(c,l)=>n.onOrphanedGrant(r.keysOf(Vn(c)?.slot??0),c,l),createEntry:c=>new Qo(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:c},r)}}var Qo=class extends Go{#e;constructor(e,t,r){super(e,t),this.#e=r}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#t(e.slot),super.createRound(e,t)}onMessage(e,t){let r=Vn(e);r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#t(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0)}#t(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var hy=3,Z_=128,eT=8,tT=3,ka=class extends Fr{#e;#t;#n;#r=0;#o=!1;constructor(e,t){let{resources:r,options:o}=e,s=[`${o.permits} permits of ${r[0]}`],i=t.enter(e,s),a=i.state;super(e,i,{queue:o.waitMs>0?py(e,a):void 0}),this.localQueueNames=s,this.#e=a}get#s(){return this.member&&this.#e.heldBack.findGrant(this.member)}awaitTurn(){let e=r=>r&&this.#s===void 0,t=super.awaitTurn();return typeof t=="boolean"?e(t):t.then(e)}onRefused(e){this.#n=e}async awaitRetry(){let e=this.#n;if(this.#n=void 0,this.#s!==void 0)return!0;if(this.isOutOfTime)return!1;let{hasWonTieBreak:t,count:r}=this.caller.splitVotes;if(e!==void 0&&t&&r<=tT)return!0;let o=e!==void 0&&(await this.#a(e)||await this.#u(e));return this.caller.cancellation.throwIfCancelled(),o||super.awaitRetry()}takeHandedOverLock(){return(this.member&&this.#e.heldBack.claim(this.member))??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,{heldBack:o}=this.#e;if(r===void 0||r.isLeader)return e;let s=o.holdBack(r,{grant:e,terms:t.options});if(await this.waitInProcess(()=>r.isLeader||this.#s!==e,r,s),t.cancellation.throwIfCancelled(),this.#s===e&&o.claim(r)===e)return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(await this.findBlocker())}onLastCallerFinished(e){e?this.#e.scanForAbandoned():this.#e.sweepAbandoned()}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=e.join(o=>(this.#t=void 0,t.areShort&&!o?!1:this.#f()||this.#p()||o&&!t.isScanning));return r.onWake(this.waiter.wakeFlag.set),r}claimOf(e){this.#t??=(this.member===void 0?this.#e.takeFree():void 0)??this.#e.guess();let t=this.#i?.offeredSlot??this.#t;return{resources:[this.#e.keysOf(t)],value:cs(e),slot:t}}cleanUp(e){if(this.member===void 0)return;this.#e.heldBack.release(this.member);let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#o&&!this.#e.hasFree&&r.waitingCount>0&&this.#y())}get#i(){let{queueEntry:e}=this.waiter;return e instanceof Qo?e:void 0}async#a(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#y(),!1):(t.areShort=!0,qe(e,this.context.quorum)>0||!await(r?this.#c():this.#d(e))?(this.#r=0,this.#o=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#c(){if((this.member===void 0||this.member.group.waitingCount===0)&&this.caller.attempts===1&&!this.#o&&this.#e.isWorthSampling){let t=this.#e.sample();if(await this.#m(t),this.#f()||this.#h(await t))return!0}if(this.#r++<hy){let t=this.#g();if(this.#f())return!0;let r=new Promise(o=>this.waiter.wakeFlag.onWake(o));if(await this.#m(Promise.race([t,r])),this.#f())return!0;await this.#m(t)}return this.#f()?!0:this.#r<=Z_&&(this.#p()||this.#l())}async#l(){if(this.caller.options.waitMs>0)return!1;for(let e=0;e<eT&&this.#e.hasFoundFree;e++)if(await this.#m(this.#g()),this.#p())return!0;return!1}async#d(e){let t=e.some(({kind:o})=>o==="timed-out"),r=()=>t?this.caller.timeUntilDeadlineMs():Number.POSITIVE_INFINITY;return this.#r++>=hy||r()===0?!1:(await this.#m(this.#g(),r()),r()>0&&this.#p())}async#u(e){let t=y(this.context.quorum,e.filter(({kind:r})=>r==="held").length);return this.isFollower||!t||this.caller.remainingWaitMs()<=0?!1:this.waiter.subscribeToReleases(e)}#m(e,t=Number.POSITIVE_INFINITY){return this.caller.sleep(t,Ve(e))}#f(){return this.#h(this.member&&this.#e.heldBack.takeFromYounger(this.member,this.caller.options))}#p(){return this.#h(this.#e.takeFree())}#h(e){return this.#t=e??this.#t,e!==void 0}#y(){this.#e.areShort||this.#g()}#g(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};var ba=class{resources;#e;#t=new Set;#n=new De;#r;#o=0;waitingCount=0;constructor(e,t){this.#e=e,this.resources=t;let r=e.tryTakeTurn(t);r!==void 0?this.#s(r):e.waitForTurn(t,this.#n.whenOpen).then(o=>{o!==void 0&&this.#t.size>0?this.#s(o):o?.leave()}),e.openGroup(this)}get leader(){return this.#t.values().next().value}join(e){let t=new md(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},md=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};var $o=class{#e=new Map;#t;constructor(e){this.#t=e}enter(e,t){let r=e.options.waitMs>0?this.#n(e,t):this.#r(e,t);return r.callerCount++,r}#n(e,t){let{localQueue:r}=e.services,o=r.findOpenGroup(t),s=o&&this.#e.get(o);if(s!==void 0)return s;let i=new ba(r,t);return this.#o(i,e,i)}#r(e,t){let r=JSON.stringify(t);return this.#e.get(r)??this.#o(r,e,void 0)}#o(e,t,r){let o={state:this.#t(t),group:r,callerCount:0,leave:()=>--o.callerCount===0&&this.#e.delete(e)};return this.#e.set(e,o),o}};function rn({settings:n,cancellations:e,hasCluster:t},r,o){let s=ar(r);e.throwIfClosed(s);let i=ir(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let c=s[0]??"",l=a>0?[wt(n.prefix,c,0)]:s.length===1?[_e(n.prefix,c)]:s.map(d=>_e(n.prefix,d));return t&&nT(l),i.signal?.throwIfAborted(),{resources:s,keys:l,options:i,asyncContext:dr()}}function yy({options:n,keys:e}){return!n.shared&&n.permits===0&&!n.fair&&e.length===1}var wa=class{#e=new $o(e=>new ha(e));#t=new $o(()=>new ma);create(e,{keys:t,options:r,retryPolicy:o,transferTicket:s},i){let a=r.waitMs>0;if(s!==void 0)return new la(e,s);if(o!==void 0)return o.createKind(e,i);if(r.permits>0)return new ka(e,this.#e);if(r.shared)return new fa(e,this.#t);if(r.fair)return new da(e);if(t.length>1&&a)return new ua(e);let c=a&&!e.context.settings.waitForDisk;return new Oe(e,{queue:c?ga(e):void 0,turn:i})}};function nT(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>st(o)!==st(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var rT=Symbol.for("opentelemetry.js.api.1"),oT=Symbol.for("OpenTelemetry Context Key SPAN");function gy(n){let e=globalThis[rT]?.context;return e===void 0?n():e.with(e.active().deleteValue(oT),n)}var ky=1e4,sT={isStandby:!0,hasSlidingDeadline:!0},iT=1e3,aT=1e4,Ra=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=by,...a}=o,c={...a,waitMs:ky,signal:this.#n.signal};if(rn(e.context,t,c),e.shutdown.isDraining)throw e.shutdown.createRefusal([t]);this.#e=e,this.#t=t;let l=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",l,{once:!0});let d=()=>this.#s("close()");e.shutdown.elections.add(d),this.#r=gy(()=>this.#i(r,c,i)).finally(()=>{s?.removeEventListener("abort",l),e.shutdown.elections.delete(d)})}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return Or(this.#e,this.#t)}async resign(){let e=this.#o;this.#s("resign()"),!(e!==void 0&&Se.enclosing().includes(e.held))&&await C(this.#e.context.settings.world,aT,void 0,Ve(this.#r))}async[Symbol.asyncDispose](){await this.resign()}#s(e){this.#n.abort(),this.#o?.held.askHolderToStop(`is about to be released: ${e} was called`)}async#i(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,c=await this.#e.campaign(this.#t,t,d=>a=this.#a(d,e),sT).then(()=>{},d=>i.isCancelled||cT(d)?void 0:{error:d}),l=await a??c;if(this.#o=void 0,l!==void 0){try{r(l.error)}catch(d){by(d)}ne(this.#e.context)?await C(du(s.world),ky,i):await C(s.world,iT,i)}}}async#a(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await Ct(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&lT(o)?void 0:{error:o}}}}};function cT(n){return n instanceof A||n instanceof E&&n.isContention}function lT(n){return n instanceof A||n?.name==="AbortError"}function by(n){ct("TIDELOCK_ELECTION",`leader election: ${n instanceof Error?n.message:String(n)}`)}var dT=["running","failed","succeeded"];function fd({run:n,attempt:e,retries:t},{token:r,value:o}){return[n,e,t,r,o].join(":")}function wy(n){let[e,...t]=/^(\d+):(\d+):(\d+):(\d+):(.+)$/s.exec(n[0]??"")??[],r=dT.find(h=>h===n[1]),o=n.slice(2).map(Number);if(e===void 0||r===void 0||o.filter(Number.isSafeInteger).length!==4)return;let[s=0,i=0,a=0,c=0]=t.map(Number),[l=0,d=0,m=0,f=0]=o;return{...{id:e,run:s,attempt:i,retries:a,token:c,value:t[4]},outcome:r,startedAtMs:l,endedAtMs:d,retryFromMs:m,retryUntilMs:f}}function va(n){let e=(t,r,o)=>+(o.outcome===t)-+(r.outcome===t);return n.filter(t=>t!==void 0).sort((t,r)=>r.run-t.run||e("succeeded",t,r)||r.attempt-t.attempt||e("failed",t,r)||r.token-t.token)[0]}function pd(n,e){let{attempt:t,value:r,startedAtMs:o,endedAtMs:s}=n;return{outcome:e&&n.outcome==="running"?"abandoned":n.outcome,attempt:t,label:jr(r),startedAtMs:o,endedAtMs:s||void 0}}var Ry=`
















`;var vy=`
local tagged = take_tag()
local action, now = ARGV[1], now_ms()

local function text(ms)
return string.format('%.0f', ms)
end

if action == 'index' then

local is_new = redis.call('ZADD', KEYS[1], text(now + ARGV[3]), ARGV[2]) == 1
local names = is_new and redis.call('ZRANGEBYSCORE', KEYS[1], 0, text(now), 'LIMIT', 0, 2) or {}
for _, name in ipairs(names) do
redis.call('ZREM', KEYS[1], name)
end
return tagged(table.concat({ 'unused', unpack(names) }, ' '))
end

local due_key, run_key = KEYS[1], KEYS[#KEYS]
local last = redis.call('HMGET', run_key, 'id', 'outcome', 'started', 'ended', 'from', 'until', 'of', 'period')
local id, outcome, period = last[1], last[2], last[8]

if action == 'end' then
if id == ARGV[2] and outcome == 'running' then
redis.call('HSET', run_key, 'outcome', ARGV[3], 'ended', text(now), 'from', text(now + ARGV[4]))
end
return tagged(id == ARGV[2] and 'stored' or 'changed')
end

local due_ms = tonumber(redis.call('GET', due_key)) or 0

if action == 'claim' then
if id == ARGV[3] then
return tagged('stored')
elseif ARGV[2] ~= table.concat({ text(due_ms), id or '', outcome or '' }, ' ') then
return tagged('changed')
end
if tonumber(ARGV[5]) > due_ms then
due_ms, period = tonumber(ARGV[5]), ARGV[4]

redis.call('SET', due_key, text(due_ms))
end
redis.call('HSET', run_key, 'id', ARGV[3], 'outcome', 'running', 'started', text(now), 'ended', 0, 'from', 0,
'until', ARGV[6], 'of', text(due_ms), 'period', period or ARGV[4])
return tagged('stored')
elseif action == 'forget' then
if now <= math.max(due_ms + (period or 0), tonumber(last[6] or 0)) then
return tagged('kept')
end
redis.call('DEL', due_key, run_key)
return tagged('forgotten')
end

local period_ms, next_ms = tonumber(ARGV[2]), 0
if period_ms > 0 then
local tolerance_ms = period_ms / 4


local ttl_ms = redis.call('PTTL', due_key)
local stored_period_ms = ttl_ms >= 0 and math.max(0, now + ttl_ms - due_ms) or period or period_ms
if due_ms == 0 or now - ARGV[3] >= due_ms - math.min(tolerance_ms, stored_period_ms / 4) then
next_ms = math.floor(math.max(due_ms, now - tolerance_ms) + period_ms)
elseif due_ms > now + period_ms + 2 * tolerance_ms then

due_ms = math.floor(now + period_ms - tolerance_ms)
redis.call('SET', due_key, text(due_ms))
redis.call('HSET', run_key, 'period', ARGV[2])
end
end
local reply = table.concat({ 'read', text(now), text(due_ms), text(next_ms), last[7] or 0 }, ' ')
return tagged(id and reply .. ' ' .. table.concat(last, ' ', 1, 6) or reply)
`;var Sy=[Ry,R,u,_,vy].join(`
`);var jo={name:"schedule",source:Sy,head:"none",waitsForDisk:!0,isUnbatched:!0,keys:["due","run"],args:["action"],argsByAction:{read:["period_ms","waited_ms"],claim:["seen","id","period_ms","due_ms","until_ms"],end:["id","outcome","pause_ms"],index:["name","keep_ms"],forget:[]}},fT={read:pT,claim:ot("stored","changed"),end:ot("stored","changed"),index:([n,...e])=>n==="unused"?{kind:n,names:e}:void 0,forget:ot("forgotten","kept")};function Vr(n,e,t){let r=fT,o=[e,...T(jo.argsByAction[e],t)];return{script:jo,keys:jo.keys.flatMap(s=>n[s]??[]),args:o,parse:r[e]}}function pT([n,...e]){let t=e.slice(0,4).map(Number);if(n!=="read"||t.filter(Number.isSafeInteger).length!==4)return;let[r=0,o=0,s=0,i]=t;return{kind:n,nowMs:r,dueAtMs:o,nextDueAtMs:s,isCurrent:i===o,attempt:e.slice(4)}}var hT=2.5,Wr=class n{#e;#t;constructor(e,t){this.#e=e,this.#t=t}read(e=0,t=0,r=!1){return Dt(this.#e,{resource:this.#t,action:"read the schedule of",request:Vr(this.#n,"read",{period_ms:e,waited_ms:Math.floor(t)}),select:yT,isEnough:o=>r&&o.some(({nextDueAtMs:s})=>s===0)})}async claim(e,t){let r=await Dt(this.#e,{resource:this.#t,action:"advance the schedule of",request:o=>{let s=e.find(l=>l.instance===o);if(s===void 0)return;let i=[s.dueAtMs,s.last?.id,s.last?.outcome].join(" "),[a,c]=t.timesOn(s);return Vr(this.#n,"claim",{seen:i,id:t.id,period_ms:t.periodMs,due_ms:a,until_ms:c})},select:({kind:o})=>o==="stored"});return y(this.#e.quorum,r.filter(Boolean).length)}async end(e,t,r){let o=this.#e,s=l=>vt(o,{request:Vr(l,"end",{id:e,outcome:t,pause_ms:r}),select:()=>!0}),{answers:i,failures:a}=await s(this.#n);if(y(o.quorum,i.length))return!0;if(!a.some(l=>l?.kind==="down"&&Xt(l.cause)))return!1;let c=await s({run:this.#n.run});return y(o.quorum,c.answers.length)}async index(e){let t=this.#e,r=JSON.stringify(this.#t).replaceAll(" ","\\u0020"),o={run:`${t.settings.prefix}run:index`},s=Vr(o,"index",{name:r,keep_ms:Math.ceil(hT*e)}),{answers:i}=await vt(t,{request:s,select:({names:l})=>l}),a=i.flat().flatMap(l=>q(()=>String(JSON.parse(l)))??[]),c=l=>vt(t,{request:Vr(new n(t,l).#n,"forget",{}),select:()=>!0});await Promise.all([...new Set(a)].map(c))}get#n(){let e=t=>_e(this.#e.settings.prefix+t,this.#t).lock;return{due:e("due:"),run:e("run:")}}};function yT({attempt:n,nowMs:e,dueAtMs:t,nextDueAtMs:r,isCurrent:o},s){let i=wy(n);if(!(i===void 0&&n.length>0))return{instance:s,nowMs:e,dueAtMs:t,nextDueAtMs:r,last:i,isCurrent:o}}async function _y(n,e){n.context.cancellations.throwIfClosed(ar(e));let t=new Wr(n.context,e),r=async()=>va((await t.read()).map(({last:i})=>i)),o=await r();if(o?.outcome!=="running"||(await Or(n,e))?.token===o.token)return o&&pd(o,!1);let s=await r();return s&&pd(s,s.id===o.id)}var hd=3e4,gT=11e3,Ty={emptied:{code:"TIDELOCK_NEW_SERVER",cause:"has no lock data, and may have lost a lock that is still held",fix:n=>`On a throwaway server, skip this with ${n==="command"?"--no-quarantine-new-servers":"quarantineNewServers: false"}`},evicted:{code:"TIDELOCK_EVICTION",cause:"may have evicted its lock data",fix:()=>"To avoid this, change its maxmemory-policy from allkeys-* to volatile-*, or keep locks on another server"},reconnected:{code:"TIDELOCK_RECONNECT",cause:"can't be identified, and may have restarted when a client lost its connection",fix:n=>n==="command"?"This is needed on such a server":"If it never loses a write, skip this with restart: 'disk'"}};function Hn(n,{quorum:e}){let t=r=>r.kind==="amnesiac"||r.kind==="unrecovered"||xy(r)!==void 0;return n.some(t)?et(n,e):0}function Hr({restartPolicy:n}){return n.graceMs+hd}function Ey(n,e){let{batchers:t,quorum:r,restartPolicy:o,settings:s,profile:i}=e,a=n.map(xy).find(Boolean);if(a===void 0||qe(n,r)===0||B(s.world)||a===Ty.emptied&&!o.quarantinesNewServers)return;let c=t.map(({instance:p})=>p.name).join(" or "),{code:l,cause:d,fix:m}=a,f=Math.ceil(s.protectedTtlMs/1e3);j(l,`Locks wait about ${f} s, because Redis at ${c} ${d}. ${m(i.api)}.`)}async function Cy(n,e,t){let{world:r,waitsOutGrace:o,waitMs:s}=n.settings;for(let i;;)try{return await e()}catch(a){let c=a instanceof E?Hn(a.verdicts,n):0;if(c===0||r.isManual===!0||(i??=r.monotonicMs()+(o?Hr(n):s),r.monotonicMs()+c>i))throw a;let l=t();await C(r,Math.min(c,gT)+Wn*r.random(),l),l.throwIfCancelled()}}function xy(n){return n.kind==="quarantined"&&n.why!==void 0?Ty[n.why]:void 0}var kT=1e4,bT=.1;function Sa(n,e){return Math.min(kT*2**(n-1),Math.ceil(e*bT))}function yd({attempt:n,retries:e},t){return n<=Math.min(e,t.retries)}function Oy(n,e){let{periodMs:t,retries:r,when:o,token:s,ownRun:i}=e,a=va(n.map(p=>p.last));if(o==="now"&&r===0&&a!==void 0&&wT(n,a,e))return My(n,a,a.attempt);let c=o==="due"&&n.every(({nextDueAtMs:p})=>p>0);if(i===void 0&&(c||o==="now"))return{kind:"start",attempt:{run:Math.max(s,(a?.run??0)+1),attempt:1,retries:r},timesOn:({nextDueAtMs:p,nowMs:h})=>[p,h+t]};if(a===void 0||a.run!==(i??a.run))return{kind:"skip",hasSucceeded:!1};let l=gd(n,a),d=a.outcome==="succeeded",m=e.isRunningHere(a.run)?Sa(1,t):a.retryFromMs-l.nowMs,f=l.nowMs+Math.max(0,m)>=a.retryUntilMs;return d||f||!yd(a,e)||Ay(n,l,t)?{kind:"skip",hasSucceeded:d}:m>0?{kind:"pause",ms:m}:My(n,a,a.attempt+1)}function wT(n,e,t){let r=gd(n,e);return e.outcome!=="succeeded"&&e.attempt<=e.retries&&r.nowMs<e.retryUntilMs&&!t.isRunningHere(e.run)&&!Ay(n,r,t.periodMs)}function gd(n,e){return n.find(t=>t.last===e)}function My(n,e,t){let r=gd(n,e);return{kind:"start",attempt:{run:e.run,attempt:t,retries:e.retries},timesOn:o=>{let s=o.nowMs-r.nowMs;return[o.last?.run===e.run||r.dueAtMs===0?0:r.dueAtMs+s,e.retryUntilMs+s]}}}function Ay(n,e,t){let r=({dueAtMs:o,nowMs:s})=>o===0?Number.NEGATIVE_INFINITY:o-s;return n.some(o=>!o.isCurrent&&(o===e||r(o)>r(e)+t/4))}function _a(n,e){B(n)||ct("TIDELOCK_JOB",e)}function Ly(n,e,t){if(B(n))return()=>{};let r,o=s=>{let i=()=>s>Jr?o(s-Jr):ct("TIDELOCK_SLOW_JOB",`The job ${e} has been running for two periods of ${t} ms, and all processes skip it while this run holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.`);r=n.setTimer(i,Math.min(s,Jr))};return o(2*t),()=>r.cancel()}var RT=3,vT=10,ST=1e3,Ta=class{state={kind:"waiting"};#e;#t;#n;constructor(e,t){this.#e=e,this.#t=t,this.#n=new Wr(e.locks.context,e.name)}async take(e){let{periodMs:t}=this.#e,r;this.state={kind:"claiming"};for(let o=0;o<RT;o++){let s=await this.#r(),i=Oy(s,{...this.#e,token:e.token,ownRun:this.#t,isRunningHere:l=>this.#e.runningJobs.has(this.#i(l))});if(i.kind!=="start")return this.state=i,{ran:!1};Py(e);let a=fd(i.attempt,e),c=this.#n.claim(s,{id:a,periodMs:t,timesOn:i.timesOn});if(r??=this.#n.index(t),await c)return this.#o(e,i.attempt,r)}return this.state={kind:"pause",ms:Sa(1,t)},{ran:!1}}#r(){let{locks:e,periodMs:t,retries:r,when:o,calledAtMs:s}=this.#e;if(o!=="due")return this.#n.read();let i=e.context.settings.world.monotonicMs()-s;return this.#n.read(t,i,r===0)}async#o(e,t,r){let{locks:o,name:s,periodMs:i,retries:a,callback:c,runningJobs:l}=this.#e,{held:d,signal:m}=e,f=this.#i(t.run),p=Ly(o.context.settings.world,s,i),h=!1;m.addEventListener("abort",()=>h=!0),this.state={kind:"attempted",attempt:t},l.add(f);try{Py(e);let g=await c(e);return d.state==="transferred"||d.checkHeld()&&!h?this.state={kind:"succeeded",value:g}:a>0&&m.throwIfAborted(),{ran:!0,value:g}}finally{l.delete(f),p(),await Promise.all([this.#s(e,t),r])}}async#s(e,t){let{locks:r,name:o,periodMs:s}=this.#e,{settings:i,renewalCancellations:a}=r.context,c=this.state.kind==="succeeded"?"succeeded":"failed",[l,d]=[fd(t,e),Sa(t.attempt,s)];for(let m=1;!await this.#n.end(l,c,d);m++){if(c==="failed"||t.attempt>t.retries)return;if(m===vT||!e.held.checkHeld()||ne(r.context)){let f=`The job ${o} has succeeded, but Redis is unavailable and didn't record that, so it may be retried.`;return _a(i.world,f)}await C(i.world,ST,a.forSignal(void 0))}}#i(e){return`${e} ${this.#e.name}`}};function Py(n){n.ensureValid(),n.signal.throwIfAborted()}var _T=6e4,Ea=class{#e;#t;#n;#r;#o;constructor(e,t){this.#e=e,this.#t=t,this.#n=t.waitMs??(e.retries>0?e.periodMs:0),this.#r=e.calledAtMs}async run(){let{locks:e,name:t,retries:r}=this.#e,{signal:o}=this.#t;if(r===0)return this.#s(o);let s=new AbortController,i=()=>s.abort(o?.aborted?o.reason:e.shutdown.createRefusal([t]));o?.throwIfAborted(),o?.addEventListener("abort",i),e.shutdown.standbyJobs.add(i);try{return await this.#s(s.signal)}finally{o?.removeEventListener("abort",i),e.shutdown.standbyJobs.delete(i)}}async#s(e){let{locks:t,name:r,retries:o}=this.#e,{settings:s,cancellations:i}=t.context;for(let a=1;;a++){let c=new Ta(this.#e,this.#o?.run),l=o>0?Math.min(Math.ceil(this.#a),fe):0,d={...this.#t,waitMs:l,...e&&{signal:e}},m=Ct(p=>c.take(p)),f=await t.campaign(r,d,m,{isStandby:o>0}).then(p=>p.ran?p:this.#c(c.state),p=>this.#l(p,c.state,a));if(typeof f!="number")return f;if(await C(s.world,f,i.forSignal(e)),e?.aborted)throw this.#o===void 0?e.reason:this.#o.error}}get#i(){return this.#e.locks.context.settings.world.monotonicMs()}get#a(){return Math.max(0,this.#r+this.#n-this.#i)}#c(e){if(e.kind==="pause"&&this.#e.retries>0&&(this.#o!==void 0&&(this.#r=this.#i+e.ms),this.#o!==void 0||e.ms<this.#a))return e.ms;if(this.#o===void 0||e.kind==="skip"&&e.hasSucceeded)return{ran:!1};throw this.#o.error}#l(e,t,r){let o=e instanceof A;switch(t.kind){case"succeeded":if(o&&e.reason==="expired")return{ran:!0,value:t.value};throw e;case"attempted":return this.#d(e,t.attempt);case"skip":case"pause":if(o)return this.#c(t);throw e;default:if(e instanceof E&&e.isContention&&t.kind==="waiting")return this.#c(t);if(t.kind==="claiming"&&this.#e.retries===0)throw e;return this.#u(e,r)}}#d(e,t){let{locks:r,name:o}=this.#e;if(!yd(t,this.#e))throw e;this.#o={run:t.run,error:e},this.#r=this.#i;let s=w(e)?e.message:q(()=>String(e));return _a(r.context.settings.world,`Attempt ${t.attempt} of the job ${o} failed, and may be retried: ${s}`),0}#u(e,t){let{context:r,outage:o}=this.#e.locks,{settings:s,quorum:i}=r,a=e instanceof E?e.verdicts:[],c=e instanceof E?!e.isClosing&&!ne(r)&&!Dr(a,i):e instanceof A&&e!==this.#t.signal?.reason;if(this.#t.waitMs===void 0&&et(a,i)>0){let l=Hn(a,r)>0?r.restartPolicy.graceMs:0;this.#n=Math.max(this.#n,this.#e.periodMs,_T+l)}if(!c||this.#a===0)throw this.#o===void 0?e:this.#o.error;return e instanceof E&&o.warnIfLong(this.#r,a,()=>e),Math.min(zn(s.retry,t,()=>s.world.random()),this.#a)}};var TT=100;async function Iy(n,e,{periodMs:t,retries:r=0,when:o="due",...s},i){let{settings:a}=n.context;if(P("periodMs",t,$e,fe),P("retries",r,0,TT),kt("when",o,["due","now","unfinished"]),o==="unfinished"&&r===0)throw new RangeError("when: 'unfinished' only retries a run, so set retries too");ir(a,s);let c=a.world.monotonicMs(),l=B(a.world)?new Set:n.runningJobs,d={locks:n,name:e,callback:i,periodMs:t,retries:r,when:o,calledAtMs:c,runningJobs:l};return new Ea(d,s).run()}var ET=Symbol.for("tidelock.world");function Ca(n){let e=n.map(a=>Object(a)[ET]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let c=xT(a);c===void 0?r=!0:t.add(c)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new F;return new kd([...t],i,r)}function Ny(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${dn(n)}`)}function qy(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity(),i=()=>{e.countActivity()===s&&Xl(n.name)},a=n.evaluate(...o),c=a;return c?.then===void 0?i():c.then(()=>{i(),r&&CT(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function CT(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&Xl(n.name)}var kd=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function xT(n){let{core:e}=Object(Us(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{AsyncLocalStorage as ME}from"node:async_hooks";function Fy(n,{at:e,hadEnded:t,run:r}){let{reporter:o}=n.context;if(!o.releases.hasListeners)return o.releases.count++,r();let s=({wasHeld:a})=>({was_held:a,token:n.holder.token}),i=de(n.grant.lease.since,e);return o.span({operation:"release",resources:n.params.resources,describe:s},r).then(a=>(o.releases.report(()=>({kind:"release",...wd(n),hadEnded:t,heldMs:i,...a})),a))}function xa(n,e,t){let{reporter:r,settings:o}=n.context;r.extensions.report(()=>({kind:"extension",...wd(n),outcome:t,validityMs:n.checkDeadline(),tookMs:de(e.lease.since,$(o.world)),verdicts:e.verdicts}))}function bd(n,{reason:e,lostAt:t,verdicts:r}){if(e==="released")return;let o=de(n.grant.lease.since,t);n.context.reporter.losses.report(()=>({kind:"loss",...wd(n),reason:e,heldMs:o,verdicts:r}))}function Dy({context:n,params:e}){B(n.settings.world)||j("TIDELOCK_LOCK_LOST","A lock was lost, and another client acquired it before it was released, so their work may have overlapped with yours. To handle that, check the wasHeld that release() returns, or call using(), which throws LockLost. locks.counters.losses counts further losses.",`The first such lock was ${e.resources.join(", ")}.`)}function wd({params:n,grant:e,holder:t}){return{resources:n.resources,value:e.claim.value,token:t.token}}var Vy=[0,0,0,400,800,1600,Number.POSITIVE_INFINITY];async function Bn(n,e){n.ensureValid();let t=Pc(n.context.settings,e.ttlMs??n.holder.deadline.lease.ttlMs);return Rd(n,t,e)}async function Rd(n,e,t={}){n.ensureValid();let{settings:r,renewalCancellations:o,reporter:s}=n.context,i=Ic(r,e,t.minValidityMs);if(!n.mayExtend)return Wy(n);let a=de(n.grant.lease.since,$(r.world)),c=Math.min(e,Math.floor(n.params.maxHoldMs-a)),l=o.forSignal(t.signal===void 0?void 0:Nc(t.signal));l.throwIfCancelled();let d=n.upkeep.ensureCopier();for(let m=1;;m++){let f=MT(n,c,{minValidityMs:i,cancellation:l,patienceMs:Vy[m-1]}),p=()=>({outcome:f.isWon?"extended":"refused",token:n.token});if(await s.span({operation:"extend",resources:n.resources,describe:p},()=>f.run()),n.holder.deadline.extend(f.ballot))return OT(n,f);n.ensureValid(),l.throwIfCancelled();let h=AT(n,f),g=f.verdicts.some(({kind:v})=>v==="lost");if(n.state!=="held"||!g||m===Vy.length)throw h;d.copyTo(f.listInstancesWithoutLock())}}function MT(n,e,t){let{context:r,holder:o}=n;return new Me(r,{...t,request:o.extension(e,r.hasCluster),maxReplyWaitMs:Math.min(Q(r.settings),o.deadline.remainingMs),instancesToAsk:r.allInstances,onPossibleGrant:s=>n.onPossibleGrant(s)})}function OT(n,e){let{upkeep:t}=n;return n.latestRound=e,t.ensureNotifier().restartTimer(),t.ensureCopier().copyTo(e.listInstancesWithoutLock()),t.ensureConfirmer().schedulePoll(),xa(n,e,"extended"),Wy(n)}function Wy(n){return n.doubt===void 0?Math.max(0,Math.min(n.checkDeadline(),Math.floor(n.trustedMs))):0}function AT(n,e){let{context:t,resources:r}=n,{verdicts:o}=e;if(o.filter(({kind:a})=>a==="lost").length>=Lt(t.quorum))return n.markLost(o),xa(n,e,"lost"),n.lossRecord?.loss;let s=e.round.hasExceededBudget?"too-late":"refused";xa(n,e,s);let i=t.quorum.votes;return new E({resources:r,reason:s,verdicts:o,quorum:i,attempts:1,action:"extend"})}var LT=.5,PT=6500,IT=.25,NT=5;function Ma(n){let{world:e}=n.context.settings,t,r,o=!1,s=c=>{!o&&n.checkHeld()&&n.mayExtend&&(r=e.setTimer(()=>{i()},c))},i=async()=>{t??=new AbortController;try{await Bn(n,{signal:t.signal})}catch(c){if(c instanceof A)return}s(Hy(n.checkDeadline()))},a=e.monotonicMs()+Hy(n.checkDeadline());return n.upkeep.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function Hy(n){let e=Math.max(n*LT,NT),t=n-PT;return t>=n*IT?Math.min(e,t):e}async function By(n,{resources:e,isTry:t,caller:r},o){let s,i=a=>({outcome:a===void 0?"refused":"granted",token:a?.token??0,attempts:r.attempts});return await n.span({operation:"acquire",resources:e,describe:i},()=>(s=o(),t?s.catch(ds):s)),s}var qT=8,Oa=class{#e;#t;#n;#r=0;#o=0;#s=0;#i=!1;#a=!0;constructor(e,t){this.#e=e,this.#t=t}get count(){return this.#r}get hasRechecksLeft(){return this.#o>0}allowRechecks(e){this.#o=e}spendRecheck(){return this.hasRechecksLeft?(this.#o--,!0):!1}needsMoreAnswers({rivalValues:{length:e},expectsAnswer:t}){let{quorum:r,settings:o}=this.#e;return e>0&&!Pe(r,e)&&t&&o.world.isManual!==!0}get retriesAtOnce(){return this.#r===1&&!this.#a}get hasWonTieBreak(){return this.#r>0&&this.#i}recordRound(e,t){let r=t.find(({kind:s})=>s==="granted"||s==="held");this.#a=vd(t,"granted")>0;let o=r?.kind==="granted"||!this.#a;this.record(this.#c(e,t),e.lastAnswerMs,o)}record(e,t,r){this.#r=e?this.#r+1:0,this.#s=t,this.#i=r}extraDelayMs(){if(this.#r===0||this.#s===0)return 0;let e=this.#e.settings.world.random(),t=this.#i?(this.#r-1)*e:1.5+this.#r*e;return Math.min(t*this.#s,re)}#c(e,t){let{quorum:r}=this.#e,[o,s]=[vd(t,"granted"),e.rivalValues];if(s.length===0)return o>0&&(vd(t,"lost")>0||y(r,o)&&!e.round.hasExceededBudget);let i=!pn({reason:"refused",verdicts:t,quorum:r.votes});return o===0&&(Pe(r,s.length)||i)?!1:!Sd(r,s)&&!this.#l(e)}#l({rivalValues:e,lastAnswerMs:t}){let{settings:r}=this.#e,o=r.world.monotonicMs(),s=e.map(a=>{let{firstAtMs:c=o,count:l=0}=this.#n?.get(a)??{};return[a,{firstAtMs:c,count:l+1}]});this.#n=new Map(s);let i=r.spareAfterMs+L(r,this.#t)+2*t;return s.some(([,{firstAtMs:a,count:c}])=>o-a>i||c>=qT)}};function Sd(n,e){return e.some(t=>y(n,e.filter(r=>r===t).length))}function vd(n,e){return n.filter(t=>t.kind===e).length}var Uy=12,FT=10,Aa=class{services;context;resources;keys;options;cancellation;splitVotes;attempts=0;unavailableReason="queued";#e;#t;#n;#r;#o;#s=!1;#i;#a=!1;#c;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal,t.resources),this.splitVotes=new Oa(this.context,t.options.ttlMs),this.#e=t.isStandby??!1,this.#t=t.isTry??!1,this.#n=t.hasSlidingDeadline??!1,this.#r=r??this.#u(),this.#o=this.#r}get waitedMs(){return this.#u()-this.#r}get verdicts(){return this.unavailableReason==="behind"||this.unavailableReason==="queued"?[]:this.#i?.verdicts??[]}isRefusedWithoutHolder(e){let t=this.unavailableReason==="refused"?this.#i?.rivalValues??[]:[],r=t.filter(o=>o!==""&&o!==e);return t.length>0&&!Sd(this.context.quorum,r)}get mustRepeatSplitVote(){let{count:e}=this.splitVotes;return this.options.waitMs===0&&e>0&&e<=Uy}remainingWaitMs(){if(ne(this.context)||this.#a)return 0;let{waitMs:e,waitsOutGrace:t}=this.options,r=t?this.services.graceEndsAtMs-this.#o:0,o=Hr(this.context);return this.#o+Math.min(Math.max(r,0),o)+e-this.#u()}remainingReplyWaitMs(e){let t=e===void 0?0:this.#u()-e,r=this.options.awaitsSlowReplies?void 0:this.remainingWaitMs()+t;return Q(this.context.settings,r)-t}timeUntilDeadlineMs(e=this.#i?.lease.since.monotonicMs){let t=Math.max(this.remainingReplyWaitMs(e),this.remainingWaitMs());return t<Ln?0:t}async sleep(e,t){await C(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;if(this.splitVotes.retriesAtOnce)return 0;let t=this.splitVotes.count||this.attempts;return zn(this.options.retry,t,()=>e.random())+this.splitVotes.extraDelayMs()}async pause({waker:e,expiriesMs:t,maxMs:r=re,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=qe(this.verdicts,i),c=t??(a>0?[a]:void 0),l=c===void 0?(this.splitVotes.count===0?o:void 0)??this.backoffMs():Math.min(...c,r)+s.world.random()*FT;await this.sleep(Math.min(l,this.remainingWaitMs()),e),a>0&&await this.services.outage.untilGracePoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(e){await this.services.outage.untilReconnected(this,()=>this.#d(this.#u(),e())),this.cancellation.throwIfCancelled()}recordRound(e){let t=e.isWon?[]:e.verdicts;if(this.#i=e,this.services.outage.recordAttempt(t),e.reportRound(this.resources,++this.attempts),e.isWon)return;this.#a=Dr(t,this.context.quorum);let r=i=>t.some(a=>a.kind===i);this.unavailableReason=e.round.hasExceededBudget&&!r("held")?"too-late":"refused",this.splitVotes.recordRound(e,t);let o=qe(t,this.context.quorum),s=o>0&&Hn(t,this.context)>0;o>0&&o<=(s?Hr(this.context):hd)&&(this.services.graceEndsAtMs=this.#u()+o),s&&Ey(t,this.context),this.#n&&(this.#s&&(this.#o=e.lease.since.monotonicMs),this.#s=s||r("held")&&this.describeOutage()===void 0),!this.cancellation.isCancelled&&this.remainingWaitMs()>0&&this.#d(e.lease.since.monotonicMs)}forgetRound(){this.#i=void 0,this.unavailableReason="queued"}describeHolder(){return this.#i?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#i?.isWon))return pn({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:e}createError(e){let{context:t,resources:r,attempts:o}=this,s=ne(t),i=e?.outage,a=i??this.#i?.verdicts??[],c={reason:s||i!==void 0?"refused":this.unavailableReason,verdicts:s?zi(t,a):a,quorum:t.quorum.votes,isSplit:this.splitVotes.count>Uy&&this.options.waitMs===0},l=e?.holder??this.describeHolder(),d=pn(c)?{advice:this.#l(l)?[fy]:[]}:{advice:ya(c.verdicts,t,t.batchers.map(({instance:f})=>f)),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)},m=()=>new E({...c,resources:r,attempts:o,holder:l,...d});return this.#t&&pn(c)?zd(0,m):m()}leaveNothingBehind(){let e=this.attempts===1&&!this.verdicts.some(({kind:t})=>t==="granted");this.options.waitMs===0&&e&&!this.cancellation.isCancelled||(this.#i?.isWon===!1&&this.#i.cancel(),Mt(this.context))}reportRefusal(e){this.#e&&e instanceof E&&e.isContention||this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,reason:e instanceof E&&!e.isClosing?e.reason:"aborted",attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof E?e.verdicts:this.#i?.verdicts??[]}))}#l(e){return!this.options.reentrant||this.unavailableReason==="queued"||e===void 0?!1:Zd(e,this.context.settings.processLabel)}#d(e,t){let r=this.unavailableReason==="too-late"?this.verdicts:t?.outage??this.describeOutage();r===void 0?this.#c=void 0:this.services.outage.warnIfLong(this.#c??=e,r,()=>this.createError(t))}#u(){return this.context.settings.world.monotonicMs()}};var DT=3;async function Ky(n,e,t){let r,o=t;try{for(;r===void 0;){let s=o===void 0?e.awaitTurn():!0,a=(typeof s=="boolean"?s:await s)?await VT(n,e,o):void 0;if(o=void 0,a===void 0){let c=await e.awaitRetry();if(a=e.takeHandedOverLock(),a===void 0&&!c)throw n.createError(await e.findBlocker())}r=a!==void 0&&e.accept!==void 0?await e.accept(a):a}return r}catch(s){throw n.reportRefusal(s),s}finally{e.onFinished(r),r===void 0&&n.leaveNothingBehind()}}async function VT(n,e,t){let{context:r,services:o,options:s,cancellation:i}=n;for(let a=0;;a++){let c=a===0&&t!==void 0?t:await WT(n,e);if(!c.isWon&&n.splitVotes.needsMoreAnswers(c)&&await C(r.settings.world,L(r.settings,s.ttlMs),i,c),n.recordRound(c),c.isWon)return c;i.throwIfCancelled();let d=c.round.hasExceededBudget&&n.attempts===1&&s.waitMs===0?await HT(n,c):await o.recovery.recover(c.verdicts,c.claim.resources[0].lock);if(i.throwIfCancelled(),!(d&&a<DT)){e.onRefused?.(c.verdicts);return}}}async function WT(n,e){let{context:t,cancellation:r,resources:o}=n,{minValidityMs:s,label:i}=n.options;r.throwIfCancelled();let a=n.remainingReplyWaitMs(),c=t.values.next(i),l=e.createRound(c,{minValidityMs:s,cancellation:r,maxReplyWaitMs:a}),d=()=>({outcome:l.round.phase,attempt:n.attempts+1,token:l.token}),m=t.reporter.span({operation:"round",resources:o,describe:d},()=>l.run());return e.afterRequest?.(c),await m,l}async function HT(n,{pendingReleases:e}){let t=Math.min(Q(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}var _d=class{#e=new Set;#t=0;nextSequenceNumber(){return++this.#t}add(e,t,r){let o={sequenceNumber:e,lockValue:t,settled:new De};this.#e.add(o);let s=()=>{this.#e.delete(o),o.settled.open()};r.then(s,s)}listStartedAfter(e,t){let r=[...this.#e].filter(s=>s.sequenceNumber>e),o=s=>t.includes(s)&&t.filter(i=>i===s).length>=[...this.#e].filter(({lockValue:i})=>i===s).length;return r.filter(({lockValue:s})=>!o(s)).map(({settled:s})=>s.whenOpen)}},Un=new _d;import{createHash as BT}from"node:crypto";var Qy="tidelock1",UT=8,Gy=3e6;function $y(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${Qy}.${e}.${Yy(e)}`}function jy(n,e){if(typeof n=="string"&&n.length>Gy)throw new TypeError(`a ticket has at most ${Gy} characters, got ${n.length}`);let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==Qy)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===Yy(r)&&s.length===0?KT(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function KT(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function Yy(n){return BT("sha1").update(n).digest("hex").slice(0,UT)}var Br=class{resources;value;token;#e;#t;#n;#r=!1;constructor(e,t){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t!==void 0}get nestedTurn(){return this.#t?.turn}get isGivenUp(){return this.#r||this.#e.state==="transferred"}get slot(){return this.#e.grant.claim.slot}get signal(){return this.#e.upkeep.watchSignal()}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.checkTrust():0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.latestRound.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#s();let e=this.#e;if(e.checkTrust()===0)throw e.lossRecord?.loss??e.doubt}async extend(e={}){let t=Hc(e);return(this.#n!==void 0||this.#e.doubt!==void 0)&&this.ensureValid(),Bn(this.#e,t)}release(){if(this.#r=!0,this.#t===void 0){let e=this.#e;return e.warnsOfTakeover=!0,e.state==="abandoned"?this.#o():e.release()}return this.#t.leave(),this.#n??={wasHeld:this.#e.checkHeld(),verdicts:[]},Promise.resolve(this.#n)}async transfer(e={}){if(this.isNested)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");let t=Hc(e),{resources:r,value:o,token:s,slot:i,held:a}=this;if(a.grant.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");if(a.doubt!==void 0)throw a.doubt;await Bn(a,t),a.ensureValid(),a.markTransferred();let{prefix:c}=a.context.settings;return $y({prefix:c,resources:r,value:o,token:s,ttlMs:a.grant.lease.ttlMs,slot:i})}async[Symbol.asyncDispose](){await this.release()}[io](){return{..._s(this.#e),handle:this}}#o(){let e=this.#e,t=Se.enclosing().map(({value:o})=>o),r=Un.listStartedAfter(e.sequenceNumber,t);return r.length===0?e.release():(Promise.all(r).then(()=>e.release()),Promise.resolve({wasHeld:!1,verdicts:[]}))}#s(){let e=this.#e.context.settings.world.nowMs();return new A({resources:this.resources,reason:"released",atMs:e})}};var La=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new A({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function Pa(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var Xy={held:["lost","abandoned","transferred","released"],lost:["released"],abandoned:["released"],transferred:[],released:[]};function zy({safeguards:n,restartPolicy:e},t){return t>n.protectedTtlMs&&e.mode!=="nothing"}function Td(n){let{protectedTtlMs:e}=n.safeguards;return e-Fn(n,e)}var Ia=class{#e;#t;constructor(e){this.#e=e}add(e){let t=$(this.#e.settings.world);this.#t===void 0||!this.#n(this.#t.lastSentAt,t)?this.#t={firstAnsweredAt:t,lastSentAt:e}:this.#t.lastSentAt=Kn(this.#t.lastSentAt,e)}vouchFor(e){return Kn(e,this.lastPollCovering(e))}lastPollCovering(e){let t=this.#t;return t&&this.#n(e,t.firstAnsweredAt)?t.lastSentAt:void 0}#n(e,t){return de(e,t)<Td(this.#e)}};function Kn(n,e){return e!==void 0&&e.monotonicMs>n.monotonicMs?e:n}var GT=2e3,QT=4,$T=1.5,jT=8,Na=class{#e;#t;#n;#r;#o;#s;#i;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}schedulePoll(){this.#o!==void 0||!this.#d()||(this.#o=this.#e.context.settings.world.setTimer(()=>this.#u(),this.#a))}get#a(){let{graceMs:e}=this.#e.context.restartPolicy;return Math.min(GT,e/QT)}startPolling(e){this.#i?.kind==="resting"&&(this.#s=this.lastConfirmedAt(this.#e.holder.deadline.lease.since),e.resting.remove(this.#i.link)),this.#i={kind:"polling",watch:e},this.#t.addPoller(e),this.#e.params.asyncContext.runInAsyncScope(()=>this.#p())}confirm(e){return this.#d()&&this.#c(Number.POSITIVE_INFINITY,e)}lastConfirmedAt(e){let t=Kn(e,this.#s);return this.#i?.kind==="resting"?this.#i.watch.cleanPolls.vouchFor(t):t}verify(){this.#e.context.safeguards.reasserts&&this.#c(jT)}#c(e,t){let{batchers:r,quorum:o}=this.#e.context,s=!1,i=this.#e.holder.confirmation(()=>{s=!0});if(i===void 0)return!1;let{deadline:a}=this.#e.holder,c=a.lease,l=$(this.#e.context.settings.world),d=0,m=r.map(({instance:p})=>({instance:p.name,kind:"unanswered"})),f=this.#r??=r.map(()=>0);return r.forEach((p,h)=>{if(f[h]>=e)return;f[h]++;let g=v=>{let x=Rt(v),O=v.kind==="down"?void 0:v.graceEnd;f[h]=0,m[h]={instance:p.instance.name,...x},p.noteGracePeriod(v),this.#l(h,x,O);let X=y(o,m.filter(({kind:me})=>me==="lost").length),be=a.lease!==c||Kn(l,this.#s)!==l;X&&!be&&this.#e.markLost(m),y(o,m.filter(({kind:me})=>me==="granted").length)&&(this.#s=Kn(l,this.#s)),x.kind==="granted"&&O===void 0&&!s&&++d===r.length&&this.#i?.watch.cleanPolls.add(l),t?.(h)};p.send(i,g,this.#e)}),!0}#l(e,t,r){this.#i!==void 0&&(t.kind==="down"?this.#t.onFailure(this.#i.watch,e):r!==void 0&&this.#t.onGracePeriod(this.#i.watch,e,r))}stop(){let e=this.#i;this.#o?.cancel(),e?.kind==="resting"?e.watch.resting.remove(e.link):e?.kind==="polling"&&this.#t.removePoller(e.watch),this.#i=void 0}#d(){let{safeguards:e,restartPolicy:t}=this.#e.context;return this.#e.checkHeld()&&e.reasserts&&(this.#n()||t.mode!=="nothing")}#u(){this.#o=void 0,this.#e.checkHeld()&&(this.#i?.kind==="polling"?this.#p():this.#m())}#m(){let{grant:e}=this.#e,t=this.#i?.watch??this.#t.watchOf(e.claim);if(this.#n()||this.#t.needsPoller(t)){this.startPolling(t);return}let r=this.#i!==void 0;this.#i??={kind:"resting",watch:t,link:t.resting.add(this)},!r&&t.graceFoundAtMs>=e.lease.since.monotonicMs&&this.confirm(),this.#e.isLong&&(this.schedulePoll(),r&&!this.#f(t)&&this.verify())}#f({cleanPolls:e,graceFoundAtMs:t}){let{holder:r,context:o}=this.#e,s=Kn(r.deadline.lease.since,this.#s),i=e.lastPollCovering(s);return i===void 0||i.monotonicMs<=t?!1:de(i,$(o.settings.world))<$T*this.#a}#p(){this.schedulePoll(),this.#d()&&this.verify()}};var YT=5,XT=1e3,qa=class{#e;#t=[];constructor(e){this.#e=e}copyTo(e,t=YT){let r=e.length>0?this.#e.holder.copy():void 0;if(r===void 0)return;let{batchers:o}=this.#e.context,s=(i,a)=>{let c=Rt(i);o[a]?.health.onVote(c),c.kind==="held"&&this.#e.checkHeld()&&this.#n(a,t)};for(let i of e)o[i]?.send(r,s,this.#e)}stop(){for(let e of this.#t)e?.cancel()}#n(e,t){this.#t[e]??=this.#e.context.settings.world.setTimer(()=>{this.#t[e]=void 0,this.copyTo([e],Math.min(2*t,XT))},t)}};var Jy=1e3,zT=6e4,Fa=class{#e;#t;#n;#r;constructor(e){this.#e=e}get hasSignal(){return this.#t!==void 0}get hasListeners(){return this.#n!==void 0}get isTiming(){return this.#r!==void 0}ensureSignal(){return this.#s().signal}addListener(e){return this.#n??=new Set,this.#n.add(e),()=>this.#n?.delete(e)}restartTimer(){let{world:e}=this.#e.context.settings,t=this.#e.checkDeadline();if(t===0)return;let o=this.hasSignal||this.hasListeners?Jy:zT;this.#r?.cancel();let s=this.hasSignal?this.#e.trustedMs:0,i=Math.min(t,s>=1?Math.min(s,o):o),a=e.monotonicMs()+i;this.#r=e.setTimer(()=>this.#o(e.monotonicMs()-a),i)}#o(e){this.hasSignal&&e<Jy&&this.#e.checkTrust(),this.restartTimer()}abort(e){this.#s().abort(e)}notify(e){if(this.#r?.cancel(),this.#t?.abort(e.loss),this.#n!==void 0)for(let t of this.#n)t()}#s(){return this.#t??=Pa(this.#e.lossRecord,()=>this.#e.checkTrust()),this.#t}};var JT=10,ZT=50,Da=class{dueAtMs;timerLink;#e;#t;#n;#r;#o;#s;#i;constructor(e,t){let{since:r,ttlMs:o,driftMs:s}=e.grant.lease;this.#e=e,this.#t=t,this.#i=r.monotonicMs,this.dueAtMs=r.monotonicMs+Math.min(e.grant.tookMs+JT,o-s),e.context.sharedTimer.add(this)}get hasSignal(){return this.#n?.hasSignal===!0}get hasCopiedToSpares(){return this.#r!==void 0}get hasAskedAll(){return this.#r!==void 0||this.#o!==void 0}ensureNotifier(){return this.#n??=new Fa(this.#e)}ensureConfirmer(){return this.#o??=new Na(this.#e,this.#t,()=>this.#a())}ensureCopier(){if(this.#r!==void 0)return this.#r;let{context:e,grant:t}=this.#e;return this.#r=new qa(this.#e),e.batchers.length>1&&this.#r.copyTo(t.listInstancesWithoutLock()),this.#r}watchSignal(){let e=this.ensureNotifier(),t=this.#e.checkHeld()&&!e.hasSignal,r=e.ensureSignal();return t&&(e.restartTimer(),this.hasAskedAll&&this.ensureConfirmer().schedulePoll()),r}callBefore(e,t){this.timerLink!==void 0&&this.#s===void 0&&this.dueAtMs<e?this.#s=t:t()}onDue(){this.#e.params.asyncContext.runInAsyncScope(()=>{this.#s?.(),this.ensureCopier(),this.#n?.isTiming!==!0&&this.ensureNotifier().restartTimer(),this.ensureConfirmer().schedulePoll()})}verify(){let e=this.#e.context.settings.world.monotonicMs();!this.#e.checkHeld()||e-this.#i<ZT||(this.#i=e,this.ensureCopier(),this.ensureConfirmer().verify())}lastConfirmedAt(e){return this.#o?.lastConfirmedAt(e)??e}describeHolder(){let{claim:e,remainingMs:t}=this.#e.holder.deadline;return Yr(e.value,t)}stop(){this.#r?.stop(),this.#o?.stop(),this.#e.context.sharedTimer.delete(this)}notify(e){this.#n?.notify(e)}#a(){return this.#n?.hasListeners===!0&&this.#e.context.restartPolicy.mode!=="nothing"||this.hasSignal}};function Zy(n,e,t){return e.kind==="down"?{instance:n,kind:"down",cause:e.cause}:{instance:n,kind:yt(e)===t?"released":"gone"}}var Va=class{#e;#t;#n;#r=[];#o=0;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}mayFindSuccessor(e){let t=this.#o;return this.#r.length>0&&!this.#a(t)&&this.#a(t+e)}add(e,t){if(e===void 0||!this.#s(t))return;let{batchers:r,hasCluster:o}=this.#e,{token:s,deadline:i}=this.#t.holder,{since:a}=(o?this.#t.grant:i).lease,c=i.claim.mode==="shared"?0:e.counter,l=Math.max(e.holderToken,c)>s;if(!(r.length===1?e.server!=="paused"||l:e.server==="open"&&r[t].graceSeenAtMs<a.monotonicMs))return;let m=this.#r;m.push({instance:r[t].instance.name,kind:"lost"}),this.#i(m.length)&&this.#t.onFoundLost([...m]),l&&this.#i(++this.#o)&&this.#t.onFoundTaken([...m])}#s(e){let{batchers:t,settings:r}=this.#e,{lease:o,claim:s}=this.#t.holder.deadline,i=t[e];return i.instance.showsResends?.()===!0&&Pn(this.#e)===this.#n.reconnectCount&&!this.#t.grant.pendingReleases.extraReleases.includes(e)&&i.hasChecked(s.resources[0].lock)&&sr(o,$(r.world))>0}#i(e){return this.#a(e)&&!this.#a(e-1)}#a(e){return e>0&&y(this.#e.quorum,e+this.#n.spareCount)}};function Wa(n,e){return new Promise(t=>new Ed(n,e,t).send())}var Ed=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i;#a=!1;#c;#l;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length-e.quorum.mayBeSilent,this.#i=t.askedInstances.length,this.#c=Pn(e),this.dueAtMs=t.nowMs+L(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#u(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let{settings:e,sharedTimer:t}=this.#e,{nowMs:r,ttlMs:o}=this.#t,s=e.world.monotonicMs(),i=r+Math.min(this.#d(),o);Math.max(this.dueAtMs,s)>=i||t.isClosing?this.#y():(this.dueAtMs=Math.min(i,s+Q(e,0)),t.add(this))}#d(){let{settings:e,profile:t}=this.#e,{isLockValid:r,nowMs:o}=this.#t,s=this.#s<=0,i=this.#h().filter(a=>a.mayAnswer());return!r||i.length<(s?this.#o:this.#s)?0:i.some(a=>a.isBusyAheadOf(o))?Number.POSITIVE_INFINITY:Q(e,t.failsFast||s?0:void 0)}#u(e,t){let r=yt(e),o=r===this.#t.resourceCount;o||this.#m(e.kind==="released"?e.missing:void 0,t),!this.#a&&(this.#r[t]=e,this.#i--,o&&this.#o--,r!==void 0&&this.#s--,(this.#o===0||!this.#f())&&this.#y())}#m(e,t){let{lock:r,isLockValid:o,askedInstances:s}=this.#t;r===void 0||!o||(this.#l??=new Va(this.#e,r,{reconnectCount:this.#c,spareCount:this.#e.batchers.length-s.length}),this.#l.add(e,t))}#f(){if(this.#l?.mayFindSuccessor(this.#p())===!0)return!0;if(this.#s>0)return this.#i>=this.#s;if(this.#i<this.#o)return!1;let{batchers:e,quorum:t}=this.#e;return this.#p()>=this.#o||!y(t,e.filter(({health:r})=>r.isResponsive).length)}#p(){return this.#h().filter(e=>!e.wasUnresponsiveAt(this.#t.nowMs)).length}#h(){return this.#t.askedInstances.filter(t=>this.#r[t]===void 0).map(t=>this.#e.batchers[t].health)}#y(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,resourceCount:o,lock:s}=this.#t;this.#a=!0,t.delete(this);let i=[],a=0;for(let c=0;c<e.length;c++){let{name:l}=e[c].instance,d=this.#r[c];d?.kind==="released"&&(a=Math.max(a,d.subscribers)),d!==void 0?i.push(Zy(l,d,o)):i.push({instance:l,kind:r.includes(c)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};var eE="was lost, and another client acquired it before it was released. Your work had finished, but may have overlapped with theirs";function tE({safeguards:n,profile:e}){let t=e.api==="command"?"--max-ttl":"maxTtlMs";return`may be lost: Redis hasn't confirmed it for ${n.protectedTtlMs} ms. To outlast a longer outage or a blocked event loop, set ${t}`}var Ha=class{context;grant;params;resources;value;token;holder;upkeep;sequenceNumber=Un.nextSequenceNumber();latestRound;ownerLink;warnsOfTakeover=!1;wasFoundLost=!1;#e;#t="held";#n;#r;#o;constructor(e,t,r){this.context=e,this.grant=t,this.params=r,this.latestRound=t,this.holder=t.createHolder(()=>this.checkTrust()>0),this.resources=r.resources,this.value=t.claim.value,this.token=this.holder.token,this.upkeep=new Da(this,r.owner.watcher),r.turn.setHolder(this.upkeep),r.asyncContext.observedCall?.onGrant(this)}get state(){return this.#t}get lossRecord(){return this.#r}get takeover(){return this.#e?.loss}get isReleased(){return this.#t==="released"||this.#t==="transferred"}get remainingMs(){return this.holder.deadline.remainingMs}get mayExtend(){let{since:e,ttlMs:t}=this.holder.deadline.lease;return de(this.grant.lease.since,e)+t+$e<this.params.maxHoldMs}get announcesLoss(){return this.upkeep.hasSignal||this.context.reporter.losses.hasListeners}checkDeadline(){let e=this.remainingMs;return e===0&&this.#t==="held"&&this.expire(),e}checkHeld(){return this.checkDeadline()>0}ensureValid(){if(!this.checkHeld())throw this.#r?.loss}get isLong(){return zy(this.context,this.holder.deadline.lease.ttlMs)}get trustedMs(){if(!this.isLong)return Number.POSITIVE_INFINITY;let e=this.upkeep.lastConfirmedAt(this.holder.deadline.lease.since);return Td(this.context)-de(e,$(this.context.settings.world))}get doubt(){return this.#n}checkTrust(){let e=this.checkDeadline();if(e===0||this.#n!==void 0)return 0;let{trustedMs:t}=this;if(t>=1)return Math.min(e,Math.floor(t));let{loss:r}=this.#i("expired",tE(this.context));return this.#n=r,this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(r)),0}askHolderToStop(e){let{loss:t}=this.#i("released",e);this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(t))}expire(){let{ttlMs:e}=this.holder.deadline.lease,t=this.mayExtend?`has expired (its TTL was ${e} ms)`:"has reached its maxHoldMs";this.#s("lost",this.#i("expired",t))}markLost(e=[]){this.#s("lost",this.#i("lost",void 0,e))}abandon(e){this.#s("abandoned",this.#i("expired",e))}markTransferred(){this.#s("transferred",this.#i("released","was transferred")),this.reportReleasePublished(0)}release(){if(!this.isReleased){let e=this.#i("released"),t=this.#t!=="held";this.#s("released",e,()=>{let r=()=>this.#a(e.lostAt,t);this.#o=Fy(this,{at:e.lostAt,hadEnded:t,run:r}),this.grant.onLockReleased()})}return this.#o??Promise.resolve({wasHeld:!1,verdicts:[]})}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}onFoundLost(e){this.wasFoundLost=!0;let t=this.#i("lost",void 0,e);this.params.asyncContext.runInAsyncScope(()=>bd(this,t))}onFoundTaken(e){this.#e=this.#i("lost",eE,e),this.warnsOfTakeover&&Dy(this)}leaveLocalQueue(){this.params.turn.leave()}onPossibleGrant(e){this.#t==="released"&&this.grant.pendingReleases.releaseLateGrant(e)}#s(e,t,r){if(!Xy[this.#t].includes(e))return;let o=this.#t==="held";this.#t=e,this.#r??=t,this.holder.deadline.expire(),r?.(),o&&(this.upkeep.stop(),this.params.asyncContext.runInAsyncScope(()=>{this.upkeep.notify(t),this.params.owner.onEnd(this,t.reason),bd(this,t)}))}#i(e,t,r=[]){let o=$(this.context.settings.world);return new La(this.resources,{reason:e,verdicts:r,lostAt:o,detail:t})}#a({monotonicMs:e},t){let{context:r,grant:o,holder:s}=this,{hasAskedAll:i,hasCopiedToSpares:a}=this.upkeep;return Wa(r,{request:s.release(this.params.wasUncontended&&!a),resourceCount:o.claim.resources.length,ttlMs:s.deadline.lease.ttlMs,askedInstances:i?r.allInstances:o.askedInstances,nowMs:e,isLockValid:!t,pendingReleases:i||o.mayGrantLate?o.pendingReleases:void 0,lock:this})}};var Ba=class{#e;#t=new Map;#n=[];#r=0;constructor(e){this.#e=e}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#t.get(r)??{key:r,pollerCount:0,isReplacingPoller:!1,resting:new ke,graceEnds:[],graceFoundAtMs:Number.NEGATIVE_INFINITY,cleanPolls:new Ia(this.#e)};return this.#t.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#r<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#r++}removePoller(e){if(e.pollerCount--,this.#r--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling(e);e.isReplacingPoller=!1,e.pollerCount===0&&this.#t.delete(e.key)}}onFailure(e,t){e.graceEnds[t]=void 0}onGracePeriod(e,t,r){r!==e.graceEnds[t]&&(e.graceEnds[t]=r,e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#o(t).add(e.resting.toArray()))}onReconnect(e,t){this.#n[e]?.abandon(),this.#n[e]=void 0,this.#o(e).add(t)}#o(e){return this.#n[e]??=new Cd(e,this.#e.safeguards.limits.confirmations),this.#n[e]}},Cd=class{#e;#t;#n=new Set;#r=0;#o=e=>{e===this.#e&&--this.#r<=this.#t/2&&this.#s()};constructor(e,t){this.#t=t,this.#e=e}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}#s(){for(let e of this.#n){if(this.#r>=this.#t)return;this.#n.delete(e),e.confirm(this.#o)&&this.#r++}}};var Ua=class{watcher;#e;#t;#n;#r=Number.NEGATIVE_INFINITY;constructor(e,t,r){this.watcher=new Ba(e.context),this.#e=e,this.#t=t,this.#n=r}createLock(e,t,r){let{resources:o,options:s,asyncContext:i}=e,{turn:a,channels:c,attempts:l,waitedMs:d,wasUncontended:m}=r,{context:f}=this.#e,{maxHoldMs:p}=s,h={resources:o,channels:c,turn:a,maxHoldMs:p,wasUncontended:m,asyncContext:i,owner:this},g=new Ha(f,t,h);return this.#t.addLock(g),f.reporter.grants.report(()=>{let{value:v,token:x}=g;return{kind:"grant",resources:o,value:v,token:x,attempts:l,waitedMs:d,validityMs:g.checkDeadline()}}),this.#o(t),this.#r>=t.lease.since.monotonicMs&&g.upkeep.ensureConfirmer().confirm(),s.renew&&g.upkeep.ensureNotifier().addListener(Ma(g)),f.cancellations.isClosed?g.release().then(()=>Promise.reject(f.cancellations.createClosedError(o))):new Br(g)}onEnd(e,t){let{turn:r}=e.params;this.#n.onLockEnded(e),this.#t.removeLock(e),this.#o(e.grant),(t!=="released"||!r.yieldsToOthers())&&r.leave()}onReleasePublished({params:e,grant:t},r){this.#e.releaseFeed.recordLocalRelease(e.channels,t.claim.resources,r),e.turn.leave()}onReconnect(e){this.#r=this.#e.context.settings.world.monotonicMs(),this.confirmAll(e)}confirmAll(e){let t=this.#t.listLocks().map(({upkeep:r})=>r.ensureConfirmer());this.watcher.onReconnect(e,t)}#o(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}};var nE="Another reentrant call inside the same callback is using it. Let that call finish, or release its lock, before you make this one",Ka=class{#e=new WeakMap;add(e,{permits:t=0,shared:r=!1}){this.#e.set(e.held,{outer:e,coverage:{resources:e.resources,permits:t,isShared:r}})}reenter(e,t){let{reentrant:r,permits:o,shared:s}=e.options,i={resources:e.resources,permits:o,isShared:s},a=r?this.#n(i):void 0;return a&&this.#t(a,i,e).then(c=>c??t())}async#t(e,t,r){let{held:o}=e.outer,{settings:s,cancellations:i}=o.context,{ttlMs:a,minValidityMs:c,signal:l,waitMs:d}=r.options,[m,f]=[e.turns??=rE(o),new Xn],p=()=>m.leave(t);m.request(t,f.set);try{if(!m.isTaken(t)){let h=i.forSignal(l,t.resources);if(await C(s.world,d,h,f),h.throwIfCancelled(),this.#n(t)!==e)return void p();if(!m.isTaken(t))throw oE(o,t)}return o.checkDeadline()<a-Fn(o.context,a)&&await Bn(o,{ttlMs:a,minValidityMs:c,...l!==void 0&&{signal:l}}),new Br(o,{turn:t,leave:p})}catch(h){throw p(),h}}#n(e){for(let t of Se.enclosing()){let r=this.#e.get(t);if(r?.coverage.permits!==e.permits||r.outer.isGivenUp)continue;let{coverage:o}=r,s=e.resources.filter(i=>o.resources.includes(i));if(s.length!==0){if(s.length<e.resources.length)throw new RangeError(sE(s,e));if(o.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${s.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);if(t.ensureValid(),t.doubt!==void 0)throw t.doubt;return r}}}};function rE(n){let e=new Ti;return n.upkeep.ensureNotifier().addListener(()=>e.wakeAll()),e}function oE({context:n},{resources:e}){let t={resources:e,verdicts:[],quorum:n.quorum.votes,attempts:0};return new E({...t,reason:"queued",advice:[nE]})}function sE(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}var Ga=class{context;registry;reentrantLocks=new Ka;#e;#t;#n;#r=new wa;constructor(e,t,r){this.context=e.context,this.registry=new Ua(e,t,r),this.#e=e,this.#t=t,this.#n=r}async using(e,t,r){return await this.runWithLock(await this.acquire(e,t),t,Ct(r))}acquire(e,t){return new Promise(r=>this.#o(rn(this.context,e,t),r))}acquireValidated(e){return new Promise(t=>this.#o(e,t))}resetLocalQueue(){this.#e.localQueue=new Pr}#o(e,t){let{throttle:r,cancellations:o,settings:s}=this.context;if(this.#n.assertAdmitted(e.resources),e.asyncContext.observedCall?.defer(this,e,t))return;if(this.renewIdIfIdle(),!r.isFull){this.#s(e,t);return}let{waitMs:i,awaitsSlowReplies:a,waitsOutGrace:c,signal:l}=e.options,d=o.forSignal(l,e.resources),m=!a&&!c,f=m?{...e,calledAtMs:s.world.monotonicMs()}:e,p=()=>{d.throwIfCancelled(),this.#s(f,t)};this.#t.addAcquisition(),r.whenEntered(d,m?i:void 0).then(p).catch(h=>t(Promise.reject(h))).then(()=>{r.leave(),this.#t.removeAcquisition()})}#s(e,t){let r=this.#i(e),{rounds:o,grants:s}=this.context.reporter;if(r===void 0||o.hasListeners||s.hasListeners){let a=()=>this.runGeneralPath(e,r&&{turn:r});t(this.reentrantLocks.reenter(e,a)??a());return}let i=this.#a(e);this.#t.addAcquisition(),i.start(()=>{if(i.isWon){i.reportRound(e.resources,1);let a=[e.keys[0].channel],c={turn:r,channels:a,attempts:1,waitedMs:i.tookMs,wasUncontended:!0};t(this.registry.createLock(e,i,c)),this.#t.removeAcquisition()}else t(Promise.resolve().then(()=>this.runGeneralPath(e,{turn:r,lost:i}))),Promise.resolve().then(()=>this.#t.removeAcquisition())})}#i(e){let{releaseFeed:t,localQueue:r}=this.#e,{clientId:o}=this.context.values;if(!yy(e)||e.options.reentrant)return;if(e.options.waitMs===0)return Ot;let s=e.keys[0];return t.isActive&&(t.isOpen(ud(s,o))||t.remainingYieldMs([s.channel])>0)?void 0:r.tryTakeTurn(e.resources)}#a({keys:e,options:t,calledAtMs:r}){let{ttlMs:o,minValidityMs:s,signal:i,label:a,waitMs:c,awaitsSlowReplies:l}=t,{tokenHints:d,cancellations:m,instanceSelector:f,settings:p}=this.context,h=r===void 0?c:r+c-p.world.monotonicMs(),g={resources:e,value:this.context.values.next(a)};return new Me(this.context,{request:bs(g,o,d.next()),minValidityMs:s,cancellation:i===void 0?void 0:m.forSignal(i),instancesToAsk:f.selectFor(e[0].lock),maxReplyWaitMs:Q(p,l?void 0:h)})}async runWithLock(e,t,r){let{renew:o}=this.context.settings,{held:s}=e;t.reentrant===!0&&!e.isNested&&this.reentrantLocks.add(e,t);let i=this.#t.addCallback(s),c=(t.renew??o)&&!e.isNested?void 0:Ma(s),l;try{l={result:await Mp(e,()=>i.value.result=r(e))}}catch(p){l={error:p}}c?.();let d=s.state==="held"&&s.trustedMs<1,m;try{s.state!=="abandoned"&&(m=await(e.isNested?e:s).release())}finally{this.#t.removeCallback(i)}let f=m?.wasHeld===!1?s.takeover??(d?s.lossRecord?.loss:void 0):void 0;if("error"in l)throw f!==void 0&&Hl(l.error,f),l.error;if(f!==void 0)throw f;return l.result}renewIdIfIdle(){let{settings:e,values:t}=this.context;this.#t.lockCount===0&&this.#t.acquisitionCount===0&&e.world instanceof F&&!B(e.world)&&t.renewIdAfterPause()}runGeneralPath(e,t){let{resources:r,isTry:o=!1,calledAtMs:s=t?.lost?.lease.since.monotonicMs}=e,i=new Aa(this.#e,e,s),a=async()=>{this.#t.addAcquisition();try{let l=this.#r.create(i,e,t?.turn),d=await Ky(i,l,t?.lost),[{attempts:m,waitedMs:f},{turn:p,channels:h}]=[i,l],g=t!==void 0&&m===1;return this.registry.createLock(e,d,{turn:p,channels:h,attempts:m,waitedMs:f,wasUncontended:g})}finally{this.#t.removeAcquisition()}},{reporter:c}=this.context;return c.hasSpans?By(c,{resources:r,isTry:o,caller:i},a):a()}};var Qa=class{#e=0;#t=new ke;#n=new ke;#r=new Set;#o=[];get acquisitionCount(){return this.#e}get lockCount(){return this.#t.size}get callbackCount(){return this.#n.size}listLocks(){return this.#t.toArray()}listLocksOfCallbacks(){return this.#n.toArray().map(({held:e})=>e)}addAcquisition(){this.#e++}removeAcquisition(){this.#e--,this.#s()}addLock(e){e.ownerLink=this.#t.add(e)}removeLock(e){e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#s()}addCallback(e){return this.#n.add({held:e,sequenceNumber:Un.nextSequenceNumber(),result:void 0})}abandonCallbacks(){for(let{held:e,sequenceNumber:t,result:r}of this.#n.toArray())r!==void 0&&Un.add(t,e.value,r)}removeCallback(e){this.#r.delete(e.value),this.#n.remove(e),this.#s()}markAsClosing(e){let t=this.#n.toArray().filter(({held:r})=>e.includes(r));for(let r of t)this.#r.add(r);return t.length>0}areAllCallbacksClosing(){return this.#r.size===this.#n.size}hasLockWithoutCallback(){if(this.#t.size>this.#n.size)return!0;let e=new Set(this.listLocksOfCallbacks());return this.listLocks().some(t=>!e.has(t))}until(e){let t=new De;return this.#o.push({isMet:e,latch:t}),this.#s(),t.whenOpen}#s(){for(let{isMet:e,latch:t}of this.#o)e()&&t.open()}};var $a=class{#e;#t=new De;constructor(e,t,r){this.#e=e,this.shortenTo(t),r.then(()=>this.#t.open())}get whenFinished(){return this.#t.whenOpen}shortenTo(e){C(this.#e,e,void 0,Ve(this.whenFinished)).then(()=>this.#t.open())}};var eg=1e4,xd=5,ja=class{elections=new Set;standbyJobs=new Set;#e;#t;#n={kind:"open"};#r={};#o=eg;#s;#i=[];constructor(e,t){this.#e=e,this.#t=t}get isDraining(){return this.#r.drainMs!==void 0}assertAdmitted(e){if(this.isDraining&&Se.enclosing().length===0)throw this.createRefusal(e)}createRefusal(e){let t=this.#e.context.quorum.votes;return new E({resources:e,reason:"refused",verdicts:[],quorum:t,attempts:0,isClosing:!0})}onLockEnded(e){this.#n.kind!=="open"&&this.#i.push(e)}async close(e){if(this.#n.kind==="open"){this.#r=e,this.#o=e.timeoutMs??eg;let t=r=>{};this.#s=new Promise(r=>t=r),t(this.#c(e))}else this.#a(e);if(!this.#t.markAsClosing(Se.enclosing()))return this.#s;await Promise.race([this.#s,this.#t.until(()=>this.#p())])}#a({drainMs:e,timeoutMs:t=Number.POSITIVE_INFINITY}){let r=this.#n;if(r.kind==="draining"){this.#o=Math.min(this.#o,t),e!==void 0&&r.limit.shortenTo(e);return}let o=(e??0)+t;r.kind!=="stopping"||o>=this.#o||(e!==void 0&&(this.#r={...this.#r,drainMs:e}),r.limit.shortenTo(o))}async#c({drainMs:e}){e!==void 0&&await this.#l(e);let t=this.#d();this.#f&&await t,await this.#u(),this.#n={kind:"closed"}}#l(e){let t=this.#g(e,()=>this.#t.acquisitionCount===0&&!this.#f);this.#n={kind:"draining",limit:t};for(let r of[...this.elections,...this.standbyJobs])r();return t.whenFinished}#d(){let{context:e,recovery:t}=this.#e,r=this.#g(this.#o,()=>!this.#f);this.#n={kind:"stopping",limit:r};for(let o of[...this.standbyJobs])o();if(e.cancellations.close(this.isDraining?o=>this.createRefusal(o):void 0),e.sharedTimer.cancelAll(),t.close(),this.#f)for(let o of this.#t.listLocks())o.askHolderToStop("is about to be released: close() was called");return r.whenFinished}async#u(){this.#n={kind:"releasing"},this.#e.context.renewalCancellations.close(),this.#t.abandonCallbacks(),this.#h();let e=[...this.#t.listLocks(),...this.#i];await Promise.all(e.filter(t=>t.isReleased).map(t=>t.release())),await this.#y()}get#m(){return this.isDraining||this.#r.waitForLocks===!0}get#f(){return this.#t.callbackCount>0||this.#m&&this.#t.lockCount>0}#p(){return this.#t.areAllCallbacksClosing()&&!(this.#m&&this.#t.hasLockWithoutCallback())}#h(){let e=this.#t.listLocks().filter(o=>o.checkHeld());if(e.length===0)return;let t=[...new Set(e.flatMap(({resources:o})=>o))],r=t.length>xd?` and ${t.length-xd} more`:"";B(this.#e.context.settings.world)||ct("TIDELOCK_SHUTDOWN",`close() has left the lock on ${t.slice(0,xd).join(", ")}${r} to expire, because it is still in use. If its work is still running, exit now, or another process may start the same work beside it.`);for(let o of e)o.checkHeld()&&o.abandon("was left to expire by close()")}async#y(){let{context:e,cleanUps:t,recovery:r,releaseFeed:o}=this.#e,{sharedTimer:s,endOfTick:i,endOfTurn:a,batchers:c,settings:l}=e,d=t.size>0?L(l,l.ttlMs):0;await C(l.world,d,void 0,Ve(Promise.all(t))),o.close(),s.fireAll(),await Promise.all([i.whenDrained(),a.whenDrained()]),r.stopRequests(),await Promise.all(c.map(m=>m.close())),s.stopIfIdle()}#g(e,t){return new $a(this.#e.context.settings.world,e,this.#t.until(t))}};import{createHash as uE}from"node:crypto";var tg=`












`;var ng=`
local tagged = read_head()
local flags, step, least_high, given = ARGV[3], ARGV[4], tonumber(ARGV[5]), ARGV[6]
local server = string.find(flags, 'run-id', 1, true) and info('server') or ''
local is_quorum = string.find(flags, 'quorum')
local run_now = info_field(server, 'run_id') or ''

local function write(...)
redis.call('HDEL', KEYS[1], 'mark', 'until')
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
`;var rg=[tg,b,R,S,u,_,u,D,u,xi,ng].join(`
`);var Ya={name:"admit",source:rg,head:"head",callArgs:["flags"],isUnbatched:!0,keys:[],args:["step","least_high","given"]};function og(n,e){let{step:t}=e,r=T(Ya.args,{step:t,least_high:t==="quarantine"?0:e.initialCounter,given:t==="bootstrap"?e.markers.join(" "):t==="recover"?e.untilMs:e.durationMs});return{script:Ya,firstKey:n,keys:[],args:r,parse:ot("admitted","unchanged")}}var sg=`














`;var ig=`
local tagged = read_head()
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
`;var ag=[sg,b,R,S,u,_,u,D,ig].join(`
`);var Xa={name:"inspect",source:ag,head:"head",callArgs:["flags"],isUnbatched:!0,keys:[],args:["read_name"]};function Md(n,e){let t=T(Xa.args,{read_name:e});return{script:Xa,firstKey:n,keys:[],args:t,parse:dE}}function dE(n){let[e]=n,t=H(n,"high"),[r,o]=[H(n,"until_ms"),H(n,"now_ms")];return e==="voting"&&Number.isFinite(t)?{kind:e,high:t,bootstrapMarkers:W(n,"marks")?.split(",")??[]}:e==="amnesiac"&&Number.isFinite(o)?{kind:e,nowMs:o,marker:W(n,"mark")??""}:e==="quarantined"?{kind:e,remainingMs:H(n,"left_ms"),high:t}:e==="unrecovered"&&Number.isFinite(r+t)?{kind:e,untilMs:r,high:t}:void 0}var mE=[no,Wo,Ir,Mo,Vo,Bo,Oo,Ko,So,To,vi,Eo,Ho,nr,Co,jo,Mi,Xa,Ya,Oi,Yi];function fE(n,e){let t=uE("sha1").update(e).digest("hex");return{name:n,source:e,sha1:t}}var pE=Object.fromEntries(mE.map(({name:n,source:e})=>[n,fE(n,e)]));function za(){return pE}function cg(n){return{api:"main",layout:{naming:"prefixed"},failsFast:!0,scripts:za(),...n}}function Od(n){return n+99*Math.max(0,n-17e11)}function lg(n,e){if(n.every(Gn))return hE(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[yE(n,o,r.marker)??gE(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=kE(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,Od(i)),untilMs:i}]})}function Gn(n){return n.kind==="amnesiac"}function hE(n,e){if(!Ad(n,e))return[];let t=n.map(({marker:o})=>o),r=Od(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function Ad(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&Gn(o)&&o.marker===t})}function yE(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function gE(n,e){return{instance:n,step:"quarantine",durationMs:e}}function kE(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=Lt(e.quorum)||y(e.quorum,t("voting")+t("unrecovered"))?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function Ld(n){return n===void 0?{kind:"silent"}:n.kind==="down"?{kind:"silent",error:n.cause.message}:n}var dg=250,ug=9,Ja=class{#e;#t=new Map;#n=new Set;#r=!1;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(bE))return mg;let s=this.#s(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?mg:(s.runningRecovery=this.#i(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#s(e),s=`no answer within ${Q(r,0)} ms`,i=o.some(Gn)&&o.every(c=>Gn(c)||c.kind==="silent"),a=o.flatMap((c,l)=>{if(c.kind!=="silent")return[];let{instance:d}=t[l];return[`${d.name}: ${d.connectionError?.()?.message??c.error??s}`]});return i?a:[]}rejoinAfter(e,t){let{settings:r,batchers:o,cancellations:s}=this.#e;if(o.length===1||s.isClosed)return;let i=this.#s(e),a=async()=>{i.graceEndTimer=void 0;let c=await this.#a(i,e);this.#o(e,c),await this.recover(c,e)};i.graceEndTimer??=r.world.setTimer(()=>{a()},t+dg*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:a})=>a))return;let i=s.restartRecordKeyFor("");s.send(Md(i,o.world.randomName(ug)),a=>{let c=Ld(a);Gn(c)&&this.recover([c],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}stopRequests(){this.#r=!0;for(let e of this.#n)e()}#o(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.rejoinAfter(e,Math.min(...r))}#s(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#i(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,c=await this.#a(e,r);c.every(Gn)&&!Ad(c,a)&&(a=c,c=await this.#a(e,r));let l=lg(c,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:p=>{let h=t[p];return h?.kind==="unrecovered"?h.untilMs:void 0}});await Promise.all(l.map(p=>this.#c(p.instance,r,h=>og(h,p)))),l.some(({step:p})=>p==="quarantine")&&this.rejoinAfter(r,s.graceMs);let m=c.some(({kind:p},h)=>p==="voting"&&a[h]?.kind==="amnesiac")||l.some(({step:p})=>p!=="quarantine"),f=dg*(.5+i.world.random());return e.nextReadAtMs=m?0:i.world.monotonicMs()+f,m}async#a(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(ug),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},c=r.map(async(d,m)=>{let f=Ld(await this.#c(m,t,p=>Md(p,`${s}.${m}`)));i[m]=f,f.kind==="voting"&&a()}),l;return await new Promise(d=>{let m=L(o,o.maxTtlMs);a=()=>{l??=o.world.setTimer(()=>d(void 0),m,{keepsAlive:!0})},Promise.all(c).then(d)}),a=()=>{},l?.cancel(),e.lastStates=i.map((d,m)=>{let f=e.lastStates[m];return d.kind==="silent"&&f!==void 0&&f.kind!=="silent"?f:d}),[...i]}#c(e,t,r){let{batchers:o,settings:s}=this.#e;if(this.#r)return Promise.resolve(void 0);let i=o[e],a=r(i.restartRecordKeyFor(t));return new Promise(c=>{let d=i.instance.connectionError?.()!==void 0?L(s,s.maxTtlMs):Q(s,0),m=p=>{f.cancel(),this.#n.delete(m),c(p)},f=s.world.setTimer(()=>m(),d,{keepsAlive:!0});this.#n.add(m),i.send(a,m)})}};function bE({kind:n}){return n==="amnesiac"||n==="unrecovered"}var mg=Promise.resolve(!1);var wE=100,fg=1e4,RE=4e4,Za=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;#o;constructor(e){this.#e=e}async untilReconnected(e,t){let{cancellation:r}=e;for(;en(this.#e)&&e.remainingWaitMs()>0&&!r.isCancelled;){t?.();for(let o of this.#e.batchers)o.probeWhileReconnecting();await this.#s(Math.min(e.remainingWaitMs(),re),r)}}async untilGracePoll(e){let{cancellation:t}=e;for(;e.remainingWaitMs()>0&&!t.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=wE){this.#r=r;return}await this.#s(Math.min(e.remainingWaitMs(),this.#n-r,re),t)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:qe(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}warnIfLong(e,t,r){let{quorum:o,settings:s}=this.#e,i=s.world.monotonicMs(),a=this.#o!==void 0&&e<=this.#o+fg,c=et(t,o)>0?RE:fg;if(!a&&i-e<c||(this.#o=i,a||B(s.world)))return;let l=Math.round((i-e)/1e3);ct("TIDELOCK_OUTAGE",`A lock call is still waiting for Redis after ${l} s: ${r().message}`)}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#s(e,t){return C(this.#e.settings.world,e,t,this)}};var vE=100,SE=5e3,ec=class{#e;#t;#n;#r=new Set;#o=new Map;#s=new Set;#i;totalListenersAdded=0;#a=!1;constructor(e,t,r){this.#i=r,this.#t=e,this.#n=t,this.#e=e.batchers.map(o=>this.#l(o,0))}whenReady(e){let t=this.#e,r=new Promise(o=>{for(let s of t)s.then(()=>this.isOpen&&o())});return Promise.race([Promise.all(t),Promise.all([r,...e.map(o=>t[o])])])}get isOpen(){return y(this.#t.quorum,this.#o.size)}isConfirmedBy(e){return this.#o.has(e)}get hasListeners(){return this.#r.size>0}add(e){this.totalListenersAdded++,this.#r.add(e)}remove(e){this.#r.delete(e)}#c(e,t){this.#r.size===0&&this.#i?.(e,t,this.#n);for(let r of this.#r)r.onMessage(e,t,this.#n)}close(){this.#a=!0;for(let e of this.#s)e.cancel();for(let e of this.#o.values())e();this.#o.clear()}async#l(e,t){let[r,o]=[!1,!1],s=this.#t.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#o.delete(s)&&this.#d(e,0))},a=await e.subscribe(this.#n,c=>this.#c(c,s),i);if(this.#a)return a?.();if(a===void 0||o)return this.#d(e,t+1);if(r=!0,this.#o.set(s,a),t>0)for(let c of this.#r)c.onMissedMessages()}#d(e,t){if(this.#a||e.instance.subscribe===void 0)return;let{world:r}=this.#t.settings,o=Math.min(vE*2**Math.min(t,10),SE),s=r.setTimer(()=>{this.#s.delete(s),this.#l(e,Math.max(t,1))},o*(.5+r.random()/2));this.#s.add(s)}};var pg=5e3,_E=3,TE=256,EE=6e4,CE=500,tc=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return this.#t.get(e)?.isOpen??!1}has(e){return this.#t.has(e)}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+_E-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async(a,c=[])=>{if(i())return;let l=Math.min(L(o,a),Q(o,0));await C(o.world,l,void 0,Ve(Promise.all(s.map(d=>d.whenReady(c)))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{r.kind==="held"&&r.isUnsubscribed&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=TE&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#c(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let c=o>s+i+pg?CE:Math.min(2*i,EE);this.#o.set(e,{atMs:o,pauseMs:c}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new ec(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#c(e):this.#a(e)},pg);this.#n.set(e,o)}#c(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var xE=1024,nc=class{#e;#t=new Map;#n=0;constructor(e=xE){this.#e=e}add(e,t){if(this.#t.set(as(t),e),this.#t.size<=this.#e)return;let[r=0]=this.#t.keys();this.#t.delete(r),this.#n=Math.max(this.#n,r)}delete(e){this.#t.delete(as(e))}mayContain(e,t){let r=as(t);return r<=this.#n||this.#t.get(r)===e}};var on=class{context;work=new Qa;shutdown;runningJobs=new Set;#e;#t;#n=()=>{let{cancellations:e}=this.context;e.hasWaitingCalls&&ne(this.context)&&e.interrupt()};constructor(e,t={},r={},o={}){let s=Ah(e,t,{profile:cg(o),without:r},{onReconnect:i=>this.#r(i),onGracePeriod:(i,a)=>this.#e.recovery.rejoinAfter(i,a),onEvictionEnabled:i=>this.#t.registry.confirmAll(i),isInUse:()=>this.#o(),onReachable:()=>this.#e.outage.wakeAll()});this.context=s;for(let i of e)i.onClosed?.(this.#n);this.#e={context:s,recovery:new Ja(s),releaseFeed:new tc(s),localQueue:new Pr,outage:new Za(s),onOrphanedGrant:(i,a,c)=>this.#s(i,a,c),unreleasedLocks:new nc,cleanUps:new Set,graceEndsAtMs:Number.NEGATIVE_INFINITY},this.shutdown=new ja(this.#e,this.work),this.#t=new Ga(this.#e,this.work,this.shutdown)}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters(this.work.lockCount)}findHeld(e){return this.work.listLocks().find(t=>t.value===e)}acquire(e,t={}){return this.#t.acquire(e,t)}acquireValidated(e){return this.#t.acquireValidated(e)}async tryAcquire(e,t={}){return this.acquireUnlessHeld(e,t).catch(ds)}acquireUnlessHeld(e,t){let r={...rn(this.context,e,{...t,waitMs:0}),isTry:!0};return Cy(this.context,()=>this.acquireValidated(r),()=>this.context.cancellations.forSignal(t.signal,r.resources))}using(e,t,r){return this.#t.using(e,t,r)}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#t.runWithLock(o,t,Ct(r))}}async campaign(e,t,r,o){let s={...rn(this.context,e,t),isTry:!0,...o};return this.#t.runWithLock(await this.acquireValidated(s),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=jy(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=rn(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:c,slot:l}=o;this.shutdown.assertAdmitted(c),this.#t.renewIdIfIdle();let d=l===void 0?i.keys:[wt(a,c[0],l)];return this.#t.runGeneralPath({...i,keys:d,transferTicket:o})}async usingAdopted(e,t,r){return this.#t.runWithLock(await this.adopt(e,{...t,renew:!1}),{renew:!1},Ct(r))}close(e={}){return this.shutdown.close(e)}#r(e){this.#t.registry.onReconnect(e),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e),this.context.overlapCheck?.onReconnect()}#o(){let{cancellations:e,sharedTimer:t}=this.context;return this.work.lockCount>0||e.hasWaitingCalls||t.hasOperations}#s(e,t,r){let o=Vn(t)?.value;o===void 0||this.#e.unreleasedLocks.mayContain(e.lock,o)||nn(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}};var OE=256,Yo=class{#e;#t;#n=new ME;#r=new Map;#o={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0};#s;constructor(e,t){this.#e=e,this.#t=t}get quorum(){return mn(this.#e.length,this.#t.tolerate,this.#t.quorum)}get instances(){return this.#e.map(({name:e})=>e)}get counters(){let e={...this.#o};for(let{counters:t}of this.#r.keys())hg(e,t);return e}run(e){let t=this.#n.getStore();if(t!==void 0)return e(t);this.#i();let r=new on(this.#e,this.#t);this.#s!==void 0&&r.close(this.#s);let o=this.#n.run(r,e,r);return this.#r.set(r,"running"),o instanceof Promise?o.finally(()=>this.#r.has(r)&&this.#r.set(r,"finished")):o}async close(e){this.#s??=e,this.#i(),await Promise.all([...this.#r.keys()].map(t=>t.close(e)))}#i(){for(let[e,t]of this.#r){let{counters:r}=e;(t==="running"||r.held>0)&&this.#r.size<OE||(this.#r.delete(e),hg(this.#o,{...r,held:0}))}}};function hg(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var Pd=["ttlMs","label","maxHoldMs","signal"],Id=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(Us)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=Bu(t).world??Ny(t.clock)??Ca(e),o=hi(e).map((i,a)=>t.clock===void 0||i===e[a]?i:qy(i,t.clock,e.length)),s=nt()?Yo:on;this.#e=new s(o,r===void 0?t:{...t,world:r})}#t(e){return this.#e instanceof Yo?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,...t){try{return this.#t(r=>r.acquire(e,lo(lr.acquire,t)))}catch(r){return Promise.reject(r)}}async tryAcquire(e,...t){return this.#t(r=>r.tryAcquire(e,lo(lr.tryAcquire,t)))}async using(e,...t){let r=Xo("using",t.pop());return await this.#t(o=>o.using(e,lo(lr.using,t),r))}async tryUsing(e,...t){let r=Xo("tryUsing",t.pop());return this.#t(o=>{let s=lo(lr.tryUsing,t);return o.tryUsing(e,s,r)})}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return Wt(t,["periodMs","waitMs","retries","when",...Pd],"runOnce"),this.#t(o=>Iy(o,zo(e),t,Xo("runOnce",r)))}async lastRun(e){return this.#t(t=>_y(t,zo(e)))}elect(e,t,r={}){return Wt(r,["onError",...Pd],"elect"),this.#t(o=>new Ra(o,zo(e),Xo("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:Wt(r,["waitMs","renew",...Pd],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.adopt(e,s)):(Wc(lr.adopt,s),this.#t(a=>a.usingAdopted(e,s,Xo("adopt",i))))}async inspect(e,t={}){return this.#t(r=>Cp(r,zo(e),Wt(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Dl(r,zo(e),Wt(t,["token","slot"],"forceRelease")))}async close(e){Uu(e);let{drainMs:t,timeoutMs:r,waitForLocks:o}=e??{};await this.#e.close({...t!==void 0&&{drainMs:P("drainMs",t,0,fe)},...r!==void 0&&{timeoutMs:P("timeoutMs",r,0,fe)},waitForLocks:o===!0})}[Zr](e){return this.#t(t=>e(uu(t)))}async[Symbol.asyncDispose](){await this.close()}};function AE(n,e={}){return new bi(n,e)}function Xo(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function zo(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}import{EventEmitter as cC}from"node:events";var Vd={};Ag(Vd,{ExecutionError:()=>Ke,LockError:()=>rc,ResourceLockedError:()=>Ur,UnconfirmedReleaseError:()=>Qn,createAlreadyExpiredError:()=>es,createNoQuorumError:()=>Zo,createUnconfirmedError:()=>Dd,describeGrace:()=>Fd,statsOf:()=>ts,toLockError:()=>qd});var gg=Symbol.for("nodejs.util.inspect.custom"),yg="[Redis client]",LE={value(){return this instanceof Map?Array.from(this.values(),n=>[yg,n]):Array.from(this,()=>yg)}};function Nd(n){return Object.defineProperty(n,gg,LE)}function Jo(n,e,{enumerable:t}){let r=Reflect.get(n,e);Object.defineProperty(n,e,{enumerable:t,get:()=>r,set:o=>{r=o}})}var PE={value(){return{...this}}};function kg(n){for(let e of["votesFor","votesAgainst"])Nd(n[e]),Jo(n,e,{enumerable:!0});return Object.defineProperty(n,gg,PE)}var Ur=class n extends Error{static{Fe(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},Ke=class n extends Error{static{Fe(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t,Jo(this,"attempts",{enumerable:!0})}},rc=class n extends Error{static{Fe(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},Qn=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedReleaseError"}},IE="The operation was unable to achieve a quorum during its retry window.",bg=new WeakMap;function Zo(n,e,t=""){let r=new Ke(IE+t,n.map(o=>Promise.resolve(o)),e===void 0?void 0:{cause:e});return t!==""&&bg.set(r,t),r}function qd(n,e){return new rc(e+(bg.get(n)??""),n.attempts.length,{cause:n})}function Fd(n,e){let t=qe(n,e.quorum);if(t===0)return"";let r=ld(n,t);return r!==void 0?` ${r}.`:` Redis may have lost locks that are still held, and grants no locks during a grace period, for ${Math.ceil(t/1e3)} s more. ${dd(e)}.`}function es(n){return new Ke("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function Dd(n){return new Ke(`Cannot rely on the lock: ${n.message}.`,[],{cause:n})}function ts({clients:n,votes:e},t,r){let o=new Set,s=new Map;for(let i=0;i<t.length;i++){let a=t[i],c=n[i],l=NE(a,r);l!==void 0?s.set(c,l):(a.kind==="granted"||a.kind==="released")&&o.add(c)}return kg({membershipSize:n.length,quorumSize:e,votesFor:o,votesAgainst:s})}function NE(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new Ur(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${Xr(n)}`)}}var Wd=Symbol("viewLock"),oc=class{expiration;#e;#t;#n;constructor(e,t){this.expiration=Math.floor(e.holder.deadline.expiresAtMs),this.#e=e,this.#t=t}get heldLock(){return this.#e}get attempts(){return this.#n??=this.#t()}},tt=Symbol("grant"),Ae=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new sn(e,t,r,o,s);if(a===void 0){this.token=$n(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[tt]=a,Object.defineProperty(this,"attempts",qE),Object.defineProperty(this,"expiration",FE)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}[io](){return this.redlock?.[Wd]?.(ns(this)?sc(this.redlock,this):this)}},qE={enumerable:!0,configurable:!0,get(){return this[tt].attempts}},FE={enumerable:!0,configurable:!0,get(){let n=this[tt],e=n.heldLock.checkDeadline(),t=n.heldLock.context.settings.world.nowMs();return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[tt].expiration=n}};function $n(n){let[,e,t]=/^(.[^@]*@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var sn=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new Ae(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return Hd(this.redlock,this,e,t)}};Object.setPrototypeOf(sn.prototype,Ae.prototype);function ns(n){return"resource"in n&&!("resources"in n)}function sc(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof Ae&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new Ae(n,s,r,[],o)}function Hd(n,e,t,r){let o=`resource "${e.resource}"`,s=ic(n.extend(sc(n,e),Number(t)),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return rs(s.then(i),r)}function ic(n,e){return n.catch(t=>{throw t instanceof Ke?qd(t,e(t.attempts.length)):t})}function rs(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}var VE=6e4,WE=1e3,ac=class{#e;#t;#n;#r;#o=Wn;constructor({context:e,outage:t},r,o){let s=Hn(o,e)>0,i=Math.max(VE,s?Hr(e):0),a=Math.max(...e.batchers.map(({instance:c})=>c.maxQueueMs?.()??i));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(a&&a*r,i)}covers(e){let t=et(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=et(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),WE);t<=Wn&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await C(this.#n,r+Wn*this.#n.random(),o);let s=()=>ne(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingWaitMs:s})}};var HE=100,cc=class extends Oe{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0;super(e,{queue:s?ga(e):void 0,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?HE:0),re)}findBlocker(){let e=this.findLocalBlocker();return{holder:e?.describeHolder(),outage:e?.describeOutage?.()}}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var lc=["restart","quarantineNewServers","maxTtlMs","tolerate","waitForDisk"],BE=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500}),UE=15;function wg(n){let{tidelockPrefix:e,db:t}=n??{};e!==void 0&&oo("tidelockPrefix",e);let r={...e!==void 0&&{tidelockPrefix:e},...t!==void 0&&{db:KE(t)}};return{...Kr({...BE,...r},n)}}function KE(n){return n==="client"?n:Number(n)===0?0:P("db",n,0,UE)}var GE=new Map([...lc,"tidelockPrefix"].filter(n=>n!==n.toLowerCase()).map(n=>[n.toLowerCase(),n]));function QE(n,e){for(let s of Object.keys(e)){let i=GE.get(s.toLowerCase())??s;if(!(i in e))throw new TypeError(`Redlock has no setting '${s}': did you mean '${i}'?`)}let t=e.db??n.db;if(t!==n.db&&Number(t)!==(n.db??0))throw new TypeError("A call can't change the setting db. Pass it to the constructor");if((e.tidelockPrefix??n.tidelockPrefix)!==n.tidelockPrefix)throw new TypeError("A call can't change the setting tidelockPrefix. Pass it to the constructor");let{clockRateBound:r=null,maxHoldMs:o=null}=e;if(r!==null)throw new TypeError("Redlock has no setting clockRateBound. Set driftFactor to twice its value");if(o!==null)throw new TypeError("Redlock has no setting maxHoldMs. Only tidelock/redlock has it")}function Kr(n,e){if(!e||e===n)return n;QE(n,e);let t=(o,s)=>typeof o=="number"?o:s,{label:r=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:t(e.retryDelay,n.retryDelay),retryJitter:t(e.retryJitter,n.retryJitter),automaticExtensionThreshold:t(e.automaticExtensionThreshold,n.automaticExtensionThreshold),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...os(n),...os(e),...typeof r=="string"&&{label:r}}}function os(n){let e={};for(let t of lc){let r=n[t];r!==void 0&&(e[t]=typeof r=="object"&&r!==null?{...r}:r)}return e}function Rg(n,e){if(n.driftFactor!==e.driftFactor||n.db!==e.db||n.tidelockPrefix!==e.tidelockPrefix)return!1;for(let t=0;t<lc.length;t++){let r=lc[t];if(r==="tolerate"?n.tolerate?.dataLoss!==e.tolerate?.dataLoss:n[r]!==e[r])return!1}return!0}function an({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function vg({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function Sg({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var $E=10,dc=class extends ke{},uc=class{#e;#t;#n;#r;#o;#s;#i=[];#a;#c=!1;#l=0;#d=0;#u=0;#m=0;#f;#p;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(mc(e,this.#r),this.#s.length===0)return this.#A("",e,t);if(this.#t.isCrossSlot(this.#s))throw Zo([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=an(this.#r);this.#m=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#y();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.leaveLocalQueue();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#c&&this.#v(Math.min(this.#_(),r)),i.grant.hasRefusal&&this.#q(i),this.#S(i,t)}catch(i){if(!(i instanceof E)||Dr(i.verdicts,this.#t.locks.quorum))throw i;let a=await this.#g(i,s,o);if(a===void 0)throw await this.#R(i,e);this.#h(i),s=a}}#h(e){this.#f=e.isContention?void 0:this.#f??this.#n.monotonicMs(),this.#f!==void 0&&this.#t.locks.outage.warnIfLong(this.#f,e.verdicts,()=>e)}async#y(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#p=void 0,this.#m=this.#n.monotonicMs();return}throw this.onRefusal(e),this.#t.createOutageError(this.#s,e)}async#g(e,t,r){if(this.#b)return;if(this.#T(e.verdicts))return await this.#p?.untilNextAttempt(e.verdicts),this.#m=this.#n.monotonicMs(),r;let o=an(this.#r);if(e.isContention){let s=Math.max(this.#m,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>Ln&&this.#l<=o?s:t===0?void 0:0}if(this.#k(e.verdicts)&&this.#u++<$E&&(this.#p=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#m=this.#n.monotonicMs(),r;if(!(this.#l>o||++this.#d>o))return t===0&&await this.#w(),0}#k(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&y(this.#t,r+t("granted","released"))}get#b(){return ne(this.#t.locks.context)}async#w(){this.#b||await C(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#R(e,t){this.#v(an(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=Fd(e.verdicts,this.#t.locks.context);return Zo(this.#i,e,r)}#T(e){let{context:t}=this.#t.locks;return et(e,t.quorum)===0?!1:(this.#p??=new ac(this.#t.locks,an(this.#r)+1,e),this.#p.covers(e))}get meanDelayMs(){return Sg(this.#r)}delayMs(){return vg(this.#r,this.#n.random())}createKind(e,t){return new cc(e,this,t)}onRefusal(e){if(this.#c=this.#T(e),this.#c){this.#m=this.#n.monotonicMs();return}this.#k(e)||this.#l++,this.#a=this.#M(e),this.#v(Math.min(this.#_(),an(this.#r)))}#_(){let e=Math.floor((this.#n.monotonicMs()-this.#m)/this.meanDelayMs);return this.#a===void 0?e:e+1}#v(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#a??this.#E();for(;this.#i.length<e;)this.#i.push(t)}#E(){let e=this.#t.locks.instances.map(t=>({instance:t,kind:"lost"}));return ts(this.#t,e,this.#s.length)}async extend(e,t){mc(t,this.#r);let r=this.#C(e);for(let o=an(this.#r);;){if(e.expiration<this.#n.nowMs())throw es(r?.lossRecord?.loss);try{let s=this.#P(e,r,t);Mt(this.#t.locks.context);let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof E||s instanceof A))throw s;if(this.#I(s.verdicts),this.#k(s.verdicts)||o--,s instanceof A||o<0||this.#b)throw this.#N(s);await this.#w()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#C(e),s=o!==void 0&&!o.isReleased,i=s?o.holder.deadline.expiresAtMs:e.expiration,{context:a}=this.#t.locks,[c,l]=[s&&o.trustedMs>=1,Pn(a)];e.expiration=0;let d=s?o.release():this.#x(e);Mt(this.#t.locks.context);let m=t.add(d),f;try{f=await d}finally{t.remove(m)}let{wasHeld:p,verdicts:h}=f;if(p)return{attempts:[Promise.resolve(this.#M(h))],start:r};let g=r<i&&(!s||o.lossRecord?.reason==="released"),v=Pn(a)!==l||a.batchers.every(({instance:be})=>be.showsResends?.()),x=s&&c&&v?o.wasFoundLost:this.#L(h);if(g&&!x)return this.#O(e,{start:r,expiration:i},h);this.#I(h);let O=s&&o.lossRecord?.reason!=="released"?o.lossRecord?.loss:o?.takeover,X=i===0?"released":g?"lost":"expired";throw this.#N(O??new A({resources:this.#s,reason:X,atMs:r}))}#L(e){let{instances:t}=this.#t.locks.quorum;return!y(mn(t),t-e.filter(({kind:r})=>r==="gone").length)}async#O(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+Q(s),r),c=an(this.#r);for(let l=o;;{verdicts:l}=await this.#x(e)){let d=l.map(f=>f.kind==="gone"?{...f,kind:"released"}:f);if(y(i,d.filter(({kind:f})=>f==="released").length))return{attempts:[...this.#i,this.#M(d)].map(p=>Promise.resolve(p)),start:t};if(this.#I(d),this.#n.nowMs()>=a||this.#b||!this.#k(d)&&c--<=0)throw this.#N(new Qn(this.#s));await this.#w()}}async#x({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#P(e,t,r){if(t!==void 0)return await Rd(t,r),this.#S(t,e.settings);if(this.#s.length===0)return this.#A(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,$n(e.value).value,r),a=Math.floor(new Lr(this.#n,s).expiresAtMs);if(o)return new Ae(this.#e,this.#o,e.value,[],a,e.settings);let[c,{quorum:l}]=[this.#s,this.#t.locks];throw i.filter(({kind:d})=>d==="lost").length>=Lt(l)?new A({resources:c,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new E({resources:c,reason:"refused",verdicts:i,quorum:l.votes,attempts:1,action:"extend"})}#C(e){let t=e[tt]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld($n(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#S(e,t){let r=()=>{let s=ts(this.#t,e.latestRound.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},o=new oc(e,r);return new Ae(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#A(e,t,r){let o=t-Fn(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new Ae(this.#e,this.#o,e,[],s,r)}#I(e){let t=this.#M(e);this.#r.retryCount!==-1&&this.#i.push(t)}#q(e){try{this.#M(e.latestRound.verdicts)}catch(t){throw e.release(),t}}#M(e){let t=ts(this.#t,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof Ur||this.#e.emit("clientError",r);return t}#N(e){return Zo(this.#i,e)}};function mc(n,{maxTtlMs:e}={}){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<$e)throw new Ke(`Duration must be at least ${$e} milliseconds, got ${n}.`,[]);if(n>(e??n))throw new RangeError(`Duration must be at most maxTtlMs, ${e}, got ${n}. Use a shorter duration, and let using() extend the lock.`)}var _g=8,jE=32,YE="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",fc=class{#e;#t=new Set;#n="verifying-names";constructor(e){this.#e=e}isNeeded(e){return this.#n==="passed"||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{grant:s,resources:i}=t,a=this.#n==="verifying-names"&&this.#t.size===_g;a&&(this.#n="probing");let c=Array.from({length:a?jE:0},()=>r.prefix+r.world.randomName(8)),l=zt(s.claim,Math.max(1,t.holder.deadline.keyTtlMs)),m=(await Promise.all([e,...c].map(g=>Me.runConfirmation(this.#e,{...l,firstKey:g})))).find(({isWon:g})=>!g)?.verdicts;a?this.#n=m===void 0?"passed":"verifying-names":m===void 0&&this.#t.size<_g&&this.#t.add(e);let f=s.verdicts;if(!t.checkHeld())throw await t.release(),new E({resources:i,reason:"too-late",verdicts:f,quorum:o.votes,attempts:1});if(m===void 0)return;let p=m.some(({kind:g},v)=>g==="lost"&&f[v]?.kind==="granted"),{wasHeld:h}=await t.release();throw h&&p?new Ke(YE,[]):new E({resources:i,reason:"refused",verdicts:m,quorum:o.votes,attempts:1})}};var XE="tidelock:",zE=.25,JE=250,ZE=60,pc=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,tidelockPrefix:a=XE}=t,c=Ca(e),l=hi(e.map(iC));this.clients=e,this.#e=sC(e,l),i===void 0&&oC(e);let d=i==="client"?void 0:i,m=e.map(f=>d??Tg(f));this.locks=new on(nC(l,m),{prefix:a,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),zE),...os(t),...c!==void 0&&{world:c},...r},o,{api:"drop-in",layout:{naming:"plain",database:d},failsFast:!1,keyPrefix:this.#e,scripts:rC(za())}),this.shardCheck=new fc(this.locks.context),this.#n={...ir(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}get votes(){return this.locks.quorum.votes}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:Ss(s),a=e.map(l=>this.#a(l)),c=this.#n;return(c.ttlMs!==t||c.waitMs!==r||c.label!==i)&&(this.#n={...c,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o,asyncContext:dr()})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await Rn(r,{request:o,ttlMs:t,select:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return en(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[c,l]=[new Set,new Map],d=()=>y(o,c.size)||Pe(o,l.size),m=()=>{},f={onWake:v=>(m=v,()=>{})},p=(v,x)=>{v.kind==="down"?l.set(x,v.cause):c.add(x),d()&&m()},h=v=>r.map(({instance:x},O)=>{let X=l.get(O);return X!==void 0?vn(x,{kind:"down",cause:X}):vn(x,c.has(O)?{kind:"unanswered"}:v)}),g=s.world.monotonicMs();for(let v=0;!d()&&!ne(t);v++){let x=h({kind:"timed-out",afterMs:Math.round(s.world.monotonicMs()-g)});if(this.locks.outage.warnIfLong(g,x,()=>this.createOutageError(e,x)),v%ZE===0)for(let O of r)O.send(a,p);await C(s.world,JE,i.forSignal(void 0),f)}if(!y(o,c.size))return zi(t,h({kind:"unanswered"}))}createOutageError(e,t){let{context:r}=this.locks,o=ya(t,r,r.batchers.map(({instance:s})=>s));return new E({resources:e,reason:"refused",verdicts:t,quorum:this.votes,attempts:1,advice:o})}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({health:r})=>r.timedOutAtMs??Number.NEGATIVE_INFINITY).sort((r,o)=>o-r)[t.mayBeSilent]}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#c().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=this.#i(e,t),s=(t.includes("@")?_p:zt)(o,r);return Me.runConfirmation(this.locks.context,s)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=$n(t),c=this.#i(e,i),l=a===void 0?Si(c):U(c,"waiters",o,1);return Wa(r,{request:l,resourceCount:e.length,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}viewRebuilt(e){let{context:t}=this.locks,r=[...new Set(e.resources)].sort(),{value:o}=$n(e.value);return{kind:"exclusive",resources:r,value:o,isHeld:()=>e.expiration>=t.settings.world.nowMs(),confirm:()=>Dc(t,this.#i(r,o).resources,o)}}#s(e){let t=this.locks.context.settings.world.randomName(16);return Si(this.#i(e,t))}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=_e(t,r);if(r===""||r.includes("{")||r.includes("}")){let c=this.#c(),l=c.slotOf(e);c.slotOf(o.tokenCounter)!==l&&(o=_e(`${t}slot:`,`{${c.tagOf(l)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#c(){return this.#r??=new er(this.locks.context.settings.prefix,this.#e),this.#r}},eC={next:new WeakMap,quorums:[]};function Bd(n,e,t){if(nt())return new pc([...n],e,t??{});let r=eC;for(let s of n)r=r.next.get(s)??tC(r,s);for(let s of r.quorums)if(Rg(s.settings,e))return s.quorum;let o=new pc([...n],e,t??{});return r.quorums.push({settings:{...e,...os(e)},quorum:o}),o}function tC(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function nC(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function rC(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function Tg({options:n}){let{db:e,database:t}=Object(n);return Number(e??t)||0}function oC(n){let e=n.map(Tg).find(t=>t!==0);if(e!==void 0)throw new TypeError(`Your Redis client uses database ${e}, so Redlock needs the setting db. Pass db: 'client' to lock there, as redlock does, or db: 0 if you are replacing @sesamecare-oss/redlock, which locks in database 0`)}function sC(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function iC(n){return"internal_send_command"in n?te(ze(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>Ce(n))):n}var aC=5,hc=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[tt]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=Pa(void 0,()=>s?.checkTrust());let i=()=>this.#u(es(s?.lossRecord?.loss));this.#s=s?.upkeep.ensureNotifier().addListener(i),s?.isLong===!0&&s.upkeep.watchSignal().addEventListener("abort",()=>this.#d(s.doubt)),s?.checkHeld()===!1?i():this.#c()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#c(){if(this.#a)return;let e=Math.max(this.#f()-this.#r,aC);this.#i=this.#t.setTimer(()=>{this.#l()},e,{keepsAlive:!0})}async#l(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#f()<=0&&this.#u(xt(e))}this.#c()}#d(e){e!==void 0&&!this.#a&&this.#m(Dd(e))}#u(e){this.#a||(this.stop(),this.#m(e))}#m(e){this.signal.error??=e,this.#o.abort(e)}#f(){return this.#e.lock.expiration-this.#t.nowMs()}};var lC=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],dC=100,ss=Symbol("releases"),cn=class extends cC{clients;settings;[ss]=new dc;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=Nd(new Set(e)),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=lC.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=wg(t),Object.assign(this,{servers:[...this.clients]});for(let i of["clients","servers",ss])Jo(this,i,{enumerable:!1})}acquire(e,t,r){return typeof r=="function"?this.lock(e,t,r):typeof e=="string"?this.lockWithOptions(e,t,r??{}):yc(this,e,r,o=>o.acquire(t,r))}extend(e,t,r){return ns(e)?Hd(this,e,t,r):yc(this,e.resources,r??e.settings,o=>o.extend(e,t))}release(e,t){return ns(e)?this.unlock(e,t):yc(this,e.resources,t??e.settings,r=>r.release(e,this[ss]))}async using(e,t,r,o){mc(t);let s=Kr(this.settings,typeof r=="function"?void 0:r),i=o??r;if(typeof i!="function")throw new Error("INVARIANT: routine is not a function.");if(s.automaticExtensionThreshold>t-dC)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let a={lock:await this.acquire(typeof e=="string"?[e]:e,t,s),extensions:0},c=a.lock[tt]?.heldLock,l=c?.context.settings.world??new F,d=new hc(a,l,t,s.automaticExtensionThreshold),m;try{m=await i(d.signal,a)}catch(p){throw d.stop(),await a.lock.release().catch(()=>{}),p}let f=c===void 0||c.doubt===void 0&&c.trustedMs>=1;d.stop();try{await a.lock.release()}catch(p){if(!f||!(Object(p).cause instanceof Qn))throw p}return m}quit(e){return rs((async()=>(this[ss].size>0&&await Promise.allSettled(this[ss].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=ic(yc(this,[e].flat(),r,a=>a.acquire(Number(t),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:c,value:l,expiration:d,attempts:m}=a,f=Kr(this.settings,r).retryCount-m.length,p=new sn(this,[...c],l,d,m.length,a);return Object.assign(p,{attemptsRemaining:f})};return rs(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=ns(e)?sc(this,e):e,o=ic(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return rs(o.then(()=>{}),t)}[Wd](e){let t=e[tt]?.heldLock;return t!==void 0?_s(t):Bd(this.clients,Kr(this.settings,e.settings)).viewRebuilt(e)}};function yc(n,e,t,r){try{let o=Kr(n.settings,t),s=Bd(n.clients,o);return r(new uc(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:uC,LockError:mC,ResourceLockedError:fC}=Vd;Object.assign(cn,{default:cn,Redlock:cn,Lock:Ae,Lock4:sn,ExecutionError:uC,LockError:mC,ResourceLockedError:fC});export{cn as DropIn,Ae as DropInLock,zc as LOCK_CHANNELS,A as LockLost,E as LockUnavailable,Xc as MemoryFence,Ge as OutcomeUnknown,Id as Redlock,he as StaleToken,qb as betterSqlite3Fence,Fb as drizzleFence,Wb as knexFence,Bb as kyselyFence,Qb as mysql2Fence,lw as openTelemetry,$b as pgFence,jb as pgliteFence,Xb as postgresJsFence,Zb as prismaFence,mn as quorumOf,AE as redisFence,tw as sequelizeFence,Lb as transactionFence,ow as typeormFence};
