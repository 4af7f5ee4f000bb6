namespace Wetware.Rpc.Hooks;

/// <summary>A server that only stands for another capability. If that one is disconnected, so is this one.</summary>
internal interface IForwarder : ICapabilityServer;
