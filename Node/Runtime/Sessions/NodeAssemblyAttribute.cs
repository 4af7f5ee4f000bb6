namespace Wetware.Host.Sessions;

/// <summary>Marks the assemblies whose objects are the node's own, and so are <see cref="Guarded"/> when a session gets them.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class NodeAssemblyAttribute : Attribute;
