using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Release;

/// <summary>
/// Removes the tests of internals from a compiled test program: those that use an internal type in their own class.
/// Many others start or crash their nodes through helpers that use internals. They stay while today's build has those.
/// </summary>
internal sealed class Internals : IDisposable
{
    private readonly Assemblies release;
    private readonly Assemblies today = new(Product.Folder);
    private readonly ModuleDefinition[] modules;
    private readonly ILookup<IMemberDefinition, IMemberDefinition> users;

    /// <param name="program">The test assembly, in a folder that still has the release's libraries.</param>
    public Internals(string program)
    {
        release = new(Path.GetDirectoryName(program)!);
        modules = [release.Load(Path.GetFileNameWithoutExtension(program)), release.Load("TestKit")];
        foreach (ModuleDefinition module in modules)
        {
            MemoryStream symbols = new(File.ReadAllBytes(Path.ChangeExtension(module.FileName, "pdb")));
            module.ReadSymbols(new PortablePdbReaderProvider().GetSymbolReader(module, symbols));
            SkipRemovedOptions(module);
            // Only trimmed programs call it. It names every contract, and would take the module initializer with it.
            if (
                module.GetType("Paxtor.Generated.PaxtorTypes")?.Methods.Single(static m => m.Name == "AddAll") is
                { } add
            )
                add.Body = new(add) { Instructions = { Instruction.Create(OpCodes.Ret) } };
        }

        users = (
            from type in modules.SelectMany(static m => m.GetTypes())
            from user in Uses.MembersOf(type).Append(type)
            from used in Uses.Of(user)
            let assembly = AssemblyOf(used)
            where Product.Has(assembly) || modules.Any(m => m.Assembly.Name.Name == assembly)
            select (Used: used.Resolve(), User: user)
        ).ToLookup(static use => use.Used, static use => use.User);
    }

    /// <summary>Rewrites the program, and returns the names of the tests that remain.</summary>
    public string[] Remove(Report report, Exemption[] exemptions)
    {
        IMemberDefinition[] used =
        [
            .. users.Select(static u => u.Key).Where(static m => Product.Has(AssemblyOf((MemberReference)m))),
        ];
        foreach (IMemberDefinition member in used.Where(m => IsPublic(m) && !IsPublic(Today(m))))
            report.Error($"{member.FullName} is no longer public API. Restore it.");

        IMemberDefinition[] hidden = [.. used.Where(static m => !IsPublic(m))];
        HashSet<IMemberDefinition> ofInternals = WithUsers(
            hidden.OfType<TypeDefinition>().SelectMany(t => users[t]).Where(IsInTestClass)
        );
        IMemberDefinition[] changed = [.. hidden.Where(m => !Shape(m).SequenceEqual(Shape(Today(m))))];
        // An attribute of the assembly names each contract, and none can be read while one names a deleted type.
        var attributes = (
            from attribute in modules[0].Assembly.CustomAttributes
            where Product.Has(AssemblyOf(attribute.AttributeType))
            from type in attribute.ConstructorArguments.Select(static a => a.Value).OfType<TypeDefinition>()
            select (Attribute: attribute, Type: type)
        ).ToArray();
        int all = Tests().Length;
        Delete(ofInternals);
        string[] fit = Tests();
        Delete(WithUsers(changed.SelectMany(m => users[m])).Except(ofInternals));
        HashSet<TypeDefinition> kept = [.. modules[0].GetTypes()];
        foreach ((CustomAttribute attribute, _) in attributes.Where(a => !kept.Contains(a.Type)))
            modules[0].Assembly.CustomAttributes.Remove(attribute);
        string[] tests = Tests();

        string name = modules[0].Assembly.Name.Name;
        string[] lost = [.. fit.Except(tests)];
        Console.WriteLine(
            $"figure: {name} keeps {tests.Length} of {all} methods, loses {lost.Length} to changed internals"
        );
        string loss = $"{name}: {lost.Length} methods";
        if (lost.Length > 0 && !exemptions.Any(e => e.Covers(Treatment.Loses, loss)))
            report.Error(
                $"{loss} cannot run. Keep what their helpers need, or list the loss in {Exemption.List}. "
                    + $"They are: {string.Join(", ", lost)}. Changed: {string.Join(", ", changed)}"
            );

        foreach (ModuleDefinition module in modules)
            Save(module);
        return tests;
    }

    public void Dispose()
    {
        release.Dispose();
        today.Dispose();
    }

    /// <summary>Drops assignments to internal options that no longer exist, so that their tests still run.</summary>
    private void SkipRemovedOptions(ModuleDefinition module)
    {
        foreach (MethodDefinition method in module.GetTypes().SelectMany(static t => t.Methods))
        {
            if (!method.HasBody)
                continue;
            foreach (Instruction call in method.Body.Instructions.Where(SetsRemovedOption).ToArray())
            {
                // Discards the value, and then the options.
                call.OpCode = OpCodes.Pop;
                call.Operand = null;
                method.Body.GetILProcessor().InsertAfter(call, Instruction.Create(OpCodes.Pop));
            }
        }
    }

    private bool SetsRemovedOption(Instruction instruction)
    {
        if (instruction.Operand is not MethodReference called || called.DeclaringType.Name != "PaxtorOptions")
            return false;
        MethodDefinition method = called.Resolve();
        return method.IsSetter && !IsPublic(method) && Today(method) is null;
    }

