/** The lock client of tidelock 0.18.0, as frozen by `npm run record`. Don't edit it. */
var bb=Object.defineProperty;var wb=(n,e)=>{for(var t in e)bb(n,t,{get:e[t],enumerable:!0})};function $u(n){return n.includes("://")||/^[^:]*:.*@/s.test(n)}function Qu(n){for(let e of[n,n.lastNodeError]){let{command:t}=Object(e);/^(auth|hello)$/i.test(String(t?.name))&&Reflect.set(Object(e),"command",{...t,args:["***"]})}return n}var Ku=/, with args beginning with: .*/;function ju(n){let{lastNodeError:e,origin:t,previousErrors:r}=n;for(let o of[n,e,t,r].flat().map(Object))if(o.command?.args!==void 0&&Reflect.set(o,"command",{name:o.command.name,args:["***"]}),o.args!==void 0&&Reflect.set(o,"args",["***"]),!!Ku.test(o.message))for(let s of["stack","message"])Reflect.set(o,s,String(o[s]).replace(Ku,""))}function Ct(n){if(typeof n=="string")return $u(n)?"a URL":`the string '${n}'`;if(typeof n=="bigint")return`${n}n`;if(typeof n=="function")return"a function";if(typeof n!="object"||n===null)return String(n);if(Array.isArray(n))return"an array";let e=Object.prototype.toString.call(n).slice(8,-1);return e==="Date"&&Number.isNaN(Number(n))?"an invalid Date":e==="Object"?"an object":`${/^[AEIO]/.test(e)?"an":"a"} ${e}`}function Mt(n,e,t){return`${n} must be ${e}, got ${Ct(t)}`}function fo(n,e){if(typeof e=="boolean")return e;throw new TypeError(Mt(n,"true or false",e))}function Yu(n){for(let[e,t]of Object.entries(n))fo(e,t??!1)}function hr(n,e){if(typeof e=="function")return e;throw new TypeError(Mt(n,"a function",e))}function xt(n,e,t){if(t.includes(e))return e;throw new TypeError(Mt(n,`one of ${t.join(", ")}`,e))}function W(n,e,t,r){if(Number.isInteger(e)&&e>=t&&e<=r)return e;throw new RangeError(Mt(n,`a whole number from ${t} to ${r}`,e))}function Kt(n,e,t,r){if(typeof e=="number"&&e>=t&&e<=r)return e;throw new RangeError(Mt(n,`a number from ${t} to ${r}`,e))}var Rb=.3333333333333333;function zu(n,e,t){let o=Object.hasOwn(t,n)?n:vb(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function vb(n,e){let t=Xu(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=Sb(t,Xu(s));i>=o||(o=i,r=s)}return r}function Xu(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function Sb(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*Rb);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=_b(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function _b(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,c=Math.min(po(r,i)+1,po(s,i-1)+1,po(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(c=Math.min(c,po(t,i-2)+1)),s.push(c)}t=r,r=s}return po(r,e.length)}function po(n,e){return n[e]}function se(n){return typeof n?.then=="function"}function ho(n){if(typeof n!="object"||n===null)return!1;let e=Object.getPrototypeOf(n);return e===null||Object.getPrototypeOf(e)===null}function Te(n,e,{ownerName:t,aliases:r={}}){if(n!==void 0){if(typeof n!="object"||n===null||Array.isArray(n))throw new TypeError(`${t} takes an object of options, not ${Cb(n)}`);for(let o of Object.keys(n))if(!e.includes(o)&&Reflect.get(n,o)!==void 0)throw new TypeError(`${t} has no option '${o}': ${zu(o,e,r)}`);if(Tb(n,e))throw new TypeError(`${t} takes an object of options, not ${Eb(n)}`)}}function Tb(n,e){if(ho(n)||e.some(r=>r in n))return!1;let t=Object.getPrototypeOf(n);for(;Object.getPrototypeOf(t)!==null;t=Object.getPrototypeOf(t))if(Reflect.ownKeys(t).some(r=>r!=="constructor"))return!0;return!1}function Eb(n){let e=Ct(n);return e==="an object"?`an instance of ${n.constructor.name||"another class"}`:e}function At(n){return Object.keys(n)}function Cb(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}var Mb=64;function Cn(n,e={},t){Te(e,["dataLoss"],{ownerName:"tolerate"}),W("instances",n,1,Mb);let{dataLoss:r=0}=e;W("tolerate.dataLoss",r,0,n-1);let o=Math.ceil((n+r+1)/2),s=t??o;if(W("quorum",s,1,n),s<o)throw new RangeError(`a quorum of ${s} of ${n} would let two clients hold the same lock: it must be at least ${o}`);return{instances:n,votes:s,mayBeSilent:n-s,mayForget:2*s-n-1}}function g({votes:n},e){return e>=n}function ye({mayBeSilent:n},e){return e>n}function $t(n){return n.instances-n.votes+1}function S(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function F(n){try{return n()}catch{return}}function Ve(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}function Ju(n){let e=globalThis;return e[Symbol.for(`tidelock.${n}`)]??=new WeakMap}var Zu=()=>Ju("abortedWaits");function Mn(n,e,t){if(n?.aborted!==!0)return;let r=Zu(),o=r.get(n)??new Map,s=e.filter(a=>!o.has(a)),i=s.length>0?t():void 0;if(i!==void 0){for(let a of s)o.set(a,i);r.set(n,o),n.reason===Object(n.reason)&&r.set(n.reason,o)}}function Os(n,e){let t=Zu().get(Object(n));return e===void 0?t?.values().next().value:t?.get(e)}var Ls=class{clientId;#e;#t=Number.NEGATIVE_INFINITY;#n;#r;#o=0;constructor(e,t,{hasSingleServer:r=!1}={}){this.#r=r?"0":"",this.#n=t,this.#e=e,this.clientId=e.randomName(12)}renewIdAfterPause(){let e=this.#e.nowMs();Math.abs(e-this.#t)>=1e3&&(this.clientId=this.#e.randomName(12)),this.#t=e}nextName(){return`${this.clientId}-${this.#r}${++this.#o}`}next(e){let t=e===this.#n||e===""?"":`~${this.#n}`;return`${this.nextName()}${t}@${e}`}};function Ps(n){return Number(/(?<!\d)(\d+)[~@]/.exec(n)?.[1])}var xb=new RegExp(String.raw`^r?[0-9a-f]{${24}}-p?0\d+[~@]`);function em(n){return xb.test(n)}function xn(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function Is(n){return`r${n}`}function yo(n){return dd(n.slice(xn(n).length+1))}function go(n,e){let t=yo(n),[,r]=xn(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:dd(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function tm({host:n,pid:e},t){return`${n}:${e}`===dd(t)}function nm({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function dd(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}function rm(n,e){let t=n.filter(({holder:s})=>s!==void 0),r=({holder:s})=>t.filter(i=>i.holder===s).length,[o]=t.toSorted((s,i)=>r(i)-r(s));if(o?.holder!==void 0)return go(o.holder,o.leftMs<0?-1:Math.max(0,o.leftMs-e))}var An=class extends Error{advice;constructor(e){super("conflicting setup"),this.advice=e}};function ko(n){return n.map(e=>e.kind==="down"&&e.cause).find(e=>e instanceof An)}function om(n,e){let r=e.own.length===e.other.length&&e.other.every(o=>e.own.includes(o))?" (the same names as here, but not the same servers)":"";return new An(`Another client with the prefix "${n}" is already using the servers ${e.other.toSorted().join(", ")}${r}, and shares only ${e.shared.join(", ")} with this one, so both could hold the same lock. Give all processes the same servers, and add or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to another application, give this one its own prefix. If it has stopped, retry once its longest TTL has passed`)}function sm(n){return new An(`${n.toSorted().join(" and ")} are the same server, so one failure would cost two votes. Pass one client for each Redis server`)}var ld={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"is new or was emptied",evicted:"may have evicted its locks, because its maxmemory-policy is allkeys-* and not volatile-*",reconnected:"can't be identified and may have restarted when the connection was lost",unsure:"may have restarted or failed over"};function On(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${Ab[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or was emptied, and hasn't joined the quorum yet";case"quarantined":return n.isTakingOver?`is taking over from another server, and its grace period lasts ${n.leftMs} ms more`:`${ld[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return n.cause instanceof An?n.cause.message:`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var Ab={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var x=class n extends Error{static{Ve(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;isClosing;holder;static from(e,t){let r=e instanceof n?e:Os(e,t);return r instanceof n?r:void 0}constructor(e){let t=Qt(e),r=t?void 0:e.verdicts.map(ud).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([Lb(e,t),...a?[nm(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.isClosing=e.isClosing??!1,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},q=class n extends Error{static{Ve(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??Ob[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},Ob={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function Qt({reason:n,verdicts:e,quorum:t,isSplit:r,pausedMs:o}){return r===!0||o!==void 0||ko(e)!==void 0?!1:n==="queued"||n==="behind"?!0:e.some(({kind:s})=>s==="held")&&g({votes:t},e.filter(Ln).length)}function Ln({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function ud(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function Lb(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(n.isClosing===!0)return`could not ${i} ${a}: the locks are closed`;if(n.isSplit===!0)return`could not find out whether ${a} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;if(n.pausedMs!==void 0)return`could not ${i} ${a} in time, because a grace period or an outage of Redis paused the locks for ${(n.pausedMs/1e3).toFixed(1)} s, and the calls that queued up meanwhile are still ahead. Try again later`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let c=o.find(m=>m.kind==="held");if(e&&c!==void 0)return`${a} is taken by another client (${On(c)})`;let l=o.filter(({kind:m,connectionError:f})=>m!=="unanswered"||f).map(m=>`${m.instance}: ${Pb(m)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${l})`:o.length===1?`could not ${i} ${a} (${l})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${l})`}function Pb(n){let e=n.kind==="unanswered"?"no answer yet":On(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}var Ns=Object.freeze(new Error("the lock is taken"));function Ot(n){return n===Ns||n instanceof x&&n.isContention}function qs(n){if(!Ot(n))throw n}var md="the Redis client returned another command's reply. The client or a proxy is mixing up replies, as node-redis 5 can after a connection reset, so your other commands may get wrong replies too. Replace the client or restart the process, and upgrade the client library or the proxy",be=class extends Error{constructor(){super(md)}};var we=class n extends Error{static{Ve(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered");super(`the fencing token ${r} ${Ib({...e,reason:s})}`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}};function Ib({resource:n,highest:e,reason:t,detail:r}){switch(t){case"stale":{let o=e===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${e}`;return`is stale for ${n}: ${r??o}. This call wrote nothing, but earlier writes are not undone`}case"not-entered":return`has not entered ${n}: call fence.enter(lock) before the first read`;case"foreign-token":return`is smaller than the one stored for ${n}, although you still hold the lock. That one came from another Redis, prefix or lock name, or from the other master in a failover, so don't start over. Once nobody uses that other lock, ${r??"delete the stored token"}`}}var Xe=class n extends Error{static{Ve(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.isMismatched?md:`${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply`,{summary:i=`the fenced script may have run: ${s}`,cause:a}=e;super(`${i}. Acquire the lock again, and check the data before you repeat the write`,a===void 0?void 0:{cause:a}),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function jt(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let{token:e}=n;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${Ct(e)}`)}var Nb=["years","months","weeks"];function Yt(n){return typeof n!="object"||n===null?typeof n=="number":Reflect.get(n,Symbol.toStringTag)==="Temporal.Duration"}function L(n,e){if(typeof e!="object"||e===null)return e;if(!Yt(e))throw new RangeError(Mt(n,"a number of milliseconds or a Temporal.Duration",e));let t=Nb.find(r=>e[r]!==0);if(t!==void 0)throw new RangeError(`${n} can't be ${e}, because ${t} have no fixed length in Temporal. Use days or a smaller unit`);return Math.ceil(e.total("milliseconds"))}import{hostname as qb}from"node:os";var fd=globalThis;function ct(){return fd.navigator?.userAgent==="Cloudflare-Workers"}function im(){return(fd.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?qb():"deno"}function am(n){return(fd.Deno?.permissions.querySync({name:"env",variable:n}).state??"granted")==="granted"}import*as cm from"node:crypto";import*as bo from"node:timers";var{process:pd}=globalThis;function Xt(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var Fb=Xt(Date,"Date"),hd=Xt(bo.setTimeout,"setTimeout"),dm=Xt(bo.clearTimeout,"clearTimeout"),Fs=Xt(bo.setImmediate,"setImmediate"),lm=Xt(pd.nextTick,"nextTick"),dt=Xt(queueMicrotask,"queueMicrotask"),{steadyClock:um}=hd;um?.enter(globalThis);var yd=um?.dateNow??Fb.now;var Db=Xt(pd.hrtime,"hrtime");function mm(){let n=Db();return n[0]*1e3+n[1]/1e6}function Ds(n){return new Promise((e,t)=>n.addEventListener("abort",()=>t(n.reason),{once:!0}))}var YA=Xt(bo.setInterval,"setInterval"),XA=2**31-1;var Vs=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var Vb=/^function random\(\) \{\s+\[native code\]/.test(String(Math.random))?Math.random:()=>Math.random(),wo=2**31-1,gd=class{#e;constructor(e){this.#e=e}cancel(){dm(this.#e)}},D=class{#e=new Vs(yd,()=>this.monotonicMs());nowMs(){return yd()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){return mm()}random(){return Vb()}randomName(e){return cm.randomFillSync(Buffer.alloc(e)).toString("hex")}setTimer(e,t,r){let o=hd(e,Math.min(Math.max(t,0),wo));return r?.keepsAlive!==!0&&o.unref(),new gd(o)}defer(e){Fs(e)}};import{AsyncLocalStorage as Hb}from"node:async_hooks";var xe=class{#e=new Hb;async run(e,t){let r=this.#e.getStore();for(;r?.workCount===0;)r=r.outer;let o={value:e,outer:r,workCount:1};try{return await this.#e.run(o,t)}finally{o.workCount--}}keepOpenFor(e){let t=this.#e.getStore();if(t===void 0||t.workCount===0)return;t.workCount++;let r=()=>t.workCount--;e.then(r,r)}enclosing(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.workCount>0&&e.push(t.value);return e}};import{AsyncResource as Kb}from"node:async_hooks";var kd=Symbol.for("tidelock.host");function fm(){return globalThis[kd]}function Hs(n,e){let t=new WeakMap;return()=>{let r=n.identifyProcess();return t.has(r)||t.set(r,e()),t.get(r)}}var Ro=new Set;function vo(n,e,t){process.emitWarning(e,{type:"TidelockWarning",code:n,...t!==void 0&&{detail:t}})}function ge(n,e,t){Ro.has(e)||(Ro.size===1e3&&Ro.delete(Ro.values().next().value),Ro.add(e),vo(n,e,t))}var Wb=Symbol.for("tidelock.servers"),Bb=Symbol.for("tidelock.redirected");function pm(n=globalThis){return Bb in Object(Reflect.get(n,Wb))}function bd(n){return/^-?(localhost|(::ffff:)?127(\.\d{1,3}){3}|::1|\[::1\])$/i.test(n)}var Ub={vitest:{variables:["VITEST","VITEST_WORKER_ID"],isLoaded:()=>"__vitest_worker__"in globalThis},playwright:{variables:["TEST_WORKER_INDEX","TEST_PARALLEL_INDEX"],isLoaded:()=>"__pw_initiator__"in process},node:{variables:["NODE_TEST_CONTEXT","NODE_TEST_WORKER_ID"],isLoaded:()=>Reflect.get(process,"moduleLoadList")?.includes("NativeModule internal/test_runner/harness")===!0}};function hm(n,e){let t=n!==void 0&&n!=="0.0.0.0"&&!bd(n);return gm()?t||!e:/^(dev|test|local|ci$)/i.test(So("NODE_ENV"))?!1:t&&!e&&!km()&&Rd().length===0}var ym=n=>{if(gm())return[];let e=bd(n);return pm()||km()||e&&Gb()?["is_test"]:e?["is_local"]:[]};function wd(n){ge("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}function gm(){return/^(prod|stag)/i.test(So("NODE_ENV"))}function km(){let{describe:n,context:e,it:t,specify:r}=globalThis,o=typeof t=="function"&&t===r&&n===e,s=Symbol.for("jest-native-promise")in globalThis,i=process.execArgv?.includes("--test")===!0;return o||s||i||Rd().some(({isLoaded:a})=>a())}function Gb(){return So("NODE_ENV")==="test"||So("TIDELOCK_TEST")==="1"||Rd().length>0}function Rd(){return Object.values(Ub).filter(({variables:n})=>n.every(e=>So(e)!==""))}function So(n){return am(n)&&process.env[n]||""}var $b={runInAsyncScope:n=>n()};function He(n=new D){let e={...Qb(n),...n[kd]},t=()=>fm()??e;return{warn:(...r)=>t().warn(...r),warnOnce:(...r)=>t().warnOnce(...r),setWatchdog:(r,o)=>t().setWatchdog(r,o),runCheck:r=>t().runCheck(r),captureContext:()=>t().captureContext(D.prototype),identifyProcess:()=>t().identifyProcess(),listNewServerFlags:r=>t().listNewServerFlags(r),hasRemovedLock:r=>t().hasRemovedLock(r),allowsBatching:()=>t().allowsBatching(),clonesProcesses:()=>t().clonesProcesses(),mayMixServerLists:()=>t().mayMixServerLists()}}function Qb(n){return{warn:vo,warnOnce:ge,setWatchdog:(e,t)=>n.setTimer(e,t),runCheck:e=>e(),captureContext:ct()?()=>$b:()=>new Kb("tidelock"),identifyProcess:()=>n,listNewServerFlags:ym,hasRemovedLock:()=>!1,allowsBatching:()=>!0,clonesProcesses:()=>n instanceof D,mayMixServerLists:()=>!0}}var We=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};var Ae=new xe;var vd=1e3,Ws=class{#e;#t;#n=new We;#r;#o;constructor(e,t){this.#e=e,this.#t=t;let r=e.context.renewalCancellations.forSignal(t.signal);this.#r=[t.onFinish,r.onCancel(()=>this.#c()),e.upkeep.ensureNotifier().addListener(()=>this.#i())],r.isCancelled&&this.#c(),e.lossRecord!==void 0&&this.#i()}get whenTimedOut(){return this.#n.whenOpen}findStopReason(){return this.#s()<=0&&this.#a(),this.#o}findLoss(){let e=this.#e;if(e.state!=="transferred")return e.checkHeld()&&e.doubt===void 0&&!e.context.cancellations.isClosed?void 0:e.upkeep.watchSignal().reason}follow(e){Ae.keepOpenFor(e)}finish(){for(let e of this.#r.splice(0))e()}#s(){let{params:e,grant:t,context:r,lossRecord:o,mayExtend:s}=this.#e;return e.maxHoldMs===Number.POSITIVE_INFINITY?e.maxHoldMs:o?.reason==="expired"&&!s?0:t.lease.since.monotonicMs+e.maxHoldMs-r.settings.world.monotonicMs()}#i(){let e=this.#s();e<=0?this.#a():Number.isFinite(e)&&this.#l(()=>this.#a(),e)}#a(){this.#d(this.#u("has reached its maxHoldMs"))}#c(){let{signal:e,isNested:t}=this.#t;if(e?.aborted!==!0){this.#d(this.#u("was given up: close() timed out"));return}this.#d(e.reason),t||this.#e.askHolderToStop("is about to be released: the call's signal has aborted")}#d(e){this.#o===void 0&&(this.#o=e,this.#l(()=>this.#n.open(),vd))}#l(e,t){let r=this.#e.context.settings.world.setTimer(e,t,{keepsAlive:!0});this.#r.push(()=>r.cancel())}#u(e){let{resources:t,context:r}=this.#e;return new q({resources:t,reason:"expired",atMs:r.settings.world.nowMs(),detail:e})}};var yr=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?dt(e):this.#t=e,()=>{this.#t=void 0}}};function A(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=!1,i=()=>{s||(s=!0,a?.cancel(),c?.(),d?.(),o())},a=Number.isFinite(e)?n.setTimer(i,e,{keepsAlive:!0}):void 0,c=t?.onCancel(i),d=r?.onWake(i)})}function bm(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function Be(n){return{onWake:e=>(n.then(e,e),()=>{})}}var jb=5,Yb=1e3,Xb=30;function gr(n,e,t){if(typeof n=="function"){let o=L("the result of retry",n(e));return o>0?o:0}let r=(L("retry.baseMs",n.baseMs)??jb)*2**Math.min(e-1,Xb);return t()*Math.min(L("retry.capMs",n.capMs)??Yb,r)}var ie=1e3,Pn=2*ie;var _o=Symbol.for("tidelock.withHost");function wm({context:n,work:e}){let{world:t,ttlMs:r}=n.settings;return{ttlMs:r,supervise({held:o,isNested:s},i){let a=e.addCallback(o);return new Ws(o,{signal:i,isNested:s,onFinish:()=>e.removeCallback(a)})},backOff(o,s,i){let a=gr(o,s,()=>t.random());return A(t,a,n.cancellations.forSignal(i))}}}function*Lt(n){let e=n;for(let t=0;t<16&&e!==void 0;t++)yield e,e=Object(e).cause}var Rm=new xe;function Bs(){return Rm.enclosing()}var kr=class{#e;#t=new Set;#n=new Set;#r;#o=!1;#s=!1;#i={kind:"running"};constructor(e){this.#e=e}static async record(e,{owner:t,callers:r}){let o=new Set([...Bs(),...r.filter(a=>!a.#a)]);if(t!==void 0){if(t.#o)throw new RangeError("this entry's callback has finished: await entry.transaction() inside the callback of fence.using");o.add(t)}for(let a of o)a.#c();let s=e();for(let a of o)a.#t.add(s);let i=await s;for(let a of o)a.#t.delete(s),a.#n.add(i.kind);if(t!==void 0&&(t.#s||=i.kind==="committed",t.#d(i)),i.kind!=="committed")throw i.error;return i.value}get hasCommitted(){return this.#n.has("committed")}get hasOwnCommit(){return this.#s}get isUncertain(){return this.#t.size>0||this.#n.has("unknown")}get failure(){return this.#r}get#a(){return this.#i.kind==="ended"&&this.#o}revoke(e){this.#i={kind:"revoked",error:e}}end(){this.#i.kind==="running"&&(this.#i={kind:"ended"})}async run(e){try{return await Rm.run(this,async()=>e())}finally{this.#o=!0,await Promise.all(this.#t)}}#c(){if(this.#i.kind==="revoked")throw this.#i.error;try{this.#e()}catch(e){throw this.#d({kind:"refused",error:e}),e}}#d(e){this.#r?.kind!=="refused"&&(e.kind==="committed"?this.#o||(this.#r=void 0):(e.kind!=="rolled-back"||this.#o)&&(this.#r=e))}};var zb={baseMs:400,capMs:1e4};async function vm(n,e){for(let t=1;;t++){let r=await Jb(n,e);if(r.kind==="success")return r.value;if(r.kind==="failure"||t>e.retries)throw r.error;await n.backOff(zb,t,e.signal)}}async function Jb(n,e){let t,r=await e.hold(o=>(t=new Sd(e,o,n.supervise(o,e.signal)).run(),t)).catch(o=>o);return t??{kind:"failure",error:r}}var Sd=class{#e;#t;#n;#r=new kr(()=>this.#d());constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async run(){let e=this.#n,t=e.whenTimedOut.then(()=>Promise.reject(e.findStopReason())),r=this.#o();e.follow(r);try{return await Promise.race([r,t])}catch(o){return this.#s(o)}finally{this.#r.end(),e.finish()}}async#o(){let e=this.#r,t;try{t=await this.#e.enter(this.#t,e)}catch(o){if(o instanceof x)return this.#a(o);throw o}this.#d();let r=await e.run(()=>this.#e.work(t.entry,this.#t));if(e.failure!==void 0)throw e.failure.error;if(!e.hasCommitted){this.#d();let o=this.#n.findLoss();if(o!==void 0)throw o}return e.hasOwnCommit||await t.confirm(),{kind:"success",value:r}}#s(e){if(e instanceof Xe&&e===this.#r.failure?.error)return{kind:"failure",error:e};if(this.#r.isUncertain)return this.#c("may have committed, or may still commit",e);let t=this.#r.failure?.kind==="refused"||[...Lt(e)].some(o=>this.#i(o));return t||[we,q,x].some(o=>e instanceof o)?this.#r.hasCommitted?this.#c("has committed, but the callback couldn't finish",e):(this.#r.revoke(e),t?this.#a(e):{kind:"failure",error:e}):{kind:"failure",error:e}}#i(e){return e instanceof we?e.token===this.#t.token&&e.reason==="stale":e===this.#n.findStopReason()||e instanceof q&&e===this.#t.error}#a(e){let t=this.#n.findStopReason();return t!==void 0?{kind:"failure",error:t}:{kind:this.#n.findLoss()?.reason==="released"?"failure":"retryable",error:e}}#c(e,t){let{resources:r,token:o}=this.#t,s=r.join(", "),i=`a fenced transaction for ${s} ${e}${S(t)?` (${t.message})`:""}`;return{kind:"failure",error:new Xe({resource:s,token:o,highest:void 0,summary:i,cause:t})}}#d(){let e=this.#n.findStopReason();if(e!==void 0)throw e}};var zt=`








`;var Z=`











`;var v=`







`;var _=`



local function take_tag()
local tag = table.remove(ARGV)
return function(result)
return type(result) == 'number' and tag + result or tag .. ' ' .. result
end
end`;var E=`

local function read_head()
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end
return take_tag(), ARGV[2] == 'plain'
end`;var u="";var M=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var V=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
local value = string.match(text, '\\n' .. name .. ':([^%s]+)')

return (name ~= 'run_id' or value ~= '0') and value or nil
end`;var j=`


local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var ce=`
local function is_same_process(detection)
if detection == 'record' or detection == 'doubt' then
return true
end
local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
if detection == 'witness' then
return encoding == 'raw'
end
return server_id() == redis.call('HGET', KEYS[1], detection) and (type(encoding) ~= 'string' or encoding == 'raw')
end









local function read_record(step)
local tagged, is_plain = read_head()
local detection, policy = ARGV[3], ARGV[4]
local fields = { 'high', 'until', 'floor', 'since', 'grace', 'begun', 'checked:' .. policy, 'held:' .. KEYS[3] }
for i = 3 + step, #KEYS, step do
fields[#fields + 1] = 'held:' .. KEYS[i]
end
local found = redis.call('HMGET', KEYS[1], unpack(fields))
local stored_high, stored_until, floor, since, grace_ms, begun, last_check = unpack(found, 1, 7)
local high = tonumber(stored_high)
local record = {
is_checked = false, has_joined = high ~= nil, until_ms = policy ~= '0' and tonumber(stored_until) or nil,
high = high, stored_high = stored_high, floor = tonumber(floor) or 0, is_missing = not high and not since,
is_plain = is_plain, detection = detection, idle_ms = ARGV[5], found = found, first_backup = 8, step = step,
}


local has_check = since and grace_ms and last_check == since .. ' ' .. grace_ms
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
return tagged, record
end`;var k=`




`;var ee=`

local backup_fields = {}


local MAX_FIELDS_PER_COMMAND = 1000



function backup_fields.parse(backup)
local ends_ms, content = string.match(backup, '^(%d+) (.*)')
return tonumber(ends_ms), content ~= 'readers' and content, string.sub(ends_ms, 1, 1) == '0'
end

function backup_fields.format(ends_ms, content, is_listed)
return string.format(is_listed and '0%.0f ' or '%.0f ', ends_ms) .. (content or 'readers')
end

function backup_fields.delete(fields)
for first = 1, #fields, MAX_FIELDS_PER_COMMAND do
redis.call('HDEL', KEYS[1], unpack(fields, first, math.min(#fields, first + MAX_FIELDS_PER_COMMAND - 1)))
end
end


function backup_fields.allow_writes()
redis.call('HDEL', KEYS[1], 'held:')
end

function backup_fields.write(fields_and_values)
if fields_and_values[1] and type(redis.pcall('HSET', KEYS[1], unpack(fields_and_values))) == 'table' then
backup_fields.allow_writes()
redis.call('HSET', KEYS[1], unpack(fields_and_values))
end
end`;var te=`
local reader_lists = { BUCKETS = 64 }

function reader_lists.field(lock, bucket)
return 'held: ' .. bucket .. ' ' .. lock
end


function reader_lists.entries(list)
return string.gmatch(list or '', ' (%d+) (%S+)')
end


function reader_lists.update(lock, value, now, change)
local field = reader_lists.field(lock, tonumber(string.sub(redis.sha1hex(value), 1, 2), 16) % reader_lists.BUCKETS)
local kept, own_ms, last_ms = {}, 0, 0
for shown, reader in reader_lists.entries(redis.call('HGET', KEYS[1], field)) do
local ends_ms = tonumber(shown)
if ends_ms > now and reader == value then
own_ms = ends_ms
elseif ends_ms > now then
kept[#kept + 1], last_ms = shown .. ' ' .. reader, math.max(last_ms, ends_ms)
end
end
local ends_ms = change(own_ms)
if ends_ms == own_ms then
return own_ms
end
kept[#kept + 1] = ends_ms > 0 and backup_fields.format(ends_ms, value) or nil
if kept[1] then
backup_fields.write({ field, backup_fields.format(math.max(last_ms, ends_ms), table.concat(kept, ' ')) })
else
backup_fields.delete({ field })
end
return own_ms
end`;var de=`


local function is_sweep_due(token)
return token % 65536 * 0.6180339887498949 % 1 < 1 / 16
end`;var le=`

local MAX_SWEPT_FIELDS = 2048


local backups = { stored = {}, changed_locks = {}, changes = {} }


function backups.restore(record)
for i = record.first_backup, #record.found do
local backup, key = record.found[i], 3 + (i - record.first_backup) * record.step
local lock = KEYS[key]
if backup and not backups.stored[lock] then
backups.stored[lock] = backup
if redis.call('EXISTS', lock) == 0 then
`;var b=`
`;var ne=`

local function may_have_reset_stats()
local calls = info('commandstats')
return info_field(calls, 'cmdstat_config|resetstat') or info_field(calls, 'cmdstat_config')
end



local function eviction_stamp(id, read)
local policy, count = read('memory', 'maxmemory_policy'), read('stats', 'evicted_keys')
if (id or '') ~= '' and policy and count and not may_have_reset_stats() then

local second_id = string.match(read('replication', 'master_replid2') or '', '^0*(.*)')
return table.concat({ string.sub(id, 1, 12), string.sub(second_id, 1, 12), policy, count }, '/')
end
end`;var ue=`


local function was_deleted(token)
local stamp, high = string.match(redis.call('HGET', KEYS[1], 'unevicted') or '', '^(%S+) (%d+)$')
return stamp and (tonumber(token) or 1) > tonumber(high) and stamp == eviction_stamp(server_id(), function(section, name)
return info_field(info(section), name)
end)
end


local function restore_readers(lock, fields, now, unlisted_ends_ms)
local lists, last_ms = redis.call('HMGET', KEYS[1], unpack(fields)), now
lists[#lists + 1] = unlisted_ends_ms and string.format(' %.0f evicted', unlisted_ends_ms)
for _, list in ipairs(lists) do
for ends_ms, reader in reader_lists.entries(list) do
if tonumber(ends_ms) > now then
redis.call('ZADD', lock, ends_ms, reader)
last_ms = math.max(last_ms, tonumber(ends_ms))
end
end
end
return last_ms > now and redis.call('PEXPIRE', lock, string.format('%.0f', last_ms - now))
end


local function restore_lock(lock, counter, backup)
local ends_ms, content, is_listed = backup_fields.parse(backup)
local now, lists = now_ms(), {}
if ends_ms <= now then
return false
end
for bucket = 0, content and -1 or reader_lists.BUCKETS - 1 do
lists[bucket + 1] = reader_lists.field(lock, bucket)
end
backup_fields.allow_writes()

if not was_deleted(content and string.match(content, '%d+$') or redis.call('MGET', counter)[1]) then
if content then
return redis.call('SET', lock, content, 'PX', string.format('%.0f', ends_ms - now))
elseif restore_readers(lock, lists, now, not is_listed and ends_ms) then
return true
end
end
backup_fields.delete({ 'held:' .. lock, unpack(lists) })
end`;var me=`backups.stored[lock] = restore_lock(lock, KEYS[key + 1], backup) and backup or '0 '
end
end
end
end

function backups.note(lock, backup)
backups.changed_locks[#backups.changed_locks + 1] = backups.changes[lock] == nil and lock or nil
backups.changes[lock] = backup
end


function backups.lasting(lock, ends_ms, content)
local current = backups.changes[lock]
if current == nil then
current = backups.stored[lock]
end
if current then
local current_ms, current_content, is_listed = backup_fields.parse(current)
if current_content == content then
return current_ms >= ends_ms and current or backup_fields.format(ends_ms, content, is_listed)
end
end
return backup_fields.format(ends_ms, content, not content)
end


function backups.note_reader(lock, value, ends_ms, now)
reader_lists.update(lock, value, now, function()
return ends_ms
end)
if ends_ms > 0 then
backups.note(lock, backups.lasting(lock, ends_ms, false))
end
end


function backups.has(lock, value)
return string.find(backups.stored[lock] or '', ' ' .. value .. '|', 1, true)
end



function backups.refresh(lock, now)
local content = redis.pcall('GET', lock)
if type(content) ~= 'table' then
local has_token = content and string.find(content, '|[1-9]%d*$') ~= nil
backups.note(lock, has_token and backups.lasting(lock, redis.call('PTTL', lock) + now, content))
end
end



local function sweep(added_count, written)
local first_cursor = string.match(redis.call('HGET', KEYS[1], 'sweep') or '0', '^%d+')
local cursor, count, now = first_cursor, 64 * added_count, now_ms()
local shown_now = string.format('%.0f', now)
for _ = 1, math.ceil(MAX_SWEPT_FIELDS / count) do
local page = redis.call('HSCAN', KEYS[1], cursor, 'MATCH', 'held:*', 'COUNT', count)
local fields, expired = page[2], {}
for i = 1, #fields, 2 do

expired[#expired + 1] = fields[i + 1] < shown_now and backup_fields.parse(fields[i + 1]) <= now and fields[i] or nil
end
backup_fields.delete(expired)
cursor = page[1]
if cursor == '0' or 2 * #expired < count then
break
end
end
if cursor ~= first_cursor then
written[#written + 1], written[#written + 2] = 'sweep', cursor .. ' 0'
end
end


function backups.save(record, written, added_count)
local removed = {}
for _, lock in ipairs(backups.changed_locks) do
local stored, backup = backups.stored[lock], backups.changes[lock]
if backup and backup ~= stored then
written[#written + 1], written[#written + 2] = 'held:' .. lock, backup
added_count = stored and added_count or added_count + 1
elseif stored and not backup then
removed[#removed + 1] = 'held:' .. lock
end
end
backup_fields.delete(removed)

if added_count > 0 and record.high ~= tonumber(record.stored_high) and is_sweep_due(record.high) then
sweep(added_count, written)
end
backup_fields.write(written)
end`;var Ue=`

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
end`;var Y=`

local read_locks = { WAITING_WRITER = '!' }


function read_locks.exists(lock, is_plain)
return not is_plain and redis.call('TYPE', lock).ok == 'zset'
end`;var Sm=`
local tagged, record = read_record(2)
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

backups.restore(record)
local answers = {}
for i = 3, #KEYS, 2 do
answers[#answers + 1] = peek(KEYS[i], KEYS[i + 1])
end
return tagged(table.concat(answers, '\\n'))
`;var _m=[zt,Z,v,_,E,u,M,u,u,V,j,ce,u,k,ee,u,k,te,u,u,u,de,le,b,u,u,b,ne,u,ue,me,u,u,Ue,u,Y,Sm].join(`
`);var To=["as requested"];function Jt(n,e){if(e===n.length)return n.map(({request:o})=>Tm(o.parse,To));let t=typeof e=="string"?e.split(`
`):[];if(t.length===n.length)return n.map(({request:o},s)=>Tm(o.parse,t[s].split(" ")));let r=typeof e=="object"?e:In([e]);return n.map(()=>({kind:"down",cause:r}))}function Tm(n,e){return e[0]==="broken"?{kind:"down",cause:new Error(e.slice(1).join(" "))}:n(e)??{kind:"down",cause:In(e)}}function lt(...n){return([e])=>n.map(t=>({kind:t})).find(({kind:t})=>t===e)}function B(n,e){for(let t=1;t<n.length;t++){let r=n[t];if(r[e.length]==="="&&r.startsWith(e))return r.slice(e.length+1)}}function G(n,e){return Number(B(n,e)||Number.NaN)}function In(n){return new Error(`unexpected answer: ${String(JSON.stringify(n)).slice(0,80)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}function Us(n){if(n<1e8||!Number.isSafeInteger(n))return String(n);let e=Math.floor(n/1e8),t=String(n-e*1e8|0);return String(e|0)+(t.length<8?t.padStart(8,"0"):t)}var Rw=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function Eo(n){let e=_d(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^Rw[t>>8^e.charCodeAt(r)];return t&16383}function _d(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}var eP="",vw=16;function Em(n){if(n.length>vw)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function Nn(n){return Em(n)?n:Buffer.from(n,"utf8").latin1Slice()}function br(n){return Em(n)?n:Buffer.from(n,"latin1").utf8Slice()}function Cm(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var tP=2**29-24;function ut(n){return Eo(Nn(n))}function ke(n,e,t=n){let o=e.includes("{")||e.includes("}")?Sw(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function Pt(n,e,t){return ke(`${n}permit:${t}:`,e,`${n}permit:0:`)}function xm(n,e,t){return Array.from({length:t},(r,o)=>Pt(n,e,o))}function Am({tombstonePrefix:n}){return`${n}older`}function Td(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function Om(n){return`${n}evictions`}function Gs(n,e){return`${n}:${e?"tokens":"memory"}`}var wr=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return ut(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return Td(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[ut(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function Sw(n){return _d(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}function P(n,e,t=""){let r=[];for(let o=0;o<e.length;o++)for(let s=0;s<n.length;s++)r.push(_w(n[s],e[o],t));return r}function _w(n,e,t){return n==="lock"?e.lock:n==="counter"?e.tokenCounter:n==="tombstone"||n==="sender_tombstone"?e.tombstonePrefix+xn(t):n==="queue"?e.queue:Am(e)}function C(n,e){let t=[];for(let r=0;r<n.length;r++){let o=e[n[r]];t.push(typeof o=="string"?o:Us(o))}return t}var Ks=`















`;var Lm=`
local tagged, record = read_record(3)
if not record.is_checked then
return tagged('unchecked')
end

local high, floor = record.high, record.floor




local answers, requests, granted, proposed, shown_high = {}, (#ARGV - 5) / 4, 0, 0, nil

local unsaved, last_ttl_ms, shown_end = {}, nil, nil

local is_usual = record.has_joined and not record.until_ms and #KEYS == 2 + 3 * requests

local has_no_keys = is_usual and requests > 1 and redis.call('EXISTS', unpack(KEYS, 3)) == 0
for i = 1, is_usual and requests or 0 do
local lock, counter, tombstone, arg = KEYS[3 * i], KEYS[3 * i + 1], KEYS[3 * i + 2], 4 * i + 3


local found = not record.found[record.first_backup + i - 1]
and (has_no_keys and 0 or redis.call('EXISTS', counter, lock, lock, tombstone, tombstone))
local last = found == 0 and high or found == 1 and tonumber(redis.call('MGET', counter)[1])
if last then
local value, ttl_ms, least_token = ARGV[arg], ARGV[arg + 1], ARGV[arg + 2]
local token, shown = tonumber(least_token), least_token
if token <= high or token <= last or token <= floor then
token = math.max(high, last, floor) + 1
shown = string.format('%.0f', token)
end
local content = value .. '|' .. shown
if redis.call('SET', lock, content, 'NX', 'PX', ttl_ms) then
answers[i], granted = shown, granted + 1
if ttl_ms ~= last_ttl_ms then
last_ttl_ms, shown_end = ttl_ms, string.format('%.0f ', now_ms() + ttl_ms)
end
unsaved[2 * granted - 1], unsaved[2 * granted] = 'held:' .. lock, shown_end .. content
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
if granted == requests and not is_sweep_due(high) then
redis.call('HSET', KEYS[1], 'high', shown_high, unpack(unsaved))
return tagged(proposed == requests and requests or table.concat(answers, '\\n'))
end

`;var Re=`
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



local function save_record(record, written)
written = written or {}
local added_count = #written / 2
if record.high ~= tonumber(record.stored_high) then
written[#written + 1], written[#written + 2] = 'high', string.format('%.0f', record.high)
end
backups.save(record, written, added_count)
end`;var mt=`
local function format_held(left_ms, counter, by, stored)
local value = string.match(stored or '', '^(%S+@%S*)|%d+$')
return string.format('held left_ms=%.0f counter=%.0f', left_ms, counter) .. (by and ' by=' .. by or '')
.. (value and ' holder=' .. value or '')
end`;var fe=`




local function token_of(holder, value)
if holder and string.sub(holder, 1, #value + 1) == value .. '|' then
return tonumber(string.sub(holder, #value + 2))
end
end`;var Zt=`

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

if last > first + 2 and redis.call('EXISTS', unpack(KEYS, first, last)) == 0 then
return nil, math.max(token, counters.value(record, false)), {}
end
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


local function store(lock, stored, ttl_ms, own_token)
local left_ms = (own_token or 0) > 0 and redis.call('PTTL', lock) or 0
if left_ms < tonumber(ttl_ms) then
redis.call('SET', lock, stored, 'PX', ttl_ms)
else
redis.call('SET', lock, stored, 'KEEPTTL')
end
backups.note(lock, backups.lasting(lock, now_ms() + math.max(left_ms, tonumber(ttl_ms)), stored))
end`;var Rr=`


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
store(lock, value .. '|' .. shown, ttl_ms, own[i])
if replaced or redis.call('EXISTS', counter) == 1 then
redis.call('SET', counter, shown, 'PX', record.idle_ms)
end
end
counters.raise_high(record, token + 1)
return shown
end`;var Pm=`
record.high = high
backups.restore(record)
local refused, key = refusal(record), 3
for i = 1, requests do
local count, value, ttl_ms, least_token = unpack(ARGV, 4 * i + 2, 4 * i + 5)
local last = key + 3 * count - 1
answers[i] = answers[i] or refused or grant(record, key, last, value, ttl_ms, tonumber(least_token))
key = last + 1
end
save_record(record, unsaved)
return tagged(proposed == requests and requests or table.concat(answers, '\\n'))
`;var Im=[Ks,Z,v,_,E,u,M,u,u,V,j,ce,u,de,Lm,u,Ue,u,u,b,u,k,k,ee,u,k,te,u,u,u,le,b,u,u,b,ne,u,ue,me,Re,u,mt,u,fe,u,Y,Zt,Rr,Pm].join(`
`);var Co={name:"acquire",source:Im,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","least_token"]};function $s(n,e,t){let{resources:r,value:o}=n,s=t+1;return{script:Co,keys:P(Co.keys,r,o),args:C(Co.args,{count:r.length,value:o,ttl_ms:e,least_token:s}),parse:i=>i===To?{kind:"granted",token:s}:ze(i),cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function ze(n){let[e]=n;if(e==="released"||e==="lost"||e==="amnesiac")return{kind:e};if(e==="held")return Pw(n);if(e==="quarantined")return Ed(n);if(e==="unrecovered"){let r=G(n,"until_ms");return r>=0?{kind:e,untilMs:r}:void 0}let t=Number((e==="granted"?n[1]:e)||Number.NaN);return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:void 0}function Pw(n){let[e,t]=[G(n,"left_ms"),G(n,"counter")];if(!(!Number.isFinite(e)||!(t>=0)))return{kind:"held",leftMs:e,counter:t,by:B(n,"by"),holder:B(n,"holder"),ignoresQueue:B(n,"hands_over")==="no",isUnsubscribed:B(n,"subscribed")==="no"}}function Ed(n){let e=G(n,"left_ms");return e>=0?{kind:"quarantined",leftMs:e,why:B(n,"why")}:void 0}var vr={name:"peek",source:_m,head:"record",needsCheck:!0,keys:["lock","counter"],args:[]};function Qs(n){return{script:vr,keys:P(vr.keys,[n]),args:[],parse:Iw}}function Iw(n){let[e]=n;if(e==="quarantined")return Ed(n);if(e!=="holder")return e==="free"?{kind:e}:void 0;let[t,r]=[G(n,"token"),G(n,"left_ms")];return{kind:e,value:B(n,"value")??"",token:t,leftMs:r,readers:G(n,"readers")}}var Nw=["restarted","promoted","moved","emptied","evicted","reconnected","unsure"],Nm=Number.MAX_SAFE_INTEGER,qw={kind:"granted",token:0};function It(n){switch(n.kind){case"extended":return qw;case"lost":case"contested":return{kind:"lost"};case"held":return Fw(n);case"quarantined":return Dw(n);default:return n}}function Sr({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function Fw({leftMs:n,counter:e,by:t,ignoresQueue:r}){return t==="readers"||t==="waiting-writer"?{kind:"held",pttlMs:n,token:e,by:t}:r?{kind:"held",pttlMs:n,token:e,ignoresQueue:r}:{kind:"held",pttlMs:n,token:e}}function Dw({kind:n,leftMs:e,why:t}){if(t==="replaced")return{kind:n,leftMs:e,isTakingOver:!0};let r=Nw.find(o=>o===(t==="failback"?"promoted":t));return r===void 0?{kind:n,leftMs:e}:{kind:n,leftMs:e,why:r}}function U(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function J(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function _r(n,e){return 2*e*n+2}function qm(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function Tr(n,e){return n.ttlMs-n.driftMs-J(n.since,e)}var qn=1e3,Fm=256,xo=1024,Je=5,Cd=1e4,Md=200,Vw=1e3,Dm=1e4,ve=366*864e5,xd=20,Hw=200,Ww=.1,Bw=2e3,Uw=.25,Gw=()=>0,Kw=["record","run-id","disk","nothing"],Mo=(n,e)=>fo(e,n),js=n=>(e,t,r)=>n(L(t,e),t,r),$w={ttlMs:{scope:"redlock",fallback:Cd,parse:js((n,e,t)=>Od(t,n))},minValidityMs:{scope:"redlock",fallback:0,parse:js((n,e,{maxTtlMs:t})=>Kt(e,n,0,t))},waitMs:{scope:"redlock",fallback:1e4,parse:js(Yw)},retry:{scope:"redlock",fallback:{},parse:Xw},renew:{scope:"redlock",fallback:!1,parse:Mo},label:{scope:"redlock",fallback:"",parse:Xs},maxHoldMs:{scope:"redlock",fallback:Number.POSITIVE_INFINITY,parse:js(jw)},signal:{scope:"call",fallback:void 0,parse:n=>Pd(n)},shared:{scope:"call",fallback:!1,parse:Mo},permits:{scope:"call",fallback:0,parse:(n,e)=>W(e,n,1,qn)},reentrant:{scope:"call",fallback:!1,parse:Mo},fair:{scope:"call",fallback:!1,parse:Mo},skipGracePeriod:{scope:"call",fallback:!1,parse:Mo}},Ys=new Map(Object.entries($w)),Fn=[...Ys.keys()],Ad=Fn.filter(n=>Ys.get(n)?.scope==="redlock"),Qw=Object.fromEntries([...Ys].map(([n,e])=>[n,e.fallback]));function Vm(n,e){let t=Xs(`${im()}:${process.pid}`.slice(-Md)),r=a=>L(a,n[a]),o=W("maxTtlMs",r("maxTtlMs")??ve,Je,ve),s=r("instanceTimeoutMs"),i={...Qw,ttlMs:Math.min(Cd,o),label:t,awaitsSlowReplies:!1,waitsOutGrace:n.waitMs===void 0};return Hm(i,n,Ad,{maxTtlMs:o}),{...i,callDefaults:i,clockRateBound:Kt("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:s===void 0?void 0:Kt("instanceTimeoutMs",s,1,o),spareAfterMs:Kt("spareAfterMs",r("spareAfterMs")??Math.min(xd,o),0,o),restart:xt("restart",n.restart??"record",Kw),quarantineNewServers:n.quarantineNewServers===void 0?void 0:fo("quarantineNewServers",n.quarantineNewServers),waitForDisk:fo("waitForDisk",n.waitForDisk??!1),maxTtlMs:o,protectedTtlMs:r("maxTtlMs")??Cd,processLabel:t,tombstoneMs:W("tombstoneMs",r("tombstoneMs")??1e4,0,ve),counterIdleMs:W("counterIdleMs",r("counterIdleMs")??3e5,1e3,ve),prefix:Ao("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new D,host:e}}function Er(n,e){let t={...n.callDefaults},r=Object.getPrototypeOf(e)===Object.prototype;if(Hm(t,e,r?Object.keys(e):Fn,n),t.fair&&(t.shared||t.permits>0))throw new RangeError("fair cannot be combined with shared or permits");if(t.permits>0&&t.shared)throw new RangeError("permits cannot be combined with shared");return t.maxHoldMs<t.ttlMs&&(t.ttlMs=t.maxHoldMs),Ld(n,t.ttlMs,t.minValidityMs),e.waitMs!==void 0&&(t.waitsOutGrace=!1),t.waitMs===0&&(t.awaitsSlowReplies=!0,n.world.isManual===!0&&(t.retry=Gw)),t}function Hm(n,e,t,r){for(let o of t){let s=Ys.get(o),i=e[o];s===void 0||i===void 0||i===null&&s.scope==="redlock"||(n[o]=s.parse(i,o,r))}}function Od(n,e){if(Number.isInteger(e)&&e>=Je&&e<=n.maxTtlMs)return e;if(typeof e=="number"&&e>n.maxTtlMs&&n.maxTtlMs<ve)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${Ct(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return W("ttlMs",e,Je,n.maxTtlMs)}function Ld(n,e,t=n.minValidityMs){if(t===0)return t;let r=Kt("minValidityMs",t,0,n.maxTtlMs),{restart:o,protectedTtlMs:s,clockRateBound:i}=n,a=o==="nothing"?e:Math.min(e,s),c=a-_r(a,i);if(r<c)return r;let d=a<e?"the longest validity unless you set maxTtlMs":`the validity of a lock with a ttlMs of ${e}`;throw new RangeError(`minValidityMs must be less than ${c}, ${d}, got ${r}`)}function Pd(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function Cr(n){if(typeof n=="string"&&n!==""&&n.length<=xo&&n.isWellFormed())return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>Fm)throw new RangeError(`a lock can have at most ${Fm} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(!t.isWellFormed())throw new RangeError("a resource name contains half a character. Call toWellFormed() on it");if(t===""||t.length>xo)throw new RangeError(`a resource name must have 1 to ${xo} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function X(n,e=Dm){let t=Math.max(Vw,O(n,n.maxTtlMs));return Math.max(t,Math.min(e,Dm))}function O(n,e){let t=n.waitForDisk?Math.min(Bw,e*Uw):Math.min(Hw,e*Ww);return Math.min(n.instanceTimeoutMs??t,e)}function Xs(n){if(typeof n!="string")throw new TypeError(Mt("label","a string",n));if(n.length>Md)throw new RangeError(`label must have at most ${Md} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function jw(n){return n===Number.POSITIVE_INFINITY?n:W("maxHoldMs",n,Je,ve)}function Yw(n){return n===Number.POSITIVE_INFINITY?n:Kt("waitMs",n,0,ve)}function Xw(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&Kt(`retry.${e}`,L(`retry.${e}`,n[e]),0,ve);return n}function Ao(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);if(e.length>xo)throw new RangeError(`${n} can have at most ${xo} characters, got ${e.length}`);return e}var Wm={keepsAlive:!0},zw=50;function Dn({batchers:n,allInstances:e,settings:t,quorum:r,throttle:o},s){let{request:i,ttlMs:a,select:c,isEnough:d,cancellation:l,awaitsSlowReplies:m=!0}=s;if(l?.isCancelled)return Promise.resolve([]);let{world:f}=t,p=n.map((N,z)=>typeof i=="function"?i(z):i),h=new Set(e.filter(N=>p[N]!==void 0)),y=()=>[...h].map(N=>n[N].health),R=f.monotonicMs(),T=[];return o.enter(),new Promise(N=>{let z=!1,je=!1,Ye=()=>{je||(je=!0,mo.cancel(),As?.(),o.leave(),N([...T]))},En=()=>{let Me=!z||y().some(pr=>pr.isBusyAheadOf(R)),Et=y().filter(pr=>pr.mayAnswer()).length;z=!0,!Me||g(r,T.length)||!g(r,T.length+Et)?Ye():mo=f.setTimer(En,Jw(t,s),Wm)},uo=(Me,Et)=>{let pr=c(Me,Et);pr!==void 0&&T.push(pr),h.delete(Et);let gb=g(r,T.length)&&(z||!y().some(({isResponsive:kb})=>kb));(h.size===0||gb||d(T))&&Ye()},De=m?En:()=>f.defer(Ye),mo=f.setTimer(De,O(t,a),Wm),As=l?.onCancel(Ye);for(let[Me,Et]of p.entries())Et!==void 0&&n[Me]?.send(Et,uo)})}function Jw(n,{ttlMs:e,maxReplyWaitMs:t=Number.POSITIVE_INFINITY}){let r=Math.max(t-O(n,e),zw);return Math.min(X(n,0),e,r)}function Vn(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function Bm(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}async function Nt(n,e){let{allInstances:t,quorum:r,settings:o}=n,s=new Set,i=new Map,a=o.world.monotonicMs(),c=await Dn(n,{...e,ttlMs:e.ttlMs??o.maxTtlMs,select:(m,f)=>{let p=Um(m)?void 0:e.select(m,f);return Um(m)?i.set(f,It(m)):p===void 0?i.set(f,{kind:"down",cause:In(m)}):s.add(f),p},isEnough:m=>g(r,m.length)&&e.isEnough?.(m)===!0}),d={kind:"timed-out",afterMs:Math.round(o.world.monotonicMs()-a)},l=t.map(m=>s.has(m)?void 0:i.get(m)??d);return{answers:c,failures:l}}async function en(n,{resource:e,action:t,...r}){let o=n.quorum.votes,{answers:s,failures:i}=await Nt(n,r);if(g(n.quorum,s.length))return s;let a=tn(n,i);throw new x({resources:[e],reason:"refused",verdicts:a,quorum:o,attempts:1,action:t})}function tn({batchers:n},e){return n.map(({instance:t},r)=>Vn(t,e[r]??{kind:"unanswered"}))}function Um(n){return n.kind==="down"||n.kind==="quarantined"}async function Oo(n,e){let t=await en(n,{resource:e.resource,action:"inspect",request:Qs(e),select:Nd});return Id(t,n.quorum)}function Id(n,e){let t=n.filter(r=>r!=="free");return t.map(r=>t.filter(o=>r.readers>0?o.readers>0:o.value===r.value)).filter((r,o)=>r[0]===t[o]&&g(e,r.length+e.instances-n.length)).sort((r,o)=>o.length-r.length).map(r=>({...[...r].sort((o,s)=>s.token-o.token)[0],remainingMs:Math.min(...r.map(({remainingMs:o})=>o))}))}function Nd(n){if(n.kind==="free")return"free";let{value:e,token:t,leftMs:r,readers:o}=n,s=r<0?Number.POSITIVE_INFINITY:r;return{value:e,label:yo(e),token:t,remainingMs:s,readers:o}}var Lo=Symbol.for("tidelock.lockView");function Po(n){return n[Lo]?.()}function zs(n){let{resources:e,value:t}=n,{claim:r}=n.grant;return{kind:r.slot!==void 0?"permit":r.mode==="shared"?"shared":"exclusive",resources:e,value:t,isHeld:()=>n.checkHeld(),isAborted:()=>n.upkeep.watchSignal().aborted,confirm:async()=>n.checkHeld()&&qd(n.context,r.resources,t)}}async function qd(n,e,t){return(await Promise.all(e.map(o=>Oo(n,o)))).every(o=>o.length===1&&o[0]?.value===t)}function Gm(n){jt(n);let e=Po(n);if(e===void 0||e.resources.length===0)throw new TypeError("a transaction fence needs the lock itself, and not a copy of its fields");if(e.kind!=="exclusive")throw new TypeError(`a transaction fence needs an exclusive lock, but got ${e.kind==="permit"?"a permit":"a read lock"} for ${e.resources.join(", ")}, whose holders would shut each other out. Take an exclusive lock for the data that you write`);return{...e,token:n.token}}function Fe({token:n},e,t="another holder has entered since"){return new we({resource:e,token:n,highest:void 0,reason:"stale",detail:t})}var Fd="name, token, entry, entered",Ee={createTable:n=>`CREATE TABLE ${n} (name VARCHAR(64) PRIMARY KEY, token BIGINT NOT NULL, entry VARCHAR(80) NOT NULL, entered BIGINT NOT NULL)`,selectMarks:(n,e)=>`SELECT name, entry FROM ${n} WHERE name IN (${Hn(e)})`,deleteMarks:(n,e)=>`DELETE FROM ${n} WHERE name IN (${Hn(e)})`,selectNothing:n=>`SELECT ${Fd} FROM ${n} WHERE 1 = 0`,ping:"SELECT 1"};function Hn(n){return`'${n.join("', '")}'`}function Io(n){return`name IN (${Hn(n.map(({name:e})=>e))}) AND entry IN (${Hn(n.map(({entry:e})=>e))})`}function Km(n,{names:e,token:t,holderId:r,replaces:o},{uniqueValue:s,nowSeconds:i}){let a=e.map(c=>`('${c}', ${t}, '${r}' || ${s}, ${i})`);return`INSERT INTO ${n} AS mark (${Fd}) VALUES ${a.join(", ")} ON CONFLICT (name) DO UPDATE SET token = excluded.token, entry = excluded.entry, entered = excluded.entered WHERE mark.token < excluded.token OR mark.entry IN (${Hn(o)}) RETURNING name, entry`}var Qm="SET TRANSACTION READ WRITE",nn={savepoint:"SAVEPOINT tidelock_fence",unlockTables:"UNLOCK TABLES",releaseSavepoint:"RELEASE SAVEPOINT tidelock_fence",rejectTransaction:Qm},Zw={databases:"MySQL or MariaDB",probe:"SELECT UNIX_TIMESTAMP()",upsert(n,{names:e,token:t,holderId:r,replaces:o}){let s=`CONCAT('${r}', UUID())`,i=e.map(c=>`('${c}', ${t}, ${s}, UNIX_TIMESTAMP())`),a=`LEFT(entry, ${r.length}) = '${r}'`;return`INSERT INTO ${n} (${Fd}) VALUES ${i.join(", ")} ON DUPLICATE KEY UPDATE entry = IF(token < ${t} OR entry IN (${Hn(o)}), ${s}, entry), token = IF(${a}, ${t}, token), entered = IF(${a}, UNIX_TIMESTAMP(), entered)`},hasReturning:!1,lockMarks(n,e){let t=e.map(({name:r,entry:o})=>{let s=`FROM ${n} WHERE name = '${r}'`;return`SELECT name, entry ${s} AND entry = '${o}' AND entry = (SELECT entry ${s}) FOR UPDATE`});return t.length===1?t[0]:`(${t.join(") UNION ALL (")})`},rejectTransaction:Qm},$m="name, entry, CAST(pg_current_xact_id() AS TEXT) AS receipt",Ze={postgres:{databases:"PostgreSQL 13 or later",probe:"SELECT gen_random_uuid(), EXTRACT(EPOCH FROM now())",upsert:(n,e)=>Km(n,e,{uniqueValue:"gen_random_uuid()",nowSeconds:"EXTRACT(EPOCH FROM now())"}),hasReturning:!0,lockMarks:(n,e)=>e.length===1?`UPDATE ${n} SET token = token WHERE ${Io(e)} RETURNING ${$m}`:`SELECT ${$m} FROM ${n} WHERE ${Io(e)} ORDER BY array_position(ARRAY[${Hn(e.map(({name:t})=>t))}], CAST(name AS TEXT)) FOR UPDATE`,selectIfOpen:(n,{receipt:e})=>`SELECT 1 AS found WHERE pg_current_xact_id_if_assigned() = '${e}'`,selectIfRolledBack:(n,{receipt:e})=>`SELECT 1 AS found FROM generate_series(1, 100) WHERE CASE pg_xact_status('${e}') WHEN 'aborted' THEN true WHEN 'in progress' THEN pg_sleep(0.01) IS NULL END LIMIT 1`},mysql:Zw,sqlite:{databases:"SQLite 3.38 or later",probe:"SELECT hex(randomblob(16)), unixepoch()",upsert:(n,e)=>Km(n,e,{uniqueValue:"hex(randomblob(16))",nowSeconds:"unixepoch()"}),hasReturning:!1,lockMarks:(n,e)=>`UPDATE ${n} SET entered = entered + 1 WHERE ${Io(e)} RETURNING name, entry, entered AS receipt`,selectIfOpen:(n,e)=>`SELECT 1 AS found FROM ${n} WHERE ${Io([e])} AND entered >= ${e.receipt}`,selectIfRolledBack:(n,e)=>`UPDATE ${n} SET token = token WHERE ${Io([e])} AND entered < ${e.receipt} RETURNING 1 AS found`}};function pe(n,e){return se(n)?Promise.resolve(n).then(e):e(n)}var eR=At({ttlMs:!0,minValidityMs:!0,signal:!0}),tR=[...Ad,...At({tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0})],nR=At({baseMs:!0,capMs:!0}),rR=At({dataLoss:!0}),Mr={acquire:{name:"acquire",callWithCallback:"using"},tryAcquire:{name:"tryAcquire",waitingCall:"acquire",callWithCallback:"tryUsing"},using:{name:"using",nonRenewingCall:"acquire"},tryUsing:{name:"tryUsing",waitingCall:"using",nonRenewingCall:"tryAcquire"},adopt:{name:"adopt with a callback",nonRenewingCall:"adopt without a callback"}},jm={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",skipGracePeriod:"only acquire, using, their try forms and adopt take it. Without a grace period, a job could run twice, and an election could have two leaders",automaticExtensionThreshold:"using() renews the lock automatically, while about half of its TTL is left"},oR={period:"periodMs",interval:"periodMs",retry:"retries",retryCount:"retries",retryAttempts:"retries"};function Ym(n){let e=Js(n,tR,"Redlock");return Te(e?.tolerate,rR,{ownerName:"tolerate"}),e}function No(n,e){let t=e[0],r=Yt(t)?{ttlMs:t}:t===void 0?{}:Js(t,Fn,"a lock");for(let o=1;o<e.length;o++)r=sR(n,r,e[o]);return Dd(n,r)}function sR(n,e,t){if(t==null)return e;if(typeof t!="object"||Yt(t)){let o=typeof t=="function"?n.callWithCallback:void 0,s=o===void 0?"pass a TTL, options, or both":`use ${o} to run a callback`,i=typeof t=="object"?"duration":typeof t;throw new TypeError(`${n.name} got an extra ${i} argument: ${s}`)}let r={...Js(t,Fn,"a lock")};for(let o in e){let s=e[o];if(s!==void 0){if((r[o]??s)!==s)throw new TypeError(`${n.name} got ${o} twice: pass it once`);r[o]=s}}return r}function Dd(n,e){let{name:t,waitingCall:r,nonRenewingCall:o}=n;if(r!==void 0&&L("waitMs",e.waitMs))throw new TypeError(`${t} never waits for a lock that is taken, so remove waitMs. To wait, use ${r}, and catch the LockUnavailable error whose isContention is true.`);if(o!==void 0&&e.renew===!1)throw new TypeError(`${t} always renews its lock, so remove renew: false. To let the lock expire, set maxHoldMs, or use ${o}.`);return e}function Xm(n){let{drainMs:e,timeoutMs:t,waitForLocks:r}=n??{};(ho(n)||Yt(n)&&L("timeoutMs",n)>0)&&(Te(n,["drainMs","timeoutMs","waitForLocks"],{ownerName:"close"}),Yu({waitForLocks:r}));let o=(s,i)=>i===void 0?void 0:W(s,L(s,i),0,ve);return{drainMs:o("drainMs",e),timeoutMs:o("timeoutMs",t),waitForLocks:r===!0}}function rn(n,e,t){let r=e.some(o=>o==="periodMs")?oR:void 0;return Te(n,e,{ownerName:t,aliases:{...jm,...r}}),n}function Vd(n={}){return Yt(n)?{ttlMs:n}:Js(n,eR,"an extension")}function iR(n,e){for(let t in n)if(!e.includes(t))return!1;return!0}function Js(n,e,t){if(ho(n)&&iR(n,e)&&!("retry"in n))return n;Te(n,e,{ownerName:t,aliases:jm});let{retry:r}=Object(n);return typeof r!="function"&&Te(r,nR,{ownerName:"retry"}),n}var aR=cR();function cR(){let n="[A-Za-z_][A-Za-z0-9_$]*",e=String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`,t=String.raw`"${e}"|\x60${e}\x60|\[${e}\]`,r=`(?:${n}|${t})`;return new RegExp(String.raw`^${r}(?:\.${r})*$`,"u")}function Zs(n){if(typeof n=="string"&&aR.test(n))return n;throw new TypeError(`${JSON.stringify(n)} is not a valid table name. Write it as in your SQL: orders, billing."Invoice", \`order\` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.`)}var qo=Symbol("intact"),Fo="tidelock_fences",dR=At({dialect:!0,query:!0,transaction:!0,table:!0});function Jm(n){Te(n,dR,{ownerName:"transactionFence",aliases:{tableName:"table"}});let e=xt("dialect",n.dialect,Object.keys(Ze)),t=hr("query",n.query),r=hr("transaction",n.transaction);return{dialect:e,query:t,transaction:(o,s)=>r(i=>o(lR(i)),s),table:Zs(n.table??Fo)}}function lR(n){if(typeof Object(n).$executeRawUnsafe!="function")return n;throw new TypeError("transactionFence can't protect a transaction of Prisma, which commits the rest of a nested write after a timeout. Use prismaFence(prisma, { dialect }) instead")}var uR=100,zm={ttlMs:2e3,retries:3};function Zm(n,e={}){rn(e,[...Fn,"retries"],"fence.using");let t=e.skipGracePeriod===!0,{retries:r=t?zm.retries:0,...o}=e;return t&&(o.ttlMs??=Math.min(n,zm.ttlMs)),{retries:W("retries",r,0,uR),lockOptions:o}}var mR=/^[\w-]+$/,fR=/^\d*$/,tf="the fence was used inside another transaction, whose reads may be out of date. Acquire the lock and enter the fence outside any transaction, and let entry.transaction() start one",ei=class{name;dialectName;#e;#t;#n;constructor({table:e=Fo,dialect:t,query:r,execute:o}){this.name=e,this.dialectName=t,this.#e=Ze[t],this.#t=r,this.#n=o??(s=>r(s,void 0))}async create(){let e=()=>this.accepts(Ee.selectNothing(this.name));try{await e()||await this.#n(Ee.createTable(this.name))}catch(t){if(!await e())throw t}}write(e,t){let{upsert:r,hasReturning:o}=this.#e,{names:s}=e;return pe(this.#t(r(this.name,e),t),i=>{let a=o?ef(i):void 0;return a?.size===s.length?a:this.read(s,t)})}read(e,t){return pe(this.#t(Ee.selectMarks(this.name,e),t),ef)}lock(e,t){return pe(this.#t(this.#e.lockMarks(this.name,e),t),of)}send(e,t){return this.#t(e,t)}async assertNoTransaction(){let e=this.#e.rejectTransaction;if(e!==void 0)try{await this.#t(e,void 0)}catch(t){throw await this.assertDialect(t),await this.rejects(e)?new RangeError(tf,{cause:t}):t}}async assertDialect(e){let{probe:t,databases:r}=this.#e;if(await this.rejects(t))throw new TypeError(`the fence's dialect is '${this.dialectName}', but your database isn't ${r}. Correct the dialect option, or upgrade the database`,{cause:e})}async rejects(e){return await this.accepts(Ee.ping)&&!await this.accepts(e)}async accepts(e,t){try{return await this.#t(e,t),!0}catch{return!1}}};function nf(n){return new RangeError(`the transaction can't see the row that the fence has written to ${n}. If your transaction function selects a tenant's schema or role, add the schema to the table option, or select them inside your callback. Otherwise ${tf}`)}function ti(){return new TypeError("the fence got an unexpected result. Its query function must return the rows with their values unchanged, as rows, { rows } or [rows, \u2026]")}function Hd(n){let e=Array.isArray(n)?n[0]:Object(n).rows,t=Array.isArray(e)&&e.every(rf)?e:n;if(!Array.isArray(t))throw ti();return t}function rf(n){return typeof n=="object"&&n!==null&&!ArrayBuffer.isView(n)}function ef(n){return new Map(of(n).map(({name:e,entry:t})=>[e,t]))}function of(n){let e=Hd(n).map(pR);if(e.length>new Set(e.map(({name:t})=>t)).size)throw new Error("the fence's table has several rows for one lock. Empty it, and make the column name its primary key");return e}function pR(n){let e=Object.values(Object(n)).flatMap(i=>rf(i)?Object.values(i):i),t=Object(n),[r="",o="",s=""]=["name","entry","receipt"].map((i,a)=>hR((t.name===void 0?e[a]:t[i])??""));if(!mR.test(o)||!fR.test(s))throw ti();return{name:r,entry:o,receipt:s}}function hR(n){return n instanceof Uint8Array?new TextDecoder().decode(n):String(n)}var yR=1e3;function sf(n){return pe(Wd(n)?Promise.all(n):n,e=>(gR(e),e))}function Wd(n){return Array.isArray(n)&&n.some(se)}function gR(n){let e=[n];for(let t of e){if(typeof t!="object"||t===null)continue;if(kR(t))throw new TypeError("the callback of entry.transaction returned a query that may never have run, so the transaction was rolled back. Await each query inside the callback, and with Kysely, call its execute()");let r=yR-e.length;if(Array.isArray(t))e.push(...t.slice(0,r));else if(r>0&&Object.getPrototypeOf(t)===Object.prototype)for(let o of Object.keys(t).slice(0,r))e.push(Object.getOwnPropertyDescriptor(t,o)?.value)}}function kR(n){return se(n)?n.constructor?.name!=="Promise":"toOperationNode"in n&&"execute"in n}var bR=[1213,1020],wR=[1213,1020,1205,1290],RR=5e3;function cf(n,e,t){let{selectIfOpen:r,selectIfRolledBack:o}=Ze[n.dialectName];if(!r||!o)return vR(n,e,t);let s=(a,c)=>e.runCheck(()=>pe(n.send(a,c),d=>Hd(d).length>0)),i=(a,c)=>s(r(n.name,c),a);return{detectsEarlyEnd:n.dialectName==="postgres",start:(a,c)=>c(),isOpen:i,hasEndedBefore:async(a,c,d)=>!await Promise.try(i,c,d).catch(()=>!0),isRolledBack(a){let{promise:c,resolve:d}=Promise.withResolvers(),l=e.setWatchdog(()=>d(!1),RR);return Promise.try(s,o(n.name,a)).then(d,()=>d(!1)),c.finally(()=>l.cancel())}}}function df(n,e){return n.dialectName==="mysql"&&n.accepts(nn.savepoint,e)}function vR(n,e,{hasSavepoints:t,seal:r,endsWithCommit:o}){let s=t||r!==void 0,i=(d,l)=>e.runCheck(()=>n.accepts(d,l)),a=async d=>{let l=s?await i(nn.releaseSavepoint,d):!await i(nn.rejectTransaction,d);return l||await i(nn.unlockTables,d),l},c=d=>Promise.all([r?.(d),s&&d(nn.savepoint)]);return{detectsEarlyEnd:!0,async start(d,l){let[m,f]=await Promise.allSettled([e.runCheck(async()=>c(p=>n.send(p,d))),(async()=>l())()]);if(f.status==="rejected")throw f.reason;if(m.status==="rejected")throw m.reason;return f.value},isOpen:a,hasEndedBefore:async(d,l)=>!af(d,bR)&&!await a(l)&&i(Ee.ping,l),isRolledBack:(d,l,m)=>af(l,wR)&&o?.(m,l)===!0}}function af(n,e){return[...Lt(n)].some(t=>{let{errno:r,parent:o,meta:s,originalCode:i}=Object(t);return e.includes(Number(r??o?.errno??i??s?.driverAdapterError?.cause?.originalCode))})}var lf=1e4,uf=16,SR=3;async function Bd(n,e,t=new D){let[r,o]=[t.randomName(uf),t.randomName(uf)],s=!1,i=!1,a,c=(p,h)=>TR({table:n,tx:p,world:t},mf(o),h),d=(p,h)=>{throw p.has(r)?(a={tx:h,lateWrites:c(h,SR)},new Error("the fence is testing a rollback")):ti()},l=async(p,h)=>{(!p.has(r)||!await _R(n,h))&&d(p,h),await n.send(`${Ee.deleteMarks(n.name,[r])} RETURNING name`,h),i=!0},m=p=>{let h=pe(df(n,p),T=>(s=T,n.write(mf(r),p))),y=n.dialectName==="sqlite"&&se(h)?l:d,R=pe(hf(h,t),T=>y(T,p));return se(R)&&R.then(void 0,()=>{}),R},f;try{f=e(m),await f}catch(p){if(a===void 0)throw await pf(n,p);return await a.lateWrites,await c(a.tx,1),await ER(n,r,o),{isSynchronous:f===void 0,hasSavepoints:s}}if(i)return{isSynchronous:!1,hasSavepoints:s};throw ni()}async function _R(n,e){try{return await n.send("PRAGMA wal_checkpoint",e),!1}catch(t){return[...Lt(t)].some(r=>String(Object(r).message).includes("table is locked"))}}async function ff(n){try{for(let e of[Ze[n.dialectName].probe,Ee.selectNothing(n.name)])await n.send(e)}catch(e){throw await pf(n,e)}return{isSynchronous:!1,hasSavepoints:!1}}function mf(n){return{names:[n],token:0,holderId:"test",replaces:[]}}async function TR({table:n,tx:e,world:t},r,o){if(n.dialectName==="sqlite")return;let s=Ze[n.dialectName].upsert(n.name,r);for(let i=0;i<o;i++)await Promise.allSettled([hf(n.accepts(s,e),t)])}async function ER(n,e,t){let r=await n.read([e,t]);if(r.size!==0)throw await n.accepts(Ee.deleteMarks(n.name,[e,t])),new TypeError(r.has(e)?`a row that the fence wrote has survived a rollback. The fence's transaction function must start a new transaction, its query function must use the tx that it is given, and on MySQL ${n.name} must use InnoDB`:"a statement that was sent through tx after the rollback has committed, so a failed transaction could leave writes behind. Use your library's own fence, such as pgFence(pool), with a connection pool and the library's current version. With transactionFence, make tx refuse statements once its callback has finished")}function ni(){return new TypeError("the fence's transaction function must wait for its callback, and rethrow its error after the rollback")}async function pf(n,e){return await n.assertDialect(e),await n.rejects(Ee.selectNothing(n.name))?new Error(`the fence can't read its table ${n.name}. If it exists, check its columns and your permissions. Otherwise call fence.createTable(), or add it in a migration: ${Ee.createTable(n.name)}`,{cause:e}):e}function hf(n,e){return se(n)?new Promise((t,r)=>{let o=`the fence's first statement got no reply within ${lf} ms. Check that its query function uses the tx that it is given, instead of waiting for another connection`,s=e.setTimer(()=>r(new Error(o)),lf,{keepsAlive:!0});n.then(t,r).then(()=>s.cancel())}):n}var ri=class{#e;#t;#n={kind:"running"};#r=[];#o=!1;#s=!1;constructor(e,t){this.#e=e,this.#t=t}get isRunning(){return this.#n.kind==="running"}async run(e){try{await e((r,o,s)=>this.#i(r,o,s))}catch(r){return this.#l(r)}let t=this.#n;return t.kind==="returned"&&this.#r.length>0&&!this.#s?{kind:"committed",value:t.value}:t.kind==="rejected"?this.#l(ni()):(this.#s=!0,this.#l(ni()))}#i(e,t,r=o=>o()){let o=()=>pe(t?.(),i=>i??e),s=()=>r(()=>pe(this.#t(e),sf));return this.#n={kind:"running"},pe(this.#e.monitor.start(e,()=>this.#c(e)),i=>pe(this.#a(s,o,i),a=>this.#d(o,a,{tx:e,mark:i})))}#a(e,t,r){let{monitor:o}=this.#e;return o.detectsEarlyEnd?(async()=>e())().catch(async s=>{let i=await t();throw i!==qo&&await o.hasEndedBefore(s,i,r)&&(this.#s=!0),s}):e()}#c(e,t=0){let{table:r,holder:o,batches:s}=this.#e,i=s[t];return pe(r.lock(i,e),a=>{let c=new Map(a.map(({name:l,entry:m})=>[l,m])),d=i.find(({name:l,entry:m})=>c.get(l)!==m);if(d===void 0)return t+1<s.length?this.#c(e,t+1):a[0];throw this.#n={kind:"rejected",mark:d},Fe(o,d.resource)})}#d(e,t,r){this.#n={kind:"returned",value:t};let o=i=>{if(this.#s||=!i,this.#s)throw new Error("the transaction has already ended");if(this.#o)throw new Error("the fence's transaction function has already failed");this.#r.push(r)},s=pe(e(),i=>i===qo||this.#e.monitor.isOpen(i,r.mark));return se(s)?Promise.resolve(s).then(o,i=>{throw this.#n={kind:"returned",value:t,abortError:i},i}):o(s)}async#l(e){let t=this.#n;if(this.#o=!0,this.#s)return{kind:"unknown",error:CR(this.#e.holder,e)};let r=e;t.kind==="rejected"&&(r=await this.#u(t.mark).catch(o=>o)),t.kind==="returned"&&t.abortError===e&&(r=MR(e));for(let{mark:o,tx:s}of this.#r)if(!await this.#e.monitor.isRolledBack(o,e,s))return{kind:"unknown",error:r};return{kind:t.kind==="rejected"&&r instanceof we?"refused":"rolled-back",error:r}}async#u({resource:e,name:t,entry:r}){let{table:o,host:s,holder:i}=this.#e;if(s.hasRemovedLock(i.value))return Fe(i,e);let a=(await o.read([t])).get(t);if(a===r)return nf(o.name);let c=a===void 0?`its row in ${o.name} has been deleted`:void 0;return Fe(i,e,c)}};function CR({resources:n,token:e},t){let r=n.join(", "),o=`a fenced transaction for ${r} ended before its callback did, so a part of it may have committed. Don't commit or roll back through tx. On MySQL, don't catch a deadlock error, or send a statement that commits, such as TRUNCATE`;return new Xe({resource:r,token:e,highest:void 0,summary:o,cause:t})}function MR(n){let e=new Error(`the transaction ended before it could commit (${S(n)?n.message:n}). PostgreSQL aborts a transaction when a statement fails, even if your callback catches the error: use ON CONFLICT or a savepoint instead`,{cause:n}),{code:t}=Object(n);return t===void 0?e:Object.assign(e,{code:t})}import{AsyncResource as xR}from"node:async_hooks";import{createHash as AR}from"node:crypto";var OR=32,LR=4,oi=class{#e;#t;#n;#r=new WeakMap;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}async write(e){let{resources:t,handle:r}=e,o=r?.isNested===!0?this.#o(r):[],s=t.length>LR&&this.#n.allowsBatching(),i=[];for(let c of s?[t]:t.map(d=>[d]))i.push(await this.#a(e,c));if(!e.isHeld())throw Fe(e,t.join(", "),"you no longer hold the lock");let a=i.flat();for(let c of o)await this.#i(e,c,a);return r!==void 0&&this.#s(r,a),i}#o(e){let t=this.#r.get(e.held)??new Map;for(let r of t.keys())r.isHeld||t.delete(r);return[...t].filter(([r])=>r!==e).map(([,r])=>[...r.values()])}#s(e,t){let r=this.#r.get(e.held)??new Map,o=r.get(e)??new Map,s=t.map(({entry:i})=>i).join(" ");o.delete(s),o.set(s,{marks:t,context:new xR("tidelock")}),this.#r.set(e.held,r.set(e,o))}async#i(e,t,r){let o=new Map;for(let[s,i]of t.entries())for(let{entry:a}of i.marks)o.set(a,s);for(let[s,{context:i,marks:a}]of t.entries()){let c=a.filter(({name:f,entry:p})=>r.some(h=>h.name===f&&h.entry!==p));if(c.length===0)continue;let d=()=>this.#e.read(c.map(({name:f})=>f)),l=await this.#t.run({holder:e,resources:[]},()=>i.runInAsyncScope(d)),m=c.find(({name:f})=>(o.get(l.get(f))??-1)<s);if(m!==void 0)throw Fe(e,m.resource)}}async#a(e,t){let{token:r,value:o}=e,s=t.map(yf),i=yf(`${r} ${o}`).slice(0,OR),a=({entry:h})=>!h.startsWith(i),c=async h=>{let y=()=>this.#e.write({names:s,token:r,holderId:i,replaces:h}),R=await this.#t.run({holder:e,resources:t},y);return s.map((T,N)=>({resource:t[N],name:T,entry:R.get(T)??""}))},d=await c([]),l=d.filter(a);if(l.length===0)return d;if(this.#n.hasRemovedLock(o)||!await e.confirm())throw Fe(e,l[0].resource);let m=await c(l.map(({entry:h})=>h)),f=m.find(a);if(f!==void 0)throw Fe(e,f.resource);let p=l.find(({entry:h})=>h!=="");return p!==void 0&&PR(this.#e.name,p.resource),m}};function PR(n,e){ge("TIDELOCK_FENCE",`The fence has replaced a token in ${n} that came from another Redis or lock prefix. That is expected in a failover, and after you copy a database or move your locks. If both are still in use, their locks don't exclude each other, and transactions will often fail with StaleToken: give all processes the same Redis and prefix.`,`The first such lock was ${e}.`)}function yf(n){return AR("sha256").update(n).digest("hex")}var si=250,Ud=8,IR=2,ii=class{#e;#t;#n;constructor(e,t){this.#e=e,this.#t=t,this.#n=Hs(t,()=>new Map)}async run(e,t){let r=this.#n();for(;e.resources.some(s=>NR(r.get(s)));)if(await A(this.#e,si),gf(e.holder))throw kf(e.holder);let o=t();return se(o)?this.#r(e,o,r):o}#r(e,t,r){let{holder:o}=e;return qR(r,e),new Promise((s,i)=>{let a=0,c=()=>{++a===Ud&&DR(this.#t,o);let l=gf(o);l&&i(kf(o)),(!l||a<Ud)&&(d=this.#t.setWatchdog(c,si))},d=this.#t.setWatchdog(c,si);t.then(s,i).then(()=>{d.cancel(),FR(r,e)})})}};function NR(n=[]){return[...n].filter(({holder:e})=>!e.isHeld()).length>=IR}function qR(n,e){if(!ct())for(let t of e.resources)n.set(t,(n.get(t)??new Set).add(e))}function FR(n,e){for(let t of e.resources){let r=n.get(t);r?.delete(e),r?.size===0&&n.delete(t)}}function gf(n){return n.isAborted?.()??!n.isHeld()}function kf(n){return Fe(n,n.resources.join(", "),"the lock was lost or given up while enter was waiting for the database")}function DR(n,{resources:e}){n.warnOnce("TIDELOCK_FENCE",`The fence has waited ${Ud*si/1e3} s for the database to let a holder enter. Redis is not the cause: an earlier holder's transaction may still be open, or your connection pool may be exhausted. Keep slow work outside transactions, and let the database end idle ones.`,`The first such lock was ${e.join(", ")}.`)}var bf=new xe,H=class{#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,t=new D){let{transaction:r}=e;this.#e=e,this.#t=He(t),this.#n=new ei(e),this.#o=new ii(t,this.#t),this.#s=new oi(this.#n,this.#o,this.#t),this.#r=(o,s)=>r(o,s)}get adapter(){return this.#e}createTable(){return this.#n.create()}async using(e,t,...r){if(typeof e?.[_o]!="function")throw new TypeError("the first argument of fence.using must be a Redlock from tidelock/redlock. With other locks, call fence.enter(lock)");let o=hr("the callback of fence.using",r.pop());if(r.length>1||Yt(r[0]))throw new TypeError("fence.using takes its options in one object, such as { ttlMs: 5_000, retries: 3 }");let s=Bs();return e[_o](i=>{let{retries:a,lockOptions:c}=Zm(i.ttlMs,r[0]);return vm(i,{retries:a,signal:c.signal,hold:d=>e.using(t,c,d),enter:(d,l)=>this.#c(d,{owner:l,callers:s}),work:o})})}async enter(e){return(await this.#c(e,{callers:Bs()})).entry}async#c(e,t){let r=Gm(e);this.#m(r);let o=await this.#o.run({holder:r,resources:[]},()=>this.#l()),s=await this.#s.write(r),i=cf(this.#n,this.#t,{...this.#e,...o});return{entry:{transaction:async(c,d)=>{hr("a transaction's callback",c),this.#m(r);let l=o.isSynchronous?p=>HR(c,p):c,m=new ri({table:this.#n,host:this.#t,monitor:i,holder:r,batches:s},l),f=()=>m.run(p=>this.#r(p,d));return kr.record(()=>bf.run({fence:this,holder:r,transaction:m},f),t)}},confirm:()=>this.#d(r,s)}}async#d(e,t){let r=t.flat(),o=()=>this.#n.read(r.map(({name:a})=>a)),s=await this.#o.run({holder:e,resources:[]},o),i=r.find(({name:a,entry:c})=>s.get(a)!==c);if(i!==void 0)throw Fe(e,i.resource)}async#l(){return await this.#n.assertNoTransaction(),this.#i??=await this.#t.runCheck(()=>this.#u()),this.#i}#u(){return this.#e.sharesConnection?ff(this.#n):ct()?Bd(this.#n,this.#r):(this.#a??=Bd(this.#n,this.#r).finally(()=>{this.#a=void 0}),this.#a)}#m({resources:e}){for(let{fence:t,holder:r,transaction:o}of bf.enclosing()){let s=r.resources.find(i=>e.includes(i));if(t===this&&o.isRunning&&s!==void 0)throw new RangeError(`this call is inside a fenced transaction for ${s}, and would wait for it forever: use that transaction's tx instead`)}}};function VR(n){return new H(Jm(n))}function HR(n,e){let t="your driver's transactions are synchronous, so the callback must not be async or return a promise or an array of queries";if(Object.prototype.toString.call(n)==="[object AsyncFunction]")throw new TypeError(t);let r=n(e);if(se(r)||Wd(r))throw new TypeError(t);return r}var WR=["read uncommitted","read committed","repeatable read","serializable"];function Ge(n,e,t=[]){return Te(e,["table",...t],{ownerName:n,aliases:{tableName:"table"}}),{table:Zs(e?.table??Fo)}}function Ke(n,e,t=[]){let{table:r}=Ge(n,e,["dialect",...t]);return{table:r,dialect:xt("dialect",e?.dialect,Object.keys(Ze))}}function ft(n){Te(n,["isolationLevel"],{ownerName:"entry.transaction"});let e=n?.isolationLevel;return e===void 0?void 0:xt("isolationLevel",e,WR)}function ai(n,e){if(e!==void 0)throw new TypeError(`the transactions of ${n} take no options`)}function Gd(n,e){return e.every(t=>typeof Object(n)[t]=="function")}function K(n,e,t){if(!Gd(n,e))throw new TypeError(t);return n}function BR(n,e){let t=K(n,["prepare","transaction"],"betterSqlite3Fence needs a Database of better-sqlite3");return new H({...Ge("betterSqlite3Fence",e),dialect:"sqlite",query(r){let o=t.prepare(r);return o.reader?o.all():o.run()},transaction(r,o){return ai("betterSqlite3Fence",o),t.transaction(r)(t)}})}var et=class{#e=new Set;#t=!0;get isOpen(){return this.#t}admit(e){if(!this.#t)return Promise.reject(pt());let t=e();return se(t)?this.#r(Promise.resolve(t)):t}async stop(e){if(this.#t)return await this.#n(),e}async closeAfter(e){try{await e()}catch(t){throw await this.#n(),t}for(let t of await this.#n())if(t.status==="rejected")throw t.reason}#n(){return this.#t=!1,Promise.allSettled(this.#e)}#r(e){return this.#e.add(e),e.finally(()=>this.#e.delete(e))}};function pt(){return new Error("this statement wasn't sent, because its fenced transaction has ended. Await every statement inside the callback of entry.transaction")}var UR=["BEGIN","SELECT","INSERT","UPDATE","DELETE","MERGE","SET"];function xr(n){return typeof Object(n).totalCount=="number"}function ci(n){let{pool:e,getConnection:t}=Object(n);return typeof t=="function"&&typeof e?.getConnection=="function"}async function Ar({gate:n,client:e,send:t,isIntact:r,end:o},s,i){let a={query:t,execute:t},c=async()=>{let d=await n.stop(a);return r()?qo:d};try{await n.closeAfter(async()=>i(await s(e),c))}catch(d){throw await Promise.allSettled([o("ROLLBACK")]),d}await o("COMMIT")}function wf(n){return n.query("COMMIT")}async function di(n,e=wf){let t=await n.connect(),r=new et,o=!0,s=()=>{o=!1};t.on("error",s);let i=(...a)=>GR(t.query(...a),s);return{gate:r,client:{query(...a){let c=r.admit(()=>i(...a)),d=a.at(-1);return r.isOpen||typeof d!="function"?c:c.catch(l=>d(l))}},send:i,isIntact:()=>o,async end(a){try{await(a==="COMMIT"?e({query:i}):i(a))}catch(c){throw t.release(!0),c}t.off("error",s),t.release(!1)}}}function GR(n,e){let t=r=>{[r].flat().every(o=>UR.includes(Object(o).command))||e()};return se(n)?n.then(t,e):e(),n}async function li(n,e,t=wf){let r=await n.getConnection(),o=new et;return{gate:o,client:{query:(...i)=>o.admit(()=>r.query(...i)),execute:(...i)=>o.admit(()=>r.execute(...i)),get connection(){if(!o.isOpen)throw pt();return r.connection}},send:(...i)=>r.query(...i),isIntact:()=>!1,async end(i){let a=!1,c=()=>e.lift(l=>r.query(l)),d=async(...l)=>{let[m,f]=await Promise.all([r.query(...l),c()]);return a=f,m};try{i==="ROLLBACK"?(await r.query(i),a=await c()):await t({query:d})}finally{a?r.release():r.destroy()}}}}var Oe=class{#e=He();#t;apply=async e=>{if(this.#t!==void 0)return void await e(Kd(this.#t));try{await e(Kd("transaction_read_only")),this.#t="transaction_read_only"}catch{await e(Kd("tx_read_only")),this.#t="tx_read_only"}};async lift(e){let t=this.#t===void 0?["SET SESSION TRANSACTION READ WRITE","SET autocommit = 1"]:[`SET SESSION autocommit = 1, SESSION ${this.#t} = 0`];try{for(let r of t)await this.#e.runCheck(async()=>e(r));return!0}catch{return!1}}};function Kd(n){return`SET SESSION autocommit = 0, SESSION ${n} = 1`}var Rf="drizzleFence needs the result of drizzle(), not a transaction";function KR(n,e){let t=Ke("drizzleFence",e),r=K(n,["transaction"],Rf);if(r.$client===void 0)throw new TypeError(Rf);let o=t.dialect==="sqlite";return K(n,[o?"all":"execute"],`the fence's dialect is '${t.dialect}', but this Drizzle uses another one`),new H({...t,query:(s,i=r)=>o?i.all(s):i.execute(s),execute:s=>o?r.run(s):r.execute(s),...$R(r,t)})}function $R(n,{dialect:e}){let t=n.session.client,r=s=>async(i,a)=>Ar(await s(),c=>QR(n.session,c,a),i);if(e==="postgres"&&xr(t))return{transaction:r(()=>di(t,s=>vf(n,s)))};if(e!=="mysql")return{transaction:(s,i)=>n.transaction(s,i)};if(!ci(t))throw new TypeError("with the dialect 'mysql', drizzleFence needs a Drizzle on a pool of mysql2. Otherwise it can't stop the writes that follow a deadlock");let o=new Oe;return{seal:o.apply,endsWithCommit:()=>!0,transaction:r(()=>li(t,o,s=>vf(n,s)))}}function QR(n,e,t){return new Promise((r,o)=>{Sf(n,e).transaction(s=>new Promise(()=>r(s)),t).catch(o)})}function vf(n,e){return Object.create(n.$primary??n,{session:{value:Sf(n.session,e)}}).execute("commit")}function Sf(n,e){return Object.assign(Object.create(n),{client:e})}async function ui(n){n.destroy===void 0?await Promise.allSettled([n.end()]):n.destroy()}var _f="knexFence needs the result of knex(), not a transaction";function jR(n,e){let t=Ke("knexFence",e),r=K(n,["raw","transaction"],_f);if(r.isTransaction)throw new TypeError(_f);let o=t.dialect==="mysql"?new Oe:void 0;return new H({...t,...o&&{seal:o.apply},endsWithCommit:()=>!0,query:(s,i=r)=>Tf(i.raw(s)),transaction(s,i){if(i?.connection!==void 0)throw new TypeError("a fenced transaction takes its own connection from Knex's pool: remove the option connection");return t.dialect==="sqlite"?r.transaction(s,i):YR({knex:r,seal:o,config:i},s)}})}function Tf(n){return n.client=Object.create(n.client,{postProcessResponse:{value:e=>e}}),n}async function YR({knex:n,seal:e,config:t},r){let o=await n.client.acquireConnection(),s,i,a=l=>Tf(n.raw(l).connection(o)),c=l=>{let{commit:m,rollback:f}=l,p=!1,h=y=>(p&&(i._completed=!1),p=!1,y());return l.commit=y=>h(()=>m(y)),l.rollback=y=>s??=h(()=>f(y)),r(l,()=>{if(!i._completed)return p=!0,i._completed=!0,{raw:a}})},d=!0;try{i=n.transaction(c,{...t,connection:o}),await i}catch(l){throw d=await s!==void 0,l}finally{d&&await(e?.lift(a)??!0)||(await ui(o),o.__knex__disposed??="a fenced transaction couldn't be ended"),delete o.__knexTxId,await n.client.releaseConnection(o)}}var Ef="kyselyFence needs a Kysely, not a transaction";function XR(n,e){let t=Ke("kyselyFence",e,["pool"]),r=K(n,["executeQuery","transaction","connection"],Ef);if(r.isTransaction)throw new TypeError(Ef);e.pool!==void 0&&ZR(e.pool);let o=t.dialect==="mysql"?new Oe:void 0;return new H({...t,...o&&{seal:o.apply},endsWithCommit:(s,i)=>Object(i).sql==="commit",query:(s,i=r)=>xf(i,s),transaction(s,i){let a=ft(i),c=d=>a===void 0?d.transaction():d.transaction().setIsolationLevel(a);return o===void 0?c(r).execute(s):r.connection().execute(d=>zR({connection:d,builder:c(d),seal:o},s))}})}function xf(n,e){let r={sql:e,parameters:[],query:{kind:"RawNode",sqlFragments:[e],parameters:[]},queryId:{queryId:e}};return(n.withoutPlugins?.()??n).executeQuery(r)}async function zR({connection:n,builder:e,seal:t},r){let o=i=>xf(n,i),s=!0;try{await e.execute(i=>JR(i,r))}catch(i){throw s=(await Promise.allSettled([o("ROLLBACK")]))[0].status==="fulfilled",i}finally{(!s||!await t.lift(o))&&await Promise.allSettled([o("KILL CONNECTION_ID()"),o("SELECT 1")])}}async function JR(n,e){let t,r=async o=>{let{executeQuery:s}=o;return t=()=>Object.assign(o,{executeQuery:s}),o.executeQuery=async(i,a)=>{if(i.sql!=="commit")throw pt();return t?.(),o.executeQuery(i,a)},{executeQuery:s.bind(o)}};try{let o=async()=>n.getExecutor().provideConnection(r);await e(n,()=>o().catch(()=>{}))}catch(o){throw t?.(),o}}function ZR(n){let e="the option pool of kyselyFence must be a Pool of pg",t=K(n,["on","off"],e);if(!xr(n))throw new TypeError(e);t.off("acquire",Cf),t.on("acquire",Cf)}function Cf(n){n.off("error",Mf),n.on("error",Mf)}function Mf(){}function ev(n,e){if(!ci(n))throw new TypeError("mysql2Fence needs a pool of mysql2/promise, or the result of pool.promise()");let t=new Oe;return new H({...Ge("mysql2Fence",e),dialect:"mysql",seal:t.apply,endsWithCommit:()=>!0,query:(r,o=n)=>o.query({sql:r,rowsAsArray:!1,nestTables:!1}),async transaction(r,o){let s=ft(o),i=async a=>(s!==void 0&&await a.query(`SET TRANSACTION ISOLATION LEVEL ${s}`),await a.query("BEGIN"),a);await Ar(await li(n,t),i,r)}})}function tv(n,e){if(!xr(n))throw new TypeError("pgFence needs a Pool of pg, because a Client can only run one transaction at a time");let t=He();return new H({...Ge("pgFence",e),dialect:"postgres",query:(r,o=n)=>o.query(r),async transaction(r,o){let s=ft(o),i=async a=>{let c=s===void 0?"BEGIN":`BEGIN ISOLATION LEVEL ${s}`;return t.allowsBatching()?nv(a,c):(await a.query(c),a)};await Ar(await di(n),i,r)}})}function nv(n,e){let t=!0;return{query(...r){return t?(t=!1,n.query(`${e}; ${r[0]}`).then(o=>[o].flat().at(-1))):n.query(...r)}}}function rv(n,e){let t=K(n,["query","transaction"],"pgliteFence needs a PGlite, not a transaction");return new H({...Ge("pgliteFence",e),dialect:"postgres",query:(r,o=t)=>o.query(r),transaction(r,o){return ai("pgliteFence",o),t.transaction(s=>ov(s,r))}})}function ov(n,e){let t=new et,r={query:n.query.bind(n)};for(let o of["query","sql","exec","rollback"]){let s=Reflect.get(n,o);Reflect.set(n,o,(...i)=>t.admit(()=>s.apply(n,i)))}return e(n,()=>t.stop(r))}function sv(n,e){let t=K(n,["unsafe","begin","end"],"postgresJsFence needs the result of postgres(), not a transaction");return Af(t,Ge("postgresJsFence",e))}function iv(n,e){let t="bunSqlFence needs Bun's SQL client for PostgreSQL, not a transaction or a reserved connection",r=K(n,["unsafe","begin"],t);if(r.options?.adapter!=="postgres"||"savepoint"in r||"release"in r)throw new TypeError(t);return Af(r,Ge("bunSqlFence",e))}function Af(n,e){return new H({...e,dialect:"postgres",query(t,r=n){let o=r.unsafe(t);return o.transform?.(!1)??o},transaction(t,r){let o=ft(r);return n.begin(o===void 0?"":`isolation level ${o}`,t)}})}function Of(n,e){let r=K(n,["query","transaction","runtime"],"prismaFence needs a client of Prisma 7 or 8, not a transaction");if(e.dialect!=="postgres")throw new TypeError("with Prisma 8, prismaFence only supports the dialect 'postgres'");return{...e,query:(o,s=r)=>s.query(r.raw.sql([o]).affectedCount().build()),transaction:(o,s)=>r.transaction(i=>o(i),s)}}var av=2**31-1,Lf="P2028",mi=class{#e;#t=new et;#n;#r=Promise.resolve();#o=!1;#s;constructor(e){this.#e=e}run(e,t){let{client:r}=this.#e,{adapter:o,transactionOptions:s}=r._engineConfig??{},i=o&&(t?.timeout??s?.timeout),a=l=>i?this.#i(l,i):l(),c=()=>this.#t.stop({$queryRawUnsafe:l=>this.#m(l)}),d=async l=>{if(this.#n=l,await this.#t.closeAfter(()=>e(l,c,a)),this.#o)throw pt()};return r.$extends({query:{$allOperations:l=>this.#c(l)}}).$transaction(d,i?{...t,timeout:av}:t).catch(l=>this.#a(l))}#i(e,t){let{promise:r,reject:o}=Promise.withResolvers(),s=this.#e.world.setTimer(()=>o(this.#s=cv(t)),t);return Promise.race([Promise.try(e),r]).finally(()=>s.cancel())}async#a(e){let t=this.#s;if(t===void 0||e!==t)throw e;let r=Object(await this.#m(Ee.ping).catch(o=>o));throw r.code===Lf?Object.assign(r,{message:t.message}):t}async#c(e){if(e.__internalParams?.transaction?.kind==="batch")throw dv();let{isMysql:t,senders:r}=this.#e,o=async()=>e.query(e.args),[s]=r.enclosing();return s==="check"?o():t?this.#t.admit(()=>this.#d(s==="fence"?o:()=>this.#l(e))):this.#t.admit(o)}#d(e){let t=this.#r.then(e);return this.#r=Promise.allSettled([t]),t}async#l({model:e,args:t,query:r}){if(this.#o)throw pt();let[o]=await Promise.allSettled([r(t)]);if((e===void 0||o.status==="rejected")&&(this.#o=await this.#u()),o.status==="rejected")throw o.reason;return o.value}async#u(){let[e]=await Promise.allSettled([this.#e.host.runCheck(()=>this.#m(nn.rejectTransaction))]);return e.status==="fulfilled"}#m(e){return this.#e.senders.run("check",async()=>this.#n?.$queryRawUnsafe(e))}};function cv(n){let e=`the transaction was rolled back after its timeout of ${n} ms. Do less work in it, or pass a larger timeout to entry.transaction`;return Object.assign(new Error(e),{code:Lf})}function dv(){return new TypeError("a client extension has moved this query into its own $transaction([\u2026]), as Prisma's recipe for row-level security does, so the fence cannot protect it. Give prismaFence a client without that extension, and call set_config through tx at the start of your callback")}function lv(n,e){let t=Ke("prismaFence",e);if(!Gd(n,["$queryRawUnsafe"]))return new H(Of(n,t));let r=K(n,["$queryRawUnsafe","$transaction","$extends","$connect"],"prismaFence needs a PrismaClient, not a transaction");uv(r);let o=new xe,s={client:r,senders:o,isMysql:t.dialect==="mysql",world:new D,host:He()};return new H({...t,sharesConnection:t.dialect==="sqlite",endsWithCommit:()=>r._extensions!==void 0&&!r._extensions.getAllClientExtensions()?.$transaction,query:(i,a)=>a===void 0||!s.isMysql?(a??r).$queryRawUnsafe(i):o.run("fence",async()=>a.$queryRawUnsafe(i)),transaction:(i,a)=>new mi(s).run(i,a)})}function uv(n){let{query_timeout:e,connectionString:t=""}=n._engineConfig?.adapter?.config??{},r=new URLSearchParams(t.split("?")[1]);if(Number(r.get("query_timeout")??e)>0)throw new TypeError("prismaFence can't be used with pg's query_timeout, because the connection's next user would commit a transaction that has timed out. Set statement_timeout instead")}var Pf={type:"RAW",plain:!1,nest:!1};function mv(n,e){let t=Ke("sequelizeFence",e),r=K(n,["query","transaction","getDialect"],"sequelizeFence needs a Sequelize"),o=t.dialect==="mysql"?new Oe:void 0;return new H({...t,...o&&{seal:o.apply},endsWithCommit:s=>s._afterCommitHooks?.length===0&&!r.hasHook("afterQuery"),sharesConnection:t.dialect==="sqlite",query:(s,i)=>r.query(s,{...Pf,transaction:i}),async transaction(s,i={}){if(i.transaction)throw new TypeError("a fenced transaction can't be a savepoint of another one: remove the option transaction");let a,c=async d=>{K(d,["cleanup","forceCleanup"],"sequelizeFence needs Sequelize 6");let l=d.cleanup.bind(d);o!==void 0&&(d.cleanup=()=>{a??=pv({db:r,tx:d,seal:o},l)});try{await s(d,()=>fv(d))}finally{fi(d)}};await r.transaction(i,c).finally(()=>a)}})}var $d="commit or rollback";function fv(n){if(!n.finished){n.finished=$d,fi(n);for(let e of["commit","rollback"]){let t=n[e].bind(n);n[e]=()=>(n.finished===$d&&(n.finished=void 0),t())}return Object.create(n,{finished:{get:()=>n.finished===$d?void 0:n.finished}})}}async function pv({db:n,tx:e,seal:t},r){fi(e),await t.lift(o=>n.query(o,{...Pf,transaction:e,completesTransaction:!0}))?r():await Promise.allSettled([e.forceCleanup()])}function fi(n){n.savepoints.push=()=>{throw pt()};for(let e of n.savepoints)e.finished??="rollback",fi(e)}function hv(n,e){let t=Ke("typeormFence",e),r=K(n,["createQueryRunner","transaction"],"typeormFence needs a DataSource, not an EntityManager"),o=t.dialect==="mysql"?new Oe:void 0,s=new xe;return new H({...t,...o&&{seal:o.apply},endsWithCommit:()=>r.subscribers?.length===0,sharesConnection:t.dialect==="sqlite",query:(i,a=r.manager)=>a.query(i),transaction(i,a){let c=yv(a);return t.dialect!=="sqlite"?new Qd(r.createQueryRunner(),s,o).run(c,i):c===void 0?r.transaction(i):r.transaction(c,i)}})}function yv(n){let e=n?.isolationLevel,t=typeof e=="string"?{...n,isolationLevel:e.toLowerCase()}:n;return ft(t)?.toUpperCase()}var Qd=class{#e;#t;#n;#r;#o=new et;#s;constructor(e,t,r){this.#e=e,this.#t=e.query.bind(e),this.#n=t,this.#r=r,e.query=(...o)=>this.#i(o)}async run(e,t){let r=this.#e;try{if(await this.#o.closeAfter(async()=>{await r.startTransaction(e),await t(r.manager,()=>this.#o.stop({query:this.#t}))}),await this.#n.run(this,()=>r.commitTransaction()),r.isTransactionActive)throw new Error("the callback of entry.transaction returned while a nested transaction was still open")}catch(o){throw await Promise.allSettled([this.#n.run(this,()=>r.rollbackTransaction())]),o}finally{(r.isTransactionActive||!await this.#a())&&await Promise.allSettled([r.connect().then(ui)]),await r.release()}}async#i(e){return this.#n.enclosing().includes(this)?(this.#e.isTransactionActive||await this.#a(),this.#t(...e)):this.#o.admit(()=>this.#t(...e))}async#a(){return this.#s??=this.#r?.lift(async e=>gv(await this.#e.connect(),e)),this.#s??!0}};function gv(n,e){let t=n;return new Promise((r,o)=>t.query(e,s=>s?o(s):r(void 0)))}async function If(n,e){let t=Po(n);return t?.kind!=="exclusive"||e.hasRemovedLock(t.value)?!1:e.runCheck(()=>t.confirm()).catch(()=>!1)}function pi(n){if("slot"in n&&n.slot!==void 0&&Po(n)!==void 0)throw new TypeError("A semaphore's permit can't enter a fence. Two permits can have the same token, so the fence would let both holders write. Take an exclusive lock. If each permit has its own data, pass { resources, token } with lock.slot in the name or the row.")}var jd=class{#e=new Map;enter(e){jt(e),pi(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new we({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){jt(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new we({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var Yd={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release",pause:"tidelock:redlock:pause",resume:"tidelock:redlock:resume"};var Nf="tidelock",kv=2,Do=1e3,bv=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function wv(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(Nf),t=n.metrics.getMeter(Nf),r=t.createUpDownCounter("redlock.waiting",{description:"Calls waiting for a lock",unit:"{call}"}),o=s=>(r.add(1),s().finally(()=>r.add(-1)));return{span:(s,i)=>e.startActiveSpan(`redlock ${s.operation}`,{attributes:{"redlock.resources":s.resources.join(" ")}},a=>Rv(a,s,s.operation==="acquire"?()=>o(i):i)),record:vv(t)}}async function Rv(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=S(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:kv,message:o.message}),r}finally{n.end()}}function vv(n){let e=(h,y)=>n.createCounter(`redlock.${h}`,{description:y,unit:"{count}"}),t=(h,y)=>n.createHistogram(`redlock.${h}.duration`,{description:y,unit:"s",advice:{explicitBucketBoundaries:[...bv]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),c=e("releases","Locks released"),d=e("pauses","Grace periods and outages that held up lock calls"),l=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),m=t("acquire","Time spent waiting for a lock"),f=t("hold","Time for which a lock was held"),p=t("pause","Time for which lock calls were held up");return h=>{switch(h.kind){case"pause":return d.add(1);case"resume":return p.record(h.pausedMs/Do);case"round":return r.add(1,{"redlock.outcome":h.outcome});case"grant":return o.add(1),l.add(1),m.record(h.waitedMs/Do,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":h.reason}),m.record(h.waitedMs/Do,{"redlock.outcome":h.reason});case"extension":return i.add(1,{"redlock.outcome":h.outcome});case"loss":return a.add(1,{"redlock.outcome":h.reason}),l.add(-1),f.record(h.heldMs/Do,{"redlock.outcome":h.reason});case"release":return h.hadEnded||(l.add(-1),f.record(h.heldMs/Do,{"redlock.outcome":"released"})),c.add(1,{"redlock.was_held":h.wasHeld})}}}function Vo(n){return typeof n?.isOnOldMaster=="boolean"}function hi(n){return Vo(Object(n))?n.engine:n}var Sv={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no","io-threads":"1"};function ht(n){return{syncedRun:()=>zd(n),info:()=>Xd(n)}}async function Xd(n){let e=await n(["INFO"]);if(e===void 0)return"";if(!/^\w+:.*\r?\n/m.test(String(e)))throw new be;return String(e)}async function zd(n){try{let[e,...t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"]),n(["CONFIG","GET","io-threads"])]);return _v(new Map(t.flatMap(o=>[...Jd(o)])))?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function _v(n){return Object.entries(Sv).every(([e,t])=>n.get(e)===t)}function Jd(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}import{errorMonitor as Ev}from"node:events";var Or=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};function w(n,e){return typeof n?.[e]=="function"}var Zd=Symbol.for("tidelock.listener-callbacks");function $(n,e,t){let r=Tv(n,e).find(i=>Zd in i)?.[Zd];if(r!==void 0){r.push(t);return}let o=[t],s=i=>{for(let a of[...o])a(i)};n.on(e,Object.assign(s,{[Zd]:o}))}function Tv(n,e){let t=n.listeners?.(e);return Array.isArray(t)?t:[]}var Cv=["close","reconnecting","-node","node-reconnecting","client-error"],Mv=["ready","+node","refresh","node-ready","topology-change"],xv=["connect","node-connect"],Av=["end","disconnect"],qf=["failover","fallback","member-ready"],el=class{lastError;borrowedClient;readyListeners=new Or;reconnectListeners=new Or;endListeners=new Or;#e=new WeakSet;#t=!1;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}noteReady(){this.lastError=void 0,this.readyListeners.callAll()}noteReply(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}listenTo(e,{findCloseError:t,listNodes:r}){$(e,Ev,o=>{this.lastError=S(o)?Qu(Df(o)):new Error(String(o))}),$(e,"close",()=>{let o=t?.();S(o)&&(this.lastError=Df(o))}),$(e,"ready",()=>this.noteReady());for(let o of Av)$(e,o,()=>this.endListeners.callAll());for(let o of[e,...r?.()??[]])this.watchReconnects(o);$(e,"+node",o=>w(o,"on")&&this.watchReconnects(o))}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e),this.#t&&dt(()=>this.#i()),$(e,"topology-change",t=>Object(t).type==="MASTER_CHANGE"&&this.#s());for(let t of[...Cv,...qf])$(e,t,()=>this.#s());for(let t of xv)$(e,t,()=>{this.#n=this.#t});for(let t of[...Mv,...qf])$(e,t,()=>this.#i())}}#s(){this.#t||this.noteDisconnect(),this.#t=!0}#i(){this.#t&&(this.#t=!1,this.#n=!1,this.reconnectListeners.callAll())}},Ff=new WeakMap;function Se(n,e={}){let{identity:t=n}=e,r=Ff.get(t);return r!==void 0||(r=new el,w(n,"on")&&r.listenTo(n,e),Ff.set(t,r)),r}function Df(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&S(t)?t:n}var Ov=1024,Lv=["close","reconnecting","end"],yi=new WeakMap,Vf=new WeakMap;function Le(n,e=n){let t=Vf.get(e);if(t!==void 0)return t;let r=n;if(w(n,"on"))for(let o of Lv)$(r,o,()=>on(e));return on(e)}function on(n){let e={};return Vf.set(n,e),e}function Hf(n,e){let t=yi.get(n);return t?.has(e)?!1:(t===void 0||t.size>=Ov?yi.set(n,new Set([e])):t.add(e),!0)}function Wf(n,e){yi.get(n)?.delete(e)}function Bf(n){yi.delete(n)}var Wn="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",Pv=n=>n;function sn(n,e,{keys:t,args:r}){return Pv([n,e,String(t.length),...t,...r])}function tt(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError(Wn);return n(sn(t,r,o))}}}function Ho(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(Ho):n}var Iv=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,Nv={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function Lr(n){return"onconnect"in Object(n)&&"send"in Object(n)}function tl(n){return([e="",...t])=>n.send(e,t)}function Uf(n){let e=!1;return tt(tl(n),()=>(e&&!n.connected&&on(n),e=n.connected,Le(n)))}function gi(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function Pr(n){return"invokeScriptWithRoute"in n}function Bn(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw S(r)&&(r.message=r.message.replace(Iv,(o,s="",i=s.toUpperCase())=>`${Nv[s]??i} `)),r})}function nl(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(nl)):n}function ki(n){let[e,t]=[Bn(n),Bn(n,{decoder:0})];return{send:(r,o,s)=>{let i=sn(r,o,s);return s.wantsBuffers?t(i).then(Ho):e(i)},connectionFor:()=>Le(n),hidesResends:Pr(n)}}var qt=class{#e;#t=Number.NEGATIVE_INFINITY;constructor(e=5e3){this.#e=e}tryStart(e){return Math.abs(e-this.#t)<this.#e?!1:(this.#t=e,!0)}reset(){this.#t=Number.NEGATIVE_INFINITY}};var qv=100,Fv=2e3,Gf=new WeakMap;function yt(n,e){let t=Gf.get(n)??new rl(n);Gf.set(n,t);let r={source:e};return{subscribe:(o,s,i=()=>{},a=new D)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var rl=class{#e=new Map;#t=new Map;dropConnections=()=>{for(let{close:e}of[...this.#e.values()])e()};constructor(e){e.reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await t.source.resolveChannelName(e),a=t.source.serverOfChannel(i),c=this.#e.get(a)??this.#n(a,d=>t.source.open(i,d),s);return new Promise((d,l)=>{let m=R=>l(Kf(R)),f={owner:t,onMessage:r,onLost:m,refuse:m},p=Vv(c,i,f),h=()=>{let{listeners:R}=p;R.delete(f)&&R.size===0&&$f(c,i,p)},y=()=>{c.hasWorked=!0,this.#t.delete(a),f.onLost=()=>o(),d(h)};p.whenSubscribed.then(y,l)})}close(e){for(let t of[...this.#e.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i)&&i.refuse();s.size===0&&$f(t,r,o)}t.channels.size===0&&t.close()}}#n(e,t,r){let o=this.#t.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=f=>{if(!i.signal.aborted){this.#e.delete(e),i.abort();for(let{listeners:p}of s.values())Dv(p,f)}},c=f=>{if(!i.signal.aborted&&this.#e.get(e)?.hasWorked!==!0){let p=Math.min(o===void 0?qv:2*o.backoffMs,Fv);this.#t.set(e,{error:Kf(f),atMs:r.monotonicMs(),backoffMs:p})}a(f)},d=(f,p)=>{for(let h of s.get(f)?.listeners??[])h.onMessage(p)},l=t({signal:i.signal,onMessage:d,onLost:c}),m={channels:s,pendingUnsubscribes:new Map,whenOpen:l,hasWorked:!1,close:a};return i.signal.aborted||this.#e.set(e,m),l.catch(c),m}};function Kf(n){return n instanceof Error?n:new Error("the connection was lost")}function Dv(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function Vv(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>Qf(n,e,i)),i}function $f(n,e,t){if(!Qf(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function Qf({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function Pe(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function Wo(n){let e,t=async r=>(await n(r)).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function bi(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var Hv=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,ol=new WeakSet,gt=class{script;keys;args;wantsBuffers;mayHaveRun=!1;createRetryArgs;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?ol.add(e):ol.delete(e),this.args=this.createRetryArgs?.()??this.args,this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&Hf(e,this.script.sha1)&&!(this.#e&&ol.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!S(e)?!1:(this.#n?Hv.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&Bf(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&Wf(this.#t,this.script.sha1)}};function re(n){return(e,t,r)=>new gt(e,t,r).run(n)}function Un(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=Gn(n);return e===void 0||e===""?Number.NaN:Number(e)}function Gn(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function Ir(n){return e=>e(n)}var Wv="1",Bv="0";function an({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,c,d,{timeoutMs:l,signal:m})=>(o||e(()=>{r++}),o=!0,n(async f=>{let p=s(),h=f.evaluate(a,c,d,m),y=i===p?void 0:Kv(f),R=await h,T=await Gv(f,l),N=await y;if(s()!==p)throw new Error("the connection was lost before the write was known to be on disk");if(!Uv(T))throw new Error(`the write was not on disk within ${l} ms`);if(N!==void 0)throw N;return i=p,R}))}function Uv(n){let[e,t]=Array.isArray(n)&&n.length===2?n.map(Un):[];if(e!==0&&e!==1||!Number.isInteger(t))throw new be;return e===1}async function Gv({send:n},e){try{return await n(["WAITAOF",Wv,Bv,String(Math.ceil(e))])}catch(t){throw Qv(t)}}async function Kv({send:n}){try{if($v(String(await n(["INFO","server"]))))return;let e=Jd(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=S(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function $v(n){let[e=0,t=0]=sl(n,"valkey")??sl(n,"redis")??[],r=sl(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function sl(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function Qv(n){return!S(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}var il="the connection was lost",al=new WeakMap;function cl(n,e){let t=al.get(n)??new wi(n);al.set(n,t);let{close:r,...o}=yt(Se(n),Yv(n)),s=!1,i=c=>(s||t.userCount++,s=!0,t.send(c)),a=re(tt(i,()=>t.identify()));return{name:e,showsResends:()=>!0,evaluate:a,evaluateOnDisk:an({withConnection:Ir({evaluate:a,send:i}),onLost:c=>t.lossListeners.push(c)}),...ht(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:c=>{t.reconnectLimit.tryStart(c)&&t.discard()}}}function jf(n,e){return{isWrapped:!1,open:async({signal:t})=>{let r={connected:!1,duplicate:()=>n.duplicate(),close(){}},o=new wi(r);al.set(r,o),Pe(t,()=>r.close());let s=i=>o.send(i);return{watch:Se(r),adapt:()=>cl(r,e),send:s}}}}var wi=class{userCount=0;lossListeners=[];reconnectLimit=new qt;#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,jv(e,()=>{this.#r=!0,this.close(),Se(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),Le(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#c();if(t!==this.#s)throw new Error(il);return new Promise((r,o)=>{this.#t.add(o),tl(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,on(this),Se(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(il));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),Se(this.#e).lastError=new Error(il))}#c(){return this.#o??=this.#d(),this.#o}async#d(){let e=Se(this.#e);this.#i=new AbortController;let t=await Yf(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#c().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function jv(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function Yf(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>Fs(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function Yv(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await Yf(n,t,()=>r());return Pe(t,()=>s.unsubscribe()),Pe(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}var Ri=class n extends Error{static{Ve(n,"CommandError")}code;constructor(e){super(br(e.text)),this.name="CommandError",this.code=e.code}};function zf(n,e,t,r){return Zf(n,new gt(e,t,r))}function Jf(n){return{send:async(...e)=>Xf(n,()=>ep(n,...e)),sendCall:async e=>Xf(n,()=>Zf(n,e)),connectionFor:()=>n}}function Zf(n,e){return e.runSync((t,r)=>ep(n,t,r,e))}function ep(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?Ho(n.callBuffer?.(...sn(e,t,r))):e==="FCALL"?n.call?.(...sn(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function Xf(n,e){return n.whenResponsive?.()?.then(e)??e()}function vi({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var tp={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function np(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...tp,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,c)=>[t,r]=[a,c]),i=async a=>{let c=a.map(Nn),d=n.executor.execute(o,n.commands.find(c[0]),c),m=n.logSync.beforeReplies?.()??d??await s(),f=n.replyLoss?.intercept(o,c,m);if(f!==void 0)throw f;return dl(m)};try{return await e({send:i,evaluate:(a,c,d)=>i(vi(a,c,d))})}finally{n.clients.close(o)}}function dl(n){if(typeof n=="string")return br(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(dl);if(n.kind==="error")throw new Ri(n);return n.kind==="map"?dl(n.flat):n.kind==="status"||n.kind==="verbatim"?br(n.text):n}var Xv=2;function rp(n,e,t){let r=n.clients.open({...tp,push:o=>{let s=zv(o)?o.items[Xv]:void 0;typeof s=="string"&&t(br(s))}});return n.pubsub.subscribe(r,Nn(e)),()=>n.clients.close(r)}function zv(n){return typeof n=="object"&&n!==null&&"items"in n}function op(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,isEngine:!0,hasNoClient:!0,showsResends:()=>!0,evaluate:(s,i,a)=>n.isImmediate?zf(t,s,i,a):o(vi(s,i,a)),subscribe:async(s,i,a)=>{let c=f=>n.deliver(()=>i(f)),d=rp(n.getCore(),s,c),l=n.on("close",()=>{m(),a?.()}),m=()=>{l(),d()};return m},evaluateOnDisk:an({withConnection:async s=>{let i=()=>np(n.getCore(),s);return r(()=>n.transmit(i))},onLost:s=>n.on("close",s)}),...ht(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}import{createHash as cS}from"node:crypto";import{createHash as rS}from"node:crypto";var Bo=class extends Error{},Jv=1e4,Zv=[["INFO","server"],["CONFIG","GET","appendfsync"]],sp=new WeakMap;function cn(n,e,t,r=Zv){return async o=>{let s=sp.get(n)??new Map;sp.set(n,s);let i=s.get(r)??eS(t,r);return s.set(r,i),await i.catch(a=>{throw s.delete(r),a}),e(o)}}async function eS(n,e){let t=new AbortController;try{await Promise.race([Ds(AbortSignal.timeout(Jv)),tS(n,e,t.signal)])}finally{t.abort()}}async function tS(n,e,t){let r=await nS(n,t);if(await Promise.allSettled([...e,["PING"]].map(o=>r?.send(o))),r?.isOpen()===!1)throw new Bo(`the server closes the connection when it receives ${e.map(([o])=>o).join(" or ")}, as a proxy such as twemproxy does`)}async function nS(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}var ip=["CLIENT","INFO"],oS=[ip],sS=new AbortController().signal,iS=`local others = -redis.call('EXISTS', KEYS[1])
if redis.pcall('SELECT', 1).err then return 1 elseif others == 0 then return 0 end
for db = 0, 1023 do
  if redis.pcall('SELECT', db).err then break end
  others = others + redis.call('EXISTS', KEYS[1])
end
return others == 0 and 1 or 0`;async function ap(n,{reason:e,key:t,current:r,knownIds:o}){let{instance:s}=n;if(e==="announcement")return s.locate?.()?.address!==r.locate?.()?.address;let i=String(await Nr(s,"return redis.pcall('INFO')",[t]).catch(()=>s.info?.().catch(()=>{})));return/^role:slave/m.test(i)||n.isDatabaseAssumed&&Number(await Nr(s,iS,[t]))!==1?!1:e==="replica"?!0:/^role:master/m.test(i)?o.length>0&&!o.some(d=>i.includes(d))||/^blocked_clients:0\b/m.test(i)?!0:n.send===void 0?!1:(Nr(r,"return 0",[t]).catch(()=>{}),await Nr(s,"return 0",[t]),String(await n.send(["CLIENT","LIST"])).trim().split(`
`).every(aS)):!1}function aS(n){let e=new Map(n.trim().split(" ").map(o=>o.split("=",2))),[t,r]=[e.get("flags"),e.get("qbuf")];return t!==void 0&&r!==void 0&&(!t.includes("b")||r==="0")}async function Si({reason:n,database:e},{client:t,send:r,open:o}){if(e!==void 0||n==="silence")return e;let i=await(o===void 0?r:cn(t,r,o,oS))(ip).catch(()=>""),[,a]=/ db=(\d+) /.exec(String(i))??[];return a===void 0?void 0:Number(a)}async function Nr(n,e,t,r=[]){let o=rS("sha1").update(e).digest("hex");return n.evaluate({name:"probe",source:e,sha1:o,startsWithEval:!0},t,r,sS)}var cp=new WeakSet;function _i(n,e){if(cp.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&cp.add(n),t}function Kn(n,e,t=e){let r;for(let o=Object.getPrototypeOf(n);o!==null;o=Object.getPrototypeOf(o))Object.hasOwn(o,t)&&(r=o);return r!==void 0&&Reflect.get(n,e)===Reflect.get(r,e)}var dS="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",lS=1024,dp=new WeakMap;function ll(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=Pr(n),s=o||t.length>1?void 0:t[0],i=re(ki(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,showsResends:()=>!o&&Kn(n,"customCommand"),host:()=>t[0]?.host,evaluate:async(c,d,l)=>{let m=a.get(c)??uS(c);a.set(c,m);let f=await i(m,d,l),[p,h=null]=Array.isArray(f)?f:[];if(typeof p!="string")throw new be;return fS(n,p||await mS(n,d[0])),h},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&ht(c=>Bn(n)(c).then(nl))}}function lp(n,e){return{isWrapped:!Kn(n,"customCommand"),open:async t=>{let{config:r,isClosed:o}=n;if(r===void 0||o===!0)return;let s=await Si(t,{client:n,send:Bn(n)}),i=s??r.databaseId??0,c=await n.constructor.createClient({...r,databaseId:i,pubsubSubscriptions:void 0});return Pe(t.signal,()=>c.close()),t.signal.aborted&&c.close(),{watch:Se(c),adapt:()=>ll(c,e),database:i,isDatabaseAssumed:s===void 0,...!Pr(n)&&{send:Bn(c)}}}}}function uS({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${dS} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:cS("sha1").update(t).digest("hex")}}async function mS(n,e){let r=await Bn(n,Pr(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function fS(n,e){let t=dp.get(n)??new Set;if(dp.set(n,t),t.has(e))return;let r=t.size===0;(!Pr(n)||t.size>=lS)&&t.clear(),t.add(e),!r&&(on(n),Se(n).reconnectListeners.callAll())}async function $n(n,e){return(await Uo(n,[e]))[0]??e}async function Uo(n,e){let t=JSON.stringify(e),r=await n.send("EVAL","return {ARGV[1], KEYS}",{keys:e,args:[t]});if(!Array.isArray(r)||String(r[0])!==t)throw new be;return r[1].map(String)}var fl=100,pS=5,hS=2e3,yS=5e3,ul=new WeakMap;function Ti(n,e){return{isReconnecting:e.isReconnecting,lastFailedProbeAtMs:()=>ul.get(n)?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:(t,r)=>{let o=ul.get(n)??new ml(n);ul.set(n,o),o.runIfDue(e,t,r).catch(()=>{})}}}var ml=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;#o=()=>{this.#r=!1};constructor(e){this.#e=e,e.readyListeners.add(this.#o)}async runIfDue(e,t,r){let o=t.monotonicMs(),s=this.#r?yS:fl-pS;if(this.#t||Math.abs(o-this.#n)<s)return;this.#t=!0,this.#n=o;let i=await gS(e.open,t,r);this.#t=!1,!r?.aborted&&(this.#r=i&&e.isReconnecting(),i||(this.lastFailedAtMs=o),this.#r&&(this.#e.lastError=void 0,e.reconnectNow?.()))}};function gS(n,e,t){return pl(n,["PING"],e,t).then(()=>!0,()=>!1)}async function pl(n,e,t,r){let o=new AbortController,s=t.setTimer(i,hS);function i(){s.cancel(),r?.removeEventListener("abort",i),o.abort()}r?.addEventListener("abort",i);try{await Promise.race([Ds(o.signal),n(o.signal).then(a=>a.send(e))])}finally{i()}}var up=new WeakMap;function Ei(n,e,t){let r=up.get(n)??new Map;return up.set(n,r),async({source:o},s,i,{scope:a,world:c})=>{let d=await t();if(d===void 0)return;let l=r.get(a);if(r.set(a,d),l===void 0||l.address===d.address)return;let m=await Uo(e,s);await pl(l.open,["EVAL",o,String(s.length),...m,...i],c)}}function Ci(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}var kS=Symbol("unused"),bS=()=>{};function Ce(n){let e=Go(()=>n.off?.(kS,bS));return w(e,"off")?e:n}function Go(n){let e=n();return typeof e=="object"&&e!==null&&e===n()?e:void 0}var Ft=n=>n;function hl(n){let e=Object.getPrototypeOf(n),t=w(e,"createBuiltinCommand")?e:n;return Ft(t).createBuiltinCommand?.("evalsha")?.string}function yl(n){let e={},t=o=>{e=o};try{hl(n)?.call({sendCommand:t,options:{}},"",0)}catch{return}return Array.isArray(e.args)&&w(e,"toWritable")&&w(e,"transformReply")?e.constructor:void 0}function mp(n){let e={addedBuiltinSet:new Set};try{Ft(Object.getPrototypeOf(n)).addBuiltinCommand?.call(e,"sendCommand")}catch{return}return e.sendCommand}function fp(n){return yl(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}function pp(n,e){return Ft(n).connectionPool?.getInstanceByKey?.(e)}function gl(n){let e=Ft(n).offlineQueue;return["peekBack","shift","push"].every(r=>w(e,r))&&typeof e?.length=="number"?e:void 0}function kl(n){return Ft(n).offlineQueue?.length??0}function bl(n){let e=n?.command;return w(e,"reject")?e:void 0}function Qn(n){let e=Ft(n).condition?.select;return typeof e=="number"?e:void 0}function hp(n){return Ft(n).manuallyClosing===!0}function yp(n){let e=Ft(n);return!Object.hasOwn(n,"reconnectTimeout")||!wS(e.reconnectTimeout)?!1:(clearTimeout(e.reconnectTimeout),e.reconnectTimeout=null,!0)}function wS(n){return typeof n=="number"||w(n,"unref")}function dn(n){return Ft(n).stream}function Mi(n){let e=dn(n),[t,r]=[e?._host??e?.remoteAddress,e?.remotePort];return t===void 0||r===void 0?void 0:{host:t,port:r}}var RS={script:{strings:["evalsha","eval"],buffers:["evalshaBuffer","evalBuffer"]},function:{strings:["fcall"],buffers:["fcallBuffer"]}},vS=/^(?:bound )+$/;function kt(n){let e=hl(n),t=s=>(i,a)=>RS[i==="FCALL"?"function":"script"][a?"buffers":"strings"].every(s),r=(s,i)=>_i(Reflect.get(s,i),e),o=s=>vS.test(Reflect.get(n,s)?.name)&&r(Ce(n),s);return{isStock:t(s=>r(n,s)),isForwarded:t(s=>r(n,s)||o(s))}}function bt(n){return w(n,"duplicate")?Go(()=>n.options)??n:n}var SS=["connecting","connect","close"];function wt(n){let e=Ce(n);return Se(e,{identity:bt(n),findCloseError:()=>F(()=>dn(e)?.errored),listNodes:()=>e.nodes?.()??[]})}function wl(n){let{status:e}=n;return e==="end"?!0:(e==="reconnecting"||e==="disconnecting")&&hp(n)}function gp(n,{lastError:e}){return n.status==="reconnecting"?!wl(n):e!==void 0&&SS.includes(n.status)}function kp(n){n.status==="reconnecting"&&yp(n)&&n.connect().catch(()=>{})}var qr=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=kl(this.#e),o=e(...t);return kl(this.#e)>r&&this.#r(),o}}withdraw(e){let t=F(()=>gl(this.#e));if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=bl(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){let e=bl(gl(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var wp=["client","info"],_S=[wp],TS=/^(?:BUSY|LOADING|MASTERDOWN)\b/;function Rp(n,e,t){let r=cn(bt(n),e,t,_S),o=()=>Qn(n)??0;return{hasLeftDatabase0:()=>o()!==0,restoreDatabase:async()=>{let s=await r(wp).catch(bp);String(s).includes(" db=0 ")&&await e(["select",String(o())]).catch(bp)}}}function bp(n){if(!(S(n)&&n.name==="ReplyError"&&!TS.test(n.message)||n instanceof Bo))throw n}function vp(n){let e=0,t=!1,r,o=()=>{r=dn(n)};return()=>(t?n.status==="ready"&&(r===void 0||dn(n)!==r)&&e++:$(n,"connect",o),t=!0,o(),e)}function Fr(n,e=""){return typeof e=="string"&&typeof n=="string"?Eo(Nn(e+n)):Eo(Cm(Buffer.concat([Buffer.from(e),Buffer.from(n)])))}var ES=Array.from({length:256},(n,e)=>`\r
$${e}\r
`),xi=class{#e=new Map;encode(e){let t=e.length>20?Sp(e,!1):MS(this.#t(e),e);return Buffer.byteLength(t)>t.length?Sp(e,!0):t}#t(e){let t=this.#e.get(e[0])??[],r=t[e.length];return r?.args.every((o,s)=>o===void 0||o===e[s])?r:(this.#e.size>=64&&this.#e.clear(),this.#e.set(e[0],t),t[e.length]=CS(e.map((o,s)=>r&&r.args[s]!==o?void 0:o)))}};function CS(n){let e=[[_p(n.length)]];for(let t of n)t===void 0?e.push([]):e.at(-1)?.push(Rl(t.length),t);return e.at(-1)?.push(`\r
`),{args:n,texts:e.map(t=>t.join(""))}}function MS(n,e){let t=n.texts[0];for(let r=0,o=1;r<e.length;r++)n.args[r]===void 0&&(t=t+Rl(e[r].length)+e[r]+n.texts[o++]);return t}function Sp(n,e){let t=new Array(2*n.length+2);t[0]=_p(n.length);for(let r=0;r<n.length;r++){let o=n[r];t[2*r+1]=Rl(e?Buffer.byteLength(o):o.length),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}function _p(n){return`*${n+1}\r
$7\r
evalsha`}function Rl(n){return ES[n]??`\r
$${n}\r
`}var xS=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,AS="evalsha",Cp=[],Tp=new WeakMap;function Mp(n){let e=Tp.get(n)??OS(n);return Tp.set(n,e),e}function OS(n){let e=LS(n),t=PS();return(r,o,s,i)=>{let{script:a,keys:c,args:d}=r,l=!s.keyPrefix&&(i||c.every(Ep)&&d.every(Ep)),m=l&&i?t(a.sha1,c,d):void 0,f=m?.commandArgs??xp(a.sha1,c,d),p=new e(AS,l?Cp:f,s);return l&&(p.args=f),p.call=r,p.client=o,p.isOnCluster=p.client.isCluster===!0,p.text=m?.resp,p.isUnanswered=!1,p}}var Ep=n=>typeof n=="string";function LS(n){return class extends n{toWritable(t=F(()=>dn(this.client))??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.isOnCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{xS.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=Cp),this.call=this.text=void 0,super.transformReply(t)}}}function PS(){let n=new xi,e=(o,s,i)=>{let a=xp(o,s,i);return{sha1:o,keys:s,scriptArgs:i,commandArgs:a,resp:n.encode(a)}},t,r;return(o,s,i)=>{if(t===void 0||t.scriptArgs!==i||t.keys!==s||t.sha1!==o){let c=r?.scriptArgs===i&&r.keys===s&&r.sha1===o?r:e(o,s,i);r=t,t=c}return t}}function xp(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var Ap=9223372036854776e3;function Op(n){if(n?.stringNumbers)return{restoreString:(e,t)=>/^-?\d+$/.test(e)?IS(e)?Number(e):e:n.replyMapping==="resp3"?Number(e.replace("inf","Infinity")):t?Buffer.from(e):e}}function IS(n){let e=Number(n);return e===Ap||Math.abs(e)<=Ap&&BigInt(e)===BigInt(n)}var NS=16*16384;function nt(n,e=!1){let t=n,{isStock:r,isForwarded:o}=kt(t),s=FS({send:DS(t),isWrapped:(l,m)=>!o(l,m),connectionFor:([l])=>qS(t,l),findDecodingOption:()=>Op(t.options?.redisOptions??t.options)}),i=yl(t),a=VS(t);if(i===void 0||a===void 0||e&&!r("EVALSHA"))return s;let c=Mp(i),d=({wantsBuffers:l})=>({replyEncoding:l?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...s,send:(l,m,f)=>{if(!r(l,f.wantsBuffers))return s.send(l,m,f);let{keys:p,args:h}=f,y=[m,String(p.length),...p,...h];return a(new i(l.toLowerCase(),y,d(f)),p[0])},sendCall:l=>!e&&!r("EVALSHA",l.wantsBuffers)?s.sendCall(l):a(c(l,t,d(l),e),l.keys[0])}}function qS(n,e){let t=e===void 0||n.slots===void 0?void 0:pp(n,vl(n,e)?.[0]);return t===void 0?Le(n,bt(n)):Le(t)}function vl(n,e){return n.slots?.[Fr(e,n.options?.keyPrefix)]}async function Ai(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function FS(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function DS(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!w(n,a))throw new TypeError(i?Wn:`the client has no ${a}() method`);let c=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,c,...o,...s))}}function VS(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e=mp(n);if(e!==void 0)return(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>HS(n,r)),e.call(n,t))}function HS(n,e){if(typeof e=="string")return e;let t=String(vl(n,e));for(let r=0;r<NS;r++)if(String(vl(n,String(r)))===t)return String(r);return String(e)}var Sl={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},Lp="";function Pp(n){return{resolveChannelName:kt(n).isForwarded("EVAL")?async e=>(n.options?.keyPrefix??"")+e:Wo(e=>$n(nt(n),e)),serverOfChannel:()=>Lp,open:(e,t)=>qp(n,t,!1)}}function Ip(n){let e=t=>n.slots?.[ut(t)]?.[0]??Lp;return{resolveChannelName:Wo(t=>$n(nt(n),t)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return qp(i,r,!0)}}}async function Oi(n,e,t){let r=Np(n,e,t);return r.on("error",()=>{}),await r.connect(),{send:o=>r.call(...o),isOpen:()=>r.status!=="end"}}function Np(n,e,t){let r=n.duplicate({...Sl,...t});return Pe(e,()=>{r.status!=="end"&&r.disconnect()}),r}async function qp(n,{signal:e,onLost:t,onMessage:r},o){let s=Np(n,e);for(let d of["error","close","end","moved"])s.on(d,t);for(let d of["message","smessage"])s.on(d,r);await s.connect();let i={subscribe:d=>s.subscribe(d),unsubscribe:d=>s.unsubscribe(d)},{ssubscribe:a,sunsubscribe:c}=s;return!o||!fp(s)||!a||!c?i:bi(i,{subscribe:d=>a.call(s,d),unsubscribe:d=>c.call(s,d)})}function Fp(n){let e=Ce(n),t=wt(n),r=new qr(e),o=c=>Oi(n,c),s=r.track(re(nt(n,!0))),i=r.track(c=>Ai(n,c)),a=cn(bt(n),i,o);return{evaluate:s,withdrawRequests:c=>r.withdraw(c),evaluateOnDisk:an({withConnection:Ir({evaluate:s,send:a}),onLost:c=>$(e,"close",c),countHandoffs:vp(e)}),...ht(a),...Rp(e,i,o),...Ti(t,{isReconnecting:()=>gp(e,t),open:o,reconnectNow:()=>kp(e)}),...yt(t,Pp(n))}}function Dr(n,e,t){Ci(n,e,"locks");let r=_l(n)??e;if(!$S(n))return{name:r,evaluate:KS(n)};let o=Ce(n);return{name:r,isCluster:n.isCluster===!0,showsResends:()=>kt(n).isStock("EVALSHA")&&Kn(n,"sendCommand","connect"),maxQueueMs:()=>GS(o.options),isClosed:()=>wl(o),host:()=>WS(o.nodes?.()[0]??o),locate:()=>BS(o),...Object(o.options?.Connector).isTidelockEngine===!0&&{isEngine:!0},...n.isCluster===!0?US(n):Fp(n),...Li(o)!==void 0&&{hasSentinels:!0,evaluateOnFormerMaster:Ei(t??wt(n),nt(n),async()=>Dp(o))}}}function WS({options:n={}}){let{Connector:e,sentinels:t,path:r,host:o}=n;if(typeof e!="function")return t?.[0]!==void 0?t[0].host??"localhost":typeof r=="string"?"localhost":o}function BS(n){let e=n.nodes?.()[0]??n,{tls:t,enableTLSForSentinelMode:r,db:o=0}=e.options??{},s=Li(n)!==void 0;return{address:s?Dp(n)?.address:_l(e),isTls:!!t&&(!s||r===!0),database:Qn(e)??o,keyPrefix:n.options?.keyPrefix}}function Dp(n){let[e,t]=[Mi(n),Qn(n)];if(e===void 0||t===void 0)return;let r=n.options?.enableTLSForSentinelMode!==!0&&{tls:null},o={...e,...r,db:t,sentinels:null,path:null};return{address:`${e.host}:${e.port}`,open:s=>Oi(n,s,o)}}function US(n){let e=new qr(Ce(n));return{evaluate:e.track(re(nt(n,!0))),withdrawRequests:t=>e.withdraw(t),...yt(wt(n),Ip(n))}}function GS(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function KS(n){let e=re(nt(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function $S(n){return w(n,"duplicate")&&w(n,"on")}var QS="mymaster";function Li(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${_l(n)} (${t.sort().join(", ")})`}function _l(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:c}=e;if(typeof c!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??QS}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}var Hp={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null,disconnectTimeout:0},jS=10,YS=1e4;function Wp(n,e){let t=Ce(n),r;return{isWrapped:!kt(n).isStock("EVALSHA"),keyPrefix:t.options?.keyPrefix,open:async({reason:o,signal:s})=>{let i=Vp(t);if(i===void 0)return;let a=o==="announcement"&&{sentinels:[r,...t.options?.sentinels??[]]},c=t.isCluster?t.duplicate([],{lazyConnect:!0}):t.duplicate({...Hp,...a,db:i});if(await Bp(c,s),Vp(t)===i)return{original:t,watch:wt(c),adapt:()=>Dr(c,e,wt(n)),...!t.isCluster&&{send:d=>Ai(c,d)}}},onAnnouncement:o=>XS(t,s=>{r=s,o()})}}function Vp(n){if(n.status==="ready")return n.isCluster?0:Qn(n)}function XS(n,e){let{sentinels:t,failoverDetector:r,Connector:o,role:s,name:i,...a}=n.options??{};if(!Array.isArray(t)||r||o||s==="slave")return;let c,d=(m,f)=>{let p=n.duplicate({...Sl,...Hp,sentinels:null,path:null,db:0,readOnly:!1,host:"localhost",port:26379,...m,tls:a.sentinelTLS??null,username:a.sentinelUsername??null,password:a.sentinelPassword??null,retryStrategy:h=>Math.min(1e3*h,YS)});p.on("ready",()=>p.subscribe("+switch-master").catch(()=>{})),p.on("message",(h,y)=>{let[R,,,T,N]=y.split(" "),z=Mi(n);R===i&&`${T}:${N}`!=`${z?.host}:${z?.port}`&&e(m)}),Bp(p,f).catch(()=>{})},l=()=>{c?.abort(),c=new AbortController;for(let m of t.slice(0,jS))d(m,c.signal)};$(n,"ready",()=>n.status==="ready"&&l()),$(n,"close",()=>c?.abort()),n.status==="ready"&&l()}function Bp(n,e){return n.on("error",()=>{}),Pe(e,()=>n.status==="end"||n.disconnect()),n.connect()}var Tl=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},ae=class{size=0;#e;#t;get first(){return this.#e?.value}get last(){return this.#t?.value}add(e){let t=this.#t,r=new Tl(e,t);return t!==void 0?t.next=r:this.#e=r,this.#t=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0?t.next=r:this.#e=r,r!==void 0?r.previous=t:this.#t=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#t;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var zS=3,JS=5,ZS=/^[A-Z]{3,}:? /,Pi=class{#e=new ae;#t=new Map;#n;#r=0;#o=0;#s=0;#i=Number.POSITIVE_INFINITY;constructor(e){this.#n=e}get isEmpty(){return this.#e.size===0&&this.#t.size===0}track(e,t){return new Promise((r,o)=>{let s=this.#e,i=s.add({number:++this.#o,key:t,reject:o});Promise.resolve(e).then(a=>{s.remove(i),this.#a(i.value,!0)&&r(a)},a=>{s.remove(i),this.#a(i.value,S(a)&&ZS.test(a.message))&&o(a)})})}tick(){this.#e.size>0?this.#r=0:++this.#r>JS&&this.#t.clear();for(let e of this.#e.toArray())this.#c(e,!1);for(let e of this.#t.values())e.ticks=this.#i<e.number?1:e.ticks+1;return this.#i=Number.POSITIVE_INFINITY,[...this.#t.keys()].find(e=>this.isSilent(e))}isSilent(e){return(this.#t.get(e)?.ticks??0)>=zS}abandon(){this.#s=this.#o;for(let{reject:e}of this.#e.toArray())e(Up());this.forget()}forget(){this.#e=new ae,this.#t.clear()}#a(e,t){let r=e.number<=this.#s;return r?e.reject(Up()):this.#c(e,t),!r}#c({key:e,number:t},r){if(e!==void 0){if(!r){this.#r=0,this.#t.has(e)||this.#t.set(e,{number:t,ticks:0});return}this.#i=Math.min(this.#i,t),this.#n?this.#t.delete(e):this.#t.size>0&&this.#t.clear()}}};function Up(){return new Error("the locks have moved to another connection")}var e_=750,Gp=2900,t_=12e3,n_=["close","reconnecting","end","select"],Ii=class{current;requests;#e;#t;#n=new Map;#r=new qt(Gp);#o=new qt(Gp);#s=new WeakSet;#i=0;#a;#c;#d=()=>this.requests.forget();#l=()=>this.#y();#u=()=>this.#e.reconnectListeners.callAll();constructor(e,t,r=new D){this.#e=e,this.#t=r,this.requests=new Pi(t),e.reconnectListeners.add(this.#d),e.endListeners.add(this.#l)}addUser(){this.#i++}removeUser(){if(!(--this.#i>0)){this.current?.reason==="replica"&&this.#y();for(let[e,t]of this.#n)t!=="announcement"&&e.abort();this.requests.forget()}}onReadOnly(e,t,r){this.#r.tryStart(r)&&this.#h(e,"replica",t)}onAnnouncement(e,t){this.#h(e,"announcement",t)}onLateReply(e){this.#c=e,this.#a??=this.#t.setTimer(()=>this.#m(),e_)}reportMove(){this.requests.abandon(),!this.#f&&(this.#e.noteDisconnect(),this.#e.reconnectListeners.callAll())}#m(){let e=this.#c;if(this.#a=void 0,this.#f){this.#y();return}let t=this.requests.tick();t!==void 0&&this.#i>0&&this.#o.tryStart(this.#t.monotonicMs())&&this.#h(e,"silence",t),(this.current!==void 0||this.#n.size>0||!this.requests.isEmpty)&&this.onLateReply(e)}get#f(){return F(()=>this.#c?.own.isClosed?.())===!0}async#h(e,t,r){let o=new AbortController,{signal:s}=o,i=()=>this.#n.delete(o)&&o.abort(),a=this.#t.setTimer(i,t_),c=()=>!s.aborted&&(t!=="silence"||this.requests.isSilent(r));this.#n.set(o,t),this.onLateReply(e);try{if(!await e.mayMove(r)||!c())return;let d=await e.duplicator.open({reason:t,signal:s,database:this.current?.database});if(d===void 0||!c())return;this.#p(d);let l=()=>this.current?.closing===o&&this.#y(),m={...d,instance:d.adapt(),reason:t,closing:o,onEnd:l},{own:f}=e,p=[...f.lastSeenRestartRecords?.values()??[]].map(({id:y})=>y),h=this.current?.instance??f;if(!await ap(m,{reason:t,key:r,current:h,knownIds:p})||!c())return;this.#n.delete(o),this.#k(m)}catch{}finally{a.cancel(),i()}}#p({original:e}){if(!(e===void 0||this.#s.has(e))){this.#s.add(e);for(let t of n_)$(e,t,()=>{(this.current?.original??e)===e&&this.#y()})}}#y(){this.#g(),this.current!==void 0&&(this.#r.reset(),this.#k(void 0))}#k(e){let t=this.current;this.current=e,this.#g(),e?.watch.reconnectListeners.add(this.#u),e?.reason==="replica"&&e.watch.endListeners.add(e.onEnd),this.reportMove(),t?.instance.dropSubscriptions?.(),t?.closing.abort()}#g(){for(let e of this.#n.keys())e.abort();this.#n.clear()}};var r_=["connectionError","dropSubscriptions","evaluateOnFormerMaster","hasLeftDatabase0","isReconnecting","lastFailedProbeAtMs","locate","probeServer","subscribe"],o_=["evaluateOnDisk","info","restoreDatabase","syncedRun"],Kp=new WeakMap;function $p(n,e,t,r){let o=Kp.get(e),s=o??new Ii(e,n.isCluster===!0,r);Kp.set(e,s);let i=new El(n,t,s);o===void 0&&t.onAnnouncement?.(()=>s.onAnnouncement(i,i.lastKey));let a=(d,l)=>i.current()[d]?.(...l),c={};for(let d of r_)d in n&&(c[d]=(...l)=>a(d,l));for(let d of o_)d in n&&(c[d]=(...l)=>s.requests.track(a(d,l)));return{...n,...c,evaluate:(d,l,m,f)=>(i.onRequest(l[0]),s.current!==void 0&&i.mayMove(i.lastKey),s.requests.track(i.current().evaluate(d,l,m,f),l[0])),leaveReplica:d=>{i.onRequest(void 0),n.leaveReplica!==void 0?i.current().leaveReplica?.(d):i.isUser&&s.onReadOnly(i,i.lastKey,d)},lastDisconnectAtMs:d=>{let l=[e,s.current?.watch].flatMap(m=>m?.lastDisconnectAtMs(d)??[]);return l.length===0?void 0:Math.max(...l)},suspectConnection:()=>i.isUser&&s.onLateReply(i),close:async()=>{await Promise.all([n.close?.(),i.redirected?.instance.close?.()])},withdrawRequests:async(d,l)=>{i.close();let m=[n,i.redirected?.instance];await Promise.all(m.map(f=>f?.withdrawRequests?.(d,l)))}}}var El=class{own;duplicator;lastKey="tidelock";redirected;#e;#t="unused";#n;#r;constructor(e,t,r){this.own=e,this.duplicator=t,this.#e=r,this.#n=!t.isWrapped}get isUser(){return this.#t==="used"}current(){let e=this.#e.current;if(e===void 0||!this.#n)return this.own;if(this.redirected?.duplicate!==e){let t={connectionError:()=>e.watch.lastError,...e.adapt()};this.redirected={duplicate:e,instance:t}}return this.redirected.instance}onRequest(e){this.lastKey=e??this.lastKey,this.#t==="unused"&&(this.#t="used",this.#e.addUser())}close(){let e=this.isUser;this.#t="closed",e&&this.#e.removeUser()}async mayMove(e){return this.#n?!0:(this.#r??=this.#o(e).catch(()=>(this.#r=void 0,!1)),this.#r)}async#o(e){let t=await $n({send:(r,o,{args:s})=>Nr(this.own,o,[e],s.map(String))},e);return this.#n=t===(this.duplicator.keyPrefix??"")+e,this.#n?this.#e.current!==void 0&&this.#e.reportMove():s_(this.own.name),this.#n}};function s_(n){ge("TIDELOCK_CLIENT",`tidelock can't move the locks to a new master of ${n}, because the client's wrapper rewrites keys. After a failover, lock calls fail until the client reconnects. Use keyPrefix instead of the wrapper.`)}import{subscribe as c_}from"node:diagnostics_channel";var Rt=n=>w(n,"getSlotMaster"),ln=n=>w(n,"getMasterNode"),Ni=n=>w(n,"release")&&w(n,"withTypeMapping"),un=n=>w(n,"execute"),Dt=n=>!w(n,"withTypeMapping");function mn(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var Qp="node-redis:connection:handoff",rt=n=>n,i_=n=>Go(()=>rt(n)._self);function I(n){return i_(n)??Ce(n)}function jp(n){return Array.isArray(rt(I(n))._mgr?.databases)}function Ko(n){return!Dt(n)&&typeof rt(n)._self!="object"}function vt(n){return rt(n).options??rt(n)._options}function qi(n){return(vt(n)?.keyPrefix??rt(I(n))._keyPrefix)?.toString()}function Vt(n){return{...rt(n).commandOptions,...rt(n)._commandOptions}}function Yp(n,e){let t=I(n);if(!a_(t))return n.withTypeMapping(e);let r={value:{...Vt(n),typeMapping:e}},o=n.withTypeMapping===t.withTypeMapping?n:t;return Object.create(o,{commandOptions:r,_commandOptions:r})}function a_(n){if(!(ln(n)||Ni(n))||!("commandOptions"in n))return!1;let e={};return Object.create(n,{_commandOptions:{value:{typeMapping:e}}}).commandOptions?.typeMapping!==e}function Fi(n){return!Dt(n)&&(un(n)||w(I(n),"_execute"))}function ot(n,e){let t=e;return un(n)?rt(n).execute(t):rt(I(n))._execute(!1,t)}function Xp(n,e){if(un(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(I(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:rt(e).commandOptions}})}var Di={count:0,isSubscribed:!1};function zp(){return Di.isSubscribed||c_(Qp,()=>Di.count++),Di.isSubscribed=!0,Di.count}function _e(n){return Se(I(n))}function Cl(n,e){let t=I(n),r=_e(t);return Ti(r,{isReconnecting:()=>r.lastError!==void 0&&t.isOpen===!0&&t.isReady!==!0,open:e})}var Jp=new WeakMap,Vi=class{#e;#t;constructor(e){let t=I(e);this.#e=Jp.get(t)??{unanswered:new Set,withdrawn:new Set},Jp.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(d_(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&Zp(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await Zp(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function Zp(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function d_(n,e){let{withCommandOptions:t}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...Vt(n)})}var l_={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},u_=new Error("the client must not renew a lost subscription"),Ml="";function th(n,e){return{resolveChannelName:e,serverOfChannel:()=>Ml,open:(t,r)=>xl(Vr(n,r.signal),r,!1)}}function nh(n,e){return{resolveChannelName:e,serverOfChannel:()=>Ml,open:async(t,r)=>{let o=await ot(n,async i=>i),s=Vr(o,r.signal);return ln(n)&&(o.on("end",r.onLost),r.signal.addEventListener("abort",()=>o.off("end",r.onLost))),xl(s,r,!1)}}}function rh(n,e){let t=r=>n.getSlotMaster(ut(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??Ml},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return xl(Vr(i,o.signal),o,!0)}}}async function jn(n,e){let t=Vr(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function Vr(n,e,{retry:t,keyPrefix:r}={}){e.throwIfAborted();let o=()=>{let c=t?.();return c!==void 0?c:(i.destroy!==void 0&&eh(i).catch(()=>{}),u_)},s={...n.options?.socket,reconnectStrategy:o,socketTimeout:void 0},i=n.duplicate({...l_,...m_(n),socket:s,keyPrefix:r}),a=new Promise(c=>{for(let d of["connect","error"])i.on(d,c)});return Pe(e,()=>a.then(()=>eh(i))),i}function m_({options:n}){return n?.credentialsProvider?.type==="streaming-credentials-provider"?{}:{RESP:2}}async function xl(n,{onLost:e,onMessage:t},r){for(let c of["error","end","sharded-channel-moved"])n.on(c,e);await n.connect();let o=(c,d)=>t(d,c),s={subscribe:c=>n.subscribe(c,o),unsubscribe:c=>n.unsubscribe(c)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:bi(s,{subscribe:c=>i.call(n,c,o),unsubscribe:c=>a.call(n,c)})}async function eh(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}var oh={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[f_,p_,h_]=[36,43,61],y_={[f_]:Buffer,[p_]:Buffer,[h_]:Buffer},sh={restoreString:n=>n},ih=(n,e)=>e(n);function fn(n,e={}){let{withView:t=ih}=e,r=n,o=()=>Le(I(r)),s={send:(...i)=>t(r,a=>ah(a,i)),connectionFor:o,isWrapped:i=>Yn(r,i),findDecodingOption:()=>Hi(Vt(r).typeMapping)};return Rt(r)?{...s,findDecodingOption:()=>s.findDecodingOption?.()??Hi(vt(r)?.defaults?.commandOptions?.typeMapping),connectionFor:([i])=>k_(r,i,e)??o()}:Fi(r)&&!Ko(r)?g_(s,r,e):{...s,hidesResends:ln(r)||Ni(r)}}function Yn(n,e){let t=n;if(mn(t)!==t)return!1;let r=t[oh[e]]??t.evalSha;return!_i(r,Object.getPrototypeOf(t)?.EVALSHA)}function g_(n,e,t){let{withView:r=ih,onBorrow:o}=t,s=Vt(e).typeMapping,i,a=d=>{let l=Yn(e,"EVALSHA")?I(e):e;return r(l,m=>ot(l,f=>(o?.(I(f)),s??=Vt(f).typeMapping??{},d({send:(...h)=>ah(m,h,f),connectionFor:()=>Le(I(f))},f))))},c=d=>{o===void 0||d.isOpen!==!0||ot(d,async l=>o(I(l))).catch(()=>{})};return{...n,connectionFor:()=>{},borrow:a,get hidesResends(){return!un(e)&&Yn(e,"EVALSHA")},sendCall:d=>{if(Yn(e,"EVALSHA")){let m=I(e);return d.sendThrough(n).finally(()=>c(m))}let l=0;return a(m=>(d.mayHaveRun||=l++>0,d.sendThrough(m)))},findDecodingOption:()=>{if(i!==void 0||s!==void 0)return i??Hi(s);if(!Yn(e,"EVALSHA"))return sh;if(I(e).isOpen===!0)return i=a(async()=>{}).then(()=>Hi(s)).finally(()=>i=void 0),i}}}function ah(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(Dt(n)&&(a||e==="FCALL"||Rt(n))){if(a&&!w(n,"sendCommand"))throw new TypeError(Wn);let l=Rt(n)?[s[0],!1]:[];return mn(n).sendCommand(...l,sn(e,t,r),{returnBuffers:a})}let c=a?Yp(n,y_):mn(n),d=o===void 0?c:Xp(o,c);return Promise.resolve(d[oh[e]](t,{keys:[...s],arguments:[...i]}))}function Hi(n){return Object.keys(n??{}).length>0?sh:void 0}function k_(n,e,{onBorrow:t}){if(e!==void 0)try{let r=n.getSlotMaster(Fr(e,vt(n)?.keyPrefix));return r.client!==void 0&&w(r.client,"on")&&t?.(I(r.client)),b_(r)}catch{return}}function b_(n){return Le(I(n.client??n))}var ch=6379,w_=5e3;function Wi(n,e){if(A_(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new Vi(n),r=v_(n,e,t),o=R_(I(n)),s=_e(n);return{...r,...Ko(n)&&w(n,"on")&&{weakness:"several-databases"},showsResends:()=>r.weakness===void 0&&Al(n),evaluate:async(i,a,c,d)=>{o();let l=await r.evaluate(i,a,c,d);return s.noteReply(),l},locate:()=>O_(n),maxQueueMs:()=>S_(n),isClosed:o,withdrawRequests:(i,a)=>t.withdraw(a)}}function Al(n){return!Ko(n)&&!Yn(n,"EVALSHA")&&Kn(n,"sendCommand","connect")}function R_(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function v_(n,e,t){return Rt(n)?M_(n,e,t):ln(n)?C_(n,e,t):un(n)?E_(n,e,t):w(n,"duplicate")?__(n,e,t):{name:e,evaluate:re(fn(n))}}function S_(n){let e=vt(n);if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=Vt(n).timeout;return(t===w_?e?.commandOptions?.timeout:t)||void 0}function __(n,e,t){let r=T_(n,t),o=Dt(n)?tt(r,fn(n).connectionFor):Bi(n,t);return{name:Gi(n)??e,host:()=>L_(n),evaluate:re(o),evaluateOnDisk:mh(n,o,r),...ht(Ui(n,r)),...Cl(n,s=>jn(n,s)),...yt(_e(n),th(n,Ol(o)))}}function Bi(n,e){return fn(n,{withView:(t,r)=>e.send(t,r),onBorrow:lh(n)})}function lh(n){let e=_e(n),t=Rt(n);return r=>{(e.borrowedClient===void 0||!t)&&(e.borrowedClient=r),e.watchReconnects(r)}}function T_(n,e){if(!Dt(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??_e(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>mn(n).sendCommand([...r],o))}function E_(n,e,t){let r=Bi(n,t),o=re(r),s=_e(n);return{name:e,evaluate:async(i,a,c)=>{let d=await o(i,a,c);return s.noteReady(),d},...Cl(n,async i=>jn(await ot(n,async a=>a),i)),...uh(n,r),info:async()=>ot(n,i=>Xd(Ui(i)))}}function C_(n,e,t){let r=Bi(n,t),o=re(r);if(!Fi(n))return{name:e,evaluate:o,weakness:"hidden-reconnects"};let s=Ei(_e(n),r,()=>ot(n,async i=>({address:Gi(i)??e,open:a=>jn(i,a)})));return{name:e,hasSentinels:!0,host:()=>n.getMasterNode?.()?.host,evaluate:o,evaluateOnFormerMaster:s,...uh(n,r)}}function M_(n,e,t){let r=Bi(n,t),o=Dt(n)?async s=>s:Ol(r);return{name:e,isCluster:!0,host:()=>n.masters?.[0]?.host,evaluate:re(r),...yt(_e(n),rh(n,o))}}function uh(n,e){return{evaluateOnDisk:x_(n,e),syncedRun:()=>ot(n,t=>zd(Ui(t))),...yt(_e(n),nh(n,Ol(e)))}}function x_(n,e){let t=lh(n),{borrow:r,isWrapped:o}=fn(n,{onBorrow:t});if(r!==void 0&&!o?.("EVALSHA"))return dh(r);let s=dh(a=>ot(I(n),c=>{t(I(c));let{connectionFor:d}=fn(c);return a(tt(l=>c.sendCommand([...l]),d),c)})),i=!1;return async(a,c,d,l)=>{let m=i?c:await Uo(e,c);return i=m.every((f,p)=>f===c[p]),s(a,m,d,l)}}function dh(n){let e=new WeakMap;return(...t)=>new Promise((r,o)=>{n((s,i)=>{let a=e.get(i)??mh(i,s);return e.set(i,a),a(...t).then(r,o)}).catch(o)})}function mh(n,e,t){return an({withConnection:Ir({evaluate:re(e),send:Ui(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])$(n,o,r)},countHandoffs:zp})}function Ui(n,e=t=>n.sendCommand([...t])){return cn(I(n),e,t=>jn(n,t))}function Ol(n){return Wo(e=>$n(n,e))}function A_(n){return w(n,"EVALSHA")&&!w(n,"on")&&!w(n,"withCommandOptions")}function O_(n){let e=_e(n).borrowedClient??n;if(e.options===void 0)return;let{socket:t,database:r=0}=e.options;return{address:Gi(e),isTls:t?.tls===!0,database:r,keyPrefix:qi(n)}}function L_(n){return n.options?.socket?.path===void 0?Gi(n)?.replace(/:\d+$/,""):"localhost"}function Gi({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||ch}`}return`${e?.host??"localhost"}:${e?.port??ch}`}var P_=500;function fh(n,e){let t=qi(n);return{isWrapped:!Al(n),keyPrefix:t,open:async r=>{let o=I(n),s=Rt(o)?o:_e(o).borrowedClient??o,i=()=>s.isOpen===!0&&s.isReady!==!1;if(!i())return;let a=await(Rt(o)?N_(s,r.signal):I_(s,r,t));if(a===void 0||!i())return;let{duplicate:c}=a;return{...a,watch:_e(c),adapt:()=>Wi(c,e)}}}}async function I_(n,e,t){let r=n.options?.database??0,o=await Si(e,{client:n,send:c=>mn(n).sendCommand([...c]),open:c=>jn(n,c)}),s=o??r,i=await ph(e.signal,c=>Vr(n,e.signal,{retry:c,keyPrefix:t}));return s!==r&&await i.select(s),{duplicate:i,original:n,send:c=>i.sendCommand([...c]),database:s,isDatabaseAssumed:o===void 0}}async function N_(n,e){let t=vt(n);return t===void 0?void 0:{duplicate:await ph(e,o=>{let s={...Object(t.defaults).socket,signal:e,reconnectStrategy:()=>o()??!1},i=n.duplicate({minimizeConnections:!0,defaults:{...t.defaults,socket:s}});return Pe(e,()=>i.destroy?.()),i})}}async function ph(n,e){let t=!1,r=e(()=>t&&!n.aborted?P_:void 0);return r.on("error",()=>{}),await r.connect(),t=!0,r}var hh=/, command was: \[.*$/s;function $i(n){return typeof n?.client?.request=="function"}function yh(n,e){let{baseUrl:t=""}=Ki(n);return{name:URL.canParse(t)?new URL(t).host:e,host:()=>URL.canParse(t)?new URL(t).hostname:void 0,evaluate:re(Ll(n)),lastSeenRestartRecords:new Map}}function Ll(n){let e=t=>tt(r=>D_(t,gh(r)),()=>{});return{...e(Ki(n)),hidesResends:q_(Ki(n)),sendCall:t=>t.sendThrough(e(F_(Ki(n),t)))}}function q_({baseUrl:n,retry:e}){return n!==void 0&&typeof e?.backoff!="function"}function F_(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function gh(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function D_(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!hh.test(o.message))throw o;return{result:void 0,error:o.message.replace(hh,"")}});if(r!==void 0)throw new Error(r);return t}function Ki(n){return n.client}function Il(n,e){let t=new Pl(n,e),{inUse:r}=t;return{...V_(t.instance,()=>t.current()),evaluate:(o,s,i,a)=>t.watchReply(t.current().evaluate(o,s,i,a)),...t.instance.evaluateOnDisk&&{evaluateOnDisk:async(...o)=>t.watchReply(t.current().evaluateOnDisk?.(...o))},connectionError:()=>t.instance.connectionError?.()&&t.current().connectionError?.(),isReconnecting:()=>t.instance.isReconnecting?.()===!0&&t.current().isReconnecting?.()===!0,onReconnect:o=>t.onReconnect(o),onClosed:o=>t.onClosed(o),lastDisconnectAtMs:o=>t.lastDisconnectAtMs(o),close:async()=>{await Promise.all([...r].map(o=>o.close?.()))},withdrawRequests:async(o,s)=>{await Promise.all([...r].map(i=>i.withdrawRequests?.(o,s)))}}}var Pl=class{instance;inUse=new Set;#e;#t;#n=new WeakMap;#r=new qt;#o=[];#s=[];#i;#a="answered";#c;#d;#l=()=>{for(let e of this.#o)e()};#u=()=>{if(this.#a!=="unreported")for(let e of this.#s)e()};constructor(e,t){this.#e=e,this.#t=t,this.#i=e(),this.instance=this.#m(this.#i),this.inUse.add(this.instance)}current(){let e=this.#e();if(e===this.#i)return this.instance;let t=this.#n.get(e);return this.instance=t??this.#m(e),this.#i=e,(t===void 0||this.#r.tryStart((this.#c??new D).monotonicMs()))&&this.#f(),this.inUse.add(this.instance),this.instance}watchReply(e){return this.#a==="answered"?e:Promise.resolve(e).then(t=>{let r=this.#a==="unreported";return this.#a="answered",r&&this.#l(),t})}onReconnect(e){this.#o.push(e)}onClosed(e){this.#s.push(e)}lastDisconnectAtMs(e){this.#c=e;let t=this.instance.lastDisconnectAtMs?.(e)??this.#d;return t===void 0?void 0:Math.max(t,this.#d??t)}#m(e){let t=this.#t();return this.#n.set(e,t),t.onReconnect?.(this.#l),t.onClosed?.(this.#u),t}#f(){let e=[...this.inUse],t=this.#a==="answered";this.inUse.clear(),this.#a=t?"reported":"unreported",this.#d=this.#c?.monotonicMs(),dt(()=>{for(let r of e)r.dropSubscriptions?.(),r.close?.();t&&this.#l()})}};function V_(n,e){let t={};for(let[r,o]of Object.entries(n))typeof o=="function"&&(t[r]=(...s)=>Reflect.get(e(),r)?.(...s));return{...n,...t}}function Qi(n,e,{holdsLocks:t=!1}={}){if(typeof n=="function")return{name:e,evaluate:n};if(w(n,"evaluate"))return n;if(Vo(n))return $o(n,op(n,e));if(w(n,"ioredis"))return Qi(n.connect(),e);if($i(n))return yh(n,e);if(Lr(n))return $o(n,cl(n,e),{duplicator:t&&jf(n,e)});if(gi(n))return $o(n,ll(n,e),{duplicator:t&&lp(n,e)});if(w(n,"evalSha")&&w(n,"eval"))return U_(n,e,t);if(w(n,"evalsha")&&w(n,"eval"))return B_(n)?Dr(n,e):G_(n,e,t);throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function ji(n){let e=n.map((t,r)=>{let o=Qi(t,`instance-${r+1}`,{holdsLocks:!0});return H_(t)?{name:o.name,evaluate:W_}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:Li(n[r]);return s===void 0?t:{...t,name:s}})}function H_(n){return"shaScripts"in n&&"customCommands"in n}function W_(){throw new Error("UNSUPPORTED locks need Lua scripts that ioredis-mock can't run. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))")}function B_(n){return"core"in n&&!w(n,"on")}function U_(n,e,t){let r=()=>{if(t&&jp(n))throw new TypeError(`${e} is a multi-database client of node-redis (createMultiDbClient), on which processes that use different databases would hold the same lock. Give the locks a client of their own: createClient() for one server, or one for each of three servers`);return Wi(n,e)};return w(n,"on")?Il(()=>I(n),()=>$o(I(n),r(),{watch:_e(n),duplicator:t&&fh(n,e)})):{...r(),weakness:"hidden-reconnects"}}function G_(n,e,t){if(!w(n,"on"))return{...Dr(n,e),weakness:"hidden-reconnects"};let r=kt(n).isForwarded("EVALSHA")?Ce(n):n;return Il(()=>bt(n),()=>$o(r,Dr(n,e),{watch:wt(n),duplicator:t&&w(n,"duplicate")&&Wp(n,e)}))}var kh=new WeakMap;function $o(n,e,{watch:t=Se(n),duplicator:r}={}){let o=kh.get(n)??new Map;kh.set(n,o),e.close!==void 0&&t.endListeners.add(e.close);let s={...e,lastSeenRestartRecords:o,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:i=>t.reconnectListeners.add(i),onClosed:i=>t.endListeners.add(i)};return r?$p(s,t,r):s}import{createHash as sT}from"node:crypto";var bh=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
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
`;var wh=`-- Restarts the idle time of the marks that a holder has just used.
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
`;var Q_="--[[tidelock fence]] ",j_=" --[[end of fence]] ",Y_=" -- tidelock fence",Rh="tidelock-tag:",X_=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,z_=n=>X_.exec(n)?.[0].length??0;function Yi(n,e,t){let r=z_(n),o=t===void 0||/^#![^\n]*$/.test(n)?"":`
${t}${Y_}`;return n.slice(0,r)+Q_+e+j_+n.slice(r)+o}function vh({keys:n,args:e},t,r,o){return{keys:[...t,...n],args:[String(t.length),String(r),...e,o]}}var Sh=new WeakMap;function Xi(n){let e=Sh.get(n);return e===void 0&&(e=J_(n),Sh.set(n,e)),e}function J_(n){if($i(n))return Ll(n);if(Lr(n))return Uf(n);if(gi(n))return ki(n);if(Z_(n))return fn(n);if(Mh(n))return Jf(n);if(!w(n,"evalsha")&&!w(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return Ci(n,"the first argument","scripts"),nt(n)}function Th(n,e,t){if(Mh(n))return t(e).then(Ch);let r=Xi(n).findDecodingOption?.();return r instanceof Promise?r.then(o=>_h(o,e,t)):_h(r,e,t)}function _h(n,e,t){if(n===void 0)return t(e);let r=o=>{if(typeof o=="string")return n.restoreString(o,e);if(Array.isArray(o))return o.map(r);if(Buffer.isBuffer(o))return e?o:o.toString();if(typeof o!="object"||o===null||o instanceof Error)return o;for(let[s,i]of Object.entries(o))Reflect.set(o,s,r(i));return o};return t(!0).then(r)}function Eh(n,e){return Fr(e,vt(n)?.keyPrefix)}function Ch(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(Ch):n}function Z_(n){return w(n,"evalSha")}function Mh(n){return w(n,"ioredis")}var xh=`-- The part of wrapper.lua before the user's script: removes the fence's keys and arguments, and rejects a stale token.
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
`;var Ah=`-- The part of wrapper.lua after the user's script: adds the call's tag to the script's result, which is in \`reply\`.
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
`;function Lh(n){let e=n.includes("...")?"...":"",t=`${Oh(xh)} local reply = (function(${e}) do end`;return Yi(n,t,`end)() ${Oh(Ah)}`)}function Oh(n){return n.split(`
`).map(e=>e.trim()).filter(e=>e!==""&&!e.startsWith("--")).join(" ")}var Ph=Symbol.for("tidelock.apply-script");function Ih(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(nT(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${rT(n)}${t}`)}function nT(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function rT(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function Nh(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,Ph);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function qh([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>oT(i)?String(i):Ih(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function oT(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var iT=At({prefix:!0,idleMs:!0}),aT=/STALETOKEN (\d+) (\d+)\S* ?([\w:-]*)/,cT=/Error (?:while )?compiling/,dT=8,lT=256,Fh={source:"",keys:[],args:[],wantsBuffers:!1},Ji=class{#e;#t;#n;#r;#o=new D;#s=He(this.#o);#i=zi("enter",bh);#a=zi("touch",wh);#c=new Map;constructor(e,t={}){this.#e=Lr(e)?void 0:Qi(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||Vo(e)?void 0:e,Te(t,iT,{ownerName:"redisFence",aliases:{keyPrefix:"prefix",ttlMs:"idleMs"}});let{prefix:r="fence:",idleMs:o=0}=t;this.#n=Ao("prefix",r),this.#r=W("idleMs",L("idleMs",o),0,Number.MAX_SAFE_INTEGER)}async enter(e,t){jt(e),pi(e),t?.throwIfAborted();let r=this.#f(),o=[String(e.token),String(this.#r),r],s=this.#b(e);this.#g(s);let i=await this.#l(new gt(this.#i,s,o),t);if(!Array.isArray(i)||Gn(i.at(-1))!==r)throw new be;let[a,c,d]=i;if(Gn(a)!=="entered")throw await this.#p(e,Vh(e,Un(c),Un(d)))}async eval(e,t,...r){return this.#d(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#d(e,t,r,!0)}#d(e,t,r,o){if(jt(e),o&&this.#t===void 0)throw new TypeError(Wn);return typeof t=="string"||Buffer.isBuffer(t)?this.#u(e,{...qh(r),source:String(t),wantsBuffers:o}):Nh(t,r,s=>{let i=a=>this.#u(e,{...s,source:t.source,wantsBuffers:a});return this.#t===void 0?i(o):Th(this.#t,o,i)})}async#l(e,t){if(this.#t!==void 0)return e.run(Xi(this.#t));let[r,o]=[e.keys.map(Dh),e.args.map(Dh)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#u(e,t){let r=this.#m(e,t);this.#g(r.keys),t.signal?.throwIfAborted(),this.#t!==void 0&&Xi(this.#t).hidesResends&&(await this.#h(e,this.#m(e,Fh),Fh),r.mayHaveRun=!0);let[o]=await Promise.all([this.#h(e,r,t),this.#k(e)]);return o}#m(e,t){let{keys:r,args:o}=vh(t,this.#b(e),e.token,this.#f()),s=new gt(this.#w(t.source),r,o,t.wantsBuffers);return s.createRetryArgs=()=>[...o.slice(0,-1),this.#f()],s}#f(){return Rh+this.#s.runCheck(()=>this.#o.randomName(dT))}async#h(e,t,r){let o=a=>Gn(a)===t.args.at(-1);try{let a=await this.#l(t,r.signal);if(Array.isArray(a)&&o(a[0]))return a[1]?.[0]??null}catch(a){let c=S(a)?a.message:"";cT.test(c)&&await this.#y(r,t.keys);let[,d,l,m]=aT.exec(c)??[];if(d===void 0)throw a;let f=Vh(e,Number(d),Number(l));if(o(m))throw t.mayHaveRun?new Xe(f):await this.#p(e,f)}let{resources:s,token:i}=e;throw new Xe({resource:s.join(", "),token:i,highest:void 0,isMismatched:!0})}async#p(e,t){let r=new we(t);if(r.reason!=="stale"||!await If(e,this.#s))return r;let[o]=this.#b({resources:[t.resource]}),s=`delete the key ${o}. If another application uses that key, give each redisFence its own prefix`;return new we({...t,reason:"foreign-token",detail:s})}async#y({source:e,signal:t},r){await this.#l(new gt(zi("guard",Yi(e,"do return end")),r,[]),t)}async#k(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#l(new gt(this.#a,this.#b(e),t)).catch(()=>{})}#g(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>Eh(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#b({resources:e}){return e.map(t=>this.#n+(/(?:^|\})[^{}]*\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#w(e){let t=this.#c.get(e);return t===void 0&&(this.#c.size>=lT&&this.#c.clear(),t=zi("guard",Lh(e)),this.#c.set(e,t)),t}};function Dh(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function Vh({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function zi(n,e){return{name:n,source:e,sha1:sT("sha1").update(e).digest("hex")}}function st(n){if(n[0]!=="released")return;let e=B(n,"server"),[t,r]=[G(n,"holder_token"),G(n,"counter")],o=e===void 0?void 0:{holderToken:t,counter:r,server:e};return{kind:"released",count:Number(n[1]),subscribers:G(n,"subscribers")||0,missing:o}}function St(n){return n.kind==="released"?n.count:void 0}var Hr=`





`;var Wr=`



`;var Br=`
local function channel_of(lock, queue, is_plain)
return is_plain and queue or lock
end`;var Ur=`
local function is_gathering(waiter)
return string.sub(waiter, 1, 1) == '*'
end

local function is_permit(waiter)
return string.sub(waiter, 1, 1) == '+'
end


local function inbox_of(lock, queue, waiter, is_plain)
return (is_permit(waiter) and queue or channel_of(lock, queue, is_plain)) .. ':to:' .. waiter
end`;var Gr=`


local function tell(publish, channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var Zi=`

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
local token = can_count and grant_to and grant_to(value, ttl_ms, string.sub(queued_ms, 1, 2) == '00')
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
end`;var Hh=`
local tagged, record = read_record(4)
local tombstone_ms, publish = tonumber(ARGV[6]), ARGV[7]


local MAX_HANDED_TTL_MS = 10000
local may_reclaim = not record.is_checked or record.until_ms
local is_open = record.has_joined and not may_reclaim


local may_grant = is_open and record.detection ~= 'record' and record.detection ~= 'doubt'


local function granter(lock, counter)
return function(value, ttl_ms, removes_backup)

if may_grant and tonumber(ttl_ms) <= MAX_HANDED_TTL_MS and removes_backup then
local token = counters.value(record, redis.call('MGET', counter)[1]) + 1
local shown = string.format('%.0f', token)
redis.call('SET', lock, value .. '|' .. shown, 'PX', ttl_ms)
backups.note(lock, backup_fields.format(now_ms() + ttl_ms, value .. '|' .. shown))
redis.call('SET', counter, shown, 'PX', record.idle_ms)
counters.raise_high(record, token)
return shown
end
end
end


local function leave(lock, value)
local now = now_ms()
redis.call('ZREMRANGEBYSCORE', lock, '-inf', now)
backups.note_reader(lock, value, 0, now)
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
if was_held then
backups.note(lock, false)
end

how.grant_to = not was_reserved and granter(lock, counter)
is_free = token and not (notifies and hand_over(lock, queue, token, how))
if was_reserved and not notifies then
wake_first_writer(lock, queue)
end
elseif read_locks.exists(lock, record.is_plain) then
was_held, is_free = leave(lock, value)
if is_free then
backups.note(lock, false)
end

if is_free and not may_reclaim then
redis.call('DEL', counter)

is_free = not (notifies and hand_over(lock, queue, 0, how))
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
heard = heard + tell(publish, channel_of(lock, queue, record.is_plain), value)
end
end
return 'released ' .. count .. (heard > 0 and ' subscribers=' .. heard or '') .. (missing[1] and describe_missing(missing) or '')
end

backups.restore(record)
local answers, key = {}, 3
for arg = 8, #ARGV, 4 do
local count, value, audience, forced_ms = unpack(ARGV, arg, arg + 3)
local last = key + 4 * count - 1
answers[#answers + 1] = release(key, last, value, audience, tonumber(forced_ms))
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Wh=[Ks,Z,v,_,E,u,M,u,u,V,j,ce,u,fe,u,Y,u,k,k,ee,u,k,te,u,u,u,de,le,b,u,u,b,ne,u,ue,me,Re,u,Hr,u,Wr,Br,Ur,u,Gr,Zi,Hh].join(`
`);function pn(n){return S(n)&&/\bTRYAGAIN\b|redirections.{0,200}\b(ASK|MOVED)\b/.test(n.message)}function ea(n){return S(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function Bh(n){return S(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}function Xn({message:n}){let[e=""]=/\bNOPERM\b.*/.exec(n)??[],[,t=""]=/ to access (.*)/.exec(e)??[];return/\bWRONGTYPE\b/.test(n)||/\bkeys?\b/.test(t)}function Nl({code:n,message:e}){return n==="ECONNRESET"||n==="EPIPE"||e==="Socket closed unexpectedly"}function Uh({message:n}){return/\bUNSUPPORTED:? locks\b/.test(n)}var Kr=`


local function holds(lock, value, is_plain)
local holder = redis.pcall('GET', lock)
if type(holder) ~= 'table' then
return holder == value or token_of(holder, value) ~= nil
elseif not read_locks.exists(lock, is_plain) then
return false, 'broken ' .. holder.err
end
return (tonumber(redis.call('ZSCORE', lock, value)) or 0) > now_ms()
end`;var $r=`


local function lengthen(lock, value, ttl_ms, is_reader)
local ends_ms = is_reader and now_ms() + ttl_ms
if ends_ms and ends_ms > (tonumber(redis.call('ZSCORE', lock, value)) or 0) then
redis.call('ZADD', lock, string.format('%.0f', ends_ms), value)
end
local left_ms = redis.call('PTTL', lock)
if left_ms < tonumber(ttl_ms) then
redis.call('PEXPIRE', lock, ttl_ms)
end
return math.max(left_ms, tonumber(ttl_ms))
end`;var Gh=`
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
`;var Kh=[v,v,_,E,u,u,M,u,fe,u,Y,Kr,u,u,$r,Gh].join(`
`);var $h=`













`;var Qh=`
local tagged, record = read_record(4)
local grace = record.until_ms and string.format(' until_ms=%.0f', record.until_ms) or ''
local now = now_ms()
local grace_left_ms = record.until_ms and record.until_ms - now or 0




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

if not record.is_checked and (next(is_missing) or action == 'assert' or record.is_missing) then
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
local left_ms = (record.until_ms or action == 'extend') and lengthen(KEYS[i], value, ttl_ms, is_reader)

if is_reader then
backups.note_reader(KEYS[i], value, tonumber(redis.call('ZSCORE', KEYS[i], value)), now)
elseif record.until_ms then
backups.note(KEYS[i], backups.lasting(KEYS[i], now + left_ms, value .. '|' .. token))
elseif left_ms or not backups.has(KEYS[i], value) then
backups.refresh(KEYS[i], now)
end
end
return 'extended' .. grace
end

backups.restore(record)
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
`;var jh=[$h,Z,v,_,E,u,M,u,u,V,j,ce,u,k,k,ee,u,k,te,u,u,u,de,le,b,u,u,b,ne,u,ue,me,Re,u,u,u,fe,u,Y,Kr,u,u,$r,Qh].join(`
`);var Qo={name:"extend",source:jh,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone","confirmed"],args:["count","value","ttl_ms","token","mode","action","insists_on"]};function Yh(n,{ttlMs:e,token:t,action:r,insistsOn:o="no"}){let{resources:s,value:i,mode:a="exclusive"}=n,c={count:s.length,value:i,ttl_ms:e,token:t,mode:a,action:r,insists_on:o},d=P(Qo.keys,s,i);return{script:Qo,keys:d,args:C(Qo.args,c),parse:Qr}}function Qr(n){let[e]=n;if(!(e!=="extended"&&e!=="lost"&&e!=="contested"))return{kind:e,graceEnd:B(n,"until_ms"),why:B(n,"why")}}var Xh=`
local tagged = read_head()
local value, amount, action = ARGV[3], ARGV[4], ARGV[5]
local key_prefix, now = string.sub(KEYS[1], 1, #KEYS[1] - #ARGV[6]), now_ms()


local function change(ends_ms)
return action ~= 'release' and ends_ms > now and math.max(ends_ms, now + amount) or 0
end


local function touch(lock)
local field = 'held:' .. lock
local ends_ms, content, is_listed = backup_fields.parse(redis.call('HGET', KEYS[1], field) or '0 ')
if ends_ms <= now or not (token_of(content, value) or not content and reader_lists.update(lock, value, now, change) > 0) then
return false
elseif action ~= 'release' then
backup_fields.write({ field, backup_fields.format(change(ends_ms), content, is_listed) })
elseif content then
backup_fields.delete({ field })
end
return true
end

local has_all = true
for i = 7, #ARGV do
has_all = touch(key_prefix .. ARGV[i]) and has_all
end
return tagged(action == 'release' and 'released ' .. amount or (has_all or action ~= 'extend') and 'extended' or 'lost')
`;var zh=[v,v,_,E,u,M,u,fe,u,ee,u,k,te,Xh].join(`
`);var ta={name:"touch-backup",source:zh,head:"head",waitsForDisk:!0,isUnbatched:!0,keys:[],args:["value","amount","action","record"]};function jo({resources:n,value:e},{action:t,amount:r},o){let s=P(["lock"],n),i=o.restartRecordKeyFor(s[0]),a=[...C(ta.args,{value:e,amount:r,action:t,record:i}),...s];return{script:ta,firstKey:i,keys:[],args:a}}var Yo={name:"touch",source:Kh,head:"head",ignoresRecord:!0,waitsForDisk:!0,isUnbatched:!0,keys:["lock"],args:["value","ttl_ms","action"]};function hn(n,e){return{...Jh(n,e,"extend"),parse:Qr,claim:n,ttlMs:e,isAcquisition:!1}}function na(n){return{...Jh(n,0,"release"),parse:st}}function Jh({resources:n,value:e},t,r){let o=C(Yo.args,{value:e,ttl_ms:t,action:r});return{script:Yo,keys:P(Yo.keys,n),args:o}}function Zh(n){return{...na(n),fallback:(e,t)=>e.kind==="released"?{...jo(n,{action:"release",amount:e.count},t),parse:st}:void 0}}function ey(n,e){return{...hn(n,e),fallback:(t,r)=>t.kind==="extended"?{...jo(n,{action:"extend-if-any",amount:e},r),parse:Qr}:void 0}}var Xo={name:"release",source:Wh,head:"record",callArgs:["tombstone_ms","publish"],keys:["lock","counter","tombstone","queue"],args:["count","value","audience","forced_ms"]};function Q(n,e,t,r=0){let{resources:o,value:s}=n;return{script:Xo,keys:P(Xo.keys,o,s),args:C(Xo.args,{count:o.length,value:s,audience:e,forced_ms:r}),parse:st,cachedUnbatchedCall:void 0,retryForMs:t,fallback:i=>t>0?ql(i,n):void 0}}function ql(n,e){return n.kind==="down"&&pn(n.cause)?Zh(e):void 0}var ra=`









`;var ty=`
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
`;var ny=[ra,v,_,E,ty].join(`
`);var zo={name:"scan",source:ny,head:"head",isUnbatched:!0,keys:["lock"],args:["detail","own_prefix"]},ET={kind:"free"};function Jo(n,e){let t=e===void 0?"brief":"details";return{script:zo,keys:P(zo.keys,n),args:C(zo.args,{detail:t,own_prefix:e??""}),parse:([r,...o])=>r==="permits"?{kind:r,permits:o.map(CT)}:void 0}}function CT(n){if(n==="0")return ET;let[e,t]=n.split("=");return{kind:"taken",remainingMs:e==="-1"?void 0:Number(e),ownName:t}}async function jr(n,e,t={}){let[r]=await Oo(n.context,Dl(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function ry(n,e,t){let r=await jr(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let o=await oy(n,e);return o[0]&&{...o[0],holders:o}}async function oy(n,e){let t=await MT(n.context,Dl(n,e,{}).resource);return(await Promise.all(t.map(o=>jr(n,e,{slot:o})))).flatMap((o,s)=>o===void 0?[]:{...o,slot:t[s]})}async function MT(n,e){let{inspections:t,cancellations:r,settings:o}=n;await t.whenEntered(r.forSignal(void 0));try{r.throwIfClosed();let s=Jo(xm(o.prefix,e,qn)),i=await en(n,{resource:e,action:"inspect",request:s,select:({permits:a})=>a});return[...new Array(qn).keys()].filter(a=>i.some(c=>c[a]?.kind!=="free"))}finally{t.leave()}}async function Fl(n,e,t){let{context:r}=n,o=W("token",t.token,0,Nm),s=Dl(n,e,t),i=(await Oo(r,s)).filter(c=>c.token===o);if(i.length===0&&t.slot===void 0)return xT(n,e,o);if(i.some(({readers:c})=>c>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:c,value:d})=>{n.findHeld(d)?.markLost();let l=Math.ceil(Math.min(c,ve))+r.restartPolicy.graceMs;return en(r,{resource:e,action:"release",request:Q({resources:[s],value:d},"waiters",0,l),select:m=>St(m)})});return(await Promise.all(a)).flat().includes(1)}async function xT(n,e,t){let r=(await oy(n,e)).filter(o=>o.token===t).map(({slot:o})=>o);if(r.length>1)throw new RangeError(`the permits ${r.join(", ")} of ${e} have the token ${t}: pass the slot that inspect() reports`);return r[0]!==void 0&&Fl(n,e,{token:t,slot:r[0]})}function Dl({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=Cr(e),{prefix:o}=n.settings;return t===void 0?ke(o,r):Pt(o,r,W("slot",t,0,qn-1))}function oa(n){let{held:e}=n;e.state!=="transferred"&&(n.isNested||e.doubt!==void 0?n:e).ensureValid()}function sa(n){return n.state==="held"&&n.trustedMs<1}function ia(n,e,t){if(e?.wasHeld===!1)return n.takeover??(t?n.lossRecord?.loss:void 0)}var Vl=new xe,aa=class{#e=new Set;#t=new Map;request(e,t){let r=Vl.enclosing();this.#n(e,r)||this.#t.set(e,{enclosing:r,wake:t})}isTaken(e){return this.#e.has(e)}leave(e){if(this.#t.delete(e),!!this.#e.delete(e))for(let[t,{enclosing:r,wake:o}]of this.#t)this.#n(t,r)&&this.#t.delete(t)&&o()}wakeAll(){for(let{wake:e}of this.#t.values())e()}#n(e,t){for(let r of this.#e)if(!t.includes(r)&&AT(r,e))return!1;return this.#e.add(e),!0}};function AT(n,e){return!(n.isShared&&e.isShared)&&n.resources.some(t=>e.resources.includes(t))}function sy(n,e){let{held:t}=n,{world:r}=t.context.settings;return new Promise((o,s)=>{let i,a=!1,c=()=>{a=!0,s(t.lossRecord?.loss)},d=t.upkeep.ensureNotifier().addListener(()=>{t.state!=="transferred"&&(i=r.setTimer(c,vd,{keepsAlive:!0}))}),l=()=>{d(),i?.cancel()},m=p=>{try{oa(n),o(p)}catch(h){s(h)}l()},f=p=>{a&&t.lossRecord!==void 0?OT(t.lossRecord.loss,p):n.signal.aborted&&t.state!=="transferred"&&Hl(p,n.signal.reason),s(p),l()};e(n).then(m,f)})}function Ht(n){return e=>{let{held:t,nestedTurn:r}=e;return r===void 0?Ae.run(t,()=>n(e)):Ae.run(t,()=>Vl.run(r,()=>n(e)))}}function OT(n,e){[...Lt(e)].includes(n)||(n.cause??=e)}function Hl(n,e){for(let t of Lt(n)){if(!S(t)||t===e)return;if(t.cause===void 0){Reflect.set(t,"cause",e);return}}}var iy=`
local tagged, record = read_record(1)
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
backups.refresh(lock, now_ms())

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

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
local count, value, ttl_ms, sender, sender_token, tombstone_ms, action = unpack(ARGV, arg, arg + 6)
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
`;var ay=[zt,Z,v,_,E,u,M,u,u,V,j,ce,u,u,Ue,u,u,b,u,k,k,ee,u,k,te,u,u,u,de,le,b,u,u,b,ne,u,ue,me,Re,u,mt,u,fe,u,Y,Zt,Rr,iy].join(`
`);var Yr={name:"adopt",source:ay,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],lastKeys:["sender_tombstone"],args:["count","value","ttl_ms","sender","sender_token","tombstone_ms","action"]};function cy(n,e){return{...ly(n,e,"adopt"),parse:ze,claim:n,ttlMs:e.ttlMs,isAcquisition:!0}}function dy(n,e){return{...ly(n,{...e,ttlMs:0},"undo"),parse:st,retryForMs:e.ttlMs}}function ly({resources:n,value:e},{ttlMs:t,tombstoneMs:r,sender:o},s){let i={count:n.length,value:e,ttl_ms:t,tombstone_ms:r,action:s};return{script:Yr,keys:[...P(Yr.keys,n,e),...P(Yr.lastKeys,n,o.value)],args:C(Yr.args,{...i,sender:o.value,sender_token:o.token})}}var uy=`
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
`;var my=[zt,v,_,E,u,Gr,u,u,M,$r,u,Y,uy].join(`
`);var Zo={name:"want",source:my,head:"head",callArgs:["publish"],keys:["lock"],args:["count","duration_ms","message","action"]};function fy(n,e,t){let r=e>0?"mark":"unmark",o=C(Zo.args,{count:n.length,duration_ms:e,message:t,action:r});return{script:Zo,keys:P(Zo.keys,n),args:o,parse:lt("wanted")}}function py(n){return Object.fromEntries(Object.entries(n??{}).filter(([,e])=>e!==void 0))}var Wl=256,IT=2**48,NT=10,ca=class{#e;constructor(e){this.#e=IT+Wl*(Number.parseInt(e.slice(0,NT),16)||0)}next(){return this.#e+=Wl}};function Bl(n,e){if(typeof n=="number")return n>=e&&n<e+Wl?n-e:void 0;let t=Gn(n)??"",r=t.indexOf(" ");return r<0?Bl(Un(n),e):Number(t.slice(0,r))===e?t.slice(r+1):void 0}function es(n,{script:e,keys:t,args:r,tag:o,signal:s,onDiskWithinMs:i},a){let c=l=>{let m=Bl(l,o);m!==void 0&&(n.hasRunScript=!0),a(m??qT(n,l))},d;try{d=i===void 0?n.evaluate(e,t,r,s):n.evaluateOnDisk?.(e,t,r,{timeoutMs:i,signal:s})}catch(l){return a(Wt(l)),!1}return typeof d=="object"&&d!==null&&"then"in d&&typeof d.then=="function"?(d.then(c,l=>a(Wt(l))),!0):(c(d),!1)}function qT(n,e){if(S(e))return e;if(e===void 0)return In(e);let t=new be;if(n.hasRunScript===!0)return t;let r=typeof e=="number"?e:"\u2026";return new Error(`${In(r).message}. Otherwise, ${t.message}`)}function Wt(n){return S(n)?n:new Error(String(n))}function zn({mode:n}){return n==="disk"||n==="nothing"}function hy({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var FT={none:{keys:[],args:[]},head:{keys:["record"],args:["database","naming"]},record:{keys:["record","witness"],args:["database","naming","detection","policy","idle_ms"]}};function Ul(n,e){let{restartPolicy:t,layout:r}=n,o=t.mode==="record"||t.mode==="run-id",s={none:()=>[],head:c=>[c],record:c=>[c,Gs(c,zn(t))]},i=({head:c,callArgs:d=[],waitsForDisk:l},m)=>{let f={database:String(r.database??""),naming:r.naming,detection:m,policy:hy(t),idle_ms:String(n.counterIdleMs),tombstone_ms:String(n.tombstoneMs),publish:e,flags:[o&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")},p=[...FT[c].args,...d].map(h=>f[h]);return{keysFor:s[c],args:p,onDiskWithinMs:l?n.diskTimeoutMs:void 0}},a={};return(c,d)=>{let l=a[d]??=new WeakMap,m=l.get(c);if(m!==void 0)return m;let f=i(c,d);return l.set(c,f),f}}function ts(n,e,t,r){let o=yy(e.args,n.args,1);return o[o.length-1]=Us(r),{head:e,tag:r,keys:yy(e.keysFor(t),n.keys,0),args:o}}function yy(n,e,t){let r=new Array(n.length+e.length+t);for(let o=0;o<n.length;o++)r[o]=n[o];for(let o=0;o<e.length;o++)r[n.length+o]=e[o];return r}var gy=`






















`;var ky=`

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

evictions = given.evictions,
}
















for flag in string.gmatch(given.flags, '%S+') do
client[flag] = true
end

client.policy_field = 'checked:' .. given.grace_ms .. (client.trusts_disk and ':disk' or '')
.. (client.distrusts_new and ':new' or '') .. (client.is_alone and '' or ':quorum')
return client
end`;var by=`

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
end`;var wy=`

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
end`;var Ry=`




































local function read_record(client)
local fields = {
'high', 'floor', 'since', 'created', 'until', 'why', 'grace', client.policy_field, 'begun', 'mark',
'id', 'term', 'node', 'token-id', 'token-term', 'run', 'synced', 'unevicted', 'doubt', 'replaces', 'setup', 'ended',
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
end`;var vy=`

local function eviction_policy(server)
return fact(server, 'memory', 'maxmemory_policy') or ''
end

local function stamp_of(server)
return eviction_stamp(server.id, function(section, name)
return fact(server, section, name)
end)
end



local function last_eviction_ms(server, client)
local has_evicted = string.find(eviction_policy(server), '^allkeys')
and (fact(server, 'stats', 'evicted_keys') ~= '0' or may_have_reset_stats())
local stamp, seen_ms = string.match(client.evictions, '^(%S+)@(%d+)$')
return has_evicted and (stamp and stamp == stamp_of(server) and tonumber(seen_ms) or server.now)
end



local function note_unevicted(server, record, client)
local stamp = not client.is_sweep and server.own_id and eviction_policy(server) == 'noeviction' and stamp_of(server)
local high = record.high_token or record.is_missing and 0
if stamp and high and stamp ~= string.match(record.unevicted, '^%S*') then
set(record, 'unevicted', stamp .. ' ' .. whole(high))
end
end`;var Sy=`

`;var _y=`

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
elseif takes_locks and redis.pcall('HSCAN', KEYS[1], 0, 'COUNT', 1).err then
return 'UNSUPPORTED locks need the permission +hscan, to remove the backups of expired locks'
end
end`;var Ty=`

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
end`;var Ey=`


`;var Cy=`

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
if not client.distrusts_new or client.is_test or client.is_engine then
return nil
elseif follows_predecessor(server, client) then
return server.now < server.started_ms + record.grace_ms and (record.since_ms or server.started_ms)
elseif created_ms < server.started_ms + math.max(MAX_START_MS, record.grace_ms) then

return server.second_offset and since_noticed(server, record, client) or created_ms
end
end



local function new_server(server, record, client)
if record.why ~= '' or (record.checked_ms and record.created ~= record.since .. ' ' .. server.id) then
return nil
end
local evicted_ms = math.min(last_eviction_ms(server, client) or 0, record.since_ms or server.now)
local since_ms = math.max(evicted_ms, since_empty(server, record, client) or 0)
if since_ms + record.grace_ms > server.now then
return since_ms, since_ms == evicted_ms and 'evicted' or 'emptied'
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
end`;var My=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var xy=`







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
end`;var Ay=`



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
end`;var Oy=`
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
note_unevicted(server, record, client)
date_new_record(server, record, client)
save(record)
server.has_witness = server.needs_witness and write_witness(KEYS[2]) or server.has_witness
return reply('checked', { { 'signs', signs_of(server) } })
end

forget_unproven_date(server, record, client)
read_cluster(server)
server.change = change_of(server, record, client)
local grace = plan_grace(server, record, client)
if client.is_sweep and not grace.is_lengthened and not server.change then
return tagged('checked')
elseif needs_slots(server, client, grace) then
return tagged('needs-slots')
elseif client.can_date_evictions and grace.is_lengthened and grace.reason == 'new_server' and grace.why == 'evicted' and stamp_of(server) then
return reply('needs-evictions', { { 'evictions', stamp_of(server) .. '@' .. whole(server.now) }, { 'node_term', server.node_term } })
end

write_grace(server, record, client, grace)
note_predecessor(server, record, client)
write_doubt(server, record, client)
note_unevicted(server, record, client)
local other_setup = compare_setups(server, record, client)
write_process(server, record, client)
set_expiry(server, record, client, grace)



local is_eviction = (grace.why or record.why) == 'evicted' and not server.change
local concerns_one_slot = is_eviction or (grace.reason == 'new_server' and server.own_id and server.node ~= '')

local has_begun = grace.until_ms > server.now and (server.change or record.until_ms <= server.now) and not concerns_one_slot
return reply('checked', {
{ 'signs', signs_of(server) },
{ 'id', server.id },
{ 'since', whole(grace.since_ms) },
{ 'grace_left_ms', grace.until_ms > server.now and whole(grace.until_ms - server.now) },
{ 'grace', has_begun and 'begun' or is_eviction and grace.until_ms > server.now and 'evicted' },
{ 'reason', grace.reason },
{ 'node_term', server.node_term },
{ 'epoch', info_field(server.cluster, 'cluster_current_epoch') },
{ 'other_setup', other_setup },
{ 'doubt_left_ms', client.is_first and record.doubt_ms > server.now and whole(record.doubt_ms - server.now) },
{ 'traits', client.is_first and traits_of(server) },
})
`;var Ly=[gy,v,_,E,u,ky,u,b,M,u,u,V,j,by,u,b,wy,u,Ry,u,b,b,ne,u,u,vy,u,Sy,_y,u,b,Ty,u,Ey,u,Cy,u,b,My,u,xy,u,Ay,Oy].join(`
`);var da={name:"check",source:Ly,head:"head",keys:["witness"],lastKeys:["absent"],args:["grace_ms","overlap_ms","flags","last_id","info","synced_id","last_since","nodes","age_ms","disconnected_ms","setup","last_term","evictions"]},ZT=["checked","needs-facts","needs-slots","needs-database","needs-evictions"];function Py({witness:n,absent:e},t){let r=da.args.map(o=>`${o}=${t[o]}`);return{script:da,keys:e===void 0?[n]:[n,e],args:r,parse:eE}}function eE(n){let e=ZT.find(r=>r===n[0]);if(e===void 0)return;let t=r=>B(n,r)??"";return{kind:e,availableDetections:t("signs"),id:t("id"),since:t("since"),hasStartedGrace:t("grace")==="begun",isEviction:t("grace")==="evicted",graceLeftMs:Number(t("grace_left_ms")),hasSeenOtherData:t("reason")==="data_loss",nodeTerm:t("node_term"),clusterEpoch:Number(t("epoch")),evictionSighting:t("evictions"),doubtLeftMs:Number(t("doubt_left_ms")),otherSetup:t("other_setup"),traits:B(n,"traits")?.split(",")??[]}}var la=`






`;var Iy=`
local tagged = read_head()
local node, sighting = ARGV[3], ARGV[4]
local stored = redis.call('HGET', KEYS[1], node) or ''
if string.match(stored, '^.*@') ~= string.match(sighting, '^.*@') then
stored = sighting
redis.call('HSET', KEYS[1], node, stored)
end
return tagged('dated evictions=' .. stored)
`;var Ny=[la,v,_,E,Iy].join(`
`);var ua={name:"evictions",source:Ny,head:"head",isUnbatched:!0,keys:[],args:["node","sighting"]};function qy(n,e){return{script:ua,keys:[],args:C(ua.args,{node:n,sighting:e}),parse:t=>t[0]==="dated"?{kind:"dated",firstSighting:B(t,"evictions")??""}:void 0}}var Fy=`
local tagged = read_head()
local pause_ms, new_master_since = tonumber(ARGV[3]), ARGV[4]
local high, since, stored_until = unpack(redis.call('HMGET', KEYS[1], 'high', 'since', 'until'))
local until_ms = now_ms() + pause_ms
if pause_ms == 0 or not high or since == new_master_since or (tonumber(stored_until) or 0) >= until_ms then
return tagged('unchanged')
end
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', until_ms))
return tagged('retired')
`;var Dy=[la,v,_,E,u,M,Fy].join(`
`);var ma={name:"retire",source:Dy,head:"head",keys:[],args:["pause_ms","new_master_since"]};function Vy(n,e){let t=C(ma.args,{pause_ms:n,new_master_since:e});return{script:ma,keys:[],args:t,parse:lt("retired","unchanged")}}var fa=class{hasLostANode=!1;suspicionCount=0;#e;#t=new Map;#n=0;#r=0;constructor(e){this.#e=e}get knowsNodes(){return this.#t.size>0}onReconnect(){this.#n++,this.hasLostANode||=this.knowsNodes}recordCheck(e){let{nodeTerm:t,graceLeftMs:r,clusterEpoch:o}=e;this.hasLostANode||(this.#r=Math.max(this.#r,o));let s=this.#o(e)?this.#s(r):this.#t.get(t);this.#t.delete(t),this.#t.set(t,s);let[i=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(i)}latestSuspicionOf(e){return this.#t.get(e)?.number??0}toScriptArgument(e){let t=[...this.#t.keys()].map(r=>`${r}=${this.#i(r)}`);return e!==void 0&&t.unshift(`${e.split(":")[0]}:/=${this.#i(e)}`),t.length===0?"":`${t.join(" ")} *=${this.#r}`}#o({nodeTerm:e,graceLeftMs:t,hasStartedGrace:r}){if(t<=0)return!1;let o=this.#t.get(e);if(o===void 0)return!0;if(!e.endsWith(":/"))return!1;let s=r&&this.#e.monotonicMs()>o.endsAtMs;return o.reconnectCount<this.#n||s}#s(e){let t=this.#e.monotonicMs(),r=t+e;return{number:++this.suspicionCount,seenAtMs:t,endsAtMs:r,reconnectCount:this.#n}}#i(e){let t=this.#t.get(e),r=this.#e.monotonicMs();return t!==void 0&&r<=t.endsAtMs?Math.floor(r-t.seenAtMs):-1}};var Wy=15e3;function By(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=s??o!=="nothing",c=l=>Math.ceil(l+_r(l,i));return{mode:o==="nothing"&&a?"disk":o,graceMs:c(e),overlapMs:c(t),isOnlyInstance:r,quarantinesNewServers:a,hasShortcuts:a&&s===void 0}}var pa=["",""],Hy=3,oE=500,sE=4096,iE=1e3,aE=64,cE=3e4,ha=class{#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r;#o;#s=new Map;#i=new Map;#a=new Set;#c;#d=!1;#l=0;#u="none";#m;#f=0;#h=Number.NEGATIVE_INFINITY;#p=!1;#y=Number.NEGATIVE_INFINITY;#k=new Set;#g;constructor(e,t){this.#r=e,this.#o=t,this.#c=new fa(t.world),this.#e=t.restartPolicy.mode==="run-id"?"id":"witness"}get detection(){return this.#t?this.#o.world.monotonicMs()<this.#n||this.#x()?"doubt":this.#e:this.#e}get reconnectCount(){return this.#f}get isUsed(){return this.#m!==void 0}beforeCall(e,t){this.#u!=="locks"&&(this.#u=t?"queries-only":"locks"),this.#d&&++this.#l%sE===0&&this.check(e,!0),!this.#a.has(e)&&(this.#a.add(e),this.#m??=this.#o.world.monotonicMs(),this.check(e))}hasChecked(e){let t=this.#s.get(e);return t?.isComplete===!0&&t.reconnectCount===this.#f}onReconnect(e=[...this.#a].slice(-this.#o.maxProbedRecords)){this.#f++,this.#c.onReconnect(),this.#h=this.#o.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#o.world.monotonicMs(),o=this.#i.get(e);if(o?.reconnectCount===this.#f&&r-o.startedAtMs<oE)return o.done;let s=this.#c.knowsNodes&&this.#s.get(e)?.isComplete!==!0,i=this.#b(e,{rereads:t,canCheckSlots:s}).catch(Wt).finally(()=>{this.#i.get(e)?.done===i&&this.#i.delete(e)});return this.#i.set(e,{done:i,startedAtMs:r,reconnectCount:this.#f}),i}async noticeLosses(e){let t=await this.#T();for(let r of e){let o=await this.#E(r,t,{});if(S(o))throw o}}async#b(e,{rereads:t=!1,...r}={}){let o={reconnectCount:this.#f,suspicionCount:this.#c.suspicionCount},s=l=>this.#R(e,l,o),i=this.#r.info!==void 0||this.#r.syncedRun!==void 0,a=t?await this.#T():i?void 0:pa,c=this.#o.layout.database===void 0&&this.#r.hasLeftDatabase0?.()===!0,d=await this.#E(e,a,{onResult:s,...r,checksDatabase:c});!S(d)&&d.kind==="needs-database"&&(await this.#r.restoreDatabase?.(),d=await this.#E(e,a,{onResult:s,...r}));for(let l=1;!S(d)&&d.kind==="needs-facts"&&l<=Hy;l++)d=await this.#E(e,l<Hy?await this.#T():pa,{onResult:s,...r});return S(d)?d:d.kind==="needs-slots"?(this.#s.get(e)?.isComplete!==!0&&await this.#_(),this.#b(e)):d.kind==="needs-evictions"?this.#b(e,{...r,evictions:await this.#S(d)}):this.#C(d,o)?this.#b(e):(this.#p=!0,this.#w(d),d.hasStartedGrace&&this.#O(d.nodeTerm),this.#L(e,d),this.#o.onChecked(e,d),this.#P(d.availableDetections))}#w({availableDetections:e,id:t,doubtLeftMs:r}){let{restartPolicy:o,world:s}=this.#o;r>0&&(this.#n=s.monotonicMs()+r),this.#t=e==="none"&&t===""&&!zn(o)}#_(){let e=new Map;for(let[t,{nodeTerm:r,isComplete:o}]of this.#s)o&&e.set(r,t);return this.#v(Promise.all([...e.values()].map(t=>this.check(t))))}async#S({nodeTerm:e,evictionSighting:t}){let{scripts:r,evictionsKey:o,signal:s}=this.#o,i=qy(e.split(":")[0],t),a={...this.#M(i,o?.()??""),script:r.evictions,signal:s},c=await this.#v(new Promise(l=>es(this.#r,a,l))),d=c===void 0?void 0:Jt([{request:i}],c)[0];return d?.kind==="dated"?d.firstSighting:t}#v(e){return new Promise(t=>{let r=this.#o.world.setTimer(()=>t(void 0),iE);e.then(o=>{r.cancel(),t(o)})})}#R(e,t,r){let{kind:o,id:s,since:i,nodeTerm:a}=t;if(o!=="checked"&&(o!=="needs-facts"||this.#s.has(e)))return;let c={id:s,since:i,nodeTerm:a},d=o==="checked"&&!this.#C(t,r);this.#s.set(e,{...c,reconnectCount:r.reconnectCount,isComplete:d}),o==="checked"&&s!==""&&this.#r.lastSeenRestartRecords?.set(e,c),a!==""&&this.#o.allRecordKeys()!==void 0&&this.#c.recordCheck(t.isEviction?{...t,graceLeftMs:0}:t)}#C({nodeTerm:e,graceLeftMs:t,isEviction:r},o){return(t===0||r)&&this.#c.latestSuspicionOf(e)>o.suspicionCount}#L(e,{since:t,graceLeftMs:r}){let{scripts:o,layout:s,restartPolicy:i,world:a,signal:c}=this.#o;if(this.#r.evaluateOnFormerMaster===void 0||c.aborted||zn(i))return;let d=Math.max(0,Math.min(i.overlapMs,r-i.graceMs)),{keys:l,args:m}=this.#M(Vy(d,t),e),f=[e,s.database,s.naming].join(" ");this.#r.evaluateOnFormerMaster(o.retire,l,m,{scope:f,world:a}).catch(()=>{})}#M(e,t){let{heads:r,tags:o}=this.#o;return ts(e,r(e.script,this.#e),t,o.next())}#x(){let{world:e,restartPolicy:t}=this.#o;return e.monotonicMs()-this.#h<t.graceMs}#P(e){let{restartPolicy:t}=this.#o;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=zn(t)?"token-id":"id";this.#e=e==="none"?"record":e==="id"?r:"witness"}async#T(){let[e,t]=await Promise.all([this.#r.info?.().catch(r=>{if(r instanceof be)throw r}),this.#r.syncedRun?.().catch(()=>{})]);return this.#d=t!==void 0,[e??"",t??""]}#E(e,t,{onResult:r,sweptTerm:o,canCheckSlots:s,checksDatabase:i,evictions:a}){let{scripts:c,restartPolicy:d,signal:l,world:m}=this.#o;if(l.aborted)return Promise.resolve(Wt(l.reason));let f=this.#s.get(e),p=f?.isComplete===!0?f:this.#r.lastSeenRestartRecords?.get(e)??f,h=[d.isOnlyInstance&&"is_alone",d.mode==="nothing"&&"skips_grace",d.mode==="disk"&&"trusts_disk",d.quarantinesNewServers&&"distrusts_new",d.hasShortcuts&&this.#o.shortcuts(),this.#t&&"is_blind",!this.#p&&"is_first",r===void 0&&"is_sweep",this.#x()&&"has_reconnected",this.#c.hasLostANode&&"has_lost_a_node",s===!0&&"can_check_slots",r!==void 0&&a===void 0&&this.#o.evictionsKey?.()&&"can_date_evictions",t!==void 0&&"has_facts"],y=this.#r.lastDisconnectAtMs?.(m),[R,T]=t??pa,z={witness:Gs(e,zn(d)),absent:i?`${e}:none`:void 0},je=Py(z,{grace_ms:d.graceMs,overlap_ms:d.overlapMs,flags:h.filter(Boolean).join(" "),last_id:p?.id||(f!==void 0&&f.reconnectCount<this.#f?"?":""),info:R,synced_id:T,last_since:p?.since??"",nodes:this.#c.toScriptArgument(o),age_ms:Math.ceil(m.monotonicMs()-(this.#m??m.monotonicMs())),disconnected_ms:y===void 0?"":Math.ceil(m.monotonicMs()-y),setup:this.#u==="queries-only"?"":this.#o.setup,last_term:p?.nodeTerm??"",evictions:a??""}),Ye={...this.#M(je,e),script:c.check,signal:l};return new Promise(En=>es(this.#r,Ye,uo=>{let De=Jt([{request:je}],uo)[0];De.kind!=="down"&&r?.(De),En(De.kind==="down"?De.cause:De)}))}async#O(e){let t=this.#o.world.monotonicMs(),r=this.#o.allRecordKeys()?.[Symbol.iterator]();t-this.#y>=cE&&this.#k.clear();let o=this.#c.latestSuspicionOf(e);if(r===void 0||this.#k.has(o))return;this.#k.add(o),this.#y=t,this.#g=r;let s=async()=>{for(let i=!0;;i=!1){let a=r.next();if(a.done===!0||(i||await new Promise(l=>this.#o.world.defer(l)),this.#g!==r))return;let c=a.value,d=this.#s.has(c)?this.check(c):this.#E(c,pa,{sweptTerm:e});if(S(await d))return}};await Promise.all(Array.from({length:aE},s))}};var ya=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};var yn=class{#e;#t;#n=[];tickCount=0;#r=()=>{this.tickCount++;let e=this.#n;this.#n=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e,t=lm){this.#e=e,this.#t=t}get hasCallbacks(){return this.#n.length>0}add(e){if(this.#n.length===0){this.#t(this.#r),this.#n.push(e);return}let t=this.#e.captureContext();this.#n.push(()=>t.runInAsyncScope(e))}whenDrained(){return new Promise(e=>this.add(e))}};var ga=class{bytes=0;#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432&&this.#t.isStalled;if(r){let o=this.#e.monotonicMs();if(o-this.#r<5e3)return;this.#r=o}return this.bytes+=t,{bytes:t,resetCount:this.#n,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#n&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#n++,this.bytes=0}};var dE=[{code:"TIDELOCK_NO_INFO",applies:({traits:n})=>n.includes("no-info"),problem:()=>"doesn't let your user call INFO, so locks cost more and pause for longer, and tidelock can miss a failback after which two processes hold the same lock",fix:()=>"run ACL SETUSER <your user> +info"},{code:"TIDELOCK_MIN_REPLICAS",applies:({instance:n,traits:e})=>n.hasSentinels===!0&&e.includes("no-min-replicas"),problem:()=>"has several replicas but no min-replicas-to-write, so in a network partition the old and the new master can grant the same lock",fix:(n,{api:e})=>`set min-replicas-to-write 1 on the master and its replicas, keep min-replicas-max-lag at 10 or less, and set ${e==="command"?"--max-ttl":"maxTtlMs"} to your longest TTL if that is above 10 seconds`}];function Uy(n,e){let t=dE.filter(({applies:i})=>i(n,e));if(t.length===0)return;let{name:r}=n.instance,o=n.instance.host?.();if(!e.seemsProduction(o,n.traits.includes("engine")))return;let s=o===void 0||r.includes(o)?r:`${r} (${o})`;for(let{code:i,problem:a,fix:c}of t)ge(i,`Redis at ${s} ${a(e)}. To fix this, ${c(n,e)}. To accept the risk, add --disable-warning=${i} to NODE_OPTIONS.`)}function Gy(n){let{name:e,isCluster:t,weakness:r,lastSeenRestartRecords:o,evaluateOnDisk:s,info:i,syncedRun:a,subscribe:c}=n;return{name:e,isCluster:t===!0,showsResends:()=>F(()=>n.showsResends?.())===!0,...n.isEngine&&{isEngine:!0},...n.hasNoClient&&{hasNoClient:!0},...r&&{weakness:r},...n.hasSentinels&&{hasSentinels:!0},...o&&{lastSeenRestartRecords:o},evaluate:(d,l,m,f)=>n.evaluate(d,l,m,f),...s&&{evaluateOnDisk:s.bind(n)},...i&&{info:async()=>i.call(n)},...a&&{syncedRun:async()=>a.call(n)},...n.evaluateOnFormerMaster&&{evaluateOnFormerMaster:async(...d)=>n.evaluateOnFormerMaster?.(...d)},...c&&{subscribe:async(...d)=>{let l=await c.apply(n,d);return()=>F(l)}},connectionError:()=>{try{return n.connectionError?.()}catch(d){return Wt(d)}},isClosed:()=>F(()=>n.isClosed?.())===!0,isReconnecting:()=>F(()=>n.isReconnecting?.())===!0,host:()=>F(()=>n.host?.()),locate:()=>F(()=>n.locate?.()),maxQueueMs:()=>F(()=>n.maxQueueMs?.()),lastFailedProbeAtMs:()=>F(()=>n.lastFailedProbeAtMs?.())??Number.POSITIVE_INFINITY,probeServer:(d,l)=>F(()=>n.probeServer?.(d,l)),leaveReplica:d=>F(()=>n.leaveReplica?.(d)),suspectConnection:()=>F(()=>n.suspectConnection?.()),dropSubscriptions:()=>F(()=>n.dropSubscriptions?.()),hasLeftDatabase0:()=>n.hasLeftDatabase0?.()===!0,restoreDatabase:async()=>n.restoreDatabase?.(),lastDisconnectAtMs:d=>n.lastDisconnectAtMs?.(d),onReconnect:d=>n.onReconnect?.(d),onClosed:d=>n.onClosed?.(d),close:async()=>n.close?.(),withdrawRequests:async(d,l)=>n.withdrawRequests?.(d,l)}}var ns={idlePollers:16,frequentPollers:1024,confirmations:512,rounds:4096,requestsInCall:128,probedRecords:64,sampledPermits:48,busyFreeShare:.25};var lE=3,ka=class{#e;#t;#n;#r;#o;#s;#i=!1;#a=0;#c=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#c||(this.#i=!0,this.#o===void 0&&this.#d())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#c=!0,this.#o?.cancel(),this.#s?.abort()}#d(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#i&&!this.#n()||((this.#i||++this.#a>=lE)&&(this.#i=!1,this.#a=0,this.#s??=new AbortController,this.#e.probeServer?.(this.#t,this.#s.signal)),this.#o=this.#t.setTimer(()=>this.#d(),fl))}};var ba=class{single;bySlot;#e;constructor(e,t){this.single=Td(e),this.#e=()=>new wr(e,t)}get isSharded(){return this.bySlot!==void 0}useSlots(){this.bySlot??=this.#e()}recordFor(e){return this.bySlot?.recordKeyInSlotOf(e)??this.single}firstKeyOf({script:e,firstKey:t,keys:r}){let o=r[0]??"";return this.isSharded&&e.ignoresRecord===!0?o:t??this.recordFor(o)}};var wa=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var Xr=class{#e=new Map;merge(e){let{script:t,parse:r}=e[0].request,o=this.#e.get(t)??[],s=o.find(d=>uE(e,d.parts));if(s!==void 0)return s.whole;let i=[],a=[];for(let d=0;d<e.length;d++){let{request:l}=e[d];for(let m=0;m<l.keys.length;m++)i.push(l.keys[m]);for(let m=0;m<l.args.length;m++)a.push(l.args[m])}let c={script:t,keys:i,args:a,parse:r,cachedUnbatchedCall:void 0};return this.#e.set(t,[...o.slice(-1),{parts:e,whole:c}]),c}};function uE(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var mE=/can't run this command or subcommand.{0,100}?(\w{40}).{0,100}?user_script:(\d+)\.?\s*$/,fE=/access (one|at least one) of the keys/,Gl=" (the Redis user needs";function Ky(n,e,t){if(n.message.includes(Gl))return;let[,r,o]=mE.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${Gl} the permission ${i.join(" ")})`:fE.test(n.message)&&(n.message+=`${Gl} access to the lock's key and to ~${t}*)`)}var pE=3,Ra=class{repliesAsynchronously=!1;#e;#t=0;constructor(e){this.#e=e}send(e){let{instance:t,restartCheck:r,records:o,health:s,heads:i,merger:a,scripts:c,signal:d}=this.#e,{request:l}=e.batch[0],m=l.script,f=i(m,r.detection);e.record=o.firstKeyOf(l),m.needsCheck===!0&&(r.beforeCall(e.record,m===vr),o.isSharded&&s.onSlotCall(e.record));let p=e.batch.length===1?l:a.merge(e.batch),{keys:h,args:y,tag:R}=this.#n(p,f,e.record);this.#t=R;let T=c[m.name],{onDiskWithinMs:N}=f,z=Ye=>{e.isInsideSendCall?dt(()=>z(Ye)):this.#r(e,Ye)},je=es(t,{script:T,keys:h,args:y,tag:R,signal:d,onDiskWithinMs:N},z);N===void 0&&(this.repliesAsynchronously=je),e.isInsideSendCall=!1}#n(e,t,r){let{tags:o,records:s}=this.#e;if(s.isSharded)return ts(e,t,r,o.next());let i=e.cachedUnbatchedCall;return i?.head===t&&i.tag>this.#t?i:e.cachedUnbatchedCall=ts(e,t,r,o.next())}#r(e,t){if(S(t)){this.#s(e,t);return}let{restartCheck:r,records:o,health:s,onReplies:i}=this.#e;o.isSharded&&s.onSlotReply(e.record),!(e.batch[0].request.script.needsCheck===!0)||t!=="unchecked"&&r.hasChecked(e.record)?i(e,Jt(e.batch,t),void 0):e.discardedCount++<pE?this.#o(e):this.#s(e,new Error("the server's identity changes with every request"))}async#o(e){let t=await this.#e.restartCheck.check(e.record);t===void 0?this.send(e):this.#s(e,t)}#s(e,t){let{scripts:r,prefix:o,onReplies:s}=this.#e;ju(t),Ky(t,Object.values(r),o),s(e,Jt(e.batch,t),t)}};var va={kind:"responsive"};function $y(n,e){return n.kind==="silent"?n:{kind:"silent",sinceMs:Yy(n,e),silentSinceMs:e}}function Qy(n,e,t){return{kind:"failing",sinceMs:Yy(n,t),failedAtMs:t,cause:e}}function jy(n,e){return e||n.kind==="responsive"?va:{kind:"recovering",sinceMs:n.sinceMs}}function Yy(n,e){return n.kind==="responsive"?e:n.sinceMs}var Sa=class{#e;#t=0;#n;#r;#o=0;constructor(e){this.#e=e}get lagMs(){return this.#o}isQueuedInBurst(e){return this.#n===void 0||e>this.#n?!1:this.#r===void 0||this.#r<=e}onCall({batch:e}){this.#t+=e.length,this.#t>=256&&(this.#n=this.#e.monotonicMs())}onReply({batch:e,requestedAtMs:t},r,o){this.#t=Math.max(0,this.#t-e.length),this.#r=t,this.#o=r?0:o-t}onReconnect(){this.#t=0,this.#o=0}};var Xy=250,hE=1e3,Kl=1e3,yE=3e4,_a=class{dueAtMs=0;timerLink;#e;#t;#n;#r;#o=va;#s;#i=!1;#a;#c=0;#d=new Map;constructor(e,t){this.#e=e,this.#t=t,this.#n=new Sa(t.world)}get isResponsive(){return this.#o.kind==="responsive"&&!this.#u}get isReconnecting(){return this.#e.isReconnecting?.()===!0}wasUnresponsiveAt(e){let t=this.#o;return this.#u?!0:t.kind!=="responsive"&&t.sinceMs<=e&&!this.isBusyAheadOf(e)}get isPreferred(){return this.#s!==void 0||this.#i||!this.isResponsive?!1:this.#r===void 0||this.#m<this.#t.spareAfterMs}get isStalled(){return this.#u||this.#l>=Kl||this.#n.lagMs>yE}get timedOutAtMs(){return this.#o.kind==="silent"?this.#t.world.monotonicMs():this.#a}describeFailure(e){let[t,{world:r,timeoutMs:o}]=[this.#o,this.#t],s=r.monotonicMs(),i=this.#e.connectionError?.();if(i!==void 0)return{kind:"down",cause:i};if(t.kind==="failing"&&s-t.failedAtMs<=e)return{kind:"down",cause:t.cause};if(t.kind==="silent"&&this.#l>=Math.min(this.#n.lagMs,Kl))return{kind:"timed-out",afterMs:Math.round(o+this.#l)};if(this.#s===void 0)return;let[a,c]=[this.#s.vote,s-this.#s.atMs];return a.kind!=="quarantined"?c<=e?a:void 0:c<a.leftMs?{...a,leftMs:Math.ceil(a.leftMs-c)}:void 0}isBusyAheadOf(e){return this.#n.isQueuedInBurst(e)&&!this.isStalled}isStalledFor(e){let{world:t,timeoutMs:r}=this.#t,o=this.#d.get(e)??Number.POSITIVE_INFINITY;return this.isStalled||t.monotonicMs()-o>=r+Kl}mayAnswer(e){let[t,{world:r,failsFast:o}]=[this.#e,this.#t];if(t.isClosed?.()===!0)return!1;if(!o||!this.#u)return!0;if(e===void 0||!this.isReconnecting||r.monotonicMs()-e>=hE)return!1;let s=t.lastFailedProbeAtMs?.();return s!==void 0&&s<e}takeRetry(){return this.#r!==void 0||this.#t.world.monotonicMs()<this.#c?!1:(this.#h(),!0)}onCall(e){let{world:t,sharedTimer:r,timeoutMs:o}=this.#t;this.#n.onCall(e),!(this.#r!==void 0||r.isClosing)&&(this.#r=e,this.dueAtMs=t.monotonicMs()+o,r.add(this))}onReply(e,t){let r=this.#t.world.monotonicMs(),o=e===this.#r,s=t!==void 0&&!Xn(t);this.#n.onReply(e,s,r),this.#o.kind==="silent"&&(this.#a=r),this.#o=s?Qy(this.#o,t,r):jy(this.#o,o),o&&this.#f(),s&&this.#e.suspectConnection?.()}onSlotCall(e){this.#d.has(e)||this.#d.set(e,this.#t.world.monotonicMs())}onSlotReply(e){this.#d.delete(e)}onVote(e){this.#i=e.kind==="down"&&Xn(e.cause),this.#i||(this.#s=Sr(e)?{vote:e,atMs:this.#t.world.monotonicMs()}:void 0),Sr(e)&&this.#h()}onReconnect(){this.#f(),this.#o=va,this.#n.onReconnect()}onDue(){let e=this.#t.world.monotonicMs();this.#r=void 0,this.#o=$y(this.#o,e),this.#a=e,this.#c=e-this.#t.timeoutMs+Xy,this.#e.suspectConnection?.()}get#l(){return this.#o.kind==="silent"?this.#t.world.monotonicMs()-this.#o.silentSinceMs:0}get#u(){return this.#e.connectionError?.()!==void 0}get#m(){return this.#t.world.monotonicMs()-(this.dueAtMs-this.#t.timeoutMs)}#f(){this.#r=void 0,this.#t.sharedTimer.delete(this)}#h(){this.#c=this.#t.world.monotonicMs()+Xy}};function zy({name:n,weakness:e},t){e==="several-databases"?ge("TIDELOCK_CLIENT",`The Redis client for ${n} is a version of node-redis that tidelock doesn't know. If it is a multi-database client (createMultiDbClient), processes that use different databases can hold the same lock. Give the locks a plain client for one server, or one for each of three servers. If yours is a plain client, update tidelock.`):e==="hidden-reconnects"&&t.mode==="record"&&!t.quarantinesNewServers&&ge("TIDELOCK_CLIENT",`tidelock can't see when the Redis client for ${n} reconnects, so after a restart without data, two clients may hold the same lock. Pass the client itself or a Proxy of it, or remove quarantineNewServers: false. If you do pass the client itself, update tidelock.`)}function Jy(n,e,t){ge("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using a maxTtlMs of ${t} instead of ${e} (without the option, it counts as 10000). After a server loses data, two clients may hold the same lock. Give all of them the same maxTtlMs, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function Ta(n,e){ge("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" ${e}. Both can hold the same lock at once. Give all processes the same servers, and add or remove only one per deployment. An Engine in each process is a different server. If the other client belongs to another application, give that its own prefix.`)}function Zy(n,e,t){e!==t&&Jy(n,e,t)}var gE=32,kE=3950,Ea=class{graceSeenAtMs=Number.NEGATIVE_INFINITY;hasSeenDataLoss=!1;instance;health;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#a;#c;#d;#l;#u=()=>this.#g(!1);#m=[];#f=0;#h=!1;#p;#y;#k=()=>{this.#r.aborted||(this.#y.reset(),this.health.onReconnect(),this.#i.onReconnect(this.isSharded?void 0:[this.#o.single]),this.#a.flush(),this.#e.onReconnect?.(this.#t))};constructor(e,t){let r=Gy(e);this.instance=r,this.#e=t,this.#p=t.checklist,this.#t=t.instanceIndex??0;let{scripts:o,tags:s,heads:i,prefix:a,restartPolicy:c,world:d,host:l,layout:m,limits:f=ns}=t;this.health=new _a(r,t),this.#y=new ga(d,this.health),this.#o=new ba(a,t.keyPrefix),this.#i=new ha(r,{scripts:o,tags:s,heads:i,layout:m,restartPolicy:c,setup:t.setup,world:d,signal:this.#r,maxProbedRecords:f.probedRecords,allRecordKeys:()=>this.#o.bySlot?.allRecordKeys(t.slots),evictionsKey:()=>this.isSharded?Om(a):void 0,shortcuts:()=>["has_shortcuts",...r.isEngine?["is_engine"]:l.listNewServerFlags(r.host?.()??"")].join(" "),onChecked:(p,h)=>this.#b(p,h)}),this.#a=new wa(d,p=>this.send(p,()=>{})),this.#c=new ka(r,d,t),this.#d=t.endOfTick??new yn(l),this.#l=t.endOfTurn??new yn(l,p=>d.defer(p)),this.#s=new Ra({instance:r,scripts:o,heads:i,tags:s,prefix:a,health:this.health,signal:this.#r,restartCheck:this.#i,records:this.#o,merger:t.merger??new Xr,onReplies:(p,h,y)=>this.#S(p,h,y)}),r.isCluster===!0&&this.#o.useSlots(),r.onReconnect?.(this.#k)}send(e,t,r){let o=this.#y.bytes>0||this.#m.length>0||this.#h;if(this.#m.length===0&&(this.#f=this.#e.world.monotonicMs()),!o&&this.#s.repliesAsynchronously&&!this.isSharded){this.#_([{request:e,listener:t,owner:r}],!0);return}this.#m.length===0&&(o&&this.#s.repliesAsynchronously?this.#l:this.#d).add(this.#u),this.#m.push({request:e,listener:t,owner:r})}flush(){this.#g(!0)}#g(e){let t=this.#m;t.length!==0&&(this.#m=[],this.#h=t.length>1,this.#h?this.#w(t,e):this.#_(t,e))}probeWhileReconnecting(){this.#c.onWait()}get isUsed(){return this.#i.isUsed}get reconnectCount(){return this.#i.reconnectCount}hasChecked(e){return this.#i.hasChecked(this.restartRecordKeyFor(e))}get isSharded(){return this.#o.isSharded}async subscribe(e,t,r){try{return this.instance.isClosed?.()===!0?void 0:await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}restartRecordKeyFor(e){return this.#o.recordFor(e)}noteGracePeriod(e){"graceEnd"in e&&e.graceEnd!==void 0&&(this.graceSeenAtMs=this.#e.world.monotonicMs())}async close(){this.#a.close(),this.#c.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#b(e,t){let{graceLeftMs:r,otherSetup:o,traits:s}=t;this.hasSeenDataLoss||=t.hasSeenOtherData,o!==""&&Zy(this.#e.prefix,this.#e.setup,o),zy(this.instance,this.#e.restartPolicy),this.#p!==void 0&&Uy({instance:this.instance,traits:s},this.#p),this.#p=void 0,r>0&&this.#e.onGracePeriod?.(e,r)}#w(e,t=!1){let{requestsInCall:r}=this.#e.limits??ns;for(let o of bE(e,this.#o.bySlot)){let a=o.length===e.length&&this.#y.bytes===0&&this.#s.repliesAsynchronously&&o.length>=gE?Math.min(Math.ceil(o.length/2),r):r,c=o[0].request.script.isUnbatched===!0?1:a;for(let d of wE(o,c))this.#_(d,t)}}#_(e,t=!1){this.#c.onRequest();let r=this.#y.add(e);if(r===void 0){let s=new Error("stalled: too many requests are waiting for a reply");dt(()=>this.#R(e,Jt(e,s),s));return}let o={batch:e,backlogEntry:r,requestedAtMs:this.#f,isInsideSendCall:t,record:"",discardedCount:0};this.health.onCall(o),this.#s.send(o)}#S(e,t,r){if(e.discardedCount>0)for(let o of e.batch)o.hasDiscardedReply=!0;if(r!==void 0&&ea(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),r!==void 0&&e.record===this.#o.single&&Bh(r)){this.#o.useSlots(),this.#v(e,void 0),this.#w(e.batch);return}this.#v(e,r),this.#R(e.batch,t,r)}#v(e,t){this.#y.remove(e.backlogEntry,t===void 0),this.health.onReply(e,t)}#R(e,t,r){for(let o=0;o<e.length;o++){let s=e[o],i=t[o];r!==void 0&&this.#a.add(s.request);let a=s.request.fallback?.(i,this);a!==void 0?this.send(a,s.listener,s.owner):this.#C(s,i)}}#C({listener:e,owner:t,hasDiscardedReply:r},o){e(o,this.#t);let{kind:s}=o;(r?s!=="held":s==="granted"||s==="extended")&&t?.onPossibleGrant(this.#t,o)}};function bE(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o.name:`${o.name} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function wE(n,e){let t=[],[r,o]=[0,0];for(let s=0;s<n.length;s++){let{keys:i,args:a}=n[s].request;o+=i.length+a.length,!(s===r||s-r<e&&o<=kE)&&(t.push(n.slice(r,s)),[r,o]=[s,i.length+a.length])}return t.push(n.slice(r)),t}var rs=class{#e=new Ma;#t=new WeakMap;#n=new Ca(this,void 0,[]);#r=!1;#o=()=>new Error("the locks are closed");get isClosed(){return this.#r}get hasWaitingCalls(){return this.#e.size>0}createClosedError(e){return this.#o(e)}throwIfClosed(e=[]){if(this.#r)throw this.#o(e)}forSignal(e,t){return e===void 0&&t===void 0?this.#n:new Ca(this,e,t??[])}close(e=this.#o){this.#r=!0,this.#o=e,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#s(e,t);return()=>{r(),o?.()}}#s(e,t){let r=this.#t.get(e);if(r===void 0){let o=new Ma;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},Ca=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed(this.#n)}onCancel(e){return this.#e.listen(this.#t,e)}},Ma=class{#e=new ae;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new ae;for(let t of e)t()}};var RE={keepsAlive:!0},Jn=1,vE=20,SE=1,xa=class{isClosing=!1;#e;#t=new ae;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+vE),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),RE)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+SE;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#a(this.#e.monotonicMs()+Jn)}finally{this.#c()}}#a(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#c(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};var _E=250,os=class{#e;#t;#n;#r=new ae;#o=0;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isFull(){return this.#o>=this.#t||this.#r.size>0}enter(){this.#o++}leave(){for(this.#o--;this.#o<this.#t&&this.#r.size>0;)this.#r.first?.()}whenEntered(e,t=Number.POSITIVE_INFINITY){return this.isFull&&!e.isCancelled?A(this.#e,t,e,this):(this.enter(),Promise.resolve())}onWake(e){let t=this.#r.add(e);return this.#s??=this.#i(),()=>{this.#r.remove(t),this.enter(),!(this.#r.size>0)&&(this.#s?.cancel(),this.#s=void 0)}}#i(){return this.#e.setTimer(()=>{if(!this.#n())this.#s=this.#i();else for(let e of this.#r.toArray())e()},_E)}};import{channel as TE}from"node:diagnostics_channel";var _t=class{count=0;#e;#t;constructor(e,t){this.#e=TE(Yd[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=EE(e());this.#e.publish(t);try{let r=this.#t?.record(t);r!==void 0&&Promise.resolve(r).catch(o=>$l("record",o))}catch(r){$l("record",r)}}},Aa=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;pauses;resumptions;#e;#t;constructor(e,t){this.#t=t,this.hasSpans=e!==void 0,this.#e=e,this.rounds=new _t("round",e),this.grants=new _t("grant",e),this.refusals=new _t("refusal",e),this.extensions=new _t("extension",e),this.losses=new _t("loss",e),this.releases=new _t("release",e),this.pauses=new _t("pause",e),this.resumptions=new _t("resume",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,...e}}span(e,t){let r=this.#e;return r===void 0?t():new Promise(o=>{let s,i=()=>(s===void 0&&o(s=t()),s),a=c=>i().then(()=>$l("span",c),()=>{});try{let c=r.span({...e,resources:[...e.resources]},i);Promise.resolve(c).then(()=>{i()},a)}catch(c){a(c)}s===void 0&&this.#t.defer(i)})}};function EE(n){let e="verdicts"in n&&{verdicts:n.verdicts.map(t=>({...t}))};return{...n,resources:[...n.resources],...e}}function $l(n,e){ge("TIDELOCK_TELEMETRY",`Your telemetry.${n} threw, so some lock telemetry is missing. The locks aren't affected.`,S(e)?e.stack:F(()=>String(e)))}var CE=31,Oa=class{shared=[];#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}addShared(e){let{mayBeSilent:t,votes:r}=this.#t;t>0&&this.shared.length<r&&!this.shared.includes(e)&&this.shared.push(e)}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(eg(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(eg(e)%this.#e.length):this.#r}#a(e){let t=[],r=0,{shared:o}=this;for(let s=-o.length;s<this.#e.length;s++){let i=s<0?o.at(s):(e+s)%this.#e.length;if(s>=0&&o.includes(i))continue;let{health:a}=this.#e[i];a.isPreferred?g(this.#t,r)||(r++,t.push(i)):a.takeRetry()&&t.push(i)}return g(this.#t,r)?t:this.#r}};function eg(n){let e=0;for(let t=0;t<n.length;t++)e=e*CE+n.charCodeAt(t)|0;return e>>>0}var La=`



















`;var tg=`
local tagged = read_head()
local request_name, grace_ms, own_list, details, own_rank, own_read_at_ms, lease_ms, withdrawn = unpack(ARGV, 3, 10)
local now, process = now_ms(), server_id() or '-'
local identity, identified, previous_request, lists, old_list, since =
unpack(redis.call('HMGET', KEYS[1], 'identity', 'identified', 'asker', 'lists', 'quorum', 'since'))
since = tonumber(since) or 0
if since > now then
return tagged('paused')
end


local identified_at_ms, identified_process = string.match(identified or '', '^(%d+) (%S+)$')
identified_at_ms = identified_process == process and tonumber(identified_at_ms) or now

local kept, rank, read_at_ms, ends_at_ms, last_rank = {}, tonumber(own_rank), tonumber(own_read_at_ms), now + lease_ms, 0
for entry in string.gmatch(lists or '', '[^|]+') do
local list, admission, its_rank, its_read_at_ms, its_end_ms = string.match(entry, '^([^;]+);(%d)[^;]*;(%d+);(%d+);(%d+)$')
local may_hold_locks = list and admission ~= '0' and string.find(list, ',[^?]')
local is_withdrawn = list and not may_hold_locks and string.find('|' .. withdrawn .. '|', '|' .. list .. '|', 1, true)
if list and tonumber(its_end_ms) > now and not is_withdrawn then
last_rank = math.max(last_rank, tonumber(its_rank))
if list == own_list then
details = may_hold_locks and string.gsub(details, '^0', '2') or details
rank = math.min(rank or math.huge, tonumber(its_rank))
read_at_ms, ends_at_ms = math.max(read_at_ms, tonumber(its_read_at_ms)), math.max(ends_at_ms, tonumber(its_end_ms))
else
table.insert(kept, entry)
end
end
end
if own_list ~= '-' then

rank = rank or math.max(now, last_rank + 1)
table.insert(kept, string.format('%s;%s;%.0f;%.0f;%.0f', own_list, details, rank, read_at_ms, ends_at_ms))
end
identity, lists = identity or request_name, table.concat(kept, '|')
redis.call('HSET', KEYS[1], 'identity', identity, 'identified', string.format('%.0f %s', identified_at_ms, process),
'asker', request_name, 'lists', lists)

local policy = 'checked:' .. grace_ms
local checks = redis.call('HMGET', KEYS[1], policy, policy .. ':new', policy .. ':disk', policy .. ':disk:new')
return tagged(string.format(
'identified identity=%s now_ms=%.0f process=%s age_ms=%.0f previous_request=%s alone=%s lists=%s old_list=%s',
identity, now, process, now - math.max(identified_at_ms, since), previous_request or '-',
(checks[1] or checks[2] or checks[3] or checks[4]) and 'yes' or '-', lists == '' and '-' or lists, old_list or '-'))
`;var ng=[La,v,_,E,u,M,u,u,V,j,tg].join(`
`);var Na={name:"identify",source:ng,head:"head",isUnbatched:!0,keys:[],args:["request_name","grace_ms","own_list","details","own_rank","own_read_at_ms","lease_ms","withdrawn"]},Pa={never:"0",current:"1",earlier:"2"},Ia="-",og="?";function sg(n,e){let t=({identity:o,name:s})=>o??og+s,r=n.toSorted((o,s)=>t(o)<t(s)?-1:1);return{id:[e,...r.map(t)].join(","),mayBeSilent:e,servers:r}}function ig(n){let e=C(Na.args,{request_name:n.name,grace_ms:n.graceMs,own_list:n.list?.id??Ia,details:[Pa[n.admission],...n.list?.servers.map(({name:t})=>t)??[]].join(","),own_rank:n.rank??Ia,own_read_at_ms:n.readAtMs,lease_ms:n.leaseMs,withdrawn:n.withdrawn.join("|")||Ia});return{script:Na,keys:[],args:e,parse:AE}}function AE(n){let[e]=n;if(e!=="identified")return e==="paused"?{kind:e}:void 0;let t=s=>B(n,s)===Ia?void 0:B(n,s),[r,...o]=t("old_list")?.split(",")??[];return{kind:e,identity:t("identity")??"",serverTimeMs:G(n,"now_ms"),processId:t("process"),ageMs:G(n,"age_ms"),previousRequestName:t("previous_request"),hasSingleServerClient:t("alone")==="yes",lists:t("lists")?.split("|").map(rg)??[],oldList:r===void 0?void 0:rg(`${o.join(",")};;0;${r}`)}}function rg(n){let[e="",t="",r,o]=n.split(";"),[s,...i]=t.split(","),[a,...c]=e.split(","),d=c.map((l,m)=>({name:i[m]??"",identity:l.startsWith(og)?void 0:l}));return{id:e,mayBeSilent:Number(a),servers:d,rank:Number(r),readAtMs:Number(o),isAdmitted:s===Pa.current,wasAdmitted:s===Pa.current||s===Pa.earlier}}function ag(n,e){let t=pg(n).map(({other:s,source:i,isEarlier:a})=>{if(!a)return{kind:"certain"};let c=ss(n,s,i);return(c.kind==="missing"?!s.wasAdmitted:!e&&ug(n,s,i))?{kind:"unproven",instances:[...n.replies.keys()]}:c}),r=t.find(({kind:s})=>s==="missing"),o=t.flatMap(s=>s.kind==="unproven"?s.instances:[]);return r??(o.length>0?{kind:"unproven",instances:[...new Set(o)]}:{kind:"certain"})}function cg(n,e,t){let r=new Set(pg(n).flatMap(({other:s,isEarlier:i})=>i?[]:s.id));return[...n.replies.flatMap((s,i)=>s?.kind==="identified"?s.lists.filter(({id:a})=>r.has(a)).map(a=>({other:a,source:s,instance:i,seenAtMs:t})):[]),...e.filter(({instance:s})=>n.replies[s]===void 0)]}function dg(n,e,t,r){let{other:o,seenAtMs:s}=e,i={...e.source,serverTimeMs:e.source.serverTimeMs+r-s};return ss(n,o,i).kind==="missing"?o.wasAdmitted||t:t&&ug(n,o,i)}function lg(n,{other:e,source:t},r){let o=ss(n,e,t);if(o.kind!=="missing"||!e.wasAdmitted)return!1;let s=n.list.servers.length-n.list.mayBeSilent,i=r.filter(a=>!o.shared.includes(a)).length;return r.length>=s&&s-i<=e.mayBeSilent}function ug({list:n,names:e},t,r){let o=t.servers.filter(({name:s})=>e.includes(s)).length;return Ql(t)===t.servers.length&&r.serverTimeMs-t.rank<1e3&&o<=n.mayBeSilent+t.mayBeSilent}function jl(n){return Ql(n)<=n.mayBeSilent||Ql(n)===n.servers.length}function Ql({servers:n}){return n.filter(({identity:e})=>e===void 0).length}function Yl({list:n,earlierIds:e},{lists:t}){let r=o=>e.includes(o.id)||o.mayBeSilent===n.mayBeSilent&&mg(n,o);return Math.min(...t.filter(r).map(({rank:o})=>o))}function Xl(n,e){if(n?.kind!=="identified")return!1;let t=({servers:r})=>e.servers.every(({identity:o})=>!o||r.some(s=>s.identity===o));return n.lists.some(r=>r.isAdmitted&&r.mayBeSilent>=e.mayBeSilent&&mg(e,r)&&t(r))}function mg(n,e){let t=({identity:r,name:o})=>e.servers.some(s=>r&&s.identity?r===s.identity:o===s.name);return n.servers.length===e.servers.length&&n.servers.every(t)}function fg({replies:n},e){for(let[t,r]of n.entries()){if(r?.kind!=="identified")continue;let o=n.findIndex((s,i)=>i===t||s?.kind!=="identified"||s.identity!==r.identity?!1:r.previousRequestName===e[i]||r.processId!==void 0&&r.processId===s.processId);if(o>=0)return[o,t]}}function pg(n){let e=n.replies.filter(o=>o?.kind==="identified"),t=new Set([n.list.id,...n.earlierIds]),r=[];for(let o of e.toSorted((s,i)=>s.identity<i.identity?-1:1)){let s=Yl(n,o);for(let i of o.lists){let a=i.rank<s||i.rank===s&&i.id<n.list.id;jl(i)&&!t.has(i.id)&&r.push({other:i,source:o,isEarlier:a}),t.add(i.id)}}return r}function ss(n,e,t){let r=t.serverTimeMs-e.readAtMs+n.tookMs,o=[],s=[],i=[];for(let[f,p]of n.replies.entries()){if(p?.kind==="paused")continue;let h=p===void 0||p.ageMs<=r;e.servers.some(({identity:R,name:T})=>R!==void 0&&R===p?.identity?!0:T===n.names[f]&&(R===void 0||h))||p?.lists.some(({id:R})=>R===e.id)?o.push(f):(h?s:i).push(f)}let a=n.list.mayBeSilent+e.mayBeSilent+1,c=e.servers.filter(({identity:f,name:p})=>f===void 0&&!o.some(h=>n.names[h]===p)).length,d=o.length+s.length+Math.min(i.length,c);if(o.length>=a)return{kind:"certain"};if(Math.min(d,e.servers.length)<a)return{kind:"missing",other:e,shared:o};if(o.length+c>=a)return{kind:"certain"};let l=s.filter(f=>n.replies[f]===void 0);return{kind:"unproven",instances:o.length+c+l.length>=a?l:s}}var OE=1e3,yg=3,LE=4,PE=100,IE=90,NE=3e5,qa=class{conflict;#e;#t;#n;#r;#o=new Set;#s;#i=new Set;#a;#c=0;#d;#l={instances:[],untilMs:Number.NEGATIVE_INFINITY};#u=[];#m=new Map;#f=[];#h=[];#p=!1;#y=!1;#k=[];#g;#b=Number.NEGATIVE_INFINITY;#w=0;#_=0;#S=Number.NEGATIVE_INFINITY;#v=Number.NEGATIVE_INFINITY;#R;#C=!1;constructor(e,t){this.#e=e,this.#t=t,this.#n=e.batchers.map(({instance:r})=>encodeURIComponent(r.name.toWellFormed())),this.#s=e.settings.world.monotonicMs(),this.#r=this.#q([]).id}beforeRound(e,t){let{safeguards:r,settings:o}=this.#e;this.#_=t;let s=Math.min(Math.max(e,OE),r.protectedTtlMs),i=t>=this.#S||s>this.#w||this.#a?.isUnsent===!0;return!i&&t<this.#v||!o.host.mayMixServerLists()?!1:(this.#w=Math.max(this.#w,s),i?this.#T(!0):this.#A(),!this.isAdmitted&&this.#a?.isFinished===!1)}get isAdmitted(){return!this.#p&&this.#e.settings.world.monotonicMs()<this.#v}trustsAllVotes(e){return this.#a===void 0?!0:this.#h.length===0&&this.#n.every((t,r)=>this.#M(r,e))}isGap(e){let t=this.#e.settings.world.monotonicMs();return this.#a!==void 0&&!this.#M(e,t)}recheck(){return this.#a?.isFinished===!0&&this.#T(),this.#a?.isFinished===!1}isUnproven(e){return this.#h.includes(e)}needsRecheck(e){return(this.conflict!==void 0||this.isUnproven(e))&&this.#d?.replies[e]!==void 0?!1:this.isGap(e)||this.isUnproven(e)}get allowsHandOver(){return this.#a===void 0||this.isAdmitted}onFinished(e){return this.#i.add(e),()=>{this.#i.delete(e)}}stopWaiting(){this.#a?.isFinished===!1&&this.#I(this.#a)}onReconnect(){this.#R!==void 0&&this.conflict===void 0&&this.#P()&&this.#T()}close(){this.#C=!0,this.#R?.cancel()}get#L(){return this.isAdmitted?"current":this.#y?"earlier":"never"}#M(e,t){return t<(this.#k[e]??Number.NEGATIVE_INFINITY)}#x(e){return[...this.#n.keys()].filter(t=>this.#M(t,e))}#P(e=this.#e.settings.world.monotonicMs()){if(this.#t.areAny())return!0;let t=e-this.#_;return this.conflict===void 0&&t<Math.min(this.#_-this.#s,IE*this.#w)}#T(e=!1){let t=this.#a;t?.replies.some(Boolean)&&this.stopWaiting(),this.#a===t&&this.#E(this.conflict===void 0?this.#d?.list??this.#q([]):void 0,0,e)}#E(e,t=0,r=!1){let{batchers:o,settings:s,quorum:i}=this.#e;if(this.#C)return;let a=s.world.monotonicMs();for(let[l,m]of this.#m)m<=a&&this.#m.delete(l);this.#m.size===0&&!(this.#y&&a<this.#b)&&(this.#f=[],this.#y=!1),this.#b=a+this.#w+NE,this.#m.delete(this.#r),e!==void 0&&this.#m.set(e.id,a+this.#w);let c=ye(i,o.filter(({health:l})=>l.isStalled).length),d={startedAtMs:a,leaseMs:this.#w,storedId:e?.id,isHeeded:e!==void 0&&jl(e),admission:this.#L,followUpCount:t,requestNames:[],replies:o.map(()=>{}),awaited:new Set,tookMs:0,isFinished:!1,isUnsent:c&&!r};this.#a=d,this.#N(a);for(let l of o.keys()){let m={list:e,withdrawn:[]},f=h=>this.#D(d,h,l),p=this.#O(l,m,f,c&&r);d.requestNames.push(p),p!==void 0&&d.awaited.add(l)}}#O(e,t,r,o=!1){let{batchers:s,values:i,restartPolicy:a}=this.#e,c=s[e],{isStalled:d,isReconnecting:l}=c.health;if(d&&!o||l||c.instance.isClosed?.()===!0)return;let m=[...t.withdrawn];t.list?.id===this.#r?this.#o.add(e):this.#o.delete(e)&&m.push(this.#r);let f=`${i.clientId}.${++this.#c}`,p=this.#d?.replies[e],h=p?.kind==="identified"?Math.max(0,p.serverTimeMs-(this.#d?.tookMs??0)):0,y={graceMs:a.graceMs,leaseMs:this.#w,admission:this.#L};return c.send(ig({...t,...y,withdrawn:m,name:f,readAtMs:h,rank:this.#f[e]}),r),f}#N(e){let{settings:t,batchers:r}=this.#e,o=this.#w/yg;this.#S=e+o,this.#R?.cancel(),this.#R=t.world.setTimer(()=>{this.#R=void 0,this.#P(e+o)&&r.some(({instance:i})=>i.isClosed?.()!==!0)?this.#T():this.#b=Number.NEGATIVE_INFINITY},o)}#D(e,t,r){e===this.#a&&(e.awaited.delete(r),t.kind!=="down"&&(e.replies[r]=t),e.tookMs=Math.ceil(this.#e.settings.world.monotonicMs()-e.startedAtMs),e.isFinished?this.#I(e):this.#A())}#A(){let{batchers:e,quorum:t,settings:r}=this.#e;if(this.#a?.isFinished!==!1)return;let{awaited:o,replies:s}=this.#a,i=this.#q(s),a=o.size===0||s.some(Boolean),c=this.#y&&this.#x(r.world.monotonicMs()).length===0;(a&&!o.values().some(l=>c||e[l].health.isResponsive)||g(t,s.filter(l=>Xl(l,i)).length))&&this.stopWaiting()}#I(e){let{replies:t,tookMs:r,startedAtMs:o,leaseMs:s}=e,i=this.#q(t);if(e.isFinished=!0,this.#d={names:this.#n,replies:t,tookMs:r,list:i,earlierIds:[...this.#m.keys()]},this.#B(this.#d,e),this.conflict!==void 0&&(this.#G(e),this.#t.giveUp(this.conflict)),e.storedId!==void 0&&e.isHeeded&&g(this.#e.quorum,t.filter(Boolean).length)?(this.#v=o+s-s/yg,this.#H(this.#d,e)):(this.#v=this.#S=Number.NEGATIVE_INFINITY,this.#g=void 0),this.#p&&(this.#S=Math.min(this.#S,o+PE)),!(this.conflict===void 0&&this.#W(e,i)&&(this.#E(i,e.followUpCount+1),!this.isAdmitted)))for(let a of[...this.#i])a()}#H(e,{storedId:t,startedAtMs:r,leaseMs:o,tookMs:s}){let i=r+s,a=this.#x(i),c=t===this.#r&&!this.#y;this.#g??=i;let d=a.length===0&&!c&&i-this.#g<1e3,l=c&&s>1e3/2,m=l||this.#u.some(h=>dg(e,h,d,i)),f=[...e.replies.keys()];if(!this.#p&&!l&&(this.#y=!0),m){let h=this.#u.some(y=>lg(e,y,a))?[]:a;this.#V(e,f.filter(y=>this.#h.includes(y)||!h.includes(y)))}let p=f.filter(h=>e.replies[h]&&!this.#h.includes(h));for(let h of p)this.#k[h]=r+o;p.length>0&&(this.#g=void 0)}#V({replies:e},t){this.#h=t,this.#p=t.some(r=>e[r]!==void 0)}#W({storedId:e,admission:t,followUpCount:r,replies:o},s){return r>=LE?!1:e===void 0||this.#h.length===o.length?!0:o.every(i=>i?.kind!=="identified"||Xl(i,s))?!1:e!==s.id||this.isAdmitted&&t!=="current"}#B(e,{requestNames:t,startedAtMs:r,tookMs:o}){let{settings:s,safeguards:i}=this.#e,a=this.#u.filter(({seenAtMs:l})=>r<l+i.protectedTtlMs);this.#u=cg(e,a,r+o);let c=ag(e,this.#x(r).length>0),d=fg(e,t);for(let[l,m]of e.replies.entries())m?.kind==="identified"&&this.#U(e,m,l);this.#V(e,c.kind==="unproven"?c.instances:[]),d!==void 0?this.conflict=sm(this.#F(d)):c.kind==="missing"?(this.conflict=om(s.prefix,{own:this.#F([...this.#n.keys()]),other:c.other.servers.map(({name:l})=>decodeURIComponent(l)),shared:this.#F(c.shared)}),this.#l={instances:c.shared,untilMs:r+i.protectedTtlMs}):(r>=this.#l.untilMs||!this.#p&&this.#l.instances.some(l=>e.replies[l]))&&(this.conflict=void 0)}#U(e,t,r){let{instanceSelector:o,settings:s}=this.#e,i=Yl(e,t);if(Number.isFinite(i)&&(this.#f[r]=i),t.hasSingleServerClient&&o.addShared(r),t.oldList===void 0||t.oldList.readAtMs<=i)return;let a=ss(e,t.oldList,t);if(a.kind!=="missing")return;let[c,d]=[a.other.servers.length,this.#F(a.shared).join(", ")];Ta(s.prefix,`uses ${c} servers, and shares only ${d} with this one`)}#G(e){let t=this.#y?[]:[...this.#m.keys()];if(this.#m.clear(),this.#y=!1,this.#k=[],e.storedId=void 0,t.length!==0)for(let r of this.#e.batchers.keys())this.#O(r,{list:void 0,withdrawn:t},()=>{})}#q(e){let t=this.#n.flatMap((r,o)=>{let s=e[o];return s?.kind==="paused"?[]:[{name:r,identity:s?.identity}]});return sg(t,t.length-this.#e.quorum.votes)}#F(e){return e.map(t=>this.#e.batchers[t].instance.name)}};function gg({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0},overlapMs:Wy,protectedTtlMs:n,limits:ns,...e}}var qE=16,FE={areAny:()=>!1,giveUp:()=>{}};function kg(n,e,{host:t,profile:r,checklist:o,without:s,heldLocks:i=FE,reporter:a},c){let d=Vm(e,t),l=Cn(n.length,e.tolerate,e.quorum);HE(n),d.waitForDisk&&VE(n);let m=gg(d,s),f=n.length===1,p=By(d,{...m,isAlone:f}),[h,y]=[new yn(t),new Xr],R=new xa(d.world),T=new yn(t,Me=>d.world.defer(Me)),{spareAfterMs:N}=d,z=DE(d,r.layout,p),je=Ul(z,"PUBLISH"),Ye=Ul(z,"SPUBLISH"),En=new Ls(d.world,d.processLabel,{hasSingleServer:f}),uo=new ca(En.clientId),De=n.map((Me,Et)=>new Ea(Me,{...r,scripts:{...r.scripts,...py(m.scripts)},tags:uo,limits:m.limits,slots:m.slots,restartPolicy:p,setup:String(d.protectedTtlMs),checklist:o,...c,heads:Me.isCluster===!0?Ye:je,prefix:d.prefix,world:d.world,host:t,sharedTimer:R,timeoutMs:O(d,d.ttlMs),spareAfterMs:N,instanceIndex:Et,endOfTick:h,endOfTurn:T,merger:y})),mo=()=>ye(l,De.filter(({health:Me})=>Me.isStalled).length),As={settings:d,quorum:l,batchers:De,hasCluster:n.some(({isCluster:Me})=>Me===!0),allInstances:[...De.keys()],instanceSelector:new Oa(De,{quorum:l,endOfTurn:T,hasSpares:N>0}),endOfTick:h,endOfTurn:T,sharedTimer:R,cancellations:new rs,renewalCancellations:new rs,throttle:new os(d.world,m.limits.rounds,mo),inspections:new os(d.world,qE,mo),values:En,tokenHints:new ya(d.world),reporter:a??new Aa(d.telemetry,d.world),profile:r,safeguards:m,restartPolicy:p};return{...As,overlapCheck:f?void 0:new qa(As,i)}}function DE(n,e,t){let{counterIdleMs:r,tombstoneMs:o,waitForDisk:s,maxTtlMs:i}=n,a=s?O(n,i):void 0;return{layout:e,restartPolicy:t,counterIdleMs:r,tombstoneMs:o,diskTimeoutMs:a}}function Bt({batchers:n}){for(let e of n)e.flush()}function oe({batchers:n,quorum:e}){return ye(e,n.filter(({instance:t})=>t.isClosed?.()===!0).length)}function gn({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].health.isReconnecting&&t++;return ye(e,t)}function Zn({batchers:n}){let e=0;for(let t=0;t<n.length;t++)e+=n[t].reconnectCount;return e}function Fa({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function VE(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function HE(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var $e=[],WE={kind:"spare"},zl=[{kind:"decide"}],wg={kind:"asked"},Rg={kind:"raising"},Jl={kind:"confirmed"},BE={kind:"surplus"};function vg(n,e=[]){let t=new Array(n.instances).fill(wg);for(let r of e)t[r]=WE;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function Da(n,e){switch(e.kind){case"vote":return UE(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return KE(n,e.instance,e.vote,e.elapsedMs);case"time-out":return $E(n,e.afterMs,e.elapsedMs);case"ask-spares":return as(n)?Zl(n):[n,$e];case"cancel":return as(n)?Wa(n,!1):[n,$e];case"release":return[n.phase==="won"?Tg(n,"released"):n,$e]}}function Va(n){return n==="lost"||n==="released"}function Sg(n){return Ba(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function Ha(n){return Ba(n.instanceStates,({kind:e})=>e!=="spare")}function cs(n){return is(n,"spare")>0}function nr(n){return n.kind==="against"&&n.vote.kind==="held"}function UE(n,e,t,r){let o=n.instanceStates[e];if(!YE(o))return[n,Va(n.phase)&&t.kind==="granted"?bg(n,e):$e];if(t.kind!=="granted")return er(tr(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return er(tr(n,e,t),r);case"raising":case"won":return GE(n,e,t.token,r);case"lost":case"released":return[tr(n,e,{kind:"against",vote:t}),bg(n,e)]}}function GE(n,e,t,r){if(t===n.token)return er(tr(n,e,Jl),r);if(t>n.token)return er(tr(n,e,BE),r);let[o,s]=er(tr(n,e,Rg),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function KE(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,$e];let o=t.kind==="granted"?Jl:{kind:"against",vote:t};return er(tr(n,e,o),r)}function $E(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return er(tu(n,o),t)}function er(n,e){return as(n)?e>=n.rule.budgetMs?Wa(n,!0):n.phase==="voting"?QE(n):_g(n):[n,$e]}function QE(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return g(e,t+r+o)?g(e,t)?jE(n,s):r===0?Zl(n):[n,$e]:Wa(n,!1)}function jE(n,e){let t=n.instanceStates.slice(),r=[];for(let c=0;c<t.length;c++){let d=t[c];d.kind==="granted"&&(t[c]=d.token===e?Jl:Rg,d.token<e&&r.push({kind:"raise",instance:c,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=_g({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function _g(n){let{rule:e}=n,t=is(n,"confirmed");if(g(e,t))return[Tg(n,"won"),zl];let r=t+is(n,"raising")+is(n,"asked");return g(e,r)?[n,$e]:g(e,r+is(n,"spare"))?Zl(n):Wa(n,!1)}function Zl(n){let e=Ba(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,$e];let t=n.instanceStates.map(r=>r.kind==="spare"?wg:r);return[tu(n,t),e.map(r=>({kind:"ask",instance:r}))]}function Wa(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=Ba(n.instanceStates,c=>s==="all"&&c.kind!=="spare"||s==="granted"&&eu(c)).map(c=>({kind:"release",instance:c}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function bg(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:$e}function YE(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function as(n){return n.phase==="voting"||n.phase==="raising"}function eu(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function is(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function Ba(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function tr(n,e,t){let r=n.instanceStates.slice();return r[e]=t,tu(n,r)}function tu({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function Tg({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function rr({safeguards:n,settings:e},t){return n.drift?_r(t,e.clockRateBound):0}var kn=class{phase="voting";token=0;instances=[];#e=0;accepts(e,t){return this.instances.length===0?!0:this.phase!=="released"&&t===this.#e&&!this.instances.includes(e)}add(e,t,r){this.#e=t,this.instances.push(e),r&&(this.phase="won",this.token=t)}replayInto(e){let t={kind:"granted",token:this.#e},r=e;for(let o of this.instances)[r]=Da(r,{kind:"vote",instance:o,vote:t,elapsedMs:0});return this.phase==="released"?Da(r,{kind:"release"})[0]:r}},Ua=class n{budgetMs;tookMs=0;#e;#t;#n;#r=new kn;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:c}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:U(e.settings.world),ttlMs:s,driftMs:rr(e,s)};let d=s-this.#n.driftMs-Math.max(o,1),l=i&&s>c?Math.min(d,c/2):d;this.budgetMs=a?l:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return J(this.#n.since,U(this.#e.settings.world))}get phase(){return this.#r.phase}get token(){return this.#r.token}get roundIfStarted(){return this.#r instanceof kn?void 0:this.#r}get isUnanimous(){return this.#r instanceof kn&&this.#r.instances.length===this.#t.instancesToAsk.length}get round(){return this.#r instanceof kn?this.#r.replayInto(this.#o()):this.#r}startReducer(){this.#r=this.round}countVote(e,t){let r=this.#r;if(r instanceof kn&&t.kind==="granted"&&r.accepts(e,t.token)){let o=r.phase==="voting"&&g(this.#e.quorum,r.instances.length+1);if(o&&(this.tookMs=this.elapsedMs),!o||this.tookMs<this.budgetMs)return r.add(e,t.token,o),o?zl:$e}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=Da(this.round,e);return this.#r=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockReleased(){this.#r instanceof kn&&this.#r.phase==="won"?this.#r.phase="released":this.step({kind:"release"})}acceptHandOver(e,t){let{round:r}=this,{instanceStates:o}=r,s=[...e].filter(([,{value:f,token:p,slot:h}])=>f===this.claim.value&&h===t?.slot&&p>0),i=s.filter(([,{token:f}])=>f===s[0]?.[1].token);if(!o.every(f=>f.kind==="spare"||nr(f)))return;let a={...this.#t.request,claim:{...this.claim,...t}},c=new n(this.#e,{...this.#t,request:a,instancesToAsk:Ha(r)}),{lease:d}=c,l=Math.min(...i.map(([,f])=>f.waitedMs)),m=qm(this.#n.since,l,d.since,this.#e.settings.clockRateBound);c.#n={...d,since:m};for(let[f,{token:p}]of i)c.countVote(f,{kind:"granted",token:p});if(c.phase==="won"){for(let[f,p]of o.entries())p.kind==="against"&&!i.some(([h])=>h===f)&&c.countVote(f,p.vote);return c}}#o(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing";return vg({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#s())}#s(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};var Eg=`
local tagged, record = read_record(3)
if not record.is_checked then
return tagged('unchecked')
end

local function join(first, last, value, ttl_ms, token)
local refused, _, own = objection(record, first, last, value, 0)
if refused then
return refused
end
for i = first, last, 3 do
store(KEYS[i], value .. '|' .. token, ttl_ms, own[i])
counters.raise(record, KEYS[i + 1], token)
end
counters.raise_high(record, tonumber(token))
return token
end

backups.restore(record)
local answers, refused, key = {}, refusal(record), 3
for arg = 6, #ARGV, 4 do
local count, value, ttl_ms, token = unpack(ARGV, arg, arg + 3)
local last = key + 3 * count - 1
answers[#answers + 1] = refused or join(key, last, value, ttl_ms, token)
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Cg=[k,Z,v,_,E,u,M,u,u,V,j,ce,u,u,Ue,u,b,u,k,k,ee,u,k,te,u,u,u,de,le,b,u,u,b,ne,u,ue,me,Re,u,mt,u,fe,u,Y,Zt,Eg].join(`
`);var ds={name:"join",source:Cg,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","token"]};function Mg({resources:n,value:e},t,r){let o=C(ds.args,{count:n.length,value:e,ttl_ms:t,token:r});return{script:ds,keys:P(ds.keys,n,e),args:o,parse:ze}}var xg=`
local tagged, record = read_record(3)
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
backups.note_reader(lock, value, deadline, now)
if token > last_tokens[i] then
redis.call('SET', counter, shown, 'PX', record.idle_ms)
end
end
counters.raise_high(record, token)
return 'granted ' .. shown
end

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 5 do
local count, value, ttl_ms, token, action = unpack(ARGV, arg, arg + 4)
local last = key + 3 * count - 1
answers[#answers + 1] = refused or share(key, last, value, tonumber(ttl_ms), tonumber(token), action == 'copy')
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Ag=[zt,Z,v,_,E,u,M,u,u,V,j,ce,u,u,Ue,u,k,k,ee,u,k,te,u,u,u,de,le,b,u,u,b,ne,u,ue,me,Re,u,mt,u,Y,xg].join(`
`);var ls={name:"share",source:Ag,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],args:["count","value","ttl_ms","token","action"]};function Og(n,e,t){return{...ru(n,e,t,"acquire"),claim:n,ttlMs:e,isAcquisition:!0}}function ru({resources:n,value:e},t,r,o){let s=C(ls.args,{count:n.length,value:e,ttl_ms:t,token:r,action:o});return{script:ls,keys:P(ls.keys,n,e),args:s,parse:ze}}var Lg=`










`;var Pg=`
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
`;var Ig=`local token = tonumber(string.sub(holders[i], #value + 2))
is_free = not hand_over(locks[i], queues[i], token, { publish = publish, is_plain = is_plain })
end
local heard = is_free and tell(publish, channel_of(locks[i], queues[i], is_plain), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 subscribers=' .. heard, false
end
end
return tagged(is_usual and requests or table.concat(answers, '\\n'))
`;var Ng=[Lg,v,_,E,u,Br,u,Gr,Pg,Hr,M,u,Wr,Ur,u,Zi,Ig].join(`
`);var us={name:"unlock",source:Ng,head:"head",callArgs:["publish"],keys:["lock","queue"],args:["value"]},tC={kind:"released",count:1,subscribers:0,missing:void 0};function qg(n,e){return{script:us,keys:P(us.keys,n.resources),args:C(us.args,n),parse:nC,cachedUnbatchedCall:void 0,retryForMs:e,fallback:t=>t.kind==="again"?Q(n,"waiters",e):ql(t,n)}}function nC(n){return n===To?tC:n[0]==="again"?{kind:"again"}:st(n)}var zr=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=Tr(this.#t,U(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-J(this.#t.since,U(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=U(this.#e);return Tr(e.lease,t)>Tr(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var Ga=class{deadline;token;#e;#t;constructor({settings:e,quorum:t},r,o){this.#t=o,this.deadline=new zr(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#n({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=Fg(o),i=(a,c)=>a.kind!=="extended"?s(a):{...jo(r,{action:"extend",amount:e},c),parse:Qr,fallback:s};return{...hn(r,e),fallback:i}}confirmation(e,t="assert"){let{claim:r,keyTtlMs:o,remainingMs:s}=this.deadline;if(s===0)return;let i=this.#n({ttlMs:o,token:this.token,action:t});return{...i,fallback:(c,d)=>c.kind!=="down"||!pn(c.cause)?i.fallback?.(c,d):(e?.(),{...hn(r,1),fallback:Fg(i)})}}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;if(r!==0)return e.mode==="shared"?ru(e,t,this.token,"copy"):Mg(e,t,this.token)}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?qg(t,r.ttlMs):Q(t,"waiters",r.ttlMs)}#n(e){let t=r=>{if(r.kind==="down"||r.graceEnd===void 0||!this.#t()||r.kind!=="contested"||this.deadline.remainingMs===0)return;let{graceEnd:o,why:s}=r,i=s==="failback"||s==="replaced"||s==="reconnected";return o!==e.insistsOn&&(!this.#e||i)?this.#n({...e,insistsOn:o}):void 0};return{...Yh(this.deadline.claim,e),fallback:t}}};function Fg(n){return({kind:e})=>e==="lost"?n:void 0}var Dg=`
local tagged, record = read_record(2)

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
backups.refresh(KEYS[i], now_ms())
end
counters.raise(record, KEYS[i + 1], token)
end
counters.raise_high(record, tonumber(token))
return token
end

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 3 do
local count, value, token = unpack(ARGV, arg, arg + 2)
local last = key + 2 * count - 1
answers[#answers + 1] = raise(key, last, value, token)
key = last + 1
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Vg=[Hr,Z,v,_,E,u,M,u,u,V,j,ce,u,k,k,ee,u,k,te,u,u,u,de,le,b,u,u,b,ne,u,ue,me,Re,u,u,u,fe,u,Y,Kr,Dg].join(`
`);var ms={name:"raise",source:Vg,head:"record",waitsForDisk:!0,keys:["lock","counter"],args:["count","value","token"]};function Hg({resources:n,value:e},t){let r=C(ms.args,{count:n.length,value:e,token:t});return{script:ms,keys:P(ms.keys,n),args:r,parse:ze}}var Ka=class{wasAcquireResent=!1;undoRequest;extraReleases=[];#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){return!ye(this.#e.quorum,this.#r.filter(e=>e!==void 0).length)}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=St(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.extraReleases.push(e),this.send(e,this.undoRequest??Q(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+O(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};var Wg=3,$a=class{dueAtMs=0;timerLink;#e;#t;#n;#r=0;#o=Wg;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get hasResent(){return this.#r>=Wg}get expectsAnswer(){return this.#u().some(({isResponsive:e})=>e)}schedule(e,t){let{settings:r,sharedTimer:o}=this.#e,s=O(r,this.#n.request.ttlMs);this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}stop(){this.#e.sharedTimer.delete(this)}cancel(){this.#t.cancel()}onDue(){this.#t.ballot.startReducer(),cs(this.#t.round)?this.#t.step({kind:"ask-spares"}):this.#a()?this.#c():this.#s()}skipUnresponsive(){let e=()=>as(this.#t.round)&&!this.expectsAnswer;e()&&cs(this.#t.round)&&this.#t.step({kind:"ask-spares"}),e()&&this.#i()&&this.#s()}#s(){this.#t.step({kind:"time-out",afterMs:Math.round(this.#t.ballot.elapsedMs),elapsedMs:0})}#i(){let{round:e,ballot:t}=this.#t,r=o=>o.kind==="against"?e.phase==="voting"&&(o.vote.kind==="held"||o.vote.kind==="lost"):o.kind!=="spare"&&!Bg(o);return t.elapsedMs>=(this.#n.patienceMs??0)&&g(this.#e.quorum,e.instanceStates.filter(r).length)}#a(){let{quorum:e,sharedTimer:t}=this.#e,{round:r,ballot:o}=this.#t;if(this.#d()<Jn||t.isClosing)return!1;let s=r.instanceStates.filter(eu).length;if(s>0&&r.instanceStates.some(nr)||this.#i())return!1;let a=this.#u().filter(c=>c.mayAnswer(o.lease.since.monotonicMs));return g(e,s+a.length)}#c(){let{settings:e,sharedTimer:t}=this.#e,r=O(e,this.#n.request.ttlMs);this.dueAtMs=e.world.monotonicMs()+Math.min(r,this.#d()),t.add(this),!(gn(this.#e)||this.#l())&&(++this.#r<this.#o||(this.#o*=2,this.#t.resend()))}#d(){let{request:e,maxReplyWaitMs:t}=this.#n,{ballot:r}=this.#t,o=!e.isAcquisition&&this.#l()?Number.POSITIVE_INFINITY:t;return Math.min(o,r.budgetMs)-r.elapsedMs}#l(){let{monotonicMs:e}=this.#t.ballot.lease.since;return this.#u().some(t=>t.isBusyAheadOf(e))}#u(){let{instanceStates:e}=this.#t.round;return this.#e.batchers.filter((t,r)=>Bg(e[r])).map(({health:t})=>t)}};function Bg({kind:n}){return n==="asked"||n==="raising"}var Qa=class{timerLink;dueAtMs;#e;#t;#n=new Set;constructor(e,t,r){this.#e=e,this.#t=t,this.dueAtMs=r}undo(e,{instanceStates:t},r){let o=t[e];!r&&nr(o)||(!r&&o.kind==="asked"&&t.some(nr)?(this.#n.add(e),this.#e.add(this)):this.#t.pendingReleases.releaseUnusedGrant(e))}onVote(e,{kind:t}){this.#n.delete(e)&&(this.#n.size===0&&this.#e.delete(this),t!=="held"&&t!=="granted"&&this.#t.pendingReleases.releaseUnusedGrant(e))}onDue(){this.#e.delete(this);for(let e of this.#n)this.#t.pendingReleases.releaseUnusedGrant(e);this.#n.clear()}cancel(){this.#t.cancel()}};var oC="another client with this prefix lists other servers, and may not use this one";function ou({quorum:n},e){return e.kind==="held"&&n.mayBeSilent>0&&em(e.holder??"")}var ja=class{dueAtMs=0;timerLink;#e;#t;#n=[];#r=new Set;#o=new Set;#s=[];#i=[];#a;#c;#d=!1;#l;#u;constructor(e,t,r){this.#e=e,this.#t=t,this.#l=t.request.isAcquisition,this.#c=t.request.isAcquisition,this.#a=r?.onFinished(()=>this.#f())}ask(e){if(this.#a===void 0||this.#e.overlapCheck?.conflict===void 0){this.#t.send(e);return}this.#r.add(e),this.#k()}onReply(e,t){let{settings:r,batchers:o,instanceSelector:s}=this.#e;this.#o.add(t),this.#t.request.isAcquisition&&ou(this.#e,e)&&(this.#u=e,s.addShared(t),Ta(r.prefix,`locks the same names on ${o[t].instance.name} alone`)),e.kind==="granted"&&this.#s.push(t),this.#n.push([e,t]),this.#h()}onDue(){this.#a===void 0&&(this.#l=!1),this.#e.overlapCheck?.stopWaiting(),this.#f()}open(){this.#l=!1,this.#c=!1,this.#r.clear(),this.#f()}#m(){let{overlapCheck:e,quorum:t}=this.#e;e===void 0||!this.#c||this.#a!==void 0||!e.isAdmitted&&!g(t,this.#s.length)||this.#s.some(r=>e.needsRecheck(r))&&(this.#c=!1,this.#d=!0,e.recheck()&&(this.#a=e.onFinished(()=>this.#f())))}#f(){let e=this.#e.overlapCheck?.conflict;this.#a?.(),this.#a=void 0,this.#e.sharedTimer.delete(this);for(let t of this.#r)e===void 0?this.#t.send(t):this.#n.push([{kind:"down",cause:e},t]);this.#r.clear(),this.#h()}#h(){if(this.#m(),this.#n.some(([{kind:t}])=>t!=="down")&&(this.#a!==void 0||this.#p())){this.#k();return}this.#a===void 0&&this.#e.sharedTimer.delete(this);for(let[t,r]of this.#n.splice(0)){let o=this.#y(t,r);t.kind==="granted"&&(o!==void 0?this.#t.releaseGrant(r):this.#e.overlapCheck?.isGap(r)&&this.#i.push(r)),this.#t.count(o??t,r)}}#p(){let{instanceSelector:e,batchers:t,overlapCheck:r}=this.#e;if(!this.#l||r?.conflict!==void 0)return!1;let o=e.shared.filter(s=>!this.#o.has(s)&&t[s].health.isPreferred);for(let s of o)this.#t.include(s);return o.length>0}#y(e,t){let r=this.#e.overlapCheck;return r?.conflict!==void 0?{kind:"down",cause:r.conflict}:e.kind!=="granted"&&e.kind!=="extended"?void 0:this.#u!==void 0?this.#u:[t,...this.#i].some(s=>r?.isUnproven(s)||this.#d&&r?.isGap(s))?{kind:"down",cause:new Error(oC)}:void 0}#k(){let{settings:e,sharedTimer:t}=this.#e;if(this.timerLink!==void 0)return;let r=O(e,this.#t.request.ttlMs),o=Math.min(Math.max(e.spareAfterMs,xd),r);this.dueAtMs=e.world.monotonicMs()+(this.#a===void 0?o:r),t.add(this)}};var Ie=class n{claim;ballot;lastAnswerMs=0;#e;#t;#n;#r;#o;#s;#i;#a;#c;#d;constructor(e,t,r=new Ua(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r,this.#n=new $a(e,this,t)}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:X(e.settings)});return await r.run(),r}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t;this.#a=e,o.isAcquisition&&this.#e.throttle.enter(),this.#r=this.#l();for(let s=0;s<r.length;s++)this.#m(r[s]);this.#d=t?.onCancel(()=>this.#b()),this.#n.schedule(this.lease.since.monotonicMs,r.length<this.#e.quorum.instances)}#l(){let{overlapCheck:e,instanceSelector:t}=this.#e;if(e===void 0)return;let{ttlMs:r,isAcquisition:o}=this.#t.request;return e.beforeRound(r,this.lease.since.monotonicMs)&&o?this.#u(e):e.conflict===void 0&&t.shared.length===0&&e.trustsAllVotes(this.lease.since.monotonicMs)?void 0:this.#u(void 0)}#u(e){let t={request:this.#t.request,send:r=>this.#f(r),include:r=>{this.askedInstances.includes(r)||this.step({kind:"ask-spares"})},count:(r,o)=>this.#p(r,o),releaseGrant:r=>this.pendingReleases.releaseLateGrant(r)};return new ja(this.#e,t,e)}#m(e){this.#r===void 0?this.#f(e):this.#r.ask(e)}#f(e){this.#e.batchers[e]?.send(this.#t.request,this.#h,this)}#h=(e,t)=>{ou(this.#e,e)&&(this.#r??=this.#u(void 0)),this.#r===void 0?this.#p(e,t):this.#r.onReply(e,t)};#p(e,t){let r=this.#e.batchers[t],o=It(e);this.#t.onReply?.(e,t),e.kind==="held"&&(this.#i??=new Map).set(t,e),this.#i!==void 0&&!Sr(o)&&(this.lastAnswerMs=this.ballot.elapsedMs),this.#t.request.isAcquisition?r.health.onVote(o):r.noteGracePeriod(e),this.#y(t,o,!1)}#y(e,t,r){let{ballot:o}=this;(t.kind==="granted"||t.kind==="held")&&this.#e.tokenHints.recordToken(t.token),this.#k(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),o.roundIfStarted!==void 0&&this.#n.skipUnresponsive(),this.#c!==void 0&&!this.expectsAnswer&&this.#c(),this.#o?.onVote(e,t)}step(e){this.#k(this.ballot.phase,this.ballot.step(e))}#k(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let s=0;s<t.length;s++){let i=t[s];i.kind==="decide"?(this.#n.stop(),this.#d?.(),this.#t.request.isAcquisition&&this.#e.throttle.leave(),this.#a?.()):i.kind==="ask"?(this.#m(i.instance),this.#n.schedule(o.world.monotonicMs(),!1)):i.kind==="raise"?this.#g(i.instance,i.token):Va(e)?this.pendingReleases.releaseLateGrant(i.instance):(this.#o??=new Qa(r,this,this.#n.dueAtMs),this.#o.undo(i.instance,this.round,this.#n.hasResent))}t[0]?.kind==="decide"&&this.#r?.open(),!(e!=="voting"||this.ballot.phase!=="raising")&&this.#n.schedule(o.world.monotonicMs(),cs(this.round))}#g(e,t){this.#e.batchers[e]?.send(Hg(this.claim,t),r=>this.#y(e,It(r),!0))}resend(){this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:e},t)=>{e==="raising"?this.#g(t,this.round.token):e==="asked"&&this.#m(t)})}onPossibleGrant(e,t){this.#t.onPossibleGrant?.(e),!(!this.#t.request.isAcquisition||!Va(this.ballot.phase))&&Sr(t)&&this.pendingReleases.releaseLateGrant(e)}cancel(){this.#t.request.isAcquisition&&this.#b()}#b(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=Q(this.claim,"waiters",this.#t.request.ttlMs)),this.step({kind:"cancel"}),this.#o?.onDue()}acceptHandOver(...e){let r=this.#s===void 0&&this.#e.overlapCheck?.allowsHandOver!==!1?this.ballot.acceptHandOver(...e):void 0;return r&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},r)}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}createHolder(e){return new Ga(this.#e,this.ballot,e)}listInstancesWithoutLock(){return Sg(this.round)}onLockReleased(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockReleased(),this.#t.onReleased?.()}decline(){let e=Q(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockReleased()}get lease(){return this.ballot.lease}get round(){return this.ballot.round}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:Ha(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new Ka(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){return rm([...this.#i?.values()??[]],this.ballot.elapsedMs-this.tookMs)}get rivalValues(){return[...this.#i?.values()??[]].map(({holder:e="",by:t})=>t===void 0?e:"")}get expectsAnswer(){return this.#n.expectsAnswer}onWake(e){return this.#c=e,()=>{this.#c=void 0}}get verdicts(){let{round:e}=this;return this.#e.batchers.map(({instance:t},r)=>Vn(t,Bm(e,r)))}};function or(n,e){let t=e?.describeHolder(),o=t!==void 0||n.unavailableReason!=="queued"?n.waitedMs:Number.POSITIVE_INFINITY;return{holder:t,outage:Ug(n,e)??sC(n,o)}}async function Ya(n,e){if(Ug(n,e)!==void 0)return or(n,e);let{context:t,cancellation:r}=n,o=e?.describeHolder()??n.describeHolder(),s=n.keys[0],i=t.settings.world.monotonicMs(),{answers:a,failures:c}=await Nt(t,{request:Qs(s),select:Nd,cancellation:r,awaitsSlowReplies:!1});if(r.throwIfCancelled(),!g(t.quorum,a.length)){let m=t.batchers.map((f,p)=>{let{health:h}=f,y=h.isBusyAheadOf(i)||!h.isStalledFor(f.restartRecordKeyFor(s.lock));return c[p]?.kind==="timed-out"&&y?void 0:c[p]});return{holder:o,outage:Gg(n,tn(t,m))}}let[d]=Id(a,t.quorum),l=o??(d&&go(d.value,d.remainingMs));return l===void 0?or(n,e):{holder:l,outage:void 0}}function Ug(n,e){return e?.describeOutage?.()??n.describeOutage()}function sC(n,e){let{context:t,options:r,unavailableReason:o,verdicts:s}=n;if(o==="too-late")return;let i=t.batchers.map(({health:a},c)=>r.waitMs===0&&s[c]?.kind!=="unanswered"?s[c]:a.describeFailure(e)??s[c]);return Gg(n,tn(t,i))}function Gg({context:n},e){return g(n.quorum,e.filter(Ln).length)?void 0:e}var Ut={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},Jr=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#c(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#d(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new su(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#c(r.resources)){this.#a(e,r),this.#d(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#d(r),r.grantTurn(Ut))}#c(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#d(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},su=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};var Xa=class{wakeFlag=new yr;#e;#t;#n;#r;#o;#s="";#i=0;constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}get lastReleasedValue(){return this.#s}forgetWakeUps(){this.wakeFlag.clear(),this.#i=0}wakeOnDuplicateRelease(){this.#s="",this.#i>0&&this.wakeFlag.set()}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#a(t):r.every(o=>e.isOpen(o))&&this.#c())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(a=>a.kind==="held"&&(a.by!==void 0||a.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#a(t),(t===void 0||o)&&this.#o===void 0&&this.#c()].filter(a=>a!==!1);if(s.length===0)return!1;let i=[...e.keys()].filter(a=>e[a]?.kind==="held");return await Promise.all(s.map(a=>a.ready(r,i))),s.some(({isConfirmedByQuorum:a})=>a)}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#a({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#c(){let e=t=>{t===this.#s?this.#i++:this.wakeFlag.set(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var iC=100,aC=100,Ne=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],turn:o}={}){let{services:s,keys:i,options:a}=e;this.caller=e,this.context=e.context,this.channels=[...i.map(({channel:c})=>c),...r],this.localQueueNames=i.map(({resource:c})=>c),this.waiter=new Xa(s,{ttlMs:a.ttlMs,channels:this.channels,queue:t}),this.setTurn(o??(a.waitMs===0?Ut:void 0))}get turn(){return this.#e??Ut}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{queueEntry:o}=this.waiter;if(this.waiter.forgetWakeUps(),o!==void 0)return o.createRound(this.claimOf(e),r);let s=this.buildRequest(e),{instancesToAsk:i=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=s;return new Ie(this.context,{...r,...s,instancesToAsk:i})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),ie)+aC))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||oe(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){let{caller:e,context:t}=this;return e.options.waitMs>0&&this.needsHolderQuery&&!oe(t)?Ya(e,this.findLocalBlocker()):this.inferBlocker()}inferBlocker(){return or(this.caller,this.findLocalBlocker())}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get needsHolderQuery(){return this.context.batchers.some(({isSharded:e})=>e)}findLocalBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}get maxRetryDelayMs(){return ie}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:$s(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,c=Math.min(iC,o.remainingWaitMs()/2);for(;a();c=ie){let d=Math.min(c,i());await A(this.context.settings.world,d,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===Ut||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,Be(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&gn(this.context))return e.awaitReconnect(()=>or(e,void 0));let{verdicts:s,unavailableReason:i}=e,a=e.splitVotes.count>0,c=!a&&(i==="behind"||s.some(({kind:l})=>l==="held"));if(c&&await t.subscribeToReleases(s))return;e.isRefusedWithoutHolder(t.lastReleasedValue)&&t.wakeOnDuplicateRelease();let d=s.flatMap(l=>l.kind==="held"&&l.pttlMs>=0?[l.pttlMs]:[]);await e.pause({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:c&&t.isSubscribedToReleases?d:void 0,maxMs:o,retryDelayMs:r})}#i(e){let t=fy(this.caller.keys,e,this.caller.context.values.nextName());for(let r of this.context.batchers)r.send(t,()=>{})}};var cC=3,za=class extends Ne{localQueueNames=[];keepsTurnWhileHeld=!1;#e;constructor(e,t){super(e),this.#e=t,e.splitVotes.allowRechecks(cC)}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{slot:r}},i={ttlMs:t,tombstoneMs:o,sender:this.#e};return{request:cy(s,i),undo:dy(s,i),instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<$t(t))&&!(e.some(({kind:o})=>o==="granted")&&this.caller.splitVotes.spendRecheck()))throw new q({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};var Kg=`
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
`;var $g=[ra,v,_,E,u,M,Kg].join(`
`);var fs={name:"queue",source:$g,head:"head",callArgs:["publish"],keys:["by_ticket","by_deadline"],args:["count","waiter","ticket","life_ms","action"]};function Qg(n,e,{waiter:t,ticket:r,lifeMs:o}){return{script:fs,keys:n.flatMap(s=>C(fs.keys,{by_ticket:s.queueKey,by_deadline:s.livenessKey})),args:C(fs.args,{count:n.length,waiter:t,ticket:r>0?r:"new",life_ms:o,action:e}),parse:s=>s[0]==="left"?{kind:"left"}:lC(s)}}function lC(n){let[e,t]=[G(n,"ahead"),G(n,"ticket")];return n[0]==="place"&&e>=0&&t>=0?{kind:"place",aheadCount:e,ticket:t}:void 0}var uC=2e3,iu=500,mC=2,fC=1e3;function pC(n,{resource:e}){return{queueKey:ke(`${n}line:`,e).lock,livenessKey:ke(`${n}alive:`,e).lock}}var Ja=class extends Ne{#e;#t;#n=0;#r;#o=0;#s=Number.POSITIVE_INFINITY;#i=Number.POSITIVE_INFINITY;constructor(e){let t=e.keys.map(r=>pC(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:Ut}),this.#e=t,this.#t=e.context.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.forgetWakeUps();let r=await this.#a();if(e.cancellation.throwIfCancelled(),r)return!0;await this.#d(),e.unavailableReason="behind";let o=e.splitVotes.hasRechecksLeft&&e.options.waitMs===0;return e.splitVotes.record(o,this.#o,!1),!1}get needsHolderQuery(){return this.caller.unavailableReason==="behind"||super.needsHolderQuery}get maxRetryDelayMs(){return this.caller.splitVotes.hasRechecksLeft?Math.min(this.#o,iu):iu}async#a(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<iu)return!0;let t=await this.#u(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,this.#o=this.context.settings.world.monotonicMs()-e,o?this.caller.splitVotes.spendRecheck():(this.caller.splitVotes.allowRechecks(mC),t=await this.#u());let{quorum:s}=this.context,i=!g(s,t.length)||g(s,t.filter(({aheadCount:a})=>a===0).length);return this.#r=i?e:void 0,this.#c(Math.min(...t.map(({aheadCount:a})=>a)),e),i}#c(e,t){e>=this.#s||(Number.isFinite(this.#s)&&this.caller.services.backlog.recordMove(this.caller,t),this.#s=e,this.#i=t+fC)}async#d(){let{caller:e}=this;if(!e.options.waitsOutGrace||this.context.settings.world.monotonicMs()<this.#i)return;this.#i=Number.POSITIVE_INFINITY;let{outage:t}=await Ya(e,void 0);t!==void 0&&e.recordOutage(t)}cleanUp(e){super.cleanUp(e);let t=this.#l(e?"leave":"give-up");for(let r of this.context.batchers)r.send(t,()=>{})}#l(e){return Qg(this.#e,e,{waiter:this.#t,ticket:this.#n,lifeMs:uC})}async#u(){let{caller:e,context:t}=this,r=e.unansweredSinceMs??t.settings.world.monotonicMs(),{answers:o,failures:s}=await Nt(t,{request:this.#l("stay"),ttlMs:e.options.ttlMs,maxReplyWaitMs:e.remainingReplyWaitMs(r),cancellation:e.cancellation,select:i=>i.kind==="place"?i:void 0,isEnough:i=>hC(i,t.quorum)});if(e.unansweredSinceMs=g(t.quorum,o.length)?void 0:r,e.unansweredSinceMs===void 0||e.timeUntilDeadlineMs(r)>0)return o;throw e.cancellation.throwIfCancelled(),e.attempts++,e.createError({holder:void 0,outage:tn(t,s)})}};function hC(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return g(e,t)||g(e,n.length-t)}var jg=`
local tagged, record = read_record(1)
if not record.is_checked then
return tagged('unchecked')
end




local QUEUE_TTL_MS = 3000

local function enqueue(queue, ticket, waiter, ttl_ms, value)
redis.call('ZADD', queue, ticket, string.format('%s %s 00%.0f %s', waiter, ttl_ms, now_ms(), value))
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

backups.restore(record)
local answers, key = {}, 3
for arg = 6, #ARGV, 8 do
local count, value, ttl_ms, least_token, ticket, waiter, replaced, action = unpack(ARGV, arg, arg + 7)
answers[#answers + 1] = wait(key, tonumber(count), value, ttl_ms, tonumber(least_token), ticket, waiter, replaced, action)
key = key + 4 * count
end
save_record(record)
return tagged(table.concat(answers, '\\n'))
`;var Yg=[Z,Z,v,_,E,u,M,u,u,V,j,ce,u,u,Ue,u,u,b,u,k,k,ee,u,k,te,u,u,u,de,le,b,u,u,b,ne,u,ue,me,Re,u,mt,u,fe,u,Y,Zt,Rr,u,Wr,Br,Ur,jg].join(`
`);var Zr={name:"wait",source:Yg,head:"record",needsCheck:!0,waitsForDisk:!0,keys:["lock","counter","tombstone"],lastKeys:["queue"],args:["count","value","ttl_ms","least_token","ticket","waiter","replaced","action"]};function eo(n,e){return{ticket:n,client:`*${e}`,previousValue:e}}function to(n,e,t,r){return{...Xg(n,r,{action:"acquire",ttlMs:e,hint:t}),parse:ze,claim:n,ttlMs:e,isAcquisition:!0}}function sr(n,e){return{...Xg(n,e,{action:"leave",ttlMs:0,hint:0}),parse:st}}function Xg({resources:n,value:e},{ticket:t,client:r,previousValue:o},{action:s,ttlMs:i,hint:a}){let c={count:n.length,value:e,ttl_ms:i,least_token:a+1,ticket:t,waiter:r,replaced:o,action:s},d=[...P(Zr.keys,n,e),...P(Zr.lastKeys,n)];return{script:Zr,keys:d,args:C(Zr.args,c)}}function ir(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}var zg=1e3,Za=class extends Ne{#e;constructor(e){super(e);let{world:t}=e.context.settings;this.#e={kind:"waiting",ticket:t.nowMicros(),durationMs:zg,endsAtMs:t.monotonicMs()+zg}}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();o>=this.#e.endsAtMs&&this.#t(e,o);let s=this.#e;if(s.kind==="waiting")return super.buildRequest(e);let i=eo(s.ticket,s.reservation.value);return{request:to({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,i)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#n()}#t(e,t){this.#n();let r=this.#e,o=2*r.durationMs;this.#e={kind:"gathering",ticket:r.kind==="gathering"?this.context.settings.world.nowMicros():r.ticket,reservation:{resources:this.caller.keys,value:Is(e)},durationMs:o,endsAtMs:t+o}}#n(){if(this.#e.kind==="waiting")return;let{reservation:e,ticket:t}=this.#e,r=sr(e,eo(t,e.value)),o=Q(e,"waiters",this.caller.options.ttlMs);for(let s of this.context.batchers)for(let i of[r,o])s.send(i,()=>{})}};var no=class extends Ne{keepsTurnWhileHeld=!1;member;isFollower=!1;#e;constructor(e,t,r){super(e,r),this.#e=t}awaitTurn(){let{group:e}=this.#e;if(e===void 0)return!0;this.member??=this.joinGroup(e);let t=this.member,r=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(t.isAdmitted&&t.isLeader),this.isFollower||this.waiter.reuseSubscription(),t.isAdmitted);return this.setTurn(t),t.isAdmitted?r():this.waitInProcess(()=>t.isAdmitted,t).then(r)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.caller.describeOutage()!==void 0&&(this.caller.unavailableReason="queued"),this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findLocalBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){super.onFinished(e),this.#e.leave()&&this.onLastCallerFinished?.(e!==void 0)}};function bn(n,e,t){n?.send(Q(e,"waiters",t),()=>{})}var gC=3,au=1e3,ec=class{#e;#t;#n=0;#r;constructor(e){this.#e=e,this.#t=e.context.settings.world.nowMicros()}recordRefusal(e){e.some(({kind:t})=>t==="held")&&this.#n++}queueIfStarving(e){let{keys:t,context:r}=this.#e;if(this.#n<gC||t.length>1)return;this.leaveQueue();let o={resources:t,value:Is(e)};this.#r={claim:o,instances:r.instanceSelector.selectForQueue(t[0].lock)};let s=eo(this.#t,o.value);this.#o(i=>to(i,au,r.tokenHints.highest,s),{onPossibleGrant:i=>bn(r.batchers[i],o,au)}),Bt(r)}leaveQueue(){this.#o(e=>sr(e,eo(this.#t,e.value)))}release(e){this.#o(t=>Q(t,e,au))}#o(e,t){if(this.#r===void 0)return;let r=e(this.#r.claim);for(let o of this.#r.instances)this.#e.context.batchers[o]?.send(r,()=>{},t)}};var tc=class extends no{#e;#t;constructor(e,t){let r=t.enter(e,e.resources);super(e,r),this.#e=r.state,this.#t=new ec(e)}joinGroup(e){return e.join(t=>this.#e.trySpend()||t)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#t.release("nobody"),{request:Og({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(e){this.waiter.isSubscribedToReleases&&this.#t.queueIfStarving(e)}onRefused(e){this.#t.recordRefusal(e),this.#e.recordRefusal()}cleanUp(e){e&&this.#e.recordGrant(),this.#t.leaveQueue(),this.#t.release("waiters")}};var nc=class{#e="unlimited";trySpend(){return this.#e===0?!1:(this.#e!=="unlimited"&&this.#e--,!0)}recordRefusal(){this.#e=0}recordGrant(){this.#e!=="unlimited"&&(this.#e+=16)}};var rc=class{#e=new Map;findGrant(e){return this.#e.get(e)?.grant}holdBack(e,t){this.#e.set(e,t),e.group.admitWaiting(),e.group.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=t.grant.ballot;return o+(r-o)*.25-s}claim(e){let t=this.findGrant(e);return t!==void 0&&t.ballot.elapsedMs>=t.ballot.budgetMs&&this.release(e),this.#e.delete(e)?t:void 0}release(e){this.findGrant(e)?.decline(),this.#e.delete(e)}takeFromYounger(e,t){let r=e;for(let s of this.#e.keys())s.rank>r.rank&&(r=s);let o=this.#e.get(r);if(!(r===e||o===void 0))return kC(t,o.terms)?this.#e.set(e,o):o.grant.decline(),this.#e.delete(r),r.stepBack(),o.grant.claim.slot}};function kC(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var bC=64,wC=[...new Array(qn).keys()],RC=256,oc=class{count;areShort=!1;nextFreeInMs=ie;hasFoundFree=!0;heldBack=new rc;#e;#t;#n;#r;#o;#s;#i;#a=[];#c=new Map;#d;#l;#u=!1;constructor({services:e,resources:t,options:r},o){this.count=r.permits,this.#e=e,this.#r=t[0],this.#t=o,this.#n=`${this.count} ${this.#r}`,this.#o=r.ttlMs,this.#s=r.waitMs>0,this.#i=wC.slice(0,this.count),this.#d=this.#i.slice()}get hasFree(){return this.#d.length>0}get isScanning(){return this.#l!==void 0}keysOf(e){return this.#a[e]??=Pt(this.#e.context.settings.prefix,this.#r,e),this.#a[e]}takeFree(){return this.#k(this.#d)}takeHint(){let e=this.#t.get(this.#n);if(!(e===void 0||this.#y()>=e.expiresAtMs))return e.free.length===0&&this.#t.delete(this.#n),this.#k(e.free)??"used-up"}guess(){return this.#g(this.count)}release(e,t,r){bn(this.#e.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#o)}abandon(e){this.#c.size<bC&&this.#c.set(xn(e),e)}get isWorthSampling(){let{sampledPermits:e}=this.#e.context.safeguards.limits;return this.count>=2*e&&!this.#u&&!this.isScanning}async sample(){let{context:e}=this.#e,t=this.#i.slice(0,e.safeguards.limits.sampledPermits),r=t.length===this.count?t:[...new Set(t.map(()=>this.guess()))],o=this.#y();this.#u=!0;let s=await Dn(e,{request:Jo(r.map(c=>this.keysOf(c))),ttlMs:this.#o,select:c=>c.kind==="down"?void 0:c.permits,isEnough:({length:c})=>g(e.quorum,c)});this.#u=!1;let i=c=>s.filter(d=>d[c]?.kind==="free").length,a=r.filter((c,d)=>g(e.quorum,i(d)));return this.#p(a,r.length,o),this.#k(a)}scan(){this.#s&&(this.#d=[]);let e=this.#y();return this.#l??=this.#h().then(t=>{let{votes:r}=this.#e.context.quorum,o=this.#i.map(s=>t.map(i=>i[s]).sort((i,a)=>i-a)[r-1]??ie);this.#l=void 0,this.#d=this.#i.filter(s=>o[s]===0),this.hasFoundFree=this.hasFree,this.#p(this.#d,this.count,e),this.nextFreeInMs=Math.min(ie,...o.filter(s=>s>0))}),this.#l}scanForAbandoned(){if(this.#c.size===0)return;let{cleanUps:e}=this.#e,t=this.#h().then(()=>e.delete(t));e.add(t)}sweepAbandoned(){let{context:e}=this.#e;for(let t of this.#m().values()){let r=Q({resources:this.#f(),value:t},"sweep",0);for(let o of e.batchers)o.send(r,()=>{})}}#m(){let e=new Map(this.#c);return e.size>0&&Bt(this.#e.context),e}#f(){return this.#i.map(e=>this.keysOf(e))}async#h(){let{context:e}=this.#e,{clientId:t}=e.values,r=this.#m(),o=await Dn(e,{request:Jo(this.#f(),this.#s?t:void 0),ttlMs:this.#o,select:(s,i)=>{if(s.kind!=="down")return s.permits.map((a,c)=>{if(a.kind==="free")return 0;let d=r.get(a.ownName??"");return d!==void 0&&this.release(d,c,i),a.remainingMs??ie})},isEnough:({length:s})=>g(e.quorum,s)});if(g(e.quorum,o.length))for(let s of r.keys())this.#c.delete(s);return o}#p(e,t,r){let{safeguards:o,settings:s}=this.#e.context,i=e.length>0&&e.length<=t*o.limits.busyFreeShare;this.#t.delete(this.#n),i&&(this.#t.size>=RC&&this.#t.clear(),this.#t.set(this.#n,{free:e,expiresAtMs:r+O(s,this.#o)}))}#y(){return this.#e.context.settings.world.monotonicMs()}#k(e){return e.length>0?e.splice(this.#g(e.length),1)[0]:void 0}#g(e){return Math.floor(this.#e.context.settings.world.random()*e)}};var vC=/^[\w:./-]+$/;function Jg(n,e=process.platform==="win32"){return vC.test(n)?n:e?`"${n}"`:SC(n)}function SC(n){return`'${n.replaceAll("'","'\\''")}'`}var _C="lock:";function ro(n,e){let t=s=>s.kind==="quarantined"&&s.why==="emptied",r=s=>s.kind==="granted"||s.kind==="held"||s.kind==="quarantined"&&s.why!==void 0&&!t(s);return e.restartPolicy.quarantinesNewServers&&n.some(t)&&!n.some(r)&&!e.batchers.some(({hasSeenDataLoss:s})=>s)?[`If this Redis is new, end the wait with \`${TC(e)}\`, plus your login if it needs one`,"Never run that on a Redis that has restarted, been emptied or replaced another, or two clients can hold the same lock"]:[]}function TC({batchers:n,settings:e,profile:t}){let r=n.map(({instance:i})=>i.locate?.());return[...Map.groupBy(r,i=>(i?.keyPrefix??"")+e.prefix)].map(([i,a])=>{let c=a.flatMap(l=>["--url",EC(l,t.layout.database)]);return`npx tidelock resume-locks --new-server ${(i===_C?c:[...c,"--prefix",i]).map(l=>Jg(l)).join(" ")}`}).join(" && ")}function EC(n,e){let t=e??n?.database??"DATABASE",[,r,o]=/^\[?([^/\]]+)\]?:(\d+)$/.exec(n?.address??"")??[];if(n?.address!==void 0&&r===void 0&&t===0)return`unix://${n.address}`;let s=r===void 0?"HOST:PORT":`${r.includes(":")?`[${r}]`:r}:${o}`;return`${n?.isTls?"rediss":"redis"}://${s}${t===0?"":`/${t}`}`}var CC=3e4,MC="The grace period is this long because a client has set maxTtlMs",xC="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",AC="The connection was reset before the first reply. Check whether Redis requires a password or TLS",Zg="That is this process. If these calls are nested, both need reentrant: true and the same Redlock object. Keep it in globalThis if your module is loaded more than once",OC="Its hash slot is moving to another node, and grants new locks again when that is finished";function he(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var ar=20,LC=["granted","held","quarantined","unrecovered"];function it(n,e){let t=n.some(({kind:o})=>LC.includes(o)),r=n.map(o=>o.kind==="unrecovered"||o.kind==="amnesiac"&&t?{...o,kind:"quarantined",leftMs:ar}:o);return he(r,e)}function oo(n,e){let t=n.filter(r=>r.kind==="down"&&Uh(r.cause));return ye(e,t.length)||ko(n)!==void 0}function cu(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function du({quorum:n,restartPolicy:e}){let t=n.mayBeSilent===0?"use a majority of three independent servers":"let each server's grace period end before you restart the next",o=e.quarantinesNewServers&&!e.hasShortcuts?", but only without quarantineNewServers":"";return`To avoid this pause, ${t}. Or, if a SQL fence guards all your writes or two holders would only waste work, restart: 'nothing' turns the grace period off${o}`}function sc(n,e,t){let r=ko(n);if(r!==void 0)return[r.advice];let o=he(n,e.quorum),s=n.flatMap(d=>d.kind==="down"?[d.cause]:[]);if(s.some(ea))return[xC];if(s.some(pn))return[OC];let i=n.some((d,l)=>!t[l]?.hasRunScript&&PC(d));if(o===0)return i?[AC]:[];let a=cu(n,o);return a!==void 0?[a]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(o/1e3)} s`,...o>CC?[MC]:[],...ro(n,e),du(e)]}function PC(n){return n.kind==="down"&&Nl(n.cause)?!0:n.connectionError!==void 0&&Nl(n.connectionError)}var IC=20,NC=5;function lu({channel:n},e){return`${n}:to:${e}`}function ic({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],n.context.values.clientId],i=lu(o,s);return{inbox:i,onOrphanedGrant:(a,c)=>n.onOrphanedGrant(o,a,c),createEntry:a=>{let c=e.settings.world.nowMicros();return new ps(n,{keys:o,client:s,inbox:i,ticket:c,ttlMs:t.ttlMs,wake:a})}}}var ps=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,c=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let d=to(e,i,o.highest,this.#c()),l=this.services.releaseFeed.followRequest(a),m=()=>this.services.unreleasedLocks.delete(e.value);return this.#e=c,this.lastRound=new Ie(this.context,{...t,request:d,instancesToAsk:c,onReply:l,onReleased:m}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=ir(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,NC):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=sr(r.claim,this.#c());t.clear();for(let a of o)this.context.batchers[a]?.send(i,c=>{St(c)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,O(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}e&&this.services.unreleasedLocks.add(t.claim.resources[0].lock,t.claim.value);let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(sr(t.claim,this.#c()),()=>{}),e||bn(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=Q({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,g(r,this.grants.size)?i():this.#o??=o.world.setTimer(i,IC)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#c(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};function ek({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${n.context.values.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(c,d)=>n.onOrphanedGrant(r.keysOf(ir(c)?.slot??0),c,d),createEntry:c=>new hs(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:c},r)}}var hs=class extends ps{#e;constructor(e,t,r){super(e,t),this.#e=r}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#t(e.slot),super.createRound(e,t)}onMessage(e,t){let r=ir(e);r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#t(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0)}#t(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var tk=3,qC=128,FC=8,DC=3,ac=class extends no{#e;#t;#n;#r=0;#o=!1;#s=!1;constructor(e,t){let{resources:r,options:o}=e,s=[`${o.permits} permits of ${r[0]}`],i=t.enter(e,s),a=i.state;super(e,i,{queue:o.waitMs>0?ek(e,a):void 0}),this.localQueueNames=s,this.#e=a}get#i(){return this.member&&this.#e.heldBack.findGrant(this.member)}awaitTurn(){let e=o=>o&&this.#i===void 0,t=super.awaitTurn(),r=t===!0?this.#c():t;return typeof r=="boolean"?e(r):r.then(e)}onRefused(e){this.#n=e}async awaitRetry(){let e=this.#n;if(this.#n=void 0,this.#i!==void 0)return!0;if(this.isOutOfTime)return!1;let{hasWonTieBreak:t,count:r}=this.caller.splitVotes;if(e!==void 0&&t&&r<=DC)return!0;let o=e!==void 0&&(await this.#l(e)||await this.#h(e));return this.caller.cancellation.throwIfCancelled(),o||super.awaitRetry()}takeHandedOverLock(){return(this.member&&this.#e.heldBack.claim(this.member))??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,{heldBack:o}=this.#e;if(r===void 0||r.isLeader)return e;let s=o.holdBack(r,{grant:e,terms:t.options});if(await this.waitInProcess(()=>r.isLeader||this.#i!==e,r,s),t.cancellation.throwIfCancelled(),this.#i===e&&o.claim(r)===e)return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(await this.findBlocker())}onLastCallerFinished(e){e?this.#e.scanForAbandoned():this.#e.sweepAbandoned()}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=e.join(o=>(this.#t=void 0,t.areShort&&!o?!1:this.#y()||this.#k()||o&&!t.isScanning));return r.onWake(this.waiter.wakeFlag.set),r}claimOf(e){this.#t??=(this.member===void 0?this.#e.takeFree():void 0)??this.#e.guess();let t=this.#a?.offeredSlot??this.#t;return{resources:[this.#e.keysOf(t)],value:e,slot:t}}cleanUp(e){if(this.member===void 0)return;this.#e.heldBack.release(this.member);let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#o&&!this.#e.hasFree&&r.waitingCount>0&&this.#b())}get#a(){let{queueEntry:e}=this.waiter;return e instanceof hs?e:void 0}#c(){if(this.caller.attempts>0||this.isFollower||this.#a!==void 0)return!0;let e=this.#e.takeHint();return e==="used-up"?this.#d():(this.#g(e),!0)}async#d(){let e=this.context.settings.world.monotonicMs(),t,r=this.#e.sample().then(o=>t={slot:o});return this.#s=!0,await this.#p(r,O(this.context.settings,this.caller.options.ttlMs)),t===void 0?this.caller.unansweredSinceMs=e:this.#g(t.slot),!0}async#l(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#b(),!1):(t.areShort=!0,he(e,this.context.quorum)>0||!await(r?this.#u():this.#f(e))?(this.#r=0,this.#o=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#u(){let e=this.member===void 0||this.member.group.waitingCount===0,t=this.caller.attempts===1&&!this.#o&&!this.#s;if(e&&t&&this.#e.isWorthSampling){let r=this.#e.sample();if(await this.#p(r),this.#y()||this.#g(await r))return!0}if(this.#r++<tk){let r=this.#w();if(this.#y())return!0;let o=new Promise(s=>this.waiter.wakeFlag.onWake(s));if(await this.#p(Promise.race([r,o])),this.#y())return!0;await this.#p(r)}return this.#y()?!0:this.#r<=qC&&(this.#k()||this.#m())}async#m(){if(this.caller.options.waitMs>0)return!1;for(let e=0;e<FC&&this.#e.hasFoundFree;e++)if(await this.#p(this.#w()),this.#k())return!0;return!1}async#f(e){let t=e.some(({kind:o})=>o==="timed-out"),r=()=>t?this.caller.timeUntilDeadlineMs():Number.POSITIVE_INFINITY;return this.#r++>=tk||r()===0?!1:(await this.#p(this.#w(),r()),r()>0&&this.#k())}async#h(e){let t=g(this.context.quorum,e.filter(({kind:r})=>r==="held").length);return this.isFollower||!t||this.caller.remainingWaitMs()<=0?!1:this.waiter.subscribeToReleases(e)}#p(e,t=Number.POSITIVE_INFINITY){return this.caller.sleep(t,Be(e))}#y(){return this.#g(this.member&&this.#e.heldBack.takeFromYounger(this.member,this.caller.options))}#k(){return this.#g(this.#e.takeFree())}#g(e){return this.#t=e??this.#t,e!==void 0}#b(){this.#e.areShort||this.#w()}#w(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};var cc=class{resources;#e;#t=new Set;#n=new We;#r;#o=0;waitingCount=0;constructor(e,t){this.#e=e,this.resources=t;let r=e.tryTakeTurn(t);r!==void 0?this.#s(r):e.waitForTurn(t,this.#n.whenOpen).then(o=>{o!==void 0&&this.#t.size>0?this.#s(o):o?.leave()}),e.openGroup(this)}get leader(){return this.#t.values().next().value}join(e){let t=new uu(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},uu=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};var ys=class{#e=new Map;#t;constructor(e){this.#t=e}enter(e,t){let r=e.options.waitMs>0?this.#n(e,t):this.#r(e,t);return r.callerCount++,r}#n(e,t){let{localQueue:r}=e.services,o=r.findOpenGroup(t),s=o&&this.#e.get(o);if(s!==void 0)return s;let i=new cc(r,t);return this.#o(i,e,i)}#r(e,t){let r=JSON.stringify(t);return this.#e.get(r)??this.#o(r,e,void 0)}#o(e,t,r){let o={state:this.#t(t),group:r,callerCount:0,leave:()=>--o.callerCount===0&&this.#e.delete(e)};return this.#e.set(e,o),o}};function wn({settings:n,cancellations:e,hasCluster:t},r,o){let s=Cr(r);e.throwIfClosed(s);let i=Er(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let c=s[0]??"",d=a>0?[Pt(n.prefix,c,0)]:s.length===1?[ke(n.prefix,c)]:s.map(l=>ke(n.prefix,l));return t&&VC(d),i.signal?.throwIfAborted(),{resources:s,keys:d,options:i,asyncContext:n.host.captureContext()}}function nk({options:n,keys:e}){return!n.shared&&n.permits===0&&!n.fair&&e.length===1}var dc=class{permitHints=new Map;#e=new ys(e=>new oc(e,this.permitHints));#t=new ys(()=>new nc);create(e,{keys:t,options:r,retryPolicy:o,transferTicket:s},i){let a=r.waitMs>0;if(s!==void 0)return new za(e,s);if(o!==void 0)return o.createKind(e,i);if(r.permits>0)return new ac(e,this.#e);if(r.shared)return new tc(e,this.#t);if(r.fair)return new Ja(e);if(t.length>1&&a)return new Za(e);let c=a&&!e.context.settings.waitForDisk;return new Ne(e,{queue:c?ic(e):void 0,turn:i})}};function VC(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>ut(o)!==ut(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var HC=Symbol.for("opentelemetry.js.api.1"),WC=Symbol.for("OpenTelemetry Context Key SPAN");function rk(n){let e=globalThis[HC]?.context;return e===void 0?n():e.with(e.active().deleteValue(WC),n)}var ok=1e4,BC={isStandby:!0,hasSlidingDeadline:!0},UC=1e3,GC=1e4,lc=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=sk,...a}=o,c={...a,waitMs:ok,signal:this.#n.signal};if(wn(e.context,t,c),e.shutdown.isDraining)throw e.shutdown.createRefusal([t]);this.#e=e,this.#t=t;let d=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",d,{once:!0});let l=()=>this.#s("close()");e.shutdown.elections.add(l),this.#r=rk(()=>this.#i(r,c,i)).finally(()=>{s?.removeEventListener("abort",d),e.shutdown.elections.delete(l)})}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return jr(this.#e,this.#t)}async resign(){let e=this.#o;this.#s("resign()"),!(e!==void 0&&Ae.enclosing().includes(e.held))&&await A(this.#e.context.settings.world,GC,void 0,Be(this.#r))}async[Symbol.asyncDispose](){await this.resign()}#s(e){this.#n.abort(),this.#o?.held.askHolderToStop(`is about to be released: ${e} was called`)}async#i(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,c=await this.#e.campaign(this.#t,t,l=>a=this.#a(l,e),BC).then(()=>{},l=>i.isCancelled||KC(l)?void 0:{error:l}),d=await a??c;if(this.#o=void 0,d!==void 0){try{r(d.error)}catch(l){sk(l)}oe(this.#e.context)?await A(bm(s.world),ok,i):await A(s.world,UC,i)}}}async#a(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await Ht(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&$C(o)?void 0:{error:o}}}}};function KC(n){return n instanceof q||Ot(n)}function $C(n){return n instanceof q||n?.name==="AbortError"}function sk(n){vo("TIDELOCK_ELECTION",`leader election: ${n instanceof Error?n.message:String(n)}`)}var QC=["running","failed","succeeded"];function mu({run:n,attempt:e,retries:t},{token:r,value:o}){return[n,e,t,r,o].join(":")}function ik(n){let[e,...t]=/^(\d+):(\d+):(\d+):(\d+):(.+)$/s.exec(n[0]??"")??[],r=QC.find(h=>h===n[1]),o=n.slice(2).map(Number);if(e===void 0||r===void 0||o.filter(Number.isSafeInteger).length!==4)return;let[s=0,i=0,a=0,c=0]=t.map(Number),[d=0,l=0,m=0,f=0]=o;return{...{id:e,run:s,attempt:i,retries:a,token:c,value:t[4]},outcome:r,startedAtMs:d,endedAtMs:l,retryFromMs:m,retryUntilMs:f}}function uc(n){let e=(t,r,o)=>+(o.outcome===t)-+(r.outcome===t);return n.filter(t=>t!==void 0).sort((t,r)=>r.run-t.run||e("succeeded",t,r)||r.attempt-t.attempt||e("failed",t,r)||r.token-t.token)[0]}function fu(n,e){let{attempt:t,value:r,startedAtMs:o,endedAtMs:s}=n;return{outcome:e&&n.outcome==="running"?"abandoned":n.outcome,attempt:t,label:yo(r),startedAtMs:o,endedAtMs:s||void 0}}var ak=`

local FIRST_PAGE_SIZE, PAGE_SIZE = 2, 16
local RECHECK_MS = 60000

local tagged = take_tag()
local action, now = ARGV[1], now_ms()

local function text(ms)
return string.format('%.0f', ms)
end

local function list_unused(count)
local names = redis.call('ZRANGEBYSCORE', KEYS[1], 0, text(now), 'LIMIT', 0, count)
return tagged(table.concat({ 'unused', unpack(names) }, ' '))
end


local function is_unused(name)
return (tonumber(redis.call('ZSCORE', KEYS[1], name)) or math.huge) <= now
end

if action == 'index' then
redis.call('ZADD', KEYS[1], text(now + ARGV[3]), ARGV[2])
return list_unused(FIRST_PAGE_SIZE)
elseif action == 'prune' then
for name in string.gmatch(ARGV[2], '[^ ]+') do
if is_unused(name) then
redis.call('ZREM', KEYS[1], name)
end
end
for name in string.gmatch(ARGV[3], '[^ ]+') do
if is_unused(name) then
redis.call('ZADD', KEYS[1], text(now + RECHECK_MS), name)
end
end
return list_unused(PAGE_SIZE)
end

local due_key, run_key = KEYS[1], KEYS[2] or KEYS[1]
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


if now <= math.max(due_ms + (period or 0), tonumber(last[6] or 0)) or redis.call('EXISTS', KEYS[3]) == 1 then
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
`;var ck=[La,_,u,M,ak].join(`
`);var so={name:"schedule",source:ck,head:"none",waitsForDisk:!0,isUnbatched:!0,keys:["due","run","lock"],args:["action"],argsByAction:{read:["period_ms","waited_ms"],claim:["seen","id","period_ms","due_ms","until_ms"],end:["id","outcome","pause_ms"],index:["name","keep_ms"],forget:[],prune:["forgotten","kept"]}},YC={...so,waitsForDisk:!1},XC={read:zC,claim:lt("stored","changed"),end:lt("stored","changed"),index:dk,forget:lt("forgotten","kept"),prune:dk};function Rn(n,e,t){let r=XC,o=[e,...C(so.argsByAction[e],t)];return{script:e==="forget"||e==="prune"?YC:so,keys:so.keys.flatMap(s=>n[s]??[]),args:o,parse:r[e]}}function dk([n,...e]){return n==="unused"?{kind:n,names:e}:void 0}function zC([n,...e]){let t=e.slice(0,4).map(Number);if(n!=="read"||t.filter(Number.isSafeInteger).length!==4)return;let[r=0,o=0,s=0,i]=t;return{kind:n,nowMs:r,dueAtMs:o,nextDueAtMs:s,isCurrent:i===o,attempt:e.slice(4)}}var io=class{#e;#t;constructor(e,t){this.#e=e,this.#t=t}read(e=0,t=0,r=!1){return en(this.#e,{resource:this.#t,action:"read the schedule of",request:Rn(this.#n,"read",{period_ms:e,waited_ms:Math.floor(t)}),select:JC,isEnough:o=>r&&o.some(({nextDueAtMs:s})=>s===0)})}async claim(e,t){let r=await en(this.#e,{resource:this.#t,action:"advance the schedule of",request:o=>{let s=e.find(d=>d.instance===o);if(s===void 0)return;let i=[s.dueAtMs,s.last?.id,s.last?.outcome].join(" "),[a,c]=t.timesOn(s);return Rn(this.#n,"claim",{seen:i,id:t.id,period_ms:t.periodMs,due_ms:a,until_ms:c})},select:({kind:o})=>o==="stored"});return g(this.#e.quorum,r.filter(Boolean).length)}async end(e,t,r){let o=this.#e,s=d=>Nt(o,{request:Rn(d,"end",{id:e,outcome:t,pause_ms:r}),select:()=>!0}),{answers:i,failures:a}=await s(this.#n);if(g(o.quorum,i.length))return!0;if(!a.some(d=>d?.kind==="down"&&pn(d.cause)))return!1;let c=await s({run:this.#n.run});return g(o.quorum,c.answers.length)}get#n(){return pu(this.#e.settings.prefix,this.#t)}};function pu(n,e){return{due:ke(`${n}due:`,e).lock,run:ke(`${n}run:`,e).lock}}function JC({attempt:n,nowMs:e,dueAtMs:t,nextDueAtMs:r,isCurrent:o},s){let i=ik(n);if(!(i===void 0&&n.length>0))return{instance:s,nowMs:e,dueAtMs:t,nextDueAtMs:r,last:i,isCurrent:o}}async function lk(n,e){n.context.cancellations.throwIfClosed(Cr(e));let t=new io(n.context,e),r=async()=>uc((await t.read()).map(({last:i})=>i)),o=await r();if(o?.outcome!=="running"||(await jr(n,e))?.token===o.token)return o&&fu(o,!1);let s=await r();return s&&fu(s,s.id===o.id)}var hu=3e4,ZC=11e3,uk={emptied:{code:"TIDELOCK_NEW_SERVER",cause:"has no lock data, and may have lost a lock that is still held",fix:n=>`On a throwaway server, skip this with ${n==="command"?"--no-quarantine-new-servers":"quarantineNewServers: false"}`},evicted:{code:"TIDELOCK_EVICTION",cause:"may have evicted its lock data",fix:()=>"To avoid this, change its maxmemory-policy from allkeys-* to volatile-*, or keep locks on another server"},reconnected:{code:"TIDELOCK_RECONNECT",cause:"can't be identified, and may have restarted when a client lost its connection",fix:n=>n==="command"?"This is needed on such a server":"If it never loses a write, skip this with restart: 'disk'"}};function Tt(n,{quorum:e}){let t=r=>r.kind==="amnesiac"||r.kind==="unrecovered"||pk(r)!==void 0;return n.some(t)?it(n,e):0}function cr({restartPolicy:n}){return n.graceMs+hu}function mk(n,e){let{batchers:t,quorum:r,restartPolicy:o,settings:s,profile:i}=e,a=n.map(pk).find(Boolean);if(a===void 0||he(n,r)===0||a===uk.emptied&&!o.quarantinesNewServers)return;let c=t.map(({instance:h})=>h.name).join(" or "),{code:d,cause:l,fix:m}=a,f=Math.ceil(s.protectedTtlMs/1e3),p=[...ro(n,e),m(i.api)];s.host.warnOnce(d,`Locks wait about ${f} s, because Redis at ${c} ${l}. ${p.join(". ")}.`)}async function fk(n,e,t,r){let{world:o,waitsOutGrace:s,waitMs:i}=n.settings;for(let a;;)try{return await e()}catch(c){if(!(c instanceof x))throw c;let d=Tt(c.verdicts,n);if(d===0||o.isManual===!0||(a??=o.monotonicMs()+(s?cr(n):i),o.monotonicMs()+d>a))throw c;let l=t();await A(o,Math.min(d,ZC)+ar*o.random(),l),Mn(r,c.resources,()=>c),l.throwIfCancelled()}}function pk(n){return n.kind==="quarantined"&&n.why!==void 0?uk[n.why]:void 0}var eM=1e4,tM=.1;function mc(n,e){return Math.min(eM*2**(n-1),Math.ceil(e*tM))}function yu({attempt:n,retries:e},t){return n<=Math.min(e,t.retries)}function yk(n,e){let{periodMs:t,retries:r,when:o,token:s,ownRun:i}=e,a=uc(n.map(p=>p.last));if(o==="now"&&r===0&&a!==void 0&&nM(n,a,e))return hk(n,a,a.attempt);let c=o==="due"&&n.every(({nextDueAtMs:p})=>p>0);if(i===void 0&&(c||o==="now"))return{kind:"start",attempt:{run:Math.max(s,(a?.run??0)+1),attempt:1,retries:r},timesOn:({nextDueAtMs:p,nowMs:h})=>[p,h+t]};if(a===void 0||a.run!==(i??a.run))return{kind:"skip",hasSucceeded:!1};let d=gu(n,a),l=a.outcome==="succeeded",m=e.isRunningHere(a.run)?mc(1,t):a.retryFromMs-d.nowMs,f=d.nowMs+Math.max(0,m)>=a.retryUntilMs;return l||f||!yu(a,e)||gk(n,d,t)?{kind:"skip",hasSucceeded:l}:m>0?{kind:"pause",ms:m}:hk(n,a,a.attempt+1)}function nM(n,e,t){let r=gu(n,e);return e.outcome!=="succeeded"&&e.attempt<=e.retries&&r.nowMs<e.retryUntilMs&&!t.isRunningHere(e.run)&&!gk(n,r,t.periodMs)}function gu(n,e){return n.find(t=>t.last===e)}function hk(n,e,t){let r=gu(n,e);return{kind:"start",attempt:{run:e.run,attempt:t,retries:e.retries},timesOn:o=>{let s=o.nowMs-r.nowMs;return[o.last?.run===e.run||r.dueAtMs===0?0:r.dueAtMs+s,e.retryUntilMs+s]}}}function gk(n,e,t){let r=({dueAtMs:o,nowMs:s})=>o===0?Number.NEGATIVE_INFINITY:o-s;return n.some(o=>!o.isCurrent&&(o===e||r(o)>r(e)+t/4))}var rM=2.5,oM=1e3,sM=6e4;async function kk(n,e,t){let{context:r}=n;await Nt(r,{request:Rn(bk(r.settings.prefix),"index",{name:JSON.stringify(e).replaceAll(" ","\\u0020"),keep_ms:Math.ceil(rM*t)}),select:({names:o},s)=>(o.length>0&&iM(n,s,o),!0)})}async function iM(n,e,t){let{settings:r,batchers:o,cancellations:s}=n.context,{world:i,prefix:a}=r,c=n.jobCleanupStartsMs.get(e)??Number.NEGATIVE_INFINITY;if(i.monotonicMs()<c+sM)return;n.jobCleanupStartsMs.set(e,i.monotonicMs());let d=new Set,l=t;for(;l.length>0&&d.size<oM&&!s.isClosed;){for(let m of l)d.add(m);l=(await aM(o[e],a,l)).filter(m=>!d.has(m)),l.length>0&&await new Promise(m=>i.defer(m))}n.jobCleanupStartsMs.delete(e)}async function aM(n,e,t){let r=c=>new Promise(d=>n.send(c,d)),o=await Promise.all(t.map(c=>{let d=F(()=>String(JSON.parse(c)))??c,l={...pu(e,d),lock:ke(e,d).lock};return r(Rn(l,"forget",{}))})),s=c=>t.filter((d,l)=>o[l].kind===c).join(" "),i={forgotten:s("forgotten"),kept:s("kept")},a=await r(Rn(bk(e),"prune",i));return a.kind==="unused"?a.names:[]}function bk(n){return{run:`${n}run:index`}}function fc(n,e){n.warn("TIDELOCK_JOB",e)}function wk(n,e,t){let r,o=s=>{let i=()=>s>wo?o(s-wo):n.warn("TIDELOCK_SLOW_JOB",`The job ${e} has been running for two periods of ${t} ms, and all processes skip it while this run holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.`);r=n.setWatchdog(i,Math.min(s,wo))};return o(2*t),()=>r.cancel()}var cM=3,dM=10,lM=1e3,pc=class{state={kind:"waiting"};#e;#t;#n;constructor(e,t){this.#e=e,this.#t=t,this.#n=new io(e.locks.context,e.name)}async take(e){let{periodMs:t}=this.#e,r;this.state={kind:"claiming"};for(let o=0;o<cM;o++){let s=await this.#r(),i=yk(s,{...this.#e,token:e.token,ownRun:this.#t,isRunningHere:d=>this.#e.runningJobs.has(this.#i(d))});if(i.kind!=="start")return this.state=i,{ran:!1};Rk(e);let a=mu(i.attempt,e),c=this.#n.claim(s,{id:a,periodMs:t,timesOn:i.timesOn});if(r??=kk(this.#e.locks,this.#e.name,t),await c)return this.#o(e,i.attempt,r)}return this.state={kind:"pause",ms:mc(1,t)},{ran:!1}}#r(){let{locks:e,periodMs:t,retries:r,when:o,calledAtMs:s}=this.#e;if(o!=="due")return this.#n.read();let i=e.context.settings.world.monotonicMs()-s;return this.#n.read(t,i,r===0)}async#o(e,t,r){let{locks:o,name:s,periodMs:i,retries:a,callback:c,runningJobs:d}=this.#e,{held:l}=e,m=this.#i(t.run),f=wk(o.context.settings.host,s,i),p=l.upkeep.watch();this.state={kind:"attempted",attempt:t},d.add(m);try{Rk(e);let h=await c(e);return l.state==="transferred"||l.checkHeld()&&!p.wasAborted?this.state={kind:"succeeded",value:h}:a>0&&e.signal.throwIfAborted(),{ran:!0,value:h}}finally{d.delete(m),f(),await Promise.all([this.#s(e,t),r])}}async#s(e,t){let{locks:r,name:o,periodMs:s}=this.#e,{settings:i,renewalCancellations:a}=r.context,c=this.state.kind==="succeeded"?"succeeded":"failed",[d,l]=[mu(t,e),mc(t.attempt,s)];for(let m=1;!await this.#n.end(d,c,l);m++){if(c==="failed"||t.attempt>t.retries)return;if(m===dM||!e.held.checkHeld()||oe(r.context)){let f=`The job ${o} has succeeded, but Redis is unavailable and didn't record that, so it may be retried.`;return fc(i.host,f)}await A(i.world,lM,a.forSignal(void 0))}}#i(e){return`${e} ${this.#e.name}`}};function Rk(n){n.ensureValid(),n.held.upkeep.watch().wasAborted&&n.signal.throwIfAborted()}var uM=6e4,hc=class{#e;#t;#n;#r;#o;constructor(e,t){this.#e=e,this.#t=t,this.#n=L("waitMs",t.waitMs)??(e.retries>0?e.periodMs:0),this.#r=e.calledAtMs}async run(){let{locks:e,name:t,retries:r}=this.#e,{signal:o}=this.#t;if(r===0)return this.#s(o);let s=new AbortController,i=()=>s.abort(o?.aborted?o.reason:e.shutdown.createRefusal([t]));o?.throwIfAborted(),o?.addEventListener("abort",i),e.shutdown.standbyJobs.add(i);try{return await this.#s(s.signal)}finally{Mn(o,[t],()=>Os(s.signal)),o?.removeEventListener("abort",i),e.shutdown.standbyJobs.delete(i)}}async#s(e){let{locks:t,name:r,retries:o}=this.#e,{settings:s,cancellations:i}=t.context;for(let a=1;;a++){let c=new pc(this.#e,this.#o?.run),d=o>0?Math.min(Math.ceil(this.#a),ve):0,l={...this.#t,waitMs:d,...e&&{signal:e}},m=Ht(h=>c.take(h)),f,p=await t.campaign(r,l,m,{isStandby:o>0}).then(h=>h.ran?h:this.#c(c.state),h=>(f=x.from(h),this.#d(h,c.state,a)));if(typeof p!="number")return p;if(await A(s.world,p,i.forSignal(e)),Mn(e,[r],()=>f),e?.aborted)throw this.#o===void 0?e.reason:this.#o.error}}get#i(){return this.#e.locks.context.settings.world.monotonicMs()}get#a(){return Math.max(0,this.#r+this.#n-this.#i)}#c(e){if(e.kind==="pause"&&this.#e.retries>0&&(this.#o!==void 0&&(this.#r=this.#i+e.ms),this.#o!==void 0||e.ms<this.#a))return e.ms;if(this.#o===void 0||e.kind==="skip"&&e.hasSucceeded)return{ran:!1};throw this.#o.error}#d(e,t,r){let o=e instanceof q;switch(t.kind){case"succeeded":if(o&&e.reason==="expired")return{ran:!0,value:t.value};throw e;case"attempted":return this.#l(e,t.attempt);case"skip":case"pause":if(o)return this.#c(t);throw e;default:if(Ot(e)&&t.kind==="waiting")return this.#c(t);if(t.kind==="claiming"&&this.#e.retries===0)throw e;return this.#u(e,r)}}#l(e,t){let{locks:r,name:o}=this.#e;if(!yu(t,this.#e))throw e;this.#o={run:t.run,error:e},this.#r=this.#i;let s=S(e)?e.message:F(()=>String(e));return fc(r.context.settings.host,`Attempt ${t.attempt} of the job ${o} failed, and may be retried: ${s}`),0}#u(e,t){let{context:r,outage:o}=this.#e.locks,{settings:s,quorum:i}=r,a=e instanceof x?e.verdicts:[],c=e instanceof x?!e.isClosing&&!oe(r)&&!oo(a,i):e instanceof q&&e!==this.#t.signal?.reason;if(this.#t.waitMs===void 0&&it(a,i)>0){let d=Tt(a,r)>0?r.restartPolicy.graceMs:0;this.#n=Math.max(this.#n,this.#e.periodMs,uM+d)}if(!c||this.#a===0)throw this.#o===void 0?e:this.#o.error;return e instanceof x&&o.warnIfLong(this.#r,a,()=>e),Math.min(gr(s.retry,t,()=>s.world.random()),this.#a)}};var mM=100;async function vk(n,e,{periodMs:t,retries:r=0,when:o="due",...s},i){let{settings:a}=n.context,c=W("periodMs",L("periodMs",t),Je,ve);if(W("retries",r,0,mM),xt("when",o,["due","now","unfinished"]),o==="unfinished"&&r===0)throw new RangeError("when: 'unfinished' only retries a run, so set retries too");Er(a,s);let d=a.world.monotonicMs(),l=n.getRunningJobs(),m={locks:n,name:e,callback:i,periodMs:c,retries:r,when:o,calledAtMs:d,runningJobs:l};return new hc(m,s).run()}var fM=Symbol.for("tidelock.world");function yc(n){let e=n.map(a=>Object(a)[fM]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let c=hM(a);c===void 0?r=!0:t.add(c)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new D;return new ku([...t],i,r)}function Sk(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${Ct(n)}`)}function _k(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity(),i=()=>{e.countActivity()===s&&wd(n.name)},a=n.evaluate(...o),c=a;return c?.then===void 0?i():c.then(()=>{i(),r&&pM(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function pM(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&wd(n.name)}var ku=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function hM(n){let{core:e}=Object(hi(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{AsyncLocalStorage as _x}from"node:async_hooks";function Tk(n,{at:e,hadEnded:t,run:r}){let{reporter:o}=n.context;if(!o.releases.hasListeners)return o.releases.count++,r();let s=({wasHeld:a})=>({was_held:a,token:n.holder.token}),i=J(n.grant.lease.since,e);return o.span({operation:"release",resources:n.params.resources,describe:s},r).then(a=>(o.releases.report(()=>({kind:"release",...wu(n),hadEnded:t,heldMs:i,...a})),a))}function gc(n,e,t){let{reporter:r,settings:o}=n.context;r.extensions.report(()=>({kind:"extension",...wu(n),outcome:t,validityMs:n.checkDeadline(),tookMs:J(e.lease.since,U(o.world)),verdicts:e.verdicts}))}function bu(n,{reason:e,lostAt:t,verdicts:r}){if(e==="released")return;let o=J(n.grant.lease.since,t);n.context.reporter.losses.report(()=>({kind:"loss",...wu(n),reason:e,heldMs:o,verdicts:r}))}function Ek({context:n,params:e}){n.settings.host.warnOnce("TIDELOCK_LOCK_LOST","A lock was lost, and another client acquired it before it was released, so their work may have overlapped with yours. To handle that, check the wasHeld that release() returns, or call using(), which throws LockLost. locks.counters.losses counts further losses.",`The first such lock was ${e.resources.join(", ")}.`)}function wu({params:n,grant:e,holder:t}){return{resources:n.resources,value:e.claim.value,token:t.token}}var Ck=[0,0,0,400,800,1600,Number.POSITIVE_INFINITY];async function dr(n,e){n.ensureValid();let t=Od(n.context.settings,L("ttlMs",e.ttlMs)??n.holder.deadline.lease.ttlMs);return Ru(n,t,e)}async function Ru(n,e,t={}){n.ensureValid();let{settings:r,renewalCancellations:o,reporter:s}=n.context,i=Ld(r,e,L("minValidityMs",t.minValidityMs));if(!n.mayExtend)return Mk(n);let a=J(n.grant.lease.since,U(r.world)),c=Math.min(e,Math.floor(n.params.maxHoldMs-a)),d=o.forSignal(t.signal===void 0?void 0:Pd(t.signal));d.throwIfCancelled();let l=n.upkeep.ensureCopier();for(let m=1;;m++){let f=yM(n,c,{minValidityMs:i,cancellation:d,patienceMs:Ck[m-1]}),p=()=>({outcome:f.isWon?"extended":"refused",token:n.token});if(await s.span({operation:"extend",resources:n.resources,describe:p},()=>f.run()),n.holder.deadline.extend(f.ballot))return gM(n,f);n.ensureValid(),d.throwIfCancelled();let h=kM(n,f),y=f.verdicts.some(({kind:R})=>R==="lost");if(n.state!=="held"||!y||m===Ck.length)throw h;l.copyTo(f.listInstancesWithoutLock())}}function yM(n,e,t){let{context:r,holder:o}=n;return new Ie(r,{...t,request:o.extension(e,r.hasCluster),maxReplyWaitMs:Math.min(X(r.settings),o.deadline.remainingMs),instancesToAsk:r.allInstances,onPossibleGrant:s=>n.onPossibleGrant(s)})}function gM(n,e){let{upkeep:t}=n;return n.latestRound=e,t.ensureNotifier().restartTimer(),t.ensureCopier().copyTo(e.listInstancesWithoutLock()),t.ensureConfirmer().schedulePoll(),gc(n,e,"extended"),Mk(n)}function Mk(n){return n.doubt===void 0?Math.max(0,Math.min(n.checkDeadline(),Math.floor(n.trustedMs))):0}function kM(n,e){let{context:t,resources:r}=n,{verdicts:o}=e;if(o.filter(({kind:a})=>a==="lost").length>=$t(t.quorum))return n.markLost(o),gc(n,e,"lost"),n.lossRecord?.loss;let s=e.round.hasExceededBudget?"too-late":"refused";gc(n,e,s);let i=t.quorum.votes;return new x({resources:r,reason:s,verdicts:o,quorum:i,attempts:1,action:"extend"})}var bM=.5,wM=6500,RM=.25,vM=5;function kc(n){let{world:e}=n.context.settings,t,r,o=!1,s=c=>{!o&&n.checkHeld()&&n.mayExtend&&(r=e.setTimer(()=>{i()},c))},i=async()=>{t??=new AbortController;try{await dr(n,{signal:t.signal})}catch(c){if(c instanceof q)return}s(xk(n.checkDeadline()))},a=e.monotonicMs()+xk(n.checkDeadline());return n.upkeep.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function xk(n){let e=Math.max(n*bM,vM),t=n-wM;return t>=n*RM?Math.min(e,t):e}async function Ak(n,{resources:e,isTry:t,caller:r},o){let s,i=a=>({outcome:a===void 0?"refused":"granted",token:a?.token??0,attempts:r.attempts});return await n.span({operation:"acquire",resources:e,describe:i},()=>(s=o(),t?s.catch(qs):s)),s}var SM=8,bc=class{#e;#t;#n;#r=0;#o=0;#s=0;#i=!1;#a=!0;constructor(e,t){this.#e=e,this.#t=t}get count(){return this.#r}get hasRechecksLeft(){return this.#o>0}allowRechecks(e){this.#o=e}spendRecheck(){return this.hasRechecksLeft?(this.#o--,!0):!1}needsMoreAnswers({rivalValues:{length:e},expectsAnswer:t}){let{quorum:r,settings:o}=this.#e;return e>0&&!ye(r,e)&&t&&o.world.isManual!==!0}get retriesAtOnce(){return this.#r===1&&!this.#a}get hasWonTieBreak(){return this.#r>0&&this.#i}recordRound(e,t){let r=t.find(({kind:s})=>s==="granted"||s==="held");this.#a=vu(t,"granted")>0;let o=r?.kind==="granted"||!this.#a;this.record(this.#c(e,t),e.lastAnswerMs,o)}record(e,t,r){this.#r=e?this.#r+1:0,this.#s=t,this.#i=r}extraDelayMs(){if(this.#r===0||this.#s===0)return 0;let e=this.#e.settings.world.random(),t=this.#i?(this.#r-1)*e:1.5+this.#r*e;return Math.min(t*this.#s,ie)}#c(e,t){let{quorum:r}=this.#e,[o,s]=[vu(t,"granted"),e.rivalValues];if(s.length===0)return o>0&&(vu(t,"lost")>0||g(r,o)&&!e.round.hasExceededBudget);let i=!Qt({reason:"refused",verdicts:t,quorum:r.votes});return o===0&&(ye(r,s.length)||i)?!1:!Su(r,s)&&!this.#d(e)}#d({rivalValues:e,lastAnswerMs:t}){let{settings:r}=this.#e,o=r.world.monotonicMs(),s=e.map(a=>{let{firstAtMs:c=o,count:d=0}=this.#n?.get(a)??{};return[a,{firstAtMs:c,count:d+1}]});this.#n=new Map(s);let i=r.spareAfterMs+O(r,this.#t)+2*t;return s.some(([,{firstAtMs:a,count:c}])=>o-a>i||c>=SM)}};function Su(n,e){return e.some(t=>g(n,e.filter(r=>r===t).length))}function vu(n,e){return n.filter(t=>t.kind===e).length}var Ok=12,_M=10,TM="Calls for it have recently queued up, because a grace period or an outage paused the locks",gs=class{services;context;resources;keys;options;cancellation;splitVotes;attempts=0;sinceMs;unavailableReason="queued";unansweredSinceMs;#e;#t;#n;#r;#o=!1;#s;#i;#a=!1;#c;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal,t.resources),this.splitVotes=new bc(this.context,t.options.ttlMs),this.#e=t.isStandby??!1,this.#t=t.isTry??!1,this.#n=t.hasSlidingDeadline??!1,this.#r=r??this.#p(),this.sinceMs=this.#r}get waitedMs(){return this.#p()-this.#r}get verdicts(){return this.unavailableReason==="behind"||this.unavailableReason==="queued"?[]:this.#s?.verdicts??[]}isRefusedWithoutHolder(e){let t=this.unavailableReason==="refused"?this.#s?.rivalValues??[]:[],r=t.filter(o=>o!==""&&o!==e);return t.length>0&&!Su(this.context.quorum,r)}get mustRepeatSplitVote(){let{count:e}=this.splitVotes;return this.options.waitMs===0&&e>0&&e<=Ok}remainingWaitMs(){if(oe(this.context)||this.#a)return 0;let{waitMs:e,waitsOutGrace:t}=this.options;return(t?this.services.backlog.findWaitStartMs(this):this.sinceMs)+e-this.#p()}remainingReplyWaitMs(e){let t=e===void 0?0:this.#p()-e,r=this.options.awaitsSlowReplies?void 0:this.remainingWaitMs()+t;return X(this.context.settings,r)-t}timeUntilDeadlineMs(e=this.#i){let t=Math.max(this.remainingReplyWaitMs(e),this.remainingWaitMs());return t<Jn?0:t}async sleep(e,t){await A(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;if(this.splitVotes.retriesAtOnce)return 0;let t=this.splitVotes.count||this.attempts;return gr(this.options.retry,t,()=>e.random())+this.splitVotes.extraDelayMs()}async pause({waker:e,expiriesMs:t,maxMs:r=ie,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=he(this.verdicts,i),c=t??(a>0?[a]:void 0),d=c===void 0?(this.splitVotes.count===0?o:void 0)??this.backoffMs():Math.min(...c,r)+s.world.random()*_M;await this.sleep(Math.min(d,this.remainingWaitMs()),e),a>0&&await this.services.outage.untilGracePoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(e){await this.services.outage.untilReconnected(this,()=>{let t=e();this.recordOutage(t.outage??[]),this.#h(this.#p(),t)}),this.cancellation.throwIfCancelled()}recordRound(e){let t=e.isWon?[]:e.verdicts;this.#s=e,this.#i=this.unansweredSinceMs??e.lease.since.monotonicMs,this.unansweredSinceMs=void 0,this.services.outage.recordAttempt(t),e.reportRound(this.resources,++this.attempts),e.isWon?this.#l(e):this.#d(e,t,this.#i)}#d(e,t,r){this.#a=oo(t,this.context.quorum);let o=d=>t.some(l=>l.kind===d);this.unavailableReason=e.round.hasExceededBudget&&!o("held")?"too-late":"refused",this.splitVotes.recordRound(e,t);let i=he(t,this.context.quorum)>0&&Tt(t,this.context)>0,a=g(this.context.quorum,t.filter(Ln).length);!a&&!this.#a&&!this.cancellation.isCancelled?this.recordOutage(t,r):a&&o("held")&&this.#l(e),i&&mk(t,this.context),this.#n&&(this.#o&&(this.sinceMs=e.lease.since.monotonicMs),this.#o=i||o("held")&&this.describeOutage()===void 0),!this.cancellation.isCancelled&&this.remainingWaitMs()>0&&this.#h(e.lease.since.monotonicMs)}recordOutage(e,t=this.#p()){let{quorum:r,restartPolicy:o}=this.context;if(e.some(f=>f.kind==="down"&&Xn(f.cause)))return;let i=Tt(e,this.context)>0?cr(this.context):hu,a=he(e,r),c=a<=i?a:0,d=e.some(f=>f.kind==="quarantined"&&f.why==="promoted"),l=c===0?0:o.graceMs+(d?o.overlapMs:0),m=this.#p();this.services.backlog.recordPause(this.resources,Math.min(t,m+c-l),m,c),this.services.pauses.recordOutage(this,e,t)}#l(e){this.services.backlog.recordAnswer(this,e,this.#p()),this.services.pauses.recordAnswer(this)}forgetRound(){this.#s=void 0,this.#i=void 0,this.unavailableReason="queued"}describeHolder(){return this.#s?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#s?.isWon))return Qt({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:e}createError(e){let t=this.#u(e);return this.#t&&Qt(t)?Ns:this.#m(e,t)}explainAbort(e){Mn(this.options.signal,this.resources,()=>this.#m(e()))}#u(e){let{context:t}=this,r=oe(t),o=e?.outage,s=o??this.#s?.verdicts??[];return{reason:r||o!==void 0?"refused":this.unavailableReason,verdicts:r?Fa(t,s):s,quorum:t.quorum.votes,isSplit:this.splitVotes.count>Ok&&this.options.waitMs===0}}#m(e,t=this.#u(e)){let{context:r,resources:o,attempts:s}=this,{backlog:i}=this.services,a=Qt(t)?i.findBlame(this,this.options.waitMs,this.#p()):"none";if(a==="certain")return new x({...t,resources:o,attempts:s,pausedMs:i.pausedMs});let c=e?.holder??this.describeHolder(),d=Qt(t)?{advice:[...this.#f(c)?[Zg]:[],...a==="possible"?[TM]:[]]}:{advice:sc(t.verdicts,r,r.batchers.map(({instance:l})=>l)),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)};return new x({...t,resources:o,attempts:s,holder:c,...d})}leaveNothingBehind(){let e=this.attempts===1&&!this.verdicts.some(({kind:t})=>t==="granted");this.options.waitMs===0&&e&&!this.cancellation.isCancelled||(this.#s?.isWon===!1&&this.#s.cancel(),Bt(this.context))}reportRefusal(e){if(this.#e&&Ot(e))return;let t=e===Ns?this.unavailableReason:"aborted";this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,reason:e instanceof x&&!e.isClosing?e.reason:t,attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof x?e.verdicts:this.#s?.verdicts??[]}))}#f(e){return!this.options.reentrant||this.unavailableReason==="queued"||e===void 0?!1:tm(e,this.context.settings.processLabel)}#h(e,t){let r=this.unavailableReason==="too-late"?this.verdicts:t?.outage??this.describeOutage();r===void 0?this.#c=void 0:this.services.outage.warnIfLong(this.#c??=e,r,()=>this.createError(t))}#p(){return this.context.settings.world.monotonicMs()}};var EM=3;async function Lk(n,e,t){let r,o=t;try{for(;r===void 0;){let s=o===void 0?e.awaitTurn():!0,a=(typeof s=="boolean"?s:await s)?await CM(n,e,o):void 0;if(o=void 0,a===void 0){let c=await e.awaitRetry();if(a=e.takeHandedOverLock(),a===void 0&&!c)throw n.createError(await e.findBlocker())}r=a!==void 0&&e.accept!==void 0?await e.accept(a):a}return r}catch(s){throw n.explainAbort(()=>e.inferBlocker()),n.reportRefusal(s),s}finally{e.onFinished(r),r===void 0&&n.leaveNothingBehind()}}async function CM(n,e,t){let{context:r,services:o,options:s,cancellation:i}=n;for(let a=0;;a++){let c=a===0&&t!==void 0?t:await MM(n,e);if(!c.isWon&&n.splitVotes.needsMoreAnswers(c)&&await A(r.settings.world,O(r.settings,s.ttlMs),i,c),!c.isWon&&i.isCancelled&&c.tookMs<n.waitedMs/2&&n.explainAbort(()=>e.inferBlocker()),n.recordRound(c),c.isWon)return c;i.throwIfCancelled();let l=c.round.hasExceededBudget&&n.attempts===1&&s.waitMs===0?await xM(n,c):await o.recovery.recover(c.verdicts,c.claim.resources[0].lock);if(i.throwIfCancelled(),!(l&&a<EM)){e.onRefused?.(c.verdicts);return}}}async function MM(n,e){let{context:t,cancellation:r,resources:o}=n,{minValidityMs:s,label:i}=n.options;r.throwIfCancelled();let a=n.remainingReplyWaitMs(n.unansweredSinceMs),c=t.values.next(i),d=e.createRound(c,{minValidityMs:s,cancellation:r,maxReplyWaitMs:a}),l=()=>({outcome:d.ballot.phase,attempt:n.attempts+1,token:d.token}),m=t.reporter.span({operation:"round",resources:o,describe:l},()=>d.run());return e.afterRequest?.(c),await m,d}async function xM(n,{pendingReleases:e}){let t=Math.min(X(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}var _u=class{#e=new Set;#t=0;nextSequenceNumber(){return++this.#t}add(e,t,r){let o={sequenceNumber:e,lockValue:t,settled:new We};this.#e.add(o);let s=()=>{this.#e.delete(o),o.settled.open()};r.then(s,s)}listStartedAfter(e,t){let r=[...this.#e].filter(s=>s.sequenceNumber>e),o=s=>t.includes(s)&&t.filter(i=>i===s).length>=[...this.#e].filter(({lockValue:i})=>i===s).length;return r.filter(({lockValue:s})=>!o(s)).map(({settled:s})=>s.whenOpen)}},lr=new _u;import{createHash as AM}from"node:crypto";var Ik="tidelock1",OM=8,Pk=3e6;function Nk(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${Ik}.${e}.${Fk(e)}`}function qk(n,e){if(typeof n=="string"&&n.length>Pk)throw new TypeError(`a ticket has at most ${Pk} characters, got ${n.length}`);let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==Ik)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===Fk(r)&&s.length===0?LM(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function LM(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function Fk(n){return AM("sha1").update(n).digest("hex").slice(0,OM)}var ao=class{resources;value;token;#e;#t;#n;#r=!1;constructor(e,t){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t!==void 0}get nestedTurn(){return this.#t?.turn}get isGivenUp(){return this.#r||this.#e.state==="transferred"}get slot(){return this.#e.grant.claim.slot}get signal(){return this.#e.upkeep.watchSignal()}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.checkTrust():0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.latestRound.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#i();let e=this.#e;if(e.checkTrust()===0)throw e.lossRecord?.loss??e.doubt}async extend(e={}){let t=Vd(e);return(this.#n!==void 0||this.#e.doubt!==void 0)&&this.ensureValid(),dr(this.#e,t)}release(){return this.#t===void 0&&(this.#e.warnsOfTakeover=!0),this.#o()}#o(){if(this.#r=!0,this.#t===void 0){let e=this.#e;return e.state==="abandoned"?this.#s():e.release()}return this.#t.leave(),this.#n??={wasHeld:this.#e.checkHeld(),verdicts:[]},Promise.resolve(this.#n)}async transfer(e={}){if(this.isNested)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");let t=Vd(e),{resources:r,value:o,token:s,slot:i,held:a}=this;if(a.grant.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");if(a.doubt!==void 0)throw a.doubt;await dr(a,t),a.ensureValid(),a.markTransferred();let{prefix:c}=a.context.settings;return Nk({prefix:c,resources:r,value:o,token:s,ttlMs:a.grant.lease.ttlMs,slot:i})}async[Symbol.asyncDispose](){if(this.isGivenUp)return void await this.release();let e=this.#e,t=e.state==="abandoned"&&!this.isNested&&e.doubt===void 0,r=t||sa(e),o;try{t||oa(this)}finally{o=await this.#o()}let s=ia(e,o,r);if(s!==void 0)throw s}[Lo](){return{...zs(this.#e),handle:this}}#s(){let e=this.#e,t=Ae.enclosing().map(({value:o})=>o),r=lr.listStartedAfter(e.sequenceNumber,t);return r.length===0?e.release():(Promise.all(r).then(()=>e.release()),Promise.resolve({wasHeld:!1,verdicts:[]}))}#i(){let e=this.#e.context.settings.world.nowMs();return new q({resources:this.resources,reason:"released",atMs:e})}};var wc=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new q({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function Rc(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var Dk={held:["lost","abandoned","transferred","released"],lost:["released"],abandoned:["released"],transferred:[],released:[]};function Vk({safeguards:n,restartPolicy:e},t){return t>n.protectedTtlMs&&e.mode!=="nothing"}function Tu(n){let{protectedTtlMs:e}=n.safeguards;return e-rr(n,e)}var vc=class{#e;#t;constructor(e){this.#e=e}findRunningSeries(e){let t=this.#t;return t&&ks(this.#e,t.lastSentAt,e)?t:void 0}add(e,t){this.#t!==void 0&&ks(this.#e,this.#t.lastSentAt,t)?this.#t.lastSentAt=Gt(this.#t.lastSentAt,e):this.#t={firstAnsweredAt:t,lastSentAt:e}}covers(e){return this.#t!==void 0&&ks(this.#e,e,this.#t.firstAnsweredAt)}vouchFor(e){return this.covers(e)?Gt(e,this.#t?.lastSentAt):e}},Sc=class{#e;#t;#n=[];#r;constructor(e){this.#e=e}storedAt(e){return this.#t===this.#e.lease?this.#n[e]:void 0}addRound(e){if(e!==this.#r){this.#r=e;for(let[t,{kind:r}]of e.verdicts.entries())r==="granted"&&this.add(t,e.lease,e.lease.since)}}add(e,t,r){t===this.#e.lease&&(t!==this.#t&&([this.#t,this.#n]=[t,[]]),this.#n[e]=Gt(r,this.#n[e]))}remove(e,t){Gt(t,this.#n[e])===t&&(this.#n[e]=void 0)}};function ks(n,e,t){return J(e,t)<Tu(n)}function Gt(n,e){return e!==void 0&&e.monotonicMs>n.monotonicMs?e:n}var PM=8,_c=class{#e;#t;#n;#r;#o;#s;#i;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isLong(){return this.#e.isLong}storedAt(e){return this.#n.copies.storedAt(e)}restartDeadlineTimer(){let e=this.#n.ensureNotifier();e.isResting=this.#i?.kind==="resting",e.restartTimer()}schedulePoll(){if(this.#o!==void 0||!this.#p())return;let{context:e,holder:t}=this.#e,{intervalMs:r,idleIntervalMs:o}=this.#t;if(this.#i===void 0&&this.isLong&&J(t.deadline.lease.since,U(e.settings.world))>=r){this.#k();return}let a=this.#i?.kind==="polling"&&!this.#n.isWatched?o:r;this.#o=e.settings.world.setTimer(()=>this.#y(),a)}startPolling(e){let t=this.#i?.kind==="resting";this.#g(),this.#i={kind:"polling",watch:e},this.#t.addPoller(e),t&&this.restartDeadlineTimer(),this.#e.params.asyncContext.runInAsyncScope(()=>this.#b())}confirm(){this.#p()&&this.#c(this.#e.context.allInstances)}confirmOn(e,t){if(!this.#p())return!1;let{allInstances:r}=this.#e.context,o=this.#i?.kind==="resting"&&r.length>1,s=i=>i===e&&t();return this.#c(o?[e]:r,o,s)}verify(){let{safeguards:e,allInstances:t}=this.#e.context;e.reasserts&&this.#c(t.filter(r=>!this.#l(r)))}lastConfirmedAt(e){let{allInstances:t,quorum:r}=this.#e.context,o=t.map(s=>this.#a(s)).filter(s=>s!==void 0).sort((s,i)=>i.monotonicMs-s.monotonicMs);return Gt(Gt(e,this.#s),o[r.votes-1])}stop(){let e=this.#i;this.#o?.cancel(),this.#g(),e?.kind==="polling"&&this.#t.removePoller(e.watch),this.#i=void 0}#a(e){let t=this.storedAt(e);return t&&(this.#i?.watch.servers[e]?.cleanPolls.vouchFor(t)??t)}#c(e,t=!1,r){let{context:o,holder:s,latestRound:i}=this.#e,{batchers:a,settings:c}=o;this.isLong&&this.#n.copies.addRound(i);let d={lease:s.deadline.lease,sentAt:U(c.world),verdicts:a.map(({instance:m})=>({instance:m.name,kind:"unanswered"})),isPartial:t,missing:[]},l=this.#r??=a.map(()=>0);for(let m of e){let f=this.#d(m,d.sentAt)?"extend":"assert",p=f==="assert"?"clean":"unknown",h=s.confirmation(()=>p="migrating",f);if(h===void 0)return!1;l[m]++;let y=R=>{l[m]=0;let T=R.kind!=="down"&&R.graceEnd!==void 0;this.#u(d,m,R,T?"grace":p),r?.(m)};a[m].send(h,y,this.#e)}return!0}#d(e,t){if(!this.isLong||this.#r?.[e]!==0||J(this.#e.holder.deadline.lease.since,t)<this.#t.intervalMs/2)return!1;let r=this.#a(e);return r===void 0||!ks(this.#e.context,r,t)}#l(e){if((this.#r?.[e]??0)<PM)return!1;let t=this.#e.context.batchers[e],r=t.restartRecordKeyFor(this.#e.grant.claim.resources[0]?.lock??"");return t.health.isStalledFor(r)}#u(e,t,r,o){let{lease:s,sentAt:i,verdicts:a,missing:c}=e,[{copies:d},l]=[this.#n,this.#e.context.batchers[t]],m=It(r);a[t]={instance:l.instance.name,...m},l.noteGracePeriod(r),m.kind==="granted"&&(o==="grace"||o==="unknown")&&d.add(t,s,i),m.kind==="lost"&&d.remove(t,i),m.kind==="lost"&&o!=="grace"&&c.push(t),this.#m(t,r,o,i),e.isPartial?m.kind==="lost"&&this.#c([...new Set([t,...this.#h()])]):this.#f(e)}#m(e,t,r,o){if(this.#i===void 0)return;let[{watch:s,kind:i},a]=[this.#i,this.#t];t.kind==="down"?a.onFailure(s,e):t.graceEnd!==void 0&&a.onGracePeriod(s,e,t.graceEnd),t.kind==="extended"?a.onConfirmed(s,e,r,o):(t.kind!=="down"||Xn(t.cause))&&a.onMissing(s,e),t.kind!=="extended"&&i==="resting"&&this.#i!==void 0&&a.reviewLater(s,this)}#f({lease:e,sentAt:t,verdicts:r,missing:o}){let{context:s,holder:i}=this.#e,{quorum:a}=s,c=r.filter(({kind:p})=>p==="granted").length,d=r.filter(({kind:p},h)=>p==="lost"&&!this.storedAt(h)).length,l=i.deadline.lease!==e||Gt(t,this.#s)!==t,m=g(a,c);if(m&&(this.#s=Gt(t,this.#s)),l||(g(a,d)&&this.#e.markLost(r),o.length===0||!this.isLong||ye(a,d)))return;let f=this.#h().every(p=>r[p]?.kind!=="unanswered");(m||f&&c>0)&&this.#e.trustedMs>=1&&this.#n.ensureCopier().copyTo(o.splice(0))}#h(){let{allInstances:e,batchers:t}=this.#e.context;return e.filter(r=>t[r].health.isResponsive)}#p(){let{safeguards:e,restartPolicy:t}=this.#e.context;return this.#e.checkHeld()&&e.reasserts&&(this.#n.isWatched||t.mode!=="nothing")}#y(){this.#o=void 0,this.#t.checkClocks(),this.#e.checkHeld()&&(this.#i?.kind==="polling"?this.#b():this.#k())}#k(){let{grant:e,holder:t,latestRound:r}=this.#e,o=this.#i?.watch??this.#t.watchOf(e.claim);if(this.#n.isWatched||this.#t.needsPoller(o)){this.startPolling(o);return}this.#i??={kind:"resting",watch:o,link:o.resting.add(this)},this.isLong&&this.#n.copies.addRound(r),this.#t.reviewLater(o,this),this.restartDeadlineTimer(),o.graceFoundAtMs>=t.deadline.lease.since.monotonicMs&&this.confirm()}#g(){this.#i?.kind==="resting"&&(this.#i.watch.resting.remove(this.#i.link),this.#t.cancelReview(this.#i.watch,this))}#b(){this.schedulePoll(),this.#p()&&this.verify()}};var IM=5,NM=1e3,Tc=class{#e;#t;#n=[];constructor(e,t){this.#e=e,this.#t=t}copyTo(e,t=IM){let r=e.length>0?this.#e.holder.copy():void 0;if(r===void 0)return;let{batchers:o,settings:s}=this.#e.context,[{lease:i},a]=[this.#e.holder.deadline,U(s.world)],c=(d,l)=>{let m=It(d);o[l]?.health.onVote(m),m.kind==="granted"&&this.#t.add(l,i,a),m.kind==="held"&&this.#e.checkHeld()&&this.#r(l,t)};for(let d of e)o[d]?.send(r,c,this.#e)}stop(){for(let e of this.#n)e?.cancel()}#r(e,t){this.#n[e]??=this.#e.context.settings.world.setTimer(()=>{this.#n[e]=void 0,this.copyTo([e],Math.min(2*t,NM))},t)}};var Hk=1e3,qM=6e4,Ec=class{announcesLoss=!1;wasAborted=!1;isResting=!1;#e;#t;#n;#r;constructor(e){this.#e=e}get hasListeners(){return this.#n!==void 0}get isTiming(){return this.#r!==void 0}ensureSignal(){return this.#s().signal}addListener(e){return this.#n??=new Set,this.#n.add(e),()=>this.#n?.delete(e)}restartTimer(){let{world:e}=this.#e.context.settings,t=this.#e.checkDeadline();if(t===0)return;let r=this.announcesLoss||this.hasListeners,o=this.isResting?t:qM,s=r?Hk:o;this.#r?.cancel();let i=this.announcesLoss?this.#e.trustedMs:0,a=Math.min(t,i>=1?Math.min(i,s):s),c=e.monotonicMs()+a;this.#r=e.setTimer(()=>this.#o(e.monotonicMs()-c),a)}#o(e){this.announcesLoss&&e<Hk&&this.#e.checkTrust(),this.restartTimer()}abort(e){this.wasAborted=!0,this.#s().abort(e)}notify(e){if(this.#r?.cancel(),this.#t?.abort(e.loss),this.#n!==void 0)for(let t of this.#n)t()}#s(){return this.announcesLoss=!0,this.#t??=Rc(this.#e.lossRecord,()=>this.#e.checkTrust()),this.#t}};var FM=10,DM=50,Cc=class{dueAtMs;timerLink;#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,t){let{since:r,ttlMs:o,driftMs:s}=e.grant.lease;this.#e=e,this.#t=t,this.#a=r.monotonicMs,this.dueAtMs=r.monotonicMs+Math.min(e.grant.tookMs+FM,o-s),e.context.sharedTimer.add(this)}get announcesLoss(){return this.#n?.announcesLoss===!0}get hasCopiedToSpares(){return this.#r!==void 0}get hasAskedAll(){return this.#r!==void 0||this.#o!==void 0}get isWatched(){return this.#n?.hasListeners===!0&&this.#e.context.restartPolicy.mode!=="nothing"||this.announcesLoss}get copies(){return this.#s??=new Sc(this.#e.holder.deadline)}ensureNotifier(){return this.#n??=new Ec(this.#e)}ensureConfirmer(){return this.#o??=new _c(this.#e,this.#t,this)}ensureCopier(){if(this.#r!==void 0)return this.#r;let{context:e,grant:t}=this.#e;return this.#r=new Tc(this.#e,this.copies),e.batchers.length>1&&this.#r.copyTo(t.listInstancesWithoutLock()),this.#r}watchSignal(){return this.watch().ensureSignal()}watch(){let e=this.ensureNotifier();return this.#e.checkHeld()&&!e.announcesLoss&&(e.announcesLoss=!0,e.restartTimer(),this.hasAskedAll&&this.ensureConfirmer().schedulePoll()),e}callBefore(e,t){this.timerLink!==void 0&&this.#i===void 0&&this.dueAtMs<e?this.#i=t:t()}onDue(){this.#e.params.asyncContext.runInAsyncScope(()=>{this.#i?.(),this.ensureCopier(),this.#n?.isTiming!==!0&&this.ensureNotifier().restartTimer(),this.ensureConfirmer().schedulePoll()})}verify(){let e=this.#e.context.settings.world.monotonicMs();!this.#e.checkHeld()||e-this.#a<DM||(this.#a=e,this.ensureCopier(),this.ensureConfirmer().verify())}lastConfirmedAt(e){return this.#o?.lastConfirmedAt(e)??e}describeHolder(){let{claim:e,remainingMs:t}=this.#e.holder.deadline;return go(e.value,t)}stop(){this.#r?.stop(),this.#o?.stop(),this.#e.context.sharedTimer.delete(this)}notify(e){this.#n?.notify(e)}};function Wk(n,e,t){return e.kind==="down"?{instance:n,kind:"down",cause:e.cause}:{instance:n,kind:St(e)===t?"released":"gone"}}var Mc=class{#e;#t;#n;#r=[];#o=0;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}mayFindSuccessor(e){let t=this.#o;return this.#r.length>0&&!this.#a(t)&&this.#a(t+e)}add(e,t){if(e===void 0||!this.#s(t))return;let{batchers:r,hasCluster:o}=this.#e,{token:s,deadline:i}=this.#t.holder,{since:a}=(o?this.#t.grant:i).lease,c=i.claim.mode==="shared"?0:e.counter,d=Math.max(e.holderToken,c)>s;if(!(r.length===1?e.server!=="paused"||d:e.server==="open"&&r[t].graceSeenAtMs<a.monotonicMs))return;let m=this.#r;m.push({instance:r[t].instance.name,kind:"lost"}),this.#i(m.length)&&this.#t.onFoundLost([...m]),d&&this.#i(++this.#o)&&this.#t.onFoundTaken([...m])}#s(e){let{batchers:t,settings:r}=this.#e,{lease:o,claim:s}=this.#t.holder.deadline,i=t[e];return i.instance.showsResends?.()===!0&&Zn(this.#e)===this.#n.reconnectCount&&!this.#t.grant.pendingReleases.extraReleases.includes(e)&&i.hasChecked(s.resources[0].lock)&&Tr(o,U(r.world))>0}#i(e){return this.#a(e)&&!this.#a(e-1)}#a(e){return e>0&&g(this.#e.quorum,e+this.#n.spareCount)}};function xc(n,e){return new Promise(t=>new Eu(n,e,t).send())}var Eu=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i;#a=!1;#c;#d;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length-e.quorum.mayBeSilent,this.#i=t.askedInstances.length,this.#c=Zn(e),this.dueAtMs=t.nowMs+O(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#u(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let{settings:e,sharedTimer:t}=this.#e,{nowMs:r,ttlMs:o}=this.#t,s=e.world.monotonicMs(),i=r+Math.min(this.#l(),o);Math.max(this.dueAtMs,s)>=i||t.isClosing?this.#y():(this.dueAtMs=Math.min(i,s+X(e,0)),t.add(this))}#l(){let{settings:e,profile:t}=this.#e,{isLockValid:r,nowMs:o}=this.#t,s=this.#s<=0,i=this.#p().filter(a=>a.mayAnswer());return!r||i.length<(s?this.#o:this.#s)?0:i.some(a=>a.isBusyAheadOf(o))?Number.POSITIVE_INFINITY:X(e,t.failsFast||s?0:void 0)}#u(e,t){let r=St(e),o=r===this.#t.resourceCount;o||this.#m(e.kind==="released"?e.missing:void 0,t),!this.#a&&(this.#r[t]=e,this.#i--,o&&this.#o--,r!==void 0&&this.#s--,(this.#o===0||!this.#f())&&this.#y())}#m(e,t){let{lock:r,isLockValid:o,askedInstances:s}=this.#t;r===void 0||!o||(this.#d??=new Mc(this.#e,r,{reconnectCount:this.#c,spareCount:this.#e.batchers.length-s.length}),this.#d.add(e,t))}#f(){if(this.#d?.mayFindSuccessor(this.#h())===!0)return!0;if(this.#s>0)return this.#i>=this.#s;if(this.#i<this.#o)return!1;let{batchers:e,quorum:t}=this.#e;return this.#h()>=this.#o||!g(t,e.filter(({health:r})=>r.isResponsive).length)}#h(){return this.#p().filter(e=>!e.wasUnresponsiveAt(this.#t.nowMs)).length}#p(){return this.#t.askedInstances.filter(t=>this.#r[t]===void 0).map(t=>this.#e.batchers[t].health)}#y(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,resourceCount:o,lock:s}=this.#t;this.#a=!0,t.delete(this);let i=[],a=0;for(let c=0;c<e.length;c++){let{name:d}=e[c].instance,l=this.#r[c];l?.kind==="released"&&(a=Math.max(a,l.subscribers)),l!==void 0?i.push(Wk(d,l,o)):i.push({instance:d,kind:r.includes(c)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};var VM="was lost, and another client acquired it before it was released. Your work had finished, but may have overlapped with theirs";function HM({safeguards:n,profile:e}){let t=e.api==="command"?"--max-ttl":"maxTtlMs";return`may be lost: Redis hasn't confirmed it for ${n.protectedTtlMs} ms. To outlast a longer outage or a blocked event loop, set ${t}`}var Ac=class{context;grant;params;resources;value;token;holder;upkeep;sequenceNumber=lr.nextSequenceNumber();latestRound;ownerLink;warnsOfTakeover=!1;wasFoundLost=!1;#e;#t="held";#n;#r;#o;constructor(e,t,r){this.context=e,this.grant=t,this.params=r,this.latestRound=t,this.holder=t.createHolder(()=>this.checkTrust()>0),this.resources=r.resources,this.value=t.claim.value,this.token=this.holder.token,this.upkeep=new Cc(this,r.owner.watcher),r.turn.setHolder(this.upkeep),r.asyncContext.onGrant?.(this)}get state(){return this.#t}get lossRecord(){return this.#r}get takeover(){return this.#e?.loss}get isReleased(){return this.#t==="released"||this.#t==="transferred"}get remainingMs(){return this.holder.deadline.remainingMs}get mayExtend(){let{since:e,ttlMs:t}=this.holder.deadline.lease;return J(this.grant.lease.since,e)+t+Je<this.params.maxHoldMs}get announcesLoss(){return this.upkeep.announcesLoss||this.context.reporter.losses.hasListeners}checkDeadline(){let e=this.remainingMs;return e===0&&this.#t==="held"&&this.expire(),e}checkHeld(){return this.checkDeadline()>0}ensureValid(){if(!this.checkHeld())throw this.#r?.loss}get isLong(){return Vk(this.context,this.holder.deadline.lease.ttlMs)}get trustedMs(){if(!this.isLong)return Number.POSITIVE_INFINITY;let e=this.upkeep.lastConfirmedAt(this.holder.deadline.lease.since);return Tu(this.context)-J(e,U(this.context.settings.world))}get doubt(){return this.#n}checkTrust(){let e=this.checkDeadline();if(e===0||this.#n!==void 0)return 0;let{trustedMs:t}=this;if(t>=1)return Math.min(e,Math.floor(t));let{loss:r}=this.#i("expired",HM(this.context));return this.#n=r,this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(r)),0}askHolderToStop(e){let{loss:t}=this.#i("released",e);this.params.asyncContext.runInAsyncScope(()=>this.upkeep.ensureNotifier().abort(t))}expire(){let{ttlMs:e}=this.holder.deadline.lease,t=this.mayExtend?`has expired (its TTL was ${e} ms)`:"has reached its maxHoldMs";this.#s("lost",this.#i("expired",t))}markLost(e=[],t){this.#s("lost",this.#i("lost",t,e))}abandon(e){this.#s("abandoned",this.#i("expired",e))}markTransferred(){this.#s("transferred",this.#i("released","was transferred")),this.reportReleasePublished(0)}release(){if(!this.isReleased){let e=this.#i("released"),t=this.#t!=="held";this.#s("released",e,()=>{let r=()=>this.#a(e.lostAt,t);this.#o=Tk(this,{at:e.lostAt,hadEnded:t,run:r}),this.grant.onLockReleased()})}return this.#o??Promise.resolve({wasHeld:!1,verdicts:[]})}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}onFoundLost(e){this.wasFoundLost=!0;let t=this.#i("lost",void 0,e);this.params.asyncContext.runInAsyncScope(()=>bu(this,t))}onFoundTaken(e){this.#e=this.#i("lost",VM,e),this.warnsOfTakeover&&Ek(this)}leaveLocalQueue(){this.params.turn.leave()}onPossibleGrant(e){this.#t==="released"&&this.grant.pendingReleases.releaseLateGrant(e)}#s(e,t,r){if(!Dk[this.#t].includes(e))return;let o=this.#t==="held";this.#t=e,this.#r??=t,this.holder.deadline.expire(),r?.(),o&&(this.upkeep.stop(),this.params.asyncContext.runInAsyncScope(()=>{this.upkeep.notify(t),this.params.owner.onEnd(this,t.reason),bu(this,t)}))}#i(e,t,r=[]){let o=U(this.context.settings.world);return new wc(this.resources,{reason:e,verdicts:r,lostAt:o,detail:t})}#a({monotonicMs:e},t){let{context:r,grant:o,holder:s}=this,{hasAskedAll:i,hasCopiedToSpares:a}=this.upkeep;return xc(r,{request:s.release(this.params.wasUncontended&&!a),resourceCount:o.claim.resources.length,ttlMs:s.deadline.lease.ttlMs,askedInstances:i?r.allInstances:o.askedInstances,nowMs:e,isLockValid:!t,pendingReleases:i||o.mayGrantLate?o.pendingReleases:void 0,lock:this})}};var Oc=class{#e;#t;#n=new Set;#r=new Set;#o=0;constructor(e,t){this.#e=e,this.#t=t}get hasBacklog(){return this.#n.size>0}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}resumeIfStuck(){this.#r.size===0||this.#e.monotonicMs()-this.#o<this.#t.timeoutMs||(this.#r.clear(),this.#s())}#s(){let{instance:e,maxInFlight:t}=this.#t;for(let r of this.#n){if(this.#r.size>=t)return;this.#n.delete(r),this.#o=this.#e.monotonicMs(),r.confirmOn(e,()=>this.#i(r))&&this.#r.add(r)}}#i(e){this.#r.delete(e),this.#r.size<=this.#t.maxInFlight/2&&this.#s()}};var WM=2e3,BM=4,UM=1.5,Bk=.5,GM=1e3,Lc=class{intervalMs;#e;#t;#n=new Map;#r=[];#o=0;#s=Number.POSITIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t,this.intervalMs=Math.min(WM,e.restartPolicy.graceMs/BM)}get idleIntervalMs(){return this.#o>this.#e.safeguards.limits.frequentPollers&&this.#n.size>1?2*this.intervalMs:this.intervalMs}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#n.get(r)??{key:r,lockKey:t,pollerCount:0,isReplacingPoller:!1,resting:new ae,graceFoundAtMs:Number.NEGATIVE_INFINITY,servers:this.#e.batchers.map(()=>({cleanPolls:new vc(this.#e),graceEnd:void 0,reviewedSeries:void 0,unvouched:void 0,reviewedAtMs:Number.NEGATIVE_INFINITY,substitutedAtMs:Number.NEGATIVE_INFINITY}))};return this.#n.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#o<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#o++}removePoller(e){if(e.pollerCount--,this.#o--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling(e);e.isReplacingPoller=!1,e.pollerCount===0&&this.#n.delete(e.key)}}checkClocks(){let{wallMs:e,monotonicMs:t}=U(this.#e.settings.world),r=e-t,o=r-this.#s>GM;if((o||r<this.#s)&&(this.#s=r),!!o)for(let{resting:s}of[...this.#n.values()])for(let i of s.toArray())i.restartDeadlineTimer()}reviewLater(e,t){if(t.isLong)for(let[r,o]of e.servers.entries())Uk(o,t.storedAt(r))||(o.unvouched??=new Set).add(t)}cancelReview(e,t){for(let{unvouched:r}of e.servers)r?.delete(t)}onConfirmed(e,t,r,o){let s=e.servers[t],i=U(this.#e.settings.world);if(r==="clean"&&s.cleanPolls.add(o,i),i.monotonicMs-s.reviewedAtMs<Bk*this.intervalMs)return;s.reviewedAtMs=i.monotonicMs;let a=this.#a(t);if(a.resumeIfStuck(),a.hasBacklog)return;r==="grace"&&e.resting.size>0&&this.#t.recoverAfter(e.lockKey,0);let c=r==="grace"||r==="migrating";a.add(this.#i(e,t,c?void 0:s.cleanPolls.findRunningSeries(i))),s.reviewedAtMs=this.#e.settings.world.monotonicMs()}#i(e,t,r){let o=e.servers[t],i=(r!==void 0&&r===o.reviewedSeries?o.unvouched:e.resting.toArray())??[],a=U(this.#e.settings.world),c=UM*this.intervalMs,d=[];o.reviewedSeries=r,o.unvouched=void 0;for(let l of i){let m=l.storedAt(t);r!==void 0&&Uk(o,m)||!l.isLong||(r!==void 0&&(o.unvouched??=new Set).add(l),(m===void 0||J(o.cleanPolls.vouchFor(m),a)>=c)&&d.push(l))}return d}onMissing(e,t){let[r,o]=[e.servers[t],e.resting.last],s=this.#e.settings.world.monotonicMs(),i=s-Math.max(r.reviewedAtMs,r.substitutedAtMs);o?.isLong!==!0||i<Bk*this.intervalMs||(r.substitutedAtMs=s,this.#a(t).add([o]))}onFailure(e,t){e.servers[t].graceEnd=void 0}onGracePeriod(e,t,r){let o=e.servers[t];r!==o.graceEnd&&(o.graceEnd=r,e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#a(t).add(e.resting.toArray()))}onReconnect(e,t){this.#r[e]?.abandon(),this.#r[e]=void 0,this.#a(e).add(t)}#a(e){let{settings:t,safeguards:r}=this.#e;return this.#r[e]??=new Oc(t.world,{instance:e,maxInFlight:r.limits.confirmations,timeoutMs:this.intervalMs})}};function Uk({cleanPolls:n},e){return e!==void 0&&n.covers(e)}var Pc=class{watcher;#e;#t;#n;#r=Number.NEGATIVE_INFINITY;constructor(e,t,r){this.watcher=new Lc(e.context,e.recovery),this.#e=e,this.#t=t,this.#n=r}createLock(e,t,r){let{resources:o,options:s,asyncContext:i}=e,{turn:a,channels:c,attempts:d,waitedMs:l,wasUncontended:m}=r,{context:f}=this.#e,{maxHoldMs:p}=s,h={resources:o,channels:c,turn:a,maxHoldMs:p,wasUncontended:m,asyncContext:i,owner:this},y=new Ac(f,t,h);return this.#t.addLock(y),f.reporter.grants.report(()=>{let{value:R,token:T}=y;return{kind:"grant",resources:o,value:R,token:T,attempts:d,waitedMs:l,validityMs:y.checkDeadline()}}),this.#o(t),this.#r>=t.lease.since.monotonicMs&&y.upkeep.ensureConfirmer().confirm(),s.renew&&y.upkeep.ensureNotifier().addListener(kc(y)),f.cancellations.isClosed?y.release().then(()=>Promise.reject(f.cancellations.createClosedError(o))):new ao(y)}onEnd(e,t){let{turn:r}=e.params;this.#n.onLockEnded(e),this.#t.removeLock(e),this.#o(e.grant),(t!=="released"||!r.yieldsToOthers())&&r.leave()}onReleasePublished({params:e,grant:t},r){this.#e.releaseFeed.recordLocalRelease(e.channels,t.claim.resources,r),e.turn.leave()}onReconnect(e){this.#r=this.#e.context.settings.world.monotonicMs();let r=this.#t.listLocks().filter(({params:o})=>o.owner===this).map(({upkeep:o})=>o.ensureConfirmer());this.watcher.onReconnect(e,r)}#o(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}};var Ic=class{context;registry;#e;#t;#n;#r;#o=new dc;constructor(e,t,r,o){this.#e=o,this.context=e.context,this.registry=new Pc(e,t,r),this.#t=e,this.#n=t,this.#r=r}async using(e,t,r){return await this.runWithLock(await this.acquire(e,t),t,Ht(r))}acquire(e,t){return new Promise(r=>this.#s(wn(this.context,e,t),r))}acquireValidated(e){return new Promise(t=>this.#s(e,t))}resetLocalQueue(){this.#t.localQueue=new Jr,this.#o.permitHints.clear()}#s(e,t){let{throttle:r,cancellations:o,settings:s}=this.context;if(this.#r.assertAdmitted(e.resources),e.asyncContext.deferCall?.(this,e,t))return;if(this.renewIdIfIdle(),!r.isFull){this.#i(e,t);return}let{waitMs:i,awaitsSlowReplies:a,waitsOutGrace:c,signal:d}=e.options,l=o.forSignal(d,e.resources),m=!a&&!c,f=m?{...e,calledAtMs:s.world.monotonicMs()}:e,p=()=>{l.throwIfCancelled(),this.#i(f,t)};this.#n.addAcquisition(),r.whenEntered(l,m?i:void 0).then(p).catch(h=>{let y=new gs(this.#t,f,f.calledAtMs);y.explainAbort(()=>or(y,void 0)),t(Promise.reject(h))}).then(()=>{r.leave(),this.#n.removeAcquisition()})}#i(e,t){let r=this.#c(e),{rounds:o,grants:s}=this.context.reporter;if(r===void 0||o.hasListeners||s.hasListeners){let a=()=>this.runGeneralPath(e,r&&{turn:r});t(this.#e.reenter(e,a)??a());return}let i=this.#d(e);this.#n.addAcquisition(),i.start(()=>{if(i.isWon){i.reportRound(e.resources,1),this.#a(e,i);let a=[e.keys[0].channel],c={turn:r,channels:a,attempts:1,waitedMs:i.tookMs,wasUncontended:!0};t(this.registry.createLock(e,i,c)),this.#n.removeAcquisition()}else t(Promise.resolve().then(()=>this.runGeneralPath(e,{turn:r,lost:i}))),Promise.resolve().then(()=>this.#n.removeAcquisition())})}#a(e,t){let{pauses:r,backlog:o}=this.#t;if(r.recordAnswer(e),o.isEmpty)return;let s=t.lease.since.monotonicMs;o.recordAnswer({resources:e.resources,sinceMs:s},t,s+t.tookMs)}#c(e){let{releaseFeed:t,localQueue:r}=this.#t,{clientId:o}=this.context.values;if(!nk(e)||e.options.reentrant)return;if(e.options.waitMs===0)return Ut;let s=e.keys[0];return t.isActive&&(t.isOpen(lu(s,o))||t.remainingYieldMs([s.channel])>0)?void 0:r.tryTakeTurn(e.resources)}#d({keys:e,options:t,calledAtMs:r}){let{ttlMs:o,minValidityMs:s,signal:i,label:a,waitMs:c,awaitsSlowReplies:d}=t,{tokenHints:l,cancellations:m,instanceSelector:f,settings:p}=this.context,h=r===void 0?c:r+c-p.world.monotonicMs(),y={resources:e,value:this.context.values.next(a)};return new Ie(this.context,{request:$s(y,o,l.next()),minValidityMs:s,cancellation:i===void 0?void 0:m.forSignal(i),instancesToAsk:f.selectFor(e[0].lock),maxReplyWaitMs:X(p,d?void 0:h)})}async runWithLock(e,t,r){let{renew:o}=this.context.settings,{held:s}=e;t.reentrant===!0&&!e.isNested&&this.#e.add(e,t);let i=this.#n.addCallback(s),c=(t.renew??o)&&!e.isNested?void 0:kc(s),d;try{d={result:await sy(e,()=>i.value.result=r(e))}}catch(p){d={error:p}}c?.();let l=sa(s),m;try{s.state!=="abandoned"&&(m=await(e.isNested?e:s).release())}finally{this.#n.removeCallback(i)}let f=ia(s,m,l);if("error"in d)throw f!==void 0&&Hl(d.error,f),d.error;if(f!==void 0)throw f;return d.result}renewIdIfIdle(){let{settings:e,values:t}=this.context;this.#n.lockCount===0&&this.#n.acquisitionCount===0&&e.host.clonesProcesses()&&t.renewIdAfterPause()}runGeneralPath(e,t){let{resources:r,isTry:o=!1,calledAtMs:s=t?.lost?.lease.since.monotonicMs}=e,i=new gs(this.#t,e,s),a=async()=>{this.#n.addAcquisition();try{let d=this.#o.create(i,e,t?.turn),l=await Lk(i,d,t?.lost),[{attempts:m,waitedMs:f},{turn:p,channels:h}]=[i,d],y=t!==void 0&&m===1;return this.registry.createLock(e,l,{turn:p,channels:h,attempts:m,waitedMs:f,wasUncontended:y})}finally{this.#n.removeAcquisition()}},{reporter:c}=this.context;return c.hasSpans?Ak(c,{resources:r,isTry:o,caller:i},a):a()}};var KM="Another reentrant call inside the same callback is using it. Let that call finish, or release its lock, before you make this one",Nc=class{#e=new WeakMap;add(e,{permits:t=0,shared:r=!1}){this.#e.set(e.held,{outer:e,coverage:{resources:e.resources,permits:t,isShared:r}})}reenter(e,t){let{reentrant:r,permits:o,shared:s}=e.options,i={resources:e.resources,permits:o,isShared:s},a=r?this.#n(i):void 0;return a&&this.#t(a,i,e).then(c=>c??t())}async#t(e,t,r){let{held:o}=e.outer,{settings:s,cancellations:i}=o.context,{ttlMs:a,minValidityMs:c,signal:d,waitMs:l}=r.options,[m,f]=[e.turns??=$M(o),new yr],p=()=>m.leave(t);m.request(t,f.set);try{if(!m.isTaken(t)){let h=i.forSignal(d,t.resources);if(await A(s.world,l,h,f),h.throwIfCancelled(),this.#n(t)!==e)return void p();if(!m.isTaken(t))throw QM(o,t)}return o.checkDeadline()<a-rr(o.context,a)&&await dr(o,{ttlMs:a,minValidityMs:c,...d!==void 0&&{signal:d}}),new ao(o,{turn:t,leave:p})}catch(h){throw p(),h}}#n(e){for(let t of Ae.enclosing()){let r=this.#e.get(t);if(r?.coverage.permits!==e.permits||r.outer.isGivenUp)continue;let{coverage:o}=r,s=e.resources.filter(i=>o.resources.includes(i));if(s.length!==0){if(s.length<e.resources.length)throw new RangeError(jM(s,e));if(o.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${s.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);if(t.ensureValid(),t.doubt!==void 0)throw t.doubt;return r}}}};function $M(n){let e=new aa;return n.upkeep.ensureNotifier().addListener(()=>e.wakeAll()),e}function QM({context:n},{resources:e}){let t={resources:e,verdicts:[],quorum:n.quorum.votes,attempts:0};return new x({...t,reason:"queued",advice:[KM]})}function jM(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}var qc=class{#e=0;#t=new ae;#n=new ae;#r=new Set;#o=[];get acquisitionCount(){return this.#e}get lockCount(){return this.#t.size}get callbackCount(){return this.#n.size}listLocks(){return this.#t.toArray()}listLocksOfCallbacks(){return this.#n.toArray().map(({held:e})=>e)}addAcquisition(){this.#e++}removeAcquisition(){this.#e--,this.#s()}addLock(e){e.ownerLink=this.#t.add(e)}removeLock(e){e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#s()}addCallback(e){return this.#n.add({held:e,sequenceNumber:lr.nextSequenceNumber(),result:void 0})}abandonCallbacks(){for(let{held:e,sequenceNumber:t,result:r}of this.#n.toArray())r!==void 0&&lr.add(t,e.value,r)}removeCallback(e){this.#r.delete(e.value),this.#n.remove(e),this.#s()}markAsClosing(e){let t=this.#n.toArray().filter(({held:r})=>e.includes(r));for(let r of t)this.#r.add(r);return t.length>0}areAllCallbacksClosing(){return this.#r.size===this.#n.size}hasLockWithoutCallback(){if(this.#t.size>this.#n.size)return!0;let e=new Set(this.listLocksOfCallbacks());return this.listLocks().some(t=>!e.has(t))}until(e){let t=new We;return this.#o.push({isMet:e,latch:t}),this.#s(),t.whenOpen}#s(){for(let{isMet:e,latch:t}of this.#o)e()&&t.open()}};var Fc=class{#e;#t=new We;constructor(e,t,r){this.#e=e,this.shortenTo(t),r.then(()=>this.#t.open())}get whenFinished(){return this.#t.whenOpen}shortenTo(e){A(this.#e,e,void 0,Be(this.whenFinished)).then(()=>this.#t.open())}};var Gk=1e4,Cu=5,Dc=class{elections=new Set;standbyJobs=new Set;#e;#t;#n;#r={kind:"open"};#o={};#s=Gk;#i;#a=[];constructor(e,t){this.#e=e,this.#t=[e],this.#n=t}get admitsCalls(){return this.#r.kind==="open"||this.#r.kind==="draining"}include(e){this.#t.push(e)}get isDraining(){return this.#o.drainMs!==void 0}assertAdmitted(e){if(this.isDraining&&Ae.enclosing().length===0)throw this.createRefusal(e)}createRefusal(e){let t=this.#e.context.quorum.votes;return new x({resources:e,reason:"refused",verdicts:[],quorum:t,attempts:0,isClosing:!0})}onLockEnded(e){this.#r.kind!=="open"&&this.#a.push(e)}async close(e){if(this.#r.kind==="open"){this.#o=e,this.#s=e.timeoutMs??Gk;let t=r=>{};this.#i=new Promise(r=>t=r),t(this.#d(e))}else this.#c(e);if(!this.#n.markAsClosing(Ae.enclosing()))return this.#i;await Promise.race([this.#i,this.#n.until(()=>this.#p())])}#c({drainMs:e,timeoutMs:t=Number.POSITIVE_INFINITY}){let r=this.#r;if(r.kind==="draining"){this.#s=Math.min(this.#s,t),e!==void 0&&r.limit.shortenTo(e);return}let o=(e??0)+t;r.kind!=="stopping"||o>=this.#s||(e!==void 0&&(this.#o={...this.#o,drainMs:e}),r.limit.shortenTo(o))}async#d({drainMs:e}){e!==void 0&&await this.#l(e);let t=this.#u();this.#h&&await t,await this.#m(),this.#r={kind:"closed"}}#l(e){let t=this.#g(e,()=>this.#n.acquisitionCount===0&&!this.#h);this.#r={kind:"draining",limit:t};for(let r of[...this.elections,...this.standbyJobs])r();return t.whenFinished}#u(){let e=this.#g(this.#s,()=>!this.#h);this.#r={kind:"stopping",limit:e};for(let t of[...this.standbyJobs])t();for(let{context:t,recovery:r}of this.#t)t.cancellations.close(this.isDraining?o=>this.createRefusal(o):void 0),t.sharedTimer.cancelAll(),r.close();if(this.#h)for(let t of this.#n.listLocks())t.askHolderToStop("is about to be released: close() was called");return e.whenFinished}async#m(){this.#r={kind:"releasing"};for(let{context:t}of this.#t)t.renewalCancellations.close();this.#n.abandonCallbacks(),this.#y();let e=[...this.#n.listLocks(),...this.#a];await Promise.all(e.filter(t=>t.isReleased).map(t=>t.release())),await Promise.all(this.#t.map(t=>this.#k(t)))}get#f(){return this.isDraining||this.#o.waitForLocks===!0}get#h(){return this.#n.callbackCount>0||this.#f&&this.#n.lockCount>0}#p(){return this.#n.areAllCallbacksClosing()&&!(this.#f&&this.#n.hasLockWithoutCallback())}#y(){let e=this.#n.listLocks().filter(o=>o.checkHeld());if(e.length===0)return;let t=[...new Set(e.flatMap(({resources:o})=>o))],r=t.length>Cu?` and ${t.length-Cu} more`:"";this.#e.context.settings.host.warn("TIDELOCK_SHUTDOWN",`close() has left the lock on ${t.slice(0,Cu).join(", ")}${r} to expire, because it is still in use. If its work is still running, exit now, or another process may start the same work beside it.`);for(let o of e)o.checkHeld()&&o.abandon("was left to expire by close()")}async#k({context:e,cleanUps:t,recovery:r,releaseFeed:o}){let{sharedTimer:s,endOfTick:i,endOfTurn:a,batchers:c,settings:d}=e,l=t.size>0?O(d,d.ttlMs):0;await A(d.world,l,void 0,Be(Promise.all(t))),o.close(),e.overlapCheck?.close(),s.fireAll(),await Promise.all([i.whenDrained(),a.whenDrained()]),r.stopRequests(),await Promise.all(c.map(m=>m.close())),s.stopIfIdle()}#g(e,t){return new Fc(this.#e.context.settings.world,e,this.#n.until(t))}};import{createHash as ex}from"node:crypto";var Kk=`












`;var $k=`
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

local new_floor = string.format('%.0f', math.max(tonumber(floor) or 0, first))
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
`;var Qk=[Kk,v,_,E,u,M,u,V,$k].join(`
`);var Vc={name:"admit",source:Qk,head:"head",callArgs:["flags"],isUnbatched:!0,keys:[],args:["step","least_high","given"]};function jk(n,e){let{step:t}=e,r=C(Vc.args,{step:t,least_high:t==="quarantine"?0:e.initialCounter,given:t==="bootstrap"?e.markers.join(" "):t==="recover"?e.untilMs:e.durationMs});return{script:Vc,firstKey:n,keys:[],args:r,parse:lt("admitted","unchanged")}}var Yk=`














`;var Xk=`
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
`;var zk=[Yk,v,_,E,u,M,u,V,Xk].join(`
`);var Hc={name:"inspect",source:zk,head:"head",callArgs:["flags"],isUnbatched:!0,keys:[],args:["read_name"]};function Mu(n,e){let t=C(Hc.args,{read_name:e});return{script:Hc,firstKey:n,keys:[],args:t,parse:ZM}}function ZM(n){let[e]=n,t=G(n,"high"),[r,o]=[G(n,"until_ms"),G(n,"now_ms")];return e==="voting"&&Number.isFinite(t)?{kind:e,high:t,bootstrapMarkers:B(n,"marks")?.split(",")??[]}:e==="amnesiac"&&Number.isFinite(o)?{kind:e,nowMs:o,marker:B(n,"mark")??""}:e==="quarantined"?{kind:e,remainingMs:G(n,"left_ms"),high:t}:e==="unrecovered"&&Number.isFinite(r+t)?{kind:e,untilMs:r,high:t}:void 0}var tx=[Co,ls,Zr,Yr,ds,ms,Zo,fs,Qo,Yo,ta,Xo,us,vr,zo,so,da,Hc,Vc,ma,Na,ua];function nx(n,e){let t=ex("sha1").update(e).digest("hex");return{name:n,source:e,sha1:t}}var rx=Object.fromEntries(tx.map(({name:n,source:e})=>[n,nx(n,e)]));function Wc(){return rx}function Jk(n){return{api:"main",layout:{naming:"prefixed"},failsFast:!0,scripts:Wc(),...n}}function xu(n){return n+99*Math.max(0,n-17e11)}function Zk(n,e){if(n.every(ur))return ox(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[sx(n,o,r.marker)??ix(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=ax(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,xu(i)),untilMs:i}]})}function ur(n){return n.kind==="amnesiac"}function ox(n,e){if(!Au(n,e))return[];let t=n.map(({marker:o})=>o),r=xu(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function Au(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&ur(o)&&o.marker===t})}function sx(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function ix(n,e){return{instance:n,step:"quarantine",durationMs:e}}function ax(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=$t(e.quorum)||g(e.quorum,t("voting")+t("unrecovered"))?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function Ou(n){return n===void 0?{kind:"silent"}:n.kind==="down"?{kind:"silent",error:n.cause.message}:n}var eb=250,tb=9,Bc=class{#e;#t=new Map;#n=new Set;#r=!1;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(cx))return nb;let s=this.#s(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?nb:(s.runningRecovery=this.#i(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#s(e),s=`no answer within ${X(r,0)} ms`,i=o.some(ur)&&o.every(c=>ur(c)||c.kind==="silent"),a=o.flatMap((c,d)=>{if(c.kind!=="silent")return[];let{instance:l}=t[d];return[`${l.name}: ${l.connectionError?.()?.message??c.error??s}`]});return i?a:[]}rejoinAfter(e,t){this.#e.batchers.length>1&&this.recoverAfter(e,t)}recoverAfter(e,t){let{settings:r,cancellations:o}=this.#e;if(o.isClosed)return;let s=this.#s(e),i=async()=>{s.graceEndTimer=void 0;let a=await this.#a(s,e);this.#o(e,a),await this.recover(a,e)};s.graceEndTimer??=r.world.setTimer(()=>{i()},t+eb*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:a})=>a))return;let i=s.restartRecordKeyFor("");s.send(Mu(i,o.world.randomName(tb)),a=>{let c=Ou(a);ur(c)&&this.recover([c],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}stopRequests(){this.#r=!0;for(let e of this.#n)e()}#o(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.recoverAfter(e,Math.min(...r))}#s(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#i(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,c=await this.#a(e,r);c.every(ur)&&!Au(c,a)&&(a=c,c=await this.#a(e,r));let d=Zk(c,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:p=>{let h=t[p];return h?.kind==="unrecovered"?h.untilMs:void 0}});await Promise.all(d.map(p=>this.#c(p.instance,r,h=>jk(h,p)))),d.some(({step:p})=>p==="quarantine")&&this.rejoinAfter(r,s.graceMs);let m=c.some(({kind:p},h)=>p==="voting"&&a[h]?.kind==="amnesiac")||d.some(({step:p})=>p!=="quarantine"),f=eb*(.5+i.world.random());return e.nextReadAtMs=m?0:i.world.monotonicMs()+f,m}async#a(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(tb),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},c=r.map(async(l,m)=>{let f=Ou(await this.#c(m,t,p=>Mu(p,`${s}.${m}`)));i[m]=f,f.kind==="voting"&&a()}),d;return await new Promise(l=>{let m=O(o,o.maxTtlMs);a=()=>{d??=o.world.setTimer(()=>l(void 0),m,{keepsAlive:!0})},Promise.all(c).then(l)}),a=()=>{},d?.cancel(),e.lastStates=i.map((l,m)=>{let f=e.lastStates[m];return l.kind==="silent"&&f!==void 0&&f.kind!=="silent"?f:l}),[...i]}#c(e,t,r){let{batchers:o,settings:s}=this.#e;if(this.#r)return Promise.resolve(void 0);let i=o[e],a=r(i.restartRecordKeyFor(t));return new Promise(c=>{let l=i.instance.connectionError?.()!==void 0?O(s,s.maxTtlMs):X(s,0),m=p=>{f.cancel(),this.#n.delete(m),c(p)},f=s.world.setTimer(()=>m(),l,{keepsAlive:!0});this.#n.add(m),i.send(a,m)})}};function cx({kind:n}){return n==="amnesiac"||n==="unrecovered"}var nb=Promise.resolve(!1);var dx=1e3,lx=6e4,Uc=class{#e;#t;#n=0;#r;constructor(e){this.#e=e}get pausedMs(){let e=this.#t,t=e!==void 0&&e.reported!=="nothing";return Math.round(this.#n+(t?Math.min(this.#d(),e.untilMs)-e.sinceMs:0))}findPausedShards(){let e=this.#t;if(e===void 0||e.reported==="nothing"||this.#d()>e.untilMs+Pn)return;let t=Math.max(0,Math.ceil(e.untilMs-this.#d()));return e.verdicts.map(r=>r.kind==="quarantined"?{...r,leftMs:t}:r)}recordOutage(e,t,r){let o=this.#d(),s=he(t,this.#e.quorum);this.#s(r,s>0);let i=this.#t??={sinceMs:r,firstSeenAtMs:o,untilMs:o,resources:e.resources,records:new Set,verdicts:t,reported:"nothing",isLogged:!1};i.untilMs=Math.max(i.untilMs,o+s),i.records.add(this.#o(e)),this.#r?.cancel(),this.#r=void 0;let a=i.reported==="nothing"&&o-i.firstSeenAtMs>=dx;(s>0?i.reported!=="grace":a)&&this.#i(i,t,s)}recordAnswer(e){let t=this.#t;if(t===void 0||this.#r!==void 0)return;let{batchers:r,settings:o}=this.#e,[s,i]=[this.#d(),o.world.nowMs()],a=t.reported==="grace"&&s>=t.untilMs;e.options.skipGracePeriod&&t.reported==="grace"&&!a||(r.some(({isSharded:c})=>c)?(a||t.records.has(this.#o(e))||s>t.untilMs+lx)&&(this.#r=o.host.setWatchdog(()=>this.#a(t,s,i),Pn)):this.#a(t,s,i))}#o({keys:e}){let{batchers:t}=this.#e;return(t.find(({isSharded:r})=>r)??t[0]).restartRecordKeyFor(e[0].lock)}#s(e,t){let r=this.#t;r===void 0||e<=r.untilMs+Pn||(r.reported==="grace"&&t?this.#a(r,r.untilMs,void 0):r.sinceMs+=e-r.untilMs)}#i(e,t,r){let{reporter:o,settings:s}=this.#e,{resources:i,reported:a}=e,c=r>0?r:void 0;if(e.verdicts=t,e.reported=r>0?"grace":"outage",a==="nothing"&&o.pauses.report(()=>({kind:"pause",resources:i,remainingMs:c,verdicts:t})),o.grants.count===0&&!e.isLogged&&Tt(t,this.#e)>0)return;e.isLogged=!0;let d=s.world.nowMs(),l=r>0?`until about ${Lu(d+r)}`:`at ${Lu(d)}, until Redis is back`;this.#c(`Lock calls are paused ${l}: ${Pu(t)}.`)}#a(e,t,r){let{batchers:o,reporter:s}=this.#e,{resources:i,sinceMs:a,untilMs:c}=e;if(this.#t=this.#r=void 0,e.reported==="nothing")return;let d=Math.min(t,c+Pn)-a;this.#n+=d,s.resumptions.report(()=>({kind:"resume",resources:i,pausedMs:d}));let l=o.map(({instance:m})=>m.name).join(", ");e.isLogged&&r!==void 0&&this.#c(`Lock calls have resumed at ${Lu(r)} on ${l}.`)}#c(e){this.#e.settings.host.warnOnce("TIDELOCK_PAUSE",e)}#d(){return this.#e.settings.world.monotonicMs()}};function Pu(n){return n.flatMap(t=>{let r=`Redis at ${t.instance}`,o=ud(t);if(o!==void 0)return`${r} is unavailable (${o.message})`;if(t.kind==="unanswered"||Ln(t))return[];if(t.kind==="timed-out")return`${r} doesn't answer`;if(t.kind!=="quarantined")return`${r} ${On(t)}`;let s=t.isTakingOver?"is taking over from another server":ld[t.why??"unsure"];return`${r} ${s}, and is in its grace period`}).join("; ")||"the Redis client is reconnecting"}function Lu(n){return new Date(Math.round(n/1e3)*1e3).toISOString().replace(".000","")}var Iu=900,ux="tidelock:health";async function rb(n,e,t){let{settings:r,batchers:o,quorum:s}=n,i=d=>({isReady:d===void 0,cause:d&&Pu(d),remainingMs:d&&he(d,s)||void 0}),a=new AbortController,c=r.world.setTimer(()=>a.abort(),Iu,{keepsAlive:!0});try{(await t(ux,{waitMs:0,renew:!1,signal:a.signal})).release()}catch(d){let l={kind:"timed-out",afterMs:Iu};if(a.signal.aborted)return i(tn(n,o.map(({health:m})=>m.describeFailure(Iu)??l)));if(!(d instanceof x)||d.verdicts.length===0)return{isReady:!1,cause:d.message,remainingMs:void 0};if(!Ot(d))return i(d.verdicts)}finally{c.cancel()}return i(o.some(({isSharded:d})=>d)?e.findPausedShards():void 0)}var mx=100,ob=1e4,fx=4e4,Gc=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;#o;constructor(e){this.#e=e}async untilReconnected(e,t){let{cancellation:r}=e;for(;gn(this.#e)&&e.remainingWaitMs()>0&&!r.isCancelled;){t?.();for(let o of this.#e.batchers)o.probeWhileReconnecting();await this.#s(Math.min(e.remainingWaitMs(),ie),r)}}async untilGracePoll(e){let{cancellation:t}=e;for(;e.remainingWaitMs()>0&&!t.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=mx){this.#r=r;return}await this.#s(Math.min(e.remainingWaitMs(),this.#n-r,ie),t)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:he(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}warnIfLong(e,t,r){let{quorum:o,settings:s}=this.#e,i=s.world.monotonicMs(),a=this.#o!==void 0&&e<=this.#o+ob,c=it(t,o)>0?fx:ob;if(!a&&i-e<c||(this.#o=i,a))return;let d=Math.round((i-e)/1e3);s.host.warn("TIDELOCK_OUTAGE",`A lock call is still waiting for Redis after ${d} s: ${r().message}`)}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#s(e,t){return A(this.#e.settings.world,e,t,this)}};var px=4,hx=5,yx=5e4,Kc=class{#e;#t=new Map;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;#o=Number.NEGATIVE_INFINITY;#s=0;constructor(e){this.#e=e}get isEmpty(){return this.#t.size===0}get pausedMs(){return this.#r-this.#n}recordPause(e,t,r,o){t>this.#r+Pn&&(this.#s=this.#a(t),this.#n=t),o>0&&(this.#o=r+o),this.#r=Math.max(r,this.#o);let s=this.#t;for(let i of e)s.delete(i),s.set(i,{resumedAtMs:void 0,movedAtMs:-1/0,drainedAtMs:1/0,holdersBySlot:new Map}),s.size>yx&&s.delete(s.keys().next().value)}recordAnswer(e,t,r){if(this.isEmpty)return;this.#o=Math.min(this.#o,r),this.#r=Math.min(this.#r,r);let{slot:o,value:s,mode:i}=t.claim,a=t.isWon?s:t.rivalValues.find(Boolean),c=t.isWon&&i!=="shared"&&t.lease.since.monotonicMs-e.sinceMs<hx;for(let d of this.#i(e))c&&e.sinceMs>this.#r&&(d.drainedAtMs=Math.min(d.drainedAtMs,e.sinceMs)),d.resumedAtMs??=r,a!==void 0&&((d.holdersBySlot.get(o)??a)!==a&&(d.movedAtMs=r),d.holdersBySlot.set(o,a));this.#a(r-this.#e)===0&&this.#t.clear()}recordMove(e,t){for(let r of this.#i(e))r.movedAtMs=t}findWaitStartMs(e){let{sinceMs:t}=e;if(this.isEmpty)return t;let r=Math.min(this.#o,t+this.#e),o=Math.max(...this.#i(e).map(s=>Math.max(s.movedAtMs,s.resumedAtMs??-1/0)));return Math.max(t,r,Math.min(o,t+this.#a(t)))}findBlame(e,t,r){let o=this.#i(e);return o.length===0||t===0||this.#a(e.sinceMs)<t/2?"none":o.some(({movedAtMs:s})=>r-s<t)?"certain":"possible"}#i({resources:e,sinceMs:t}){return e.flatMap(r=>this.#t.get(r)??[]).filter(({drainedAtMs:r})=>t<r)}#a(e){if(this.#n===Number.NEGATIVE_INFINITY)return 0;let t=Math.max(0,e-this.#r)/px;return Math.max(0,Math.min(this.#s+this.pausedMs,this.#e)-t)}};var gx=100,kx=5e3,$c=class{#e;#t;#n;#r=new Set;#o=new Map;#s=new Set;#i;totalListenersAdded=0;#a=!1;constructor(e,t,r){this.#i=r,this.#t=e,this.#n=t,this.#e=e.batchers.map(o=>this.#d(o,0))}whenReady(e){let t=this.#e,r=new Promise(o=>{for(let s of t)s.then(()=>this.isOpen&&o())});return Promise.race([Promise.all(t),Promise.all([r,...e.map(o=>t[o])])])}get isOpen(){return g(this.#t.quorum,this.#o.size)}isConfirmedBy(e){return this.#o.has(e)}get hasListeners(){return this.#r.size>0}add(e){this.totalListenersAdded++,this.#r.add(e)}remove(e){this.#r.delete(e)}#c(e,t){this.#r.size===0&&this.#i?.(e,t,this.#n);for(let r of this.#r)r.onMessage(e,t,this.#n)}close(){this.#a=!0;for(let e of this.#s)e.cancel();for(let e of this.#o.values())e();this.#o.clear()}async#d(e,t){let[r,o]=[!1,!1],s=this.#t.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#o.delete(s)&&this.#l(e,0))},a=await e.subscribe(this.#n,c=>this.#c(c,s),i);if(this.#a)return a?.();if(a===void 0||o)return this.#l(e,t+1);if(r=!0,this.#o.set(s,a),t>0)for(let c of this.#r)c.onMissedMessages()}#l(e,t){if(this.#a||e.instance.subscribe===void 0)return;let{world:r}=this.#t.settings,o=Math.min(gx*2**Math.min(t,10),kx),s=r.setTimer(()=>{this.#s.delete(s),this.#d(e,Math.max(t,1))},o*(.5+r.random()/2));this.#s.add(s)}};var sb=5e3,bx=3,wx=256,Rx=6e4,vx=500,Qc=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return this.#t.get(e)?.isOpen??!1}has(e){return this.#t.has(e)}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+bx-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async(a,c=[])=>{if(i())return;let d=Math.min(O(o,a),X(o,0));await A(o.world,d,void 0,Be(Promise.all(s.map(l=>l.whenReady(c)))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{r.kind==="held"&&r.isUnsubscribed&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=wx&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#c(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let c=o>s+i+sb?vx:Math.min(2*i,Rx);this.#o.set(e,{atMs:o,pauseMs:c}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new $c(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#c(e):this.#a(e)},sb);this.#n.set(e,o)}#c(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var Sx=1024,jc=class{#e;#t=new Map;#n=0;constructor(e=Sx){this.#e=e}add(e,t){if(this.#t.set(Ps(t),e),this.#t.size<=this.#e)return;let[r=0]=this.#t.keys();this.#t.delete(r),this.#n=Math.max(this.#n,r)}delete(e){this.#t.delete(Ps(e))}mayContain(e,t){let r=Ps(t);return r<=this.#n||this.#t.get(r)===e}};var vn=class n{context;work;shutdown;getRunningJobs;jobCleanupStartsMs=new Map;#e;#t;#n;#r;#o;#s=()=>{let{cancellations:e}=this.context;e.hasWaitingCalls&&oe(this.context)&&e.interrupt()};constructor(e,t={},r={},o={},s){this.work=s?.work??new qc,this.#n=s===void 0?new Nc:s.#n;let i=()=>Object.create(t,{restart:{value:"nothing"},quarantineNewServers:{value:!1}});this.#r=()=>new n(e,i(),r,o,this);let[a,c]=[He(t.world),Jk(o)],d=t.restart==="nothing"?void 0:{api:c.api,seemsProduction:hm},l=kg(e,t,{host:a,profile:c,checklist:d,without:r,heldLocks:{areAny:()=>this.work.lockCount>0,giveUp:m=>this.#a(m)},reporter:s?.context.reporter},{onReconnect:m=>this.#i(m),onGracePeriod:(m,f)=>this.#e.recovery.rejoinAfter(m,f),isInUse:()=>this.#c(),onReachable:()=>this.#e.outage.wakeAll()});this.context=l,this.getRunningJobs=Hs(a,()=>new Set);for(let m of e)m.onClosed?.(this.#s);this.#e={context:l,recovery:new Bc(l),releaseFeed:new Qc(l),localQueue:new Jr,outage:new Gc(l),onOrphanedGrant:(m,f,p)=>this.#d(m,f,p),unreleasedLocks:new jc,cleanUps:new Set,pauses:s===void 0?new Uc(l):s.#e.pauses,backlog:new Kc(cr(l))},this.shutdown=s?.shutdown??new Dc(this.#e,this.work),s?.shutdown.include(this.#e),this.#t=new Ic(this.#e,this.work,this.shutdown,this.#n)}select({skipGracePeriod:e}){let t=this.context.restartPolicy.mode!=="nothing";return e!==!0||!t||!this.shutdown.admitsCalls?this:this.#o??=this.#r()}checkHealth(){return rb(this.context,this.#e.pauses,(e,t)=>this.acquire(e,t))}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters({held:this.work.lockCount,waiting:this.work.acquisitionCount,pausedMs:this.#e.pauses.pausedMs})}findHeld(e){return this.work.listLocks().find(t=>t.value===e)}acquire(e,t={}){return this.#t.acquire(e,t)}acquireValidated(e){return this.#t.acquireValidated(e)}async tryAcquire(e,t={}){return this.acquireUnlessHeld(e,t,!0).catch(qs)}acquireUnlessHeld(e,t,r=!1){let o={...wn(this.context,e,{...t,waitMs:0}),isTry:r};return fk(this.context,()=>this.acquireValidated(o),()=>this.context.cancellations.forSignal(t.signal,o.resources),t.signal)}using(e,t,r){return this.#t.using(e,t,r)}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#t.runWithLock(o,t,Ht(r))}}async campaign(e,t,r,o){let s={...wn(this.context,e,t),isTry:!0,...o};return this.#t.runWithLock(await this.acquireValidated(s),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=qk(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=wn(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:c,slot:d}=o;this.shutdown.assertAdmitted(c),this.#t.renewIdIfIdle();let l=d===void 0?i.keys:[Pt(a,c[0],d)];return this.#t.runGeneralPath({...i,keys:l,transferTicket:o})}async usingAdopted(e,t,r){return this.#t.runWithLock(await this.adopt(e,{...t,renew:!1}),{renew:!1},Ht(r))}close(e={}){return this.shutdown.close(e)}#i(e){this.#t.registry.onReconnect(e),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e),this.context.overlapCheck?.onReconnect()}#a(e){let t=this.instances.map(o=>({instance:o,kind:"down",cause:e})),r="was given up, because this client has been refused for a conflicting setup";for(let o of this.work.listLocks())o.markLost(t,r)}#c(){let{cancellations:e,sharedTimer:t}=this.context;return this.work.lockCount>0||e.hasWaitingCalls||t.hasOperations}#d(e,t,r){let o=ir(t)?.value;o===void 0||this.#e.unreleasedLocks.mayContain(e.lock,o)||bn(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}};var Tx=256,bs=class{#e;#t;#n=new _x;#r=new Map;#o={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0,waiting:0,pausedMs:0};#s;constructor(e,t){this.#e=e,this.#t=t}get quorum(){return Cn(this.#e.length,this.#t.tolerate,this.#t.quorum)}get instances(){return this.#e.map(({name:e})=>e)}get counters(){let e={...this.#o};for(let{counters:t}of this.#r.keys())ib(e,t);return e}run(e){let t=this.#n.getStore();if(t!==void 0)return e(t);this.#i();let r=new vn(this.#e,this.#t);this.#s!==void 0&&r.close(this.#s);let o=this.#n.run(r,e,r);return this.#r.set(r,"running"),o instanceof Promise?o.finally(()=>this.#r.has(r)&&this.#r.set(r,"finished")):o}async close(e){this.#s??=e,this.#i(),await Promise.all([...this.#r.keys()].map(t=>t.close(e)))}#i(){for(let[e,t]of this.#r){let{counters:r}=e;(t==="running"||r.held>0)&&this.#r.size<Tx||(this.#r.delete(e),ib(this.#o,{...r,held:0,waiting:0}))}}};function ib(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var Nu=["ttlMs","label","maxHoldMs","signal"],qu=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(hi)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=Ym(t).world??Sk(t.clock)??yc(e),o=ji(e).map((i,a)=>t.clock===void 0||i===e[a]?i:_k(i,t.clock,e.length)),s=ct()?bs:vn;this.#e=new s(o,r===void 0?t:{...t,world:r})}#t(e){return this.#e instanceof bs?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,...t){try{let r=No(Mr.acquire,t);return this.#t(o=>o.select(r).acquire(e,r))}catch(r){return Promise.reject(r)}}async tryAcquire(e,...t){let r=No(Mr.tryAcquire,t);return this.#t(o=>o.select(r).tryAcquire(e,r))}async using(e,...t){let r=ws("using",t.pop()),o=No(Mr.using,t);return await this.#t(s=>s.select(o).using(e,o,r))}async tryUsing(e,...t){let r=ws("tryUsing",t.pop()),o=No(Mr.tryUsing,t);return this.#t(s=>s.select(o).tryUsing(e,o,r))}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return rn(t,["periodMs","waitMs","retries","when",...Nu],"runOnce"),this.#t(o=>vk(o,Rs(e),t,ws("runOnce",r)))}async lastRun(e){return this.#t(t=>lk(t,Rs(e)))}elect(e,t,r={}){return rn(r,["onError",...Nu],"elect"),this.#t(o=>new lc(o,Rs(e),ws("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:rn(r,["waitMs","renew","skipGracePeriod",...Nu],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.select(s).adopt(e,s)):(Dd(Mr.adopt,s),this.#t(a=>a.select(s).usingAdopted(e,s,ws("adopt",i))))}async checkHealth(){return this.#t(e=>e.checkHealth())}async inspect(e,t={}){return this.#t(r=>ry(r,Rs(e),rn(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Fl(r,Rs(e),rn(t,["token","slot"],"forceRelease")))}async close(e){await this.#e.close(Xm(e))}[_o](e){return this.#t(t=>e(wm(t)))}async[Symbol.asyncDispose](){await this.close()}};function Ex(n,e={}){return new Ji(n,e)}function ws(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function Rs(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}import{EventEmitter as rA}from"node:events";var Wu={};wb(Wu,{ExecutionError:()=>Qe,LockError:()=>Yc,ResourceLockedError:()=>co,UnconfirmedReleaseError:()=>mr,createAlreadyExpiredError:()=>_s,createNoQuorumError:()=>Ss,createUnconfirmedError:()=>Hu,describeGrace:()=>Vu,statsOf:()=>Ts,toLockError:()=>Du});var cb=Symbol.for("nodejs.util.inspect.custom"),ab="[Redis client]",Cx={value(){return this instanceof Map?Array.from(this.values(),n=>[ab,n]):Array.from(this,()=>ab)}};function Fu(n){return Object.defineProperty(n,cb,Cx)}function vs(n,e,{enumerable:t}){let r=Reflect.get(n,e);Object.defineProperty(n,e,{enumerable:t,get:()=>r,set:o=>{r=o}})}var Mx={value(){return{...this}}};function db(n){for(let e of["votesFor","votesAgainst"])Fu(n[e]),vs(n,e,{enumerable:!0});return Object.defineProperty(n,cb,Mx)}var co=class n extends Error{static{Ve(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},Qe=class n extends Error{static{Ve(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t,vs(this,"attempts",{enumerable:!0})}},Yc=class n extends Error{static{Ve(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},mr=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedReleaseError"}},xx="The operation was unable to achieve a quorum during its retry window.",lb=new WeakMap;function Ss(n,e,t=""){let r=new Qe(xx+t,n.map(o=>Promise.resolve(o)),e===void 0?void 0:{cause:e});return t!==""&&lb.set(r,t),r}function Du(n,e){return new Yc(e+(lb.get(n)??""),n.attempts.length,{cause:n})}function Vu(n,e){let t=he(n,e.quorum);if(t===0)return"";let r=cu(n,t);if(r!==void 0)return` ${r}.`;let o=Math.ceil(t/1e3),s=[...ro(n,e),du(e)];return` Redis may have lost locks that are still held, and grants no locks during a grace period, for ${o} s more. ${s.join(". ")}.`}function _s(n){return new Qe("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function Hu(n){return new Qe(`Cannot rely on the lock: ${n.message}.`,[],{cause:n})}function Ts({clients:n,votes:e},t,r){let o=new Set,s=new Map;for(let i=0;i<t.length;i++){let a=t[i],c=n[i],d=Ax(a,r);d!==void 0?s.set(c,d):(a.kind==="granted"||a.kind==="released")&&o.add(c)}return db({membershipSize:n.length,quorumSize:e,votesFor:o,votesAgainst:s})}function Ax(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new co(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${On(n)}`)}}var Bu=Symbol("viewLock"),Xc=class{expiration;#e;#t;#n;constructor(e,t){this.expiration=Math.floor(e.holder.deadline.expiresAtMs),this.#e=e,this.#t=t}get heldLock(){return this.#e}get attempts(){return this.#n??=this.#t()}},at=Symbol("grant"),qe=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new Sn(e,t,r,o,s);if(a===void 0){this.token=fr(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[at]=a,Object.defineProperty(this,"attempts",Ox),Object.defineProperty(this,"expiration",Lx)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}[Lo](){return this.redlock?.[Bu]?.(Es(this)?zc(this.redlock,this):this)}},Ox={enumerable:!0,configurable:!0,get(){return this[at].attempts}},Lx={enumerable:!0,configurable:!0,get(){let n=this[at],e=n.heldLock.checkDeadline(),t=n.heldLock.context.settings.world.nowMs();return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[at].expiration=n}};function fr(n){let[,e,t]=/^(.[^@]*@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var Sn=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new qe(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return Uu(this.redlock,this,e,t)}};Object.setPrototypeOf(Sn.prototype,qe.prototype);function Es(n){return"resource"in n&&!("resources"in n)}function zc(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof qe&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new qe(n,s,r,[],o)}function Uu(n,e,t,r){let o=`resource "${e.resource}"`,s=Jc(n.extend(zc(n,e),Number(L("ttl",t))),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return Cs(s.then(i),r)}function Jc(n,e){return n.catch(t=>{throw t instanceof Qe?Du(t,e(t.attempts.length)):t})}function Cs(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}var Ix=6e4,Nx=1e3,Zc=class{#e;#t;#n;#r;#o=ar;constructor({context:e,outage:t},r,o){let s=Tt(o,e)>0,i=Math.max(Ix,s?cr(e):0),a=Math.max(...e.batchers.map(({instance:c})=>c.maxQueueMs?.()??i));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(a&&a*r,i)}covers(e){let t=it(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=it(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),Nx);t<=ar&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await A(this.#n,r+ar*this.#n.random(),o);let s=()=>oe(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingWaitMs:s})}};var qx=100,ed=class extends Ne{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0;super(e,{queue:s?ic(e):void 0,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?qx:0),ie)}findBlocker(){let e=this.findLocalBlocker();return{holder:e?.describeHolder(),outage:e?.describeOutage?.()}}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var td=["restart","quarantineNewServers","maxTtlMs","tolerate","waitForDisk"],Fx=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500}),Dx=15;function ub(n){let{tidelockPrefix:e,db:t}=n??{};e!==void 0&&Ao("tidelockPrefix",e);let r={...e!==void 0&&{tidelockPrefix:e},...t!==void 0&&{db:Vx(t)}};return{...lo({...Fx,...r},n)}}function Vx(n){return n==="client"?n:Number(n)===0?0:W("db",n,0,Dx)}var Hx=new Map([...td,"tidelockPrefix"].filter(n=>n!==n.toLowerCase()).map(n=>[n.toLowerCase(),n]));function Wx(n,e){for(let s of Object.keys(e)){let i=Hx.get(s.toLowerCase())??s;if(!(i in e))throw new TypeError(`Redlock has no setting '${s}': did you mean '${i}'?`)}let t=e.db??n.db;if(t!==n.db&&Number(t)!==(n.db??0))throw new TypeError("A call can't change the setting db. Pass it to the constructor");if((e.tidelockPrefix??n.tidelockPrefix)!==n.tidelockPrefix)throw new TypeError("A call can't change the setting tidelockPrefix. Pass it to the constructor");let{clockRateBound:r=null,maxHoldMs:o=null}=e;if(r!==null)throw new TypeError("Redlock has no setting clockRateBound. Set driftFactor to twice its value");if(o!==null)throw new TypeError("Redlock has no setting maxHoldMs. Only tidelock/redlock has it")}function lo(n,e){if(!e||e===n)return n;Wx(n,e);let t=(s,i)=>typeof s=="number"?s:i,r=s=>t(L(s,e[s]),n[s]),{label:o=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:r("retryDelay"),retryJitter:r("retryJitter"),automaticExtensionThreshold:r("automaticExtensionThreshold"),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...Ms(n),...Ms(e),...typeof o=="string"&&{label:o}}}function Ms(n){let e={};for(let t of td){let r=t==="maxTtlMs"?L(t,n[t]):n[t];r!==void 0&&(e[t]=typeof r=="object"&&r!==null?{...r}:r)}return e}function mb(n,e){if(n.driftFactor!==e.driftFactor||n.db!==e.db||n.tidelockPrefix!==e.tidelockPrefix)return!1;for(let t=0;t<td.length;t++){let r=td[t];if(r==="tolerate"?n.tolerate?.dataLoss!==e.tolerate?.dataLoss:n[r]!==e[r])return!1}return!0}function _n({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function fb({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function pb({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var Bx=10,nd=class extends ae{},rd=class{#e;#t;#n;#r;#o;#s;#i=[];#a;#c=!1;#d=0;#l=0;#u=0;#m=0;#f;#h;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(od(e,this.#r),this.#s.length===0)return this.#O("",e,t);if(this.#t.isCrossSlot(this.#s))throw Ss([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=_n(this.#r);this.#m=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#y();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.leaveLocalQueue();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#c&&this.#R(Math.min(this.#v(),r)),i.grant.hasRefusal&&this.#D(i),this.#E(i,t)}catch(i){if(!(i instanceof x)||oo(i.verdicts,this.#t.locks.quorum))throw i;let a=await this.#k(i,s,o);if(a===void 0)throw await this.#_(i,e);this.#p(i),s=a}}#p(e){this.#f=e.isContention?void 0:this.#f??this.#n.monotonicMs(),this.#f!==void 0&&this.#t.locks.outage.warnIfLong(this.#f,e.verdicts,()=>e)}async#y(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#h=void 0,this.#m=this.#n.monotonicMs();return}throw this.onRefusal(e),this.#t.createOutageError(this.#s,e)}async#k(e,t,r){if(this.#b)return;if(this.#S(e.verdicts))return await this.#h?.untilNextAttempt(e.verdicts),this.#m=this.#n.monotonicMs(),r;let o=_n(this.#r);if(e.isContention){let s=Math.max(this.#m,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>Jn&&this.#d<=o?s:t===0?void 0:0}if(this.#g(e.verdicts)&&this.#u++<Bx&&(this.#h=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#m=this.#n.monotonicMs(),r;if(!(this.#d>o||++this.#l>o))return t===0&&await this.#w(),0}#g(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&g(this.#t,r+t("granted","released"))}get#b(){return oe(this.#t.locks.context)}async#w(){this.#b||await A(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#_(e,t){this.#R(_n(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=Vu(e.verdicts,this.#t.locks.context);return Ss(this.#i,e,r)}#S(e){let{context:t}=this.#t.locks;return it(e,t.quorum)===0?!1:(this.#h??=new Zc(this.#t.locks,_n(this.#r)+1,e),this.#h.covers(e))}get meanDelayMs(){return pb(this.#r)}delayMs(){return fb(this.#r,this.#n.random())}createKind(e,t){return new ed(e,this,t)}onRefusal(e){if(this.#c=this.#S(e),this.#c){this.#m=this.#n.monotonicMs();return}this.#g(e)||this.#d++,this.#a=this.#A(e),this.#R(Math.min(this.#v(),_n(this.#r)))}#v(){let e=Math.floor((this.#n.monotonicMs()-this.#m)/this.meanDelayMs);return this.#a===void 0?e:e+1}#R(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#a??this.#C();for(;this.#i.length<e;)this.#i.push(t)}#C(){let e=this.#t.locks.instances.map(t=>({instance:t,kind:"lost"}));return Ts(this.#t,e,this.#s.length)}async extend(e,t){od(t,this.#r);let r=this.#T(e);for(let o=_n(this.#r);;){if(e.expiration<this.#n.nowMs())throw _s(r?.lossRecord?.loss);try{let s=this.#P(e,r,t);Bt(this.#t.locks.context);let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof x||s instanceof q))throw s;if(this.#N(s.verdicts),this.#g(s.verdicts)||o--,s instanceof q||o<0||this.#b)throw this.#I(s);await this.#w()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#T(e),s=o!==void 0&&!o.isReleased,i=s?o.holder.deadline.expiresAtMs:e.expiration,{context:a}=this.#t.locks,[c,d]=[s&&o.trustedMs>=1,Zn(a)];e.expiration=0;let l=s?o.release():this.#x(e);Bt(this.#t.locks.context);let m=t.add(l),f;try{f=await l}finally{t.remove(m)}let{wasHeld:p,verdicts:h}=f;if(p)return{attempts:[Promise.resolve(this.#A(h))],start:r};let y=r<i&&(!s||o.lossRecord?.reason==="released"),R=Zn(a)!==d||a.batchers.every(({instance:je})=>je.showsResends?.()),T=s&&c&&R?o.wasFoundLost:this.#L(h);if(y&&!T)return this.#M(e,{start:r,expiration:i},h);this.#N(h);let N=s&&o.lossRecord?.reason!=="released"?o.lossRecord?.loss:o?.takeover,z=i===0?"released":y?"lost":"expired";throw this.#I(N??new q({resources:this.#s,reason:z,atMs:r}))}#L(e){let{instances:t}=this.#t.locks.quorum;return!g(Cn(t),t-e.filter(({kind:r})=>r==="gone").length)}async#M(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+X(s),r),c=_n(this.#r);for(let d=o;;{verdicts:d}=await this.#x(e)){let l=d.map(f=>f.kind==="gone"?{...f,kind:"released"}:f);if(g(i,l.filter(({kind:f})=>f==="released").length))return{attempts:[...this.#i,this.#A(l)].map(p=>Promise.resolve(p)),start:t};if(this.#N(l),this.#n.nowMs()>=a||this.#b||!this.#g(l)&&c--<=0)throw this.#I(new mr(this.#s));await this.#w()}}async#x({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#P(e,t,r){if(t!==void 0)return await Ru(t,r),this.#E(t,e.settings);if(this.#s.length===0)return this.#O(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,fr(e.value).value,r),a=Math.floor(new zr(this.#n,s).expiresAtMs);if(o)return new qe(this.#e,this.#o,e.value,[],a,e.settings);let[c,{quorum:d}]=[this.#s,this.#t.locks];throw i.filter(({kind:l})=>l==="lost").length>=$t(d)?new q({resources:c,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new x({resources:c,reason:"refused",verdicts:i,quorum:d.votes,attempts:1,action:"extend"})}#T(e){let t=e[at]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(fr(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#E(e,t){let r=()=>{let s=Ts(this.#t,e.latestRound.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},o=new Xc(e,r);return new qe(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#O(e,t,r){let o=t-rr(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new qe(this.#e,this.#o,e,[],s,r)}#N(e){let t=this.#A(e);this.#r.retryCount!==-1&&this.#i.push(t)}#D(e){try{this.#A(e.latestRound.verdicts)}catch(t){throw e.release(),t}}#A(e){let t=Ts(this.#t,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof co||this.#e.emit("clientError",r);return t}#I(e){return Ss(this.#i,e)}};function od(n,{maxTtlMs:e}={}){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<Je)throw new Qe(`Duration must be at least ${Je} milliseconds, got ${n}.`,[]);if(n>(e??n))throw new RangeError(`Duration must be at most maxTtlMs, ${e}, got ${n}. Use a shorter duration, and let using() extend the lock.`)}var hb=8,Ux=32,Gx="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",sd=class{#e;#t=new Set;#n="verifying-names";constructor(e){this.#e=e}isNeeded(e){return this.#n==="passed"||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{grant:s,resources:i}=t,a=this.#n==="verifying-names"&&this.#t.size===hb;a&&(this.#n="probing");let c=Array.from({length:a?Ux:0},()=>r.prefix+r.world.randomName(8)),d=hn(s.claim,Math.max(1,t.holder.deadline.keyTtlMs)),m=(await Promise.all([e,...c].map(y=>Ie.runConfirmation(this.#e,{...d,firstKey:y})))).find(({isWon:y})=>!y)?.verdicts;a?this.#n=m===void 0?"passed":"verifying-names":m===void 0&&this.#t.size<hb&&this.#t.add(e);let f=s.verdicts;if(!t.checkHeld())throw await t.release(),new x({resources:i,reason:"too-late",verdicts:f,quorum:o.votes,attempts:1});if(m===void 0)return;let p=m.some(({kind:y},R)=>y==="lost"&&f[R]?.kind==="granted"),{wasHeld:h}=await t.release();throw h&&p?new Qe(Gx,[]):new x({resources:i,reason:"refused",verdicts:m,quorum:o.votes,attempts:1})}};var Kx="tidelock:",$x=.25,Qx=250,jx=60,id=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,tidelockPrefix:a=Kx}=t,c=yc(e),d=ji(e.map(tA));this.clients=e,this.#e=eA(e,d),i===void 0&&Zx(e);let l=i==="client"?void 0:i,m=e.map(f=>l??yb(f));this.locks=new vn(zx(d,m),{prefix:a,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),$x),...Ms(t),...c!==void 0&&{world:c},...r},o,{api:"drop-in",layout:{naming:"plain",database:l},failsFast:!1,keyPrefix:this.#e,scripts:Jx(Wc())}),this.shardCheck=new sd(this.locks.context),this.#n={...Er(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}get votes(){return this.locks.quorum.votes}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:Xs(s),a=e.map(d=>this.#a(d)),c=this.#n;return(c.ttlMs!==t||c.waitMs!==r||c.label!==i)&&(this.#n={...c,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o,asyncContext:this.locks.context.settings.host.captureContext()})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await Dn(r,{request:o,ttlMs:t,select:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return gn(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[c,d]=[new Set,new Map],l=()=>g(o,c.size)||ye(o,d.size),m=()=>{},f={onWake:R=>(m=R,()=>{})},p=(R,T)=>{R.kind==="down"?d.set(T,R.cause):c.add(T),l()&&m()},h=R=>r.map(({instance:T},N)=>{let z=d.get(N);return z!==void 0?Vn(T,{kind:"down",cause:z}):Vn(T,c.has(N)?{kind:"unanswered"}:R)}),y=s.world.monotonicMs();for(let R=0;!l()&&!oe(t);R++){let T=h({kind:"timed-out",afterMs:Math.round(s.world.monotonicMs()-y)});if(this.locks.outage.warnIfLong(y,T,()=>this.createOutageError(e,T)),R%jx===0)for(let N of r)N.send(a,p);await A(s.world,Qx,i.forSignal(void 0),f)}if(!g(o,c.size))return Fa(t,h({kind:"unanswered"}))}createOutageError(e,t){let{context:r}=this.locks,o=sc(t,r,r.batchers.map(({instance:s})=>s));return new x({resources:e,reason:"refused",verdicts:t,quorum:this.votes,attempts:1,advice:o})}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({health:r})=>r.timedOutAtMs??Number.NEGATIVE_INFINITY).sort((r,o)=>o-r)[t.mayBeSilent]}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#c().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=this.#i(e,t),s=(t.includes("@")?ey:hn)(o,r);return Ie.runConfirmation(this.locks.context,s)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=fr(t),c=this.#i(e,i),d=a===void 0?na(c):Q(c,"waiters",o,1);return xc(r,{request:d,resourceCount:e.length,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}viewRebuilt(e){let{context:t}=this.locks,r=[...new Set(e.resources)].sort(),{value:o}=fr(e.value);return{kind:"exclusive",resources:r,value:o,isHeld:()=>e.expiration>=t.settings.world.nowMs(),confirm:()=>qd(t,this.#i(r,o).resources,o)}}#s(e){let t=this.locks.context.settings.world.randomName(16);return na(this.#i(e,t))}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=ke(t,r);if(r===""||r.includes("{")||r.includes("}")){let c=this.#c(),d=c.slotOf(e);c.slotOf(o.tokenCounter)!==d&&(o=ke(`${t}slot:`,`{${c.tagOf(d)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#c(){return this.#r??=new wr(this.locks.context.settings.prefix,this.#e),this.#r}},Yx={next:new WeakMap,quorums:[]};function Gu(n,e,t){if(ct())return new id([...n],e,t??{});let r=Yx;for(let s of n)r=r.next.get(s)??Xx(r,s);for(let s of r.quorums)if(mb(s.settings,e))return s.quorum;let o=new id([...n],e,t??{});return r.quorums.push({settings:{...e,...Ms(e)},quorum:o}),o}function Xx(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function zx(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function Jx(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function yb({options:n}){let{db:e,database:t}=Object(n);return Number(e??t)||0}function Zx(n){let e=n.map(yb).find(t=>t!==0);if(e!==void 0)throw new TypeError(`Your Redis client uses database ${e}, so Redlock needs the setting db. Pass db: 'client' to lock there, as redlock does, or db: 0 if you are replacing @sesamecare-oss/redlock, which locks in database 0`)}function eA(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function tA(n){return"internal_send_command"in n?re(tt(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>Le(n))):n}var nA=5,ad=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[at]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=Rc(void 0,()=>s?.checkTrust());let i=()=>this.#u(_s(s?.lossRecord?.loss));this.#s=s?.upkeep.ensureNotifier().addListener(i),s?.isLong===!0&&s.upkeep.watchSignal().addEventListener("abort",()=>this.#l(s.doubt)),s?.checkHeld()===!1?i():this.#c()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#c(){if(this.#a)return;let e=Math.max(this.#f()-this.#r,nA);this.#i=this.#t.setTimer(()=>{this.#d()},e,{keepsAlive:!0})}async#d(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#f()<=0&&this.#u(Wt(e))}this.#c()}#l(e){e!==void 0&&!this.#a&&this.#m(Hu(e))}#u(e){this.#a||(this.stop(),this.#m(e))}#m(e){this.signal.error??=e,this.#o.abort(e)}#f(){return this.#e.lock.expiration-this.#t.nowMs()}};var oA=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],sA=100,xs=Symbol("releases"),Tn=class extends rA{clients;settings;[xs]=new nd;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=Fu(new Set(e)),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=oA.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=ub(t),Object.assign(this,{servers:[...this.clients]});for(let i of["clients","servers",xs])vs(this,i,{enumerable:!1})}acquire(e,t,r){return typeof r=="function"?this.lock(e,t,r):typeof e=="string"?this.lockWithOptions(e,t,r??{}):cd(this,e,r,o=>o.acquire(L("duration",t),r))}extend(e,t,r){return Es(e)?Uu(this,e,t,r):cd(this,e.resources,r??e.settings,o=>o.extend(e,L("duration",t)))}release(e,t){return Es(e)?this.unlock(e,t):cd(this,e.resources,t??e.settings,r=>r.release(e,this[xs]))}async using(e,t,r,o){let s=L("duration",t);od(s);let i=lo(this.settings,typeof r=="function"?void 0:r),a=o??r;if(typeof a!="function")throw new Error("INVARIANT: routine is not a function.");if(i.automaticExtensionThreshold>s-sA)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let c={lock:await this.acquire(typeof e=="string"?[e]:e,t,i),extensions:0},d=c.lock[at]?.heldLock,l=d?.context.settings.world??new D,m=new ad(c,l,s,i.automaticExtensionThreshold),f;try{f=await a(m.signal,c)}catch(h){throw m.stop(),await c.lock.release().catch(()=>{}),h}let p=d===void 0||d.doubt===void 0&&d.trustedMs>=1;m.stop();try{await c.lock.release()}catch(h){if(!p||!(Object(h).cause instanceof mr))throw h}return f}quit(e){return Cs((async()=>(this[xs].size>0&&await Promise.allSettled(this[xs].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=Jc(cd(this,[e].flat(),r,a=>a.acquire(Number(L("ttl",t)),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:c,value:d,expiration:l,attempts:m}=a,f=lo(this.settings,r).retryCount-m.length,p=new Sn(this,[...c],d,l,m.length,a);return Object.assign(p,{attemptsRemaining:f})};return Cs(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=Es(e)?zc(this,e):e,o=Jc(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return Cs(o.then(()=>{}),t)}[Bu](e){let t=e[at]?.heldLock;return t!==void 0?zs(t):Gu(this.clients,lo(this.settings,e.settings)).viewRebuilt(e)}};function cd(n,e,t,r){try{let o=lo(n.settings,t),s=Gu(n.clients,o);return r(new rd(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:iA,LockError:aA,ResourceLockedError:cA}=Wu;Object.assign(Tn,{default:Tn,Redlock:Tn,Lock:qe,Lock4:Sn,ExecutionError:iA,LockError:aA,ResourceLockedError:cA});export{Tn as DropIn,qe as DropInLock,Yd as LOCK_CHANNELS,q as LockLost,x as LockUnavailable,jd as MemoryFence,Xe as OutcomeUnknown,qu as Redlock,we as StaleToken,BR as betterSqlite3Fence,iv as bunSqlFence,KR as drizzleFence,jR as knexFence,XR as kyselyFence,ev as mysql2Fence,wv as openTelemetry,tv as pgFence,rv as pgliteFence,sv as postgresJsFence,lv as prismaFence,Cn as quorumOf,Ex as redisFence,mv as sequelizeFence,VR as transactionFence,hv as typeormFence};
