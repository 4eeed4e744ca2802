/** The lock client of tidelock 0.11.0, as frozen by `npm run record`. Don't edit it. */
var uf=Object.defineProperty;var mf=(n,e)=>{for(var t in e)uf(n,t,{get:e[t],enumerable:!0})};function Ka(n){return n.includes("://")||/^[^:]*:.*@/s.test(n)}function hr(n){for(let e of[n,n.lastNodeError]){let{command:t}=Object(e);/^(auth|hello)$/i.test(String(t?.name))&&Reflect.set(Object(e),"command",{...t,args:["***"]})}return n}var $a=new Set;function ie(n,e,t){process.emitWarning(e,{type:"TidelockWarning",code:n,...t!==void 0&&{detail:t}})}function ae(n,e,t){$a.has(e)||($a.add(e),ie(n,e,t))}function Ce(n){ae("TIDELOCK_IGNORED_OPTION",n)}function Et(n){if(typeof n=="string")return Ka(n)?"a URL":`the string '${n}'`;if(typeof n=="bigint")return`${n}n`;if(typeof n=="function")return"a function";if(typeof n!="object"||n===null)return String(n);if(Array.isArray(n))return"an array";let e=Object.prototype.toString.call(n).slice(8,-1);return e==="Date"&&Number.isNaN(Number(n))?"an invalid Date":e==="Object"?"an object":`${/^[AEIO]/.test(e)?"an":"a"} ${e}`}function Ct(n,e,t){return`${n} must be ${e}, got ${Et(t)}`}function pr(n,e){if(typeof e=="boolean")return e;throw new TypeError(Ct(n,"true or false",e))}function Qa(n){for(let[e,t]of Object.entries(n))typeof(t??!1)!="boolean"&&Ce(Ct(e,"true or false",t))}function yr(n,e,t){if(t.includes(e))return e;throw new TypeError(Ct(n,`one of ${t.join(", ")}`,e))}function N(n,e,t,r){if(Number.isInteger(e)&&e>=t&&e<=r)return e;throw new RangeError(Ct(n,`a whole number from ${t} to ${r}`,e))}function Ze(n,e,t,r){if(typeof e=="number"&&e>=t&&e<=r)return e;throw new RangeError(Ct(n,`a number from ${t} to ${r}`,e))}var ff=.3333333333333333;function Ya(n,e,t){let o=Object.hasOwn(t,n)?n:hf(n,[...e,...Object.keys(t)]);if(o===void 0)return e.length===0?"it accepts no options":`valid options are ${e.join(", ")}`;let s=e.includes(o)?o:t[o];return e.includes(s)?`did you mean '${s}'?`:s}function hf(n,e){let t=ja(n);if(t===""||t.length>64)return;let r,o=Number.POSITIVE_INFINITY;for(let s of e){let i=pf(t,ja(s));i>=o||(o=i,r=s)}return r}function ja(n){return n.replace(/[^a-z0-9]/gi,"").toLowerCase()}function pf(n,e){let t=n.length<e.length?n:e,r=n.length<e.length?e:n;if(t.length>=3&&r.startsWith(t))return(r.length-t.length)/r.length;let o=Math.max(1,r.length*ff);if(r.length-t.length>o)return Number.POSITIVE_INFINITY;let s=0;for(let a=0;a<r.length;a++)if(!t.includes(r.charAt(a))&&++s>o)return Number.POSITIVE_INFINITY;let i=yf(n,e);return i<=o?i/r.length:Number.POSITIVE_INFINITY}function yf(n,e){let t=[],r=Array.from({length:e.length+1},(o,s)=>s);for(let o=1;o<=n.length;o++){let s=[o];for(let i=1;i<=e.length;i++){let a=n[o-1]===e[i-1]?0:1,d=Math.min(Mn(r,i)+1,Mn(s,i-1)+1,Mn(r,i-1)+a);o>1&&i>1&&n[o-1]===e[i-2]&&n[o-2]===e[i-1]&&(d=Math.min(d,Mn(t,i-2)+1)),s.push(d)}t=r,r=s}return Mn(r,e.length)}function Mn(n,e){return n[e]}function xn(n,e,t){let[r]=Xa(n,e,t);if(r!==void 0)throw new TypeError(r)}function _e(n,e,t){for(let r of Xa(n,e,t))Ce(r)}function Xa(n,e,{ownerName:t,aliases:r={}}){return n===void 0?[]:typeof n!="object"||n===null||Array.isArray(n)?[`${t} takes an object of options, not ${gf(n)}`]:Object.keys(n).filter(o=>!e.includes(o)&&Reflect.get(n,o)!==void 0).map(o=>`${t} has no option '${o}': ${Ya(o,e,r)}`)}function Me(n){return Object.keys(n)}function gf(n){return n===null?"null":Array.isArray(n)?"an array":typeof n=="number"?String(n):`a ${typeof n}`}var kf=64;function js(n,e={},t){if(_e(e,["dataLoss","amnesia"],{ownerName:"tolerate"}),N("instances",n,1,kf),e.dataLoss!==void 0&&e.amnesia!==void 0)throw new TypeError("tolerate.amnesia is the former name of tolerate.dataLoss: pass only dataLoss");let r=e.amnesia===void 0?"dataLoss":"amnesia",o=e[r]??0;N(`tolerate.${r}`,o,0,n-1);let s=Math.ceil((n+o+1)/2),i=t??s;if(N("quorum",i,1,n),i<s)throw new RangeError(`a quorum of ${i} of ${n} would let two clients hold the same lock: it must be at least ${s}`);return{instances:n,votes:i,mayBeSilent:n-i,mayForget:2*i-n-1}}function x({votes:n},e){return e>=n}function Fe(n){return n.instances-n.votes+1}function k(n){if(typeof n!="object"||n===null||Array.isArray(n))return!1;if(n instanceof Error)return!0;let e=Object.prototype.toString.call(n);return e==="[object Error]"||e==="[object DOMException]"}function D(n){try{return n()}catch{return}}function ue(n,e){let t=Symbol.for(`tidelock.${e}`);Object.defineProperty(n.prototype,t,{value:!0}),Object.defineProperty(n,Symbol.hasInstance,{value(r){return this!==n?Function.prototype[Symbol.hasInstance].call(this,r):typeof r=="object"&&r!==null&&t in r}})}var bf={restarted:"has restarted",promoted:"has been promoted from a replica",moved:"has taken over this hash slot",emptied:"has lost its data",unsure:"may have restarted or failed over"};function Tn(n){switch(n.kind){case"granted":return`granted with token ${n.token}`;case"held":return n.pttlMs<0?"held without a TTL":`${wf[n.by??"one"]} for ${n.pttlMs} ms more`;case"released":return"already released";case"lost":return"doesn't have this lock";case"amnesiac":return"is new or has lost its data, and hasn't joined the quorum yet";case"quarantined":return n.isTakingOver?`is taking over from another server, and its grace period lasts ${n.leftMs} ms more`:`${bf[n.why??"unsure"]}, and its grace period lasts ${n.leftMs} ms more`;case"unrecovered":return"is recovering its fencing counters";case"down":return`down: ${n.cause.message}`;case"timed-out":return`no answer within ${n.afterMs} ms`}}var wf={one:"held",readers:"held by readers","waiting-writer":"reserved for a waiting writer"};var gr=class{clientId;#e;#t=0;constructor(e,t){this.#e=t,this.clientId=e.randomName(12)}nextName(){return`${this.clientId}-${++this.#t}`}next(e){let t=e===this.#e||e===""?"":`~${this.#e}`;return`${this.nextName()}${t}@${e}`}};function kr(n){return Number(/(\d+)[~@]/.exec(n)?.[1])}function Je(n){let e=n.indexOf("@");return e<0?n:n.slice(0,e)}function br(n){return n.replace("-","-p")}function wr(n){return`r${n}`}function Ys(n){return Za(n.slice(Je(n).length+1))}function Gt(n,e){let t=Ys(n),[,r]=Je(n).split("~"),[,o,s]=/^(.*):(\d+)$/s.exec(r===void 0?t:Za(r))??[];return{label:t,host:o,pid:s===void 0?void 0:Number(s),remainingMs:e<0?Number.POSITIVE_INFINITY:Math.ceil(e)}}function za({label:n,host:e,pid:t,remainingMs:r}){let s=[...n!==""&&n!==`${e}:${t}`?[JSON.stringify(n)]:[],...e===void 0?[]:[`process ${t} on ${JSON.stringify(e)}`]],i=Number.isFinite(r)?`${(r/1e3).toFixed(1)} s left`:"no TTL";return`The holder is ${s.join(", ")||"unnamed"}, with ${i}`}function Za(n){return n.replace(/(%[0-9a-f]{2})+/g,e=>Buffer.from(e.replaceAll("%",""),"hex").toString())}var C=class n extends Error{static{ue(n,"LockUnavailable")}resources;reason;verdicts;quorum;attempts;isContention;isClosing;holder;constructor(e){let t=Ht(e),r=t?void 0:e.verdicts.map(vf).find(Boolean),{missing:o=[],advice:s=[]}=e,i=`A new quorum starts when all instances have answered once, and these have not: ${o.join("; ")}`,a=t?e.holder:void 0;super([Sf(e,t),...a?[za(a)]:[],...o.length>0?[i]:s].join(". "),r&&{cause:r}),this.isContention=t,this.isClosing=e.isClosing??!1,this.holder=a,this.name="LockUnavailable",this.resources=e.resources,this.reason=e.reason,this.verdicts=e.verdicts,this.quorum=e.quorum,this.attempts=e.attempts}},U=class n extends Error{static{ue(n,"LockLost")}resources;reason;atMs;verdicts;constructor(e){super(`the lock on ${e.resources.join(", ")} ${e.detail??Rf[e.reason]}`),this.name="LockLost",this.resources=e.resources,this.reason=e.reason,this.atMs=e.atMs,this.verdicts=e.verdicts??[]}},Rf={expired:"has expired",lost:"is no longer held in Redis",released:"was released"};function Ht({reason:n,verdicts:e,quorum:t,isSplit:r}){return r===!0?!1:n==="queued"||n==="behind"?!0:e.some(({kind:o})=>o==="held")&&e.filter(Xs).length>=t}function Xs({kind:n}){return n==="held"||n==="granted"||n==="unanswered"}function vf(n){return n.connectionError??(n.kind==="down"?n.cause:void 0)}function Sf(n,e){let{resources:t,reason:r,verdicts:o,quorum:s,action:i="acquire"}=n,a=`the lock on ${t.join(", ")}`;if(n.isClosing===!0)return`could not ${i} ${a}: the locks are closed`;if(n.isSplit===!0)return`could not find out whether ${a} is taken, because contenders kept splitting the votes. Try again, or set waitMs`;if(r==="queued")return`${a} is held or awaited by other callers in this process`;if(r==="behind")return`${a} is held or awaited by other callers that came first`;let d=o.find(u=>u.kind==="held");if(e&&d!==void 0)return`${a} is taken by another client (${Tn(d)})`;let c=o.filter(({kind:u,connectionError:m})=>u!=="unanswered"||m).map(u=>`${u.instance}: ${Ef(u)}`).join("; ");return r==="too-late"?`could not ${i} ${a}: the answers came too late for its TTL (${c})`:o.length===1?`could not ${i} ${a} (${c})`:`could not ${i} ${a}, which needs ${s} of ${o.length} instances (${c})`}function Ef(n){let e=n.kind==="unanswered"?"no answer yet":Tn(n),t=n.connectionError?.message??"";return t===""||e.includes(t)?e:`${e}: ${t}`}var zs="the Redis client returned another command's reply. The client or a proxy is mixing up replies, as node-redis 5 can after a connection reset, so your other commands may get wrong replies too. Replace the client or restart the process, and upgrade the client library or the proxy",Q=class extends Error{constructor(){super(zs)}};var ge=class n extends Error{static{ue(n,"StaleToken")}resource;token;highest;reason;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.reason??(o!==void 0&&o>r?"stale":"not-entered"),i=o===void 0?"another holder has entered since, or the resource no longer exists":`a later holder has entered with ${o}`;super(s==="stale"?`the fencing token ${r} is stale for ${t}: ${i}`:`the fencing token ${r} has not entered ${t}: call fence.enter(lock) before the first read`),this.name="StaleToken",this.resource=t,this.token=r,this.highest=o,this.reason=s}},Kt=class n extends Error{static{ue(n,"OutcomeUnknown")}resource;token;highest;constructor(e){let{resource:t,token:r,highest:o}=e,s=e.isMismatched?zs:`${t} now rejects the fencing token ${r}, but the client may have resent the call after losing a reply`;super(`the fenced script may have run: ${s}. Acquire the lock again, and check the data before you repeat the write`),this.name="OutcomeUnknown",this.resource=t,this.token=r,this.highest=o}};function Be(n){if(n==null)throw new TypeError(`a fence needs a lock, got ${n}: tryAcquire returns undefined if someone else holds the lock`);let e=n.token;if(!Number.isSafeInteger(e)||e<0)throw new TypeError(`a fencing token must be a non-negative integer, got ${Et(e)}`)}var Zs=class{#e=new Map;enter(e){Be(e);let{resources:t,token:r}=e;for(let o of t){let s=this.#e.get(o);if(s!==void 0&&s>r)throw new ge({resource:o,token:r,highest:s})}for(let o of t)this.#e.set(o,r)}run(e,t){Be(e);let{resources:r,token:o}=e;for(let s of r){let i=this.#e.get(s);if(i!==o)throw new ge({resource:s,token:o,highest:i})}return t()}markOf(e){return this.#e.get(e)}forget(e){this.#e.delete(e)}};var Cf="[A-Za-z_][A-Za-z0-9_$]*",Js=String.raw`(?:[\p{L}\p{M}\p{N}_ .]|-(?!-))+`,ed=String.raw`"${Js}"|\x60${Js}\x60|\[${Js}\]`,Ja=`(?:${Cf}|${ed})`,_f=new RegExp(String.raw`^${Ja}(?:\.${Ja})*$`,"u"),Mf=new RegExp(`^(?:${ed})$`,"u");function _t(n){if(typeof n=="string"&&_f.test(n))return n;throw new TypeError(`${JSON.stringify(n)} is not a valid table or column name. Write it as in your SQL: orders, billing."Invoice", \`order\` or [order]. Quotes may enclose letters, digits, underscores, spaces, dots and single hyphens.`)}function td(n,e){return Mf.test(_t(e))?`${_t(n)}.${e}`:e}var nd={question:()=>"?",dollar:n=>`$${n}`,at:n=>`@p${n}`},xf=Me({column:!0,placeholder:!0}),Tf=Me({table:!0,key:!0}),ei=class{#e;#t;#n;constructor(e,t={}){if(typeof e!="function")throw new TypeError("SqlFence needs a function that runs a SQL statement");_e(t,xf,{ownerName:"SqlFence",aliases:{dialect:"placeholder"}});let{column:r="fence",placeholder:o="question"}=t;this.#e=e,this.#t=_t(r),this.#n=nd[yr("placeholder",o,Object.keys(nd))]}async enter(e,t){Be(e);let r=new Rr(this.#n);r.appendSql(`UPDATE ${_t(t.table)} SET ${this.#t} = `).appendParameter(e.token).appendSql(" WHERE "),rd(r,t),r.appendSql(` AND (${this.#t} IS NULL OR ${this.#t} <= `).appendParameter(e.token).appendSql(")"),this.ensure(e,t,await this.#e(r.sql,r.params))}async update(e,t,r){let o=Object.entries(r);if(o.length===0)throw new RangeError("an update needs at least one column");let s=new Rr(this.#n);s.appendSql(`UPDATE ${_t(t.table)} SET `),o.forEach(([d,l],c)=>{s.appendSql(`${c===0?"":", "}${_t(d)} = `).appendParameter(l)}),s.appendSql(" WHERE "),rd(s,t);let{sql:i,params:a}=this.predicate(e,s.params.length+1);this.ensure(e,t,await this.#e(`${s.sql} AND ${i}`,[...s.params,...a]))}predicate(e,t=1){return Be(e),{sql:`${this.#t} = ${this.#n(t)}`,params:[e.token]}}ensure({token:e},t,r){if(typeof r!="number"||Number.isNaN(r))throw new TypeError(`expected the number of matched rows, got ${String(r)}`);if(r>0)return;let o=Object.entries(t.key).map(([i,a])=>`${i} = ${String(a)}`),s=`${t.table} (${o.join(", ")})`;throw new ge({resource:s,token:e,highest:void 0,reason:"stale"})}},Rr=class{params=[];sql="";#e;constructor(e){this.#e=e}appendSql(e){return this.sql+=e,this}appendParameter(e){return this.params.push(e),this.sql+=this.#e(this.params.length),this}};function rd(n,e){_e(e,Tf,{ownerName:"a row of SqlFence",aliases:{schema:"write it before the table, as in table: 'billing.orders'",column:"pass it to new SqlFence()"}});let t=Object.entries(e.key);if(t.length===0)throw new RangeError("a row needs a key: without one, every row would match");t.forEach(([r,o],s)=>{if(o==null)throw new TypeError(`the key column ${r} needs a value: NULL never matches a row`);n.appendSql(`${s===0?"":" AND "}${td(e.table,r)} = `).appendParameter(o)})}var ti={round:"tidelock:redlock:round",grant:"tidelock:redlock:grant",refusal:"tidelock:redlock:refusal",extension:"tidelock:redlock:extension",loss:"tidelock:redlock:loss",release:"tidelock:redlock:release"};var od="tidelock",Of=2,vr=1e3,Af=[.001,.0025,.005,.01,.025,.05,.1,.25,.5,1,2.5,5,10,30,60,300];function Lf(n){if(n.metrics===void 0)throw new TypeError("openTelemetry() requires @opentelemetry/api 1.3 or later, which exports `metrics`.");let e=n.trace.getTracer(od);return{span:(t,r)=>e.startActiveSpan(`redlock ${t.operation}`,{attributes:{"redlock.resources":t.resources.join(" ")}},o=>Pf(o,t,r)),record:If(n.metrics.getMeter(od))}}async function Pf(n,e,t){try{let r=await t();for(let[o,s]of Object.entries(e.describe(r)))n.setAttribute(`redlock.${o}`,s);return r}catch(r){let o=k(r)?r:new Error(String(r));throw n.recordException(o),n.setStatus({code:Of,message:o.message}),r}finally{n.end()}}function If(n){let e=(m,f)=>n.createCounter(`redlock.${m}`,{description:f,unit:"{count}"}),t=(m,f)=>n.createHistogram(`redlock.${m}.duration`,{description:f,unit:"s",advice:{explicitBucketBoundaries:[...Af]}}),r=e("rounds","Attempts to acquire a lock"),o=e("grants","Locks acquired"),s=e("refusals","Calls that did not get their lock"),i=e("extensions","Attempts to extend a lock"),a=e("losses","Locks that expired or were lost before they were released"),d=e("releases","Locks released"),l=n.createUpDownCounter("redlock.held",{description:"Locks held",unit:"{lock}"}),c=t("acquire","Time spent waiting for a lock"),u=t("hold","Time for which a lock was held");return m=>{switch(m.kind){case"round":return r.add(1,{"redlock.outcome":m.outcome});case"grant":return o.add(1),l.add(1),c.record(m.waitedMs/vr,{"redlock.outcome":"granted"});case"refusal":return s.add(1,{"redlock.outcome":m.reason}),c.record(m.waitedMs/vr,{"redlock.outcome":m.reason});case"extension":return i.add(1,{"redlock.outcome":m.outcome});case"loss":return a.add(1,{"redlock.outcome":m.reason}),l.add(-1),u.record(m.heldMs/vr,{"redlock.outcome":m.reason});case"release":return m.hadEnded||(l.add(-1),u.record(m.heldMs/vr,{"redlock.outcome":"released"})),d.add(1,{"redlock.was_held":m.wasHeld})}}}import{hostname as Nf}from"node:os";var sd=globalThis;function et(){return sd.navigator?.userAgent==="Cloudflare-Workers"}function id(){return(sd.Deno?.permissions.querySync({name:"sys",kind:"hostname"}).state??"granted")==="granted"?Nf():"deno"}var bR="",qf=16;function ad(n){if(n.length>qf)return Buffer.byteLength(n)===n.length;let e=0;for(let t=n.length-1;t>=0;t--)e|=n.charCodeAt(t);return e<=127}function Mt(n){return ad(n)?n:Buffer.from(n,"utf8").latin1Slice()}function $t(n){return ad(n)?n:Buffer.from(n,"latin1").utf8Slice()}function dd(n){let e=Buffer.isBuffer(n)?n:Buffer.from(n.buffer,n.byteOffset,n.byteLength);return e.latin1Slice()}var wR=2**29-24;var Sr=class n extends Error{static{ue(n,"CommandError")}code;constructor(e){super($t(e.text)),this.name="CommandError",this.code=e.code}};var Vf={appendonly:"yes",appendfsync:"always","no-appendfsync-on-rewrite":"no"};function ke(n){return{syncedRun:()=>ri(n),info:()=>ni(n)}}async function ni(n){let e=await n(["INFO"]);if(e===void 0)return"";if(!/^\w+:.*\r?\n/m.test(String(e)))throw new Q;return String(e)}async function ri(n){try{let[e,t]=await Promise.all([n(["INFO","server"]),n(["CONFIG","GET","*append*"])]),r=oi(t);return Object.entries(Vf).every(([s,i])=>r.get(s)===i)?/^run_id:([0-9a-f]+)/m.exec(String(e))?.[1]:void 0}catch{return}}function oi(n){let e=Array.isArray(n)?n:[...n instanceof Map?n:Object.entries(Object(n))].flat(),t=new Map;for(let r=0;r<e.length;r+=2)t.set(String(e[r]),String(e[r+1]));return t}var xt="buffer() requires an ioredis, node-redis (4 or later) or GLIDE client, or an Engine",Ff=n=>n;function tt(n,e,{keys:t,args:r}){return Ff([n,e,String(t.length),...t,...r])}function be(n,e){return{connectionFor:e,send:(t,r,o)=>{if(o.wantsBuffers)throw new TypeError(xt);return n(tt(t,r,o))}}}function On(n){return typeof n=="string"?Buffer.from(n):Array.isArray(n)?n.map(On):n}function y(n,e){return typeof n?.[e]=="function"}var Bf=1024,Df=["close","reconnecting","end"],Er=new WeakMap,ld=new WeakMap;function Z(n,e=n){let t=ld.get(e);if(t!==void 0)return t;let r=n;if(y(n,"on"))for(let o of Df)r.on(o,()=>nt(e));return nt(e)}function nt(n){let e={};return ld.set(n,e),e}function cd(n,e){let t=Er.get(n);return t?.has(e)?!1:(t===void 0||t.size>=Bf?Er.set(n,new Set([e])):t.add(e),!0)}function ud(n,e){Er.get(n)?.delete(e)}function md(n){Er.delete(n)}var Uf=/^(?:NOPERM .* run the|ERR unknown command) ['`]eval['`]/i,si=new WeakSet,xe=class{script;keys;args;wantsBuffers;mayHaveRun=!1;createRetryArgs;#e;#t;#n=!1;#r;constructor(e,t,r,o=!1){this.script=e,this.keys=t,this.args=r,this.wantsBuffers=o}run(e){return this.#e=e,this.#o(e).then(void 0,t=>{if(!this.#s(t))throw t;return this.#r==="EVALSHA"?si.add(e):si.delete(e),this.args=this.createRetryArgs?.()??this.args,this.run(e)})}runSync(e){try{return e("EVALSHA",this.script.sha1)}catch(t){if(!this.#s(t))throw t;return e("EVAL",this.script.source)}}sendThrough(e){let t=!this.script.startsWithEval&&e.isWrapped?.("EVALSHA",this.wantsBuffers);return this.chooseCommand(t?void 0:e.connectionFor(this.keys))==="EVAL"?e.send("EVAL",this.script.source,this):e.send("EVALSHA",this.script.sha1,this)}chooseCommand(e){this.#i();let r=e!==void 0&&cd(e,this.script.sha1)&&!(this.#e&&si.has(this.#e)),o=this.#r??(r?"EVAL":"EVALSHA");return this.#t=e,this.#n=o==="EVAL",o}#o(e){try{return Promise.resolve(e.sendCall?.(this)??this.sendThrough(e))}catch(t){return Promise.reject(t)}}#s(e){return this.#i(),this.#r!==void 0||!k(e)?!1:(this.#n?Uf.test(e.message)&&(this.#r="EVALSHA"):e.message.startsWith("NOSCRIPT")&&(this.#r="EVAL",this.#t!==void 0&&md(this.#t)),this.#r!==void 0)}#i(){this.#n&&this.#t!==void 0&&ud(this.#t,this.script.sha1)}};function F(n){return(e,t,r)=>new xe(e,t,r).run(n)}function q(n){if(typeof n=="string"&&n!=="")return Number(n);if(typeof n=="number")return n;if(typeof n=="bigint")return Number(n);let e=E(n);return e===void 0||e===""?Number.NaN:Number(e)}function E(n){return typeof n=="string"?n:n instanceof Uint8Array?Buffer.from(n).toString("latin1"):void 0}function An(n){return k(n)&&/\bTRYAGAIN\b|redirections.*\b(ASK|MOVED)\b/.test(n.message)}function Cr(n){return k(n)&&/\bREADONLY\b|WAITAOF cannot be used with replica/.test(n.message)}function fd(n){return k(n)&&/CROSSSLOT|(same|several|different) (hash )?slots?/i.test(n.message)}function Qt(n){return e=>e(n)}var Wf="1",Gf="0";function De({withConnection:n,onLost:e,countHandoffs:t=()=>0}){let r=0,o=!1,s=()=>r+t(),i;return(a,d,l,{timeoutMs:c,signal:u})=>(o||e(()=>{r++}),o=!0,n(async m=>{let f=s(),p=m.evaluate(a,d,l,u),g=i===f?void 0:$f(m),R=await p,$=await Kf(m,c),ye=await g;if(s()!==f)throw new Error("the connection was lost before the write was known to be on disk");if(!Hf($))throw new Error(`the write was not on disk within ${c} ms`);if(ye!==void 0)throw ye;return i=f,R}))}function Hf(n){let[e,t]=Array.isArray(n)&&n.length===2?n.map(q):[];if(e!==0&&e!==1||!Number.isInteger(t))throw new Q;return e===1}async function Kf({send:n},e){try{return await n(["WAITAOF",Wf,Gf,String(Math.ceil(e))])}catch(t){throw jf(t)}}async function $f({send:n}){try{if(Qf(String(await n(["INFO","server"]))))return;let e=oi(await n(["CONFIG","GET","appendfsync"])).get("appendfsync");return e==="always"?void 0:new Error(`with appendfsync ${e}, this server replies to WAITAOF before the write is on disk: set appendfsync to always`)}catch(e){let t=k(e)?e.message:String(e);return new Error(`cannot check whether this server waits for its fsync, which requires INFO and CONFIG GET: ${t}`,{cause:e})}}function Qf(n){let[e=0,t=0]=ii(n,"valkey")??ii(n,"redis")??[],r=ii(n,"valkey")!==void 0;return e===7&&t<=2||e>=8&&!r}function ii(n,e){return new RegExp(`^${e}_version:(\\d+)\\.(\\d+)`,"m").exec(n)?.slice(1).map(Number)}function jf(n){return!k(n)||!/^ERR unknown command/i.test(n.message)?n:new Error("waitForDisk requires WAITAOF, which was added in Redis 7.2",{cause:n})}function Ln(n){return typeof n?.isOnOldMaster=="boolean"}function _r(n){return Ln(Object(n))?n.engine:n}function pd(n,e){let{engine:t}=n,r=s=>{let i=n.isHeldUp&&"advance"in n.getCore().world,a=s();return i?(a.catch(()=>{}),Promise.reject(new Error("the request timed out, because the engine is stalled or paused, or the connection is half-open"))):a},o=s=>r(()=>n.send(s));return{name:e,evaluate:(s,i,a)=>n.isImmediate?gd(t,s,i,a):o(Rd(s,i,a)),subscribe:async(s,i,a)=>{let d=m=>n.deliver(()=>i(m)),l=Ed(n.getCore(),s,d),c=n.on("close",()=>{u(),a?.()}),u=()=>{c(),l()};return u},evaluateOnDisk:De({withConnection:async s=>{let i=()=>Sd(n.getCore(),s);return r(()=>n.transmit?.(i)??i())},onLost:s=>n.on("close",s)}),...ke(async s=>n.isImmediate?t.call?.(...s):o(s)),leaveReplica:()=>{Promise.resolve().then(()=>n.isOnOldMaster&&n.reconnect())},isClosed:()=>n.isClosed,isReconnecting:()=>!n.isConnected&&!n.isClosed}}function yd(n,e){let t=n.core;return{name:e,evaluate:(r,o,s)=>gd(n,r,o,s),subscribe:(r,o)=>Promise.resolve(Ed(t,r,o)),evaluateOnDisk:De({withConnection:r=>Sd(t,r),onLost:()=>{}}),...ke(async r=>n.call?.(...r))}}function gd(n,e,t,r){return bd(n,new xe(e,t,r))}function kd(n){return{send:async(...e)=>hd(n,()=>wd(n,...e)),sendCall:async e=>hd(n,()=>bd(n,e)),connectionFor:()=>n}}function bd(n,e){return e.runSync((t,r)=>wd(n,t,r,e))}function wd(n,e,t,r){let{keys:o,args:s,wantsBuffers:i}=r;return i?On(n.callBuffer?.(...tt(e,t,r))):e==="FCALL"?n.call?.(...tt(e,t,r)):e==="EVAL"?n.eval(t,o,s):n.evalsha(t,o,s)}function hd(n,e){return n.whenResponsive?.()?.then(e)??e()}function Rd({source:n},e,t){return["EVAL",n,String(e.length),...e,...t]}var vd={push:()=>{},answer:()=>{},close:()=>{},describe:()=>({addr:"in-process",laddr:"in-process",fd:-1,inputBytes:0,outputBytes:0})};async function Sd(n,e){let t=a=>{},r=a=>{},o=n.clients.open({...vd,answer:a=>t(a),close:()=>r(new Error("the engine has closed the connection"))}),s=()=>new Promise((a,d)=>[t,r]=[a,d]),i=async a=>{let d=a.map(Mt),l=n.executor.execute(o,n.commands.find(d[0]),d),u=n.logSync.beforeReplies?.()??l??await s(),m=n.replyLoss?.intercept(o,d,u);if(m!==void 0)throw m;return ai(u)};try{return await e({send:i,evaluate:(a,d,l)=>i(Rd(a,d,l))})}finally{n.clients.close(o)}}function ai(n){if(typeof n=="string")return $t(n);if(typeof n!="object"||n===null)return n;if(!("kind"in n))return n.map(ai);if(n.kind==="error")throw new Sr(n);return n.kind==="map"?ai(n.flat):n.kind==="status"||n.kind==="verbatim"?$t(n.text):n}var Yf=2;function Ed(n,e,t){let r=n.clients.open({...vd,push:o=>{let s=Xf(o)?o.items[Yf]:void 0;typeof s=="string"&&t($t(s))}});return n.pubsub.subscribe(r,Mt(e)),()=>n.clients.close(r)}function Xf(n){return typeof n=="object"&&n!==null&&"items"in n}import*as Cd from"node:crypto";import*as Pn from"node:timers";var{process:di}=globalThis;function rt(n,e){let{clock:t}=n;return typeof t=="object"&&t?.[`_${e}`]||n}var zf=rt(Date,"Date"),li=rt(Pn.setTimeout,"setTimeout"),_d=rt(Pn.clearTimeout,"clearTimeout"),Mr=rt(Pn.setImmediate,"setImmediate"),Md=rt(di.nextTick,"nextTick"),Ue=rt(queueMicrotask,"queueMicrotask"),{steadyClock:xd}=li;xd?.enter(globalThis);var ci=xd?.dateNow??zf.now;var Zf=rt(di.hrtime,"hrtime");function Td(){let n=Zf();return n[0]*1e3+n[1]/1e6}var XR=rt(Pn.setInterval,"setInterval"),zR=2**31-1;import{errorMonitor as Jf}from"node:events";var jt=class{#e=new Set;#t=new FinalizationRegistry(e=>this.#e.delete(e));add(e){let t=new WeakRef(e);this.#e.add(t),this.#t.register(e,t)}callAll(){for(let e of[...this.#e])e.deref()?.()}};var eh=["close","reconnecting","-node","node-reconnecting","client-error"],th=["ready","+node","refresh","node-ready","topology-change"],nh=["connect","node-connect"],rh=["end","disconnect"],Od=["failover","fallback","member-ready"],ui=class{lastError;readyListeners=new jt;reconnectListeners=new jt;endListeners=new jt;#e=new WeakSet;#t=!1;#n=!1;#r;#o;lastDisconnectAtMs=e=>(this.#r=e,this.#o);noteDisconnect(){this.#o=this.#r?.monotonicMs()}noteReady(){this.lastError=void 0,this.readyListeners.callAll()}noteReply(){this.#n&&(this.#n=!1,this.reconnectListeners.callAll())}listenTo(e,{findCloseError:t,listNodes:r}){e.on(Jf,o=>{this.lastError=k(o)?hr(Ld(o)):new Error(String(o))}),e.on("close",()=>{let o=t?.();k(o)&&(this.lastError=Ld(o))}),e.on("ready",()=>this.noteReady());for(let o of rh)e.on(o,()=>this.endListeners.callAll());for(let o of[e,...r?.()??[]])this.watchReconnects(o);e.on("+node",o=>y(o,"on")&&this.watchReconnects(o))}watchReconnects(e){if(!this.#e.has(e)){this.#e.add(e),this.#t&&Ue(()=>this.#i()),e.on("topology-change",t=>Object(t).type==="MASTER_CHANGE"&&this.#s());for(let t of[...eh,...Od])e.on(t,()=>this.#s());for(let t of nh)e.on(t,()=>{this.#n=this.#t});for(let t of[...th,...Od])e.on(t,()=>this.#i())}}#s(){this.#t||this.noteDisconnect(),this.#t=!0}#i(){this.#t&&(this.#t=!1,this.#n=!1,this.reconnectListeners.callAll())}},Ad=new WeakMap;function J(n,e={}){let{identity:t=n}=e,r=Ad.get(t);return r!==void 0||(r=new ui,y(n,"on")&&r.listenTo(n,e),Ad.set(t,r)),r}function Ld(n){let{errors:e=[]}=n,t=e[0];return n.message===""&&k(t)?t:n}var oh=/^(?:An error was signalled by the server:? - (\w+?)(?:Error)?|([A-Z]+)): /,sh={Response:"ERR",PermissionDenied:"NOPERM",BusyLoading:"LOADING"};function Yt(n){return"onconnect"in Object(n)&&"send"in Object(n)}function mi(n){return([e="",...t])=>n.send(e,t)}function Pd(n){let e=!1;return be(mi(n),()=>(e&&!n.connected&&nt(n),e=n.connected,Z(n)))}function xr(n){return"invokeScript"in Object(n)&&"customCommand"in Object(n)}function Nn(n){return"invokeScriptWithRoute"in n}function In(n,e){return t=>n.customCommand(t,{decoder:1,...e}).catch(r=>{throw k(r)&&(r.message=r.message.replace(oh,(o,s="",i=s.toUpperCase())=>`${sh[s]??i} `)),r})}function fi(n){return Array.isArray(n)?n.flatMap(e=>(e?.key===void 0?[e]:[e.key,e.value]).map(fi)):n}function Tr(n){let[e,t]=[In(n),In(n,{decoder:0})];return{send:(r,o,s)=>{let i=tt(r,o,s);return s.wantsBuffers?t(i).then(On):e(i)},connectionFor:()=>Z(n),hidesResends:Nn(n)}}var ot=class{#e=Number.NEGATIVE_INFINITY;tryStart(e){return Math.abs(e-this.#e)<5e3?!1:(this.#e=e,!0)}reset(){this.#e=Number.NEGATIVE_INFINITY}};var Or=class{#e;#t;#n=0;#r=0;#o=Number.NEGATIVE_INFINITY;#s=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}nowMicros(){let e=this.#t();e>=this.#s&&this.#i(e);let t=this.#r,r=Math.min(Math.max(e+this.#n-t,0),.999);return this.#n=t+r-e,t*1e3+Math.floor(r*1e3)}#i(e){let t=this.#e();t!==this.#r&&(this.#s=this.#o+.95),this.#r=t,this.#o=e}};var ih=/^function random\(\) \{\s+\[native code\]/.test(String(Math.random))?Math.random:()=>Math.random(),qn=2**31-1,hi=class{#e;constructor(e){this.#e=e}cancel(){_d(this.#e)}},ee=class{#e=new Or(ci,()=>this.monotonicMs());nowMs(){return ci()}nowMicros(){return this.#e.nowMicros()}monotonicMs(){return Td()}random(){return ih()}randomName(e){return Cd.randomFillSync(Buffer.alloc(e)).toString("hex")}setTimer(e,t,r){let o=li(e,Math.min(Math.max(t,0),qn));return r?.keepsAlive!==!0&&o.unref(),new hi(o)}defer(e){Mr(e)}};var ah=100,dh=2e3,Id=new WeakMap;function Te(n,e){let t=Id.get(n)??new pi(n);Id.set(n,t);let r={source:e};return{subscribe:(o,s,i=()=>{},a=new ee)=>t.listen(o,{owner:r,onMessage:s,onLost:i},a),dropSubscriptions:t.dropConnections,close:()=>t.close(r)}}var pi=class{#e=new Map;#t=new Map;dropConnections=()=>{for(let{close:e}of[...this.#e.values()])e()};constructor(e){e.reconnectListeners.add(this.dropConnections)}async listen(e,{owner:t,onMessage:r,onLost:o},s){let i=await t.source.resolveChannelName(e),a=t.source.serverOfChannel(i),d=this.#e.get(a)??this.#n(a,l=>t.source.open(i,l),s);return new Promise((l,c)=>{let u=R=>c(Nd(R)),m={owner:t,onMessage:r,onLost:u,refuse:u},f=ch(d,i,m),p=()=>{let{listeners:R}=f;R.delete(m)&&R.size===0&&qd(d,i,f)},g=()=>{d.hasWorked=!0,this.#t.delete(a),m.onLost=()=>o(),l(p)};f.whenSubscribed.then(g,c)})}close(e){for(let t of[...this.#e.values()]){for(let[r,o]of[...t.channels]){let{listeners:s}=o;for(let i of s)i.owner===e&&s.delete(i)&&i.refuse();s.size===0&&qd(t,r,o)}t.channels.size===0&&t.close()}}#n(e,t,r){let o=this.#t.get(e);if(o!==void 0&&Math.abs(r.monotonicMs()-o.atMs)<o.backoffMs)throw o.error;let s=new Map,i=new AbortController,a=m=>{if(!i.signal.aborted){this.#e.delete(e),i.abort();for(let{listeners:f}of s.values())lh(f,m)}},d=m=>{if(!i.signal.aborted&&this.#e.get(e)?.hasWorked!==!0){let f=Math.min(o===void 0?ah:2*o.backoffMs,dh);this.#t.set(e,{error:Nd(m),atMs:r.monotonicMs(),backoffMs:f})}a(m)},l=(m,f)=>{for(let p of s.get(m)?.listeners??[])p.onMessage(f)},c=t({signal:i.signal,onMessage:l,onLost:d}),u={channels:s,pendingUnsubscribes:new Map,whenOpen:c,hasWorked:!1,close:a};return i.signal.aborted||this.#e.set(e,u),c.catch(d),u}};function Nd(n){return n instanceof Error?n:new Error("the connection was lost")}function lh(n,e){let t=[...n];n.clear();for(let{onLost:r}of t)r(e)}function ch(n,e,t){let r=n.channels.get(e);if(r!==void 0)return r.listeners.add(t),r;let s=(async()=>{let a=await n.whenOpen;return await n.pendingUnsubscribes.get(e),a.subscribe(e)})(),i={listeners:new Set([t]),whenSubscribed:s};return n.channels.set(e,i),s.catch(()=>Vd(n,e,i)),i}function qd(n,e,t){if(!Vd(n,e,t))return;let{pendingUnsubscribes:r,whenOpen:o,channels:s,close:i}=n;if(s.size===0){i();return}let a=t.whenSubscribed.then(async()=>(await o).unsubscribe(e)).catch(()=>{}).finally(()=>{r.get(e)===a&&r.delete(e)});r.set(e,a)}function Vd({channels:n},e,t){return n.get(e)===t&&n.delete(e)}function Tt(n,e){let t=async()=>e();n.addEventListener("abort",()=>{t().catch(()=>{})},{once:!0})}function Vn(n){let e,t=async r=>(await n(r)).slice(0,-r.length);return async r=>(e??=t(r).catch(o=>{throw e=void 0,o}),await e+r)}function Ar(n,e){let t=e;return{subscribe:r=>t.subscribe(r).catch(o=>{if(!(o instanceof Error)||!/unknown command/i.test(o.message))throw o;return t=n,n.subscribe(r)}),unsubscribe:r=>t.unsubscribe(r)}}var yi="the connection was lost",Fd=new WeakMap;function Bd(n,e){let t=Fd.get(n)??new gi(n);Fd.set(n,t);let{close:r,...o}=Te(J(n),mh(n)),s=!1,i=d=>(s||t.userCount++,s=!0,t.send(d)),a=F(be(i,()=>t.identify()));return{name:e,evaluate:a,evaluateOnDisk:De({withConnection:Qt({evaluate:a,send:i}),onLost:d=>t.lossListeners.push(d)}),...ke(i),...o,isClosed:()=>t.isClientClosed,close:()=>(s&&--t.userCount===0&&t.close(),s=!1,r()),leaveReplica:d=>{t.reconnectLimit.tryStart(d)&&t.discard()}}}var gi=class{userCount=0;lossListeners=[];reconnectLimit=new ot;#e;#t=new Set;#n=0;#r=!1;#o;#s;#i=new AbortController;constructor(e){this.#e=e,uh(e,()=>{this.#r=!0,this.close(),J(e).endListeners.callAll()})}get isClientClosed(){return this.#r&&=!this.#e.connected,this.#r}identify(){return this.#a(),Z(this)}async send(e){if(this.isClientClosed)throw new Error("the Redis client is closed");this.#a();let t=await this.#d();if(t!==this.#s)throw new Error(yi);return new Promise((r,o)=>{this.#t.add(o),mi(t)(e).then(r,o).finally(()=>this.#t.delete(o))})}close(){this.#i.abort(),this.discard()}discard(){let e=this.#s;if(e!==void 0){this.#s=this.#o=void 0,nt(this),J(this.#e).noteDisconnect();for(let t of this.lossListeners)t();for(let t of this.#t)t(new Error(yi));this.#t.clear(),e.close()}}#a(){this.#s?.connected===!1&&(this.discard(),J(this.#e).lastError=new Error(yi))}#d(){return this.#o??=this.#l(),this.#o}async#l(){let e=J(this.#e);this.#i=new AbortController;let t=await Dd(this.#e,this.#i.signal,r=>{t===this.#s&&(this.discard(),r&&this.#d().catch(()=>{}))}).catch(r=>{throw this.#o=void 0,e.lastError=r,r});return this.#s=t,e.lastError=void 0,this.userCount===0?this.discard():this.#n++>0&&e.reconnectListeners.callAll(),t}};function uh(n,e){let{close:t}=n;Reflect.defineProperty(n,"close",{value:()=>{t?.call(n),e()},configurable:!0,writable:!0})}async function Dd(n,e,t){let r=await n.duplicate();e.throwIfAborted();let o=()=>r.close();return e.addEventListener("abort",o),await r.connect().finally(()=>e.removeEventListener("abort",o)),await new Promise(s=>Mr(s)),r.onconnect=()=>{t(!0),r.close()},r.onclose=()=>t(!1),r}function mh(n){return{resolveChannelName:async e=>e,serverOfChannel:()=>"",open:async(e,{signal:t,onLost:r,onMessage:o})=>{let s=await Dd(n,t,()=>r());return Tt(t,()=>s.unsubscribe()),Tt(t,()=>s.close()),t.aborted&&s.close(),{subscribe:i=>s.subscribe(i,a=>o(i,a)),unsubscribe:i=>s.unsubscribe(i)}}}}import{createHash as fh}from"node:crypto";var hh="local function id(s,f) return tostring(redis.pcall('INFO',s)):match(f..':(%w+)') or '' end",ph=1024,Ud=new WeakMap;function Wd(n,e){let{addresses:t=[],requestTimeout:r}=n.config??{},o=Nn(n),s=o||t.length>1?void 0:t[0],i=F(Tr(n)),a=new WeakMap;return{name:s===void 0?e:`${s.host}:${s.port??6379}`,isCluster:o,evaluate:async(d,l,c)=>{let u=a.get(d)??yh(d);a.set(d,u);let m=await i(u,l,c),[f,p=null]=Array.isArray(m)?m:[];if(typeof f!="string")throw new Q;return kh(n,f||await gh(n,l[0])),p},maxQueueMs:()=>r,isClosed:()=>n.isClosed===!0,...s&&ke(d=>In(n)(d).then(fi))}}function yh({name:n,source:e}){let t=`${e.replace(/^(#!.*\n)?/,"$1local reply=(function() ")}
end)() ${hh} return {id('server','run_id')..id('replication','master_replid'),reply}`;return{name:n,source:t,sha1:fh("sha1").update(t).digest("hex")}}async function gh(n,e){let r=await In(n,Nn(n)?{route:{type:"primarySlotKey",key:e}}:{})(["CLIENT","INFO"]).catch(o=>{throw new Error(`with GLIDE, locks need INFO or CLIENT INFO to detect restarts: ${o.message}`,{cause:o})});return String(r).split(" ",2).join()}function kh(n,e){let t=Ud.get(n)??new Set;if(Ud.set(n,t),t.has(e))return;let r=t.size===0;(!Nn(n)||t.size>=ph)&&t.clear(),t.add(e),!r&&(nt(n),J(n).reconnectListeners.callAll())}function Lr(n,e,t){if("internal_send_command"in n)throw new TypeError(`${e} is a node-redis 3 client: ${t} require node-redis 4 or later, or ioredis 5`)}var bh=Symbol("unused"),wh=()=>{};function te(n){let e=Fn(()=>n.off?.(bh,wh));return y(e,"off")?e:n}function Fn(n){let e=n();return typeof e=="object"&&e!==null&&e===n()?e:void 0}var We=n=>n;function ki(n){let e=Object.getPrototypeOf(n),t=y(e,"createBuiltinCommand")?e:n;return We(t).createBuiltinCommand?.("evalsha")?.string}function bi(n){let e={},t=o=>{e=o};try{ki(n)?.call({sendCommand:t,options:{}},"",0)}catch{return}return Array.isArray(e.args)&&y(e,"toWritable")&&y(e,"transformReply")?e.constructor:void 0}function Gd(n){let e={addedBuiltinSet:new Set};try{We(Object.getPrototypeOf(n)).addBuiltinCommand?.call(e,"sendCommand")}catch{return}return e.sendCommand}function Hd(n){return bi(n)?.checkFlag?.("ENTER_SUBSCRIBER_MODE","ssubscribe")===!0}function Kd(n,e){return We(n).connectionPool?.getInstanceByKey?.(e)}function wi(n){let e=We(n).offlineQueue;return["peekBack","shift","push"].every(r=>y(e,r))&&typeof e?.length=="number"?e:void 0}function Ri(n){return We(n).offlineQueue?.length??0}function vi(n){let e=n?.command;return y(e,"reject")?e:void 0}function $d(n){let e=We(n).condition?.select;return typeof e=="number"?e:void 0}function Qd(n){return We(n).manuallyClosing===!0}function jd(n){let e=We(n);return!Object.hasOwn(n,"reconnectTimeout")||!Rh(e.reconnectTimeout)?!1:(clearTimeout(e.reconnectTimeout),e.reconnectTimeout=null,!0)}function Rh(n){return typeof n=="number"||y(n,"unref")}function Ot(n){return We(n).stream}var Yd=new WeakSet;function Pr(n,e){if(Yd.has(n))return!0;if(typeof n!="function"||typeof e!="function")return!1;let t=Function.prototype.toString.call(n)===Function.prototype.toString.call(e);return t&&Yd.add(n),t}var vh={script:{strings:["evalsha","eval"],buffers:["evalshaBuffer","evalBuffer"]},function:{strings:["fcall"],buffers:["fcallBuffer"]}},Sh=/^(?:bound )+$/;function st(n){let e=ki(n),t=s=>(i,a)=>vh[i==="FCALL"?"function":"script"][a?"buffers":"strings"].every(s),r=(s,i)=>Pr(Reflect.get(s,i),e),o=s=>Sh.test(Reflect.get(n,s)?.name)&&r(te(n),s);return{isStock:t(s=>r(n,s)),isForwarded:t(s=>r(n,s)||o(s))}}function Oe(n){return y(n,"duplicate")?Fn(()=>n.options)??n:n}var Eh=["connecting","connect","close"];function At(n){let e=te(n);return J(e,{identity:Oe(n),findCloseError:()=>D(()=>Ot(e)?.errored),listNodes:()=>e.nodes?.()??[]})}function Si(n){let{status:e}=n;return e==="end"?!0:(e==="reconnecting"||e==="disconnecting")&&Qd(n)}function Xd(n,{lastError:e}){return n.status==="reconnecting"?!Si(n):e!==void 0&&Eh.includes(n.status)}function zd(n){n.status==="reconnecting"&&jd(n)&&n.connect().catch(()=>{})}var Xt=class{#e;#t=new WeakSet;#n;constructor(e){this.#e=e}track(e){return(...t)=>{let r=Ri(this.#e),o=e(...t);return Ri(this.#e)>r&&this.#r(),o}}withdraw(e){let t=D(()=>wi(this.#e));if(this.#n=e,t!==void 0)for(let r=t.length;r>0;r--){let o=t.shift(),s=vi(o);s!==void 0&&this.#t.has(s)?s.reject(e):t.push(o)}}#r(){let e=vi(wi(this.#e)?.peekBack());e!==void 0&&(this.#t.add(e),this.#n!==void 0&&this.withdraw(this.#n))}};var Ch=[["INFO","server"],["CONFIG","GET","appendfsync"],["PING"]],Ei=new WeakMap;function Ir(n,e,t){return async r=>{let o=Ei.get(n)??_h(t);return Ei.set(n,o),await o.catch(s=>{throw Ei.delete(n),s}),e(r)}}async function _h(n){let e=new AbortController,t=AbortSignal.timeout(1e4);t.addEventListener("abort",()=>e.abort());try{let r=await Mh(n,e.signal);if(await Promise.allSettled(Ch.map(o=>r?.send(o))),t.throwIfAborted(),r?.isOpen()===!1)throw new Error("the server closes the connection when it receives INFO or CONFIG, as a proxy such as twemproxy does")}finally{e.abort()}}async function Mh(n,e){try{let t=await n(e);return await t.send(["PING"]),t}catch{return}}var Ci=new WeakMap;function Nr(n,e){return{isReconnecting:e.isReconnecting,lastFailedProbeAtMs:()=>Ci.get(n)?.lastFailedAtMs??Number.NEGATIVE_INFINITY,probeServer:t=>{let r=Ci.get(n)??new _i(n);Ci.set(n,r),r.runIfDue(e,t).catch(()=>{})}}}var _i=class{lastFailedAtMs=Number.NEGATIVE_INFINITY;#e;#t=!1;#n=Number.NEGATIVE_INFINITY;#r=!1;#o=()=>{this.#r=!1};constructor(e){this.#e=e,e.readyListeners.add(this.#o)}async runIfDue(e,t){let r=t.monotonicMs(),o=this.#r?5e3:95;if(this.#t||Math.abs(r-this.#n)<o)return;this.#t=!0,this.#n=r;let s=await xh(e.open,t);this.#t=!1,this.#r=s&&e.isReconnecting(),s||(this.lastFailedAtMs=r),this.#r&&(this.#e.lastError=void 0,e.reconnectNow?.())}};async function xh(n,e){let t=new AbortController,r=e.setTimer(()=>t.abort(),2e3);try{return await(await n(t.signal)).send(["PING"]),!0}catch{return!1}finally{r.cancel(),t.abort()}}async function Lt(n,e){return(await Mi(n,[e]))[0]??e}async function Mi(n,e){let t=JSON.stringify(e),r=await n.send("EVAL","return {ARGV[1], KEYS}",{keys:e,args:[t]});if(!Array.isArray(r)||String(r[0])!==t)throw new Q;return r[1].map(String)}var Th=Uint16Array.from({length:256},(n,e)=>{let t=e<<8;for(let r=0;r<8;r++)t=(t&32768)!==0?(t<<1^4129)&65535:t<<1&65535;return t});function Bn(n){let e=xi(n)??n,t=0;for(let r=0;r<e.length;r++)t=t<<8&65535^Th[t>>8^e.charCodeAt(r)];return t&16383}function xi(n){let e=n.indexOf("{"),t=e<0?-1:n.indexOf("}",e+1);return t>e+1?n.slice(e+1,t):void 0}function zt(n,e=""){return typeof e=="string"&&typeof n=="string"?Bn(Mt(e+n)):Bn(dd(Buffer.concat([Buffer.from(e),Buffer.from(n)])))}var Oh=Array.from({length:256},(n,e)=>`\r
$${e}\r
`),qr=class{#e=new Map;encode(e){let t=e.length>20?Zd(e,!1):Lh(this.#t(e),e);return Buffer.byteLength(t)>t.length?Zd(e,!0):t}#t(e){let t=this.#e.get(e[0])??[],r=t[e.length];return r?.args.every((o,s)=>o===void 0||o===e[s])?r:(this.#e.size>=64&&this.#e.clear(),this.#e.set(e[0],t),t[e.length]=Ah(e.map((o,s)=>r&&r.args[s]!==o?void 0:o)))}};function Ah(n){let e=[[Jd(n.length)]];for(let t of n)t===void 0?e.push([]):e.at(-1)?.push(Ti(t.length),t);return e.at(-1)?.push(`\r
`),{args:n,texts:e.map(t=>t.join(""))}}function Lh(n,e){let t=n.texts[0];for(let r=0,o=1;r<e.length;r++)n.args[r]===void 0&&(t=t+Ti(e[r].length)+e[r]+n.texts[o++]);return t}function Zd(n,e){let t=new Array(2*n.length+2);t[0]=Jd(n.length);for(let r=0;r<n.length;r++){let o=n[r];t[2*r+1]=Ti(e?Buffer.byteLength(o):o.length),t[2*r+2]=o}return t[2*n.length+1]=`\r
`,t.join("")}function Jd(n){return`*${n+1}\r
$7\r
evalsha`}function Ti(n){return Oh[n]??`\r
$${n}\r
`}var Ph=/^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN) /,Ih="evalsha",nl=[],el=new WeakMap;function rl(n){let e=el.get(n)??Nh(n);return el.set(n,e),e}function Nh(n){let e=qh(n),t=Vh();return(r,o,s,i)=>{let{script:a,keys:d,args:l}=r,c=!s.keyPrefix&&(i||d.every(tl)&&l.every(tl)),u=c&&i?t(a.sha1,d,l):void 0,m=u?.commandArgs??ol(a.sha1,d,l),f=new e(Ih,c?nl:m,s);return c&&(f.args=m),f.call=r,f.client=o,f.isOnCluster=f.client.isCluster===!0,f.text=u?.resp,f.isUnanswered=!1,f}}var tl=n=>typeof n=="string";function qh(n){return class extends n{toWritable(t=D(()=>Ot(this.client))??this.client){let{call:r}=this;return r===void 0?super.toWritable(t):(r.mayHaveRun||=this.isUnanswered,this.isUnanswered=!0,this.isOnCluster&&this.watchForRedirection(),r.chooseCommand(t)==="EVALSHA"?this.text??super.toWritable(t):new n("eval",[r.script.source,...this.args.slice(1)]).toWritable(t))}watchForRedirection(){let{reject:t}=this;this.reject=r=>{Ph.test(r.message)&&(this.isUnanswered=!1),t.call(this,r)}}transformReply(t){return this.text!==void 0&&(this.args=nl),this.call=this.text=void 0,super.transformReply(t)}}}function Vh(){let n=new qr,e=(o,s,i)=>{let a=ol(o,s,i);return{sha1:o,keys:s,scriptArgs:i,commandArgs:a,resp:n.encode(a)}},t,r;return(o,s,i)=>{if(t===void 0||t.scriptArgs!==i||t.keys!==s||t.sha1!==o){let d=r?.scriptArgs===i&&r.keys===s&&r.sha1===o?r:e(o,s,i);r=t,t=d}return t}}function ol(n,e,t){let r=new Array(2+e.length+t.length);r[0]=n,r[1]=String(e.length);for(let o=0;o<e.length;o++)r[2+o]=e[o];for(let o=0;o<t.length;o++)r[2+e.length+o]=t[o];return r}var Fh=16*16384;function me(n,e=!1){let t=n,{isStock:r,isForwarded:o}=st(t),s=Dh({send:Uh(t),isWrapped:(c,u)=>!o(c,u),connectionFor:([c])=>Bh(t,c),findDecodingOption:()=>(t.options?.redisOptions??t.options)?.stringNumbers?"stringNumbers":void 0}),i=bi(t),a=Wh(t);if(i===void 0||a===void 0||e&&!r("EVALSHA"))return s;let d=rl(i),l=({wantsBuffers:c})=>({replyEncoding:c?null:"utf8",keyPrefix:t.options?.keyPrefix,errorStack:t.options?.showFriendlyErrorStack?new Error:void 0});return{...s,send:(c,u,m)=>{if(!r(c,m.wantsBuffers))return s.send(c,u,m);let{keys:f,args:p}=m,g=[u,String(f.length),...f,...p];return a(new i(c.toLowerCase(),g,l(m)),f[0])},sendCall:c=>!e&&!r("EVALSHA",c.wantsBuffers)?s.sendCall(c):a(d(c,t,l(c),e),c.keys[0])}}function Bh(n,e){let t=e===void 0||n.slots===void 0?void 0:Kd(n,Oi(n,e)?.[0]);return t===void 0?Z(n,Oe(n)):Z(t)}function Oi(n,e){return n.slots?.[zt(e,n.options?.keyPrefix)]}async function il(n,[e="",...t]){if(n.options?.enableAutoPipelining!==!0)return n.call(e,...t);let[[r,o]=[]]=await n.pipeline().call(e,...t).exec();if(r)throw r;return o}function Dh(n){return{...n,sendCall:e=>{let t=n.connectionFor(e.keys);return e.sendThrough(n).catch(r=>{throw e.mayHaveRun||=n.connectionFor(e.keys)!==t,r})}}}function Uh(n){let e=n;return(t,r,{keys:o,args:s,wantsBuffers:i})=>{let a=t.toLowerCase()+(i?"Buffer":"");if(!y(n,a))throw new TypeError(i?xt:`the client has no ${a}() method`);let d=t==="FCALL"?String(o.length):o.length;return Promise.resolve(e[a]?.(r,d,...o,...s))}}function Wh(n){if(!n.options?.enableAutoPipelining)return t=>n.sendCommand(t);let e=Gd(n);if(e!==void 0)return(t,r="")=>n.options?.autoPipeliningIgnoredCommands?.includes(t.name)?n.sendCommand(t):(n.slots!==void 0&&(t.toString=()=>Gh(n,r)),e.call(n,t))}function Gh(n,e){if(typeof e=="string")return e;let t=String(Oi(n,e));for(let r=0;r<Fh;r++)if(String(Oi(n,String(r)))===t)return String(r);return String(e)}var Vr=class{#e;#t;#n;constructor(e,t){this.#t=t,this.#e=e,this.#n=st(e).isStock("EVALSHA")?"safe":"unknown"}get isSafe(){return this.#n==="safe"}whenSafe(e,t){this.#n==="safe"&&t(),this.#n==="unknown"&&(this.#n="checking",Lt(me(this.#e),e).then(r=>{this.#n=r===(this.#e.options?.keyPrefix??"")+e?"safe":"unsafe",this.isSafe?t():Hh(this.#t)}).catch(()=>{this.#n="unknown"}))}};function Hh(n){ae("TIDELOCK_CLIENT",`Redis at ${n} is now a replica, and tidelock can't move the locks to the new master, because the client's wrapper rewrites keys. Lock calls fail until the client reconnects. Set reconnectOnError, or use keyPrefix instead of the wrapper.`)}function al(n){let e=0,t=!1,r,o=()=>{r=Ot(n)};return()=>(t?n.status==="ready"&&(r===void 0||Ot(n)!==r)&&e++:n.on("connect",o),t=!0,o(),e)}var Kh={lazyConnect:!0,failoverDetector:!1,reconnectOnError:null},dl=new WeakMap;function ll(n){let e=dl.get(n)??new Ai(n);return dl.set(n,e),e}var Ai=class{current;#e=new WeakSet;#t=0;#n=new Set;#r;#o=new ot;#s;#i;constructor(e){this.#r=e}addUser(e){this.#e.has(e)||this.#t++,this.#e.add(e)}removeUser(e){this.#e.delete(e)&&--this.#t===0&&this.#d()}track(e){return new Promise((t,r)=>{this.#n.add(r),Promise.resolve(e).then(t,r).then(()=>this.#n.delete(r))})}open(e,t){let r=$d(e);if(e.status!=="ready"||r===void 0||!this.#o.tryStart(t))return;if(this.#s===void 0)for(let s of["close","select"])e.on(s,()=>this.#d());this.#s=e,Fr(this.#i);let o=e.duplicate({...Kh,db:r});this.#i=o,this.#a(o),o.connect().catch(()=>{})}#a(e){let t=!1;e.on("error",()=>{}),e.on("ready",()=>{t=!0,e===this.current?this.#r.reconnectListeners.callAll():e!==this.#i?Fr(e):(this.#i=void 0,this.#l(e))}),e.on("close",()=>{t&&e===this.current&&this.#r.noteDisconnect(),t=!1}),e.on("end",()=>e===this.current&&this.#d())}#d(){Fr(this.#i),this.#i=void 0,this.#e=new WeakSet,this.#t=0,this.current!==void 0&&(this.#o.reset(),this.#l(void 0))}#l(e){if(this.current?.status!=="ready")for(let t of this.#n)t(new Error("the connection to the master was closed"));this.#n.clear(),Fr(this.current),this.current=e,!D(()=>this.#s?.status!=="ready")&&(this.#r.noteDisconnect(),this.#r.reconnectListeners.callAll())}};function Fr(n){n?.status!=="end"&&n?.disconnect()}function Ae(n){return Bn(Mt(n))}var $h={autoResendUnfulfilledCommands:!1,autoResubscribe:!1,commandTimeout:void 0,enableAutoPipelining:!1,enableOfflineQueue:!0,enableReadyCheck:!1,failoverDetector:!1,keyPrefix:"",lazyConnect:!0,maintNotifications:"disabled",monitor:!1,protocol:2,replyMapping:"legacy",reconnectOnError:null,retryStrategy:null,sentinelRetryStrategy:()=>null,socketTimeout:void 0},cl="";function ul(n){return{resolveChannelName:st(n).isForwarded("EVAL")?async e=>(n.options?.keyPrefix??"")+e:Vn(e=>Lt(me(n),e)),serverOfChannel:()=>cl,open:(e,t)=>pl(n,t,!1)}}function ml(n){let e=t=>n.slots?.[Ae(t)]?.[0]??cl;return{resolveChannelName:Vn(t=>Lt(me(n),t)),serverOfChannel:e,open:async(t,r)=>{let o=e(t),s=({options:a})=>`${a?.host}:${a?.port}`===o,i=n.nodes("master").find(s);if(i===void 0)throw new Error("the client does not yet know which node has the slot");return pl(i,r,!0)}}}async function fl(n,e){let t=hl(n,e);return t.on("error",()=>{}),await t.connect(),{send:r=>t.call(...r),isOpen:()=>t.status!=="end"}}function hl(n,e){let t=n.duplicate($h);return Tt(e,()=>{t.status!=="end"&&t.disconnect()}),t}async function pl(n,{signal:e,onLost:t,onMessage:r},o){let s=hl(n,e);for(let l of["error","close","end","moved"])s.on(l,t);for(let l of["message","smessage"])s.on(l,r);await s.connect();let i={subscribe:l=>s.subscribe(l),unsubscribe:l=>s.unsubscribe(l)},{ssubscribe:a,sunsubscribe:d}=s;return!o||!Hd(s)||!a||!d?i:Ar(i,{subscribe:l=>a.call(s,l),unsubscribe:l=>d.call(s,l)})}function gl(n,e){let t=At(n),r=ll(t),o=yl(n),s=new Vr(n,e),i=o,a=!1,d="",l=()=>r.current===void 0||!s.isSafe?o:(a||r.addUser(o),i.client!==r.current&&(i=yl(r.current)),i),c=u=>{a||(r.addUser(o),r.open(te(n),u))};return{evaluate:(u,m,f)=>{d=m[0]??d;let p=l(),g=p.evaluate(u,m,f);return p===o?g:r.track(g)},evaluateOnDisk:(...u)=>l().evaluateOnDisk(...u),syncedRun:()=>l().syncedRun(),info:()=>l().info(),connectionError:()=>l().connectionError(),isReconnecting:()=>l().isReconnecting(),probeServer:u=>l().probeServer(u),lastFailedProbeAtMs:()=>l().lastFailedProbeAtMs(),...Te(t,ul(n)),leaveReplica:u=>s.whenSafe(d,()=>c(u)),withdrawRequests:u=>{a=!0,o.withdrawRequests(u),r.removeUser(o)}}}function yl(n){let e=te(n),t=At(n),r=new Xt(e),o=d=>fl(n,d),s=r.track(F(me(n,!0))),i=r.track(d=>il(n,d)),a=Ir(Oe(n),i,o);return{client:n,evaluate:s,withdrawRequests:d=>r.withdraw(d),evaluateOnDisk:De({withConnection:Qt({evaluate:s,send:a}),onLost:d=>e.on("close",d),countHandoffs:al(e)}),...ke(a),...Nr(t,{isReconnecting:()=>Xd(e,t),open:o,reconnectNow:()=>zd(e)}),connectionError:()=>t.lastError}}function Br(n,e){Lr(n,e,"locks");let t=bl(n)??e;if(!Xh(n))return{name:t,evaluate:Yh(n)};let r=te(n);return{name:t,isCluster:n.isCluster===!0,maxQueueMs:()=>jh(r.options),isClosed:()=>Si(r),...n.isCluster===!0?Qh(n):gl(n,t)}}function Qh(n){let e=new Xt(te(n));return{evaluate:e.track(F(me(n,!0))),withdrawRequests:t=>e.withdraw(t),...Te(At(n),ml(n))}}function jh(n={}){return n.enableOfflineQueue===!1?0:(n.redisOptions??n).commandTimeout}function Yh(n){let e=F(me(n,!0));return async(t,r,o)=>{let s=await e(t,r,o);if(s===void 0)throw new TypeError("eval() or evalsha() returned undefined: locks require a client that returns promises");return s}}function Xh(n){return y(n,"duplicate")&&y(n,"on")}var zh="mymaster";function kl(n){let{sentinels:e}=n.options??{};if(!Array.isArray(e)||e.length===0)return;let t=e.map(({host:r,port:o})=>`${r??"localhost"}:${o??26379}`);return`${bl(n)} (${t.sort().join(", ")})`}function bl(n){let{options:e,isCluster:t}=n;if(e===void 0||t===!0)return;let{path:r,host:o,port:s,name:i,sentinels:a,Connector:d}=e;if(typeof d!="function")return Array.isArray(a)&&a.length>0?`sentinel:${i??zh}`:typeof r=="string"?r:typeof s=="number"?`${o??"localhost"}:${s}`:void 0}import{subscribe as ep}from"node:diagnostics_channel";var Zt=n=>y(n,"getSlotMaster"),it=n=>y(n,"getMasterNode"),Dr=n=>y(n,"release")&&y(n,"withTypeMapping"),at=n=>y(n,"execute"),Ge=n=>!y(n,"withTypeMapping");function Jt(n){let e=n;return e.options?.legacyMode===!0?e.v4??n:n}var wl="node-redis:connection:handoff",He=n=>n,Zh=n=>Fn(()=>He(n)._self);function _(n){return Zh(n)??te(n)}function Ur(n){return!Ge(n)&&typeof He(n)._self!="object"}function en(n){return He(n).options??He(n)._options}function Ke(n){return{...He(n).commandOptions,...He(n)._commandOptions}}function Rl(n,e){let t=_(n);if(!Jh(t))return n.withTypeMapping(e);let r={value:{...Ke(n),typeMapping:e}},o=n.withTypeMapping===t.withTypeMapping?n:t;return Object.create(o,{commandOptions:r,_commandOptions:r})}function Jh(n){if(!(it(n)||Dr(n))||!("commandOptions"in n))return!1;let e={};return Object.create(n,{_commandOptions:{value:{typeMapping:e}}}).commandOptions?.typeMapping!==e}function Wr(n){return!Ge(n)&&(at(n)||y(_(n),"_execute"))}function Le(n,e){let t=e;return at(n)?He(n).execute(t):He(_(n))._execute(!1,t)}function vl(n,e){if(at(e))return Object.create(e,{execute:{value:r=>r(n)}});let t=Object.create(_(e),{_execute:{value:(r,o)=>o(n)}});return Object.create(e,{_self:{value:t},commandOptions:{value:He(e).commandOptions}})}var Gr={count:0,isSubscribed:!1};function Sl(){return Gr.isSubscribed||ep(wl,()=>Gr.count++),Gr.isSubscribed=!0,Gr.count}function we(n){return J(_(n))}function Li(n,e){let t=_(n),r=we(t);return Nr(r,{isReconnecting:()=>r.lastError!==void 0&&t.isOpen===!0&&t.isReady!==!0,open:e})}var El=new WeakMap,Hr=class{#e;#t;constructor(e){let t=_(e);this.#e=El.get(t)??{unanswered:new Set,withdrawn:new Set},El.set(t,this.#e)}send(e,t){let r=new AbortController,o=t(tp(e,r.signal)),s=this.#n(()=>r.abort(),o);return this.#t!==void 0&&Cl(this.#t).then(()=>this.#r([s])),o}async sendOnVersion4(e,t){if(e())return t({});let r=new AbortController,o=()=>e()||r.abort();this.#t!==void 0&&o();let s=t({signal:r.signal});return this.#n(o,s),s}async withdraw(e){await Cl(e),this.#t=e,this.#r([...this.#e.unanswered].filter(({owner:t})=>t===this))}#n(e,t){let r={owner:this,abort:e},o=()=>{this.#e.unanswered.delete(r),this.#e.withdrawn.delete(r),this.#o()};return this.#e.unanswered.add(r),t.then(o,o),r}#r(e){let{unanswered:t,withdrawn:r}=this.#e;for(let o of e)t.has(o)&&r.add(o);this.#o()}#o(){let{unanswered:e,withdrawn:t}=this.#e;if(t.size!==0)for(let r of[...e].reverse()){if(!t.delete(r))return;e.delete(r),r.abort()}}};function Cl(n){return new Promise(e=>n.defer(()=>n.defer(e)))}function tp(n,e){let{withCommandOptions:t}=n;return typeof t!="function"?n:t.call(n,{abortSignal:e,...Ke(n)})}var np={clientSideCache:void 0,commandsQueueMaxLength:void 0,disableOfflineQueue:!1,emitInvalidate:void 0,keyPrefix:void 0,legacyMode:!1,maintNotifications:"disabled",pingInterval:void 0},rp=new Error("the client must not renew a lost subscription"),Pi="";function Ml(n,e){return{resolveChannelName:e,serverOfChannel:()=>Pi,open:(t,r)=>Ii($r(n,r.signal),r,!1)}}function xl(n,e){return{resolveChannelName:e,serverOfChannel:()=>Pi,open:async(t,r)=>{let o=await Le(n,async i=>i),s=$r(o,r.signal);return it(n)&&(o.on("end",r.onLost),r.signal.addEventListener("abort",()=>o.off("end",r.onLost))),Ii(s,r,!1)}}}function Tl(n,e){let t=r=>n.getSlotMaster(Ae(r));return{resolveChannelName:e,serverOfChannel:r=>{let{address:o,id:s}=t(r);return o??s??Pi},open:async(r,o)=>{let s=t(r),i=s.client??await n.nodeClient?.(s);if(i===void 0)throw new Error("the cluster has no client for the master of this slot");return Ii($r(i,o.signal),o,!0)}}}async function Kr(n,e){let t=$r(n,e),r=!0;return t.on("error",()=>{r=!1}),await t.connect(),{send:o=>t.sendCommand([...o]),isOpen:()=>r}}function $r(n,e){e.throwIfAborted();let t=()=>(o.destroy!==void 0&&_l(o).catch(()=>{}),rp),r={...n.options?.socket,reconnectStrategy:t,socketTimeout:void 0},o=n.duplicate({...np,...op(n),socket:r}),s=new Promise(i=>{for(let a of["connect","error"])o.on(a,i)});return Tt(e,()=>s.then(()=>_l(o))),o}function op({options:n}){return n?.credentialsProvider?.type==="streaming-credentials-provider"?{}:{RESP:2}}async function Ii(n,{onLost:e,onMessage:t},r){for(let d of["error","end","sharded-channel-moved"])n.on(d,e);await n.connect();let o=(d,l)=>t(l,d),s={subscribe:d=>n.subscribe(d,o),unsubscribe:d=>n.unsubscribe(d)},{sSubscribe:i,sUnsubscribe:a}=n;return!r||!i||!a?s:Ar(s,{subscribe:d=>i.call(n,d,o),unsubscribe:d=>a.call(n,d)})}async function _l(n){n.destroy!==void 0?await n.destroy():await n.disconnect?.()}var Ol={EVAL:"eval",EVALSHA:"evalSha",FCALL:"fCall"},[Al,Ll,sp]=[36,43,58],ip={[Al]:Buffer,[Ll]:Buffer},Pl=(n,e)=>e(n);function dt(n,e={}){let{withView:t=Pl}=e,r=n,o=()=>Z(_(r)),s={send:(...i)=>t(r,a=>Il(a,i)),connectionFor:o,isWrapped:i=>Qr(r,i),findDecodingOption:i=>Nl(Ke(r).typeMapping,i)};return Zt(r)?{...s,connectionFor:([i])=>dp(r,i,e)??o()}:Wr(r)&&!Ur(r)?ap(s,r,e):{...s,hidesResends:it(r)||Dr(r)}}function Qr(n,e){if(Jt(n)!==n)return!1;let t=n[Ol[e]]??n.evalSha;return!Pr(t,Object.getPrototypeOf(n)?.EVALSHA)}function ap(n,e,t){let{withView:r=Pl,onBorrow:o}=t,s=Ke(e).typeMapping,i=d=>{let l=Qr(e,"EVALSHA")?_(e):e;return r(l,c=>Le(l,u=>(o?.(_(u)),s??=Ke(u).typeMapping,d({send:(...f)=>Il(c,f,u),connectionFor:()=>Z(_(u))},u))))},a=d=>{o===void 0||d.isOpen!==!0||Le(d,async l=>o(_(l))).catch(()=>{})};return{...n,connectionFor:()=>{},borrow:i,get hidesResends(){return!at(e)&&Qr(e,"EVALSHA")},sendCall:d=>{if(Qr(e,"EVALSHA")){let c=_(e);return d.sendThrough(n).finally(()=>a(c))}let l=0;return i(c=>(d.mayHaveRun||=l++>0,d.sendThrough(c)))},findDecodingOption:d=>Nl(s,d)}}function Il(n,[e,t,r],o){let{keys:s,args:i,wantsBuffers:a=!1}=r;if(Ge(n)&&(a||e==="FCALL"||Zt(n))){if(a&&!y(n,"sendCommand"))throw new TypeError(xt);let c=Zt(n)?[s[0],!1]:[];return Jt(n).sendCommand(...c,tt(e,t,r),{returnBuffers:a})}let d=a?Rl(n,ip):Jt(n),l=o===void 0?d:vl(o,d);return Promise.resolve(l[Ol[e]](t,{keys:[...s],arguments:[...i]}))}function Nl(n,e){return!n||e?void 0:n[sp]===String||n[Al]===Buffer||n[Ll]===Buffer?"typeMapping":void 0}function dp(n,e,{onBorrow:t}){if(e!==void 0)try{let r=n.getSlotMaster(zt(e,en(n)?.keyPrefix));return r.client!==void 0&&y(r.client,"on")&&t?.(_(r.client)),lp(r)}catch{return}}function lp(n){return Z(_(n.client??n))}var ql=6379,cp=5e3;function Ni(n,e){if(wp(n))throw new TypeError(`${e} is the callback API from node-redis's legacy(): pass the client itself`);let t=new Hr(n),r=mp(n,e,t),o=up(_(n)),s=we(n);return{...r,...Ur(n)&&y(n,"on")&&{weakness:"several-databases"},evaluate:async(i,a,d,l)=>{o();let c=await r.evaluate(i,a,d,l);return s.noteReply(),c},maxQueueMs:()=>fp(n),isClosed:o,withdrawRequests:(i,a)=>t.withdraw(a)}}function up(n){let e=n.isOpen===!0;return()=>(e||=n.isOpen===!0,e&&n.isOpen===!1)}function mp(n,e,t){return Zt(n)?kp(n,e,t):it(n)?gp(n,e,t):at(n)?yp(n,e,t):y(n,"duplicate")?hp(n,e,t):{name:e,evaluate:F(dt(n))}}function fp(n){let e=en(n);if((e?.defaults??e)?.disableOfflineQueue===!0)return 0;let t=Ke(n).timeout;return(t===cp?e?.commandOptions?.timeout:t)||void 0}function hp(n,e,t){let r=pp(n,t),o=Ge(n)?be(r,dt(n).connectionFor):jr(n,t);return{name:Rp(n)??e,evaluate:F(o),evaluateOnDisk:Dl(n,o,r),...ke(Yr(n,r)),...Li(n,s=>Kr(n,s)),...Te(we(n),Ml(n,qi(o)))}}function jr(n,e){return dt(n,{withView:(t,r)=>e.send(t,r),onBorrow:Fl(n)})}function Fl(n){let e=we(n);return t=>e.watchReconnects(t)}function pp(n,e){if(!Ge(n))return r=>e.send(n,o=>o.sendCommand([...r]));let t=()=>n.isReady??we(n).lastError===void 0;return r=>e.sendOnVersion4(t,o=>Jt(n).sendCommand([...r],o))}function yp(n,e,t){let r=jr(n,t),o=F(r),s=we(n);return{name:e,evaluate:async(i,a,d)=>{let l=await o(i,a,d);return s.noteReady(),l},...Li(n,async i=>Kr(await Le(n,async a=>a),i)),...Bl(n,r),info:async()=>Le(n,i=>ni(Yr(i)))}}function gp(n,e,t){let r=jr(n,t),o=F(r);return Wr(n)?{name:e,evaluate:o,...Bl(n,r)}:{name:e,evaluate:o,weakness:"hidden-reconnects"}}function kp(n,e,t){let r=jr(n,t),o=Ge(n)?async s=>s:qi(r);return{name:e,isCluster:!0,evaluate:F(r),...Te(we(n),Tl(n,o))}}function Bl(n,e){return{evaluateOnDisk:bp(n,e),syncedRun:()=>Le(n,t=>ri(Yr(t))),...Te(we(n),xl(n,qi(e)))}}function bp(n,e){let t=Fl(n),{borrow:r,isWrapped:o}=dt(n,{onBorrow:t});if(r!==void 0&&!o?.("EVALSHA"))return Vl(r);let s=Vl(a=>Le(_(n),d=>{t(_(d));let{connectionFor:l}=dt(d);return a(be(c=>d.sendCommand([...c]),l),d)})),i=!1;return async(a,d,l,c)=>{let u=i?d:await Mi(e,d);return i=u.every((m,f)=>m===d[f]),s(a,u,l,c)}}function Vl(n){let e=new WeakMap;return(...t)=>new Promise((r,o)=>{n((s,i)=>{let a=e.get(i)??Dl(i,s);return e.set(i,a),a(...t).then(r,o)}).catch(o)})}function Dl(n,e,t){return De({withConnection:Qt({evaluate:F(e),send:Yr(n,t)}),onLost:r=>{for(let o of["reconnecting","end"])n.on(o,r)},countHandoffs:Sl})}function Yr(n,e=t=>n.sendCommand([...t])){return Ir(_(n),e,t=>Kr(n,t))}function qi(n){return Vn(e=>Lt(n,e))}function wp(n){return y(n,"EVALSHA")&&!y(n,"on")&&!y(n,"withCommandOptions")}function Rp({options:n}){if(n===void 0)return;let{socket:e,url:t}=n;if(e?.path!==void 0)return e.path;if(t!==void 0&&URL.canParse(t)){let{hostname:r,port:o}=new URL(t);return`${r||"localhost"}:${o||ql}`}return`${e?.host??"localhost"}:${e?.port??ql}`}var Ul=/, command was: \[.*$/s;function zr(n){return typeof n?.client?.request=="function"}function Wl(n,e){let{baseUrl:t=""}=Xr(n);return{name:URL.canParse(t)?new URL(t).host:e,evaluate:F(Vi(n)),lastSeenRestartRecords:new Map}}function Vi(n){let e=t=>be(r=>Ep(t,Gl(r)),()=>{});return{...e(Xr(n)),hidesResends:vp(Xr(n)),sendCall:t=>t.sendThrough(e(Sp(Xr(n),t)))}}function vp({baseUrl:n,retry:e}){return n!==void 0&&typeof e?.backoff!="function"}function Sp(n,e){let{retry:t}=n;if(typeof t?.backoff!="function")return n;let r=o=>(e.mayHaveRun=!0,t.backoff(o));return new Proxy(n,{get:(o,s)=>s==="retry"?{...t,backoff:r}:Reflect.get(o,s)})}function Gl(n){let e=new TextDecoder("utf-8",{fatal:!0,ignoreBOM:!0});try{return n.map(t=>typeof t=="string"?t:e.decode(t))}catch(t){throw new TypeError("Upstash's REST protocol cannot carry binary arguments: encode them, for example as base64",{cause:t})}}async function Ep(n,e){let{result:t,error:r}=await n.request({body:e}).catch(o=>{if(!Ul.test(o.message))throw o;return{result:void 0,error:o.message.replace(Ul,"")}});if(r!==void 0)throw new Error(r);return t}function Xr(n){return n.client}function Bi(n,e){let t=new Fi(n,e),{inUse:r}=t;return{...Cp(t.instance,()=>t.current()),evaluate:(o,s,i,a)=>t.watchReply(t.current().evaluate(o,s,i,a)),...t.instance.evaluateOnDisk&&{evaluateOnDisk:async(...o)=>t.watchReply(t.current().evaluateOnDisk?.(...o))},connectionError:()=>t.instance.connectionError?.()&&t.current().connectionError?.(),isReconnecting:()=>t.instance.isReconnecting?.()===!0&&t.current().isReconnecting?.()===!0,onReconnect:o=>t.onReconnect(o),onClosed:o=>t.onClosed(o),lastDisconnectAtMs:o=>t.lastDisconnectAtMs(o),close:async()=>{await Promise.all([...r].map(o=>o.close?.()))},withdrawRequests:async(o,s)=>{await Promise.all([...r].map(i=>i.withdrawRequests?.(o,s)))}}}var Fi=class{instance;inUse=new Set;#e;#t;#n=new WeakMap;#r=new ot;#o=[];#s=[];#i;#a="answered";#d;#l;#c=()=>{for(let e of this.#o)e()};#u=()=>{if(this.#a!=="unreported")for(let e of this.#s)e()};constructor(e,t){this.#e=e,this.#t=t,this.#i=e(),this.instance=this.#m(this.#i),this.inUse.add(this.instance)}current(){let e=this.#e();if(e===this.#i)return this.instance;let t=this.#n.get(e);return this.instance=t??this.#m(e),this.#i=e,(t===void 0||this.#r.tryStart((this.#d??new ee).monotonicMs()))&&this.#f(),this.inUse.add(this.instance),this.instance}watchReply(e){return this.#a==="answered"?e:Promise.resolve(e).then(t=>{let r=this.#a==="unreported";return this.#a="answered",r&&this.#c(),t})}onReconnect(e){this.#o.push(e)}onClosed(e){this.#s.push(e)}lastDisconnectAtMs(e){this.#d=e;let t=this.instance.lastDisconnectAtMs?.(e)??this.#l;return t===void 0?void 0:Math.max(t,this.#l??t)}#m(e){let t=this.#t();return this.#n.set(e,t),t.onReconnect?.(this.#c),t.onClosed?.(this.#u),t}#f(){let e=[...this.inUse],t=this.#a==="answered";this.inUse.clear(),this.#a=t?"reported":"unreported",this.#l=this.#d?.monotonicMs(),Ue(()=>{for(let r of e)r.dropSubscriptions?.(),r.close?.();t&&this.#c()})}};function Cp(n,e){let t={};for(let[r,o]of Object.entries(n))typeof o=="function"&&(t[r]=(...s)=>Reflect.get(e(),r)?.(...s));return{...n,...t}}function Zr(n,e){if(typeof n=="function")return{name:e,evaluate:n};if(y(n,"evaluate"))return n;if(Ln(n))return Dn(n,pd(n,e));if(y(n,"ioredis")){let t=n.connect?.();return t?Zr(t,e):yd(n,e)}if(zr(n))return Wl(n,e);if(Yt(n))return Dn(n,Bd(n,e));if(xr(n))return Dn(n,Wd(n,e));if(y(n,"evalSha")&&y(n,"eval"))return Tp(n,e);if(y(n,"evalsha")&&y(n,"eval"))return(xp(n)?Br:Op)(n,e);throw new TypeError(`${e} is not a supported Redis client: pass an ioredis, node-redis, Bun, GLIDE or Upstash client, an Engine, or a function that runs a script`)}function Jr(n){let e=n.map((t,r)=>{let o=Zr(t,`instance-${r+1}`);return _p(t)?{name:o.name,evaluate:Mp()}:o});return e.map((t,r)=>{let s=e.every(i=>i===t||i.name!==t.name)?void 0:kl(n[r]);return s===void 0?t:{...t,name:s}})}var Hl="ioredis-mock can't run the Lua scripts of the locks. Replace it with tidelock/ioredis, for example with jest.mock('ioredis', () => require('tidelock/ioredis'))";function _p(n){return"shaScripts"in n&&"customCommands"in n}function Mp(){let n=!1;return()=>{throw n||ie("TIDELOCK_MOCK",Hl),n=!0,new Error(Hl)}}function xp(n){return"core"in n&&!y(n,"on")}function Tp(n,e){return y(n,"on")?Bi(()=>_(n),()=>Dn(_(n),Ni(n,e),we(n))):{...Ni(n,e),weakness:"hidden-reconnects"}}function Op(n,e){if(!y(n,"on"))return{...Br(n,e),weakness:"hidden-reconnects"};let t=st(n).isForwarded("EVALSHA")?te(n):n;return Bi(()=>Oe(n),()=>Dn(t,Br(n,e),At(n)))}var Kl=new WeakMap;function Dn(n,e,t=J(n)){let r=Kl.get(n)??new Map;return Kl.set(n,r),e.close!==void 0&&t.endListeners.add(e.close),{...e,lastSeenRestartRecords:r,lastDisconnectAtMs:t.lastDisconnectAtMs,connectionError:e.connectionError??(()=>t.lastError),onReconnect:o=>t.reconnectListeners.add(o),onClosed:o=>t.endListeners.add(o)}}function $l(n,e){ae("TIDELOCK_EVICTION",`Redis at ${n} has maxmemory-policy ${e}. When its memory is full, it can evict a lock that is held, and two clients will hold that lock. Set maxmemory-policy to noeviction, or keep locks on another server if this one is a cache.`)}function Ql(n,e){ae("TIDELOCK_UNKNOWN_SERVER",`Scripts on Redis at ${n} can't identify the server, so tidelock can only notice a restart ${e?"when a client connects or reconnects":"by a lost connection"}. After data loss, two clients may hold the same lock. If an ACL forbids INFO and OBJECT, allow one of them. Some servers, such as Kvrocks, have no run ID at all. If yours never loses a write, set restart: 'disk'.`)}function jl({name:n,weakness:e},t){e==="several-databases"?ae("TIDELOCK_CLIENT",`The Redis client for ${n} is a multi-database client (createMultiDbClient), or a version of node-redis that tidelock doesn't know. Processes that use different databases can hold the same lock. Give the locks a plain client for one server, or one for each of three servers. If yours is a plain client, update tidelock.`):e==="hidden-reconnects"&&t.mode==="record"&&!t.quarantinesNewServers&&ae("TIDELOCK_CLIENT",`tidelock can't see when the Redis client for ${n} reconnects, so after a restart without data, two clients may hold the same lock. Pass the client itself or a Proxy of it, or set quarantineNewServers. If you do pass the client itself, update tidelock.`)}function Di(n,e,t){ae("TIDELOCK_OTHER_SETUP",`Another client with the prefix "${n}" is using ${e}. After a server loses data, two clients may hold the same lock. Give all of them ${t}, or give each application its own prefix. If you are rolling this change out, the warning stops once all processes have it.`)}function Yl(n){ae("TIDELOCK_DATABASE",`Your Redis client uses database ${n}, so tidelock/node-redlock stores its locks there, as redlock does. @sesamecare-oss/redlock stores them in database 0, and would not see them. If you are replacing that package, add db: 0 to the settings. Otherwise add db: ${n} to silence this warning.`)}function Ui(n){ae("TIDELOCK_CLOCK",`This Redlock runs on a manual clock, but Redis at ${n} doesn't. Its keys won't expire when you advance the clock, so your test can miss bugs. Use new Engine({ clock }), or tidelock/register with manualClock({ fakeTimers: true }).`)}var Ap=Symbol.for("tidelock.world");function eo(n){let e=n.map(a=>Object(a)[Ap]);if(e[0]!==void 0)return e[0];let t=new Set,r=!1;for(let a of n){let d=Pp(a);d===void 0?r=!0:t.add(d)}if(t.size===0)return;let[o,...s]=new Set([...t].map(a=>a.trueTime));if(o!==void 0&&s.length===0&&!r)return o;let i=new ee;return new Wi([...t],i,r)}function Xl(n){if(n===void 0||n?.world!==void 0)return n?.world;throw new TypeError(`clock must be the result of manualClock() from 'tidelock', got ${Et(n)}`)}function zl(n,{world:e},t){let r=t>1;return{...n,evaluate(...o){let s=e.countActivity?.(),i=()=>{s!==void 0&&e.countActivity?.()===s&&Ui(n.name)},a=n.evaluate(...o),d=a;return d?.then===void 0?i():d.then(()=>{i(),r&&Lp(n,e).catch(()=>{}),r=!1},()=>{}),a}}}async function Lp(n,e){if(e.listRunIds===void 0||n.info===void 0)return;let t=e.listRunIds(),r=/^run_id:(\w+)/m.exec(await n.info())?.[1];r!==void 0&&![...t,...e.listRunIds()].includes(r)&&Ui(n.name)}var Wi=class{isManual;#e;#t;#n;#r;constructor(e,t,r){this.isManual=!r,this.#t=t,this.#n=r,this.#r=t.monotonicMs(),this.#e=e.map(o=>({world:o,wallMs:o.nowMs(),monotonicMs:o.monotonicMs()}))}nowMs(){let e=this.#e[0]?.wallMs??0,t=Math.max(...this.#e.map(({world:r,wallMs:o})=>r.nowMs()-o));return Math.floor(e+t+this.#o())}nowMicros(){return this.nowMs()*1e3}monotonicMs(){let e=this.#e.map(({world:t,monotonicMs:r})=>t.monotonicMs()-r);return Math.max(...e)+this.#o()}#o(){return this.#n?this.#t.monotonicMs()-this.#r:0}random(){return this.#t.random()}randomName(e){return this.#t.randomName(e)}setTimer(e,t,r){let o=[],s=()=>{for(let a of o)a.cancel()},i=()=>{s(),e()};for(let{world:a}of this.#e)o.push(a.setTimer(i,t,r));return this.#n&&o.push(this.#t.setTimer(i,t,r)),{cancel:s}}defer(e){this.#t.defer(e)}};function Pp(n){let{core:e}=Object(_r(n)),t=e?.world;return t!==void 0&&"advance"in t?t:void 0}import{createHash as ly}from"node:crypto";var Zl=`-- Shows a fencing token to protected resources before the first read: earlier holders are rejected from now on.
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
`;var Jl=`-- Restarts the idle time of the marks that a holder has just used.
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
`;var qp="--[[tidelock fence]] ",Vp=" --[[end of fence]] ",Fp=" -- tidelock fence",ec="tidelock-tag:",Bp=/^(?:#![^\n]*\n?|\s*--!df flags=[^\r\n]*(?:\r\n|\n)|\n)?/,Dp=n=>Bp.exec(n)?.[0].length??0;function to(n,e,t){let r=Dp(n),o=t===void 0||/^#![^\n]*$/.test(n)?"":`
${t}${Fp}`;return n.slice(0,r)+qp+e+Vp+n.slice(r)+o}function tc({keys:n,args:e},t,r,o){return{keys:[...t,...n],args:[String(t.length),String(r),...e,o]}}var nc=new WeakMap,rc=new WeakSet;function no(n){let e=nc.get(n);return e===void 0&&(e=Up(n),nc.set(n,e)),e}function Up(n){if(zr(n))return Vi(n);if(Yt(n))return Pd(n);if(xr(n))return Tr(n);if(ac(n))return dt(n);if(dc(n))return kd(n);if(!y(n,"evalsha")&&!y(n,"fcall"))throw new TypeError("the first argument must be a client: ioredis, node-redis (4 or later), Bun, GLIDE, @upstash/redis or an Engine");return Lr(n,"the first argument","scripts"),me(n)}function oc(n,e,t){let r=no(n).findDecodingOption?.(t);return r!==void 0&&Wp(n,r),dc(n)?ic(e):e}function Wp(n,e){let t=ac(n)?_(n):Oe(n);rc.has(t)||(rc.add(t),ie("TIDELOCK_REPLY_TYPES",`Replies of typed scripts may not match their declared types, because the Redis client's ${e} option changes how numbers or strings are decoded. Pass a client without that option, or convert the replies yourself.`))}function sc(n,e){return zt(e,en(n)?.keyPrefix)}function ic(n){return typeof n=="bigint"?Number(n):Array.isArray(n)?n.map(ic):n}function ac(n){return y(n,"evalSha")}function dc(n){return y(n,"ioredis")}function X(n){return{wallMs:n.nowMs(),monotonicMs:n.monotonicMs()}}function de(n,e){return Math.max(e.wallMs-n.wallMs,e.monotonicMs-n.monotonicMs)}function tn(n,e){return 2*e*n+2}function lc(n,e,t,r){let o=Math.max(0,e*(1-2*r)-2);return{wallMs:Math.min(n.wallMs+o,t.wallMs),monotonicMs:Math.min(n.monotonicMs+o,t.monotonicMs)}}function ro(n,e){return n.ttlMs-n.driftMs-de(n.since,e)}var Un=1e3,cc=256,Gi=1024,Re=5,Hi=1e4,Ki=200,Gp=1e3,uc=1e4,z=366*864e5,Hp=200,Kp=.1,$p=2e3,Qp=.25,jp=()=>0,Yp=["record","run-id","disk","nothing"],oo=(n,e)=>pr(e,n),Xp={ttlMs:{scope:"redlock",fallback:Hi,parse:(n,e,t)=>Qi(t,n)},minValidityMs:{scope:"redlock",fallback:0,parse:(n,e,{maxTtlMs:t})=>Ze(e,n,0,t)},waitMs:{scope:"redlock",fallback:1e4,parse:Jp},retry:{scope:"redlock",fallback:{},parse:ey},renew:{scope:"redlock",fallback:!1,parse:oo},label:{scope:"redlock",fallback:"",parse:ao},maxHoldMs:{scope:"redlock",fallback:Number.POSITIVE_INFINITY,parse:Zp},signal:{scope:"call",fallback:void 0,parse:n=>Yi(n)},shared:{scope:"call",fallback:!1,parse:oo},permits:{scope:"call",fallback:0,parse:(n,e)=>N(e,n,1,Un)},reentrant:{scope:"call",fallback:!1,parse:oo},fair:{scope:"call",fallback:!1,parse:oo}},so=new Map(Object.entries(Xp)),Pt=[...so.keys()],$i=Pt.filter(n=>so.get(n)?.scope==="redlock"),zp=Object.fromEntries([...so].map(([n,e])=>[n,e.fallback]));function mc(n){let e=ao(`${id()}:${process.pid}`.slice(-Ki)),t=N("maxTtlMs",n.maxTtlMs??z,Re,z),r=n.instanceTimeoutMs,o={...zp,ttlMs:Math.min(Hi,t),label:e,awaitsSlowReplies:!1,waitsOutGrace:n.waitMs===void 0};return fc(o,n,$i,{maxTtlMs:t}),{...o,callDefaults:o,clockRateBound:Ze("clockRateBound",n.clockRateBound??.005,0,.25),instanceTimeoutMs:r===void 0?void 0:Ze("instanceTimeoutMs",r,1,t),spareAfterMs:Ze("spareAfterMs",n.spareAfterMs??Math.min(20,t),0,t),restart:yr("restart",n.restart??"record",Yp),quarantineNewServers:pr("quarantineNewServers",n.quarantineNewServers??!1),waitForDisk:pr("waitForDisk",n.waitForDisk??!1),maxTtlMs:t,protectedTtlMs:n.maxTtlMs??Hi,processLabel:e,tombstoneMs:N("tombstoneMs",n.tombstoneMs??1e4,0,z),counterIdleMs:N("counterIdleMs",n.counterIdleMs??3e5,1e3,z),prefix:Wn("prefix",n.prefix??"lock:"),telemetry:n.telemetry,world:n.world??new ee}}function Pe(n,e){let t={...n.callDefaults},r=Object.getPrototypeOf(e)===Object.prototype;if(fc(t,e,r?Object.keys(e):Pt,n),t.fair&&(t.shared||t.permits>0))throw new RangeError("fair cannot be combined with shared or permits");if(t.permits>0&&t.shared)throw new RangeError("permits cannot be combined with shared");return t.maxHoldMs<t.ttlMs&&(t.ttlMs=t.maxHoldMs),ji(n,t.ttlMs,t.minValidityMs),e.waitMs!==void 0&&(t.waitsOutGrace=!1),t.waitMs===0&&(t.awaitsSlowReplies=!0,n.world.isManual===!0&&(t.retry=jp)),t}function fc(n,e,t,r){for(let o of t){let s=so.get(o),i=e[o];s===void 0||i===void 0||i===null&&s.scope==="redlock"||(n[o]=s.parse(i,o,r))}}function Qi(n,e){if(Number.isInteger(e)&&e>=Re&&e<=n.maxTtlMs)return e;if(e>n.maxTtlMs&&n.maxTtlMs<z)throw new RangeError(`ttlMs must be at most maxTtlMs, ${n.maxTtlMs}, got ${Et(e)}: use a shorter TTL and let using() renew it, or remove maxTtlMs`);return N("ttlMs",e,Re,n.maxTtlMs)}function ji(n,e,t=n.minValidityMs){if(t===0)return t;let r=Ze("minValidityMs",t,0,n.maxTtlMs),o=e-tn(e,n.clockRateBound);if(r<o)return r;throw new RangeError(`minValidityMs must be less than ${o}, the validity of a lock with a ttlMs of ${e}, got ${r}`)}function Yi(n){if(typeof n?.throwIfAborted=="function")return n;let e=typeof n?.abort=="function";throw new TypeError(`signal must be an AbortSignal${e?": pass controller.signal":""}`)}function io(n){if(typeof n=="string"&&n!==""&&n.length<=Gi)return[n];let e=typeof n=="string"?[n]:n;if(!Array.isArray(e))throw new TypeError("resources must be a string or an array of strings");if(e.length===0)throw new RangeError("a lock needs at least one resource");if(e.length>cc)throw new RangeError(`a lock can have at most ${cc} resources, got ${e.length}`);for(let t of e){if(typeof t!="string")throw new TypeError(`a resource name must be a string, got ${typeof t}`);if(t===""||t.length>Gi)throw new RangeError(`a resource name must have 1 to ${Gi} characters, got ${t.length}`)}return e.length===1?[...e]:[...new Set(e)].sort()}function V(n,e=uc){let t=Math.max(Gp,O(n,n.maxTtlMs));return Math.max(t,Math.min(e,uc))}function O(n,e){let t=n.waitForDisk?Math.min($p,e*Qp):Math.min(Hp,e*Kp);return Math.min(n.instanceTimeoutMs??t,e)}function ao(n){if(typeof n!="string")throw new TypeError(Ct("label","a string",n));if(n.length>Ki)throw new RangeError(`label must have at most ${Ki} characters, got ${n.length}`);return n.replace(/[^\w.:/-]+/g,e=>Buffer.from(e).toString("hex").replace(/../g,"%$&"))}function Zp(n){return n===Number.POSITIVE_INFINITY?n:N("maxHoldMs",n,Re,z)}function Jp(n){return n===Number.POSITIVE_INFINITY?n:Ze("waitMs",n,0,z)}function ey(n){if(typeof n=="function")return n;for(let e of["baseMs","capMs"])n[e]!==void 0&&Ze(`retry.${e}`,n[e],0,z);return n}function Wn(n,e){if(typeof e!="string"||/[{}]/.test(e))throw new TypeError(`${n} must be a string without braces, which Redis would treat as a hash tag`);return e}import{AsyncResource as ty}from"node:async_hooks";var hc=Symbol.for("tidelock.exploring");var ny={runInAsyncScope:n=>n()},ry=!et(),lo=()=>globalThis[hc]===!0,nn=n=>n.isSimulated===!0||lo();function rn(){return ry&&!lo()?new ty("tidelock"):ny}var pc=`-- The script that redisFence sends: the check of guard.lua around your own script, with a reply that identifies its call.
-- KEYS[1..n]     the mark of each resource that the lock covers; then the keys of your script
-- ARGV[1]        n
-- ARGV[2]        the token; then the arguments of your script; and last, a tag that identifies the call
-- Returns        the tag, and an array with the result of your script; or its error; or the error STALETOKEN n highest tag
-- By hand        redis-cli --eval wrapper.lua fence:{orders} , 1 42 my-tag
-- Atomic because a later holder may not enter, read and write between the check and the write.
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
local reply = (function()
  -- Your script goes here.
end)()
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
`;function yc(n){let[e="",t]=pc.split("-- Your script goes here.").map(sy),r=n.includes("...")?e.replace("function()","function(...)"):e;return to(n,`${r} do end`,t)}function sy(n){return n.split(`
`).map(e=>e.trim()).filter(e=>e!==""&&!e.startsWith("--")).join(" ")}var gc=Symbol.for("tidelock.apply-script");function kc(n,e){if(typeof n=="string")return n;if(typeof n=="bigint"||typeof n=="number"&&!Number.isNaN(n))return String(n);if(iy(n))return Buffer.from(n.buffer,n.byteOffset,n.byteLength);let t=typeof n=="boolean"?"; pass 1 or 0, because every string is truthy in Lua":"";throw new TypeError(`${e()} must be a string, a number or a Buffer, but is ${ay(n)}${t}`)}function iy(n){return ArrayBuffer.isView(n)&&n[Symbol.toStringTag]==="Uint8Array"}function ay(n){return Array.isArray(n)?"an array":typeof n=="object"&&n!==null?"an object":String(n)}function bc(n,e,t){if(typeof n!="function"||typeof n.source!="string")throw new TypeError(typeof n=="function"&&"library"in n?"a fence can't guard a function of a library, because FCALL runs only the stored code: use a script instead":"a fence needs Lua source or a typed script, as in fence.eval(lock, buy, key, count). For Buffer replies, pass the script itself to fence.evalBuffer");let r=Reflect.get(n,gc);if(r!==void 0)return r(e,t);let o=(s,i,...a)=>t({keys:a.slice(0,i),args:a.slice(i)});return n({evalsha:o,eval:o},...e)}function wc([n,e=[],t]){if(!Array.isArray(n)||!Array.isArray(e))throw new TypeError("keys and arguments must be arrays: fence.eval(lock, script, ['key'], ['argument'])");let r=(o,s)=>Array.from(o,(i,a)=>dy(i)?String(i):kc(i,()=>`fence.eval: ${s} ${a+1}`));return{keys:r(n,"key"),args:r(e,"argument"),signal:t}}function dy(n){return typeof n!="object"?typeof n=="boolean"||typeof n=="number":n===null||Array.isArray(n)||ArrayBuffer.isView(n)?!1:typeof n.toString=="function"&&String(n)!==Object.prototype.toString.call(n)}var cy=Me({prefix:!0,idleMs:!0}),uy=/STALETOKEN (\d+) (\d+)\S* ?([\w:-]*)/,my=/Error (?:while )?compiling/,fy=8,hy=256,Rc={source:"",keys:[],args:[],wantsBuffers:!1},uo=class{#e;#t;#n;#r;#o=new ee;#s=co("enter",Zl);#i=co("touch",Jl);#a=new Map;constructor(e,t={}){this.#e=Yt(e)?void 0:Zr(e,"guarded"),this.#t=typeof e=="function"||this.#e===e||Ln(e)?void 0:e,_e(t,cy,{ownerName:"redisFence",aliases:{keyPrefix:"prefix",ttlMs:"idleMs"}});let{prefix:r="fence:",idleMs:o=0}=t;this.#n=Wn("prefix",r),this.#r=N("idleMs",o,0,Number.MAX_SAFE_INTEGER)}async enter(e,t){Be(e),t?.throwIfAborted();let r=this.#m(),o=[String(e.token),String(this.#r),r],s=this.#h(e);this.#p(s);let i=await this.#l(new xe(this.#s,s,o),t);if(!Array.isArray(i)||E(i.at(-1))!==r)throw new Q;let[a,d,l]=i;if(E(a)!=="entered")throw new ge(Sc(e,q(d),q(l)))}async eval(e,t,...r){return this.#d(e,t,r,!1)}async evalBuffer(e,t,...r){return this.#d(e,t,r,!0)}#d(e,t,r,o){if(Be(e),o&&this.#t===void 0)throw new TypeError(xt);return typeof t=="string"||Buffer.isBuffer(t)?this.#c(e,{...wc(r),source:String(t),wantsBuffers:o}):bc(t,r,async s=>{let i=await this.#c(e,{...s,source:t.source,wantsBuffers:o});return this.#t===void 0?i:oc(this.#t,i,o)})}async#l(e,t){if(this.#t!==void 0)return e.run(no(this.#t));let[r,o]=[e.keys.map(vc),e.args.map(vc)];return this.#e?.evaluate(e.script,r,o,t??new AbortController().signal)}async#c(e,t){let r=this.#u(e,t);this.#p(r.keys),t.signal?.throwIfAborted(),this.#t!==void 0&&no(this.#t).hidesResends&&(await this.#f(e,this.#u(e,Rc),Rc),r.mayHaveRun=!0);let[o]=await Promise.all([this.#f(e,r,t),this.#g(e)]);return o}#u(e,t){let{keys:r,args:o}=tc(t,this.#h(e),e.token,this.#m()),s=new xe(this.#k(t.source),r,o,t.wantsBuffers);return s.createRetryArgs=()=>[...o.slice(0,-1),this.#m()],s}#m(){return ec+(lo()?"0":this.#o.randomName(fy))}async#f(e,t,r){let o=a=>E(a)===t.args.at(-1);try{let a=await this.#l(t,r.signal);if(Array.isArray(a)&&o(a[0]))return a[1]?.[0]??null}catch(a){let d=k(a)?a.message:"";my.test(d)&&await this.#y(r,t.keys);let[,l,c,u]=uy.exec(d)??[];if(l===void 0)throw a;let m=Sc(e,Number(l),Number(c));if(o(u))throw t.mayHaveRun?new Kt(m):new ge(m)}let{resources:s,token:i}=e;throw new Kt({resource:s.join(", "),token:i,highest:void 0,isMismatched:!0})}async#y({source:e,signal:t},r){await this.#l(new xe(co("guard",to(e,"do return end")),r,[]),t)}async#g(e){if(this.#r===0)return;let t=[String(e.token),String(this.#r)];await this.#l(new xe(this.#i,this.#h(e),t)).catch(()=>{})}#p(e){if(this.#e?.isCluster!==!0)return;let t=e.map(o=>sc(this.#t??{},o)),r=t.findIndex(o=>o!==t[0]);if(r>=0)throw new RangeError(`${e[r]} and ${e[0]} are in different hash slots: give them the same {hash tag}`)}#h({resources:e}){return e.map(t=>this.#n+(/\{[^}]+\}/.test(t)?`:${t}`:`{${t}}`))}#k(e){let t=this.#a.get(e);return t===void 0&&(this.#a.size>=hy&&this.#a.clear(),t=co("guard",yc(e)),this.#a.set(e,t)),t}};function vc(n){if(typeof n=="string")return n;let e=n.toString();return n.equals(Buffer.from(e))?e:n}function Sc({resources:n,token:e},t,r){return{resource:n[t-1]??n.join(", "),token:e,highest:r>0?r:void 0}}function co(n,e){return{name:n,source:e,sha1:ly("sha1").update(e).digest("hex")}}import{AsyncLocalStorage as py}from"node:async_hooks";var Xi=class{#e=new py;#t=0;async run(e,t){let r=this.#e.getStore();for(;r?.isOpen===!1;)r=r.outer;let o={heldLock:e,outer:r,isOpen:!0};this.#t++;try{return await this.#e.run(o,t)}finally{o.isOpen=!1,--this.#t===0&&!et()&&this.#e.disable()}}enclosingLocks(){let e=[];for(let t=this.#e.getStore();t!==void 0;t=t.outer)t.isOpen&&e.push(t.heldLock);return e}},$e=new Xi;function ne(n,e,t=n){let o=e.includes("{")||e.includes("}")?yy(e):`{${e}}`,s=`${n}${o}`;return{resource:e,lock:s,tokenCounter:`${n}token:${o}`,queue:`${t}wait:${o}`,tombstonePrefix:`${n}gone:${o}:`,channel:s}}function Qe(n,e,t){return ne(`${n}permit:${t}:`,e,`${n}permit:0:`)}function Ec(n,e,t){return Array.from({length:t},(r,o)=>Qe(n,e,o))}function Cc({tombstonePrefix:n}){return`${n}older`}function zi(n,e){return e===void 0?`${n}record`:`${n}record:{${e}}`}function mo(n,e){return`${n}:${e?"tokens":"memory"}`}var on=class{#e;#t;#n=new Int32Array(16384);#r=0;constructor(e,t=""){this.#e=e,this.#t=t}slotOf(e){return Ae(this.#t+e)}recordKeyInSlotOf(e){return this.#o(this.slotOf(e))}*allRecordKeys(e=this.#n.keys()){for(let t of e)yield this.#o(t)}#o(e){return zi(this.#e,this.tagOf(e))}tagOf(e){for(;this.#n[e]===0;)this.#n[Ae(String(this.#r++))]||=this.#r;return String((this.#n[e]??0)-1)}};function yy(n){return xi(n)!==void 0?`:${n}`:n.startsWith("}")?`;{-}${n}`:`{${n}}`}function fo(n){if(n<1e8||!Number.isSafeInteger(n))return String(n);let e=Math.floor(n/1e8),t=String(n-e*1e8|0);return String(e|0)+(t.length<8?t.padStart(8,"0"):t)}var Zi="broken ",gy=/^\d+$/;function Ji(n,e){let t=typeof n=="number"||typeof n=="bigint"?String(n):E(n);if(t===String(e.length))return e;let r=t?.split(`
`);return r?.length===e.length?r.map(ky):void 0}function le(n,e){return Array.isArray(n)&&n[0]===e}function ky(n){return gy.test(n)?Number(n):n.startsWith(Zi)?[Zi.trimEnd(),n.slice(Zi.length)]:n.split(" ")}function ho(n,e,t){return{script:"acquire",keys:It(n),args:[String(n.resources.length),n.value,String(e),fo(t+1)],expectedAnswer:t+1,cachedUnbatchedCall:void 0,claim:n,ttlMs:e,isAcquisition:!0}}function _c(n,e,t){return{...Mc(n,e,t,0),claim:n,ttlMs:e,isAcquisition:!0}}function Mc(n,e,t,r){return{script:"share",keys:It(n),args:[...sn(n),String(e),String(t),String(r)]}}function xc(n,e,t){return{script:"want",keys:n.map(({lock:r})=>r),args:[String(n.length),String(e),t]}}function ea(n,e,t,r){return{script:"queue",keys:n.flatMap(({queueKey:o,livenessKey:s})=>[o,s]),args:[String(n.length),e,String(t),String(r)]}}function Tc(n,e,t){return n.mode==="shared"?Mc(n,e,t,t):{script:"join",keys:It(n),args:[...sn(n),String(e),String(t)]}}function Oc(n,e){return{script:"raise",keys:n.resources.flatMap(({lock:t,tokenCounter:r})=>[t,r]),args:[...sn(n),String(e)]}}function Ac(n,{ttlMs:e,token:t,action:r,insistsOn:o="-"}){let{mode:s="exclusive"}=n;return{script:"extend",keys:It(n,Cc),args:[...sn(n),String(e),String(t),s,r,o]}}function Ie(n,e){let t=n.resources.map(({lock:o})=>o),r=[n.value,String(e)];return{script:"touch",keys:t,args:r,expectedAnswer:t.length,claim:n,ttlMs:e,isAcquisition:!1}}function ta(n,e,t,r){return{...Lc(n,e,t,r),claim:n,ttlMs:e,isAcquisition:!0}}function po(n,e){return Lc(n,0,0,e)}function Lc(n,e,t,{ticket:r,client:o,previousValue:s}){let i=[String(e),String(t+1),String(r),o,s];return{script:"wait",keys:[...It(n),...n.resources.map(qc)],args:[...sn(n),...i]}}function yo(n,e="-"){return{script:"scan",keys:[n[0].queue,...n.map(({lock:t})=>t)],args:[e]}}function go(n,e,t,r){return ta(n,e,t,Pc(r))}function ko(n,e){return po(n,Pc({ticket:e,reservation:n.value}))}function Pc({ticket:n,reservation:e}){return{ticket:n,client:`*${e}`,previousValue:e}}function na(n,{ttlMs:e,tombstoneMs:t},r){return{script:"adopt",keys:[...It(n),...n.resources.map(({tombstonePrefix:o})=>o+Je(r.value))],args:[...sn(n),String(e),r.value,String(r.token),String(t)],claim:n,ttlMs:e,isAcquisition:!0}}function Ic({lock:n,tokenCounter:e}){return{script:"peek",keys:[n,e],args:[]}}function ra(n,e,t="read"){return{script:"schedule",keys:[n],args:[String(e),t]}}var by={nobody:"0",waiters:"1",sweep:"2"};function L(n,e,t,r=0){return{script:"release",keys:It(n,qc),args:[String(n.resources.length),n.value,by[e],String(r)],expectedAnswer:n.resources.length,cachedUnbatchedCall:void 0,retryForMs:t,fallback:o=>t>0&&An(o)?Ie(n,0):void 0}}function Nc(n,e){let{lock:t,queue:r}=n.resources[0];return{script:"unlock",keys:[t,r],args:[n.value],expectedAnswer:1,cachedUnbatchedCall:void 0,retryForMs:e,fallback:o=>le(o,"again")?L(n,"waiters",e):An(o)?Ie(n,0):void 0}}function It({resources:n,value:e},t){let r=Je(e),o=[];for(let s=0;s<n.length;s++){let i=n[s];o.push(i.lock,i.tokenCounter,i.tombstonePrefix+r),t!==void 0&&o.push(t(i))}return o}function qc({queue:n}){return n}function sn({resources:n,value:e}){return[String(n.length),e]}var bo=class{#e=!1;#t;set=()=>{this.#e=!0,this.#t?.()};clear(){this.#e=!1}onWake(e){return this.#e?Ue(e):this.#t=e,()=>{this.#t=void 0}}};function M(n,e,t,r){return t?.isCancelled===!0||e<=0?Promise.resolve():new Promise(o=>{let s=!1,i=()=>{s||(s=!0,a?.cancel(),d?.(),l?.(),o())},a=Number.isFinite(e)?n.setTimer(i,e,{keepsAlive:!0}):void 0,d=t?.onCancel(i),l=r?.onWake(i)})}function Vc(n){return{setTimer:(e,t)=>n.setTimer(e,t)}}function ve(n){return{onWake:e=>(n.then(e,e),()=>{})}}var oa=256,wy=2**48,Ry=10,wo=class{#e;constructor(e){this.#e=wy+oa*(Number.parseInt(e.slice(0,Ry),16)||0)}next(){return this.#e+=oa}};function sa(n,e){if(typeof n=="number")return n>=e&&n<e+oa?n-e:void 0;let t=E(n)??"",r=t.indexOf(" ");return r<0?sa(q(n),e):Number(t.slice(0,r))===e?t.slice(r+1):void 0}var vy=["restarted","promoted","moved","emptied","unsure"],Fc=Number.MAX_SAFE_INTEGER,Sy=80,Ey={kind:"granted",token:0};function Ro(n){if(Array.isArray(n)&&E(n[0])==="extended")return Ey;let e=fe(n);return e.kind==="granted"?Nt(n):e}function fe(n){if(Number.isSafeInteger(n)&&n>=0)return{kind:"granted",token:n};if(!Array.isArray(n))return k(n)?{kind:"down",cause:n}:Nt(n);let e=n[0],t=q(n[1]);switch(typeof e=="string"?e:E(e)){case"granted":return Number.isSafeInteger(t)&&t>=0?{kind:"granted",token:t}:Nt(n);case"held":return Cy(n,t);case"released":return{kind:"released"};case"lost":case"contested":return{kind:"lost"};case"amnesiac":return{kind:"amnesiac"};case"quarantined":return _y(n,t);case"unrecovered":return t>=0?{kind:"unrecovered",untilMs:t}:Nt(n);case"broken":return{kind:"down",cause:new Error(E(n[1])??"the script could not read its keys")};default:return Nt(n)}}function lt(n){let[e="",t,r,o]=n.split(" "),s={value:e,token:Number(t),waitedMs:Number(r),slot:o?Number(o):void 0};return Number.isSafeInteger(s.token)&&s.waitedMs>=0?s:void 0}function Bc(n){let[e,t=""]=Array.isArray(n)?n:[];return e==="extended"||e==="lost"||e==="contested"?t:""}function Dc(n){return le(n,"held")?n.find(e=>e.startsWith("="))?.slice(1):void 0}function Gn({kind:n}){return n==="down"||n==="amnesiac"||n==="quarantined"||n==="unrecovered"}function Cy(n,e){let t=q(n[2]);if(!Number.isFinite(e)||!(t>=0))return Nt(n);let r=E(n[3]);return r==="readers"||r==="waiting-writer"?{kind:"held",pttlMs:e,token:t,by:r}:r==="unqueued"?{kind:"held",pttlMs:e,token:t,ignoresQueue:!0}:{kind:"held",pttlMs:e,token:t}}function _y(n,e){if(!(e>=0))return Nt(n);let t=E(n[2])??"";if(t==="replaced")return{kind:"quarantined",leftMs:e,isTakingOver:!0};let r=t==="failback"?"promoted":t;return vy.includes(r)?{kind:"quarantined",leftMs:e,why:r}:{kind:"quarantined",leftMs:e}}function Nt(n){return{kind:"down",cause:an(n)}}function an(n){let e;try{e=JSON.stringify(n)??String(n)}catch{e=typeof n}return new Error(`unexpected answer: ${e.slice(0,Sy)}. The client must run tidelock's Lua scripts. If it is a fake or a mock, replace it with a client from tidelock/ioredis, which needs no server`)}function vo(n,{script:e,keys:t,args:r,tag:o,signal:s,onDiskWithinMs:i},a){let d=c=>a(sa(c,o)??My(n,c)),l;try{l=i===void 0?n.evaluate(e,t,r,s):n.evaluateOnDisk?.(e,t,r,{timeoutMs:i,signal:s})}catch(c){return a(Ne(c)),!1}return typeof l=="object"&&l!==null&&"then"in l&&typeof l.then=="function"?(l.then(d,c=>a(Ne(c))),!0):(d(l),!1)}function My(n,e){if(k(e))return e;if(e===void 0)return an(e);let t=new Q;if(n.subscribe!==void 0)return t;let r=typeof e=="number"?e:"\u2026";return new Error(`${an(r).message}. Otherwise, ${t.message}`)}function Ne(n){return k(n)?n:new Error(String(n))}var So=class{hasLostANode=!1;#e;#t=new Map;#n=0;constructor(e){this.#e=e}onReconnect(){this.hasLostANode||=this.#t.size>0}recordCheck(e,t,r){this.hasLostANode||(this.#n=Math.max(this.#n,r));let o=this.#t.get(e)??(t?this.#e.monotonicMs():void 0);this.#t.delete(e),this.#t.set(e,o);let[s=""]=this.#t.keys();this.#t.size>256&&this.#t.delete(s)}toScriptArgument(){let e=this.#e.monotonicMs(),t=[...this.#t].map(([r,o])=>`${r}=${o===void 0?-1:Math.floor(e-o)}`);return t.length===0?"":`${t.join(" ")} *=${this.#n}`}};var Wc=15e3;function Gc(n,{protectedTtlMs:e,overlapMs:t,isAlone:r}){let{restart:o,quarantineNewServers:s,clockRateBound:i}=n,a=l=>Math.ceil(l+tn(l,i));return{mode:o==="nothing"&&s?"disk":o,graceMs:a(e),overlapMs:a(t),isOnlyInstance:r,quarantinesNewServers:s}}function Co({mode:n}){return n==="disk"||n==="nothing"}function Hc({mode:n,graceMs:e,quarantinesNewServers:t,isOnlyInstance:r}){return n==="nothing"?"0":[e,n==="disk"&&"disk",t&&"new",!r&&"quorum"].filter(s=>s!==!1).join(":")}var Eo=["",""],Uc=3,xy=500,Ty=4096,Oy=64,Ay=3e4,_o=class{detection;#e;#t;#n=new Map;#r=new Map;#o=new Set;#s;#i=!1;#a=0;#d;#l;#c=0;#u=Number.NEGATIVE_INFINITY;#m=!1;#f=Number.NEGATIVE_INFINITY;#y=new Set;#g;constructor(e,t){this.#e=e,this.#t=t,this.#s=new So(t.world),this.detection=t.restartPolicy.mode==="run-id"?"id":"witness"}get isUsed(){return this.#l!==void 0}beforeCall(e,t){this.#d=t&&this.#d!==!1,this.#i&&++this.#a%Ty===0&&this.check(e,!0),!this.#o.has(e)&&(this.#o.add(e),this.#l??=this.#t.world.monotonicMs(),this.check(e))}isTrustedReply(e,t){if(t==="unchecked")return!1;let r=this.#n.get(e);return r?.isComplete===!0&&r.reconnectCount===this.#c}onReconnect(e=[...this.#o].slice(-this.#t.maxProbedRecords)){this.#c++,this.#s.onReconnect(),this.#u=this.#t.world.monotonicMs();for(let t of e)this.check(t)}check(e,t=!1){let r=this.#t.world.monotonicMs(),o=this.#r.get(e);if(o?.reconnectCount===this.#c&&r-o.startedAtMs<xy)return o.done;let s=this.#p(e,t).catch(Ne).finally(()=>{this.#r.get(e)?.done===s&&this.#r.delete(e)});return this.#r.set(e,{done:s,startedAtMs:r,reconnectCount:this.#c}),s}async#p(e,t){let r=this.#c,o=a=>this.#h(e,a,r),s=this.#e.info!==void 0||this.#e.syncedRun!==void 0,i=await this.#w(e,t?await this.#b():s?void 0:Eo,o);for(let a=1;!k(i)&&i.needsServerInfo&&a<=Uc;a++)i=await this.#w(e,a<Uc?await this.#b():Eo,o);return k(i)?i:(this.#m=!0,i.hasStartedGrace&&this.#R(i.nodeTerm),this.#t.onChecked(e,i),this.#M(i.availableDetections))}#h(e,t,r){let{id:o,since:s,needsServerInfo:i,nodeTerm:a,graceLeftMs:d,clusterEpoch:l}=t;i&&this.#n.has(e)||(this.#n.set(e,{id:o,since:s,reconnectCount:r,isComplete:!i}),!i&&o!==""&&this.#e.lastSeenRestartRecords?.set(e,{id:o,since:s}),a!==""&&this.#t.allRecordKeys()!==void 0&&this.#s.recordCheck(a,d>0,l))}#k(){let{world:e,restartPolicy:t}=this.#t;return e.monotonicMs()-this.#u<t.graceMs}#M(e){let{restartPolicy:t}=this.#t;if(t.mode==="run-id")return e==="both"||e==="id"?void 0:new Error("restart: 'run-id' needs INFO, but this user may not call INFO in scripts");let r=Co(t)?"token-id":"id";this.detection=e==="none"?"record":e==="id"?r:"witness"}async#b(){let[e,t]=await Promise.all([this.#e.info?.().catch(r=>{if(r instanceof Q)throw r}),this.#e.syncedRun?.().catch(()=>{})]);return this.#i=t!==void 0,[e??"",t??""]}#w(e,t,r){let{script:o,layoutArgs:s,restartPolicy:i,signal:a,world:d}=this.#t,l=this.#n.get(e),c=l?.isComplete===!0?l:this.#e.lastSeenRestartRecords?.get(e)??l,u=[i.isOnlyInstance&&"is_alone",i.mode==="nothing"&&"skips_grace",i.mode==="disk"&&"trusts_disk",i.quarantinesNewServers&&"distrusts_new",!this.#m&&"is_first",r===void 0&&"is_sweep",this.#k()&&"has_reconnected",this.#s.hasLostANode&&"has_lost_a_node",t!==void 0&&"has_facts"],m=this.#e.lastDisconnectAtMs?.(d),f=this.#t.tags.next(),p=[...s,String(i.graceMs),String(i.overlapMs),u.filter(Boolean).join(" "),c?.id||(l!==void 0&&l.reconnectCount<this.#c?"?":""),...t??Eo,c?.since??"",this.#s.toScriptArgument(),String(Math.ceil(d.monotonicMs()-(this.#l??d.monotonicMs()))),m===void 0?"":String(Math.ceil(d.monotonicMs()-m)),this.#d===!0?"":this.#t.setup,String(f)],g={script:o,keys:[e,mo(e,Co(i))],args:p,tag:f,signal:a};return new Promise(R=>vo(this.#e,g,$=>{let ye=Ly($);k(ye)||r?.(ye),R(ye)}))}async#R(e){let t=this.#t.world.monotonicMs(),r=this.#t.allRecordKeys()?.[Symbol.iterator]();if(t-this.#f>=Ay&&this.#y.clear(),r===void 0||this.#y.has(e))return;this.#y.add(e),this.#f=t,this.#g=r;let o=async()=>{for(let s=!0;;s=!1){let i=r.next();if(i.done===!0||(s||await new Promise(l=>this.#t.world.defer(l)),this.#t.signal.aborted||this.#g!==r))return;let a=i.value,d=this.#n.has(a);if(k(await(d?this.check(a):this.#w(a,Eo))))return}};await Promise.all(Array.from({length:Oy},o))}};function Ly(n){if(k(n))return n;let e=(E(n)??"").split(" ").map(f=>f==="-"?"":f),[t,r="",o="",s="",i,a=0,d="",l="",c=0,u,m=""]=e;return t!=="checked"&&t!=="needs-facts"?an(n):{needsServerInfo:t==="needs-facts",availableDetections:r,id:o,since:s,hasStartedGrace:i==="1",graceLeftMs:Number(a),nodeTerm:d,clusterEpoch:Number(c),evictionPolicy:l,otherSetup:m}}function ia({database:n,naming:e}){return[String(n??""),e]}function aa(n,e){let{restartPolicy:t,diskTimeoutMs:r}=n,o=ia(n.layout),s=t.mode==="record"||t.mode==="run-id",i={firstKey:"record",args:[...o,[s&&"run-id",!t.isOnlyInstance&&"quorum"].filter(Boolean).join(" ")],isUnbatched:!0},a=c=>mo(c,Co(t)),d=c=>{let u=[...o,c,Hc(t),String(n.counterIdleMs)],m={firstKey:"record",witnessOf:a,args:u},f={...m,onDiskWithinMs:r},p={...f,needsCheck:!0};return{acquire:p,share:p,wait:p,adopt:p,extend:p,join:p,raise:f,touch:{firstKey:"any",args:o,isUnbatched:!0},release:{...m,args:[...u,String(n.tombstoneMs),e]},unlock:{firstKey:"record",args:[...o,e]},inspect:i,admit:i,peek:{...m,needsCheck:!0},want:{firstKey:"record",args:[...o,e]},scan:{firstKey:"record",args:o,isUnbatched:!0},queue:{firstKey:"record",args:[...o,e]},schedule:{args:[],onDiskWithinMs:r,isUnbatched:!0}}},l={};return c=>l[c]??=d(c)}function da(n,e,t,r){let{firstKey:o,witnessOf:s}=e,i=s?[t,s(t)]:o?[t]:Py,a=Kc(e.args,n.args,1);return a[a.length-1]=fo(r),{callPrefix:e,tag:r,keys:Kc(i,n.keys,0),args:a}}var Py=[];function Kc(n,e,t){let r=new Array(n.length+e.length+t);for(let o=0;o<n.length;o++)r[o]=n[o];for(let o=0;o<e.length;o++)r[n.length+o]=e[o];return r}import{createHash as Dg}from"node:crypto";var $c=`













`;var P=`







`;var b=`





`;var w=`

local tag = table.remove(ARGV)

local function tagged(text)
return tag .. ' ' .. text
end`;var v=`local is_plain = ARGV[2] == 'plain'
if ARGV[1] ~= '' then
redis.pcall('SELECT', ARGV[1])
end`;var W=`local record, sign, idle_ms = KEYS[1], ARGV[3], ARGV[5]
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
`;var A=`local sections = {}


local function info(section)
sections[section] = sections[section] or redis.pcall('INFO', section)
return type(sections[section]) == 'string' and sections[section] or ''
end

local function info_field(text, name)
return string.match(text, '\\n' .. name .. ':([^%s]+)')
end



local function server_id()
return info_field(info('server'), 'run_id') or info_field(info('replication'), 'master_replid')
end`;var G=`local encoding = redis.pcall('OBJECT', 'ENCODING', KEYS[2])
is_checked = is_checked
and server_id() == redis.call('HGET', record, sign)
and (type(encoding) ~= 'string' or encoding == 'raw')
end`;var Qc=`if not is_checked then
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
return proposed == requests and tag + requests or tagged(table.concat(answers, '\\n'))
end

`;var h="";var S=`
local function now_ms()
local time = redis.call('TIME')
return time[1] * 1000 + math.floor(time[2] / 1000)
end`;var he=`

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
end`;var I=`
`;var j=`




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

`;var B=`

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
end`;var ct=`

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
end`;var jc=`
local refused, key = refusal(), 3
for i = 1, requests do
local arg = 4 * i + 2
local last = key + 3 * ARGV[arg] - 1
answers[i] = answers[i] or refused or grant(key, last, ARGV[arg + 1], ARGV[arg + 2], tonumber(ARGV[arg + 3]))
key = last + 1
end
save_high()
return tagged(table.concat(answers, '\\n'))
`;var Yc=[$c,P,b,w,v,W,A,G,Qc,h,S,he,h,I,j,h,T,B,ct,jc].join(`
`);var dn=`









`;var Xc=`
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
return tagged(write('high', string.format('%.0f', first), 'run', run_now, 'begun', given))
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
`;var zc=[dn,b,w,v,h,S,h,A,Xc].join(`
`);var qe=`if not is_checked then
return tagged('unchecked')
end
`;var Zc=`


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
`;var Jc=[P,P,b,w,v,W,A,G,qe,h,S,he,h,I,j,h,T,B,ct,Zc].join(`
`);var eu=`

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
end`;var tu=`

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
end`;var nu=`
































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
end`;var ru=`


local function token_at(ms)
return ms + 99 * math.max(0, ms - 1700000000000)
end`;var ou=`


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
end`;var su=`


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
end`;var iu=`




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
end`;var au=`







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
end`;var du=`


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
end`;var lu=`
local client = read_client()
local server = read_server(client)
local record = read_record(client)

if client.skips_grace then
protect_tokens(server, record, client)
date_for_older_versions(server, record, client)
save(record)
server.has_witness = server.needs_witness and write_witness(KEYS[2]) or server.has_witness
return tagged('checked ' .. signs_of(server) .. ' - - 0 0 - - - - -')
end

if needs_facts(server, record, client) then
return tagged('needs-facts - ' .. (server.own_id or '-') .. ' ' .. (record.since_ms and record.since or '-'))
end

forget_unproven_date(server, record, client)
read_cluster(server)
server.change = change_of(server, record, client)
local grace = plan_grace(server, record, client)
if client.is_sweep and not grace.is_lengthened and not server.change then
return tagged('checked - - - 0 0 - - - - -')
end

write_grace(server, record, client, grace)
note_predecessor(server, record, client)
local other_setup = compare_setups(server, record, client)
write_process(server, record, client)
set_expiry(server, record, client, grace)

return tagged(table.concat({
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
}, ' '))
`;var cu=[dn,b,w,v,h,eu,h,I,S,h,A,tu,h,nu,h,I,ru,ou,h,su,h,iu,h,I,au,du,lu].join(`
`);var Mo=`











`;var ut=`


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
end`;var uu=`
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
`;var mu=[Mo,P,b,w,v,W,A,G,h,j,h,I,T,S,B,ut,uu].join(`
`);var fu=`












`;var hu=`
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
`;var pu=[fu,b,w,v,h,S,h,A,hu].join(`
`);var yu=`




`;var gu=`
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
`;var ku=[yu,P,b,w,v,W,A,G,qe,h,S,he,h,I,j,h,T,B,ct,gu].join(`
`);var ln=`






`;var bu=`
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
`;var wu=[ln,P,b,w,v,W,A,G,qe,h,S,he,bu].join(`
`);var Ru=`








`;var vu=`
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
`;var Su=[Ru,b,w,v,h,S,vu].join(`
`);var Eu=`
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
`;var Cu=[b,P,b,w,v,W,A,G,h,j,h,I,T,S,B,ut,Eu].join(`
`);var _u=`










local publish = ARGV[7]
`;var mt=`
local function channel_of(lock, queue)
return is_plain and queue or lock
end`;var cn=`



local function tell(channel, message)
local count = redis.pcall(publish, channel, message)
count = type(count) == 'number' and count or 0
if publish == 'SPUBLISH' and (redis.pcall('PUBSUB', 'NUMSUB', channel)[2] or 0) > 0 then
count = count + redis.call('PUBLISH', channel, message)
end
return count
end`;var un=`local function inbox_of(lock, queue, client)
return (string.sub(client, 1, 1) == '+' and queue or channel_of(lock, queue)) .. ':to:' .. client
end`;var xo=`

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
end`;var Mu=`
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
return tagged(table.concat(answers, '\\n'))
`;var xu=[_u,P,b,w,v,W,A,G,h,h,mt,cn,h,T,S,B,h,j,h,b,h,T,un,xo,Mu].join(`
`);var Tu=`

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
`;var Ou=[ln,b,w,v,Tu].join(`
`);var Au=`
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
return tagged('stored')
elseif now >= due_ms - tolerance_ms then
return tagged(string.format('due %.0f', math.max(due_ms, now - tolerance_ms) + period_ms))
elseif due_ms > now + period_ms + 2 * tolerance_ms then

store(now + period_ms - tolerance_ms)
end
return tagged('early')
`;var Lu=[dn,w,h,S,Au].join(`
`);var Pu=`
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
return tagged(table.concat(answers, '\\n'))
`;var Iu=[P,P,b,w,v,W,A,G,qe,h,S,he,h,j,h,T,B,Pu].join(`
`);var Nu=`
local value, ttl_ms, own = ARGV[3], ARGV[4], {}
for i = 2, #KEYS do
local held = holds(KEYS[i], value)
if type(held) == 'string' then
return tagged(held)
end
own[#own + 1] = held and KEYS[i] or nil
end
if ttl_ms ~= '0' and #own < #KEYS - 1 then
return tagged('lost')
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
return tagged(ttl_ms == '0' and 'released ' .. #own or 'extended')
`;var qu=[ln,b,w,v,h,I,T,S,B,ut,Nu].join(`
`);var To=`







local publish = ARGV[3]
`;var Vu=`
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
`;var Fu=`is_free = not hand_over(locks[i], queues[i], tonumber(string.sub(holders[i], #value + 2)))
end
local heard = is_free and tell(channel_of(locks[i], queues[i]), value) or 0
if heard > 0 then
answers[i], is_usual = 'released 1 ' .. heard, false
end
end
return is_usual and tag + requests or tagged(table.concat(answers, '\\n'))
`;var Bu=[To,b,w,v,h,h,mt,cn,Vu,b,S,h,T,un,xo,Fu].join(`
`);var Du=`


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
`;var Uu=[Mo,P,b,w,v,W,A,G,qe,h,S,he,h,I,j,h,T,B,ct,h,T,mt,un,Du].join(`
`);var Wu=`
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
`;var Gu=[To,b,w,v,h,h,mt,cn,h,I,T,S,B,ut,Wu].join(`
`);var Bg="acquire admit extend inspect join queue raise release share want".split(" ");function Hu(n){return Bg.includes(n)?`${n}-v2`:n}var Ug={acquire:Yc,admit:zc,adopt:Jc,check:cu,extend:mu,inspect:pu,join:ku,peek:wu,queue:Su,raise:Cu,release:xu,scan:Ou,schedule:Lu,share:Iu,touch:qu,unlock:Bu,wait:Uu,want:Gu};function Wg(n,e){let t=Dg("sha1").update(e).digest("hex");return{name:Hu(n),source:e,sha1:t}}var Gg=Object.fromEntries(Object.entries(Ug).map(([n,e])=>[n,Wg(n,e)]));function Oo(){return Gg}var Ao=class{#e;#t=0;#n=0;constructor(e){this.#e=e}get highest(){return this.#t===0&&(this.#t=this.#e.nowMs()-864e5),this.#t}next(){let{highest:e}=this,t=Math.min(Math.max(e,this.#n),e+256);return this.#n=t+1,t}recordToken(e){e>this.#t&&(this.#t=e),e+1>=this.#n&&(this.#n=0)}};var Hn={idlePollers:16,confirmations:512,rounds:4096,requestsInCall:128,probedRecords:64};var ft=class{#e;#t=[];tickCount=0;#n=()=>{this.tickCount++;let e=this.#t;this.#t=[];for(let t=0;t<e.length;t++)e[t]?.()};constructor(e=Md){this.#e=e}get hasCallbacks(){return this.#t.length>0}add(e){if(this.#t.length===0){this.#e(this.#n),this.#t.push(e);return}let t=rn();this.#t.push(()=>t.runInAsyncScope(e))}whenDrained(){return new Promise(e=>this.add(e))}};var Lo=class{bytes=0;#e;#t;#n=0;#r=Number.NEGATIVE_INFINITY;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=3072*e.length;for(let o=0;o<e.length;o++)t+=128*(e[o]?.request.keys.length??0);let r=this.bytes>33554432&&this.#t.isStalled;if(r){let o=this.#e.monotonicMs();if(o-this.#r<5e3)return;this.#r=o}return this.bytes+=t,{bytes:t,resetCount:this.#n,isProbe:r}}remove({bytes:e,resetCount:t,isProbe:r},o){t===this.#n&&(r&&o?this.reset():this.bytes-=e)}reset(){this.#n++,this.bytes=0}};function Ku(n){let{name:e,isCluster:t,weakness:r,lastSeenRestartRecords:o,evaluateOnDisk:s,info:i,syncedRun:a,subscribe:d}=n;return{name:e,isCluster:t===!0,...r&&{weakness:r},...o&&{lastSeenRestartRecords:o},evaluate:(l,c,u,m)=>n.evaluate(l,c,u,m),...s&&{evaluateOnDisk:s.bind(n)},...i&&{info:async()=>i.call(n)},...a&&{syncedRun:async()=>a.call(n)},...d&&{subscribe:async(...l)=>{let c=await d.apply(n,l);return()=>D(c)}},connectionError:()=>{try{return n.connectionError?.()}catch(l){return Ne(l)}},isClosed:()=>D(()=>n.isClosed?.())===!0,isReconnecting:()=>D(()=>n.isReconnecting?.())===!0,maxQueueMs:()=>D(()=>n.maxQueueMs?.()),lastFailedProbeAtMs:()=>D(()=>n.lastFailedProbeAtMs?.())??Number.POSITIVE_INFINITY,probeServer:l=>D(()=>n.probeServer?.(l)),leaveReplica:l=>D(()=>n.leaveReplica?.(l)),dropSubscriptions:()=>D(()=>n.dropSubscriptions?.()),lastDisconnectAtMs:l=>n.lastDisconnectAtMs?.(l),onReconnect:l=>n.onReconnect?.(l),onClosed:l=>n.onClosed?.(l),close:async()=>n.close?.(),withdrawRequests:async(l,c)=>n.withdrawRequests?.(l,c)}}var Hg=/can't run this command or subcommand.*?(\w{40}).*?user_script:(\d+)\.?\s*$/,Kg=/access (one|at least one) of the keys/,la=" (the Redis user needs";function $u(n,e,t){if(n.message.includes(la))return;let[,r,o]=Hg.exec(n.message)??[],i=[...(e.find(a=>a.sha1===r)?.source.split(`
`)[Number(o)-1]??"").matchAll(/redis\.call\('(\w+)'/g)].map(([,a=""])=>`+${a.toLowerCase()}`);i.length>0?n.message+=`${la} the permission ${i.join(" ")})`:Kg.test(n.message)&&(n.message+=`${la} access to the lock's key and to ~${t}*)`)}var $g=3,Po=class{#e;#t;#n;#r;#o;#s=!1;#i=0;#a=!1;constructor(e,t,{isInUse:r=()=>!1,onReachable:o=()=>{}}){this.#r=o,this.#e=e,this.#t=t,this.#n=r}onRequest(){this.#e.isReconnecting?.()!==!0||this.#a||(this.#s=!0,this.#o===void 0&&this.#d())}onWait(){this.#o===void 0&&this.onRequest()}close(){this.#a=!0,this.#o?.cancel()}#d(){if(this.#o=void 0,this.#e.isReconnecting?.()!==!0){this.#r();return}!this.#s&&!this.#n()||((this.#s||++this.#i>=$g)&&(this.#s=!1,this.#i=0,this.#e.probeServer?.(this.#t)),this.#o=this.#t.setTimer(()=>this.#d(),100))}};var Io=class{#e;#t;#n=new WeakMap;#r=new Set;#o;#s=!1;constructor(e,t){this.#e=e,this.#t=t}add(e){let t=this.#e.monotonicMs(),r=this.#n.get(e)??t;if(this.#s||this.#r.size>=1024||t-r>=(e.retryForMs??0))return;this.#n.set(e,r),this.#r.add(e);let o=Math.min(50+(t-r)/2,1e3);this.#o??=this.#e.setTimer(()=>this.flush(),o)}flush(){this.#o?.cancel(),this.#o=void 0;let e=[...this.#r];this.#r.clear();for(let t of e)this.#t(t)}close(){this.#s=!0,this.#o?.cancel(),this.#r.clear()}};var mn=class{#e=new Map;merge(e){let{script:t}=e[0].request,r=this.#e.get(t)??[],o=r.find(d=>Qg(e,d.parts));if(o!==void 0)return o.whole;let s=[],i=[];for(let d=0;d<e.length;d++){let{request:l}=e[d];for(let c=0;c<l.keys.length;c++)s.push(l.keys[c]);for(let c=0;c<l.args.length;c++)i.push(l.args[c])}let a={script:t,keys:s,args:i,cachedUnbatchedCall:void 0};return this.#e.set(t,[...r.slice(-1),{parts:e,whole:a}]),a}};function Qg(n,e){if(n.length!==e.length)return!1;for(let t=0;t<n.length;t++)if(n[t]?.request!==e[t]?.request)return!1;return!0}var No={kind:"responsive"};function Qu(n,e){return n.kind==="silent"?n:{kind:"silent",sinceMs:Xu(n,e),silentSinceMs:e}}function ju(n,e,t){return{kind:"failing",sinceMs:Xu(n,t),failedAtMs:t,cause:e}}function Yu(n,e){return e||n.kind==="responsive"?No:{kind:"recovering",sinceMs:n.sinceMs}}function Xu(n,e){return n.kind==="responsive"?e:n.sinceMs}var qo=class{#e;#t=0;#n;#r;#o=0;constructor(e){this.#e=e}get lagMs(){return this.#o}isQueuedInBurst(e){return this.#n===void 0||e>this.#n?!1:this.#r===void 0||this.#r<=e}onCall({batch:e}){this.#t+=e.length,this.#t>=256&&(this.#n=this.#e.monotonicMs())}onReply({batch:e,requestedAtMs:t},r,o){this.#t=Math.max(0,this.#t-e.length),this.#r=t,this.#o=r?0:o-t}onReconnect(){this.#t=0,this.#o=0}};var zu=250,jg=1e3,Zu=1e3,Yg=3e4,Vo=class{dueAtMs=0;timerLink;#e;#t;#n;#r;#o=No;#s;#i;#a=0;constructor(e,t){this.#e=e,this.#t=t,this.#n=new qo(t.world)}get isResponsive(){return this.#o.kind==="responsive"&&!this.#l}get isReconnecting(){return this.#e.isReconnecting?.()===!0}wasUnresponsiveAt(e){let t=this.#o;return this.#l?!0:t.kind!=="responsive"&&t.sinceMs<=e&&!this.isBusyAheadOf(e)}get isPreferred(){return this.#s!==void 0||!this.isResponsive?!1:this.#r===void 0||this.#c<this.#t.spareAfterMs}get isStalled(){return this.#l||this.#d>=Zu||this.#n.lagMs>Yg}get timedOutAtMs(){return this.#o.kind==="silent"?this.#t.world.monotonicMs():this.#i}describeFailure(e){let[t,{world:r,timeoutMs:o}]=[this.#o,this.#t],s=r.monotonicMs(),i=this.#e.connectionError?.();if(i!==void 0)return{kind:"down",cause:i};if(t.kind==="failing"&&s-t.failedAtMs<=e)return{kind:"down",cause:t.cause};if(t.kind==="silent"&&this.#d>=Math.min(this.#n.lagMs,Zu))return{kind:"timed-out",afterMs:Math.round(o+this.#d)};if(this.#s===void 0)return;let[a,d]=[this.#s.vote,s-this.#s.atMs];return a.kind!=="quarantined"?d<=e?a:void 0:d<a.leftMs?{...a,leftMs:Math.ceil(a.leftMs-d)}:void 0}isBusyAheadOf(e){return this.#n.isQueuedInBurst(e)&&!this.isStalled}mayAnswer(e){let[t,{world:r,failsFast:o}]=[this.#e,this.#t];if(t.isClosed?.()===!0)return!1;if(!o||!this.#l)return!0;if(e===void 0||!this.isReconnecting||r.monotonicMs()-e>=jg)return!1;let s=t.lastFailedProbeAtMs?.();return s!==void 0&&s<e}takeRetry(){return this.#r!==void 0||this.#t.world.monotonicMs()<this.#a?!1:(this.#m(),!0)}onCall(e){let{world:t,sharedTimer:r,timeoutMs:o}=this.#t;this.#n.onCall(e),!(this.#r!==void 0||r.isClosing)&&(this.#r=e,this.dueAtMs=t.monotonicMs()+o,r.add(this))}onReply(e,t){let r=this.#t.world.monotonicMs(),o=e===this.#r;this.#n.onReply(e,t!==void 0,r),this.#o.kind==="silent"&&(this.#i=r),this.#o=t===void 0?Yu(this.#o,o):ju(this.#o,t,r),o&&this.#u()}onVote(e){this.#s=Gn(e)?{vote:e,atMs:this.#t.world.monotonicMs()}:void 0,this.#s!==void 0&&this.#m()}onReconnect(){this.#u(),this.#o=No,this.#n.onReconnect()}onDue(){let e=this.#t.world.monotonicMs();this.#r=void 0,this.#o=Qu(this.#o,e),this.#i=e,this.#a=e-this.#t.timeoutMs+zu}get#d(){return this.#o.kind==="silent"?this.#t.world.monotonicMs()-this.#o.silentSinceMs:0}get#l(){return this.#e.connectionError?.()!==void 0}get#c(){return this.#t.world.monotonicMs()-(this.dueAtMs-this.#t.timeoutMs)}#u(){this.#r=void 0,this.#t.sharedTimer.delete(this)}#m(){this.#a=this.#t.world.monotonicMs()+zu}};function Ju({protectedTtlMs:n,servers:e}){let t=e.length>1?e.map(r=>r.replace(/[\s,]/g,"_")).sort():[];return[n,...t].join(",")}function em(n,e,t){let[[r,...o],[s,...i]]=[e.split(","),t.split(",")];r!==s?Di(n,`a maxTtlMs of ${s} instead of ${r} (without the option, it counts as 10000)`,"the same maxTtlMs"):Xg(o,i)&&Di(n,`the servers ${i.join(", ")} instead of ${o.join(", ")}`,"the same servers")}function Xg(n,e){if(n.length===0||e.length===0)return!1;let t=n.filter(r=>e.includes(r)).length;return n.length!==e.length||t>0&&t<n.length}var zg=3,Zg=32,Fo=class{instance;health;#e;#t;#n=new AbortController;#r=this.#n.signal;#o;#s;#i;#a;#d;#l;#c;#u;#m=()=>this.#b(!1);#f=[];#y=0;#g=!1;#p=0;#h;#k=!1;#M=()=>{this.#r.aborted||(this.#h.reset(),this.health.onReconnect(),this.#s.onReconnect(this.#d===void 0?[this.#o]:void 0),this.#i.flush(),this.#e.onReconnect?.(this.#t))};constructor(e,t){let r=Ku(e);this.instance=r,this.#e=t,this.#t=t.instanceIndex??0;let{scripts:o,restartPolicy:s,world:i,layout:a,limits:d=Hn}=t;this.health=new Vo(r,t),this.#h=new Lo(i,this.health),this.#s=new _o(r,{script:o.check,tags:t.tags,layoutArgs:ia(a),restartPolicy:s,setup:t.setup,world:i,signal:this.#r,maxProbedRecords:d.probedRecords,allRecordKeys:()=>this.#d?.allRecordKeys(t.slots),onChecked:(l,c)=>this.#w(l,c)}),this.#i=new Io(i,l=>this.send(l,()=>{})),this.#a=new Po(r,i,t),this.#o=zi(t.prefix),this.#l=t.endOfTick??new ft,this.#c=t.endOfTurn??new ft(l=>t.world.defer(l)),this.#u=t.merger??new mn,r.isCluster===!0&&this.#R(),r.onReconnect?.(this.#M)}send(e,t){let r=this.#h.bytes>0||this.#f.length>0||this.#g;if(this.#f.length===0&&(this.#y=this.#e.world.monotonicMs()),!r&&this.#k&&this.#d===void 0){this.#S([{request:e,listener:t}],!0);return}this.#f.length===0&&(r&&this.#k?this.#c:this.#l).add(this.#m),this.#f.push({request:e,listener:t})}flush(){this.#b(!0)}#b(e){let t=this.#f;t.length!==0&&(this.#f=[],this.#g=t.length>1,this.#g?this.#v(t,e):this.#S(t,e))}probeWhileReconnecting(){this.#a.onWait()}get isUsed(){return this.#s.isUsed}get isSharded(){return this.#d!==void 0}async subscribe(e,t,r){try{return this.instance.isClosed?.()===!0?void 0:await this.instance.subscribe?.(e,t,r,this.#e.world)}catch{return}}restartRecordKeyFor(e){return this.#d===void 0?this.#o:this.#d.recordKeyInSlotOf(e)}async close(){this.#i.close(),this.#a.close(),this.#n.abort(new Error("the locks are closed")),await Promise.all([this.instance.close?.(),this.instance.withdrawRequests?.(this.#r.reason,this.#e.world)])}#w(e,t){let{evictionPolicy:r,availableDetections:o,id:s,graceLeftMs:i,otherSetup:a}=t;a!==""&&em(this.#e.prefix,this.#e.setup,a),jl(this.instance,this.#e.restartPolicy),r!==""&&$l(this.instance.name,r),o==="none"&&this.#e.restartPolicy.mode==="record"&&Ql(this.instance.name,s!==""),i>0&&this.#e.onGracePeriod?.(e,i)}#R(){this.#d??=new on(this.#e.prefix,this.#e.keyPrefix)}#x({script:e}){return this.#e.callPrefixes(this.#s.detection)[e]}#v(e,t=!1){let{requestsInCall:r}=this.#e.limits??Hn;for(let o of Jg(e,this.#d)){let a=o.length===e.length&&this.#h.bytes===0&&this.#k&&o.length>=Zg?Math.min(Math.ceil(o.length/2),r):r,d=this.#x(o[0].request).isUnbatched===!0?1:a;for(let l=0;l<o.length;l+=d)this.#S(o.slice(l,l+d),t)}}#S(e,t=!1){this.#a.onRequest();let r=this.#h.add(e);if(r===void 0){Ue(()=>this.#I(e,new Error("stalled: too many requests are waiting for a reply")));return}let o={batch:e,backlogEntry:r,requestedAtMs:this.#y,isInsideSendCall:t,restartCheckRetries:0};this.health.onCall(o),this.#O(o)}#O(e){let{batch:t}=e,{request:r}=t[0],o=this.#x(r),s=this.#T(r,o);o.needsCheck===!0&&this.#s.beforeCall(s,r.script==="peek");let{keys:i,args:a,tag:d}=this.#C(t.length===1?r:this.#u.merge(t),o,s);this.#p=d;let l={script:this.#e.scripts[r.script],keys:i,args:a,tag:d,signal:this.#r,onDiskWithinMs:o.onDiskWithinMs},c=m=>{e.isInsideSendCall?Ue(()=>c(m)):this.#_(e,s,m)},u=vo(this.instance,l,c);o.onDiskWithinMs===void 0&&(this.#k=u),e.isInsideSendCall=!1}#T({firstKey:e,keys:t},r){if(this.#d===void 0)return e??this.#o;let o=t[0]??"";return r.firstKey==="any"?o:e??this.#d.recordKeyInSlotOf(o)}#C(e,t,r){let{tags:o}=this.#e;if(this.#d!==void 0)return da(e,t,r,o.next());let s=e.cachedUnbatchedCall;return s?.callPrefix===t&&s.tag>this.#p?s:e.cachedUnbatchedCall=da(e,t,r,o.next())}#_(e,t,r){let o=this.#x(e.batch[0].request);k(r)?(hr(r),$u(r,Object.values(this.#e.scripts),this.#e.prefix),Cr(r)&&this.instance.leaveReplica?.(this.#e.world.monotonicMs()),t===this.#o&&fd(r)?this.#P(e):this.#E(e,r)):o.needsCheck===!0&&!this.#s.isTrustedReply(t,r)?(ek(e.batch,r),e.restartCheckRetries++<zg?this.#L(e,t):this.#E(e,new Error("the server's identity changes with every request"))):this.#E(e,r)}async#L(e,t){let r=await this.#s.check(t);r===void 0?this.#O(e):this.#_(e,t,r)}#P(e){this.#R(),this.#A(e,void 0),this.#v(e.batch)}#E(e,t){this.#A(e,k(t)?t:void 0),this.#I(e.batch,t)}#A(e,t){this.#h.remove(e.backlogEntry,t===void 0),this.health.onReply(e,t)}#I(e,t){if(t===e.length){for(let o=0;o<e.length;o++){let s=e[o];s.listener(ca(s),this.#t)}return}let r=k(t)?void 0:Ji(t,e.map(ca));for(let[o,{request:s,listener:i,wasGrantDiscarded:a}]of e.entries()){let d=r?.[o]??(k(t)?t:[t]);k(d)&&this.#i.add(s);let l=s.fallback?.(d);l!==void 0?this.send(l,i):i(d,this.#t,a)}}};function Jg(n,e){let t=new Map;for(let r of n){let{script:o,keys:s}=r.request,i=e===void 0?o:`${o} ${e.slotOf(s[0]??"")}`,a=t.get(i);a===void 0?t.set(i,[r]):a.push(r)}return t.values()}function ek(n,e){let t=Ji(e,n.map(ca))??[];for(let[r,o]of t.entries())(fe(o).kind==="granted"||le(o,"extended"))&&(n[r].wasGrantDiscarded=!0)}function ca({request:n}){return n.expectedAnswer??1}var ua=class{value;previous;next;constructor(e,t){this.value=e,this.previous=t}},Y=class{size=0;#e;#t;get first(){return this.#e?.value}get last(){return this.#t?.value}add(e){let t=this.#t,r=new ua(e,t);return t!==void 0?t.next=r:this.#e=r,this.#t=r,this.size++,r}remove(e){let{previous:t,next:r}=e;t!==void 0?t.next=r:this.#e=r,r!==void 0?r.previous=t:this.#t=t,e.previous=e.next=void 0,this.size--}toArray(){let e=[];for(let t=this.#t;t!==void 0;t=t.previous)e.push(t.value);return e.reverse()}};var Kn=class{#e=new Do;#t=new WeakMap;#n=new Bo(this,void 0,[]);#r=!1;#o=()=>new Error("the locks are closed");get isClosed(){return this.#r}get hasWaitingCalls(){return this.#e.size>0}createClosedError(e){return this.#o(e)}throwIfClosed(e=[]){if(this.#r)throw this.#o(e)}forSignal(e,t){return e===void 0&&t===void 0?this.#n:new Bo(this,e,t??[])}close(e=this.#o){this.#r=!0,this.#o=e,this.interrupt()}interrupt(){this.#e.callAll()}listen(e,t){let r=this.#e.add(t),o=e===void 0?void 0:this.#s(e,t);return()=>{r(),o?.()}}#s(e,t){let r=this.#t.get(e);if(r===void 0){let o=new Do;e.addEventListener("abort",()=>o.callAll(),{once:!0}),this.#t.set(e,o),r=o}return r.add(t)}},Bo=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isCancelled(){return this.#e.isClosed||this.#t?.aborted===!0}throwIfCancelled(){this.#t?.throwIfAborted(),this.#e.throwIfClosed(this.#n)}onCancel(e){return this.#e.listen(this.#t,e)}},Do=class{#e=new Y;get size(){return this.#e.size}add(e){let t=this.#e,r=t.add(e);return()=>{t?.remove(r),t=void 0}}callAll(){let e=this.#e.toArray();this.#e=new Y;for(let t of e)t()}};var tk={keepsAlive:!0},$n=1,nk=20,rk=1,Uo=class{isClosing=!1;#e;#t=new Y;#n;#r=Number.POSITIVE_INFINITY;constructor(e){this.#e=e}get hasOperations(){return this.#t.size>0}add(e){e.timerLink??=this.#t.add(e),e.dueAtMs<this.#r&&this.#o(e.dueAtMs)}delete(e){e.timerLink!==void 0&&(this.#t.remove(e.timerLink),e.timerLink=void 0)}cancelAll(){for(let e of this.#t.toArray())e.cancel?.()}fireAll(){this.isClosing=!0;let e=this.#t.toArray();for(let t of e)this.delete(t);for(let t of e)t.onDue()}stopIfIdle(){this.#t.size>0||(this.#n?.cancel(),this.#n=void 0,this.#r=Number.POSITIVE_INFINITY)}#o(e){let t=this.#e.monotonicMs();this.#n?.cancel(),this.#r=Math.min(e,t+nk),this.#n=this.#e.setTimer(()=>this.#s(),Math.max(0,this.#r-t),tk)}#s(){this.#n=void 0;let e=this.#e.monotonicMs()>this.#r+rk;this.#r=Number.NEGATIVE_INFINITY,e?this.#e.defer(()=>this.#i()):this.#i()}#i(){try{this.#a(this.#e.monotonicMs()+$n)}finally{this.#d()}}#a(e){for(let t of this.#t.toArray())t.dueAtMs>e||t.timerLink===void 0||(this.delete(t),t.onDue())}#d(){let e=Number.POSITIVE_INFINITY;for(let{dueAtMs:t}of this.#t.toArray())e=Math.min(e,t);this.#r=Number.POSITIVE_INFINITY,e<Number.POSITIVE_INFINITY&&this.#o(e)}};var ok=250,Qn=class{#e;#t;#n;#r=new Y;#o=0;#s;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get isFull(){return this.#o>=this.#t||this.#r.size>0}enter(){this.#o++}leave(){for(this.#o--;this.#o<this.#t&&this.#r.size>0;)this.#r.first?.()}whenEntered(e,t=Number.POSITIVE_INFINITY){return this.isFull&&!e.isCancelled?M(this.#e,t,e,this):(this.enter(),Promise.resolve())}onWake(e){let t=this.#r.add(e);return this.#s??=this.#i(),()=>{this.#r.remove(t),this.enter(),!(this.#r.size>0)&&(this.#s?.cancel(),this.#s=void 0)}}#i(){return this.#e.setTimer(()=>{if(!this.#n())this.#s=this.#i();else for(let e of this.#r.toArray())e()},ok)}};import{channel as sk}from"node:diagnostics_channel";var ht=class{count=0;#e;#t;constructor(e,t){this.#e=sk(ti[e]),this.#t=t}get hasListeners(){return this.#t!==void 0||this.#e.hasSubscribers}report(e){if(this.count++,!this.hasListeners)return;let t=e();this.#e.publish(t);try{this.#t?.record(t)}catch(r){if(t.kind==="release")throw r;tm("record",r)}}},Wo=class{hasSpans;rounds;grants;refusals;extensions;losses;releases;#e;constructor(e){this.hasSpans=e!==void 0,this.#e=e,this.rounds=new ht("round",e),this.grants=new ht("grant",e),this.refusals=new ht("refusal",e),this.extensions=new ht("extension",e),this.losses=new ht("loss",e),this.releases=new ht("release",e)}counters(e){return{rounds:this.rounds.count,grants:this.grants.count,refusals:this.refusals.count,extensions:this.extensions.count,losses:this.losses.count,releases:this.releases.count,held:e}}span(e,t){return this.#e===void 0?t():ik(this.#e,e,t)}};async function ik(n,e,t){let r,o=()=>r??=t();try{await n.span(e,o)}catch(s){await o(),tm("span",s)}return o()}function tm(n,e){ae("TIDELOCK_TELEMETRY",`Your telemetry.${n} threw, so some lock telemetry is missing. The locks aren't affected.`,Ne(e).stack)}var Go=class{#e;#t;#n;#r;#o;#s=[];#i=-1;constructor(e,{quorum:t,endOfTurn:r,hasSpares:o}){this.#e=e,this.#t=t,this.#n=r,this.#r=[...e.keys()],this.#o=o&&t.votes<e.length}selectFor(e){return this.#o?((this.#i!==this.#n.tickCount||!this.#n.hasCallbacks)&&(this.#s=this.#a(nm(e)%this.#e.length)),this.#i=this.#n.tickCount,this.#s):this.#r}selectForQueue(e){return this.#o?this.#a(nm(e)%this.#e.length):this.#r}#a(e){let{votes:t}=this.#t,r=[],o=0;for(let s=0;s<this.#e.length;s++){let i=(e+s)%this.#e.length,{health:a}=this.#e[i];a.isPreferred?o<t&&(o++,r.push(i)):a.takeRetry()&&r.push(i)}return o<t?this.#r:r}};function nm(n){let e=0;for(let t=0;t<n.length;t++)e=e*31+n.charCodeAt(t)|0;return e>>>0}var ak=16;function rm(n,e,t,r){let o=mc(e),s=js(n.length,e.tolerate,e.quorum);uk(n),o.waitForDisk&&ck(n);let i=lk(o,t),a=Gc(o,{...i,isAlone:n.length===1}),d=new ft,l=new Uo(o.world),c=new mn,u=new ft(ce=>o.world.defer(ce)),{spareAfterMs:m}=o,f=dk(o,r.layout,a),p=aa(f,"PUBLISH"),g=aa(f,"SPUBLISH"),R=Ju({...o,servers:n.map(({name:ce})=>ce)}),$=new gr(o.world,o.processLabel),ye=new wo($.clientId),vt=n.map((ce,fr)=>new Fo(ce,{scripts:i.scripts,tags:ye,limits:i.limits,slots:i.slots,keyPrefix:i.keyPrefix,restartPolicy:a,setup:R,...r,callPrefixes:ce.isCluster===!0?g:p,prefix:o.prefix,world:o.world,sharedTimer:l,timeoutMs:O(o,o.ttlMs),spareAfterMs:m,failsFast:i.failsFast,instanceIndex:fr,endOfTick:d,endOfTurn:u,merger:c})),Cn=()=>vt.filter(({health:ce})=>ce.isStalled).length>s.mayBeSilent;return{settings:o,quorum:s,batchers:vt,hasCluster:n.some(({isCluster:ce})=>ce===!0),allInstances:[...vt.keys()],instanceSelector:new Go(vt,{quorum:s,endOfTurn:u,hasSpares:m>0}),endOfTick:d,endOfTurn:u,cancellations:new Kn,renewalCancellations:new Kn,sharedTimer:l,throttle:new Qn(o.world,i.limits.rounds,Cn),inspections:new Qn(o.world,ak,Cn),values:$,tokenHints:new Ao(o.world),reporter:new Wo(o.telemetry),safeguards:i,restartPolicy:a}}function dk(n,e,t){let{counterIdleMs:r,tombstoneMs:o,waitForDisk:s,maxTtlMs:i}=n,a=s?O(n,i):void 0;return{layout:e,restartPolicy:t,counterIdleMs:r,tombstoneMs:o,diskTimeoutMs:a}}function lk({protectedTtlMs:n},e){return{...{validity:!0,drift:!0,releaseOnAll:!0,reasserts:!0,failsFast:!0},overlapMs:Wc,protectedTtlMs:n,scripts:Oo(),limits:Hn,...e}}function je({batchers:n}){for(let e of n)e.flush()}function H({batchers:n,quorum:e}){return n.filter(({instance:t})=>t.isClosed?.()===!0).length>e.mayBeSilent}function pt({batchers:n,quorum:e}){let t=0;for(let r=0;r<n.length;r++)n[r].health.isReconnecting&&t++;return t>e.mayBeSilent}function Ho({batchers:n},e){return n.map(({instance:t},r)=>e[r]?.kind==="down"?e[r]:t.isClosed?.()===!0?{instance:t.name,kind:"down",cause:new Error("the Redis client is closed")}:{instance:t.name,kind:"unanswered"})}function ck(n){for(let{name:e,evaluateOnDisk:t}of n)if(t===void 0)throw new TypeError(`${e} does not support waitForDisk, which requires an Engine or a non-cluster ioredis, node-redis or Bun client`)}function uk(n){let e=new Set;for(let{name:t}of n){if(typeof t!="string"||t==="")throw new TypeError("an instance needs a name");if(e.has(t))throw new RangeError(`the server ${t} is listed twice: pass one client for each Redis server`);e.add(t)}}var pe=[],mk={kind:"spare"},fa=[{kind:"decide"}],sm={kind:"asked"},im={kind:"raising"},ha={kind:"confirmed"},fk={kind:"surplus"};function am(n,e=[]){let t=new Array(n.instances).fill(sm);for(let r of e)t[r]=mk;return{rule:n,phase:"voting",token:0,instanceStates:t,hasExceededBudget:!1}}function $o(n,e){switch(e.kind){case"vote":return hk(n,e.instance,e.vote,e.elapsedMs);case"raise-vote":return yk(n,e.instance,e.vote,e.elapsedMs);case"time-out":return gk(n,e.afterMs,e.elapsedMs);case"ask-spares":return ma(n)?pa(n):[n,pe];case"cancel":return ma(n)?jo(n,!1):[n,pe];case"over":return[n.phase==="won"?lm(n,"lost"):n,pe]}}function fn(n){return Yo(n.instanceStates,({kind:e})=>e==="against"||e==="spare")}function Qo(n){return Yo(n.instanceStates,({kind:e})=>e!=="spare")}function hn(n){return n.kind==="against"&&n.vote.kind==="held"}function hk(n,e,t,r){let o=n.instanceStates[e];if(!wk(o))return[n,n.phase==="lost"&&t.kind==="granted"?om(n,e):pe];if(t.kind!=="granted")return qt(Vt(n,e,{kind:"against",vote:t}),r);switch(n.phase){case"voting":return qt(Vt(n,e,t),r);case"raising":case"won":return pk(n,e,t.token,r);case"lost":return[Vt(n,e,{kind:"against",vote:t}),om(n,e)]}}function pk(n,e,t,r){if(t===n.token)return qt(Vt(n,e,ha),r);if(t>n.token)return qt(Vt(n,e,fk),r);let[o,s]=qt(Vt(n,e,im),r);return o.phase==="lost"?[o,s]:[o,[...s,{kind:"raise",instance:e,token:n.token}]]}function yk(n,e,t,r){if(n.instanceStates[e]?.kind!=="raising")return[n,pe];let o=t.kind==="granted"?ha:{kind:"against",vote:t};return qt(Vt(n,e,o),r)}function gk(n,e,t){let r={kind:"against",vote:{kind:"timed-out",afterMs:e}},o=n.instanceStates.map(s=>s.kind==="asked"?r:s.kind==="raising"?{kind:"against",vote:r.vote,hasAnswered:!0}:s);return qt(ya(n,o),t)}function qt(n,e){return ma(n)?e>=n.rule.budgetMs?jo(n,!0):n.phase==="voting"?kk(n):dm(n):[n,pe]}function kk(n){let{rule:e}=n,[t,r,o,s]=[0,0,0,0];for(let i of n.instanceStates)i.kind==="granted"?(t++,i.token>s&&(s=i.token)):i.kind==="asked"?r++:i.kind==="spare"&&o++;return x(e,t+r+o)?x(e,t)?bk(n,s):r===0?pa(n):[n,pe]:jo(n,!1)}function bk(n,e){let t=n.instanceStates.slice(),r=[];for(let d=0;d<t.length;d++){let l=t[d];l.kind==="granted"&&(t[d]=l.token===e?ha:im,l.token<e&&r.push({kind:"raise",instance:d,token:e}))}let{rule:o,hasExceededBudget:s}=n,[i,a]=dm({rule:o,phase:"raising",token:e,instanceStates:t,hasExceededBudget:s});return[i,r.length===0?a:[...a,...r]]}function dm(n){let{rule:e}=n,t=Ko(n,"confirmed");if(x(e,t))return[lm(n,"won"),fa];let r=t+Ko(n,"raising")+Ko(n,"asked");return x(e,r)?[n,pe]:x(e,r+Ko(n,"spare"))?pa(n):jo(n,!1)}function pa(n){let e=Yo(n.instanceStates,({kind:r})=>r==="spare");if(e.length===0)return[n,pe];let t=n.instanceStates.map(r=>r.kind==="spare"?sm:r);return[ya(n,t),e.map(r=>({kind:"ask",instance:r}))]}function jo(n,e){let{rule:t,token:r,instanceStates:o}=n,{releaseOnLoss:s}=t,a=Yo(n.instanceStates,d=>s==="all"&&d.kind!=="spare"||s==="granted"&&Rk(d)).map(d=>({kind:"release",instance:d}));return[{rule:t,phase:"lost",token:r,instanceStates:o,hasExceededBudget:e},[{kind:"decide"},...a]]}function om(n,e){return n.rule.releaseOnLoss==="all"?[{kind:"release",instance:e}]:pe}function wk(n){return n.kind==="against"?n.vote.kind==="timed-out"&&n.hasAnswered!==!0:n.kind==="asked"}function ma(n){return n.phase==="voting"||n.phase==="raising"}function Rk(n){return n.kind!=="spare"&&n.kind!=="asked"&&n.kind!=="against"}function Ko(n,e){let t=0;for(let r of n.instanceStates)r.kind===e&&t++;return t}function Yo(n,e){let t=[];for(let r=0;r<n.length;r++)e(n[r])&&t.push(r);return t}function Vt(n,e,t){let r=n.instanceStates.slice();return r[e]=t,ya(n,r)}function ya({rule:n,phase:e,token:t,hasExceededBudget:r},o){return{rule:n,phase:e,token:t,instanceStates:o,hasExceededBudget:r}}function lm({rule:n,token:e,instanceStates:t,hasExceededBudget:r},o){return{rule:n,phase:o,token:e,instanceStates:t,hasExceededBudget:r}}function jn({safeguards:n,settings:e},t){return n.drift?tn(t,e.clockRateBound):0}var Xo=class n{budgetMs;tookMs=0;#e;#t;#n;#r=[];#o=0;#s=!1;#i;constructor(e,t){let{request:r,minValidityMs:o}=t,{ttlMs:s,isAcquisition:i}=r,{validity:a,protectedTtlMs:d}=e.safeguards;this.#e=e,this.#t=t,this.#n={since:X(e.settings.world),ttlMs:s,driftMs:jn(e,s)};let l=s-this.#n.driftMs-Math.max(o,1),c=i&&s>d?Math.min(l,d/2):l;this.budgetMs=a?c:Number.POSITIVE_INFINITY}get claim(){return this.#t.request.claim}get lease(){return this.#n}get elapsedMs(){return de(this.#n.since,X(this.#e.settings.world))}get phase(){return this.#i!==void 0?this.#i.phase:x(this.#e.quorum,this.#r.length)?this.#s?"lost":"won":"voting"}get token(){return this.#i?.token??(this.phase==="voting"?0:this.#o)}get roundIfStarted(){return this.#i}get isUnanimous(){return this.#i===void 0&&this.#r.length===this.#t.instancesToAsk.length}get round(){return this.#i??=this.#a(),this.#i}countVote(e,t){let r=this.#r;if(t.kind==="granted"&&(r.length===0||t.token===this.#o&&!r.includes(e))&&this.#i===void 0&&!this.#s){let s=this.phase==="voting"&&x(this.#e.quorum,r.length+1);if(s&&(this.tookMs=this.elapsedMs),!s||this.tookMs<this.budgetMs)return this.#o=t.token,r.push(e),s?fa:pe}return this.step({kind:"vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}countTokenRaiseVote(e,t){return this.step({kind:"raise-vote",instance:e,vote:t,elapsedMs:this.elapsedMs})}step(e){let[t,r]=$o(this.round,e);return this.#i=t,r[0]?.kind==="decide"&&(this.tookMs=this.elapsedMs),r}onLockReleased(){this.#s=!0,this.#i!==void 0&&this.step({kind:"over"})}acceptHandOver(e,t){let{instanceStates:r}=this.round,o=[...e].filter(([,{value:u,token:m,slot:f}])=>u===this.claim.value&&f===t?.slot&&m>0),s=o.filter(([,{token:u}])=>u===o[0]?.[1].token);if(!r.every(u=>u.kind==="spare"||hn(u)))return;let i={...this.#t.request,claim:{...this.claim,...t}},a=new n(this.#e,{...this.#t,request:i,instancesToAsk:Qo(this.round)}),{lease:d}=a,l=Math.min(...s.map(([,u])=>u.waitedMs)),c=lc(this.#n.since,l,d.since,this.#e.settings.clockRateBound);a.#n={...d,since:c};for(let[u,{token:m}]of s)a.countVote(u,{kind:"granted",token:m});if(a.phase==="won"){for(let[u,m]of r.entries())m.kind==="against"&&!a.#r.includes(u)&&a.countVote(u,m.vote);return a}}#a(){let{safeguards:e,quorum:t}=this.#e,{instances:r,votes:o}=t,s=e.releaseOnAll?"all":"granted",i=this.#t.request.isAcquisition?s:"nothing",a=am({instances:r,votes:o,budgetMs:this.budgetMs,releaseOnLoss:i},this.#d()),d={kind:"granted",token:this.#o};for(let l of this.#r)[a]=$o(a,{kind:"vote",instance:l,vote:d,elapsedMs:0});return this.#s?$o(a,{kind:"over"})[0]:a}#d(){let e=[];for(let t=0;t<this.#e.quorum.instances;t++)this.#t.instancesToAsk.includes(t)||e.push(t);return e}};function Ye(n){return typeof n=="number"?n:Array.isArray(n)&&n[0]==="released"?Number(n[1]):void 0}function cm(n,e,t){let r=Ye(e);if(r!==void 0)return{instance:n,kind:r===t?"released":"gone"};if(k(e))return{instance:n,kind:"down",cause:e};let o=Array.isArray(e)?E(e[1]):void 0;return{instance:n,kind:"down",cause:new Error(o??"unexpected answer")}}function um(n){return Array.isArray(n)&&n[0]==="released"?Number(n[2]??0):0}var zo=class{wasAcquireResent=!1;undoRequest;#e;#t;#n;#r=[];#o=[];#s;constructor(e,t,r,o){this.undoRequest=o,this.#e=e,this.#t=t,this.#n=r}get isAnsweredByQuorum(){let{instances:e,votes:t}=this.#e.quorum;return e-this.#r.filter(r=>r!==void 0).length>=t}onWake(e){return this.#s=e,()=>{this.#s=void 0}}send(e,t,r){this.#r[e]=this.#e.settings.world.monotonicMs(),this.#e.batchers[e]?.send(t,o=>{this.#r[e]=void 0;let s=this.#i(e);this.#a(o,s)&&this.releaseUnusedGrant(e),this.#s!==void 0&&this.isAnsweredByQuorum&&this.#s(),r?.(o,e)})}#i(e){let t=this.#o[e];return t===void 0?!1:(this.#e.sharedTimer.delete(t),this.#o[e]=void 0,!0)}#a(e,t){if(!t&&!this.wasAcquireResent)return!1;let r=Ye(e);return r===void 0?t:this.wasAcquireResent&&r>0}releaseUnusedGrant(e){this.send(e,this.undoRequest??L(this.#t,"nobody",this.#n))}releaseLateGrant(e){if(this.#o[e]!==void 0)return;let t=this.#r[e];if(t===void 0){this.releaseUnusedGrant(e);return}let r={dueAtMs:t+O(this.#e.settings,this.#n),onDue:()=>{this.#o[e]=void 0,this.releaseUnusedGrant(e)}};this.#o[e]=r,this.#e.sharedTimer.add(r)}};function yt(n,e){let r=e.kind==="timed-out"||e.kind==="down"||e.kind==="unanswered"?n.connectionError?.():void 0,o={instance:n.name,...e};return r===void 0?o:{...o,connectionError:r}}function mm(n,e){let t=n.instanceStates[e];return t===void 0||t.kind==="asked"||t.kind==="spare"?{kind:"unanswered"}:t.kind==="against"?t.vote:{kind:"granted",token:t.kind==="granted"?t.token:n.token}}var fm=3,re=class n{claim;ballot;#e;#t;dueAtMs=0;timerLink;lastAnswerMs=0;#n=0;#r=fm;#o;#s;#i;#a;#d;#l;#c=(e,t,r)=>{this.#t.onAnswer?.(e,t);let o=this.#t.request.isAcquisition?fe(e):Ro(e);o.kind==="held"&&(this.#l??=new Map).set(t,{...o,value:Dc(e)}),this.#l!==void 0&&!Gn(o)&&(this.lastAnswerMs=this.ballot.elapsedMs),this.#t.request.isAcquisition&&this.#k(t).onVote(o),this.#R(t,o,!1),r&&Gn(o)&&this.#x(t)};constructor(e,t,r=new Xo(e,t)){this.#e=e,this.#t=t,this.claim=r.claim,this.ballot=r}static async runConfirmation(e,t){let r=new n(e,{request:t,minValidityMs:0,instancesToAsk:e.allInstances,cancellation:void 0,maxReplyWaitMs:V(e.settings)});return await r.run(),r}get lease(){return this.ballot.lease}get round(){return this.ballot.round}get tookMs(){return this.ballot.tookMs}get isWon(){return this.ballot.phase==="won"}get token(){return this.ballot.token}get askedInstances(){let{roundIfStarted:e}=this.ballot;return e===void 0?this.#t.instancesToAsk:Qo(e)}get mayGrantLate(){return!this.ballot.isUnanimous}get pendingReleases(){return this.#s??=new zo(this.#e,this.claim,this.#t.request.ttlMs,this.#t.undo),this.#s}get hasRefusal(){return this.ballot.roundIfStarted?.instanceStates.some(({kind:e})=>e==="against")??!1}get rival(){let e=[...this.#l?.values()??[]].filter(({value:s})=>s!==void 0),t=({value:s})=>e.filter(i=>i.value===s).length,[r]=e.toSorted((s,i)=>t(i)-t(s));if(r?.value===void 0)return;let o=this.ballot.elapsedMs-this.tookMs;return Gt(r.value,r.pttlMs<0?-1:Math.max(0,r.pttlMs-o))}get rivalValues(){return[...this.#l?.values()??[]].map(({value:e="",by:t})=>t===void 0?e:"")}get expectsAnswer(){return this.round.instanceStates.some(({kind:e},t)=>Zo(e)&&this.#k(t).isResponsive)}onWake(e){return this.#a=e,()=>{this.#a=void 0}}get verdicts(){return this.#e.batchers.map(({instance:e},t)=>yt(e,mm(this.round,t)))}run(){return new Promise(e=>this.start(e))}start(e){let{cancellation:t,instancesToAsk:r,request:o}=this.#t;this.#i=e,o.isAcquisition&&this.#e.throttle.enter();for(let i=0;i<r.length;i++)this.#u(r[i]);this.#d=t?.onCancel(()=>this.#m());let s=r.length<this.#e.quorum.instances;this.#C(this.lease.since.monotonicMs,s)}#u(e){this.#e.batchers[e]?.send(this.#t.request,this.#c)}acceptHandOver(...e){let t=this.#s===void 0?this.ballot.acceptHandOver(...e):void 0;return t&&new n(this.#e,{...this.#t,instancesToAsk:this.askedInstances},t)}cancel(){this.#t.request.isAcquisition&&this.#m()}#m(){this.#t.request.isAcquisition&&!this.#t.hasSuccessor?.()&&(this.pendingReleases.undoRequest??=L(this.claim,"waiters",this.#t.request.ttlMs)),this.#v(this.ballot.phase,this.ballot.step({kind:"cancel"})),this.#T()}onDue(){let{instanceStates:e,phase:t}=this.round;t==="lost"?this.#T():e.some(ka)?this.#f():this.#h()?this.#M():this.#y()}#f(){this.#v(this.ballot.phase,this.ballot.step({kind:"ask-spares"}))}#y(){let e=Math.round(this.ballot.elapsedMs);this.#v(this.ballot.phase,this.ballot.step({kind:"time-out",afterMs:e,elapsedMs:0}))}#g(){let e=()=>(this.round.phase==="voting"||this.round.phase==="raising")&&!this.expectsAnswer;e()&&this.round.instanceStates.some(ka)&&this.#f(),e()&&this.#p()&&this.#y()}#p(){let{phase:e,instanceStates:t}=this.round,r=o=>o.kind==="against"?e==="voting"&&(o.vote.kind==="held"||o.vote.kind==="lost"):o.kind!=="spare"&&!Zo(o.kind);return this.ballot.elapsedMs>=(this.#t.patienceMs??0)&&x(this.#e.quorum,t.filter(r).length)}#h(){let{quorum:e,sharedTimer:t}=this.#e,{instanceStates:r}=this.round;if(this.#b()<$n||t.isClosing||vk(r)||this.#p())return!1;let o=r.filter(({kind:s},i)=>Zo(s)?this.#k(i).mayAnswer(this.lease.since.monotonicMs):s!=="against");return x(e,o.length)}#k(e){return this.#e.batchers[e].health}#M(){let{settings:e,sharedTimer:t}=this.#e;this.dueAtMs=e.world.monotonicMs()+Math.min(this.#_(),this.#b()),t.add(this),!(pt(this.#e)||this.#w())&&(++this.#n<this.#r||(this.#r*=2,this.pendingReleases.wasAcquireResent=!0,this.round.instanceStates.forEach(({kind:r},o)=>{r==="raising"?this.#S(o,this.round.token):r==="asked"&&this.#u(o)})))}#b(){let{request:e,maxReplyWaitMs:t}=this.#t,r=!e.isAcquisition&&this.#w()?Number.POSITIVE_INFINITY:t;return Math.min(r,this.ballot.budgetMs)-this.ballot.elapsedMs}#w(){return this.round.instanceStates.some(({kind:e},t)=>Zo(e)&&this.#k(t).isBusyAheadOf(this.lease.since.monotonicMs))}reportRound(e,t){this.#e.reporter.rounds.report(()=>({kind:"round",resources:e,value:this.claim.value,attempt:t,outcome:this.isWon?"won":this.round.hasExceededBudget?"too-late":"refused",token:this.isWon?this.token:0,tookMs:this.tookMs,verdicts:this.verdicts}))}onLockReleased(){this.#t.undo!==void 0&&(this.pendingReleases.undoRequest=void 0),this.ballot.onLockReleased(),this.#t.onReleased?.()}decline(){let e=L(this.claim,"waiters",this.#t.request.ttlMs);for(let t of this.askedInstances)this.pendingReleases.send(t,e),this.#e.batchers[t]?.flush();this.onLockReleased()}#R(e,t,r){let{ballot:o}=this;(t.kind==="granted"||t.kind==="held")&&this.#e.tokenHints.recordToken(t.token),this.#v(o.phase,r?o.countTokenRaiseVote(e,t):o.countVote(e,t)),t.kind==="granted"&&this.#t.onGrant?.(e),o.roundIfStarted!==void 0&&this.#g(),this.#a!==void 0&&!this.expectsAnswer&&this.#a(),this.#o?.delete(e)===!0&&(this.#o.size===0&&this.#e.sharedTimer.delete(this),t.kind!=="held"&&t.kind!=="granted"&&this.pendingReleases.releaseUnusedGrant(e))}#x(e){this.#t.onGrant?.(e),this.#t.request.isAcquisition&&this.ballot.phase==="lost"&&this.pendingReleases.releaseLateGrant(e)}#v(e,t){let{sharedTimer:r,settings:o}=this.#e;for(let i=0;i<t.length;i++){let a=t[i];a.kind==="decide"?(r.delete(this),this.#d?.(),this.#t.request.isAcquisition&&this.#e.throttle.leave(),this.#i?.()):a.kind==="ask"?(this.#u(a.instance),this.#C(o.world.monotonicMs(),!1)):a.kind==="raise"?this.#S(a.instance,a.token):e!=="lost"?this.#O(a.instance):this.pendingReleases.releaseLateGrant(a.instance)}if(e!=="voting"||this.ballot.phase!=="raising")return;let s=this.round.instanceStates.some(ka);this.#C(o.world.monotonicMs(),s)}#S(e,t){this.#e.batchers[e]?.send(Oc(this.claim,t),r=>this.#R(e,fe(r),!0))}#O(e){let{instanceStates:t}=this.round,r=t[e],o=this.#n<fm;if(!(o&&r!==void 0&&hn(r))){if(!o||r?.kind!=="asked"||!t.some(hn)){this.pendingReleases.releaseUnusedGrant(e);return}this.#o??=new Set,this.#o.add(e),this.#e.sharedTimer.add(this)}}#T(){if(this.#o!==void 0){this.#e.sharedTimer.delete(this);for(let e of this.#o)this.pendingReleases.releaseUnusedGrant(e);this.#o=void 0}}#C(e,t){let{settings:r,sharedTimer:o}=this.#e,s=this.#_();this.dueAtMs=e+(t?Math.min(r.spareAfterMs,s):s),o.add(this)}#_(){return O(this.#e.settings,this.#t.request.ttlMs)}};function vk(n){return n.some(hn)&&n.some(Sk)}function Sk({kind:n}){return n==="granted"||n==="confirmed"||n==="surplus"}function ka({kind:n}){return n==="spare"}function Zo(n){return n==="asked"||n==="raising"}function Ft({batchers:n,allInstances:e,settings:t,quorum:r,throttle:o},{request:s,ttlMs:i,parse:a,isEnough:d}){let{world:l}=t,c=n.map((R,$)=>typeof s=="function"?s($):s),u=new Set(e.filter(R=>c[R]!==void 0)),m=()=>[...u].map(R=>n[R].health),[f,p]=[l.monotonicMs(),O(t,i)],g=[];return o.enter(),new Promise(R=>{let[$,ye]=[!1,!1],vt=()=>{ye||(ye=!0,fr.cancel(),o.leave(),R([...g]))},Cn=()=>{let _n=!$||m().some(Wt=>Wt.isBusyAheadOf(f)),St=m().filter(Wt=>Wt.mayAnswer()).length;$=!0,!_n||x(r,g.length)||!x(r,g.length+St)?vt():fr=l.setTimer(Cn,Math.min(V(t,0),i),pm)},ce=(_n,St)=>{let Wt=a(_n,St);Wt!==void 0&&g.push(Wt),u.delete(St);let lf=x(r,g.length)&&($||!m().some(({isResponsive:cf})=>cf));(u.size===0||lf||d(g))&&vt()},fr=l.setTimer(Cn,p,pm);for(let[_n,St]of c.entries())St!==void 0&&n[_n]?.send(St,ce)})}async function gt(n,{resource:e,action:t,request:r,parse:o,isEnough:s}){let{batchers:i,quorum:a,settings:d}=n,l=[],c=d.world.monotonicMs(),u=await Ft(n,{request:r,ttlMs:d.maxTtlMs,parse:(p,g)=>{let R=o(p,g);return l[g]=R===void 0?fe(p):hm,R},isEnough:p=>p.length>=a.votes&&s?.(p)===!0});if(u.length>=a.votes)return u;let m=Math.round(d.world.monotonicMs()-c),f=i.map(({instance:p},g)=>yt(p,l[g]===hm?Ek:l[g]??{kind:"timed-out",afterMs:m}));throw new C({resources:[e],reason:"refused",verdicts:f,quorum:a.votes,attempts:1,action:t})}var hm={kind:"granted",token:0},Ek={kind:"unanswered"},pm={keepsAlive:!0};async function Yn(n,e){let t=await gt(n,{resource:e.resource,action:"inspect",request:Ic(e),parse:_k});return Ck(t,n.quorum)}function Ck(n,{instances:e,votes:t}){let r=n.filter(o=>o!=="free");return r.map(o=>r.filter(s=>o.readers>0?s.readers>0:s.value===o.value)).filter((o,s)=>o[0]===r[s]&&o.length+e-n.length>=t).sort((o,s)=>s.length-o.length).map(o=>({...[...o].sort((s,i)=>i.token-s.token)[0],remainingMs:Math.min(...o.map(({remainingMs:s})=>s))}))}function _k(n){let[e,t="",r,o,s]=Array.isArray(n)?n.map(E):[];if(e!=="holder")return e==="free"?"free":void 0;let i=q(o)<0?Number.POSITIVE_INFINITY:q(o);return{value:t,label:Ys(t),token:q(r),remainingMs:i,readers:q(s)}}var Mk=/\b(WRONGTYPE|NOPERM)\b/;function Xn(n,e){let t=e?.describeHolder();return{describeHolder:()=>t,describeOutage:()=>{let o=t!==void 0||n.unavailableReason!=="queued"?n.waitedMs:Number.POSITIVE_INFINITY;return e?.describeOutage?.()??n.describeOutage()??km(n,o)}}}async function ym(n,e){if((e?.describeOutage?.()??n.describeOutage())!==void 0)return Xn(n,e);let t=e?.describeHolder()??n.describeHolder();return Yn(n.context,n.keys[0]).then(([r])=>{let o=t??(r&&Gt(r.value,r.remainingMs));return o===void 0?Xn(n,e):{describeHolder:()=>o}},({verdicts:r})=>({describeHolder:()=>{},describeOutage:()=>r}))}function gm(n){return(km(n,Number.POSITIVE_INFINITY)??[]).some(t=>t.kind==="down"&&Mk.test(t.cause.message))}function km(n,e){let{context:t,options:r,unavailableReason:o,verdicts:s}=n;if(o==="too-late")return;let i=t.batchers.map(({instance:a,health:d},l)=>{let u=r.waitMs===0&&s[l]?.kind!=="unanswered"?void 0:d.describeFailure(e);return yt(a,u??s[l]??{kind:"unanswered"})});return i.filter(Xs).length<t.quorum.votes?i:void 0}var Xe={yieldsToOthers:()=>!1,setHolder:()=>{},leave:()=>{}},Jo=class{#e=new Map;#t=0;#n=new Map;#r=new Map;get size(){return new Set([...this.#e.keys(),...this.#n.keys()]).size}tryTakeTurn(e){if(!(this.#e.size>0&&!this.#d(e))){if(this.#n.size>0)for(let t of e)this.#a(t);return this.#o(e,void 0)}}waitForTurn(e,t){let r=this.tryTakeTurn(e);return r!==void 0?Promise.resolve(r):new Promise(o=>{let s={resources:e,grantTurn:o,overtakenCount:0};for(let i of e){this.#r.delete(i);let a=this.#n.get(i);a===void 0?this.#n.set(i,new Set([s])):a.add(s)}t.then(()=>{this.#l(s),o(void 0)})})}findOpenGroup(e){let t=this.#r.get(e[0]),r=o=>this.#r.get(o)===t;return t?.resources.length===e.length&&e.every(r)?t:void 0}openGroup(e){for(let t of e.resources)this.#r.set(t,e)}closeGroup(e){for(let t of e.resources)this.#r.get(t)===e&&this.#r.delete(t)}#o(e,t){let r=new ba(this,e,t);for(let o=0;o<e.length;o++)this.#e.set(e[o],r);return r}verifyHolders(e){for(let t of e)this.#e.get(t)?.holder?.verify?.()}findBlocker(e){return e.map(t=>this.#e.get(t)?.holder).find(t=>t?.describeHolder()??t?.describeOutage?.())}endTurn(e,t){for(let r=0;r<e.length;r++)this.#e.delete(e[r]);if(this.#s(),this.#n.size!==0)for(let r of e)this.#i(r,t<1?void 0:t-1)}#s(){++this.#t<512+4*this.#e.size||(this.#t=0,this.#e=new Map(this.#e))}#i(e,t){if(!this.#e.has(e)){for(let r of this.#n.get(e)??[])if(this.#d(r.resources)){this.#a(e,r),this.#l(r),r.grantTurn(this.#o(r.resources,t));return}}}#a(e,t){let[r]=this.#n.get(e)??[];r===void 0||r===t||++r.overtakenCount<3||(this.#l(r),r.grantTurn(Xe))}#d(e){for(let t=0;t<e.length;t++)if(this.#e.has(e[t]))return!1;return!0}countWaiting(e){if(this.#n.size===0)return 0;let t=0;for(let r of e)t=Math.max(t,this.#n.get(r)?.size??0);return t}#l(e){for(let t of e.resources){let r=this.#n.get(t);r?.delete(e),r?.size===0&&this.#n.delete(t)}}},ba=class{holder;#e;#t;#n;#r=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}yieldsToOthers(){return!this.#r&&this.#o()<=0}setHolder(e){this.holder=e}leave(){this.#r||(this.#r=!0,this.holder=void 0,this.#e.endTurn(this.#t,this.#o()))}#o(){return this.#n??this.#e.countWaiting(this.#t)}};function es(n,e,t){if(typeof n=="function"){let o=n(e);return o>0?o:0}let r=(n.baseMs??5)*2**Math.min(e-1,30);return t()*Math.min(n.capMs??1e3,r)}var K=1e3;var ts=class{wakeFlag=new bo;#e;#t;#n;#r;#o;#s="";constructor(e,t){this.#e=e,this.#t=t}get queueEntry(){return this.#r?.isConfirmedByQuorum===!0&&(this.#n??=this.#t.queue?.createEntry(this.wakeFlag.set)),this.#n}get isSubscribedToReleases(){return(this.#o??this.#r)?.isConfirmedByQuorum===!0}reuseSubscription(){let{releaseFeed:e}=this.#e,{queue:t,channels:r}=this.#t;!e.isActive||(this.#r??this.#o)!==void 0||(t!==void 0?e.isOpen(t.inbox)&&this.#i(t):r.every(o=>e.isOpen(o))&&this.#a())}async subscribeToReleases(e){let{queue:t,ttlMs:r}=this.#t,o=e.some(a=>a.kind==="held"&&(a.by!==void 0||a.ignoresQueue)),s=[t!==void 0&&this.#r===void 0&&this.#i(t),(t===void 0||o)&&this.#o===void 0&&this.#a()].filter(a=>a!==!1);if(s.length===0)return!1;let i=[...e.keys()].filter(a=>e[a]?.kind==="held");return await Promise.all(s.map(a=>a.ready(r,i))),s.some(({isConfirmedByQuorum:a})=>a)}close(e){this.#n?.leave(e),this.#r?.close(),this.#o?.close()}#i({inbox:e,onOrphanedGrant:t}){let o={onMessage:(s,i)=>this.#n===void 0?t(s,i):this.#n.onMessage(s,i),onMissedMessages:this.wakeFlag.set};return this.#r=this.#e.releaseFeed.subscribe([e],o,t),this.#r}#a(){let e=t=>{t!==this.#s&&this.wakeFlag.set(),this.#s=t};return this.#o=this.#e.releaseFeed.subscribe(this.#t.channels,{onMessage:e,onMissedMessages:this.wakeFlag.set}),this.#o}};var xk=100,Tk=100,oe=class{channels;caller;context;waiter;localQueueNames;keepsTurnWhileHeld=!0;retryDelayMs;isOutOfTime=!1;#e;#t=!1;constructor(e,{queue:t,otherChannels:r=[],turn:o}={}){let{services:s,keys:i,options:a}=e;this.caller=e,this.context=e.context,this.channels=[...i.map(({channel:d})=>d),...r],this.localQueueNames=i.map(({resource:d})=>d),this.waiter=new ts(s,{ttlMs:a.ttlMs,channels:this.channels,queue:t}),this.setTurn(o??(a.waitMs===0?Xe:void 0))}get turn(){return this.#e??Xe}awaitTurn(){return this.#e!==void 0?!0:(this.setTurn(this.caller.services.localQueue.tryTakeTurn(this.localQueueNames)),this.#e===void 0?this.#r():this.#o())}createRound(e,t){let r={hasSuccessor:()=>this.#n(),...t},{wakeFlag:o,queueEntry:s}=this.waiter;if(o.clear(),s!==void 0)return s.createRound(this.claimOf(e),r);let i=this.buildRequest(e),{instancesToAsk:a=this.context.instanceSelector.selectFor(this.caller.keys[0].lock)}=i;return new re(this.context,{...r,...i,instancesToAsk:a})}onRefused(e){let t=e.flatMap(r=>r.kind==="held"&&r.by==="readers"?[r.pttlMs]:[]);t.length===0||this.caller.options.waitMs===0||(this.#t=!0,this.#i(Math.min(Math.max(...t),K)+Tk))}async awaitRetry(){let{caller:e}=this;return e.mustRepeatSplitVote?(await e.sleep(e.backoffMs()),!0):(this.#e!==void 0&&e.remainingWaitMs()>0&&await this.#s(),e.remainingWaitMs()>0?!0:this.isOutOfTime||H(this.context)?!1:(this.isOutOfTime=!0,this.waiter.queueEntry?.withdraw(e,this.waiter.wakeFlag)??!1))}takeHandedOverLock(){let e=this.waiter.queueEntry?.takeHandedOverLock();return e!==void 0&&this.caller.recordRound(e),e}findBlocker(){let{caller:e,context:t}=this;return(e.options.waitMs>0&&this.needsHolderQuery&&!H(t)?ym:Xn)(e,this.findLocalBlocker())}onFinished(e){this.waiter.close(e!==void 0),this.cleanUp(e!==void 0),(e===void 0||!this.keepsTurnWhileHeld)&&this.turn.leave()}get needsHolderQuery(){return this.context.batchers.some(({isSharded:e})=>e)||gm(this.caller)}findLocalBlocker(){return this.#e===void 0?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}get maxRetryDelayMs(){return K}claimOf(e){return{resources:this.caller.keys,value:e}}buildRequest(e){return{request:ho(this.claimOf(e),this.caller.options.ttlMs,this.context.tokenHints.highest)}}cleanUp(e){this.#t&&!e&&this.#i(0)}setTurn(e){this.#e=e,e?.setHolder(this.caller)}async waitInProcess(e,t,r=Number.POSITIVE_INFINITY){let{caller:o}=this,s=o.waitedMs+r,i=()=>Math.min(o.remainingWaitMs(),s-o.waitedMs),a=()=>!e()&&i()>0&&!o.cancellation.isCancelled,d=Math.min(xk,o.remainingWaitMs()/2);for(;a();d=K){let l=Math.min(d,i());await M(this.context.settings.world,l,o.cancellation,t),a()&&o.services.localQueue.verifyHolders(this.localQueueNames)}}#n(){return this.turn===Xe||this.context.cancellations.isClosed?!1:this.caller.services.localQueue.countWaiting(this.localQueueNames)>0&&!this.turn.yieldsToOthers()}async#r(){let e=()=>{},t=this.caller.services.localQueue.waitForTurn(this.localQueueNames,new Promise(r=>e=r)).then(r=>this.setTurn(r));return await this.waitInProcess(()=>this.#e!==void 0,ve(t)),e(),await t,this.caller.cancellation.throwIfCancelled(),this.#e!==void 0&&this.#o()}#o(){let{caller:e}=this;this.waiter.reuseSubscription();let t=e.services.releaseFeed.remainingYieldMs(this.channels);return t<=0||e.sleep(Math.min(t,e.remainingWaitMs())).then(()=>!0)}async#s(){let{caller:e,waiter:t,retryDelayMs:r,maxRetryDelayMs:o}=this;if(r===void 0&&pt(this.context))return e.awaitReconnect(Xn(e,void 0));let{verdicts:s,unavailableReason:i}=e,a=e.splitVotes.count>0,d=!a&&(i==="behind"||s.some(({kind:c})=>c==="held"));if(d&&await t.subscribeToReleases(s))return;let l=s.flatMap(c=>c.kind==="held"&&c.pttlMs>=0?[c.pttlMs]:[]);await e.pause({waker:!a||t.queueEntry!==void 0?t.wakeFlag:void 0,expiriesMs:d&&t.isSubscribedToReleases?l:void 0,maxMs:o,retryDelayMs:r})}#i(e){let t=xc(this.caller.keys,e,this.caller.context.values.nextName());for(let r of this.context.batchers)r.send(t,()=>{})}};var Ok=3,ns=class extends oe{localQueueNames=[];keepsTurnWhileHeld=!1;#e;constructor(e,t){super(e),this.#e=t,e.splitVotes.allowRechecks(Ok)}buildRequest(e){let{ttlMs:t}=this.caller.options,{slot:r}=this.#e,{tombstoneMs:o}=this.context.settings,s={resources:this.caller.keys,value:e,...r!==void 0&&{value:br(e),slot:r}};return{request:na(s,{ttlMs:t,tombstoneMs:o},this.#e),undo:{...na(s,{ttlMs:0,tombstoneMs:o},this.#e),retryForMs:t},instancesToAsk:this.context.allInstances}}onRefused(e){let{quorum:t,settings:r}=this.context;if(!(e.filter(({kind:o})=>o==="lost").length<Fe(t))&&!(e.some(({kind:o})=>o==="granted")&&this.caller.splitVotes.spendRecheck()))throw new U({resources:this.#e.resources,reason:"lost",atMs:r.world.nowMs(),verdicts:e,detail:"can't be adopted: it has been adopted before, has expired, or is on other servers"})}};var bm=2e3,wa=500,Ak=2,Lk=-1,Pk=-2;function Ik(n,{resource:e}){return{queueKey:ne(`${n}line:`,e).lock,livenessKey:ne(`${n}alive:`,e).lock}}var rs=class extends oe{#e;#t;#n=0;#r;#o=0;constructor(e){let t=e.keys.map(r=>Ik(e.context.settings.prefix,r));super(e,{otherChannels:t.map(({queueKey:r})=>r),turn:Xe}),this.#e=t,this.#t=e.context.values.nextName()}async awaitTurn(){let{caller:e,waiter:t}=this;e.options.waitMs>0&&t.reuseSubscription(),t.wakeFlag.clear();let r=await this.#s();if(e.cancellation.throwIfCancelled(),r)return!0;e.unavailableReason="behind";let o=e.splitVotes.hasRechecksLeft&&e.options.waitMs===0;return e.splitVotes.record(o,this.#o,!1),!1}get needsHolderQuery(){return this.caller.unavailableReason==="behind"||super.needsHolderQuery}get maxRetryDelayMs(){return this.caller.splitVotes.hasRechecksLeft?Math.min(this.#o,wa):wa}async#s(){let e=this.context.settings.world.monotonicMs();if(this.#r!==void 0&&e-this.#r<wa)return!0;let t=await this.#i(),r=Math.max(...t.map(a=>a.ticket),this.#n),o=t.every(a=>a.ticket===r);this.#n=r,this.#o=this.context.settings.world.monotonicMs()-e,o?this.caller.splitVotes.spendRecheck():(this.caller.splitVotes.allowRechecks(Ak),t=await this.#i());let{votes:s}=this.context.quorum,i=t.length<s||t.filter(({aheadCount:a})=>a===0).length>=s;return this.#r=i?e:void 0,i}cleanUp(e){super.cleanUp(e);let t=e?Lk:Pk,r=ea(this.#e,this.#t,t,bm);for(let o of this.context.batchers)o.send(r,()=>{})}#i(){return Ft(this.context,{request:ea(this.#e,this.#t,this.#n,bm),ttlMs:this.caller.options.ttlMs,parse:qk,isEnough:e=>Nk(e,this.context.quorum.votes)})}};function Nk(n,e){let t=n.filter(({aheadCount:r})=>r===0).length;return t>=e||n.length-t>=e}function qk(n){if(!Array.isArray(n)||E(n[0])!=="place")return;let[e,t]=[q(n[1]),q(n[2])];return e>=0&&t>=0?{aheadCount:e,ticket:t}:void 0}var wm=1e3,os=class extends oe{#e;constructor(e){super(e);let{world:t}=e.context.settings;this.#e={kind:"waiting",ticket:t.nowMicros(),durationMs:wm,endsAtMs:t.monotonicMs()+wm}}buildRequest(e){let{keys:t,options:r}=this.caller,o=this.context.settings.world.monotonicMs();o>=this.#e.endsAtMs&&this.#t(e,o);let s=this.#e;if(s.kind==="waiting")return super.buildRequest(e);let i={ticket:s.ticket,reservation:s.reservation.value};return{request:go({resources:t,value:e},r.ttlMs,this.context.tokenHints.highest,i)}}cleanUp(e){super.cleanUp(e),(!e||this.context.batchers.length>1)&&this.#n()}#t(e,t){this.#n();let r=this.#e,o=2*r.durationMs;this.#e={kind:"gathering",ticket:r.kind==="gathering"?this.context.settings.world.nowMicros():r.ticket,reservation:{resources:this.caller.keys,value:wr(e)},durationMs:o,endsAtMs:t+o}}#n(){if(this.#e.kind==="waiting")return;let{reservation:e,ticket:t}=this.#e,r=ko(e,t),o=L(e,"waiters",this.caller.options.ttlMs);for(let s of this.context.batchers)for(let i of[r,o])s.send(i,()=>{})}};function kt(n,e,t){n?.send(L(e,"waiters",t),()=>{})}var pn=class extends oe{keepsTurnWhileHeld=!1;member;isFollower=!1;#e;constructor(e,t,r){super(e,r),this.#e=t}awaitTurn(){let{group:e}=this.#e;if(e===void 0)return!0;this.member??=this.joinGroup(e);let t=this.member,r=()=>(this.caller.cancellation.throwIfCancelled(),this.isFollower=!(t.isAdmitted&&t.isLeader),this.isFollower||this.waiter.reuseSubscription(),t.isAdmitted);return this.setTurn(t),t.isAdmitted?r():this.waitInProcess(()=>t.isAdmitted,t).then(r)}async awaitRetry(){return this.isFollower?this.caller.remainingWaitMs()<=0?!1:(this.member?.isAdmitted&&this.member.stepBack(),this.member?.group.admitWaiting(),!0):super.awaitRetry()}findLocalBlocker(){return this.isFollower?this.caller.services.localQueue.findBlocker(this.localQueueNames):void 0}onFinished(e){super.onFinished(e),this.#e.leave()&&this.onLastCallerFinished?.(e!==void 0)}};var Vk=3,Ra=1e3,Fk=16,ss=class{#e="unlimited";trySpend(){return this.#e===0?!1:(this.#e!=="unlimited"&&this.#e--,!0)}recordRefusal(){this.#e=0}recordGrant(){this.#e!=="unlimited"&&(this.#e+=Fk)}},is=class extends pn{#e;#t;#n=0;#r={kind:"racing"};constructor(e,t){let r=t.enter(e,e.resources);super(e,r),this.#t=r.state,this.#e=e.context.settings.world.nowMicros()}joinGroup(e){return e.join(t=>this.#t.trySpend()||t)}buildRequest(e){let{keys:t,options:r}=this.caller;return this.#r.kind==="reserving"&&this.#s(this.#r,"nobody"),{request:_c({resources:t,value:e,mode:"shared"},r.ttlMs,this.context.tokenHints.highest)}}afterRequest(e){let{keys:t}=this.caller;if(!this.waiter.isSubscribedToReleases||this.#n<Vk||t.length>1)return;this.#r.kind==="reserving"&&this.#o(this.#r);let r={resources:t,value:wr(e)},o=this.context.instanceSelector.selectForQueue(t[0].lock);this.#r={kind:"reserving",claim:r,instances:o};let s={ticket:this.#e,reservation:r.value},i=go(r,Ra,this.context.tokenHints.highest,s);this.#i(o,i,(a,d,l)=>{(fe(a).kind==="granted"||l)&&kt(this.context.batchers[d],r,Ra)}),je(this.context)}onRefused(e){e.some(({kind:t})=>t==="held")&&this.#n++,this.#t.recordRefusal()}cleanUp(e){e&&this.#t.recordGrant(),this.#r.kind!=="racing"&&(this.#o(this.#r),this.#s(this.#r,"waiters"))}#o({claim:e,instances:t}){this.#i(t,ko(e,this.#e))}#s({claim:e,instances:t},r){this.#i(t,L(e,r,Ra))}#i(e,t,r=()=>{}){for(let o of e)this.context.batchers[o]?.send(t,r)}};var Bk=20,Dk=5;function Zn({channel:n},e){return`${n}:to:${e}`}function as({services:n,context:e,options:t,keys:r}){let[o,s]=[r[0],n.clientId],i=Zn(o,s);return{inbox:i,onOrphanedGrant:(a,d)=>n.onOrphanedGrant(o,a,d),createEntry:a=>{let d=e.settings.world.nowMicros();return new zn(n,{keys:o,client:s,inbox:i,ticket:d,ttlMs:t.ttlMs,wake:a})}}}var zn=class{services;context;params;grants=new Map;lastRound;#e=[];#t="-";#n=!1;#r=[];#o;constructor(e,t){this.services=e,this.context=e.context,this.params=t}createRound(e,t){let{instanceSelector:r,tokenHints:o}=this.context,{keys:s,ttlMs:i,inbox:a}=this.params,d=[...new Set([...r.selectForQueue(s.lock),...this.#a(),...this.grants.keys()])];this.#s(),this.#t=this.lastRound?.claim.value??"-",this.#i();let l=ta(e,i,o.highest,this.#d()),c=this.services.releaseFeed.followRequest(a),u=()=>this.services.unreleasedLocks.delete(e.value);return this.#e=d,this.lastRound=new re(this.context,{...t,request:l,instancesToAsk:d,onAnswer:c,onReleased:u}),this.lastRound}onMessage(e,t){let{keys:r,wake:o}=this.params,s=lt(e);this.#n||=e==="try",e==="later"?this.#o??=this.context.settings.world.setTimer(o,Dk):s===void 0?o():s.value===this.lastRound?.claim.value?this.addGrant(t,s):(s.value!==this.#t||!this.#e.includes(t))&&this.services.onOrphanedGrant(r,e,t)}takeHandedOverLock(){let e=this.grants.size>0?this.lastRound?.acceptHandOver(this.grants):void 0;if(e!==void 0)return this.lastRound=e,this.#i(),e}async withdraw(e,t){let[r,o,s]=[this.lastRound,this.#a(),this.#r];if(r===void 0||o.length===0||this.#n)return this.#n;let i=po(r.claim,this.#d());t.clear();for(let a of o)this.context.batchers[a]?.send(i,d=>{Ye(d)===1&&s.push(a),t.set()});return await e.sleep(Math.min(2*r.tookMs,O(this.context.settings,this.params.ttlMs)),t),this.#n}leave(e){let t=this.lastRound;if(t===void 0){this.#i();return}e&&this.services.unreleasedLocks.add(t.claim.resources[0].lock,t.claim.value);let r=new Set([...this.#a(),...e?[]:this.grants.keys()]);this.#s();for(let o of r)this.context.batchers[o]?.send(po(t.claim,this.#d()),()=>{}),e||kt(this.context.batchers[o],t.claim,this.params.ttlMs);this.#i()}#s(){let e=this.lastRound;if(e===void 0||this.#t==="-"||e.isWon&&!e.mayGrantLate)return;let{verdicts:t,askedInstances:r,claim:o}=e,s=L({...o,value:this.#t},"nobody",this.params.ttlMs);for(let i of r)["held","granted"].includes(t[i]?.kind??"")||this.context.batchers[i]?.send(s,()=>{})}addGrant(e,t){let{quorum:r,settings:o,tokenHints:s}=this.context,{wake:i}=this.params;s.recordToken(t.token),this.grants.set(e,t),this.#n=!0,this.grants.size>=r.votes?i():this.#o??=o.world.setTimer(i,Bk)}#i(){this.grants.clear(),this.#n=!1,this.#r=[],this.#o?.cancel(),this.#o=void 0}#a(){let e=this.lastRound;if(e===void 0||e.isWon&&!e.mayGrantLate)return[];let{verdicts:t,askedInstances:r}=e;return r.filter(o=>["held","unanswered"].includes(t[o]?.kind??"")&&!this.#r.includes(o))}#d(){return{ticket:this.params.ticket,client:this.params.client,previousValue:this.#t}}};var Uk=100,ds=class extends oe{keepsTurnWhileHeld=!1;#e;#t;#n=!1;constructor(e,t,r){let o=e.keys.length===1,s=o&&e.options.waitMs>0;super(e,{queue:s?as(e):void 0,turn:r}),this.#t=s,this.retryDelayMs=t.meanDelayMs,this.#e=t,o||(this.localQueueNames=[JSON.stringify(this.channels)])}get maxRetryDelayMs(){return Math.min(Math.max(this.#e.delayMs(),this.#n?Uk:0),K)}findBlocker(){return this.findLocalBlocker()}onRefused(e){this.#n=this.#t&&!e.some(t=>t.kind==="held"&&t.ignoresQueue),this.#e.onRefusal(e)}};var Wk={kind:"free"};function ls(n){if(le(n,"permits"))return{hasOlderClient:n[1]==="older",permits:n.slice(2).map(Gk)}}function Gk(n){if(n==="0")return Wk;let[e,t]=n.split("=");return{kind:"taken",remainingMs:e==="-1"?void 0:Number(e),ownName:t}}var Hk=64,cs=class{count;areShort=!1;nextFreeInMs=K;hasFoundFree=!0;heldBack=new Map;#e;#t;#n;#r;#o;#s=[];#i=new Map;#a;#d;constructor({services:e,resources:t,options:r}){this.count=r.permits,this.#e=e,this.#t=t[0],this.#n=r.ttlMs,this.#r=r.waitMs>0,this.#o=[...new Array(this.count).keys()],this.#a=[...this.#o]}get hasFree(){return this.#a.length>0}get isScanning(){return this.#d!==void 0}keysOf(e){return this.#s[e]??=Qe(this.#e.context.settings.prefix,this.#t,e),this.#s[e]}takeFree(){return this.hasFree?this.#a.splice(this.#m(this.#a.length),1)[0]:void 0}guess(){return this.#m(this.count)}release(e,t,r){kt(this.#e.context.batchers[r],{resources:[this.keysOf(t)],value:e},this.#n)}abandon(e){this.#i.size<Hk&&this.#i.set(Je(e),e)}scan(){return this.#r&&(this.#a=[]),this.#d??=this.#u().then(e=>{let{votes:t}=this.#e.context.quorum,r=this.#o.map(o=>e.map(s=>s[o]).sort((s,i)=>s-i)[t-1]??K);this.#d=void 0,this.#a=this.#o.filter(o=>r[o]===0),this.hasFoundFree=this.hasFree,this.nextFreeInMs=Math.min(K,...r.filter(o=>o>0))}),this.#d}scanForAbandoned(){if(this.#i.size===0)return;let{cleanUps:e}=this.#e,t=this.#u().then(()=>e.delete(t));e.add(t)}sweepAbandoned(){let{context:e}=this.#e;for(let t of this.#l().values()){let r=L({resources:this.#c(),value:t},"sweep",0);for(let o of e.batchers)o.send(r,()=>{})}}#l(){let e=new Map(this.#i);return e.size>0&&je(this.#e.context),e}#c(){return this.#o.map(e=>this.keysOf(e))}async#u(){let{context:e,clientId:t}=this.#e,r=this.#l(),o=await Ft(e,{request:yo(this.#c(),this.#r?t:void 0),ttlMs:this.#n,parse:(s,i)=>{let a=ls(s);if(a!==void 0)return a.hasOlderClient&&(this.#e.olderClientSeenAtMs=e.settings.world.monotonicMs()),a.permits.map((d,l)=>{if(d.kind==="free")return 0;let c=r.get(d.ownName??"");return c!==void 0&&this.release(c,l,i),d.remainingMs??K})},isEnough:({length:s})=>x(e.quorum,s)});if(x(e.quorum,o.length))for(let s of r.keys())this.#i.delete(s);return o}#m(e){return Math.floor(this.#e.context.settings.world.random()*e)}};var Kk=3e4,$k="The grace period is this long because a client has set maxTtlMs, or runs tidelock 0.1",va="If two holders would only waste work, restart: 'nothing' turns the grace period off",Qk="The client is connected to a replica, perhaps a master that was demoted. Connect it to the current master",jk="Its hash slot is moving to another node, and grants new locks again when that is finished";function Se(n,e){let r=n.flatMap(o=>o.kind==="quarantined"?[o.leftMs]:o.kind==="down"||o.kind==="timed-out"?[Number.POSITIVE_INFINITY]:[]).sort((o,s)=>s-o)[e.mayBeSilent]??0;return Number.isFinite(r)?r:0}var Jn=20;function ze(n,e){let t=n.map(r=>r.kind==="unrecovered"?{...r,kind:"quarantined",leftMs:Jn}:r);return Se(t,e)}function Sa(n,e){if(n.some(t=>t.kind==="quarantined"&&t.isTakingOver))return`Locks are paused for ${Math.ceil(e/1e3)} s more, for a move to this Redis. If you ran tidelock pause-locks, you can run tidelock resume-locks once nobody holds a lock from the old one`}function Rm(n,e){let t=Se(n,e),r=n.flatMap(i=>i.kind==="down"?[i.cause]:[]);if(r.some(Cr))return[Qk];if(r.some(An))return[jk];if(t===0)return[];let o=Sa(n,t);return o!==void 0?[o]:[`Redis may have lost locks that are still held, so it grants new ones again in ${Math.ceil(t/1e3)} s`,...t>Kk?[$k]:[],va]}var us=class{#e;#t;#n;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}get grant(){return this.#n.get(this)}holdBack(e){let{group:t}=this.#e;this.#n.set(this,e),t.admitWaiting(),t.leader?.wake();let{budgetMs:r,tookMs:o,elapsedMs:s}=e.ballot;return o+(r-o)*.25-s}claim(){let{grant:e}=this;return e!==void 0&&e.ballot.elapsedMs>=e.ballot.budgetMs&&this.release(),this.#n.delete(this)?e:void 0}release(){this.grant?.decline(),this.#n.delete(this)}takeFromYounger(){let e=this.#r(),{grant:t}=e;if(!(e===this||t===void 0))return Yk(this.#t,e.#t)?this.#n.set(this,t):t.decline(),this.#n.delete(e),e.#e.stepBack(),t.claim.slot}#r(){let e=this;for(let t of this.#n.keys())t.#e.rank>e.#e.rank&&(e=t);return e}};function Yk(n,e){return n.ttlMs===e.ttlMs&&n.minValidityMs===e.minValidityMs&&n.label===e.label}var Xk=128,zk=6e4;function vm({services:n,context:e,options:t},r){let o=r.keysOf(0),s=`+${r.count}.${n.clientId}`,i=`${o.queue}:to:${s}`,a=e.settings.world.nowMicros();return{inbox:i,onOrphanedGrant:(d,l)=>n.onOrphanedGrant(r.keysOf(lt(d)?.slot??0),d,l),createEntry:d=>new er(n,{keys:o,client:s,inbox:i,ticket:a,ttlMs:t.ttlMs,wake:d},r)}}var er=class extends zn{#e;#t;constructor(e,t,r){super(e,t),this.#e=r,this.listenToOlderHolders()}get offeredSlot(){let e=[...this.grants.values()].map(({slot:r})=>r),t=r=>e.filter(o=>o===r).length;return e.toSorted((r,o)=>t(o)-t(r))[0]}createRound(e,t){return this.#n(e.slot),super.createRound(e,t)}onMessage(e,t){let r=lt(e);r===void 0?super.onMessage(e,t):r.value===this.lastRound?.claim.value?this.addGrant(t,r):this.services.onOrphanedGrant(this.#e.keysOf(r.slot??0),e,t)}takeHandedOverLock(){let e=this.offeredSlot;if(e===void 0||this.context.settings.waitForDisk)return;let t=this.lastRound?.acceptHandOver(this.grants,{resources:[this.#e.keysOf(e)],slot:e});return this.lastRound=t??this.lastRound,t}leave(){this.#n(this.lastRound?.claim.slot),super.leave(this.lastRound?.isWon===!0),this.#t?.close()}async listenToOlderHolders(){let e=this.#e,{releaseFeed:t,onOrphanedGrant:r,olderClientSeenAtMs:o}=this.services;if(!(this.context.settings.world.monotonicMs()<o+zk)||this.#t!==void 0)return!1;let i=Math.min(e.count,Xk),a=Array.from({length:i},(l,c)=>Zn(e.keysOf(c),this.params.client)),d=(l,c,u)=>{let m=l==="try"&&this.lastRound?`${this.lastRound.claim.value} 0 0`:l;this.onMessage(lt(m)?`${m} ${a.indexOf(u)}`:l,c)};return this.#t=t.subscribe(a,{onMessage:d,onMissedMessages:this.params.wake},(l,c,u)=>r(e.keysOf(a.indexOf(u)),l,c)),await this.#t.ready(this.params.ttlMs),!0}#n(e){for(let[r,{value:o,slot:s=0}]of this.grants)s!==e&&this.#e.release(o,s,r);let t=this.lastRound;t?.isWon===!1&&t.askedInstances.some(r=>!this.grants.has(r))&&this.#e.abandon(t.claim.value)}};var Sm=3,Zk=128,Jk=8,eb=3,ms=class extends pn{#e;#t;#n;#r;#o=0;#s=!1;constructor(e,t){let{resources:r,options:o}=e,s=[`${o.permits} permits of ${r[0]}`],i=t.enter(e,s),a=i.state;super(e,i,{queue:o.waitMs>0?vm(e,a):void 0}),this.localQueueNames=s,this.#e=a}awaitTurn(){let e=r=>r&&this.#t?.grant===void 0,t=super.awaitTurn();return typeof t=="boolean"?e(t):t.then(e)}onRefused(e){this.#r=e}async awaitRetry(){let e=this.#r;if(this.#r=void 0,this.#t?.grant!==void 0)return!0;if(this.isOutOfTime)return!1;let{hasWonTieBreak:t,count:r}=this.caller.splitVotes;if(e!==void 0&&t&&r<=eb)return!0;let o=e!==void 0&&(await this.#a(e)||await this.#u(e));return this.caller.cancellation.throwIfCancelled(),o||super.awaitRetry()}takeHandedOverLock(){return this.#t?.claim()??super.takeHandedOverLock()}async accept(e){let{caller:t,member:r}=this,o=this.#t;if(r===void 0||o===void 0||r.isLeader||(await this.waitInProcess(()=>r.isLeader||o.grant!==e,r,o.holdBack(e)),t.cancellation.throwIfCancelled(),o.grant===e&&o.claim()===e))return e;if(t.forgetRound(),t.remainingWaitMs()<=0)throw t.createError(await this.findBlocker())}onLastCallerFinished(e){e?this.#e.scanForAbandoned():this.#e.sweepAbandoned()}get maxRetryDelayMs(){return this.#e.nextFreeInMs}joinGroup(e){let t=this.#e,r=e.join(o=>(this.#n=void 0,t.areShort&&!o?!1:this.#f()||this.#y()||o&&!t.isScanning));return this.#t=new us(r,this.caller.options,t.heldBack),r.onWake(this.waiter.wakeFlag.set),r}claimOf(e){this.#n??=(this.member===void 0?this.#e.takeFree():void 0)??this.#e.guess();let t=this.#i?.offeredSlot??this.#n;return{resources:[this.#e.keysOf(t)],value:br(e),slot:t}}cleanUp(e){if(this.#t?.release(),this.member===void 0)return;let{isLeader:t,group:r}=this.member,o=t&&this.caller.cancellation.isCancelled;!e&&!o||(t&&(this.#e.areShort=!1),!this.#s&&!this.#e.hasFree&&r.waitingCount>0&&this.#p())}get#i(){let{queueEntry:e}=this.waiter;return e instanceof er?e:void 0}async#a(e){let t=this.#e,r=e.some(({kind:s})=>s==="held");return this.member?.isLeader===!1?(t.areShort||=!r,this.#p(),!1):(t.areShort=!0,Se(e,this.context.quorum)>0||!await(r?this.#d():this.#c())?(this.#o=0,this.#s=!0,!1):(t.areShort=!r,this.member?.group.admitWaiting(),!0))}async#d(){if(this.#o++<Sm){let e=this.#h();if(this.#f())return!0;let t=new Promise(r=>this.waiter.wakeFlag.onWake(r));if(await this.#m(Promise.race([e,t])),this.#f())return!0;await this.#m(e)}return this.#f()?!0:this.#o<=Zk&&(this.#y()||this.#l())}async#l(){if(this.caller.options.waitMs>0)return!1;for(let e=0;e<Jk&&this.#e.hasFoundFree;e++)if(await this.#m(this.#h()),this.#y())return!0;return!1}async#c(){return this.#o++>=Sm?!1:(await this.#m(this.#h()),this.#y())}async#u(e){let t=x(this.context.quorum,e.filter(({kind:o})=>o==="held").length);if(this.isFollower||!t||this.caller.remainingWaitMs()<=0)return!1;let r=await this.waiter.subscribeToReleases(e);return await this.#i?.listenToOlderHolders()||r}#m(e){return this.caller.sleep(Number.POSITIVE_INFINITY,ve(e))}#f(){return this.#g(this.#t?.takeFromYounger())}#y(){return this.#g(this.#e.takeFree())}#g(e){return this.#n=e??this.#n,e!==void 0}#p(){this.#e.areShort||this.#h()}#h(){return this.#e.scan().then(()=>this.member?.group.admitWaiting())}};var yn=class{#e=!1;#t;#n;get whenOpen(){return this.#t??=new Promise(e=>{this.#e?e():this.#n=e}),this.#t}open(){this.#e=!0,this.#n?.()}};var fs=class{resources;#e;#t=new Set;#n=new yn;#r;#o=0;waitingCount=0;constructor(e,t){this.#e=e,this.resources=t;let r=e.tryTakeTurn(t);r!==void 0?this.#s(r):e.waitForTurn(t,this.#n.whenOpen).then(o=>{o!==void 0&&this.#t.size>0?this.#s(o):o?.leave()}),e.openGroup(this)}get leader(){return this.#t.values().next().value}join(e){let t=new Ea(this,this.#o++,e);return this.#t.add(t),this.waitingCount++===0&&this.#i(t,this.#t.size===1),t}admitWaiting(){let{leader:e}=this;for(let t of this.#t)if(this.waitingCount===0||!(t.isAdmitted||this.#i(t,t===e)))return}remove(e){if(!this.#t.delete(e))return;e.isAdmitted||this.waitingCount--;let{leader:t}=this;if(t!==void 0){t.isAdmitted&&t.rank>e.rank&&t.wake(),this.admitWaiting();return}this.#e.closeGroup(this),this.#n.open(),this.#r?.leave()}describeHolder(){return this.leader?.holder?.describeHolder()}describeOutage(){return this.leader?.holder?.describeOutage?.()}#s(e){this.#r=e,e.setHolder(this),this.admitWaiting()}#i(e,t){return this.#r===void 0||!e.tryAdmit(t)?!1:(this.waitingCount--,e.admit(),!0)}},Ea=class{group;rank;tryAdmit;isAdmitted=!1;holder;#e=new Set;constructor(e,t,r){this.group=e,this.rank=t,this.tryAdmit=r}get isLeader(){return this.group.leader===this}admit(){this.isAdmitted=!0,this.wake()}wake(){for(let e of this.#e)e()}stepBack(){this.isAdmitted=!1,this.group.waitingCount++}onWake(e){return this.#e.add(e),()=>this.#e.delete(e)}yieldsToOthers(){return!1}setHolder(e){this.holder=e}leave(){this.group.remove(this)}};var tr=class{#e=new Map;#t;constructor(e){this.#t=e}enter(e,t){let r=e.options.waitMs>0?this.#n(e,t):this.#r(e,t);return r.callerCount++,r}#n(e,t){let{localQueue:r}=e.services,o=r.findOpenGroup(t),s=o&&this.#e.get(o);if(s!==void 0)return s;let i=new fs(r,t);return this.#o(i,e,i)}#r(e,t){let r=JSON.stringify(t);return this.#e.get(r)??this.#o(r,e,void 0)}#o(e,t,r){let o={state:this.#t(t),group:r,callerCount:0,leave:()=>--o.callerCount===0&&this.#e.delete(e)};return this.#e.set(e,o),o}};function Bt({settings:n,cancellations:e,hasCluster:t},r,o){let s=io(r);e.throwIfClosed(s);let i=Pe(n,o),{permits:a}=i;if(a>0&&s.length>1)throw new RangeError(`a semaphore (permits) needs exactly one resource, got ${s.length}`);let d=s[0]??"",l=a>0?[Qe(n.prefix,d,0)]:s.length===1?[ne(n.prefix,d)]:s.map(c=>ne(n.prefix,c));return t&&tb(l),i.signal?.throwIfAborted(),{resources:s,keys:l,options:i,asyncContext:rn()}}function Em({options:n,keys:e}){return!n.shared&&n.permits===0&&!n.fair&&e.length===1}var hs=class{#e=new tr(e=>new cs(e));#t=new tr(()=>new ss);create(e,{keys:t,options:r,retryPolicy:o,transferTicket:s},i){let a=r.waitMs>0;if(s!==void 0)return new ns(e,s);if(o!==void 0)return new ds(e,o,i);if(r.permits>0)return new ms(e,this.#e);if(r.shared)return new is(e,this.#t);if(r.fair)return new rs(e);if(t.length>1&&a)return new os(e);let d=a&&!e.context.settings.waitForDisk;return new oe(e,{queue:d?as(e):void 0,turn:i})}};function tb(n){let[e,...t]=n;if(e===void 0)return;let r=t.find(({lock:o})=>Ae(o)!==Ae(e.lock));if(r!==void 0)throw new RangeError(`${e.resource} and ${r.resource} are in different hash slots of the cluster: give them the same {hash tag}`)}var nb=.5,rb=6500,ob=.25,sb=5,ib=1e3,ab=16;function Ca(n,e){let t,r,o=!1,s=d=>{!o&&n.isHeld&&n.mayExtend&&(r=e.setTimer(()=>{i()},d))},i=async()=>{t??=new AbortController;try{await n.extend({signal:t.signal})}catch(d){if(d instanceof U)return}s(Cm(n.remainingMs))},a=e.monotonicMs()+Cm(n.remainingMs);return n.callBefore(a,()=>s(a-e.monotonicMs())),()=>{o=!0,r?.cancel(),t?.abort()}}function Cm(n){let e=Math.max(n*nb,sb),t=n-rb;return t>=n*ob?Math.min(e,t):e}function _m(n,e,t){let{held:r}=n;return new Promise((o,s)=>{let i,a=!1,d=()=>{a=!0,s(r.lossError)},l=r.onEnd(()=>{r.isTransferred||(i=e.setTimer(d,ib,{keepsAlive:!0}))}),c=()=>{l(),i?.cancel()},u=f=>{try{r.isTransferred||n.ensureValid(),o(f)}catch(p){s(p)}c()},m=f=>{a&&r.lossError!==void 0?r.lossError.cause??=f:r.signal.aborted&&!r.isTransferred&&db(f,r.signal.reason),s(f),c()};t(n).then(u,m)})}function gn(n){return e=>$e.run(e.held,()=>n(e))}function db(n,e){let t=n;for(let r=0;r<ab&&k(t);r++){if(t===e)return;if(t.cause!==void 0){t=t.cause;continue}Reflect.set(t,"cause",e);return}}async function ps(n,e,t={}){let[r]=await Yn(n.context,_a(n,e,t));if(r===void 0)return;let{label:o,token:s,remainingMs:i,readers:a}=r;return{label:o,token:s,remainingMs:i,readers:a}}async function Mm(n,e,t){let r=await ps(n,e,t);if(r!==void 0||t.slot!==void 0)return r;let o=await lb(n.context,_a(n,e,{}).resource),i=(await Promise.all(o.map(a=>ps(n,e,{slot:a})))).flatMap((a,d)=>a===void 0?[]:{...a,slot:o[d]});return i[0]&&{...i[0],holders:i}}async function lb(n,e){let{inspections:t,cancellations:r,settings:o}=n;await t.whenEntered(r.forSignal(void 0));try{r.throwIfClosed();let s=yo(Ec(o.prefix,e,Un)),i=await gt(n,{resource:e,action:"inspect",request:s,parse:ls});return[...new Array(Un).keys()].filter(a=>i.some(({permits:d})=>d[a]?.kind!=="free"))}finally{t.leave()}}async function xm(n,e,t){let{context:r}=n,o=N("token",t.token,0,Fc),s=_a(n,e,t),i=(await Yn(r,s)).filter(d=>d.token===o);if(i.some(({readers:d})=>d>0))throw new RangeError(`${e} is held by readers, and forceRelease can't remove readers: wait for them to finish or expire`);let a=i.map(({remainingMs:d,value:l})=>{n.findHeld(l)?.markLost();let c=Math.ceil(Math.min(d,z))+r.restartPolicy.graceMs;return gt(r,{resource:e,action:"release",request:L({resources:[s],value:l},"waiters",0,c),parse:Ye})});return(await Promise.all(a)).flat().includes(1)}function _a({context:n},e,{slot:t}){n.cancellations.throwIfClosed();let[r=""]=io(e),{prefix:o}=n.settings;return t===void 0?ne(o,r):Qe(o,r,N("slot",t,0,Un-1))}var Tm=1e4,cb=1e3,ub=1e4,ys=class{#e;#t;#n=new AbortController;#r;#o;constructor(e,t,r,o){let{signal:s,onError:i=Om,...a}=o,d={...a,waitMs:Tm,signal:this.#n.signal};if(Bt(e.context,t,d),e.shutdown.isDraining)throw e.shutdown.createRefusal([t]);this.#e=e,this.#t=t;let l=()=>{this.resign()};s?.aborted===!0&&this.#n.abort(),s?.addEventListener("abort",l,{once:!0});let c=()=>this.#s("close()");e.shutdown.elections.add(c),this.#r=this.#i(r,d,i).finally(()=>{s?.removeEventListener("abort",l),e.shutdown.elections.delete(c)})}get isLeader(){return this.#o?.isHeld===!0&&!this.#o.signal.aborted}leader(){return ps(this.#e,this.#t)}async resign(){let e=this.#o;this.#s("resign()"),!(e!==void 0&&$e.enclosingLocks().includes(e.held))&&(await M(this.#e.context.settings.world,ub,void 0,ve(this.#r)),this.#e.shutdown.isDraining||await e?.release())}async[Symbol.asyncDispose](){await this.resign()}#s(e){this.#n.abort(),this.#o?.held.askHolderToStop(`is about to be released: ${e} was called`)}async#i(e,t,r){let{cancellations:o,settings:s}=this.#e.context,i=o.forSignal(this.#n.signal);for(;!i.isCancelled;){let a,d=await this.#e.campaign(this.#t,t,c=>a=this.#a(c,e)).then(()=>{},c=>i.isCancelled||mb(c)?void 0:{error:c}),l=await a??d;if(this.#o=void 0,l!==void 0){try{r(l.error)}catch(c){Om(c)}H(this.#e.context)?await M(Vc(s.world),Tm,i):await M(s.world,cb,i)}}}async#a(e,t){let{signal:r}=e;if(!this.#n.signal.aborted){this.#o=e;try{await gn(t)(e),r.aborted||await new Promise(o=>r.addEventListener("abort",o,{once:!0}));return}catch(o){return r.aborted&&fb(o)?void 0:{error:o}}}}};function mb(n){return n instanceof U||n instanceof C&&n.isContention}function fb(n){return n instanceof U||n?.name==="AbortError"}function Om(n){ie("TIDELOCK_ELECTION",`leader election: ${n instanceof Error?n.message:String(n)}`)}var hb=6e4;async function Pm(n,e,{periodMs:t,waitMs:r,...o},s){let{settings:i,cancellations:a,quorum:d}=n.context;N("periodMs",t,Re,z),Pe(i,{...o,waitMs:r??0});let l=i.world.monotonicMs(),c=r??0,u=!1,m=async f=>{if(u=!0,!await yb(n.context,e,t))return{ran:!1};f.ensureValid(),f.signal.throwIfAborted();let p=pb(i.world,e,t);try{return{ran:!0,value:await s(f)}}finally{p()}};for(let f=1;;f++)try{let p=await n.tryUsing(e,o,m);return p.ran?p.value:p}catch(p){if(u||!(p instanceof C)||p.isClosing||H(n.context))throw p;r===void 0&&ze(p.verdicts,d)>0&&(c=Math.max(t,hb));let g=l+c-i.world.monotonicMs();if(g<=0)throw p;n.outage.warnIfLong(l,p.verdicts,()=>p);let R=es(i.retry,f,()=>i.world.random());await M(i.world,Math.min(R,g),a.forSignal(o.signal))}}function pb(n,e,t){if(nn(n))return()=>{};let r,o=s=>{let i=()=>s>qn?o(s-qn):ie("TIDELOCK_SLOW_JOB",`The job ${e} has been running for two periods of ${t} ms, and all processes skip it while this run holds the lock. Find out why it hangs, and set maxHoldMs to limit a run.`);r=n.setTimer(i,Math.min(s,qn))};return o(2*t),()=>r.cancel()}async function yb(n,e,t){let{lock:r}=ne(`${n.settings.prefix}due:`,e),o=await gt(n,{resource:e,action:"read the schedule of",request:ra(r,t),parse:(s,i)=>{let[a,d]=Lm(s);return a==="due"||a==="early"?{instance:i,nextDue:d}:void 0},isEnough:s=>s.some(Am)});return o.some(Am)?!1:(await gt(n,{resource:e,action:"advance the schedule of",request:s=>{let i=o.find(a=>a.instance===s)?.nextDue;return i===void 0?void 0:ra(r,t,i)},parse:s=>Lm(s)[0]==="stored"||void 0}),!0)}function Am({nextDue:n}){return n===void 0}function Lm(n){return Array.isArray(n)?n.map(E):[]}var gb=Me({ttlMs:!0,minValidityMs:!0,signal:!0}),kb=[...$i,...Me({tolerate:!0,quorum:!0,clockRateBound:!0,instanceTimeoutMs:!0,spareAfterMs:!0,restart:!0,waitForDisk:!0,quarantineNewServers:!0,maxTtlMs:!0,tombstoneMs:!0,counterIdleMs:!0,prefix:!0,telemetry:!0,clock:!0,world:!0})],bb=Me({baseMs:!0,capMs:!0}),wb=Me({dataLoss:!0,amnesia:!0}),kn={acquire:{name:"acquire",callWithCallback:"using"},tryAcquire:{name:"tryAcquire",waitingCall:"acquire",callWithCallback:"tryUsing"},using:{name:"using",nonRenewingCall:"acquire"},tryUsing:{name:"tryUsing",waitingCall:"using",nonRenewingCall:"tryAcquire"},adopt:{name:"adopt with a callback",nonRenewingCall:"adopt without a callback"}},Ma={ttl:"ttlMs",duration:"ttlMs",lockTimeout:"ttlMs",expiry:"ttlMs",timeout:"waitMs",acquireTimeout:"waitMs",acquireAttemptsLimit:"waitMs",retryCount:"waitMs",retryAttempts:"waitMs",retryDelay:"retry",retryJitter:"retry",retryInterval:"retry",driftFactor:"clockRateBound",clockDriftFactor:"clockRateBound",refreshInterval:"renew",limit:"permits",keyPrefix:"prefix",automaticExtensionThreshold:"using() renews the lock automatically by the time half of its remaining time has passed"};function Im(n){let e=gs(n,kb,"Redlock");return xn(e?.tolerate,wb,{ownerName:"tolerate"}),e}function nr(n,e,t){let r=e[0],o=typeof r=="number",s=o?{ttlMs:r}:r===void 0?{}:gs(r,Pt,"a lock");if(e.length>1){let i=o&&n.waitingCall===void 0;i&&gs(e[1]??{},Pt,"a lock");for(let a=1;a<e.length;a++){let d=vb(n,s,e[a]);s=i&&a===1?d:Rb(d,{call:n,earlier:s,settings:t})}}return xa(n,s)}function Rb(n,{call:e,earlier:t,settings:r}){if(D(()=>Pe(r,n))!==void 0)return n;let{permits:o,shared:s}=n,i={...t,permits:o,shared:s};Pe(r,i);for(let[a,d]of Object.entries(n))try{let l={...i,[a]:d};Pe(r,l),i=l}catch(l){Ce(`${e.name} ignores ${a}: ${l.message}`)}return i}function vb(n,e,t){if(t==null)return e;if(typeof t!="object"){let o=typeof t=="function"?n.callWithCallback:void 0,s=o===void 0?"pass a TTL, options, or both":`use ${o} to run a callback`;return Ce(`${n.name} ignores an extra ${typeof t} argument: ${s}`),e}qm(t,Pt)||_e(t,Pt,{ownerName:n.name,aliases:Ma});let r={...t};for(let o in e){let s=e[o];s!==void 0&&((r[o]??s)!==s&&Ce(`${n.name} got ${o} twice, and ignores the second: pass it once`),r[o]=s)}return r}function xa(n,e){let{name:t,waitingCall:r,nonRenewingCall:o}=n;return r!==void 0&&e.waitMs&&Ce(`${t} never waits for a lock that is taken, even with waitMs. To wait, use ${r}, and catch the LockUnavailable error whose isContention is true.`),o!==void 0&&e.renew===!1&&Ce(`${t} always renews its lock, even with renew: false. To let the lock expire, set maxHoldMs, or use ${o}.`),e}function Nm(n){!(typeof n=="object"&&n!==null&&Sb(n))&&!(typeof n=="number"&&n>0)||(_e(n,["drainMs","timeoutMs","waitForLocks"],{ownerName:"close"}),Qa({waitForLocks:Object(n).waitForLocks}))}function Sb(n){let e=Object.getPrototypeOf(n);return e===null||Object.getPrototypeOf(e)===null}function bn(n,e,t){return xn(n,e,{ownerName:t,aliases:{...Ma,period:"periodMs",interval:"periodMs"}}),n}function Ta(n={}){return typeof n=="number"?{ttlMs:n}:gs(n,gb,"an extension")}function qm(n,e){for(let t in n)if(!e.includes(t))return!1;return!0}function gs(n,e,t){if(typeof n=="object"&&n!==null&&qm(n,e)&&!("retry"in n))return n;xn(n,e,{ownerName:t,aliases:Ma});let{retry:r}=Object(n);return typeof r!="function"&&xn(r,bb,{ownerName:"retry"}),n}import{AsyncLocalStorage as Eb}from"node:async_hooks";var Cb=256,rr=class{#e;#t=new Eb;#n=new Map;#r={rounds:0,grants:0,refusals:0,extensions:0,losses:0,releases:0,held:0};#o;constructor(e){this.#e=e}get quorum(){return this.#e().quorum}get instances(){return this.#e().instances}get counters(){let e={...this.#r};for(let{counters:t}of this.#n.keys())Vm(e,t);return e}run(e){let t=this.#t.getStore();if(t!==void 0)return e(t);this.#s();let r=this.#e();this.#o!==void 0&&r.close(this.#o);let o=this.#t.run(r,e,r);return this.#n.set(r,!0),o instanceof Promise?o.finally(()=>this.#n.has(r)&&this.#n.set(r,!1)):o}async close(e){this.#o??=e,this.#s(),await Promise.all([...this.#n.keys()].map(t=>t.close(e)))}#s(){for(let[e,t]of this.#n){let{counters:r}=e;(t||r.held>0)&&this.#n.size<Cb||(this.#n.delete(e),Vm(this.#r,{...r,held:0}))}}};function Vm(n,e){for(let t of Object.keys(n))n[t]+=e[t]}var _b=3;async function Fm(n,e,t){let r,o=t;try{for(;r===void 0;){let s=o===void 0?e.awaitTurn():!0,a=(typeof s=="boolean"?s:await s)?await Mb(n,e,o):void 0;if(o=void 0,a===void 0){let d=await e.awaitRetry();if(a=e.takeHandedOverLock(),a===void 0&&!d)throw n.createError(await e.findBlocker())}r=a!==void 0&&e.accept!==void 0?await e.accept(a):a}return r}catch(s){throw n.reportRefusal(s),s}finally{e.onFinished(r),r===void 0&&n.leaveNothingBehind()}}async function Mb(n,e,t){let{context:r,services:o,options:s,cancellation:i}=n;for(let a=0;;a++){let d=a===0&&t!==void 0?t:await xb(n,e);if(!d.isWon&&n.splitVotes.needsMoreAnswers(d)&&await M(r.settings.world,O(r.settings,s.ttlMs),i,d),n.recordRound(d),d.isWon)return d;i.throwIfCancelled();let c=d.round.hasExceededBudget&&n.attempts===1&&s.waitMs===0?await Tb(n,d):await o.recovery.recover(d.verdicts,d.claim.resources[0].lock);if(i.throwIfCancelled(),!(c&&a<_b)){e.onRefused?.(d.verdicts);return}}}async function xb(n,e){let{context:t,cancellation:r,resources:o}=n,{minValidityMs:s,label:i,awaitsSlowReplies:a}=n.options;r.throwIfCancelled();let d=V(t.settings,a?void 0:n.remainingWaitMs()),l=t.values.next(i),c=e.createRound(l,{minValidityMs:s,cancellation:r,maxReplyWaitMs:d}),u=()=>({outcome:c.round.phase,attempt:n.attempts+1,token:c.token}),m=t.reporter.span({operation:"round",resources:o,describe:u},()=>c.run());return e.afterRequest?.(l),await m,c}async function Tb(n,{pendingReleases:e}){let t=Math.min(V(n.context.settings,0),n.options.ttlMs);return await n.sleep(e.isAnsweredByQuorum?0:t,e),e.isAnsweredByQuorum}var wn=class{claim;#e;#t;#n;constructor(e,t){this.claim=t.claim,this.#e=e,this.#t=t.lease,this.#n=t.phase!=="won"}get lease(){return this.#t}get remainingMs(){if(this.#n)return 0;let e=ro(this.#t,X(this.#e));return this.#n=e<1,this.#n?0:e}get expiresAtMs(){let{since:e,ttlMs:t,driftMs:r}=this.#t;return e.wallMs+t-r}get keyTtlMs(){return Math.floor(this.#t.ttlMs-de(this.#t.since,X(this.#e)))}extend(e){if(this.remainingMs===0||e.phase!=="won"||e.claim!==this.claim)return!1;let t=X(this.#e);return ro(e.lease,t)>ro(this.#t,t)&&(this.#t=e.lease),!0}expire(){this.#n=!0}};var ks=class{deadline;token;#e;constructor({settings:e,quorum:t},r){this.deadline=new wn(e.world,r),this.token=r.token,this.#e=t.instances===1}extension(e,t){let{claim:r}=this.deadline,o=this.#t({ttlMs:e,token:this.token,action:"extend"});if(!t)return{...o,claim:r,ttlMs:e,isAcquisition:!1};let s=i=>le(i,"lost")?o:void 0;return{...Ie(r,e),fallback:s}}confirmation(){let{keyTtlMs:e,remainingMs:t}=this.deadline;return t>0?this.#t({ttlMs:e,token:this.token,action:"assert"}):void 0}copy(){let{claim:e,keyTtlMs:t,remainingMs:r}=this.deadline;return r>0?Tc(e,t,this.token):void 0}release(e){let{claim:t,lease:r}=this.deadline;return this.deadline.expire(),e?Nc(t,r.ttlMs):L(t,"waiters",r.ttlMs)}#t(e){let t=r=>{if(!le(r,"contested")||this.deadline.remainingMs===0)return;let[,o="",s]=r,i=s==="failback"||s==="replaced";return o!==e.insistsOn&&(!this.#e||i)?this.#t({...e,insistsOn:o}):void 0};return{...Ac(this.deadline.claim,e),fallback:t}}};async function Bm({reporter:n},{resources:e,value:t,token:r,winningRound:o},{at:s,hadEnded:i,run:a}){let d=({wasHeld:u})=>({was_held:u,token:r}),l=await n.span({operation:"release",resources:e,describe:d},a),c=de(o.lease.since,s);return n.releases.report(()=>({kind:"release",resources:e,value:t,token:r,hadEnded:i,heldMs:c,...l})),l}function bs({reporter:n,settings:e},t,{runner:r,outcome:o}){let{resources:s,value:i,token:a}=t;n.extensions.report(()=>({kind:"extension",resources:s,value:i,token:a,outcome:o,validityMs:t.remainingMs,tookMs:de(r.lease.since,X(e.world)),verdicts:r.verdicts}))}function Dm({reporter:n},e,{reason:t,lostAt:r,verdicts:o}){if(t==="released")return;let{resources:s,value:i,token:a,winningRound:d}=e,l=de(d.lease.since,r);n.losses.report(()=>({kind:"loss",resources:s,value:i,token:a,reason:t,heldMs:l,verdicts:o}))}var Um=[0,0,0,400,800,1600,Number.POSITIVE_INFINITY];async function Wm(n,e,t,r){e.ensureValid();let{settings:o,renewalCancellations:s,reporter:i}=n,a=ji(o,t,r.minValidityMs);if(!e.mayExtend)return e.remainingMs;let d=de(e.winningRound.lease.since,X(o.world)),l=Math.min(t,Math.floor(e.params.maxHoldMs-d)),c=s.forSignal(r.signal===void 0?void 0:Yi(r.signal));c.throwIfCancelled(),e.maintainer.copyToSpares();for(let u=1;;u++){let m=Ob(n,e,l,{minValidityMs:a,cancellation:c,patienceMs:Um[u-1]}),f=()=>({outcome:m.isWon?"extended":"refused",token:e.token});if(await i.span({operation:"extend",resources:e.resources,describe:f},()=>m.run()),e.applyExtension(m))return bs(n,e,{runner:m,outcome:"extended"}),e.remainingMs;e.ensureValid(),c.throwIfCancelled();let p=Ab(n,e,m),g=m.verdicts.some(({kind:R})=>R==="lost");if(e.lossRecord!==void 0||!g||u===Um.length)throw p;e.maintainer.copyToInstances(fn(m.round))}}function Ob(n,e,t,r){return new re(n,{...r,request:e.holder.extension(t,n.hasCluster),maxReplyWaitMs:Math.min(V(n.settings),e.holder.deadline.remainingMs),instancesToAsk:n.allInstances,onGrant:o=>e.onStoredAtInstance(o)})}function Ab(n,e,t){let{verdicts:r}=t;if(r.filter(({kind:i})=>i==="lost").length>=Fe(n.quorum)){let{loss:i}=e.markLost(r);return bs(n,e,{runner:t,outcome:"lost"}),i}let o=t.round.hasExceededBudget?"too-late":"refused";bs(n,e,{runner:t,outcome:o});let{resources:s}=e;return new C({resources:s,reason:o,verdicts:r,quorum:n.quorum.votes,attempts:1,action:"extend"})}var or=class{reason;verdicts;lostAt;detail;#e;#t;constructor(e,{reason:t,verdicts:r,lostAt:o,detail:s}){this.reason=t,this.verdicts=r,this.lostAt=o,this.detail=s,this.#e=e}get loss(){let{reason:e,verdicts:t,lostAt:r,detail:o}=this;return this.#t??=new U({resources:this.#e,reason:e,verdicts:t,atMs:r.wallMs,detail:o}),this.#t}};function ws(n,e){let t=new AbortController,{signal:r}=t,o=i=>({configurable:!0,get:()=>(e(),Reflect.get(Object.getPrototypeOf(r),i,r))}),s=()=>{if(r.aborted)throw r.reason};return Object.defineProperties(r,{aborted:o("aborted"),reason:o("reason"),throwIfAborted:{configurable:!0,writable:!0,value:s}}),n!==void 0&&t.abort(n.loss),t}var Lb=2e3,Pb=4,Ib=8,Nb=5,qb=1e3,Oa=50,Rs=class{hasCopiedToSpares=!1;#e;#t;#n;#r;#o;#s=Number.NEGATIVE_INFINITY;#i;#a;#d;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r}copyToSpares(){this.hasCopiedToSpares||(this.hasCopiedToSpares=!0,this.#e.batchers.length>1&&this.copyToInstances(fn(this.#n.winningRound.round)))}copyToInstances(e,t=Nb){let r=e.length>0?this.#n.holder.copy():void 0;if(r!==void 0)for(let o of e)this.#e.batchers[o]?.send(r,(s,i,a)=>{let d=fe(s);this.#e.batchers[o]?.health.onVote(d),(d.kind==="granted"||a)&&this.#n.onStoredAtInstance(o),d.kind==="held"&&this.#n.isHeld&&this.#l(o,t)})}#l(e,t){let r=this.#i??=[];r[e]??=this.#e.settings.world.setTimer(()=>{r[e]=void 0,this.copyToInstances([e],Math.min(2*t,qb))},t)}schedulePoll(){let{settings:e,restartPolicy:t}=this.#e;if(this.#o!==void 0||!this.#m())return;let r=Math.min(Lb,t.graceMs/Pb);this.#o=e.world.setTimer(()=>this.#f(),r)}startPolling(){let e=this.#a;this.#p(),this.#t.addPoller(e),this.#n.asyncContext.runInAsyncScope(()=>this.#g())}confirm(e){return this.#m()&&this.#u(Number.POSITIVE_INFINITY,e)}verifyForWaiter(){let e=this.#e.settings.world.monotonicMs();e-this.#s<Oa||(this.#s=e,this.copyToSpares(),this.#c())}#c(){this.#e.safeguards.reasserts&&this.#u(Ib)}#u(e,t){let{batchers:r,quorum:o}=this.#e,s=this.#n.holder.confirmation();if(s===void 0)return!1;let i=r.map(({instance:d})=>({instance:d.name,kind:"unanswered"})),a=this.#r??=r.map(()=>0);return r.forEach((d,l)=>{a[l]>=e||(a[l]++,d.send(s,(c,u,m)=>{let f=Ro(c);a[l]=0,i[l]={instance:d.instance.name,...f},this.#a&&this.#t.onAnswer(this.#a,l,f.kind==="down"?void 0:Bc(c)),(f.kind==="granted"||m)&&this.#n.onStoredAtInstance(l),i.filter(({kind:p})=>p==="lost").length>=o.votes&&this.#n.markLost(i),t?.(l)}))}),!0}stop(){let e=this.#a;if(this.#o?.cancel(),this.#i!==void 0)for(let t of this.#i)t?.cancel();this.#d!==void 0?this.#p():e!==void 0&&this.#t.removePoller(e),this.#a=void 0}#m(){let{safeguards:e,restartPolicy:t}=this.#e,{isHeld:r,isWatched:o}=this.#n;return r&&e.reasserts&&(o||t.mode!=="nothing")}#f(){this.#o=void 0,this.#n.isHeld&&(this.#a!==void 0&&this.#d===void 0?this.#g():this.#y())}#y(){let{holder:e,isWatched:t,askedAtMs:r}=this.#n,o=this.#a??=this.#t.watchOf(e.deadline.claim);if(t||this.#t.needsPoller(o)){this.startPolling();return}this.#d??=o.resting.add(this),o.graceFoundAtMs>=r&&this.confirm()}#g(){this.schedulePoll(),this.#m()&&this.#c()}#p(){this.#d!==void 0&&this.#a?.resting.remove(this.#d),this.#d=void 0}};var Vb=1e3,Fb=6e4,vs=class{#e;#t;#n;#r;constructor(e){this.#e=e}get hasSignal(){return this.#t!==void 0}get hasListeners(){return this.#n!==void 0}get isTiming(){return this.#r!==void 0}get signal(){return this.#o().signal}addListener(e){return this.#n??=new Set,this.#n.add(e),()=>this.#n?.delete(e)}checkDeadline(){let{world:e,remainingMs:t}=this.#e;if(t===0)return;let o=this.hasSignal||this.hasListeners?Vb:Fb;this.#r?.cancel(),this.#r=e.setTimer(()=>this.checkDeadline(),Math.min(t,o))}abort(e){this.#o().abort(e)}notify(e){if(this.#r?.cancel(),this.#t?.abort(e.loss),this.#n!==void 0)for(let t of this.#n)t()}#o(){return this.#t??=ws(this.#e.lossRecord,()=>this.#e.remainingMs),this.#t}};function Ss(n,e){return new Promise(t=>new Aa(n,e,t).send())}var Aa=class{dueAtMs;timerLink;#e;#t;#n;#r=[];#o;#s;#i;#a=!1;constructor(e,t,r){this.#e=e,this.#t=t,this.#n=r,this.#o=e.quorum.votes,this.#s=t.askedInstances.length-e.quorum.mayBeSilent,this.#i=t.askedInstances.length,this.dueAtMs=t.nowMs+O(e.settings,t.ttlMs)}send(){let{request:e,askedInstances:t,pendingReleases:r}=this.#t,o=(s,i)=>this.#l(s,i);for(let s=0;s<t.length;s++)r!==void 0?r.send(t[s],e,o):this.#e.batchers[t[s]]?.send(e,o);this.#e.sharedTimer.add(this)}onDue(){let{settings:e,sharedTimer:t}=this.#e,{nowMs:r,ttlMs:o}=this.#t,s=e.world.monotonicMs(),i=r+Math.min(this.#d(),o);Math.max(this.dueAtMs,s)>=i||t.isClosing?this.#m():(this.dueAtMs=Math.min(i,s+V(e,0)),t.add(this))}#d(){let{settings:e,safeguards:t}=this.#e,{isLockValid:r,nowMs:o}=this.#t,s=this.#s<=0,i=this.#u().filter(a=>a.mayAnswer());return!r||i.length<(s?this.#o:this.#s)?0:i.some(a=>a.isBusyAheadOf(o))?Number.POSITIVE_INFINITY:V(e,t.failsFast||s?0:void 0)}#l(e,t){if(this.#a)return;let r=Ye(e);this.#r[t]=e,this.#i--,r===this.#t.request.expectedAnswer&&this.#o--,r!==void 0&&this.#s--,(this.#o===0||!this.#c())&&this.#m()}#c(){if(this.#s>0)return this.#i>=this.#s;if(this.#i<this.#o)return!1;let{batchers:e,quorum:t}=this.#e;return this.#u().filter(o=>!o.wasUnresponsiveAt(this.#t.nowMs)).length>=this.#o||!x(t,e.filter(({health:o})=>o.isResponsive).length)}#u(){return this.#t.askedInstances.filter(t=>this.#r[t]===void 0).map(t=>this.#e.batchers[t].health)}#m(){let{batchers:e,sharedTimer:t}=this.#e,{askedInstances:r,request:o,lock:s}=this.#t;this.#a=!0,t.delete(this);let i=[],a=0;for(let d=0;d<e.length;d++){let{name:l}=e[d].instance,c=this.#r[d];a=Math.max(a,um(c)),c!==void 0?i.push(cm(l,c,o.expectedAnswer??1)):i.push({instance:l,kind:r.includes(d)?"unanswered":"not-asked"})}s?.reportReleasePublished(a),this.#n({wasHeld:this.#o===0,verdicts:i})}};import{createHash as Bb}from"node:crypto";var Gm="tidelock1",Db=8;function Hm(n){let e=Buffer.from(JSON.stringify(n)).toString("base64url");return`${Gm}.${e}.${$m(e)}`}function Km(n,e){let[t,r="",o,...s]=typeof n=="string"?n.split("."):[];if(t!==Gm)throw new TypeError("adopt() needs the string that lock.transfer() returned");let i=o===$m(r)&&s.length===0?Ub(r):void 0;if(i===void 0)throw new TypeError("the ticket is damaged: pass it on exactly as lock.transfer() returned it");if(i.prefix!==e)throw new TypeError(`the ticket is for locks with the prefix ${i.prefix}, but these have the prefix ${e}`);return i}function Ub(n){try{let e=JSON.parse(Buffer.from(n,"base64url").toString()),{resources:t,value:r,token:o,ttlMs:s,slot:i=0}=e;return Array.isArray(t)&&typeof r=="string"&&[o,s,i].every(Number.isSafeInteger)?e:void 0}catch{return}}function $m(n){return Bb("sha1").update(n).digest("hex").slice(0,Db)}var Wb=10,Es=class{params;winningRound;holder;dueAtMs;timerLink;ownerLink;#e;#t;#n;#r;#o;#s;#i;#a;constructor(e,t,r){this.#e=e,this.winningRound=t,this.#t=t,this.holder=new ks(e,t.ballot),this.params=r;let{since:o,ttlMs:s,driftMs:i}=t.lease;this.dueAtMs=o.monotonicMs+Math.min(t.tookMs+Wb,s-i),e.sharedTimer.add(this),r.turn.setHolder(this)}get resources(){return this.params.resources}get claim(){return this.winningRound.claim}get value(){return this.claim.value}get token(){return this.holder.token}get signal(){let e=this.#l(),t=this.isHeld&&!e.hasSignal,{signal:r}=e;return t&&(e.checkDeadline(),this.#n?.schedulePoll()),r}get remainingMs(){let e=this.holder.deadline.remainingMs;return e===0&&this.#s===void 0&&this.#u(this.#i==="release"?"released":"expired"),e}get isHeld(){return this.remainingMs>0}get isWatched(){return this.#r?.hasListeners===!0&&this.#e.restartPolicy.mode!=="nothing"||this.#r?.hasSignal===!0}get askedAtMs(){return this.winningRound.lease.since.monotonicMs}get maintainer(){return this.#n??=new Rs(this.#e,this.params.owner.watcher,this),this.#n}get nowMs(){return this.#e.settings.world.nowMs()}get expiresAtMs(){return this.holder.deadline.expiresAtMs}get world(){return this.#e.settings.world}get isReleased(){return this.#a!==void 0}get isTransferred(){return this.#i==="transfer"}get asyncContext(){return this.params.asyncContext}get slot(){return this.claim.slot}get verdicts(){return this.#t.verdicts}hasLessTimeThanNewLock(e){return this.remainingMs<e-jn(this.#e,e)}ensureValid(){if(!this.isHeld)throw this.#s?.loss}get mayExtend(){let{since:e,ttlMs:t}=this.holder.deadline.lease;return de(this.winningRound.lease.since,e)+t+Re<this.params.maxHoldMs}get lossRecord(){return this.#s}get lossError(){return this.#s?.loss}onEnd(e){return this.#l().addListener(e)}callBefore(e,t){this.timerLink!==void 0&&this.#o===void 0&&this.dueAtMs<e?this.#o=t:t()}askHolderToStop(e){let t=X(this.#e.settings.world),{loss:r}=new or(this.resources,{reason:"released",verdicts:[],lostAt:t,detail:e});this.asyncContext.runInAsyncScope(()=>this.#l().abort(r))}async transfer(e){if(this.claim.mode==="shared")throw new RangeError("a shared lock can't be transferred");await this.extend(e),this.ensureValid(),this.#i="transfer",this.#a=Promise.resolve({wasHeld:!1,verdicts:[]}),this.#u("released",[],void 0,"was transferred"),this.reportReleasePublished(0);let{resources:t,value:r,token:o,slot:s}=this,{ttlMs:i}=this.winningRound.lease;return Hm({prefix:this.#e.settings.prefix,resources:t,value:r,token:o,ttlMs:i,slot:s})}abandon(e){this.#i="abandon",this.#a=Promise.resolve({wasHeld:!1,verdicts:[]}),this.#u("expired",[],void 0,e)}describeHolder(){return Gt(this.value,this.holder.deadline.remainingMs)}verify(){this.isHeld&&this.world.monotonicMs()-this.askedAtMs>=Oa&&this.maintainer.verifyForWaiter()}markLost(e=[]){return this.#u("lost",e)}async extend(e){return this.ensureValid(),this.extendWithCheckedTtl(Qi(this.#e.settings,e.ttlMs??this.holder.deadline.lease.ttlMs),e)}extendWithCheckedTtl(e,t={}){return Wm(this.#e,this,e,t)}applyExtension(e){return this.holder.deadline.extend(e.ballot)?(this.#t=e,this.#l().checkDeadline(),this.maintainer.copyToInstances(fn(e.round)),this.maintainer.schedulePoll(),!0):!1}reportReleasePublished(e){this.params.owner.onReleasePublished(this,e)}release(){if(this.#a===void 0){let e=X(this.#e.settings.world);this.#i="release";let{releases:t}=this.#e.reporter;if(t.hasListeners){let r=()=>this.#d(e);this.#a=Bm(this.#e,this,{at:e,hadEnded:this.#s!==void 0,run:r})}else t.count++,this.#a=this.#d(e);this.winningRound.onLockReleased(),this.#u("released",[],e)}return this.#a}#d({monotonicMs:e}){let{winningRound:t}=this,{ttlMs:r}=this.holder.deadline.lease,o=this.#n!==void 0;return Ss(this.#e,{request:this.holder.release(this.params.wasUncontended&&this.#n?.hasCopiedToSpares!==!0),ttlMs:r,askedInstances:o?this.#e.allInstances:t.askedInstances,nowMs:e,isLockValid:this.#s===void 0,pendingReleases:o||t.mayGrantLate?t.pendingReleases:void 0,lock:this})}onStoredAtInstance(e){this.#i==="release"&&this.winningRound.pendingReleases.releaseLateGrant(e)}onDue(){this.asyncContext.runInAsyncScope(()=>{this.#o?.(),this.maintainer.copyToSpares(),this.#r?.isTiming!==!0&&this.#l().checkDeadline(),this.maintainer.schedulePoll()})}#l(){return this.#r??=new vs(this),this.#r}#c(){return this.mayExtend?`has expired (its TTL was ${this.holder.deadline.lease.ttlMs} ms)`:"has reached its maxHoldMs"}#u(e,t=[],r=X(this.#e.settings.world),o=e==="expired"?this.#c():void 0){if(this.#s!==void 0)return this.#s;let s=new or(this.resources,{reason:e,verdicts:t,lostAt:r,detail:o});return this.#s=s,this.holder.deadline.expire(),this.#n?.stop(),this.#e.sharedTimer.delete(this),this.asyncContext.runInAsyncScope(()=>{this.#r?.notify(s),this.params.owner.onEnd(this,e),Dm(this.#e,this,s)}),s}};var Cs=class{#e;#t=new Map;#n=[];#r=0;constructor(e){this.#e=e}watchOf({resources:e}){let t=e[0]?.lock??"",r=this.#e.batchers.map(s=>s.restartRecordKeyFor(t)).join(" "),o=this.#t.get(r)??{key:r,pollerCount:0,isReplacingPoller:!1,resting:new Y,graceEnds:[],graceFoundAtMs:Number.NEGATIVE_INFINITY};return this.#t.set(r,o),o}needsPoller(e){return e.pollerCount===0||this.#r<this.#e.safeguards.limits.idlePollers}addPoller(e){e.pollerCount++,this.#r++}removePoller(e){if(e.pollerCount--,this.#r--,!e.isReplacingPoller){for(e.isReplacingPoller=!0;e.resting.last!==void 0&&this.needsPoller(e);)e.resting.last.startPolling();e.isReplacingPoller=!1,e.pollerCount===0&&this.#t.delete(e.key)}}onAnswer(e,t,r){r===""||r===e.graceEnds[t]||(e.graceEnds[t]=r,r!==void 0&&(e.graceFoundAtMs=this.#e.settings.world.monotonicMs(),this.#o(t).add(e.resting.toArray())))}onReconnect(e,t){this.#n[e]?.abandon(),this.#n[e]=void 0,this.#o(e).add(t)}#o(e){return this.#n[e]??=new La(e,this.#e.safeguards.limits.confirmations),this.#n[e]}},La=class{#e;#t;#n=new Set;#r=0;#o=e=>{e===this.#e&&--this.#r<=this.#t/2&&this.#s()};constructor(e,t){this.#t=t,this.#e=e}add(e){for(let t of e)this.#n.add(t);this.#s()}abandon(){this.#n.clear()}#s(){for(let e of this.#n){if(this.#r>=this.#t)return;this.#n.delete(e),e.confirm(this.#o)&&this.#r++}}};var _s=class{#e=new WeakMap;add(e,t){this.#e.set(e,t)}find(e){for(let t of $e.enclosingLocks()){let r=this.#e.get(t);if(r?.permits!==e.permits||!t.isHeld)continue;let o=e.resources.filter(s=>r.resources.includes(s));if(o.length!==0){if(o.length<e.resources.length)throw new RangeError(Gb(o,e));if(r.isShared&&!e.isShared)throw new RangeError(`cannot upgrade the read lock on ${o.join(", ")} to a write lock, because the call would wait for itself: acquire the write lock in the outer call`);return t}}}};function Gb(n,e){let t=e.resources.filter(r=>!n.includes(r));return`the outer call holds ${n.join(", ")} but not ${t.join(", ")}, so this call would wait for itself: lock all of them in the outer call`}var sr=class{resources;value;token;#e;#t;#n;constructor(e,{isNested:t=!1}={}){this.#e=e,this.#t=t,this.resources=e.resources,this.value=e.value,this.token=e.token}get held(){return this.#e}get isNested(){return this.#t}get slot(){return this.#e.slot}get signal(){return this.#e.signal}get aborted(){return this.signal.aborted}get error(){return this.signal.reason}get remainingMs(){return this.#n===void 0?this.#e.remainingMs:0}get isHeld(){return this.remainingMs>0}get verdicts(){return this.#e.verdicts}ensureValid(){if(this.#n!==void 0)throw this.#r();this.#e.ensureValid()}async extend(e={}){let t=Ta(e);return this.ensureValid(),this.#e.extend(t)}release(){return this.#t?(this.#n??={wasHeld:this.#e.isHeld,verdicts:[]},Promise.resolve(this.#n)):this.#e.release()}async transfer(e={}){if(this.#t)throw new RangeError("a reentrant lock can only be transferred by the call that acquired it");return this.#e.transfer(Ta(e))}async[Symbol.asyncDispose](){await this.release()}#r(){return new U({resources:this.resources,reason:"released",atMs:this.#e.nowMs})}};var Ms=class{#e=0;#t=new Y;#n=new Y;#r=new Set;#o=[];get acquisitionCount(){return this.#e}get lockCount(){return this.#t.size}get callbackCount(){return this.#n.size}listLocks(){return this.#t.toArray()}listLocksOfCallbacks(){return this.#n.toArray().map(({held:e})=>e)}addAcquisition(){this.#e++}removeAcquisition(){this.#e--,this.#s()}addLock(e){e.ownerLink=this.#t.add(e)}removeLock(e){e.ownerLink!==void 0&&this.#t.remove(e.ownerLink),this.#s()}addCallback(e){return this.#n.add({held:e})}removeCallback(e){this.#r.delete(e.value),this.#n.remove(e),this.#s()}markAsClosing(e){let t=this.#n.toArray().filter(({held:r})=>e.includes(r));for(let r of t)this.#r.add(r);return t.length>0}areAllCallbacksClosing(){return this.#r.size===this.#n.size}hasLockWithoutCallback(){if(this.#t.size>this.#n.size)return!0;let e=new Set(this.listLocksOfCallbacks());return this.listLocks().some(t=>!e.has(t))}until(e){let t=new yn;return this.#o.push({isMet:e,latch:t}),this.#s(),t.whenOpen}#s(){for(let{isMet:e,latch:t}of this.#o)e()&&t.open()}};var Hb=1e4,Pa=5,xs=class{elections=new Set;#e;#t;#n;#r;#o=[];constructor(e,t){this.#e=e,this.#t=t}get isDraining(){return this.#n?.drainMs!==void 0}assertAdmitted(e){if(this.isDraining&&$e.enclosingLocks().length===0)throw this.createRefusal(e)}createRefusal(e){let t=this.#e.context.quorum.votes;return new C({resources:e,reason:"refused",verdicts:[],quorum:t,attempts:0,isClosing:!0})}onLockEnded(e){this.#n!==void 0&&this.#o.push(e)}async close(e){if(this.#n===void 0){this.#n=e;let t=r=>{};this.#r=new Promise(r=>t=r),t(this.#s(e))}if(!this.#t.markAsClosing($e.enclosingLocks()))return this.#r;await Promise.race([this.#r,this.#t.until(()=>this.#d())])}async#s({drainMs:e,timeoutMs:t=Hb}){let{context:r,recovery:o}=this.#e;if(e!==void 0){for(let i of[...this.elections])i();await this.#u(e,()=>this.#t.acquisitionCount===0&&!this.#a)}if(r.cancellations.close(this.isDraining?i=>this.createRefusal(i):void 0),r.sharedTimer.cancelAll(),o.close(),this.#a){for(let i of this.#t.listLocks())i.askHolderToStop("is about to be released: close() was called");await this.#u(t,()=>!this.#a)}r.renewalCancellations.close(),this.#l();let s=[...this.#t.listLocks(),...this.#o];await Promise.allSettled(s.filter(i=>i.isReleased||!this.isDraining).map(i=>i.release())),await this.#c()}get#i(){return this.isDraining||this.#n?.waitForLocks===!0}get#a(){return this.#t.callbackCount>0||this.#i&&this.#t.lockCount>0}#d(){return this.#t.areAllCallbacksClosing()&&!(this.#i&&this.#t.hasLockWithoutCallback())}#l(){let t=(this.#i?this.#t.listLocks():this.#t.listLocksOfCallbacks()).filter(({isHeld:i})=>i);if(t.length===0)return;let r=[...new Set(t.flatMap(({resources:i})=>i))],o=r.length>Pa?` and ${r.length-Pa} more`:"",s=this.isDraining?"The lock is left to expire. Exit now, or another process may start the same work beside it.":"The lock is released, so another process may start the same work beside it. Use close({ drainMs }) instead.";if(nn(this.#e.context.settings.world)||ie("TIDELOCK_SHUTDOWN",`close() timed out while work was still running under the lock on ${r.slice(0,Pa).join(", ")}${o}. ${s}`),this.isDraining)for(let i of t)i.isHeld&&i.abandon("was left to expire: close() timed out")}async#c(){let{context:e,cleanUps:t,releaseFeed:r}=this.#e,{sharedTimer:o,endOfTick:s,endOfTurn:i,batchers:a,settings:d}=e,l=t.size>0?O(d,d.ttlMs):0;await M(d.world,l,void 0,ve(Promise.all(t))),r.close(),o.fireAll(),await Promise.all([s.whenDrained(),i.whenDrained()]),await Promise.all(a.map(c=>c.close())),o.stopIfIdle()}#u(e,t){return M(this.#e.context.settings.world,e,void 0,ve(this.#t.until(t)))}};function Ia(n){return n+99*Math.max(0,n-17e11)}function Qm(n,e){if(n.every(Dt))return Kb(n,e.earlier);let t=n.some(({kind:r})=>r!=="amnesiac"&&r!=="silent");return n.flatMap((r,o)=>{if(r.kind==="amnesiac")return t?[$b(n,o,r.marker)??Qb(o,e.quarantineMs)]:[];if(r.kind!=="unrecovered"||e.graceEndedAtMs(o)!==r.untilMs)return[];let s=jb(n,e),{untilMs:i}=r;return s===void 0?[]:[{instance:o,step:"recover",initialCounter:Math.max(s,Ia(i)),untilMs:i}]})}function Dt(n){return n.kind==="amnesiac"}function Kb(n,e){if(!Na(n,e))return[];let t=n.map(({marker:o})=>o),r=Ia(Math.max(...n.map(({nowMs:o})=>o)));return t.map((o,s)=>({instance:s,step:"bootstrap",initialCounter:r,markers:t}))}function Na(n,e){return n.every(({marker:t},r)=>{let o=e[r];return o!==void 0&&Dt(o)&&o.marker===t})}function $b(n,e,t){for(let r of n)if(r.kind==="voting"&&r.bootstrapMarkers.includes(t))return{instance:e,step:"bootstrap",initialCounter:r.high,markers:r.bootstrapMarkers}}function Qb(n,e){return{instance:n,step:"quarantine",durationMs:e}}function jb(n,e){let t=o=>n.filter(s=>s.kind===o).length;return t("voting")>=Fe(e.quorum)||t("voting")+t("unrecovered")>=e.quorum.votes?Math.max(...n.map(o=>"high"in o?o.high:0)):void 0}function jm(n){switch(n.step){case"bootstrap":return[n.step,String(n.initialCounter),n.markers.join(" ")];case"quarantine":return[n.step,"0",String(n.durationMs)];case"recover":return[n.step,String(n.initialCounter),String(n.untilMs)]}}function qa(n){if(k(n))return{kind:"silent",error:n.message};if(!Array.isArray(n))return{kind:"silent"};let[e,t]=[q(n[1]),q(n[2])];switch(E(n[0])){case"voting":return Number.isFinite(e)?{kind:"voting",high:e,bootstrapMarkers:n.slice(2).map(r=>E(r)??"")}:{kind:"silent"};case"amnesiac":return Number.isFinite(e)?{kind:"amnesiac",nowMs:e,marker:E(n[2])??""}:{kind:"silent"};case"quarantined":return{kind:"quarantined",remainingMs:e,high:t};case"unrecovered":return Number.isFinite(e+t)?{kind:"unrecovered",untilMs:e,high:t}:{kind:"silent"};default:return{kind:"silent"}}}var Ym=250,Xm=9,Ts=class{#e;#t=new Map;constructor(e){this.#e=e}recover(e,t){let{settings:r,restartPolicy:o}=this.#e;if(o.mode==="nothing"||!e.some(Yb))return zm;let s=this.#r(t);return s.runningRecovery!==void 0?s.runningRecovery:r.world.monotonicMs()<s.nextReadAtMs?zm:(s.runningRecovery=this.#o(s,e,t).finally(()=>{s.runningRecovery=void 0}),s.runningRecovery)}listMissingInstances(e){let{batchers:t,settings:r}=this.#e,{lastStates:o}=this.#r(e),s=`no answer within ${V(r,0)} ms`,i=o.some(Dt)&&o.every(d=>Dt(d)||d.kind==="silent"),a=o.flatMap((d,l)=>{if(d.kind!=="silent")return[];let{instance:c}=t[l];return[`${c.name}: ${c.connectionError?.()?.message??d.error??s}`]});return i?a:[]}rejoinAfter(e,t){let{settings:r,batchers:o,cancellations:s}=this.#e;if(o.length===1||s.isClosed)return;let i=this.#r(e),a=async()=>{i.graceEndTimer=void 0;let d=await this.#s(i,e);this.#n(e,d),await this.recover(d,e)};i.graceEndTimer??=r.world.setTimer(()=>{a()},t+Ym*r.world.random())}onReconnect(e){let{batchers:t,restartPolicy:r,settings:o}=this.#e,s=t[e];if(t.length===1||r.mode==="nothing"||s.isSharded||!t.some(({isUsed:d})=>d))return;let i=s.restartRecordKeyFor(""),a=[o.world.randomName(Xm)];s.send({script:"inspect",keys:[],args:a,firstKey:i},d=>{let l=qa(d);Dt(l)&&this.recover([l],i)})}close(){for(let{graceEndTimer:e}of this.#t.values())e?.cancel()}#n(e,t){let r=t.flatMap(o=>o.kind==="quarantined"&&o.remainingMs>0?[o.remainingMs]:[]);r.length>0&&this.rejoinAfter(e,Math.min(...r))}#r(e){let t=this.#e.batchers.map(o=>o.restartRecordKeyFor(e)).join(" "),r=this.#t.get(t);return r===void 0&&(r={lastStates:[],runningRecovery:void 0,nextReadAtMs:0,graceEndTimer:void 0},this.#t.set(t,r)),r}async#o(e,t,r){let{quorum:o,restartPolicy:s,settings:i}=this.#e,a=e.lastStates,d=await this.#s(e,r);d.every(Dt)&&!Na(d,a)&&(a=d,d=await this.#s(e,r));let l=Qm(d,{quorum:o,earlier:a,quarantineMs:s.graceMs,graceEndedAtMs:f=>{let p=t[f];return p?.kind==="unrecovered"?p.untilMs:void 0}});await Promise.all(l.map(f=>this.#i(f.instance,r,"admit",jm(f)))),l.some(({step:f})=>f==="quarantine")&&this.rejoinAfter(r,s.graceMs);let u=d.some(({kind:f},p)=>f==="voting"&&a[p]?.kind==="amnesiac")||l.some(({step:f})=>f!=="quarantine"),m=Ym*(.5+i.world.random());return e.nextReadAtMs=u?0:i.world.monotonicMs()+m,u}async#s(e,t){let{batchers:r,settings:o}=this.#e,s=o.world.randomName(Xm),i=new Array(r.length).fill({kind:"silent"}),a=()=>{},d=r.map(async(c,u)=>{let m=qa(await this.#i(u,t,"inspect",[`${s}.${u}`]));i[u]=m,m.kind==="voting"&&a()}),l;return await new Promise(c=>{let u=O(o,o.maxTtlMs);a=()=>{l??=o.world.setTimer(()=>c(void 0),u,{keepsAlive:!0})},Promise.all(d).then(c)}),a=()=>{},l?.cancel(),e.lastStates=i.map((c,u)=>{let m=e.lastStates[u];return c.kind==="silent"&&m!==void 0&&m.kind!=="silent"?m:c}),[...i]}#i(e,t,r,o){let{batchers:s,settings:i}=this.#e,a=s[e],d={script:r,keys:[],args:o,firstKey:a.restartRecordKeyFor(t)};return new Promise(l=>{let u=a.instance.connectionError?.()!==void 0?O(i,i.maxTtlMs):V(i,0),m=i.world.setTimer(()=>l(void 0),u,{keepsAlive:!0});a.send(d,f=>{m.cancel(),l(f)})})}};function Yb({kind:n}){return n==="amnesiac"||n==="unrecovered"}var zm=Promise.resolve(!1);var Xb=8,Os=class{#e;#t;#n;#r=0;#o=0;#s=0;#i=!1;#a=!0;constructor(e,t){this.#e=e,this.#t=t}get count(){return this.#r}get hasRechecksLeft(){return this.#o>0}allowRechecks(e){this.#o=e}spendRecheck(){return this.hasRechecksLeft?(this.#o--,!0):!1}needsMoreAnswers({rivalValues:{length:e},expectsAnswer:t}){let{quorum:r,settings:o}=this.#e;return e>0&&e<=r.mayBeSilent&&t&&o.world.isManual!==!0}get retriesAtOnce(){return this.#r===1&&!this.#a}get hasWonTieBreak(){return this.#r>0&&this.#i}recordRound(e,t){let r=t.find(({kind:s})=>s==="granted"||s==="held");this.#a=Va(t,"granted")>0;let o=r?.kind==="granted"||!this.#a;this.record(this.#d(e,t),e.lastAnswerMs,o)}record(e,t,r){this.#r=e?this.#r+1:0,this.#s=t,this.#i=r}extraDelayMs(){if(this.#r===0||this.#s===0)return 0;let e=this.#e.settings.world.random(),t=this.#i?(this.#r-1)*e:1.5+this.#r*e;return Math.min(t*this.#s,K)}#d(e,t){let{quorum:r}=this.#e,[o,s]=[Va(t,"granted"),e.rivalValues];if(s.length===0)return o>0&&(Va(t,"lost")>0||x(r,o)&&!e.round.hasExceededBudget);let i=!Ht({reason:"refused",verdicts:t,quorum:r.votes});if(o===0&&(s.length>r.mayBeSilent||i))return!1;let a=d=>x(r,s.filter(l=>l===d).length);return!s.some(a)&&!this.#l(e)}#l({rivalValues:e,lastAnswerMs:t}){let{settings:r}=this.#e,o=r.world.monotonicMs(),s=e.map(a=>{let{firstAtMs:d=o,count:l=0}=this.#n?.get(a)??{};return[a,{firstAtMs:d,count:l+1}]});this.#n=new Map(s);let i=r.spareAfterMs+O(r,this.#t)+2*t;return s.some(([,{firstAtMs:a,count:d}])=>o-a>i||d>=Xb)}};function Va(n,e){return n.filter(t=>t.kind===e).length}var Zm=12,zb=10,Jm=3e4,As=class{services;context;resources;keys;options;cancellation;splitVotes;attempts=0;unavailableReason="queued";#e;#t;#n;#r;constructor(e,t,r){this.services=e,this.context=e.context,this.resources=t.resources,this.keys=t.keys,this.options=t.options,this.cancellation=this.context.cancellations.forSignal(t.options.signal,t.resources),this.splitVotes=new Os(this.context,t.options.ttlMs),this.#e=t.isCampaign??!1,this.#t=r??this.#s()}get waitedMs(){return this.#s()-this.#t}get verdicts(){return this.unavailableReason==="behind"?[]:this.#n?.verdicts??[]}get mustRepeatSplitVote(){let{count:e}=this.splitVotes;return this.options.waitMs===0&&e>0&&e<=Zm}remainingWaitMs(){if(H(this.context))return 0;let{waitMs:e,waitsOutGrace:t}=this.options,r=t?this.services.graceEndsAtMs-this.#t:0;return this.#t+Math.min(Math.max(r,0),Jm+e)+e-this.#s()}async sleep(e,t){await M(this.context.settings.world,e,this.cancellation,t),this.cancellation.throwIfCancelled()}backoffMs(){let{world:e}=this.context.settings;if(this.splitVotes.retriesAtOnce)return 0;let t=this.splitVotes.count||this.attempts;return es(this.options.retry,t,()=>e.random())+this.splitVotes.extraDelayMs()}async pause({waker:e,expiriesMs:t,maxMs:r=K,retryDelayMs:o}){let{settings:s,quorum:i}=this.context,a=Se(this.verdicts,i),d=t??(a>0?[a]:void 0),l=d===void 0?(this.splitVotes.count===0?o:void 0)??this.backoffMs():Math.min(...d,r)+s.world.random()*zb;await this.sleep(Math.min(l,this.remainingWaitMs()),e),a>0&&await this.services.outage.untilGracePoll(this),this.cancellation.throwIfCancelled()}async awaitReconnect(e){await this.services.outage.untilReconnected(this,()=>this.#o(this.#s(),e)),this.cancellation.throwIfCancelled()}recordRound(e){let t=e.isWon?[]:e.verdicts;if(this.#n=e,this.services.outage.recordAttempt(t),e.reportRound(this.resources,++this.attempts),e.isWon)return;let r=s=>t.some(i=>i.kind===s);this.unavailableReason=e.round.hasExceededBudget&&!r("held")?"too-late":"refused",this.splitVotes.recordRound(e,t);let o=Se(t,this.context.quorum);o>0&&o<=Jm&&(this.services.graceEndsAtMs=this.#s()+o),!this.cancellation.isCancelled&&this.remainingWaitMs()>0&&this.#o(e.lease.since.monotonicMs)}forgetRound(){this.#n=void 0,this.unavailableReason="queued"}describeHolder(){return this.#n?.rival}describeOutage(){let{verdicts:e,unavailableReason:t}=this;if(!(t!=="refused"||this.#n?.isWon))return Ht({reason:t,verdicts:e,quorum:this.context.quorum.votes})?void 0:e}createError(e){let{context:t,resources:r,attempts:o}=this,s=H(t),i=e?.describeOutage?.(),a=i??this.#n?.verdicts??[],d={reason:s||i!==void 0?"refused":this.unavailableReason,verdicts:s?Ho(t,a):a,quorum:t.quorum.votes,isSplit:this.splitVotes.count>Zm&&this.options.waitMs===0},l=!Ht(d)&&{advice:Rm(d.verdicts,t.quorum),missing:this.services.recovery.listMissingInstances(this.keys[0].lock)},c=e?.describeHolder()??this.describeHolder();return new C({...d,resources:r,attempts:o,holder:c,...l})}leaveNothingBehind(){let e=this.attempts===1&&!this.verdicts.some(({kind:t})=>t==="granted");this.options.waitMs===0&&e&&!this.cancellation.isCancelled||(this.#n?.isWon===!1&&this.#n.cancel(),je(this.context))}reportRefusal(e){this.#e&&e instanceof C&&e.isContention||this.context.reporter.refusals.report(()=>({kind:"refusal",resources:this.resources,reason:e instanceof C&&!e.isClosing?e.reason:"aborted",attempts:this.attempts,waitedMs:this.waitedMs,verdicts:e instanceof C?e.verdicts:this.#n?.verdicts??[]}))}#o(e,t){let r=this.unavailableReason==="too-late"?this.verdicts:(t??this).describeOutage?.();r===void 0?this.#r=void 0:this.services.outage.warnIfLong(this.#r??=e,r,()=>this.createError(t))}#s(){return this.context.settings.world.monotonicMs()}};var Zb=100,ef=1e4,Jb=4e4,Ls=class{#e;#t=new Set;#n=Number.NEGATIVE_INFINITY;#r=Number.NEGATIVE_INFINITY;#o;constructor(e){this.#e=e}async untilReconnected(e,t){let{cancellation:r}=e;for(;pt(this.#e)&&e.remainingWaitMs()>0&&!r.isCancelled;){t?.();for(let o of this.#e.batchers)o.probeWhileReconnecting();await this.#s(Math.min(e.remainingWaitMs(),K),r)}}async untilGracePoll(e){let{cancellation:t}=e;for(;e.remainingWaitMs()>0&&!t.isCancelled;){let r=this.#e.settings.world.monotonicMs();if(r>=this.#n)return;if(r-this.#r>=Zb){this.#r=r;return}await this.#s(Math.min(e.remainingWaitMs(),this.#n-r,K),t)}}recordAttempt(e){let{batchers:t,quorum:r,settings:o}=this.#e,s=t.some(({isSharded:a})=>a)?0:Se(e,r),i=o.world.monotonicMs();this.#n=s===0?Number.NEGATIVE_INFINITY:i+s}warnIfLong(e,t,r){let{quorum:o,settings:s}=this.#e,i=s.world.monotonicMs(),a=this.#o!==void 0&&e<=this.#o+ef,d=ze(t,o)>0?Jb:ef;if(!a&&i-e<d||(this.#o=i,a||nn(s.world)))return;let l=Math.round((i-e)/1e3);ie("TIDELOCK_OUTAGE",`A lock call is still waiting for Redis after ${l} s: ${r().message}`)}wakeAll(){for(let e of[...this.#t])e()}onWake(e){return this.#t.add(e),()=>{this.#t.delete(e)}}#s(e,t){return M(this.#e.settings.world,e,t,this)}};var Ps=class{#e;#t;#n;#r=new Set;#o=new Map;#s=new Set;#i;totalListenersAdded=0;#a=!1;constructor(e,t,r){this.#i=r,this.#t=e,this.#n=t,this.#e=e.batchers.map(o=>this.#l(o,0))}whenReady(e){let t=this.#e,r=new Promise(o=>{for(let s of t)s.then(()=>this.isOpen&&o())});return Promise.race([Promise.all(t),Promise.all([r,...e.map(o=>t[o])])])}get isOpen(){return this.#o.size>=this.#t.quorum.votes}isConfirmedBy(e){return this.#o.has(e)}get hasListeners(){return this.#r.size>0}add(e){this.totalListenersAdded++,this.#r.add(e)}remove(e){this.#r.delete(e)}#d(e,t){this.#r.size===0&&this.#i?.(e,t,this.#n);for(let r of this.#r)r.onMessage(e,t,this.#n)}close(){this.#a=!0;for(let e of this.#s)e.cancel();for(let e of this.#o.values())e();this.#o.clear()}async#l(e,t){let[r,o]=[!1,!1],s=this.#t.batchers.indexOf(e),i=()=>{o||(o=!0,r&&this.#o.delete(s)&&this.#c(e,0))},a=await e.subscribe(this.#n,d=>this.#d(d,s),i);if(this.#a)return a?.();if(a===void 0||o)return this.#c(e,t+1);if(r=!0,this.#o.set(s,a),t>0)for(let d of this.#r)d.onMissedMessages()}#c(e,t){if(this.#a||e.instance.subscribe===void 0)return;let{world:r}=this.#t.settings,o=Math.min(100*2**Math.min(t,10),5e3),s=r.setTimer(()=>{this.#s.delete(s),this.#l(e,Math.max(t,1))},o*(.5+r.random()/2));this.#s.add(s)}};var tf=5e3,ew=3,tw=256,nw=6e4,rw=500,Is=class{#e;#t=new Map;#n=new Map;#r=new Map;#o=new Map;constructor(e){this.#e=e}get isActive(){return this.#t.size>0||this.#r.size>0}isOpen(e){return this.#t.get(e)?.isOpen??!1}has(e){return this.#t.has(e)}isOpenOn(e,t){return this.#t.get(e)?.isConfirmedBy(t)??!1}remainingYieldMs([e=""]){let t=this.#r.get(e);return t===void 0?0:t+ew-this.#e.settings.world.monotonicMs()}subscribe(e,t,r){let{settings:o}=this.#e,s=e.map(a=>this.#i(a,r));for(let a of s)a.add(t);let i=()=>e.every(a=>this.isOpen(a));return{get isConfirmedByQuorum(){return i()},ready:async(a,d=[])=>{if(i())return;let l=Math.min(O(o,a),V(o,0));await M(o.world,l,void 0,ve(Promise.all(s.map(c=>c.whenReady(d)))))},close:()=>{for(let a of s)a.remove(t);for(let a of e)this.#a(a)}}}followRequest(e){let t=this.#e.allInstances.map(r=>this.isOpenOn(e,r));return(r,o)=>{le(r,"held")&&r.includes("unheard")&&t[o]&&this.isOpenOn(e,o)&&this.#s(o)}}recordLocalRelease(e,t,r){if(r===0&&this.#r.size===0)return;let[o=""]=e;this.#r.delete(o),!(r<=t.filter(({channel:s})=>this.#t.has(s)).length)&&(this.#r.size>=tw&&this.#r.clear(),this.#r.set(o,this.#e.settings.world.monotonicMs()))}close(){for(let e of[...this.#t.keys()])this.#d(e)}#s(e){let{batchers:t,settings:r}=this.#e,o=r.world.monotonicMs(),{atMs:s=Number.NEGATIVE_INFINITY,pauseMs:i=0}=this.#o.get(e)??{};if(o<s+i)return;let d=o>s+i+tf?rw:Math.min(2*i,nw);this.#o.set(e,{atMs:o,pauseMs:d}),t[e]?.instance.dropSubscriptions?.()}#i(e,t){let r=this.#t.get(e)??new Ps(this.#e,e,t);return this.#t.set(e,r),r}#a(e){let t=this.#t.get(e);if(t===void 0||t.hasListeners||this.#n.has(e))return;let{totalListenersAdded:r}=t,o=this.#e.settings.world.setTimer(()=>{this.#n.delete(e),t.totalListenersAdded===r?this.#d(e):this.#a(e)},tf);this.#n.set(e,o)}#d(e){this.#n.get(e)?.cancel(),this.#n.delete(e),this.#t.get(e)?.close(),this.#t.delete(e)}};var ow=1024,Ns=class{#e;#t=new Map;#n=0;constructor(e=ow){this.#e=e}add(e,t){if(this.#t.set(kr(t),e),this.#t.size<=this.#e)return;let[r=0]=this.#t.keys();this.#t.delete(r),this.#n=Math.max(this.#n,r)}delete(e){this.#t.delete(kr(e))}mayContain(e,t){let r=kr(t);return r<=this.#n||this.#t.get(r)===e}};var Rn=class{context;work=new Ms;shutdown;#e;#t=new hs;#n;#r=Number.NEGATIVE_INFINITY;#o;#s=()=>{let{cancellations:e}=this.context;e.hasWaitingCalls&&H(this.context)&&e.interrupt()};constructor(e,t={},r={},o={naming:"prefixed"}){let s=rm(e,t,r,{layout:o,onReconnect:i=>this.#g(i),onGracePeriod:(i,a)=>this.#e.recovery.rejoinAfter(i,a),isInUse:()=>this.#p(),onReachable:()=>this.#e.outage.wakeAll()});this.context=s;for(let i of e)i.onClosed?.(this.#s);this.#e={context:s,clientId:s.values.clientId,recovery:new Ts(s),releaseFeed:new Is(s),localQueue:new Jo,outage:new Ls(s),onOrphanedGrant:(i,a,d)=>this.#h(i,a,d),unreleasedLocks:new Ns,cleanUps:new Set,olderClientSeenAtMs:Number.NEGATIVE_INFINITY,graceEndsAtMs:Number.NEGATIVE_INFINITY},this.shutdown=new xs(this.#e,this.work),this.#n={watcher:new Cs(s),onEnd:(i,a)=>this.#y(i,a),onReleasePublished:({params:i,claim:a},d)=>{this.#e.releaseFeed.recordLocalRelease(i.channels,a.resources,d),i.turn.leave()}}}get quorum(){return this.context.quorum}get outage(){return this.#e.outage}get instances(){return this.context.batchers.map(({instance:e})=>e.name)}get counters(){return this.context.reporter.counters(this.work.lockCount)}findHeld(e){return this.work.listLocks().find(t=>t.value===e)}acquire(e,t={}){return new Promise(r=>this.#i(Bt(this.context,e,t),r))}acquireValidated(e){return new Promise(t=>this.#i(e,t))}async tryAcquire(e,t={}){let r={...Bt(this.context,e,{...t,waitMs:0}),isTry:!0};return this.acquireValidated(r).catch(nf)}async using(e,t,r){return await this.#f(await this.acquire(e,t),t,gn(r))}async tryUsing(e,t,r){let o=await this.tryAcquire(e,t);return o===void 0?{ran:!1}:{ran:!0,value:await this.#f(o,t,gn(r))}}async campaign(e,t,r){let o={...Bt(this.context,e,t),isTry:!0,isCampaign:!0};return this.#f(await this.acquireValidated(o),t,r)}async adopt(e,t={}){let{settings:r}=this.context,o=Km(e,r.prefix),s=t.ttlMs??Math.min(o.ttlMs,r.maxTtlMs),i=Bt(this.context,o.resources,{...t,ttlMs:s}),{prefix:a,resources:d,slot:l}=o;this.shutdown.assertAdmitted(d);let c=l===void 0?i.keys:[Qe(a,d[0],l)];return this.#c({...i,keys:c,transferTicket:o})}async usingAdopted(e,t,r){return this.#f(await this.adopt(e,{...t,renew:!1}),{renew:!1},gn(r))}close(e={}){return this.shutdown.close(e)}#i(e,t){let{throttle:r,cancellations:o,settings:s}=this.context;if(this.shutdown.assertAdmitted(e.resources),!r.isFull){this.#a(e,t);return}let{waitMs:i,awaitsSlowReplies:a,waitsOutGrace:d,signal:l}=e.options,c=o.forSignal(l,e.resources),u=!a&&!d,m=u?{...e,calledAtMs:s.world.monotonicMs()}:e,f=()=>{c.throwIfCancelled(),this.#a(m,t)};this.work.addAcquisition(),r.whenEntered(c,u?i:void 0).then(f).catch(p=>t(Promise.reject(p))).then(()=>{r.leave(),this.work.removeAcquisition()})}#a(e,t){let r=this.#d(e);if(r===void 0){t(this.#m(e)??this.#c(e));return}let o=this.#l(e);this.work.addAcquisition(),o.start(()=>{if(o.isWon){o.reportRound(e.resources,1);let s=[e.keys[0].channel];t(this.#u(e,{winningRound:o,turn:r,attempts:1,waitedMs:o.tookMs,wasUncontended:!0},s)),this.work.removeAcquisition()}else{let s={turn:r,lost:o};t(Promise.resolve().then(()=>this.#c(e,s))),Promise.resolve().then(()=>this.work.removeAcquisition())}})}#d(e){let{reporter:t}=this.context,{releaseFeed:r,localQueue:o,clientId:s}=this.#e;if(!(!Em(e)||e.options.reentrant)&&!(t.rounds.hasListeners||t.grants.hasListeners)){if(e.options.waitMs===0)return Xe;if(r.isActive){let i=e.keys[0];if(r.isOpen(Zn(i,s))||r.remainingYieldMs([i.channel])>0)return}return o.tryTakeTurn(e.resources)}}#l({keys:e,options:t,calledAtMs:r}){let{ttlMs:o,minValidityMs:s,signal:i,label:a,waitMs:d,awaitsSlowReplies:l}=t,{tokenHints:c,cancellations:u,instanceSelector:m,settings:f}=this.context,p=r===void 0?d:r+d-f.world.monotonicMs(),g={resources:e,value:this.context.values.next(a)};return new re(this.context,{request:ho(g,o,c.next()),minValidityMs:s,cancellation:i===void 0?void 0:u.forSignal(i),instancesToAsk:m.selectFor(e[0].lock),maxReplyWaitMs:V(f,l?void 0:p)})}#c(e,t){let{resources:r}=e,o=new As(this.#e,e,e.calledAtMs??t?.lost.lease.since.monotonicMs),s=async()=>{this.work.addAcquisition();try{let c=this.#t.create(o,e,t?.turn),u=await Fm(o,c,t?.lost),{attempts:m,waitedMs:f}=o,p={winningRound:u,turn:c.turn,attempts:m,waitedMs:f,wasUncontended:!1};return this.#u(e,p,c.channels)}finally{this.work.removeAcquisition()}},{reporter:i}=this.context;if(!i.hasSpans)return s();let a,d=()=>s().catch(c=>{if(a=c,e.isTry!==!0)throw c;return nf(c)}),l=c=>({outcome:c===void 0?"refused":"granted",token:c?.token??0,attempts:o.attempts});return i.span({operation:"acquire",resources:r,describe:l},d).then(c=>c??Promise.reject(a))}#u({resources:e,options:t,asyncContext:r},o,s){let{winningRound:i,turn:a,attempts:d,waitedMs:l,wasUncontended:c}=o,{reporter:u,cancellations:m}=this.context,{maxHoldMs:f}=t,p=new Es(this.context,i,{resources:e,channels:s,turn:a,maxHoldMs:f,wasUncontended:c,asyncContext:r,owner:this.#n});return this.work.addLock(p),u.grants.report(()=>{let{value:g,token:R,remainingMs:$}=p;return{kind:"grant",resources:e,value:g,token:R,attempts:d,waitedMs:l,validityMs:$}}),this.#k(i),this.#r>=p.askedAtMs&&p.maintainer.confirm(),t.renew&&p.onEnd(Ca(p,p.world)),m.isClosed?p.release().then(()=>Promise.reject(m.createClosedError(e))):new sr(p)}#m({resources:e,options:t}){let{reentrant:r,permits:o,shared:s,ttlMs:i,minValidityMs:a,signal:d}=t,l=r?this.#o?.find({resources:e,permits:o,isShared:s}):void 0;if(l===void 0)return;let c=new sr(l,{isNested:!0});return l.hasLessTimeThanNewLock(i)?l.extend({ttlMs:i,minValidityMs:a,...d!==void 0&&{signal:d}}).then(()=>c):Promise.resolve(c)}async#f(e,t,r){let{world:o,renew:s}=this.context.settings,{held:i,resources:a}=e;t.reentrant===!0&&!e.isNested&&(this.#o??=new _s,this.#o.add(i,{resources:a,permits:t.permits??0,isShared:t.shared??!1}));let d=this.work.addCallback(i),l=(t.renew??s)&&!e.isNested?void 0:Ca(i,o);try{return await _m(e,o,r)}finally{l?.();try{await e.release()}finally{this.work.removeCallback(d)}}}#y(e,t){let{turn:r}=e.params;this.shutdown.onLockEnded(e),this.work.removeLock(e),this.#k(e.winningRound),(t!=="released"||!r.yieldsToOthers())&&r.leave()}#g(e){this.#r=this.context.settings.world.monotonicMs();let t=this.work.listLocks().map(({maintainer:r})=>r);this.#n.watcher.onReconnect(e,t),this.#e.outage.wakeAll(),this.#e.recovery.onReconnect(e)}#p(){let{cancellations:e,sharedTimer:t}=this.context;return this.work.lockCount>0||e.hasWaitingCalls||t.hasOperations}#h(e,t,r){let o=lt(t)?.value;o===void 0||this.#e.unreleasedLocks.mayContain(e.lock,o)||kt(this.context.batchers[r],{resources:[e],value:o},this.context.settings.ttlMs)}#k(e){e.hasRefusal&&this.#e.recovery.recover(e.verdicts,e.claim.resources[0]?.lock??"")}};function nf(n){if(!(n instanceof C&&n.isContention))throw n}var Fa=["ttlMs","label","maxHoldMs","signal"],Ba=class{#e;constructor(e,t={}){if(!Array.isArray(e))throw new TypeError("Redlock takes an array of clients: new Redlock([client])");if(new Set(e.map(_r)).size<e.length)throw new RangeError("the same client is listed twice: pass one client for each Redis server");let r=Im(t).world??Xl(t.clock)??eo(e),o=Jr(e).map((i,a)=>t.clock===void 0||i===e[a]?i:zl(i,t.clock,e.length)),s=()=>new Rn(o,r===void 0?t:{...t,world:r});this.#e=et()?new rr(s):s()}#t(e){return this.#e instanceof rr?this.#e.run(e):e(this.#e)}get quorum(){return this.#e.quorum}get counters(){return this.#e.counters}get instances(){return this.#e.instances}acquire(e,...t){try{return this.#t(r=>r.acquire(e,nr(kn.acquire,t,r.context.settings)))}catch(r){return Promise.reject(r)}}async tryAcquire(e,...t){return this.#t(r=>r.tryAcquire(e,nr(kn.tryAcquire,t,r.context.settings)))}async using(e,...t){let r=ir("using",t.pop());return await this.#t(o=>o.using(e,nr(kn.using,t,o.context.settings),r))}async tryUsing(e,...t){let r=ir("tryUsing",t.pop());return this.#t(o=>{let s=nr(kn.tryUsing,t,o.context.settings);return o.tryUsing(e,s,r)})}async runOnce(e,t,r){if(typeof t!="object"||t===null)throw new TypeError("runOnce needs { periodMs } as its second argument");return bn(t,["periodMs","waitMs",...Fa],"runOnce"),this.#t(o=>Pm(o,qs(e),t,ir("runOnce",r)))}elect(e,t,r={}){return bn(r,["onError",...Fa],"elect"),this.#t(o=>new ys(o,qs(e),ir("elect",t),r))}async adopt(e,...t){let[r={},o]=t,s=typeof r=="function"?{}:bn(r,["waitMs","renew",...Fa],"adopt"),i=typeof r=="function"?r:o;return i===void 0?this.#t(a=>a.adopt(e,s)):(xa(kn.adopt,s),this.#t(a=>a.usingAdopted(e,s,ir("adopt",i))))}async inspect(e,t={}){return this.#t(r=>Mm(r,qs(e),bn(t,["slot"],"inspect")))}async forceRelease(e,t){if(t?.token===void 0)throw new TypeError("forceRelease needs { token }, the fencing token of the holder to remove: inspect() reports it");return this.#t(r=>xm(r,qs(e),bn(t,["token","slot"],"forceRelease")))}async close(e){Nm(e);let{drainMs:t,timeoutMs:r,waitForLocks:o}=e??{};await this.#e.close({...t!==void 0&&{drainMs:N("drainMs",t,0,z)},...r!==void 0&&{timeoutMs:N("timeoutMs",r,0,z)},waitForLocks:o===!0})}async[Symbol.asyncDispose](){await this.close()}};function sw(n,e={}){return new uo(n,e)}function ir(n,e){if(typeof e!="function")throw new TypeError(`${n} needs a callback, got ${typeof e}`);return e}function qs(n){if(typeof n!="string")throw new TypeError(`a lock name must be a string, got ${typeof n}`);return n}var Ua={};mf(Ua,{ExecutionError:()=>Ee,LockError:()=>ar,NO_QUORUM_MESSAGE:()=>lr,ResourceLockedError:()=>vn,UnconfirmedReleaseError:()=>Ut,createAlreadyExpiredError:()=>Sn,createNoQuorumError:()=>dr,describeGrace:()=>Da,statsOf:()=>cr});var vn=class n extends Error{static{ue(n,"ResourceLockedError")}constructor(e){super(e),this.name="ResourceLockedError"}},Ee=class n extends Error{static{ue(n,"ExecutionError")}attempts;constructor(e,t,r){super(e,r),this.name="ExecutionError",this.attempts=t}},ar=class n extends Error{static{ue(n,"LockError")}attempts;constructor(e="Failed to lock the resource.",t=0,r){super(e,r),this.name="LockError",this.attempts=t}},Ut=class extends Error{constructor(e){super(`Redis hasn't confirmed the release of ${e.join(", ")}. tidelock keeps trying until the lock expires`),this.name="UnconfirmedRelease"}};function dr(n,e,t=""){return new Ee(lr+t,n.map(r=>Promise.resolve(r)),e===void 0?void 0:{cause:e})}var lr="The operation was unable to achieve a quorum during its retry window.";function Da(n,e){let t=Se(n,e);if(t===0)return"";let r=Sa(n,t);return r!==void 0?` ${r}.`:` Redis has restarted or failed over, and grants no locks during a grace period, for ${Math.ceil(t/1e3)} s more. ${va}.`}function Sn(n){return new Ee("Cannot extend an already-expired lock.",[],n===void 0?void 0:{cause:n})}function cr(n,e,t){let r=new Set,o=new Map;for(let s=0;s<e.length;s++){let i=e[s],a=n[s],d=iw(i,t);d!==void 0?o.set(a,d):(i.kind==="granted"||i.kind==="released")&&r.add(a)}return{membershipSize:n.length,quorumSize:Math.floor(n.length/2)+1,votesFor:r,votesAgainst:o}}function iw(n,e){switch(n.kind){case"granted":case"released":case"not-asked":return;case"unanswered":return"connectionError"in n?n.connectionError:void 0;case"held":case"lost":case"gone":return new vn(`The operation was applied to: 0 of the ${e} requested resources.`);case"down":return n.cause;default:return n.connectionError??new Error(`Redis at ${n.instance}: ${Tn(n)}`)}}var Ve=Symbol("grant"),se=class{redlock;resources;value;settings;token;constructor(e,t,r,o,s,i,a){if(this.redlock=e,this.resources=t,this.value=r,this.settings=i,typeof o=="number")return new bt(e,t,r,o,s);if(a===void 0){this.token=En(r).token,this.attempts=o,this.expiration=s;return}this.token=a.heldLock.token,this[Ve]=a,Object.defineProperty(this,"attempts",aw),Object.defineProperty(this,"expiration",dw)}release(){return this.redlock.release(this)}extend(e){return this.redlock.extend(this,e)}unlock(e){return this.redlock.unlock(this,e)}},aw={enumerable:!0,configurable:!0,get(){let n=this[Ve];return n.attempts??=n.computeAttempts(),n.attempts}},dw={enumerable:!0,configurable:!0,get(){let n=this[Ve],{remainingMs:e,nowMs:t}=n.heldLock;return e>0?Math.min(n.expiration,Math.ceil(t+e)+1):(n.expiration=Math.min(n.expiration,t-1),n.expiration)},set(n){this[Ve].expiration=n}};function En(n){let[,e,t]=/^(.+@.*)\|(\d+)$/.exec(n)??[];return e===void 0?{value:n,token:void 0}:{value:e,token:Number(t)}}var bt=class{redlock;resource;value;attempts;attemptsRemaining;lock;constructor(e,t,r,o,s=0,i){this.attempts=s,this.redlock=e,this.resource=t,this.value=r??"",this.lock=i??new se(e,[t].flat(),this.value,[],o)}get expiration(){return this.lock.expiration}set expiration(e){this.lock.expiration=e}get token(){return this.lock.token}unlock(e){return this.redlock.unlock(this,e)}extend(e,t){return Ga(this.redlock,this,e,t)}};Object.setPrototypeOf(bt.prototype,se.prototype);function Vs(n){return"resource"in n&&!("resources"in n)}function Wa(n,{lock:e,resource:t,value:r,expiration:o}){let s=[t].flat();return e instanceof se&&e.value===r&&JSON.stringify(e.resources)===JSON.stringify(s)?e:new se(n,s,r,[],o)}function Ga(n,e,t,r){let o=`resource "${e.resource}"`,s=Fs(n.extend(Wa(n,e),Number(t)),a=>a===0?`Cannot extend lock on ${o} because the lock has already expired.`:`Exceeded ${a-1} attempts to lock the ${o}.`),i=a=>Object.assign(e,{lock:a,expiration:a.expiration});return ur(s.then(i),r)}function Fs(n,e){return n.catch(t=>{if(!(t instanceof Ee))throw t;let r=t.message.startsWith(lr)?t.message.slice(lr.length):"";throw new ar(e(t.attempts.length)+r,t.attempts.length,{cause:t})})}function ur(n,e){return typeof e=="function"&&n.then(t=>e(null,t),t=>e(t)),n}import{EventEmitter as Mw}from"node:events";var rf=6e4,cw=1e3,Bs=class{#e;#t;#n;#r;#o=Jn;constructor({context:e,outage:t},r){let o=Math.max(...e.batchers.map(({instance:s})=>s.maxQueueMs?.()??rf));this.#e=e,this.#t=t,this.#n=e.settings.world,this.#r=this.#n.monotonicMs()+Math.min(o&&o*r,rf)}covers(e){let t=ze(e,this.#e.quorum);return t>0&&this.#n.monotonicMs()+t<=this.#r}async untilNextAttempt(e){let t=ze(e,this.#e.quorum),r=Math.min(Math.max(t,this.#o),cw);t<=Jn&&(this.#o*=2);let o=this.#e.cancellations.forSignal(void 0);await M(this.#n,r+Jn*this.#n.random(),o);let s=()=>H(this.#e)?0:this.#r-this.#n.monotonicMs();await this.#t.untilGracePoll({cancellation:o,remainingWaitMs:s})}};var uw=Object.freeze({driftFactor:.01,retryCount:10,retryDelay:200,retryJitter:100,automaticExtensionThreshold:500});function of(n){let{tidelockPrefix:e}=n??{};e!==void 0&&Wn("tidelockPrefix",e);let t={...mr(uw,n),...e!==void 0&&{tidelockPrefix:e}},r=n?.db;return r===void 0?t:{...t,db:Number.isInteger(r)&&r>=0&&r<=15?r:0}}function mr(n,e){if(e==null||e===n)return n;let t=(i,a)=>typeof i=="number"?i:a,{restart:r=n.restart,quarantineNewServers:o=n.quarantineNewServers,label:s=n.label}=e;return{driftFactor:t(e.driftFactor,n.driftFactor),retryCount:t(e.retryCount,n.retryCount),retryDelay:t(e.retryDelay,n.retryDelay),retryJitter:t(e.retryJitter,n.retryJitter),automaticExtensionThreshold:t(e.automaticExtensionThreshold,n.automaticExtensionThreshold),...n.db!==void 0&&{db:n.db},...n.tidelockPrefix!==void 0&&{tidelockPrefix:n.tidelockPrefix},...(e.allowShardingProxy??n.allowShardingProxy)===!0&&{allowShardingProxy:!0},...r!==void 0&&{restart:r},...o!==void 0&&{quarantineNewServers:o},...typeof s=="string"&&{label:s}}}function wt({retryCount:n}){return n===-1?Number.POSITIVE_INFINITY:Math.max(Math.ceil(n),0)||0}function sf({retryDelay:n,retryJitter:e},t){return Math.max(1,n+(2*t-1)*e||0)}function af({retryDelay:n,retryJitter:e}){let t=e>n?(n+e)**2/(4*e):n;return Math.max(1,t||0)}var mw=10,Ds=class extends Y{},Us=class{#e;#t;#n;#r;#o;#s;#i=[];#a;#d=!1;#l=0;#c=0;#u=0;#m=0;#f;constructor(e,t,r,o){this.#e=e,this.#t=t,this.#n=t.locks.context.settings.world,this.#r=r,this.#o=o,this.#s=o.length===1?[String(o[0])]:[...new Set(o.map(String))].sort()}async acquire(e,t){if(Ws(e),this.#s.length===0)return this.#_("",e,t);if(this.#t.isCrossSlot(this.#s))throw dr([],new RangeError("the resources are in different hash slots: give them the same {hash tag}"));let r=wt(this.#r);this.#m=this.#n.monotonicMs();let o=r*this.meanDelayMs;for(let s=o;;)try{this.#t.isWorthProbingFirst&&await this.#y();let{held:i}=await this.#t.acquire(this.#s,e,s,this,this.#r.label);i.params.turn.leave();let a=String(this.#o[0]);return this.#r.allowShardingProxy!==!0&&this.#t.shardCheck.isNeeded(a)&&await this.#t.shardCheck.verify(a,i),(!i.params.wasUncontended||s<o)&&!this.#d&&this.#R(Math.min(this.#w(),r)),i.winningRound.hasRefusal&&this.#P(i),this.#C(i,t)}catch(i){if(!(i instanceof C))throw i;let a=await this.#g(i,s,o);if(a===void 0)throw await this.#M(i,e);s=a}}async#y(){let e=await this.#t.awaitReplies(this.#s);if(e===void 0){this.#f=void 0,this.#m=this.#n.monotonicMs();return}this.onRefusal(e);let[t,{votes:r}]=[this.#s,this.#t.locks.quorum];throw new C({resources:t,reason:"refused",verdicts:e,quorum:r,attempts:1})}async#g(e,t,r){if(this.#h)return;if(this.#b(e.verdicts))return await this.#f?.untilNextAttempt(e.verdicts),this.#m=this.#n.monotonicMs(),r;let o=wt(this.#r);if(e.isContention){let s=Math.max(this.#m,this.#t.stalledAtMs)+r-this.#n.monotonicMs();return s>$n&&this.#l<=o?s:t===0?void 0:0}if(this.#p(e.verdicts)&&this.#u++<mw&&(this.#f=void 0,await this.#t.awaitReplies(this.#s)===void 0))return this.#m=this.#n.monotonicMs(),r;if(!(this.#l>o||++this.#c>o))return t===0&&await this.#k(),0}#p(e){let t=(...o)=>e.filter(({kind:s})=>o.includes(s)).length,r=t("timed-out","unanswered");return r>0&&r+t("granted","released")>=this.#t.locks.quorum.votes}get#h(){return H(this.#t.locks.context)}async#k(){this.#h||await M(this.#n,this.delayMs(),this.#t.locks.context.cancellations.forSignal(void 0))}async#M(e,t){this.#R(wt(this.#r)+1),e.isContention&&this.#t.clients.length>1&&await this.#t.awaitPendingReleases(this.#s,t);let r=Da(e.verdicts,this.#t.locks.quorum);return dr(this.#i,e,r)}#b(e){let{context:t}=this.#t.locks;return ze(e,t.quorum)===0?!1:(this.#f??=new Bs(this.#t.locks,wt(this.#r)+1),this.#f.covers(e))}get meanDelayMs(){return af(this.#r)}delayMs(){return sf(this.#r,this.#n.random())}onRefusal(e){if(this.#d=this.#b(e),this.#d){this.#m=this.#n.monotonicMs();return}this.#p(e)||this.#l++,this.#a=this.#E(e),this.#R(Math.min(this.#w(),wt(this.#r)))}#w(){let e=Math.floor((this.#n.monotonicMs()-this.#m)/this.meanDelayMs);return this.#a===void 0?e:e+1}#R(e){if(this.#r.retryCount===-1||this.#i.length>=e)return;let t=this.#a??this.#x();for(;this.#i.length<e;)this.#i.push(t)}#x(){let{clients:e,locks:t}=this.#t,r=t.instances.map(o=>({instance:o,kind:"lost"}));return cr(e,r,this.#s.length)}async extend(e,t){Ws(t);let r=this.#T(e);for(let o=wt(this.#r);;){if(e.expiration<this.#n.nowMs())throw Sn(r?.lossError);try{let s=this.#O(e,r,t);je(this.#t.locks.context);let i=await s;return e.expiration=0,i}catch(s){if(!(s instanceof C||s instanceof U))throw s;if(this.#L(s.verdicts),this.#p(s.verdicts)||o--,s instanceof U||o<0||this.#h)throw this.#A(s);await this.#k()}}}async release(e,t){let r=this.#n.nowMs(),o=this.#T(e),s=o!==void 0&&!o.isReleased,i=s?o.expiresAtMs:e.expiration;e.expiration=0;let a=s?o.release():this.#S(e);je(this.#t.locks.context);let d=t.add(a),l;try{l=await a}finally{t.remove(d)}let{wasHeld:c,verdicts:u}=l;if(c)return{attempts:[Promise.resolve(this.#E(u))],start:r};let m=r<i&&(!s||o.lossError?.reason==="released"),f=u.filter(({kind:p})=>p==="gone").length;if(!m||f>=Fe(this.#t.locks.quorum))throw this.#L(u),this.#A();return this.#v(e,{start:r,expiration:i},u)}async#v(e,{start:t,expiration:r},o){let{settings:s,quorum:i}=this.#t.locks.context,a=Math.max(t+V(s),r),d=wt(this.#r);for(let l=o;;{verdicts:l}=await this.#S(e)){let c=l.map(m=>m.kind==="gone"?{...m,kind:"released"}:m);if(c.filter(({kind:m})=>m==="released").length>=i.votes)return{attempts:[...this.#i,this.#E(c)].map(f=>Promise.resolve(f)),start:t};if(this.#L(c),this.#n.nowMs()>=a||this.#h||!this.#p(c)&&d--<=0)throw this.#A(new Ut(this.#s));await this.#k()}}async#S({value:e}){return this.#s.length===0?{wasHeld:!0,verdicts:[]}:this.#t.releaseRebuilt(this.#s,e)}async#O(e,t,r){if(t!==void 0)return await t.extendWithCheckedTtl(r),this.#C(t,e.settings);if(this.#s.length===0)return this.#_(e.value,r,e.settings);let{isWon:o,ballot:s,verdicts:i}=await this.#t.extendRebuilt(this.#s,En(e.value).value,r),a=Math.floor(new wn(this.#n,s).expiresAtMs);if(o)return new se(this.#e,this.#o,e.value,[],a,e.settings);let[d,{quorum:l}]=[this.#s,this.#t.locks];throw i.filter(({kind:c})=>c==="lost").length>=Fe(l)?new U({resources:d,reason:"lost",atMs:this.#n.nowMs(),verdicts:i}):new C({resources:d,reason:"refused",verdicts:i,quorum:l.votes,attempts:1,action:"extend"})}#T(e){let t=e[Ve]?.heldLock;if(t!==void 0)return t;let r=this.#t.locks.findHeld(En(e.value).value);return JSON.stringify(r?.resources)===JSON.stringify(this.#s)?r:void 0}#C(e,t){let o={heldLock:e,computeAttempts:()=>{let s=cr(this.#t.clients,e.verdicts,this.#s.length);return[...this.#i,s].map(i=>Promise.resolve(i))},expiration:Math.floor(e.expiresAtMs)};return new se(this.#e,this.#o,`${e.value}|${e.token}`,[],0,t,o)}#_(e,t,r){let o=t-jn(this.#t.locks.context,t),s=Math.floor(this.#n.nowMs()+o);return new se(this.#e,this.#o,e,[],s,r)}#L(e){let t=this.#E(e);this.#r.retryCount!==-1&&this.#i.push(t)}#P(e){try{this.#E(e.verdicts)}catch(t){throw e.release(),t}}#E(e){let t=cr(this.#t.clients,e,this.#s.length);if(t.votesAgainst.size===0)return t;for(let r of t.votesAgainst.values())this.#e.listenerCount("error")>0&&this.#e.emit("error",r),r instanceof vn||this.#e.emit("clientError",r);return t}#A(e){return dr(this.#i,e)}};function Ws(n){if(!Number.isSafeInteger(n))throw new Error("Duration must be an integer value in milliseconds.");if(n<Re)throw new Ee(`Duration must be at least ${Re} milliseconds, got ${n}.`,[])}var Ha=8,fw=32,hw="This Redis is a proxy in front of several shards, where tidelock/node-redlock and the redlock package wouldn't see each other's locks. If no process uses that package, set allowShardingProxy: true.",Gs=class{#e;#t=new Set;#n=!1;constructor(e){this.#e=e}isNeeded(e){return this.#t.size>Ha||this.#t.has(e)?!1:!this.#e.batchers.every(({isSharded:t})=>t)}async verify(e,t){let{settings:r,quorum:o}=this.#e,{claim:s,resources:i}=t,a=this.#t.size===Ha&&!this.#n;a&&(this.#n=!0);let d=Array.from({length:a?fw:0},()=>r.prefix+r.world.randomName(8)),l=Ie(s,Math.max(1,t.holder.deadline.keyTtlMs)),c=await Promise.all([e,...d].map(g=>re.runConfirmation(this.#e,{...l,firstKey:g})));a&&(this.#n=!1);let u=c.find(({isWon:g})=>!g)?.verdicts;u===void 0&&(a||this.#t.size<Ha)&&this.#t.add(e);let m=t.winningRound.verdicts;if(!t.isHeld)throw await t.release(),new C({resources:i,reason:"too-late",verdicts:m,quorum:o.votes,attempts:1});if(u===void 0)return;let f=u.some(({kind:g},R)=>g==="lost"&&m[R]?.kind==="granted"),{wasHeld:p}=await t.release();throw p&&f?new Ee(hw,[]):new C({resources:i,reason:"refused",verdicts:u,quorum:o.votes,attempts:1})}};var pw="tidelock:",yw=.25,gw=250,kw=60,Hs=class{locks;clients;shardCheck;#e;#t=new Map;#n;#r;constructor(e,t,{options:r,safeguardOverrides:o}){let{driftFactor:s,db:i,restart:a,quarantineNewServers:d,tidelockPrefix:l=pw}=t,c=eo(e),u=Jr(e.map(Cw));this.clients=e,this.#e=Ew(e,u);let m=e.map(f=>i??Sw(f));if(i===void 0)for(let f of m)f!==0&&Yl(f);this.locks=new Rn(Rw(u,m),{prefix:l,spareAfterMs:0,clockRateBound:Math.min(Math.max(s/2,0),yw),...a!==void 0&&{restart:a},...d!==void 0&&{quarantineNewServers:d},...c!==void 0&&{world:c},...r},{failsFast:!1,keyPrefix:this.#e,scripts:vw(Oo()),...o},{naming:"plain",database:i}),this.shardCheck=new Gs(this.locks.context),this.#n={...Pe(this.locks.context.settings,{}),awaitsSlowReplies:!0,waitsOutGrace:!1}}acquire(e,t,r,o,s){let i=s===void 0?this.locks.context.settings.label:ao(s),a=e.map(l=>this.#a(l)),d=this.#n;return(d.ttlMs!==t||d.waitMs!==r||d.label!==i)&&(this.#n={...d,ttlMs:t,waitMs:r,label:i}),this.locks.acquireValidated({resources:e,keys:a,options:this.#n,retryPolicy:o,asyncContext:rn()})}async awaitPendingReleases(e,t){let{context:r}=this.locks,o=this.#s(e);await Ft(r,{request:o,ttlMs:t,parse:()=>!0,isEnough:()=>!1}),await r.endOfTurn.whenDrained()}get isWorthProbingFirst(){let{context:e}=this.locks;return pt(e)&&e.batchers.every(({instance:t})=>t.maxQueueMs?.()===void 0)}awaitReplies(e){let t=this.locks.context.batchers.map(o=>o.restartRecordKeyFor(e[0]??"")).join(" "),r=this.#t.get(t)??this.#o(e).finally(()=>this.#t.delete(t));return this.#t.set(t,r),r}async#o(e){let{context:t}=this.locks,{batchers:r,quorum:o,settings:s,cancellations:i}=t,a=this.#s(e),[d,l]=[new Set,new Map],c=()=>d.size>=o.votes||l.size>o.mayBeSilent,u=()=>{},m={onWake:g=>(u=g,()=>{})},f=(g,R)=>{k(g)?l.set(R,g):d.add(R),c()&&u()};for(let g=0;!c()&&!H(t);g++){if(g%kw===0)for(let R of r)R.send(a,f);await M(s.world,gw,i.forSignal(void 0),m)}if(d.size>=o.votes)return;let p=r.map(({instance:g},R)=>{let $=l.get(R);return yt(g,$===void 0?{kind:"unanswered"}:{kind:"down",cause:$})});return Ho(t,p)}get stalledAtMs(){let{batchers:e,quorum:t}=this.locks.context;return e.map(({health:r})=>r.timedOutAtMs??Number.NEGATIVE_INFINITY).sort((r,o)=>o-r)[t.mayBeSilent]}isCrossSlot(e){return e.length<2||!this.locks.context.hasCluster?!1:new Set(e.map(t=>this.#d().slotOf(t))).size>1}extendRebuilt(e,t,r){let o=Ie(this.#i(e,t),r);return re.runConfirmation(this.locks.context,o)}releaseRebuilt(e,t){let{context:r}=this.locks,{ttlMs:o,world:s}=r.settings,{value:i,token:a}=En(t),d=this.#i(e,i),l=a===void 0?Ie(d,0):L(d,"waiters",o,1);return Ss(r,{request:l,ttlMs:o,askedInstances:r.allInstances,nowMs:s.monotonicMs(),isLockValid:!0})}#s(e){let t=this.locks.context.settings.world.randomName(16);return Ie(this.#i(e,t),0)}#i(e,t){return{resources:e.map(r=>this.#a(r)),value:t}}#a(e){let{prefix:t}=this.locks.context.settings,r=this.#e+e,o=ne(t,r);if(r===""||r.includes("{")||r.includes("}")){let d=this.#d(),l=d.slotOf(e);d.slotOf(o.tokenCounter)!==l&&(o=ne(`${t}slot:`,`{${d.tagOf(l)}}${r}`))}let{tokenCounter:s,queue:i,tombstonePrefix:a}=o;return{resource:e,lock:e,tokenCounter:s,queue:i,tombstonePrefix:a,channel:i}}#d(){return this.#r??=new on(this.locks.context.settings.prefix,this.#e),this.#r}},bw={next:new WeakMap,quorums:[]};function df(n,e,t){if(et())return new Hs([...n],e,t??{});let r=bw;for(let c of n)r=r.next.get(c)??ww(r,c);let{driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:d}=e;for(let c=0;c<r.quorums.length;c++){let u=r.quorums[c];if(u.driftFactor===o&&u.db===s&&u.restart===i&&u.quarantineNewServers===a&&u.tidelockPrefix===d)return u.quorum}let l=new Hs([...n],e,t??{});return r.quorums.push({driftFactor:o,db:s,restart:i,quarantineNewServers:a,tidelockPrefix:d,quorum:l}),l}function ww(n,e){if(Object(e)!==e)throw new TypeError(`Redlock needs Redis clients, got ${String(e)}`);let t={next:new WeakMap,quorums:[]};return n.next.set(e,t),t}function Rw(n,e){return n.map((t,r)=>{if(n.every(({name:i},a)=>i!==t.name||e[a]===e[r]))return t;let{subscribe:o,...s}=t;return{...s,name:`${t.name}/${e[r]}`}})}function vw(n){let{release:e,unlock:t}=n;return{...n,release:{...e,startsWithEval:!0},unlock:{...t,startsWithEval:!0}}}function Sw({options:n}){return n!==void 0&&"db"in n&&Number(n.db)||0}function Ew(n,e){let t=new Set(n.map(({options:r})=>r?.keyPrefix??""));if(t.size===1)return[...t].join("");if(e.some(({isCluster:r})=>r===!0))throw new RangeError("if a client is a Cluster, all clients must have the same keyPrefix");return""}function Cw(n){return"internal_send_command"in n?F(be(([t,...r])=>new Promise((o,s)=>n[t==="EVAL"?"eval":"evalsha"]?.(r,(i,a)=>i?s(i):o(a))),()=>Z(n))):n}var _w=5,Ks=class{#e;#t;#n;#r;#o;#s;#i;#a=!1;constructor(e,t,r,o){let s=e.lock[Ve]?.heldLock;this.#e=e,this.#t=t,this.#n=r,this.#r=o,this.#o=ws(void 0,()=>s?.isHeld),this.#s=s?.onEnd(()=>this.#c(Sn(s.lossError))),s?.isHeld===!1?this.#c(Sn(s.lossError)):this.#d()}get signal(){return this.#o.signal}stop(){this.#a=!0,this.#i?.cancel(),this.#s?.()}#d(){if(this.#a)return;let e=Math.max(this.#u()-this.#r,_w);this.#i=this.#t.setTimer(()=>{this.#l()},e,{keepsAlive:!0})}async#l(){try{this.#e.lock=await this.#e.lock.extend(this.#n),this.#e.extensions++}catch(e){this.#u()<=0&&this.#c(Ne(e))}this.#d()}#c(e){this.#a||(this.stop(),this.signal.error=e,this.#o.abort(e))}#u(){return this.#e.lock.expiration-this.#t.nowMs()}};var xw=["acquireScript","extendScript","releaseScript","lockScript","unlockScript"],Tw=100,$s=Symbol("releases"),Rt=class extends Mw{clients;settings;[$s]=new Ds;constructor(e,t={},r={}){if(super(),this.on("error",()=>{}),this.clients=new Set(e),this.clients.size===0)throw new Error("Redlock must be instantiated with at least one redis client.");let o={...t,...r},s=xw.find(i=>o[i]!==void 0);if(s!==void 0)throw new TypeError(`${s} isn't supported: fencing tokens and restart detection need tidelock's own scripts`);this.settings=of(t),Object.assign(this,{servers:[...this.clients]})}acquire(e,t,r){return typeof e=="string"||typeof r=="function"?this.lock(e,t,r):Qs(this,e,r,o=>o.acquire(t,r))}extend(e,t,r){return Vs(e)?Ga(this,e,t,r):Qs(this,e.resources,r??e.settings,o=>o.extend(e,t))}release(e,t){return Vs(e)?this.unlock(e,t):Qs(this,e.resources,t??e.settings,r=>r.release(e,this[$s]))}async using(e,t,r,o){Ws(t);let s=mr(this.settings,typeof r=="function"?void 0:r),i=o??r;if(typeof i!="function")throw new Error("INVARIANT: routine is not a function.");if(s.automaticExtensionThreshold>t-Tw)throw new Error("A lock `duration` must be at least 100ms greater than the `automaticExtensionThreshold` setting.");let a={lock:await this.acquire(typeof e=="string"?[e]:e,t,s),extensions:0},d=a.lock[Ve]?.heldLock.world??new ee,l=new Ks(a,d,t,s.automaticExtensionThreshold),c;try{c=await i(l.signal,a)}catch(u){throw l.stop(),await a.lock.release().catch(()=>{}),u}l.stop();try{await a.lock.release()}catch(u){if(!(Object(u).cause instanceof Ut))throw u}return c}quit(e){return ur((async()=>(this[$s].size>0&&await Promise.allSettled(this[$s].toArray()),Promise.all([...this.clients].map(r=>r.quit?.()))))(),e)}lock(e,t,r){return this.lockWithOptions(e,t,{},r)}lockWithOptions(e,t,r,o){let s=Fs(Qs(this,[e].flat(),r,a=>a.acquire(Number(t),r)),a=>`Exceeded ${Math.max(a-1,0)} attempts to lock the resource "${e}".`),i=a=>{let{resources:d,value:l,expiration:c,attempts:u}=a,m=mr(this.settings,r).retryCount-u.length,f=new bt(this,[...d],l,c,u.length,a);return Object.assign(f,{attemptsRemaining:m})};return ur(s.then(i),o)}acquireWithOptions(...e){return this.lockWithOptions(...e)}unlock(e,t){let r=Vs(e)?Wa(this,e):e,o=Fs(this.release(r),()=>`Unable to fully release the lock on resource "${r.resources}".`);return ur(o.then(()=>{}),t)}};function Qs(n,e,t,r){try{let o=mr(n.settings,t),s=df(n.clients,o);return r(new Us(n,s,o,e))}catch(o){return Promise.reject(o)}}var{ExecutionError:Ow,LockError:Aw,ResourceLockedError:Lw}=Ua;Object.assign(Rt,{default:Rt,Redlock:Rt,Lock:se,Lock4:bt,ExecutionError:Ow,LockError:Aw,ResourceLockedError:Lw});export{Rt as DropIn,se as DropInLock,ti as LOCK_CHANNELS,U as LockLost,C as LockUnavailable,Zs as MemoryFence,Kt as OutcomeUnknown,Ba as Redlock,ei as SqlFence,ge as StaleToken,Lf as openTelemetry,js as quorumOf,sw as redisFence};
