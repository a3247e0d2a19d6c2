import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../../scripts/run.ts';
import { UdpChannel } from '../../../src/driver/media/udp-channel.ts';
import { parseEventLog } from '../../../src/observe/explain/event-log.ts';
import { explain } from '../../../src/observe/explain/explain.ts';
import { SocketAddress } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { ChannelParameters, ChannelUri } from '../../../src/protocol/internal.ts';
import { generateTypeScript, parseSchema } from '../../../src/sbe/mod.ts';
import { bytesOf, type Target, textOf } from '../target.ts';

const PARAMETERS = Object.entries(ChannelParameters).flatMap(([name, value]) =>
  name.endsWith('_PARAM_NAME') ? [`|${value}=`] : [],
);

function channels(): Target {
  const { platform } = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] }).process('reader');
  const environment = { network: platform.network, addressOf: () => SocketAddress.of('10.0.0.1', 0) };
  return {
    name: 'channels',
    examples: () =>
      [
        'aeron:ipc?term-length=64k|alias=a',
        'aeron:udp?endpoint=localhost:40123|interface=10.0.0.0/24|mtu=1408|session-id=-7|fc=min,g:7/2,t:5s',
        'aeron:udp?control=[::1]:40123|control-mode=dynamic|tags=1,2|init-term-id=3|term-id=4|term-offset=64',
        'aeron-spy:aeron:udp?endpoint=224.20.30.39:40456|ttl=3',
      ].map(bytesOf),
    words: ['aeron:', 'aeron-spy:', 'udp', 'ipc', 'tag:', '[::1]', '10.0.0.1', ':0', '/24', ...PARAMETERS],
    read(input) {
      const channel = textOf(input);
      const uri = ChannelUri.parse(channel);
      const text = uri.toString();
      if (ChannelUri.parse(text).toString() !== text) {
        throw new Error(`the text of a channel is another channel: ${text}`);
      }
      UdpChannel.parse(channel, environment);
    },
  };
}

const SCHEMA = `<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="p" id="1" version="2" byteOrder="littleEndian">
<types>
<composite name="messageHeader"><type name="blockLength" primitiveType="uint16"/><type name="templateId" primitiveType="uint16"/>
<type name="schemaId" primitiveType="uint16"/><type name="version" primitiveType="uint16"/></composite>
<composite name="groupSizeEncoding"><type name="blockLength" primitiveType="uint16"/><type name="numInGroup" primitiveType="uint16"/></composite>
<composite name="varDataEncoding"><type name="length" primitiveType="uint32"/><type name="varData" primitiveType="uint8" length="0"/></composite>
<enum name="Side" encodingType="char"><validValue name="BUY">1</validValue></enum>
<set name="Flags" encodingType="uint8"><choice name="LAST">0</choice></set>
</types>
<sbe:message name="Order" id="3"><field name="side" id="1" type="Side"/><field name="flags" id="2" type="Flags" sinceVersion="1"/>
<group name="legs" id="4" dimensionType="groupSizeEncoding"><field name="price" id="5" type="int64"/></group>
<data name="text" id="6" type="varDataEncoding"/></sbe:message>
</sbe:messageSchema>`;

const sbeSchemas: Target = {
  name: 'sbe-schemas',
  examples: () => [bytesOf(SCHEMA)],
  words: [
    '<type name="a" primitiveType="uint8"/>',
    '<composite name="b">',
    '</composite>',
    '<enum name="c" encodingType="char"><validValue name="D">8</validValue></enum>',
    '<set name="e" encodingType="uint64"><choice name="f">63</choice></set>',
    '<ref name="g" type="b"/>',
    '<group name="h" id="8" dimensionType="groupSizeEncoding">',
    '<data name="i" id="9" type="varDataEncoding"/>',
    ' presence="constant"',
    ' valueRef="c.D"',
    ' length="0"',
    ' offset="8"',
    ' sinceVersion="2"',
    ' characterEncoding="UTF-8"',
    '&lt;',
    '<!--',
    '-->',
    '<xi:include href="x"/>',
  ],
  read(input) {
    generateTypeScript(parseSchema(textOf(input)));
  },
};

const eventLogs: Target = {
  name: 'event-logs',
  examples: () => [
    bytesOf(readFileSync(join(ROOT, 'test', 'archive', 'event-log.txt'), 'utf8')),
    bytesOf(
      '[1767225600.123] CLUSTER: ELECTION_STATE_CHANGE [86/86]: memberId=1 INIT -> CANVASS leaderId=-1 candidateTermId=-1 ' +
        'leadershipTermId=-1 logPosition=0 logLeadershipTermId=-1 appendPosition=0 catchupPosition=-1 reason=""\n' +
        '[1767225600.200] CLUSTER: REQUEST_VOTE [48/48]: memberId=1 logLeadershipTermId=0 logPosition=0 candidateTermId=1 candidateId=0\n',
    ),
  ],
  read(input) {
    explain([{ lines: parseEventLog('log', textOf(input)) }]);
  },
};

export const TEXT_TARGETS: readonly Target[] = [channels(), sbeSchemas, eventLogs];
