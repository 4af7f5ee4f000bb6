using System.ComponentModel;
using Wetware.Core;

namespace Wetware.Rpc;

/// <summary>
/// The names of a schema's interface and its methods, for traces and metrics. Generated code has one for each interface. It is read only
/// if <see cref="WetwareTelemetry"/> has a listener, for <c>CallContext.MethodName</c>, or to learn whether a failed call was streaming.
/// </summary>
/// <param name="id">The id of the interface.</param>
/// <param name="name">Its name in the schema, with its scopes.</param>
/// <param name="methods">The names of its own methods in the schema, by ordinal.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RpcInterfaceAttribute(ulong id, string name, params string[] methods) : Attribute
{
    /// <summary>The id of the interface.</summary>
    public ulong Id => id;

    /// <summary>Its name in the schema, with its scopes.</summary>
    public string Name => name;

    /// <summary>The names of its own methods in the schema, by ordinal.</summary>
    public IReadOnlyList<string> Methods => methods;

    /// <summary>The ordinals of its streaming methods. Their calls do not start a trace.</summary>
    public ushort[] Streaming { get; set; } = [];
}
