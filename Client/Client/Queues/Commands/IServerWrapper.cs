using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>A server that passes its calls to another one in this process.</summary>
internal interface IServerWrapper
{
    ICapabilityServer Inner { get; }
}
