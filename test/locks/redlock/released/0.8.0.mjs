/** The locks as they were released in 1edd065e, for tests with clients of several versions: esbuild --bundle --minify of its two lock entry points. */
var bc=Object.defineProperty;var wc=(n,e)=>{for(var t in e)bc(n,t,{get:e[t],enumerable:!0})};function ko(n,e={},t){if(go("instances",n,1,64),e.dataLoss!==void 0&&e.amnesia!==void 0)throw new TypeError("tolerate.amnesia is the former name of tolerate.dataLoss: pass only dataLoss");let r=e.amnesia===void 0?"dataLoss":"amnesia",o=e[r]??0;go(`tolerate.${r}`,o,0,n-1);let s=Math.ceil((n+o+1)/2),i=t??s;if(go("quorum",i,1,n),i<s)throw new RangeError(`a quorum of ${i} of ${n} would let two clients hold the same lock: it must be at least ${s}`);return{instances:n,votes:i,mayBeSilent:n-i,mayForget:2*i-n-1}}function pe(n){return n.instances-n.votes+1}function go(n,e,t,r){if(!Number.isInteger(e)||e<t||e>r)throw new RangeError(`${n} must be a whole number from ${t} to ${r}, got ${e}`)}function g(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function te(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}var Rc={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"has lost its data",unsure:"may have restarted or failed over"};function vt(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${vc[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or has lost its data, and hasn't joined the quorum yet";case"quarantined":return`${Rc[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var vc={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var an=class{clientId;#e;#t=0;constructor(e,t){this.#e=t,this.clientId=e.randomName(12)}nextName(){return`${this.clientId}-${++this.#t}`}next(e){let t=e===this.#e||e===""?"":`~${this.#e}`;return`${this.nextName()}${t}@${e}`}};function Ze(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function bo(n){return Qs(n.slice(Ze(n).length+1))}function Je(n,e){let t=bo(n),[,r]=Ze(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:Qs(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function Hs({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function Qs(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}var v=class n extends Error{static{te(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;holder;constructor(e){let t=wo(e),r=t?void 0:e.verdicts.map(_c).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([Cc(e,t),...a?[Hs(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},P=class n extends Error{static{te(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??Sc[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},Sc={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function wo({reason:n,verdicts:e,quorum:t}){return n==="queued"||n==="behind"?!0:e.some(({kind:r})=>r==="held")&&e.filter(Ec).length>=t}function Ec({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function _c(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function Cc(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let l=o.find(u=>u.kind==="held");if(e&&l!==void 0)return`${a} is taken by another client (${vt(l)})`;let c=o.filter(({kind:u,connectionError:m})=>u!=="unanswered"||m).map(u=>`${u.instance}: ${Mc(u)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${c})`:o.length===1?`could not ${i} ${a} (${c})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${c})`}function Mc(n){let e=n.kind==="unanswered"?"no answer yet":vt(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}var ie=class n extends Error{static{te(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered"),i=o===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${o}`;super(s==="stale"?`the fencing token ${r} is stale for ${t}: ${i}`:`the fencing token ${r} has not entered ${t}: call fence.enter(lock) before the first read`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}};function ye(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let e=n.token;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${String(e)}`)}var Ro=class{#e=new Map;enter(e){ye(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new ie({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){ye(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new ie({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var xc={question:()=>"?",dollar:n=>`$${n}`,at:n=>`@p${n}`},Tc=/^[A-Za-z_][A-Za-z0-9_$]*(\.[A-Za-z_][A-Za-z0-9_$]*)*$/,vo=class{#e;#t;#n;constructor(e,t={}){let{column:r="fence",placeholder:o="question"}=t,s=xc[o];if(typeof e!="function")throw new TypeError("SqlFence needs a function that runs a SQL statement");if(s===void 0)throw new TypeError(`placeholder must be one of question, dollar, at, got ${String(o)}`);this.#e=e,this.#t=St(r),this.#n=s}async enter(e,t){ye(e);let r=new ln(this.#n);r.appendSql(`UPDATE ${St(t.table)} SET ${this.#t} = `).appendParameter(e.token).appendSql(" WHERE "),$s(r,t),r.appendSql(` AND (${this.#t} IS NULL OR ${this.#t} <= `).appendParameter(e.token).appendSql(")"),this.ensure(e,t,await this.#e(r.sql,r.params))}async update(e,t,r){let o=Object.entries(r);if(o.length===0)throw new RangeError("an update needs at least one column");let s=new ln(this.#n);s.appendSql(`UPDATE ${St(t.table)} SET `),o.forEach(([l,d],c)=>{s.appendSql(`${c===0?"":", "}${St(l)} = `).appendParameter(d)}),s.appendSql(" WHERE "),$s(s,t);let{sql:i,params:a}=this.predicate(e,s.params.length+1);this.ensure(e,t,await this.#e(`${s.sql} AND ${i}`,[...s.params,...a]))}predicate(e,t=1){return ye(e),{sql:`${this.#t} = ${this.#n(t)}`,params:[e.token]}}ensure({token:e},t,r){if(typeof r!="number"||Number.isNaN(r))throw new TypeError(`expected the number of matched rows, got ${String(r)}`);if(r>0)return;let o=Object.entries(t.key).map(([i,a])=>`${i} = ${String(a)}`),s=`${t.table} (${o.join(", ")})`;throw new ie({resource:s,token:e,highest:void 0,reason:"stale"})}},ln=class{params=[];sql="";#e;constructor(e){this.#e=e}appendSql(e){return this.sql+=e,this}appendParameter(e){return this.params.push(e),this.sql+=this.#e(this.params.length),this}};function $s(n,{key:e}){let t=Object.entries(e);if(t.length===0)throw new RangeError("a row needs a key: without one, every row would match");t.forEach(([r,o],s)=>{if(o==null)throw new TypeError(`the key column ${r} needs a value: NULL never matches a row`);n.appendSql(`${s===0?"":" AND "}${St(r)} = `).appendParameter(o)})}function St(n){if(typeof n!="string"||!Tc.test(n))throw new TypeError(`${JSON.stringify(n)} is not a valid table or column name`);return n}var So={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release"};var Ys="tidelock",Ac=2,dn=1e3,Oc=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function Lc(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(Ys);return{span:(t,r)=>e.startActiveSpan(`redlock ${t.operation}`,{attributes:{"redlock.resources":t.resources.join(" ")}},o=>Pc(o,t,r)),record:Ic(n.metrics.getMeter(Ys))}}async function Pc(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=g(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:Ac,message:o.message}),r}finally{n.end()}}function Ic(n){let e=(m,f)=>n.createCounter(`redlock.${m}`,{description:f,unit:"{count}"}),t=(m,f)=>n.createHistogram(`redlock.${m}.duration`,{description:f,unit:"s",advice:{explicitBucketBoundaries:[...Oc]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),l=e("releases","Locks released"),d=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),c=t("acquire","Time spent waiting for a lock"),u=t("hold","Time for which a lock was held");return m=>{switch(m.kind){case"round":return r.add(1,{"redlock.outcome":m.outcome});case"grant":return o.add(1),d.add(1),c.record(m.waitedMs/dn,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":m.reason}),c.record(m.waitedMs/dn,{"redlock.outcome":m.reason});case"extension":return i.add(1,{"redlock.outcome":m.outcome});case"loss":return a.add(1,{"redlock.outcome":m.reason}),d.add(-1),u.record(m.heldMs/dn,{"redlock.outcome":m.reason});case"release":return m.hadEnded||(d.add(-1),u.record(m.heldMs/dn,{"redlock.outcome":"released"})),l.add(1,{"redlock.was_held":m.wasHeld})}}}import{hostname as qc}from"node:os";var js=globalThis;function et(){return js.navigator?.userAgent==="Cloudflare-Workers"}function Xs(){return(js.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?qc():"deno"}var zy="",Nc=16;function zs(n){if(n.length>Nc)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function Et(n){return zs(n)?n:Buffer.from(n,"utf8").latin1Slice()}function tt(n){return zs(n)?n:Buffer.from(n,"latin1").utf8Slice()}function Zs(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var Zy=2**29-24;var cn=class n extends Error{static{te(n,"CommandError")}code;constructor(e){super(tt(e.text)),this.name="CommandError",this.code=e.code}};var Vc={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no"};function ne(n){return{syncedRun:()=>un(n),info:async()=>String(await n(["INFO"]))}}async function un(n){try{let[e,t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"])]),r=Eo(t);return Object.entries(Vc).every(([s,i])=>r.get(s)===i)?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function Eo(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}function O(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=R(n);return e===void 0||e===""?Number.NaN:Number(e)}function R(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function Y(n){return g(n)&&n.message.startsWith("NOSCRIPT")}function _t(n){return g(n)&&/\bTRYAGAIN\b|redirections.*\b(ASK|MOVED)\b/.test(n.message)}function mn(n){return g(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function Js(n){return g(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}function nt(n){return e=>e(n)}var Kc="1",Bc="0";function ae({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,l,d,{timeoutMs:c,signal:u})=>(o||e(()=>{r++}),o=!0,n(async m=>{let f=s(),h=m.evaluate(a,l,d,u),y=i===f?void 0:Fc(m),k=await h,L=await Dc(m,c),Xe=await y;if(s()!==f)throw new Error("the connection was lost before the write was known to be on disk");if(!Array.isArray(L)||Number(L[0])<1)throw new Error(`the write was not on disk within ${c} ms`);if(Xe!==void 0)throw Xe;return i=f,k}))}async function Dc({send:n},e){try{return await n(["WAITAOF",Kc,Bc,String(Math.ceil(e))])}catch(t){throw Uc(t)}}async function Fc({send:n}){try{if(Gc(String(await n(["INFO","server"]))))return;let e=Eo(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=g(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function Gc(n){let[e=0,t=0]=_o(n,"valkey")??_o(n,"redis")??[],r=_o(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function _o(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function Uc(n){return!g(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}function Ct(n){return typeof n?.isOnOldMaster=="boolean"}function fn(n){return Ct(Object(n))?n.engine:n}function ei(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused"))):a},o=s=>r(()=>n.send(s));return{name:e,evaluate:(s,i,a)=>n.isImmediate?hn(t,s,i,a):o(ri(s,i,a)),subscribe:async(s,i,a)=>{let l=m=>n.deliver(()=>i(m)),d=ii(n.getCore(),s,l),c=n.on("close",()=>{u(),a?.()}),u=()=>{c(),d()};return u},evaluateOnDisk:ae({withConnection:async s=>r(()=>si(n.getCore(),s)),onLost:s=>n.on("close",s)}),...ne(async s=>n.isImmediate?t.call?.(...s):o(s)),isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}function ti(n,e){let t=n.core;return{name:e,evaluate:(r,o,s)=>hn(n,r,o,s),subscribe:(r,o)=>Promise.resolve(ii(t,r,o)),evaluateOnDisk:ae({withConnection:r=>si(t,r),onLost:()=>{}}),...ne(async r=>n.call?.(...r))}}function hn(n,{sha1:e,source:t},r,o){try{return n.evalsha(e,r,o)}catch(s){if(!Y(s))throw s;return n.eval(t,r,o)}}function ni(n,e){return n.whenResponsive?.()?.then(e)??e()}function ri({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var oi={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function si(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...oi,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,l)=>[t,r]=[a,l]),i=async a=>{let l=a.map(Et),d=n.executor.execute(o,n.commands.find(l[0]),l),c=n.logSync.beforeReplies?.();return Co(c??d??await s())};try{return await e({send:i,evaluate:(a,l,d)=>i(ri(a,l,d))})}finally{n.clients.close(o)}}function Co(n){if(typeof n=="string")return tt(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(Co);if(n.kind==="error")throw new cn(n);return n.kind==="map"?Co(n.flat):n.kind==="status"||n.kind==="verbatim"?tt(n.text):n}var Wc=2;function ii(n,e,t){let r=n.clients.open({...oi,push:o=>{let s=Hc(o)?o.items[Wc]:void 0;typeof s=="string"&&t(tt(s))}});return n.pubsub.subscribe(r,Et(e)),()=>n.clients.close(r)}function Hc(n){return typeof n=="object"&&n!==null&&"items"in n}import*as ai from"node:crypto";import*as Mt from"node:timers";var{process:Mo}=globalThis;function be(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var Qc=be(Date,"Date"),xo=be(Mt.setTimeout,"setTimeout"),li=be(Mt.clearTimeout,"clearTimeout"),pn=be(Mt.setImmediate,"setImmediate"),di=be(Mo.nextTick,"nextTick"),xt=be(queueMicrotask,"queueMicrotask"),{steadyClock:ci}=xo;ci?.enter(globalThis);var To=ci?.dateNow??Qc.now;var ui=be(Mo.hrtime,"hrtime");var gg=be(Mt.setInterval,"setInterval"),kg=2**31-1;import{errorMonitor as $c}from"node:events";var Tt=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};var Yc=["close","reconnecting","-node","node-reconnecting","client-error"],jc=["ready","+node","refresh","node-ready","topology-change"],Xc=["end","disconnect"],zc=5e3,Ao=class{lastError;serverProbe;masterConnection;reconnectListeners=new Tt;endListeners=new Tt;lastSeenRestartRecords=new Map;#e=Number.NEGATIVE_INFINITY;#t=!1;#n;#r;lastDisconnectAtMs=e=>(this.#n=e,this.#r);noteDisconnect(){this.#r=this.#n?.monotonicMs()}tryStartReplicaReconnect(e){return Math.abs(e-this.#e)<zc?!1:(this.#e=e,!0)}allowReplicaReconnect(){this.#e=Number.NEGATIVE_INFINITY}listenTo(e){e.on($c,t=>{this.lastError=g(t)?fi(t):new Error(String(t))}),e.on("close",()=>{let{errored:t}=e.stream??{};g(t)&&(this.lastError=fi(t))}),e.on("ready",()=>{this.lastError=void 0});for(let t of Xc)e.on(t,()=>this.endListeners.callAll());for(let t of Yc)e.on(t,()=>{this.#t||this.noteDisconnect(),this.#t=!0});for(let t of jc)e.on(t,()=>this.#o())}#o(){this.#t&&(this.#t=!1,this.reconnectListeners.callAll())}},mi=new WeakMap;function I(n){let e=mi.get(n);return e!==void 0||(e=new Ao,typeof n.on=="function"&&e.listenTo(n),mi.set(n,e)),e}function fi(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&g(t)?t:n}async function j(n,{sha1:e,source:t},r,o){let s=[String(r.length),...r,...o];try{return await n(["EVALSHA",e,...s])}catch(i){if(!Y(i))throw i;return n(["EVAL",t,...s])}}var Zc=1024,rt=class{#e=new Set;evaluate({sha1:e},t,r){return this.#e.has(e)?r():(this.#e.size>=Zc&&this.#e.clear(),t().then(o=>(this.#e.add(e),o)))}};var Jc=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,eu={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"},Oo=new WeakMap;function At(n){return"onconnect"in Object(n)&&"send"in Object(n)}function ot(n){return([e="",...t])=>n.send(e,t)}function Ne(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function yn(n){return"invokeScriptWithRoute"in n}function st(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw g(r)&&(r.message=r.message.replace(Jc,(o,s="",i=s.toUpperCase())=>`${eu[s]??i} `)),r})}function Lo(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(Lo)):n}function it(n,e,[t,r]){let o=st(n),s=Oo.get(n)??new rt;return Oo.set(n,s),s.evaluate(e,()=>o(["EVAL",e.source,String(t.length),...t,...r]),()=>j(o,e,t,r))}function hi(n){Oo.delete(n)}var gn=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var tu=2**31-1,Po=class{#e;constructor(e){this.#e=e}cancel(){li(this.#e)}},le=class{#e=new gn(To,()=>this.monotonicMs());nowMs(){return To()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){let e=ui();return e[0]*1e3+e[1]/1e6}random(){return Math.random()}randomName(e){return ai.randomBytes(e).toString("hex")}setTimer(e,t,r){let o=xo(e,Math.min(Math.max(t,0),tu));return r?.keepsAlive!==!0&&o.unref(),new Po(o)}defer(e){pn(e)}};var nu=100,ru=2e3,pi=new WeakMap;function de(n,e){let t=pi.get(n)??new Io(e);pi.set(n,t);let r={};return{subscribe:(o,s,i=()=>{},a=new le)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),close:()=>t.close(r)}}var Io=class{#e;#t=new Map;#n=new Map;constructor(e){this.#e=e}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await this.#e.resolveChannelName(e),a=this.#e.serverOfChannel(i),l=this.#t.get(a)??this.#r(a,i,s);return new Promise((d,c)=>{let m={owner:t,onMessage:r,onLost:k=>c(yi(k))},f=su(l,i,m),h=()=>{let{listeners:k}=f;k.delete(m)&&k.size===0&&gi(l,i,f)},y=()=>{l.hasWorked=!0,this.#n.delete(a),m.onLost=()=>o(),d(h)};f.whenSubscribed.then(y,c)})}close(e){for(let t of[...this.#t.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i);s.size===0&&gi(t,r,o)}t.channels.size===0&&t.close()}}#r(e,t,r){let o=this.#n.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=m=>{if(!i.signal.aborted){this.#t.delete(e),i.abort();for(let{listeners:f}of s.values())ou(f,m)}},l=m=>{if(!i.signal.aborted&&this.#t.get(e)?.hasWorked!==!0){let f=Math.min(o===void 0?nu:2*o.backoffMs,ru);this.#n.set(e,{error:yi(m),atMs:r.monotonicMs(),backoffMs:f})}a(m)},d=(m,f)=>{for(let h of s.get(m)?.listeners??[])h.onMessage(f)},c=this.#e.open(t,{signal:i.signal,onMessage:d,onLost:l}),u={channels:s,pendingUnsubscribes:new Map,whenOpen:c,hasWorked:!1,close:a};return i.signal.aborted||this.#t.set(e,u),c.catch(l),u}};function yi(n){return n instanceof Error?n:new Error("the connection was lost")}function ou(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function su(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>ki(n,e,i)),i}function gi(n,e,t){if(!ki(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function ki({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function ge(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function Ve(n){let e;return async t=>{if(e===void 0){let r=R(await n("return KEYS[1]",t))??t;e=r.slice(0,r.length-t.length)}return e+t}}function kn(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var qo="the connection was lost",bi=new WeakMap;function wi(n,e){let t=bi.get(n)??new No(n);bi.set(n,t);let{subscribe:r,close:o}=de(n,au(n)),s=!1,i=l=>(s||t.userCount++,s=!0,t.send(l)),a=(l,d,c)=>j(i,l,d,c);return{name:e,evaluate:a,evaluateOnDisk:ae({withConnection:nt({evaluate:a,send:i}),onLost:l=>t.lossListeners.push(l)}),...ne(i),subscribe:r,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,o()),leaveReplica:l=>{I(n).tryStartReplicaReconnect(l)&&t.discard()}}}var No=class{userCount=0;lossListeners=[];#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,iu(e,()=>{this.#r=!0,this.close(),I(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#s?.connected===!1&&(this.discard(),I(this.#e).lastError=new Error(qo));let t=await this.#l();if(t!==this.#s)throw new Error(qo);return new Promise((r,o)=>{this.#t.add(o),ot(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,I(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(qo));this.#t.clear(),e.close()}}#l(){return this.#o??=this.#a(),this.#o}async#a(){let e=I(this.#e);this.#i=new AbortController;let t=await Ri(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#l().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function iu(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function Ri(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>pn(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function au(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await Ri(n,t,()=>r());return ge(t,()=>s.unsubscribe()),ge(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}import{createHash as lu}from"node:crypto";var du="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",cu=1024,vi=new WeakMap;function Si(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=yn(n),s=o||t.length>1?void 0:t[0],i=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,evaluate:async(a,l,d)=>{let c=i.get(a)??uu(a);i.set(a,c);let[u,m=null]=await it(n,c,[l,d]);return fu(n,u||await mu(n,l[0])),m},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&ne(a=>st(n)(a).then(Lo))}}function uu({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${du} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:lu("sha1").update(t).digest("hex")}}async function mu(n,e){let r=await st(n,yn(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function fu(n,e){let t=vi.get(n)??new Set;if(vi.set(n,t),t.has(e))return;let r=t.size===0;(!yn(n)||t.size>=cu)&&t.clear(),t.add(e),!r&&(hi(n),I(n).reconnectListeners.callAll())}var hu=[["INFO","server"],["CONFIG","GET","appendfsync"],["PING"]],Vo=new WeakMap;function bn(n,e,t){return async r=>{let o=Vo.get(n)??pu(t);return Vo.set(n,o),await o.catch(s=>{throw Vo.delete(n),s}),e(r)}}async function pu(n){let e=new AbortController,t=AbortSignal.timeout(1e4);t.addEventListener("abort",()=>e.abort());try{let r=await yu(n,e.signal);if(await Promise.allSettled(hu.map(o=>r?.send(o))),t.throwIfAborted(),r?.isOpen()===!1)throw new Error("the server closes the connection when it receives INFO or CONFIG, as a proxy such as twemproxy does")}finally{e.abort()}}async function yu(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}function Rn(n){if(!("sendCommand"in n)||!("evalsha"in n)||typeof n.evalsha!="function")return;let e={},r=Object.create(n,{sendCommand:{value:s=>{e=s}}});try{Promise.resolve(n.evalsha.call(r,"",0)).catch(()=>{})}catch{return}let o=e.constructor;return typeof o?.prototype?.toWritable=="function"?o:void 0}function Mi(n){n.args=Ti,n.text!==void 0&&(n.text="")}var wn="evalsha",gu=Ko(wn.length)+wn,xi={replyEncoding:"utf8"},Ti=[],Ei=new WeakMap;function Ai(n,e){if(e){let r={...xi,keyPrefix:e};return(o,s,i)=>new n(wn,[o,String(s.length),...s,...i],r)}let t=Ei.get(n);return t===void 0&&(t=ku(n),Ei.set(n,t)),t}function ku(n){class e extends n{constructor({commandArgs:s,resp:i}){super(wn,Ti,xi),this.args=s,this.text=i}toWritable(){return this.text}}let t,r;return(o,s,i)=>((t===void 0||t.scriptArgs!==i||t.keys!==s||t.sha1!==o)&&([t,r]=[r?.scriptArgs===i&&r.keys===s&&r.sha1===o?r:bu(o,s,i),t]),new e(t))}function bu(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let s=0;s<e.length;s++)r[2+s]=e[s];for(let s=0;s<t.length;s++)r[2+e.length+s]=t[s];let o=Ci(r,!1);return Buffer.byteLength(o)>o.length&&(o=Ci(r,!0)),{sha1:n,keys:e,scriptArgs:t,commandArgs:r,resp:o}}var _i=Array.from({length:256},(n,e)=>Ko(e));function Ko(n){return`\r
$${n}\r
`}function Ci(n,e){let t=new Array(2*n.length+2);t[0]=`*${n.length+1}${gu}`;for(let r=0;r<n.length;r++){let o=n[r],s=e?Buffer.byteLength(o):o.length;t[2*r+1]=s<_i.length?_i[s]:Ko(s),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}var wu=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function vn(n){let e=Bo(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^wu[t>>8^e.charCodeAt(r)];return t&16383}function Bo(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}function ce(n){return vn(Et(n))}var Ru={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},Oi="";function Li(n){return{resolveChannelName:async e=>(n.options?.keyPrefix??"")+e,serverOfChannel:()=>Oi,open:(e,t)=>(n.options?.failoverDetector===!0&&vu(n,t),qi(n,t,!1))}}function vu(n,{signal:e,onLost:t}){let r=()=>t();n.on("close",r),ge(e,()=>n.off("close",r))}function Pi(n){let e=t=>n.slots?.[ce(t)]?.[0]??Oi;return{resolveChannelName:Ve((t,r)=>n.eval(t,1,r)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return qi(i,r,!0)}}}async function Do(n,e){let t=Ii(n,e);return t.on("error",()=>{}),await t.connect(),{send:r=>t.call(...r),isOpen:()=>t.status!=="end"}}function Ii(n,e){let t=n.duplicate(Ru);return ge(e,()=>{t.status!=="end"&&t.disconnect()}),t}async function qi(n,{signal:e,onLost:t,onMessage:r},o){let s=Ii(n,e);for(let d of["error","close","end","moved"])s.on(d,t);for(let d of["message","smessage"])s.on(d,r);await s.connect();let i={subscribe:d=>s.subscribe(d),unsubscribe:d=>s.unsubscribe(d)},{ssubscribe:a,sunsubscribe:l}=s;return!o||!Su(s)||!a||!l?i:kn(i,{subscribe:d=>a.call(s,d),unsubscribe:d=>l.call(s,d)})}function Su(n){return Rn(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}import{subscribe as Eu}from"node:diagnostics_channel";function Ni(n){let e=0,t,r=()=>{t={stream:n.stream}};return()=>(t===void 0?n.on("connect",r):n.status==="ready"&&n.stream!==t.stream&&e++,r(),e)}var Sn={count:0,isSubscribed:!1};function Fo(){return Sn.isSubscribed||Eu("node-redis:connection:handoff",()=>Sn.count++),Sn.isSubscribed=!0,Sn.count}function En(n,e){let{state:t,isReconnecting:r}=e;return{isReconnecting:r,lastFailedProbeAtMs:()=>t.serverProbe?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:o=>{t.serverProbe??=new Go(n,e),t.serverProbe.runIfDue(o)}}}var Go=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;constructor(e,t){this.#e=t,e.on("ready",()=>this.onClientReady())}onClientReady(){this.#r=!1}async runIfDue(e){let t=e.monotonicMs(),r=this.#r?5e3:95;if(this.#t||Math.abs(t-this.#n)<r)return;this.#t=!0,this.#n=t;let o=await _u(this.#e.open,e);this.#t=!1,this.#r=o&&this.#e.isReconnecting(),o||(this.lastFailedAtMs=t),this.#r&&(this.#e.state.lastError=void 0,this.#e.reconnectNow?.())}};async function _u(n,e){let t=new AbortController,r=e.setTimer(()=>t.abort(),2e3);try{return await(await n(t.signal)).send(["PING"]),!0}catch{return!1}finally{r.cancel(),t.abort()}}function Vi({offlineQueue:n}){let e=n;return[e?.peekBack,e?.shift,e?.push].every(r=>typeof r=="function")&&typeof e?.length=="number"?e:void 0}function Ki(n){let e=n?.command;return typeof e?.reject=="function"?e:void 0}var Cu=["connecting","connect","close"];function Uo({status:n,manuallyClosing:e}){return n==="end"?!0:e===!0&&(n==="reconnecting"||n==="disconnecting")}function Bi(n,e,t){return En(n,{isReconnecting:()=>n.status!=="ready"&&Mu(n,e),state:e,open:t,reconnectNow:()=>xu(n)})}function Mu(n,{lastError:e}){return n.status==="reconnecting"?!Uo(n):Cu.includes(n.status)&&e!==void 0}function xu(n){n.status!=="reconnecting"||!Tu(n.reconnectTimeout)||(clearTimeout(n.reconnectTimeout),n.reconnectTimeout=null,n.connect().catch(()=>{}))}function Tu(n){return typeof n=="number"||typeof n?.unref=="function"}var Ot=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=this.#r(),o=e(...t);return this.#r()>r&&this.#o(),o}}withdraw(e){let t=Vi(this.#e);if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=Ki(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){return this.#e.offlineQueue?.length??0}#o(){let e=Ki(Vi(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var Au={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null},Cn=class{current;#e=new WeakSet;#t=0;#n=new Set;#r;#o;#s;#i=!1;constructor(e,t){this.#r=e,this.#o=t}addUser(e){this.#e.has(e)||this.#t++,this.#e.add(e)}removeUser(e){this.#e.delete(e)&&--this.#t===0&&this.#a()}track(e){return new Promise((t,r)=>{this.#n.add(r),Promise.resolve(e).then(t,r).then(()=>this.#n.delete(r))})}open(e){let t=this.#r,r=t.condition?.select;if(t.status!=="ready"||typeof r!="number"||!this.#o.tryStartReplicaReconnect(e))return;if(!this.#i)for(let s of["close","select"])t.on(s,()=>this.#a());this.#i=!0,_n(this.#s);let o=t.duplicate({...Au,db:r});this.#s=o,this.#l(o),o.connect().catch(()=>{})}#l(e){let t=!1;e.on("error",()=>{}),e.on("ready",()=>{t=!0,e===this.current?this.#o.reconnectListeners.callAll():e!==this.#s?_n(e):(this.#s=void 0,this.#d(e))}),e.on("close",()=>{t&&e===this.current&&this.#o.noteDisconnect(),t=!1}),e.on("end",()=>e===this.current&&this.#a())}#a(){_n(this.#s),this.#s=void 0,this.#e=new WeakSet,this.#t=0,this.current!==void 0&&(this.#o.allowReplicaReconnect(),this.#d(void 0))}#d(e){if(this.current?.status!=="ready")for(let t of this.#n)t(new Error("the connection to the master was closed"));this.#n.clear(),_n(this.current),this.current=e,this.#r.status==="ready"&&(this.#o.noteDisconnect(),this.#o.reconnectListeners.callAll())}};function _n(n){n?.status!=="end"&&n?.disconnect()}function Wo(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}function Fi(n,e){Wo(n,e,"locks");let t=Qi(n)??e;if(!Vu(n))return{name:t,evaluate:Wi(n,Ui(n))};let r={name:t,maxQueueMs:()=>Pu(n.options),isClosed:()=>Uo(n)};return n.isCluster!==!0?{...r,isCluster:!1,...Ou(n)}:{...r,isCluster:!0,...Gi(n,new Ot(n)),...de(n,Pi(n))}}function Gi(n,e){return{evaluate:e.track(Wi(n,Ui(n))),withdrawRequests:t=>e.withdraw(t)}}function Di(n){let e=new Ot(n),t=Gi(n,e),r=e.track(s=>Lu(n,s)),o=I(n);return{client:n,...t,...Iu(n,t.evaluate,r),...Bi(n,o,s=>Do(n,s)),connectionError:()=>o.lastError}}function Ou(n){let e=I(n);e.masterConnection??=new Cn(n,e);let t=e.masterConnection,r=Di(n),{subscribe:o,close:s}=de(n,Li(n)),[i,a]=[r,!1],l=()=>t.current===void 0?r:(a||t.addUser(r),i.client!==t.current&&(i=Di(t.current)),i);return{evaluate:(d,c,u,m)=>{let f=l().evaluate(d,c,u,m);return t.current===void 0?f:t.track(f)},evaluateOnDisk:(...d)=>l().evaluateOnDisk(...d),syncedRun:()=>l().syncedRun(),info:()=>l().info(),connectionError:()=>l().connectionError(),isReconnecting:()=>l().isReconnecting(),probeServer:d=>l().probeServer(d),lastFailedProbeAtMs:()=>l().lastFailedProbeAtMs(),subscribe:o,close:s,leaveReplica:d=>{a||(t.addUser(r),t.open(d))},withdrawRequests:d=>{a=!0,r.withdrawRequests(d),t.removeUser(r)}}}async function Lu(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function Pu(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function Iu(n,e,t){let r=bn(n,t,o=>Do(n,o));return{evaluateOnDisk:ae({withConnection:nt({evaluate:e,send:r}),onLost:o=>n.on("close",o),countHandoffs:Ni(n)}),...ne(r)}}function Ui(n){let{options:e}=n,t=({source:i},a,l,d)=>{if(!Y(d))throw d;return n.eval(i,a.length,...a,...l)},r=Nu(e)?void 0:Rn(n);if(r===void 0)return async(i,a,l)=>{try{return await qu(n.evalsha(i.sha1,a.length,...a,...l))}catch(d){return t(i,a,l,d)}};let o=Ai(r,e?.keyPrefix),s=n;return(i,a,l)=>{let d=o(i.sha1,a,l);return s.sendCommand(d).then(c=>(Mi(d),c),c=>t(i,a,l,c))}}function Wi(n,e){let t=new rt;return(r,o,s,i)=>r.startsWithEval===void 0?e(r,o,s,i):t.evaluate(r,async()=>n.eval(r.source,o.length,...o,...s),()=>e(r,o,s,i))}function qu(n){if(n===void 0)throw new TypeError("evalsha() returned undefined: locks require a client that returns promises");return n}function Nu({enableAutoPipelining:n,showFriendlyErrorStack:e}={}){return n===!0||e===!0}function Vu(n){return"duplicate"in n&&typeof n.duplicate=="function"&&"on"in n}var Ku="mymaster";function Hi(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${Qi(n)} (${t.sort().join(", ")})`}function Qi(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:l}=e;if(typeof l!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??Ku}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}var Bu={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},Du=new Error("the client must not renew a lost subscription"),Mn="";function $i(n,e){return{resolveChannelName:e,serverOfChannel:()=>Mn,open:(t,r)=>An(Tn(n,r.signal),r,!1)}}function Yi(n,e){return{resolveChannelName:e,serverOfChannel:()=>Mn,open:async(t,r)=>{let o=await n.execute(s=>s);return An(Tn(o,r.signal),r,!1)}}}function ji(n,e){let t=r=>n.getSlotMaster(ce(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??Mn},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return An(Tn(i,o.signal),o,!0)}}}function Xi(n,e){return{resolveChannelName:e,serverOfChannel:()=>Mn,open:async(t,r)=>{let o=n.duplicate({masterPoolSize:1,replicaPoolSize:0,reserveClient:!1});Fu(o,r.signal);let s=await An(o,r,!1);return o.on("topology-change",r.onLost),o.on("client-error",r.onLost),s}}}async function xn(n,e){let t=Tn(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function Tn(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&Ho(o).catch(()=>{}),Du),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...Bu,socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return ge(e,()=>s.then(()=>Ho(o))),o}function Fu(n,e){ge(e,()=>Promise.resolve().then(()=>Ho(n)))}async function An(n,{onLost:e,onMessage:t},r){for(let l of["error","end","sharded-channel-moved"])n.on(l,e);await n.connect();let o=(l,d)=>t(d,l),s={subscribe:l=>n.subscribe(l,o),unsubscribe:l=>n.unsubscribe(l)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:kn(s,{subscribe:l=>i.call(n,l,o),unsubscribe:l=>a.call(n,l)})}async function Ho(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}function Qo(n,e,t){return En(n,{state:e,isReconnecting:()=>e.lastError!==void 0&&n.isOpen===!0&&n.isReady!==!0,open:t})}var zi=new WeakMap,On=class{#e;#t;constructor(e){let{_self:t}=e,r=typeof t=="object"&&t!==null?t:e;this.#e=zi.get(r)??{unanswered:new Set,withdrawn:new Set},zi.set(r,this.#e)}send(e,t){let r=new AbortController,o=t(Gu(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&Zi(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await Zi(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function Zi(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function Gu(n,e){let{withCommandOptions:t,_commandOptions:r,commandOptions:o}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...o,...r})}var Ji=6379,Uu=5e3;function ea(n,e){if(Zu(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new On(n),r=Hu(n,e,t),o=Wu(n);return{...r,evaluate:(s,i,a,l)=>(o(),r.evaluate(s,i,a,l)),maxQueueMs:()=>Qu(n),isClosed:o,withdrawRequests:(s,i)=>t.withdraw(i)}}function Wu(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function Hu(n,e,t){return sa(n)?zu(n,e,t):we(n,"getMasterNode")?Xu(n,e,t):we(n,"execute")?ju(n,e,t):we(n,"duplicate")?$u(n,e,t):{name:e,evaluate:Re(n)}}function Qu(n){let e=n.options??n._options;if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=(n._commandOptions??n.commandOptions)?.timeout;return(t===Uu?e?.commandOptions?.timeout:t)||void 0}function $u(n,e,t){let r=Pn(n)?Yu(n,t):In(n,t);return{name:Ju(n)??e,evaluate:Re(r),evaluateOnDisk:oa(n,r),...ne(Ln(n,r)),...Qo(n,I(n),o=>xn(n,o)),...de(n,$i(n,Ve(qn(r))))}}function In(n,e){let t=n;return{evalSha:(r,o)=>e.send(t,s=>s.evalSha(r,o)),eval:(r,o)=>e.send(t,s=>s.eval(r,o)),sendCommand:r=>e.send(t,o=>o.sendCommand(r))}}function Yu(n,e){let t=()=>n.isReady??I(n).lastError===void 0,r=s=>e.sendOnVersion4(t,i=>na(n).sendCommand(s,i)),o=s=>(i,{keys:a,arguments:l})=>r([s,i,String(a.length),...a,...l]);return{sendCommand:r,eval:o("EVAL"),evalSha:o("EVALSHA")}}function ju(n,e,t){let r=new WeakMap,o=Re(In(n,t));return{name:e,evaluate:async(s,i,a)=>{let l=await o(s,i,a),d=I(n);return d.lastError=void 0,d.serverProbe?.onClientReady(),l},...Qo(n,I(n),async s=>xn(await n.execute(i=>i),s)),evaluateOnDisk:(...s)=>n.execute(i=>{let a=r.get(i)??oa(i);return r.set(i,a),a(...s)}),syncedRun:()=>n.execute(s=>un(Ln(s))),info:async()=>String(await n.execute(s=>Ln(s)(["INFO"]))),...de(n,Yi(n,Ve(qn(n))))}}function Xu(n,e,t){return{name:e,evaluate:Re(In(n,t)),evaluateOnDisk:ae({withConnection:r=>n.use(o=>r({evaluate:Re(o),send:s=>o.sendCommand(!1,[...s])})),onLost:r=>{for(let o of["client-error","topology-change"])n.on(o,r)},countHandoffs:Fo}),syncedRun:()=>n.use(r=>un(o=>r.sendCommand(!1,[...o]))),...de(n,Xi(n,Ve(qn(n))))}}function zu(n,e,t){let r=Pn(n)?async o=>o:Ve(qn(n));return{name:e,isCluster:!0,evaluate:Pn(n)?ra(n):Re(In(n,t)),...de(n,ji(n,r))}}function ta(n){return sa(n)&&Pn(n)?ra(n):Re(na(n))}function na(n){return n.options?.legacyMode===!0?n.v4??n:n}function Re(n){return async({sha1:e,source:t},r,o)=>{let s={keys:[...r],arguments:[...o]};try{return await n.evalSha(e,s)}catch(i){if(!Y(i))throw i;return n.eval(t,s)}}}function ra(n){return(e,t,r)=>j(o=>n.sendCommand(t[0],!1,[...o]),e,t,r)}function oa(n,e=n){return ae({withConnection:nt({evaluate:Re(e),send:Ln(n,e)}),onLost:t=>{for(let r of["reconnecting","end"])n.on(r,t)},countHandoffs:Fo})}function Ln(n,e=n){return bn(n,async r=>e.sendCommand([...r]),r=>xn(n,r))}function qn(n){return(e,t)=>n.eval(e,{keys:[t],arguments:[]})}function sa(n){return we(n,"getSlotMaster")}function Pn(n){return!we(n,"withTypeMapping")}function Zu(n){return we(n,"EVALSHA")&&!we(n,"on")&&!we(n,"withCommandOptions")}function we(n,e){return typeof n[e]=="function"}function Ju({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||Ji}`}return`${e?.host??"localhost"}:${e?.port??Ji}`}var ia=/, command was: \[.*$/s;function Nn(n){return typeof n?.client?.request=="function"}function aa(n,e){let{baseUrl:t=""}=la(n);return{name:URL.canParse(t)?new URL(t).host:e,evaluate:(r,o,s)=>$o(n,r,[o,s]),lastSeenRestartRecords:new Map}}function $o(n,e,[t,r]){return j(o=>em(n,o),e,t,r)}async function em(n,e){let{result:t,error:r}=await la(n).request({body:e}).catch(o=>{if(!ia.test(o.message))throw o;return{result:void 0,error:o.message.replace(ia,"")}});if(r!==void 0)throw new Error(r);return t}function la(n){return n.client}function Yo(n,e){if(typeof n=="function")return{name:e,evaluate:n};if(Ke(n,"evaluate"))return n;if(Ct(n))return Vn(n,ei(n,e));if(Ke(n,"ioredis")){let t=n.connect?.();return t?Yo(t,e):ti(n,e)}if(Nn(n))return aa(n,e);if(At(n))return Vn(n,wi(n,e));if(Ne(n))return Vn(n,Si(n,e));if(Ke(n,"evalSha")&&Ke(n,"eval"))return ca(n,ea(n,e));if(Ke(n,"evalsha")&&Ke(n,"eval"))return ca(n,Fi(n,e));throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function ua(n,e){if(At(n))return{name:e,evaluate:(r,o,s)=>j(ot(n),r,o,s)};let t=Yo(n,e);return Ne(n)?{...t,evaluate:(r,o,s)=>it(n,r,[o,s])}:t}function Kn(n){let e=n.map((t,r)=>{let o=Yo(t,`instance-${r+1}`);return tm(t)?{name:o.name,evaluate:nm()}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:Hi(n[r]);return s===void 0?t:{...t,name:s}})}var da="ioredis-mock can't run the Lua scripts of the locks. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))";function tm(n){return"shaScripts"in n&&"customCommands"in n}function nm(){let n=!1;return()=>{throw n||process.emitWarning(da,{type:"TidelockWarning",code:"TIDELOCK_MOCK"}),n=!0,new Error(da)}}function ca(n,e){return Ke(n,"on")?Vn(n,e):e}function Vn(n,e){let t=I(n);return e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:t.lastSeenRestartRecords,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:r=>t.reconnectListeners.add(r),onClosed:r=>t.endListeners.add(r)}}function Ke(n,e){return typeof n?.[e]=="function"}var rm=Symbol.for("tidelock.world");function Bn(n){let e=n.map(a=>Object(a)[rm]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let l=om(a);l===void 0?r=!0:t.add(l)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new le;return new jo([...t],i,r)}function ma(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${String(n)}`)}var jo=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function om(n){let{core:e}=Object(fn(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{createHash as Rm}from"node:crypto";var fa=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
-- KEYS[1..]      the mark of each resource that the lock covers: the largest token it has been shown
-- ARGV[1]        the token
-- ARGV[2]        how long an unused mark is kept, ms; 0 keeps it for ever
-- Returns        entered, or stale n highest: the n-th resource has been shown a larger token, highest
-- By hand        redis-cli --eval enter.lua fence:{orders} , 42 0
-- Atomic because either all marks change or none: two holders that each entered half of them would both be rejected.
local token, idle_ms = tonumber(ARGV[1]), tonumber(ARGV[2])
for i = 1, #KEYS do
  local mark = tonumber(redis.call('GET', KEYS[i]))
  if mark and mark > token then
    return { 'stale', i, string.format('%.0f', mark) }
  end
end
for i = 1, #KEYS do
  if idle_ms > 0 then
    redis.call('SET', KEYS[i], ARGV[1], 'PX', idle_ms)
  else
    redis.call('SET', KEYS[i], ARGV[1])
  end
end
return { 'entered' }
`;var im="--[[tidelock fence]] ",am=" --[[end of fence]] ",lm=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,dm=n=>lm.exec(n)?.[0].length??0;function ha(n,e){let t=dm(n);return n.slice(0,t)+im+e+am+n.slice(t)}function pa({keys:n,args:e},t,r){return{keys:[...t,...n],args:[String(t.length),String(r),...e]}}var[cm,um]=[36,43],ya="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine";function ga(n){if(n==null)throw new TypeError(ya);if(Ne(n))return mm(n);let e=n;if(e.ioredis!==void 0&&e.callBuffer!==void 0)return hm(n,e.callBuffer.bind(n));if(e.withTypeMapping!==void 0)return e.withTypeMapping({[cm]:Buffer,[um]:Buffer});if("evalSha"in e&&e.sendCommand!==void 0)return pm(e);let{evalshaBuffer:t,evalBuffer:r}=e;if(t===void 0||r===void 0)throw new TypeError(ya);return{evalsha:t.bind(n),eval:r.bind(n)}}function mm(n){let e=t=>(r,o,...s)=>fm(n,[t,r,String(o),...s]);return{evalsha:e("EVALSHA"),eval:e("EVAL")}}async function fm(n,e){return Xo(await st(n,{decoder:0})(e))}function hm(n,e){let t=r=>(o,s,i)=>Xo(e(r,o,s.length,...s,...i));return{core:n,ioredis(){},whenResponsive:()=>n.whenResponsive?.(),evalsha:t("EVALSHA"),eval:t("EVAL")}}function Xo(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(Xo):n}function pm(n){let e=n.getSlotMaster!==void 0,t=n.options?.legacyMode===!0?n.v4??n:n,r=o=>(s,{keys:i,arguments:a})=>{let l=[o,s,String(i.length),...i,...a],d=e?[i[0],!1]:[];return t.sendCommand?.(...d,l,{returnBuffers:!0})};return{evalSha:r("EVALSHA"),eval:r("EVAL")}}var ka=n=>n;function ba(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function wa(n,e,t){let r=await zo(n,e,t);return va(n)?Ra(r):r}async function zo(n,e,t){let r=ka(t.keys),o=ka(t.args),{source:s,sha1:i}=e;if(Nn(n))return $o(n,e,[ba(t.keys),ba(t.args)]);if(At(n))return j(ot(n),e,r,o);if(Ne(n))return it(n,e,[r,o]);if(ym(n))return ta(n)(e,r,o);if(va(n))return ni(n,()=>hn(n,e,t.keys,t.args));if(!Zo(n,"evalsha"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");Wo(n,"the first argument","scripts");try{return await n.evalsha(i,r.length,...r,...o)}catch(a){if(!Y(a))throw a;return n.eval(s,r.length,...r,...o)}}function Ra(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(Ra):n}function ym(n){return Zo(n,"evalSha")}function va(n){return Zo(n,"ioredis")}function Zo(n,e){return typeof n?.[e]=="function"}var Sa=`-- The beginning of a guarded script: placed before your own script, it lets that run only for the holder that has
-- entered last (enter.lua). Your script then finds its own KEYS and ARGV, from 1.
-- KEYS[1..n]     the mark of each resource that the lock covers; then the keys of your script
-- ARGV[1]        n
-- ARGV[2]        the token; then the arguments of your script
-- Returns        the result of your script; or the error STALETOKEN n highest (of the n-th resource; 0: it has
--                been shown no token)
-- By hand        (cat guard.lua; echo "return redis.call('SET', KEYS[1], ARGV[1])") > set.lua
--                redis-cli --eval set.lua fence:{orders} order:{orders} , 1 42 paid
-- Atomic because a later holder may not enter, read and write between the check and the write.
do
  local marks, token = tonumber(table.remove(ARGV, 1)), table.remove(ARGV, 1)
  for i = 1, marks do
    local mark = redis.call('GET', table.remove(KEYS, 1))
    if mark ~= token then
      return redis.error_reply('STALETOKEN ' .. i .. ' ' .. (mark or '0'))
    end
  end
end
`;function Ea(n){let e=Sa.split(`
`).map(t=>t.trim()).filter(t=>t!==""&&!t.startsWith("--"));return ha(n,e.join(" "))}function _a(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(km(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${bm(n)}${t}`)}function km(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function bm(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function Ca(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=(o,s,...i)=>t({keys:i.slice(0,s),args:i.slice(s)});return n({evalsha:r,eval:r},...e)}function Ma([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>wm(i)?String(i):_a(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function wm(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var vm=/STALETOKEN (\d+) (\d+)/,Sm=256,Dn=class{#e;#t;#n;#r;#o=Aa("enter",fa);#s=new Map;constructor(e,t={}){this.#e=ua(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||Ct(e)?void 0:e;let{prefix:r="fence:",idleMs:o=0}=t;if(!Number.isSafeInteger(o)||o<0)throw new RangeError(`idleMs must be a non-negative integer, got ${String(o)}`);if(typeof r!="string"||/[{}]/.test(r))throw new TypeError("prefix must be a string without braces, which Redis would treat as a hash tag");this.#n=r,this.#r=o}async enter(e,t=new AbortController().signal){ye(e);let{resources:r,token:o}=e,s=[String(o),String(this.#r)],i=this.#c(e);this.#d(i);let a=await this.#l(this.#t,t)(this.#o,{keys:i,args:s}),l=Array.isArray(a)?R(a[0]):void 0;if(l!=="entered")throw l!=="stale"?new Error("unexpected reply from the fence's script"):Ta(e,r,O(a[1]),O(a[2]))}async eval(e,t,...r){return this.#i(e,t,r,this.#t)}async evalBuffer(e,t,...r){return this.#i(e,t,r,ga(this.#t))}#i(e,t,r,o){if(ye(e),typeof t!="string"&&!Buffer.isBuffer(t)){let a=o===void 0?this.#l(o):wa.bind(void 0,o);return Ca(t,r,l=>this.#a(e,t.source,l,a))}let{signal:s,...i}=Ma(r);return this.#a(e,String(t),i,this.#l(o,s))}#l(e,t=new AbortController().signal){return e!==void 0?(r,o)=>zo(e,r,o):(r,{keys:o,args:s})=>this.#e.evaluate(r,o.map(xa),s.map(xa),t)}async#a(e,t,r,o){let s=pa(r,this.#c(e),e.token);this.#d(s.keys);try{return await o(this.#m(t),s)}catch(i){let a=g(i)?vm.exec(i.message):null;throw a===null?i:Ta(e,e.resources,Number(a[1]),Number(a[2]))}}#d(e){if(this.#e.isCluster!==!0)return;let t=Buffer.from(Em(this.#t)),r=e.map(s=>vn(Zs(Buffer.concat([t,Buffer.from(s)])))),o=r.findIndex(s=>s!==r[0]);if(o>=0)throw new RangeError(`${e[o]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#c({resources:e}){return e.map(t=>this.#n+(/\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#m(e){let t=this.#s.get(e);return t===void 0&&(this.#s.size>=Sm&&this.#s.clear(),t=Aa("guard",Ea(e)),this.#s.set(e,t)),t}};function xa(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function Em(n={}){let{options:e,_options:t}=n;return(e??t)?.keyPrefix??""}function Ta(n,e,t,r){let o=e[t-1]??e.join(", ");return new ie({resource:o,token:n.token,highest:r>0?r:void 0})}function Aa(n,e){return{name:n,source:e,sha1:Rm("sha1").update(e).digest("hex")}}import{AsyncLocalStorage as _m}from"node:async_hooks";var Jo=class{#e=new _m;#t=0;async run(e,t){let r=this.#e.getStore();for(;r?.isOpen===!1;)r=r.outer;let o={heldLock:e,outer:r,isOpen:!0};this.#t++;try{return await this.#e.run(o,t)}finally{o.isOpen=!1,--this.#t===0&&!et()&&this.#e.disable()}}enclosingLocks(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.isOpen&&e.push(t.heldLock);return e}},ve=new Jo;function V(n,e){let r=e.includes("{")||e.includes("}")?Mm(e):`{${e}}`,o=`${n}${r}`;return{resource:e,lock:o,tokenCounter:`${n}token:${r}`,queue:`${n}wait:${r}`,tombstonePrefix:`${n}gone:${r}:`,channel:o}}function Oa({tombstonePrefix:n}){return`${n}older`}function es(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function Fn(n,e){return`${n}:${e?"tokens":"memory"}`}var at=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return ce(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return es(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[ce(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function Mm(n){return Bo(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}var ts="broken ",xm=/^\d+$/;function La(n,e){let t=typeof n=="number"||typeof n=="bigint"?String(n):R(n);if(t===String(e.length))return e;let r=t?.split(`
`);return r?.length===e.length?r.map(Tm):void 0}function Lt(n,e){return Array.isArray(n)&&n[0]===e}function Tm(n){return xm.test(n)?Number(n):n.startsWith(ts)?[ts.trimEnd(),n.slice(ts.length)]:n.split(" ")}function lt(n,e,t){return{script:"acquire",keys:Be(n),args:[String(n.resources.length),n.value,String(e),String(t+1)],expectedAnswer:t+1,cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function Pa(n,e,t){return{...Ia(n,e,t,0),claim:n,ttlMs:e,isAcquisition:!0}}function Ia(n,e,t,r){return{script:"share",keys:Be(n),args:[...dt(n),String(e),String(t),String(r)]}}function qa(n,e){return{script:"want",keys:n.map(({lock:t})=>t),args:[String(n.length),String(e)]}}function Gn(n){return{script:"look",keys:n.map(({lock:e})=>e),args:[String(n.length)]}}function ns(n,e,t,r){return{script:"queue",keys:n.flatMap(({queueKey:o,livenessKey:s})=>[o,s]),args:[String(n.length),e,String(t),String(r)]}}function Na(n,e,t){return n.mode==="shared"?Ia(n,e,t,t):{script:"join",keys:Be(n),args:[...dt(n),String(e),String(t)]}}function Va(n,e){return{script:"raise",keys:n.resources.flatMap(({lock:t,tokenCounter:r})=>[t,r]),args:[...dt(n),String(e)]}}function Ka(n,{ttlMs:e,token:t,action:r,insistsOn:o="-"}){let{mode:s="exclusive"}=n;return{script:"extend",keys:Be(n,Oa),args:[...dt(n),String(e),String(t),s,r,o]}}function ue(n,e){let t=n.resources.map(({lock:o})=>o),r=[n.value,String(e)];return{script:"touch",keys:t,args:r,expectedAnswer:t.length,claim:n,ttlMs:e,isAcquisition:!1}}function rs(n,e,t,r){return{...Ba(n,e,t,r),claim:n,ttlMs:e,isAcquisition:!0}}function os(n,e){return Ba(n,0,0,e)}function Ba(n,e,t,{ticket:r,client:o,previousValue:s}){let i=[String(e),String(t+1),String(r),o,s];return{script:"wait",keys:[...Be(n),...n.resources.map(Ua)],args:[...dt(n),...i]}}function Un(n,e,t,r){return rs(n,e,t,Da(r))}function Wn(n,e){return os(n,Da({ticket:e,reservation:n.value}))}function Da({ticket:n,reservation:e}){return{ticket:n,client:`*${e}`,previousValue:e}}function ss(n,{ttlMs:e,tombstoneMs:t},r){return{script:"adopt",keys:[...Be(n),...n.resources.map(({tombstonePrefix:o})=>o+Ze(r.value))],args:[...dt(n),String(e),r.value,String(r.token),String(t)],claim:n,ttlMs:e,isAcquisition:!0}}function Fa({lock:n,tokenCounter:e}){return{script:"peek",keys:[n,e],args:[]}}function is(n,e,t="read"){return{script:"schedule",keys:[n],args:[String(e),t]}}function E(n,e,t,r=0){return{script:"release",keys:Be(n,Ua),args:[String(n.resources.length),n.value,e==="waiters"?"1":"0",String(r)],expectedAnswer:n.resources.length,cachedUnbatchedCall:void 0,retryForMs:t,fallback:o=>t>0&&_t(o)?ue(n,0):void 0}}function Ga(n,e){let{lock:t,queue:r}=n.resources[0];return{script:"unlock",keys:[t,r],args:[n.value],expectedAnswer:1,cachedUnbatchedCall:void 0,retryForMs:e,fallback:o=>Lt(o,"again")?E(n,"waiters",e):_t(o)?ue(n,0):void 0}}function Be({resources:n,value:e},t){let r=Ze(e),o=[];for(let s=0;s<n.length;s++){let i=n[s];o.push(i.lock,i.tokenCounter,i.tombstonePrefix+r),t!==void 0&&o.push(t(i))}return o}function Ua({queue:n}){return n}function dt({resources:n,value:e}){return[String(n.length),e]}var Am=["restarted","promoted","moved","emptied","unsure"],Wa=Number.MAX_SAFE_INTEGER,Om=80,Lm={kind:"granted",token:0};function Hn(n){if(Array.isArray(n)&&R(n[0])==="extended")return Lm;let e=me(n);return e.kind==="granted"?De(n):e}function me(n){if(Number.isSafeInteger(n)&&n>=0)return{kind:"granted",token:n};if(!Array.isArray(n))return g(n)?{kind:"down",cause:n}:De(n);let e=n[0],t=O(n[1]);switch(typeof e=="string"?e:R(e)){case"granted":return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:De(n);case"held":return Pm(n,t);case"released":return{kind:"released"};case"lost":case"contested":return{kind:"lost"};case"amnesiac":return{kind:"amnesiac"};case"quarantined":return Im(n,t);case"unrecovered":return t>=0?{kind:"unrecovered",untilMs:t}:De(n);case"broken":return{kind:"down",cause:new Error(R(n[1])??"the script could not read its keys")};default:return De(n)}}function Qn(n){let[e="",t,r]=n.split(" "),o={value:e,token:Number(t),waitedMs:Number(r)};return Number.isSafeInteger(o.token)&&o.waitedMs>=0?o:void 0}function Ha(n){let[e,t=""]=Array.isArray(n)?n:[];return e==="extended"||e==="lost"||e==="contested"?t:""}function Qa(n){let e=Array.isArray(n)&&n[0]==="held"?n.at(-1):void 0;return typeof e=="string"&&e.startsWith("=")?e.slice(1):void 0}function $n({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function Pm(n,e){let t=O(n[2]);if(!Number.isFinite(e)||!(t>=0))return De(n);let r=R(n[3]);return r==="readers"||r==="waiting-writer"?{kind:"held",pttlMs:e,token:t,by:r}:r==="unqueued"?{kind:"held",pttlMs:e,token:t,ignoresQueue:!0}:{kind:"held",pttlMs:e,token:t}}function Im(n,e){if(!(e>=0))return De(n);let t=R(n[2])??"",r=t==="failback"?"promoted":t;return Am.includes(r)?{kind:"quarantined",leftMs:e,why:r}:{kind:"quarantined",leftMs:e}}function De(n){return{kind:"down",cause:as(n)}}function as(n){let e;try{e=JSON.stringify(n)??String(n)}catch{e=typeof n}return new Error(`unexpected answer: ${e.slice(0,Om)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}function G(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function X(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function ct(n,e){return 2*e*n+2}function $a(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function Yn(n,e){return n.ttlMs-n.driftMs-X(n.since,e)}var jn=128,Ya=256,ls=1024,z=5,ja=1e4,ds=200,qm=1e3,Xa=1e4,U=366*864e5,Nm=200,Vm=.1,Km=2e3,Bm=.25,Dm=()=>0,za=["record","run-id","disk","nothing"];function Za(n){let e=Pt(`${Xs()}:${process.pid}`.slice(-ds)),t=W("maxTtlMs",n.maxTtlMs??U,z,U),r=n.restart??"record";if(!za.includes(r))throw new TypeError(`restart must be one of ${za.join(", ")}, got ${String(r)}`);let o=n.instanceTimeoutMs;return{ttlMs:W("ttlMs",n.ttlMs??Math.min(ja,t),z,t),minValidityMs:Se("minValidityMs",n.minValidityMs??0,0,t),waitMs:el(n.waitMs??1e4),retry:tl(n.retry??{}),clockRateBound:Se("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:o===void 0?void 0:Se("instanceTimeoutMs",o,1,t),spareAfterMs:Se("spareAfterMs",n.spareAfterMs??20,0,t),restart:r,quarantineNewServers:Fe("quarantineNewServers",n.quarantineNewServers??!1),waitForDisk:Fe("waitForDisk",n.waitForDisk??!1),maxTtlMs:t,protectedTtlMs:n.maxTtlMs??ja,waitsOutGrace:n.waitMs===void 0,renews:Fe("renew",n.renew??!1),label:n.label===void 0?e:Pt(n.label),processLabel:e,maxHoldMs:n.maxHoldMs===void 0?Number.POSITIVE_INFINITY:Ja(n.maxHoldMs),tombstoneMs:W("tombstoneMs",n.tombstoneMs??1e4,0,U),counterIdleMs:W("counterIdleMs",n.counterIdleMs??3e5,1e3,U),prefix:hs("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new le}}function ut(n,e){let{shared:t,permits:r,reentrant:o,fair:s}=e,a=t===void 0&&r===void 0&&o===void 0&&s===void 0?Fm:Gm(e),l=e.maxHoldMs===void 0?n.maxHoldMs:Ja(e.maxHoldMs),d=e.ttlMs??n.ttlMs,c=Math.min(d===n.ttlMs?d:cs(n,d),l),u=e.waitMs??n.waitMs,m=e.retry===void 0?n.retry:tl(e.retry);return{ttlMs:c,minValidityMs:us(n,c,e.minValidityMs),waitMs:u===n.waitMs?u:el(u),awaitsSlowReplies:u===0,retry:u===0&&n.world.isManual===!0?Dm:m,signal:e.signal===void 0?void 0:ms(e.signal),isShared:a.isShared,permits:a.permits,reentrant:a.reentrant,isFair:a.isFair,renews:e.renew===void 0?n.renews:Fe("renew",e.renew),waitsOutGrace:n.waitsOutGrace&&e.waitMs===void 0,label:e.label===void 0?n.label:Pt(e.label),maxHoldMs:l}}var Fm={isShared:!1,permits:0,reentrant:!1,isFair:!1};function Gm({shared:n=!1,permits:e,reentrant:t=!1,fair:r=!1}){if(r&&(n||e!==void 0))throw new RangeError("fair cannot be combined with shared or permits");if(e!==void 0&&n)throw new RangeError("permits cannot be combined with shared");return{isShared:Fe("shared",n),permits:e===void 0?0:W("permits",e,1,jn),reentrant:Fe("reentrant",t),isFair:Fe("fair",r)}}function cs(n,e){if(Number.isInteger(e)&&e>=z&&e<=n.maxTtlMs)return e;if(e>n.maxTtlMs&&n.maxTtlMs<U)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${fs(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return W("ttlMs",e,z,n.maxTtlMs)}function us(n,e,t=n.minValidityMs){if(t===0)return t;let r=Se("minValidityMs",t,0,n.maxTtlMs),o=e-ct(e,n.clockRateBound);if(r<o)return r;throw new RangeError(`minValidityMs must be less than ${o}, the validity of a lock with a ttlMs of ${e}, got ${r}`)}function ms(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function Xn(n){if(typeof n=="string"&&n!==""&&n.length<=ls)return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>Ya)throw new RangeError(`a lock can have at most ${Ya} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(t===""||t.length>ls)throw new RangeError(`a resource name must have 1 to ${ls} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function x(n,e=Xa){let t=Math.max(qm,K(n,n.maxTtlMs));return Math.max(t,Math.min(e,Xa))}function K(n,e){let t=n.waitForDisk?Math.min(Km,e*Bm):Math.min(Nm,e*Vm);return Math.min(n.instanceTimeoutMs??t,e)}function Pt(n){if(typeof n!="string")throw new TypeError(`label must be a string, got ${typeof n}`);if(n.length>ds)throw new RangeError(`label must have at most ${ds} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function Ja(n){return n===Number.POSITIVE_INFINITY?n:W("maxHoldMs",n,z,U)}function el(n){return n===Number.POSITIVE_INFINITY?n:Se("waitMs",n,0,U)}function tl(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&Se(`retry.${e}`,n[e],0,U);return n}function W(n,e,t,r){if(!Number.isInteger(e))throw new RangeError(`${n} must be a whole number, got ${fs(e)}`);return Se(n,e,t,r)}function Se(n,e,t,r){if(typeof e!="number"||!(e>=t&&e<=r))throw new RangeError(`${n} must be from ${t} to ${r}, got ${fs(e)}`);return e}function fs(n){return typeof n=="string"?`'${n}'`:String(n)}function Fe(n,e){if(typeof e!="boolean")throw new TypeError(`${n} must be true or false, got ${String(e)}`);return e}function hs(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);return e}var Z=[],Um={kind:"spare"},ys=[{kind:"decide"}],rl={kind:"asked"},ol={kind:"raising"},gs={kind:"confirmed"},Wm={kind:"surplus"};function sl(n,e=[]){let t=new Array(n.instances).fill(rl);for(let r of e)t[r]=Um;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function Zn(n,e){switch(e.kind){case"vote":return Hm(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return $m(n,e.instance,e.vote,e.elapsedMs);case"time-out":return Ym(n,e.afterMs,e.elapsedMs);case"ask-spares":return ps(n)?ks(n):[n,Z];case"cancel":return ps(n)?tr(n,!1):[n,Z];case"over":return[n.phase==="won"?al(n,"lost"):n,Z]}}function Jn(n){return nr(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function er(n){return nr(n.instanceStates,({kind:e})=>e!=="spare")}function mt(n){return n.kind==="against"&&n.vote.kind==="held"}function Hm(n,e,t,r){let o=n.instanceStates[e];if(!zm(o))return[n,n.phase==="lost"&&t.kind==="granted"?nl(n,e):Z];if(t.kind!=="granted")return Ge(Ue(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return Ge(Ue(n,e,t),r);case"raising":case"won":return Qm(n,e,t.token,r);case"lost":return[Ue(n,e,{kind:"against",vote:t}),nl(n,e)]}}function Qm(n,e,t,r){if(t===n.token)return Ge(Ue(n,e,gs),r);if(t>n.token)return Ge(Ue(n,e,Wm),r);let[o,s]=Ge(Ue(n,e,ol),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function $m(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,Z];let o=t.kind==="granted"?gs:{kind:"against",vote:t};return Ge(Ue(n,e,o),r)}function Ym(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return Ge(bs(n,o),t)}function Ge(n,e){return ps(n)?e>=n.rule.budgetMs?tr(n,!0):n.phase==="voting"?jm(n):il(n):[n,Z]}function jm(n){let{votes:e}=n.rule,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return t+r+o<e?tr(n,!1):t<e?r===0?ks(n):[n,Z]:Xm(n,s)}function Xm(n,e){let t=n.instanceStates.slice(),r=[];for(let l=0;l<t.length;l++){let d=t[l];d.kind==="granted"&&(t[l]=d.token===e?gs:ol,d.token<e&&r.push({kind:"raise",instance:l,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=il({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function il(n){let{votes:e}=n.rule,t=zn(n,"confirmed");if(t>=e)return[al(n,"won"),ys];let r=t+zn(n,"raising")+zn(n,"asked");return r>=e?[n,Z]:r+zn(n,"spare")<e?tr(n,!1):ks(n)}function ks(n){let e=nr(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,Z];let t=n.instanceStates.map(r=>r.kind==="spare"?rl:r);return[bs(n,t),e.map(r=>({kind:"ask",instance:r}))]}function tr(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=nr(n.instanceStates,l=>s==="all"&&l.kind!=="spare"||s==="granted"&&Zm(l)).map(l=>({kind:"release",instance:l}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function nl(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:Z}function zm(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function ps(n){return n.phase==="voting"||n.phase==="raising"}function Zm(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function zn(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function nr(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function Ue(n,e,t){let r=n.instanceStates.slice();return r[e]=t,bs(n,r)}function bs({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function al({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function It({safeguards:n,settings:e},t){return n.drift?ct(t,e.clockRateBound):0}var rr=class n{budgetMs;tookMs=0;#e;#t;#n;#r=[];#o=0;#s=!1;#i;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:l}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:G(e.settings.world),ttlMs:s,driftMs:It(e,s)};let d=s-this.#n.driftMs-Math.max(o,1),c=i&&s>l?Math.min(d,l/2):d;this.budgetMs=a?c:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return X(this.#n.since,G(this.#e.settings.world))}get phase(){return this.#i!==void 0?this.#i.phase:this.#r.length<this.#e.quorum.votes?"voting":this.#s?"lost":"won"}get token(){return this.#i?.token??(this.phase==="voting"?0:this.#o)}get roundIfStarted(){return this.#i}get isUnanimous(){return this.#i===void 0&&this.#r.length===this.#t.instancesToAsk.length}get round(){return this.#i??=this.#l(),this.#i}countVote(e,t){let r=this.#r;if(t.kind==="granted"&&(r.length===0||t.token===this.#o&&!r.includes(e))&&this.#i===void 0&&!this.#s){let s=r.length===this.#e.quorum.votes-1;if(s&&(this.tookMs=this.elapsedMs),!s||this.tookMs<this.budgetMs)return this.#o=t.token,r.push(e),s?ys:Z}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=Zn(this.round,e);return this.#i=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockEnded(){this.#s=!0,this.#i!==void 0&&this.step({kind:"over"})}acceptHandOver(e){let{instanceStates:t}=this.round,r=[...e].filter(([,{value:d}])=>d===this.claim.value),o=r.filter(([,{token:d}])=>d===r[0]?.[1].token);if(!t.every(d=>d.kind==="spare"||mt(d)))return;let s=new n(this.#e,{...this.#t,instancesToAsk:er(this.round)}),{lease:i}=s,a=Math.min(...o.map(([,d])=>d.waitedMs)),l=$a(this.#n.since,a,i.since,this.#e.settings.clockRateBound);s.#n={...i,since:l};for(let[d,{token:c}]of o)s.countVote(d,{kind:"granted",token:c});if(s.phase==="won"){for(let[d,c]of t.entries())c.kind==="against"&&!s.#r.includes(d)&&s.countVote(d,c.vote);return s}}#l(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing",a=sl({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#a()),l={kind:"granted",token:this.#o};for(let d of this.#r)[a]=Zn(a,{kind:"vote",instance:d,vote:l,elapsedMs:0});return this.#s?Zn(a,{kind:"over"})[0]:a}#a(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};var Rs=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},H=class{size=0;#e;get last(){return this.#e?.value}add(e){let t=this.#e,r=new Rs(e,t);return t!==void 0&&(t.next=r),this.#e=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0&&(t.next=r),r!==void 0?r.previous=t:this.#e=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#e;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var Jm={keepsAlive:!0},qt=1,ef=20,tf=1,or=class{isClosing=!1;#e;#t=new H;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+ef),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),Jm)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+tf;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#l(this.#e.monotonicMs()+qt)}finally{this.#a()}}#l(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#a(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};function We(n){return typeof n=="number"?n:Array.isArray(n)&&n[0]==="released"?Number(n[1]):void 0}function ll(n,e,t){let r=We(e);if(r!==void 0)return{instance:n,kind:r===t?"released":"gone"};if(g(e))return{instance:n,kind:"down",cause:e};let o=Array.isArray(e)?R(e[1]):void 0;return{instance:n,kind:"down",cause:new Error(o??"unexpected answer")}}function dl(n){return Array.isArray(n)&&n[0]==="released"?Number(n[2]??0):0}var sr=class{wasAcquireResent=!1;undoRequest;#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){let{instances:e,votes:t}=this.#e.quorum;return e-this.#r.filter(r=>r!==void 0).length>=t}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#l(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#l(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=We(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.send(e,this.undoRequest??E(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+K(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};function Nt(n,{script:e,keys:t,args:r,signal:o},s){let i;try{i=n.evaluate(e,t,r,o)}catch(a){return s(ir(a)),!1}return typeof i=="object"&&i!==null&&"then"in i&&typeof i.then=="function"?(i.then(s,a=>s(ir(a))),!0):(s(i),!1)}function cl(n,e,t,r){let{script:o,keys:s,args:i,signal:a}=e,l=()=>n.evaluateOnDisk?.(o,s,i,{timeoutMs:t,signal:a});Nt({name:n.name,evaluate:l},e,r)}function ir(n){return g(n)?n:new Error(String(n))}var ar=class{hasLostANode=!1;#e;#t=new Map;#n=0;constructor(e){this.#e=e}onReconnect(){this.hasLostANode||=this.#t.size>0}recordCheck(e,t,r){this.hasLostANode||(this.#n=Math.max(this.#n,r));let o=this.#t.get(e)??(t?this.#e.monotonicMs():void 0);this.#t.delete(e),this.#t.set(e,o);let[s=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(s)}toScriptArgument(){let e=this.#e.monotonicMs(),t=[...this.#t].map(([r,o])=>`${r}=${o===void 0?-1:Math.floor(e-o)}`);return t.length===0?"":`${t.join(" ")} *=${this.#n}`}};var ml=15e3;function fl(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=Math.ceil(e+ct(e,i));return{mode:o==="nothing"&&s?"disk":o,graceMs:a,overlapMs:t,isOnlyInstance:r,quarantinesNewServers:s}}function dr({mode:n}){return n==="disk"||n==="nothing"}function hl({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var lr=["",""],ul=3,nf=500,rf=4096,of=64,sf=3e4,cr=class{detection;#e;#t;#n=new Map;#r=new Map;#o=new Set;#s;#i=!1;#l=0;#a;#d;#c=0;#m=Number.NEGATIVE_INFINITY;#u=!1;#f=Number.NEGATIVE_INFINITY;#b=new Set;#p;constructor(e,t){this.#e=e,this.#t=t,this.#s=new ar(t.world),this.detection=t.restartPolicy.mode==="run-id"?"id":"witness"}get isUsed(){return this.#d!==void 0}beforeCall(e,t){this.#a=t&&this.#a!==!1,this.#i&&++this.#l%rf===0&&this.check(e,!0),!this.#o.has(e)&&(this.#o.add(e),this.#d??=this.#t.world.monotonicMs(),this.check(e))}isTrustedReply(e,t){if(t==="unchecked"||typeof t=="object"&&R(t)==="unchecked")return!1;let r=this.#n.get(e);return r?.isComplete===!0&&r.reconnectCount===this.#c}onReconnect(e=[...this.#o].slice(-this.#t.maxProbedRecords)){this.#c++,this.#s.onReconnect(),this.#m=this.#t.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#t.world.monotonicMs(),o=this.#r.get(e);if(o?.reconnectCount===this.#c&&r-o.startedAtMs<nf)return o.done;let s=this.#h(e,t).finally(()=>{this.#r.get(e)?.done===s&&this.#r.delete(e)});return this.#r.set(e,{done:s,startedAtMs:r,reconnectCount:this.#c}),s}async#h(e,t){let r=this.#c,o=a=>this.#g(e,a,r),s=this.#e.info!==void 0||this.#e.syncedRun!==void 0,i=await this.#y(e,t?await this.#k():s?void 0:lr,o);for(let a=1;!g(i)&&i.needsServerInfo&&a<=ul;a++)i=await this.#y(e,a<ul?await this.#k():lr,o);return g(i)?i:(this.#u=!0,i.hasStartedGrace&&this.#S(i.nodeTerm),this.#t.onChecked(e,i),this.#R(i.availableDetections))}#g(e,t,r){let{id:o,since:s,needsServerInfo:i,nodeTerm:a,graceLeftMs:l,clusterEpoch:d}=t;i&&this.#n.has(e)||(this.#n.set(e,{id:o,since:s,reconnectCount:r,isComplete:!i}),!i&&o!==""&&this.#e.lastSeenRestartRecords?.set(e,{id:o,since:s}),a!==""&&this.#t.allRecordKeys()!==void 0&&this.#s.recordCheck(a,l>0,d))}#w(){let{world:e,restartPolicy:t}=this.#t;return e.monotonicMs()-this.#m<t.graceMs}#R(e){let{restartPolicy:t}=this.#t;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=dr(t)?"token-id":"id";this.detection=e==="none"?"record":e==="id"?r:"witness"}async#k(){let[e,t]=await Promise.all([this.#e.info?.().catch(()=>{}),this.#e.syncedRun?.().catch(()=>{})]);return this.#i=t!==void 0,[e??"",t??""]}#y(e,t,r){let{script:o,layoutArgs:s,restartPolicy:i,signal:a,world:l}=this.#t,d=this.#n.get(e),c=d?.isComplete===!0?d:this.#e.lastSeenRestartRecords?.get(e)??d,u=[i.isOnlyInstance&&"is_alone",i.mode==="nothing"&&"skips_grace",i.mode==="disk"&&"trusts_disk",i.quarantinesNewServers&&"distrusts_new",!this.#u&&"is_first",r===void 0&&"is_sweep",this.#w()&&"has_reconnected",this.#s.hasLostANode&&"has_lost_a_node",t!==void 0&&"has_facts"],m=this.#e.lastDisconnectAtMs?.(l),f=[...s,String(i.graceMs),String(i.overlapMs),u.filter(Boolean).join(" "),c?.id||(d!==void 0&&d.reconnectCount<this.#c?"?":""),...t??lr,c?.since??"",this.#s.toScriptArgument(),String(Math.ceil(l.monotonicMs()-(this.#d??l.monotonicMs()))),m===void 0?"":String(Math.ceil(l.monotonicMs()-m)),this.#a===!0?"":this.#t.setup],h={script:o,keys:[e,Fn(e,dr(i))],args:f,signal:a};return new Promise(y=>Nt(this.#e,h,k=>{let L=af(k);g(L)||r?.(L),y(L)}))}async#S(e){let t=this.#t.world.monotonicMs(),r=this.#t.allRecordKeys()?.[Symbol.iterator]();if(t-this.#f>=sf&&this.#b.clear(),r===void 0||this.#b.has(e))return;this.#b.add(e),this.#f=t,this.#p=r;let o=async()=>{for(let s=!0;;s=!1){let i=r.next();if(i.done===!0||(s||await new Promise(d=>this.#t.world.defer(d)),this.#t.signal.aborted||this.#p!==r))return;let a=i.value,l=this.#n.has(a);if(g(await(l?this.check(a):this.#y(a,lr))))return}};await Promise.all(Array.from({length:of},o))}};function af(n){if(g(n))return n;let e=(R(n)??"").split(" ").map(f=>f==="-"?"":f),[t,r="",o="",s="",i,a=0,l="",d="",c=0,u,m=""]=e;return t!=="checked"&&t!=="needs-facts"?as(n):{needsServerInfo:t==="needs-facts",availableDetections:r,id:o,since:s,hasStartedGrace:i==="1",graceLeftMs:Number(a),nodeTerm:l,clusterEpoch:Number(c),evictionPolicy:d,otherSetup:m}}function vs({database:n,naming:e}){return[String(n??""),e]}function Ss(n,e){let{restartPolicy:t,diskTimeoutMs:r}=n,o=vs(n.layout),s=t.mode==="record"||t.mode==="run-id",i={firstKey:"record",args:[...o,[s&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")],isUnbatched:!0},a=c=>Fn(c,dr(t)),l=c=>{let u=[...o,c,hl(t),String(n.counterIdleMs)],m={firstKey:"record",witnessOf:a,args:u},f={...m,isVote:!0,onDiskWithinMs:r},h={...f,needsCheck:!0};return{acquire:h,share:h,wait:h,adopt:h,extend:{...h,isVote:!1},join:h,raise:f,touch:{firstKey:"any",args:o,isUnbatched:!0},release:{...m,args:[...u,String(n.tombstoneMs),e]},unlock:{firstKey:"record",args:[...o,e]},inspect:i,admit:i,peek:{...m,needsCheck:!0},want:{firstKey:"record",args:o},look:{firstKey:"record",args:o},queue:{firstKey:"record",args:[...o,e]},schedule:{args:[],onDiskWithinMs:r,isUnbatched:!0}}},d={};return c=>d[c]??=l(c)}function Es(n,e,t){let{firstKey:r,witnessOf:o}=e,s=o?[t,o(t)]:r?[t]:lf;return{callPrefix:e,keys:pl(s,n.keys),args:pl(e.args,n.args)}}var lf=[];function pl(n,e){let t=new Array(n.length+e.length);for(let r=0;r<n.length;r++)t[r]=n[r];for(let r=0;r<e.length;r++)t[n.length+r]=e[r];return t}import{createHash as fh}from"node:crypto";var yl=`













`;var _=`







`;var b=`





local is_plain = ARGV[2] == 'plain'
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end`;var q=`local record, sign, idle_ms = KEYS[1], ARGV[3], ARGV[5]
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
`;var S=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
return string.match(text, '\\n' .. name .. ':([^%s]+)')
end



local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var N=`local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
is_checked = is_checked
and server_id() == redis.call('HGET', record, sign)
and (type(encoding) ~= 'string' or encoding == 'raw')
end`;var gl=`if not is_checked then
return 'unchecked'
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
if token <= last or token <= floor then
token = math.max(last, floor) + 1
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
return proposed == requests and requests or table.concat(answers, '\\n')
end

`;var p="";var w=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var J=`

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
end`;var C=`
`;var B=`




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
end`;var T=`

`;var A=`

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
end`;var Ee=`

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
local refused, token, own = objection(first, last, value, least - 1, replaced)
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
end`;var kl=`
local refused, key = refusal(), 3
for i = 1, requests do
local arg = 4 * i + 2
local last = key + 3 * ARGV[arg] - 1
answers[i] = answers[i] or refused or grant(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
key = last + 1
end
save_high()
return table.concat(answers, '\\n')
`;var bl=[yl,_,b,q,S,N,gl,p,w,J,p,C,B,p,T,A,Ee,kl].join(`
`);var ft=`









`;var wl=`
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

local kept = redis.call('HMGET', KEYS[1], 'high', 'until', 'mark', 'begun', 'since', 'grace', 'ended')
local high, until_ms, mark = tonumber(kept[1]), tonumber(kept[2]), kept[3]
local is_marked = mark
and string.find(' ' .. given .. ' ', ' ' .. mark .. ' ', 1, true)
and string.sub(mark, 1, #run_now + 1) == run_now .. '|'
local is_outside = not high or (is_quorum and mark and not kept[4] and not until_ms)
if step == 'bootstrap' and is_outside and is_marked then
local first = math.max(high or 0, reach > 0 and reach or now_ms())
return write('high', string.format('%.0f', first), 'run', run_now, 'begun', given)
elseif step == 'quarantine' and is_outside then

local ends_ms = math.max(now_ms(), tonumber(kept[5]) or 0) + given
return write('high', kept[1] or 0, 'run', run_now, 'until', string.format('%.0f', ends_ms))
elseif step == 'recover' and until_ms and until_ms == tonumber(given) and now_ms() >= until_ms then
local shown = string.format('%.0f', math.max(high or 0, reach, now_ms()))
if is_quorum and not kept[4] then
local ends_ms = (tonumber(kept[5]) or 0) + (tonumber(kept[6]) or 0)
if ends_ms > now_ms() and not (kept[7] and kept[7] == kept[5]) then
redis.call('HSET', KEYS[1], 'until', string.format('%.0f', ends_ms))
return 'unchanged'
end
redis.call('HSET', KEYS[1], 'begun', 'later')
end
return write('high', shown, 'floor', shown)
end
return 'unchanged'
`;var Rl=[ft,b,p,w,p,S,wl].join(`
`);var fe=`if not is_checked then
return 'unchecked'
end
`;var vl=`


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
return table.concat(answers, '\\n')
`;var Sl=[_,_,b,q,S,N,fe,p,w,J,p,C,B,p,T,A,Ee,vl].join(`
`);var El=`

local function read_client()
local client = {
grace_ms = tonumber(ARGV[3]),

overlap_ms = tonumber(ARGV[4]),


last_id = ARGV[6],
last_since_ms = tonumber(ARGV[9]),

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
end`;var _l=`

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
end`;var Cl=`
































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
end`;var Ml=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var xl=`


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
end`;var Tl=`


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
end`;var Al=`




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
if has_seen_other(server, record, client) then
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
local known = find_node(client, server.node .. ':' .. server.term .. '=')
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
end`;var Ol=`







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
end`;var Ll=`


local function plan_grace(server, record, client)
local grace = latest_reason(server, record, client)
grace.since_ms = grace.since_ms or since_noticed(server, record, client)
local ends_ms = grace.since_ms + record.grace_ms
local is_ended = grace.since_ms == tonumber(record.ended) and not server.change
grace.is_lengthened = not is_ended and (grace.why or record.until_ms > server.now)
and ends_ms > math.max(server.now, record.until_ms)

grace.is_written = grace.is_lengthened or is_unproven(record, client)
grace.until_ms = grace.is_written and ends_ms or record.until_ms
return grace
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
if grace.why and (grace.is_lengthened or server.change) then
advance_tokens(server, record)
elseif not record.high_token and client.is_alone then
set(record, 'high', token_at(server.now))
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
end`;var Pl=`
local client = read_client()
local server = read_server(client)
local record = read_record(client)

if client.skips_grace then
protect_tokens(server, record, client)
date_for_older_versions(server, record, client)
save(record)
server.has_witness = server.needs_witness and write_witness(KEYS[2]) or server.has_witness
return 'checked ' .. signs_of(server) .. ' - - 0 0 - - - - -'
end

if needs_facts(server, record, client) then
return 'needs-facts - ' .. (server.own_id or '-') .. ' ' .. (record.since_ms and record.since or '-')
end

forget_unproven_date(server, record, client)
read_cluster(server)
server.change = change_of(server, record, client)
local grace = plan_grace(server, record, client)
if client.is_sweep and not grace.is_lengthened and not server.change then
return 'checked - - - 0 0 - - - - -'
end

write_grace(server, record, client, grace)
note_predecessor(server, record, client)
local other_setup = compare_setups(server, record, client)
write_process(server, record, client)
set_expiry(server, record, client, grace)

return table.concat({
'checked',
signs_of(server),
server.id == '' and '-' or server.id,
whole(grace.since_ms),
grace.is_lengthened and record.until_ms <= server.now and 1 or 0,
whole(math.max(0, grace.until_ms - server.now)),
server.node .. ':' .. server.term,
client.is_first and eviction_policy_of(server) or '-',
info_field(server.cluster, 'cluster_current_epoch') or '-',
grace.reason or '-',
other_setup or '-',
}, ' ')
`;var Il=[ft,b,p,El,p,C,w,p,S,_l,p,Cl,p,C,Ml,xl,p,Tl,p,Al,p,C,Ol,Ll,Pl].join(`
`);var ql=`











`;var _e=`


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
end`;var Nl=`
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
return 'unchecked'
end
answers[#answers + 1] = answer
key = last + 1
end
save_high()
return table.concat(answers, '\\n')
`;var Vl=[ql,_,b,q,S,N,p,B,p,C,T,w,A,_e,Nl].join(`
`);var Kl=`












`;var Bl=`
local run_now = string.find(ARGV[3], 'run-id', 1, true) and info_field(info('server'), 'run_id') or ''
local kept = redis.call('HMGET', KEYS[1], 'high', 'run', 'until', 'mark', 'begun')
local high, run, until_ms, mark = tonumber(kept[1]), kept[2], tonumber(kept[3]), kept[4]
local is_unproven = string.find(ARGV[3], 'quorum') and not kept[5] and not until_ms
if not high or (is_unproven and mark) then
if not mark or string.sub(mark, 1, #run_now + 1) ~= run_now .. '|' then
mark = run_now .. '|' .. table.concat(redis.call('TIME'), '.') .. '|' .. ARGV[4]
redis.call('HSET', KEYS[1], 'mark', mark)
end
return string.format('amnesiac %.0f %s', now_ms(), mark)
elseif is_unproven or (run_now ~= '' and run and run ~= '' and run ~= run_now) then

return string.format('quarantined 0 %.0f', high)
elseif not until_ms then
return string.format('voting %.0f', high) .. (kept[5] and ' ' .. kept[5] or '')
elseif until_ms > now_ms() then
return string.format('quarantined %.0f %.0f', until_ms - now_ms(), high)
end
return string.format('unrecovered %.0f %.0f', until_ms, high)
`;var Dl=[Kl,b,p,w,p,S,Bl].join(`
`);var Ce=`




`;var Fl=`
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
return table.concat(answers, '\\n')
`;var Gl=[Ce,_,b,q,S,N,fe,p,w,J,p,C,B,p,T,A,Ee,Fl].join(`
`);var Ul=`
local answers, key = {}, 2
for arg = 3, #ARGV do
local seen = { 'seen' }
for i = key, key + ARGV[arg] - 1 do
local left_ms = redis.call('PTTL', KEYS[i])

seen[#seen + 1] = left_ms == -2 and 0 or left_ms == 0 and 1 or left_ms
end
answers[#answers + 1] = table.concat(seen, ' ')
key = key + ARGV[arg]
end
return table.concat(answers, '\\n')
`;var Wl=[Ce,b,Ul].join(`
`);var ur=`






`;var Hl=`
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
return table.concat(answers, '\\n')
`;var Ql=[ur,_,b,q,S,N,fe,p,w,J,Hl].join(`
`);var $l=`








`;var Yl=`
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
return table.concat(answers, '\\n')
`;var jl=[$l,b,p,w,Yl].join(`
`);var mr=`





`;var Xl=`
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
return table.concat(answers, '\\n')
`;var zl=[mr,_,b,q,S,N,p,B,p,C,T,w,A,_e,Xl].join(`
`);var Zl=`









local publish = ARGV[7]
`;var fr=`
local function channel_of(lock, queue)
return is_plain and queue or lock
end




local function tell(channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var hr=`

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


local function reserve(lock, queue, entry, value)
redis.call('ZREM', queue, entry)
redis.call('SET', lock, value .. '|0', 'PX', RESERVED_MS)
end



local function hand_over(lock, queue, last_token, grant_to)
local broadcast = channel_of(lock, queue)
for _ = 1, MAX_SKIPPED do
local entry = redis.call('ZRANGE', queue, 0, 0)[1]
if not entry then
return false
end
local client, ttl_ms, queued_ms, value = string.match(entry, '^(%S+) (%d+) (%d+) (%S+)$')
local channel, waited_ms = broadcast .. ':to:' .. client, math.max(0, now_ms() - queued_ms)
local listening, unqueued = subscribers(channel, broadcast)
if string.sub(client, 1, 1) == '*' and waited_ms < STALE_MS then

reserve(lock, queue, entry, value)
return false
elseif listening ~= 0 and waited_ms < STALE_MS then


if not listening or (unqueued > 0 and last_token % 2 == 1) then
tell(channel, listening and 'later' or 'try')
return false
end
local token = grant_to and grant_to(value, ttl_ms)
if token then
redis.call('ZREM', queue, entry)
tell(channel, string.format('%s %s %.0f', value, token, waited_ms))
else
reserve(lock, queue, entry, value)
tell(channel, 'try')
end
return true
end

tell(channel, 'try')
redis.call('ZREM', queue, entry)
end
return false
end`;var Jl=`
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
return tell(channel_of(lock, queue) .. ':to:' .. client, 'later')
end
end
end

local function release(first, last, value, notifies, revoked_ms)
local count, heard = 0, 0
for i = first, last, 4 do
local holder = redis.pcall('GET', KEYS[i])
local keep_ms = revoked_ms > 0 and math.max(revoked_ms, redis.call('PTTL', KEYS[i]) + 1) or 0
local was_held, is_free
if type(holder) ~= 'table' then
local token = token_of(holder, value)
was_held = token and redis.call('DEL', KEYS[i])
is_free = token and not (notifies and hand_over(KEYS[i], KEYS[i + 3], token, granter(KEYS[i], KEYS[i + 1])))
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

if not was_held or not is_checked or until_ms then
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
answers[i] = release(key, last, ARGV[arg + 1], ARGV[arg + 2] == '1', tonumber(ARGV[arg + 3]))
key = last + 1
end
save_high()
return table.concat(answers, '\\n')
`;var ed=[Zl,_,b,q,S,N,p,fr,p,T,w,A,p,B,p,Ce,hr,Jl].join(`
`);var td=`
local key, period_ms, next_ms = KEYS[1], tonumber(ARGV[1]), tonumber(ARGV[2])
local now, tolerance_ms = now_ms(), period_ms / 4
local due_ms = tonumber(redis.call('GET', key)) or 0

local function store(ms)
redis.call('SET', key, string.format('%.0f', ms), 'PX', string.format('%.0f', math.max(1, ms + period_ms - now)))
end

if next_ms then
if next_ms > due_ms then
store(next_ms)
end
return 'stored'
elseif now >= due_ms - tolerance_ms then
return string.format('due %.0f', math.max(due_ms, now - tolerance_ms) + period_ms)
elseif due_ms > now + period_ms + 2 * tolerance_ms then

store(now + period_ms - tolerance_ms)
end
return 'early'
`;var nd=[ft,w,td].join(`
`);var rd=`
local refused = refusal()
local now = now_ms()


local function closed(lock, value)
local kind = redis.call('TYPE', lock).ok
if kind == 'string' then
return redis.call('PTTL', lock)
elseif kind == 'zset' then
redis.call('ZREMRANGEBYSCORE', lock, '-inf', now)
local wanted = redis.call('ZSCORE', lock, '!')
if wanted and not redis.call('ZSCORE', lock, value) then
return wanted - now, 'waiting-writer'
end
elseif kind ~= 'none' then
return 'broken the lock is a ' .. kind
end
return nil
end

local function share(first, last, value, ttl_ms, hint, fixed)
local token, counters, held_ms, by, writer = hint, {}, nil, nil, nil
for i = first, last, 3 do
local counter = redis.pcall('GET', KEYS[i + 1])
if type(counter) == 'table' then
return 'broken ' .. counter.err
elseif redis.call('EXISTS', KEYS[i + 2]) == 1 then
return 'released'
end
counters[i] = counter_value(counter)
token = math.max(token, counters[i])
local ms, who = closed(KEYS[i], value)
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
return table.concat(answers, '\\n')
`;var od=[_,_,b,q,S,N,fe,p,w,J,p,B,p,T,A,rd].join(`
`);var sd=`
local value, ttl_ms, own = ARGV[3], ARGV[4], {}
for i = 2, #KEYS do
local held = holds(KEYS[i], value)
if type(held) == 'string' then
return held
end
own[#own + 1] = held and KEYS[i] or nil
end
if ttl_ms ~= '0' and #own < #KEYS - 1 then
return 'lost'
end
for _, lock in ipairs(own) do
if ttl_ms ~= '0' then
lengthen(lock, value, ttl_ms, is_shared(lock))
elseif is_shared(lock) then
redis.call('ZREM', lock, value)
else
redis.call('DEL', lock)
end
end
return ttl_ms == '0' and 'released ' .. #own or 'extended'
`;var id=[ur,b,p,C,T,w,A,_e,sd].join(`
`);var ad=`







local publish = ARGV[3]
`;var ld=`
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
`;var dd=`is_free = not hand_over(locks[i], queues[i], tonumber(string.sub(holders[i], #value + 2)))
end
local heard = is_free and tell(channel_of(locks[i], queues[i]), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 ' .. heard, false
end
end
return is_usual and requests or table.concat(answers, '\\n')
`;var cd=[ad,b,p,fr,ld,Ce,w,hr,dd].join(`
`);var ud=`










`;var md=`


local QUEUE_TTL_MS = 3000

local function enqueue(queue, ticket, client, ttl_ms, value)
redis.call('ZADD', queue, ticket, string.format('%s %s %.0f %s', client, ttl_ms, now_ms(), value))
redis.call('PEXPIRE', queue, QUEUE_TTL_MS)
end

local function leave(queue, ticket, client)
for _, entry in ipairs(redis.call('ZRANGEBYSCORE', queue, ticket, ticket)) do
if string.sub(entry, 1, #client + 1) == client .. ' ' then
redis.call('ZREM', queue, entry)
end
end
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
local last = first + 3 * count - 1
for i = 1, count do
leave(KEYS[last + i], ticket, client)
end
if ttl_ms == '0' then
return 'released'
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
return type(holder) == 'string' and not string.find(holder, '@', 1, true) and answer .. ' unqueued' or answer
end

local answers, key = {}, 3
for arg = 6, #ARGV, 7 do
answers[#answers + 1] = wait(key, tonumber(ARGV[arg]), unpack(ARGV, arg + 1, arg + 6))
key = key + 4 * ARGV[arg]
end
save_high()
return table.concat(answers, '\\n')
`;var fd=[ud,_,b,q,S,N,fe,p,w,J,p,C,B,p,T,A,Ee,md].join(`
`);var hd=`
local answers, key = {}, 2
for arg = 3, #ARGV, 2 do
local shared, ms = 0, ARGV[arg + 1]
for i = key, key + ARGV[arg] - 1 do
if is_shared(KEYS[i]) then
shared = shared + 1
if ms == '0' then
redis.call('ZREM', KEYS[i], '!')
else
lengthen(KEYS[i], '!', ms, true)
end
end
end
answers[#answers + 1] = 'wanted ' .. shared
key = key + ARGV[arg]
end
return table.concat(answers, '\\n')
`;var pd=[mr,b,p,C,T,w,A,_e,hd].join(`
`);var mh="acquire admit extend inspect join look queue raise release share want".split(" ");function yd(n){return mh.includes(n)?`${n}-v2`:n}var hh={acquire:bl,admit:Rl,adopt:Sl,check:Il,extend:Vl,inspect:Dl,join:Gl,look:Wl,peek:Ql,queue:jl,raise:zl,release:ed,schedule:nd,share:od,touch:id,unlock:cd,wait:fd,want:pd};function ph(n,e){let t=fh("sha1").update(e).digest("hex");return{name:yd(n),source:e,sha1:t}}var yh=Object.fromEntries(Object.entries(hh).map(([n,e])=>[n,ph(n,e)]));function pr(){return yh}var yr=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};var Me=class{#e;#t=[];tickCount=0;#n=()=>{this.tickCount++;let e=this.#t;this.#t=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e=di){this.#e=e}get hasCallbacks(){return this.#t.length>0}add(e){this.#t.length===0&&this.#e(this.#n),this.#t.push(e)}whenDrained(){return new Promise(e=>this.add(e))}};var Vt={idlePollers:16,confirmations:512,requestsInCall:128,probedRecords:64};var gr=class{bytes=0;#e;#t=0;#n=Number.NEGATIVE_INFINITY;constructor(e){this.#e=e}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432;if(r){let o=this.#e.monotonicMs();if(o-this.#n<5e3)return;this.#n=o}return this.bytes+=t,{bytes:t,resetCount:this.#t,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#t&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#t++,this.bytes=0}};var gh=/can't run this command or subcommand.*?(\w{40}).*?user_script:(\d+)\.?\s*$/,kh=/access (one|at least one) of the keys/,_s=" (the Redis user needs";function gd(n,e,t){if(n.message.includes(_s))return;let[,r,o]=gh.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${_s} the permission ${i.join(" ")})`:kh.test(n.message)&&(n.message+=`${_s} access to the lock's key and to ~${t}*)`)}var bh=3,kr=class{#e;#t;#n;#r;#o;#s=!1;#i=0;#l=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#l||(this.#s=!0,this.#o===void 0&&this.#a())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#l=!0,this.#o?.cancel()}#a(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#s&&!this.#n()||((this.#s||++this.#i>=bh)&&(this.#s=!1,this.#i=0,this.#e.probeServer?.(this.#t)),this.#o=this.#t.setTimer(()=>this.#a(),100))}};var br=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var ht=class{#e=new Map;merge(e){let{script:t}=e[0].request,r=this.#e.get(t)??[],o=r.find(l=>wh(e,l.parts));if(o!==void 0)return o.whole;let s=[],i=[];for(let l=0;l<e.length;l++){let{request:d}=e[l];for(let c=0;c<d.keys.length;c++)s.push(d.keys[c]);for(let c=0;c<d.args.length;c++)i.push(d.args[c])}let a={script:t,keys:s,args:i,cachedUnbatchedCall:void 0};return this.#e.set(t,[...r.slice(-1),{parts:e,whole:a}]),a}};function wh(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var kd=new Set;function bd(n,e){wr("TIDELOCK_EVICTION",`Redis at ${n} has maxmemory-policy ${e}. When its memory is full, it can evict a lock that is held, and two clients will hold that lock. Set maxmemory-policy to noeviction, or keep locks on another server.`)}function wd(n,e){wr("TIDELOCK_UNKNOWN_SERVER",`Scripts on Redis at ${n} can't identify the server, so tidelock can only notice a restart ${e?"when a client connects or reconnects":"by a lost connection"}. After data loss, two clients may hold the same lock. If an ACL forbids INFO and OBJECT, allow one of them. Some servers, such as Kvrocks, have no run ID at all. If yours never loses a write, set restart: 'disk'.`)}function Cs(n,e,t){wr("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using ${e}. After a server loses data, two clients may hold the same lock. Give all of them ${t}, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function Rd(n){wr("TIDELOCK_DATABASE",`Your Redis client uses database ${n}, so tidelock/node-redlock stores its locks there, as redlock does. @sesamecare-oss/redlock stores them in database 0, and would not see them. If you are replacing that package, add db: 0 to the settings. Otherwise add db: ${n} to silence this warning.`)}function wr(n,e){kd.has(e)||(kd.add(e),process.emitWarning(e,{type:"TidelockWarning",code:n}))}function vd({protectedTtlMs:n,servers:e}){let t=e.length>1?e.map(r=>r.replace(/[\s,]/g,"_")).sort():[];return[n,...t].join(",")}function Sd(n,e,t){let[[r,...o],[s,...i]]=[e.split(","),t.split(",")];r!==s?Cs(n,`a maxTtlMs of ${s} instead of ${r} (without the option, it counts as 10000)`,"the same maxTtlMs"):Rh(o,i)&&Cs(n,`the servers ${i.join(", ")} instead of ${o.join(", ")}`,"the same servers")}function Rh(n,e){if(n.length===0||e.length===0)return!1;let t=n.filter(r=>e.includes(r)).length;return n.length!==e.length||t>0&&t<n.length}var vh=3,Sh=32,Eh=250,Rr=class{instance;isSuspected=!1;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#l;#a;#d;#c;#m;#u=()=>this.#R(!1);#f=[];#b=!1;#p;#h=!1;#g=()=>{this.#r.aborted||(this.#p.reset(),this.#s.onReconnect(this.#a===void 0?[this.#o]:void 0),this.#i.flush(),this.#e.onReconnect?.(this.#t))};#w=0;overdueAtMs=Number.NEGATIVE_INFINITY;constructor(e,t){this.instance=e,this.#e=t,this.#t=t.instanceIndex??0;let{scripts:r,restartPolicy:o,world:s,layout:i,limits:a=Vt}=t;this.#p=new gr(s),this.#s=new cr(e,{script:r.check,layoutArgs:vs(i),restartPolicy:o,setup:t.setup,world:s,signal:this.#r,maxProbedRecords:a.probedRecords,allRecordKeys:()=>this.#a?.allRecordKeys(t.slots),onChecked:(l,d)=>this.#k(l,d)}),this.#i=new br(s,l=>this.send(l,()=>{})),this.#l=new kr(e,s,t),this.#o=es(t.prefix),this.#d=t.endOfTick??new Me,this.#c=t.endOfTurn??new Me(l=>t.world.defer(l)),this.#m=t.merger??new ht,e.isCluster===!0&&this.#y(),e.onReconnect?.(this.#g)}send(e,t){let r=this.#p.bytes>0||this.#f.length>0||this.#b;if(!r&&this.#h&&this.#a===void 0){this.#C([{request:e,listener:t}],!0);return}this.#f.length===0&&(r&&this.#h?this.#c:this.#d).add(this.#u),this.#f.push({request:e,listener:t})}flush(){this.#R(!0)}#R(e){let t=this.#f;t.length!==0&&(this.#f=[],this.#b=t.length>1,this.#b?this.#O(t,e):this.#C(t,e))}probeWhileReconnecting(){this.#l.onWait()}get isUsed(){return this.#s.isUsed}get isSharded(){return this.#a!==void 0}async subscribe(e,t,r){try{return await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}markSuspected(){this.isSuspected=!0,this.#w=this.#e.world.monotonicMs()}markOverdue(){this.markSuspected(),this.overdueAtMs=this.#w}tryStartProbe(){let e=this.#e.world.monotonicMs();return e-this.#w<Eh?!1:(this.#w=e,!0)}restartRecordKeyFor(e){return this.#a===void 0?this.#o:this.#a.recordKeyInSlotOf(e)}async close(){this.#i.close(),this.#l.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#k(e,t){let{evictionPolicy:r,availableDetections:o,id:s,graceLeftMs:i,otherSetup:a}=t;a!==""&&Sd(this.#e.prefix,this.#e.setup,a),r!==""&&bd(this.instance.name,r),o==="none"&&this.#e.restartPolicy.mode==="record"&&wd(this.instance.name,s!==""),i>0&&this.#e.onGracePeriod?.(e,i)}#y(){this.#a??=new at(this.#e.prefix,this.#e.keyPrefix)}#S({script:e}){return this.#e.callPrefixes(this.#s.detection)[e]}#O(e,t=!1){let{requestsInCall:r}=this.#e.limits??Vt;for(let o of _h(e,this.#a)){let a=o.length===e.length&&this.#p.bytes===0&&this.#h&&o.length>=Sh?Math.min(Math.ceil(o.length/2),r):r,l=this.#S(o[0].request).isUnbatched===!0?1:a;for(let d=0;d<o.length;d+=l)this.#C(o.slice(d,d+l),t)}}#C(e,t=!1){this.#l.onRequest();let r=this.#p.add(e);r!==void 0?this.#M({batch:e,backlogEntry:r,isInsideSendCall:t,restartCheckRetries:0}):xt(()=>this.#L(e,new Error("stalled: too many requests are waiting for a reply")))}#M(e){let{batch:t}=e,{request:r}=t[0],o=this.#S(r),s=this.#T(r,o);o.needsCheck===!0&&this.#s.beforeCall(s,r.script==="peek");let{keys:i,args:a}=this.#v(t.length===1?r:this.#m.merge(t),o,s),l={script:this.#e.scripts[r.script],keys:i,args:a,signal:this.#r},d=c=>{e.isInsideSendCall?xt(()=>d(c)):this.#E(e,s,c)};o.onDiskWithinMs===void 0?this.#h=Nt(this.instance,l,d):cl(this.instance,l,o.onDiskWithinMs,d),e.isInsideSendCall=!1}#T({firstKey:e,keys:t},r){if(this.#a===void 0)return e??this.#o;let o=t[0]??"";return r.firstKey==="any"?o:e??this.#a.recordKeyInSlotOf(o)}#v(e,t,r){return this.#a!==void 0?Es(e,t,r):(e.cachedUnbatchedCall?.callPrefix!==t&&(e.cachedUnbatchedCall=Es(e,t,r)),e.cachedUnbatchedCall)}#E(e,t,r){let o=this.#S(e.batch[0].request);g(r)?(gd(r,Object.values(this.#e.scripts),this.#e.prefix),mn(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),t===this.#o&&Js(r)?this.#x(e):this.#_(e,r)):o.needsCheck===!0&&!this.#s.isTrustedReply(t,r)?e.restartCheckRetries++<vh?this.#A(e,t):this.#_(e,new Error("the server's identity changes with every request")):(o.isVote===!0&&(this.isSuspected=!1),this.#_(e,r))}async#A(e,t){let r=await this.#s.check(t);r===void 0?this.#M(e):this.#E(e,t,r)}#x({batch:e,backlogEntry:t}){this.#y(),this.#p.remove(t,!0),this.#O(e)}#_({batch:e,backlogEntry:t},r){this.#p.remove(t,!g(r)),this.#L(e,r)}#L(e,t){if(t===e.length){for(let o=0;o<e.length;o++){let s=e[o];s.listener(Ed(s),this.#t)}return}let r=g(t)?void 0:La(t,e.map(Ed));for(let[o,{request:s,listener:i}]of e.entries()){let a=r?.[o]??(g(t)?t:[t]);g(a)&&this.#i.add(s);let l=s.fallback?.(a);l!==void 0?this.send(l,i):i(a,this.#t)}}};function _h(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o:`${o} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function Ed({request:n}){return n.expectedAnswer??1}import{channel as Ch}from"node:diagnostics_channel";var xe=class{count=0;#e;#t;constructor(e,t){this.#e=Ch(So[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=e();this.#e.publish(t),this.#t?.record(t)}},vr=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;#e;constructor(e){this.hasSpans=e!==void 0,this.#e=e,this.rounds=new xe("round",e),this.grants=new xe("grant",e),this.refusals=new xe("refusal",e),this.extensions=new xe("extension",e),this.losses=new xe("loss",e),this.releases=new xe("release",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,held:e}}span(e,t){return this.#e===void 0?t():this.#e.span(e,t)}};var Kt=class{#e=new Er;#t=new WeakMap;#n=new Sr(this,void 0);isClosed=!1;get hasWaitingCalls(){return this.#e.size>0}get closedError(){return new Error("the locks are closed")}throwIfClosed(){if(this.isClosed)throw this.closedError}forSignal(e){return e===void 0?this.#n:new Sr(this,e)}close(){this.isClosed=!0,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#r(e,t);return()=>{r(),o?.()}}#r(e,t){let r=this.#t.get(e);if(r===void 0){let o=new Er;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},Sr=class{#e;#t;constructor(e,t){this.#e=e,this.#t=t}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed()}onCancel(e){return this.#e.listen(this.#t,e)}},Er=class{#e=new H;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new H;for(let t of e)t()}};var _r=class{#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#l(_d(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#l(_d(e)%this.#e.length):this.#r}#l(e){let{votes:t}=this.#t,r=[],o=0;for(let s=0;s<this.#e.length;s++){let i=(e+s)%this.#e.length,a=this.#e[i];a.isSuspected?a.tryStartProbe()&&r.push(i):o<t&&(o++,r.push(i))}return o<t?this.#r:r}};function _d(n){let e=0;for(let t=0;t<n.length;t++)e=e*31+n.charCodeAt(t)|0;return e>>>0}function Cd(n,e,t,r){let o=Za(e),s=ko(n.length,e.tolerate,e.quorum);Th(n),o.waitForDisk&&xh(n);let i=Mh(o,t),a=fl(o,{...i,isAlone:n.length===1}),l=new Me,d=new ht,c=new Me(se=>o.world.defer(se)),u=o.waitForDisk?K(o,o.maxTtlMs):void 0,{counterIdleMs:m,tombstoneMs:f,spareAfterMs:h}=o,{layout:y}=r,k={layout:y,restartPolicy:a,counterIdleMs:m,tombstoneMs:f,diskTimeoutMs:u},L=Ss(k,"PUBLISH"),Xe=Ss(k,"SPUBLISH"),yo=vd({...o,servers:n.map(({name:se})=>se)}),ze=n.map((se,kc)=>new Rr(se,{scripts:i.scripts,limits:i.limits,slots:i.slots,keyPrefix:i.keyPrefix,restartPolicy:a,setup:yo,...r,callPrefixes:se.isCluster===!0?Xe:L,prefix:o.prefix,world:o.world,instanceIndex:kc,endOfTick:l,endOfTurn:c,merger:d}));return{settings:o,quorum:s,batchers:ze,hasCluster:n.some(({isCluster:se})=>se===!0),allInstances:[...ze.keys()],instanceSelector:new _r(ze,{quorum:s,endOfTurn:c,hasSpares:h>0}),endOfTick:l,endOfTurn:c,cancellations:new Kt,renewalCancellations:new Kt,sharedTimer:new or(o.world),tokenHints:new yr(o.world),reporter:new vr(o.telemetry),safeguards:i,restartPolicy:a}}function Mh({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0,failsFast:!0},overlapMs:ml,protectedTtlMs:n,scripts:pr(),limits:Vt,...e}}function Cr({batchers:n,safeguards:e},t){let r=n[t]?.instance;return r?.isClosed?.()!==!0&&(!e.failsFast||r?.connectionError?.()===void 0)}function F({batchers:n,quorum:e}){return n.filter(({instance:t})=>t.isClosed?.()===!0).length>e.mayBeSilent}function Te({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].instance.isReconnecting?.()===!0&&t++;return t>e.mayBeSilent}function Mr({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function xh(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function Th(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var Md=3,Ah=1e3,Q=class n{claim;ballot;#e;#t;dueAtMs=0;timerLink;#n=0;#r=Md;#o;#s;#i;#l;#a;#d=(e,t)=>{let r=this.#t.request.isAcquisition?me(e):Hn(e),o=Qa(e);r.kind==="held"&&o!==void 0&&(this.#a??=[]).push({value:o,pttlMs:r.pttlMs}),this.#p(t,r,!1)};constructor(e,t,r=new rr(e,t)){this.#e=e,this.#t=t,this.claim=t.request.claim,this.ballot=r}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:x(e.settings)});return await r.run(),r}get lease(){return this.ballot.lease}get round(){return this.ballot.round}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:er(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new sr(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){let e=this.#a??[],t=s=>e.filter(i=>i.value===s).length,[r]=[...e].sort((s,i)=>t(i.value)-t(s.value));if(r===void 0)return;let o=this.ballot.elapsedMs-this.tookMs;return Je(r.value,r.pttlMs<0?-1:Math.max(0,r.pttlMs-o))}get verdicts(){return this.#e.batchers.map(({instance:e},t)=>Bt(e,Lh(this.round,t)))}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t,{batchers:s,quorum:i}=this.#e;this.#i=e;for(let a=0;a<r.length;a++)s[r[a]]?.send(o,this.#d);this.#l=t?.onCancel(()=>this.#c()),this.#k(this.lease.since.monotonicMs,r.length<i.instances)}acceptHandOver(e){let t=this.#s===void 0?this.ballot.acceptHandOver(e):void 0;return t&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},t)}cancel(){this.#t.request.isAcquisition&&this.#c()}#c(){this.#h(this.ballot.phase,this.ballot.step({kind:"cancel"})),this.#R()}onDue(){let{instanceStates:e,phase:t}=this.round;if(e.forEach(({kind:r},o)=>{r==="asked"&&this.#e.batchers[o]?.markOverdue()}),t==="lost")this.#R();else if(e.some(({kind:r})=>r==="spare"))this.#h(t,this.ballot.step({kind:"ask-spares"}));else if(this.#m())this.#f();else{let r=Math.round(this.ballot.elapsedMs);this.#h(t,this.ballot.step({kind:"time-out",afterMs:r,elapsedMs:0}))}}#m(){let{quorum:e,sharedTimer:t}=this.#e,{instanceStates:r}=this.round;return this.#b()<qt||t.isClosing||r.some(mt)&&r.some(({kind:s})=>s==="granted")?!1:r.filter(({kind:s},i)=>Oh(s)?Cr(this.#e,i)||this.#u(i):s!=="against").length>=e.votes}#u(e){let{instance:t}=this.#e.batchers[e];return t.isReconnecting?.()!==!0||this.ballot.elapsedMs>=Ah?!1:(t.lastFailedProbeAtMs?.()??Number.POSITIVE_INFINITY)<this.lease.since.monotonicMs}#f(){let{settings:e,sharedTimer:t}=this.#e;this.dueAtMs=e.world.monotonicMs()+Math.min(this.#y(),this.#b()),t.add(this),!(Te(this.#e)||++this.#n<this.#r)&&(this.#r*=2,this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:r},o)=>{r==="raising"?this.#g(o,this.round.token):r==="asked"&&this.#e.batchers[o]?.send(this.#t.request,this.#d)}))}#b(){return Math.min(this.#t.maxReplyWaitMs,this.ballot.budgetMs)-this.ballot.elapsedMs}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}onLockEnded(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockEnded()}decline(){let e=E(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockEnded()}#p(e,t,r){let{ballot:o}=this;t.kind==="granted"||t.kind==="held"?this.#e.tokenHints.recordToken(t.token):$n(t)&&this.#e.batchers[e]?.markSuspected(),this.#h(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),t.kind==="granted"&&this.#t.onGrant?.(e),this.#o?.delete(e)===!0&&(this.#o.size===0&&this.#e.sharedTimer.delete(this),t.kind!=="held"&&t.kind!=="granted"&&this.pendingReleases.releaseUnusedGrant(e))}#h(e,t){let{batchers:r,sharedTimer:o,settings:s}=this.#e;for(let a=0;a<t.length;a++){let l=t[a];l.kind==="decide"?(o.delete(this),this.#l?.(),this.#i?.()):l.kind==="ask"?(r[l.instance]?.send(this.#t.request,this.#d),this.#k(s.world.monotonicMs(),!1)):l.kind==="raise"?this.#g(l.instance,l.token):e!=="lost"?this.#w(l.instance):this.pendingReleases.releaseLateGrant(l.instance)}if(e!=="voting"||this.ballot.phase!=="raising")return;let i=this.round.instanceStates.some(({kind:a})=>a==="spare");this.#k(s.world.monotonicMs(),i)}#g(e,t){this.#e.batchers[e]?.send(Va(this.claim,t),r=>this.#p(e,me(r),!0))}#w(e){let{instanceStates:t}=this.round,r=t[e],o=this.#n<Md;if(!(o&&r!==void 0&&mt(r))){if(!o||r?.kind!=="asked"||!t.some(mt)){this.pendingReleases.releaseUnusedGrant(e);return}this.#o??=new Set,this.#o.add(e),this.#e.sharedTimer.add(this)}}#R(){if(this.#o!==void 0){this.#e.sharedTimer.delete(this);for(let e of this.#o)this.pendingReleases.releaseUnusedGrant(e);this.#o=void 0}}#k(e,t){let{settings:r,sharedTimer:o}=this.#e,s=this.#y();this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}#y(){return K(this.#e.settings,this.#t.request.ttlMs)}};function Oh(n){return n==="asked"||n==="raising"}function Bt(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function Lh(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}function He({batchers:n,settings:e,quorum:t},{request:r,ttlMs:o,parse:s,isEnough:i}){let a=[];return new Promise(l=>{let[d,c]=[0,!1],u=()=>{f.cancel(),l([...a])},m=()=>{c=!0;let k=n.filter(({instance:L})=>L.connectionError?.()===void 0);a.length>=t.votes||k.length<t.votes?u():f=e.world.setTimer(u,Math.min(x(e,0),o),Td)},f=e.world.setTimer(m,K(e,o),Td),h=n.map((k,L)=>typeof r=="function"?r(L):r),y=h.filter(k=>k!==void 0).length;for(let[k,L]of h.entries())L!==void 0&&n[k]?.send(L,(Xe,yo)=>{let ze=s(Xe,yo);ze!==void 0&&a.push(ze);let se=c&&a.length>=t.votes;(++d===y||se||i(a))&&u()})})}async function Ae(n,{resource:e,action:t,request:r,parse:o,isEnough:s}){let{batchers:i,quorum:a,settings:l}=n,d=[],c=l.world.monotonicMs(),u=await He(n,{request:r,ttlMs:l.maxTtlMs,parse:(h,y)=>{let k=o(h,y);return d[y]=k===void 0?me(h):xd,k},isEnough:h=>h.length>=a.votes&&s?.(h)===!0});if(u.length>=a.votes)return u;let m=Math.round(l.world.monotonicMs()-c),f=i.map(({instance:h},y)=>Bt(h,d[y]===xd?Ph:d[y]??{kind:"timed-out",afterMs:m}));throw new v({resources:[e],reason:"refused",verdicts:f,quorum:a.votes,attempts:1,action:t})}var xd={kind:"granted",token:0},Ph={kind:"unanswered"},Td={keepsAlive:!0};function xr(n,e,t){if(typeof n=="function"){let o=n(e);return o>0?o:0}let r=(n.baseMs??5)*2**Math.min(e-1,30);return t()*Math.min(n.capMs??1e3,r)}var D=1e3;var ee=class{channels;localQueueNames;keepsTurnWhileHeld=!0;queued;params;#e;#t=!1;constructor(e,t,r){this.queued=r,this.params=e,this.#e=t,this.channels=e.keys.map(({channel:o})=>o),this.localQueueNames=e.keys.map(({resource:o})=>o)}get maxRetryDelayMs(){return D}buildRequest(e){let{keys:t,ttlMs:r,tokenHint:o}=this.params;return{request:lt({resources:t,value:e},r,o())}}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);return t.length>0&&this.#e!==void 0&&(this.#t=!0,this.#e(Math.min(Math.max(...t),D)+Ih)),!1}onFinished(e){this.#t&&!e&&this.#e?.(0)}},Ih=100;var Ad=2e3,Od=500,qh=-1,Nh=-2;function Vh(n,{resource:e}){return{queueKey:V(`${n}line:`,e).lock,livenessKey:V(`${n}alive:`,e).lock}}var Tr=class extends ee{#e;#t;#n;#r=0;#o;constructor(e,t,r){super(t,r),this.#e=e,this.#t=t.keys.map(o=>Vh(e.settings.prefix,o)),this.#n=t.waiter,this.channels=[...this.channels,...this.#t.map(({queueKey:o})=>o)],this.localQueueNames=[]}get maxRetryDelayMs(){return Od}async mayRequest(){let e=this.#e.settings.world.monotonicMs();if(this.#o!==void 0&&e-this.#o<Od)return!0;let t=await this.#s(),r=Math.max(...t.map(a=>a.ticket),this.#r),o=t.every(a=>a.ticket===r);this.#r=r,o||(t=await this.#s());let{votes:s}=this.#e.quorum,i=t.length<s||t.filter(({aheadCount:a})=>a===0).length>=s;return this.#o=i?e:void 0,i}onFinished(e){super.onFinished(e);let t=e?qh:Nh,r=ns(this.#t,this.#n,t,Ad);for(let o of this.#e.batchers)o.send(r,()=>{})}#s(){return He(this.#e,{request:ns(this.#t,this.#n,this.#r,Ad),ttlMs:this.params.ttlMs,parse:Bh,isEnough:e=>Kh(e,this.#e.quorum.votes)})}};function Kh(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return t>=e||n.length-t>=e}function Bh(n){if(!Array.isArray(n)||R(n[0])!=="place")return;let[e,t]=[O(n[1]),O(n[2])];return e>=0&&t>=0?{aheadCount:e,ticket:t}:void 0}var Ld=1e3,Ar=class extends ee{#e;#t;#n;#r=Ld;#o;constructor(e,t,r){super(t,r);let{world:o}=e.settings;this.#e=e,this.#t=o.nowMicros(),this.#o=o.monotonicMs()+Ld}buildRequest(e){let{keys:t,ttlMs:r,tokenHint:o}=this.params,s=this.#e.settings.world.monotonicMs();if(s>=this.#o&&(this.#s(),this.#n!==void 0&&(this.#t=this.#e.settings.world.nowMicros()),this.#n={resources:t,value:`r${e}`},this.#r*=2,this.#o=s+this.#r),this.#n===void 0)return super.buildRequest(e);let i={ticket:this.#t,reservation:this.#n.value};return{request:Un({resources:t,value:e},r,o(),i)}}onFinished(e){super.onFinished(e),(!e||this.#e.batchers.length>1)&&this.#s()}#s(){let e=this.#n;if(e===void 0)return;let t=Wn(e,this.#t),r=E(e,"waiters",this.params.ttlMs);for(let o of this.#e.batchers)for(let s of[t,r])o.send(s,()=>{})}};var ke=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};var Oe=class n{resources;state;#e;#t=new Set;#n=new ke;#r;#o=0;waitingCount=0;constructor(e,t,r){this.#e=e,this.resources=t,this.state=r;let o=e.tryTakeTurn(t);o!==void 0?this.#s(o):e.waitForTurn(t,this.#n.whenOpen).then(s=>{s!==void 0&&this.#t.size>0?this.#s(s):s?.leave()}),e.openGroup(this)}static findOpen(e,t){let r=e.findOpenGroup(t);return r instanceof n?r:void 0}get leader(){return this.#t.values().next().value}join(e){let t=new Ms(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},Ms=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};var Dh=3,Or=1e3,Fh=16,Lr=class{count=Number.POSITIVE_INFINITY;trySpend(){return this.count===0?!1:(this.count--,!0)}},Pr=class extends ee{keepsTurnWhileHeld=!1;#e;#t;#n=new Lr;#r=0;#o="";#s;#i=[];constructor(e,t){super(t),this.#e=e,this.#t=e.settings.world.nowMicros()}joinGroup(e){let t=Oe.findOpen(e,this.localQueueNames);t?.state instanceof Lr&&(this.#n=t.state);let r=this.#n;return(t?.state===r?t:new Oe(e,this.localQueueNames,r)).join(s=>r.trySpend()||s)}buildRequest(e){let{keys:t,ttlMs:r,tokenHint:o}=this.params;return this.#o=e,this.#s!==void 0&&this.#a(E({resources:t,value:this.#s},"nobody",Or)),{request:Pa({resources:t,value:e,mode:"shared"},r,o())}}afterRequest(){let{keys:e,tokenHint:t}=this.params;if(this.#r<Dh||e.length>1)return;this.#l();let r=`r${this.#o}`;this.#s=r,this.#i=this.#e.instanceSelector.selectForQueue(e[0].lock);let o={ticket:this.#t,reservation:r},s={resources:e,value:r};this.#a(Un(s,Or,t(),o),(i,a)=>{me(i).kind==="granted"&&this.#e.batchers[a]?.send(E(s,"waiters",Or),()=>{})});for(let i of this.#e.batchers)i.flush()}onRefused(e){return e.some(({kind:t})=>t==="held")&&this.#r++,this.#n.count=0,!1}onFinished(e){e&&(this.#n.count+=Fh),this.#s!==void 0&&(this.#l(),this.#a(E({resources:this.params.keys,value:this.#s},"waiters",Or)))}#l(){this.#s!==void 0&&this.#a(Wn({resources:this.params.keys,value:this.#s},this.#t))}#a(e,t=()=>{}){for(let r of this.#i)this.#e.batchers[r]?.send(e,t)}};var Gh=100,Ir=class extends ee{keepsTurnWhileHeld=!1;#e;#t=!1;constructor(e,t,r){let o=e.keys.length===1;super(e,void 0,o&&r?e.keys:void 0),this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#t?Gh:0),D)}retryDelayMs(){return this.#e.meanDelayMs}onRefused(e){return this.#t=this.queued!==void 0&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e),!1}};var Uh=3e4,Wh="The grace period is this long because a client has set maxTtlMs, or runs tidelock 0.1",xs="If two holders would only waste work, restart: 'nothing' turns the grace period off",Hh="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",Qh="Its hash slot is moving to another node, and grants new locks again when that is finished";function re(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var Dt=20;function Qe(n,e){let t=n.map(r=>r.kind==="unrecovered"?{...r,kind:"quarantined",leftMs:Dt}:r);return re(t,e)}function Pd(n,e){let t=re(n,e),r=n.flatMap(s=>s.kind==="down"?[s.cause]:[]);return r.some(mn)?[Hh]:r.some(_t)?[Qh]:t===0?[]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(t/1e3)} s`,...t>Uh?[Wh]:[],xs]}var Ft=class{permits;areShort=!1;nextFreeInMs=D;heldBack=new Map;#e;#t;#n;#r;constructor(e,t){this.#e=e,this.#t=t,this.permits=t.keys.length,this.#n=[...t.keys.keys()]}get isEmpty(){return this.#n.length===0}get isScanning(){return this.#r!==void 0}take(){return this.isEmpty?void 0:this.#n.splice(this.#s(this.#n.length),1)[0]}guess(){return this.#s(this.permits)}scan(){return this.#n=[],this.#r??=this.#o(),this.#r}async#o(){let{votes:e}=this.#e.quorum,t=await He(this.#e,{request:Gn(this.#t.keys),ttlMs:this.#t.ttlMs,parse:Ts,isEnough:r=>r.length>=e});this.#r=void 0,this.nextFreeInMs=D;for(let r=0;r<this.permits;r++){let o=t.map(s=>s[r]??-1);o.filter(s=>s===0).length>=e?this.#n.push(r):this.nextFreeInMs=Math.min(this.nextFreeInMs,$h(o,e))}}#s(e){return Math.floor(this.#e.settings.world.random()*e)}};function $h(n,e){return n.filter(r=>r>=0).sort((r,o)=>r-o)[e-1]??D}function Ts(n){if(!(!Array.isArray(n)||R(n[0])!=="seen"))return n.slice(1).map(O)}var Yh=.25,qr=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get grant(){return this.#n.get(this)}holdBack(e){let{group:t,isLeader:r}=this.#e;this.#n.set(this,e),t.admitWaiting(),r||t.leader?.wake();let{budgetMs:o,tookMs:s,elapsedMs:i}=e.ballot;return s+(o-s)*Yh-i}claim(){let{grant:e}=this;return e!==void 0&&e.ballot.elapsedMs>=e.ballot.budgetMs&&this.release(),this.#n.delete(this)?e:void 0}release(){this.grant?.decline(),this.#n.delete(this)}async waitForYounger(e){if(this.#r()!==this)return;let t=new ke,r=this.#e.onWake(()=>t.open());await Promise.race([t.whenOpen,e]),r()}takeFromYounger(){let e=this.#r(),{grant:t}=e;if(!(e===this||t===void 0))return jh(this.#t,e.#t)?this.#n.set(this,t):t.decline(),this.#n.delete(e),e.#e.stepBack(),t.claim.slot}#r(){let e=this;for(let t of this.#n.keys())t.#e.rank>e.#e.rank&&(e=t);return e}};function jh(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var Id=3;function Vr(n,e,t){let r=qd(n,e);return Array.from({length:t},(o,s)=>Gt(n,e,s,r))}function Gt(n,e,t,r=qd(n,e)){let{lock:o,tokenCounter:s,tombstonePrefix:i,channel:a}=V(`${n}permit:${t}:`,e);return{resource:e,lock:o,tokenCounter:s,queue:r,tombstonePrefix:i,channel:a}}function qd(n,e){return V(`${n}permit:0:`,e).queue}var Nr=class{channels;localQueueNames;keepsTurnWhileHeld=!1;queued;queueTicket;heldBack;#e;#t;#n;#r;#o;#s=0;#i=!1;constructor(e,t,r){this.queued=r,this.queueTicket=e.settings.world.nowMicros(),this.#e=e,this.#t=t,this.#n=new Ft(e,t),this.channels=t.keys.map(({lock:o})=>o),this.localQueueNames=[`permits of ${t.keys[0]?.resource??""}`]}get slot(){return this.#o??=this.#n.guess(),this.#o}get maxRetryDelayMs(){return this.#n.nextFreeInMs}joinGroup(e){let t=Oe.findOpen(e,this.localQueueNames);t?.state instanceof Ft&&t.state.permits===this.#n.permits&&(this.#n=t.state);let r=this.#n,o=t?.state===r?t:new Oe(e,this.localQueueNames,r);return this.#r=o.join(s=>(this.#o=void 0,r.areShort&&!s?!1:this.#d()||this.#c()||s&&!r.isScanning)),this.heldBack=new qr(this.#r,this.#t.terms,r.heldBack),this.#r}buildRequest(e){let{keys:t,ttlMs:r,tokenHint:o}=this.#t,{slot:s}=this,i={resources:[t[s]],value:e,slot:s},a=this.#e.instanceSelector.selectFor(t[0].lock);return{request:lt(i,r,o()),instancesToAsk:a}}async onRefused(e){let t=this.#n,r=e.some(({kind:s})=>s==="held");return this.#r?.isLeader===!1?(t.areShort||=!r,this.#u(),!1):(t.areShort=!0,re(e,this.#e.quorum)>0||!await(r?this.#l():this.#a())?(this.#s=0,this.#i=!0,!1):(t.areShort=!r,this.#r?.group.admitWaiting(),!0))}onFinished(e){if(this.heldBack?.release(),!e||this.#r===void 0)return;let{isLeader:t,group:r}=this.#r;t&&(this.#n.areShort=!1),!this.#i&&this.#n.isEmpty&&r.waitingCount>0&&this.#u()}async#l(){if(this.#s++<Id){let e=this.#f();if(await this.heldBack?.waitForYounger(e),this.#d())return!0;await e}return this.#d()||this.#c()}async#a(){return this.#s++>=Id?!1:(await this.#f(),this.#c())}#d(){return this.#m(this.heldBack?.takeFromYounger())}#c(){return this.#m(this.#n.take())}#m(e){return this.#o=e??this.#o,e!==void 0}#u(){this.#n.areShort||this.#f()}#f(){return this.#n.scan().then(()=>this.#r?.group.admitWaiting())}};function $e({settings:n,cancellations:e,hasCluster:t},r,o){e.throwIfClosed();let s=Xn(r),i=ut(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let l=s[0]??"",d=a>0?Vr(n.prefix,l,a):s.length===1?[V(n.prefix,l)]:s.map(c=>V(n.prefix,c));return t&&Xh(d),i.signal?.throwIfAborted(),{resources:s,keys:d,options:i}}function Nd({options:n,keys:e}){return!n.isShared&&n.permits===0&&!n.isFair&&e.length===1}function Vd(n,e,t){let{keys:r,options:o}=e,{ttlMs:s,permits:i,isShared:a,waitMs:l}=o,{tokenHints:d,batchers:c,settings:u}=n,m={keys:r,ttlMs:s,tokenHint:()=>d.highest};if(e.retryPolicy!==void 0)return new Ir(m,e.retryPolicy,l>0);let f=l>0&&!u.waitForDisk?r:void 0;if(i>0)return new Nr(n,{...m,terms:o},f);if(a)return new Pr(n,m);let h=y=>{for(let k of c)k.send(qa(r,y),()=>{})};return o.isFair?new Tr(n,{...m,waiter:t()},l===0?void 0:h):r.length>1&&l>0?new Ar(n,m,h):new ee(m,l===0?void 0:h,f)}function Xh(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>ce(o)!==ce(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var zh=.5,Zh=6500,Jh=.25,ep=5,tp=1e3,np=16;function As(n,e){let t,r,o=!1,s=l=>{!o&&n.isHeld&&n.mayExtend&&(r=e.setTimer(()=>{i()},l))},i=async()=>{t??=new AbortController;try{await n.extend({signal:t.signal})}catch(l){if(l instanceof P)return}s(Kd(n.remainingMs))},a=e.monotonicMs()+Kd(n.remainingMs);return n.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function Kd(n){let e=Math.max(n*zh,ep),t=n-Zh;return t>=n*Jh?Math.min(e,t):e}function Bd(n,e,t){let{held:r}=n;return new Promise((o,s)=>{let i,a=!1,l=()=>{a=!0,s(r.lossError)},d=r.onEnd(()=>{r.isTransferred||(i=e.setTimer(l,tp,{keepsAlive:!0}))}),c=()=>{d(),i?.cancel()},u=f=>{try{r.isTransferred||n.ensureValid(),o(f)}catch(h){s(h)}c()},m=f=>{a&&r.lossError!==void 0?r.lossError.cause??=f:r.signal.aborted&&!r.isTransferred&&rp(f,r.signal.reason),s(f),c()};t(n).then(u,m)})}function pt(n){return e=>ve.run(e.held,()=>n(e))}function rp(n,e){let t=n;for(let r=0;r<np&&g(t);r++){if(t===e)return;if(t.cause!==void 0){t=t.cause;continue}Reflect.set(t,"cause",e);return}}function M(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=()=>{i?.cancel(),a?.(),l?.(),o()},i=Number.isFinite(e)?n.setTimer(s,e,{keepsAlive:!0}):void 0,a=t?.onCancel(s),l=r?.onWake(s)})}function Dd(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function Le(n){return{onWake:e=>(n.then(e,e),()=>{})}}async function Ut(n,e){let t=await Ae(n,{resource:e.resource,action:"inspect",request:Fa(e),parse:sp});return op(t,n.quorum)}function op(n,{instances:e,votes:t}){let r=n.filter(o=>o!=="free");return r.map(o=>r.filter(s=>o.readers>0?s.readers>0:s.value===o.value)).filter((o,s)=>o[0]===r[s]&&o.length+e-n.length>=t).sort((o,s)=>s.length-o.length).map(o=>({...[...o].sort((s,i)=>i.token-s.token)[0],remainingMs:Math.min(...o.map(({remainingMs:s})=>s))}))}function sp(n){let[e,t="",r,o,s]=Array.isArray(n)?n.map(R):[];if(e!=="holder")return e==="free"?"free":void 0;let i=O(o)<0?Number.POSITIVE_INFINITY:O(o);return{value:t,label:bo(t),token:O(r),remainingMs:i,readers:O(s)}}async function Kr(n,e,t={}){let[r]=await Ut(n.context,Os(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function Fd(n,e,t){let r=await Kr(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let{context:o}=n,{resource:s}=Os(n,e,{}),i=Vr(o.settings.prefix,s,jn),a=Gn(i),l=await Ae(o,{resource:s,action:"inspect",request:a,parse:Ts}),d=[...i.keys()].filter(m=>l.some(f=>f[m]!==0)),u=(await Promise.all(d.map(m=>Kr(n,e,{slot:m})))).flatMap((m,f)=>m===void 0?[]:{...m,slot:d[f]});return u[0]&&{...u[0],holders:u}}async function Gd(n,e,t){let{context:r}=n,o=W("token",t.token,0,Wa),s=Os(n,e,t),i=(await Ut(r,s)).filter(l=>l.token===o);if(i.some(({readers:l})=>l>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:l,value:d})=>{n.findHeld(d)?.markLost();let c=Math.ceil(Math.min(l,U))+r.restartPolicy.graceMs;return Ae(r,{resource:e,action:"release",request:E({resources:[s],value:d},"waiters",0,c),parse:We})});return(await Promise.all(a)).flat().includes(1)}function Os({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=Xn(e),{prefix:o}=n.settings;return t===void 0?V(o,r):Gt(o,r,W("slot",t,0,jn-1))}var Ud=1e4,ip=1e3,ap=1e4,Br=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=Wd,...a}=o,l={...a,waitMs:Ud,signal:this.#n.signal};$e(e.context,t,l),this.#e=e,this.#t=t;let d=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",d,{once:!0}),this.#r=this.#s(r,l,i).finally(()=>s?.removeEventListener("abort",d))}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return Kr(this.#e,this.#t)}async resign(){let e=this.#o;this.#n.abort(),e?.held.askHolderToStop("is about to be released: resign() was called"),!(e!==void 0&&ve.enclosingLocks().includes(e.held))&&(await M(this.#e.context.settings.world,ap,void 0,Le(this.#r)),await e?.release())}async[Symbol.asyncDispose](){await this.resign()}async#s(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,l=await this.#e.campaign(this.#t,t,c=>a=this.#i(c,e)).then(()=>{},c=>i.isCancelled||lp(c)?void 0:{error:c}),d=await a??l;if(this.#o=void 0,d!==void 0){try{r(d.error)}catch(c){Wd(c)}F(this.#e.context)?await M(Dd(s.world),Ud,i):await M(s.world,ip,i)}}}async#i(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await pt(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&dp(o)?void 0:{error:o}}}}};function lp(n){return n instanceof P||n instanceof v&&n.isContention}function dp(n){return n instanceof P||n?.name==="AbortError"}function Wd(n){process.emitWarning(`leader election: ${n instanceof Error?n.message:String(n)}`,{type:"TidelockWarning",code:"TIDELOCK_ELECTION"})}var cp=6e4;async function $d(n,e,{periodMs:t,waitMs:r,...o},s){let{settings:i,cancellations:a,quorum:l}=n.context;W("periodMs",t,z,U),ut(i,{...o,waitMs:r??0});let d=i.world.monotonicMs(),c=r??0,u=!1,m=async f=>(u=!0,await up(n.context,e,t)?(f.ensureValid(),f.signal.throwIfAborted(),{ran:!0,value:await s(f)}):{ran:!1});for(let f=1;;f++)try{let h=await n.tryUsing(e,o,m);return h.ran?h.value:h}catch(h){if(u||!(h instanceof v)||F(n.context))throw h;r===void 0&&Qe(h.verdicts,l)>0&&(c=Math.max(t,cp));let y=d+c-i.world.monotonicMs();if(y<=0)throw h;let k=xr(i.retry,f,()=>i.world.random());await M(i.world,Math.min(k,y),a.forSignal(o.signal))}}async function up(n,e,t){let{lock:r}=V(`${n.settings.prefix}due:`,e),o=await Ae(n,{resource:e,action:"read the schedule of",request:is(r,t),parse:(s,i)=>{let[a,l]=Qd(s);return a==="due"||a==="early"?{instance:i,nextDue:l}:void 0},isEnough:s=>s.some(Hd)});return o.some(Hd)?!1:(await Ae(n,{resource:e,action:"advance the schedule of",request:s=>{let i=o.find(a=>a.instance===s)?.nextDue;return i===void 0?void 0:is(r,t,i)},parse:s=>Qd(s)[0]==="stored"||void 0}),!0)}function Hd({nextDue:n}){return n===void 0}function Qd(n){return Array.isArray(n)?n.map(R):[]}var mp=.3333333333333333;function Ht(n,e,{ownerName:t,aliases:r={}}){if(n!==void 0){if(typeof n!="object"||n===null||Array.isArray(n))throw new TypeError(`${t} takes an object of options, not ${fp(n)}`);for(let o of Object.keys(n))if(!e.includes(o)&&n[o]!==void 0)throw new TypeError(`${t} has no option '${o}': ${hp(o,e,r)}`)}}function fp(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}function hp(n,e,t){let o=Object.hasOwn(t,n)?n:pp(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function pp(n,e){let t=Yd(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=yp(t,Yd(s));i>=o||(o=i,r=s)}return r}function Yd(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function yp(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*mp);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=gp(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function gp(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,l=Math.min(Wt(r,i)+1,Wt(s,i-1)+1,Wt(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(l=Math.min(l,Wt(t,i-2)+1)),s.push(l)}t=r,r=s}return Wt(r,e.length)}function Wt(n,e){return n[e]}var kp={ttlMs:!0,minValidityMs:!0,signal:!0},Xd={ttlMs:!0,minValidityMs:!0,waitMs:!0,retry:!0,renew:!0,label:!0,maxHoldMs:!0},jd={...Xd,signal:!0,shared:!0,permits:!0,reentrant:!0,fair:!0},bp={...Xd,tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0},wp={baseMs:!0,capMs:!0},Rp={dataLoss:!0,amnesia:!0},zd={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",automaticExtensionThreshold:"using() renews the lock automatically by the time half of its remaining time has passed"};function Zd(n){let e=Dr(n,bp,"Redlock");return Ht(e?.tolerate,Object.keys(Rp),{ownerName:"tolerate"}),e}function Qt(n={},e){return typeof n!="number"?Dr(n,jd,"a lock"):{...Dr(e??{},jd,"a lock"),ttlMs:n}}function yt(n,e,t){return Ht(n,e,{ownerName:t,aliases:{...zd,period:"periodMs",interval:"periodMs"}}),n}function Ls(n={}){return typeof n=="number"?{ttlMs:n}:Dr(n,kp,"an extension")}function Dr(n,e,t){if(typeof n=="object"&&n!==null){let o=!0;for(let s in n)o&&=Object.hasOwn(e,s);if(o&&!("retry"in n))return n}Ht(n,Object.keys(e),{ownerName:t,aliases:zd});let{retry:r}=Object(n);return typeof r!="function"&&Ht(r,Object.keys(wp),{ownerName:"retry"}),n}import{AsyncLocalStorage as vp}from"node:async_hooks";var Sp=256,$t=class{#e;#t=new vp;#n=new Map;#r={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0};#o=!1;constructor(e){this.#e=e}get quorum(){return this.#e().quorum}get instances(){return this.#e().instances}get counters(){let e={...this.#r};for(let{counters:t}of this.#n.keys())Jd(e,t);return e}run(e){let t=this.#t.getStore();if(t!==void 0)return e(t);this.#s();let r=this.#e();this.#o&&r.close();let o=this.#t.run(r,e,r);return this.#n.set(r,!0),o instanceof Promise?o.finally(()=>this.#n.has(r)&&this.#n.set(r,!1)):o}async close(...e){this.#o=!0,this.#s(),await Promise.all([...this.#n.keys()].map(t=>t.close(...e)))}#s(){for(let[e,t]of this.#n){let{counters:r}=e;(t||r.held>0)&&this.#n.size<Sp||(this.#n.delete(e),Jd(this.#r,{...r,held:0}))}}};function Jd(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var Yt={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},Fr=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#a(e))){if(this.#n.size>0)for(let t of e)this.#l(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#d(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new Ps(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findHolder(e){return e.map(t=>this.#e.get(t)?.holder?.describeHolder()).find(Boolean)}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#a(r.resources)){this.#l(e,r),this.#d(r),r.grantTurn(this.#o(r.resources,t));return}}}#l(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#d(r),r.grantTurn(Yt))}#a(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#d(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},Ps=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};var Ep=20,_p=5;function jt({channel:n},e){return`${n}:to:${e}`}var Gr=class{#e;#t;#n;#r=new Map;#o=new Map;#s=!1;#i;#l=[];#a="-";#d;constructor(e,t){this.#e=e,this.#t=t,this.#n=t.ticket??e.settings.world.nowMicros()}createRound(e,t,r){let{instanceSelector:o,tokenHints:s}=this.#e,{keys:i,ttlMs:a}=this.#t,l=r===void 0?void 0:this.#b()??r,d=[...new Set([...o.selectForQueue(i[0].lock),...this.#h(),...this.#o.keys()])];this.#u(),this.#c(l),this.#a=this.#i?.claim.value??"-",this.#p();let c=s.highest,u={resources:[i[l??0]],value:e,...l!==void 0&&{slot:l}},m=rs(u,a,c,this.#g());return this.#l=d,this.#i=new Q(this.#e,{...t,request:m,instancesToAsk:d}),this.#i}onMessage(e,t,r){let{keys:o,wake:s,onOrphanedGrant:i}=this.#t,a=this.#i?.claim,l=Qn(e),d=r===(a?.slot??0);e==="later"?this.#d??=this.#e.settings.world.setTimer(s,_p):l===void 0?(a?.slot===void 0?s():this.#f(t,r),!d&&this.#a!=="-"&&this.#m({resources:[o[r]],value:this.#a},t)):l.value===a?.value?(this.#e.tokenHints.recordToken(l.token),d&&this.#r.set(t,l),this.#f(t,r)):(!d||l.value!==this.#a||!this.#l.includes(t))&&i(o[r],e,t)}onMissedMessages(){this.#s=!0}takeHandedOverLock(){let e=this.#r.size>0?this.#i?.acceptHandOver(this.#r):void 0;if(e!==void 0)return this.#c(e.claim.slot),this.#i=e,this.#p(),e}leave(e){let t=this.#i;if(t===void 0){this.#p();return}let r=new Set([...this.#h(),...e?[]:this.#o.keys()]);this.#s||=this.#e.cancellations.isClosed,this.#u();for(let o of r)this.#e.batchers[o]?.send(os(t.claim,this.#g()),()=>{}),e||this.#m(t.claim,o);this.#c(t.claim.slot),this.#p()}declineUnheardOffers(){let e=this.#i?.claim;if(e!==void 0)for(let t of[e.value,this.#a].filter(r=>r!=="-"))for(let r of this.#l)for(let o of this.#t.keys)this.#m({resources:[o],value:t},r)}#c(e){let t=this.#i?.claim;if(t?.slot===void 0)return;let r=(o,s)=>{s!==e&&this.#m({resources:[this.#t.keys[s]],value:t.value},o)};for(let[o,s]of this.#o)r(o,s);if(this.#s){this.#s=!1;for(let o of this.#h())if(!this.#o.has(o))for(let s of this.#t.keys.keys())r(o,s)}}#m(e,t){this.#e.batchers[t]?.send(E(e,"waiters",this.#t.ttlMs),()=>{})}#u(){let e=this.#i;if(e===void 0||this.#a==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=E({...o,value:this.#a},"nobody",this.#t.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.#e.batchers[i]?.send(s,()=>{})}#f(e,t){let{quorum:r,settings:o}=this.#e,{wake:s}=this.#t;this.#o.set(e,t),this.#o.size>=r.votes?s():this.#d??=o.world.setTimer(s,Ep)}#b(){let e=[...this.#o.values()],t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}#p(){this.#r.clear(),this.#o.clear(),this.#d?.cancel(),this.#d=void 0}#h(){let e=this.#i;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??""))}#g(){return{ticket:this.#n,client:this.#t.clientId,previousValue:this.#a}}};var Ur=class{#e;#t;#n;#r;#o;#s="";#i=!1;#l;constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#c()),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}reuseSubscription(){let{releaseFeed:e,clientId:t}=this.#e,{queueKeys:r,channels:o}=this.#t;r!==void 0?r.every(s=>e.isOpen(jt(s,t)))&&this.#a(r):o.every(s=>e.isOpen(s))&&this.#d()}async subscribeToReleases(e){let{queueKeys:t,ttlMs:r}=this.#t,o=e.some(i=>i.kind==="held"&&(i.by!==void 0||i.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#a(t),(t===void 0||o)&&this.#o===void 0&&this.#d()].filter(i=>i!==!1);return s.length===0?!1:(await Promise.all(s.map(i=>i.ready(r))),s.some(({isConfirmedByQuorum:i})=>i))}clearWakeFlag(){this.#i=!1}onWake(e){return this.#i?xt(e):this.#l=e,()=>{this.#l=void 0}}close(e){let t=this.#n;t?.leave(e),t!==void 0&&!e&&this.#t.queueKeys.length>1&&this.#e.releaseFeed.ifClosedSoon(()=>t.declineUnheardOffers()),this.#r?.close(),this.#o?.close()}#a(e){let{releaseFeed:t,clientId:r,onOrphanedGrant:o}=this.#e,s=e.map(d=>jt(d,r)),i=(d,c,u)=>o(e[s.indexOf(u)],d,c),a=(d,c,u)=>this.#n===void 0?i(d,c,u):this.#n.onMessage(d,c,s.indexOf(u)),l=()=>{this.#n?.onMissedMessages(),this.wakeUp()};return this.#r=t.subscribe(s,{onMessage:a,onMissedMessages:l},i),this.#r}#d(){let e=t=>{t!==this.#s&&this.wakeUp(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeUp}),this.#o}#c(){let{context:e,clientId:t,onOrphanedGrant:r}=this.#e,{queueKeys:o,queueTicket:s,ttlMs:i}=this.#t;if(o!==void 0)return new Gr(e,{keys:o,clientId:t,ticket:s,ttlMs:i,wake:this.wakeUp,onOrphanedGrant:r})}wakeUp=()=>{this.#i=!0,this.#l?.()}};var Cp=3,Mp=3,xp=10,ec=3e4,Tp=100,Wr=class{attempts=0;#e;#t;#n;#r;#o;#s;#i="queued";#l;#a=0;constructor(e,t){let{options:r,lockKind:o,fastPathAttempt:s}=t;this.#e=e,this.#t=t,this.#n=r,this.#r=s?.lost.lease.since.monotonicMs??this.#E(),this.#o=e.context.cancellations.forSignal(r.signal),this.#s=new Ur(e,{ttlMs:r.ttlMs,channels:o.channels,queueKeys:o.queued,queueTicket:o.queueTicket})}async run(){let{lockKind:e,fastPathAttempt:t}=this.#t,{localQueue:r}=this.#e,o=this.#n.waitMs>0,s=o?e.joinGroup?.(r):void 0,i=t?.turn??s??(o?r.tryTakeTurn(e.localQueueNames):Yt),a;try{return i??=await this.#d(),i.setHolder(this),s!==void 0&&!(s.isAdmitted&&s.isLeader)&&(a=await this.#c(s)),s?.onWake(this.#s.wakeUp),a??=await this.#b(t?.lost),{winningRound:a,turn:i,attempts:this.attempts,waitedMs:this.#E()-this.#r,wasUncontended:!1}}catch(l){throw this.#_(l),l}finally{this.#s.close(a!==void 0&&a===this.#l),i!==void 0&&e.onFinished(a!==void 0),(a===void 0||!e.keepsTurnWhileHeld)&&i?.leave()}}describeHolder(){return this.#l?.rival}async#d(){let e=()=>{},t,r=this.#e.localQueue.waitForTurn(this.#t.lockKind.localQueueNames,new Promise(o=>e=o));if(await this.#u(()=>t!==void 0,Le(r.then(o=>t=o))),e(),t??=await r,this.#o.isCancelled&&t?.leave(),this.#o.throwIfCancelled(),t===void 0)throw this.#f();return t}async#c(e){do{if(e.isAdmitted||await this.#u(()=>e.isAdmitted,e),this.#o.throwIfCancelled(),!e.isAdmitted)continue;if(e.isLeader)return;let t=await this.#h(void 0);if(t!==void 0){let r=await this.#m(e,t);if(r!==void 0)return r}else this.#v()>0&&(e.stepBack(),e.group.admitWaiting())}while(this.#v()>0);throw this.#f()}async#m(e,t){let{heldBack:r}=this.#t.lockKind;if(r===void 0)return t;let o=r.holdBack(t);await this.#u(()=>e.isLeader||r.grant!==t,e,o),this.#o.throwIfCancelled();let s=r.grant===t?r.claim():void 0;return s===void 0&&([this.#i,this.#l]=["queued",void 0]),s}async#u(e,t,r=Number.POSITIVE_INFINITY){let{localQueue:o,context:s}=this.#e,i=this.#E()+r,a=()=>Math.min(this.#v(),i-this.#E()),l=()=>!e()&&a()>0&&!this.#o.isCancelled,d=Math.min(Tp,this.#v()/2);for(;l();d=D){let c=Math.min(d,a());await M(s.settings.world,c,this.#o,t),l()&&o.verifyHolders(this.#t.lockKind.localQueueNames)}}#f(){let e=this.#e.localQueue.findHolder(this.#t.lockKind.localQueueNames);return this.#x(e??this.describeHolder())}async#b(e){let{releaseFeed:t}=this.#e;if(e===void 0&&this.#n.waitMs>0&&t.isActive){this.#s.reuseSubscription();let{isFair:r,isShared:o}=this.#n,s=r||o?0:t.remainingYieldMs(this.#t.lockKind.channels);s>0&&await this.#T(Math.min(s,this.#v()),!1)}for(let r=e;;r=void 0){let o=await this.#h(r);if(o!==void 0)return o;let s=this.#n.waitMs===0&&this.#a>0&&this.#a<=Mp;s?await this.#T(this.#M(),!1):this.#v()>0&&await this.#O();let i=this.#s.queueEntry?.takeHandedOverLock();if(i!==void 0)return this.#k(i);if(s||this.#v()>0)continue;let a=this.#i==="behind"&&this.#n.waitMs>0;throw this.#x(a?await this.#p():this.describeHolder())}}async#p(){let[e]=await Ut(this.#e.context,this.#t.keys[0]).catch(()=>[]);return e&&Je(e.value,e.remainingMs)}async#h(e){let{lockKind:t}=this.#t;if(!(e===void 0&&t.mayRequest!==void 0&&!await this.#S()))for(let[r,o]=[e,0];;r=void 0){let s=t.heldBack?.claim();if(s!==void 0)return s;if(r=this.#k(r??await this.#w()),r.isWon)return r;this.#y(r),this.#o.throwIfCancelled();let a=r.round.hasExceededBudget&&this.attempts===1&&this.#n.waitMs===0?await this.#g(r):await this.#e.recovery.recover(r.verdicts,this.#A());if(this.#o.throwIfCancelled(),a&&o++<Cp)continue;o=0;let l=await t.onRefused(r.verdicts);if(this.#o.throwIfCancelled(),!l)return}}async#g({pendingReleases:e}){let{settings:t}=this.#e.context,r=e.isAnsweredByQuorum?0:Math.min(x(t,0),this.#n.ttlMs);return await M(t.world,r,this.#o,e),e.isAnsweredByQuorum}async#w(){let{context:e,values:t}=this.#e,{minValidityMs:r,label:o,awaitsSlowReplies:s}=this.#n,{resources:i,lockKind:a}=this.#t,l=this.#o;l.throwIfCancelled(),this.#s.clearWakeFlag();let d=s?void 0:this.#v(),c={minValidityMs:r,cancellation:l,maxReplyWaitMs:x(e.settings,d)},u=t.next(o),m=this.#s.queueEntry?.createRound(u,c,a.slot)??this.#R(u,c),f=()=>({outcome:m.round.phase,attempt:this.attempts+1,token:m.token}),h=e.reporter.span({operation:"round",resources:i,describe:f},()=>m.run());return a.afterRequest!==void 0&&this.#s.isSubscribedToReleases&&a.afterRequest(),await h,m}#R(e,t){let{context:r}=this.#e,{request:o,undoRequest:s,...i}=this.#t.lockKind.buildRequest(e),{instancesToAsk:a=r.instanceSelector.selectFor(o.claim.resources[0]?.lock??"")}=i;return new Q(r,{...t,request:o,undo:s,instancesToAsk:a})}#k(e){return this.#l=e,this.#e.outage.recordAttempt(e.isWon?[]:e.verdicts),e.reportRound(this.#t.resources,++this.attempts),e}#y({round:e,verdicts:t}){let r=s=>t.some(i=>i.kind===s);this.#i=e.hasExceededBudget&&!r("held")?"too-late":"refused",this.#a=r("granted")&&(r("held")||r("lost"))?this.#a+1:0;let o=re(t,this.#e.context.quorum);o>0&&o<=ec&&(this.#e.graceEndsAtMs=this.#E()+o)}async#S(){this.#s.clearWakeFlag();let e=await this.#t.lockKind.mayRequest?.()!==!1;return this.#o.throwIfCancelled(),e||([this.#i,this.#a]=["behind",0]),e}async#O(){let{context:e,outage:t}=this.#e,{settings:r,quorum:o}=e,{maxRetryDelayMs:s,retryDelayMs:i}=this.#t.lockKind;if(i===void 0&&Te(e))return await t.untilReconnected(this.#C()),this.#o.throwIfCancelled();let a=this.#i==="behind"?[]:this.#l?.verdicts??[],l=a.flatMap(y=>y.kind==="held"&&y.pttlMs>=0?[y.pttlMs]:[]),d=this.#i==="behind"||a.some(({kind:y})=>y==="held"),c=a.some(({kind:y})=>y==="granted"),u=this.#t.lockKind.slot!==void 0&&l.length>=o.votes;if((d&&!c||u)&&await this.#s.subscribeToReleases(a))return;let m=re(a,o),f=d&&!c&&this.#s.isSubscribedToReleases?l:m>0?[m]:void 0,h=f===void 0?this.#M():Math.min(...f,s)+r.world.random()*xp;await this.#T(Math.min(h,this.#v()),!c||this.#s.queueEntry!==void 0),m>0&&await t.untilGracePoll(this.#C()),this.#o.throwIfCancelled()}#C(){return{cancellation:this.#o,remainingMs:()=>this.#v()}}#M(){let{world:e}=this.#e.context.settings;return(this.#a===0?this.#t.lockKind.retryDelayMs?.():void 0)??xr(this.#n.retry,this.#a||this.attempts,()=>e.random())}async#T(e,t){let{world:r}=this.#e.context.settings;await M(r,e,this.#o,t?this.#s:void 0),this.#o.throwIfCancelled()}#v(){if(F(this.#e.context))return 0;let{waitMs:e,waitsOutGrace:t}=this.#n,r=t?this.#e.graceEndsAtMs-this.#r:0;return this.#r+Math.min(Math.max(r,0),ec+e)+e-this.#E()}#E(){return this.#e.context.settings.world.monotonicMs()}#A(){return this.#l?.claim.resources[0]?.lock??""}#x(e){let{context:t,recovery:r}=this.#e,o=F(t),s=this.#l?.verdicts??[],i={reason:o?"refused":this.#i,verdicts:o?Mr(t,s):s,quorum:t.quorum.votes},a=!wo(i)&&{advice:Pd(i.verdicts,t.quorum),missing:r.listMissingInstances(this.#A())};return new v({...i,resources:this.#t.resources,attempts:this.attempts,holder:e,...a})}#_(e){this.#t.isCampaign&&e instanceof v&&e.isContention||this.#e.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.#t.resources,reason:e instanceof v?e.reason:"aborted",attempts:this.attempts,waitedMs:this.#E()-this.#r,verdicts:this.#l?.verdicts??[]}))}};var gt=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=Yn(this.#t,G(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-X(this.#t.since,G(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=G(this.#e);return Yn(e.lease,t)>Yn(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var Hr=class{deadline;token;#e;constructor({settings:e,quorum:t},r){this.deadline=new gt(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#t({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=i=>Lt(i,"lost")?o:void 0;return{...ue(r,e),fallback:s}}confirmation(){let{keyTtlMs:e,remainingMs:t}=this.deadline;return t>0?this.#t({ttlMs:e,token:this.token,action:"assert"}):void 0}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;return r>0?Na(e,t,this.token):void 0}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?Ga(t,r.ttlMs):E(t,"waiters",r.ttlMs)}#t(e){let t=r=>{if(!Lt(r,"contested")||this.deadline.remainingMs===0)return;let[,o="",s]=r,i=s==="failback"||s==="replaced";return o!==e.insistsOn&&(!this.#e||i)?this.#t({...e,insistsOn:o}):void 0};return{...Ka(this.deadline.claim,e),fallback:t}}};async function tc({reporter:n},{resources:e,value:t,token:r,winningRound:o},{at:s,hadEnded:i,run:a}){let l=({wasHeld:u})=>({was_held:u,token:r}),d=await n.span({operation:"release",resources:e,describe:l},a),c=X(o.lease.since,s);return n.releases.report(()=>({kind:"release",resources:e,value:t,token:r,hadEnded:i,heldMs:c,...d})),d}function Qr({reporter:n,settings:e},t,{runner:r,outcome:o}){let{resources:s,value:i,token:a}=t;n.extensions.report(()=>({kind:"extension",resources:s,value:i,token:a,outcome:o,validityMs:t.remainingMs,tookMs:X(r.lease.since,G(e.world)),verdicts:r.verdicts}))}function nc({reporter:n},e,{reason:t,lostAt:r,verdicts:o}){if(t==="released")return;let{resources:s,value:i,token:a,winningRound:l}=e,d=X(l.lease.since,r);n.losses.report(()=>({kind:"loss",resources:s,value:i,token:a,reason:t,heldMs:d,verdicts:o}))}var Xt=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new P({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function zt(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var Ap=2e3,Op=4,Lp=8,$r=class{#e;#t;#n;#r;#o;#s;#i;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}copyToInstances(e){let t=e.length>0?this.#n.holder.copy():void 0;if(t!==void 0)for(let r of e)this.#e.batchers[r]?.send(t,o=>{let s=me(o);$n(s)&&this.#e.batchers[r]?.markSuspected(),s.kind==="granted"&&this.#n.onStoredAtInstance(r)})}schedulePoll(){let{settings:e,restartPolicy:t}=this.#e;if(this.#o!==void 0||!this.#a())return;let r=Math.min(Ap,t.graceMs/Op);this.#o=e.world.setTimer(()=>this.#d(),r)}startPolling(){let e=this.#s;this.#u(),this.#t.addPoller(e),this.#m()}confirm(e){return this.#a()&&this.#l(Number.POSITIVE_INFINITY,e)}verify(){this.#e.safeguards.reasserts&&this.#l(Lp)}#l(e,t){let{batchers:r,quorum:o}=this.#e,s=this.#n.holder.confirmation();if(s===void 0)return!1;let i=r.map(({instance:l})=>({instance:l.name,kind:"unanswered"})),a=this.#r??=r.map(()=>0);return r.forEach((l,d)=>{a[d]>=e||(a[d]++,l.send(s,c=>{let u=Hn(c);a[d]=0,i[d]={instance:l.instance.name,...u},this.#s&&this.#t.onAnswer(this.#s,d,u.kind==="down"?void 0:Ha(c)),u.kind==="granted"&&this.#n.onStoredAtInstance(d),i.filter(({kind:m})=>m==="lost").length>=o.votes&&this.#n.markLost(i),t?.(d)}))}),!0}stop(){let e=this.#s;this.#o?.cancel(),this.#i!==void 0?this.#u():e!==void 0&&this.#t.removePoller(e),this.#s=void 0}#a(){let{safeguards:e,restartPolicy:t}=this.#e,{isHeld:r,isWatched:o}=this.#n;return r&&e.reasserts&&(o||t.mode!=="nothing")}#d(){this.#o=void 0,this.#n.isHeld&&(this.#s!==void 0&&this.#i===void 0?this.#m():this.#c())}#c(){let{holder:e,isWatched:t,askedAtMs:r}=this.#n,o=this.#s??=this.#t.watchOf(e.deadline.claim);if(t||this.#t.needsPoller(o)){this.startPolling();return}this.#i??=o.resting.add(this),o.graceFoundAtMs>=r&&this.confirm()}#m(){this.schedulePoll(),this.#a()&&this.verify()}#u(){this.#i!==void 0&&this.#s?.resting.remove(this.#i),this.#i=void 0}};function Yr(n,e){return new Promise(t=>new Is(n,e,t).send())}var Is=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length,this.dueAtMs=t.nowMs+K(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#a(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let e=this.#t.nowMs+Math.min(this.#l(),this.#t.ttlMs);this.dueAtMs>=e||this.#e.sharedTimer.isClosing?this.#d():(this.dueAtMs=e,this.#e.sharedTimer.add(this))}#l(){let{settings:e,safeguards:t}=this.#e,{askedInstances:r,isLockValid:o}=this.#t,s=r.filter(i=>this.#r[i]===void 0&&Cr(this.#e,i));return!o||s.length<this.#o?0:x(e,t.failsFast?0:void 0)}#a(e,t){this.#i||(this.#r[t]=e,this.#s--,We(e)===this.#t.request.expectedAnswer&&this.#o--,(this.#o===0||this.#s<this.#o)&&this.#d())}#d(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,request:o,lock:s}=this.#t;this.#i=!0,t.delete(this);let i=[],a=0;for(let l=0;l<e.length;l++){let{name:d}=e[l].instance,c=this.#r[l];a=Math.max(a,dl(c)),c!==void 0?i.push(ll(d,c,o.expectedAnswer??1)):i.push({instance:d,kind:r.includes(l)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};import{createHash as Pp}from"node:crypto";var rc="tidelock1",Ip=8;function oc(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${rc}.${e}.${ic(e)}`}function sc(n,e){let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==rc)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===ic(r)&&s.length===0?qp(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function qp(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function ic(n){return Pp("sha1").update(n).digest("hex").slice(0,Ip)}var Np=1e3,Vp=6e4,Kp=10,Bp=50,Dp=3,jr=class{resources;value;token;params;winningRound;claim;holder;dueAtMs;timerLink;ownerLink;#e;isTransferred=!1;#t;#n;#r;#o;#s;#i;#l;#a=!1;#d;#c;#m=!1;#u;constructor(e,t,r){this.#e=e,this.winningRound=t,this.#t=t,this.holder=new Hr(e,t.ballot),this.#o=this.holder.deadline,this.params=r,this.claim=t.claim,this.resources=r.resources,this.value=t.claim.value,this.token=t.token;let{since:o,ttlMs:s,driftMs:i}=t.lease;this.dueAtMs=o.monotonicMs+Math.min(t.tookMs+Kp,s-i),e.sharedTimer.add(this),r.turn.setHolder(this)}get signal(){return this.#k(),this.#i===void 0&&(this.#i=zt(this.#s,()=>this.#k()),this.#s===void 0&&this.#g(),this.#n?.schedulePoll()),this.#i.signal}get remainingMs(){let e=this.#o.remainingMs;return e===0&&this.#s===void 0&&this.#y(this.#m?"released":"expired"),e}get isHeld(){return this.remainingMs>0}get isWatched(){return this.#r!==void 0&&this.#e.restartPolicy.mode!=="nothing"||this.#i!==void 0}get askedAtMs(){return this.winningRound.lease.since.monotonicMs}get maintainer(){return this.#n??=new $r(this.#e,this.params.owner.watcher,this),this.#n}get nowMs(){return this.#e.settings.world.nowMs()}get expiresAtMs(){return this.#o.expiresAtMs}get world(){return this.#e.settings.world}get isReleased(){return this.#u!==void 0}get slot(){return this.claim.slot}get verdicts(){return this.#t.verdicts}hasLessTimeThanNewLock(e){return this.remainingMs<e-It(this.#e,e)}ensureValid(){if(this.#k(),this.#s!==void 0)throw this.#s.loss}get mayExtend(){let{since:e,ttlMs:t}=this.#o.lease;return X(this.winningRound.lease.since,e)+t+z<this.params.maxHoldMs}get lossError(){return this.#s?.loss}onEnd(e){return this.#r??=new Set,this.#r.add(e),()=>this.#r?.delete(e)}callBefore(e,t){this.timerLink!==void 0&&this.#d===void 0&&this.dueAtMs<e?this.#d=t:t()}askHolderToStop(e){let t=G(this.#e.settings.world);this.#i??=zt(this.#s,()=>this.#k()),this.#i.abort(new Xt(this.resources,{reason:"released",verdicts:[],lostAt:t,detail:e}).loss)}async transfer(e){if(this.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");await this.extend(e),this.ensureValid(),this.isTransferred=!0,this.#u=Promise.resolve({wasHeld:!1,verdicts:[]}),this.#y("released",[],void 0,"was transferred"),this.reportReleasePublished(0);let{resources:t,value:r,token:o,slot:s}=this,{ttlMs:i}=this.winningRound.lease;return oc({prefix:this.#e.settings.prefix,resources:t,value:r,token:o,ttlMs:i,slot:s})}describeHolder(){return Je(this.value,this.#o.remainingMs)}verify(){let e=this.world.monotonicMs();!this.isHeld||e-(this.#c??this.askedAtMs)<Bp||(this.#c=e,this.#R(),this.maintainer.verify())}markLost(e=[]){this.#y("lost",e)}async extend(e){return this.ensureValid(),this.extendWithCheckedTtl(cs(this.#e.settings,e.ttlMs??this.#o.lease.ttlMs),e)}async extendWithCheckedTtl(e,t={}){this.ensureValid();let{settings:r,renewalCancellations:o}=this.#e,s=us(r,e,t.minValidityMs);if(!this.mayExtend)return this.remainingMs;let i=X(this.winningRound.lease.since,G(r.world)),a=Math.min(e,Math.floor(this.params.maxHoldMs-i)),l=o.forSignal(t.signal===void 0?void 0:ms(t.signal));l.throwIfCancelled(),this.#R();for(let d=1;;d++){let c=this.#f(a,{minValidityMs:s,cancellation:l});await this.#b(c);let{round:u}=c;if(this.#o.extend(c.ballot))return this.#t=c,this.#g(),this.maintainer.copyToInstances(Jn(u)),this.maintainer.schedulePoll(),Qr(this.#e,this,{runner:c,outcome:"extended"}),this.remainingMs;this.ensureValid(),l.throwIfCancelled();let m=this.#h(c,u.hasExceededBudget),f=c.verdicts.some(({kind:h})=>h==="lost");if(this.#s!==void 0||!f||d===Dp)throw m;this.maintainer.copyToInstances(Jn(u))}}#f(e,t){return new Q(this.#e,{...t,request:this.holder.extension(e,this.#e.hasCluster),maxReplyWaitMs:Math.min(x(this.#e.settings),this.#o.remainingMs),instancesToAsk:this.#e.allInstances,onGrant:r=>this.onStoredAtInstance(r)})}#b(e){let t=()=>({outcome:e.isWon?"extended":"refused",token:this.token}),r={operation:"extend",resources:this.resources,describe:t};return this.#e.reporter.span(r,()=>e.run())}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}release(){if(this.#u===void 0){let e=G(this.#e.settings.world);this.#m=!0;let{releases:t}=this.#e.reporter;if(t.hasListeners){let r=()=>this.#p(e);this.#u=tc(this.#e,this,{at:e,hadEnded:this.#s!==void 0,run:r})}else t.count++,this.#u=this.#p(e);this.#y("released",[],e)}return this.#u}#p({monotonicMs:e}){let{winningRound:t}=this,{ttlMs:r}=this.#o.lease,o=this.#n!==void 0;return Yr(this.#e,{request:this.holder.release(this.params.wasUncontended&&!this.#a),ttlMs:r,askedInstances:o?this.#e.allInstances:t.askedInstances,nowMs:e,isLockValid:this.#s===void 0,pendingReleases:o||t.mayGrantLate?t.pendingReleases:void 0,lock:this})}#h(e,t){let{verdicts:r}=e;if(r.filter(({kind:s})=>s==="lost").length>=pe(this.#e.quorum)){let s=this.#y("lost",r).loss;return Qr(this.#e,this,{runner:e,outcome:"lost"}),s}return Qr(this.#e,this,{runner:e,outcome:t?"too-late":"refused"}),new v({resources:this.resources,reason:t?"too-late":"refused",verdicts:r,quorum:this.#e.quorum.votes,attempts:1,action:"extend"})}onStoredAtInstance(e){this.#u!==void 0&&!this.isTransferred&&this.winningRound.pendingReleases.releaseLateGrant(e)}onDue(){this.#d?.(),this.#R(),this.#l===void 0&&this.#w(),this.maintainer.schedulePoll()}#g(){this.#l?.cancel();let t=this.#i!==void 0||this.#r!==void 0?Np:Vp,r=Math.min(this.#o.remainingMs,t);this.#l=this.#e.settings.world.setTimer(()=>this.#w(),r)}#w(){this.#k()||this.#g()}#R(){if(this.#a)return;this.#a=!0;let e=this.#e.batchers.length===1;this.maintainer.copyToInstances(e?[]:Jn(this.winningRound.round))}#k(){return this.remainingMs===0}#y(e,t=[],r=G(this.#e.settings.world),o=e==="expired"&&!this.mayExtend?"has reached its maxHoldMs":void 0){if(this.#s!==void 0)return this.#s;let s=new Xt(this.resources,{reason:e,verdicts:t,lostAt:r,detail:o});if(this.#s=s,this.#o.expire(),this.#n?.stop(),this.#l?.cancel(),this.#e.sharedTimer.delete(this),this.isTransferred||this.winningRound.onLockEnded(),this.#i?.abort(s.loss),this.#r!==void 0)for(let i of this.#r)i();return this.params.owner.onEnd(this,e),nc(this.#e,this,s),s}};var Xr=class{#e;#t=new Map;#n=[];#r=0;constructor(e){this.#e=e}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#t.get(r)??{key:r,pollerCount:0,isReplacingPoller:!1,resting:new H,graceEnds:[],graceFoundAtMs:Number.NEGATIVE_INFINITY};return this.#t.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#r<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#r++}removePoller(e){if(e.pollerCount--,this.#r--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling();e.isReplacingPoller=!1,e.pollerCount===0&&this.#t.delete(e.key)}}onAnswer(e,t,r){r===""||r===e.graceEnds[t]||(e.graceEnds[t]=r,r!==void 0&&(e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#o(t).add(e.resting.toArray())))}onReconnect(e,t){this.#n[e]?.abandon(),this.#n[e]=void 0,this.#o(e).add(t)}#o(e){return this.#n[e]??=new qs(e,this.#e.safeguards.limits.confirmations),this.#n[e]}},qs=class{#e;#t;#n=new Set;#r=0;#o=e=>{e===this.#e&&--this.#r<=this.#t/2&&this.#s()};constructor(e,t){this.#t=t,this.#e=e}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}#s(){for(let e of this.#n){if(this.#r>=this.#t)return;this.#n.delete(e),e.confirm(this.#o)&&this.#r++}}};var zr=class{#e=new WeakMap;add(e,t){this.#e.set(e,t)}find(e){for(let t of ve.enclosingLocks()){let r=this.#e.get(t);if(r?.permits!==e.permits||!t.isHeld)continue;let o=e.resources.filter(s=>r.resources.includes(s));if(o.length!==0){if(o.length<e.resources.length)throw new RangeError(Fp(o,e));if(r.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${o.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);return t}}}};function Fp(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}var Gp=3,Zr=class{channels;localQueueNames=[];keepsTurnWhileHeld=!1;maxRetryDelayMs=D;#e;#t;#n;#r;#o=0;constructor(e,{keys:t,options:r},o){let{prefix:s,resources:i,slot:a}=o;this.#e=e,this.#t=o,this.#n=a===void 0?t:[Gt(s,i[0]??"",a)],this.#r=r.ttlMs,this.channels=this.#n.map(({lock:l})=>l)}buildRequest(e){let{slot:t}=this.#t,{tombstoneMs:r}=this.#e.settings,o={resources:this.#n,value:e,...t!==void 0&&{slot:t}};return{request:ss(o,{ttlMs:this.#r,tombstoneMs:r},this.#t),undoRequest:{...ss(o,{ttlMs:0,tombstoneMs:r},this.#t),retryForMs:this.#r},instancesToAsk:this.#e.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.#e;if(e.filter(({kind:o})=>o==="lost").length<pe(t)||e.some(({kind:o})=>o==="granted")&&this.#o++<Gp)return!1;throw new P({resources:this.#t.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}onFinished(){}};var Zt=class{resources;value;token;#e;#t;#n;constructor(e,{isNested:t=!1}={}){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t}get slot(){return this.#e.slot}get signal(){return this.#e.signal}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.remainingMs:0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#r();this.#e.ensureValid()}async extend(e={}){let t=Ls(e);return this.ensureValid(),this.#e.extend(t)}release(){return this.#t?(this.#n??={wasHeld:this.#e.isHeld,verdicts:[]},Promise.resolve(this.#n)):this.#e.release()}async transfer(e={}){if(this.#t)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");return this.#e.transfer(Ls(e))}async[Symbol.asyncDispose](){await this.release()}#r(){return new P({resources:this.resources,reason:"released",atMs:this.#e.nowMs})}};function Ns(n){return n+99*Math.max(0,n-17e11)}function ac(n,e){if(n.every(Ye))return Up(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[Wp(n,o,r.marker)??Hp(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=Qp(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,Ns(i)),untilMs:i}]})}function Ye(n){return n.kind==="amnesiac"}function Up(n,e){if(!Vs(n,e))return[];let t=n.map(({marker:o})=>o),r=Ns(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function Vs(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&Ye(o)&&o.marker===t})}function Wp(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function Hp(n,e){return{instance:n,step:"quarantine",durationMs:e}}function Qp(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=pe(e.quorum)||t("voting")+t("unrecovered")>=e.quorum.votes?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function lc(n){switch(n.step){case"bootstrap":return[n.step,String(n.initialCounter),n.markers.join(" ")];case"quarantine":return[n.step,"0",String(n.durationMs)];case"recover":return[n.step,String(n.initialCounter),String(n.untilMs)]}}function Ks(n){if(g(n))return{kind:"silent",error:n.message};if(!Array.isArray(n))return{kind:"silent"};let[e,t]=[O(n[1]),O(n[2])];switch(R(n[0])){case"voting":return Number.isFinite(e)?{kind:"voting",high:e,bootstrapMarkers:n.slice(2).map(r=>R(r)??"")}:{kind:"silent"};case"amnesiac":return Number.isFinite(e)?{kind:"amnesiac",nowMs:e,marker:R(n[2])??""}:{kind:"silent"};case"quarantined":return{kind:"quarantined",remainingMs:e,high:t};case"unrecovered":return Number.isFinite(e+t)?{kind:"unrecovered",untilMs:e,high:t}:{kind:"silent"};default:return{kind:"silent"}}}var dc=250,cc=9,Jr=class{#e;#t=new Map;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some($p))return uc;let s=this.#r(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?uc:(s.runningRecovery=this.#o(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#r(e),s=`no answer within ${x(r,0)} ms`,i=o.some(Ye)&&o.every(l=>Ye(l)||l.kind==="silent"),a=o.flatMap((l,d)=>{if(l.kind!=="silent")return[];let{instance:c}=t[d];return[`${c.name}: ${c.connectionError?.()?.message??l.error??s}`]});return i?a:[]}rejoinAfter(e,t){let{settings:r,batchers:o,cancellations:s}=this.#e;if(o.length===1||s.isClosed)return;let i=this.#r(e),a=async()=>{i.graceEndTimer=void 0;let l=await this.#s(i,e);this.#n(e,l),await this.recover(l,e)};i.graceEndTimer??=r.world.setTimer(()=>{a()},t+dc*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:l})=>l))return;let i=s.restartRecordKeyFor(""),a=[o.world.randomName(cc)];s.send({script:"inspect",keys:[],args:a,firstKey:i},l=>{let d=Ks(l);Ye(d)&&this.recover([d],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}#n(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.rejoinAfter(e,Math.min(...r))}#r(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#o(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,l=await this.#s(e,r);l.every(Ye)&&!Vs(l,a)&&(a=l,l=await this.#s(e,r));let d=ac(l,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:f=>{let h=t[f];return h?.kind==="unrecovered"?h.untilMs:void 0}});await Promise.all(d.map(f=>this.#i(f.instance,r,"admit",lc(f)))),d.some(({step:f})=>f==="quarantine")&&this.rejoinAfter(r,s.graceMs);let u=l.some(({kind:f},h)=>f==="voting"&&a[h]?.kind==="amnesiac")||d.some(({step:f})=>f!=="quarantine"),m=dc*(.5+i.world.random());return e.nextReadAtMs=u?0:i.world.monotonicMs()+m,u}async#s(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(cc),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},l=r.map(async(c,u)=>{let m=Ks(await this.#i(u,t,"inspect",[`${s}.${u}`]));i[u]=m,m.kind==="voting"&&a()}),d;return await new Promise(c=>{let u=K(o,o.maxTtlMs);a=()=>{d??=o.world.setTimer(()=>c(void 0),u,{keepsAlive:!0})},Promise.all(l).then(c)}),a=()=>{},d?.cancel(),e.lastStates=i.map((c,u)=>{let m=e.lastStates[u];return c.kind==="silent"&&m!==void 0&&m.kind!=="silent"?m:c}),[...i]}#i(e,t,r,o){let{batchers:s,settings:i}=this.#e,a=s[e],l={script:r,keys:[],args:o,firstKey:a.restartRecordKeyFor(t)};return new Promise(d=>{let u=a.instance.connectionError?.()!==void 0?K(i,i.maxTtlMs):x(i,0),m=i.world.setTimer(()=>d(void 0),u,{keepsAlive:!0});a.send(l,f=>{m.cancel(),d(f)})})}};function $p({kind:n}){return n==="amnesiac"||n==="unrecovered"}var uc=Promise.resolve(!1);var Yp=100,eo=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;constructor(e){this.#e=e}async untilReconnected({cancellation:e,remainingMs:t}){for(;Te(this.#e)&&t()>0&&!e.isCancelled;){for(let r of this.#e.batchers)r.probeWhileReconnecting();await this.#o(Math.min(t(),D),e)}}async untilGracePoll({cancellation:e,remainingMs:t}){for(;t()>0&&!e.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=Yp){this.#r=r;return}await this.#o(Math.min(t(),this.#n-r,D),e)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:re(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#o(e,t){return M(this.#e.settings.world,e,t,this)}};var to=class{ready;#e;#t;#n=new Set;#r=new Set;#o=new Set;#s;totalListenersAdded=0;#i=!1;constructor(e,t,r){this.#s=r,this.#e=e,this.#t=t,this.ready=Promise.all(e.batchers.map(o=>this.#a(o,0)))}get confirmedCount(){return this.#r.size}get hasListeners(){return this.#n.size>0}add(e){this.totalListenersAdded++,this.#n.add(e)}remove(e){this.#n.delete(e)}#l(e,t){this.#n.size===0&&this.#s?.(e,t,this.#t);for(let r of this.#n)r.onMessage(e,t,this.#t)}close(){this.#i=!0;for(let e of this.#o)e.cancel();for(let e of this.#r)e();this.#r.clear()}async#a(e,t){let r,o=!1,s=this.#e.batchers.indexOf(e),i=()=>{o||(o=!0,r!==void 0&&this.#r.delete(r)&&this.#d(e,0))},a=await e.subscribe(this.#t,l=>this.#l(l,s),i);if(this.#i)return a?.();if(a===void 0||o)return this.#d(e,t+1);if(r=()=>a(),this.#r.add(r),t>0)for(let l of this.#n)l.onMissedMessages()}#d(e,t){if(this.#i||e.instance.subscribe===void 0)return;let{world:r}=this.#e.settings,o=Math.min(100*2**Math.min(t,10),5e3),s=r.setTimer(()=>{this.#o.delete(s),this.#a(e,Math.max(t,1))},o*(.5+r.random()/2));this.#o.add(s)}};var jp=5e3,Xp=3,zp=250,Zp=256,no=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#o.size>0}isOpen(e){return(this.#t.get(e)?.confirmedCount??0)>=this.#e.quorum.votes}remainingYieldMs([e=""]){let t=this.#o.get(e);return t===void 0?0:t+Xp-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#s(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async a=>{if(i())return;let l=Math.min(K(o,a),x(o,0));await M(o.world,l,void 0,Le(Promise.all(s.map(({ready:d})=>d))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#i(a)}}}recordLocalRelease(e,t,r){if(r===0&&this.#o.size===0)return;let[o=""]=e;this.#o.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#o.size>=Zp&&this.#o.clear(),this.#o.set(o,this.#e.settings.world.monotonicMs()))}ifClosedSoon(e){let t=()=>{this.#r.delete(e)};this.#r.set(e,this.#e.settings.world.setTimer(t,zp))}close(){for(let[e,t]of this.#r)t.cancel(),e();this.#r.clear();for(let e of[...this.#t.keys()])this.#l(e)}#s(e,t){let r=this.#t.get(e)??new to(this.#e,e,t);return this.#t.set(e,r),r}#i(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#l(e):this.#i(e)},jp);this.#n.set(e,o)}#l(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var Jp=1e4,kt=class{context;#e;#t=new H;#n=new H;#r;#o=Number.NEGATIVE_INFINITY;#s;#i;#l;#a=()=>{F(this.context)&&this.context.cancellations.interrupt()};constructor(e,t={},r={},o={naming:"prefixed"}){let s=Cd(e,t,r,{layout:o,onReconnect:a=>this.#w(a),onGracePeriod:(a,l)=>this.#e.recovery.rejoinAfter(a,l),isInUse:()=>this.#R(),onReachable:()=>this.#e.outage.wakeAll()}),i=new an(s.settings.world,s.settings.processLabel);this.context=s;for(let a of e)a.onClosed?.(this.#a);this.#e={context:s,values:i,clientId:i.clientId,recovery:new Jr(s),releaseFeed:new no(s),localQueue:new Fr,outage:new eo(s),onOrphanedGrant:(a,l,d)=>this.#k(a,l,d),graceEndsAtMs:Number.NEGATIVE_INFINITY},this.#r={watcher:new Xr(s),onEnd:(a,l)=>this.#g(a,l),onReleasePublished:({params:a,claim:l},d)=>{this.#e.releaseFeed.recordLocalRelease(a.channels,l.resources,d),a.turn.leave()}}}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters(this.#t.size)}findHeld(e){return this.#t.toArray().find(t=>t.value===e)}acquire(e,t={}){return new Promise(r=>this.#d($e(this.context,e,t),r))}acquireValidated(e){return new Promise(t=>this.#d(e,t))}async tryAcquire(e,t={}){let r={...$e(this.context,e,{...t,waitMs:0}),isTry:!0};return this.acquireValidated(r).catch(mc)}async using(e,t,r){return await this.#h(await this.acquire(e,t),t,pt(r))}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#h(o,t,pt(r))}}async campaign(e,t,r){let o={...$e(this.context,e,t),isTry:!0,isCampaign:!0};return this.#h(await this.acquireValidated(o),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=sc(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=$e(this.context,o.resources,{...t,ttlMs:s});return this.#u(i,new Zr(this.context,i,o))}async usingAdopted(e,t,r){return this.#h(await this.adopt(e,{...t,renew:!1}),{renew:!1},pt(r))}async close(e=Jp,t=!1){this.#i??=this.#S(e,t);let r=ve.enclosingLocks(),o=this.#n.toArray(),s=o.filter(({held:i})=>r.includes(i));if(s.length===0)return this.#i;for(let i of s)i.finishedOrClosing.open();await Promise.race([this.#i,Promise.all([...o.map(({finishedOrClosing:i})=>i.whenOpen),this.#l])])}#d(e,t){let r=this.#c(e);if(r===void 0){t(this.#p(e)??this.#u(e,this.#f(e)));return}let o=this.#m(e);o.start(()=>{if(o.isWon){o.reportRound(e.resources,1);let s=[e.keys[0].channel];t(this.#b(e,{winningRound:o,turn:r,attempts:1,waitedMs:o.tookMs,wasUncontended:!0},s))}else{let s={turn:r,lost:o};t(Promise.resolve().then(()=>this.#u(e,this.#f(e),s)))}})}#c(e){let{reporter:t}=this.context,{releaseFeed:r,localQueue:o,clientId:s}=this.#e;if(!(!Nd(e)||e.options.reentrant)&&!(t.rounds.hasListeners||t.grants.hasListeners)){if(e.options.waitMs===0)return Yt;if(r.isActive){let i=e.keys[0];if(r.isOpen(jt(i,s))||r.remainingYieldMs([i.channel])>0)return}return o.tryTakeTurn(e.resources)}}#m({keys:e,options:t}){let{ttlMs:r,minValidityMs:o,signal:s,label:i,waitMs:a,awaitsSlowReplies:l}=t,{tokenHints:d,cancellations:c,instanceSelector:u,settings:m}=this.context,f={resources:e,value:this.#e.values.next(i)};return new Q(this.context,{request:lt(f,r,d.next()),minValidityMs:o,cancellation:s===void 0?void 0:c.forSignal(s),instancesToAsk:u.selectFor(e[0].lock),maxReplyWaitMs:x(m,l?void 0:a)})}#u(e,t,r){let{resources:o,keys:s,options:i,isCampaign:a=!1}=e,l=new Wr(this.#e,{resources:o,keys:s,options:i,lockKind:t,fastPathAttempt:r,isCampaign:a}),d=async()=>this.#b(e,await l.run(),t.channels),{reporter:c}=this.context;if(!c.hasSpans)return d();let u,m=()=>d().catch(h=>{if(u=h,e.isTry!==!0)throw h;return mc(h)}),f=h=>({outcome:h===void 0?"refused":"granted",token:h?.token??0,attempts:l.attempts});return c.span({operation:"acquire",resources:o,describe:f},m).then(h=>h??Promise.reject(u))}#f(e){return Vd(this.context,e,()=>this.#e.values.nextName())}#b({resources:e,options:t},r,o){let{winningRound:s,turn:i,attempts:a,waitedMs:l,wasUncontended:d}=r,{reporter:c,cancellations:u}=this.context,{maxHoldMs:m}=t,f=new jr(this.context,s,{resources:e,channels:o,turn:i,maxHoldMs:m,wasUncontended:d,owner:this.#r});return f.ownerLink=this.#t.add(f),c.grants.report(()=>{let{value:h,token:y,remainingMs:k}=f;return{kind:"grant",resources:e,value:h,token:y,attempts:a,waitedMs:l,validityMs:k}}),this.#y(s),this.#o>=f.askedAtMs&&f.maintainer.confirm(),t.renews&&f.onEnd(As(f,f.world)),u.isClosed?f.release().then(()=>Promise.reject(u.closedError)):new Zt(f)}#p({resources:e,options:t}){let{reentrant:r,permits:o,isShared:s,ttlMs:i,minValidityMs:a,signal:l}=t,d=r?this.#s?.find({resources:e,permits:o,isShared:s}):void 0;if(d===void 0)return;let c=new Zt(d,{isNested:!0});return d.hasLessTimeThanNewLock(i)?d.extend({ttlMs:i,minValidityMs:a,...l!==void 0&&{signal:l}}).then(()=>c):Promise.resolve(c)}async#h(e,t,r){let{world:o,renews:s}=this.context.settings,{held:i,resources:a}=e;t.reentrant===!0&&!e.isNested&&(this.#s??=new zr,this.#s.add(i,{resources:a,permits:t.permits??0,isShared:t.shared??!1}));let l={held:i,finished:new ke,finishedOrClosing:new ke},d=this.#n.add(l),c=(t.renew??s)&&!e.isNested?void 0:As(i,o);try{return await Bd(e,o,r)}finally{c?.(),await e.release(),this.#n.remove(d),l.finished.open(),l.finishedOrClosing.open()}}#g(e,t){let{turn:r}=e.params;e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#y(e.winningRound),(t!=="released"||!r.yieldsToOthers())&&r.leave()}#w(e){this.#o=this.context.settings.world.monotonicMs();let t=this.#t.toArray().map(({maintainer:r})=>r);this.#r.watcher.onReconnect(e,t),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e)}#R(){let{cancellations:e,sharedTimer:t}=this.context;return this.#t.size>0||e.hasWaitingCalls||t.hasOperations}#k(e,t,r){let o=Qn(t)?.value;if(o===void 0||this.findHeld(o)?.claim.resources[0]?.lock===e.lock)return;let s=E({resources:[e],value:o},"waiters",this.context.settings.ttlMs);this.context.batchers[r]?.send(s,()=>{})}#y(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}async#S(e,t){let{sharedTimer:r,endOfTick:o,endOfTurn:s,batchers:i,cancellations:a,renewalCancellations:l,settings:d}=this.context;a.close(),r.cancelAll(),this.#e.recovery.close();let c=this.#t.toArray(),u=this.#n.toArray(),m=new Set(u.map(h=>h.held)),f=t?c.filter(h=>!m.has(h)):[];if(u.length+f.length>0){this.#l=Promise.all(f.map(y=>new Promise(k=>y.onEnd(k))));for(let y of c)y.askHolderToStop("is about to be released: close() was called");let h=Promise.all([...u.map(({finished:y})=>y.whenOpen),this.#l]);await M(d.world,e,void 0,Le(h)),await Promise.all(c.map(y=>y.isHeld?void 0:y.release()))}l.close(),await Promise.all(this.#t.toArray().map(h=>h.release())),this.#e.releaseFeed.close(),r.fireAll(),await Promise.all([o.whenDrained(),s.whenDrained()]),await Promise.all(i.map(h=>h.close())),r.stopIfIdle()}};function mc(n){if(!(n instanceof v&&n.isContention))throw n}var Bs=["ttlMs","label","maxHoldMs","signal"],Ds=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(fn)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=Zd(t).world??ma(t.clock)??Bn(e),o=Kn(e),s=()=>new kt(o,r===void 0?t:{...t,world:r});this.#e=et()?new $t(s):s()}#t(e){return this.#e instanceof $t?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,t,r){try{return this.#t(o=>o.acquire(e,Qt(t,r)))}catch(o){return Promise.reject(o)}}async tryAcquire(e,t){return this.#t(r=>r.tryAcquire(e,Qt(t)))}async using(e,...t){let[r,o]=t.slice(0,-1),s=Jt("using",t.at(-1));return await this.#t(i=>i.using(e,Qt(r,o),s))}async tryUsing(e,...t){let[r]=t.slice(0,-1),o=Jt("tryUsing",t.at(-1));return this.#t(s=>s.tryUsing(e,Qt(r),o))}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return yt(t,["periodMs","waitMs",...Bs],"runOnce"),this.#t(o=>$d(o,ro(e),t,Jt("runOnce",r)))}elect(e,t,r={}){return yt(r,["onError",...Bs],"elect"),this.#t(o=>new Br(o,ro(e),Jt("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:yt(r,["waitMs","renew",...Bs],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.adopt(e,s)):this.#t(a=>a.usingAdopted(e,s,Jt("adopt",i)))}async inspect(e,t={}){return this.#t(r=>Fd(r,ro(e),yt(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Gd(r,ro(e),yt(t,["token","slot"],"forceRelease")))}async close(e){let t=e?.timeoutMs;await this.#e.close(t===void 0?void 0:W("timeoutMs",t,0,U),e?.waitForLocks===!0)}async[Symbol.asyncDispose](){await this.close()}};function ey(n,e={}){return new Dn(n,e)}function Jt(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function ro(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}var Fs={};wc(Fs,{ExecutionError:()=>oe,LockError:()=>en,NO_QUORUM_MESSAGE:()=>nn,ResourceLockedError:()=>bt,UnconfirmedReleaseError:()=>je,createAlreadyExpiredError:()=>wt,createNoQuorumError:()=>tn,statsOf:()=>rn});var bt=class n extends Error{static{te(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},oe=class n extends Error{static{te(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t}},en=class n extends Error{static{te(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},je=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedRelease"}};function tn(n,e,t=0){return new oe(nn+ty(t),n.map(r=>Promise.resolve(r)),e===void 0?void 0:{cause:e})}var nn="The operation was unable to achieve a quorum during its retry window.";function ty(n){return n===0?"":` Redis has restarted or failed over, and grants no locks during a grace period, for ${Math.ceil(n/1e3)} s more. ${xs}.`}function wt(n){return new oe("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function rn(n,e,t){let r=new Set,o=new Map;for(let s=0;s<e.length;s++){let i=e[s],a=n[s],l=ny(i,t);l!==void 0?o.set(a,l):(i.kind==="granted"||i.kind==="released")&&r.add(a)}return{membershipSize:n.length,quorumSize:Math.floor(n.length/2)+1,votesFor:r,votesAgainst:o}}function ny(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new bt(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${vt(n)}`)}}var he=Symbol("grant"),$=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new Pe(e,t,r,o,s);if(a===void 0){this.token=Rt(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[he]=a,Object.defineProperty(this,"attempts",ry),Object.defineProperty(this,"expiration",oy)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}},ry={enumerable:!0,configurable:!0,get(){let n=this[he];return n.attempts??=n.computeAttempts(),n.attempts}},oy={enumerable:!0,configurable:!0,get(){let n=this[he],{remainingMs:e,nowMs:t}=n.heldLock;return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[he].expiration=n}};function Rt(n){let[,e,t]=/^(.+@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var Pe=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new $(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return Us(this.redlock,this,e,t)}};Object.setPrototypeOf(Pe.prototype,$.prototype);function oo(n){return"resource"in n&&!("resources"in n)}function Gs(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof $&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new $(n,s,r,[],o)}function Us(n,e,t,r){let o=`resource "${e.resource}"`,s=so(n.extend(Gs(n,e),Number(t)),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return on(s.then(i),r)}function so(n,e){return n.catch(t=>{if(!(t instanceof oe))throw t;let r=t.message.startsWith(nn)?t.message.slice(nn.length):"";throw new en(e(t.attempts.length)+r,t.attempts.length,{cause:t})})}function on(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}import{EventEmitter as Sy}from"node:events";var fc=6e4,iy=1e3,io=class{#e;#t;#n;#r;#o=Dt;constructor({context:e,outage:t},r){let o=Math.max(...e.batchers.map(({instance:s})=>s.maxQueueMs?.()??fc));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(o&&o*r,fc)}covers(e){let t=Qe(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=Qe(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),iy);t<=Dt&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await M(this.#n,r+Dt*this.#n.random(),o);let s=()=>F(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingMs:s})}};var ay=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500});function hc(n){let{tidelockPrefix:e}=n??{};e!==void 0&&hs("tidelockPrefix",e);let t={...sn(ay,n),...e!==void 0&&{tidelockPrefix:e}},r=n?.db;return r===void 0?t:{...t,db:Number.isInteger(r)&&r>=0&&r<=15?r:0}}function sn(n,e){if(e==null||e===n)return n;let t=(i,a)=>typeof i=="number"?i:a,{restart:r=n.restart,quarantineNewServers:o=n.quarantineNewServers,label:s=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:t(e.retryDelay,n.retryDelay),retryJitter:t(e.retryJitter,n.retryJitter),automaticExtensionThreshold:t(e.automaticExtensionThreshold,n.automaticExtensionThreshold),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...r!==void 0&&{restart:r},...o!==void 0&&{quarantineNewServers:o},...typeof s=="string"&&{label:s}}}function Ie({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function pc({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function yc({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var ly=10,ao=class extends H{},lo=class{#e;#t;#n;#r;#o;#s;#i=[];#l;#a=!1;#d=0;#c=0;#m=0;#u=0;#f;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(co(e),this.#s.length===0)return this.#A("",e,t);if(this.#t.isCrossSlot(this.#s))throw tn([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=Ie(this.#r);this.#u=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#b();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.params.turn.leave();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#a&&this.#S(Math.min(this.#y(),r)),i.winningRound.hasRefusal&&this.#_(i.verdicts),this.#E(i,t)}catch(i){if(!(i instanceof v))throw i;let a=await this.#p(i,s,o);if(a===void 0)throw await this.#R(i,e);s=a}}async#b(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#f=void 0,this.#u=this.#n.monotonicMs();return}this.onRefusal(e);let[t,{votes:r}]=[this.#s,this.#t.locks.quorum];throw new v({resources:t,reason:"refused",verdicts:e,quorum:r,attempts:1})}async#p(e,t,r){if(this.#g)return;if(this.#k(e.verdicts))return await this.#f?.untilNextAttempt(e.verdicts),this.#u=this.#n.monotonicMs(),r;let o=Ie(this.#r);if(e.isContention){let s=Math.max(this.#u,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>qt&&this.#d<=o?s:t===0?void 0:0}if(this.#h(e.verdicts)&&this.#m++<ly&&(this.#f=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#u=this.#n.monotonicMs(),r;if(!(this.#d>o||++this.#c>o))return t===0&&await this.#w(),0}#h(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&r+t("granted","released")>=this.#t.locks.quorum.votes}get#g(){return F(this.#t.locks.context)}async#w(){this.#g||await M(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#R(e,t){this.#S(Ie(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=re(e.verdicts,this.#t.locks.quorum);return tn(this.#i,e,r)}#k(e){let{context:t}=this.#t.locks;return Qe(e,t.quorum)===0?!1:(this.#f??=new io(this.#t.locks,Ie(this.#r)+1),this.#f.covers(e))}get meanDelayMs(){return yc(this.#r)}delayMs(){return pc(this.#r,this.#n.random())}onRefusal(e){if(this.#a=this.#k(e),this.#a){this.#u=this.#n.monotonicMs();return}this.#h(e)||this.#d++,this.#l=this.#_(e),this.#S(Math.min(this.#y(),Ie(this.#r)))}#y(){let e=Math.floor((this.#n.monotonicMs()-this.#u)/this.meanDelayMs);return this.#l===void 0?e:e+1}#S(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#l??this.#O();for(;this.#i.length<e;)this.#i.push(t)}#O(){let{clients:e,locks:t}=this.#t,r=t.instances.map(o=>({instance:o,kind:"lost"}));return rn(e,r,this.#s.length)}async extend(e,t){co(t);let r=this.#v(e);for(let o=Ie(this.#r);;){if(e.expiration<this.#n.nowMs())throw wt(r?.lossError);try{let s=this.#T(e,r,t);this.#t.flush();let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof v||s instanceof P))throw s;if(this.#x(s.verdicts),this.#h(s.verdicts)||o--,s instanceof P||o<0||this.#g)throw this.#L(s);await this.#w()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#v(e),s=o!==void 0&&!o.isReleased,i=s?o.expiresAtMs:e.expiration;e.expiration=0;let a=s?o.release():this.#M(e);this.#t.flush();let l=t.add(a),d;try{d=await a}finally{t.remove(l)}let{wasHeld:c,verdicts:u}=d;if(c)return{attempts:[Promise.resolve(this.#_(u))],start:r};this.#x(u);let m=r<i&&(!s||o.lossError?.reason==="released"),f=u.filter(({kind:h})=>h==="gone").length;if(!m||f>=pe(this.#t.locks.quorum))throw this.#L();return this.#C(e,{start:r,expiration:i},u)}async#C(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+x(s),r),[l,d]=[Ie(this.#r),o];for(;this.#n.nowMs()<a&&!this.#g&&!(!this.#h(d)&&l--<=0);){await this.#w();let{verdicts:c}=await this.#M(e),u=c.map(m=>m.kind==="gone"?{...m,kind:"released"}:m);if(u.filter(({kind:m})=>m==="released").length>=i.votes)return{attempts:[...this.#i,this.#_(u)].map(m=>Promise.resolve(m)),start:t};this.#x(u),d=u}throw this.#L(new je(this.#s))}async#M({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#T(e,t,r){if(t!==void 0)return await t.extendWithCheckedTtl(r),this.#E(t,e.settings);if(this.#s.length===0)return this.#A(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,Rt(e.value).value,r),a=Math.floor(new gt(this.#n,s).expiresAtMs);if(o)return new $(this.#e,this.#o,e.value,[],a,e.settings);let[l,{quorum:d}]=[this.#s,this.#t.locks];throw i.filter(({kind:c})=>c==="lost").length>=pe(d)?new P({resources:l,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new v({resources:l,reason:"refused",verdicts:i,quorum:d.votes,attempts:1,action:"extend"})}#v(e){let t=e[he]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(Rt(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#E(e,t){let o={heldLock:e,computeAttempts:()=>{let s=rn(this.#t.clients,e.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},expiration:Math.floor(e.expiresAtMs)};return new $(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#A(e,t,r){let o=t-It(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new $(this.#e,this.#o,e,[],s,r)}#x(e){let t=this.#_(e);this.#r.retryCount!==-1&&this.#i.push(t)}#_(e){let t=rn(this.#t.clients,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof bt||this.#e.emit("clientError",r);return t}#L(e){return tn(this.#i,e)}};function co(n){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<z)throw new oe(`Duration must be at least ${z} milliseconds, got ${n}.`,[])}var Ws=8,dy=32,cy="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",uo=class{#e;#t=new Set;#n=!1;constructor(e){this.#e=e}isNeeded(e){return this.#t.size>Ws||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{claim:s,resources:i}=t,a=this.#t.size===Ws&&!this.#n;a&&(this.#n=!0);let l=Array.from({length:a?dy:0},()=>r.prefix+r.world.randomName(8)),d=ue(s,Math.max(1,t.holder.deadline.keyTtlMs)),c=await Promise.all([e,...l].map(y=>Q.runConfirmation(this.#e,{...d,firstKey:y})));a&&(this.#n=!1);let u=c.find(({isWon:y})=>!y)?.verdicts;u===void 0&&(a||this.#t.size<Ws)&&this.#t.add(e);let m=t.winningRound.verdicts;if(!t.isHeld)throw await t.release(),new v({resources:i,reason:"too-late",verdicts:m,quorum:o.votes,attempts:1});if(u===void 0)return;let f=u.some(({kind:y},k)=>y==="lost"&&m[k]?.kind==="granted"),{wasHeld:h}=await t.release();throw h&&f?new oe(cy,[]):new v({resources:i,reason:"refused",verdicts:u,quorum:o.votes,attempts:1})}};var uy="tidelock:",my=.25,fy=250,hy=60,mo=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,restart:a,quarantineNewServers:l,tidelockPrefix:d=uy}=t,c=Bn(e),u=Kn(e.map(Ry));this.clients=e,this.#e=wy(e,u);let m=e.map(f=>i??by(f));if(i===void 0)for(let f of m)f!==0&&Rd(f);this.locks=new kt(gy(u,m),{prefix:d,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),my),...a!==void 0&&{restart:a},...l!==void 0&&{quarantineNewServers:l},...c!==void 0&&{world:c},...r},{failsFast:!1,keyPrefix:this.#e,scripts:ky(pr()),...o},{naming:"plain",database:i}),this.shardCheck=new uo(this.locks.context),this.#n={...ut(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:Pt(s),a=e.map(d=>this.#l(d)),l=this.#n;return(l.ttlMs!==t||l.waitMs!==r||l.label!==i)&&(this.#n={...l,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await He(r,{request:o,ttlMs:t,parse:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return Te(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[l,d]=[new Set,new Map],c=()=>l.size>=o.votes||d.size>o.mayBeSilent,u=()=>{},m={onWake:y=>(u=y,()=>{})},f=(y,k)=>{g(y)?d.set(k,y):l.add(k),c()&&u()};for(let y=0;!c()&&!F(t);y++){if(y%hy===0)for(let k of r)k.send(a,f);await M(s.world,fy,i.forSignal(void 0),m)}if(l.size>=o.votes)return;let h=r.map(({instance:y},k)=>{let L=d.get(k);return Bt(y,L===void 0?{kind:"unanswered"}:{kind:"down",cause:L})});return Mr(t,h)}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({overdueAtMs:r})=>r).sort((r,o)=>o-r)[t.mayBeSilent]}flush(){for(let e of this.locks.context.batchers)e.flush()}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#a().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=ue(this.#i(e,t),r);return Q.runConfirmation(this.locks.context,o)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=Rt(t),l=this.#i(e,i),d=a===void 0?ue(l,0):E(l,"waiters",o,1);return Yr(r,{request:d,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}#s(e){let t=this.locks.context.settings.world.randomName(16);return ue(this.#i(e,t),0)}#i(e,t){return{resources:e.map(r=>this.#l(r)),value:t}}#l(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=V(t,r);if(r===""||r.includes("{")||r.includes("}")){let l=this.#a(),d=l.slotOf(e);l.slotOf(o.tokenCounter)!==d&&(o=V(`${t}slot:`,`{${l.tagOf(d)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#a(){return this.#r??=new at(this.locks.context.settings.prefix,this.#e),this.#r}},py={next:new WeakMap,quorums:[]};function gc(n,e,t){if(et())return new mo([...n],e,t??{});let r=py;for(let c of n)r=r.next.get(c)??yy(r,c);let{driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:l}=e;for(let c=0;c<r.quorums.length;c++){let u=r.quorums[c];if(u.driftFactor===o&&u.db===s&&u.restart===i&&u.quarantineNewServers===a&&u.tidelockPrefix===l)return u.quorum}let d=new mo([...n],e,t??{});return r.quorums.push({driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:l,quorum:d}),d}function yy(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function gy(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function ky(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function by({options:n}){return n!==void 0&&"db"in n&&Number(n.db)||0}function wy(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function Ry(n){if(!("internal_send_command"in n))return n;let e=(t,r)=>new Promise((o,s)=>n[t]?.(r,(i,a)=>i?s(i):o(a)));return({sha1:t,source:r},o,s)=>e("evalsha",[t,o.length,...o,...s]).catch(i=>Y(i)?e("eval",[r,o.length,...o,...s]):Promise.reject(i))}var vy=5,fo=class{#e;#t;#n;#r;#o;#s;#i;#l=!1;constructor(e,t,r,o){let s=e.lock[he]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=zt(void 0,()=>s?.isHeld),this.#s=s?.onEnd(()=>this.#c(wt(s.lossError))),s?.isHeld===!1?this.#c(wt(s.lossError)):this.#a()}get signal(){return this.#o.signal}stop(){this.#l=!0,this.#i?.cancel(),this.#s?.()}#a(){if(this.#l)return;let e=Math.max(this.#m()-this.#r,vy);this.#i=this.#t.setTimer(()=>{this.#d()},e,{keepsAlive:!0})}async#d(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#m()<=0&&this.#c(ir(e))}this.#a()}#c(e){this.#l||(this.stop(),this.signal.error=e,this.#o.abort(e))}#m(){return this.#e.lock.expiration-this.#t.nowMs()}};var Ey=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],_y=100,ho=Symbol("releases"),qe=class extends Sy{clients;settings;[ho]=new ao;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=new Set(e),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=Ey.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=hc(t),Object.assign(this,{servers:[...this.clients]})}acquire(e,t,r){return typeof e=="string"||typeof r=="function"?this.lock(e,t,r):po(this,e,r,o=>o.acquire(t,r))}extend(e,t,r){return oo(e)?Us(this,e,t,r):po(this,e.resources,r??e.settings,o=>o.extend(e,t))}release(e,t){return oo(e)?this.unlock(e,t):po(this,e.resources,t??e.settings,r=>r.release(e,this[ho]))}async using(e,t,r,o){co(t);let s=sn(this.settings,typeof r=="function"?void 0:r),i=o??r;if(typeof i!="function")throw new Error("INVARIANT: routine is not a function.");if(s.automaticExtensionThreshold>t-_y)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let a={lock:await this.acquire(typeof e=="string"?[e]:e,t,s),extensions:0},l=a.lock[he]?.heldLock.world??new le,d=new fo(a,l,t,s.automaticExtensionThreshold),c;try{c=await i(d.signal,a)}catch(u){throw d.stop(),await a.lock.release().catch(()=>{}),u}d.stop();try{await a.lock.release()}catch(u){if(!(Object(u).cause instanceof je))throw u}return c}quit(e){return on((async()=>(this[ho].size>0&&await Promise.allSettled(this[ho].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=so(po(this,[e].flat(),r,a=>a.acquire(Number(t),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:l,value:d,expiration:c,attempts:u}=a,m=sn(this.settings,r).retryCount-u.length,f=new Pe(this,[...l],d,c,u.length,a);return Object.assign(f,{attemptsRemaining:m})};return on(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=oo(e)?Gs(this,e):e,o=so(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return on(o.then(()=>{}),t)}};function po(n,e,t,r){try{let o=sn(n.settings,t),s=gc(n.clients,o);return r(new lo(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:Cy,LockError:My,ResourceLockedError:xy}=Fs;Object.assign(qe,{default:qe,Redlock:qe,Lock:$,Lock4:Pe,ExecutionError:Cy,LockError:My,ResourceLockedError:xy});export{qe as DropIn,$ as DropInLock,So as LOCK_CHANNELS,P as LockLost,v as LockUnavailable,Ro as MemoryFence,Ds as Redlock,vo as SqlFence,ie as StaleToken,Lc as openTelemetry,ko as quorumOf,ey as redisFence};
