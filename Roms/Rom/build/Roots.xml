<linker>
  <!-- The code that only the module's start function, its imports or redirected calls reach. -->
  <assembly fullname="Wetware.Rom">
    <type fullname="Wetware.Rom.Startup" preserve="methods" />
    <type fullname="Wetware.Rom.Replacements" preserve="methods" />
  </assembly>
  <!-- JSON finds the members of collections and tuples by reflection. So those that the program uses stay whole. -->
  <assembly fullname="System.Private.CoreLib">
    <type fullname="System.Collections.*" required="false" preserve="all" />
    <type fullname="System.Tuple`*" required="false" preserve="all" />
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
