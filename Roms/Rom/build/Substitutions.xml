<linker>
  <!-- Debug and Trace write to the system log, over a socket. A ROM has neither, so it behaves like a Unix system without that log. -->
  <assembly fullname="System.Private.CoreLib">
    <type fullname="System.Diagnostics.DebugProvider">
      <method signature="System.Void WriteToDebugger(System.String)" body="stub" />
    </type>
  </assembly>
</linker>
