namespace Wetware.Host.Hosting;

/// <summary>A service with which a test has the last word on the options of a host's node.</summary>
internal delegate RuntimeOptions OptionsOverride(RuntimeOptions options);
