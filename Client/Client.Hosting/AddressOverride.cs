namespace Wetware.Client.Hosting;

/// <summary>A service with which a test gives a host's client other addresses than the application does.</summary>
internal delegate (string[] Addresses, WetwareClientOptions Options) AddressOverride(WetwareClientOptions options);
