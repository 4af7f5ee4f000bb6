using System.Runtime.CompilerServices;

// Programs that were compiled against a release before 0.4.0 look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(Wetware.Host.BearerTokens))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Hosting.MachineServiceCollectionExtensions))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Membership.Boot.BootFinder))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Membership.Boot.BootSighting))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Membership.Boot.BootWatch))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.RestartException))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Services.Processes.ProcessHost))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Services.Processes.ProcessOptions))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Sessions.ISessionPolicy))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Sessions.IWetwareService))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Sessions.SessionGrant))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.Sessions.SessionPolicies))]
[assembly: TypeForwardedTo(typeof(Wetware.Host.TokenAccount))]
