<linker>
  <!-- The code that only the module's start function, its imports or the patched base library reach. -->
  <assembly fullname="Wetware.Rom">
    <type fullname="Wetware.Rom.Startup" preserve="methods" />
    <type fullname="Wetware.Rom.Replacements" preserve="methods" />
  </assembly>
  <!-- JSON also finds methods of collections by reflection. So those that the program uses stay whole. -->
  <assembly fullname="System.Private.CoreLib">
    <type fullname="System.Collections.*" required="false" preserve="all" />
  </assembly>
  <assembly fullname="System.Collections">
    <type fullname="*" required="false" preserve="all" />
  </assembly>
  <assembly fullname="System.Collections.Concurrent">
    <type fullname="*" required="false" preserve="all" />
  </assembly>
  <assembly fullname="System.Collections.Immutable">
    <type fullname="System.Collections.Immutable.*" required="false" preserve="all" />
  </assembly>
</linker>