    private string[] Tests() =>
        [
            .. from type in modules[0].GetTypes()
            where !type.IsAbstract || type.IsSealed
            from method in WithInherited(type)
            where IsTest(method)
            select $"{type.FullName.Replace('/', '+')}.{method.Name}",
        ];

    private static bool IsTest(MethodDefinition method) =>
        method.CustomAttributes.Any(static a => a.AttributeType.Name is "FactAttribute" or "TheoryAttribute");

    private static bool IsInTestClass(IMemberDefinition member) =>
        member.DeclaringType is { } type && (type.Methods.Any(IsTest) || IsInTestClass(type));

    /// <summary>What compiled code relies on: a signature, an enum's numbers, what a fake must implement.</summary>
    private static string[] Shape(IMemberDefinition? member) =>
        member switch
        {
            TypeDefinition type =>
            [
                $"{type} {type.IsValueType}",
                .. type.Fields.Where(_ => type.IsEnum).Select(static f => $"{f} {f.Constant}"),
                .. type.Interfaces.Where(_ => type.IsInterface).Select(static i => $"{i.InterfaceType}"),
                .. type.Methods.Where(static m => m.IsAbstract).Select(static m => $"{m}"),
            ],
            MethodDefinition method => [$"{method} {method.IsStatic}"],
            _ => [$"{member}"],
        };

    private static IEnumerable<MethodDefinition> WithInherited(TypeDefinition? type) =>
        type is null ? [] : type.Methods.Concat(WithInherited(type.BaseType?.Resolve()));

    private HashSet<IMemberDefinition> WithUsers(IEnumerable<IMemberDefinition> members)
    {
        HashSet<IMemberDefinition> found = [.. members];
        Stack<IMemberDefinition> open = new(found);
        while (open.TryPop(out IMemberDefinition? member))
        {
            foreach (IMemberDefinition user in users[member].Where(found.Add))
                open.Push(user);
        }

        return found;
    }

    private IMemberDefinition? Today(IMemberDefinition member)
    {
        if (member.DeclaringType is null)
        {
            TypeDefinition type = (TypeDefinition)member;
            ModuleDefinition module = today.Load(AssemblyOf(type));
            return new TypeReference(type.Namespace, type.Name, module, module).Resolve();
        }

        return Today(member.DeclaringType) is TypeDefinition owner
            ? Uses.MembersOf(owner).Concat(owner.NestedTypes).FirstOrDefault(m => m.FullName == member.FullName)
            : null;
    }

    private static bool IsPublic(IMemberDefinition? member) =>
        member switch
        {
            TypeDefinition t => t.IsPublic || t.IsNestedPublic || t.IsNestedFamily,
            MethodDefinition m => m.IsPublic || m.IsFamily || m.IsFamilyOrAssembly,
            FieldDefinition f => f.IsPublic || f.IsFamily,
            _ => false,
        } && (member!.DeclaringType is null || IsPublic(member.DeclaringType));

    /// <summary>A filter would not do: xUnit and the pool load all types of the program.</summary>
    private static void Delete(IEnumerable<IMemberDefinition> members)
    {
        foreach (IMemberDefinition member in members)
        {
            _ = member switch
            {
                TypeDefinition type => (type.DeclaringType?.NestedTypes ?? type.Module.Types).Remove(type),
                MethodDefinition method => method.DeclaringType.Methods.Remove(method),
                FieldDefinition field => field.DeclaringType.Fields.Remove(field),
                PropertyDefinition property => property.DeclaringType.Properties.Remove(property),
                _ => member.DeclaringType.Events.Remove((EventDefinition)member),
            };
        }
    }

    private static void Save(ModuleDefinition module)
    {
        // Today's InternalsVisibleTo need not name the release's programs. The runtime knows this attribute by name.
        TypeDefinition access = new(
            "System.Runtime.CompilerServices",
            "IgnoresAccessChecksToAttribute",
            default,
            new TypeReference("System", "Attribute", module, module.TypeSystem.CoreLibrary)
        );
        MethodDefinition constructor = new(
            ".ctor",
            MethodAttributes.Public | MethodAttributes.SpecialName | MethodAttributes.RTSpecialName,
            module.TypeSystem.Void
        );
        constructor.Parameters.Add(new(module.TypeSystem.String));
        constructor.Body.GetILProcessor().Emit(OpCodes.Ret);
        access.Methods.Add(constructor);
        module.Types.Add(access);
        foreach (string assembly in module.AssemblyReferences.Select(static r => r.Name).Where(Product.Has))
            module.Assembly.CustomAttributes.Add(
                new(constructor) { ConstructorArguments = { new(module.TypeSystem.String, assembly) } }
            );

        // The simulator's own Main also serves the fuzzer, and so is deleted when a parser's internals change.
        if (module.EntryPoint is { DeclaringType: null })
            module.EntryPoint = module
                .Types.Single(static t => t.Name == "XunitAutoGeneratedEntryPoint")
                .Methods.Single(static m => m.Name == "Main");

        // Stack traces need only the line numbers, and a scope can name a deleted type.
        foreach (MethodDefinition method in module.GetTypes().SelectMany(static t => t.Methods))
            method.DebugInformation.Scope = null;
        module.Write(module.FileName, new() { WriteSymbols = true });
    }

    private static string AssemblyOf(MemberReference member) =>
        (member as TypeReference ?? member.DeclaringType).Scope switch
        {
            ModuleDefinition module => module.Assembly.Name.Name,
            var reference => reference.Name,
        };
}
