<?xml version="1.0" encoding="UTF-8"?>
<!-- To add a field, raise `version`, and append the field to its message with that `sinceVersion`. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="positions" id="1000" version="0" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="Text">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="Bytes">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <type name="Symbol" primitiveType="char" length="8" characterEncoding="US-ASCII"/>
    <type name="Quantity" primitiveType="int64" minValue="1" maxValue="1000000000"/>
    <type name="OptionalId" primitiveType="int64" presence="optional"/>
    <enum name="Side" encodingType="uint8">
      <validValue name="BUY">1</validValue>
      <validValue name="SELL">2</validValue>
    </enum>
  </types>

  <!-- Requests -->
  <sbe:message name="Trade" id="1" description="Changes a position. A client sends one trade at a time.">
    <field name="clientId" id="1" type="int64" description="Random, and the same in all sessions of a client."/>
    <field name="requestId" id="2" type="int64" description="Rises with each request, and stays the same when it is resent."/>
    <field name="symbol" id="3" type="Symbol"/>
    <field name="quantity" id="4" type="Quantity"/>
    <field name="side" id="5" type="Side"/>
  </sbe:message>
  <sbe:message name="GetPosition" id="2">
    <field name="requestId" id="2" type="int64"/>
    <field name="symbol" id="3" type="Symbol"/>
  </sbe:message>

  <!-- Replies -->
  <sbe:message name="Position" id="101">
    <field name="requestId" id="2" type="int64"/>
    <field name="symbol" id="3" type="Symbol"/>
    <field name="quantity" id="4" type="int64" description="Negative for a short position."/>
  </sbe:message>
  <sbe:message name="Rejected" id="102">
    <field name="requestId" id="2" type="OptionalId" description="Null if the request could not be read."/>
    <data name="reason" id="6" type="Text" description="For programs, such as position-limit."/>
    <data name="text" id="7" type="Text" description="For people."/>
  </sbe:message>

  <!-- Sent by the service to itself, and saved in the snapshot -->
  <sbe:message name="LeaderVersion" id="200">
    <field name="schemaVersion" id="10" type="uint16"/>
  </sbe:message>

  <!-- The snapshot -->
  <sbe:message name="SavedPosition" id="201">
    <field name="symbol" id="3" type="Symbol"/>
    <field name="quantity" id="4" type="int64"/>
  </sbe:message>
  <sbe:message name="SavedClient" id="202" description="The last trade of a client.">
    <field name="clientId" id="1" type="int64"/>
    <field name="requestId" id="2" type="int64"/>
    <field name="expiresAt" id="8" type="int64" description="In cluster time."/>
    <data name="reply" id="9" type="Bytes"/>
  </sbe:message>
</sbe:messageSchema>
