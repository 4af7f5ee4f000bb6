using Wetware.Client.Serialization;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>A state machine that receives the JSON settings of its application.</summary>
internal interface IJsonMachine : IObjectMachine
{
    /// <summary>Called before any other method.</summary>
    /// <exception cref="InvalidOperationException">One of the machine's types has no metadata, or would not arrive whole.</exception>
    void Use(PayloadJson json, LossLog? log = null);

    /// <inheritdoc cref="PayloadJson.Review"/>
    string[] Review();
}
