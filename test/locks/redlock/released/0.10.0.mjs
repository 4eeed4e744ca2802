/** The lock client of tidelock 0.10.0, as frozen by `npm run record`. Don't edit it. */
var _m=Object.defineProperty;var Cm=(n,e)=>{for(var t in e)_m(n,t,{get:e[t],enumerable:!0})};function pa(n){return n.includes("://")||/^[^:]*:.*@/s.test(n)}function ar(n){for(let e of[n,n.lastNodeError]){let{command:t}=Object(e);/^(auth|hello)$/i.test(String(t?.name))&&Reflect.set(Object(e),"command",{...t,args:["***"]})}return n}var ya=new Set;function de(n,e){ya.has(e)||(ya.add(e),process.emitWarning(e,{type:"TidelockWarning",code:n}))}function ke(n){de("TIDELOCK_IGNORED_OPTION",n)}function yt(n){if(typeof n=="string")return pa(n)?"a URL":`the string '${n}'`;if(typeof n=="bigint")return`${n}n`;if(typeof n=="function")return"a function";if(typeof n!="object"||n===null)return String(n);if(Array.isArray(n))return"an array";let e=Object.prototype.toString.call(n).slice(8,-1);return e==="Date"&&Number.isNaN(Number(n))?"an invalid Date":e==="Object"?"an object":`${/^[AEIO]/.test(e)?"an":"a"} ${e}`}function gt(n,e,t){return`${n} must be ${e}, got ${yt(t)}`}function lr(n,e){if(typeof e=="boolean")return e;throw new TypeError(gt(n,"true or false",e))}function ga(n){for(let[e,t]of Object.entries(n))typeof(t??!1)!="boolean"&&ke(gt(e,"true or false",t))}function dr(n,e,t){if(t.includes(e))return e;throw new TypeError(gt(n,`one of ${t.join(", ")}`,e))}function N(n,e,t,r){if(Number.isInteger(e)&&e>=t&&e<=r)return e;throw new RangeError(gt(n,`a whole number from ${t} to ${r}`,e))}function Qe(n,e,t,r){if(typeof e=="number"&&e>=t&&e<=r)return e;throw new RangeError(gt(n,`a number from ${t} to ${r}`,e))}var Mm=.3333333333333333;function ba(n,e,t){let o=Object.hasOwn(t,n)?n:xm(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function xm(n,e){let t=ka(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=Tm(t,ka(s));i>=o||(o=i,r=s)}return r}function ka(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function Tm(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*Mm);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=Om(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function Om(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,l=Math.min(bn(r,i)+1,bn(s,i-1)+1,bn(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(l=Math.min(l,bn(t,i-2)+1)),s.push(l)}t=r,r=s}return bn(r,e.length)}function bn(n,e){return n[e]}function wn(n,e,t){let[r]=wa(n,e,t);if(r!==void 0)throw new TypeError(r)}function be(n,e,t){for(let r of wa(n,e,t))ke(r)}function wa(n,e,{ownerName:t,aliases:r={}}){return n===void 0?[]:typeof n!="object"||n===null||Array.isArray(n)?[`${t} takes an object of options, not ${Am(n)}`]:Object.keys(n).filter(o=>!e.includes(o)&&Reflect.get(n,o)!==void 0).map(o=>`${t} has no option '${o}': ${ba(o,e,r)}`)}function we(n){return Object.keys(n)}function Am(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}var Lm=64;function _s(n,e={},t){if(be(e,["dataLoss","amnesia"],{ownerName:"tolerate"}),N("instances",n,1,Lm),e.dataLoss!==void 0&&e.amnesia!==void 0)throw new TypeError("tolerate.amnesia is the former name of tolerate.dataLoss: pass only dataLoss");let r=e.amnesia===void 0?"dataLoss":"amnesia",o=e[r]??0;N(`tolerate.${r}`,o,0,n-1);let s=Math.ceil((n+o+1)/2),i=t??s;if(N("quorum",i,1,n),i<s)throw new RangeError(`a quorum of ${i} of ${n} would let two clients hold the same lock: it must be at least ${s}`);return{instances:n,votes:i,mayBeSilent:n-i,mayForget:2*i-n-1}}function C({votes:n},e){return e>=n}function Ie(n){return n.instances-n.votes+1}function b(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function Ra(n){try{return n()}catch{return}}function oe(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}var Pm={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"has lost its data",unsure:"may have restarted or failed over"};function Rn(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${Im[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or has lost its data, and hasn't joined the quorum yet";case"quarantined":return n.isTakingOver?`is taking over from another server, and its grace period lasts ${n.leftMs} ms more`:`${Pm[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var Im={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var cr=class{clientId;#e;#t=0;constructor(e,t){this.#e=t,this.clientId=e.randomName(12)}nextName(){return`${this.clientId}-${++this.#t}`}next(e){let t=e===this.#e||e===""?"":`~${this.#e}`;return`${this.nextName()}${t}@${e}`}};function $e(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function ur(n){return n.replace("-","-p")}function Cs(n){return Sa(n.slice($e(n).length+1))}function Ft(n,e){let t=Cs(n),[,r]=$e(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:Sa(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function va({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function Sa(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}var M=class n extends Error{static{oe(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;holder;constructor(e){let t=Bt(e),r=t?void 0:e.verdicts.map(Vm).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([Fm(e,t),...a?[va(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},F=class n extends Error{static{oe(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??Nm[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},Nm={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function Bt({reason:n,verdicts:e,quorum:t,isSplit:r}){return r===!0?!1:n==="queued"||n==="behind"?!0:e.some(({kind:o})=>o==="held")&&e.filter(qm).length>=t}function qm({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function Vm(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function Fm(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(n.isSplit===!0)return`could not find out whether ${a} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let l=o.find(u=>u.kind==="held");if(e&&l!==void 0)return`${a} is taken by another client (${Rn(l)})`;let c=o.filter(({kind:u,connectionError:m})=>u!=="unanswered"||m).map(u=>`${u.instance}: ${Bm(u)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${c})`:o.length===1?`could not ${i} ${a} (${c})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${c})`}function Bm(n){let e=n.kind==="unanswered"?"no answer yet":Rn(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}var ce=class n extends Error{static{oe(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered"),i=o===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${o}`;super(s==="stale"?`the fencing token ${r} is stale for ${t}: ${i}`:`the fencing token ${r} has not entered ${t}: call fence.enter(lock) before the first read`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}},vn=class n extends Error{static{oe(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e;super(`the fenced script may have run: ${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply. Acquire the lock again, and check the data before you repeat the write`),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function Ne(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let e=n.token;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${yt(e)}`)}var Ms=class{#e=new Map;enter(e){Ne(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new ce({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){Ne(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new ce({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var Dm="[A-Za-z_][A-Za-z0-9_$]*",xs=String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`,_a=String.raw`"${xs}"|\x60${xs}\x60|\[${xs}\]`,Ea=`(?:${Dm}|${_a})`,Wm=new RegExp(String.raw`^${Ea}(?:\.${Ea})*$`,"u"),Km=new RegExp(`^(?:${_a})$`,"u");function kt(n){if(typeof n=="string"&&Wm.test(n))return n;throw new TypeError(`${JSON.stringify(n)} is not a valid table or column name. Write it as in your SQL: orders, billing."Invoice", \`order\` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.`)}function Ca(n,e){return Km.test(kt(e))?`${kt(n)}.${e}`:e}var Ma={question:()=>"?",dollar:n=>`$${n}`,at:n=>`@p${n}`},Um=we({column:!0,placeholder:!0}),Gm=we({table:!0,key:!0}),Ts=class{#e;#t;#n;constructor(e,t={}){if(typeof e!="function")throw new TypeError("SqlFence needs a function that runs a SQL statement");be(t,Um,{ownerName:"SqlFence",aliases:{dialect:"placeholder"}});let{column:r="fence",placeholder:o="question"}=t;this.#e=e,this.#t=kt(r),this.#n=Ma[dr("placeholder",o,Object.keys(Ma))]}async enter(e,t){Ne(e);let r=new mr(this.#n);r.appendSql(`UPDATE ${kt(t.table)} SET ${this.#t} = `).appendParameter(e.token).appendSql(" WHERE "),xa(r,t),r.appendSql(` AND (${this.#t} IS NULL OR ${this.#t} <= `).appendParameter(e.token).appendSql(")"),this.ensure(e,t,await this.#e(r.sql,r.params))}async update(e,t,r){let o=Object.entries(r);if(o.length===0)throw new RangeError("an update needs at least one column");let s=new mr(this.#n);s.appendSql(`UPDATE ${kt(t.table)} SET `),o.forEach(([l,d],c)=>{s.appendSql(`${c===0?"":", "}${kt(l)} = `).appendParameter(d)}),s.appendSql(" WHERE "),xa(s,t);let{sql:i,params:a}=this.predicate(e,s.params.length+1);this.ensure(e,t,await this.#e(`${s.sql} AND ${i}`,[...s.params,...a]))}predicate(e,t=1){return Ne(e),{sql:`${this.#t} = ${this.#n(t)}`,params:[e.token]}}ensure({token:e},t,r){if(typeof r!="number"||Number.isNaN(r))throw new TypeError(`expected the number of matched rows, got ${String(r)}`);if(r>0)return;let o=Object.entries(t.key).map(([i,a])=>`${i} = ${String(a)}`),s=`${t.table} (${o.join(", ")})`;throw new ce({resource:s,token:e,highest:void 0,reason:"stale"})}},mr=class{params=[];sql="";#e;constructor(e){this.#e=e}appendSql(e){return this.sql+=e,this}appendParameter(e){return this.params.push(e),this.sql+=this.#e(this.params.length),this}};function xa(n,e){be(e,Gm,{ownerName:"a row of SqlFence",aliases:{schema:"write it before the table, as in table: 'billing.orders'",column:"pass it to new SqlFence()"}});let t=Object.entries(e.key);if(t.length===0)throw new RangeError("a row needs a key: without one, every row would match");t.forEach(([r,o],s)=>{if(o==null)throw new TypeError(`the key column ${r} needs a value: NULL never matches a row`);n.appendSql(`${s===0?"":" AND "}${Ca(e.table,r)} = `).appendParameter(o)})}var Os={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release"};var Ta="tidelock",Hm=2,fr=1e3,Qm=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function $m(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(Ta);return{span:(t,r)=>e.startActiveSpan(`redlock ${t.operation}`,{attributes:{"redlock.resources":t.resources.join(" ")}},o=>jm(o,t,r)),record:Ym(n.metrics.getMeter(Ta))}}async function jm(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=b(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:Hm,message:o.message}),r}finally{n.end()}}function Ym(n){let e=(m,f)=>n.createCounter(`redlock.${m}`,{description:f,unit:"{count}"}),t=(m,f)=>n.createHistogram(`redlock.${m}.duration`,{description:f,unit:"s",advice:{explicitBucketBoundaries:[...Qm]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),l=e("releases","Locks released"),d=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),c=t("acquire","Time spent waiting for a lock"),u=t("hold","Time for which a lock was held");return m=>{switch(m.kind){case"round":return r.add(1,{"redlock.outcome":m.outcome});case"grant":return o.add(1),d.add(1),c.record(m.waitedMs/fr,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":m.reason}),c.record(m.waitedMs/fr,{"redlock.outcome":m.reason});case"extension":return i.add(1,{"redlock.outcome":m.outcome});case"loss":return a.add(1,{"redlock.outcome":m.reason}),d.add(-1),u.record(m.heldMs/fr,{"redlock.outcome":m.reason});case"release":return m.hadEnded||(d.add(-1),u.record(m.heldMs/fr,{"redlock.outcome":"released"})),l.add(1,{"redlock.was_held":m.wasHeld})}}}import{hostname as Xm}from"node:os";var Oa=globalThis;function je(){return Oa.navigator?.userAgent==="Cloudflare-Workers"}function Aa(){return(Oa.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?Xm():"deno"}var fw="",zm=16;function La(n){if(n.length>zm)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function bt(n){return La(n)?n:Buffer.from(n,"utf8").latin1Slice()}function Dt(n){return La(n)?n:Buffer.from(n,"latin1").utf8Slice()}function Pa(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var hw=2**29-24;var hr=class n extends Error{static{oe(n,"CommandError")}code;constructor(e){super(Dt(e.text)),this.name="CommandError",this.code=e.code}};var Zm={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no"};function ue(n){return{syncedRun:()=>As(n),info:async()=>String(await n(["INFO"]))}}async function As(n){try{let[e,t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"])]),r=Ls(t);return Object.entries(Zm).every(([s,i])=>r.get(s)===i)?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function Ls(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}var wt="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",Jm=n=>n;function Ye(n,e,{keys:t,args:r}){return Jm([n,e,String(t.length),...t,...r])}function me(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError(wt);return n(Ye(t,r,o))}}}function Sn(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(Sn):n}function g(n,e){return typeof n?.[e]=="function"}var ef=1024,tf=["close","reconnecting","end"],pr=new WeakMap,Ia=new WeakMap;function j(n,e=n){let t=Ia.get(e);if(t!==void 0)return t;let r=n;if(g(n,"on"))for(let o of tf)r.on(o,()=>Xe(e));return Xe(e)}function Xe(n){let e={};return Ia.set(n,e),e}function Na(n,e){let t=pr.get(n);return t?.has(e)?!1:(t===void 0||t.size>=ef?pr.set(n,new Set([e])):t.add(e),!0)}function qa(n,e){pr.get(n)?.delete(e)}function Va(n){pr.delete(n)}var nf=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,Ps=new WeakSet,Re=class{script;keys;args;wantsBuffers;mayHaveRun=!1;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?Ps.add(e):Ps.delete(e),this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&Na(e,this.script.sha1)&&!(this.#e&&Ps.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!b(e)?!1:(this.#n?nf.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&Va(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&qa(this.#t,this.script.sha1)}};function q(n){return(e,t,r)=>new Re(e,t,r).run(n)}function Wt(n){return e=>e(n)}var rf="1",of="0";function qe({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,l,d,{timeoutMs:c,signal:u})=>(o||e(()=>{r++}),o=!0,n(async m=>{let f=s(),h=m.evaluate(a,l,d,u),y=i===f?void 0:af(m),k=await h,v=await sf(m,c),Le=await y;if(s()!==f)throw new Error("the connection was lost before the write was known to be on disk");if(!Array.isArray(v)||Number(v[0])<1)throw new Error(`the write was not on disk within ${c} ms`);if(Le!==void 0)throw Le;return i=f,k}))}async function sf({send:n},e){try{return await n(["WAITAOF",rf,of,String(Math.ceil(e))])}catch(t){throw df(t)}}async function af({send:n}){try{if(lf(String(await n(["INFO","server"]))))return;let e=Ls(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=b(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function lf(n){let[e=0,t=0]=Is(n,"valkey")??Is(n,"redis")??[],r=Is(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function Is(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function df(n){return!b(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}function En(n){return typeof n?.isOnOldMaster=="boolean"}function yr(n){return En(Object(n))?n.engine:n}function Ba(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,evaluate:(s,i,a)=>n.isImmediate?Wa(t,s,i,a):o(Ha(s,i,a)),subscribe:async(s,i,a)=>{let l=m=>n.deliver(()=>i(m)),d=ja(n.getCore(),s,l),c=n.on("close",()=>{u(),a?.()}),u=()=>{c(),d()};return u},evaluateOnDisk:qe({withConnection:async s=>{let i=()=>$a(n.getCore(),s);return r(()=>n.transmit?.(i)??i())},onLost:s=>n.on("close",s)}),...ue(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}function Da(n,e){let t=n.core;return{name:e,evaluate:(r,o,s)=>Wa(n,r,o,s),subscribe:(r,o)=>Promise.resolve(ja(t,r,o)),evaluateOnDisk:qe({withConnection:r=>$a(t,r),onLost:()=>{}}),...ue(async r=>n.call?.(...r))}}function Wa(n,e,t,r){return Ua(n,new Re(e,t,r))}function Ka(n){return{send:async(...e)=>Fa(n,()=>Ga(n,...e)),sendCall:async e=>Fa(n,()=>Ua(n,e)),connectionFor:()=>n}}function Ua(n,e){return e.runSync((t,r)=>Ga(n,t,r,e))}function Ga(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?Sn(n.callBuffer?.(...Ye(e,t,r))):e==="FCALL"?n.call?.(...Ye(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function Fa(n,e){return n.whenResponsive?.()?.then(e)??e()}function Ha({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var Qa={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function $a(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...Qa,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,l)=>[t,r]=[a,l]),i=async a=>{let l=a.map(bt),d=n.executor.execute(o,n.commands.find(l[0]),l),u=n.logSync.beforeReplies?.()??d??await s(),m=n.replyLoss?.intercept(o,l,u);if(m!==void 0)throw m;return Ns(u)};try{return await e({send:i,evaluate:(a,l,d)=>i(Ha(a,l,d))})}finally{n.clients.close(o)}}function Ns(n){if(typeof n=="string")return Dt(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(Ns);if(n.kind==="error")throw new hr(n);return n.kind==="map"?Ns(n.flat):n.kind==="status"||n.kind==="verbatim"?Dt(n.text):n}var cf=2;function ja(n,e,t){let r=n.clients.open({...Qa,push:o=>{let s=uf(o)?o.items[cf]:void 0;typeof s=="string"&&t(Dt(s))}});return n.pubsub.subscribe(r,bt(e)),()=>n.clients.close(r)}function uf(n){return typeof n=="object"&&n!==null&&"items"in n}import*as Ya from"node:crypto";import*as _n from"node:timers";var{process:qs}=globalThis;function ze(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var mf=ze(Date,"Date"),Vs=ze(_n.setTimeout,"setTimeout"),Xa=ze(_n.clearTimeout,"clearTimeout"),gr=ze(_n.setImmediate,"setImmediate"),za=ze(qs.nextTick,"nextTick"),Ve=ze(queueMicrotask,"queueMicrotask"),{steadyClock:Za}=Vs;Za?.enter(globalThis);var Fs=Za?.dateNow??mf.now;var Ja=ze(qs.hrtime,"hrtime");var Bw=ze(_n.setInterval,"setInterval"),Dw=2**31-1;import{errorMonitor as ff}from"node:events";var Kt=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};var hf=["close","reconnecting","-node","node-reconnecting","client-error"],pf=["ready","+node","refresh","node-ready","topology-change"],yf=["connect","node-connect"],gf=["end","disconnect"],el=["failover","fallback","member-ready"],Bs=class{lastError;readyListeners=new Kt;reconnectListeners=new Kt;endListeners=new Kt;#e=new WeakSet;#t=!1;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}noteReady(){this.lastError=void 0,this.readyListeners.callAll()}noteReply(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}listenTo(e,{findCloseError:t,listNodes:r}){e.on(ff,o=>{this.lastError=b(o)?ar(nl(o)):new Error(String(o))}),e.on("close",()=>{let o=t?.();b(o)&&(this.lastError=nl(o))}),e.on("ready",()=>this.noteReady());for(let o of gf)e.on(o,()=>this.endListeners.callAll());for(let o of[e,...r?.()??[]])this.watchReconnects(o);e.on("+node",o=>g(o,"on")&&this.watchReconnects(o))}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e),this.#t&&Ve(()=>this.#i()),e.on("topology-change",t=>Object(t).type==="MASTER_CHANGE"&&this.#s());for(let t of[...hf,...el])e.on(t,()=>this.#s());for(let t of yf)e.on(t,()=>{this.#n=this.#t});for(let t of[...pf,...el])e.on(t,()=>this.#i())}}#s(){this.#t||this.noteDisconnect(),this.#t=!0}#i(){this.#t&&(this.#t=!1,this.#n=!1,this.reconnectListeners.callAll())}},tl=new WeakMap;function Y(n,e={}){let{identity:t=n}=e,r=tl.get(t);return r!==void 0||(r=new Bs,g(n,"on")&&r.listenTo(n,e),tl.set(t,r)),r}function nl(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&b(t)?t:n}var kf=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,bf={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function Ut(n){return"onconnect"in Object(n)&&"send"in Object(n)}function Ds(n){return([e="",...t])=>n.send(e,t)}function rl(n){let e=!1;return me(Ds(n),()=>(e&&!n.connected&&Xe(n),e=n.connected,j(n)))}function kr(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function Mn(n){return"invokeScriptWithRoute"in n}function Cn(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw b(r)&&(r.message=r.message.replace(kf,(o,s="",i=s.toUpperCase())=>`${bf[s]??i} `)),r})}function Ws(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(Ws)):n}function br(n){let[e,t]=[Cn(n),Cn(n,{decoder:0})];return{send:(r,o,s)=>{let i=Ye(r,o,s);return s.wantsBuffers?t(i).then(Sn):e(i)},connectionFor:()=>j(n),hidesResends:Mn(n)}}var Ze=class{#e=Number.NEGATIVE_INFINITY;tryStart(e){return Math.abs(e-this.#e)<5e3?!1:(this.#e=e,!0)}reset(){this.#e=Number.NEGATIVE_INFINITY}};var wr=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var wf=2**31-1,Ks=class{#e;constructor(e){this.#e=e}cancel(){Xa(this.#e)}},se=class{#e=new wr(Fs,()=>this.monotonicMs());nowMs(){return Fs()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){let e=Ja();return e[0]*1e3+e[1]/1e6}random(){return Math.random()}randomName(e){return Ya.randomBytes(e).toString("hex")}setTimer(e,t,r){let o=Vs(e,Math.min(Math.max(t,0),wf));return r?.keepsAlive!==!0&&o.unref(),new Ks(o)}defer(e){gr(e)}};var Rf=100,vf=2e3,ol=new WeakMap;function ve(n,e){let t=ol.get(n)??new Us(n);ol.set(n,t);let r={source:e};return{subscribe:(o,s,i=()=>{},a=new se)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var Us=class{#e=new Map;#t=new Map;dropConnections=()=>{for(let{close:e}of[...this.#e.values()])e()};constructor(e){e.reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await t.source.resolveChannelName(e),a=t.source.serverOfChannel(i),l=this.#e.get(a)??this.#n(a,d=>t.source.open(i,d),s);return new Promise((d,c)=>{let u=k=>c(sl(k)),m={owner:t,onMessage:r,onLost:u,refuse:u},f=Ef(l,i,m),h=()=>{let{listeners:k}=f;k.delete(m)&&k.size===0&&il(l,i,f)},y=()=>{l.hasWorked=!0,this.#t.delete(a),m.onLost=()=>o(),d(h)};f.whenSubscribed.then(y,c)})}close(e){for(let t of[...this.#e.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i)&&i.refuse();s.size===0&&il(t,r,o)}t.channels.size===0&&t.close()}}#n(e,t,r){let o=this.#t.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=m=>{if(!i.signal.aborted){this.#e.delete(e),i.abort();for(let{listeners:f}of s.values())Sf(f,m)}},l=m=>{if(!i.signal.aborted&&this.#e.get(e)?.hasWorked!==!0){let f=Math.min(o===void 0?Rf:2*o.backoffMs,vf);this.#t.set(e,{error:sl(m),atMs:r.monotonicMs(),backoffMs:f})}a(m)},d=(m,f)=>{for(let h of s.get(m)?.listeners??[])h.onMessage(f)},c=t({signal:i.signal,onMessage:d,onLost:l}),u={channels:s,pendingUnsubscribes:new Map,whenOpen:c,hasWorked:!1,close:a};return i.signal.aborted||this.#e.set(e,u),c.catch(l),u}};function sl(n){return n instanceof Error?n:new Error("the connection was lost")}function Sf(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function Ef(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>al(n,e,i)),i}function il(n,e,t){if(!al(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function al({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function Rt(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function xn(n){let e,t=async r=>(await n(r)).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function Rr(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var Gs="the connection was lost",ll=new WeakMap;function dl(n,e){let t=ll.get(n)??new Hs(n);ll.set(n,t);let{close:r,...o}=ve(Y(n),Cf(n)),s=!1,i=l=>(s||t.userCount++,s=!0,t.send(l)),a=q(me(i,()=>t.identify()));return{name:e,evaluate:a,evaluateOnDisk:qe({withConnection:Wt({evaluate:a,send:i}),onLost:l=>t.lossListeners.push(l)}),...ue(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:l=>{t.reconnectLimit.tryStart(l)&&t.discard()}}}var Hs=class{userCount=0;lossListeners=[];reconnectLimit=new Ze;#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,_f(e,()=>{this.#r=!0,this.close(),Y(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),j(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#l();if(t!==this.#s)throw new Error(Gs);return new Promise((r,o)=>{this.#t.add(o),Ds(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,Xe(this),Y(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(Gs));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),Y(this.#e).lastError=new Error(Gs))}#l(){return this.#o??=this.#d(),this.#o}async#d(){let e=Y(this.#e);this.#i=new AbortController;let t=await cl(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#l().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function _f(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function cl(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>gr(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function Cf(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await cl(n,t,()=>r());return Rt(t,()=>s.unsubscribe()),Rt(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}import{createHash as Mf}from"node:crypto";var xf="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",Tf=1024,ul=new WeakMap;function ml(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=Mn(n),s=o||t.length>1?void 0:t[0],i=q(br(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,evaluate:async(l,d,c)=>{let u=a.get(l)??Of(l);a.set(l,u);let[m,f=null]=await i(u,d,c);return Lf(n,m||await Af(n,d[0])),f},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&ue(l=>Cn(n)(l).then(Ws))}}function Of({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${xf} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:Mf("sha1").update(t).digest("hex")}}async function Af(n,e){let r=await Cn(n,Mn(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function Lf(n,e){let t=ul.get(n)??new Set;if(ul.set(n,t),t.has(e))return;let r=t.size===0;(!Mn(n)||t.size>=Tf)&&t.clear(),t.add(e),!r&&(Xe(n),Y(n).reconnectListeners.callAll())}function vr(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}var Pf=Symbol("unused"),If=()=>{};function X(n){let e=Tn(()=>n.off?.(Pf,If));return g(e,"off")?e:n}function Tn(n){let e=n();return typeof e=="object"&&e!==null&&e===n()?e:void 0}var Fe=n=>n;function Qs(n){let e=Object.getPrototypeOf(n),t=g(e,"createBuiltinCommand")?e:n;return Fe(t).createBuiltinCommand?.("evalsha")?.string}function $s(n){let e={},t=o=>{e=o};try{Qs(n)?.call({sendCommand:t,options:{}},"",0)}catch{return}return Array.isArray(e.args)&&g(e,"toWritable")&&g(e,"transformReply")?e.constructor:void 0}function fl(n){let e={addedBuiltinSet:new Set};try{Fe(Object.getPrototypeOf(n)).addBuiltinCommand?.call(e,"sendCommand")}catch{return}return e.sendCommand}function hl(n){return $s(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}function pl(n,e){return Fe(n).connectionPool?.getInstanceByKey?.(e)}function js(n){let e=Fe(n).offlineQueue;return["peekBack","shift","push"].every(r=>g(e,r))&&typeof e?.length=="number"?e:void 0}function Ys(n){return Fe(n).offlineQueue?.length??0}function Xs(n){let e=n?.command;return g(e,"reject")?e:void 0}function yl(n){let e=Fe(n).condition?.select;return typeof e=="number"?e:void 0}function gl(n){return Fe(n).manuallyClosing===!0}function kl(n){let e=Fe(n);return!Object.hasOwn(n,"reconnectTimeout")||!Nf(e.reconnectTimeout)?!1:(clearTimeout(e.reconnectTimeout),e.reconnectTimeout=null,!0)}function Nf(n){return typeof n=="number"||g(n,"unref")}function vt(n){return Fe(n).stream}var bl=new WeakSet;function Sr(n,e){if(bl.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&bl.add(n),t}var qf={script:{strings:["evalsha","eval"],buffers:["evalshaBuffer","evalBuffer"]},function:{strings:["fcall"],buffers:["fcallBuffer"]}},Vf=/^(?:bound )+$/;function Je(n){let e=Qs(n),t=s=>(i,a)=>qf[i==="FCALL"?"function":"script"][a?"buffers":"strings"].every(s),r=(s,i)=>Sr(Reflect.get(s,i),e),o=s=>Vf.test(Reflect.get(n,s)?.name)&&r(X(n),s);return{isStock:t(s=>r(n,s)),isForwarded:t(s=>r(n,s)||o(s))}}function Se(n){return g(n,"duplicate")?Tn(()=>n.options)??n:n}var Ff=["connecting","connect","close"];function St(n){let e=X(n);return Y(e,{identity:Se(n),findCloseError:()=>vt(e)?.errored,listNodes:()=>e.nodes?.()??[]})}function zs(n){let{status:e}=n;return e==="end"?!0:(e==="reconnecting"||e==="disconnecting")&&gl(n)}function wl(n,{lastError:e}){return n.status==="reconnecting"?!zs(n):e!==void 0&&Ff.includes(n.status)}function Rl(n){n.status==="reconnecting"&&kl(n)&&n.connect().catch(()=>{})}var Gt=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=Ys(this.#e),o=e(...t);return Ys(this.#e)>r&&this.#r(),o}}withdraw(e){let t=js(this.#e);if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=Xs(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){let e=Xs(js(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var Bf=[["INFO","server"],["CONFIG","GET","appendfsync"],["PING"]],Zs=new WeakMap;function Er(n,e,t){return async r=>{let o=Zs.get(n)??Df(t);return Zs.set(n,o),await o.catch(s=>{throw Zs.delete(n),s}),e(r)}}async function Df(n){let e=new AbortController,t=AbortSignal.timeout(1e4);t.addEventListener("abort",()=>e.abort());try{let r=await Wf(n,e.signal);if(await Promise.allSettled(Bf.map(o=>r?.send(o))),t.throwIfAborted(),r?.isOpen()===!1)throw new Error("the server closes the connection when it receives INFO or CONFIG, as a proxy such as twemproxy does")}finally{e.abort()}}async function Wf(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}var Js=new WeakMap;function _r(n,e){return{isReconnecting:e.isReconnecting,lastFailedProbeAtMs:()=>Js.get(n)?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:t=>{let r=Js.get(n)??new ei(n);Js.set(n,r),r.runIfDue(e,t)}}}var ei=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;#o=()=>{this.#r=!1};constructor(e){this.#e=e,e.readyListeners.add(this.#o)}async runIfDue(e,t){let r=t.monotonicMs(),o=this.#r?5e3:95;if(this.#t||Math.abs(r-this.#n)<o)return;this.#t=!0,this.#n=r;let s=await Kf(e.open,t);this.#t=!1,this.#r=s&&e.isReconnecting(),s||(this.lastFailedAtMs=r),this.#r&&(this.#e.lastError=void 0,e.reconnectNow?.())}};async function Kf(n,e){let t=new AbortController,r=e.setTimer(()=>t.abort(),2e3);try{return await(await n(t.signal)).send(["PING"]),!0}catch{return!1}finally{r.cancel(),t.abort()}}function K(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=S(n);return e===void 0||e===""?Number.NaN:Number(e)}function S(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function On(n){return b(n)&&/\bTRYAGAIN\b|redirections.*\b(ASK|MOVED)\b/.test(n.message)}function Cr(n){return b(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function vl(n){return b(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}async function Et(n,e){return S(await n.send("EVAL","return KEYS[1]",{keys:[e],args:[]}))??e}async function Sl(n,e){return(await n.send("EVAL","return KEYS",{keys:e,args:[]})).map(String)}var Uf=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function An(n){let e=ti(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^Uf[t>>8^e.charCodeAt(r)];return t&16383}function ti(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}function Ht(n,e=""){return typeof e=="string"&&typeof n=="string"?An(bt(e+n)):An(Pa(Buffer.concat([Buffer.from(e),Buffer.from(n)])))}var Gf=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,ni="evalsha",Hf=ri(ni.length)+ni,xl=[],El=new WeakMap;function Tl(n){let e=El.get(n)??Qf(n);return El.set(n,e),e}function Qf(n){let e=$f(n),t=jf();return(r,o,s,i)=>{let{script:a,keys:l,args:d}=r,c=!s.keyPrefix&&(i||l.every(_l)&&d.every(_l)),u=c&&i?t(a.sha1,l,d):void 0,m=u?.commandArgs??Ol(a.sha1,l,d),f=new e(ni,c?xl:m,s);return c&&(f.args=m),f.call=r,f.client=o,f.text=u?.resp,f.isUnanswered=!1,f}}var _l=n=>typeof n=="string";function $f(n){return class extends n{toWritable(t=vt(this.client)??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.client.isCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{Gf.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=xl),this.call=this.text=void 0,super.transformReply(t)}}}function jf(){let n,e;return(t,r,o)=>((n===void 0||n.scriptArgs!==o||n.keys!==r||n.sha1!==t)&&([n,e]=[e?.scriptArgs===o&&e.keys===r&&e.sha1===t?e:Yf(t,r,o),n]),n)}function Yf(n,e,t){let r=Ol(n,e,t),o=Ml(r,!1);return Buffer.byteLength(o)>o.length&&(o=Ml(r,!0)),{sha1:n,keys:e,scriptArgs:t,commandArgs:r,resp:o}}function Ol(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var Cl=Array.from({length:256},(n,e)=>ri(e));function ri(n){return`\r
$${n}\r
`}function Ml(n,e){let t=new Array(2*n.length+2);t[0]=`*${n.length+1}${Hf}`;for(let r=0;r<n.length;r++){let o=n[r],s=e?Buffer.byteLength(o):o.length;t[2*r+1]=s<Cl.length?Cl[s]:ri(s),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}var Xf=16*16384;function ie(n,e=!1){let t=n,{isStock:r,isForwarded:o}=Je(t),s=Zf({send:Jf(t),isWrapped:(c,u)=>!o(c,u),connectionFor:([c])=>zf(t,c),findDecodingOption:()=>(t.options?.redisOptions??t.options)?.stringNumbers?"stringNumbers":void 0}),i=$s(t),a=eh(t);if(i===void 0||a===void 0||e&&!r("EVALSHA"))return s;let l=Tl(i),d=({wantsBuffers:c})=>({replyEncoding:c?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...s,send:(c,u,m)=>{if(!r(c,m.wantsBuffers))return s.send(c,u,m);let{keys:f,args:h}=m,y=[u,String(f.length),...f,...h];return a(new i(c.toLowerCase(),y,d(m)),f[0])},sendCall:c=>!e&&!r("EVALSHA",c.wantsBuffers)?s.sendCall(c):a(l(c,t,d(c),e),c.keys[0])}}function zf(n,e){let t=e===void 0||n.slots===void 0?void 0:pl(n,oi(n,e)?.[0]);return t===void 0?j(n,Se(n)):j(t)}function oi(n,e){return n.slots?.[Ht(e,n.options?.keyPrefix)]}async function Ll(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function Zf(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function Jf(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!g(n,a))throw new TypeError(i?wt:`the client has no ${a}() method`);let l=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,l,...o,...s))}}function eh(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e=fl(n);if(e!==void 0)return(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>th(n,r)),e.call(n,t))}function th(n,e){if(typeof e=="string")return e;let t=String(oi(n,e));for(let r=0;r<Xf;r++)if(String(oi(n,String(r)))===t)return String(r);return String(e)}var Mr=class{#e;#t;#n;constructor(e,t){this.#t=t,this.#e=e,this.#n=Je(e).isStock("EVALSHA")?"safe":"unknown"}get isSafe(){return this.#n==="safe"}whenSafe(e,t){this.#n==="safe"&&t(),this.#n==="unknown"&&(this.#n="checking",Et(ie(this.#e),e).then(r=>{this.#n=r===(this.#e.options?.keyPrefix??"")+e?"safe":"unsafe",this.isSafe?t():nh(this.#t)},()=>{this.#n="unknown"}))}};function nh(n){de("TIDELOCK_CLIENT",`Redis at ${n} is now a replica, and tidelock can't move the locks to the new master, because the client's wrapper rewrites keys. Lock calls fail until the client reconnects. Set reconnectOnError, or use keyPrefix instead of the wrapper.`)}function Pl(n){let e=0,t=!1,r,o=()=>{r=vt(n)};return()=>(t?n.status==="ready"&&(r===void 0||vt(n)!==r)&&e++:n.on("connect",o),t=!0,o(),e)}var rh={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null},Il=new WeakMap;function Nl(n){let e=Il.get(n)??new si(n);return Il.set(n,e),e}var si=class{current;#e=new WeakSet;#t=0;#n=new Set;#r;#o=new Ze;#s;#i;constructor(e){this.#r=e}addUser(e){this.#e.has(e)||this.#t++,this.#e.add(e)}removeUser(e){this.#e.delete(e)&&--this.#t===0&&this.#l()}track(e){return new Promise((t,r)=>{this.#n.add(r),Promise.resolve(e).then(t,r).then(()=>this.#n.delete(r))})}open(e,t){let r=yl(e);if(e.status!=="ready"||r===void 0||!this.#o.tryStart(t))return;if(this.#s===void 0)for(let s of["close","select"])e.on(s,()=>this.#l());this.#s=e,xr(this.#i);let o=e.duplicate({...rh,db:r});this.#i=o,this.#a(o),o.connect().catch(()=>{})}#a(e){let t=!1;e.on("error",()=>{}),e.on("ready",()=>{t=!0,e===this.current?this.#r.reconnectListeners.callAll():e!==this.#i?xr(e):(this.#i=void 0,this.#d(e))}),e.on("close",()=>{t&&e===this.current&&this.#r.noteDisconnect(),t=!1}),e.on("end",()=>e===this.current&&this.#l())}#l(){xr(this.#i),this.#i=void 0,this.#e=new WeakSet,this.#t=0,this.current!==void 0&&(this.#o.reset(),this.#d(void 0))}#d(e){if(this.current?.status!=="ready")for(let t of this.#n)t(new Error("the connection to the master was closed"));this.#n.clear(),xr(this.current),this.current=e,this.#s?.status==="ready"&&(this.#r.noteDisconnect(),this.#r.reconnectListeners.callAll())}};function xr(n){n?.status!=="end"&&n?.disconnect()}function Ee(n){return An(bt(n))}var oh={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},ql="";function Vl(n){return{resolveChannelName:Je(n).isForwarded("EVAL")?async e=>(n.options?.keyPrefix??"")+e:xn(e=>Et(ie(n),e)),serverOfChannel:()=>ql,open:(e,t)=>Wl(n,t,!1)}}function Fl(n){let e=t=>n.slots?.[Ee(t)]?.[0]??ql;return{resolveChannelName:xn(t=>Et(ie(n),t)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return Wl(i,r,!0)}}}async function Bl(n,e){let t=Dl(n,e);return t.on("error",()=>{}),await t.connect(),{send:r=>t.call(...r),isOpen:()=>t.status!=="end"}}function Dl(n,e){let t=n.duplicate(oh);return Rt(e,()=>{t.status!=="end"&&t.disconnect()}),t}async function Wl(n,{signal:e,onLost:t,onMessage:r},o){let s=Dl(n,e);for(let d of["error","close","end","moved"])s.on(d,t);for(let d of["message","smessage"])s.on(d,r);await s.connect();let i={subscribe:d=>s.subscribe(d),unsubscribe:d=>s.unsubscribe(d)},{ssubscribe:a,sunsubscribe:l}=s;return!o||!hl(s)||!a||!l?i:Rr(i,{subscribe:d=>a.call(s,d),unsubscribe:d=>l.call(s,d)})}function Ul(n,e){let t=St(n),r=Nl(t),o=Kl(n),s=new Mr(n,e),i=o,a=!1,l="",d=()=>r.current===void 0||!s.isSafe?o:(a||r.addUser(o),i.client!==r.current&&(i=Kl(r.current)),i),c=u=>{a||(r.addUser(o),r.open(X(n),u))};return{evaluate:(u,m,f)=>{l=m[0]??l;let h=d(),y=h.evaluate(u,m,f);return h===o?y:r.track(y)},evaluateOnDisk:(...u)=>d().evaluateOnDisk(...u),syncedRun:()=>d().syncedRun(),info:()=>d().info(),connectionError:()=>d().connectionError(),isReconnecting:()=>d().isReconnecting(),probeServer:u=>d().probeServer(u),lastFailedProbeAtMs:()=>d().lastFailedProbeAtMs(),...ve(t,Vl(n)),leaveReplica:u=>s.whenSafe(l,()=>c(u)),withdrawRequests:u=>{a=!0,o.withdrawRequests(u),r.removeUser(o)}}}function Kl(n){let e=X(n),t=St(n),r=new Gt(e),o=l=>Bl(n,l),s=r.track(q(ie(n,!0))),i=r.track(l=>Ll(n,l)),a=Er(Se(n),i,o);return{client:n,evaluate:s,withdrawRequests:l=>r.withdraw(l),evaluateOnDisk:qe({withConnection:Wt({evaluate:s,send:a}),onLost:l=>e.on("close",l),countHandoffs:Pl(e)}),...ue(a),..._r(t,{isReconnecting:()=>wl(e,t),open:o,reconnectNow:()=>Rl(e)}),connectionError:()=>t.lastError}}function Tr(n,e){vr(n,e,"locks");let t=Hl(n)??e;if(!lh(n))return{name:t,evaluate:ah(n)};let r=X(n);return{name:t,isCluster:n.isCluster===!0,maxQueueMs:()=>ih(r.options),isClosed:()=>zs(r),...n.isCluster===!0?sh(n):Ul(n,t)}}function sh(n){let e=new Gt(X(n));return{evaluate:e.track(q(ie(n,!0))),withdrawRequests:t=>e.withdraw(t),...ve(St(n),Fl(n))}}function ih(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function ah(n){let e=q(ie(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function lh(n){return g(n,"duplicate")&&g(n,"on")}var dh="mymaster";function Gl(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${Hl(n)} (${t.sort().join(", ")})`}function Hl(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:l}=e;if(typeof l!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??dh}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}import{subscribe as mh}from"node:diagnostics_channel";var Qt=n=>g(n,"getSlotMaster"),et=n=>g(n,"getMasterNode"),Or=n=>g(n,"release")&&g(n,"withTypeMapping"),tt=n=>g(n,"execute"),Be=n=>!g(n,"withTypeMapping");function $t(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var Ql="node-redis:connection:handoff",De=n=>n,ch=n=>Tn(()=>De(n)._self);function E(n){return ch(n)??X(n)}function Ar(n){return!Be(n)&&typeof De(n)._self!="object"}function jt(n){return De(n).options??De(n)._options}function We(n){return{...De(n).commandOptions,...De(n)._commandOptions}}function $l(n,e){let t=E(n);if(!uh(t))return n.withTypeMapping(e);let r={value:{...We(n),typeMapping:e}},o=n.withTypeMapping===t.withTypeMapping?n:t;return Object.create(o,{commandOptions:r,_commandOptions:r})}function uh(n){if(!(et(n)||Or(n))||!("commandOptions"in n))return!1;let e={};return Object.create(n,{_commandOptions:{value:{typeMapping:e}}}).commandOptions?.typeMapping!==e}function Lr(n){return!Be(n)&&(tt(n)||g(E(n),"_execute"))}function _e(n,e){let t=e;return tt(n)?De(n).execute(t):De(E(n))._execute(!1,t)}function jl(n,e){if(tt(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(E(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:De(e).commandOptions}})}var Pr={count:0,isSubscribed:!1};function Yl(){return Pr.isSubscribed||mh(Ql,()=>Pr.count++),Pr.isSubscribed=!0,Pr.count}function fe(n){return Y(E(n))}function ii(n,e){let t=E(n),r=fe(t);return _r(r,{isReconnecting:()=>r.lastError!==void 0&&t.isOpen===!0&&t.isReady!==!0,open:e})}var Xl=new WeakMap,Ir=class{#e;#t;constructor(e){let t=E(e);this.#e=Xl.get(t)??{unanswered:new Set,withdrawn:new Set},Xl.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(fh(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&zl(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await zl(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function zl(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function fh(n,e){let{withCommandOptions:t}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...We(n)})}var hh={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},ph=new Error("the client must not renew a lost subscription"),ai="";function Jl(n,e){return{resolveChannelName:e,serverOfChannel:()=>ai,open:(t,r)=>li(qr(n,r.signal),r,!1)}}function ed(n,e){return{resolveChannelName:e,serverOfChannel:()=>ai,open:async(t,r)=>{let o=await _e(n,async i=>i),s=qr(o,r.signal);return et(n)&&(o.on("end",r.onLost),r.signal.addEventListener("abort",()=>o.off("end",r.onLost))),li(s,r,!1)}}}function td(n,e){let t=r=>n.getSlotMaster(Ee(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??ai},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return li(qr(i,o.signal),o,!0)}}}async function Nr(n,e){let t=qr(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function qr(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&Zl(o).catch(()=>{}),ph),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...hh,...yh(n),socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return Rt(e,()=>s.then(()=>Zl(o))),o}function yh({options:n}){return n?.credentialsProvider?.type==="streaming-credentials-provider"?{}:{RESP:2}}async function li(n,{onLost:e,onMessage:t},r){for(let l of["error","end","sharded-channel-moved"])n.on(l,e);await n.connect();let o=(l,d)=>t(d,l),s={subscribe:l=>n.subscribe(l,o),unsubscribe:l=>n.unsubscribe(l)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:Rr(s,{subscribe:l=>i.call(n,l,o),unsubscribe:l=>a.call(n,l)})}async function Zl(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}var nd={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[rd,od,gh]=[36,43,58],kh={[rd]:Buffer,[od]:Buffer},sd=(n,e)=>e(n);function nt(n,e={}){let{withView:t=sd}=e,r=n,o=()=>j(E(r)),s={send:(...i)=>t(r,a=>id(a,i)),connectionFor:o,isWrapped:i=>Vr(r,i),findDecodingOption:i=>ad(We(r).typeMapping,i)};return Qt(r)?{...s,connectionFor:([i])=>wh(r,i,e)??o()}:Lr(r)&&!Ar(r)?bh(s,r,e):{...s,hidesResends:et(r)||Or(r)}}function Vr(n,e){if($t(n)!==n)return!1;let t=n[nd[e]]??n.evalSha;return!Sr(t,Object.getPrototypeOf(n)?.EVALSHA)}function bh(n,e,t){let{withView:r=sd,onBorrow:o}=t,s=We(e).typeMapping,i=l=>{let d=Vr(e,"EVALSHA")?E(e):e;return r(d,c=>_e(d,u=>(o?.(E(u)),s??=We(u).typeMapping,l({send:(...f)=>id(c,f,u),connectionFor:()=>j(E(u))},u))))},a=l=>{o===void 0||l.isOpen!==!0||_e(l,async d=>o(E(d))).catch(()=>{})};return{...n,connectionFor:()=>{},borrow:i,get hidesResends(){return!tt(e)&&Vr(e,"EVALSHA")},sendCall:l=>{if(Vr(e,"EVALSHA")){let c=E(e);return l.sendThrough(n).finally(()=>a(c))}let d=0;return i(c=>(l.mayHaveRun||=d++>0,l.sendThrough(c)))},findDecodingOption:l=>ad(s,l)}}function id(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(Be(n)&&(a||e==="FCALL"||Qt(n))){if(a&&!g(n,"sendCommand"))throw new TypeError(wt);let c=Qt(n)?[s[0],!1]:[];return $t(n).sendCommand(...c,Ye(e,t,r),{returnBuffers:a})}let l=a?$l(n,kh):$t(n),d=o===void 0?l:jl(o,l);return Promise.resolve(d[nd[e]](t,{keys:[...s],arguments:[...i]}))}function ad(n,e){return!n||e?void 0:n[gh]===String||n[rd]===Buffer||n[od]===Buffer?"typeMapping":void 0}function wh(n,e,{onBorrow:t}){if(e!==void 0)try{let r=n.getSlotMaster(Ht(e,jt(n)?.keyPrefix));return r.client!==void 0&&g(r.client,"on")&&t?.(E(r.client)),Rh(r)}catch{return}}function Rh(n){return j(E(n.client??n))}var ld=6379,vh=5e3;function di(n,e){if(Lh(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new Ir(n),r=Eh(n,e,t),o=Sh(E(n)),s=fe(n);return{...r,...Ar(n)&&g(n,"on")&&{weakness:"several-databases"},evaluate:async(i,a,l,d)=>{o();let c=await r.evaluate(i,a,l,d);return s.noteReply(),c},maxQueueMs:()=>_h(n),isClosed:o,withdrawRequests:(i,a)=>t.withdraw(a)}}function Sh(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function Eh(n,e,t){return Qt(n)?Oh(n,e,t):et(n)?Th(n,e,t):tt(n)?xh(n,e,t):g(n,"duplicate")?Ch(n,e,t):{name:e,evaluate:q(nt(n))}}function _h(n){let e=jt(n);if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=We(n).timeout;return(t===vh?e?.commandOptions?.timeout:t)||void 0}function Ch(n,e,t){let r=Mh(n,t),o=Be(n)?me(r,nt(n).connectionFor):Fr(n,t);return{name:Ph(n)??e,evaluate:q(o),evaluateOnDisk:md(n,o,r),...ue(Br(n,r)),...ii(n,s=>Nr(n,s)),...ve(fe(n),Jl(n,ci(o)))}}function Fr(n,e){return nt(n,{withView:(t,r)=>e.send(t,r),onBorrow:cd(n)})}function cd(n){let e=fe(n);return t=>e.watchReconnects(t)}function Mh(n,e){if(!Be(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??fe(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>$t(n).sendCommand([...r],o))}function xh(n,e,t){let r=Fr(n,t),o=q(r),s=fe(n);return{name:e,evaluate:async(i,a,l)=>{let d=await o(i,a,l);return s.noteReady(),d},...ii(n,async i=>Nr(await _e(n,async a=>a),i)),...ud(n,r),info:async()=>String(await _e(n,i=>Br(i)(["INFO"])))}}function Th(n,e,t){let r=Fr(n,t),o=q(r);return Lr(n)?{name:e,evaluate:o,...ud(n,r)}:{name:e,evaluate:o,weakness:"hidden-reconnects"}}function Oh(n,e,t){let r=Fr(n,t),o=Be(n)?async s=>s:ci(r);return{name:e,isCluster:!0,evaluate:q(r),...ve(fe(n),td(n,o))}}function ud(n,e){return{evaluateOnDisk:Ah(n,e),syncedRun:()=>_e(n,t=>As(Br(t))),...ve(fe(n),ed(n,ci(e)))}}function Ah(n,e){let t=cd(n),{borrow:r,isWrapped:o}=nt(n,{onBorrow:t});if(r!==void 0&&!o?.("EVALSHA"))return dd(r);let s=dd(a=>_e(E(n),l=>{t(E(l));let{connectionFor:d}=nt(l);return a(me(c=>l.sendCommand([...c]),d),l)})),i=!1;return async(a,l,d,c)=>{let u=i?l:await Sl(e,l);return i=u.every((m,f)=>m===l[f]),s(a,u,d,c)}}function dd(n){let e=new WeakMap;return(...t)=>new Promise((r,o)=>{n((s,i)=>{let a=e.get(i)??md(i,s);return e.set(i,a),a(...t).then(r,o)}).catch(o)})}function md(n,e,t){return qe({withConnection:Wt({evaluate:q(e),send:Br(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])n.on(o,r)},countHandoffs:Yl})}function Br(n,e=t=>n.sendCommand([...t])){return Er(E(n),e,t=>Nr(n,t))}function ci(n){return xn(e=>Et(n,e))}function Lh(n){return g(n,"EVALSHA")&&!g(n,"on")&&!g(n,"withCommandOptions")}function Ph({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||ld}`}return`${e?.host??"localhost"}:${e?.port??ld}`}var fd=/, command was: \[.*$/s;function Wr(n){return typeof n?.client?.request=="function"}function hd(n,e){let{baseUrl:t=""}=Dr(n);return{name:URL.canParse(t)?new URL(t).host:e,evaluate:q(ui(n)),lastSeenRestartRecords:new Map}}function ui(n){let e=t=>me(r=>qh(t,pd(r)),()=>{});return{...e(Dr(n)),hidesResends:Ih(Dr(n)),sendCall:t=>t.sendThrough(e(Nh(Dr(n),t)))}}function Ih({baseUrl:n,retry:e}){return n!==void 0&&typeof e?.backoff!="function"}function Nh(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function pd(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function qh(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!fd.test(o.message))throw o;return{result:void 0,error:o.message.replace(fd,"")}});if(r!==void 0)throw new Error(r);return t}function Dr(n){return n.client}function mi(n,e){let t=n(),r=e(),o,s,i=[],a=[],l=new WeakMap([[t,r]]),d=new Set([r]),c=new Ze;function u(){let h=n();if(h===t)return r;let y=l.get(h);return r=y??m(h),t=h,(y===void 0||c.tryStart((o??new se).monotonicMs()))&&f(),d.add(r),r}function m(h){let y=e();l.set(h,y);for(let k of i)y.onReconnect?.(k);for(let k of a)y.onClosed?.(k);return y}function f(){let h=[...d];d.clear(),s=o?.monotonicMs(),Ve(()=>{for(let y of h)y.dropSubscriptions?.(),y.close?.();for(let y of i)y()})}return{...Vh(r,u),evaluate:(h,y,k,v)=>u().evaluate(h,y,k,v),onReconnect:h=>{i.push(h),r.onReconnect?.(h)},onClosed:h=>{a.push(h),r.onClosed?.(h)},lastDisconnectAtMs:h=>{o=h;let y=r.lastDisconnectAtMs?.(h)??s;return y===void 0?void 0:Math.max(y,s??y)},close:async()=>{await Promise.all([...d].map(h=>h.close?.()))},withdrawRequests:async(h,y)=>{await Promise.all([...d].map(k=>k.withdrawRequests?.(h,y)))}}}function Vh(n,e){let t={};for(let[r,o]of Object.entries(n))typeof o=="function"&&(t[r]=(...s)=>Reflect.get(e(),r)?.(...s));return{...n,...t}}function Kr(n,e){if(typeof n=="function")return{name:e,evaluate:n};if(g(n,"evaluate"))return n;if(En(n))return Ln(n,Ba(n,e));if(g(n,"ioredis")){let t=n.connect?.();return t?Kr(t,e):Da(n,e)}if(Wr(n))return hd(n,e);if(Ut(n))return Ln(n,dl(n,e));if(kr(n))return Ln(n,ml(n,e));if(g(n,"evalSha")&&g(n,"eval"))return Wh(n,e);if(g(n,"evalsha")&&g(n,"eval"))return(Dh(n)?Tr:Kh)(n,e);throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function Ur(n){let e=n.map((t,r)=>{let o=Kr(t,`instance-${r+1}`);return Fh(t)?{name:o.name,evaluate:Bh()}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:Gl(n[r]);return s===void 0?t:{...t,name:s}})}var yd="ioredis-mock can't run the Lua scripts of the locks. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))";function Fh(n){return"shaScripts"in n&&"customCommands"in n}function Bh(){let n=!1;return()=>{throw n||process.emitWarning(yd,{type:"TidelockWarning",code:"TIDELOCK_MOCK"}),n=!0,new Error(yd)}}function Dh(n){return"core"in n&&!g(n,"on")}function Wh(n,e){return g(n,"on")?mi(()=>E(n),()=>Ln(E(n),di(n,e),fe(n))):{...di(n,e),weakness:"hidden-reconnects"}}function Kh(n,e){if(!g(n,"on"))return{...Tr(n,e),weakness:"hidden-reconnects"};let t=Je(n).isForwarded("EVALSHA")?X(n):n;return mi(()=>Se(n),()=>Ln(t,Tr(n,e),St(n)))}var gd=new WeakMap;function Ln(n,e,t=Y(n)){let r=gd.get(n)??new Map;return gd.set(n,r),e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:r,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:o=>t.reconnectListeners.add(o),onClosed:o=>t.endListeners.add(o)}}function kd(n,e){de("TIDELOCK_EVICTION",`Redis at ${n} has maxmemory-policy ${e}. When its memory is full, it can evict a lock that is held, and two clients will hold that lock. Set maxmemory-policy to noeviction, or keep locks on another server.`)}function bd(n,e){de("TIDELOCK_UNKNOWN_SERVER",`Scripts on Redis at ${n} can't identify the server, so tidelock can only notice a restart ${e?"when a client connects or reconnects":"by a lost connection"}. After data loss, two clients may hold the same lock. If an ACL forbids INFO and OBJECT, allow one of them. Some servers, such as Kvrocks, have no run ID at all. If yours never loses a write, set restart: 'disk'.`)}function wd({name:n,weakness:e},t){e==="several-databases"?de("TIDELOCK_CLIENT",`The Redis client for ${n} is a multi-database client (createMultiDbClient), or a version of node-redis that tidelock doesn't know. Processes that use different databases can hold the same lock. Give the locks a plain client for one server, or one for each of three servers. If yours is a plain client, update tidelock.`):e==="hidden-reconnects"&&t.mode==="record"&&!t.quarantinesNewServers&&de("TIDELOCK_CLIENT",`tidelock can't see when the Redis client for ${n} reconnects, so after a restart without data, two clients may hold the same lock. Pass the client itself or a Proxy of it, or set quarantineNewServers. If you do pass the client itself, update tidelock.`)}function fi(n,e,t){de("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using ${e}. After a server loses data, two clients may hold the same lock. Give all of them ${t}, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function Rd(n){de("TIDELOCK_DATABASE",`Your Redis client uses database ${n}, so tidelock/node-redlock stores its locks there, as redlock does. @sesamecare-oss/redlock stores them in database 0, and would not see them. If you are replacing that package, add db: 0 to the settings. Otherwise add db: ${n} to silence this warning.`)}function hi(n){de("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}var Uh=Symbol.for("tidelock.world");function Gr(n){let e=n.map(a=>Object(a)[Uh]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let l=Hh(a);l===void 0?r=!0:t.add(l)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new se;return new pi([...t],i,r)}function vd(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${yt(n)}`)}function Sd(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity?.(),i=()=>{s!==void 0&&e.countActivity?.()===s&&hi(n.name)},a=n.evaluate(...o),l=a;return l?.then===void 0?i():l.then(()=>{i(),r&&Gh(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function Gh(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&hi(n.name)}var pi=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function Hh(n){let{core:e}=Object(yr(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{createHash as yp}from"node:crypto";var Ed=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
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
`;var _d=`-- Restarts the idle time of the marks that a holder has just used.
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
`;var jh="--[[tidelock fence]] ",Yh=" --[[end of fence]] ",Xh=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,zh=n=>Xh.exec(n)?.[0].length??0;function Cd(n,e){let t=zh(n);return n.slice(0,t)+jh+e+Yh+n.slice(t)}function yi({keys:n,args:e},t,r){return{keys:[...t,...n],args:[String(t.length),String(r),...e]}}var Md=new WeakMap,xd=new WeakSet;function Hr(n){let e=Md.get(n);return e===void 0&&(e=Zh(n),Md.set(n,e)),e}function Zh(n){if(Wr(n))return ui(n);if(Ut(n))return rl(n);if(kr(n))return br(n);if(Ld(n))return nt(n);if(Pd(n))return Ka(n);if(!g(n,"evalsha")&&!g(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return vr(n,"the first argument","scripts"),ie(n)}function Td(n,e,t){let r=Hr(n).findDecodingOption?.(t);return r!==void 0&&Jh(n,r),Pd(n)?Ad(e):e}function Jh(n,e){let t=Ld(n)?E(n):Se(n);xd.has(t)||(xd.add(t),process.emitWarning(`Replies of typed scripts may not match their declared types, because the Redis client's ${e} option changes how numbers or strings are decoded. Pass a client without that option, or convert the replies yourself.`,{type:"TidelockWarning",code:"TIDELOCK_REPLY_TYPES"}))}function Od(n,e){return Ht(e,jt(n)?.keyPrefix)}function Ad(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(Ad):n}function Ld(n){return g(n,"evalSha")}function Pd(n){return g(n,"ioredis")}function $(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function ne(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function Yt(n,e){return 2*e*n+2}function Id(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function Qr(n,e){return n.ttlMs-n.driftMs-ne(n.since,e)}var Pn=1e3,Nd=256,gi=1024,he=5,ki=1e4,bi=200,ep=1e3,qd=1e4,z=366*864e5,tp=200,np=.1,rp=2e3,op=.25,sp=()=>0,ip=["record","run-id","disk","nothing"],$r=(n,e)=>lr(e,n),ap={ttlMs:{scope:"redlock",fallback:ki,parse:(n,e,t)=>Ri(t,n)},minValidityMs:{scope:"redlock",fallback:0,parse:(n,e,{maxTtlMs:t})=>Qe(e,n,0,t)},waitMs:{scope:"redlock",fallback:1e4,parse:cp},retry:{scope:"redlock",fallback:{},parse:up},renew:{scope:"redlock",fallback:!1,parse:$r},label:{scope:"redlock",fallback:"",parse:Xr},maxHoldMs:{scope:"redlock",fallback:Number.POSITIVE_INFINITY,parse:dp},signal:{scope:"call",fallback:void 0,parse:n=>Si(n)},shared:{scope:"call",fallback:!1,parse:$r},permits:{scope:"call",fallback:0,parse:(n,e)=>N(e,n,1,Pn)},reentrant:{scope:"call",fallback:!1,parse:$r},fair:{scope:"call",fallback:!1,parse:$r}},jr=new Map(Object.entries(ap)),_t=[...jr.keys()],wi=_t.filter(n=>jr.get(n)?.scope==="redlock"),lp=Object.fromEntries([...jr].map(([n,e])=>[n,e.fallback]));function Vd(n){let e=Xr(`${Aa()}:${process.pid}`.slice(-bi)),t=N("maxTtlMs",n.maxTtlMs??z,he,z),r=n.instanceTimeoutMs,o={...lp,ttlMs:Math.min(ki,t),label:e,awaitsSlowReplies:!1,waitsOutGrace:n.waitMs===void 0};return Fd(o,n,wi,{maxTtlMs:t}),{...o,callDefaults:o,clockRateBound:Qe("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:r===void 0?void 0:Qe("instanceTimeoutMs",r,1,t),spareAfterMs:Qe("spareAfterMs",n.spareAfterMs??Math.min(20,t),0,t),restart:dr("restart",n.restart??"record",ip),quarantineNewServers:lr("quarantineNewServers",n.quarantineNewServers??!1),waitForDisk:lr("waitForDisk",n.waitForDisk??!1),maxTtlMs:t,protectedTtlMs:n.maxTtlMs??ki,processLabel:e,tombstoneMs:N("tombstoneMs",n.tombstoneMs??1e4,0,z),counterIdleMs:N("counterIdleMs",n.counterIdleMs??3e5,1e3,z),prefix:In("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new se}}function Ce(n,e){let t={...n.callDefaults},r=Object.getPrototypeOf(e)===Object.prototype;if(Fd(t,e,r?Object.keys(e):_t,n),t.fair&&(t.shared||t.permits>0))throw new RangeError("fair cannot be combined with shared or permits");if(t.permits>0&&t.shared)throw new RangeError("permits cannot be combined with shared");return t.maxHoldMs<t.ttlMs&&(t.ttlMs=t.maxHoldMs),vi(n,t.ttlMs,t.minValidityMs),e.waitMs!==void 0&&(t.waitsOutGrace=!1),t.waitMs===0&&(t.awaitsSlowReplies=!0,n.world.isManual===!0&&(t.retry=sp)),t}function Fd(n,e,t,r){for(let o of t){let s=jr.get(o),i=e[o];s===void 0||i===void 0||i===null&&s.scope==="redlock"||(n[o]=s.parse(i,o,r))}}function Ri(n,e){if(Number.isInteger(e)&&e>=he&&e<=n.maxTtlMs)return e;if(e>n.maxTtlMs&&n.maxTtlMs<z)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${yt(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return N("ttlMs",e,he,n.maxTtlMs)}function vi(n,e,t=n.minValidityMs){if(t===0)return t;let r=Qe("minValidityMs",t,0,n.maxTtlMs),o=e-Yt(e,n.clockRateBound);if(r<o)return r;throw new RangeError(`minValidityMs must be less than ${o}, the validity of a lock with a ttlMs of ${e}, got ${r}`)}function Si(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function Yr(n){if(typeof n=="string"&&n!==""&&n.length<=gi)return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>Nd)throw new RangeError(`a lock can have at most ${Nd} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(t===""||t.length>gi)throw new RangeError(`a resource name must have 1 to ${gi} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function I(n,e=qd){let t=Math.max(ep,T(n,n.maxTtlMs));return Math.max(t,Math.min(e,qd))}function T(n,e){let t=n.waitForDisk?Math.min(rp,e*op):Math.min(tp,e*np);return Math.min(n.instanceTimeoutMs??t,e)}function Xr(n){if(typeof n!="string")throw new TypeError(gt("label","a string",n));if(n.length>bi)throw new RangeError(`label must have at most ${bi} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function dp(n){return n===Number.POSITIVE_INFINITY?n:N("maxHoldMs",n,he,z)}function cp(n){return n===Number.POSITIVE_INFINITY?n:Qe("waitMs",n,0,z)}function up(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&Qe(`retry.${e}`,n[e],0,z);return n}function In(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);return e}var Bd=`-- The beginning of a guarded script: placed before your own script, it lets that run only for the holder that has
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
`;function Dd(n){let e=Bd.split(`
`).map(t=>t.trim()).filter(t=>t!==""&&!t.startsWith("--"));return Cd(n,e.join(" "))}var Wd=Symbol.for("tidelock.apply-script");function Kd(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(fp(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${hp(n)}${t}`)}function fp(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function hp(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function Ud(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,Wd);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function Gd([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>pp(i)?String(i):Kd(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function pp(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var gp=we({prefix:!0,idleMs:!0}),kp=/STALETOKEN (\d+) (\d+)/,bp=256,zr=class{#e;#t;#n;#r;#o=Ei("enter",Ed);#s=Ei("touch",_d);#i=new Map;constructor(e,t={}){this.#e=Ut(e)?void 0:Kr(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||En(e)?void 0:e,be(t,gp,{ownerName:"redisFence",aliases:{keyPrefix:"prefix",ttlMs:"idleMs"}});let{prefix:r="fence:",idleMs:o=0}=t;this.#n=In("prefix",r),this.#r=N("idleMs",o,0,Number.MAX_SAFE_INTEGER)}async enter(e,t){Ne(e),t?.throwIfAborted();let r=[String(e.token),String(this.#r)],o=this.#f(e);this.#m(o);let s=await this.#l(new Re(this.#o,o,r),t),i=Array.isArray(s)?S(s[0]):void 0;if(i==="entered")return;if(i!=="stale")throw new Error("unexpected reply from the fence's script");let[,a,l]=s;throw new ce(Qd(e,K(a),K(l)))}async eval(e,t,...r){return this.#a(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#a(e,t,r,!0)}#a(e,t,r,o){if(Ne(e),o&&this.#t===void 0)throw new TypeError(wt);return typeof t=="string"||Buffer.isBuffer(t)?this.#d(e,{...Gd(r),source:String(t),wantsBuffers:o}):Ud(t,r,async s=>{let i=await this.#d(e,{...s,source:t.source,wantsBuffers:o});return this.#t===void 0?i:Td(this.#t,i,o)})}async#l(e,t){if(this.#t!==void 0)return e.run(Hr(this.#t));let[r,o]=[e.keys.map(Hd),e.args.map(Hd)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#d(e,t){let{keys:r,args:o}=yi(t,this.#f(e),e.token);this.#m(r);let s=new Re(this.#h(t.source),r,o,t.wantsBuffers);if(t.signal?.throwIfAborted(),this.#t!==void 0&&Hr(this.#t).hidesResends){let a=yi({keys:[],args:[]},this.#f(e),e.token);await this.#c(e,new Re(this.#h(""),a.keys,a.args)),s.mayHaveRun=!0}let[i]=await Promise.all([this.#c(e,s,t.signal),this.#u(e)]);return i}async#c(e,t,r){try{return await this.#l(t,r)}catch(o){let s=b(o)?kp.exec(o.message):null;if(s===null)throw o;let i=Qd(e,Number(s[1]),Number(s[2]));throw t.mayHaveRun?new vn(i):new ce(i)}}async#u(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#l(new Re(this.#s,this.#f(e),t)).catch(()=>{})}#m(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>Od(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#f({resources:e}){return e.map(t=>this.#n+(/\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#h(e){let t=this.#i.get(e);return t===void 0&&(this.#i.size>=bp&&this.#i.clear(),t=Ei("guard",Dd(e)),this.#i.set(e,t)),t}};function Hd(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function Qd({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function Ei(n,e){return{name:n,source:e,sha1:yp("sha1").update(e).digest("hex")}}import{AsyncLocalStorage as wp}from"node:async_hooks";var _i=class{#e=new wp;#t=0;async run(e,t){let r=this.#e.getStore();for(;r?.isOpen===!1;)r=r.outer;let o={heldLock:e,outer:r,isOpen:!0};this.#t++;try{return await this.#e.run(o,t)}finally{o.isOpen=!1,--this.#t===0&&!je()&&this.#e.disable()}}enclosingLocks(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.isOpen&&e.push(t.heldLock);return e}},rt=new _i;function Z(n,e,t=n){let o=e.includes("{")||e.includes("}")?Rp(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function Ke(n,e,t){return Z(`${n}permit:${t}:`,e,`${n}permit:0:`)}function $d(n,e,t){return Array.from({length:t},(r,o)=>Ke(n,e,o))}function jd({tombstonePrefix:n}){return`${n}older`}function Ci(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function Zr(n,e){return`${n}:${e?"tokens":"memory"}`}var Xt=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return Ee(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return Ci(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[Ee(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function Rp(n){return ti(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}var Mi="broken ",vp=/^\d+$/;function Yd(n,e){let t=typeof n=="number"||typeof n=="bigint"?String(n):S(n);if(t===String(e.length))return e;let r=t?.split(`
`);return r?.length===e.length?r.map(Sp):void 0}function re(n,e){return Array.isArray(n)&&n[0]===e}function Sp(n){return vp.test(n)?Number(n):n.startsWith(Mi)?[Mi.trimEnd(),n.slice(Mi.length)]:n.split(" ")}function Jr(n,e,t){return{script:"acquire",keys:Ct(n),args:[String(n.resources.length),n.value,String(e),String(t+1)],expectedAnswer:t+1,cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function Xd(n,e,t){return{...zd(n,e,t,0),claim:n,ttlMs:e,isAcquisition:!0}}function zd(n,e,t,r){return{script:"share",keys:Ct(n),args:[...zt(n),String(e),String(t),String(r)]}}function Zd(n,e,t){return{script:"want",keys:n.map(({lock:r})=>r),args:[String(n.length),String(e),t]}}function xi(n,e,t,r){return{script:"queue",keys:n.flatMap(({queueKey:o,livenessKey:s})=>[o,s]),args:[String(n.length),e,String(t),String(r)]}}function Jd(n,e,t){return n.mode==="shared"?zd(n,e,t,t):{script:"join",keys:Ct(n),args:[...zt(n),String(e),String(t)]}}function ec(n,e){return{script:"raise",keys:n.resources.flatMap(({lock:t,tokenCounter:r})=>[t,r]),args:[...zt(n),String(e)]}}function tc(n,{ttlMs:e,token:t,action:r,insistsOn:o="-"}){let{mode:s="exclusive"}=n;return{script:"extend",keys:Ct(n,jd),args:[...zt(n),String(e),String(t),s,r,o]}}function Me(n,e){let t=n.resources.map(({lock:o})=>o),r=[n.value,String(e)];return{script:"touch",keys:t,args:r,expectedAnswer:t.length,claim:n,ttlMs:e,isAcquisition:!1}}function Ti(n,e,t,r){return{...nc(n,e,t,r),claim:n,ttlMs:e,isAcquisition:!0}}function eo(n,e){return nc(n,0,0,e)}function nc(n,e,t,{ticket:r,client:o,previousValue:s}){let i=[String(e),String(t+1),String(r),o,s];return{script:"wait",keys:[...Ct(n),...n.resources.map(ic)],args:[...zt(n),...i]}}function to(n,e="-"){return{script:"scan",keys:[n[0].queue,...n.map(({lock:t})=>t)],args:[e]}}function no(n,e,t,r){return Ti(n,e,t,rc(r))}function ro(n,e){return eo(n,rc({ticket:e,reservation:n.value}))}function rc({ticket:n,reservation:e}){return{ticket:n,client:`*${e}`,previousValue:e}}function Oi(n,{ttlMs:e,tombstoneMs:t},r){return{script:"adopt",keys:[...Ct(n),...n.resources.map(({tombstonePrefix:o})=>o+$e(r.value))],args:[...zt(n),String(e),r.value,String(r.token),String(t)],claim:n,ttlMs:e,isAcquisition:!0}}function oc({lock:n,tokenCounter:e}){return{script:"peek",keys:[n,e],args:[]}}function Ai(n,e,t="read"){return{script:"schedule",keys:[n],args:[String(e),t]}}var Ep={nobody:"0",waiters:"1",sweep:"2"};function A(n,e,t,r=0){return{script:"release",keys:Ct(n,ic),args:[String(n.resources.length),n.value,Ep[e],String(r)],expectedAnswer:n.resources.length,cachedUnbatchedCall:void 0,retryForMs:t,fallback:o=>t>0&&On(o)?Me(n,0):void 0}}function sc(n,e){let{lock:t,queue:r}=n.resources[0];return{script:"unlock",keys:[t,r],args:[n.value],expectedAnswer:1,cachedUnbatchedCall:void 0,retryForMs:e,fallback:o=>re(o,"again")?A(n,"waiters",e):On(o)?Me(n,0):void 0}}function Ct({resources:n,value:e},t){let r=$e(e),o=[];for(let s=0;s<n.length;s++){let i=n[s];o.push(i.lock,i.tokenCounter,i.tombstonePrefix+r),t!==void 0&&o.push(t(i))}return o}function ic({queue:n}){return n}function zt({resources:n,value:e}){return[String(n.length),e]}var oo=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?Ve(e):this.#t=e,()=>{this.#t=void 0}}};function _(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=!1,i=()=>{s||(s=!0,a?.cancel(),l?.(),d?.(),o())},a=Number.isFinite(e)?n.setTimer(i,e,{keepsAlive:!0}):void 0,l=t?.onCancel(i),d=r?.onWake(i)})}function ac(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function pe(n){return{onWake:e=>(n.then(e,e),()=>{})}}function Nn(n,{script:e,keys:t,args:r,signal:o},s){let i;try{i=n.evaluate(e,t,r,o)}catch(a){return s(so(a)),!1}return typeof i=="object"&&i!==null&&"then"in i&&typeof i.then=="function"?(i.then(s,a=>s(so(a))),!0):(s(i),!1)}function lc(n,e,t,r){let{script:o,keys:s,args:i,signal:a}=e,l=()=>n.evaluateOnDisk?.(o,s,i,{timeoutMs:t,signal:a});Nn({name:n.name,evaluate:l},e,r)}function so(n){return b(n)?n:new Error(String(n))}var io=class{hasLostANode=!1;#e;#t=new Map;#n=0;constructor(e){this.#e=e}onReconnect(){this.hasLostANode||=this.#t.size>0}recordCheck(e,t,r){this.hasLostANode||(this.#n=Math.max(this.#n,r));let o=this.#t.get(e)??(t?this.#e.monotonicMs():void 0);this.#t.delete(e),this.#t.set(e,o);let[s=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(s)}toScriptArgument(){let e=this.#e.monotonicMs(),t=[...this.#t].map(([r,o])=>`${r}=${o===void 0?-1:Math.floor(e-o)}`);return t.length===0?"":`${t.join(" ")} *=${this.#n}`}};var _p=["restarted","promoted","moved","emptied","unsure"],dc=Number.MAX_SAFE_INTEGER,Cp=80,Mp={kind:"granted",token:0};function ao(n){if(Array.isArray(n)&&S(n[0])==="extended")return Mp;let e=xe(n);return e.kind==="granted"?Mt(n):e}function xe(n){if(Number.isSafeInteger(n)&&n>=0)return{kind:"granted",token:n};if(!Array.isArray(n))return b(n)?{kind:"down",cause:n}:Mt(n);let e=n[0],t=K(n[1]);switch(typeof e=="string"?e:S(e)){case"granted":return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:Mt(n);case"held":return xp(n,t);case"released":return{kind:"released"};case"lost":case"contested":return{kind:"lost"};case"amnesiac":return{kind:"amnesiac"};case"quarantined":return Tp(n,t);case"unrecovered":return t>=0?{kind:"unrecovered",untilMs:t}:Mt(n);case"broken":return{kind:"down",cause:new Error(S(n[1])??"the script could not read its keys")};default:return Mt(n)}}function ot(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}function cc(n){let[e,t=""]=Array.isArray(n)?n:[];return e==="extended"||e==="lost"||e==="contested"?t:""}function uc(n){return re(n,"held")?n.find(e=>e.startsWith("="))?.slice(1):void 0}function qn({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function xp(n,e){let t=K(n[2]);if(!Number.isFinite(e)||!(t>=0))return Mt(n);let r=S(n[3]);return r==="readers"||r==="waiting-writer"?{kind:"held",pttlMs:e,token:t,by:r}:r==="unqueued"?{kind:"held",pttlMs:e,token:t,ignoresQueue:!0}:{kind:"held",pttlMs:e,token:t}}function Tp(n,e){if(!(e>=0))return Mt(n);let t=S(n[2])??"";if(t==="replaced")return{kind:"quarantined",leftMs:e,isTakingOver:!0};let r=t==="failback"?"promoted":t;return _p.includes(r)?{kind:"quarantined",leftMs:e,why:r}:{kind:"quarantined",leftMs:e}}function Mt(n){return{kind:"down",cause:Li(n)}}function Li(n){let e;try{e=JSON.stringify(n)??String(n)}catch{e=typeof n}return new Error(`unexpected answer: ${e.slice(0,Cp)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}var fc=15e3;function hc(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=Math.ceil(e+Yt(e,i));return{mode:o==="nothing"&&s?"disk":o,graceMs:a,overlapMs:t,isOnlyInstance:r,quarantinesNewServers:s}}function co({mode:n}){return n==="disk"||n==="nothing"}function pc({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var lo=["",""],mc=3,Op=500,Ap=4096,Lp=64,Pp=3e4,uo=class{detection;#e;#t;#n=new Map;#r=new Map;#o=new Set;#s;#i=!1;#a=0;#l;#d;#c=0;#u=Number.NEGATIVE_INFINITY;#m=!1;#f=Number.NEGATIVE_INFINITY;#h=new Set;#y;constructor(e,t){this.#e=e,this.#t=t,this.#s=new io(t.world),this.detection=t.restartPolicy.mode==="run-id"?"id":"witness"}get isUsed(){return this.#d!==void 0}beforeCall(e,t){this.#l=t&&this.#l!==!1,this.#i&&++this.#a%Ap===0&&this.check(e,!0),!this.#o.has(e)&&(this.#o.add(e),this.#d??=this.#t.world.monotonicMs(),this.check(e))}isTrustedReply(e,t){if(t==="unchecked"||typeof t=="object"&&S(t)==="unchecked")return!1;let r=this.#n.get(e);return r?.isComplete===!0&&r.reconnectCount===this.#c}onReconnect(e=[...this.#o].slice(-this.#t.maxProbedRecords)){this.#c++,this.#s.onReconnect(),this.#u=this.#t.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#t.world.monotonicMs(),o=this.#r.get(e);if(o?.reconnectCount===this.#c&&r-o.startedAtMs<Op)return o.done;let s=this.#p(e,t).finally(()=>{this.#r.get(e)?.done===s&&this.#r.delete(e)});return this.#r.set(e,{done:s,startedAtMs:r,reconnectCount:this.#c}),s}async#p(e,t){let r=this.#c,o=a=>this.#g(e,a,r),s=this.#e.info!==void 0||this.#e.syncedRun!==void 0,i=await this.#k(e,t?await this.#R():s?void 0:lo,o);for(let a=1;!b(i)&&i.needsServerInfo&&a<=mc;a++)i=await this.#k(e,a<mc?await this.#R():lo,o);return b(i)?i:(this.#m=!0,i.hasStartedGrace&&this.#w(i.nodeTerm),this.#t.onChecked(e,i),this.#v(i.availableDetections))}#g(e,t,r){let{id:o,since:s,needsServerInfo:i,nodeTerm:a,graceLeftMs:l,clusterEpoch:d}=t;i&&this.#n.has(e)||(this.#n.set(e,{id:o,since:s,reconnectCount:r,isComplete:!i}),!i&&o!==""&&this.#e.lastSeenRestartRecords?.set(e,{id:o,since:s}),a!==""&&this.#t.allRecordKeys()!==void 0&&this.#s.recordCheck(a,l>0,d))}#b(){let{world:e,restartPolicy:t}=this.#t;return e.monotonicMs()-this.#u<t.graceMs}#v(e){let{restartPolicy:t}=this.#t;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=co(t)?"token-id":"id";this.detection=e==="none"?"record":e==="id"?r:"witness"}async#R(){let[e,t]=await Promise.all([this.#e.info?.().catch(()=>{}),this.#e.syncedRun?.().catch(()=>{})]);return this.#i=t!==void 0,[e??"",t??""]}#k(e,t,r){let{script:o,layoutArgs:s,restartPolicy:i,signal:a,world:l}=this.#t,d=this.#n.get(e),c=d?.isComplete===!0?d:this.#e.lastSeenRestartRecords?.get(e)??d,u=[i.isOnlyInstance&&"is_alone",i.mode==="nothing"&&"skips_grace",i.mode==="disk"&&"trusts_disk",i.quarantinesNewServers&&"distrusts_new",!this.#m&&"is_first",r===void 0&&"is_sweep",this.#b()&&"has_reconnected",this.#s.hasLostANode&&"has_lost_a_node",t!==void 0&&"has_facts"],m=this.#e.lastDisconnectAtMs?.(l),f=[...s,String(i.graceMs),String(i.overlapMs),u.filter(Boolean).join(" "),c?.id||(d!==void 0&&d.reconnectCount<this.#c?"?":""),...t??lo,c?.since??"",this.#s.toScriptArgument(),String(Math.ceil(l.monotonicMs()-(this.#d??l.monotonicMs()))),m===void 0?"":String(Math.ceil(l.monotonicMs()-m)),this.#l===!0?"":this.#t.setup],h={script:o,keys:[e,Zr(e,co(i))],args:f,signal:a};return new Promise(y=>Nn(this.#e,h,k=>{let v=Ip(k);b(v)||r?.(v),y(v)}))}async#w(e){let t=this.#t.world.monotonicMs(),r=this.#t.allRecordKeys()?.[Symbol.iterator]();if(t-this.#f>=Pp&&this.#h.clear(),r===void 0||this.#h.has(e))return;this.#h.add(e),this.#f=t,this.#y=r;let o=async()=>{for(let s=!0;;s=!1){let i=r.next();if(i.done===!0||(s||await new Promise(d=>this.#t.world.defer(d)),this.#t.signal.aborted||this.#y!==r))return;let a=i.value,l=this.#n.has(a);if(b(await(l?this.check(a):this.#k(a,lo))))return}};await Promise.all(Array.from({length:Lp},o))}};function Ip(n){if(b(n))return n;let e=(S(n)??"").split(" ").map(f=>f==="-"?"":f),[t,r="",o="",s="",i,a=0,l="",d="",c=0,u,m=""]=e;return t!=="checked"&&t!=="needs-facts"?Li(n):{needsServerInfo:t==="needs-facts",availableDetections:r,id:o,since:s,hasStartedGrace:i==="1",graceLeftMs:Number(a),nodeTerm:l,clusterEpoch:Number(c),evictionPolicy:d,otherSetup:m}}function Pi({database:n,naming:e}){return[String(n??""),e]}function Ii(n,e){let{restartPolicy:t,diskTimeoutMs:r}=n,o=Pi(n.layout),s=t.mode==="record"||t.mode==="run-id",i={firstKey:"record",args:[...o,[s&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")],isUnbatched:!0},a=c=>Zr(c,co(t)),l=c=>{let u=[...o,c,pc(t),String(n.counterIdleMs)],m={firstKey:"record",witnessOf:a,args:u},f={...m,onDiskWithinMs:r},h={...f,needsCheck:!0};return{acquire:h,share:h,wait:h,adopt:h,extend:h,join:h,raise:f,touch:{firstKey:"any",args:o,isUnbatched:!0},release:{...m,args:[...u,String(n.tombstoneMs),e]},unlock:{firstKey:"record",args:[...o,e]},inspect:i,admit:i,peek:{...m,needsCheck:!0},want:{firstKey:"record",args:[...o,e]},scan:{firstKey:"record",args:o,isUnbatched:!0},queue:{firstKey:"record",args:[...o,e]},schedule:{args:[],onDiskWithinMs:r,isUnbatched:!0}}},d={};return c=>d[c]??=l(c)}function Ni(n,e,t){let{firstKey:r,witnessOf:o}=e,s=o?[t,o(t)]:r?[t]:Np;return{callPrefix:e,keys:yc(s,n.keys),args:yc(e.args,n.args)}}var Np=[];function yc(n,e){let t=new Array(n.length+e.length);for(let r=0;r<n.length;r++)t[r]=n[r];for(let r=0;r<e.length;r++)t[n.length+r]=e[r];return t}import{createHash as Wy}from"node:crypto";var gc=`













`;var L=`







`;var w=`





local is_plain = ARGV[2] == 'plain'
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end`;var B=`local record, sign, idle_ms = KEYS[1], ARGV[3], ARGV[5]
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
`;var O=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
return string.match(text, '\\n' .. name .. ':([^%s]+)')
end



local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var D=`local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
is_checked = is_checked
and server_id() == redis.call('HGET', record, sign)
and (type(encoding) ~= 'string' or encoding == 'raw')
end`;var kc=`if not is_checked then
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

`;var p="";var R=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var ae=`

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
end`;var P=`
`;var H=`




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
end`;var x=`

`;var V=`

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
end`;var st=`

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
end`;var bc=`
local refused, key = refusal(), 3
for i = 1, requests do
local arg = 4 * i + 2
local last = key + 3 * ARGV[arg] - 1
answers[i] = answers[i] or refused or grant(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
key = last + 1
end
save_high()
return table.concat(answers, '\\n')
`;var wc=[gc,L,w,B,O,D,kc,p,R,ae,p,P,H,p,x,V,st,bc].join(`
`);var Zt=`









`;var Rc=`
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
`;var vc=[Zt,w,p,R,p,O,Rc].join(`
`);var Te=`if not is_checked then
return 'unchecked'
end
`;var Sc=`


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
`;var Ec=[L,L,w,B,O,D,Te,p,R,ae,p,P,H,p,x,V,st,Sc].join(`
`);var _c=`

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
end`;var Cc=`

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
end`;var Mc=`
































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
end`;var xc=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var Tc=`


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
end`;var Oc=`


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
end`;var Ac=`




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
end`;var Lc=`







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
end`;var Pc=`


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
end`;var Ic=`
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
`;var Nc=[Zt,w,p,_c,p,P,R,p,O,Cc,p,Mc,p,P,xc,Tc,p,Oc,p,Ac,p,P,Lc,Pc,Ic].join(`
`);var mo=`











`;var it=`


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
end`;var qc=`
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
`;var Vc=[mo,L,w,B,O,D,p,H,p,P,x,R,V,it,qc].join(`
`);var Fc=`












`;var Bc=`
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
`;var Dc=[Fc,w,p,R,p,O,Bc].join(`
`);var Wc=`




`;var Kc=`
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
`;var Uc=[Wc,L,w,B,O,D,Te,p,R,ae,p,P,H,p,x,V,st,Kc].join(`
`);var Jt=`






`;var Gc=`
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
`;var Hc=[Jt,L,w,B,O,D,Te,p,R,ae,Gc].join(`
`);var Qc=`








`;var $c=`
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
`;var jc=[Qc,w,p,R,$c].join(`
`);var en=`





`;var Yc=`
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
`;var Xc=[en,L,w,B,O,D,p,H,p,P,x,R,V,it,Yc].join(`
`);var zc=`










local publish = ARGV[7]
`;var at=`
local function channel_of(lock, queue)
return is_plain and queue or lock
end`;var tn=`



local function tell(channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var nn=`local function inbox_of(lock, queue, client)
return (string.sub(client, 1, 1) == '+' and queue or channel_of(lock, queue)) .. ':to:' .. client
end`;var fo=`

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
end`;var Zc=`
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
return table.concat(answers, '\\n')
`;var Jc=[zc,L,w,B,O,D,p,p,at,tn,p,x,R,V,p,H,p,en,p,x,nn,fo,Zc].join(`
`);var eu=`

if ARGV[3] == '-' and redis.call('EXISTS', unpack(KEYS, 3)) == 0 then
return 'permits current' .. string.rep(' 0', #KEYS - 2)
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
return table.concat(words, ' ')
`;var tu=[Jt,w,eu].join(`
`);var nu=`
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
`;var ru=[Zt,R,nu].join(`
`);var ou=`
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
return table.concat(answers, '\\n')
`;var su=[L,L,w,B,O,D,Te,p,R,ae,p,H,p,x,V,ou].join(`
`);var iu=`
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
`;var au=[Jt,w,p,P,x,R,V,it,iu].join(`
`);var ho=`







local publish = ARGV[3]
`;var lu=`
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
`;var du=`is_free = not hand_over(locks[i], queues[i], tonumber(string.sub(holders[i], #value + 2)))
end
local heard = is_free and tell(channel_of(locks[i], queues[i]), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 ' .. heard, false
end
end
return is_usual and requests or table.concat(answers, '\\n')
`;var cu=[ho,w,p,p,at,tn,lu,en,R,p,x,nn,fo,du].join(`
`);var uu=`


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
`;var mu=[mo,L,w,B,O,D,Te,p,R,ae,p,P,H,p,x,V,st,p,x,at,nn,uu].join(`
`);var fu=`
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
return table.concat(answers, '\\n')
`;var hu=[ho,w,p,p,at,tn,p,P,x,R,V,it,fu].join(`
`);var Dy="acquire admit extend inspect join queue raise release share want".split(" ");function pu(n){return Dy.includes(n)?`${n}-v2`:n}var Ky={acquire:wc,admit:vc,adopt:Ec,check:Nc,extend:Vc,inspect:Dc,join:Uc,peek:Hc,queue:jc,raise:Xc,release:Jc,scan:tu,schedule:ru,share:su,touch:au,unlock:cu,wait:mu,want:hu};function Uy(n,e){let t=Wy("sha1").update(e).digest("hex");return{name:pu(n),source:e,sha1:t}}var Gy=Object.fromEntries(Object.entries(Ky).map(([n,e])=>[n,Uy(n,e)]));function po(){return Gy}var yo=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};var Vn={idlePollers:16,confirmations:512,rounds:4096,requestsInCall:128,probedRecords:64};import{AsyncResource as Hy}from"node:async_hooks";var yu=Symbol.for("tidelock.exploring");var Qy={runInAsyncScope:n=>n()},$y=!je(),jy=()=>Reflect.get(globalThis,yu)===!0;function rn(){return $y&&!jy()?new Hy("tidelock"):Qy}var lt=class{#e;#t=[];tickCount=0;#n=()=>{this.tickCount++;let e=this.#t;this.#t=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e=za){this.#e=e}get hasCallbacks(){return this.#t.length>0}add(e){if(this.#t.length===0){this.#e(this.#n),this.#t.push(e);return}let t=rn();this.#t.push(()=>t.runInAsyncScope(e))}whenDrained(){return new Promise(e=>this.add(e))}};var go=class{bytes=0;#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432&&this.#t.isStalled;if(r){let o=this.#e.monotonicMs();if(o-this.#r<5e3)return;this.#r=o}return this.bytes+=t,{bytes:t,resetCount:this.#n,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#n&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#n++,this.bytes=0}};var Yy=/can't run this command or subcommand.*?(\w{40}).*?user_script:(\d+)\.?\s*$/,Xy=/access (one|at least one) of the keys/,qi=" (the Redis user needs";function gu(n,e,t){if(n.message.includes(qi))return;let[,r,o]=Yy.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${qi} the permission ${i.join(" ")})`:Xy.test(n.message)&&(n.message+=`${qi} access to the lock's key and to ~${t}*)`)}var zy=3,ko=class{#e;#t;#n;#r;#o;#s=!1;#i=0;#a=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#a||(this.#s=!0,this.#o===void 0&&this.#l())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#a=!0,this.#o?.cancel()}#l(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#s&&!this.#n()||((this.#s||++this.#i>=zy)&&(this.#s=!1,this.#i=0,this.#e.probeServer?.(this.#t)),this.#o=this.#t.setTimer(()=>this.#l(),100))}};var bo=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var on=class{#e=new Map;merge(e){let{script:t}=e[0].request,r=this.#e.get(t)??[],o=r.find(l=>Zy(e,l.parts));if(o!==void 0)return o.whole;let s=[],i=[];for(let l=0;l<e.length;l++){let{request:d}=e[l];for(let c=0;c<d.keys.length;c++)s.push(d.keys[c]);for(let c=0;c<d.args.length;c++)i.push(d.args[c])}let a={script:t,keys:s,args:i,cachedUnbatchedCall:void 0};return this.#e.set(t,[...r.slice(-1),{parts:e,whole:a}]),a}};function Zy(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var wo=class{dueAtMs=0;timerLink;#e;#t;#n;#r=Number.POSITIVE_INFINITY;#o=!1;#s=Number.POSITIVE_INFINITY;#i=Number.NEGATIVE_INFINITY;#a=0;#l=0;#d=Number.NEGATIVE_INFINITY;#c=Number.NEGATIVE_INFINITY;#u=0;constructor(e,t){this.#e=e,this.#t=t}get isResponsive(){return this.#r===Number.POSITIVE_INFINITY&&!this.#m}wasUnresponsiveAt(e){return this.#m||this.#r<=e&&!this.isBusyAheadOf(e)}get isPreferred(){return this.#o||!this.isResponsive?!1:this.#n===void 0||this.#f<this.#t.spareAfterMs}get isStalled(){let e=this.#t.world.monotonicMs()-this.#s;return this.#m||e>=1e3||this.#u>3e4}get timedOutAtMs(){return this.#s===Number.POSITIVE_INFINITY?this.#i:this.#t.world.monotonicMs()}isBusyAheadOf(e){return this.#c<=e&&e<=this.#d&&!this.isStalled}mayAnswer(e=Number.NEGATIVE_INFINITY){let[t,{world:r,failsFast:o}]=[this.#e,this.#t];return t.isClosed?.()===!0?!1:!o||!this.#m?!0:t.isReconnecting?.()!==!0||r.monotonicMs()-e>=1e3?!1:(t.lastFailedProbeAtMs?.()??Number.POSITIVE_INFINITY)<e}takeRetry(){return this.#n!==void 0||this.#t.world.monotonicMs()<this.#a?!1:(this.#y(),!0)}onCall(e){let{world:t,sharedTimer:r,timeoutMs:o}=this.#t;this.#l+=e.batch.length,this.#l>=256&&(this.#d=t.monotonicMs()),!(this.#n!==void 0||r.isClosing)&&(this.#n=e,this.dueAtMs=t.monotonicMs()+o,r.add(this))}onReply(e,t){let r=this.#t.world.monotonicMs();this.#l=Math.max(0,this.#l-e.batch.length),this.#c=e.requestedAtMs,this.#u=t?0:r-e.requestedAtMs,this.#s!==Number.POSITIVE_INFINITY&&(this.#i=r),this.#s=Number.POSITIVE_INFINITY,t?this.#r=Math.min(this.#r,r):e===this.#n&&(this.#r=Number.POSITIVE_INFINITY),e===this.#n&&this.#h()}onVote(e){this.#o=e,e&&this.#y()}onReconnect(){this.#h(),this.#r=Number.POSITIVE_INFINITY,this.#s=Number.POSITIVE_INFINITY,this.#l=0,this.#u=0}onDue(){this.#n=void 0,this.#i=this.#t.world.monotonicMs(),this.#r=Math.min(this.#r,this.#i),this.#s=Math.min(this.#s,this.#i),this.#a=this.#i-this.#t.timeoutMs+250}get#m(){return this.#e.connectionError?.()!==void 0}get#f(){return this.#t.world.monotonicMs()-(this.dueAtMs-this.#t.timeoutMs)}#h(){this.#n=void 0,this.#t.sharedTimer.delete(this)}#y(){this.#a=this.#t.world.monotonicMs()+250}};function ku({protectedTtlMs:n,servers:e}){let t=e.length>1?e.map(r=>r.replace(/[\s,]/g,"_")).sort():[];return[n,...t].join(",")}function bu(n,e,t){let[[r,...o],[s,...i]]=[e.split(","),t.split(",")];r!==s?fi(n,`a maxTtlMs of ${s} instead of ${r} (without the option, it counts as 10000)`,"the same maxTtlMs"):Jy(o,i)&&fi(n,`the servers ${i.join(", ")} instead of ${o.join(", ")}`,"the same servers")}function Jy(n,e){if(n.length===0||e.length===0)return!1;let t=n.filter(r=>e.includes(r)).length;return n.length!==e.length||t>0&&t<n.length}var eg=3,tg=32,Ro=class{instance;health;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#a;#l;#d;#c;#u;#m=()=>this.#v(!1);#f=[];#h=0;#y=!1;#p;#g=!1;#b=()=>{this.#r.aborted||(this.#p.reset(),this.health.onReconnect(),this.#s.onReconnect(this.#l===void 0?[this.#o]:void 0),this.#i.flush(),this.#e.onReconnect?.(this.#t))};constructor(e,t){this.instance=e,this.#e=t,this.#t=t.instanceIndex??0;let{scripts:r,restartPolicy:o,world:s,layout:i,limits:a=Vn}=t;this.health=new wo(e,t),this.#p=new go(s,this.health),this.#s=new uo(e,{script:r.check,layoutArgs:Pi(i),restartPolicy:o,setup:t.setup,world:s,signal:this.#r,maxProbedRecords:a.probedRecords,allRecordKeys:()=>this.#l?.allRecordKeys(t.slots),onChecked:(l,d)=>this.#R(l,d)}),this.#i=new bo(s,l=>this.send(l,()=>{})),this.#a=new ko(e,s,t),this.#o=Ci(t.prefix),this.#d=t.endOfTick??new lt,this.#c=t.endOfTurn??new lt(l=>t.world.defer(l)),this.#u=t.merger??new on,e.isCluster===!0&&this.#k(),e.onReconnect?.(this.#b)}send(e,t){let r=this.#p.bytes>0||this.#f.length>0||this.#y;if(this.#f.length===0&&(this.#h=this.#e.world.monotonicMs()),!r&&this.#g&&this.#l===void 0){this.#_([{request:e,listener:t}],!0);return}this.#f.length===0&&(r&&this.#g?this.#c:this.#d).add(this.#m),this.#f.push({request:e,listener:t})}flush(){this.#v(!0)}#v(e){let t=this.#f;t.length!==0&&(this.#f=[],this.#y=t.length>1,this.#y?this.#S(t,e):this.#_(t,e))}probeWhileReconnecting(){this.#a.onWait()}get isUsed(){return this.#s.isUsed}get isSharded(){return this.#l!==void 0}async subscribe(e,t,r){try{return this.instance.isClosed?.()===!0?void 0:await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}restartRecordKeyFor(e){return this.#l===void 0?this.#o:this.#l.recordKeyInSlotOf(e)}async close(){this.#i.close(),this.#a.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#R(e,t){let{evictionPolicy:r,availableDetections:o,id:s,graceLeftMs:i,otherSetup:a}=t;a!==""&&bu(this.#e.prefix,this.#e.setup,a),wd(this.instance,this.#e.restartPolicy),r!==""&&kd(this.instance.name,r),o==="none"&&this.#e.restartPolicy.mode==="record"&&bd(this.instance.name,s!==""),i>0&&this.#e.onGracePeriod?.(e,i)}#k(){this.#l??=new Xt(this.#e.prefix,this.#e.keyPrefix)}#w({script:e}){return this.#e.callPrefixes(this.#s.detection)[e]}#S(e,t=!1){let{requestsInCall:r}=this.#e.limits??Vn;for(let o of ng(e,this.#l)){let a=o.length===e.length&&this.#p.bytes===0&&this.#g&&o.length>=tg?Math.min(Math.ceil(o.length/2),r):r,l=this.#w(o[0].request).isUnbatched===!0?1:a;for(let d=0;d<o.length;d+=l)this.#_(o.slice(d,d+l),t)}}#_(e,t=!1){this.#a.onRequest();let r=this.#p.add(e);if(r===void 0){Ve(()=>this.#P(e,new Error("stalled: too many requests are waiting for a reply")));return}let o={batch:e,backlogEntry:r,requestedAtMs:this.#h,isInsideSendCall:t,restartCheckRetries:0};this.health.onCall(o),this.#x(o)}#x(e){let{batch:t}=e,{request:r}=t[0],o=this.#w(r),s=this.#T(r,o);o.needsCheck===!0&&this.#s.beforeCall(s,r.script==="peek");let{keys:i,args:a}=this.#C(t.length===1?r:this.#u.merge(t),o,s),l={script:this.#e.scripts[r.script],keys:i,args:a,signal:this.#r},d=c=>{e.isInsideSendCall?Ve(()=>d(c)):this.#M(e,s,c)};o.onDiskWithinMs===void 0?this.#g=Nn(this.instance,l,d):lc(this.instance,l,o.onDiskWithinMs,d),e.isInsideSendCall=!1}#T({firstKey:e,keys:t},r){if(this.#l===void 0)return e??this.#o;let o=t[0]??"";return r.firstKey==="any"?o:e??this.#l.recordKeyInSlotOf(o)}#C(e,t,r){return this.#l!==void 0?Ni(e,t,r):(e.cachedUnbatchedCall?.callPrefix!==t&&(e.cachedUnbatchedCall=Ni(e,t,r)),e.cachedUnbatchedCall)}#M(e,t,r){let o=this.#w(e.batch[0].request);b(r)?(ar(r),gu(r,Object.values(this.#e.scripts),this.#e.prefix),Cr(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),t===this.#o&&vl(r)?this.#A(e):this.#E(e,r)):o.needsCheck===!0&&!this.#s.isTrustedReply(t,r)?e.restartCheckRetries++<eg?this.#L(e,t):this.#E(e,new Error("the server's identity changes with every request")):this.#E(e,r)}async#L(e,t){let r=await this.#s.check(t);r===void 0?this.#x(e):this.#M(e,t,r)}#A(e){this.#k(),this.#O(e,!1),this.#S(e.batch)}#E(e,t){this.#O(e,b(t)),this.#P(e.batch,t)}#O(e,t){this.#p.remove(e.backlogEntry,!t),this.health.onReply(e,t)}#P(e,t){if(t===e.length){for(let o=0;o<e.length;o++){let s=e[o];s.listener(wu(s),this.#t)}return}let r=b(t)?void 0:Yd(t,e.map(wu));for(let[o,{request:s,listener:i}]of e.entries()){let a=r?.[o]??(b(t)?t:[t]);b(a)&&this.#i.add(s);let l=s.fallback?.(a);l!==void 0?this.send(l,i):i(a,this.#t)}}};function ng(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o:`${o} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function wu({request:n}){return n.expectedAnswer??1}var Vi=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},Q=class{size=0;#e;#t;get first(){return this.#e?.value}get last(){return this.#t?.value}add(e){let t=this.#t,r=new Vi(e,t);return t!==void 0?t.next=r:this.#e=r,this.#t=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0?t.next=r:this.#e=r,r!==void 0?r.previous=t:this.#t=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#t;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var Fn=class{#e=new So;#t=new WeakMap;#n=new vo(this,void 0);isClosed=!1;get hasWaitingCalls(){return this.#e.size>0}get closedError(){return new Error("the locks are closed")}throwIfClosed(){if(this.isClosed)throw this.closedError}forSignal(e){return e===void 0?this.#n:new vo(this,e)}close(){this.isClosed=!0,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#r(e,t);return()=>{r(),o?.()}}#r(e,t){let r=this.#t.get(e);if(r===void 0){let o=new So;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},vo=class{#e;#t;constructor(e,t){this.#e=e,this.#t=t}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed()}onCancel(e){return this.#e.listen(this.#t,e)}},So=class{#e=new Q;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new Q;for(let t of e)t()}};var rg={keepsAlive:!0},Bn=1,og=20,sg=1,Eo=class{isClosing=!1;#e;#t=new Q;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+og),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),rg)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+sg;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#a(this.#e.monotonicMs()+Bn)}finally{this.#l()}}#a(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#l(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};var ig=250,Dn=class{#e;#t;#n;#r=new Q;#o=0;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isFull(){return this.#o>=this.#t||this.#r.size>0}enter(){this.#o++}leave(){for(this.#o--;this.#o<this.#t&&this.#r.size>0;)this.#r.first?.()}whenEntered(e,t=Number.POSITIVE_INFINITY){return this.isFull&&!e.isCancelled?_(this.#e,t,e,this):(this.enter(),Promise.resolve())}onWake(e){let t=this.#r.add(e);return this.#s??=this.#i(),()=>{this.#r.remove(t),this.enter(),!(this.#r.size>0)&&(this.#s?.cancel(),this.#s=void 0)}}#i(){return this.#e.setTimer(()=>{if(!this.#n())this.#s=this.#i();else for(let e of this.#r.toArray())e()},ig)}};import{channel as ag}from"node:diagnostics_channel";var dt=class{count=0;#e;#t;constructor(e,t){this.#e=ag(Os[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=e();this.#e.publish(t),this.#t?.record(t)}},_o=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;#e;constructor(e){this.hasSpans=e!==void 0,this.#e=e,this.rounds=new dt("round",e),this.grants=new dt("grant",e),this.refusals=new dt("refusal",e),this.extensions=new dt("extension",e),this.losses=new dt("loss",e),this.releases=new dt("release",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,held:e}}span(e,t){return this.#e===void 0?t():this.#e.span(e,t)}};var Co=class{#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(Ru(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(Ru(e)%this.#e.length):this.#r}#a(e){let{votes:t}=this.#t,r=[],o=0;for(let s=0;s<this.#e.length;s++){let i=(e+s)%this.#e.length,{health:a}=this.#e[i];a.isPreferred?o<t&&(o++,r.push(i)):a.takeRetry()&&r.push(i)}return o<t?this.#r:r}};function Ru(n){let e=0;for(let t=0;t<n.length;t++)e=e*31+n.charCodeAt(t)|0;return e>>>0}var lg=16;function vu(n,e,t,r){let o=Vd(e),s=_s(n.length,e.tolerate,e.quorum);ug(n),o.waitForDisk&&cg(n);let i=dg(o,t),a=hc(o,{...i,isAlone:n.length===1}),l=new lt,d=new Eo(o.world),c=new on,u=new lt(G=>o.world.defer(G)),m=o.waitForDisk?T(o,o.maxTtlMs):void 0,{counterIdleMs:f,tombstoneMs:h,spareAfterMs:y}=o,{layout:k}=r,v={layout:k,restartPolicy:a,counterIdleMs:f,tombstoneMs:h,diskTimeoutMs:m},Le=Ii(v,"PUBLISH"),sr=Ii(v,"SPUBLISH"),ir=ku({...o,servers:n.map(({name:G})=>G)}),qt=n.map((G,Pe)=>new Ro(G,{scripts:i.scripts,limits:i.limits,slots:i.slots,keyPrefix:i.keyPrefix,restartPolicy:a,setup:ir,...r,callPrefixes:G.isCluster===!0?sr:Le,prefix:o.prefix,world:o.world,sharedTimer:d,timeoutMs:T(o,o.ttlMs),spareAfterMs:y,failsFast:i.failsFast,instanceIndex:Pe,endOfTick:l,endOfTurn:u,merger:c})),kn=()=>qt.filter(({health:G})=>G.isStalled).length>s.mayBeSilent;return{settings:o,quorum:s,batchers:qt,hasCluster:n.some(({isCluster:G})=>G===!0),allInstances:[...qt.keys()],instanceSelector:new Co(qt,{quorum:s,endOfTurn:u,hasSpares:y>0}),endOfTick:l,endOfTurn:u,cancellations:new Fn,renewalCancellations:new Fn,sharedTimer:d,throttle:new Dn(o.world,i.limits.rounds,kn),inspections:new Dn(o.world,lg,kn),tokenHints:new yo(o.world),reporter:new _o(o.telemetry),safeguards:i,restartPolicy:a}}function dg({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0,failsFast:!0},overlapMs:fc,protectedTtlMs:n,scripts:po(),limits:Vn,...e}}function Oe({batchers:n}){for(let e of n)e.flush()}function U({batchers:n,quorum:e}){return n.filter(({instance:t})=>t.isClosed?.()===!0).length>e.mayBeSilent}function ct({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].instance.isReconnecting?.()===!0&&t++;return t>e.mayBeSilent}function Mo({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function cg(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function ug(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var le=[],mg={kind:"spare"},Bi=[{kind:"decide"}],Eu={kind:"asked"},_u={kind:"raising"},Di={kind:"confirmed"},fg={kind:"surplus"};function Cu(n,e=[]){let t=new Array(n.instances).fill(Eu);for(let r of e)t[r]=mg;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function To(n,e){switch(e.kind){case"vote":return hg(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return yg(n,e.instance,e.vote,e.elapsedMs);case"time-out":return gg(n,e.afterMs,e.elapsedMs);case"ask-spares":return Fi(n)?Wi(n):[n,le];case"cancel":return Fi(n)?Ao(n,!1):[n,le];case"over":return[n.phase==="won"?xu(n,"lost"):n,le]}}function sn(n){return Lo(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function Oo(n){return Lo(n.instanceStates,({kind:e})=>e!=="spare")}function an(n){return n.kind==="against"&&n.vote.kind==="held"}function hg(n,e,t,r){let o=n.instanceStates[e];if(!wg(o))return[n,n.phase==="lost"&&t.kind==="granted"?Su(n,e):le];if(t.kind!=="granted")return xt(Tt(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return xt(Tt(n,e,t),r);case"raising":case"won":return pg(n,e,t.token,r);case"lost":return[Tt(n,e,{kind:"against",vote:t}),Su(n,e)]}}function pg(n,e,t,r){if(t===n.token)return xt(Tt(n,e,Di),r);if(t>n.token)return xt(Tt(n,e,fg),r);let[o,s]=xt(Tt(n,e,_u),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function yg(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,le];let o=t.kind==="granted"?Di:{kind:"against",vote:t};return xt(Tt(n,e,o),r)}function gg(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return xt(Ki(n,o),t)}function xt(n,e){return Fi(n)?e>=n.rule.budgetMs?Ao(n,!0):n.phase==="voting"?kg(n):Mu(n):[n,le]}function kg(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return C(e,t+r+o)?C(e,t)?bg(n,s):r===0?Wi(n):[n,le]:Ao(n,!1)}function bg(n,e){let t=n.instanceStates.slice(),r=[];for(let l=0;l<t.length;l++){let d=t[l];d.kind==="granted"&&(t[l]=d.token===e?Di:_u,d.token<e&&r.push({kind:"raise",instance:l,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=Mu({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function Mu(n){let{rule:e}=n,t=xo(n,"confirmed");if(C(e,t))return[xu(n,"won"),Bi];let r=t+xo(n,"raising")+xo(n,"asked");return C(e,r)?[n,le]:C(e,r+xo(n,"spare"))?Wi(n):Ao(n,!1)}function Wi(n){let e=Lo(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,le];let t=n.instanceStates.map(r=>r.kind==="spare"?Eu:r);return[Ki(n,t),e.map(r=>({kind:"ask",instance:r}))]}function Ao(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=Lo(n.instanceStates,l=>s==="all"&&l.kind!=="spare"||s==="granted"&&Rg(l)).map(l=>({kind:"release",instance:l}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function Su(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:le}function wg(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function Fi(n){return n.phase==="voting"||n.phase==="raising"}function Rg(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function xo(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function Lo(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function Tt(n,e,t){let r=n.instanceStates.slice();return r[e]=t,Ki(n,r)}function Ki({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function xu({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function Wn({safeguards:n,settings:e},t){return n.drift?Yt(t,e.clockRateBound):0}var Po=class n{budgetMs;tookMs=0;#e;#t;#n;#r=[];#o=0;#s=!1;#i;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:l}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:$(e.settings.world),ttlMs:s,driftMs:Wn(e,s)};let d=s-this.#n.driftMs-Math.max(o,1),c=i&&s>l?Math.min(d,l/2):d;this.budgetMs=a?c:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return ne(this.#n.since,$(this.#e.settings.world))}get phase(){return this.#i!==void 0?this.#i.phase:C(this.#e.quorum,this.#r.length)?this.#s?"lost":"won":"voting"}get token(){return this.#i?.token??(this.phase==="voting"?0:this.#o)}get roundIfStarted(){return this.#i}get isUnanimous(){return this.#i===void 0&&this.#r.length===this.#t.instancesToAsk.length}get round(){return this.#i??=this.#a(),this.#i}countVote(e,t){let r=this.#r;if(t.kind==="granted"&&(r.length===0||t.token===this.#o&&!r.includes(e))&&this.#i===void 0&&!this.#s){let s=this.phase==="voting"&&C(this.#e.quorum,r.length+1);if(s&&(this.tookMs=this.elapsedMs),!s||this.tookMs<this.budgetMs)return this.#o=t.token,r.push(e),s?Bi:le}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=To(this.round,e);return this.#i=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockEnded(){this.#s=!0,this.#i!==void 0&&this.step({kind:"over"})}acceptHandOver(e,t){let{instanceStates:r}=this.round,o=[...e].filter(([,{value:u,token:m,slot:f}])=>u===this.claim.value&&f===t?.slot&&m>0),s=o.filter(([,{token:u}])=>u===o[0]?.[1].token);if(!r.every(u=>u.kind==="spare"||an(u)))return;let i={...this.#t.request,claim:{...this.claim,...t}},a=new n(this.#e,{...this.#t,request:i,instancesToAsk:Oo(this.round)}),{lease:l}=a,d=Math.min(...s.map(([,u])=>u.waitedMs)),c=Id(this.#n.since,d,l.since,this.#e.settings.clockRateBound);a.#n={...l,since:c};for(let[u,{token:m}]of s)a.countVote(u,{kind:"granted",token:m});if(a.phase==="won"){for(let[u,m]of r.entries())m.kind==="against"&&!a.#r.includes(u)&&a.countVote(u,m.vote);return a}}#a(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing",a=Cu({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#l()),l={kind:"granted",token:this.#o};for(let d of this.#r)[a]=To(a,{kind:"vote",instance:d,vote:l,elapsedMs:0});return this.#s?To(a,{kind:"over"})[0]:a}#l(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};function Ue(n){return typeof n=="number"?n:Array.isArray(n)&&n[0]==="released"?Number(n[1]):void 0}function Tu(n,e,t){let r=Ue(e);if(r!==void 0)return{instance:n,kind:r===t?"released":"gone"};if(b(e))return{instance:n,kind:"down",cause:e};let o=Array.isArray(e)?S(e[1]):void 0;return{instance:n,kind:"down",cause:new Error(o??"unexpected answer")}}function Ou(n){return Array.isArray(n)&&n[0]==="released"?Number(n[2]??0):0}var Io=class{wasAcquireResent=!1;undoRequest;#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){let{instances:e,votes:t}=this.#e.quorum;return e-this.#r.filter(r=>r!==void 0).length>=t}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=Ue(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.send(e,this.undoRequest??A(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+T(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};var Au=3,J=class n{claim;ballot;#e;#t;dueAtMs=0;timerLink;lastAnswerMs=0;#n=0;#r=Au;#o;#s;#i;#a;#l;#d;#c=(e,t)=>{this.#t.onAnswer?.(e,t);let r=this.#t.request.isAcquisition?xe(e):ao(e);r.kind==="held"&&(this.#d??=new Map).set(t,{...r,value:uc(e)}),this.#d!==void 0&&!qn(r)&&(this.lastAnswerMs=this.ballot.elapsedMs),this.#t.request.isAcquisition&&this.#b(t).onVote(qn(r)),this.#w(t,r,!1)};constructor(e,t,r=new Po(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:I(e.settings)});return await r.run(),r}get lease(){return this.ballot.lease}get round(){return this.ballot.round}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:Oo(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new Io(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){let e=[...this.#d?.values()??[]].filter(({value:s})=>s!==void 0),t=({value:s})=>e.filter(i=>i.value===s).length,[r]=e.toSorted((s,i)=>t(i)-t(s));if(r?.value===void 0)return;let o=this.ballot.elapsedMs-this.tookMs;return Ft(r.value,r.pttlMs<0?-1:Math.max(0,r.pttlMs-o))}get rivalValues(){return[...this.#d?.values()??[]].map(({value:e="",by:t})=>t===void 0?e:"")}get expectsAnswer(){return this.round.instanceStates.some(({kind:e},t)=>No(e)&&this.#b(t).isResponsive)}onWake(e){return this.#a=e,()=>{this.#a=void 0}}get verdicts(){return this.#e.batchers.map(({instance:e},t)=>Kn(e,Eg(this.round,t)))}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t;this.#i=e,o.isAcquisition&&this.#e.throttle.enter();for(let i=0;i<r.length;i++)this.#u(r[i]);this.#l=t?.onCancel(()=>this.#m());let s=r.length<this.#e.quorum.instances;this.#C(this.lease.since.monotonicMs,s)}#u(e){this.#e.batchers[e]?.send(this.#t.request,this.#c)}acceptHandOver(...e){let t=this.#s===void 0?this.ballot.acceptHandOver(...e):void 0;return t&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},t)}cancel(){this.#t.request.isAcquisition&&this.#m()}#m(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=A(this.claim,"waiters",this.#t.request.ttlMs)),this.#S(this.ballot.phase,this.ballot.step({kind:"cancel"})),this.#T()}onDue(){let{instanceStates:e,phase:t}=this.round;t==="lost"?this.#T():e.some(Gi)?this.#f():this.#g()?this.#v():this.#h()}#f(){this.#S(this.ballot.phase,this.ballot.step({kind:"ask-spares"}))}#h(){let e=Math.round(this.ballot.elapsedMs);this.#S(this.ballot.phase,this.ballot.step({kind:"time-out",afterMs:e,elapsedMs:0}))}#y(){let e=()=>(this.round.phase==="voting"||this.round.phase==="raising")&&!this.expectsAnswer;e()&&this.round.instanceStates.some(Gi)&&this.#f(),e()&&this.#p()&&this.#h()}#p(){let{phase:e,instanceStates:t}=this.round,r=o=>o.kind==="against"?e==="voting"&&(o.vote.kind==="held"||o.vote.kind==="lost"):o.kind!=="spare"&&!No(o.kind);return this.ballot.elapsedMs>=(this.#t.patienceMs??0)&&C(this.#e.quorum,t.filter(r).length)}#g(){let{quorum:e,sharedTimer:t}=this.#e,{instanceStates:r}=this.round;if(this.#R()<Bn||t.isClosing||vg(r)||this.#p())return!1;let o=r.filter(({kind:s},i)=>No(s)?this.#b(i).mayAnswer(this.lease.since.monotonicMs):s!=="against");return C(e,o.length)}#b(e){return this.#e.batchers[e].health}#v(){let{settings:e,sharedTimer:t}=this.#e;this.dueAtMs=e.world.monotonicMs()+Math.min(this.#M(),this.#R()),t.add(this),!(ct(this.#e)||this.#k())&&(++this.#n<this.#r||(this.#r*=2,this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:r},o)=>{r==="raising"?this.#_(o,this.round.token):r==="asked"&&this.#u(o)})))}#R(){let{request:e,maxReplyWaitMs:t}=this.#t,r=!e.isAcquisition&&this.#k()?Number.POSITIVE_INFINITY:t;return Math.min(r,this.ballot.budgetMs)-this.ballot.elapsedMs}#k(){return this.round.instanceStates.some(({kind:e},t)=>No(e)&&this.#b(t).isBusyAheadOf(this.lease.since.monotonicMs))}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}onLockEnded(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockEnded()}decline(){let e=A(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockEnded()}#w(e,t,r){let{ballot:o}=this;(t.kind==="granted"||t.kind==="held")&&this.#e.tokenHints.recordToken(t.token),this.#S(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),t.kind==="granted"&&this.#t.onGrant?.(e),o.roundIfStarted!==void 0&&this.#y(),this.#a!==void 0&&!this.expectsAnswer&&this.#a(),this.#o?.delete(e)===!0&&(this.#o.size===0&&this.#e.sharedTimer.delete(this),t.kind!=="held"&&t.kind!=="granted"&&this.pendingReleases.releaseUnusedGrant(e))}#S(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let i=0;i<t.length;i++){let a=t[i];a.kind==="decide"?(r.delete(this),this.#l?.(),this.#t.request.isAcquisition&&this.#e.throttle.leave(),this.#i?.()):a.kind==="ask"?(this.#u(a.instance),this.#C(o.world.monotonicMs(),!1)):a.kind==="raise"?this.#_(a.instance,a.token):e!=="lost"?this.#x(a.instance):this.pendingReleases.releaseLateGrant(a.instance)}if(e!=="voting"||this.ballot.phase!=="raising")return;let s=this.round.instanceStates.some(Gi);this.#C(o.world.monotonicMs(),s)}#_(e,t){this.#e.batchers[e]?.send(ec(this.claim,t),r=>this.#w(e,xe(r),!0))}#x(e){let{instanceStates:t}=this.round,r=t[e],o=this.#n<Au;if(!(o&&r!==void 0&&an(r))){if(!o||r?.kind!=="asked"||!t.some(an)){this.pendingReleases.releaseUnusedGrant(e);return}this.#o??=new Set,this.#o.add(e),this.#e.sharedTimer.add(this)}}#T(){if(this.#o!==void 0){this.#e.sharedTimer.delete(this);for(let e of this.#o)this.pendingReleases.releaseUnusedGrant(e);this.#o=void 0}}#C(e,t){let{settings:r,sharedTimer:o}=this.#e,s=this.#M();this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}#M(){return T(this.#e.settings,this.#t.request.ttlMs)}};function vg(n){return n.some(an)&&n.some(Sg)}function Sg({kind:n}){return n==="granted"||n==="confirmed"||n==="surplus"}function Gi({kind:n}){return n==="spare"}function No(n){return n==="asked"||n==="raising"}function Kn(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function Eg(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}var Ge={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},qo=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#l(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#d(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new Hi(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#l(r.resources)){this.#a(e,r),this.#d(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#d(r),r.grantTurn(Ge))}#l(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#d(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},Hi=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};function Vo(n,e,t){if(typeof n=="function"){let o=n(e);return o>0?o:0}let r=(n.baseMs??5)*2**Math.min(e-1,30);return t()*Math.min(n.capMs??1e3,r)}var W=1e3;var Fo=class{wakeFlag=new oo;#e;#t;#n;#r;#o;#s="";constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#i(t):r.every(o=>e.isOpen(o))&&this.#a())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(a=>a.kind==="held"&&(a.by!==void 0||a.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#i(t),(t===void 0||o)&&this.#o===void 0&&this.#a()].filter(a=>a!==!1);if(s.length===0)return!1;let i=[...e.keys()].filter(a=>e[a]?.kind==="held");return await Promise.all(s.map(a=>a.ready(r,i))),s.some(({isConfirmedByQuorum:a})=>a)}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#i({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#a(){let e=t=>{t!==this.#s&&this.wakeFlag.set(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var _g=100,Cg=100,ee=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],turn:o}={}){let{services:s,keys:i,options:a}=e;this.caller=e,this.context=e.context,this.channels=[...i.map(({channel:l})=>l),...r],this.localQueueNames=i.map(({resource:l})=>l),this.waiter=new Fo(s,{ttlMs:a.ttlMs,channels:this.channels,queue:t}),this.setTurn(o??(a.waitMs===0?Ge:void 0))}get turn(){return this.#e??Ge}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{wakeFlag:o,queueEntry:s}=this.waiter;if(o.clear(),s!==void 0)return s.createRound(this.claimOf(e),r);let i=this.buildRequest(e),{instancesToAsk:a=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=i;return new J(this.context,{...r,...i,instancesToAsk:a})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),W)+Cg))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||U(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get maxRetryDelayMs(){return W}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:Jr(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,l=Math.min(_g,o.remainingWaitMs()/2);for(;a();l=W){let d=Math.min(l,i());await _(this.context.settings.world,d,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===Ge||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,pe(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&ct(this.context))return e.awaitReconnect();let{verdicts:s,unavailableReason:i}=e,a=e.splitVotes.count>0,l=!a&&(i==="behind"||s.some(({kind:c})=>c==="held"));if(l&&await t.subscribeToReleases(s))return;let d=s.flatMap(c=>c.kind==="held"&&c.pttlMs>=0?[c.pttlMs]:[]);await e.pause({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:l&&t.isSubscribedToReleases?d:void 0,maxMs:o,retryDelayMs:r})}#i(e){let t=Zd(this.caller.keys,e,this.caller.services.values.nextName());for(let r of this.context.batchers)r.send(t,()=>{})}};var Mg=3,Bo=class extends ee{localQueueNames=[];keepsTurnWhileHeld=!1;#e;#t=0;constructor(e,t){super(e),this.#e=t}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{value:ur(e),slot:r}};return{request:Oi(s,{ttlMs:t,tombstoneMs:o},this.#e),undo:{...Oi(s,{ttlMs:0,tombstoneMs:o},this.#e),retryForMs:t},instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<Ie(t))&&!(e.some(({kind:o})=>o==="granted")&&this.#t++<Mg))throw new F({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};function Ot({batchers:n,allInstances:e,settings:t,quorum:r,throttle:o},{request:s,ttlMs:i,parse:a,isEnough:l}){let{world:d}=t,c=n.map((k,v)=>typeof s=="function"?s(v):s),u=new Set(e.filter(k=>c[k]!==void 0)),m=()=>[...u].map(k=>n[k].health),[f,h]=[d.monotonicMs(),T(t,i)],y=[];return o.enter(),new Promise(k=>{let[v,Le]=[!1,!1],sr=()=>{Le||(Le=!0,kn.cancel(),o.leave(),k([...y]))},ir=()=>{let G=!v||m().some(Vt=>Vt.isBusyAheadOf(f)),Pe=m().filter(Vt=>Vt.mayAnswer()).length;v=!0,!G||C(r,y.length)||!C(r,y.length+Pe)?sr():kn=d.setTimer(ir,Math.min(I(t,0),i),Pu)},qt=(G,Pe)=>{let Vt=a(G,Pe);Vt!==void 0&&y.push(Vt),u.delete(Pe);let Sm=C(r,y.length)&&(v||!m().some(({isResponsive:Em})=>Em));(u.size===0||Sm||l(y))&&sr()},kn=d.setTimer(ir,h,Pu);for(let[G,Pe]of c.entries())Pe!==void 0&&n[G]?.send(Pe,qt)})}async function ut(n,{resource:e,action:t,request:r,parse:o,isEnough:s}){let{batchers:i,quorum:a,settings:l}=n,d=[],c=l.world.monotonicMs(),u=await Ot(n,{request:r,ttlMs:l.maxTtlMs,parse:(h,y)=>{let k=o(h,y);return d[y]=k===void 0?xe(h):Lu,k},isEnough:h=>h.length>=a.votes&&s?.(h)===!0});if(u.length>=a.votes)return u;let m=Math.round(l.world.monotonicMs()-c),f=i.map(({instance:h},y)=>Kn(h,d[y]===Lu?xg:d[y]??{kind:"timed-out",afterMs:m}));throw new M({resources:[e],reason:"refused",verdicts:f,quorum:a.votes,attempts:1,action:t})}var Lu={kind:"granted",token:0},xg={kind:"unanswered"},Pu={keepsAlive:!0};async function Un(n,e){let t=await ut(n,{resource:e.resource,action:"inspect",request:oc(e),parse:Og});return Tg(t,n.quorum)}function Tg(n,{instances:e,votes:t}){let r=n.filter(o=>o!=="free");return r.map(o=>r.filter(s=>o.readers>0?s.readers>0:s.value===o.value)).filter((o,s)=>o[0]===r[s]&&o.length+e-n.length>=t).sort((o,s)=>s.length-o.length).map(o=>({...[...o].sort((s,i)=>i.token-s.token)[0],remainingMs:Math.min(...o.map(({remainingMs:s})=>s))}))}function Og(n){let[e,t="",r,o,s]=Array.isArray(n)?n.map(S):[];if(e!=="holder")return e==="free"?"free":void 0;let i=K(o)<0?Number.POSITIVE_INFINITY:K(o);return{value:t,label:Cs(t),token:K(r),remainingMs:i,readers:K(s)}}var Iu=2e3,Qi=500,Ag=2,Lg=-1,Pg=-2;function Ig(n,{resource:e}){return{queueKey:Z(`${n}line:`,e).lock,livenessKey:Z(`${n}alive:`,e).lock}}var Do=class extends ee{#e;#t;#n=0;#r;#o=0;#s=0;constructor(e){let t=e.keys.map(r=>Ig(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:Ge}),this.#e=t,this.#t=e.services.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.wakeFlag.clear();let r=await this.#i();return e.cancellation.throwIfCancelled(),r?!0:(e.unavailableReason="behind",e.splitVotes.record(this.#o>0&&e.options.waitMs===0,this.#s,!1),!1)}findBlocker(){let{unavailableReason:e,options:t,keys:r}=this.caller;if(!(e!=="behind"||t.waitMs===0))return Un(this.context,r[0]).then(([o])=>({describeHolder:()=>o&&Ft(o.value,o.remainingMs)}),({verdicts:o})=>({describeHolder:()=>{},describeOutage:()=>o}))}get maxRetryDelayMs(){return this.#o>0?Math.min(this.#s,Qi):Qi}async#i(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<Qi)return!0;let t=await this.#a(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,this.#s=this.context.settings.world.monotonicMs()-e,this.#o=o?this.#o-1:Ag,o||(t=await this.#a());let{votes:s}=this.context.quorum,i=t.length<s||t.filter(({aheadCount:a})=>a===0).length>=s;return this.#r=i?e:void 0,i}cleanUp(e){super.cleanUp(e);let t=e?Lg:Pg,r=xi(this.#e,this.#t,t,Iu);for(let o of this.context.batchers)o.send(r,()=>{})}#a(){return Ot(this.context,{request:xi(this.#e,this.#t,this.#n,Iu),ttlMs:this.caller.options.ttlMs,parse:qg,isEnough:e=>Ng(e,this.context.quorum.votes)})}};function Ng(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return t>=e||n.length-t>=e}function qg(n){if(!Array.isArray(n)||S(n[0])!=="place")return;let[e,t]=[K(n[1]),K(n[2])];return e>=0&&t>=0?{aheadCount:e,ticket:t}:void 0}var Nu=1e3,Wo=class extends ee{#e;#t;#n=Nu;#r;constructor(e){super(e);let{world:t}=e.context.settings;this.#e=t.nowMicros(),this.#r=t.monotonicMs()+Nu}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();if(o>=this.#r&&(this.#o(),this.#t!==void 0&&(this.#e=this.context.settings.world.nowMicros()),this.#t={resources:t,value:`r${e}`},this.#n*=2,this.#r=o+this.#n),this.#t===void 0)return super.buildRequest(e);let s={ticket:this.#e,reservation:this.#t.value};return{request:no({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,s)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#o()}#o(){let e=this.#t;if(e===void 0)return;let t=ro(e,this.#e),r=A(e,"waiters",this.caller.options.ttlMs);for(let o of this.context.batchers)for(let s of[t,r])o.send(s,()=>{})}};var At=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};var He=class n{resources;state;#e;#t=new Set;#n=new At;#r;#o=0;waitingCount=0;constructor(e,t,r){this.#e=e,this.resources=t,this.state=r;let o=e.tryTakeTurn(t);o!==void 0?this.#s(o):e.waitForTurn(t,this.#n.whenOpen).then(s=>{s!==void 0&&this.#t.size>0?this.#s(s):s?.leave()}),e.openGroup(this)}static findOpen(e,t){let r=e.findOpenGroup(t);return r instanceof n?r:void 0}get leader(){return this.#t.values().next().value}join(e){let t=new $i(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},$i=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};function mt(n,e,t){n?.send(A(e,"waiters",t),()=>{})}var ln=class extends ee{keepsTurnWhileHeld=!1;member;isFollower=!1;awaitTurn(){if(this.caller.options.waitMs===0)return!0;this.member??=this.joinGroup(this.caller.services.localQueue);let e=this.member,t=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(e.isAdmitted&&e.isLeader),this.isFollower||this.waiter.reuseSubscription(),e.isAdmitted);return this.setTurn(e),e.isAdmitted?t():this.waitInProcess(()=>e.isAdmitted,e).then(t)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}};var Vg=3,Ko=1e3,Fg=16,Uo=class{count=Number.POSITIVE_INFINITY;trySpend(){return this.count===0?!1:(this.count--,!0)}},Go=class extends ln{#e;#t=new Uo;#n=0;#r="";#o;#s=[];constructor(e){super(e),this.#e=e.context.settings.world.nowMicros()}joinGroup(e){let t=He.findOpen(e,this.localQueueNames);t?.state instanceof Uo&&(this.#t=t.state);let r=this.#t;return(t?.state===r?t:new He(e,this.localQueueNames,r)).join(s=>r.trySpend()||s)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#r=e,this.#o!==void 0&&this.#a(A({resources:t,value:this.#o},"nobody",Ko)),{request:Xd({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(){let{keys:e}=this.caller;if(!this.waiter.isSubscribedToReleases||this.#n<Vg||e.length>1)return;this.#i();let t=`r${this.#r}`;this.#o=t,this.#s=this.context.instanceSelector.selectForQueue(e[0].lock);let r={ticket:this.#e,reservation:t},o={resources:e,value:t},s=no(o,Ko,this.context.tokenHints.highest,r);this.#a(s,(i,a)=>{xe(i).kind==="granted"&&mt(this.context.batchers[a],o,Ko)}),Oe(this.context)}onRefused(e){e.some(({kind:t})=>t==="held")&&this.#n++,this.#t.count=0}cleanUp(e){e&&(this.#t.count+=Fg),this.#o!==void 0&&(this.#i(),this.#a(A({resources:this.caller.keys,value:this.#o},"waiters",Ko)))}#i(){this.#o!==void 0&&this.#a(ro({resources:this.caller.keys,value:this.#o},this.#e))}#a(e,t=()=>{}){for(let r of this.#s)this.context.batchers[r]?.send(e,t)}};var Bg=20,Dg=5;function Hn({channel:n},e){return`${n}:to:${e}`}function Ho({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],n.clientId],i=Hn(o,s);return{inbox:i,onOrphanedGrant:(a,l)=>n.onOrphanedGrant(o,a,l),createEntry:a=>{let l=e.settings.world.nowMicros();return new Gn(n,{keys:o,client:s,inbox:i,ticket:l,ttlMs:t.ttlMs,wake:a})}}}var Gn=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,l=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let d=Ti(e,i,o.highest,this.#l()),c=this.services.releaseFeed.followRequest(a);return this.#e=l,this.lastRound=new J(this.context,{...t,request:d,instancesToAsk:l,onAnswer:c}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=ot(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,Dg):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=eo(r.claim,this.#l());t.clear();for(let a of o)this.context.batchers[a]?.send(i,l=>{Ue(l)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,T(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(eo(t.claim,this.#l()),()=>{}),e||mt(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=A({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,this.grants.size>=r.votes?i():this.#o??=o.world.setTimer(i,Bg)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#l(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};var Wg=100,Qo=class extends ee{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0;super(e,{queue:s?Ho(e):void 0,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?Wg:0),W)}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var Kg=3e4,Ug="The grace period is this long because a client has set maxTtlMs, or runs tidelock 0.1",ji="If two holders would only waste work, restart: 'nothing' turns the grace period off",Gg="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",Hg="Its hash slot is moving to another node, and grants new locks again when that is finished";function ye(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var Qn=20;function Lt(n,e){let t=n.map(r=>r.kind==="unrecovered"?{...r,kind:"quarantined",leftMs:Qn}:r);return ye(t,e)}function Yi(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function qu(n,e){let t=ye(n,e),r=n.flatMap(i=>i.kind==="down"?[i.cause]:[]);if(r.some(Cr))return[Gg];if(r.some(On))return[Hg];if(t===0)return[];let o=Yi(n,t);return o!==void 0?[o]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(t/1e3)} s`,...t>Kg?[Ug]:[],ji]}var $o=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get grant(){return this.#n.get(this)}holdBack(e){let{group:t}=this.#e;this.#n.set(this,e),t.admitWaiting(),t.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=e.ballot;return o+(r-o)*.25-s}claim(){let{grant:e}=this;return e!==void 0&&e.ballot.elapsedMs>=e.ballot.budgetMs&&this.release(),this.#n.delete(this)?e:void 0}release(){this.grant?.decline(),this.#n.delete(this)}takeFromYounger(){let e=this.#r(),{grant:t}=e;if(!(e===this||t===void 0))return Qg(this.#t,e.#t)?this.#n.set(this,t):t.decline(),this.#n.delete(e),e.#e.stepBack(),t.claim.slot}#r(){let e=this;for(let t of this.#n.keys())t.#e.rank>e.#e.rank&&(e=t);return e}};function Qg(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var $g=128,jg=6e4;function Vu({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${n.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(l,d)=>n.onOrphanedGrant(r.keysOf(ot(l)?.slot??0),l,d),createEntry:l=>new $n(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:l},r)}}var $n=class extends Gn{#e;#t;constructor(e,t,r){super(e,t),this.#e=r,this.listenToOlderHolders()}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#n(e.slot),super.createRound(e,t)}onMessage(e,t){let r=ot(e);r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#n(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0),this.#t?.close()}async listenToOlderHolders(){let e=this.#e,{releaseFeed:t,onOrphanedGrant:r,olderClientSeenAtMs:o}=this.services;if(!(this.context.settings.world.monotonicMs()<o+jg)||this.#t!==void 0)return!1;let i=Math.min(e.count,$g),a=Array.from({length:i},(d,c)=>Hn(e.keysOf(c),this.params.client)),l=(d,c,u)=>{let m=d==="try"&&this.lastRound?`${this.lastRound.claim.value} 0 0`:d;this.onMessage(ot(m)?`${m} ${a.indexOf(u)}`:d,c)};return this.#t=t.subscribe(a,{onMessage:l,onMissedMessages:this.params.wake},(d,c,u)=>r(e.keysOf(a.indexOf(u)),d,c)),await this.#t.ready(this.params.ttlMs),!0}#n(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var Yg=64,dn=class n{count;areShort=!1;nextFreeInMs=W;hasFoundFree=!0;heldBack=new Map;#e=0;#t;#n;#r;#o;#s;#i=[];#a=new Map;#l;#d;constructor({services:e,resources:t,options:r}){this.count=r.permits,this.#t=e,this.#n=t[0],this.#r=r.ttlMs,this.#o=r.waitMs>0,this.#s=[...new Array(this.count).keys()],this.#l=[...this.#s]}static startTry(e,t){let{triedSemaphores:r}=e.services,o=r.get(t),s=o instanceof n?o:new n(e);return r.set(t,s),s.#e++,s}endTry(e){--this.#e===0&&this.#t.triedSemaphores.delete(e)}get hasFree(){return this.#l.length>0}get isScanning(){return this.#d!==void 0}keysOf(e){return this.#i[e]??=Ke(this.#t.context.settings.prefix,this.#n,e),this.#i[e]}takeFree(){return this.hasFree?this.#l.splice(this.#u(this.#l.length),1)[0]:void 0}guess(){return this.#u(this.count)}release(e,t,r){mt(this.#t.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#r)}abandon(e){this.#a.size<Yg&&this.#a.set($e(e),e)}scan(){return this.#o&&(this.#l=[]),this.#d??=this.#c().then(e=>{let{votes:t}=this.#t.context.quorum,r=this.#s.map(o=>e.map(s=>s[o]).sort((s,i)=>s-i)[t-1]??W);this.#d=void 0,this.#l=this.#s.filter(o=>r[o]===0),this.hasFoundFree=this.hasFree,this.nextFreeInMs=Math.min(W,...r.filter(o=>o>0))}),this.#d}close(e){if(this.#a.size===0)return;let{cleanUps:t,context:r}=this.#t;if(e){let s=this.#s.map(i=>this.keysOf(i));Oe(r);for(let i of this.#a.values()){let a=A({resources:s,value:i},"sweep",0);for(let l of r.batchers)l.send(a,()=>{})}return}let o=this.#c().then(()=>t.delete(o));t.add(o)}async#c(){let{context:e,clientId:t}=this.#t,r=new Map(this.#a);r.size>0&&Oe(e);let o=this.#s.map(i=>this.keysOf(i)),s=await Ot(e,{request:to(o,this.#o?t:void 0),ttlMs:this.#r,parse:(i,a)=>{if(re(i,"permits"))return i[1]==="older"&&(this.#t.olderClientSeenAtMs=e.settings.world.monotonicMs()),i.slice(2).map((l,d)=>{let[c,u=""]=l.split("="),m=r.get(u);return m!==void 0&&this.release(m,d,a),c==="-1"?W:Number(c)})},isEnough:({length:i})=>C(e.quorum,i)});if(C(e.quorum,s.length))for(let i of r.keys())this.#a.delete(i);return s}#u(e){return Math.floor(this.#t.context.settings.world.random()*e)}};var Fu=3,Xg=128,zg=8,Zg=3,jo=class extends ln{#e;#t;#n;#r;#o=0;#s=!1;constructor(e){let{resources:t,options:r}=e,o=[`${r.permits} permits of ${t[0]}`],s=r.waitMs>0?Jg(e,o):dn.startTry(e,o[0]);super(e,{queue:r.waitMs>0?Vu(e,s):void 0}),this.localQueueNames=o,this.#e=s}awaitTurn(){let e=r=>r&&this.#t?.grant===void 0,t=super.awaitTurn();return typeof t=="boolean"?e(t):t.then(e)}onRefused(e){this.#r=e}async awaitRetry(){let e=this.#r;if(this.#r=void 0,this.#t?.grant!==void 0)return!0;if(this.isOutOfTime)return!1;let{hasWonTieBreak:t,count:r}=this.caller.splitVotes;if(e!==void 0&&t&&r<=Zg)return!0;let o=e!==void 0&&(await this.#a(e)||await this.#u(e));return this.caller.cancellation.throwIfCancelled(),o||super.awaitRetry()}takeHandedOverLock(){return this.#t?.claim()??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,o=this.#t;if(r===void 0||o===void 0||r.isLeader||(await this.waitInProcess(()=>r.isLeader||o.grant!==e,r,o.holdBack(e)),t.cancellation.throwIfCancelled(),o.grant===e&&o.claim()===e))return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(this.findBlocker())}onFinished(e){super.onFinished(e),this.caller.options.waitMs===0?this.#e.endTry(this.localQueueNames[0]):this.member?.group.leader===void 0&&this.#e.close(e===void 0)}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=He.findOpen(e,this.localQueueNames),s=(r?.state===t?r:new He(e,this.localQueueNames,t)).join(i=>(this.#n=void 0,t.areShort&&!i?!1:this.#f()||this.#h()||i&&!t.isScanning));return this.#t=new $o(s,this.caller.options,t.heldBack),s.onWake(this.waiter.wakeFlag.set),s}claimOf(e){this.#n??=(this.member===void 0?this.#e.takeFree():void 0)??this.#e.guess();let t=this.#i?.offeredSlot??this.#n;return{resources:[this.#e.keysOf(t)],value:ur(e),slot:t}}cleanUp(e){if(this.#t?.release(),this.member===void 0)return;let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#s&&!this.#e.hasFree&&r.waitingCount>0&&this.#p())}get#i(){let{queueEntry:e}=this.waiter;return e instanceof $n?e:void 0}async#a(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#p(),!1):(t.areShort=!0,ye(e,this.context.quorum)>0||!await(r?this.#l():this.#c())?(this.#o=0,this.#s=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#l(){if(this.#o++<Fu){let e=this.#g();if(this.#f())return!0;let t=new Promise(r=>this.waiter.wakeFlag.onWake(r));if(await this.#m(Promise.race([e,t])),this.#f())return!0;await this.#m(e)}return this.#f()?!0:this.#o<=Xg&&(this.#h()||this.#d())}async#d(){if(this.caller.options.waitMs>0)return!1;for(let e=0;e<zg&&this.#e.hasFoundFree;e++)if(await this.#m(this.#g()),this.#h())return!0;return!1}async#c(){return this.#o++>=Fu?!1:(await this.#m(this.#g()),this.#h())}async#u(e){let t=C(this.context.quorum,e.filter(({kind:o})=>o==="held").length);if(this.isFollower||!t||this.caller.remainingWaitMs()<=0)return!1;let r=await this.waiter.subscribeToReleases(e);return await this.#i?.listenToOlderHolders()||r}#m(e){return this.caller.sleep(Number.POSITIVE_INFINITY,pe(e))}#f(){return this.#y(this.#t?.takeFromYounger())}#h(){return this.#y(this.#e.takeFree())}#y(e){return this.#n=e??this.#n,e!==void 0}#p(){this.#e.areShort||this.#g()}#g(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};function Jg(n,e){let t=He.findOpen(n.services.localQueue,e)?.state;return t instanceof dn?t:new dn(n)}function Pt({settings:n,cancellations:e,hasCluster:t},r,o){e.throwIfClosed();let s=Yr(r),i=Ce(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let l=s[0]??"",d=a>0?[Ke(n.prefix,l,0)]:s.length===1?[Z(n.prefix,l)]:s.map(c=>Z(n.prefix,c));return t&&ek(d),i.signal?.throwIfAborted(),{resources:s,keys:d,options:i,asyncContext:rn()}}function Bu({options:n,keys:e}){return!n.shared&&n.permits===0&&!n.fair&&e.length===1}function Du(n,{keys:e,options:t,retryPolicy:r,transferTicket:o},s){let i=t.waitMs>0;if(o!==void 0)return new Bo(n,o);if(r!==void 0)return new Qo(n,r,s);if(t.permits>0)return new jo(n);if(t.shared)return new Go(n);if(t.fair)return new Do(n);if(e.length>1&&i)return new Wo(n);let a=i&&!n.context.settings.waitForDisk;return new ee(n,{queue:a?Ho(n):void 0,turn:s})}function ek(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>Ee(o)!==Ee(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var tk=.5,nk=6500,rk=.25,ok=5,sk=1e3,ik=16;function Xi(n,e){let t,r,o=!1,s=l=>{!o&&n.isHeld&&n.mayExtend&&(r=e.setTimer(()=>{i()},l))},i=async()=>{t??=new AbortController;try{await n.extend({signal:t.signal})}catch(l){if(l instanceof F)return}s(Wu(n.remainingMs))},a=e.monotonicMs()+Wu(n.remainingMs);return n.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function Wu(n){let e=Math.max(n*tk,ok),t=n-nk;return t>=n*rk?Math.min(e,t):e}function Ku(n,e,t){let{held:r}=n;return new Promise((o,s)=>{let i,a=!1,l=()=>{a=!0,s(r.lossError)},d=r.onEnd(()=>{r.isTransferred||(i=e.setTimer(l,sk,{keepsAlive:!0}))}),c=()=>{d(),i?.cancel()},u=f=>{try{r.isTransferred||n.ensureValid(),o(f)}catch(h){s(h)}c()},m=f=>{a&&r.lossError!==void 0?r.lossError.cause??=f:r.signal.aborted&&!r.isTransferred&&ak(f,r.signal.reason),s(f),c()};t(n).then(u,m)})}function cn(n){return e=>rt.run(e.held,()=>n(e))}function ak(n,e){let t=n;for(let r=0;r<ik&&b(t);r++){if(t===e)return;if(t.cause!==void 0){t=t.cause;continue}Reflect.set(t,"cause",e);return}}async function Yo(n,e,t={}){let[r]=await Un(n.context,zi(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function Uu(n,e,t){let r=await Yo(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let o=await lk(n.context,zi(n,e,{}).resource),i=(await Promise.all(o.map(a=>Yo(n,e,{slot:a})))).flatMap((a,l)=>a===void 0?[]:{...a,slot:o[l]});return i[0]&&{...i[0],holders:i}}async function lk(n,e){let{inspections:t,cancellations:r,settings:o}=n;await t.whenEntered(r.forSignal(void 0));try{r.throwIfClosed();let s=to($d(o.prefix,e,Pn)),a=await ut(n,{resource:e,action:"inspect",request:s,parse:l=>re(l,"permits")?l.slice(2):void 0});return[...new Array(Pn).keys()].filter(l=>a.some(d=>d[l]!=="0"))}finally{t.leave()}}async function Gu(n,e,t){let{context:r}=n,o=N("token",t.token,0,dc),s=zi(n,e,t),i=(await Un(r,s)).filter(l=>l.token===o);if(i.some(({readers:l})=>l>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:l,value:d})=>{n.findHeld(d)?.markLost();let c=Math.ceil(Math.min(l,z))+r.restartPolicy.graceMs;return ut(r,{resource:e,action:"release",request:A({resources:[s],value:d},"waiters",0,c),parse:Ue})});return(await Promise.all(a)).flat().includes(1)}function zi({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=Yr(e),{prefix:o}=n.settings;return t===void 0?Z(o,r):Ke(o,r,N("slot",t,0,Pn-1))}var Hu=1e4,dk=1e3,ck=1e4,Xo=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=Qu,...a}=o,l={...a,waitMs:Hu,signal:this.#n.signal};Pt(e.context,t,l),this.#e=e,this.#t=t;let d=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",d,{once:!0}),this.#r=this.#s(r,l,i).finally(()=>s?.removeEventListener("abort",d))}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return Yo(this.#e,this.#t)}async resign(){let e=this.#o;this.#n.abort(),e?.held.askHolderToStop("is about to be released: resign() was called"),!(e!==void 0&&rt.enclosingLocks().includes(e.held))&&(await _(this.#e.context.settings.world,ck,void 0,pe(this.#r)),await e?.release())}async[Symbol.asyncDispose](){await this.resign()}async#s(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,l=await this.#e.campaign(this.#t,t,c=>a=this.#i(c,e)).then(()=>{},c=>i.isCancelled||uk(c)?void 0:{error:c}),d=await a??l;if(this.#o=void 0,d!==void 0){try{r(d.error)}catch(c){Qu(c)}U(this.#e.context)?await _(ac(s.world),Hu,i):await _(s.world,dk,i)}}}async#i(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await cn(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&mk(o)?void 0:{error:o}}}}};function uk(n){return n instanceof F||n instanceof M&&n.isContention}function mk(n){return n instanceof F||n?.name==="AbortError"}function Qu(n){process.emitWarning(`leader election: ${n instanceof Error?n.message:String(n)}`,{type:"TidelockWarning",code:"TIDELOCK_ELECTION"})}var fk=6e4;async function Yu(n,e,{periodMs:t,waitMs:r,...o},s){let{settings:i,cancellations:a,quorum:l}=n.context;N("periodMs",t,he,z),Ce(i,{...o,waitMs:r??0});let d=i.world.monotonicMs(),c=r??0,u=!1,m=async f=>(u=!0,await hk(n.context,e,t)?(f.ensureValid(),f.signal.throwIfAborted(),{ran:!0,value:await s(f)}):{ran:!1});for(let f=1;;f++)try{let h=await n.tryUsing(e,o,m);return h.ran?h.value:h}catch(h){if(u||!(h instanceof M)||U(n.context))throw h;r===void 0&&Lt(h.verdicts,l)>0&&(c=Math.max(t,fk));let y=d+c-i.world.monotonicMs();if(y<=0)throw h;let k=Vo(i.retry,f,()=>i.world.random());await _(i.world,Math.min(k,y),a.forSignal(o.signal))}}async function hk(n,e,t){let{lock:r}=Z(`${n.settings.prefix}due:`,e),o=await ut(n,{resource:e,action:"read the schedule of",request:Ai(r,t),parse:(s,i)=>{let[a,l]=ju(s);return a==="due"||a==="early"?{instance:i,nextDue:l}:void 0},isEnough:s=>s.some($u)});return o.some($u)?!1:(await ut(n,{resource:e,action:"advance the schedule of",request:s=>{let i=o.find(a=>a.instance===s)?.nextDue;return i===void 0?void 0:Ai(r,t,i)},parse:s=>ju(s)[0]==="stored"||void 0}),!0)}function $u({nextDue:n}){return n===void 0}function ju(n){return Array.isArray(n)?n.map(S):[]}var pk=we({ttlMs:!0,minValidityMs:!0,signal:!0}),yk=[...wi,...we({tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0})],gk=we({baseMs:!0,capMs:!0}),kk=we({dataLoss:!0,amnesia:!0}),un={acquire:{name:"acquire",callWithCallback:"using"},tryAcquire:{name:"tryAcquire",waitingCall:"acquire",callWithCallback:"tryUsing"},using:{name:"using",nonRenewingCall:"acquire"},tryUsing:{name:"tryUsing",waitingCall:"using",nonRenewingCall:"tryAcquire"},adopt:{name:"adopt with a callback",nonRenewingCall:"adopt without a callback"}},Zi={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",automaticExtensionThreshold:"using() renews the lock automatically by the time half of its remaining time has passed"};function Xu(n){let e=zo(n,yk,"Redlock");return wn(e?.tolerate,kk,{ownerName:"tolerate"}),e}function jn(n,e,t){let r=e[0],o=typeof r=="number",s=o?{ttlMs:r}:r===void 0?{}:zo(r,_t,"a lock");if(e.length>1){let i=o&&n.waitingCall===void 0;i&&zo(e[1]??{},_t,"a lock");for(let a=1;a<e.length;a++){let l=wk(n,s,e[a]);s=i&&a===1?l:bk(l,{call:n,earlier:s,settings:t})}}return Ji(n,s)}function bk(n,{call:e,earlier:t,settings:r}){if(Ra(()=>Ce(r,n))!==void 0)return n;let{permits:o,shared:s}=n,i={...t,permits:o,shared:s};Ce(r,i);for(let[a,l]of Object.entries(n))try{let d={...i,[a]:l};Ce(r,d),i=d}catch(d){ke(`${e.name} ignores ${a}: ${d.message}`)}return i}function wk(n,e,t){if(t==null)return e;if(typeof t!="object"){let o=typeof t=="function"?n.callWithCallback:void 0,s=o===void 0?"pass a TTL, options, or both":`use ${o} to run a callback`;return ke(`${n.name} ignores an extra ${typeof t} argument: ${s}`),e}Zu(t,_t)||be(t,_t,{ownerName:n.name,aliases:Zi});let r={...t};for(let o in e){let s=e[o];s!==void 0&&((r[o]??s)!==s&&ke(`${n.name} got ${o} twice, and ignores the second: pass it once`),r[o]=s)}return r}function Ji(n,e){let{name:t,waitingCall:r,nonRenewingCall:o}=n;return r!==void 0&&e.waitMs&&ke(`${t} never waits for a lock that is taken, even with waitMs. To wait, use ${r}, and catch the LockUnavailable error whose isContention is true.`),o!==void 0&&e.renew===!1&&ke(`${t} always renews its lock, even with renew: false. To let the lock expire, set maxHoldMs, or use ${o}.`),e}function zu(n){!(typeof n=="object"&&n!==null&&Rk(n))&&!(typeof n=="number"&&n>0)||(be(n,["timeoutMs","waitForLocks"],{ownerName:"close"}),ga({waitForLocks:Object(n).waitForLocks}))}function Rk(n){let e=Object.getPrototypeOf(n);return e===null||Object.getPrototypeOf(e)===null}function mn(n,e,t){return wn(n,e,{ownerName:t,aliases:{...Zi,period:"periodMs",interval:"periodMs"}}),n}function ea(n={}){return typeof n=="number"?{ttlMs:n}:zo(n,pk,"an extension")}function Zu(n,e){for(let t in n)if(!e.includes(t))return!1;return!0}function zo(n,e,t){if(typeof n=="object"&&n!==null&&Zu(n,e)&&!("retry"in n))return n;wn(n,e,{ownerName:t,aliases:Zi});let{retry:r}=Object(n);return typeof r!="function"&&wn(r,gk,{ownerName:"retry"}),n}import{AsyncLocalStorage as vk}from"node:async_hooks";var Sk=256,Yn=class{#e;#t=new vk;#n=new Map;#r={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0};#o=!1;constructor(e){this.#e=e}get quorum(){return this.#e().quorum}get instances(){return this.#e().instances}get counters(){let e={...this.#r};for(let{counters:t}of this.#n.keys())Ju(e,t);return e}run(e){let t=this.#t.getStore();if(t!==void 0)return e(t);this.#s();let r=this.#e();this.#o&&r.close();let o=this.#t.run(r,e,r);return this.#n.set(r,!0),o instanceof Promise?o.finally(()=>this.#n.has(r)&&this.#n.set(r,!1)):o}async close(...e){this.#o=!0,this.#s(),await Promise.all([...this.#n.keys()].map(t=>t.close(...e)))}#s(){for(let[e,t]of this.#n){let{counters:r}=e;(t||r.held>0)&&this.#n.size<Sk||(this.#n.delete(e),Ju(this.#r,{...r,held:0}))}}};function Ju(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var Ek=3;async function em(n,e,t){let r,o=t;try{for(;r===void 0;){let s=o===void 0?e.awaitTurn():!0,a=(typeof s=="boolean"?s:await s)?await _k(n,e,o):void 0;if(o=void 0,a===void 0){let l=await e.awaitRetry();if(a=e.takeHandedOverLock(),a===void 0&&!l)throw n.createError(await e.findBlocker())}r=a!==void 0&&e.accept!==void 0?await e.accept(a):a}return r}catch(s){throw n.reportRefusal(s),s}finally{e.onFinished(r),r===void 0&&n.leaveNothingBehind()}}async function _k(n,e,t){let{context:r,services:o,options:s,cancellation:i}=n;for(let a=0;;a++){let l=a===0&&t!==void 0?t:await Ck(n,e);if(!l.isWon&&n.splitVotes.needsMoreAnswers(l)&&await _(r.settings.world,T(r.settings,s.ttlMs),i,l),n.recordRound(l),l.isWon)return l;i.throwIfCancelled();let c=l.round.hasExceededBudget&&n.attempts===1&&s.waitMs===0?await Mk(n,l):await o.recovery.recover(l.verdicts,l.claim.resources[0].lock);if(i.throwIfCancelled(),!(c&&a<Ek)){e.onRefused?.(l.verdicts);return}}}async function Ck(n,e){let{context:t,services:r,cancellation:o,resources:s}=n,{minValidityMs:i,label:a,awaitsSlowReplies:l}=n.options;o.throwIfCancelled();let d=I(t.settings,l?void 0:n.remainingWaitMs()),c=e.createRound(r.values.next(a),{minValidityMs:i,cancellation:o,maxReplyWaitMs:d}),u=()=>({outcome:c.round.phase,attempt:n.attempts+1,token:c.token}),m=t.reporter.span({operation:"round",resources:s,describe:u},()=>c.run());return e.afterRequest?.(),await m,c}async function Mk(n,{pendingReleases:e}){let t=Math.min(I(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}var fn=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=Qr(this.#t,$(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-ne(this.#t.since,$(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=$(this.#e);return Qr(e.lease,t)>Qr(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var Zo=class{deadline;token;#e;constructor({settings:e,quorum:t},r){this.deadline=new fn(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#t({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=i=>re(i,"lost")?o:void 0;return{...Me(r,e),fallback:s}}confirmation(){let{keyTtlMs:e,remainingMs:t}=this.deadline;return t>0?this.#t({ttlMs:e,token:this.token,action:"assert"}):void 0}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;return r>0?Jd(e,t,this.token):void 0}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?sc(t,r.ttlMs):A(t,"waiters",r.ttlMs)}#t(e){let t=r=>{if(!re(r,"contested")||this.deadline.remainingMs===0)return;let[,o="",s]=r,i=s==="failback"||s==="replaced";return o!==e.insistsOn&&(!this.#e||i)?this.#t({...e,insistsOn:o}):void 0};return{...tc(this.deadline.claim,e),fallback:t}}};async function tm({reporter:n},{resources:e,value:t,token:r,winningRound:o},{at:s,hadEnded:i,run:a}){let l=({wasHeld:u})=>({was_held:u,token:r}),d=await n.span({operation:"release",resources:e,describe:l},a),c=ne(o.lease.since,s);return n.releases.report(()=>({kind:"release",resources:e,value:t,token:r,hadEnded:i,heldMs:c,...d})),d}function Jo({reporter:n,settings:e},t,{runner:r,outcome:o}){let{resources:s,value:i,token:a}=t;n.extensions.report(()=>({kind:"extension",resources:s,value:i,token:a,outcome:o,validityMs:t.remainingMs,tookMs:ne(r.lease.since,$(e.world)),verdicts:r.verdicts}))}function nm({reporter:n},e,{reason:t,lostAt:r,verdicts:o}){if(t==="released")return;let{resources:s,value:i,token:a,winningRound:l}=e,d=ne(l.lease.since,r);n.losses.report(()=>({kind:"loss",resources:s,value:i,token:a,reason:t,heldMs:d,verdicts:o}))}var rm=[0,0,0,400,800,1600,Number.POSITIVE_INFINITY];async function om(n,e,t,r){e.ensureValid();let{settings:o,renewalCancellations:s,reporter:i}=n,a=vi(o,t,r.minValidityMs);if(!e.mayExtend)return e.remainingMs;let l=ne(e.winningRound.lease.since,$(o.world)),d=Math.min(t,Math.floor(e.params.maxHoldMs-l)),c=s.forSignal(r.signal===void 0?void 0:Si(r.signal));c.throwIfCancelled(),e.maintainer.copyToSpares();for(let u=1;;u++){let m=xk(n,e,d,{minValidityMs:a,cancellation:c,patienceMs:rm[u-1]}),f=()=>({outcome:m.isWon?"extended":"refused",token:e.token});if(await i.span({operation:"extend",resources:e.resources,describe:f},()=>m.run()),e.applyExtension(m))return Jo(n,e,{runner:m,outcome:"extended"}),e.remainingMs;e.ensureValid(),c.throwIfCancelled();let h=Tk(n,e,m),y=m.verdicts.some(({kind:k})=>k==="lost");if(e.lossRecord!==void 0||!y||u===rm.length)throw h;e.maintainer.copyToInstances(sn(m.round))}}function xk(n,e,t,r){return new J(n,{...r,request:e.holder.extension(t,n.hasCluster),maxReplyWaitMs:Math.min(I(n.settings),e.holder.deadline.remainingMs),instancesToAsk:n.allInstances,onGrant:o=>e.onStoredAtInstance(o)})}function Tk(n,e,t){let{verdicts:r}=t;if(r.filter(({kind:i})=>i==="lost").length>=Ie(n.quorum)){let{loss:i}=e.markLost(r);return Jo(n,e,{runner:t,outcome:"lost"}),i}let o=t.round.hasExceededBudget?"too-late":"refused";Jo(n,e,{runner:t,outcome:o});let{resources:s}=e;return new M({resources:s,reason:o,verdicts:r,quorum:n.quorum.votes,attempts:1,action:"extend"})}var Xn=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new F({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function es(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var Ok=2e3,Ak=4,Lk=8,Pk=5,Ik=1e3,ta=50,ts=class{hasCopiedToSpares=!1;#e;#t;#n;#r;#o;#s=Number.NEGATIVE_INFINITY;#i;#a;#l;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}copyToSpares(){this.hasCopiedToSpares||(this.hasCopiedToSpares=!0,this.#e.batchers.length>1&&this.copyToInstances(sn(this.#n.winningRound.round)))}copyToInstances(e,t=Pk){let r=e.length>0?this.#n.holder.copy():void 0;if(r!==void 0)for(let o of e)this.#e.batchers[o]?.send(r,s=>{let i=xe(s);this.#e.batchers[o]?.health.onVote(qn(i)),i.kind==="granted"?this.#n.onStoredAtInstance(o):i.kind==="held"&&this.#n.isHeld&&this.#d(o,t)})}#d(e,t){let r=this.#i??=[];r[e]??=this.#e.settings.world.setTimer(()=>{r[e]=void 0,this.copyToInstances([e],Math.min(2*t,Ik))},t)}schedulePoll(){let{settings:e,restartPolicy:t}=this.#e;if(this.#o!==void 0||!this.#m())return;let r=Math.min(Ok,t.graceMs/Ak);this.#o=e.world.setTimer(()=>this.#f(),r)}startPolling(){let e=this.#a;this.#p(),this.#t.addPoller(e),this.#n.asyncContext.runInAsyncScope(()=>this.#y())}confirm(e){return this.#m()&&this.#u(Number.POSITIVE_INFINITY,e)}verifyForWaiter(){let e=this.#e.settings.world.monotonicMs();e-this.#s<ta||(this.#s=e,this.copyToSpares(),this.#c())}#c(){this.#e.safeguards.reasserts&&this.#u(Lk)}#u(e,t){let{batchers:r,quorum:o}=this.#e,s=this.#n.holder.confirmation();if(s===void 0)return!1;let i=r.map(({instance:l})=>({instance:l.name,kind:"unanswered"})),a=this.#r??=r.map(()=>0);return r.forEach((l,d)=>{a[d]>=e||(a[d]++,l.send(s,c=>{let u=ao(c);a[d]=0,i[d]={instance:l.instance.name,...u},this.#a&&this.#t.onAnswer(this.#a,d,u.kind==="down"?void 0:cc(c)),u.kind==="granted"&&this.#n.onStoredAtInstance(d),i.filter(({kind:m})=>m==="lost").length>=o.votes&&this.#n.markLost(i),t?.(d)}))}),!0}stop(){let e=this.#a;if(this.#o?.cancel(),this.#i!==void 0)for(let t of this.#i)t?.cancel();this.#l!==void 0?this.#p():e!==void 0&&this.#t.removePoller(e),this.#a=void 0}#m(){let{safeguards:e,restartPolicy:t}=this.#e,{isHeld:r,isWatched:o}=this.#n;return r&&e.reasserts&&(o||t.mode!=="nothing")}#f(){this.#o=void 0,this.#n.isHeld&&(this.#a!==void 0&&this.#l===void 0?this.#y():this.#h())}#h(){let{holder:e,isWatched:t,askedAtMs:r}=this.#n,o=this.#a??=this.#t.watchOf(e.deadline.claim);if(t||this.#t.needsPoller(o)){this.startPolling();return}this.#l??=o.resting.add(this),o.graceFoundAtMs>=r&&this.confirm()}#y(){this.schedulePoll(),this.#m()&&this.#c()}#p(){this.#l!==void 0&&this.#a?.resting.remove(this.#l),this.#l=void 0}};var Nk=1e3,qk=6e4,ns=class{#e;#t;#n;#r;constructor(e){this.#e=e}get hasSignal(){return this.#t!==void 0}get hasListeners(){return this.#n!==void 0}get isTiming(){return this.#r!==void 0}get signal(){return this.#o().signal}addListener(e){return this.#n??=new Set,this.#n.add(e),()=>this.#n?.delete(e)}checkDeadline(){let{world:e,remainingMs:t}=this.#e;if(t===0)return;let o=this.hasSignal||this.hasListeners?Nk:qk;this.#r?.cancel(),this.#r=e.setTimer(()=>this.checkDeadline(),Math.min(t,o))}abort(e){this.#o().abort(e)}notify(e){if(this.#r?.cancel(),this.#t?.abort(e.loss),this.#n!==void 0)for(let t of this.#n)t()}#o(){return this.#t??=es(this.#e.lossRecord,()=>this.#e.remainingMs),this.#t}};function rs(n,e){return new Promise(t=>new na(n,e,t).send())}var na=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i;#a=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length-e.quorum.mayBeSilent,this.#i=t.askedInstances.length,this.dueAtMs=t.nowMs+T(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#d(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let{settings:e,sharedTimer:t}=this.#e,{nowMs:r,ttlMs:o}=this.#t,s=e.world.monotonicMs(),i=r+Math.min(this.#l(),o);Math.max(this.dueAtMs,s)>=i||t.isClosing?this.#m():(this.dueAtMs=Math.min(i,s+I(e,0)),t.add(this))}#l(){let{settings:e,safeguards:t}=this.#e,{isLockValid:r,nowMs:o}=this.#t,s=this.#s<=0,i=this.#u().filter(a=>a.mayAnswer());return!r||i.length<(s?this.#o:this.#s)?0:i.some(a=>a.isBusyAheadOf(o))?Number.POSITIVE_INFINITY:I(e,t.failsFast||s?0:void 0)}#d(e,t){if(this.#a)return;let r=Ue(e);this.#r[t]=e,this.#i--,r===this.#t.request.expectedAnswer&&this.#o--,r!==void 0&&this.#s--,(this.#o===0||!this.#c())&&this.#m()}#c(){if(this.#s>0)return this.#i>=this.#s;if(this.#i<this.#o)return!1;let{batchers:e,quorum:t}=this.#e;return this.#u().filter(o=>!o.wasUnresponsiveAt(this.#t.nowMs)).length>=this.#o||!C(t,e.filter(({health:o})=>o.isResponsive).length)}#u(){return this.#t.askedInstances.filter(t=>this.#r[t]===void 0).map(t=>this.#e.batchers[t].health)}#m(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,request:o,lock:s}=this.#t;this.#a=!0,t.delete(this);let i=[],a=0;for(let l=0;l<e.length;l++){let{name:d}=e[l].instance,c=this.#r[l];a=Math.max(a,Ou(c)),c!==void 0?i.push(Tu(d,c,o.expectedAnswer??1)):i.push({instance:d,kind:r.includes(l)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};import{createHash as Vk}from"node:crypto";var sm="tidelock1",Fk=8;function im(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${sm}.${e}.${lm(e)}`}function am(n,e){let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==sm)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===lm(r)&&s.length===0?Bk(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function Bk(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function lm(n){return Vk("sha1").update(n).digest("hex").slice(0,Fk)}var Dk=10,os=class{params;winningRound;holder;dueAtMs;timerLink;ownerLink;#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,t,r){this.#e=e,this.winningRound=t,this.#t=t,this.holder=new Zo(e,t.ballot),this.params=r;let{since:o,ttlMs:s,driftMs:i}=t.lease;this.dueAtMs=o.monotonicMs+Math.min(t.tookMs+Dk,s-i),e.sharedTimer.add(this),r.turn.setHolder(this)}get resources(){return this.params.resources}get claim(){return this.winningRound.claim}get value(){return this.claim.value}get token(){return this.holder.token}get signal(){let e=this.#d(),t=this.isHeld&&!e.hasSignal,{signal:r}=e;return t&&(e.checkDeadline(),this.#n?.schedulePoll()),r}get remainingMs(){let e=this.holder.deadline.remainingMs;return e===0&&this.#s===void 0&&this.#u(this.#i==="release"?"released":"expired"),e}get isHeld(){return this.remainingMs>0}get isWatched(){return this.#r?.hasListeners===!0&&this.#e.restartPolicy.mode!=="nothing"||this.#r?.hasSignal===!0}get askedAtMs(){return this.winningRound.lease.since.monotonicMs}get maintainer(){return this.#n??=new ts(this.#e,this.params.owner.watcher,this),this.#n}get nowMs(){return this.#e.settings.world.nowMs()}get expiresAtMs(){return this.holder.deadline.expiresAtMs}get world(){return this.#e.settings.world}get isReleased(){return this.#a!==void 0}get isTransferred(){return this.#i==="transfer"}get asyncContext(){return this.params.asyncContext}get slot(){return this.claim.slot}get verdicts(){return this.#t.verdicts}hasLessTimeThanNewLock(e){return this.remainingMs<e-Wn(this.#e,e)}ensureValid(){if(!this.isHeld)throw this.#s?.loss}get mayExtend(){let{since:e,ttlMs:t}=this.holder.deadline.lease;return ne(this.winningRound.lease.since,e)+t+he<this.params.maxHoldMs}get lossRecord(){return this.#s}get lossError(){return this.#s?.loss}onEnd(e){return this.#d().addListener(e)}callBefore(e,t){this.timerLink!==void 0&&this.#o===void 0&&this.dueAtMs<e?this.#o=t:t()}askHolderToStop(e){let t=$(this.#e.settings.world),{loss:r}=new Xn(this.resources,{reason:"released",verdicts:[],lostAt:t,detail:e});this.asyncContext.runInAsyncScope(()=>this.#d().abort(r))}async transfer(e){if(this.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");await this.extend(e),this.ensureValid(),this.#i="transfer",this.#a=Promise.resolve({wasHeld:!1,verdicts:[]}),this.#u("released",[],void 0,"was transferred"),this.reportReleasePublished(0);let{resources:t,value:r,token:o,slot:s}=this,{ttlMs:i}=this.winningRound.lease;return im({prefix:this.#e.settings.prefix,resources:t,value:r,token:o,ttlMs:i,slot:s})}describeHolder(){return Ft(this.value,this.holder.deadline.remainingMs)}verify(){this.isHeld&&this.world.monotonicMs()-this.askedAtMs>=ta&&this.maintainer.verifyForWaiter()}markLost(e=[]){return this.#u("lost",e)}async extend(e){return this.ensureValid(),this.extendWithCheckedTtl(Ri(this.#e.settings,e.ttlMs??this.holder.deadline.lease.ttlMs),e)}extendWithCheckedTtl(e,t={}){return om(this.#e,this,e,t)}applyExtension(e){return this.holder.deadline.extend(e.ballot)?(this.#t=e,this.#d().checkDeadline(),this.maintainer.copyToInstances(sn(e.round)),this.maintainer.schedulePoll(),!0):!1}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}release(){if(this.#a===void 0){let e=$(this.#e.settings.world);this.#i="release";let{releases:t}=this.#e.reporter;if(t.hasListeners){let r=()=>this.#l(e);this.#a=tm(this.#e,this,{at:e,hadEnded:this.#s!==void 0,run:r})}else t.count++,this.#a=this.#l(e);this.#u("released",[],e)}return this.#a}#l({monotonicMs:e}){let{winningRound:t}=this,{ttlMs:r}=this.holder.deadline.lease,o=this.#n!==void 0;return rs(this.#e,{request:this.holder.release(this.params.wasUncontended&&this.#n?.hasCopiedToSpares!==!0),ttlMs:r,askedInstances:o?this.#e.allInstances:t.askedInstances,nowMs:e,isLockValid:this.#s===void 0,pendingReleases:o||t.mayGrantLate?t.pendingReleases:void 0,lock:this})}onStoredAtInstance(e){this.#i==="release"&&this.winningRound.pendingReleases.releaseLateGrant(e)}onDue(){this.asyncContext.runInAsyncScope(()=>{this.#o?.(),this.maintainer.copyToSpares(),this.#r?.isTiming!==!0&&this.#d().checkDeadline(),this.maintainer.schedulePoll()})}#d(){return this.#r??=new ns(this),this.#r}#c(){return this.mayExtend?`has expired (its TTL was ${this.holder.deadline.lease.ttlMs} ms)`:"has reached its maxHoldMs"}#u(e,t=[],r=$(this.#e.settings.world),o=e==="expired"?this.#c():void 0){if(this.#s!==void 0)return this.#s;let s=new Xn(this.resources,{reason:e,verdicts:t,lostAt:r,detail:o});return this.#s=s,this.holder.deadline.expire(),this.#n?.stop(),this.#e.sharedTimer.delete(this),this.isTransferred||this.winningRound.onLockEnded(),this.asyncContext.runInAsyncScope(()=>{this.#r?.notify(s),this.params.owner.onEnd(this,e),nm(this.#e,this,s)}),s}};var ss=class{#e;#t=new Map;#n=[];#r=0;constructor(e){this.#e=e}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#t.get(r)??{key:r,pollerCount:0,isReplacingPoller:!1,resting:new Q,graceEnds:[],graceFoundAtMs:Number.NEGATIVE_INFINITY};return this.#t.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#r<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#r++}removePoller(e){if(e.pollerCount--,this.#r--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling();e.isReplacingPoller=!1,e.pollerCount===0&&this.#t.delete(e.key)}}onAnswer(e,t,r){r===""||r===e.graceEnds[t]||(e.graceEnds[t]=r,r!==void 0&&(e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#o(t).add(e.resting.toArray())))}onReconnect(e,t){this.#n[e]?.abandon(),this.#n[e]=void 0,this.#o(e).add(t)}#o(e){return this.#n[e]??=new ra(e,this.#e.safeguards.limits.confirmations),this.#n[e]}},ra=class{#e;#t;#n=new Set;#r=0;#o=e=>{e===this.#e&&--this.#r<=this.#t/2&&this.#s()};constructor(e,t){this.#t=t,this.#e=e}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}#s(){for(let e of this.#n){if(this.#r>=this.#t)return;this.#n.delete(e),e.confirm(this.#o)&&this.#r++}}};var is=class{#e=new WeakMap;add(e,t){this.#e.set(e,t)}find(e){for(let t of rt.enclosingLocks()){let r=this.#e.get(t);if(r?.permits!==e.permits||!t.isHeld)continue;let o=e.resources.filter(s=>r.resources.includes(s));if(o.length!==0){if(o.length<e.resources.length)throw new RangeError(Wk(o,e));if(r.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${o.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);return t}}}};function Wk(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}var zn=class{resources;value;token;#e;#t;#n;constructor(e,{isNested:t=!1}={}){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t}get slot(){return this.#e.slot}get signal(){return this.#e.signal}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.remainingMs:0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#r();this.#e.ensureValid()}async extend(e={}){let t=ea(e);return this.ensureValid(),this.#e.extend(t)}release(){return this.#t?(this.#n??={wasHeld:this.#e.isHeld,verdicts:[]},Promise.resolve(this.#n)):this.#e.release()}async transfer(e={}){if(this.#t)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");return this.#e.transfer(ea(e))}async[Symbol.asyncDispose](){await this.release()}#r(){return new F({resources:this.resources,reason:"released",atMs:this.#e.nowMs})}};function oa(n){return n+99*Math.max(0,n-17e11)}function dm(n,e){if(n.every(It))return Kk(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[Uk(n,o,r.marker)??Gk(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=Hk(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,oa(i)),untilMs:i}]})}function It(n){return n.kind==="amnesiac"}function Kk(n,e){if(!sa(n,e))return[];let t=n.map(({marker:o})=>o),r=oa(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function sa(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&It(o)&&o.marker===t})}function Uk(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function Gk(n,e){return{instance:n,step:"quarantine",durationMs:e}}function Hk(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=Ie(e.quorum)||t("voting")+t("unrecovered")>=e.quorum.votes?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function cm(n){switch(n.step){case"bootstrap":return[n.step,String(n.initialCounter),n.markers.join(" ")];case"quarantine":return[n.step,"0",String(n.durationMs)];case"recover":return[n.step,String(n.initialCounter),String(n.untilMs)]}}function ia(n){if(b(n))return{kind:"silent",error:n.message};if(!Array.isArray(n))return{kind:"silent"};let[e,t]=[K(n[1]),K(n[2])];switch(S(n[0])){case"voting":return Number.isFinite(e)?{kind:"voting",high:e,bootstrapMarkers:n.slice(2).map(r=>S(r)??"")}:{kind:"silent"};case"amnesiac":return Number.isFinite(e)?{kind:"amnesiac",nowMs:e,marker:S(n[2])??""}:{kind:"silent"};case"quarantined":return{kind:"quarantined",remainingMs:e,high:t};case"unrecovered":return Number.isFinite(e+t)?{kind:"unrecovered",untilMs:e,high:t}:{kind:"silent"};default:return{kind:"silent"}}}var um=250,mm=9,as=class{#e;#t=new Map;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(Qk))return fm;let s=this.#r(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?fm:(s.runningRecovery=this.#o(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#r(e),s=`no answer within ${I(r,0)} ms`,i=o.some(It)&&o.every(l=>It(l)||l.kind==="silent"),a=o.flatMap((l,d)=>{if(l.kind!=="silent")return[];let{instance:c}=t[d];return[`${c.name}: ${c.connectionError?.()?.message??l.error??s}`]});return i?a:[]}rejoinAfter(e,t){let{settings:r,batchers:o,cancellations:s}=this.#e;if(o.length===1||s.isClosed)return;let i=this.#r(e),a=async()=>{i.graceEndTimer=void 0;let l=await this.#s(i,e);this.#n(e,l),await this.recover(l,e)};i.graceEndTimer??=r.world.setTimer(()=>{a()},t+um*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:l})=>l))return;let i=s.restartRecordKeyFor(""),a=[o.world.randomName(mm)];s.send({script:"inspect",keys:[],args:a,firstKey:i},l=>{let d=ia(l);It(d)&&this.recover([d],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}#n(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.rejoinAfter(e,Math.min(...r))}#r(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#o(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,l=await this.#s(e,r);l.every(It)&&!sa(l,a)&&(a=l,l=await this.#s(e,r));let d=dm(l,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:f=>{let h=t[f];return h?.kind==="unrecovered"?h.untilMs:void 0}});await Promise.all(d.map(f=>this.#i(f.instance,r,"admit",cm(f)))),d.some(({step:f})=>f==="quarantine")&&this.rejoinAfter(r,s.graceMs);let u=l.some(({kind:f},h)=>f==="voting"&&a[h]?.kind==="amnesiac")||d.some(({step:f})=>f!=="quarantine"),m=um*(.5+i.world.random());return e.nextReadAtMs=u?0:i.world.monotonicMs()+m,u}async#s(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(mm),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},l=r.map(async(c,u)=>{let m=ia(await this.#i(u,t,"inspect",[`${s}.${u}`]));i[u]=m,m.kind==="voting"&&a()}),d;return await new Promise(c=>{let u=T(o,o.maxTtlMs);a=()=>{d??=o.world.setTimer(()=>c(void 0),u,{keepsAlive:!0})},Promise.all(l).then(c)}),a=()=>{},d?.cancel(),e.lastStates=i.map((c,u)=>{let m=e.lastStates[u];return c.kind==="silent"&&m!==void 0&&m.kind!=="silent"?m:c}),[...i]}#i(e,t,r,o){let{batchers:s,settings:i}=this.#e,a=s[e],l={script:r,keys:[],args:o,firstKey:a.restartRecordKeyFor(t)};return new Promise(d=>{let u=a.instance.connectionError?.()!==void 0?T(i,i.maxTtlMs):I(i,0),m=i.world.setTimer(()=>d(void 0),u,{keepsAlive:!0});a.send(l,f=>{m.cancel(),d(f)})})}};function Qk({kind:n}){return n==="amnesiac"||n==="unrecovered"}var fm=Promise.resolve(!1);var $k=8,ls=class{count=0;#e;#t;#n;#r=0;#o=!1;#s=!0;constructor(e,t){this.#e=e,this.#t=t}needsMoreAnswers({rivalValues:{length:e},expectsAnswer:t}){let{quorum:r,settings:o}=this.#e;return e>0&&e<=r.mayBeSilent&&t&&o.world.isManual!==!0}get retriesAtOnce(){return this.count===1&&!this.#s}get hasWonTieBreak(){return this.count>0&&this.#o}recordRound(e,t){let r=t.find(({kind:s})=>s==="granted"||s==="held");this.#s=aa(t,"granted")>0;let o=r?.kind==="granted"||!this.#s;this.record(this.#i(e,t),e.lastAnswerMs,o)}record(e,t,r){this.count=e?this.count+1:0,this.#r=t,this.#o=r}extraDelayMs(){if(this.count===0||this.#r===0)return 0;let e=this.#e.settings.world.random(),t=this.#o?(this.count-1)*e:1.5+this.count*e;return Math.min(t*this.#r,W)}#i(e,t){let{quorum:r}=this.#e,[o,s]=[aa(t,"granted"),e.rivalValues];if(s.length===0)return o>0&&(aa(t,"lost")>0||C(r,o)&&!e.round.hasExceededBudget);let i=!Bt({reason:"refused",verdicts:t,quorum:r.votes});if(o===0&&(s.length>r.mayBeSilent||i))return!1;let a=l=>C(r,s.filter(d=>d===l).length);return!s.some(a)&&!this.#a(e)}#a({rivalValues:e,lastAnswerMs:t}){let{settings:r}=this.#e,o=r.world.monotonicMs(),s=e.map(a=>{let{firstAtMs:l=o,count:d=0}=this.#n?.get(a)??{};return[a,{firstAtMs:l,count:d+1}]});this.#n=new Map(s);let i=r.spareAfterMs+T(r,this.#t)+2*t;return s.some(([,{firstAtMs:a,count:l}])=>o-a>i||l>=$k)}};function aa(n,e){return n.filter(t=>t.kind===e).length}var hm=12,jk=10,pm=3e4,ds=class{services;context;resources;keys;options;cancellation;splitVotes;attempts=0;unavailableReason="queued";#e;#t;#n;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal),this.splitVotes=new ls(this.context,t.options.ttlMs),this.#e=t.isCampaign??!1,this.#t=r??this.#r()}get waitedMs(){return this.#r()-this.#t}get verdicts(){return this.unavailableReason==="behind"?[]:this.#n?.verdicts??[]}get mustRepeatSplitVote(){let{count:e}=this.splitVotes;return this.options.waitMs===0&&e>0&&e<=hm}remainingWaitMs(){if(U(this.context))return 0;let{waitMs:e,waitsOutGrace:t}=this.options,r=t?this.services.graceEndsAtMs-this.#t:0;return this.#t+Math.min(Math.max(r,0),pm+e)+e-this.#r()}async sleep(e,t){await _(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;if(this.splitVotes.retriesAtOnce)return 0;let t=this.splitVotes.count||this.attempts;return Vo(this.options.retry,t,()=>e.random())+this.splitVotes.extraDelayMs()}async pause({waker:e,expiriesMs:t,maxMs:r=W,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=ye(this.verdicts,i),l=t??(a>0?[a]:void 0),d=l===void 0?(this.splitVotes.count===0?o:void 0)??this.backoffMs():Math.min(...l,r)+s.world.random()*jk;await this.sleep(Math.min(d,this.remainingWaitMs()),e),a>0&&await this.services.outage.untilGracePoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(){await this.services.outage.untilReconnected(this),this.cancellation.throwIfCancelled()}recordRound(e){let t=e.isWon?[]:e.verdicts;if(this.#n=e,this.services.outage.recordAttempt(t),e.reportRound(this.resources,++this.attempts),e.isWon)return;let r=s=>t.some(i=>i.kind===s);this.unavailableReason=e.round.hasExceededBudget&&!r("held")?"too-late":"refused",this.splitVotes.recordRound(e,t);let o=ye(t,this.context.quorum);o>0&&o<=pm&&(this.services.graceEndsAtMs=this.#r()+o)}forgetRound(){this.#n=void 0,this.unavailableReason="queued"}describeHolder(){return this.#n?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#n?.isWon))return Bt({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:e}createError(e){let{context:t,resources:r,attempts:o}=this,s=U(t),i=e?.describeOutage?.(),a=i??this.#n?.verdicts??[],l={reason:s||i!==void 0?"refused":this.unavailableReason,verdicts:s?Mo(t,a):a,quorum:t.quorum.votes,isSplit:this.splitVotes.count>hm&&this.options.waitMs===0},d=!Bt(l)&&{advice:qu(l.verdicts,t.quorum),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)},c=e?.describeHolder()??this.describeHolder();return new M({...l,resources:r,attempts:o,holder:c,...d})}leaveNothingBehind(){let e=this.attempts===1&&!this.verdicts.some(({kind:t})=>t==="granted");this.options.waitMs===0&&e&&!this.cancellation.isCancelled||(this.#n?.isWon===!1&&this.#n.cancel(),Oe(this.context))}reportRefusal(e){this.#e&&e instanceof M&&e.isContention||this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,reason:e instanceof M?e.reason:"aborted",attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof M?e.verdicts:this.#n?.verdicts??[]}))}#r(){return this.context.settings.world.monotonicMs()}};var Yk=100,cs=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;constructor(e){this.#e=e}async untilReconnected(e){let{cancellation:t}=e;for(;ct(this.#e)&&e.remainingWaitMs()>0&&!t.isCancelled;){for(let r of this.#e.batchers)r.probeWhileReconnecting();await this.#o(Math.min(e.remainingWaitMs(),W),t)}}async untilGracePoll(e){let{cancellation:t}=e;for(;e.remainingWaitMs()>0&&!t.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=Yk){this.#r=r;return}await this.#o(Math.min(e.remainingWaitMs(),this.#n-r,W),t)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:ye(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#o(e,t){return _(this.#e.settings.world,e,t,this)}};var us=class{#e;#t;#n;#r=new Set;#o=new Map;#s=new Set;#i;totalListenersAdded=0;#a=!1;constructor(e,t,r){this.#i=r,this.#t=e,this.#n=t,this.#e=e.batchers.map(o=>this.#d(o,0))}whenReady(e){let t=this.#e,r=new Promise(o=>{for(let s of t)s.then(()=>this.isOpen&&o())});return Promise.race([Promise.all(t),Promise.all([r,...e.map(o=>t[o])])])}get isOpen(){return this.#o.size>=this.#t.quorum.votes}isConfirmedBy(e){return this.#o.has(e)}get hasListeners(){return this.#r.size>0}add(e){this.totalListenersAdded++,this.#r.add(e)}remove(e){this.#r.delete(e)}#l(e,t){this.#r.size===0&&this.#i?.(e,t,this.#n);for(let r of this.#r)r.onMessage(e,t,this.#n)}close(){this.#a=!0;for(let e of this.#s)e.cancel();for(let e of this.#o.values())e();this.#o.clear()}async#d(e,t){let[r,o]=[!1,!1],s=this.#t.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#o.delete(s)&&this.#c(e,0))},a=await e.subscribe(this.#n,l=>this.#l(l,s),i);if(this.#a)return a?.();if(a===void 0||o)return this.#c(e,t+1);if(r=!0,this.#o.set(s,a),t>0)for(let l of this.#r)l.onMissedMessages()}#c(e,t){if(this.#a||e.instance.subscribe===void 0)return;let{world:r}=this.#t.settings,o=Math.min(100*2**Math.min(t,10),5e3),s=r.setTimer(()=>{this.#s.delete(s),this.#d(e,Math.max(t,1))},o*(.5+r.random()/2));this.#s.add(s)}};var ym=5e3,Xk=3,zk=256,Zk=6e4,Jk=500,ms=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return this.#t.get(e)?.isOpen??!1}has(e){return this.#t.has(e)}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+Xk-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async(a,l=[])=>{if(i())return;let d=Math.min(T(o,a),I(o,0));await _(o.world,d,void 0,pe(Promise.all(s.map(c=>c.whenReady(l)))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{re(r,"held")&&r.includes("unheard")&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=zk&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#l(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let l=o>s+i+ym?Jk:Math.min(2*i,Zk);this.#o.set(e,{atMs:o,pauseMs:l}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new us(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#l(e):this.#a(e)},ym);this.#n.set(e,o)}#l(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var eb=1e4,hn=class{context;#e;#t=new Q;#n=new Q;#r;#o=Number.NEGATIVE_INFINITY;#s;#i;#a;#l=()=>{let{cancellations:e}=this.context;e.hasWaitingCalls&&U(this.context)&&e.interrupt()};constructor(e,t={},r={},o={naming:"prefixed"}){let s=vu(e,t,r,{layout:o,onReconnect:a=>this.#b(a),onGracePeriod:(a,l)=>this.#e.recovery.rejoinAfter(a,l),isInUse:()=>this.#v(),onReachable:()=>this.#e.outage.wakeAll()}),i=new cr(s.settings.world,s.settings.processLabel);this.context=s;for(let a of e)a.onClosed?.(this.#l);this.#e={context:s,values:i,clientId:i.clientId,recovery:new as(s),releaseFeed:new ms(s),localQueue:new qo,triedSemaphores:new Map,outage:new cs(s),onOrphanedGrant:(a,l,d)=>this.#R(a,l,d),cleanUps:new Set,olderClientSeenAtMs:Number.NEGATIVE_INFINITY,graceEndsAtMs:Number.NEGATIVE_INFINITY},this.#r={watcher:new ss(s),onEnd:(a,l)=>this.#g(a,l),onReleasePublished:({params:a,claim:l},d)=>{this.#e.releaseFeed.recordLocalRelease(a.channels,l.resources,d),a.turn.leave()}}}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters(this.#t.size)}findHeld(e){return this.#t.toArray().find(t=>t.value===e)}acquire(e,t={}){return new Promise(r=>this.#d(Pt(this.context,e,t),r))}acquireValidated(e){return new Promise(t=>this.#d(e,t))}async tryAcquire(e,t={}){let r={...Pt(this.context,e,{...t,waitMs:0}),isTry:!0};return this.acquireValidated(r).catch(gm)}async using(e,t,r){return await this.#p(await this.acquire(e,t),t,cn(r))}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#p(o,t,cn(r))}}async campaign(e,t,r){let o={...Pt(this.context,e,t),isTry:!0,isCampaign:!0};return this.#p(await this.acquireValidated(o),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=am(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=Pt(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:l,slot:d}=o,c=d===void 0?i.keys:[Ke(a,l[0],d)];return this.#f({...i,keys:c,transferTicket:o})}async usingAdopted(e,t,r){return this.#p(await this.adopt(e,{...t,renew:!1}),{renew:!1},cn(r))}async close(e=eb,t=!1){this.#i??=this.#w(e,t);let r=rt.enclosingLocks(),o=this.#n.toArray(),s=o.filter(({held:i})=>r.includes(i));if(s.length===0)return this.#i;for(let i of s)i.finishedOrClosing.open();await Promise.race([this.#i,Promise.all([...o.map(({finishedOrClosing:i})=>i.whenOpen),this.#a])])}#d(e,t){let{throttle:r,cancellations:o,settings:s}=this.context;if(!r.isFull){this.#c(e,t);return}let{waitMs:i,awaitsSlowReplies:a,waitsOutGrace:l,signal:d}=e.options,c=o.forSignal(d),u=!a&&!l,m=u?{...e,calledAtMs:s.world.monotonicMs()}:e,f=()=>{c.throwIfCancelled(),this.#c(m,t)};r.whenEntered(c,u?i:void 0).then(f).catch(h=>t(Promise.reject(h))).then(()=>r.leave())}#c(e,t){let r=this.#u(e);if(r===void 0){t(this.#y(e)??this.#f(e));return}let o=this.#m(e);o.start(()=>{if(o.isWon){o.reportRound(e.resources,1);let s=[e.keys[0].channel];t(this.#h(e,{winningRound:o,turn:r,attempts:1,waitedMs:o.tookMs,wasUncontended:!0},s))}else{let s={turn:r,lost:o};t(Promise.resolve().then(()=>this.#f(e,s)))}})}#u(e){let{reporter:t}=this.context,{releaseFeed:r,localQueue:o,clientId:s}=this.#e;if(!(!Bu(e)||e.options.reentrant)&&!(t.rounds.hasListeners||t.grants.hasListeners)){if(e.options.waitMs===0)return Ge;if(r.isActive){let i=e.keys[0];if(r.isOpen(Hn(i,s))||r.remainingYieldMs([i.channel])>0)return}return o.tryTakeTurn(e.resources)}}#m({keys:e,options:t,calledAtMs:r}){let{ttlMs:o,minValidityMs:s,signal:i,label:a,waitMs:l,awaitsSlowReplies:d}=t,{tokenHints:c,cancellations:u,instanceSelector:m,settings:f}=this.context,h=r===void 0?l:r+l-f.world.monotonicMs(),y={resources:e,value:this.#e.values.next(a)};return new J(this.context,{request:Jr(y,o,c.next()),minValidityMs:s,cancellation:i===void 0?void 0:u.forSignal(i),instancesToAsk:m.selectFor(e[0].lock),maxReplyWaitMs:I(f,d?void 0:h)})}#f(e,t){let{resources:r}=e,o=new ds(this.#e,e,e.calledAtMs??t?.lost.lease.since.monotonicMs),s=async()=>{let c=Du(o,e,t?.turn),u=await em(o,c,t?.lost),{attempts:m,waitedMs:f}=o,h={winningRound:u,turn:c.turn,attempts:m,waitedMs:f,wasUncontended:!1};return this.#h(e,h,c.channels)},{reporter:i}=this.context;if(!i.hasSpans)return s();let a,l=()=>s().catch(c=>{if(a=c,e.isTry!==!0)throw c;return gm(c)}),d=c=>({outcome:c===void 0?"refused":"granted",token:c?.token??0,attempts:o.attempts});return i.span({operation:"acquire",resources:r,describe:d},l).then(c=>c??Promise.reject(a))}#h({resources:e,options:t,asyncContext:r},o,s){let{winningRound:i,turn:a,attempts:l,waitedMs:d,wasUncontended:c}=o,{reporter:u,cancellations:m}=this.context,{maxHoldMs:f}=t,h=new os(this.context,i,{resources:e,channels:s,turn:a,maxHoldMs:f,wasUncontended:c,asyncContext:r,owner:this.#r});return h.ownerLink=this.#t.add(h),u.grants.report(()=>{let{value:y,token:k,remainingMs:v}=h;return{kind:"grant",resources:e,value:y,token:k,attempts:l,waitedMs:d,validityMs:v}}),this.#k(i),this.#o>=h.askedAtMs&&h.maintainer.confirm(),t.renew&&h.onEnd(Xi(h,h.world)),m.isClosed?h.release().then(()=>Promise.reject(m.closedError)):new zn(h)}#y({resources:e,options:t}){let{reentrant:r,permits:o,shared:s,ttlMs:i,minValidityMs:a,signal:l}=t,d=r?this.#s?.find({resources:e,permits:o,isShared:s}):void 0;if(d===void 0)return;let c=new zn(d,{isNested:!0});return d.hasLessTimeThanNewLock(i)?d.extend({ttlMs:i,minValidityMs:a,...l!==void 0&&{signal:l}}).then(()=>c):Promise.resolve(c)}async#p(e,t,r){let{world:o,renew:s}=this.context.settings,{held:i,resources:a}=e;t.reentrant===!0&&!e.isNested&&(this.#s??=new is,this.#s.add(i,{resources:a,permits:t.permits??0,isShared:t.shared??!1}));let l={held:i,finished:new At,finishedOrClosing:new At},d=this.#n.add(l),c=(t.renew??s)&&!e.isNested?void 0:Xi(i,o);try{return await Ku(e,o,r)}finally{c?.(),await e.release(),this.#n.remove(d),l.finished.open(),l.finishedOrClosing.open()}}#g(e,t){let{turn:r}=e.params;e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#k(e.winningRound),(t!=="released"||!r.yieldsToOthers())&&r.leave()}#b(e){this.#o=this.context.settings.world.monotonicMs();let t=this.#t.toArray().map(({maintainer:r})=>r);this.#r.watcher.onReconnect(e,t),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e)}#v(){let{cancellations:e,sharedTimer:t}=this.context;return this.#t.size>0||e.hasWaitingCalls||t.hasOperations}#R(e,t,r){let o=ot(t)?.value;o===void 0||this.findHeld(o)?.claim.resources[0]?.lock===e.lock||mt(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}#k(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}async#w(e,t){let{sharedTimer:r,endOfTick:o,endOfTurn:s,batchers:i,cancellations:a,renewalCancellations:l,settings:d}=this.context;a.close(),r.cancelAll(),this.#e.recovery.close();let c=this.#t.toArray(),u=this.#n.toArray(),m=new Set(u.map(k=>k.held)),f=t?c.filter(k=>!m.has(k)):[];if(u.length+f.length>0){this.#a=Promise.all(f.map(v=>new Promise(Le=>v.onEnd(Le))));for(let v of c)v.askHolderToStop("is about to be released: close() was called");let k=Promise.all([...u.map(({finished:v})=>v.whenOpen),this.#a]);await _(d.world,e,void 0,pe(k)),await Promise.all(c.map(v=>v.isHeld?void 0:v.release()))}l.close(),await Promise.all(this.#t.toArray().map(k=>k.release()));let{cleanUps:h}=this.#e,y=h.size>0?T(d,d.ttlMs):0;await _(d.world,y,void 0,pe(Promise.all(h))),this.#e.releaseFeed.close(),r.fireAll(),await Promise.all([o.whenDrained(),s.whenDrained()]),await Promise.all(i.map(k=>k.close())),r.stopIfIdle()}};function gm(n){if(!(n instanceof M&&n.isContention))throw n}var la=["ttlMs","label","maxHoldMs","signal"],da=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(yr)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=Xu(t).world??vd(t.clock)??Gr(e),o=Ur(e).map((i,a)=>t.clock===void 0||i===e[a]?i:Sd(i,t.clock,e.length)),s=()=>new hn(o,r===void 0?t:{...t,world:r});this.#e=je()?new Yn(s):s()}#t(e){return this.#e instanceof Yn?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,...t){try{return this.#t(r=>r.acquire(e,jn(un.acquire,t,r.context.settings)))}catch(r){return Promise.reject(r)}}async tryAcquire(e,...t){return this.#t(r=>r.tryAcquire(e,jn(un.tryAcquire,t,r.context.settings)))}async using(e,...t){let r=Zn("using",t.pop());return await this.#t(o=>o.using(e,jn(un.using,t,o.context.settings),r))}async tryUsing(e,...t){let r=Zn("tryUsing",t.pop());return this.#t(o=>{let s=jn(un.tryUsing,t,o.context.settings);return o.tryUsing(e,s,r)})}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return mn(t,["periodMs","waitMs",...la],"runOnce"),this.#t(o=>Yu(o,fs(e),t,Zn("runOnce",r)))}elect(e,t,r={}){return mn(r,["onError",...la],"elect"),this.#t(o=>new Xo(o,fs(e),Zn("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:mn(r,["waitMs","renew",...la],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.adopt(e,s)):(Ji(un.adopt,s),this.#t(a=>a.usingAdopted(e,s,Zn("adopt",i))))}async inspect(e,t={}){return this.#t(r=>Uu(r,fs(e),mn(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>Gu(r,fs(e),mn(t,["token","slot"],"forceRelease")))}async close(e){zu(e);let t=e?.timeoutMs;await this.#e.close(t===void 0?void 0:N("timeoutMs",t,0,z),e?.waitForLocks===!0)}async[Symbol.asyncDispose](){await this.close()}};function tb(n,e={}){return new zr(n,e)}function Zn(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function fs(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}var ua={};Cm(ua,{ExecutionError:()=>ge,LockError:()=>Jn,NO_QUORUM_MESSAGE:()=>tr,ResourceLockedError:()=>pn,UnconfirmedReleaseError:()=>Nt,createAlreadyExpiredError:()=>yn,createNoQuorumError:()=>er,describeGrace:()=>ca,statsOf:()=>nr});var pn=class n extends Error{static{oe(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},ge=class n extends Error{static{oe(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t}},Jn=class n extends Error{static{oe(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},Nt=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedRelease"}};function er(n,e,t=""){return new ge(tr+t,n.map(r=>Promise.resolve(r)),e===void 0?void 0:{cause:e})}var tr="The operation was unable to achieve a quorum during its retry window.";function ca(n,e){let t=ye(n,e);if(t===0)return"";let r=Yi(n,t);return r!==void 0?` ${r}.`:` Redis has restarted or failed over, and grants no locks during a grace period, for ${Math.ceil(t/1e3)} s more. ${ji}.`}function yn(n){return new ge("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function nr(n,e,t){let r=new Set,o=new Map;for(let s=0;s<e.length;s++){let i=e[s],a=n[s],l=nb(i,t);l!==void 0?o.set(a,l):(i.kind==="granted"||i.kind==="released")&&r.add(a)}return{membershipSize:n.length,quorumSize:Math.floor(n.length/2)+1,votesFor:r,votesAgainst:o}}function nb(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new pn(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${Rn(n)}`)}}var Ae=Symbol("grant"),te=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new ft(e,t,r,o,s);if(a===void 0){this.token=gn(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[Ae]=a,Object.defineProperty(this,"attempts",rb),Object.defineProperty(this,"expiration",ob)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}},rb={enumerable:!0,configurable:!0,get(){let n=this[Ae];return n.attempts??=n.computeAttempts(),n.attempts}},ob={enumerable:!0,configurable:!0,get(){let n=this[Ae],{remainingMs:e,nowMs:t}=n.heldLock;return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[Ae].expiration=n}};function gn(n){let[,e,t]=/^(.+@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var ft=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new te(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return fa(this.redlock,this,e,t)}};Object.setPrototypeOf(ft.prototype,te.prototype);function hs(n){return"resource"in n&&!("resources"in n)}function ma(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof te&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new te(n,s,r,[],o)}function fa(n,e,t,r){let o=`resource "${e.resource}"`,s=ps(n.extend(ma(n,e),Number(t)),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return rr(s.then(i),r)}function ps(n,e){return n.catch(t=>{if(!(t instanceof ge))throw t;let r=t.message.startsWith(tr)?t.message.slice(tr.length):"";throw new Jn(e(t.attempts.length)+r,t.attempts.length,{cause:t})})}function rr(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}import{EventEmitter as Sb}from"node:events";var km=6e4,ib=1e3,ys=class{#e;#t;#n;#r;#o=Qn;constructor({context:e,outage:t},r){let o=Math.max(...e.batchers.map(({instance:s})=>s.maxQueueMs?.()??km));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(o&&o*r,km)}covers(e){let t=Lt(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=Lt(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),ib);t<=Qn&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await _(this.#n,r+Qn*this.#n.random(),o);let s=()=>U(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingWaitMs:s})}};var ab=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500});function bm(n){let{tidelockPrefix:e}=n??{};e!==void 0&&In("tidelockPrefix",e);let t={...or(ab,n),...e!==void 0&&{tidelockPrefix:e}},r=n?.db;return r===void 0?t:{...t,db:Number.isInteger(r)&&r>=0&&r<=15?r:0}}function or(n,e){if(e==null||e===n)return n;let t=(i,a)=>typeof i=="number"?i:a,{restart:r=n.restart,quarantineNewServers:o=n.quarantineNewServers,label:s=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:t(e.retryDelay,n.retryDelay),retryJitter:t(e.retryJitter,n.retryJitter),automaticExtensionThreshold:t(e.automaticExtensionThreshold,n.automaticExtensionThreshold),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...r!==void 0&&{restart:r},...o!==void 0&&{quarantineNewServers:o},...typeof s=="string"&&{label:s}}}function ht({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function wm({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function Rm({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var lb=10,gs=class extends Q{},ks=class{#e;#t;#n;#r;#o;#s;#i=[];#a;#l=!1;#d=0;#c=0;#u=0;#m=0;#f;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(bs(e),this.#s.length===0)return this.#L("",e,t);if(this.#t.isCrossSlot(this.#s))throw er([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=ht(this.#r);this.#m=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#h();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.params.turn.leave();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#l&&this.#w(Math.min(this.#k(),r)),i.winningRound.hasRefusal&&this.#E(i.verdicts),this.#M(i,t)}catch(i){if(!(i instanceof M))throw i;let a=await this.#y(i,s,o);if(a===void 0)throw await this.#v(i,e);s=a}}async#h(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#f=void 0,this.#m=this.#n.monotonicMs();return}this.onRefusal(e);let[t,{votes:r}]=[this.#s,this.#t.locks.quorum];throw new M({resources:t,reason:"refused",verdicts:e,quorum:r,attempts:1})}async#y(e,t,r){if(this.#g)return;if(this.#R(e.verdicts))return await this.#f?.untilNextAttempt(e.verdicts),this.#m=this.#n.monotonicMs(),r;let o=ht(this.#r);if(e.isContention){let s=Math.max(this.#m,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>Bn&&this.#d<=o?s:t===0?void 0:0}if(this.#p(e.verdicts)&&this.#u++<lb&&(this.#f=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#m=this.#n.monotonicMs(),r;if(!(this.#d>o||++this.#c>o))return t===0&&await this.#b(),0}#p(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&r+t("granted","released")>=this.#t.locks.quorum.votes}get#g(){return U(this.#t.locks.context)}async#b(){this.#g||await _(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#v(e,t){this.#w(ht(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=ca(e.verdicts,this.#t.locks.quorum);return er(this.#i,e,r)}#R(e){let{context:t}=this.#t.locks;return Lt(e,t.quorum)===0?!1:(this.#f??=new ys(this.#t.locks,ht(this.#r)+1),this.#f.covers(e))}get meanDelayMs(){return Rm(this.#r)}delayMs(){return wm(this.#r,this.#n.random())}onRefusal(e){if(this.#l=this.#R(e),this.#l){this.#m=this.#n.monotonicMs();return}this.#p(e)||this.#d++,this.#a=this.#E(e),this.#w(Math.min(this.#k(),ht(this.#r)))}#k(){let e=Math.floor((this.#n.monotonicMs()-this.#m)/this.meanDelayMs);return this.#a===void 0?e:e+1}#w(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#a??this.#S();for(;this.#i.length<e;)this.#i.push(t)}#S(){let{clients:e,locks:t}=this.#t,r=t.instances.map(o=>({instance:o,kind:"lost"}));return nr(e,r,this.#s.length)}async extend(e,t){bs(t);let r=this.#C(e);for(let o=ht(this.#r);;){if(e.expiration<this.#n.nowMs())throw yn(r?.lossError);try{let s=this.#T(e,r,t);Oe(this.#t.locks.context);let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof M||s instanceof F))throw s;if(this.#A(s.verdicts),this.#p(s.verdicts)||o--,s instanceof F||o<0||this.#g)throw this.#O(s);await this.#b()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#C(e),s=o!==void 0&&!o.isReleased,i=s?o.expiresAtMs:e.expiration;e.expiration=0;let a=s?o.release():this.#x(e);Oe(this.#t.locks.context);let l=t.add(a),d;try{d=await a}finally{t.remove(l)}let{wasHeld:c,verdicts:u}=d;if(c)return{attempts:[Promise.resolve(this.#E(u))],start:r};let m=r<i&&(!s||o.lossError?.reason==="released"),f=u.filter(({kind:h})=>h==="gone").length;if(!m||f>=Ie(this.#t.locks.quorum))throw this.#A(u),this.#O();return this.#_(e,{start:r,expiration:i},u)}async#_(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+I(s),r),l=ht(this.#r);for(let d=o;;{verdicts:d}=await this.#x(e)){let c=d.map(m=>m.kind==="gone"?{...m,kind:"released"}:m);if(c.filter(({kind:m})=>m==="released").length>=i.votes)return{attempts:[...this.#i,this.#E(c)].map(f=>Promise.resolve(f)),start:t};if(this.#A(c),this.#n.nowMs()>=a||this.#g||!this.#p(c)&&l--<=0)throw this.#O(new Nt(this.#s));await this.#b()}}async#x({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#T(e,t,r){if(t!==void 0)return await t.extendWithCheckedTtl(r),this.#M(t,e.settings);if(this.#s.length===0)return this.#L(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,gn(e.value).value,r),a=Math.floor(new fn(this.#n,s).expiresAtMs);if(o)return new te(this.#e,this.#o,e.value,[],a,e.settings);let[l,{quorum:d}]=[this.#s,this.#t.locks];throw i.filter(({kind:c})=>c==="lost").length>=Ie(d)?new F({resources:l,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new M({resources:l,reason:"refused",verdicts:i,quorum:d.votes,attempts:1,action:"extend"})}#C(e){let t=e[Ae]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(gn(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#M(e,t){let o={heldLock:e,computeAttempts:()=>{let s=nr(this.#t.clients,e.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},expiration:Math.floor(e.expiresAtMs)};return new te(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#L(e,t,r){let o=t-Wn(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new te(this.#e,this.#o,e,[],s,r)}#A(e){let t=this.#E(e);this.#r.retryCount!==-1&&this.#i.push(t)}#E(e){let t=nr(this.#t.clients,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof pn||this.#e.emit("clientError",r);return t}#O(e){return er(this.#i,e)}};function bs(n){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<he)throw new ge(`Duration must be at least ${he} milliseconds, got ${n}.`,[])}var ha=8,db=32,cb="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",ws=class{#e;#t=new Set;#n=!1;constructor(e){this.#e=e}isNeeded(e){return this.#t.size>ha||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{claim:s,resources:i}=t,a=this.#t.size===ha&&!this.#n;a&&(this.#n=!0);let l=Array.from({length:a?db:0},()=>r.prefix+r.world.randomName(8)),d=Me(s,Math.max(1,t.holder.deadline.keyTtlMs)),c=await Promise.all([e,...l].map(y=>J.runConfirmation(this.#e,{...d,firstKey:y})));a&&(this.#n=!1);let u=c.find(({isWon:y})=>!y)?.verdicts;u===void 0&&(a||this.#t.size<ha)&&this.#t.add(e);let m=t.winningRound.verdicts;if(!t.isHeld)throw await t.release(),new M({resources:i,reason:"too-late",verdicts:m,quorum:o.votes,attempts:1});if(u===void 0)return;let f=u.some(({kind:y},k)=>y==="lost"&&m[k]?.kind==="granted"),{wasHeld:h}=await t.release();throw h&&f?new ge(cb,[]):new M({resources:i,reason:"refused",verdicts:u,quorum:o.votes,attempts:1})}};var ub="tidelock:",mb=.25,fb=250,hb=60,Rs=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,restart:a,quarantineNewServers:l,tidelockPrefix:d=ub}=t,c=Gr(e),u=Ur(e.map(Rb));this.clients=e,this.#e=wb(e,u);let m=e.map(f=>i??bb(f));if(i===void 0)for(let f of m)f!==0&&Rd(f);this.locks=new hn(gb(u,m),{prefix:d,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),mb),...a!==void 0&&{restart:a},...l!==void 0&&{quarantineNewServers:l},...c!==void 0&&{world:c},...r},{failsFast:!1,keyPrefix:this.#e,scripts:kb(po()),...o},{naming:"plain",database:i}),this.shardCheck=new ws(this.locks.context),this.#n={...Ce(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:Xr(s),a=e.map(d=>this.#a(d)),l=this.#n;return(l.ttlMs!==t||l.waitMs!==r||l.label!==i)&&(this.#n={...l,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o,asyncContext:rn()})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await Ot(r,{request:o,ttlMs:t,parse:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return ct(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[l,d]=[new Set,new Map],c=()=>l.size>=o.votes||d.size>o.mayBeSilent,u=()=>{},m={onWake:y=>(u=y,()=>{})},f=(y,k)=>{b(y)?d.set(k,y):l.add(k),c()&&u()};for(let y=0;!c()&&!U(t);y++){if(y%hb===0)for(let k of r)k.send(a,f);await _(s.world,fb,i.forSignal(void 0),m)}if(l.size>=o.votes)return;let h=r.map(({instance:y},k)=>{let v=d.get(k);return Kn(y,v===void 0?{kind:"unanswered"}:{kind:"down",cause:v})});return Mo(t,h)}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({health:r})=>r.timedOutAtMs).sort((r,o)=>o-r)[t.mayBeSilent]}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#l().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=Me(this.#i(e,t),r);return J.runConfirmation(this.locks.context,o)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=gn(t),l=this.#i(e,i),d=a===void 0?Me(l,0):A(l,"waiters",o,1);return rs(r,{request:d,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}#s(e){let t=this.locks.context.settings.world.randomName(16);return Me(this.#i(e,t),0)}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=Z(t,r);if(r===""||r.includes("{")||r.includes("}")){let l=this.#l(),d=l.slotOf(e);l.slotOf(o.tokenCounter)!==d&&(o=Z(`${t}slot:`,`{${l.tagOf(d)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#l(){return this.#r??=new Xt(this.locks.context.settings.prefix,this.#e),this.#r}},pb={next:new WeakMap,quorums:[]};function vm(n,e,t){if(je())return new Rs([...n],e,t??{});let r=pb;for(let c of n)r=r.next.get(c)??yb(r,c);let{driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:l}=e;for(let c=0;c<r.quorums.length;c++){let u=r.quorums[c];if(u.driftFactor===o&&u.db===s&&u.restart===i&&u.quarantineNewServers===a&&u.tidelockPrefix===l)return u.quorum}let d=new Rs([...n],e,t??{});return r.quorums.push({driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:l,quorum:d}),d}function yb(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function gb(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function kb(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function bb({options:n}){return n!==void 0&&"db"in n&&Number(n.db)||0}function wb(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function Rb(n){return"internal_send_command"in n?q(me(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>j(n))):n}var vb=5,vs=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[Ae]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=es(void 0,()=>s?.isHeld),this.#s=s?.onEnd(()=>this.#c(yn(s.lossError))),s?.isHeld===!1?this.#c(yn(s.lossError)):this.#l()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#l(){if(this.#a)return;let e=Math.max(this.#u()-this.#r,vb);this.#i=this.#t.setTimer(()=>{this.#d()},e,{keepsAlive:!0})}async#d(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#u()<=0&&this.#c(so(e))}this.#l()}#c(e){this.#a||(this.stop(),this.signal.error=e,this.#o.abort(e))}#u(){return this.#e.lock.expiration-this.#t.nowMs()}};var Eb=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],_b=100,Ss=Symbol("releases"),pt=class extends Sb{clients;settings;[Ss]=new gs;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=new Set(e),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=Eb.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=bm(t),Object.assign(this,{servers:[...this.clients]})}acquire(e,t,r){return typeof e=="string"||typeof r=="function"?this.lock(e,t,r):Es(this,e,r,o=>o.acquire(t,r))}extend(e,t,r){return hs(e)?fa(this,e,t,r):Es(this,e.resources,r??e.settings,o=>o.extend(e,t))}release(e,t){return hs(e)?this.unlock(e,t):Es(this,e.resources,t??e.settings,r=>r.release(e,this[Ss]))}async using(e,t,r,o){bs(t);let s=or(this.settings,typeof r=="function"?void 0:r),i=o??r;if(typeof i!="function")throw new Error("INVARIANT: routine is not a function.");if(s.automaticExtensionThreshold>t-_b)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let a={lock:await this.acquire(typeof e=="string"?[e]:e,t,s),extensions:0},l=a.lock[Ae]?.heldLock.world??new se,d=new vs(a,l,t,s.automaticExtensionThreshold),c;try{c=await i(d.signal,a)}catch(u){throw d.stop(),await a.lock.release().catch(()=>{}),u}d.stop();try{await a.lock.release()}catch(u){if(!(Object(u).cause instanceof Nt))throw u}return c}quit(e){return rr((async()=>(this[Ss].size>0&&await Promise.allSettled(this[Ss].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=ps(Es(this,[e].flat(),r,a=>a.acquire(Number(t),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:l,value:d,expiration:c,attempts:u}=a,m=or(this.settings,r).retryCount-u.length,f=new ft(this,[...l],d,c,u.length,a);return Object.assign(f,{attemptsRemaining:m})};return rr(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=hs(e)?ma(this,e):e,o=ps(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return rr(o.then(()=>{}),t)}};function Es(n,e,t,r){try{let o=or(n.settings,t),s=vm(n.clients,o);return r(new ks(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:Cb,LockError:Mb,ResourceLockedError:xb}=ua;Object.assign(pt,{default:pt,Redlock:pt,Lock:te,Lock4:ft,ExecutionError:Cb,LockError:Mb,ResourceLockedError:xb});export{pt as DropIn,te as DropInLock,Os as LOCK_CHANNELS,F as LockLost,M as LockUnavailable,Ms as MemoryFence,vn as OutcomeUnknown,da as Redlock,Ts as SqlFence,ce as StaleToken,$m as openTelemetry,_s as quorumOf,tb as redisFence};
