using System.Reflection;
using Paxtor.Foundation.Wire;
using Paxtor.Pool.Code;
using Paxtor.Pool.Programs;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>Writes and reads the references to methods and types that members send each other.</summary>
internal static class MethodReferenceCodec
{
    private const int DepthMax = 32;

    private static readonly HashSet<string> PaxtorAssemblies =
    [
        "Paxtor",
        "Paxtor.Coordination",
        "Paxtor.Foundation",
        "Paxtor.Quorum",
        "Paxtor.Raft",
        "Paxtor.Transport",
        "Paxtor.Pool",
        "Paxtor.Worker",
    ];

    public static void WriteMethod(ProtoWriter writer, JobMethod job)
    {
        MethodInfo method = job.Method;
        WriteType(writer, MethodReferenceProto.DeclaringField, method.DeclaringType!);
        new MethodReferenceProto(name: method.Name, signature: SignatureOf(method)).Write(writer);
        foreach (Type argument in method.GetGenericArguments().Concat(job.ServiceTypes))
            WriteType(writer, MethodReferenceProto.TypesField, argument);
        new MethodReferenceProto(receiver: job.Receiver).Write(writer);
        if (job.ReceiverType is { } receiverType)
            WriteType(writer, MethodReferenceProto.ReceiverTypeField, receiverType);
    }

    /// <summary>Finds a method.</summary>
    /// <param name="descriptor">The bytes that <see cref="WriteMethod"/> wrote.</param>
    /// <param name="code">Finds the assemblies.</param>
    /// <exception cref="JobCodeException">The code is missing, or it is another version.</exception>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static JobMethod ReadMethod(ReadOnlySpan<byte> descriptor, CodeSource code)
    {
        MethodReferenceProto read = MethodReferenceProto.Read(descriptor);
        (string name, string signature, ReceiverKind receiver) = (read.Name, read.Signature, read.Receiver);
        Type? declaring = read.HasDeclaring ? ReadType(read.Declaring, code, 0) : null;
        Type[] types = read.Types.Select(type => ReadType(type, code, 0));
        Type? receiverType = read.HasReceiverType ? ReadType(read.ReceiverType, code, 0) : null;
        if (declaring is null || !Enum.IsDefined(receiver) || (receiver != ReceiverKind.None && receiverType is null))
            throw new WireFormatException("the method of a job is malformed");
        const BindingFlags All =
            BindingFlags.Public
            | BindingFlags.NonPublic
            | BindingFlags.Static
            | BindingFlags.Instance
            | BindingFlags.DeclaredOnly;
        MethodInfo[] found = [.. declaring.GetMethods(All).Where(m => m.Name == name && SignatureOf(m) == signature)];
        if (found.Length != 1)
            throw new JobCodeException(
                $"{declaring} has {(found.Length == 0 ? "no" : "more than one")} method '{signature}' on this member: its version of {declaring.Assembly.GetName().Name} is different."
            );
        int generic = found[0].GetGenericArguments().Length;
        if (types.Length < generic)
            throw new WireFormatException("the method of a job lacks a type argument");
        MethodInfo method = generic == 0 ? found[0] : found[0].MakeGenericMethod(types[..generic]);
        return JobMethod.Of(method, receiverType, receiver, types[generic..]);
    }

    /// <summary>
    /// Whether members have their own version of an assembly. It belongs to the .NET runtime, whose patch versions may
    /// differ from host to host, or to Paxtor.
    /// </summary>
    public static bool IsCommon(AssemblyName assembly) =>
        PaxtorAssemblies.Contains(assembly.Name ?? "") || RuntimeFiles.IsOfRuntime(assembly);

    // Made from the open method, so that it is the same on both sides for all type arguments.
    private static string SignatureOf(MethodInfo method)
    {
        MethodInfo open = method.IsGenericMethod ? method.GetGenericMethodDefinition() : method;
        if (open.DeclaringType is { IsGenericType: true } type && !type.IsGenericTypeDefinition)
            open = (MethodInfo)type.GetGenericTypeDefinition().GetMemberWithSameMetadataDefinitionAs(open);
        return open.ToString()!;
    }

    private static void WriteType(ProtoWriter writer, int field, Type type)
    {
        int mark = writer.BeginMessage(field);
        if (type.IsArray)
        {
            new TypeReferenceProto(rank: type.IsSZArray ? 0 : type.GetArrayRank()).Write(writer);
            WriteType(writer, TypeReferenceProto.InnerField, type.GetElementType()!);
        }
        else
        {
            Type definition = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
            AssemblyName assembly = definition.Assembly.GetName();
            byte[] version = IsCommon(assembly) ? [] : definition.Module.ModuleVersionId.ToByteArray();
            new TypeReferenceProto(assembly.Name, version, definition.FullName).Write(writer);
            foreach (Type argument in type.IsGenericType ? type.GetGenericArguments() : [])
                WriteType(writer, TypeReferenceProto.InnerField, argument);
        }

        writer.EndMessage(mark);
    }

    private static Type ReadType(ReadOnlySpan<byte> bytes, CodeSource code, int depth)
    {
        if (depth > DepthMax)
            throw new WireFormatException("a type is nested too deeply");
        TypeReferenceProto read = TypeReferenceProto.Read(bytes);
        if (read.UnknownField != 0 || (read.HasModuleVersion && read.ModuleVersion.Length != 16))
            throw new WireFormatException("a type is malformed");
        (string assembly, string name) = (read.Assembly, read.Name);
        Guid version = read.HasModuleVersion ? new Guid(read.ModuleVersion) : default;
        Type[] inner = read.Inner.Select(type => ReadType(type, code, depth + 1));
        if (read.Rank is { } dimensions)
        {
            if (inner.Length != 1 || dimensions is < 0 or > 32)
                throw new WireFormatException("an array's type is malformed");
            return dimensions == 0 ? inner[0].MakeArrayType() : inner[0].MakeArrayType(dimensions);
        }

        // Arrays and type arguments come as messages of their own. The runtime would also build them from a name, but
        // without a limit, and a long name would overflow the stack.
        if (name.AsSpan().ContainsAny("[]*&,"))
            throw new WireFormatException("the name of a type is malformed");
        Assembly found = code.Find(assembly, version);
        Type type = found.GetType(name)
            ?? FindForwarded(assembly, name)
            ?? throw new JobCodeException($"{assembly} on this member has no type {name}: its version is different.");
        if (inner.Length == 0)
            return type;
        return inner.Length == type.GetGenericArguments().Length
            ? type.MakeGenericType(inner)
            : throw new WireFormatException("a generic type is malformed");
    }

    // In another patch version of the runtime, the type may be in another assembly.
    private static Type? FindForwarded(string assembly, string name) => Type.GetType($"{name}, {assembly}");
}
