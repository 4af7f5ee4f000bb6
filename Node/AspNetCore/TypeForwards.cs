using System.Runtime.CompilerServices;

// Programs that were compiled against a release before 0.4.0 look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(Wetware.AspNetCore.WetwareEndpointOptions))]
[assembly: TypeForwardedTo(typeof(Wetware.AspNetCore.WetwareEndpoints))]
