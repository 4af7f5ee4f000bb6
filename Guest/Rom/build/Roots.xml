<linker>
  <!-- The code that only the module's start function, its imports or redirected calls reach. -->
  <assembly fullname="Wetware.Rom">
    <type fullname="Wetware.Rom.Startup" preserve="methods" />
    <type fullname="Wetware.Rom.Replacements" preserve="methods" />
  </assembly>
</linker>
