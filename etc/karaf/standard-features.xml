<?xml version="1.0" encoding="UTF-8"?>
<!-- The standard features of Karaf that third-party features commonly depend on. A peer has their bundles when it adds this repository. -->
<features xmlns="http://karaf.apache.org/xmlns/features/v1.6.0" name="pinion-standard">
  <feature name="wrap" description="The handler of wrap: URLs" version="@paxurl.version@" />
  <feature name="pax-url-wrap" description="The handler of wrap: URLs" version="@paxurl.version@" />
  <feature name="kar" description="The KAR service and its commands" version="@karaf.version@" />
  <feature name="scr" description="Declarative Services" version="@karaf.version@" />
</features>
