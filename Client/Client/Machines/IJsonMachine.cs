using Wetware.Client.Serialization;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>A state machine that receives the JSON settings of its application.</summary>
internal interface IJsonMachine : IObjectMachine
{
    /// <summary>Called before any other method.</summary>
    /// <exception cref="InvalidOperationException">The JSON settings have no metadata for one of the machine's types.</exception>
    void Use(PayloadJson json, LossLog? log = null);

    TypeReport Review();
}
