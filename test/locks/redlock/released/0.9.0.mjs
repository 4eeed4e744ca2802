/** The lock client of tidelock 0.9.0, as frozen by `npm run record`. Don't edit it. */
var uu=Object.defineProperty;var mu=(n,e)=>{for(var t in e)uu(n,t,{get:e[t],enumerable:!0})};function Uo(n,e={},t){if(Ko("instances",n,1,64),e.dataLoss!==void 0&&e.amnesia!==void 0)throw new TypeError("tolerate.amnesia is the former name of tolerate.dataLoss: pass only dataLoss");let r=e.amnesia===void 0?"dataLoss":"amnesia",o=e[r]??0;Ko(`tolerate.${r}`,o,0,n-1);let s=Math.ceil((n+o+1)/2),i=t??s;if(Ko("quorum",i,1,n),i<s)throw new RangeError(`a quorum of ${i} of ${n} would let two clients hold the same lock: it must be at least ${s}`);return{instances:n,votes:i,mayBeSilent:n-i,mayForget:2*i-n-1}}function G({votes:n},e){return e>=n}function ve(n){return n.instances-n.votes+1}function Ko(n,e,t,r){if(!Number.isInteger(e)||e<t||e>r)throw new RangeError(`${n} must be a whole number from ${t} to ${r}, got ${e}`)}function g(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function ee(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}var fu={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"has lost its data",unsure:"may have restarted or failed over"};function qt(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${hu[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or has lost its data, and hasn't joined the quorum yet";case"quarantined":return n.isTakingOver?`is taking over from another server, and its grace period lasts ${n.leftMs} ms more`:`${fu[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var hu={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var Mn=class{clientId;#e;#t=0;constructor(e,t){this.#e=t,this.clientId=e.randomName(12)}nextName(){return`${this.clientId}-${++this.#t}`}next(e){let t=e===this.#e||e===""?"":`~${this.#e}`;return`${this.nextName()}${t}@${e}`}};function Oe(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function xn(n){return n.replace("-","-p")}function Go(n){return ki(n.slice(Oe(n).length+1))}function ut(n,e){let t=Go(n),[,r]=Oe(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:ki(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function gi({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function ki(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}var E=class n extends Error{static{ee(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;holder;constructor(e){let t=Tn(e),r=t?void 0:e.verdicts.map(gu).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([ku(e,t),...a?[gi(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},N=class n extends Error{static{ee(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??pu[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},pu={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function Tn({reason:n,verdicts:e,quorum:t}){return n==="queued"||n==="behind"?!0:e.some(({kind:r})=>r==="held")&&e.filter(yu).length>=t}function yu({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function gu(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function ku(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let l=o.find(u=>u.kind==="held");if(e&&l!==void 0)return`${a} is taken by another client (${qt(l)})`;let c=o.filter(({kind:u,connectionError:m})=>u!=="unanswered"||m).map(u=>`${u.instance}: ${bu(u)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${c})`:o.length===1?`could not ${i} ${a} (${c})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${c})`}function bu(n){let e=n.kind==="unanswered"?"no answer yet":qt(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}var ie=class n extends Error{static{ee(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered"),i=o===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${o}`;super(s==="stale"?`the fencing token ${r} is stale for ${t}: ${i}`:`the fencing token ${r} has not entered ${t}: call fence.enter(lock) before the first read`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}},Vt=class n extends Error{static{ee(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e;super(`the fenced script may have run: ${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply. Acquire the lock again, and check the data before you repeat the write`),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function Se(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let e=n.token;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${String(e)}`)}var Wo=class{#e=new Map;enter(e){Se(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new ie({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){Se(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new ie({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var wu={question:()=>"?",dollar:n=>`$${n}`,at:n=>`@p${n}`},Ru=/^[A-Za-z_][A-Za-z0-9_$]*(\.[A-Za-z_][A-Za-z0-9_$]*)*$/,Ho=class{#e;#t;#n;constructor(e,t={}){let{column:r="fence",placeholder:o="question"}=t,s=wu[o];if(typeof e!="function")throw new TypeError("SqlFence needs a function that runs a SQL statement");if(s===void 0)throw new TypeError(`placeholder must be one of question, dollar, at, got ${String(o)}`);this.#e=e,this.#t=Ft(r),this.#n=s}async enter(e,t){Se(e);let r=new On(this.#n);r.appendSql(`UPDATE ${Ft(t.table)} SET ${this.#t} = `).appendParameter(e.token).appendSql(" WHERE "),bi(r,t),r.appendSql(` AND (${this.#t} IS NULL OR ${this.#t} <= `).appendParameter(e.token).appendSql(")"),this.ensure(e,t,await this.#e(r.sql,r.params))}async update(e,t,r){let o=Object.entries(r);if(o.length===0)throw new RangeError("an update needs at least one column");let s=new On(this.#n);s.appendSql(`UPDATE ${Ft(t.table)} SET `),o.forEach(([l,d],c)=>{s.appendSql(`${c===0?"":", "}${Ft(l)} = `).appendParameter(d)}),s.appendSql(" WHERE "),bi(s,t);let{sql:i,params:a}=this.predicate(e,s.params.length+1);this.ensure(e,t,await this.#e(`${s.sql} AND ${i}`,[...s.params,...a]))}predicate(e,t=1){return Se(e),{sql:`${this.#t} = ${this.#n(t)}`,params:[e.token]}}ensure({token:e},t,r){if(typeof r!="number"||Number.isNaN(r))throw new TypeError(`expected the number of matched rows, got ${String(r)}`);if(r>0)return;let o=Object.entries(t.key).map(([i,a])=>`${i} = ${String(a)}`),s=`${t.table} (${o.join(", ")})`;throw new ie({resource:s,token:e,highest:void 0,reason:"stale"})}},On=class{params=[];sql="";#e;constructor(e){this.#e=e}appendSql(e){return this.sql+=e,this}appendParameter(e){return this.params.push(e),this.sql+=this.#e(this.params.length),this}};function bi(n,{key:e}){let t=Object.entries(e);if(t.length===0)throw new RangeError("a row needs a key: without one, every row would match");t.forEach(([r,o],s)=>{if(o==null)throw new TypeError(`the key column ${r} needs a value: NULL never matches a row`);n.appendSql(`${s===0?"":" AND "}${Ft(r)} = `).appendParameter(o)})}function Ft(n){if(typeof n!="string"||!Ru.test(n))throw new TypeError(`${JSON.stringify(n)} is not a valid table or column name`);return n}var Qo={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release"};var wi="tidelock",vu=2,An=1e3,Su=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function Eu(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(wi);return{span:(t,r)=>e.startActiveSpan(`redlock ${t.operation}`,{attributes:{"redlock.resources":t.resources.join(" ")}},o=>_u(o,t,r)),record:Cu(n.metrics.getMeter(wi))}}async function _u(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=g(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:vu,message:o.message}),r}finally{n.end()}}function Cu(n){let e=(m,f)=>n.createCounter(`redlock.${m}`,{description:f,unit:"{count}"}),t=(m,f)=>n.createHistogram(`redlock.${m}.duration`,{description:f,unit:"s",advice:{explicitBucketBoundaries:[...Su]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),l=e("releases","Locks released"),d=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),c=t("acquire","Time spent waiting for a lock"),u=t("hold","Time for which a lock was held");return m=>{switch(m.kind){case"round":return r.add(1,{"redlock.outcome":m.outcome});case"grant":return o.add(1),d.add(1),c.record(m.waitedMs/An,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":m.reason}),c.record(m.waitedMs/An,{"redlock.outcome":m.reason});case"extension":return i.add(1,{"redlock.outcome":m.outcome});case"loss":return a.add(1,{"redlock.outcome":m.reason}),d.add(-1),u.record(m.heldMs/An,{"redlock.outcome":m.reason});case"release":return m.hadEnded||(d.add(-1),u.record(m.heldMs/An,{"redlock.outcome":"released"})),l.add(1,{"redlock.was_held":m.wasHeld})}}}import{hostname as Mu}from"node:os";var Ri=globalThis;function mt(){return Ri.navigator?.userAgent==="Cloudflare-Workers"}function vi(){return(Ri.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?Mu():"deno"}var ak="",xu=16;function Si(n){if(n.length>xu)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function je(n){return Si(n)?n:Buffer.from(n,"utf8").latin1Slice()}function ft(n){return Si(n)?n:Buffer.from(n,"latin1").utf8Slice()}function Ei(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var lk=2**29-24;var Ln=class n extends Error{static{ee(n,"CommandError")}code;constructor(e){super(ft(e.text)),this.name="CommandError",this.code=e.code}};var Tu={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no"};function ae(n){return{syncedRun:()=>Pn(n),info:async()=>String(await n(["INFO"]))}}async function Pn(n){try{let[e,t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"])]),r=$o(t);return Object.entries(Tu).every(([s,i])=>r.get(s)===i)?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function $o(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}var Xe="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",Ou=n=>n;function Ae(n,e,{keys:t,args:r}){return Ou([n,e,String(t.length),...t,...r])}function me(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError(Xe);return n(Ae(t,r,o))}}}function Bt(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(Bt):n}function R(n,e){return typeof n?.[e]=="function"}var Au=1024,Lu=["close","reconnecting","end"],In=new WeakMap,_i=new WeakMap;function W(n){let e=_i.get(n);if(e!==void 0)return e;let t=n;if(R(n,"on"))for(let r of Lu)t.on(r,()=>Le(n));return Le(n)}function Le(n){let e={};return _i.set(n,e),e}function Ci(n,e){let t=In.get(n);return t?.has(e)?!1:(t===void 0||t.size>=Au?In.set(n,new Set([e])):t.add(e),!0)}function Mi(n,e){In.get(n)?.delete(e)}function xi(n){In.delete(n)}var Pu=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,Yo=new WeakSet,fe=class{script;keys;args;wantsBuffers;mayHaveRun=!1;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?Yo.add(e):Yo.delete(e),this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&Ci(e,this.script.sha1)&&!(this.#e&&Yo.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!g(e)?!1:(this.#n?Pu.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&xi(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&Mi(this.#t,this.script.sha1)}};function q(n){return(e,t,r)=>new fe(e,t,r).run(n)}function ht(n){return e=>e(n)}var Iu="1",Nu="0";function Ee({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,l,d,{timeoutMs:c,signal:u})=>(o||e(()=>{r++}),o=!0,n(async m=>{let f=s(),p=m.evaluate(a,l,d,u),k=i===f?void 0:Vu(m),y=await p,S=await qu(m,c),Te=await k;if(s()!==f)throw new Error("the connection was lost before the write was known to be on disk");if(!Array.isArray(S)||Number(S[0])<1)throw new Error(`the write was not on disk within ${c} ms`);if(Te!==void 0)throw Te;return i=f,y}))}async function qu({send:n},e){try{return await n(["WAITAOF",Iu,Nu,String(Math.ceil(e))])}catch(t){throw Bu(t)}}async function Vu({send:n}){try{if(Fu(String(await n(["INFO","server"]))))return;let e=$o(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=g(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function Fu(n){let[e=0,t=0]=jo(n,"valkey")??jo(n,"redis")??[],r=jo(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function jo(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function Bu(n){return!g(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}function Dt(n){return typeof n?.isOnOldMaster=="boolean"}function Nn(n){return Dt(Object(n))?n.engine:n}function Oi(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,evaluate:(s,i,a)=>n.isImmediate?Li(t,s,i,a):o(qi(s,i,a)),subscribe:async(s,i,a)=>{let l=m=>n.deliver(()=>i(m)),d=Bi(n.getCore(),s,l),c=n.on("close",()=>{u(),a?.()}),u=()=>{c(),d()};return u},evaluateOnDisk:Ee({withConnection:async s=>{let i=()=>Fi(n.getCore(),s);return r(()=>n.transmit?.(i)??i())},onLost:s=>n.on("close",s)}),...ae(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}function Ai(n,e){let t=n.core;return{name:e,evaluate:(r,o,s)=>Li(n,r,o,s),subscribe:(r,o)=>Promise.resolve(Bi(t,r,o)),evaluateOnDisk:Ee({withConnection:r=>Fi(t,r),onLost:()=>{}}),...ae(async r=>n.call?.(...r))}}function Li(n,e,t,r){return Ii(n,new fe(e,t,r))}function Pi(n){return{send:async(...e)=>Ti(n,()=>Ni(n,...e)),sendCall:async e=>Ti(n,()=>Ii(n,e)),connectionFor:()=>n}}function Ii(n,e){return e.runSync((t,r)=>Ni(n,t,r,e))}function Ni(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?Bt(n.callBuffer?.(...Ae(e,t,r))):e==="FCALL"?n.call?.(...Ae(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function Ti(n,e){return n.whenResponsive?.()?.then(e)??e()}function qi({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var Vi={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function Fi(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...Vi,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,l)=>[t,r]=[a,l]),i=async a=>{let l=a.map(je),d=n.executor.execute(o,n.commands.find(l[0]),l),u=n.logSync.beforeReplies?.()??d??await s(),m=n.replyLoss?.intercept(o,l,u);if(m!==void 0)throw m;return Xo(u)};try{return await e({send:i,evaluate:(a,l,d)=>i(qi(a,l,d))})}finally{n.clients.close(o)}}function Xo(n){if(typeof n=="string")return ft(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(Xo);if(n.kind==="error")throw new Ln(n);return n.kind==="map"?Xo(n.flat):n.kind==="status"||n.kind==="verbatim"?ft(n.text):n}var Du=2;function Bi(n,e,t){let r=n.clients.open({...Vi,push:o=>{let s=Ku(o)?o.items[Du]:void 0;typeof s=="string"&&t(ft(s))}});return n.pubsub.subscribe(r,je(e)),()=>n.clients.close(r)}function Ku(n){return typeof n=="object"&&n!==null&&"items"in n}import*as Di from"node:crypto";import*as Kt from"node:timers";var{process:zo}=globalThis;function Pe(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var Uu=Pe(Date,"Date"),Zo=Pe(Kt.setTimeout,"setTimeout"),Ki=Pe(Kt.clearTimeout,"clearTimeout"),qn=Pe(Kt.setImmediate,"setImmediate"),Ui=Pe(zo.nextTick,"nextTick"),Ut=Pe(queueMicrotask,"queueMicrotask"),{steadyClock:Gi}=Zo;Gi?.enter(globalThis);var Jo=Gi?.dateNow??Uu.now;var Wi=Pe(zo.hrtime,"hrtime");var Pk=Pe(Kt.setInterval,"setInterval"),Ik=2**31-1;import{errorMonitor as zu}from"node:events";var Gt=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};var Gu=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function Wt(n){let e=es(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^Gu[t>>8^e.charCodeAt(r)];return t&16383}function es(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}function ze(n,e){let{options:t,_options:r}=n,o=(t??r)?.keyPrefix??"";return typeof o=="string"&&typeof e=="string"?Wt(je(o+e)):Wt(Ei(Buffer.concat([Buffer.from(o),Buffer.from(e)])))}var Hi=new WeakSet;function Vn(n,e){if(Hi.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&Hi.add(n),t}var $i={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[Yi,ji,Wu]=[36,43,58],Qi={[Yi]:Buffer,[ji]:Buffer};function he(n,e={}){let{withView:t=(a,l)=>l(a),onBorrow:r=()=>{}}=e,o=n,s=H(o),i={send:(...a)=>t(o,l=>Xi(l,a)),connectionFor:()=>W(s),isWrapped:a=>Fn(o,a),findDecodingOption:a=>zi(ts(o),a)};return Qt(o)?{...i,connectionFor:([a])=>Yu(o,a)??W(s)}:yt(o)?i:pt(o)||R(s,"_execute")?Hu(i,o,{withView:t,onBorrow:r}):{...i,hidesResends:ns(o)||Xu(o)}}function Fn(n,e){if(Ht(n)!==n)return!1;let t=n[$i[e]]??n.evalSha;return!Vn(t,Object.getPrototypeOf(n)?.EVALSHA)}function Hu(n,e,{withView:t,onBorrow:r}){let o=ts(e),s=i=>t(Fn(e,"EVALSHA")?H(e):e,a=>{let l=d=>(r(H(d)),o??=ts(d),i({send:(...u)=>Xi(a,u,d),connectionFor:()=>W(H(d))},d));return pt(e)?e.execute(l):H(e)._execute(!1,l)});return{...n,connectionFor:()=>{},borrow:s,get hidesResends(){return!pt(e)&&Fn(e,"EVALSHA")},sendCall:i=>{if(Fn(e,"EVALSHA"))return i.sendThrough(n);let a=0;return s(l=>(i.mayHaveRun||=a++>0,i.sendThrough(l)))},findDecodingOption:i=>zi(o,i)}}function Qu(n,e){if(pt(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(H(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:e.commandOptions}})}function Xi(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(yt(n)&&(a||e==="FCALL"||Qt(n))){if(a&&!R(n,"sendCommand"))throw new TypeError(Xe);let c=Qt(n)?[s[0],!1]:[];return Ht(n).sendCommand(...c,Ae(e,t,r),{returnBuffers:a})}let l=a?$u(n):Ht(n),d=o===void 0?l:Qu(o,l);return Promise.resolve(d[$i[e]](t,{keys:[...s],arguments:[...i]}))}function $u(n){if(!("commandOptions"in n))return n.withTypeMapping(Qi);let e={value:{...n.commandOptions,typeMapping:Qi}};return Object.create(n,{commandOptions:e,_commandOptions:e})}function ts({commandOptions:n,_commandOptions:e}){return(n??e)?.typeMapping}function zi(n,e){return!n||e?void 0:n[Wu]===String||n[Yi]===Buffer||n[ji]===Buffer?"typeMapping":void 0}function Yu(n,e){if(e!==void 0)try{return ju(n.getSlotMaster(ze(n,e)))}catch{return}}function ju(n){return W(H(n.client??n))}function H(n){let{_self:e}=n;return typeof e=="object"&&e!==null?e:n}function Ht(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var Qt=n=>R(n,"getSlotMaster"),ns=n=>R(n,"getMasterNode"),Xu=n=>R(n,"release")&&"commandOptions"in n,pt=n=>R(n,"execute"),yt=n=>!R(n,"withTypeMapping");var Zu=["close","reconnecting","-node","node-reconnecting","client-error"],Ju=["ready","+node","refresh","node-ready","topology-change"],em=["end","disconnect"],tm=5e3,rs=class{lastError;serverProbe;masterConnection;reconnectListeners=new Gt;endListeners=new Gt;lastSeenRestartRecords=new Map;#e=new WeakSet;#t=Number.NEGATIVE_INFINITY;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}tryStartReplicaReconnect(e){return Math.abs(e-this.#t)<tm?!1:(this.#t=e,!0)}allowReplicaReconnect(){this.#t=Number.NEGATIVE_INFINITY}listenTo(e){e.on(zu,t=>{this.lastError=g(t)?Ji(t):new Error(String(t))}),e.on("close",()=>{let{errored:t}=e.stream??{};g(t)&&(this.lastError=Ji(t))}),e.on("ready",()=>{this.lastError=void 0});for(let t of em)e.on(t,()=>this.endListeners.callAll());this.watchReconnects(e)}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e);for(let t of Zu)e.on(t,()=>{this.#n||this.noteDisconnect(),this.#n=!0});for(let t of Ju)e.on(t,()=>this.#s())}}#s(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}},Zi=new WeakMap;function O(n){let e=H(n),t=Zi.get(e);return t!==void 0||(t=new rs,typeof n.on=="function"&&t.listenTo(n),Zi.set(e,t)),t}function Ji(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&g(t)?t:n}var nm=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,rm={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function gt(n){return"onconnect"in Object(n)&&"send"in Object(n)}function os(n){return([e="",...t])=>n.send(e,t)}function ea(n){let e=!1;return me(os(n),()=>(e&&!n.connected&&Le(n),e=n.connected,W(n)))}function Bn(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function Yt(n){return"invokeScriptWithRoute"in n}function $t(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw g(r)&&(r.message=r.message.replace(nm,(o,s="",i=s.toUpperCase())=>`${rm[s]??i} `)),r})}function ss(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(ss)):n}function Dn(n){let[e,t]=[$t(n),$t(n,{decoder:0})];return{send:(r,o,s)=>{let i=Ae(r,o,s);return s.wantsBuffers?t(i).then(Bt):e(i)},connectionFor:()=>W(n),hidesResends:Yt(n)}}var Kn=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var om=2**31-1,is=class{#e;constructor(e){this.#e=e}cancel(){Ki(this.#e)}},pe=class{#e=new Kn(Jo,()=>this.monotonicMs());nowMs(){return Jo()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){let e=Wi();return e[0]*1e3+e[1]/1e6}random(){return Math.random()}randomName(e){return Di.randomBytes(e).toString("hex")}setTimer(e,t,r){let o=Zo(e,Math.min(Math.max(t,0),om));return r?.keepsAlive!==!0&&o.unref(),new is(o)}defer(e){qn(e)}};function B(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=v(n);return e===void 0||e===""?Number.NaN:Number(e)}function v(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function jt(n){return g(n)&&/\bTRYAGAIN\b|redirections.*\b(ASK|MOVED)\b/.test(n.message)}function Un(n){return g(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function ta(n){return g(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}var sm=100,im=2e3,na=new WeakMap;function ye(n,e){let t=na.get(n)??new as(n,e);na.set(n,t);let r={};return{subscribe:(o,s,i=()=>{},a=new pe)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var as=class{#e;#t=new Map;#n=new Map;dropConnections=()=>{for(let{close:e}of[...this.#t.values()])e()};constructor(e,t){this.#e=t,O(e).reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await this.#e.resolveChannelName(e),a=this.#e.serverOfChannel(i),l=this.#t.get(a)??this.#r(a,i,s);return new Promise((d,c)=>{let m={owner:t,onMessage:r,onLost:y=>c(ra(y))},f=lm(l,i,m),p=()=>{let{listeners:y}=f;y.delete(m)&&y.size===0&&oa(l,i,f)},k=()=>{l.hasWorked=!0,this.#n.delete(a),m.onLost=()=>o(),d(p)};f.whenSubscribed.then(k,c)})}close(e){for(let t of[...this.#t.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i);s.size===0&&oa(t,r,o)}t.channels.size===0&&t.close()}}#r(e,t,r){let o=this.#n.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=m=>{if(!i.signal.aborted){this.#t.delete(e),i.abort();for(let{listeners:f}of s.values())am(f,m)}},l=m=>{if(!i.signal.aborted&&this.#t.get(e)?.hasWorked!==!0){let f=Math.min(o===void 0?sm:2*o.backoffMs,im);this.#n.set(e,{error:ra(m),atMs:r.monotonicMs(),backoffMs:f})}a(m)},d=(m,f)=>{for(let p of s.get(m)?.listeners??[])p.onMessage(f)},c=this.#e.open(t,{signal:i.signal,onMessage:d,onLost:l}),u={channels:s,pendingUnsubscribes:new Map,whenOpen:c,hasWorked:!1,close:a};return i.signal.aborted||this.#t.set(e,u),c.catch(l),u}};function ra(n){return n instanceof Error?n:new Error("the connection was lost")}function am(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function lm(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>sa(n,e,i)),i}function oa(n,e,t){if(!sa(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function sa({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function Ie(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function Ze(n){let e,t=async r=>(v(await n("return KEYS[1]",r))??r).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function Gn(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var ls="the connection was lost",ia=new WeakMap;function aa(n,e){let t=ia.get(n)??new ds(n);ia.set(n,t);let{close:r,...o}=ye(n,cm(n)),s=!1,i=l=>(s||t.userCount++,s=!0,t.send(l)),a=q(me(i,()=>t.identify()));return{name:e,evaluate:a,evaluateOnDisk:Ee({withConnection:ht({evaluate:a,send:i}),onLost:l=>t.lossListeners.push(l)}),...ae(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:l=>{O(n).tryStartReplicaReconnect(l)&&t.discard()}}}var ds=class{userCount=0;lossListeners=[];#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,dm(e,()=>{this.#r=!0,this.close(),O(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),W(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#l();if(t!==this.#s)throw new Error(ls);return new Promise((r,o)=>{this.#t.add(o),os(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,Le(this),O(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(ls));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),O(this.#e).lastError=new Error(ls))}#l(){return this.#o??=this.#d(),this.#o}async#d(){let e=O(this.#e);this.#i=new AbortController;let t=await la(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#l().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function dm(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function la(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>qn(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function cm(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await la(n,t,()=>r());return Ie(t,()=>s.unsubscribe()),Ie(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}import{createHash as um}from"node:crypto";var mm="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",fm=1024,da=new WeakMap;function ca(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=Yt(n),s=o||t.length>1?void 0:t[0],i=q(Dn(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,evaluate:async(l,d,c)=>{let u=a.get(l)??hm(l);a.set(l,u);let[m,f=null]=await i(u,d,c);return ym(n,m||await pm(n,d[0])),f},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&ae(l=>$t(n)(l).then(ss))}}function hm({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${mm} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:um("sha1").update(t).digest("hex")}}async function pm(n,e){let r=await $t(n,Yt(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function ym(n,e){let t=da.get(n)??new Set;if(da.set(n,t),t.has(e))return;let r=t.size===0;(!Yt(n)||t.size>=fm)&&t.clear(),t.add(e),!r&&(Le(n),O(n).reconnectListeners.callAll())}var gm=[["INFO","server"],["CONFIG","GET","appendfsync"],["PING"]],cs=new WeakMap;function Wn(n,e,t){return async r=>{let o=cs.get(n)??km(t);return cs.set(n,o),await o.catch(s=>{throw cs.delete(n),s}),e(r)}}async function km(n){let e=new AbortController,t=AbortSignal.timeout(1e4);t.addEventListener("abort",()=>e.abort());try{let r=await bm(n,e.signal);if(await Promise.allSettled(gm.map(o=>r?.send(o))),t.throwIfAborted(),r?.isOpen()===!1)throw new Error("the server closes the connection when it receives INFO or CONFIG, as a proxy such as twemproxy does")}finally{e.abort()}}async function bm(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}function ge(n){return Wt(je(n))}function us(n){return Object.getPrototypeOf(n)?.createBuiltinCommand?.(Hn)?.string}function Qn(n){let e={},t=o=>{e=o};us(n)?.call({sendCommand:t,options:{}},"",0);let r=e.constructor;return typeof r?.prototype?.toWritable=="function"?r:void 0}var wm=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,Hn="evalsha",Rm=ms(Hn.length)+Hn,pa=[],ua=new WeakMap;function ya(n){let e=ua.get(n)??vm(n);return ua.set(n,e),e}function vm(n){let e=Sm(n),t=Em();return(r,o,s,i)=>{let{script:a,keys:l,args:d}=r,c=!s.keyPrefix&&(i||l.every(ma)&&d.every(ma)),u=c&&i?t(a.sha1,l,d):void 0,m=u?.commandArgs??ga(a.sha1,l,d),f=new e(Hn,c?pa:m,s);return c&&(f.args=m),f.call=r,f.client=o,f.text=u?.resp,f.isUnanswered=!1,f}}var ma=n=>typeof n=="string";function Sm(n){return class extends n{toWritable(t=this.client.stream??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.client.isCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{wm.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=pa),this.call=this.text=void 0,super.transformReply(t)}}}function Em(){let n,e;return(t,r,o)=>((n===void 0||n.scriptArgs!==o||n.keys!==r||n.sha1!==t)&&([n,e]=[e?.scriptArgs===o&&e.keys===r&&e.sha1===t?e:_m(t,r,o),n]),n)}function _m(n,e,t){let r=ga(n,e,t),o=ha(r,!1);return Buffer.byteLength(o)>o.length&&(o=ha(r,!0)),{sha1:n,keys:e,scriptArgs:t,commandArgs:r,resp:o}}function ga(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var fa=Array.from({length:256},(n,e)=>ms(e));function ms(n){return`\r
$${n}\r
`}function ha(n,e){let t=new Array(2*n.length+2);t[0]=`*${n.length+1}${Rm}`;for(let r=0;r<n.length;r++){let o=n[r],s=e?Buffer.byteLength(o):o.length;t[2*r+1]=s<fa.length?fa[s]:ms(s),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}var Cm={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},ka="";function ba(n){return{resolveChannelName:async e=>(n.options?.keyPrefix??"")+e,serverOfChannel:()=>ka,open:(e,t)=>va(n,t,!1)}}function wa(n){let e=t=>n.slots?.[ge(t)]?.[0]??ka;return{resolveChannelName:Ze((t,r)=>n.eval(t,1,r)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return va(i,r,!0)}}}async function fs(n,e){let t=Ra(n,e);return t.on("error",()=>{}),await t.connect(),{send:r=>t.call(...r),isOpen:()=>t.status!=="end"}}function Ra(n,e){let t=n.duplicate(Cm);return Ie(e,()=>{t.status!=="end"&&t.disconnect()}),t}async function va(n,{signal:e,onLost:t,onMessage:r},o){let s=Ra(n,e);for(let d of["error","close","end","moved"])s.on(d,t);for(let d of["message","smessage"])s.on(d,r);await s.connect();let i={subscribe:d=>s.subscribe(d),unsubscribe:d=>s.unsubscribe(d)},{ssubscribe:a,sunsubscribe:l}=s;return!o||!Mm(s)||!a||!l?i:Gn(i,{subscribe:d=>a.call(s,d),unsubscribe:d=>l.call(s,d)})}function Mm(n){return Qn(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}import{subscribe as xm}from"node:diagnostics_channel";function Sa(n){let e=0,t,r=()=>{t={stream:n.stream}};return()=>(t===void 0?n.on("connect",r):n.status==="ready"&&n.stream!==t.stream&&e++,r(),e)}var $n={count:0,isSubscribed:!1};function Ea(){return $n.isSubscribed||xm("node-redis:connection:handoff",()=>$n.count++),$n.isSubscribed=!0,$n.count}function Yn(n,e){let{state:t,isReconnecting:r}=e;return{isReconnecting:r,lastFailedProbeAtMs:()=>t.serverProbe?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:o=>{t.serverProbe??=new hs(n,e),t.serverProbe.runIfDue(o)}}}var hs=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;constructor(e,t){this.#e=t,e.on("ready",()=>this.onClientReady())}onClientReady(){this.#r=!1}async runIfDue(e){let t=e.monotonicMs(),r=this.#r?5e3:95;if(this.#t||Math.abs(t-this.#n)<r)return;this.#t=!0,this.#n=t;let o=await Tm(this.#e.open,e);this.#t=!1,this.#r=o&&this.#e.isReconnecting(),o||(this.lastFailedAtMs=t),this.#r&&(this.#e.state.lastError=void 0,this.#e.reconnectNow?.())}};async function Tm(n,e){let t=new AbortController,r=e.setTimer(()=>t.abort(),2e3);try{return await(await n(t.signal)).send(["PING"]),!0}catch{return!1}finally{r.cancel(),t.abort()}}function _a({offlineQueue:n}){let e=n;return[e?.peekBack,e?.shift,e?.push].every(r=>typeof r=="function")&&typeof e?.length=="number"?e:void 0}function Ca(n){let e=n?.command;return typeof e?.reject=="function"?e:void 0}var Om=["connecting","connect","close"];function ps({status:n,manuallyClosing:e}){return n==="end"?!0:e===!0&&(n==="reconnecting"||n==="disconnecting")}function Ma(n,e,t){return Yn(n,{isReconnecting:()=>n.status!=="ready"&&Am(n,e),state:e,open:t,reconnectNow:()=>Lm(n)})}function Am(n,{lastError:e}){return n.status==="reconnecting"?!ps(n):Om.includes(n.status)&&e!==void 0}function Lm(n){n.status!=="reconnecting"||!Pm(n.reconnectTimeout)||(clearTimeout(n.reconnectTimeout),n.reconnectTimeout=null,n.connect().catch(()=>{}))}function Pm(n){return typeof n=="number"||typeof n?.unref=="function"}var Xt=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=this.#r(),o=e(...t);return this.#r()>r&&this.#o(),o}}withdraw(e){let t=_a(this.#e);if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=Ca(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){return this.#e.offlineQueue?.length??0}#o(){let e=Ca(_a(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var Im={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null},Xn=class{current;#e=new WeakSet;#t=0;#n=new Set;#r;#o;#s;#i=!1;constructor(e,t){this.#r=e,this.#o=t}addUser(e){this.#e.has(e)||this.#t++,this.#e.add(e)}removeUser(e){this.#e.delete(e)&&--this.#t===0&&this.#l()}track(e){return new Promise((t,r)=>{this.#n.add(r),Promise.resolve(e).then(t,r).then(()=>this.#n.delete(r))})}open(e){let t=this.#r,r=t.condition?.select;if(t.status!=="ready"||typeof r!="number"||!this.#o.tryStartReplicaReconnect(e))return;if(!this.#i)for(let s of["close","select"])t.on(s,()=>this.#l());this.#i=!0,jn(this.#s);let o=t.duplicate({...Im,db:r});this.#s=o,this.#a(o),o.connect().catch(()=>{})}#a(e){let t=!1;e.on("error",()=>{}),e.on("ready",()=>{t=!0,e===this.current?this.#o.reconnectListeners.callAll():e!==this.#s?jn(e):(this.#s=void 0,this.#d(e))}),e.on("close",()=>{t&&e===this.current&&this.#o.noteDisconnect(),t=!1}),e.on("end",()=>e===this.current&&this.#l())}#l(){jn(this.#s),this.#s=void 0,this.#e=new WeakSet,this.#t=0,this.current!==void 0&&(this.#o.allowReplicaReconnect(),this.#d(void 0))}#d(e){if(this.current?.status!=="ready")for(let t of this.#n)t(new Error("the connection to the master was closed"));this.#n.clear(),jn(this.current),this.current=e,this.#r.status==="ready"&&(this.#o.noteDisconnect(),this.#o.reconnectListeners.callAll())}};function jn(n){n?.status!=="end"&&n?.disconnect()}var Nm=16*16384;function zt(n,e=!1){let t=n,r=xa({send:Vm(t),isWrapped:()=>!0,connectionFor:([d])=>W(Dm(t,d)??t),findDecodingOption:()=>(t.options?.redisOptions??t.options)?.stringNumbers?"stringNumbers":void 0}),o=Qn(t),s=qm(t);if(o===void 0||e&&s("EVALSHA"))return r;if(t.options?.enableAutoPipelining&&!R(t,"addBuiltinCommand"))return xa({...r,isWrapped:s});let i=Fm(t),a=ya(o),l=({wantsBuffers:d})=>({replyEncoding:d?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...r,isWrapped:s,send:(d,c,u)=>{if(s(d,u.wantsBuffers))return r.send(d,c,u);let{keys:m,args:f}=u,p=[c,String(m.length),...m,...f];return i(new o(d.toLowerCase(),p,l(u)),m[0])},sendCall:d=>!e&&s("EVALSHA",d.wantsBuffers)?r.sendCall(d):i(a(d,t,l(d),e),d.keys[0])}}function qm(n){let e=us(n),t=r=>!Vn(r,e);return(r,o)=>r==="FCALL"?t(o?n.fcallBuffer:n.fcall):o?t(n.evalshaBuffer)||t(n.evalBuffer):t(n.evalsha)||t(n.eval)}async function Oa(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function xa(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function Vm(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!R(n,a))throw new TypeError(i?Xe:`the client has no ${a}() method`);let l=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,l,...o,...s))}}function Fm(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e={addedBuiltinSet:new Set,sendCommand:n.sendCommand};return n.addBuiltinCommand.call(e,"sendCommand"),(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>Bm(n,r)),e.sendCommand.call(n,t))}function Bm(n,e){if(typeof e=="string")return e;let t=o=>String(n.slots?.[ze(n,o)]),r=t(e);for(let o=0;o<Nm;o++)if(t(String(o))===r)return String(o);return String(e)}function Dm(n,e){if(e!==void 0)return n.connectionPool?.getInstanceByKey?.(n.slots?.[ze(n,e)]?.[0])}function ys(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}function La(n,e){ys(n,e,"locks");let t=Na(n)??e;if(!Hm(n))return{name:t,evaluate:Wm(n)};let r={name:t,maxQueueMs:()=>Um(n.options),isClosed:()=>ps(n)};return n.isCluster!==!0?{...r,isCluster:!1,...Km(n)}:{...r,isCluster:!0,...Pa(n,new Xt(n)),...ye(n,wa(n))}}function Pa(n,e){return{evaluate:e.track(q(zt(n,!0))),withdrawRequests:t=>e.withdraw(t)}}function Aa(n){let e=new Xt(n),t=Pa(n,e),r=e.track(s=>Oa(n,s)),o=O(n);return{client:n,...t,...Gm(n,t.evaluate,r),...Ma(n,o,s=>fs(n,s)),connectionError:()=>o.lastError}}function Km(n){let e=O(n);e.masterConnection??=new Xn(n,e);let t=e.masterConnection,r=Aa(n),{close:o,...s}=ye(n,ba(n)),[i,a]=[r,!1],l=()=>t.current===void 0?r:(a||t.addUser(r),i.client!==t.current&&(i=Aa(t.current)),i);return{evaluate:(d,c,u)=>{let m=l().evaluate(d,c,u);return t.current===void 0?m:t.track(m)},evaluateOnDisk:(...d)=>l().evaluateOnDisk(...d),syncedRun:()=>l().syncedRun(),info:()=>l().info(),connectionError:()=>l().connectionError(),isReconnecting:()=>l().isReconnecting(),probeServer:d=>l().probeServer(d),lastFailedProbeAtMs:()=>l().lastFailedProbeAtMs(),...s,close:o,leaveReplica:d=>{a||(t.addUser(r),t.open(d))},withdrawRequests:d=>{a=!0,r.withdrawRequests(d),t.removeUser(r)}}}function Um(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function Gm(n,e,t){let r=Wn(n,t,o=>fs(n,o));return{evaluateOnDisk:Ee({withConnection:ht({evaluate:e,send:r}),onLost:o=>n.on("close",o),countHandoffs:Sa(n)}),...ae(r)}}function Wm(n){let e=q(zt(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function Hm(n){return"duplicate"in n&&typeof n.duplicate=="function"&&"on"in n}var Qm="mymaster";function Ia(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${Na(n)} (${t.sort().join(", ")})`}function Na(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:l}=e;if(typeof l!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??Qm}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}var $m={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0,RESP:2},Ym=new Error("the client must not renew a lost subscription"),zn="";function qa(n,e){return{resolveChannelName:e,serverOfChannel:()=>zn,open:(t,r)=>er(Jn(n,r.signal),r,!1)}}function Va(n,e){return{resolveChannelName:e,serverOfChannel:()=>zn,open:async(t,r)=>{let o=await n.execute(s=>s);return er(Jn(o,r.signal),r,!1)}}}function Fa(n,e){let t=r=>n.getSlotMaster(ge(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??zn},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return er(Jn(i,o.signal),o,!0)}}}function Ba(n,e){return{resolveChannelName:e,serverOfChannel:()=>zn,open:async(t,r)=>{let o=n.duplicate({masterPoolSize:1,replicaPoolSize:0,reserveClient:!1});jm(o,r.signal);let s=await er(o,r,!1);return o.on("topology-change",r.onLost),o.on("client-error",r.onLost),s}}}async function Zn(n,e){let t=Jn(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function Jn(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&gs(o).catch(()=>{}),Ym),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...$m,socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return Ie(e,()=>s.then(()=>gs(o))),o}function jm(n,e){Ie(e,()=>Promise.resolve().then(()=>gs(n)))}async function er(n,{onLost:e,onMessage:t},r){for(let l of["error","end","sharded-channel-moved"])n.on(l,e);await n.connect();let o=(l,d)=>t(d,l),s={subscribe:l=>n.subscribe(l,o),unsubscribe:l=>n.unsubscribe(l)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:Gn(s,{subscribe:l=>i.call(n,l,o),unsubscribe:l=>a.call(n,l)})}async function gs(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}function ks(n,e,t){return Yn(n,{state:e,isReconnecting:()=>e.lastError!==void 0&&n.isOpen===!0&&n.isReady!==!0,open:t})}var Da=new WeakMap,tr=class{#e;#t;constructor(e){let t=H(e);this.#e=Da.get(t)??{unanswered:new Set,withdrawn:new Set},Da.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(Xm(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&Ka(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await Ka(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function Ka(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function Xm(n,e){let{withCommandOptions:t,_commandOptions:r,commandOptions:o}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...o,...r})}var Ua=6379,zm=5e3;function Ga(n,e){if(af(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new tr(n),r=Jm(n,e,t),o=Zm(n);return{...r,evaluate:(s,i,a,l)=>(o(),r.evaluate(s,i,a,l)),maxQueueMs:()=>ef(n),isClosed:o,withdrawRequests:(s,i)=>t.withdraw(i)}}function Zm(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function Jm(n,e,t){return Qt(n)?sf(n,e,t):ns(n)?of(n,e,t):pt(n)?rf(n,e,t):R(n,"duplicate")?tf(n,e,t):{name:e,evaluate:q(he(n))}}function ef(n){let e=n.options??n._options;if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=(n._commandOptions??n.commandOptions)?.timeout;return(t===zm?e?.commandOptions?.timeout:t)||void 0}function tf(n,e,t){let r=nf(n,t),o=yt(n)?me(r,he(n).connectionFor):rr(n,t);return{name:lf(n)??e,evaluate:q(o),evaluateOnDisk:Qa(n,o,r),...ae(nr(n,r)),...ks(n,O(n),s=>Zn(n,s)),...ye(n,qa(n,Ze(or(o))))}}function rr(n,e){return he(n,{withView:(t,r)=>e.send(t,r),onBorrow:Wa(n)})}function Wa(n){return e=>O(n).watchReconnects(e)}function nf(n,e){if(!yt(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??O(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>Ht(n).sendCommand([...r],o))}function rf(n,e,t){let r=q(rr(n,t));return{name:e,evaluate:async(o,s,i)=>{let a=await r(o,s,i),l=O(n);return l.lastError=void 0,l.serverProbe?.onClientReady(),a},...ks(n,O(n),async o=>Zn(await n.execute(s=>s),o)),...Ha(n),syncedRun:()=>n.execute(o=>Pn(nr(o))),info:async()=>String(await n.execute(o=>nr(o)(["INFO"]))),...ye(n,Va(n,Ze(or(he(n)))))}}function of(n,e,t){return{name:e,evaluate:q(rr(n,t)),...Ha(n),syncedRun:()=>n.use(r=>Pn(o=>r.sendCommand(!1,[...o]))),...ye(n,Ba(n,Ze(or(he(n)))))}}function sf(n,e,t){let r=yt(n)?async o=>o:Ze(or(he(n)));return{name:e,isCluster:!0,evaluate:q(rr(n,t)),...ye(n,Fa(n,r))}}function Ha(n){let{borrow:e}=he(n,{onBorrow:Wa(n)});if(e===void 0)return{};let t=new WeakMap;return{evaluateOnDisk:(...r)=>new Promise((o,s)=>{e((i,a)=>{let l=t.get(a)??Qa(a,i);return t.set(a,l),l(...r).then(o,s)}).catch(s)})}}function Qa(n,e,t){return Ee({withConnection:ht({evaluate:q(e),send:nr(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])n.on(o,r)},countHandoffs:Ea})}function nr(n,e=t=>n.sendCommand([...t])){return Wn(n,e,t=>Zn(n,t))}function or(n){return(e,t)=>n.send("EVAL",e,{keys:[t],args:[]})}function af(n){return R(n,"EVALSHA")&&!R(n,"on")&&!R(n,"withCommandOptions")}function lf({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||Ua}`}return`${e?.host??"localhost"}:${e?.port??Ua}`}var $a=/, command was: \[.*$/s;function sr(n){return typeof n?.client?.request=="function"}function Ya(n,e){let{baseUrl:t=""}=bs(n);return{name:URL.canParse(t)?new URL(t).host:e,evaluate:q(ws(n)),lastSeenRestartRecords:new Map}}function ws(n){let e=t=>me(r=>cf(t,ja(r)),()=>{});return{...e(bs(n)),sendCall:t=>t.sendThrough(e(df(bs(n),t)))}}function df(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function ja(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function cf(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!$a.test(o.message))throw o;return{result:void 0,error:o.message.replace($a,"")}});if(r!==void 0)throw new Error(r);return t}function bs(n){return n.client}function ar(n,e){if(typeof n=="function")return{name:e,evaluate:n};if(R(n,"evaluate"))return n;if(Dt(n))return ir(n,Oi(n,e));if(R(n,"ioredis")){let t=n.connect?.();return t?ar(t,e):Ai(n,e)}if(sr(n))return Ya(n,e);if(gt(n))return ir(n,aa(n,e));if(Bn(n))return ir(n,ca(n,e));if(R(n,"evalSha")&&R(n,"eval"))return za(n,Ga(n,e));if(R(n,"evalsha")&&R(n,"eval"))return za(n,La(n,e));throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function lr(n){let e=n.map((t,r)=>{let o=ar(t,`instance-${r+1}`);return uf(t)?{name:o.name,evaluate:mf()}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:Ia(n[r]);return s===void 0?t:{...t,name:s}})}var Xa="ioredis-mock can't run the Lua scripts of the locks. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))";function uf(n){return"shaScripts"in n&&"customCommands"in n}function mf(){let n=!1;return()=>{throw n||process.emitWarning(Xa,{type:"TidelockWarning",code:"TIDELOCK_MOCK"}),n=!0,new Error(Xa)}}function za(n,e){return R(n,"on")?ir(n,e):e}function ir(n,e){let t=O(n);return e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:t.lastSeenRestartRecords,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:r=>t.reconnectListeners.add(r),onClosed:r=>t.endListeners.add(r)}}var Za=new Set;function Ja(n,e){Zt("TIDELOCK_EVICTION",`Redis at ${n} has maxmemory-policy ${e}. When its memory is full, it can evict a lock that is held, and two clients will hold that lock. Set maxmemory-policy to noeviction, or keep locks on another server.`)}function el(n,e){Zt("TIDELOCK_UNKNOWN_SERVER",`Scripts on Redis at ${n} can't identify the server, so tidelock can only notice a restart ${e?"when a client connects or reconnects":"by a lost connection"}. After data loss, two clients may hold the same lock. If an ACL forbids INFO and OBJECT, allow one of them. Some servers, such as Kvrocks, have no run ID at all. If yours never loses a write, set restart: 'disk'.`)}function Rs(n,e,t){Zt("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using ${e}. After a server loses data, two clients may hold the same lock. Give all of them ${t}, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function tl(n){Zt("TIDELOCK_DATABASE",`Your Redis client uses database ${n}, so tidelock/node-redlock stores its locks there, as redlock does. @sesamecare-oss/redlock stores them in database 0, and would not see them. If you are replacing that package, add db: 0 to the settings. Otherwise add db: ${n} to silence this warning.`)}function vs(n){Zt("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}function Zt(n,e){Za.has(e)||(Za.add(e),process.emitWarning(e,{type:"TidelockWarning",code:n}))}var ff=Symbol.for("tidelock.world");function dr(n){let e=n.map(a=>Object(a)[ff]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let l=pf(a);l===void 0?r=!0:t.add(l)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new pe;return new Ss([...t],i,r)}function nl(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${String(n)}`)}function rl(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity?.(),i=()=>{s!==void 0&&e.countActivity?.()===s&&vs(n.name)},a=n.evaluate(...o),l=a;return l?.then===void 0?i():l.then(()=>{i(),r&&hf(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function hf(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&vs(n.name)}var Ss=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function pf(n){let{core:e}=Object(Nn(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{createHash as xf}from"node:crypto";var ol=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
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
`;var sl=`-- Restarts the idle time of the marks that a holder has just used.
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
`;var kf="--[[tidelock fence]] ",bf=" --[[end of fence]] ",wf=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,Rf=n=>wf.exec(n)?.[0].length??0;function il(n,e){let t=Rf(n);return n.slice(0,t)+kf+e+bf+n.slice(t)}function Es({keys:n,args:e},t,r){return{keys:[...t,...n],args:[String(t.length),String(r),...e]}}var al=new WeakMap,ll=new WeakSet;function cr(n){let e=al.get(n);return e===void 0&&(e=vf(n),al.set(n,e)),e}function vf(n){if(sr(n))return ws(n);if(gt(n))return ea(n);if(Bn(n))return Dn(n);if(Sf(n))return he(n);if(ul(n))return Pi(n);if(!R(n,"evalsha")&&!R(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return ys(n,"the first argument","scripts"),zt(n)}function dl(n,e,t){let r=cr(n).findDecodingOption?.(t);return r!==void 0&&!ll.has(H(n))&&(ll.add(H(n)),process.emitWarning(`Replies of typed scripts may not match their declared types, because the Redis client's ${r} option changes how numbers or strings are decoded. Pass a client without that option, or convert the replies yourself.`,{type:"TidelockWarning",code:"TIDELOCK_REPLY_TYPES"})),ul(n)?cl(e):e}function cl(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(cl):n}function Sf(n){return R(n,"evalSha")}function ul(n){return R(n,"ioredis")}var ml=`-- The beginning of a guarded script: placed before your own script, it lets that run only for the holder that has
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
`;function fl(n){let e=ml.split(`
`).map(t=>t.trim()).filter(t=>t!==""&&!t.startsWith("--"));return il(n,e.join(" "))}var hl=Symbol.for("tidelock.apply-script");function pl(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(_f(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${Cf(n)}${t}`)}function _f(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function Cf(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function yl(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,hl);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function gl([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>Mf(i)?String(i):pl(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function Mf(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var Tf=/STALETOKEN (\d+) (\d+)/,Of=256,ur=class{#e;#t;#n;#r;#o=_s("enter",ol);#s=_s("touch",sl);#i=new Map;constructor(e,t={}){this.#e=gt(e)?void 0:ar(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||Dt(e)?void 0:e;let{prefix:r="fence:",idleMs:o=0}=t;if(!Number.isSafeInteger(o)||o<0)throw new RangeError(`idleMs must be a non-negative integer, got ${String(o)}`);if(typeof r!="string"||/[{}]/.test(r))throw new TypeError("prefix must be a string without braces, which Redis would treat as a hash tag");this.#n=r,this.#r=o}async enter(e,t){Se(e),t?.throwIfAborted();let r=[String(e.token),String(this.#r)],o=this.#m(e);this.#c(o);let s=await this.#l(new fe(this.#o,o,r),t),i=Array.isArray(s)?v(s[0]):void 0;if(i==="entered")return;if(i!=="stale")throw new Error("unexpected reply from the fence's script");let[,a,l]=s;throw new ie(bl(e,B(a),B(l)))}async eval(e,t,...r){return this.#a(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#a(e,t,r,!0)}#a(e,t,r,o){if(Se(e),o&&this.#t===void 0)throw new TypeError(Xe);return typeof t=="string"||Buffer.isBuffer(t)?this.#d(e,{...gl(r),source:String(t),wantsBuffers:o}):yl(t,r,async s=>{let i=await this.#d(e,{...s,source:t.source,wantsBuffers:o});return this.#t===void 0?i:dl(this.#t,i,o)})}async#l(e,t){if(this.#t!==void 0)return e.run(cr(this.#t));let[r,o]=[e.keys.map(kl),e.args.map(kl)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#d(e,t){let{keys:r,args:o}=Es(t,this.#m(e),e.token);this.#c(r);let s=new fe(this.#p(t.source),r,o,t.wantsBuffers);if(t.signal?.throwIfAborted(),this.#t!==void 0&&cr(this.#t).hidesResends){let a=Es({keys:[],args:[]},this.#m(e),e.token);await this.#u(e,new fe(this.#p(""),a.keys,a.args)),s.mayHaveRun=!0}let[i]=await Promise.all([this.#u(e,s,t.signal),this.#f(e)]);return i}async#u(e,t,r){try{return await this.#l(t,r)}catch(o){let s=g(o)?Tf.exec(o.message):null;if(s===null)throw o;let i=bl(e,Number(s[1]),Number(s[2]));throw t.mayHaveRun?new Vt(i):new ie(i)}}async#f(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#l(new fe(this.#s,this.#m(e),t)).catch(()=>{})}#c(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>ze(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#m({resources:e}){return e.map(t=>this.#n+(/\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#p(e){let t=this.#i.get(e);return t===void 0&&(this.#i.size>=Of&&this.#i.clear(),t=_s("guard",fl(e)),this.#i.set(e,t)),t}};function kl(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function bl({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function _s(n,e){return{name:n,source:e,sha1:xf("sha1").update(e).digest("hex")}}import{AsyncLocalStorage as Af}from"node:async_hooks";var Cs=class{#e=new Af;#t=0;async run(e,t){let r=this.#e.getStore();for(;r?.isOpen===!1;)r=r.outer;let o={heldLock:e,outer:r,isOpen:!0};this.#t++;try{return await this.#e.run(o,t)}finally{o.isOpen=!1,--this.#t===0&&!mt()&&this.#e.disable()}}enclosingLocks(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.isOpen&&e.push(t.heldLock);return e}},Ne=new Cs;function Q(n,e,t=n){let o=e.includes("{")||e.includes("}")?Lf(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function _e(n,e,t){return Q(`${n}permit:${t}:`,e,`${n}permit:0:`)}function wl(n,e,t){return Array.from({length:t},(r,o)=>_e(n,e,o))}function Rl({tombstonePrefix:n}){return`${n}older`}function Ms(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function mr(n,e){return`${n}:${e?"tokens":"memory"}`}var kt=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return ge(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return Ms(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[ge(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function Lf(n){return es(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}var xs="broken ",Pf=/^\d+$/;function vl(n,e){let t=typeof n=="number"||typeof n=="bigint"?String(n):v(n);if(t===String(e.length))return e;let r=t?.split(`
`);return r?.length===e.length?r.map(If):void 0}function te(n,e){return Array.isArray(n)&&n[0]===e}function Sl(n){return te(n,"seen")?n.slice(1).map(Number):void 0}function If(n){return Pf.test(n)?Number(n):n.startsWith(xs)?[xs.trimEnd(),n.slice(xs.length)]:n.split(" ")}function fr(n,e,t){return{script:"acquire",keys:Je(n),args:[String(n.resources.length),n.value,String(e),String(t+1)],expectedAnswer:t+1,cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function El(n,e,t){return{..._l(n,e,t,0),claim:n,ttlMs:e,isAcquisition:!0}}function _l(n,e,t,r){return{script:"share",keys:Je(n),args:[...bt(n),String(e),String(t),String(r)]}}function Cl(n,e){return{script:"want",keys:n.map(({lock:t})=>t),args:[String(n.length),String(e)]}}function Ml(n){return{script:"look",keys:n.map(({lock:e})=>e),args:[String(n.length)]}}function Ts(n,e,t,r){return{script:"queue",keys:n.flatMap(({queueKey:o,livenessKey:s})=>[o,s]),args:[String(n.length),e,String(t),String(r)]}}function xl(n,e,t){return n.mode==="shared"?_l(n,e,t,t):{script:"join",keys:Je(n),args:[...bt(n),String(e),String(t)]}}function Tl(n,e){return{script:"raise",keys:n.resources.flatMap(({lock:t,tokenCounter:r})=>[t,r]),args:[...bt(n),String(e)]}}function Ol(n,{ttlMs:e,token:t,action:r,insistsOn:o="-"}){let{mode:s="exclusive"}=n;return{script:"extend",keys:Je(n,Rl),args:[...bt(n),String(e),String(t),s,r,o]}}function ke(n,e){let t=n.resources.map(({lock:o})=>o),r=[n.value,String(e)];return{script:"touch",keys:t,args:r,expectedAnswer:t.length,claim:n,ttlMs:e,isAcquisition:!1}}function Os(n,e,t,r){return{...Al(n,e,t,r),claim:n,ttlMs:e,isAcquisition:!0}}function hr(n,e){return Al(n,0,0,e)}function Al(n,e,t,{ticket:r,client:o,previousValue:s}){let i=[String(e),String(t+1),String(r),o,s];return{script:"wait",keys:[...Je(n),...n.resources.map(ql)],args:[...bt(n),...i]}}function Ll(n,e="-"){return{script:"scan",keys:[n[0].queue,...n.map(({lock:t})=>t)],args:[e]}}function pr(n,e,t,r){return Os(n,e,t,Pl(r))}function yr(n,e){return hr(n,Pl({ticket:e,reservation:n.value}))}function Pl({ticket:n,reservation:e}){return{ticket:n,client:`*${e}`,previousValue:e}}function As(n,{ttlMs:e,tombstoneMs:t},r){return{script:"adopt",keys:[...Je(n),...n.resources.map(({tombstonePrefix:o})=>o+Oe(r.value))],args:[...bt(n),String(e),r.value,String(r.token),String(t)],claim:n,ttlMs:e,isAcquisition:!0}}function Il({lock:n,tokenCounter:e}){return{script:"peek",keys:[n,e],args:[]}}function Ls(n,e,t="read"){return{script:"schedule",keys:[n],args:[String(e),t]}}function A(n,e,t,r=0){return{script:"release",keys:Je(n,ql),args:[String(n.resources.length),n.value,e==="waiters"?"1":"0",String(r)],expectedAnswer:n.resources.length,cachedUnbatchedCall:void 0,retryForMs:t,fallback:o=>t>0&&jt(o)?ke(n,0):void 0}}function Nl(n,e){let{lock:t,queue:r}=n.resources[0];return{script:"unlock",keys:[t,r],args:[n.value],expectedAnswer:1,cachedUnbatchedCall:void 0,retryForMs:e,fallback:o=>te(o,"again")?A(n,"waiters",e):jt(o)?ke(n,0):void 0}}function Je({resources:n,value:e},t){let r=Oe(e),o=[];for(let s=0;s<n.length;s++){let i=n[s];o.push(i.lock,i.tokenCounter,i.tombstonePrefix+r),t!==void 0&&o.push(t(i))}return o}function ql({queue:n}){return n}function bt({resources:n,value:e}){return[String(n.length),e]}function Jt(n,{script:e,keys:t,args:r,signal:o},s){let i;try{i=n.evaluate(e,t,r,o)}catch(a){return s(gr(a)),!1}return typeof i=="object"&&i!==null&&"then"in i&&typeof i.then=="function"?(i.then(s,a=>s(gr(a))),!0):(s(i),!1)}function Vl(n,e,t,r){let{script:o,keys:s,args:i,signal:a}=e,l=()=>n.evaluateOnDisk?.(o,s,i,{timeoutMs:t,signal:a});Jt({name:n.name,evaluate:l},e,r)}function gr(n){return g(n)?n:new Error(String(n))}var kr=class{hasLostANode=!1;#e;#t=new Map;#n=0;constructor(e){this.#e=e}onReconnect(){this.hasLostANode||=this.#t.size>0}recordCheck(e,t,r){this.hasLostANode||(this.#n=Math.max(this.#n,r));let o=this.#t.get(e)??(t?this.#e.monotonicMs():void 0);this.#t.delete(e),this.#t.set(e,o);let[s=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(s)}toScriptArgument(){let e=this.#e.monotonicMs(),t=[...this.#t].map(([r,o])=>`${r}=${o===void 0?-1:Math.floor(e-o)}`);return t.length===0?"":`${t.join(" ")} *=${this.#n}`}};function $(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function ne(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function wt(n,e){return 2*e*n+2}function Fl(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function br(n,e){return n.ttlMs-n.driftMs-ne(n.since,e)}var Nf=["restarted","promoted","moved","emptied","unsure"],Bl=Number.MAX_SAFE_INTEGER,qf=80,Vf={kind:"granted",token:0};function wr(n){if(Array.isArray(n)&&v(n[0])==="extended")return Vf;let e=be(n);return e.kind==="granted"?et(n):e}function be(n){if(Number.isSafeInteger(n)&&n>=0)return{kind:"granted",token:n};if(!Array.isArray(n))return g(n)?{kind:"down",cause:n}:et(n);let e=n[0],t=B(n[1]);switch(typeof e=="string"?e:v(e)){case"granted":return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:et(n);case"held":return Ff(n,t);case"released":return{kind:"released"};case"lost":case"contested":return{kind:"lost"};case"amnesiac":return{kind:"amnesiac"};case"quarantined":return Bf(n,t);case"unrecovered":return t>=0?{kind:"unrecovered",untilMs:t}:et(n);case"broken":return{kind:"down",cause:new Error(v(n[1])??"the script could not read its keys")};default:return et(n)}}function qe(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}function Dl(n){let[e,t=""]=Array.isArray(n)?n:[];return e==="extended"||e==="lost"||e==="contested"?t:""}function Kl(n){return te(n,"held")?n.find(e=>e.startsWith("="))?.slice(1):void 0}function Rr({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function Ff(n,e){let t=B(n[2]);if(!Number.isFinite(e)||!(t>=0))return et(n);let r=v(n[3]);return r==="readers"||r==="waiting-writer"?{kind:"held",pttlMs:e,token:t,by:r}:r==="unqueued"?{kind:"held",pttlMs:e,token:t,ignoresQueue:!0}:{kind:"held",pttlMs:e,token:t}}function Bf(n,e){if(!(e>=0))return et(n);let t=v(n[2])??"";if(t==="replaced")return{kind:"quarantined",leftMs:e,isTakingOver:!0};let r=t==="failback"?"promoted":t;return Nf.includes(r)?{kind:"quarantined",leftMs:e,why:r}:{kind:"quarantined",leftMs:e}}function et(n){return{kind:"down",cause:Ps(n)}}function Ps(n){let e;try{e=JSON.stringify(n)??String(n)}catch{e=typeof n}return new Error(`unexpected answer: ${e.slice(0,qf)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}var Gl=15e3;function Wl(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=Math.ceil(e+wt(e,i));return{mode:o==="nothing"&&s?"disk":o,graceMs:a,overlapMs:t,isOnlyInstance:r,quarantinesNewServers:s}}function Sr({mode:n}){return n==="disk"||n==="nothing"}function Hl({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var vr=["",""],Ul=3,Df=500,Kf=4096,Uf=64,Gf=3e4,Er=class{detection;#e;#t;#n=new Map;#r=new Map;#o=new Set;#s;#i=!1;#a=0;#l;#d;#u=0;#f=Number.NEGATIVE_INFINITY;#c=!1;#m=Number.NEGATIVE_INFINITY;#p=new Set;#h;constructor(e,t){this.#e=e,this.#t=t,this.#s=new kr(t.world),this.detection=t.restartPolicy.mode==="run-id"?"id":"witness"}get isUsed(){return this.#d!==void 0}beforeCall(e,t){this.#l=t&&this.#l!==!1,this.#i&&++this.#a%Kf===0&&this.check(e,!0),!this.#o.has(e)&&(this.#o.add(e),this.#d??=this.#t.world.monotonicMs(),this.check(e))}isTrustedReply(e,t){if(t==="unchecked"||typeof t=="object"&&v(t)==="unchecked")return!1;let r=this.#n.get(e);return r?.isComplete===!0&&r.reconnectCount===this.#u}onReconnect(e=[...this.#o].slice(-this.#t.maxProbedRecords)){this.#u++,this.#s.onReconnect(),this.#f=this.#t.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#t.world.monotonicMs(),o=this.#r.get(e);if(o?.reconnectCount===this.#u&&r-o.startedAtMs<Df)return o.done;let s=this.#y(e,t).finally(()=>{this.#r.get(e)?.done===s&&this.#r.delete(e)});return this.#r.set(e,{done:s,startedAtMs:r,reconnectCount:this.#u}),s}async#y(e,t){let r=this.#u,o=a=>this.#w(e,a,r),s=this.#e.info!==void 0||this.#e.syncedRun!==void 0,i=await this.#k(e,t?await this.#g():s?void 0:vr,o);for(let a=1;!g(i)&&i.needsServerInfo&&a<=Ul;a++)i=await this.#k(e,a<Ul?await this.#g():vr,o);return g(i)?i:(this.#c=!0,i.hasStartedGrace&&this.#v(i.nodeTerm),this.#t.onChecked(e,i),this.#R(i.availableDetections))}#w(e,t,r){let{id:o,since:s,needsServerInfo:i,nodeTerm:a,graceLeftMs:l,clusterEpoch:d}=t;i&&this.#n.has(e)||(this.#n.set(e,{id:o,since:s,reconnectCount:r,isComplete:!i}),!i&&o!==""&&this.#e.lastSeenRestartRecords?.set(e,{id:o,since:s}),a!==""&&this.#t.allRecordKeys()!==void 0&&this.#s.recordCheck(a,l>0,d))}#b(){let{world:e,restartPolicy:t}=this.#t;return e.monotonicMs()-this.#f<t.graceMs}#R(e){let{restartPolicy:t}=this.#t;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=Sr(t)?"token-id":"id";this.detection=e==="none"?"record":e==="id"?r:"witness"}async#g(){let[e,t]=await Promise.all([this.#e.info?.().catch(()=>{}),this.#e.syncedRun?.().catch(()=>{})]);return this.#i=t!==void 0,[e??"",t??""]}#k(e,t,r){let{script:o,layoutArgs:s,restartPolicy:i,signal:a,world:l}=this.#t,d=this.#n.get(e),c=d?.isComplete===!0?d:this.#e.lastSeenRestartRecords?.get(e)??d,u=[i.isOnlyInstance&&"is_alone",i.mode==="nothing"&&"skips_grace",i.mode==="disk"&&"trusts_disk",i.quarantinesNewServers&&"distrusts_new",!this.#c&&"is_first",r===void 0&&"is_sweep",this.#b()&&"has_reconnected",this.#s.hasLostANode&&"has_lost_a_node",t!==void 0&&"has_facts"],m=this.#e.lastDisconnectAtMs?.(l),f=[...s,String(i.graceMs),String(i.overlapMs),u.filter(Boolean).join(" "),c?.id||(d!==void 0&&d.reconnectCount<this.#u?"?":""),...t??vr,c?.since??"",this.#s.toScriptArgument(),String(Math.ceil(l.monotonicMs()-(this.#d??l.monotonicMs()))),m===void 0?"":String(Math.ceil(l.monotonicMs()-m)),this.#l===!0?"":this.#t.setup],p={script:o,keys:[e,mr(e,Sr(i))],args:f,signal:a};return new Promise(k=>Jt(this.#e,p,y=>{let S=Wf(y);g(S)||r?.(S),k(S)}))}async#v(e){let t=this.#t.world.monotonicMs(),r=this.#t.allRecordKeys()?.[Symbol.iterator]();if(t-this.#m>=Gf&&this.#p.clear(),r===void 0||this.#p.has(e))return;this.#p.add(e),this.#m=t,this.#h=r;let o=async()=>{for(let s=!0;;s=!1){let i=r.next();if(i.done===!0||(s||await new Promise(d=>this.#t.world.defer(d)),this.#t.signal.aborted||this.#h!==r))return;let a=i.value,l=this.#n.has(a);if(g(await(l?this.check(a):this.#k(a,vr))))return}};await Promise.all(Array.from({length:Uf},o))}};function Wf(n){if(g(n))return n;let e=(v(n)??"").split(" ").map(f=>f==="-"?"":f),[t,r="",o="",s="",i,a=0,l="",d="",c=0,u,m=""]=e;return t!=="checked"&&t!=="needs-facts"?Ps(n):{needsServerInfo:t==="needs-facts",availableDetections:r,id:o,since:s,hasStartedGrace:i==="1",graceLeftMs:Number(a),nodeTerm:l,clusterEpoch:Number(c),evictionPolicy:d,otherSetup:m}}function Is({database:n,naming:e}){return[String(n??""),e]}function Ns(n,e){let{restartPolicy:t,diskTimeoutMs:r}=n,o=Is(n.layout),s=t.mode==="record"||t.mode==="run-id",i={firstKey:"record",args:[...o,[s&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")],isUnbatched:!0},a=c=>mr(c,Sr(t)),l=c=>{let u=[...o,c,Hl(t),String(n.counterIdleMs)],m={firstKey:"record",witnessOf:a,args:u},f={...m,isVote:!0,onDiskWithinMs:r},p={...f,needsCheck:!0};return{acquire:p,share:p,wait:p,adopt:p,extend:{...p,isVote:!1},join:p,raise:f,touch:{firstKey:"any",args:o,isUnbatched:!0},release:{...m,args:[...u,String(n.tombstoneMs),e]},unlock:{firstKey:"record",args:[...o,e]},inspect:i,admit:i,peek:{...m,needsCheck:!0},want:{firstKey:"record",args:o},look:{firstKey:"record",args:o},scan:{firstKey:"record",args:o,isUnbatched:!0},queue:{firstKey:"record",args:[...o,e]},schedule:{args:[],onDiskWithinMs:r,isUnbatched:!0}}},d={};return c=>d[c]??=l(c)}function qs(n,e,t){let{firstKey:r,witnessOf:o}=e,s=o?[t,o(t)]:r?[t]:Hf;return{callPrefix:e,keys:Ql(s,n.keys),args:Ql(e.args,n.args)}}var Hf=[];function Ql(n,e){let t=new Array(n.length+e.length);for(let r=0;r<n.length;r++)t[r]=n[r];for(let r=0;r<e.length;r++)t[n.length+r]=e[r];return t}import{createHash as Zh}from"node:crypto";var $l=`













`;var x=`







`;var b=`





local is_plain = ARGV[2] == 'plain'
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end`;var V=`local record, sign, idle_ms = KEYS[1], ARGV[3], ARGV[5]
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
`;var C=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
return string.match(text, '\\n' .. name .. ':([^%s]+)')
end



local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var F=`local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
is_checked = is_checked
and server_id() == redis.call('HGET', record, sign)
and (type(encoding) ~= 'string' or encoding == 'raw')
end`;var Yl=`if not is_checked then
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

`;var h="";var w=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var re=`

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
end`;var T=`
`;var K=`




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
end`;var _=`

`;var L=`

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
end`;var Ve=`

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
end`;var jl=`
local refused, key = refusal(), 3
for i = 1, requests do
local arg = 4 * i + 2
local last = key + 3 * ARGV[arg] - 1
answers[i] = answers[i] or refused or grant(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
key = last + 1
end
save_high()
return table.concat(answers, '\\n')
`;var Xl=[$l,x,b,V,C,F,Yl,h,w,re,h,T,K,h,_,L,Ve,jl].join(`
`);var Rt=`









`;var zl=`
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
`;var Zl=[Rt,b,h,w,h,C,zl].join(`
`);var we=`if not is_checked then
return 'unchecked'
end
`;var Jl=`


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
`;var ed=[x,x,b,V,C,F,we,h,w,re,h,T,K,h,_,L,Ve,Jl].join(`
`);var td=`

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
end`;var nd=`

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
end`;var rd=`
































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
end`;var od=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var sd=`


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
end`;var id=`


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
end`;var ad=`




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
end`;var ld=`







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
end`;var dd=`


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
end`;var cd=`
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
`;var ud=[Rt,b,h,td,h,T,w,h,C,nd,h,rd,h,T,od,sd,h,id,h,ad,h,T,ld,dd,cd].join(`
`);var _r=`











`;var Fe=`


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
end`;var md=`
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
`;var fd=[_r,x,b,V,C,F,h,K,h,T,_,w,L,Fe,md].join(`
`);var hd=`












`;var pd=`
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
`;var yd=[hd,b,h,w,h,C,pd].join(`
`);var Cr=`




`;var gd=`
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
`;var kd=[Cr,x,b,V,C,F,we,h,w,re,h,T,K,h,_,L,Ve,gd].join(`
`);var bd=`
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
`;var wd=[Cr,b,bd].join(`
`);var vt=`






`;var Rd=`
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
`;var vd=[vt,x,b,V,C,F,we,h,w,re,Rd].join(`
`);var Sd=`








`;var Ed=`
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
`;var _d=[Sd,b,h,w,Ed].join(`
`);var Be=`





`;var Cd=`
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
`;var Md=[Be,x,b,V,C,F,h,K,h,T,_,w,L,Fe,Cd].join(`
`);var xd=`









local publish = ARGV[7]
`;var St=`
local function channel_of(lock, queue)
return is_plain and queue or lock
end`;var Mr=`



local function tell(channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var Et=`local function inbox_of(lock, queue, client)
return (string.sub(client, 1, 1) == '+' and queue or channel_of(lock, queue)) .. ':to:' .. client
end`;var xr=`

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
end`;var Td=`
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
`;var Od=[xd,x,b,V,C,F,h,h,St,Mr,h,_,w,L,h,K,h,Be,h,_,Et,xr,Td].join(`
`);var Ad=`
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
return table.concat(words, ' ')
`;var Ld=[vt,b,Ad].join(`
`);var Pd=`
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
`;var Id=[Rt,w,Pd].join(`
`);var Nd=`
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
`;var qd=[x,x,b,V,C,F,we,h,w,re,h,K,h,_,L,Nd].join(`
`);var Vd=`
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
`;var Fd=[vt,b,h,T,_,w,L,Fe,Vd].join(`
`);var Bd=`







local publish = ARGV[3]
`;var Dd=`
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
`;var Kd=`is_free = not hand_over(locks[i], queues[i], tonumber(string.sub(holders[i], #value + 2)))
end
local heard = is_free and tell(channel_of(locks[i], queues[i]), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 ' .. heard, false
end
end
return is_usual and requests or table.concat(answers, '\\n')
`;var Ud=[Bd,b,h,h,St,Mr,Dd,Be,w,h,_,Et,xr,Kd].join(`
`);var Gd=`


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
return table.concat(answers, '\\n')
`;var Wd=[_r,x,b,V,C,F,we,h,w,re,h,T,K,h,_,L,Ve,h,_,St,Et,Gd].join(`
`);var Hd=`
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
`;var Qd=[Be,b,h,T,_,w,L,Fe,Hd].join(`
`);var zh="acquire admit extend inspect join look queue raise release share want".split(" ");function $d(n){return zh.includes(n)?`${n}-v2`:n}var Jh={acquire:Xl,admit:Zl,adopt:ed,check:ud,extend:fd,inspect:yd,join:kd,look:wd,peek:vd,queue:_d,raise:Md,release:Od,scan:Ld,schedule:Id,share:qd,touch:Fd,unlock:Ud,wait:Wd,want:Qd};function ep(n,e){let t=Zh("sha1").update(e).digest("hex");return{name:$d(n),source:e,sha1:t}}var tp=Object.fromEntries(Object.entries(Jh).map(([n,e])=>[n,ep(n,e)]));function Tr(){return tp}var Or=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};var De=class{#e;#t=[];tickCount=0;#n=()=>{this.tickCount++;let e=this.#t;this.#t=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e=Ui){this.#e=e}get hasCallbacks(){return this.#t.length>0}add(e){this.#t.length===0&&this.#e(this.#n),this.#t.push(e)}whenDrained(){return new Promise(e=>this.add(e))}};var en={idlePollers:16,confirmations:512,requestsInCall:128,probedRecords:64};var Ar=class{bytes=0;#e;#t=0;#n=Number.NEGATIVE_INFINITY;constructor(e){this.#e=e}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432;if(r){let o=this.#e.monotonicMs();if(o-this.#n<5e3)return;this.#n=o}return this.bytes+=t,{bytes:t,resetCount:this.#t,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#t&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#t++,this.bytes=0}};var np=/can't run this command or subcommand.*?(\w{40}).*?user_script:(\d+)\.?\s*$/,rp=/access (one|at least one) of the keys/,Vs=" (the Redis user needs";function Yd(n,e,t){if(n.message.includes(Vs))return;let[,r,o]=np.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${Vs} the permission ${i.join(" ")})`:rp.test(n.message)&&(n.message+=`${Vs} access to the lock's key and to ~${t}*)`)}var op=3,Lr=class{#e;#t;#n;#r;#o;#s=!1;#i=0;#a=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#a||(this.#s=!0,this.#o===void 0&&this.#l())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#a=!0,this.#o?.cancel()}#l(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#s&&!this.#n()||((this.#s||++this.#i>=op)&&(this.#s=!1,this.#i=0,this.#e.probeServer?.(this.#t)),this.#o=this.#t.setTimer(()=>this.#l(),100))}};var Pr=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var _t=class{#e=new Map;merge(e){let{script:t}=e[0].request,r=this.#e.get(t)??[],o=r.find(l=>sp(e,l.parts));if(o!==void 0)return o.whole;let s=[],i=[];for(let l=0;l<e.length;l++){let{request:d}=e[l];for(let c=0;c<d.keys.length;c++)s.push(d.keys[c]);for(let c=0;c<d.args.length;c++)i.push(d.args[c])}let a={script:t,keys:s,args:i,cachedUnbatchedCall:void 0};return this.#e.set(t,[...r.slice(-1),{parts:e,whole:a}]),a}};function sp(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}function jd({protectedTtlMs:n,servers:e}){let t=e.length>1?e.map(r=>r.replace(/[\s,]/g,"_")).sort():[];return[n,...t].join(",")}function Xd(n,e,t){let[[r,...o],[s,...i]]=[e.split(","),t.split(",")];r!==s?Rs(n,`a maxTtlMs of ${s} instead of ${r} (without the option, it counts as 10000)`,"the same maxTtlMs"):ip(o,i)&&Rs(n,`the servers ${i.join(", ")} instead of ${o.join(", ")}`,"the same servers")}function ip(n,e){if(n.length===0||e.length===0)return!1;let t=n.filter(r=>e.includes(r)).length;return n.length!==e.length||t>0&&t<n.length}var ap=3,lp=32,dp=250,Ir=class{instance;isSuspected=!1;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#a;#l;#d;#u;#f;#c=()=>this.#R(!1);#m=[];#p=!1;#h;#y=!1;#w=()=>{this.#r.aborted||(this.#h.reset(),this.#s.onReconnect(this.#l===void 0?[this.#o]:void 0),this.#i.flush(),this.#e.onReconnect?.(this.#t))};#b=0;overdueAtMs=Number.NEGATIVE_INFINITY;constructor(e,t){this.instance=e,this.#e=t,this.#t=t.instanceIndex??0;let{scripts:r,restartPolicy:o,world:s,layout:i,limits:a=en}=t;this.#h=new Ar(s),this.#s=new Er(e,{script:r.check,layoutArgs:Is(i),restartPolicy:o,setup:t.setup,world:s,signal:this.#r,maxProbedRecords:a.probedRecords,allRecordKeys:()=>this.#l?.allRecordKeys(t.slots),onChecked:(l,d)=>this.#g(l,d)}),this.#i=new Pr(s,l=>this.send(l,()=>{})),this.#a=new Lr(e,s,t),this.#o=Ms(t.prefix),this.#d=t.endOfTick??new De,this.#u=t.endOfTurn??new De(l=>t.world.defer(l)),this.#f=t.merger??new _t,e.isCluster===!0&&this.#k(),e.onReconnect?.(this.#w)}send(e,t){let r=this.#h.bytes>0||this.#m.length>0||this.#p;if(!r&&this.#y&&this.#l===void 0){this.#_([{request:e,listener:t}],!0);return}this.#m.length===0&&(r&&this.#y?this.#u:this.#d).add(this.#c),this.#m.push({request:e,listener:t})}flush(){this.#R(!0)}#R(e){let t=this.#m;t.length!==0&&(this.#m=[],this.#p=t.length>1,this.#p?this.#E(t,e):this.#_(t,e))}probeWhileReconnecting(){this.#a.onWait()}get isUsed(){return this.#s.isUsed}get isSharded(){return this.#l!==void 0}async subscribe(e,t,r){try{return await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}markSuspected(){this.isSuspected=!0,this.#b=this.#e.world.monotonicMs()}markOverdue(){this.markSuspected(),this.overdueAtMs=this.#b}tryStartProbe(){let e=this.#e.world.monotonicMs();return e-this.#b<dp?!1:(this.#b=e,!0)}restartRecordKeyFor(e){return this.#l===void 0?this.#o:this.#l.recordKeyInSlotOf(e)}async close(){this.#i.close(),this.#a.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#g(e,t){let{evictionPolicy:r,availableDetections:o,id:s,graceLeftMs:i,otherSetup:a}=t;a!==""&&Xd(this.#e.prefix,this.#e.setup,a),r!==""&&Ja(this.instance.name,r),o==="none"&&this.#e.restartPolicy.mode==="record"&&el(this.instance.name,s!==""),i>0&&this.#e.onGracePeriod?.(e,i)}#k(){this.#l??=new kt(this.#e.prefix,this.#e.keyPrefix)}#v({script:e}){return this.#e.callPrefixes(this.#s.detection)[e]}#E(e,t=!1){let{requestsInCall:r}=this.#e.limits??en;for(let o of cp(e,this.#l)){let a=o.length===e.length&&this.#h.bytes===0&&this.#y&&o.length>=lp?Math.min(Math.ceil(o.length/2),r):r,l=this.#v(o[0].request).isUnbatched===!0?1:a;for(let d=0;d<o.length;d+=l)this.#_(o.slice(d,d+l),t)}}#_(e,t=!1){this.#a.onRequest();let r=this.#h.add(e);r!==void 0?this.#M({batch:e,backlogEntry:r,isInsideSendCall:t,restartCheckRetries:0}):Ut(()=>this.#C(e,new Error("stalled: too many requests are waiting for a reply")))}#M(e){let{batch:t}=e,{request:r}=t[0],o=this.#v(r),s=this.#L(r,o);o.needsCheck===!0&&this.#s.beforeCall(s,r.script==="peek");let{keys:i,args:a}=this.#O(t.length===1?r:this.#f.merge(t),o,s),l={script:this.#e.scripts[r.script],keys:i,args:a,signal:this.#r},d=c=>{e.isInsideSendCall?Ut(()=>d(c)):this.#x(e,s,c)};o.onDiskWithinMs===void 0?this.#y=Jt(this.instance,l,d):Vl(this.instance,l,o.onDiskWithinMs,d),e.isInsideSendCall=!1}#L({firstKey:e,keys:t},r){if(this.#l===void 0)return e??this.#o;let o=t[0]??"";return r.firstKey==="any"?o:e??this.#l.recordKeyInSlotOf(o)}#O(e,t,r){return this.#l!==void 0?qs(e,t,r):(e.cachedUnbatchedCall?.callPrefix!==t&&(e.cachedUnbatchedCall=qs(e,t,r)),e.cachedUnbatchedCall)}#x(e,t,r){let o=this.#v(e.batch[0].request);g(r)?(Yd(r,Object.values(this.#e.scripts),this.#e.prefix),Un(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),t===this.#o&&ta(r)?this.#T(e):this.#S(e,r)):o.needsCheck===!0&&!this.#s.isTrustedReply(t,r)?e.restartCheckRetries++<ap?this.#A(e,t):this.#S(e,new Error("the server's identity changes with every request")):(o.isVote===!0&&(this.isSuspected=!1),this.#S(e,r))}async#A(e,t){let r=await this.#s.check(t);r===void 0?this.#M(e):this.#x(e,t,r)}#T({batch:e,backlogEntry:t}){this.#k(),this.#h.remove(t,!0),this.#E(e)}#S({batch:e,backlogEntry:t},r){this.#h.remove(t,!g(r)),this.#C(e,r)}#C(e,t){if(t===e.length){for(let o=0;o<e.length;o++){let s=e[o];s.listener(zd(s),this.#t)}return}let r=g(t)?void 0:vl(t,e.map(zd));for(let[o,{request:s,listener:i}]of e.entries()){let a=r?.[o]??(g(t)?t:[t]);g(a)&&this.#i.add(s);let l=s.fallback?.(a);l!==void 0?this.send(l,i):i(a,this.#t)}}};function cp(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o:`${o} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function zd({request:n}){return n.expectedAnswer??1}var Fs=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},Y=class{size=0;#e;get last(){return this.#e?.value}add(e){let t=this.#e,r=new Fs(e,t);return t!==void 0&&(t.next=r),this.#e=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0&&(t.next=r),r!==void 0?r.previous=t:this.#e=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#e;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var up={keepsAlive:!0},tn=1,mp=20,fp=1,Nr=class{isClosing=!1;#e;#t=new Y;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+mp),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),up)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+fp;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#a(this.#e.monotonicMs()+tn)}finally{this.#l()}}#a(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#l(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};import{channel as hp}from"node:diagnostics_channel";var Ke=class{count=0;#e;#t;constructor(e,t){this.#e=hp(Qo[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=e();this.#e.publish(t),this.#t?.record(t)}},qr=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;#e;constructor(e){this.hasSpans=e!==void 0,this.#e=e,this.rounds=new Ke("round",e),this.grants=new Ke("grant",e),this.refusals=new Ke("refusal",e),this.extensions=new Ke("extension",e),this.losses=new Ke("loss",e),this.releases=new Ke("release",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,held:e}}span(e,t){return this.#e===void 0?t():this.#e.span(e,t)}};var nn=class{#e=new Fr;#t=new WeakMap;#n=new Vr(this,void 0);isClosed=!1;get hasWaitingCalls(){return this.#e.size>0}get closedError(){return new Error("the locks are closed")}throwIfClosed(){if(this.isClosed)throw this.closedError}forSignal(e){return e===void 0?this.#n:new Vr(this,e)}close(){this.isClosed=!0,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#r(e,t);return()=>{r(),o?.()}}#r(e,t){let r=this.#t.get(e);if(r===void 0){let o=new Fr;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},Vr=class{#e;#t;constructor(e,t){this.#e=e,this.#t=t}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed()}onCancel(e){return this.#e.listen(this.#t,e)}},Fr=class{#e=new Y;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new Y;for(let t of e)t()}};var Br=class{#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(Zd(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(Zd(e)%this.#e.length):this.#r}#a(e){let{votes:t}=this.#t,r=[],o=0;for(let s=0;s<this.#e.length;s++){let i=(e+s)%this.#e.length,a=this.#e[i];a.isSuspected?a.tryStartProbe()&&r.push(i):o<t&&(o++,r.push(i))}return o<t?this.#r:r}};function Zd(n){let e=0;for(let t=0;t<n.length;t++)e=e*31+n.charCodeAt(t)|0;return e>>>0}var Dr=1e3,Jd=256,Bs=1024,oe=5,ec=1e4,Ds=200,pp=1e3,tc=1e4,j=366*864e5,yp=200,gp=.1,kp=2e3,bp=.25,wp=()=>0,nc=["record","run-id","disk","nothing"];function rc(n){let e=rn(`${vi()}:${process.pid}`.slice(-Ds)),t=X("maxTtlMs",n.maxTtlMs??j,oe,j),r=n.restart??"record";if(!nc.includes(r))throw new TypeError(`restart must be one of ${nc.join(", ")}, got ${String(r)}`);let o=n.instanceTimeoutMs;return{ttlMs:X("ttlMs",n.ttlMs??Math.min(ec,t),oe,t),minValidityMs:Ue("minValidityMs",n.minValidityMs??0,0,t),waitMs:sc(n.waitMs??1e4),retry:ic(n.retry??{}),clockRateBound:Ue("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:o===void 0?void 0:Ue("instanceTimeoutMs",o,1,t),spareAfterMs:Ue("spareAfterMs",n.spareAfterMs??Math.min(20,t),0,t),restart:r,quarantineNewServers:tt("quarantineNewServers",n.quarantineNewServers??!1),waitForDisk:tt("waitForDisk",n.waitForDisk??!1),maxTtlMs:t,protectedTtlMs:n.maxTtlMs??ec,waitsOutGrace:n.waitMs===void 0,renews:tt("renew",n.renew??!1),label:n.label===void 0?e:rn(n.label),processLabel:e,maxHoldMs:n.maxHoldMs===void 0?Number.POSITIVE_INFINITY:oc(n.maxHoldMs),tombstoneMs:X("tombstoneMs",n.tombstoneMs??1e4,0,j),counterIdleMs:X("counterIdleMs",n.counterIdleMs??3e5,1e3,j),prefix:Hs("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new pe}}function Ct(n,e){let{shared:t,permits:r,reentrant:o,fair:s}=e,a=t===void 0&&r===void 0&&o===void 0&&s===void 0?Rp:vp(e),l=e.maxHoldMs===void 0?n.maxHoldMs:oc(e.maxHoldMs),d=e.ttlMs??n.ttlMs,c=Math.min(d===n.ttlMs?d:Ks(n,d),l),u=e.waitMs??n.waitMs,m=e.retry===void 0?n.retry:ic(e.retry);return{ttlMs:c,minValidityMs:Us(n,c,e.minValidityMs),waitMs:u===n.waitMs?u:sc(u),awaitsSlowReplies:u===0,retry:u===0&&n.world.isManual===!0?wp:m,signal:e.signal===void 0?void 0:Gs(e.signal),isShared:a.isShared,permits:a.permits,reentrant:a.reentrant,isFair:a.isFair,renews:e.renew===void 0?n.renews:tt("renew",e.renew),waitsOutGrace:n.waitsOutGrace&&e.waitMs===void 0,label:e.label===void 0?n.label:rn(e.label),maxHoldMs:l}}var Rp={isShared:!1,permits:0,reentrant:!1,isFair:!1};function vp({shared:n=!1,permits:e,reentrant:t=!1,fair:r=!1}){if(r&&(n||e!==void 0))throw new RangeError("fair cannot be combined with shared or permits");if(e!==void 0&&n)throw new RangeError("permits cannot be combined with shared");return{isShared:tt("shared",n),permits:e===void 0?0:X("permits",e,1,Dr),reentrant:tt("reentrant",t),isFair:tt("fair",r)}}function Ks(n,e){if(Number.isInteger(e)&&e>=oe&&e<=n.maxTtlMs)return e;if(e>n.maxTtlMs&&n.maxTtlMs<j)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${Ws(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return X("ttlMs",e,oe,n.maxTtlMs)}function Us(n,e,t=n.minValidityMs){if(t===0)return t;let r=Ue("minValidityMs",t,0,n.maxTtlMs),o=e-wt(e,n.clockRateBound);if(r<o)return r;throw new RangeError(`minValidityMs must be less than ${o}, the validity of a lock with a ttlMs of ${e}, got ${r}`)}function Gs(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function Kr(n){if(typeof n=="string"&&n!==""&&n.length<=Bs)return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>Jd)throw new RangeError(`a lock can have at most ${Jd} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(t===""||t.length>Bs)throw new RangeError(`a resource name must have 1 to ${Bs} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function P(n,e=tc){let t=Math.max(pp,I(n,n.maxTtlMs));return Math.max(t,Math.min(e,tc))}function I(n,e){let t=n.waitForDisk?Math.min(kp,e*bp):Math.min(yp,e*gp);return Math.min(n.instanceTimeoutMs??t,e)}function rn(n){if(typeof n!="string")throw new TypeError(`label must be a string, got ${typeof n}`);if(n.length>Ds)throw new RangeError(`label must have at most ${Ds} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function oc(n){return n===Number.POSITIVE_INFINITY?n:X("maxHoldMs",n,oe,j)}function sc(n){return n===Number.POSITIVE_INFINITY?n:Ue("waitMs",n,0,j)}function ic(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&Ue(`retry.${e}`,n[e],0,j);return n}function X(n,e,t,r){if(!Number.isInteger(e))throw new RangeError(`${n} must be a whole number, got ${Ws(e)}`);return Ue(n,e,t,r)}function Ue(n,e,t,r){if(typeof e!="number"||!(e>=t&&e<=r))throw new RangeError(`${n} must be from ${t} to ${r}, got ${Ws(e)}`);return e}function Ws(n){return typeof n=="string"?`'${n}'`:String(n)}function tt(n,e){if(typeof e!="boolean")throw new TypeError(`${n} must be true or false, got ${String(e)}`);return e}function Hs(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);return e}function ac(n,e,t,r){let o=rc(e),s=Uo(n.length,e.tolerate,e.quorum);_p(n),o.waitForDisk&&Ep(n);let i=Sp(o,t),a=Wl(o,{...i,isAlone:n.length===1}),l=new De,d=new _t,c=new De(ue=>o.world.defer(ue)),u=o.waitForDisk?I(o,o.maxTtlMs):void 0,{counterIdleMs:m,tombstoneMs:f,spareAfterMs:p}=o,{layout:k}=r,y={layout:k,restartPolicy:a,counterIdleMs:m,tombstoneMs:f,diskTimeoutMs:u},S=Ns(y,"PUBLISH"),Te=Ns(y,"SPUBLISH"),Do=jd({...o,servers:n.map(({name:ue})=>ue)}),ct=n.map((ue,cu)=>new Ir(ue,{scripts:i.scripts,limits:i.limits,slots:i.slots,keyPrefix:i.keyPrefix,restartPolicy:a,setup:Do,...r,callPrefixes:ue.isCluster===!0?Te:S,prefix:o.prefix,world:o.world,instanceIndex:cu,endOfTick:l,endOfTurn:c,merger:d}));return{settings:o,quorum:s,batchers:ct,hasCluster:n.some(({isCluster:ue})=>ue===!0),allInstances:[...ct.keys()],instanceSelector:new Br(ct,{quorum:s,endOfTurn:c,hasSpares:p>0}),endOfTick:l,endOfTurn:c,cancellations:new nn,renewalCancellations:new nn,sharedTimer:new Nr(o.world),tokenHints:new Or(o.world),reporter:new qr(o.telemetry),safeguards:i,restartPolicy:a}}function Sp({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0,failsFast:!0},overlapMs:Gl,protectedTtlMs:n,scripts:Tr(),limits:en,...e}}function Ur({batchers:n,safeguards:e},t){let r=n[t]?.instance;return r?.isClosed?.()!==!0&&(!e.failsFast||r?.connectionError?.()===void 0)}function D({batchers:n,quorum:e}){return n.filter(({instance:t})=>t.isClosed?.()===!0).length>e.mayBeSilent}function Ge({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].instance.isReconnecting?.()===!0&&t++;return t>e.mayBeSilent}function Gr({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function Ep(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function _p(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var se=[],Cp={kind:"spare"},$s=[{kind:"decide"}],dc={kind:"asked"},cc={kind:"raising"},Ys={kind:"confirmed"},Mp={kind:"surplus"};function uc(n,e=[]){let t=new Array(n.instances).fill(dc);for(let r of e)t[r]=Cp;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function Hr(n,e){switch(e.kind){case"vote":return xp(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return Op(n,e.instance,e.vote,e.elapsedMs);case"time-out":return Ap(n,e.afterMs,e.elapsedMs);case"ask-spares":return Qs(n)?js(n):[n,se];case"cancel":return Qs(n)?Yr(n,!1):[n,se];case"over":return[n.phase==="won"?fc(n,"lost"):n,se]}}function Qr(n){return jr(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function $r(n){return jr(n.instanceStates,({kind:e})=>e!=="spare")}function Mt(n){return n.kind==="against"&&n.vote.kind==="held"}function xp(n,e,t,r){let o=n.instanceStates[e];if(!Ip(o))return[n,n.phase==="lost"&&t.kind==="granted"?lc(n,e):se];if(t.kind!=="granted")return nt(rt(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return nt(rt(n,e,t),r);case"raising":case"won":return Tp(n,e,t.token,r);case"lost":return[rt(n,e,{kind:"against",vote:t}),lc(n,e)]}}function Tp(n,e,t,r){if(t===n.token)return nt(rt(n,e,Ys),r);if(t>n.token)return nt(rt(n,e,Mp),r);let[o,s]=nt(rt(n,e,cc),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function Op(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,se];let o=t.kind==="granted"?Ys:{kind:"against",vote:t};return nt(rt(n,e,o),r)}function Ap(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return nt(Xs(n,o),t)}function nt(n,e){return Qs(n)?e>=n.rule.budgetMs?Yr(n,!0):n.phase==="voting"?Lp(n):mc(n):[n,se]}function Lp(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return G(e,t+r+o)?G(e,t)?Pp(n,s):r===0?js(n):[n,se]:Yr(n,!1)}function Pp(n,e){let t=n.instanceStates.slice(),r=[];for(let l=0;l<t.length;l++){let d=t[l];d.kind==="granted"&&(t[l]=d.token===e?Ys:cc,d.token<e&&r.push({kind:"raise",instance:l,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=mc({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function mc(n){let{rule:e}=n,t=Wr(n,"confirmed");if(G(e,t))return[fc(n,"won"),$s];let r=t+Wr(n,"raising")+Wr(n,"asked");return G(e,r)?[n,se]:G(e,r+Wr(n,"spare"))?js(n):Yr(n,!1)}function js(n){let e=jr(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,se];let t=n.instanceStates.map(r=>r.kind==="spare"?dc:r);return[Xs(n,t),e.map(r=>({kind:"ask",instance:r}))]}function Yr(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=jr(n.instanceStates,l=>s==="all"&&l.kind!=="spare"||s==="granted"&&Np(l)).map(l=>({kind:"release",instance:l}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function lc(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:se}function Ip(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function Qs(n){return n.phase==="voting"||n.phase==="raising"}function Np(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function Wr(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function jr(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function rt(n,e,t){let r=n.instanceStates.slice();return r[e]=t,Xs(n,r)}function Xs({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function fc({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function on({safeguards:n,settings:e},t){return n.drift?wt(t,e.clockRateBound):0}var Xr=class n{budgetMs;tookMs=0;#e;#t;#n;#r=[];#o=0;#s=!1;#i;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:l}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:$(e.settings.world),ttlMs:s,driftMs:on(e,s)};let d=s-this.#n.driftMs-Math.max(o,1),c=i&&s>l?Math.min(d,l/2):d;this.budgetMs=a?c:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return ne(this.#n.since,$(this.#e.settings.world))}get phase(){return this.#i!==void 0?this.#i.phase:G(this.#e.quorum,this.#r.length)?this.#s?"lost":"won":"voting"}get token(){return this.#i?.token??(this.phase==="voting"?0:this.#o)}get roundIfStarted(){return this.#i}get isUnanimous(){return this.#i===void 0&&this.#r.length===this.#t.instancesToAsk.length}get round(){return this.#i??=this.#a(),this.#i}countVote(e,t){let r=this.#r;if(t.kind==="granted"&&(r.length===0||t.token===this.#o&&!r.includes(e))&&this.#i===void 0&&!this.#s){let s=this.phase==="voting"&&G(this.#e.quorum,r.length+1);if(s&&(this.tookMs=this.elapsedMs),!s||this.tookMs<this.budgetMs)return this.#o=t.token,r.push(e),s?$s:se}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=Hr(this.round,e);return this.#i=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockEnded(){this.#s=!0,this.#i!==void 0&&this.step({kind:"over"})}acceptHandOver(e,t){let{instanceStates:r}=this.round,o=[...e].filter(([,{value:u,token:m,slot:f}])=>u===this.claim.value&&f===t?.slot&&m>0),s=o.filter(([,{token:u}])=>u===o[0]?.[1].token);if(!r.every(u=>u.kind==="spare"||Mt(u)))return;let i={...this.#t.request,claim:{...this.claim,...t}},a=new n(this.#e,{...this.#t,request:i,instancesToAsk:$r(this.round)}),{lease:l}=a,d=Math.min(...s.map(([,u])=>u.waitedMs)),c=Fl(this.#n.since,d,l.since,this.#e.settings.clockRateBound);a.#n={...l,since:c};for(let[u,{token:m}]of s)a.countVote(u,{kind:"granted",token:m});if(a.phase==="won"){for(let[u,m]of r.entries())m.kind==="against"&&!a.#r.includes(u)&&a.countVote(u,m.vote);return a}}#a(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing",a=uc({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#l()),l={kind:"granted",token:this.#o};for(let d of this.#r)[a]=Hr(a,{kind:"vote",instance:d,vote:l,elapsedMs:0});return this.#s?Hr(a,{kind:"over"})[0]:a}#l(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};function Ce(n){return typeof n=="number"?n:Array.isArray(n)&&n[0]==="released"?Number(n[1]):void 0}function hc(n,e,t){let r=Ce(e);if(r!==void 0)return{instance:n,kind:r===t?"released":"gone"};if(g(e))return{instance:n,kind:"down",cause:e};let o=Array.isArray(e)?v(e[1]):void 0;return{instance:n,kind:"down",cause:new Error(o??"unexpected answer")}}function pc(n){return Array.isArray(n)&&n[0]==="released"?Number(n[2]??0):0}var zr=class{wasAcquireResent=!1;undoRequest;#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){let{instances:e,votes:t}=this.#e.quorum;return e-this.#r.filter(r=>r!==void 0).length>=t}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=Ce(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.send(e,this.undoRequest??A(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+I(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};var yc=3,qp=1e3,z=class n{claim;ballot;#e;#t;dueAtMs=0;timerLink;#n=0;#r=yc;#o;#s;#i;#a;#l;#d=(e,t)=>{this.#t.onAnswer?.(e,t);let r=this.#t.request.isAcquisition?be(e):wr(e),o=Kl(e);r.kind==="held"&&o!==void 0&&(this.#l??=[]).push({value:o,pttlMs:r.pttlMs}),this.#b(t,r,!1)};constructor(e,t,r=new Xr(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:P(e.settings)});return await r.run(),r}get lease(){return this.ballot.lease}get round(){return this.ballot.round}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:$r(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new zr(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){let e=this.#l??[],t=s=>e.filter(i=>i.value===s).length,[r]=[...e].sort((s,i)=>t(i.value)-t(s.value));if(r===void 0)return;let o=this.ballot.elapsedMs-this.tookMs;return ut(r.value,r.pttlMs<0?-1:Math.max(0,r.pttlMs-o))}get verdicts(){return this.#e.batchers.map(({instance:e},t)=>sn(e,Fp(this.round,t)))}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r}=this.#t;this.#i=e;for(let s=0;s<r.length;s++)this.#u(r[s]);this.#a=t?.onCancel(()=>this.#f());let o=r.length<this.#e.quorum.instances;this.#E(this.lease.since.monotonicMs,o)}#u(e){this.#e.batchers[e]?.send(this.#t.request,this.#d)}acceptHandOver(...e){let t=this.#s===void 0?this.ballot.acceptHandOver(...e):void 0;return t&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},t)}cancel(){this.#t.request.isAcquisition&&this.#f()}#f(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=A(this.claim,"waiters",this.#t.request.ttlMs)),this.#R(this.ballot.phase,this.ballot.step({kind:"cancel"})),this.#v()}onDue(){let{instanceStates:e,phase:t}=this.round;e.forEach(({kind:r},o)=>{r==="asked"&&this.#e.batchers[o]?.markOverdue()}),t==="lost"?this.#v():e.some(({kind:r})=>r==="spare")?this.#R(t,this.ballot.step({kind:"ask-spares"})):this.#p()?this.#y():this.#c()}#c(){let e=Math.round(this.ballot.elapsedMs);this.#R(this.ballot.phase,this.ballot.step({kind:"time-out",afterMs:e,elapsedMs:0}))}#m(){let{phase:e,instanceStates:t=[]}=this.ballot.roundIfStarted??{},r=({kind:o},s)=>(o==="asked"||o==="spare")&&!this.#e.batchers[s].isSuspected;return e==="voting"&&gc(t)&&!t.some(r)}#p(){let{quorum:e,sharedTimer:t}=this.#e,{instanceStates:r}=this.round;return this.#w()<tn||t.isClosing||gc(r)?!1:r.filter(({kind:s},i)=>Vp(s)?Ur(this.#e,i)||this.#h(i):s!=="against").length>=e.votes}#h(e){let{instance:t}=this.#e.batchers[e];return t.isReconnecting?.()!==!0||this.ballot.elapsedMs>=qp?!1:(t.lastFailedProbeAtMs?.()??Number.POSITIVE_INFINITY)<this.lease.since.monotonicMs}#y(){let{settings:e,sharedTimer:t}=this.#e;this.dueAtMs=e.world.monotonicMs()+Math.min(this.#_(),this.#w()),t.add(this),!(Ge(this.#e)||++this.#n<this.#r)&&(this.#r*=2,this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:r},o)=>{r==="raising"?this.#g(o,this.round.token):r==="asked"&&this.#u(o)}))}#w(){return Math.min(this.#t.maxReplyWaitMs,this.ballot.budgetMs)-this.ballot.elapsedMs}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}onLockEnded(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockEnded()}decline(){let e=A(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockEnded()}#b(e,t,r){let{ballot:o}=this;t.kind==="granted"||t.kind==="held"?this.#e.tokenHints.recordToken(t.token):Rr(t)&&this.#e.batchers[e]?.markSuspected(),this.#R(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),t.kind==="granted"&&this.#t.onGrant?.(e),this.#t.hasAlternatives&&this.#m()&&this.#c(),this.#o?.delete(e)===!0&&(this.#o.size===0&&this.#e.sharedTimer.delete(this),t.kind!=="held"&&t.kind!=="granted"&&this.pendingReleases.releaseUnusedGrant(e))}#R(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let i=0;i<t.length;i++){let a=t[i];a.kind==="decide"?(r.delete(this),this.#a?.(),this.#i?.()):a.kind==="ask"?(this.#u(a.instance),this.#E(o.world.monotonicMs(),!1)):a.kind==="raise"?this.#g(a.instance,a.token):e!=="lost"?this.#k(a.instance):this.pendingReleases.releaseLateGrant(a.instance)}if(e!=="voting"||this.ballot.phase!=="raising")return;let s=this.round.instanceStates.some(({kind:i})=>i==="spare");this.#E(o.world.monotonicMs(),s)}#g(e,t){this.#e.batchers[e]?.send(Tl(this.claim,t),r=>this.#b(e,be(r),!0))}#k(e){let{instanceStates:t}=this.round,r=t[e],o=this.#n<yc;if(!(o&&r!==void 0&&Mt(r))){if(!o||r?.kind!=="asked"||!t.some(Mt)){this.pendingReleases.releaseUnusedGrant(e);return}this.#o??=new Set,this.#o.add(e),this.#e.sharedTimer.add(this)}}#v(){if(this.#o!==void 0){this.#e.sharedTimer.delete(this);for(let e of this.#o)this.pendingReleases.releaseUnusedGrant(e);this.#o=void 0}}#E(e,t){let{settings:r,sharedTimer:o}=this.#e,s=this.#_();this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}#_(){return I(this.#e.settings,this.#t.request.ttlMs)}};function gc(n){return n.some(Mt)&&n.some(({kind:e})=>e==="granted")}function Vp(n){return n==="asked"||n==="raising"}function sn(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function Fp(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}var Me={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},Zr=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#l(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#d(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new Zs(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#l(r.resources)){this.#a(e,r),this.#d(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#d(r),r.grantTurn(Me))}#l(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#d(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},Zs=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};function Jr(n,e,t){if(typeof n=="function"){let o=n(e);return o>0?o:0}let r=(n.baseMs??5)*2**Math.min(e-1,30);return t()*Math.min(n.capMs??1e3,r)}var U=1e3;var eo=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?Ut(e):this.#t=e,()=>{this.#t=void 0}}};function M(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=()=>{i?.cancel(),a?.(),l?.(),o()},i=Number.isFinite(e)?n.setTimer(s,e,{keepsAlive:!0}):void 0,a=t?.onCancel(s),l=r?.onWake(s)})}function kc(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function le(n){return{onWake:e=>(n.then(e,e),()=>{})}}var to=class{wakeFlag=new eo;#e;#t;#n;#r;#o;#s="";constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#i(t):r.every(o=>e.isOpen(o))&&this.#a())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(i=>i.kind==="held"&&(i.by!==void 0||i.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#i(t),(t===void 0||o)&&this.#o===void 0&&this.#a()].filter(i=>i!==!1);return s.length===0?!1:(await Promise.all(s.map(i=>i.ready(r))),s.some(({isConfirmedByQuorum:i})=>i))}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#i({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#a(){let e=t=>{t!==this.#s&&this.wakeFlag.set(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var Bp=100,Dp=100,Z=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],turn:o}={}){let{services:s,keys:i,options:a}=e;this.caller=e,this.context=e.context,this.channels=[...i.map(({channel:l})=>l),...r],this.localQueueNames=i.map(({resource:l})=>l),this.waiter=new to(s,{ttlMs:a.ttlMs,channels:this.channels,queue:t}),this.setTurn(o??(a.waitMs===0?Me:void 0))}get turn(){return this.#e??Me}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{wakeFlag:o,queueEntry:s}=this.waiter;if(o.clear(),s!==void 0)return s.createRound(this.claimOf(e),r);let i=this.buildRequest(e),{instancesToAsk:a=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=i;return new z(this.context,{...r,...i,instancesToAsk:a})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),U)+Dp))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||D(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get maxRetryDelayMs(){return U}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:fr(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,l=Math.min(Bp,o.remainingWaitMs()/2);for(;a();l=U){let d=Math.min(l,i());await M(this.context.settings.world,d,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===Me||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,le(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&Ge(this.context))return e.awaitReconnect();let{verdicts:s,unavailableReason:i}=e,a=s.some(({kind:c})=>c==="granted"),l=!a&&(i==="behind"||s.some(({kind:c})=>c==="held"));if(l&&await t.subscribeToReleases(s))return;let d=s.flatMap(c=>c.kind==="held"&&c.pttlMs>=0?[c.pttlMs]:[]);await e.pause({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:l&&t.isSubscribedToReleases?d:void 0,maxMs:o,retryDelayMs:r})}#i(e){for(let t of this.context.batchers)t.send(Cl(this.caller.keys,e),()=>{})}};var Kp=3,no=class extends Z{localQueueNames=[];keepsTurnWhileHeld=!1;#e;#t=0;constructor(e,t){super(e),this.#e=t}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{value:xn(e),slot:r}};return{request:As(s,{ttlMs:t,tombstoneMs:o},this.#e),undo:{...As(s,{ttlMs:0,tombstoneMs:o},this.#e),retryForMs:t},instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<ve(t))&&!(e.some(({kind:o})=>o==="granted")&&this.#t++<Kp))throw new N({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};function ot({batchers:n,settings:e,quorum:t},{request:r,ttlMs:o,parse:s,isEnough:i}){let a=[];return new Promise(l=>{let[d,c]=[0,!1],u=()=>{f.cancel(),l([...a])},m=()=>{c=!0;let y=n.filter(({instance:S})=>S.connectionError?.()===void 0);a.length>=t.votes||y.length<t.votes?u():f=e.world.setTimer(u,Math.min(P(e,0),o),wc)},f=e.world.setTimer(m,I(e,o),wc),p=n.map((y,S)=>typeof r=="function"?r(S):r),k=p.filter(y=>y!==void 0).length;for(let[y,S]of p.entries())S!==void 0&&n[y]?.send(S,(Te,Do)=>{let ct=s(Te,Do);ct!==void 0&&a.push(ct);let ue=c&&a.length>=t.votes;(++d===k||ue||i(a))&&u()})})}async function We(n,{resource:e,action:t,request:r,parse:o,isEnough:s}){let{batchers:i,quorum:a,settings:l}=n,d=[],c=l.world.monotonicMs(),u=await ot(n,{request:r,ttlMs:l.maxTtlMs,parse:(p,k)=>{let y=o(p,k);return d[k]=y===void 0?be(p):bc,y},isEnough:p=>p.length>=a.votes&&s?.(p)===!0});if(u.length>=a.votes)return u;let m=Math.round(l.world.monotonicMs()-c),f=i.map(({instance:p},k)=>sn(p,d[k]===bc?Up:d[k]??{kind:"timed-out",afterMs:m}));throw new E({resources:[e],reason:"refused",verdicts:f,quorum:a.votes,attempts:1,action:t})}var bc={kind:"granted",token:0},Up={kind:"unanswered"},wc={keepsAlive:!0};async function an(n,e){let t=await We(n,{resource:e.resource,action:"inspect",request:Il(e),parse:Wp});return Gp(t,n.quorum)}function Gp(n,{instances:e,votes:t}){let r=n.filter(o=>o!=="free");return r.map(o=>r.filter(s=>o.readers>0?s.readers>0:s.value===o.value)).filter((o,s)=>o[0]===r[s]&&o.length+e-n.length>=t).sort((o,s)=>s.length-o.length).map(o=>({...[...o].sort((s,i)=>i.token-s.token)[0],remainingMs:Math.min(...o.map(({remainingMs:s})=>s))}))}function Wp(n){let[e,t="",r,o,s]=Array.isArray(n)?n.map(v):[];if(e!=="holder")return e==="free"?"free":void 0;let i=B(o)<0?Number.POSITIVE_INFINITY:B(o);return{value:t,label:Go(t),token:B(r),remainingMs:i,readers:B(s)}}var Rc=2e3,vc=500,Hp=-1,Qp=-2;function $p(n,{resource:e}){return{queueKey:Q(`${n}line:`,e).lock,livenessKey:Q(`${n}alive:`,e).lock}}var ro=class extends Z{#e;#t;#n=0;#r;constructor(e){let t=e.keys.map(r=>$p(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:Me}),this.#e=t,this.#t=e.services.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.wakeFlag.clear();let r=await this.#o();return e.cancellation.throwIfCancelled(),r||([e.unavailableReason,e.splitVoteCount]=["behind",0]),r}findBlocker(){let{unavailableReason:e,options:t,keys:r}=this.caller;if(!(e!=="behind"||t.waitMs===0))return an(this.context,r[0]).then(([o])=>({describeHolder:()=>o&&ut(o.value,o.remainingMs)}),({verdicts:o})=>({describeHolder:()=>{},describeOutage:()=>o}))}get maxRetryDelayMs(){return vc}async#o(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<vc)return!0;let t=await this.#s(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,o||(t=await this.#s());let{votes:s}=this.context.quorum,i=t.length<s||t.filter(({aheadCount:a})=>a===0).length>=s;return this.#r=i?e:void 0,i}cleanUp(e){super.cleanUp(e);let t=e?Hp:Qp,r=Ts(this.#e,this.#t,t,Rc);for(let o of this.context.batchers)o.send(r,()=>{})}#s(){return ot(this.context,{request:Ts(this.#e,this.#t,this.#n,Rc),ttlMs:this.caller.options.ttlMs,parse:jp,isEnough:e=>Yp(e,this.context.quorum.votes)})}};function Yp(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return t>=e||n.length-t>=e}function jp(n){if(!Array.isArray(n)||v(n[0])!=="place")return;let[e,t]=[B(n[1]),B(n[2])];return e>=0&&t>=0?{aheadCount:e,ticket:t}:void 0}var Sc=1e3,oo=class extends Z{#e;#t;#n=Sc;#r;constructor(e){super(e);let{world:t}=e.context.settings;this.#e=t.nowMicros(),this.#r=t.monotonicMs()+Sc}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();if(o>=this.#r&&(this.#o(),this.#t!==void 0&&(this.#e=this.context.settings.world.nowMicros()),this.#t={resources:t,value:`r${e}`},this.#n*=2,this.#r=o+this.#n),this.#t===void 0)return super.buildRequest(e);let s={ticket:this.#e,reservation:this.#t.value};return{request:pr({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,s)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#o()}#o(){let e=this.#t;if(e===void 0)return;let t=yr(e,this.#e),r=A(e,"waiters",this.caller.options.ttlMs);for(let o of this.context.batchers)for(let s of[t,r])o.send(s,()=>{})}};var st=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};var xe=class n{resources;state;#e;#t=new Set;#n=new st;#r;#o=0;waitingCount=0;constructor(e,t,r){this.#e=e,this.resources=t,this.state=r;let o=e.tryTakeTurn(t);o!==void 0?this.#s(o):e.waitForTurn(t,this.#n.whenOpen).then(s=>{s!==void 0&&this.#t.size>0?this.#s(s):s?.leave()}),e.openGroup(this)}static findOpen(e,t){let r=e.findOpenGroup(t);return r instanceof n?r:void 0}get leader(){return this.#t.values().next().value}join(e){let t=new Js(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},Js=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};function He(n,e,t){n?.send(A(e,"waiters",t),()=>{})}var xt=class extends Z{keepsTurnWhileHeld=!1;member;isFollower=!1;awaitTurn(){if(this.caller.options.waitMs===0)return!0;this.member??=this.joinGroup(this.caller.services.localQueue);let e=this.member,t=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(e.isAdmitted&&e.isLeader),this.isFollower||this.waiter.reuseSubscription(),e.isAdmitted);return this.setTurn(e),e.isAdmitted?t():this.waitInProcess(()=>e.isAdmitted,e).then(t)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}};var Xp=3,so=1e3,zp=16,io=class{count=Number.POSITIVE_INFINITY;trySpend(){return this.count===0?!1:(this.count--,!0)}},ao=class extends xt{#e;#t=new io;#n=0;#r="";#o;#s=[];constructor(e){super(e),this.#e=e.context.settings.world.nowMicros()}joinGroup(e){let t=xe.findOpen(e,this.localQueueNames);t?.state instanceof io&&(this.#t=t.state);let r=this.#t;return(t?.state===r?t:new xe(e,this.localQueueNames,r)).join(s=>r.trySpend()||s)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#r=e,this.#o!==void 0&&this.#a(A({resources:t,value:this.#o},"nobody",so)),{request:El({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(){let{keys:e}=this.caller;if(!this.waiter.isSubscribedToReleases||this.#n<Xp||e.length>1)return;this.#i();let t=`r${this.#r}`;this.#o=t,this.#s=this.context.instanceSelector.selectForQueue(e[0].lock);let r={ticket:this.#e,reservation:t},o={resources:e,value:t},s=pr(o,so,this.context.tokenHints.highest,r);this.#a(s,(i,a)=>{be(i).kind==="granted"&&He(this.context.batchers[a],o,so)});for(let i of this.context.batchers)i.flush()}onRefused(e){e.some(({kind:t})=>t==="held")&&this.#n++,this.#t.count=0}cleanUp(e){e&&(this.#t.count+=zp),this.#o!==void 0&&(this.#i(),this.#a(A({resources:this.caller.keys,value:this.#o},"waiters",so)))}#i(){this.#o!==void 0&&this.#a(yr({resources:this.caller.keys,value:this.#o},this.#e))}#a(e,t=()=>{}){for(let r of this.#s)this.context.batchers[r]?.send(e,t)}};var Zp=20,Jp=5;function dn({channel:n},e){return`${n}:to:${e}`}function lo({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],n.clientId],i=dn(o,s);return{inbox:i,onOrphanedGrant:(a,l)=>n.onOrphanedGrant(o,a,l),createEntry:a=>{let l=e.settings.world.nowMicros();return new ln(n,{keys:o,client:s,inbox:i,ticket:l,ttlMs:t.ttlMs,wake:a})}}}var ln=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,l=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let d=Os(e,i,o.highest,this.#l()),c=this.services.releaseFeed.followRequest(a);return this.#e=l,this.lastRound=new z(this.context,{...t,request:d,instancesToAsk:l,onAnswer:c}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=qe(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,Jp):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=hr(r.claim,this.#l());t.clear();for(let a of o)this.context.batchers[a]?.send(i,l=>{Ce(l)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,I(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(hr(t.claim,this.#l()),()=>{}),e||He(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=A({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,this.grants.size>=r.votes?i():this.#o??=o.world.setTimer(i,Zp)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#l(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};var ey=100,co=class extends Z{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0;super(e,{queue:s?lo(e):void 0,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?ey:0),U)}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var ty=3e4,ny="The grace period is this long because a client has set maxTtlMs, or runs tidelock 0.1",ei="If two holders would only waste work, restart: 'nothing' turns the grace period off",ry="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",oy="Its hash slot is moving to another node, and grants new locks again when that is finished";function de(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var cn=20;function it(n,e){let t=n.map(r=>r.kind==="unrecovered"?{...r,kind:"quarantined",leftMs:cn}:r);return de(t,e)}function ti(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function Ec(n,e){let t=de(n,e),r=n.flatMap(i=>i.kind==="down"?[i.cause]:[]);if(r.some(Un))return[ry];if(r.some(jt))return[oy];if(t===0)return[];let o=ti(n,t);return o!==void 0?[o]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(t/1e3)} s`,...t>ty?[ny]:[],ei]}var uo=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get grant(){return this.#n.get(this)}holdBack(e){let{group:t}=this.#e;this.#n.set(this,e),t.admitWaiting(),t.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=e.ballot;return o+(r-o)*.25-s}claim(){let{grant:e}=this;return e!==void 0&&e.ballot.elapsedMs>=e.ballot.budgetMs&&this.release(),this.#n.delete(this)?e:void 0}release(){this.grant?.decline(),this.#n.delete(this)}takeFromYounger(){let e=this.#r(),{grant:t}=e;if(!(e===this||t===void 0))return sy(this.#t,e.#t)?this.#n.set(this,t):t.decline(),this.#n.delete(e),e.#e.stepBack(),t.claim.slot}#r(){let e=this;for(let t of this.#n.keys())t.#e.rank>e.#e.rank&&(e=t);return e}};function sy(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var iy=128,ay=6e4;function _c({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${n.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(l,d)=>n.onOrphanedGrant(r.keysOf(qe(l)?.slot??0),l,d),createEntry:l=>new un(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:l},r)}}var un=class extends ln{#e;#t;constructor(e,t,r){super(e,t),this.#e=r,this.listenToOlderHolders()}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#n(e.slot),super.createRound(e,t)}onMessage(e,t){let r=qe(e);r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#n(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0),this.#t?.close()}async listenToOlderHolders(){let e=this.#e,{releaseFeed:t,onOrphanedGrant:r,olderClientSeenAtMs:o}=this.services;if(!(this.context.settings.world.monotonicMs()<o+ay)||this.#t!==void 0)return!1;let i=Math.min(e.count,iy),a=Array.from({length:i},(d,c)=>dn(e.keysOf(c),this.params.client)),l=(d,c,u)=>{let m=d==="try"&&this.lastRound?`${this.lastRound.claim.value} 0 0`:d;this.onMessage(qe(m)?`${m} ${a.indexOf(u)}`:d,c)};return this.#t=t.subscribe(a,{onMessage:l,onMissedMessages:this.params.wake},(d,c,u)=>r(e.keysOf(a.indexOf(u)),d,c)),await this.#t.ready(this.params.ttlMs),!0}#n(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var ly=64,mn=class{count;areShort=!1;nextFreeInMs=U;heldBack=new Map;#e;#t;#n;#r;#o;#s=[];#i=new Map;#a;#l;constructor({services:e,resources:t,options:r}){this.count=r.permits,this.#e=e,this.#t=t[0],this.#n=r.ttlMs,this.#r=r.waitMs>0,this.#o=[...new Array(this.count).keys()],this.#a=[...this.#o]}get hasFree(){return this.#a.length>0}get isScanning(){return this.#l!==void 0}keysOf(e){return this.#s[e]??=_e(this.#e.context.settings.prefix,this.#t,e),this.#s[e]}takeFree(){return this.hasFree?this.#a.splice(this.#u(this.#a.length),1)[0]:void 0}guess(){return this.#u(this.count)}release(e,t,r){He(this.#e.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#n)}abandon(e){this.#i.size<ly&&this.#i.set(Oe(e),e)}scan(){return this.#a=[],this.#l??=this.#d().then(e=>{let{votes:t}=this.#e.context.quorum,r=this.#o.map(o=>e.map(s=>s[o]).sort((s,i)=>s-i)[t-1]??U);this.#l=void 0,this.#a=this.#o.filter(o=>r[o]===0),this.nextFreeInMs=Math.min(U,...r.filter(o=>o>0))}),this.#l}close(){if(this.#i.size===0)return;let{cleanUps:e}=this.#e,t=this.#d().then(()=>e.delete(t));e.add(t)}async#d(){let{context:e,clientId:t}=this.#e,r=new Map(this.#i);if(r.size>0)for(let i of e.batchers)i.flush();let o=this.#o.map(i=>this.keysOf(i)),s=await ot(e,{request:Ll(o,this.#r?t:void 0),ttlMs:this.#n,parse:(i,a)=>{if(te(i,"permits"))return i[1]==="older"&&(this.#e.olderClientSeenAtMs=e.settings.world.monotonicMs()),i.slice(2).map((l,d)=>{let[c,u=""]=l.split("="),m=r.get(u);return m!==void 0&&this.release(m,d,a),c==="-1"?U:Number(c)})},isEnough:({length:i})=>G(e.quorum,i)});if(G(e.quorum,s.length))for(let i of r.keys())this.#i.delete(i);return s}#u(e){return Math.floor(this.#e.context.settings.world.random()*e)}};var Cc=3,dy=128,mo=class extends xt{#e;#t;#n;#r;#o=0;#s=!1;constructor(e){let{services:t,resources:r,options:o}=e,s=[`${o.permits} permits of ${r[0]}`],i=o.waitMs>0?xe.findOpen(t.localQueue,s)?.state:void 0,a=i instanceof mn?i:new mn(e);super(e,{queue:o.waitMs>0?_c(e,a):void 0}),this.localQueueNames=s,this.#e=a}awaitTurn(){let e=r=>r&&this.#t?.grant===void 0,t=super.awaitTurn();return typeof t=="boolean"?e(t):t.then(e)}createRound(e,t){return super.createRound(e,{hasAlternatives:this.member!==void 0,...t})}onRefused(e){this.#r=e}async awaitRetry(){let e=this.#r;if(this.#r=void 0,this.#t?.grant!==void 0)return!0;if(this.isOutOfTime)return!1;let t=e!==void 0&&(await this.#a(e)||await this.#u(e));return this.caller.cancellation.throwIfCancelled(),t||super.awaitRetry()}takeHandedOverLock(){return this.#t?.claim()??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,o=this.#t;if(r===void 0||o===void 0||r.isLeader||(await this.waitInProcess(()=>r.isLeader||o.grant!==e,r,o.holdBack(e)),t.cancellation.throwIfCancelled(),o.grant===e&&o.claim()===e))return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(this.findBlocker())}onFinished(e){super.onFinished(e),this.member?.group.leader===void 0&&this.#e.close()}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=xe.findOpen(e,this.localQueueNames),s=(r?.state===t?r:new xe(e,this.localQueueNames,t)).join(i=>(this.#n=void 0,t.areShort&&!i?!1:this.#c()||this.#m()||i&&!t.isScanning));return this.#t=new uo(s,this.caller.options,t.heldBack),s.onWake(this.waiter.wakeFlag.set),s}claimOf(e){this.#n??=this.#e.guess();let t=this.#i?.offeredSlot??this.#n;return{resources:[this.#e.keysOf(t)],value:xn(e),slot:t}}cleanUp(e){if(this.#t?.release(),this.member===void 0)return;let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#s&&!this.#e.hasFree&&r.waitingCount>0&&this.#h())}get#i(){let{queueEntry:e}=this.waiter;return e instanceof un?e:void 0}async#a(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#h(),!1):(t.areShort=!0,de(e,this.context.quorum)>0||!await(r?this.#l():this.#d())?(this.#o=0,this.#s=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#l(){if(this.#o++<Cc){let e=this.#y();if(this.#c())return!0;let t=new Promise(r=>this.waiter.wakeFlag.onWake(r));if(await this.#f(Promise.race([e,t])),this.#c())return!0;await this.#f(e)}return this.#c()||this.#o<=dy&&this.#m()}async#d(){return this.#o++>=Cc?!1:(await this.#f(this.#y()),this.#m())}async#u(e){let t=G(this.context.quorum,e.filter(({kind:o})=>o==="held").length);if(this.isFollower||!t||this.caller.remainingWaitMs()<=0)return!1;let r=await this.waiter.subscribeToReleases(e);return await this.#i?.listenToOlderHolders()||r}#f(e){return this.caller.sleep(Number.POSITIVE_INFINITY,le(e))}#c(){return this.#p(this.#t?.takeFromYounger())}#m(){return this.#p(this.#e.takeFree())}#p(e){return this.#n=e??this.#n,e!==void 0}#h(){this.#e.areShort||this.#y()}#y(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};function at({settings:n,cancellations:e,hasCluster:t},r,o){e.throwIfClosed();let s=Kr(r),i=Ct(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let l=s[0]??"",d=a>0?[_e(n.prefix,l,0)]:s.length===1?[Q(n.prefix,l)]:s.map(c=>Q(n.prefix,c));return t&&cy(d),i.signal?.throwIfAborted(),{resources:s,keys:d,options:i}}function Mc({options:n,keys:e}){return!n.isShared&&n.permits===0&&!n.isFair&&e.length===1}function xc(n,{keys:e,options:t,retryPolicy:r,transferTicket:o},s){let i=t.waitMs>0;if(o!==void 0)return new no(n,o);if(r!==void 0)return new co(n,r,s);if(t.permits>0)return new mo(n);if(t.isShared)return new ao(n);if(t.isFair)return new ro(n);if(e.length>1&&i)return new oo(n);let a=i&&!n.context.settings.waitForDisk;return new Z(n,{queue:a?lo(n):void 0,turn:s})}function cy(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>ge(o)!==ge(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var uy=.5,my=6500,fy=.25,hy=5,py=1e3,yy=16;function ni(n,e){let t,r,o=!1,s=l=>{!o&&n.isHeld&&n.mayExtend&&(r=e.setTimer(()=>{i()},l))},i=async()=>{t??=new AbortController;try{await n.extend({signal:t.signal})}catch(l){if(l instanceof N)return}s(Tc(n.remainingMs))},a=e.monotonicMs()+Tc(n.remainingMs);return n.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function Tc(n){let e=Math.max(n*uy,hy),t=n-my;return t>=n*fy?Math.min(e,t):e}function Oc(n,e,t){let{held:r}=n;return new Promise((o,s)=>{let i,a=!1,l=()=>{a=!0,s(r.lossError)},d=r.onEnd(()=>{r.isTransferred||(i=e.setTimer(l,py,{keepsAlive:!0}))}),c=()=>{d(),i?.cancel()},u=f=>{try{r.isTransferred||n.ensureValid(),o(f)}catch(p){s(p)}c()},m=f=>{a&&r.lossError!==void 0?r.lossError.cause??=f:r.signal.aborted&&!r.isTransferred&&gy(f,r.signal.reason),s(f),c()};t(n).then(u,m)})}function Tt(n){return e=>Ne.run(e.held,()=>n(e))}function gy(n,e){let t=n;for(let r=0;r<yy&&g(t);r++){if(t===e)return;if(t.cause!==void 0){t=t.cause;continue}Reflect.set(t,"cause",e);return}}async function fo(n,e,t={}){let[r]=await an(n.context,ri(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function Ac(n,e,t){let r=await fo(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let{context:o}=n,{resource:s}=ri(n,e,{}),i=wl(o.settings.prefix,s,Dr),a=Ml(i),l=await We(o,{resource:s,action:"inspect",request:a,parse:Sl}),d=[...i.keys()].filter(m=>l.some(f=>f[m]!==0)),u=(await Promise.all(d.map(m=>fo(n,e,{slot:m})))).flatMap((m,f)=>m===void 0?[]:{...m,slot:d[f]});return u[0]&&{...u[0],holders:u}}async function Lc(n,e,t){let{context:r}=n,o=X("token",t.token,0,Bl),s=ri(n,e,t),i=(await an(r,s)).filter(l=>l.token===o);if(i.some(({readers:l})=>l>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:l,value:d})=>{n.findHeld(d)?.markLost();let c=Math.ceil(Math.min(l,j))+r.restartPolicy.graceMs;return We(r,{resource:e,action:"release",request:A({resources:[s],value:d},"waiters",0,c),parse:Ce})});return(await Promise.all(a)).flat().includes(1)}function ri({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=Kr(e),{prefix:o}=n.settings;return t===void 0?Q(o,r):_e(o,r,X("slot",t,0,Dr-1))}var Pc=1e4,ky=1e3,by=1e4,ho=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=Ic,...a}=o,l={...a,waitMs:Pc,signal:this.#n.signal};at(e.context,t,l),this.#e=e,this.#t=t;let d=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",d,{once:!0}),this.#r=this.#s(r,l,i).finally(()=>s?.removeEventListener("abort",d))}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return fo(this.#e,this.#t)}async resign(){let e=this.#o;this.#n.abort(),e?.held.askHolderToStop("is about to be released: resign() was called"),!(e!==void 0&&Ne.enclosingLocks().includes(e.held))&&(await M(this.#e.context.settings.world,by,void 0,le(this.#r)),await e?.release())}async[Symbol.asyncDispose](){await this.resign()}async#s(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,l=await this.#e.campaign(this.#t,t,c=>a=this.#i(c,e)).then(()=>{},c=>i.isCancelled||wy(c)?void 0:{error:c}),d=await a??l;if(this.#o=void 0,d!==void 0){try{r(d.error)}catch(c){Ic(c)}D(this.#e.context)?await M(kc(s.world),Pc,i):await M(s.world,ky,i)}}}async#i(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await Tt(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&Ry(o)?void 0:{error:o}}}}};function wy(n){return n instanceof N||n instanceof E&&n.isContention}function Ry(n){return n instanceof N||n?.name==="AbortError"}function Ic(n){process.emitWarning(`leader election: ${n instanceof Error?n.message:String(n)}`,{type:"TidelockWarning",code:"TIDELOCK_ELECTION"})}var vy=6e4;async function Vc(n,e,{periodMs:t,waitMs:r,...o},s){let{settings:i,cancellations:a,quorum:l}=n.context;X("periodMs",t,oe,j),Ct(i,{...o,waitMs:r??0});let d=i.world.monotonicMs(),c=r??0,u=!1,m=async f=>(u=!0,await Sy(n.context,e,t)?(f.ensureValid(),f.signal.throwIfAborted(),{ran:!0,value:await s(f)}):{ran:!1});for(let f=1;;f++)try{let p=await n.tryUsing(e,o,m);return p.ran?p.value:p}catch(p){if(u||!(p instanceof E)||D(n.context))throw p;r===void 0&&it(p.verdicts,l)>0&&(c=Math.max(t,vy));let k=d+c-i.world.monotonicMs();if(k<=0)throw p;let y=Jr(i.retry,f,()=>i.world.random());await M(i.world,Math.min(y,k),a.forSignal(o.signal))}}async function Sy(n,e,t){let{lock:r}=Q(`${n.settings.prefix}due:`,e),o=await We(n,{resource:e,action:"read the schedule of",request:Ls(r,t),parse:(s,i)=>{let[a,l]=qc(s);return a==="due"||a==="early"?{instance:i,nextDue:l}:void 0},isEnough:s=>s.some(Nc)});return o.some(Nc)?!1:(await We(n,{resource:e,action:"advance the schedule of",request:s=>{let i=o.find(a=>a.instance===s)?.nextDue;return i===void 0?void 0:Ls(r,t,i)},parse:s=>qc(s)[0]==="stored"||void 0}),!0)}function Nc({nextDue:n}){return n===void 0}function qc(n){return Array.isArray(n)?n.map(v):[]}var Ey=.3333333333333333;function hn(n,e,{ownerName:t,aliases:r={}}){if(n!==void 0){if(typeof n!="object"||n===null||Array.isArray(n))throw new TypeError(`${t} takes an object of options, not ${_y(n)}`);for(let o of Object.keys(n))if(!e.includes(o)&&n[o]!==void 0)throw new TypeError(`${t} has no option '${o}': ${Cy(o,e,r)}`)}}function _y(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}function Cy(n,e,t){let o=Object.hasOwn(t,n)?n:My(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function My(n,e){let t=Fc(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=xy(t,Fc(s));i>=o||(o=i,r=s)}return r}function Fc(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function xy(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*Ey);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=Ty(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function Ty(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,l=Math.min(fn(r,i)+1,fn(s,i-1)+1,fn(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(l=Math.min(l,fn(t,i-2)+1)),s.push(l)}t=r,r=s}return fn(r,e.length)}function fn(n,e){return n[e]}var Oy={ttlMs:!0,minValidityMs:!0,signal:!0},Dc={ttlMs:!0,minValidityMs:!0,waitMs:!0,retry:!0,renew:!0,label:!0,maxHoldMs:!0},Bc={...Dc,signal:!0,shared:!0,permits:!0,reentrant:!0,fair:!0},Ay={...Dc,tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0},Ly={baseMs:!0,capMs:!0},Py={dataLoss:!0,amnesia:!0},Kc={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",automaticExtensionThreshold:"using() renews the lock automatically by the time half of its remaining time has passed"};function Uc(n){let e=po(n,Ay,"Redlock");return hn(e?.tolerate,Object.keys(Py),{ownerName:"tolerate"}),e}function pn(n={},e){return typeof n!="number"?po(n,Bc,"a lock"):{...po(e??{},Bc,"a lock"),ttlMs:n}}function Ot(n,e,t){return hn(n,e,{ownerName:t,aliases:{...Kc,period:"periodMs",interval:"periodMs"}}),n}function oi(n={}){return typeof n=="number"?{ttlMs:n}:po(n,Oy,"an extension")}function po(n,e,t){if(typeof n=="object"&&n!==null){let o=!0;for(let s in n)o&&=Object.hasOwn(e,s);if(o&&!("retry"in n))return n}hn(n,Object.keys(e),{ownerName:t,aliases:Kc});let{retry:r}=Object(n);return typeof r!="function"&&hn(r,Object.keys(Ly),{ownerName:"retry"}),n}import{AsyncLocalStorage as Iy}from"node:async_hooks";var Ny=256,yn=class{#e;#t=new Iy;#n=new Map;#r={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0};#o=!1;constructor(e){this.#e=e}get quorum(){return this.#e().quorum}get instances(){return this.#e().instances}get counters(){let e={...this.#r};for(let{counters:t}of this.#n.keys())Gc(e,t);return e}run(e){let t=this.#t.getStore();if(t!==void 0)return e(t);this.#s();let r=this.#e();this.#o&&r.close();let o=this.#t.run(r,e,r);return this.#n.set(r,!0),o instanceof Promise?o.finally(()=>this.#n.has(r)&&this.#n.set(r,!1)):o}async close(...e){this.#o=!0,this.#s(),await Promise.all([...this.#n.keys()].map(t=>t.close(...e)))}#s(){for(let[e,t]of this.#n){let{counters:r}=e;(t||r.held>0)&&this.#n.size<Ny||(this.#n.delete(e),Gc(this.#r,{...r,held:0}))}}};function Gc(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var qy=3;async function Wc(n,e,t){let r;try{for(let o=t;r===void 0;o=void 0){let s=o!==void 0||e.awaitTurn(),i=s===!0||await s?await Vy(n,e,o):void 0;if(i===void 0){let a=await e.awaitRetry();if(i=e.takeHandedOverLock(),i===void 0&&!a)throw n.createError(await e.findBlocker())}r=i&&e.accept?await e.accept(i):i}return r}catch(o){throw n.reportRefusal(o),o}finally{e.onFinished(r)}}async function Vy(n,e,t){let{services:r,options:o,cancellation:s}=n;for(let[i,a]=[t,0];;i=void 0){if(i??=await Fy(n,e),n.recordRound(i),i.isWon)return i;s.throwIfCancelled();let d=i.round.hasExceededBudget&&n.attempts===1&&o.waitMs===0?await By(n,i):await r.recovery.recover(i.verdicts,i.claim.resources[0].lock);if(s.throwIfCancelled(),!(d&&a++<qy)){e.onRefused?.(i.verdicts);return}}}async function Fy(n,e){let{context:t,services:r,cancellation:o,resources:s}=n,{minValidityMs:i,label:a,awaitsSlowReplies:l}=n.options;o.throwIfCancelled();let d=P(t.settings,l?void 0:n.remainingWaitMs()),c=e.createRound(r.values.next(a),{minValidityMs:i,cancellation:o,maxReplyWaitMs:d}),u=()=>({outcome:c.round.phase,attempt:n.attempts+1,token:c.token}),m=t.reporter.span({operation:"round",resources:s,describe:u},()=>c.run());return e.afterRequest?.(),await m,c}async function By(n,{pendingReleases:e}){let t=Math.min(P(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}var At=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=br(this.#t,$(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-ne(this.#t.since,$(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=$(this.#e);return br(e.lease,t)>br(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var yo=class{deadline;token;#e;constructor({settings:e,quorum:t},r){this.deadline=new At(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#t({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=i=>te(i,"lost")?o:void 0;return{...ke(r,e),fallback:s}}confirmation(){let{keyTtlMs:e,remainingMs:t}=this.deadline;return t>0?this.#t({ttlMs:e,token:this.token,action:"assert"}):void 0}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;return r>0?xl(e,t,this.token):void 0}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?Nl(t,r.ttlMs):A(t,"waiters",r.ttlMs)}#t(e){let t=r=>{if(!te(r,"contested")||this.deadline.remainingMs===0)return;let[,o="",s]=r,i=s==="failback"||s==="replaced";return o!==e.insistsOn&&(!this.#e||i)?this.#t({...e,insistsOn:o}):void 0};return{...Ol(this.deadline.claim,e),fallback:t}}};async function Hc({reporter:n},{resources:e,value:t,token:r,winningRound:o},{at:s,hadEnded:i,run:a}){let l=({wasHeld:u})=>({was_held:u,token:r}),d=await n.span({operation:"release",resources:e,describe:l},a),c=ne(o.lease.since,s);return n.releases.report(()=>({kind:"release",resources:e,value:t,token:r,hadEnded:i,heldMs:c,...d})),d}function go({reporter:n,settings:e},t,{runner:r,outcome:o}){let{resources:s,value:i,token:a}=t;n.extensions.report(()=>({kind:"extension",resources:s,value:i,token:a,outcome:o,validityMs:t.remainingMs,tookMs:ne(r.lease.since,$(e.world)),verdicts:r.verdicts}))}function Qc({reporter:n},e,{reason:t,lostAt:r,verdicts:o}){if(t==="released")return;let{resources:s,value:i,token:a,winningRound:l}=e,d=ne(l.lease.since,r);n.losses.report(()=>({kind:"loss",resources:s,value:i,token:a,reason:t,heldMs:d,verdicts:o}))}var gn=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new N({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function kn(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var Dy=2e3,Ky=4,Uy=8,ko=class{#e;#t;#n;#r;#o;#s;#i;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}copyToInstances(e){let t=e.length>0?this.#n.holder.copy():void 0;if(t!==void 0)for(let r of e)this.#e.batchers[r]?.send(t,o=>{let s=be(o);Rr(s)&&this.#e.batchers[r]?.markSuspected(),s.kind==="granted"&&this.#n.onStoredAtInstance(r)})}schedulePoll(){let{settings:e,restartPolicy:t}=this.#e;if(this.#o!==void 0||!this.#l())return;let r=Math.min(Dy,t.graceMs/Ky);this.#o=e.world.setTimer(()=>this.#d(),r)}startPolling(){let e=this.#s;this.#c(),this.#t.addPoller(e),this.#f()}confirm(e){return this.#l()&&this.#a(Number.POSITIVE_INFINITY,e)}verify(){this.#e.safeguards.reasserts&&this.#a(Uy)}#a(e,t){let{batchers:r,quorum:o}=this.#e,s=this.#n.holder.confirmation();if(s===void 0)return!1;let i=r.map(({instance:l})=>({instance:l.name,kind:"unanswered"})),a=this.#r??=r.map(()=>0);return r.forEach((l,d)=>{a[d]>=e||(a[d]++,l.send(s,c=>{let u=wr(c);a[d]=0,i[d]={instance:l.instance.name,...u},this.#s&&this.#t.onAnswer(this.#s,d,u.kind==="down"?void 0:Dl(c)),u.kind==="granted"&&this.#n.onStoredAtInstance(d),i.filter(({kind:m})=>m==="lost").length>=o.votes&&this.#n.markLost(i),t?.(d)}))}),!0}stop(){let e=this.#s;this.#o?.cancel(),this.#i!==void 0?this.#c():e!==void 0&&this.#t.removePoller(e),this.#s=void 0}#l(){let{safeguards:e,restartPolicy:t}=this.#e,{isHeld:r,isWatched:o}=this.#n;return r&&e.reasserts&&(o||t.mode!=="nothing")}#d(){this.#o=void 0,this.#n.isHeld&&(this.#s!==void 0&&this.#i===void 0?this.#f():this.#u())}#u(){let{holder:e,isWatched:t,askedAtMs:r}=this.#n,o=this.#s??=this.#t.watchOf(e.deadline.claim);if(t||this.#t.needsPoller(o)){this.startPolling();return}this.#i??=o.resting.add(this),o.graceFoundAtMs>=r&&this.confirm()}#f(){this.schedulePoll(),this.#l()&&this.verify()}#c(){this.#i!==void 0&&this.#s?.resting.remove(this.#i),this.#i=void 0}};function bo(n,e){return new Promise(t=>new si(n,e,t).send())}var si=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length,this.dueAtMs=t.nowMs+I(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#l(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let e=this.#t.nowMs+Math.min(this.#a(),this.#t.ttlMs);this.dueAtMs>=e||this.#e.sharedTimer.isClosing?this.#d():(this.dueAtMs=e,this.#e.sharedTimer.add(this))}#a(){let{settings:e,safeguards:t}=this.#e,{askedInstances:r,isLockValid:o}=this.#t,s=r.filter(i=>this.#r[i]===void 0&&Ur(this.#e,i));return!o||s.length<this.#o?0:P(e,t.failsFast?0:void 0)}#l(e,t){this.#i||(this.#r[t]=e,this.#s--,Ce(e)===this.#t.request.expectedAnswer&&this.#o--,(this.#o===0||this.#s<this.#o)&&this.#d())}#d(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,request:o,lock:s}=this.#t;this.#i=!0,t.delete(this);let i=[],a=0;for(let l=0;l<e.length;l++){let{name:d}=e[l].instance,c=this.#r[l];a=Math.max(a,pc(c)),c!==void 0?i.push(hc(d,c,o.expectedAnswer??1)):i.push({instance:d,kind:r.includes(l)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};import{createHash as Gy}from"node:crypto";var $c="tidelock1",Wy=8;function Yc(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${$c}.${e}.${Xc(e)}`}function jc(n,e){let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==$c)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===Xc(r)&&s.length===0?Hy(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function Hy(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function Xc(n){return Gy("sha1").update(n).digest("hex").slice(0,Wy)}var Qy=1e3,$y=6e4,Yy=10,jy=50,Xy=3,wo=class{resources;value;token;params;winningRound;claim;holder;dueAtMs;timerLink;ownerLink;#e;isTransferred=!1;#t;#n;#r;#o;#s;#i;#a;#l=!1;#d;#u;#f=!1;#c;constructor(e,t,r){this.#e=e,this.winningRound=t,this.#t=t,this.holder=new yo(e,t.ballot),this.#o=this.holder.deadline,this.params=r,this.claim=t.claim,this.resources=r.resources,this.value=t.claim.value,this.token=t.token;let{since:o,ttlMs:s,driftMs:i}=t.lease;this.dueAtMs=o.monotonicMs+Math.min(t.tookMs+Yy,s-i),e.sharedTimer.add(this),r.turn.setHolder(this)}get signal(){return this.#g(),this.#i===void 0&&(this.#i=kn(this.#s,()=>this.#g()),this.#s===void 0&&this.#w(),this.#n?.schedulePoll()),this.#i.signal}get remainingMs(){let e=this.#o.remainingMs;return e===0&&this.#s===void 0&&this.#k(this.#f?"released":"expired"),e}get isHeld(){return this.remainingMs>0}get isWatched(){return this.#r!==void 0&&this.#e.restartPolicy.mode!=="nothing"||this.#i!==void 0}get askedAtMs(){return this.winningRound.lease.since.monotonicMs}get maintainer(){return this.#n??=new ko(this.#e,this.params.owner.watcher,this),this.#n}get nowMs(){return this.#e.settings.world.nowMs()}get expiresAtMs(){return this.#o.expiresAtMs}get world(){return this.#e.settings.world}get isReleased(){return this.#c!==void 0}get slot(){return this.claim.slot}get verdicts(){return this.#t.verdicts}hasLessTimeThanNewLock(e){return this.remainingMs<e-on(this.#e,e)}ensureValid(){if(this.#g(),this.#s!==void 0)throw this.#s.loss}get mayExtend(){let{since:e,ttlMs:t}=this.#o.lease;return ne(this.winningRound.lease.since,e)+t+oe<this.params.maxHoldMs}get lossError(){return this.#s?.loss}onEnd(e){return this.#r??=new Set,this.#r.add(e),()=>this.#r?.delete(e)}callBefore(e,t){this.timerLink!==void 0&&this.#d===void 0&&this.dueAtMs<e?this.#d=t:t()}askHolderToStop(e){let t=$(this.#e.settings.world);this.#i??=kn(this.#s,()=>this.#g()),this.#i.abort(new gn(this.resources,{reason:"released",verdicts:[],lostAt:t,detail:e}).loss)}async transfer(e){if(this.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");await this.extend(e),this.ensureValid(),this.isTransferred=!0,this.#c=Promise.resolve({wasHeld:!1,verdicts:[]}),this.#k("released",[],void 0,"was transferred"),this.reportReleasePublished(0);let{resources:t,value:r,token:o,slot:s}=this,{ttlMs:i}=this.winningRound.lease;return Yc({prefix:this.#e.settings.prefix,resources:t,value:r,token:o,ttlMs:i,slot:s})}describeHolder(){return ut(this.value,this.#o.remainingMs)}verify(){let e=this.world.monotonicMs();!this.isHeld||e-(this.#u??this.askedAtMs)<jy||(this.#u=e,this.#R(),this.maintainer.verify())}markLost(e=[]){this.#k("lost",e)}async extend(e){return this.ensureValid(),this.extendWithCheckedTtl(Ks(this.#e.settings,e.ttlMs??this.#o.lease.ttlMs),e)}async extendWithCheckedTtl(e,t={}){this.ensureValid();let{settings:r,renewalCancellations:o}=this.#e,s=Us(r,e,t.minValidityMs);if(!this.mayExtend)return this.remainingMs;let i=ne(this.winningRound.lease.since,$(r.world)),a=Math.min(e,Math.floor(this.params.maxHoldMs-i)),l=o.forSignal(t.signal===void 0?void 0:Gs(t.signal));l.throwIfCancelled(),this.#R();for(let d=1;;d++){let c=this.#m(a,{minValidityMs:s,cancellation:l});await this.#p(c);let{round:u}=c;if(this.#o.extend(c.ballot))return this.#t=c,this.#w(),this.maintainer.copyToInstances(Qr(u)),this.maintainer.schedulePoll(),go(this.#e,this,{runner:c,outcome:"extended"}),this.remainingMs;this.ensureValid(),l.throwIfCancelled();let m=this.#y(c,u.hasExceededBudget),f=c.verdicts.some(({kind:p})=>p==="lost");if(this.#s!==void 0||!f||d===Xy)throw m;this.maintainer.copyToInstances(Qr(u))}}#m(e,t){return new z(this.#e,{...t,request:this.holder.extension(e,this.#e.hasCluster),maxReplyWaitMs:Math.min(P(this.#e.settings),this.#o.remainingMs),instancesToAsk:this.#e.allInstances,onGrant:r=>this.onStoredAtInstance(r)})}#p(e){let t=()=>({outcome:e.isWon?"extended":"refused",token:this.token}),r={operation:"extend",resources:this.resources,describe:t};return this.#e.reporter.span(r,()=>e.run())}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}release(){if(this.#c===void 0){let e=$(this.#e.settings.world);this.#f=!0;let{releases:t}=this.#e.reporter;if(t.hasListeners){let r=()=>this.#h(e);this.#c=Hc(this.#e,this,{at:e,hadEnded:this.#s!==void 0,run:r})}else t.count++,this.#c=this.#h(e);this.#k("released",[],e)}return this.#c}#h({monotonicMs:e}){let{winningRound:t}=this,{ttlMs:r}=this.#o.lease,o=this.#n!==void 0;return bo(this.#e,{request:this.holder.release(this.params.wasUncontended&&!this.#l),ttlMs:r,askedInstances:o?this.#e.allInstances:t.askedInstances,nowMs:e,isLockValid:this.#s===void 0,pendingReleases:o||t.mayGrantLate?t.pendingReleases:void 0,lock:this})}#y(e,t){let{verdicts:r}=e;if(r.filter(({kind:s})=>s==="lost").length>=ve(this.#e.quorum)){let s=this.#k("lost",r).loss;return go(this.#e,this,{runner:e,outcome:"lost"}),s}return go(this.#e,this,{runner:e,outcome:t?"too-late":"refused"}),new E({resources:this.resources,reason:t?"too-late":"refused",verdicts:r,quorum:this.#e.quorum.votes,attempts:1,action:"extend"})}onStoredAtInstance(e){this.#c!==void 0&&!this.isTransferred&&this.winningRound.pendingReleases.releaseLateGrant(e)}onDue(){this.#d?.(),this.#R(),this.#a===void 0&&this.#b(),this.maintainer.schedulePoll()}#w(){this.#a?.cancel();let t=this.#i!==void 0||this.#r!==void 0?Qy:$y,r=Math.min(this.#o.remainingMs,t);this.#a=this.#e.settings.world.setTimer(()=>this.#b(),r)}#b(){this.#g()||this.#w()}#R(){if(this.#l)return;this.#l=!0;let e=this.#e.batchers.length===1;this.maintainer.copyToInstances(e?[]:Qr(this.winningRound.round))}#g(){return this.remainingMs===0}#k(e,t=[],r=$(this.#e.settings.world),o=e==="expired"&&!this.mayExtend?"has reached its maxHoldMs":void 0){if(this.#s!==void 0)return this.#s;let s=new gn(this.resources,{reason:e,verdicts:t,lostAt:r,detail:o});if(this.#s=s,this.#o.expire(),this.#n?.stop(),this.#a?.cancel(),this.#e.sharedTimer.delete(this),this.isTransferred||this.winningRound.onLockEnded(),this.#i?.abort(s.loss),this.#r!==void 0)for(let i of this.#r)i();return this.params.owner.onEnd(this,e),Qc(this.#e,this,s),s}};var Ro=class{#e;#t=new Map;#n=[];#r=0;constructor(e){this.#e=e}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#t.get(r)??{key:r,pollerCount:0,isReplacingPoller:!1,resting:new Y,graceEnds:[],graceFoundAtMs:Number.NEGATIVE_INFINITY};return this.#t.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#r<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#r++}removePoller(e){if(e.pollerCount--,this.#r--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling();e.isReplacingPoller=!1,e.pollerCount===0&&this.#t.delete(e.key)}}onAnswer(e,t,r){r===""||r===e.graceEnds[t]||(e.graceEnds[t]=r,r!==void 0&&(e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#o(t).add(e.resting.toArray())))}onReconnect(e,t){this.#n[e]?.abandon(),this.#n[e]=void 0,this.#o(e).add(t)}#o(e){return this.#n[e]??=new ii(e,this.#e.safeguards.limits.confirmations),this.#n[e]}},ii=class{#e;#t;#n=new Set;#r=0;#o=e=>{e===this.#e&&--this.#r<=this.#t/2&&this.#s()};constructor(e,t){this.#t=t,this.#e=e}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}#s(){for(let e of this.#n){if(this.#r>=this.#t)return;this.#n.delete(e),e.confirm(this.#o)&&this.#r++}}};var vo=class{#e=new WeakMap;add(e,t){this.#e.set(e,t)}find(e){for(let t of Ne.enclosingLocks()){let r=this.#e.get(t);if(r?.permits!==e.permits||!t.isHeld)continue;let o=e.resources.filter(s=>r.resources.includes(s));if(o.length!==0){if(o.length<e.resources.length)throw new RangeError(zy(o,e));if(r.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${o.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);return t}}}};function zy(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}var bn=class{resources;value;token;#e;#t;#n;constructor(e,{isNested:t=!1}={}){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t}get slot(){return this.#e.slot}get signal(){return this.#e.signal}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.remainingMs:0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#r();this.#e.ensureValid()}async extend(e={}){let t=oi(e);return this.ensureValid(),this.#e.extend(t)}release(){return this.#t?(this.#n??={wasHeld:this.#e.isHeld,verdicts:[]},Promise.resolve(this.#n)):this.#e.release()}async transfer(e={}){if(this.#t)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");return this.#e.transfer(oi(e))}async[Symbol.asyncDispose](){await this.release()}#r(){return new N({resources:this.resources,reason:"released",atMs:this.#e.nowMs})}};function ai(n){return n+99*Math.max(0,n-17e11)}function zc(n,e){if(n.every(lt))return Zy(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[Jy(n,o,r.marker)??eg(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=tg(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,ai(i)),untilMs:i}]})}function lt(n){return n.kind==="amnesiac"}function Zy(n,e){if(!li(n,e))return[];let t=n.map(({marker:o})=>o),r=ai(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function li(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&lt(o)&&o.marker===t})}function Jy(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function eg(n,e){return{instance:n,step:"quarantine",durationMs:e}}function tg(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=ve(e.quorum)||t("voting")+t("unrecovered")>=e.quorum.votes?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function Zc(n){switch(n.step){case"bootstrap":return[n.step,String(n.initialCounter),n.markers.join(" ")];case"quarantine":return[n.step,"0",String(n.durationMs)];case"recover":return[n.step,String(n.initialCounter),String(n.untilMs)]}}function di(n){if(g(n))return{kind:"silent",error:n.message};if(!Array.isArray(n))return{kind:"silent"};let[e,t]=[B(n[1]),B(n[2])];switch(v(n[0])){case"voting":return Number.isFinite(e)?{kind:"voting",high:e,bootstrapMarkers:n.slice(2).map(r=>v(r)??"")}:{kind:"silent"};case"amnesiac":return Number.isFinite(e)?{kind:"amnesiac",nowMs:e,marker:v(n[2])??""}:{kind:"silent"};case"quarantined":return{kind:"quarantined",remainingMs:e,high:t};case"unrecovered":return Number.isFinite(e+t)?{kind:"unrecovered",untilMs:e,high:t}:{kind:"silent"};default:return{kind:"silent"}}}var Jc=250,eu=9,So=class{#e;#t=new Map;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(ng))return tu;let s=this.#r(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?tu:(s.runningRecovery=this.#o(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#r(e),s=`no answer within ${P(r,0)} ms`,i=o.some(lt)&&o.every(l=>lt(l)||l.kind==="silent"),a=o.flatMap((l,d)=>{if(l.kind!=="silent")return[];let{instance:c}=t[d];return[`${c.name}: ${c.connectionError?.()?.message??l.error??s}`]});return i?a:[]}rejoinAfter(e,t){let{settings:r,batchers:o,cancellations:s}=this.#e;if(o.length===1||s.isClosed)return;let i=this.#r(e),a=async()=>{i.graceEndTimer=void 0;let l=await this.#s(i,e);this.#n(e,l),await this.recover(l,e)};i.graceEndTimer??=r.world.setTimer(()=>{a()},t+Jc*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:l})=>l))return;let i=s.restartRecordKeyFor(""),a=[o.world.randomName(eu)];s.send({script:"inspect",keys:[],args:a,firstKey:i},l=>{let d=di(l);lt(d)&&this.recover([d],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}#n(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.rejoinAfter(e,Math.min(...r))}#r(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#o(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,l=await this.#s(e,r);l.every(lt)&&!li(l,a)&&(a=l,l=await this.#s(e,r));let d=zc(l,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:f=>{let p=t[f];return p?.kind==="unrecovered"?p.untilMs:void 0}});await Promise.all(d.map(f=>this.#i(f.instance,r,"admit",Zc(f)))),d.some(({step:f})=>f==="quarantine")&&this.rejoinAfter(r,s.graceMs);let u=l.some(({kind:f},p)=>f==="voting"&&a[p]?.kind==="amnesiac")||d.some(({step:f})=>f!=="quarantine"),m=Jc*(.5+i.world.random());return e.nextReadAtMs=u?0:i.world.monotonicMs()+m,u}async#s(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(eu),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},l=r.map(async(c,u)=>{let m=di(await this.#i(u,t,"inspect",[`${s}.${u}`]));i[u]=m,m.kind==="voting"&&a()}),d;return await new Promise(c=>{let u=I(o,o.maxTtlMs);a=()=>{d??=o.world.setTimer(()=>c(void 0),u,{keepsAlive:!0})},Promise.all(l).then(c)}),a=()=>{},d?.cancel(),e.lastStates=i.map((c,u)=>{let m=e.lastStates[u];return c.kind==="silent"&&m!==void 0&&m.kind!=="silent"?m:c}),[...i]}#i(e,t,r,o){let{batchers:s,settings:i}=this.#e,a=s[e],l={script:r,keys:[],args:o,firstKey:a.restartRecordKeyFor(t)};return new Promise(d=>{let u=a.instance.connectionError?.()!==void 0?I(i,i.maxTtlMs):P(i,0),m=i.world.setTimer(()=>d(void 0),u,{keepsAlive:!0});a.send(l,f=>{m.cancel(),d(f)})})}};function ng({kind:n}){return n==="amnesiac"||n==="unrecovered"}var tu=Promise.resolve(!1);var rg=3,og=10,nu=3e4,Eo=class{services;context;resources;keys;options;cancellation;attempts=0;splitVoteCount=0;unavailableReason="queued";#e;#t;#n;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal),this.#e=t.isCampaign??!1,this.#t=r??this.#r()}get waitedMs(){return this.#r()-this.#t}get verdicts(){return this.unavailableReason==="behind"?[]:this.#n?.verdicts??[]}get mustRepeatSplitVote(){return this.options.waitMs===0&&this.splitVoteCount>0&&this.splitVoteCount<=rg}remainingWaitMs(){if(D(this.context))return 0;let{waitMs:e,waitsOutGrace:t}=this.options,r=t?this.services.graceEndsAtMs-this.#t:0;return this.#t+Math.min(Math.max(r,0),nu+e)+e-this.#r()}async sleep(e,t){await M(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;return Jr(this.options.retry,this.splitVoteCount||this.attempts,()=>e.random())}async pause({waker:e,expiriesMs:t,maxMs:r=U,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=de(this.verdicts,i),l=t??(a>0?[a]:void 0),d=l===void 0?(this.splitVoteCount===0?o:void 0)??this.backoffMs():Math.min(...l,r)+s.world.random()*og;await this.sleep(Math.min(d,this.remainingWaitMs()),e),a>0&&await this.services.outage.untilGracePoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(){await this.services.outage.untilReconnected(this),this.cancellation.throwIfCancelled()}recordRound(e){let t=e.isWon?[]:e.verdicts;if(this.#n=e,this.services.outage.recordAttempt(t),e.reportRound(this.resources,++this.attempts),e.isWon)return;let r=s=>t.some(i=>i.kind===s);this.unavailableReason=e.round.hasExceededBudget&&!r("held")?"too-late":"refused",this.splitVoteCount=r("granted")&&(r("held")||r("lost"))?this.splitVoteCount+1:0;let o=de(t,this.context.quorum);o>0&&o<=nu&&(this.services.graceEndsAtMs=this.#r()+o)}forgetRound(){this.#n=void 0,this.unavailableReason="queued"}describeHolder(){return this.#n?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#n?.isWon))return Tn({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:e}createError(e){let{context:t,resources:r,attempts:o}=this,s=D(t),i=e?.describeOutage?.(),a=i??this.#n?.verdicts??[],l={reason:s||i!==void 0?"refused":this.unavailableReason,verdicts:s?Gr(t,a):a,quorum:t.quorum.votes},d=!Tn(l)&&{advice:Ec(l.verdicts,t.quorum),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)},c=e?.describeHolder()??this.describeHolder();return new E({...l,resources:r,attempts:o,holder:c,...d})}reportRefusal(e){this.#e&&e instanceof E&&e.isContention||this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,reason:e instanceof E?e.reason:"aborted",attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof E?e.verdicts:this.#n?.verdicts??[]}))}#r(){return this.context.settings.world.monotonicMs()}};var sg=100,_o=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;constructor(e){this.#e=e}async untilReconnected(e){let{cancellation:t}=e;for(;Ge(this.#e)&&e.remainingWaitMs()>0&&!t.isCancelled;){for(let r of this.#e.batchers)r.probeWhileReconnecting();await this.#o(Math.min(e.remainingWaitMs(),U),t)}}async untilGracePoll(e){let{cancellation:t}=e;for(;e.remainingWaitMs()>0&&!t.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=sg){this.#r=r;return}await this.#o(Math.min(e.remainingWaitMs(),this.#n-r,U),t)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:de(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#o(e,t){return M(this.#e.settings.world,e,t,this)}};var Co=class{ready;#e;#t;#n=new Set;#r=new Map;#o=new Set;#s;totalListenersAdded=0;#i=!1;constructor(e,t,r){this.#s=r,this.#e=e,this.#t=t,this.ready=Promise.all(e.batchers.map(o=>this.#l(o,0)))}get confirmedCount(){return this.#r.size}isConfirmedBy(e){return this.#r.has(e)}get hasListeners(){return this.#n.size>0}add(e){this.totalListenersAdded++,this.#n.add(e)}remove(e){this.#n.delete(e)}#a(e,t){this.#n.size===0&&this.#s?.(e,t,this.#t);for(let r of this.#n)r.onMessage(e,t,this.#t)}close(){this.#i=!0;for(let e of this.#o)e.cancel();for(let e of this.#r.values())e();this.#r.clear()}async#l(e,t){let[r,o]=[!1,!1],s=this.#e.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#r.delete(s)&&this.#d(e,0))},a=await e.subscribe(this.#t,l=>this.#a(l,s),i);if(this.#i)return a?.();if(a===void 0||o)return this.#d(e,t+1);if(r=!0,this.#r.set(s,a),t>0)for(let l of this.#n)l.onMissedMessages()}#d(e,t){if(this.#i||e.instance.subscribe===void 0)return;let{world:r}=this.#e.settings,o=Math.min(100*2**Math.min(t,10),5e3),s=r.setTimer(()=>{this.#o.delete(s),this.#l(e,Math.max(t,1))},o*(.5+r.random()/2));this.#o.add(s)}};var ru=5e3,ig=3,ag=256,lg=6e4,dg=500,Mo=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return(this.#t.get(e)?.confirmedCount??0)>=this.#e.quorum.votes}has(e){return this.#t.has(e)}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+ig-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async a=>{if(i())return;let l=Math.min(I(o,a),P(o,0));await M(o.world,l,void 0,le(Promise.all(s.map(({ready:d})=>d))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{te(r,"held")&&r.includes("unheard")&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=ag&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#l(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let l=o>s+i+ru?dg:Math.min(2*i,lg);this.#o.set(e,{atMs:o,pauseMs:l}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new Co(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#l(e):this.#a(e)},ru);this.#n.set(e,o)}#l(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var cg=1e4,Lt=class{context;#e;#t=new Y;#n=new Y;#r;#o=Number.NEGATIVE_INFINITY;#s;#i;#a;#l=()=>{D(this.context)&&this.context.cancellations.interrupt()};constructor(e,t={},r={},o={naming:"prefixed"}){let s=ac(e,t,r,{layout:o,onReconnect:a=>this.#w(a),onGracePeriod:(a,l)=>this.#e.recovery.rejoinAfter(a,l),isInUse:()=>this.#b(),onReachable:()=>this.#e.outage.wakeAll()}),i=new Mn(s.settings.world,s.settings.processLabel);this.context=s;for(let a of e)a.onClosed?.(this.#l);this.#e={context:s,values:i,clientId:i.clientId,recovery:new So(s),releaseFeed:new Mo(s),localQueue:new Zr,outage:new _o(s),onOrphanedGrant:(a,l,d)=>this.#R(a,l,d),cleanUps:new Set,olderClientSeenAtMs:Number.NEGATIVE_INFINITY,graceEndsAtMs:Number.NEGATIVE_INFINITY},this.#r={watcher:new Ro(s),onEnd:(a,l)=>this.#y(a,l),onReleasePublished:({params:a,claim:l},d)=>{this.#e.releaseFeed.recordLocalRelease(a.channels,l.resources,d),a.turn.leave()}}}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters(this.#t.size)}findHeld(e){return this.#t.toArray().find(t=>t.value===e)}acquire(e,t={}){return new Promise(r=>this.#d(at(this.context,e,t),r))}acquireValidated(e){return new Promise(t=>this.#d(e,t))}async tryAcquire(e,t={}){let r={...at(this.context,e,{...t,waitMs:0}),isTry:!0};return this.acquireValidated(r).catch(ou)}async using(e,t,r){return await this.#h(await this.acquire(e,t),t,Tt(r))}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#h(o,t,Tt(r))}}async campaign(e,t,r){let o={...at(this.context,e,t),isTry:!0,isCampaign:!0};return this.#h(await this.acquireValidated(o),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=jc(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=at(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:l,slot:d}=o,c=d===void 0?i.keys:[_e(a,l[0],d)];return this.#c({...i,keys:c,transferTicket:o})}async usingAdopted(e,t,r){return this.#h(await this.adopt(e,{...t,renew:!1}),{renew:!1},Tt(r))}async close(e=cg,t=!1){this.#i??=this.#k(e,t);let r=Ne.enclosingLocks(),o=this.#n.toArray(),s=o.filter(({held:i})=>r.includes(i));if(s.length===0)return this.#i;for(let i of s)i.finishedOrClosing.open();await Promise.race([this.#i,Promise.all([...o.map(({finishedOrClosing:i})=>i.whenOpen),this.#a])])}#d(e,t){let r=this.#u(e);if(r===void 0){t(this.#p(e)??this.#c(e));return}let o=this.#f(e);o.start(()=>{if(o.isWon){o.reportRound(e.resources,1);let s=[e.keys[0].channel];t(this.#m(e,{winningRound:o,turn:r,attempts:1,waitedMs:o.tookMs,wasUncontended:!0},s))}else{let s={turn:r,lost:o};t(Promise.resolve().then(()=>this.#c(e,s)))}})}#u(e){let{reporter:t}=this.context,{releaseFeed:r,localQueue:o,clientId:s}=this.#e;if(!(!Mc(e)||e.options.reentrant)&&!(t.rounds.hasListeners||t.grants.hasListeners)){if(e.options.waitMs===0)return Me;if(r.isActive){let i=e.keys[0];if(r.isOpen(dn(i,s))||r.remainingYieldMs([i.channel])>0)return}return o.tryTakeTurn(e.resources)}}#f({keys:e,options:t}){let{ttlMs:r,minValidityMs:o,signal:s,label:i,waitMs:a,awaitsSlowReplies:l}=t,{tokenHints:d,cancellations:c,instanceSelector:u,settings:m}=this.context,f={resources:e,value:this.#e.values.next(i)};return new z(this.context,{request:fr(f,r,d.next()),minValidityMs:o,cancellation:s===void 0?void 0:c.forSignal(s),instancesToAsk:u.selectFor(e[0].lock),maxReplyWaitMs:P(m,l?void 0:a)})}#c(e,t){let{resources:r}=e,o=new Eo(this.#e,e,t?.lost.lease.since.monotonicMs),s=async()=>{let c=xc(o,e,t?.turn),u=await Wc(o,c,t?.lost),{attempts:m,waitedMs:f}=o,p={winningRound:u,turn:c.turn,attempts:m,waitedMs:f,wasUncontended:!1};return this.#m(e,p,c.channels)},{reporter:i}=this.context;if(!i.hasSpans)return s();let a,l=()=>s().catch(c=>{if(a=c,e.isTry!==!0)throw c;return ou(c)}),d=c=>({outcome:c===void 0?"refused":"granted",token:c?.token??0,attempts:o.attempts});return i.span({operation:"acquire",resources:r,describe:d},l).then(c=>c??Promise.reject(a))}#m({resources:e,options:t},r,o){let{winningRound:s,turn:i,attempts:a,waitedMs:l,wasUncontended:d}=r,{reporter:c,cancellations:u}=this.context,{maxHoldMs:m}=t,f=new wo(this.context,s,{resources:e,channels:o,turn:i,maxHoldMs:m,wasUncontended:d,owner:this.#r});return f.ownerLink=this.#t.add(f),c.grants.report(()=>{let{value:p,token:k,remainingMs:y}=f;return{kind:"grant",resources:e,value:p,token:k,attempts:a,waitedMs:l,validityMs:y}}),this.#g(s),this.#o>=f.askedAtMs&&f.maintainer.confirm(),t.renews&&f.onEnd(ni(f,f.world)),u.isClosed?f.release().then(()=>Promise.reject(u.closedError)):new bn(f)}#p({resources:e,options:t}){let{reentrant:r,permits:o,isShared:s,ttlMs:i,minValidityMs:a,signal:l}=t,d=r?this.#s?.find({resources:e,permits:o,isShared:s}):void 0;if(d===void 0)return;let c=new bn(d,{isNested:!0});return d.hasLessTimeThanNewLock(i)?d.extend({ttlMs:i,minValidityMs:a,...l!==void 0&&{signal:l}}).then(()=>c):Promise.resolve(c)}async#h(e,t,r){let{world:o,renews:s}=this.context.settings,{held:i,resources:a}=e;t.reentrant===!0&&!e.isNested&&(this.#s??=new vo,this.#s.add(i,{resources:a,permits:t.permits??0,isShared:t.shared??!1}));let l={held:i,finished:new st,finishedOrClosing:new st},d=this.#n.add(l),c=(t.renew??s)&&!e.isNested?void 0:ni(i,o);try{return await Oc(e,o,r)}finally{c?.(),await e.release(),this.#n.remove(d),l.finished.open(),l.finishedOrClosing.open()}}#y(e,t){let{turn:r}=e.params;e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#g(e.winningRound),(t!=="released"||!r.yieldsToOthers())&&r.leave()}#w(e){this.#o=this.context.settings.world.monotonicMs();let t=this.#t.toArray().map(({maintainer:r})=>r);this.#r.watcher.onReconnect(e,t),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e)}#b(){let{cancellations:e,sharedTimer:t}=this.context;return this.#t.size>0||e.hasWaitingCalls||t.hasOperations}#R(e,t,r){let o=qe(t)?.value;o===void 0||this.findHeld(o)?.claim.resources[0]?.lock===e.lock||He(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}#g(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}async#k(e,t){let{sharedTimer:r,endOfTick:o,endOfTurn:s,batchers:i,cancellations:a,renewalCancellations:l,settings:d}=this.context;a.close(),r.cancelAll(),this.#e.recovery.close();let c=this.#t.toArray(),u=this.#n.toArray(),m=new Set(u.map(y=>y.held)),f=t?c.filter(y=>!m.has(y)):[];if(u.length+f.length>0){this.#a=Promise.all(f.map(S=>new Promise(Te=>S.onEnd(Te))));for(let S of c)S.askHolderToStop("is about to be released: close() was called");let y=Promise.all([...u.map(({finished:S})=>S.whenOpen),this.#a]);await M(d.world,e,void 0,le(y)),await Promise.all(c.map(S=>S.isHeld?void 0:S.release()))}l.close(),await Promise.all(this.#t.toArray().map(y=>y.release()));let{cleanUps:p}=this.#e,k=p.size>0?I(d,d.ttlMs):0;await M(d.world,k,void 0,le(Promise.all(p))),this.#e.releaseFeed.close(),r.fireAll(),await Promise.all([o.whenDrained(),s.whenDrained()]),await Promise.all(i.map(y=>y.close())),r.stopIfIdle()}};function ou(n){if(!(n instanceof E&&n.isContention))throw n}var ci=["ttlMs","label","maxHoldMs","signal"],ui=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(Nn)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=Uc(t).world??nl(t.clock)??dr(e),o=lr(e).map((i,a)=>t.clock===void 0||i===e[a]?i:rl(i,t.clock,e.length)),s=()=>new Lt(o,r===void 0?t:{...t,world:r});this.#e=mt()?new yn(s):s()}#t(e){return this.#e instanceof yn?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,t,r){try{return this.#t(o=>o.acquire(e,pn(t,r)))}catch(o){return Promise.reject(o)}}async tryAcquire(e,t){return this.#t(r=>r.tryAcquire(e,pn(t)))}async using(e,...t){let[r,o]=t.slice(0,-1),s=wn("using",t.at(-1));return await this.#t(i=>i.using(e,pn(r,o),s))}async tryUsing(e,...t){let[r]=t.slice(0,-1),o=wn("tryUsing",t.at(-1));return this.#t(s=>s.tryUsing(e,pn(r),o))}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return Ot(t,["periodMs","waitMs",...ci],"runOnce"),this.#t(o=>Vc(o,xo(e),t,wn("runOnce",r)))}elect(e,t,r={}){return Ot(r,["onError",...ci],"elect"),this.#t(o=>new ho(o,xo(e),wn("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:Ot(r,["waitMs","renew",...ci],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.adopt(e,s)):this.#t(a=>a.usingAdopted(e,s,wn("adopt",i)))}async inspect(e,t={}){return this.#t(r=>Ac(r,xo(e),Ot(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Lc(r,xo(e),Ot(t,["token","slot"],"forceRelease")))}async close(e){let t=e?.timeoutMs;await this.#e.close(t===void 0?void 0:X("timeoutMs",t,0,j),e?.waitForLocks===!0)}async[Symbol.asyncDispose](){await this.close()}};function ug(n,e={}){return new ur(n,e)}function wn(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function xo(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}var fi={};mu(fi,{ExecutionError:()=>ce,LockError:()=>Rn,NO_QUORUM_MESSAGE:()=>Sn,ResourceLockedError:()=>Pt,UnconfirmedReleaseError:()=>dt,createAlreadyExpiredError:()=>It,createNoQuorumError:()=>vn,describeGrace:()=>mi,statsOf:()=>En});var Pt=class n extends Error{static{ee(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},ce=class n extends Error{static{ee(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t}},Rn=class n extends Error{static{ee(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},dt=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedRelease"}};function vn(n,e,t=""){return new ce(Sn+t,n.map(r=>Promise.resolve(r)),e===void 0?void 0:{cause:e})}var Sn="The operation was unable to achieve a quorum during its retry window.";function mi(n,e){let t=de(n,e);if(t===0)return"";let r=ti(n,t);return r!==void 0?` ${r}.`:` Redis has restarted or failed over, and grants no locks during a grace period, for ${Math.ceil(t/1e3)} s more. ${ei}.`}function It(n){return new ce("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function En(n,e,t){let r=new Set,o=new Map;for(let s=0;s<e.length;s++){let i=e[s],a=n[s],l=mg(i,t);l!==void 0?o.set(a,l):(i.kind==="granted"||i.kind==="released")&&r.add(a)}return{membershipSize:n.length,quorumSize:Math.floor(n.length/2)+1,votesFor:r,votesAgainst:o}}function mg(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new Pt(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${qt(n)}`)}}var Re=Symbol("grant"),J=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new Qe(e,t,r,o,s);if(a===void 0){this.token=Nt(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[Re]=a,Object.defineProperty(this,"attempts",fg),Object.defineProperty(this,"expiration",hg)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}},fg={enumerable:!0,configurable:!0,get(){let n=this[Re];return n.attempts??=n.computeAttempts(),n.attempts}},hg={enumerable:!0,configurable:!0,get(){let n=this[Re],{remainingMs:e,nowMs:t}=n.heldLock;return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[Re].expiration=n}};function Nt(n){let[,e,t]=/^(.+@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var Qe=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new J(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return pi(this.redlock,this,e,t)}};Object.setPrototypeOf(Qe.prototype,J.prototype);function To(n){return"resource"in n&&!("resources"in n)}function hi(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof J&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new J(n,s,r,[],o)}function pi(n,e,t,r){let o=`resource "${e.resource}"`,s=Oo(n.extend(hi(n,e),Number(t)),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return _n(s.then(i),r)}function Oo(n,e){return n.catch(t=>{if(!(t instanceof ce))throw t;let r=t.message.startsWith(Sn)?t.message.slice(Sn.length):"";throw new Rn(e(t.attempts.length)+r,t.attempts.length,{cause:t})})}function _n(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}import{EventEmitter as Pg}from"node:events";var su=6e4,yg=1e3,Ao=class{#e;#t;#n;#r;#o=cn;constructor({context:e,outage:t},r){let o=Math.max(...e.batchers.map(({instance:s})=>s.maxQueueMs?.()??su));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(o&&o*r,su)}covers(e){let t=it(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=it(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),yg);t<=cn&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await M(this.#n,r+cn*this.#n.random(),o);let s=()=>D(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingWaitMs:s})}};var gg=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500});function iu(n){let{tidelockPrefix:e}=n??{};e!==void 0&&Hs("tidelockPrefix",e);let t={...Cn(gg,n),...e!==void 0&&{tidelockPrefix:e}},r=n?.db;return r===void 0?t:{...t,db:Number.isInteger(r)&&r>=0&&r<=15?r:0}}function Cn(n,e){if(e==null||e===n)return n;let t=(i,a)=>typeof i=="number"?i:a,{restart:r=n.restart,quarantineNewServers:o=n.quarantineNewServers,label:s=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:t(e.retryDelay,n.retryDelay),retryJitter:t(e.retryJitter,n.retryJitter),automaticExtensionThreshold:t(e.automaticExtensionThreshold,n.automaticExtensionThreshold),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...r!==void 0&&{restart:r},...o!==void 0&&{quarantineNewServers:o},...typeof s=="string"&&{label:s}}}function $e({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function au({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function lu({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var kg=10,Lo=class extends Y{},Po=class{#e;#t;#n;#r;#o;#s;#i=[];#a;#l=!1;#d=0;#u=0;#f=0;#c=0;#m;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(Io(e),this.#s.length===0)return this.#A("",e,t);if(this.#t.isCrossSlot(this.#s))throw vn([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=$e(this.#r);this.#c=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#p();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.params.turn.leave();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#l&&this.#v(Math.min(this.#k(),r)),i.winningRound.hasRefusal&&this.#S(i.verdicts),this.#x(i,t)}catch(i){if(!(i instanceof E))throw i;let a=await this.#h(i,s,o);if(a===void 0)throw await this.#R(i,e);s=a}}async#p(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#m=void 0,this.#c=this.#n.monotonicMs();return}this.onRefusal(e);let[t,{votes:r}]=[this.#s,this.#t.locks.quorum];throw new E({resources:t,reason:"refused",verdicts:e,quorum:r,attempts:1})}async#h(e,t,r){if(this.#w)return;if(this.#g(e.verdicts))return await this.#m?.untilNextAttempt(e.verdicts),this.#c=this.#n.monotonicMs(),r;let o=$e(this.#r);if(e.isContention){let s=Math.max(this.#c,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>tn&&this.#d<=o?s:t===0?void 0:0}if(this.#y(e.verdicts)&&this.#f++<kg&&(this.#m=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#c=this.#n.monotonicMs(),r;if(!(this.#d>o||++this.#u>o))return t===0&&await this.#b(),0}#y(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&r+t("granted","released")>=this.#t.locks.quorum.votes}get#w(){return D(this.#t.locks.context)}async#b(){this.#w||await M(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#R(e,t){this.#v($e(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=mi(e.verdicts,this.#t.locks.quorum);return vn(this.#i,e,r)}#g(e){let{context:t}=this.#t.locks;return it(e,t.quorum)===0?!1:(this.#m??=new Ao(this.#t.locks,$e(this.#r)+1),this.#m.covers(e))}get meanDelayMs(){return lu(this.#r)}delayMs(){return au(this.#r,this.#n.random())}onRefusal(e){if(this.#l=this.#g(e),this.#l){this.#c=this.#n.monotonicMs();return}this.#y(e)||this.#d++,this.#a=this.#S(e),this.#v(Math.min(this.#k(),$e(this.#r)))}#k(){let e=Math.floor((this.#n.monotonicMs()-this.#c)/this.meanDelayMs);return this.#a===void 0?e:e+1}#v(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#a??this.#E();for(;this.#i.length<e;)this.#i.push(t)}#E(){let{clients:e,locks:t}=this.#t,r=t.instances.map(o=>({instance:o,kind:"lost"}));return En(e,r,this.#s.length)}async extend(e,t){Io(t);let r=this.#O(e);for(let o=$e(this.#r);;){if(e.expiration<this.#n.nowMs())throw It(r?.lossError);try{let s=this.#L(e,r,t);this.#t.flush();let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof E||s instanceof N))throw s;if(this.#T(s.verdicts),this.#y(s.verdicts)||o--,s instanceof N||o<0||this.#w)throw this.#C(s);await this.#b()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#O(e),s=o!==void 0&&!o.isReleased,i=s?o.expiresAtMs:e.expiration;e.expiration=0;let a=s?o.release():this.#M(e);this.#t.flush();let l=t.add(a),d;try{d=await a}finally{t.remove(l)}let{wasHeld:c,verdicts:u}=d;if(c)return{attempts:[Promise.resolve(this.#S(u))],start:r};this.#T(u);let m=r<i&&(!s||o.lossError?.reason==="released"),f=u.filter(({kind:p})=>p==="gone").length;if(!m||f>=ve(this.#t.locks.quorum))throw this.#C();return this.#_(e,{start:r,expiration:i},u)}async#_(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+P(s),r),[l,d]=[$e(this.#r),o];for(;this.#n.nowMs()<a&&!this.#w&&!(!this.#y(d)&&l--<=0);){await this.#b();let{verdicts:c}=await this.#M(e),u=c.map(m=>m.kind==="gone"?{...m,kind:"released"}:m);if(u.filter(({kind:m})=>m==="released").length>=i.votes)return{attempts:[...this.#i,this.#S(u)].map(m=>Promise.resolve(m)),start:t};this.#T(u),d=u}throw this.#C(new dt(this.#s))}async#M({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#L(e,t,r){if(t!==void 0)return await t.extendWithCheckedTtl(r),this.#x(t,e.settings);if(this.#s.length===0)return this.#A(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,Nt(e.value).value,r),a=Math.floor(new At(this.#n,s).expiresAtMs);if(o)return new J(this.#e,this.#o,e.value,[],a,e.settings);let[l,{quorum:d}]=[this.#s,this.#t.locks];throw i.filter(({kind:c})=>c==="lost").length>=ve(d)?new N({resources:l,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new E({resources:l,reason:"refused",verdicts:i,quorum:d.votes,attempts:1,action:"extend"})}#O(e){let t=e[Re]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(Nt(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#x(e,t){let o={heldLock:e,computeAttempts:()=>{let s=En(this.#t.clients,e.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},expiration:Math.floor(e.expiresAtMs)};return new J(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#A(e,t,r){let o=t-on(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new J(this.#e,this.#o,e,[],s,r)}#T(e){let t=this.#S(e);this.#r.retryCount!==-1&&this.#i.push(t)}#S(e){let t=En(this.#t.clients,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof Pt||this.#e.emit("clientError",r);return t}#C(e){return vn(this.#i,e)}};function Io(n){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<oe)throw new ce(`Duration must be at least ${oe} milliseconds, got ${n}.`,[])}var yi=8,bg=32,wg="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",No=class{#e;#t=new Set;#n=!1;constructor(e){this.#e=e}isNeeded(e){return this.#t.size>yi||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{claim:s,resources:i}=t,a=this.#t.size===yi&&!this.#n;a&&(this.#n=!0);let l=Array.from({length:a?bg:0},()=>r.prefix+r.world.randomName(8)),d=ke(s,Math.max(1,t.holder.deadline.keyTtlMs)),c=await Promise.all([e,...l].map(k=>z.runConfirmation(this.#e,{...d,firstKey:k})));a&&(this.#n=!1);let u=c.find(({isWon:k})=>!k)?.verdicts;u===void 0&&(a||this.#t.size<yi)&&this.#t.add(e);let m=t.winningRound.verdicts;if(!t.isHeld)throw await t.release(),new E({resources:i,reason:"too-late",verdicts:m,quorum:o.votes,attempts:1});if(u===void 0)return;let f=u.some(({kind:k},y)=>k==="lost"&&m[y]?.kind==="granted"),{wasHeld:p}=await t.release();throw p&&f?new ce(wg,[]):new E({resources:i,reason:"refused",verdicts:u,quorum:o.votes,attempts:1})}};var Rg="tidelock:",vg=.25,Sg=250,Eg=60,qo=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,restart:a,quarantineNewServers:l,tidelockPrefix:d=Rg}=t,c=dr(e),u=lr(e.map(Ag));this.clients=e,this.#e=Og(e,u);let m=e.map(f=>i??Tg(f));if(i===void 0)for(let f of m)f!==0&&tl(f);this.locks=new Lt(Mg(u,m),{prefix:d,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),vg),...a!==void 0&&{restart:a},...l!==void 0&&{quarantineNewServers:l},...c!==void 0&&{world:c},...r},{failsFast:!1,keyPrefix:this.#e,scripts:xg(Tr()),...o},{naming:"plain",database:i}),this.shardCheck=new No(this.locks.context),this.#n={...Ct(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:rn(s),a=e.map(d=>this.#a(d)),l=this.#n;return(l.ttlMs!==t||l.waitMs!==r||l.label!==i)&&(this.#n={...l,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await ot(r,{request:o,ttlMs:t,parse:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return Ge(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[l,d]=[new Set,new Map],c=()=>l.size>=o.votes||d.size>o.mayBeSilent,u=()=>{},m={onWake:k=>(u=k,()=>{})},f=(k,y)=>{g(k)?d.set(y,k):l.add(y),c()&&u()};for(let k=0;!c()&&!D(t);k++){if(k%Eg===0)for(let y of r)y.send(a,f);await M(s.world,Sg,i.forSignal(void 0),m)}if(l.size>=o.votes)return;let p=r.map(({instance:k},y)=>{let S=d.get(y);return sn(k,S===void 0?{kind:"unanswered"}:{kind:"down",cause:S})});return Gr(t,p)}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({overdueAtMs:r})=>r).sort((r,o)=>o-r)[t.mayBeSilent]}flush(){for(let e of this.locks.context.batchers)e.flush()}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#l().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=ke(this.#i(e,t),r);return z.runConfirmation(this.locks.context,o)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=Nt(t),l=this.#i(e,i),d=a===void 0?ke(l,0):A(l,"waiters",o,1);return bo(r,{request:d,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}#s(e){let t=this.locks.context.settings.world.randomName(16);return ke(this.#i(e,t),0)}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=Q(t,r);if(r===""||r.includes("{")||r.includes("}")){let l=this.#l(),d=l.slotOf(e);l.slotOf(o.tokenCounter)!==d&&(o=Q(`${t}slot:`,`{${l.tagOf(d)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#l(){return this.#r??=new kt(this.locks.context.settings.prefix,this.#e),this.#r}},_g={next:new WeakMap,quorums:[]};function du(n,e,t){if(mt())return new qo([...n],e,t??{});let r=_g;for(let c of n)r=r.next.get(c)??Cg(r,c);let{driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:l}=e;for(let c=0;c<r.quorums.length;c++){let u=r.quorums[c];if(u.driftFactor===o&&u.db===s&&u.restart===i&&u.quarantineNewServers===a&&u.tidelockPrefix===l)return u.quorum}let d=new qo([...n],e,t??{});return r.quorums.push({driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:l,quorum:d}),d}function Cg(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function Mg(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function xg(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function Tg({options:n}){return n!==void 0&&"db"in n&&Number(n.db)||0}function Og(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function Ag(n){return"internal_send_command"in n?q(me(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>W(n))):n}var Lg=5,Vo=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[Re]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=kn(void 0,()=>s?.isHeld),this.#s=s?.onEnd(()=>this.#u(It(s.lossError))),s?.isHeld===!1?this.#u(It(s.lossError)):this.#l()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#l(){if(this.#a)return;let e=Math.max(this.#f()-this.#r,Lg);this.#i=this.#t.setTimer(()=>{this.#d()},e,{keepsAlive:!0})}async#d(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#f()<=0&&this.#u(gr(e))}this.#l()}#u(e){this.#a||(this.stop(),this.signal.error=e,this.#o.abort(e))}#f(){return this.#e.lock.expiration-this.#t.nowMs()}};var Ig=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],Ng=100,Fo=Symbol("releases"),Ye=class extends Pg{clients;settings;[Fo]=new Lo;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=new Set(e),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=Ig.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=iu(t),Object.assign(this,{servers:[...this.clients]})}acquire(e,t,r){return typeof e=="string"||typeof r=="function"?this.lock(e,t,r):Bo(this,e,r,o=>o.acquire(t,r))}extend(e,t,r){return To(e)?pi(this,e,t,r):Bo(this,e.resources,r??e.settings,o=>o.extend(e,t))}release(e,t){return To(e)?this.unlock(e,t):Bo(this,e.resources,t??e.settings,r=>r.release(e,this[Fo]))}async using(e,t,r,o){Io(t);let s=Cn(this.settings,typeof r=="function"?void 0:r),i=o??r;if(typeof i!="function")throw new Error("INVARIANT: routine is not a function.");if(s.automaticExtensionThreshold>t-Ng)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let a={lock:await this.acquire(typeof e=="string"?[e]:e,t,s),extensions:0},l=a.lock[Re]?.heldLock.world??new pe,d=new Vo(a,l,t,s.automaticExtensionThreshold),c;try{c=await i(d.signal,a)}catch(u){throw d.stop(),await a.lock.release().catch(()=>{}),u}d.stop();try{await a.lock.release()}catch(u){if(!(Object(u).cause instanceof dt))throw u}return c}quit(e){return _n((async()=>(this[Fo].size>0&&await Promise.allSettled(this[Fo].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=Oo(Bo(this,[e].flat(),r,a=>a.acquire(Number(t),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:l,value:d,expiration:c,attempts:u}=a,m=Cn(this.settings,r).retryCount-u.length,f=new Qe(this,[...l],d,c,u.length,a);return Object.assign(f,{attemptsRemaining:m})};return _n(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=To(e)?hi(this,e):e,o=Oo(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return _n(o.then(()=>{}),t)}};function Bo(n,e,t,r){try{let o=Cn(n.settings,t),s=du(n.clients,o);return r(new Po(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:qg,LockError:Vg,ResourceLockedError:Fg}=fi;Object.assign(Ye,{default:Ye,Redlock:Ye,Lock:J,Lock4:Qe,ExecutionError:qg,LockError:Vg,ResourceLockedError:Fg});export{Ye as DropIn,J as DropInLock,Qo as LOCK_CHANNELS,N as LockLost,E as LockUnavailable,Wo as MemoryFence,Vt as OutcomeUnknown,ui as Redlock,Ho as SqlFence,ie as StaleToken,Eu as openTelemetry,Uo as quorumOf,ug as redisFence};
