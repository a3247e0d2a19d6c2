<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="auction" id="1" version="0">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <type name="Name" primitiveType="char" length="16" characterEncoding="UTF-8"/>
    <enum name="Phase" encodingType="uint8">
      <validValue name="OPEN">0</validValue>
      <validValue name="SOLD">1</validValue>
    </enum>
  </types>
  <sbe:message name="Bid" id="1">
    <field name="bidder" id="1" type="Name"/>
    <field name="price" id="2" type="uint32"/>
  </sbe:message>
  <sbe:message name="Status" id="2">
    <field name="bidder" id="1" type="Name"/>
    <field name="price" id="2" type="uint32"/>
    <field name="phase" id="3" type="Phase"/>
  </sbe:message>
</sbe:messageSchema>
