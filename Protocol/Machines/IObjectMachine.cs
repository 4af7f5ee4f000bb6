namespace Wetware.Protocol.Machines;

/// <summary>A machine whose state and commands are objects that Wetware converts.</summary>
internal interface IObjectMachine
{
    /// <summary>Null if the application's own options decide about the bytes.</summary>
    IObjectCodec? Codec { get; }
}
